"""Every recipe of the page *How do I …?* runs by itself, and prints what the page shows; so do those for clusters."""

import functools
import os
import re
import subprocess
import sys
import tomllib
from pathlib import Path

import matplotlib.pyplot as plt
import numpy as np
import pytest
import scipy.stats

import dqlab as dq
from tests.conftest import ROOT
from tests.support.guides import run_examples

PAGE = (ROOT / "book" / "manual" / "how-to.md").read_text(encoding="utf8")
SECTIONS = dict(re.findall(r"^## (.*?)\n(.*?)(?=^## |\Z)", PAGE, flags=re.S | re.M))
REFERENCE = (ROOT / "book" / "reference" / "api-workbench.md").read_text(encoding="utf8")
SECTIONS |= dict(re.findall(r"^### ([^\n]*(?:Dask|SLURM).*?)\n(.*?)(?=^##)", REFERENCE, flags=re.S | re.M))
RECIPES = {heading: text for heading, text in SECTIONS.items() if "```python" in text}
(CLUSTER,) = [heading for heading in RECIPES if "Dask" in heading]


@pytest.mark.parametrize("heading", [heading for heading in RECIPES if heading != CLUSTER])
def test_a_recipe_prints_what_the_page_shows(heading: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    try:
        assert run_examples(RECIPES[heading], {"__name__": "__main__"}) == 1
    finally:
        plt.close("all")
    code = RECIPES[heading].split("```")[1]
    for name in re.findall(r'save(?:fig)?\("(.*?)"\)', code):
        assert (tmp_path / name).is_file()


def test_the_recipe_for_a_cluster_runs_as_a_script(tmp_path: Path) -> None:
    pytest.importorskip("distributed", reason="Dask is not installed: the extra cluster has it")
    code, output = re.findall(r"```(?:python|text)\n(.*?)```", RECIPES[CLUSTER], flags=re.S)
    (tmp_path / "cluster.py").write_text(code, encoding="utf8")
    environment = os.environ | {"PYTHONPATH": str(ROOT)}
    command = [sys.executable, "cluster.py"]
    done = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, timeout=600)
    assert done.returncode == 0, done.stderr
    assert done.stdout == output


def test_the_intervals_of_the_latex_table_belong_to_its_gaps(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    (recipe,) = [text for heading, text in RECIPES.items() if "LaTeX table" in heading]
    script = {"__name__": "__main__"}
    run_examples(recipe, script)
    table = script["result"].table()
    for name, runs in script["result"].sweep.frame.groupby("method"):
        assert runs["scale"].max() > 1.2 * runs["scale"].min(), "the trials must start at different gaps"
        logs = np.log([run.left[-1] * run.scale for run in runs.itertuples()])
        interval = np.exp(scipy.stats.ttest_1samp(logs, 0).confidence_interval(0.95))
        np.testing.assert_allclose(table.loc[name, ["gap_low", "gap_high"]].tolist(), interval)


def test_the_recipes_use_only_public_names() -> None:
    for dotted in set(re.findall(r"\bdq\.(\w+(?:\.\w+)?)", "".join(RECIPES.values()))):
        *packages, name = dotted.split(".")
        assert name in functools.reduce(getattr, packages, dq).__all__, dotted


def test_every_extra_has_its_command() -> None:
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf8"))["project"]
    assert set(re.findall(r'`pip install "\.\[(\w+)\]"`', PAGE)) == set(project["optional-dependencies"])
