"""The workbench's methods and problems, as entries of an experiment file."""

from __future__ import annotations

from typing import Any

LINK = {"kind": "Link", "up": 1e5, "latency": 0.005, "compute": 0.001}  # 100 kbit/s

PROBLEMS: dict[str, dict[str, Any]] = {
    "easy: κ = 10, 30 numbers": {"kind": "random_spectrum", "kappa": 10.0, "n": 30},
    "hard: κ = 300, 30 numbers": {"kind": "random_spectrum", "kappa": 300.0, "n": 30},
    "diabetes data, κ = 470": {"kind": "LeastSquares", "data": "diabetes"},
}
OWN = {"ranges": "own_norm_ranges"}
METHODS: dict[str, dict[str, Any]] = {
    "GD, 64 bits": {"method": "gd"},
    "DQ-GD, 8 bits": {"method": "dq_gd", "quantizer": {"kind": "UniformScalar", "levels": 256}, **OWN},
    "DQ-GD, 4 bits": {"method": "dq_gd", "quantizer": {"kind": "UniformScalar", "levels": 16}, **OWN},
    "DQ-GD, 1 bit": {"method": "dq_gd", "quantizer": {"kind": "UniformScalar", "levels": 2}, **OWN},
    "NQ-GD, 16 bits": {"method": "nq_gd", "quantizer": {"kind": "UniformScalar", "levels": 65536}},
    "AGD, 64 bits": {"method": "agd"},
    "DQ momentum, 4 bits": {"method": "dq_momentum", "quantizer": {"kind": "UniformScalar", "levels": 16}},
    "EF21, top tenth": {"method": "EF21", "quantizer": {"kind": "TopK", "kept": 0.1}},
    "EF21, signs": {"method": "EF21", "quantizer": {"kind": "ScaledSign"}},
    "DIANA, QSGD": {"method": "DIANA", "memory": 0.25, "quantizer": {"kind": "LowPrecision", "levels": 4}},
    "DIANA, 9 bits": {"method": "DIANA", "memory": 0.5, "quantizer": {"kind": "Natural"}},
    "MARINA, a tenth": {"method": "MARINA", "chance": 0.1, "quantizer": {"kind": "RandK", "kept": 0.1}},
}
# Step sizes, times L, of methods without a default: of those in TRIED, the best over the three problems together.
TRIED = (0.1, 0.25, 0.5, 1.0, 1.5)
STEPS = {
    "EF21, top tenth": 0.5,
    "EF21, signs": 1.5,
    "DIANA, QSGD": 1.5,
    "DIANA, 9 bits": 1.5,
    "MARINA, a tenth": 0.25,
}
FIELDS: dict[str, tuple[str, ...]] = {
    "fewer and fewer bits": ("GD, 64 bits", "DQ-GD, 8 bits", "DQ-GD, 4 bits", "DQ-GD, 1 bit"),
    "who remembers": ("NQ-GD, 16 bits", "DQ-GD, 4 bits", "EF21, signs", "DIANA, 9 bits"),
    "few coordinates": ("GD, 64 bits", "DQ-GD, 1 bit", "EF21, top tenth", "MARINA, a tenth"),
    "with momentum": ("GD, 64 bits", "AGD, 64 bits", "DQ-GD, 4 bits", "DQ momentum, 4 bits"),
}


def entry(name: str, problem: Any) -> dict[str, Any]:
    """A method of `METHODS` for a problem: shares of coordinates become numbers of them, and a step size is filled in where one is needed.

    Parameters
    ----------
    name : str
    problem : problem
        With its dimension and L.

    Examples
    --------
    >>> import dqlab as dq
    >>> problem = dq.problems.random_spectrum(10.0, dq.stream(0, "problem"), n=30)
    >>> entry("EF21, top tenth", problem)["quantizer"]
    {'kind': 'TopK', 'kept': 3}
    """
    made = {**METHODS[name], "link": LINK}
    over = made.get("quantizer", {})
    if "kept" in over:
        made["quantizer"] = {**over, "kept": max(1, round(over["kept"] * problem.dim))}
    if name in STEPS:
        made["stepsize"] = STEPS[name] / problem.L
    return made
