"""The seconds that each file of tests takes. `make durations` measures them, and they decide the order."""

import csv
from collections.abc import Mapping
from pathlib import Path

TABLE = Path(__file__).with_name("durations.csv")
SHORTEST = 5  # seconds; the order of shorter files does not matter


def read_durations() -> dict[str, int]:
    with TABLE.open(encoding="utf8", newline="") as file:
        return {row["file"]: int(row["seconds"]) for row in csv.DictReader(file)}


def sort_by_duration(items, has_deadline):
    """Long files go first, so that workers finish together. Under a deadline short ones do, so that more files run."""
    seconds = read_durations()
    items.sort(key=lambda item: seconds.get(item.nodeid.split("::")[0], 0), reverse=not has_deadline)


def store_durations(measured: Mapping[str, float], root: Path) -> None:
    """Replace the rows of the measured files, and drop those of files that no longer exist."""
    merged = read_durations() | {name: round(seconds) for name, seconds in measured.items()}
    rows = [(name, seconds) for name, seconds in merged.items() if seconds >= SHORTEST and (root / name).is_file()]
    rows.sort(key=lambda row: (-row[1], row[0]))
    with TABLE.open("w", encoding="utf8", newline="") as file:
        csv.writer(file, lineterminator="\n").writerows([("file", "seconds"), *rows])
