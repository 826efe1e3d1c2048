"""Run a student's encoder and decoder separately, so that only the bytes of a message pass between them."""

import copy
import os
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from types import CodeType, FunctionType
from typing import Any

import numpy as np

from .bit_stream import _apart
from .checks import _watch_calls
from .frames import attach_frames
from .lazy_imports import resolve_reachable

FORBIDDEN = ("dqlab.bits", "dqlab.compression", "dqlab.quantizers", "dqlab.theory", "scipy.cluster", "sklearn.cluster")


@contextmanager
def forbid_library() -> Iterator[None]:
    """Context in which no function of the packages in `FORBIDDEN` may be called.

    Raises
    ------
    AssertionError
        At the end of the block, with the packages that were called.

    Examples
    --------
    >>> from dqlab import coursework, theory
    >>> with coursework.forbid_library():
    ...     bound = theory.rate_distortion.gaussian_bound(2)
    Traceback (most recent call last):
    ...
    AssertionError: write it yourself: your code calls dqlab.theory
    """
    with _forbid_calls(interrupt=False):
        yield


@contextmanager
def _forbid_calls(*, interrupt: bool) -> Iterator[None]:
    """Refuse forbidden calls at the end of the block, and with `interrupt` also at the first of them."""
    files: set[str] = set()

    def record(code: CodeType) -> None:
        if code.co_filename not in files:
            files.add(code.co_filename)
            if interrupt:
                _refuse_forbidden({code.co_filename})

    with _watch_calls(record):
        yield
    _refuse_forbidden(files)


def _refuse_forbidden(files: set[str]) -> None:
    called = [name for name in FORBIDDEN if any(f".{name}.".replace(".", os.sep) in file for file in files)]
    if called:
        raise AssertionError(f"write it yourself: your code calls {', '.join(called)}")


def round_trip(
    encode: Callable[..., Any], decode: Callable[..., Any], sent: Sequence[Any], known: Sequence[Any]
) -> tuple[bytes, np.ndarray]:
    """Compute ``message = encode(*sent)`` and ``decode(message, *known)``, with no state shared between the two calls.

    On Linux the encoder runs in a copy of this process that may not write files. Where no process can be forked, the
    notebook's variables are restored after it has run, which is a weaker separation. Both functions get copies of their
    arguments and run under `forbid_library`.

    Parameters
    ----------
    encode, decode : callable
        The encoder returns ``bytes``, and the decoder an array of numbers.
    sent : tuple
        The encoder's arguments.
    known : tuple
        The decoder's arguments after the message.

    Returns
    -------
    message : bytes
    decoded : ndarray of float

    Raises
    ------
    AssertionError
        If a function fails or calls the library, the message is not bytes, or the result is not finite numbers.

    Examples
    --------
    >>> from dqlab import coursework
    >>> coursework.round_trip(bytes, list, ([3, 1],), ())
    (b'\\x03\\x01', array([3., 1.]))
    """
    resolve_reachable(encode, getattr(encode, "__globals__", {}))
    receiver = os.getpid()
    message = _apart(lambda: _run_encoder(encode, sent, receiver))
    if isinstance(message, RuntimeError):  # as the cause, it tells the grader that the encoder crashed
        raise AssertionError(f"the encoder failed: {message}") from message
    assert isinstance(message, bytes), message
    try:
        with forbid_library():
            decoded = decode(message, *copy.deepcopy(known))
    except Exception as error:
        raise AssertionError(f"the decoder failed: {_describe(error)}") from error
    assert decoded is not None, "the decoder returned None: is a return missing?"
    try:
        numbers = np.array(decoded, dtype=float)
    except (TypeError, ValueError):
        raise AssertionError(f"the decoder should return an array of numbers, not {type(decoded).__name__}") from None
    assert np.isfinite(numbers).all(), "the decoder returned NaN or infinity"
    return message, numbers


def _run_encoder(encode: Callable[..., Any], sent: Sequence[Any], receiver: int) -> bytes | str | RuntimeError:
    """The message, or a text that says why the result is none, or an error that describes the encoder's exception."""
    is_forked = os.getpid() != receiver
    if is_forked:  # an audit hook cannot be removed, so only the forked copy gets one
        sys.addaudithook(_refuse_writing)
    try:
        # The copy cannot cache kernels, so a forbidden call would compile them anew for every message.
        # The notebook's own process is not interrupted, which could leave a module half imported.
        with _restore_variables(encode), _forbid_calls(interrupt=is_forked):
            message = encode(*copy.deepcopy(sent))
    except Exception as error:
        return attach_frames(RuntimeError(_describe(error)), error)  # the exception itself may not survive pickling
    if not isinstance(message, (bytes, bytearray)):
        return f"the encoder should return bytes, not {type(message).__name__}"
    return memoryview(message).tobytes()  # a subclass of bytes could carry attributes


def _describe(error: Exception) -> str:
    return f"{error} ({type(error).__name__})"


def _refuse_writing(event: str, arguments: tuple[Any, ...]) -> None:
    # A descriptor in place of a path is already open: the pipe that returns the message is one.
    if event == "open" and not isinstance(arguments[0], int) and arguments[2] & (os.O_WRONLY | os.O_RDWR):
        raise PermissionError("an encoder may not write files")


@contextmanager
def _restore_variables(function: Callable[..., Any]) -> Iterator[None]:
    """Undo changes to a function's global variables, and to the dicts, lists and function attributes among them."""
    namespace = getattr(function, "__globals__", {})
    values = [value for name, value in namespace.items() if not name.startswith("__")]
    containers = [namespace, *(vars(value) if isinstance(value, FunctionType) else value for value in values)]
    saved = [(container, container.copy()) for container in containers if type(container) in (dict, list)]
    try:
        yield
    finally:
        for container, content in saved:
            if isinstance(container, list):
                container[:] = content
                continue
            for key in container.keys() - content.keys():
                del container[key]
            container.update(content)
