"""Save what tuning chose, and which of it lies at an edge, with the trials of a comparison."""

from __future__ import annotations

import json
from collections.abc import Mapping
from numbers import Real
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ..algorithms._engine.options.preparation import is_word
from ..lab.results import Sweep
from ..lab.store.manifests import CHOICES
from .entries import has_default_stepsize
from .keys import MULTIPLIER, plain

if TYPE_CHECKING:
    from .timed import Pick

KEY = "tuning"  # in the metadata of a sweep
FIELDS = ("stepsizes", "multipliers", "edges", "settings")
FLAGS = ("mixed_penalties", "tune_by_arrival")  # arguments that decide the ranking
DEFAULT = "default"
REMEDY = "Give stepsizes to tune each method that does not adapt its own."


def complete_settings(fields: Mapping[str, Any]) -> dict[str, dict[str, object]]:
    """The settings with the tuned multipliers, and a mark on each default step size that meets tuned ones."""
    settings = dict(fields.get("settings", {}))
    for label, multiplier in fields["multipliers"].items():
        settings[label] = settings.get(label, {}) | {MULTIPLIER: multiplier}
    for label, entry in fields["entries"].items():
        if fields["stepsizes"] and has_default_stepsize(entry):
            settings[label] = {"stepsize": DEFAULT} | settings.get(label, {})
    return settings


def list_untuned(settings: Mapping[str, Mapping[str, object]]) -> list[str]:
    return [name for name, chosen in settings.items() if is_word(chosen.get("stepsize"), DEFAULT)]


def note_choices(fields: Mapping[str, Any]) -> dict[str, object]:
    """These fields of a `Comparison`, as metadata of its trials; none if nothing was tuned."""
    choices = {name: fields[name] for name in (*FIELDS, *FLAGS) if fields.get(name)}
    if "settings" in choices:
        choices["settings"] = {
            name: {key: _simplify(value) for key, value in settings.items()}
            for name, settings in choices["settings"].items()
        }
    if picked := list_stepsizes({}, fields.get("picks", {})):  # the picks themselves are not saved
        choices["stepsizes"] = picked
    return {KEY: choices} if choices else {}


def list_stepsizes(
    settings: Mapping[str, Mapping[str, object]], picks: Mapping[str, Mapping[str, Pick]]
) -> dict[str, float]:
    """The step sizes among the tuned settings and the links' picks, by method; a schedule is no number."""
    picked = {pick.label: pick.settings for of_link in picks.values() for pick in of_link.values()}
    return {
        method: float(value)
        for method, chosen in {**settings, **picked}.items()
        for key, value in chosen.items()
        if plain(key) == "stepsize" and isinstance(value, Real)
    }


def read_choices(trials: Sweep, path: Path | str) -> dict[str, Any]:
    """The fields that `note_choices` saved."""
    file = Path(path, CHOICES)
    has_file = trials.meta.get("format", 1) in (1, 2) and file.is_file()
    choices = json.loads(file.read_text(encoding="utf-8")) if has_file else trials.meta.get(KEY, {})
    return {name: choices.get(name, {}) for name in FIELDS} | {name: choices.get(name, False) for name in FLAGS}


def _simplify(value: object) -> object:
    """A value that JSON can hold, and that a table shows in the same way."""
    return value if value is None or isinstance(value, (bool, int, float, str)) else str(value)
