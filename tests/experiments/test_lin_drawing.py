"""Figures 3 and 4 of Lin, Kostina and Hassibi as pictures, and with a user's quantizer."""

import math
from typing import NamedTuple

import numpy as np
import pytest

import dqlab as dq
from dqlab.experiments import lin
from dqlab.quantizers import covering
from dqlab.theory import lin as theory

SMALL = {"instances": 2, "n": 4, "progress": False}


@dq.quantizer(compiled=False)
class RoundDown(NamedTuple):
    """Decodes the lower end of a cell, so it needs one bit more than the scalar quantizer. It has no `rate` or `levels`."""

    cells: int
    dim: int

    def encode(self, u, scale, rng, shared):
        return np.floor((u / scale + 1) * self.cells / 2).clip(0, self.cells - 1).astype(np.int64)

    def decode(self, codes, scale, shared):
        return scale * (2 * codes / self.cells - 1)

    def alphabet(self):
        return self.cells

    def covering_radius(self):
        return 2 * math.sqrt(self.dim) / self.cells


def round_down(rate, dim):
    return RoundDown(2 ** math.floor(rate), dim)


def get_curve(figure, label):
    (line,) = [line for line in figure.axes[0].lines if line.get_label() == label]
    return np.asarray(line.get_xdata()), np.asarray(line.get_ydata())


def get_triangles(figure, marker):
    return [line.get_xdata()[0] for line in figure.axes[0].lines if line.get_marker() == marker and line.get_ms() == 9]


def test_figure3_without_arguments_shows_the_bend():
    figure = lin.draw_figure3()
    rates, factors = get_curve(figure, "DQ-GD")
    assert factors == pytest.approx(np.clip(8 * 2.0**-rates, 9 / 11, 1), abs=0.04)
    assert (get_curve(figure, "NQ-GD")[1] >= factors - 0.005).all()


def test_figure4_without_arguments_shows_heavy_ball_overtaking():
    figure = lin.draw_figure4()
    rates, plain = get_curve(figure, "DQ-GD")
    _, heavy = get_curve(figure, "DQ-HB")
    low = np.isclose(rates, np.log2(10))
    assert plain[low] < heavy[low] == 1
    assert heavy[-1] < plain[-1] - 0.2
    assert get_triangles(figure, "^")[0] == pytest.approx(3)


@pytest.mark.parametrize("compute", [lin.figure3, lin.figure4])
def test_a_users_quantizer_is_run_with_its_own_rate_and_bound(compute):
    frame = compute(10, [6, 3.5, 3], quantizer=round_down, **SMALL).frame
    rows = frame[frame.algorithm == "DQ-GD"]
    assert rows.rate.tolist() == [3, 6, 3, 6]
    assert rows.levels.tolist() == [8, 64, 8, 64]
    assert np.allclose(rows.rho, 4)
    assert (rows.factor < rows.bound + 0.02).all()
    assert not np.array_equal(frame.factor, compute(10, [3, 6], **SMALL).frame.factor)


@pytest.mark.parametrize("compute", [lin.figure3_data, lin.figure4_data])
def test_a_users_quantizer_gets_the_dimension_of_the_matrix(compute):
    result = compute(np.diag([1.0, 2.0, 3.0]), [5], instances=1, quantizer=round_down, progress=False)
    assert np.allclose(result.frame.rho, 2 * math.sqrt(3))


def test_the_drawings_take_a_users_quantizer(monkeypatch):
    monkeypatch.setattr(lin.drawing, "FIGURE3_INSTANCES", 2)
    monkeypatch.setattr(lin.drawing, "FIGURE4_INSTANCES", 2)
    rates, factors = get_curve(lin.draw_figure3(kappa=2, quantizer=round_down), "DQ-GD")
    assert rates.tolist() == list(range(2, 12))
    assert factors == pytest.approx(np.clip(16 * 2.0**-rates, 1 / 3, 1), abs=0.06)
    assert get_triangles(lin.draw_figure4(kappa=2, quantizer=round_down), "^")[0] == pytest.approx(4)


@dq.method(compiled=False)
class MyDQGD(NamedTuple):
    stepsize: float

    def first(self, problem, x0):
        return x0, np.zeros_like(x0)

    def step(self, problem, t, state, wire):
        x, error = state
        u = dq.problems.gradient(problem, x + self.stepsize * error) - error
        sent = dq.transmit(wire, t, u)
        return x - self.stepsize * sent, sent - u


