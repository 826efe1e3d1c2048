"""Open the table that the user has chosen, and find its columns by what they type."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

from ... import data
from ...data import registry
from ...data.arrays import Arrays
from ...data.formats import Options
from ...data.survey.columns import Key
from ...data.survey.sources import Source, Survey, choose_keys, open_preview, open_source, survey_arrays
from ...tables.errors import ReadError
from ...tables.excerpts import Excerpt
from ...tables.text import Text
from .choice import TableChoice, UnusableTable, quote, quote_all

SHIPPED = ("breast_cancer", "diabetes", "wine")
NUMBERED = 10**5  # columns of a sparse file that can be listed
ADVICE = {  # in place of the reader's remedies, by its option
    "decimal": "; give every column a name, and save it with commas between cells and decimal points",
}


@contextmanager
def explain_errors(source: str) -> Iterator[None]:
    """Turn the reader's errors into those of a user who has the page's controls, and not the reader's options."""
    if not source.strip():
        raise UnusableTable("source", f"choose a file, or one of {quote_all(SHIPPED)}")
    try:
        yield
    except UnusableTable:
        raise
    except ReadError as error:
        raise _translate_error(error) from error
    except (data.DataUnavailable, ValueError) as error:
        raise UnusableTable("source", str(error)) from error
    except MemoryError as error:
        detail = f" ({error})" if str(error) else ""
        reason = f"not enough memory{detail}. Check the size of {source}; save a sample of its rows, or fewer columns"
        raise UnusableTable("source", reason) from error
    except FileNotFoundError as error:
        raise UnusableTable("source", f"there is no file {locate_file(source)}") from error
    except IsADirectoryError as error:
        raise UnusableTable("source", f"{source} is a folder; choose a file in it") from error
    except OSError as error:
        raise UnusableTable("source", f"{source} cannot be read: {error.strerror or error}") from error


def _translate_error(error: ReadError) -> UnusableTable:
    field = error.option if error.option in TableChoice._fields else "source"
    return UnusableTable(field, error.cause + ADVICE.get(error.option, ""), advice=error.advice)


@contextmanager
def attach_rows(source: Source, choice: TableChoice, read: Callable[[Source], object]) -> Iterator[None]:
    """Add the first and last rows to a refusal, and a `skip` with which `read` succeeds."""
    try:
        with source.explain_refusal(choice.target, read):
            yield
    except (ReadError, UnusableTable) as error:
        refusal = _translate_error(error) if isinstance(error, ReadError) else error
        refusal.excerpt = error.excerpt or source.build_excerpt(choice.target)
        refusal.reason += f". {source.caveat}" if source.caveat else ""
        raise refusal from None


def show_rows(choice: TableChoice) -> Excerpt | None:
    """The first and last rows of a file that can be opened, whether or not the table can be prepared."""
    with suppress(UnusableTable), explain_errors(choice.source):
        if choice.source not in registry.entries():
            return open_file(choice)[0].build_excerpt(choice.target)
    return None


def locate_file(source: str) -> Path:
    return Path(source).expanduser().absolute()


def choose_options(choice: TableChoice) -> Options:
    if choice.categorical is None:
        return Options(choice.sheet, skip=choice.skip, encoding=choice.encoding, trust_rows=choice.trust_rows)
    return Options(decimal=".", frame=True, categorical=choice.categorical, skip=choice.skip)


def open_first_rows(choice: TableChoice) -> Source:
    """As much of the file as shows its sheets and columns."""
    return open_preview(locate_file(choice.source), choose_options(choice)) or open_file(choice)[0]


def open_file(choice: TableChoice) -> tuple[Source, TableChoice]:
    """The file, and the choice with a class if the file has several labels per row: the rows depend on it."""
    path = locate_file(choice.source)
    source = open_source(path, choose_options(choice), choice.positive or 0)
    if not isinstance(source.content, Arrays) or source.content.all_labels is None or choice.positive:
        return source, choice
    return open_file(choice._replace(positive=f"{source.content.all_labels[0]:g}"))


def survey_dataset(name: str) -> tuple[Survey, str]:
    """A named data set, and where it comes from."""
    dataset = data.load(name)
    return survey_arrays(Arrays(dataset.X, dataset.y), name, dataset.features), dataset.source


def list_columns(source: str | TableChoice) -> list[str]:
    """List what can be typed as a column. A file with its own labels, such as LIBSVM, has nothing to choose."""
    choice = TableChoice(source) if isinstance(source, str) else source
    with explain_errors(choice.source):
        if choice.source in registry.entries():
            return list(data.load(choice.source).features or ())
        file = open_first_rows(choice)
        keys = file.list_keys(choice.target)
        has_names = any(isinstance(key, str) for key in keys)
        return [*map(str, keys), *([] if has_names else file.list_hidden_names())]


def read_names(choice: TableChoice) -> dict[str, str]:
    """The columns as they are typed, with their names; none if the table cannot be read.

    A column without a name of its own is typed as its number. In a table without a header, that is also its name.
    """
    with suppress(UnusableTable), explain_errors(choice.source):
        if choice.source in registry.entries():
            return {name: name for name in list_columns(choice)}
        names, width = open_first_rows(choice).read_header(choice.target)
        names = names or tuple(map(str, range(width if width <= NUMBERED else 0)))
        return dict(zip(map(str, choose_keys(names)), names, strict=True))
    return {}


def list_sheets(choice: TableChoice) -> tuple[str, ...]:
    """The sheets of a workbook that has several."""
    if choice.source in registry.entries():
        return ()
    with explain_errors(choice.source):
        content = open_first_rows(choice._replace(skip=None)).content
    return content.sheets if isinstance(content, Text) and len(content.sheets) > 1 else ()


def find_sheet(source: str, sheet: str | None) -> str | None:
    """The name of the sheet that is read: "" in a table without sheets, and None if nothing can be read."""
    if source in registry.entries():
        return ""
    with suppress(UnusableTable), explain_errors(source):
        content = open_first_rows(TableChoice(source, sheet=sheet)).content
        return content.sheet if isinstance(content, Text) else ""
    return None


def find_column(typed: str, keys: Sequence[Key], field: str) -> Key:
    """Find a column by its name, in any case if that is unambiguous, or else by its number."""
    if typed in keys:
        return typed
    typed = typed.strip()
    matches = [key for key in keys if str(key).casefold() == typed.casefold()]
    if len(matches) == 1:
        return matches[0]
    if re.fullmatch(r"-?\d+", typed) and -len(keys) <= int(typed) < len(keys):
        return keys[int(typed)]
    reason = f"{quote(typed)} is not one of the columns {quote_all(keys, 40)}"
    if any(isinstance(key, int) for key in keys):
        reason += "; columns without a unique name are numbered from 0"
    raise UnusableTable(field, reason)
