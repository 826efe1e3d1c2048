"""What depends most on the versions of numba and ipywidgets. `.ci/lowest.py --smoke` runs this with the lowest ones."""

import os
import re
import subprocess
import sys

import ipywidgets
import pytest
from IPython.core.formatters import DisplayFormatter

from dqlab import explore, workbench
from dqlab.workbench import live
from tests.conftest import ROOT
from tests.support import golden

VIEW = "application/vnd.jupyter.widget-view+json"
SCHEMES = {name: golden.build_scheme(name) for name in golden.GOLDEN}
LONGEST = {type(SCHEMES[name]): name for name in sorted(SCHEMES, key=lambda name: SCHEMES[name].dim)}
FIRST_STEPS = (ROOT / "book" / "manual" / "first-steps.md").read_text(encoding="utf8")
EXAMPLES = re.findall(r"```python\n(.*?)```\s*```text\n(.*?)```", FIRST_STEPS, flags=re.S)


def run_twice(code, folder):
    """Return what a script prints when it compiles its kernels, and when it loads them from the cache."""
    (folder / "script.py").write_text(code, encoding="utf8")
    environment = os.environ | {"PYTHONPATH": str(ROOT), "NUMBA_CACHE_DIR": str(folder), "DQLAB_KERNELS": ""}
    command, printed = [sys.executable, "script.py"], []
    for _ in range(2):
        done = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True)
        assert done.returncode == 0, done.stderr
        assert "falls back to public features" not in done.stderr
        assert list(folder.rglob("*.kernel"))
        printed.append(done.stdout)
    return printed


@pytest.mark.exhaustive  # CI runs it through .ci/lowest.py, and test_readme.py runs the examples with the shared cache
@pytest.mark.parametrize("index", range(len(EXAMPLES)), ids="example{}".format)
def test_the_readme_examples_with_an_empty_and_a_full_cache(tmp_path, index):
    script, output = EXAMPLES[index]
    assert run_twice(script, tmp_path) == [output] * 2


@pytest.mark.parametrize("name", LONGEST.values())
def test_one_message_per_quantizer(name):
    """The longest of its golden messages, which is the most likely to reach the vector loops."""
    golden.check_decoder(name)
    golden.check_encoder(name)


def test_a_cached_caller_of_a_parallel_kernel_starts_the_threads(tmp_path):
    code = """
import numba, numpy as np, dqlab as dq

@dq.jit(cache=True, parallel=True)
def add(x):
    total = 0.0
    for i in numba.prange(x.size):
        total += x[i]
    return total

@dq.jit(cache=True)
def average(x):
    return add(x) / x.size

print(average(np.arange(5.0)), sum(average.stats.cache_hits.values()))
"""
    assert run_twice(code, tmp_path) == ["2.0 0\n", "2.0 1\n"]


def test_a_control_is_displayed_and_answers_the_browser():
    control = explore.explore(
        lambda n, sign, name: f"<p>{name} = {sign}{n * n}</p>",
        "The square of a small number.",
        n=[1, 2, 3],
        sign=["+", "-"],
        name=list("abcdefg"),
    )
    data, _ = DisplayFormatter().format(control)
    assert data[VIEW]["model_id"] == control.widget.model_id
    for name, index in {"n": 2, "sign": 1, "name": 6}.items():
        control.sliders[name].set_state({"index": index})  # what the browser sends
    assert "<p>g = -9</p>" in control.html
    assert "n" in {control.sliders["n"].get_state().get(key) for key in ("tooltip", "description_tooltip")}


def test_the_workbench_is_displayed_and_takes_an_upload(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    bench, content = workbench.bench(), b"a,price\n1,2\n3,5\n"
    data, _ = DisplayFormatter().format(bench)
    assert data[VIEW]["model_id"] == bench.widget.model_id
    about = {"name": "own.csv", "type": "text/csv", "size": len(content)}
    if ipywidgets.__version__.startswith("7."):
        bench.upload.set_state({"metadata": [about], "data": [memoryview(content)], "_counter": 1})
    else:
        bench.upload.set_state({"value": [about | {"content": memoryview(content), "last_modified": 0}]})
    bench.problem.value = live.FILE
    saved = tmp_path / "workbench-files" / "own.csv"
    assert saved.samefile(bench.described()["file"]) and saved.read_bytes() == content
