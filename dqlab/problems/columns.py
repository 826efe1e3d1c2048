"""The names of a problem's weights, which it takes from the columns of a DataFrame.

They are an attribute and no field, so they change neither the class of a problem, nor its compiled code, nor the key of
a stored result. Pickles and copies keep them.
"""

from collections.abc import Sequence

from ..tables.frames import read_names
from .verbs import Problem


def read_columns(source: object) -> tuple[str, ...]:
    """The names of a problem's weights or of a table's columns, as text. pandas's default 0, 1, 2, ... are none."""
    names = read_names(source)
    return () if names == list(range(len(names))) else tuple(map(str, names))


def name_columns[Built](problem: Built, names: Sequence[str]) -> Built:
    """Give a new problem these names, if there is one per weight."""
    if isinstance(problem, Problem) and len(names) == getattr(problem, "dim", None):
        vars(problem)["columns"] = tuple(names)
    return problem


def join_columns(problems: Sequence[object]) -> tuple[str, ...]:
    """The names that the problems share. Those without names are taken to have them, since nothing proves otherwise."""
    named = [(k, names) for k, one in enumerate(problems) if (names := read_columns(one))]
    for k, names in named:
        for place, (own, first) in enumerate(zip(names, named[0][1], strict=True)):
            if own != first:
                raise ValueError(
                    f"problems: expected the same columns in the same order, but column {place} is {first!r} for "
                    f"worker {named[0][0]} and {own!r} for worker {k}"
                )
    return named[0][1] if named else ()
