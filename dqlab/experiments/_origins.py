"""Where stored timings come from. `origins.csv` lies beside the tables, and the book's pages print its rows."""

import csv
import datetime
import os
import platform
from pathlib import Path
from typing import NamedTuple

from .. import __version__

FILE = "origins.csv"


class Origin(NamedTuple):
    table: str
    script: str
    version: str
    date: str
    processor: str


def describe_processor() -> str:
    """The name, and the numbers that identify a processor whose name a virtual machine has shortened."""
    info = Path("/proc/cpuinfo")
    if not info.exists():
        return f"{platform.processor() or platform.machine()}, {os.cpu_count()} cores"
    lines = [line.partition(":") for line in info.read_text(encoding="utf8").splitlines()]
    fields = {key.strip(): value.strip() for key, _, value in lines}
    name = fields.get("model name", platform.machine())
    numbers = [f"{key} {fields[key]}" for key in ("cpu family", "model") if key in fields]
    return ", ".join([name, *numbers, f"{os.cpu_count()} cores"])


def read_origins(folder: Path) -> list[Origin]:
    if not (folder / FILE).exists():
        return []
    with (folder / FILE).open(encoding="utf8", newline="") as file:
        return [Origin(**row) for row in csv.DictReader(file)]


def record_origin(table: Path, script: str, *, whole: bool = True) -> None:
    """Note that `script` has just measured this table. Unless it measured the `whole` table, older origins stay."""
    origins = set(read_origins(table.parent))
    if whole:
        origins = {origin for origin in origins if origin.table != table.name}
    origins.add(Origin(table.name, script, __version__, datetime.date.today().isoformat(), describe_processor()))
    with (table.parent / FILE).open("w", encoding="utf8", newline="") as file:
        csv.writer(file, lineterminator="\n").writerows([Origin._fields, *sorted(origins)])
