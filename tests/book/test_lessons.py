"""The cells that a reader can run in a page need nothing but NumPy, and exercises tell right from wrong."""

import pytest

from tests.support.lessons import LESSONS, join_text, list_examples, list_exercises, run_bare

WRONG_ANSWERS = {"None": "None", "its first argument": "[*args, *kwargs.values(), None][0]"}
each_lesson = pytest.mark.parametrize("path", LESSONS, ids=lambda path: path.stem)


@each_lesson
def test_cells_from_scratch_run_alone_and_print_what_is_stored(path):
    examples = list_examples(path)
    for example, events in zip(examples, run_bare([example.cells for example in examples]), strict=True):
        assert join_text(events, "error", "stderr") == "", example.cells[-1]
        assert join_text(events, "stdout") == example.stored, example.cells[-1]


@each_lesson
def test_exercises_accept_the_solution_and_reject_the_stub_and_trivial_answers(path):
    for exercise in list_exercises(path):
        name = exercise.name
        cases = [
            ("the stub", exercise.stub, f"{name} is not written yet"),
            ("the solution", exercise.answer(exercise.solution), f"Correct: {name} passes"),
        ]
        for description, value in WRONG_ANSWERS.items():
            wrong = f"def {name}(*args, **kwargs):\n    return {value}"
            cases.append((f"returning {description}", exercise.answer(wrong), "Not correct yet"))
        runs = []
        for description, cell, _ in cases:
            before = exercise.before if description == "the solution" else exercise.without_examples
            runs.append([*before, cell])
        results = run_bare(runs)
        for (description, _, verdict), events in zip(cases, results, strict=True):
            assert verdict in join_text(events, "stdout", "error"), f"{name}: {description}"
