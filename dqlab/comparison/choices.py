"""Save what tuning chose, and which of it lies at an edge, with the trials of a comparison."""

from __future__ import annotations

import dataclasses
import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..lab.results import Sweep
from ..lab.store import write_atomically

KEY = "tuning"  # in the metadata of a saved sweep
FILE = "chosen.json"  # in a store
FIELDS = ("stepsizes", "multipliers", "edges", "settings")


def attach_choices(trials: Sweep, fields: Mapping[str, Any], store: Path | str | None) -> Sweep:
    """The trials with these fields of a `Comparison` in their metadata; they are also written to the store, if any."""
    choices = {name: fields[name] for name in FIELDS if fields.get(name)}
    if not choices:
        if store is not None:
            Path(store, FILE).unlink(missing_ok=True)  # of an earlier comparison with other entries
        return trials
    if "settings" in choices:
        choices["settings"] = {
            name: {key: _simplify(value) for key, value in settings.items()}
            for name, settings in choices["settings"].items()
        }
    if store is not None:
        write_atomically(Path(store, FILE), json.dumps(choices, indent=1).encode())
    return dataclasses.replace(trials, meta=trials.meta | {KEY: choices})


def read_choices(trials: Sweep, path: Path | str) -> dict[str, Any]:
    """The fields that `attach_choices` saved; none if nothing was tuned, or the comparison has not ended."""
    file = Path(path, FILE)
    choices = json.loads(file.read_text(encoding="utf-8")) if file.is_file() else trials.meta.get(KEY, {})
    return {name: choices.get(name, {}) for name in FIELDS}


def _simplify(value: object) -> object:
    """A value that JSON can hold, and that a table shows in the same way."""
    return value if value is None or isinstance(value, (bool, int, float, str)) else str(value)
