"""Find the cells that stores of formats 1 and 2 hold for a request.

Those formats named a cell by its labels, and listed one digest per labelled object in the manifest. Such a digest covers
parameters and the user's code together, so only a cell whose digests are all unchanged can be reused.
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from .files import canonical
from .manifests import (
    DIGESTS,
    FORMAT,
    FORMER,
    INDEX,
    MANIFEST,
    Manifest,
    Params,
    list_cells,
    list_history,
    read_manifest,
)


class OlderCell(NamedTuple):
    """A finished cell, and the part of its manifest that describes the code that computed it."""

    file: str
    code: Manifest


class OlderCells:
    """The finished cells of formats 1 and 2 in a store, also those of tuning."""

    def __init__(self, folder: Path) -> None:
        self._cells = dict(_list_finished(folder))

    def find(self, request: Manifest, params: Params, trial: int, trial_has_data: bool) -> OlderCell | None:
        """The cell with the same parameters and data as this one of the `request`."""
        found = self._cells.get(_identify(request, request["seed"], params, trial)) if self._cells else None
        if found and trial_has_data and found.code["code"] != request["code"]:
            return None  # the trial's digest does not tell whether its code or its data have changed
        return found


def has_older_format(store: Path) -> bool:
    """Whether a store has been written in one of the formats 1 to 3."""
    if any(store.glob(f"tuning/*/{MANIFEST}")):
        return True
    manifests = map(read_manifest, (store, *list_history(store)))
    # A request that was interrupted in its tuning leaves cells but no history, so later manifests record it.
    return any(manifest.get("format", 1) < FORMAT or manifest.get(DIGESTS) == FORMER for manifest in manifests)


def _list_finished(store: Path) -> Iterator[tuple[str, OlderCell]]:
    places = [(folder, Path()) for folder in (store, *list_history(store))]
    places += [(path.parent, path.parent.relative_to(store)) for path in store.glob(f"tuning/*/{MANIFEST}")]
    for folder, root in places:
        manifest = read_manifest(folder)
        if INDEX in manifest:
            continue
        # Cells that changed="keep" took over were computed with the objects of an earlier state.
        states = {canonical(cell): state for state in manifest.get("earlier", ()) for cell in state["finished"]}
        for params, trial, file in list_cells(manifest):
            if (store / root / file).exists():
                state = states.get(canonical([params, trial]), manifest)
                code = {name: state[name] for name in ("trial", "code", "reached", "versions") if name in state}
                yield _identify(state, manifest["seed"], params, trial), OlderCell((root / file).as_posix(), code)


def _identify(manifest: Manifest, seed: int, params: Params, trial: int) -> str:
    """A cell with the digests of its objects in place of their labels."""
    objects = manifest["objects"]
    values = {name: [objects[name].get(value)] if name in objects else value for name, value in params.items()}
    return canonical([manifest.get("trial"), seed, values, trial])
