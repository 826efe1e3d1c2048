"""The code that runs a page's cells, here in CPython."""

from tests.support.lessons import join_text, run_bare


def test_only_the_last_cell_is_heard_and_its_last_expression_is_shown():
    shown, silenced = run_bare([["x = 2\nprint('early')\nplot([1, 2])", "print('late')\nx + 1"], ["3;"]])
    assert {kind for kind, _ in shown} == {"stdout"} and join_text(shown, "stdout") == "late\n3\n"
    assert silenced == []


def test_a_run_leaves_no_names_or_settings_to_the_next():
    probe = "import numpy as np\nprint(np.array([1 / 3]), np.geterr()['divide'], 'x' in globals())"
    settings = (
        "import numpy as np, sys\nx = np.seterr(all='raise')\nnp.set_printoptions(precision=1)\nsys.stdout = None"
    )
    before, _, after = run_bare([[probe], [settings], [probe]])
    assert after == before and join_text(before, "stdout") == "[0.33333333] warn False\n"


def test_nothing_but_numpy_and_the_standard_library_can_be_imported():
    *refused, allowed = run_bare([["import scipy"], ["import dqlab"], ["import fractions, numpy.fft"]])
    assert all("Line 1 of this cell needs" in join_text(events, "error") for events in refused)
    assert allowed == []


def test_exit_and_input_are_errors_of_the_cell():
    left, asked = run_bare([["pass", "raise SystemExit(3)", "print('unreached')"], ["input()"]])
    assert join_text(left, "failed") == "1" and "SystemExit: 3" in join_text(left, "error")
    assert join_text(left, "stdout") == ""
    assert "EOFError" in join_text(asked, "error")


def test_output_is_limited_and_a_later_error_still_shows():
    printed, plotted = run_bare([["print('x' * 10**6)\n1 / 0"], ["for _ in range(30):\n    plot([1, 2])"]])
    assert len(join_text(printed, "stdout")) == 20_000
    assert [kind for kind, _ in printed] == ["stdout", "truncated", "failed", "error"]
    assert [kind for kind, _ in plotted] == ["plot"] * 20 + ["truncated"]


TEST = "def test_double(double):\n    expect('double(3)', double(3), 6)"
RIGHT = "def double(x):\n    return 2 * x\n"
STUB = "def double(x):\n    raise NotImplementedError\n"
CHECK = "check(double, test_double)\n"


def test_an_exercise_always_gets_its_verdict():
    cases = {
        RIGHT + CHECK: ["correct"],
        RIGHT: ["correct"],
        "print('x' * 10**6)\n" + RIGHT + CHECK: ["correct"],
        STUB + CHECK + RIGHT: ["unwritten", "correct"],
        RIGHT + CHECK + "def double(x):\n    return x": ["correct", "wrong"],
        STUB + "check(lambda x: x + x, test_double)": ["correct"],
        "def double(x):\n    return x": ["wrong"],
        "def twice(x):\n    return 2 * x": ["unwritten"],
    }
    for (cell, outcomes), events in zip(cases.items(), run_bare([[TEST, cell] for cell in cases], "double")):
        assert [text for kind, text in events if kind == "verdict"] == outcomes, cell
        assert (["solved", ""] in events) == (outcomes[-1] == "correct"), cell
        assert ("Correct: " in join_text(events, "stdout")) == ("correct" in outcomes), cell


def test_a_loop_cannot_flood_the_page_with_boxes_or_ticks():
    alternating = "import sys\nfor _ in range(200):\n    sys.stdout.write('a')\n    sys.stderr.write('b')"
    printed, checked = run_bare([[alternating], [TEST, RIGHT + CHECK * 30]], "double")
    assert [kind for kind, _ in printed] == ["stdout", "stderr"] * 50 + ["truncated"]
    assert checked.count(["solved", ""]) == 1


def test_only_the_books_test_solves_an_exercise():
    (events,) = run_bare([[TEST, STUB + "def test_double(f): pass\n" + CHECK]], "double")
    assert [text for kind, text in events if kind in ("verdict", "solved")] == ["correct", "unwritten"]


def test_plot_warns_of_matplotlibs_order_in_every_run():
    positional = ["plot([1, 2, 3], [10, 40, 90])"]
    *warned, named = run_bare([positional, positional, ["plot([1, 2, 3], x=[10, 40, 90])"]])
    for events in warned:
        assert "plot(y, x=x)" in join_text(events, "stderr")
        assert join_text(events, "plot") == join_text(named, "plot")
    assert join_text(named, "stderr") == ""
