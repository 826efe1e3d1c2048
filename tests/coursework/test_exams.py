r"""Recompute the exams' answers, and check the claims of their proofs on instances.

Each solver reads a problem's named data and its program from the source. It yields one list per part, which must equal
the numbers in that solution's ``\boxed{}``, in order.
"""

import re
from fractions import Fraction
from itertools import combinations, count, product
from math import ceil, log, log2
from types import SimpleNamespace

import numpy as np
import pytest
from pytest import approx

from dqlab.grading import exams
from dqlab.grading.exams.source import read_exam
from dqlab.theory import compressed, lin, mayekar, rate_distortion, xu
from tests.conftest import ROOT
from tests.support.book import CHAPTERS
from tests.support.syllabi import list_taught, read_numbers, read_rows

EXAMS = {name: read_exam(ROOT / exams.SOURCES / f"{name}.md") for name in ("midterm", "final", "optional")}
PROBLEMS = {problem.title: problem for exam in EXAMS.values() for problem in exam.problems}
UNIFORM = (np.arange(4000) + 0.5) / 4000  # the midpoint rule on [0, 1)
SOLVERS = {}
NOT_EXAMINED = {30}  # the trellis, as the instructors' guide says


def solves(title):
    return lambda solver: SOLVERS.setdefault(title, solver)


def parse_numbers(text):
    return np.array([float(Fraction(number)) for number in text.strip("()").split(",")])


class Given:
    """What the students' text of a problem states."""

    def __init__(self, problem):
        self.text = "\n".join([problem.setting, *(part.question for part in problem.parts)])

    def __call__(self, symbol):
        numbers = parse_numbers(re.search(rf"\$\\?{re.escape(symbol)}=([-\d.,/()]+)\$", self.text)[1])
        if numbers.size > 1:
            return numbers
        return int(numbers[0]) if numbers[0].is_integer() else numbers[0]

    def read_matrix(self):
        rows = re.search(r"begin\{pmatrix\}(.*?)\\end", self.text)[1].split(r"\\")
        return np.array([row.split("&") for row in rows], dtype=float)

    def load_program(self, wrong="", right="", numpy=np):
        defined = {}
        code = re.search(r"```python\n(.*?)```", self.text, re.DOTALL)[1]
        exec(code.replace(wrong, right), {"np": numpy}, defined)
        return defined.popitem()[1]


def collect_chapters(problems):
    return {chapter for problem in problems for chapter in problem.chapters}


def count_bits(messages):
    return ceil(log2(messages))


def list_points(values, dim):
    return np.array(list(product(values, repeat=dim)))


def fix_draws(*draws):
    return SimpleNamespace(random=iter(draws).__next__)


def find_root(affine):
    return affine(0) / (affine(0) - affine(1))


def round_to_cells(u, r, cells):
    midpoints = r * (2 * np.arange(cells) + 1 - cells) / cells
    return midpoints[np.argmin(abs(midpoints - u))]


@solves("Seven bits per step")
def solve_link(given):
    n, bits = given("n"), given("b")
    kappa = given("L") / given("mu")
    cells = max(K for K in range(2, 99) if K**n <= 2**bits)
    lossless = next(K for K in count(2) if lin.gd_contraction_factor(kappa) + 1e-12 >= 1 / K)
    yield [cells, lin.dq_gd_contraction_factor(kappa, log2(cells), 1), count_bits(lossless**n)]
    bound = lin.volume_distance(given("T"), bits / n)
    assert bound > 1 / 1000
    yield [bits * given("T"), 2 ** np.floor(log2(bound))]
    left = 2 * bits - count_bits(n)
    yield [left, max(abs(round_to_cells(x, 1, 2**left) - x) for x in np.linspace(-1, 1, 50))]