@pytest.mark.parametrize("rule", ["theory", dq.algorithms.own_norm_ranges, lambda problem, q, D, etas: 9 * D + etas])
@pytest.mark.parametrize(
    "options", [{"steps": 20}, {"budget_bits": 250, "D": 7.0, "x0": np.ones(4)}, {"steps": 9, "stepsize": 0.05}]
)
def test_a_class_takes_the_rules_for_ranges_that_dq_gd_takes(rule, options):
    problem = dq.problems.random_spectrum(5.0, dq.stream(0, "problem"), n=4)
    options = {"ranges": rule, "stepsize": 2 / (problem.L + problem.mu)} | options
    mine, theirs = (dq.run(one, problem, dq.quantizers.UniformScalar(8), **options) for one in (MyDQGD, "DQ-GD"))
    assert mine.ranges.tolist() == theirs.ranges.tolist()
    assert mine.distance == pytest.approx(theirs.distance, rel=1e-9)


@pytest.mark.parametrize(("compute", "source"), [(lin.figure3, 9), (lin.figure3_data, np.diag(np.linspace(1, 3, 9)))])
def test_a_users_methods_are_run_and_drawn_beside_the_converses(compute, source):
    own_norm = {"ranges": dq.algorithms.own_norm_ranges}
    methods = {"copy": MyDQGD, "mine": (MyDQGD, own_norm), "theirs": ("DQ-GD", own_norm)}
    result = compute(source, [1, 4], instances=2, methods=methods, progress=False)
    factors = result.frame.pivot(index=["trial", "rate"], columns="algorithm", values="factor")
    assert factors["copy"].tolist() == pytest.approx(factors["DQ-GD"].tolist(), abs=1e-3)
    assert factors["mine"].tolist() == pytest.approx(factors["theirs"].tolist(), abs=1e-3)
    assert (factors["mine"] < 0.85).all() and factors["copy"][0, 1] > 1

    figure = lin.draw_figure3(result)
    assert get_curve(figure, "mine")[1] == pytest.approx(factors["mine"].groupby("rate").mean())
    ends = [line.get_ydata()[[0, -1]].tolist() for line in figure.axes[0].lines if len(line.get_ydata()) == 161]
    assert ends[-2:] == [pytest.approx([0.8, 0.8]), pytest.approx([0.5, 0.5])]


@pytest.mark.parametrize(
    ("methods", "message"),
    [
        (MyDQGD, "expected a list or a dict"),
        (["DQ-GD"], "already has 'DQ-GD'"),
        ([(MyDQGD, None, {})], r"\(method, options\)"),
        ([(MyDQGD, {"steps": 5})], "sets steps"),
    ],
)
def test_wrong_methods_are_named(methods, message):
    with pytest.raises((TypeError, ValueError), match=f"^methods: .*{message}"):
        lin.figure3(10, [5], methods=methods, **SMALL)


def test_a_covering_radius_is_computed_once_per_rate(monkeypatch):
    calls = []
    exact = covering.relative_radius
    monkeypatch.setattr(covering, "relative_radius", lambda quantizer: calls.append(quantizer) or exact(quantizer))
    lin.figure4(10, [3, 3.5, 6], quantizer=round_down, **SMALL)
    assert calls == [RoundDown(8, 4), RoundDown(64, 4)]


def test_transitions_follow_an_efficiency_that_depends_on_the_rate():
    def mixed(rate, dim):
        return round_down(rate, dim) if rate < 2 else dq.quantizers.UniformScalar.at_rate(rate, dim)

    found = lin.transitions(lin.figure4(2, [1, 2, 3, 4], quantizer=mixed, **SMALL)).set_index("algorithm")
    assert found.lossless["DQ-GD"] == pytest.approx(theory.dq_gd_lossless_threshold(2, 2.0))


def test_wrong_arguments_are_named():
    result = lin.figure3([2, 10], [5], **SMALL)
    assert lin.draw_figure3(result, kappa=2).axes[0].get_title(loc="left").endswith("κ = 2")
    for kappa in (None, 3):
        with pytest.raises(ValueError, match=r"kappa: .*\(2, 10\)"):
            lin.draw_figure3(result, kappa=kappa)
    with pytest.raises(ValueError, match="result: expected what figure4"):
        lin.draw_figure4(result)
    with pytest.raises(TypeError, match="result: expected what figure3"):
        lin.draw_figure3(result.frame)
    with pytest.raises(ValueError, match="pass the quantizer to figure3"):
        lin.draw_figure3(result, quantizer=round_down)
    with pytest.raises(TypeError, match="a function of the rate and the dimension"):
        lin.draw_figure3(quantizer=RoundDown(8, 64))
    with pytest.raises(ValueError, match="a quantizer of dimension 64"):
        lin.draw_figure3(quantizer=lambda rate, dim: RoundDown(8, 3))
    with pytest.raises(ValueError, match="rates: expected positive"):
        lin.figure3(10, [0], quantizer=round_down)
