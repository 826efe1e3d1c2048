"""What the chapters of the book cost: processor seconds with no kernel compiled yet and with all of them, and what was compiled.

    python benchmarks/bench_build.py [book/differential/lattices.ipynb ...]        every chapter, unless some are named

The chapters run one after another, in the order of the book, with a cache of kernels that is empty at first and that they
share: what an earlier chapter compiled, a later one finds. Then they run again. Promised of each: at most 20 seconds warm, and
15 more cold; of all, at most 16 minutes cold.
"""

from __future__ import annotations

import importlib.util
import json
import os
import sys
import tempfile
from collections import Counter
from pathlib import Path
from typing import NamedTuple

import nbformat
import shared.native  # noqa: F401

ROOT = Path(__file__).resolve().parents[1]
WARM, COLD, ALL = 20, 35, 16 * 60

WATCH = """
from numba.core import event as _event
_compiled, _timer = _event.RecordingListener(), _event.TimingListener()
_event.register("numba:compile", _compiled)
_event.register("numba:compile", _timer)
"""
REPORT = """
import json as _json
_names = [e.data["dispatcher"].py_func.__qualname__ for _, e in _compiled.buffer if e.is_start]
print(_json.dumps([_names, getattr(_timer, "_duration", 0.0)]))
"""


class Cost(NamedTuple):
    """Processor seconds of a chapter, those of the clock that went into compiling, and the names of the kernels compiled."""

    processor: float
    compiling: float
    kernels: list[str]


def cost(path: Path) -> Cost:
    """Execute a chapter, with a cell before the first and one after the last that watch numba."""
    import frozen
    import running

    notebook = frozen.read(path)
    notebook.cells = [nbformat.v4.new_code_cell(WATCH), *notebook.cells, nbformat.v4.new_code_cell(REPORT)]
    processor = running.run(notebook, path.parent)
    names, seconds = json.loads(notebook.cells[-1].outputs[0].text)
    return Cost(processor, seconds, names)


def main() -> None:
    spec = importlib.util.spec_from_file_location("build", ROOT / "book" / "build.py")
    assert spec and spec.loader
    build = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(build)  # and book/_ext can be imported
    paths = build.chosen(sys.argv[1:]) or build.chapters()
    with tempfile.TemporaryDirectory() as cache:
        os.environ["NUMBA_CACHE_DIR"] = cache
        print(f"{'processor seconds':<46}cold   warm   kernels compiled, in seconds", flush=True)
        cold = {path: cost(path) for path in paths}
        warm = {path: cost(path) for path in paths}
    for path in sorted(paths, key=lambda path: -cold[path].processor):
        first, second = cold[path], warm[path]
        over = " (too long)" * (second.processor > WARM or first.processor > COLD)
        again = f"; and warm {len(second.kernels)} in {second.compiling:.0f}" * bool(second.kernels)
        name = path.relative_to(ROOT / "book").with_suffix("").as_posix()
        print(
            f"{name:<42}{first.processor:8.1f}{second.processor:7.1f}   {len(first.kernels)} in {first.compiling:.0f}{again}{over}"
        )
    total = sum(one.processor for one in cold.values())
    print(f"{'all':<42}{total:8.1f}{sum(one.processor for one in warm.values()):7.1f}   (promised: {ALL} cold)")
    often = Counter(name for one in warm.values() for name in one.kernels)
    print(f"Compiled although warm: {', '.join(f'{name} ({n})' for name, n in often.most_common(12)) or 'nothing'}")


if __name__ == "__main__":
    main()
