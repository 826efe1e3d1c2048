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
    assert all("ModuleNotFoundError" in join_text(events, "error") for events in refused)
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
