"""No test runs the benchmarks, so this one at least finds an import that has broken."""

import subprocess
import sys

import pytest

from tests.conftest import ROOT


def test_every_script_can_be_imported():
    pytest.importorskip("torch")
    folder = ROOT / "benchmarks"
    names = [path.stem for path in folder.glob("*.py")] + [f"micro.{path.stem}" for path in folder.glob("micro/b*.py")]
    command = [sys.executable, "-c", f"import {', '.join(names)}"]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