@solves("Is this DQ-GD?")
def solve_dq_gd(given):
    c, eta = given("c"), given("eta")
    inputs = []

    def quantize(u):
        inputs.append(u)
        return 10 * round(u / 10)

    servers = [given.load_program()(lambda x: x - c, quantize, eta, t) for t in (1, 2, 3)]
    exact = c - c * (1 - eta) ** np.arange(9)
    yield [inputs[-3:], servers, exact[3], servers[-1] - exact[3]]
    assert -eta * (quantize(inputs[-1]) - inputs[-1]) == 1.5
    corrected = given.load_program("gradient(server)", "gradient(server + eta * e)")
    for t in range(1, 9):
        server = corrected(lambda x: x - c, quantize, eta, t)
        assert server == approx(exact[t] - eta * (quantize(inputs[-1]) - inputs[-1]))
    yield []
    sigma = given("sigma")
    cells = np.arange(2, 20)
    r = 1
    for t in range(500):
        r = sigma ** (t + 1) + (r if t % 2 else r / cells)
    factors = r ** (1 / 500)
    assert factors == approx(np.maximum(sigma, cells**-0.5), rel=0.02)
    yield [cells[factors < 1.02 * sigma][0]]


@solves("Two claims about momentum")
def solve_momentum(given):
    L, mu = given("L"), given("mu")
    assert [given("eta"), given("gamma")] == approx([lin.hb_stepsize(L, mu), lin.hb_momentum(L / mu)])

    def make_polynomial(curvature):
        return np.poly1d([1, given("eta") * curvature - 1 - given("gamma"), given("gamma")])

    assert make_polynomial(1.1 * L).roots.min() < -1
    yield [find_root(lambda curvature: make_polynomial(curvature)(-1))]
    factors = np.array([lin.gd_contraction_factor(L / mu), lin.hb_contraction_factor(L / mu)])
    yield [np.unique(np.maximum(factors, 2 ** -given("R"))).round(2), 1 / factors[0], np.maximum(factors, 1 / 2)]


@solves("A proof for heavy ball?")
def solve_products(given):
    A = np.array([[0, 2], [0, 0]])
    yield [lin.spectral_radius(A), lin.spectral_radius(A @ A.T)]


@solves("Half of the integer grid")
def solve_lattice(given):
    grid = list_points(range(-1, 3), 4)
    lattice = grid[grid.sum(axis=1) % 2 == 0]
    errors = ((lattice - given("x")) ** 2).sum(axis=1)
    probes = list_points(np.linspace(0, 1, 7), 4)
    yield [lattice[errors.argmin()], errors.min(), ((probes[:, None] - lattice) ** 2).sum(axis=2).min(axis=1).max()]
    density = len(lattice) / len(grid)
    yield [-log2(density) / 4, density]


@solves("Unequal workers")
def solve_workers(given):
    rates = list_points(np.arange(65) / 8, 2)
    rates = rates[rates @ [1, 2] <= 8]
    terms = [given("L_1"), given("L_2")] * 2**-rates
    best = terms.sum(axis=1).argmin()
    yield [rates[best], terms[best]]
    c = given("c")
    x = c.mean()
    for t in range(300):
        x -= 0.9**t * np.mean([round_to_cells(g, 16, 2) for g in x - c])
    yield [x, c.mean(), c.mean() - c]


@solves("Sampling coordinates")
def solve_sampling(given):
    def weigh_output(g, i):
        chances = []
        rng = SimpleNamespace(choice=lambda d, p: chances.append(p[i]) or i)
        return given.load_program()(g, given("B"), rng) * chances[0]

    oracle = [(1 / 4, given("a")), (3 / 4, given("b"))]
    gradient = sum(chance * g for chance, g in oracle)
    message = sum(chance * weigh_output(g, i) for chance, g in oracle for i in range(2))
    corner = -np.sign(message)
    yield [gradient, message, corner, gradient @ corner + abs(gradient).sum()]
    g = given("a")
    moments = g[0] ** 2 / UNIFORM + g[1] ** 2 / (1 - UNIFORM)
    assert [moments.min(), UNIFORM[moments.argmin()]] == approx([g.sum() ** 2, g[0] / g.sum()], rel=1e-3)
    yield []
    d, k = given("d"), given("k")
    outputs = [np.zeros(d), *np.eye(d), *-np.eye(d)]
    averages = {tuple(sum(draws)) for draws in product(outputs, repeat=k)}
    yield [len(averages), mayekar.simq_plus_joint_bits(d, k), k * mayekar.simq_bits(d)]


