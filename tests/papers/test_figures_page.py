"""The page of the papers' figures has every experiment of the claims, and its calls exist."""

import ast
import inspect
import re

import ledger
import pytest

from dqlab.experiments import lin, papers, reisizadeh, xu
from dqlab.experiments.papers import reports, runs, storage
from tests.conftest import ROOT

PAGE = (ROOT / "book/appendix/figures.md").read_text(encoding="utf8")
PACKAGES = {"lin": lin, "papers": papers, "reisizadeh": reisizadeh, "xu": xu}
BLOCKS = re.findall(r"```python\n(.*?)```", PAGE, re.DOTALL)


def test_every_experiment_is_listed():
    claims = [claim for claim in ledger.load("claims") if re.search("stand-in|reproduced", claim["verdict"])]
    assert claims and [claim["id"] for claim in claims if f"<{claim['label']}>" not in PAGE] == []


@pytest.mark.parametrize("figure", runs.FIGURES)
def test_the_page_shows_the_stored_results(figure):
    """After a change of the reports, run `python -m dqlab.experiments.papers --redraw`."""
    report = reports.build_report(figure, {name: papers.read(name) for name in runs.FIGURES[figure]})
    for suffix, table in report.tables.items():
        assert f":file: papers/{figure}{suffix}.csv" in PAGE
        shown = (storage.PAGE_FILES / f"{figure}{suffix}.csv").read_text(encoding="utf-8-sig")
        assert shown == table.to_csv(lineterminator="\n")
    for suffix in report.pictures:
        assert f":file: papers/{figure}{suffix}.html" in PAGE


def test_the_costs_are_those_that_the_command_prints():
    costs = dict(re.findall(r"ONLY=(\S+)`, (\d+) minutes", PAGE))
    assert set(costs) == set(runs.FIGURES) - {"xu-6"}
    for figure, minutes in costs.items():
        assert int(minutes) == sum(runs.EXPERIMENTS[name].minutes for name in runs.FIGURES[figure])


def test_every_call_fits_its_function():
    calls = [node for node in ast.walk(ast.parse("".join(BLOCKS))) if isinstance(node, ast.Call)]
    ours = [call for call in calls if ast.unparse(call.func).partition(".")[0] in PACKAGES]
    assert len(ours) > len(runs.FIGURES)
    for call in ours:
        function = getattr(PACKAGES[call.func.value.id], call.func.attr)
        inspect.signature(function).bind(*call.args, **{word.arg: None for word in call.keywords})


@pytest.mark.exhaustive
@pytest.mark.parametrize("call", [block.splitlines()[0].partition("  #")[0] for block in BLOCKS[1:]])
def test_the_small_call_draws(call):
    drawn = eval(call, dict(PACKAGES))
    assert len(drawn) == 11 if "table" in call else any(axes.has_data() for axes in drawn.axes)
