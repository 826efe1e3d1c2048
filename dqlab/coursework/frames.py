"""Where an exception was raised, in a form that a forked process can send back."""

import traceback
from typing import NamedTuple


class Frame(NamedTuple):
    """One call. `namespace` is the id of its global variables, which a fork leaves unchanged."""

    namespace: int
    function: str
    number: int | None
    line: str | None


def list_frames(error: BaseException) -> list[Frame]:
    """The calls that an exception has passed through, the innermost last."""
    namespaces = [id(frame.f_globals) for frame, _ in traceback.walk_tb(error.__traceback__)]
    summaries = traceback.extract_tb(error.__traceback__, limit=len(namespaces))
    frames = [Frame(namespace, one.name, one.lineno, one.line) for namespace, one in zip(namespaces, summaries)]
    return frames + getattr(error, "frames", [])


def attach_frames[Error: Exception](substitute: Error, error: Exception) -> Error:
    """Give the frames of `error` to an exception that is pickled in its place, since a traceback cannot be."""
    vars(substitute)["frames"] = list_frames(error)
    return substitute