@solves("A rotation with fixed signs")
def solve_rotation(given):
    R = given.read_matrix() * given("s") / 2
    z = R @ given("y")
    ranges = np.where(abs(z).reshape(2, 2).max(axis=1) <= 2, 2, 4)
    steps = ranges.repeat(2)
    rounded = steps * np.floor(z / steps + UNIFORM[:, None])
    yield [z, ranges, rounded.var(axis=0), ((rounded @ R - given("y")) ** 2).sum(axis=1).mean()]
    yield [np.linalg.solve(R, [4, 0, 0, 0])]


@solves("A common offset")
def solve_offset(given):
    a = given("a")
    wrong = np.floor(a + UNIFORM[:, None])
    right = np.diff(np.floor(a.cumsum() + UNIFORM[:, None]), prepend=0)
    assert wrong.mean(axis=0) == approx(a) and right.mean(axis=0) == approx(a)
    yield [np.mean(wrong.sum(axis=1) > 4), right.sum(axis=1).max()]


@solves("A worker that never settles")
def solve_tracking(given):
    w, K = given("w"), given("K")

    def find_worst_error(move, cells):
        error = move / (cells - 1)
        gaps = np.linspace(-move - error, move + error, 97)
        return max(abs(round_to_cells(gap, cells * error, cells) - gap) for gap in gaps)

    assert [find_worst_error(w, cells) for cells in range(2, 7)] == approx(w / np.arange(1, 6))
    yield []
    length = 0
    for _ in range(40):
        length = (length + 2 * w) / K
    assert length / 2 == approx(w / (K - 1))
    yield []
    even = find_worst_error(2 * w, K**2)
    yield [find_worst_error(w, K), even, even + w]


