"""Every checker has its own data, accepts right answers and rejects wrong ones; every proof has a hint.

At least three wrong answers per exercise in answers/ are by a language model that had not seen the checker. `hint` is
the hint that fits its mistake, and that the checker has to give.
"""

import ast
import builtins
import re
import symtable
from pathlib import Path

import pytest
import runnable
import yaml

from tests.support.lessons import LESSONS, join_text, list_exercises, read_cells, run_bare

ANSWERS = Path(__file__).with_name("answers")
FEWEST_WRONG_ANSWERS = 3
AVAILABLE = {"np", "check", "expect", "plot", *dir(builtins)}
EXERCISE = re.compile(r"^(:{3,})\{exercise\}.*?\n:label: (\S+)\n(.*?)^\1$(.*?)^:{3,}\{solution\} \2$", re.S | re.M)
ASKS_FOR_PROOF = re.compile(r"\b([Pp]rove|[Ss]how that|[Dd]erive)\b")
HINT = re.compile(r"^:{3,}\{admonition\} Hint\n:class: dropdown hint\n\n\S", re.M)
each_lesson = pytest.mark.parametrize("path", LESSONS, ids=lambda path: path.stem)


def list_bound(source):
    """The global names that a cell assigns, defines or imports."""
    symbols = symtable.symtable(re.sub(r"^\s*[%!].*", "", source, flags=re.M), "cell", "exec").get_symbols()
    return {symbol.get_name() for symbol in symbols if symbol.is_assigned() or symbol.is_imported()}


def list_needed(source):
    """The global names that a cell reads, also inside its functions, and does not bind."""
    tables = [symtable.symtable(source, "cell", "exec")]
    read = set()
    for table in tables:
        read |= {symbol.get_name() for symbol in table.get_symbols() if symbol.is_referenced() and symbol.is_global()}
        tables += table.get_children()
    return read - list_bound(source) - AVAILABLE


def list_hints(test):
    """The hints of a checker: the string keys of its dicts that are sentences."""
    dicts = [node for node in ast.walk(ast.parse(test)) if isinstance(node, ast.Dict)]
    keys = [key.value for node in dicts for key in node.keys if isinstance(key, ast.Constant)]
    return {key for key in keys if isinstance(key, str) and key.endswith((".", "?"))}


@each_lesson
def test_a_verdict_does_not_depend_on_the_examples(path):
    """A checker and a solution use only what the checker's cell defines, and no other cell binds those names."""
    code = [cell["source"] for cell in read_cells(path) if cell["cell_type"] == "code"]
    for exercise in list_exercises(path):
        test = exercise.before[-1]
        assert list_needed(test) == set(), f"the test of {exercise.name}"
        assert list_needed(f"{test}\n{exercise.answer(exercise.solution)}") == set(), f"the solution of {exercise.name}"
        elsewhere = set().union(*(list_bound(source) for source in code if source != test))
        imports = [ast.unparse(node) for node in ast.parse(test).body if isinstance(node, ast.Import | ast.ImportFrom)]
        own = list_bound(test) - list_bound("\n".join(imports))
        assert own & elsewhere == set(), f"the test of {exercise.name}"


@each_lesson
def test_checkers_tell_right_answers_from_wrong_ones_and_give_fitting_hints(path):
    answers = yaml.safe_load((ANSWERS / f"{path.stem}.yml").read_text(encoding="utf8"))
    exercises = list_exercises(path)
    assert set(answers) == {exercise.name for exercise in exercises}
    for exercise in exercises:
        right = answers[exercise.name]["right"]
        wrong = answers[exercise.name]["wrong"]
        assert right
        assert len(wrong) >= FEWEST_WRONG_ANSWERS
        test = exercise.before[-1]
        hints = list_hints(test)
        assert not re.search(r"\bhint=", test), "a hint needs its mistake: use mistakes={hint: value}"
        assert hints == {answer["hint"] for answer in wrong if "hint" in answer}
        runs = []
        for answer in [*right, *wrong]:
            cell = exercise.answer(answer["code"])
            before = exercise.before if list_needed(f"{test}\n{cell}") else exercise.without_examples
            runs.append([*before, cell])
        results = run_bare(runs, exercise.name)
        for answer, events in zip(right, results):
            assert join_text(events, "verdict") == "correct", answer["code"] + join_text(events, "stdout", "error")
        for answer, events in zip(wrong, results[len(right) :], strict=True):
            shown = join_text(events, "stdout", "error")
            assert join_text(events, "verdict") == "wrong", f"{exercise.name}: {answer['mistake']}\n{shown}"
            given = [hint for hint in hints if hint in shown]
            assert given == ([answer["hint"]] if "hint" in answer else []), f"{answer['mistake']}\n{shown}"


@each_lesson
def test_an_exercise_that_asks_for_a_proof_has_a_folded_hint(path):
    text = "\n\n".join(cell["source"] for cell in read_cells(path) if cell["cell_type"] == "markdown")
    exercises = EXERCISE.findall(text)
    assert len(exercises) == text.count("{exercise}")
    proofs = {label: between for _, label, statement, between in exercises if ASKS_FOR_PROOF.search(statement)}
    assert [label for label, between in proofs.items() if not HINT.search(between)] == []


def test_the_ids_of_runnable_cells_are_unique_in_the_book():
    """Readers' work is stored under them."""
    ids = [name for path in LESSONS for name, _ in runnable.list_runnable(path)]
    assert len(ids) == len(set(ids))
