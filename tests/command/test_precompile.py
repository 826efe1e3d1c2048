"""`dqlab precompile` makes an image start warm: from an empty cache, at another path, on another processor."""

import os
import re
import shutil
import subprocess
import sys

import nbformat
import pytest
from click.testing import CliRunner

from dqlab._jit import features, portable
from dqlab.command import main
from tests.conftest import ROOT

pytestmark = pytest.mark.skipif(not features.has("cache"), reason="nothing is cached")

LECTURE = """
import numpy as np, dqlab as dq
from numba.core import event

@dq.jit
def solution(x):
    return dq.streams.mix(x)

with event.install_recorder("numba:compile") as recorder:
    codes = dq.quantizers.encode(dq.quantizers.UniformScalar(4, 2), np.array([0.9, -0.9]))
print(codes.tolist(), bool(recorder.buffer), solution(1) == dq.streams.mix(1))
"""


def run_python(arguments, folder, **variables):
    """Run Python with the dqlab in `folder`, or else this one, and with no other kernels than `variables` name."""
    inherited = {name: value for name, value in os.environ.items() if not name.startswith("NUMBA_CPU")}
    own = {"PYTHONPATH": f"{folder}{os.pathsep}{ROOT}", "NUMBA_CACHE_DIR": str(folder / "cache"), "DQLAB_KERNELS": ""}
    return subprocess.run(
        [sys.executable, *arguments], cwd=folder, env=inherited | own | variables, capture_output=True, text=True
    )


@pytest.fixture(scope="module")
def build(tmp_path_factory):
    """The folder of portable kernels, and the command's outcome, for three notebooks of which two fail."""
    folder = tmp_path_factory.mktemp("build")
    nbformat.write(nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(LECTURE)]), folder / "lecture.ipynb")
    nbformat.write(nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell("1 / 0")]), folder / "broken.ipynb")
    (folder / "damaged.ipynb").write_text("{")
    notebooks = ["broken.ipynb", "damaged.ipynb", "lecture.ipynb"]
    command = ["-c", "from dqlab.command import main; main()", "precompile", *notebooks]
    return folder / "kernels", run_python(command, folder, DQLAB_PORTABLE_KERNELS=str(folder / "kernels"))


def test_a_file_that_fails_is_reported_and_only_the_librarys_kernels_are_stored(build):
    kernels, done = build
    assert done.returncode == 1 and "lecture.ipynb: done" in done.stdout
    assert "broken.ipynb: failed" in done.stderr and "ZeroDivisionError" in done.stderr
    assert "damaged.ipynb: failed" in done.stderr
    assert {path.name.partition(".")[0] for path in kernels.rglob("*.kernel")} == {"dqlab"}


def test_an_image_starts_warm_and_native_code_stays_apart(build, tmp_path):
    kernels = shutil.copytree(build[0], tmp_path / "moved")
    shutil.copytree(ROOT / "dqlab", tmp_path / "dqlab")
    warm = run_python(["-c", LECTURE], tmp_path, DQLAB_PORTABLE_KERNELS=str(kernels))
    assert warm.stdout == "[3, 0] False True\n", warm.stderr
    assert not (tmp_path / "cache" / "dqlab-kernels").exists()
    native = run_python(["-c", LECTURE], tmp_path, DQLAB_PORTABLE_KERNELS="")
    assert native.stdout == "[3, 0] True True\n", native.stderr
    assert len(list(tmp_path.glob("cache/*/user-*solution*"))) == 2  # the first contains portable code


def test_a_processor_gets_only_a_target_whose_features_it_has(monkeypatch):
    needed = portable.TARGETS["x86-64-v3"]
    for found, targets in [(needed | {"avx512f"}, ["x86-64-v3", "generic"]), (needed - {"avx2"}, ["generic"])]:
        monkeypatch.setattr("numba.config.CPU_FEATURES", ",".join(["-avx2", *(f"+{name}" for name in found)]))
        assert [folder.name for folder in portable.list_folders()] == targets


def test_every_benchmark_refuses_portable_kernels(build):
    done = run_python(["-c", "import shared.timing"], ROOT / "benchmarks", DQLAB_PORTABLE_KERNELS=str(build[0]))
    assert "must not use the portable kernels" in done.stderr
    for path in [*ROOT.glob("benchmarks/**/bench_*.py"), ROOT / "benchmarks" / "training_race.py"]:
        assert re.search(r"^(import|from) shared\.(native|timing)\b", path.read_text(encoding="utf8"), re.M), path.name


@pytest.mark.parametrize(
    ("file", "folder", "words"),
    [
        ("notes.txt", "kernels", "expected a notebook"),
        ("script.py", "script.py/kernels", "cannot be written"),
        ("script.py", "", "turns portable kernels off"),
    ],
)
def test_bad_input_is_refused_before_anything_runs(tmp_path, monkeypatch, file, folder, words):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv(portable.VARIABLE, folder)
    (tmp_path / file).write_text("open('ran', 'w')")
    result = CliRunner().invoke(main, ["precompile", file])
    assert result.exit_code == 2 and words in result.output
    assert not (tmp_path / "ran").exists()
