"""Read the settings that a page saved. A value that is refused resets only itself.

A page writes `arguments`, `controls`, `varied` and `table_settings`. In place of the last, releases 0.15 to 0.17 wrote
`left_out` for all tables together; 0.16 added `stamp` and `tables`, and 0.17 `sheets`.
"""

from __future__ import annotations

import dataclasses
import functools
import itertools
import json
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from ...tables.skipping import parse_ranges
from .._files import Stamp
from .._table import TableChoice
from .._table.choice import check_numbers
from .._table.memory import TableMemory
from .catalogue import QUESTIONS, Value
from .shared_settings import Shared, Visit, divide_settings

LISTS = {"drop": str, "gaps": str, "keep": str, "categorical": int}  # the fields of a choice that are tuples
SCALARS = {"rows": int, "split": int, "trust_rows": bool}  # all others are texts


@dataclasses.dataclass
class Saved:
    """What could be read. `refused` has a phrase for everything else."""

    choice: TableChoice | None = None
    question: str = "bits"
    controls: dict[str, dict[str, Value]] = dataclasses.field(default_factory=dict)
    varied: dict[str, bool] = dataclasses.field(default_factory=dict)
    tables: list[TableMemory] = dataclasses.field(default_factory=list)
    shared: Shared = dataclasses.field(default_factory=Shared)
    refused: list[str] = dataclasses.field(default_factory=list)


def read_settings(file: Path) -> Saved:
    saved = Saved()
    try:
        content = _expect(json.loads(file.read_bytes()), dict)
    except (FileNotFoundError, NotADirectoryError):
        return saved
    except (OSError, ValueError) as error:
        saved.refused.append(f"everything ({error})")
        return saved
    for part, read in PARTS.items():
        if part in content or part == "arguments":
            _attempt(saved, part, functools.partial(read, saved, content.get(part)))
    if "table_settings" not in content:
        saved.tables = divide_settings(saved.shared, saved.choice)
    return saved


def write_table(table: TableMemory) -> dict[str, object]:
    sets = {field: sorted(getattr(table, field)) for field in ("left_out", "places", "seen")}
    return table._asdict() | sets | {"choice": table.choice._asdict()}


def name_copy(file: Path) -> Path:
    """A free name for a file that could not be read completely."""
    names = (file.with_stem(f"{file.stem}-old-{number}") for number in itertools.count(1))
    return next(name for name in names if not name.exists())


def _attempt[Result](saved: Saved, name: str, read: Callable[[], Result]) -> Result | None:
    try:
        return read()
    except (ValueError, TypeError) as error:
        phrase = f"{name} ({str(error).removeprefix(f'{name}: ')})"
        if phrase not in saved.refused:  # the open table is stored several times
            saved.refused.append(phrase)
    return None


def _expect[Kind](value: Any, kind: type[Kind]) -> Kind:
    if type(value) is not kind:
        raise ValueError(f"expected {kind.__name__}, got {value!r:.40}")
    return value


def _read_field(field: str, value: Any) -> Any:
    if field not in TableChoice._field_defaults:
        raise ValueError("no such setting")
    if value is None and TableChoice._field_defaults[field] is None:
        return None
    if field in LISTS:
        return tuple(_expect(item, LISTS[field]) for item in _expect(value, list))
    choice = TableChoice("", **{field: _expect(value, SCALARS.get(field, str))})
    check_numbers(choice)
    parse_ranges(choice.skip)
    return value


def _read_choice(saved: Saved, source: object, fields: Mapping[str, object]) -> TableChoice:
    choice = TableChoice(_expect(source, str))
    for field, stored in fields.items():
        value = _attempt(saved, field, functools.partial(_read_field, field, stored))
        if value is not None:
            choice = choice._replace(**{field: value})
    return choice


def _read_names(saved: Saved, names: object) -> set[str]:
    read = (_attempt(saved, "left_out", functools.partial(_expect, name, str)) for name in _expect(names, list))
    return {name.casefold() for name in read if name is not None}


def _read_stamp(stamp: object) -> Stamp | None:
    return None if stamp is None else Stamp(*_expect(stamp, list))