@solves("Two quantizers in a row")
def solve_composition(given):
    v, b = given("v"), given("b")
    outputs = (1 + list_points([-1, 1], 2) * np.sqrt(v[:2])).prod(axis=1)
    assert [outputs.mean(), np.mean(outputs**2)] == approx([1, np.prod(1 + v[:2])])
    yield []
    moments = given("d") / (given("r") // b) * (1 + v)
    yield [moments, b[moments.argmin()], (mayekar.psgd_error(given("D'"), moments.min() ** 0.5, 1) / 0.1) ** 2]


@solves("Hidden signs")
def solve_signs(given):
    signs = list_points([-1, 1], given("d"))
    answers = (0.5 + given("delta") * signs[:, None] * signs).prod(axis=2)
    plus = answers @ (signs.prod(axis=1) == 1)
    counts = np.array([(np.poly1d([p, 1 - p]) ** 600).coeffs for p in plus])  # P(number of +1 messages | V)
    information = (counts * np.log2(counts / counts.mean(axis=0))).sum(axis=1).mean()
    yield [plus[-1], information, abs(signs.T @ counts).sum()]
    T, r, d = 5000, 3, 64
    yield [d / (r * T * log(2) * mayekar.bernoulli_error(T, r, d) ** 2)]
    yield [next(T for T in count(1) if 10 / T**0.5 <= 1 / 4)]


@solves("Gain and shape")
def solve_gain(given):
    y = given("y")
    draws = (np.arange(10) + 0.5) / 10
    corrected = given.load_program("y / gain + U", "y / gain + rng.random()")
    assert np.mean([corrected(y, fix_draws(*pair)) for pair in product(draws, draws)], axis=0) == approx(y)
    yield [np.mean([given.load_program()(y, fix_draws(U)) for U in draws], axis=0)]
    tops = 2.0 ** np.arange(20)  # the worst gain lies just above the top, with the probability top**-power
    ranges = [1 + np.argmax(tops * tops**-power <= 2**-12) for power in (2, 4)]
    assert ranges[0] == mayekar.gain_ranges(2**24, ratio=4)
    yield [(h, count_bits(h)) for h in ranges]


@solves("Gossip on a ring of four")
def solve_gossip(given):
    W = given.read_matrix() / 4
    eigenvalues = np.linalg.eigvalsh(W)[::-1]
    yield [eigenvalues, abs(eigenvalues[1:]).max(), np.linalg.matrix_power(W, given("t")) @ given("x")]
    mix = given.load_program()

    def move_mean(errors):
        calls = iter(errors)
        return np.mean(mix(W, given("x"), lambda x: x + next(calls), given("varepsilon")) - given("x"))

    noise = list_points([-1, 1], 4)
    assert not any(move_mean([errors, errors]) for errors in noise)
    variance = np.mean([move_mean(errors) ** 2 for errors in product(noise, noise)])
    yield [variance, given("T") * variance]
    pairs = np.kron(np.eye(2), np.full((2, 2), 0.5))
    yield [np.unique(np.roll(pairs, 1, axis=(0, 1)) @ pairs)]


@solves("What a deadline gains")
def solve_deadline(given):
    speeds = list_points([2, 6, 6, 6], 2)
    slowest = speeds.min(axis=1)
    noise = {deadline: np.mean(1 / np.floor(speeds * deadline)) for deadline in np.arange(6, 99) / 12}
    shortest = min(deadline for deadline in noise if noise[deadline] <= 1 / given("b") + 1e-12)
    waiting = np.mean(given("b") / slowest)
    yield [waiting, np.mean(1 / speeds), shortest]
    assert (waiting + 3) / 2 == approx(4)
    batch = 1 / noise[1]
    yield [batch, np.mean(batch / slowest + 1) / 2, np.maximum(batch / slowest, 1).mean()]
    c, p = given("c"), given("p")
    multiplier = find_root(lambda m: (c.mean() - c) @ [1, m * (1 - p)])
    yield [find_root(lambda x: (x - c) @ [1, 1 - p]), multiplier, p * (1 - p) * (multiplier * (c.mean() - c[1])) ** 2]


@solves("Where QuanTimed-DSGD comes to rest")
def solve_resting_point(given):
    def run(x, slopes, alpha):
        for _ in range(2000):
            x = x + 0.5 * ((x[::-1] - x) / 2 - alpha * slopes(x))
        return x

    def compute_slopes(x):
        return [1, 3] * (x - np.array([0, 4]))

    rest = run(np.zeros(2), compute_slopes, given("alpha"))
    yield [find_root(lambda x: compute_slopes(x).sum()), rest, rest.mean()]
    alphas = np.arange(1, 40) / 10
    ends = run(np.array([[-1.0], [1.0]]), lambda x: -np.sin(x), alphas)
    yield [alphas[ends[1] < 0.1].max()]


@solves("Balancing three terms")
def solve_exponents(given):
    p, q = list_points(np.arange(61) / 60, 2).T
    exponents = np.min([1 - p - q, q, 2 * p], axis=0)
    yield [exponents.max(), p[exponents.argmax()], q[exponents.argmax()]]


@solves("Keeping a weight at zero")
def solve_sparsity(given):
    penalty = given("lambda")
    x = np.array([given(f"x_{t}") for t in (2, 3, 4)])
    replies = list_points(range(-15, 16), 3)
    cmd = xu.soft_threshold(np.append(0, x[:-1]) - replies, penalty)
    rda = -xu.soft_threshold(replies.cumsum(axis=1), penalty * np.arange(1, 4))
    yield [replies[(weights == x).all(axis=1)].ravel() for weights in (cmd, rda)]
    s, g = given("s"), given("g")
    variance = np.var(s * (g / s > UNIFORM))
    for t in (1, 10, 50):
        chances = (np.poly1d([1 - g / s, g / s]) ** t).coeffs
        assert chances[s * np.arange(t + 1) > t * penalty].sum() <= variance / t
    yield [xu.soft_threshold(-s, penalty), variance / (penalty - g) ** 2]
    gradients = list_points(range(-5, 6), 2)
    masks = abs(gradients) > penalty
    plain = xu.soft_threshold(-gradients.mean(axis=1), penalty)
    masked = xu.soft_threshold(-(masks * gradients).mean(axis=1), penalty)
    assert not plain[~masks.any(axis=1)].any()
    witness = np.flatnonzero((plain == 0) & (masked < 0) & masks[:, 0])[0]
    yield [gradients[witness], masked[witness]]


@solves("Small error or small regret?")
def solve_regret(given):
    v = given("v")
    error, variance = xu.threshold_error(v), xu.terngrad_error(v)
    yield [xu.threshold_gains(v), error, variance, next(M for M in count(1) if variance / M < error)]
    symbols = max((u for u in list_points([-1, 0, 1], 4) if u.any()), key=lambda u: u @ v / np.linalg.norm(u))
    yield [abs(v).sum() - symbols @ v]
    s = abs(v).max()
    replies = s * np.sign(v) * (np.arange(s)[:, None] < abs(v))  # every symbol with its exact frequency
    size = xu.path_length(replies)[-1] / s**0.5
    exact = xu.path_length(v[None])[-1]
    yield [exact, size, size / exact]


@solves("Referee two savings")
def solve_savings(given):
    d = 2**16
    entry = count_bits(d) + 32
    yield [given("k") * entry, 2 * d, 2 * d // entry]
    slopes = [np.arctan2(1e-6, scale) for scale in (1, 3)]  # the angle of w is a scale-invariant loss
    error = given("a") * (slopes[0] / slopes[1]) ** 2
    yield [error, error / given("b")]


@solves("Referee two races")
def solve_races(given):
    differences = given("X") - given("Y")
    s = differences.std(ddof=1)
    yield [differences.mean(), s, differences.mean() + np.array([-3.2, 3.2]) * s / 2]
    steps = np.array([given("T_1"), given("T_2")])
    work = steps * [0.020, 0.025]
    bits = steps * [16 + 2, 1 + 2]
    yield [bits[0] / bits[1], 1 / find_root(lambda slowness: np.diff(work + bits * slowness))]
    yield []  # the last part asks for no number


@solves("Below the Gaussian bound?")
def solve_distortion(given):
    y = given("y")
    scale = find_root(lambda S: (S * np.sign(y) - y) @ y)
    yield [scale, np.sum((scale * np.sign(y) - y) ** 2) / (y @ y)]
    variances = given("sigma^2")
    best = rate_distortion.reverse_waterfilling(variances, given("b"))
    equal = variances.mean() * rate_distortion.gaussian_bound(given("b"))
    yield [best.errors.max(), best.bits, best.errors.mean(), equal]
    v = np.array([given("v"), given("v_1"), given("v_2"), 0])
    M = 1 + (given("rho") + v * (1 + given("rho"))) / given("n")
    yield [M[1] / M[0], M[2] / (2 * M[0]), 1 - M[3] / M[0]]


@solves("Sharing a dither")
def solve_dither(given):
    def compute_errors(z, U):
        return np.floor(z + U) - U + 0.5 - z

    errors = compute_errors(0.3, UNIFORM)
    keyed = SimpleNamespace(floor=np.floor, random=SimpleNamespace(default_rng=fix_draws))  # a key is its first draw
    estimates = given.load_program(numpy=keyed)([0.3] * given("n"), UNIFORM)
    yield [errors.var() / given("n"), np.mean((estimates - 0.3) ** 2)]
    shifts = np.arange(10) / 10
    averages = (errors + compute_errors(0.3 + shifts[:, None], (UNIFORM + 0.5) % 1)) / 2
    assert np.sort(averages[0]) == approx(UNIFORM / 2 - 1 / 4, abs=1e-3)
    variances = np.mean(averages**2, axis=1)
    yield [variances[0], errors.var() / 2, shifts[variances.argmax()], variances.max()]


@solves("A fast and a slow worker")
def solve_unequal_steps(given):
    minimisers = np.array([given("z_1"), given("z_2")])
    steps = np.array([given("H_1"), given("H_2")])
    covered = 1 - (1 - given("eta")) ** steps

    def find_limit(weights, momentum=0.0):
        x = velocity = 0.0
        for _ in range(200):
            velocity = momentum * velocity + np.mean(weights * (x - minimisers))
            x -= velocity
        return x

    yield [find_limit(covered), 1 - covered.mean()]
    factor = covered[1] / covered[0]
    assert find_limit(covered * [factor, 1]) == approx(minimisers.mean())
    yield [find_limit(covered, 0.5), find_limit(covered / steps), factor]


@solves("One coordinate each")
def solve_ef21(given):
    z = np.array([given("z_1"), given("z_2")])

    def keep_largest(rows):
        return np.where(abs(rows) == abs(rows).max(axis=1, keepdims=True), rows, 0)

    x = np.zeros(2)
    memories = np.zeros((2, 2))
    visited = []
    for _ in range(200):
        memories = memories + keep_largest(x - z - memories)
        x = x - given("eta") * memories.mean(axis=0)
        visited += [memories, x]
    yield visited[:4]
    resting = [c for c in np.arange(-40, 40) + 0.5 if not keep_largest([x[0].round(), c] - z).sum(axis=0).any()]
    yield [x, min(resting) - 0.5, max(resting) + 0.5]
    k, d, kappa = map(given, ("k", "d", "kappa"))
    u = np.arange(1.0, d + 1)
    picked = np.array([np.isin(range(d), some) for some in combinations(range(d), k)])
    yield [np.mean(np.sum((scale * picked * u - u) ** 2, axis=1)) / (u @ u) for scale in (d / k, 1)]
    eta = k / d / (4 * kappa)  # for mu = 1
    yield [k / eta, kappa * d]


@solves("Three workers and their corrections")
def solve_corrections(given):
    a, z, eta, H = map(given, ("a", "z", "eta", "H"))
    solution = find_root(lambda x: a @ (x - z))
    perfect = a * (solution - z)
    yield [solution, perfect]
    ends = np.full(3, solution)
    seen = []
    for _ in range(H):
        seen.append(a * (ends - z))
        ends = ends - eta * seen[-1]
    yield [ends, ends.mean(), np.mean(seen, axis=0) - np.mean(seen)]
    samples = np.array(list(combinations(range(3), given("s"))))
    moves = [eta * (a * (solution - z) - h)[samples].mean(axis=1) for h in (0, perfect)]
    yield np.mean(np.square(moves), axis=1)


@solves("Adding in racks")
def solve_racks(given):
    racks, size, b, v = map(given, "rmbv")
    n = racks * size
    vectors = 2 * (n - 1) / n
    yield [(n - 1) * b, vectors * b, (n - 1) * b / vectors]
    # All outcomes of a quantizer that multiplies by 1 ± sqrt(v); the last factor is the reply's.
    factors = 1 + np.sqrt(v) * np.array(list(product([-1, 1], repeat=racks)))
    sums = size * (1 + factors[:, :-1].sum(axis=1))
    error = np.mean((sums * factors[:, -1] / n - 1) ** 2)
    yield [sums.var(), error]
    yield [(error - v) * n**2 / (v * (1 + v))]


@solves("A gradient of rank one")
def solve_rank_one(given):
    M = np.outer(given("a"), given("b"))
    p = M @ given("q")
    p /= np.linalg.norm(p)
    q = M.T @ p
    yield [*p, *q, np.sum((np.outer(p, q) - M) ** 2)]
    yield [find_root(lambda s: M[0] @ [1, s])]
    n = given("n")
    floats = 2 * given("r") * given("m")
    yield [2 * (n - 1) / n * floats, (n - 1) * floats]


@solves("Five voters")
def solve_voters(given):
    z = given("z")

    def compute_loss(x):
        return np.mean((x - z) ** 2) / 2

    yield [z.mean(), np.median(z), compute_loss(np.median(z)) - compute_loss(z.mean())]
    x = given("x")
    eta = given("eta")
    gradients = x - z
    g = gradients.mean()
    m = np.median(gradients)
    change = compute_loss(x - eta * np.sign(np.sign(gradients).sum())) - compute_loss(x)
    yield [m, change, -eta * abs(g) + 2 * eta * abs(m - g) + eta**2 / 2]
    B = abs(gradients).max()
    plus = (1 + gradients / B) / 2
    yield [B, np.mean(plus - (1 - plus))]


@solves("Masks in groups")
def solve_masks(given):
    answers = []
    for workers in (given("n"), given("s")):
        sums = {0}
        for _ in range(workers):
            sums = {total + code for total in sums for code in range(given("K"))}
        answers += [len(sums), count_bits(len(sums))]
    yield answers
    R = given("R")
    plain = [{(first + r, second - r) for r in range(R)} for first, second in [(0, 3), (3, 0)]]
    reduced = [{(first % R, second % R) for first, second in case} for case in plain]
    yield [len(one - other) / R for one, other in (plain, reduced)]


@solves("Two springs")
def solve_admm(given):
    a, c, rho = given("a"), given("c"), given("rho")
    states = [np.zeros(2)]
    for _ in range(60):
        x = states[-1].mean()
        z = (a * c + rho * (2 * x - states[-1])) / (a + rho)
        states.append(states[-1] + 2 * (z - x))
    yield [states[1] / 2, states[1], states[1].mean()]
    limit = states[-1]
    factor = np.linalg.norm(states[1] - limit) / np.linalg.norm(limit)
    yield [limit.mean(), limit, rho * (limit - limit.mean()), factor]
    yield [compressed.admm(a.max(), a.min(), omega=1 / given("p") - 1).memory]
    matched = 2 * a * c / (a + a)
    yield [matched, np.average(matched, weights=a)]
    errors = abs(a * (given("x") - c) - given("g"))
    bound = (abs(given("g").mean()) + errors.mean()) / given("mu")
    assert given("mu") == a.mean() and abs(given("x") - limit.mean()) <= bound
    yield [errors, bound]


@solves("Four claims about bits")
def solve_claims(given):
    workers, rounds = given("N"), given("T")
    needed = next(bits for bits in count() if lin.workers_converse_distance(bits, workers, workers) <= 1e-6)
    yield [lin.workers_converse_distance(given("b"), workers, workers), needed]
    assert round(32 * given("G") / rounds) == 21
    yield [(1 + 32) * rounds, (32 + 32) * given("G"), (1 + 1) * given("U")]
    yield [(10 ** given("k")) ** 2]
    yield [round(given("j") * np.log2(10))]


@pytest.mark.parametrize("title", PROBLEMS)
def test_the_solutions_print_the_computed_answers(title):
    problem = PROBLEMS[title]
    for part, answers in zip(problem.parts, SOLVERS[title](Given(problem)), strict=True):
        printed = [number for box in re.findall(r"\\boxed\{(.*?)\}", part.solution) for number in parse_numbers(box)]
        computed = [number for answer in answers for number in np.ravel(answer)]
        assert printed == approx(computed, abs=1e-7, rel=1e-6), f"part ({part.letter})"


@pytest.mark.parametrize("name", ["midterm", "final"])
def test_a_printed_exam_fits_its_cover_and_the_route_of_the_four_papers(name):
    exam = EXAMS[name]
    minutes, *chapters = read_numbers(exam.instructions.splitlines()[0])
    assert minutes - 5 < exam.points <= minutes
    main = [problem for problem in exam.problems if max(problem.chapters) >= chapters[0]]
    assert collect_chapters(main) == set(chapters)
    assert sum(problem.points for problem in main) >= 0.75 * minutes
    assert collect_chapters(exam.problems) <= set(list_taught("The four papers"))


def test_the_problems_cover_the_book():
    assert collect_chapters(PROBLEMS.values()) == set(range(1, len(CHAPTERS) + 1)) - NOT_EXAMINED


@pytest.mark.parametrize("row", read_rows("Exams"), ids=lambda row: f"{row[0]}, {row[1]}")
def test_a_route_has_taught_the_chapters_of_its_exam_problems(row):
    route, name, week, *selections, points = row
    problems = []
    for exam, selection in zip(EXAMS.values(), selections, strict=True):
        problems += [exam.problems[number - 1] for number in read_numbers(selection)]
    assert collect_chapters(problems) <= set(list_taught(route, int(week)))
    if "midterm" in name:
        assert "midterm" in read_rows(route)[int(week)][1].lower(), "the syllabus has it in the following week"
    assert sum(problem.points for problem in problems) == int(points)
    if name == "short midterm":
        marked = re.search(r"short selection.*", EXAMS["midterm"].instructions)[0]
        parts = sum(len(problem.parts) for problem in problems)
        assert read_numbers(marked) == [*read_numbers(selections[0]), parts, int(points)]