def _read_visit(saved: Saved, stored: object) -> Visit:
    fields = dict(_expect(stored, dict))
    stamp = _attempt(saved, "stamp", functools.partial(_read_stamp, fields.pop("stamp", None)))
    left_out = _attempt(saved, "left_out", functools.partial(_read_names, saved, fields.pop("left_out", [])))
    return Visit(_read_choice(saved, fields.pop("source", None), fields), stamp, frozenset(left_out or ()))


def _read_table(saved: Saved, stored: object) -> TableMemory:
    """Only a value of its choice can be reset: a part of the rest might bring back a column."""
    fields = _expect(stored, dict)
    choice = dict(_expect(fields.get("choice"), dict))
    left_out, seen = ([_expect(name, str) for name in _expect(fields.get(key), list)] for key in ("left_out", "seen"))
    return TableMemory(
        choice=_read_choice(saved, choice.pop("source", None), choice),
        sheet=_expect(fields.get("sheet"), str),
        upload=_expect(fields.get("upload"), str),
        stamp=_read_stamp(fields.get("stamp")),
        left_out=frozenset(left_out),
        places=frozenset((_expect(name, str), _expect(j, int)) for name, j in _expect(fields.get("places"), list)),
        seen=frozenset(seen),
        is_typed=_expect(fields.get("is_typed"), bool),
        is_listed=_expect(fields.get("is_listed"), bool),
    )


def _read_question(name: object) -> str:
    if name not in tuple(QUESTIONS):
        raise ValueError(f"expected one of {', '.join(QUESTIONS)}, got {name!r:.40}")
    return str(name)


def _read_values(saved: Saved, question: str, stored: object) -> None:
    parse = QUESTIONS[_read_question(question)].parse_values
    for key, given in _expect(stored, dict).items():
        if values := _attempt(saved, key, functools.partial(parse, {key: given})):
            saved.controls.setdefault(question, {})[key] = values[key]


def _read_arguments(saved: Saved, stored: object) -> None:
    arguments = dict(_expect(stored, dict))
    source = arguments.pop("table", None)
    fields = {field: arguments.pop(field) for field in TableChoice._field_defaults if field in arguments}
    if question := _attempt(saved, "question", functools.partial(_read_question, arguments.pop("question", "bits"))):
        saved.question = question
        saved.varied[question] = QUESTIONS[question].varied not in arguments
        _read_values(saved, question, arguments)
    saved.choice = _attempt(saved, "table", functools.partial(_read_choice, saved, source, fields))


def _read_controls(saved: Saved, stored: object) -> None:
    for question, values in _expect(stored, dict).items():
        _attempt(saved, question, functools.partial(_read_values, saved, question, values))


def _read_varied(saved: Saved, stored: object) -> None:
    saved.varied |= {name: value is True for name, value in _expect(stored, dict).items()}


def _read_table_settings(saved: Saved, stored: object) -> None:
    for fields in _expect(stored, list):
        if table := _attempt(saved, "table", functools.partial(_read_table, saved, fields)):
            saved.tables.append(table)


def _read_left_out(saved: Saved, stored: object) -> None:
    saved.shared.left_out = frozenset(_read_names(saved, stored))


def _read_own_stamp(saved: Saved, stored: object) -> None:
    saved.shared.stamp = _read_stamp(stored)


def _read_tables(saved: Saved, stored: object) -> None:
    _read_sheets(saved, [(None, fields) for fields in _expect(stored, list)])


def _read_sheets(saved: Saved, stored: object) -> None:
    for sheet, fields in _expect(stored, list):
        if visit := _attempt(saved, "table", functools.partial(_read_visit, saved, fields)):
            saved.shared.visits.append((None if sheet is None else str(sheet), visit))


PARTS: dict[str, Callable[[Saved, object], None]] = {  # later parts override earlier ones
    "arguments": _read_arguments,
    "controls": _read_controls,
    "varied": _read_varied,
    "table_settings": _read_table_settings,
    "left_out": _read_left_out,
    "stamp": _read_own_stamp,
    "tables": _read_tables,
    "sheets": _read_sheets,
}
