"""The arguments without a default: name all that are missing in one error."""

from __future__ import annotations

import inspect
import math
from typing import Any

from ....clock import Deadline
from ....problems import gradient
from ....problems._parts.minimiser import read_minimiser
from ....problems.one_worker import is_held_by_one
from ..run import refuse_flat_regression, refuse_oracle
from ..traits import read_traits
from .arguments import Options
from .function_runs import QUANTIZER, Function, check_options

# The methods of Lin et al. compute these arguments from L and mu, unless they are given.
PRESCRIBED = ("ranges", "stepsize", "momentum")
SPEEDS = "speeds=dq.clock.UniformSpeeds(10, 90) are the paper's"
FINEST = 30  # bits per coordinate of a `UniformScalar`
# Planned ranges shrink if a message's relative error is small beside 1 / kappa: below 1 / kappa for NQ-GD, and below
# about 1 / (2 kappa) for EF-GD and for gradient differences.
MARGIN = 8


def require_options(function: Function, title: str, problem: Any, quantizer: object, options: Options) -> None:
    """Refuse a call of a shipped function, which the user has called `title`, that still lacks something."""
    check_options(function, options)  # first, since a misspelt option also leaves one missing
    _, *parameters = inspect.signature(function).parameters.values()
    required = [one.name for one in parameters if one.default is one.empty and one.kind is not one.VAR_KEYWORD]
    required = [name for name in required if name != "steps"]
    if "work" in required and isinstance(options.get("work"), Deadline):
        required.append("speeds")
    if "mixing" in required and is_held_by_one(problem):  # its messages would reach nobody, and so have no effect
        raise TypeError(
            f"problem: {title} needs a graph of two workers or more, got one worker; split the data, as in "
            "dq.problems.Logistic(X, y, workers=4)"
        )
    given = set(options)
    if quantizer is not None:
        given.update(QUANTIZER)
    if "batch" in options:
        given.add("work")
    missing = ["quantizer" if name in QUANTIZER else name for name in required if name not in given]
    if read_traits(function).needs_constants:
        require_constants(function, title, problem, options, missing)
    if missing:
        refuse_oracle(problem)
        advice = {"quantizer": advise_bits(function, problem), "speeds": SPEEDS}
        hints = "".join(f"; {advice[name]}" for name in missing if name in advice)
        raise TypeError(f"{', '.join(missing)}: {title} needs {'these' if missing[1:] else 'one'}{hints}")


def advise_bits(function: Function, problem: Any) -> str:
    """How to get a quantizer. For planned ranges it names a number only if they shrink with so many bits."""
    if read_traits(function).quantizer != "ranges":
        return "bits=4 chooses a quantizer"
    L = max([getattr(problem, "L", math.nan), *getattr(problem, "worker_L", ())])
    mu = getattr(problem, "mu", math.nan)
    bits = math.log2(MARGIN * math.sqrt(problem.dim) * L / mu) if 0 < mu <= L else math.inf
    if bits > FINEST:
        return "bits= chooses a quantizer"
    return f"bits={math.ceil(bits)} chooses a quantizer that is fine enough for this problem"


def require_constants(function: Function, title: str, problem: Any, options: Options, missing: list[str]) -> None:
    """Name all that a problem without L and mu leaves open. The function itself explains a single such argument."""
    L = getattr(problem, "L", math.nan)
    mu = getattr(problem, "mu", math.nan)
    if not gradient.has(problem) or 0 < mu <= L < math.inf:
        return
    parameters = inspect.signature(function).parameters
    unset = [name for name in PRESCRIBED if name in parameters and parameters[name].default is None]
    unset = [name for name in unset if options.get(name) is None]
    if not unset or len(unset + missing) == 1:
        return
    given = " and ".join(f"{name}=" for name in unset)
    refuse_flat_regression(problem, title, f"give {given}")
    needs_distance = "ranges" in unset and options.get("D") is None and not read_minimiser(problem).size
    raise ValueError(
        f"{', '.join(missing + unset)}: {title} needs these; the defaults require 0 < mu <= L < infinity, got "
        f"mu = {mu} and L = {L}. So give {given}, or give the problem its L and "
        f"mu{' and the run D=, a bound on |x0 - x*|' if needs_distance else ''}. A quantized method that needs no "
        "constants is dq.run('dq_adaptive', problem, stepsize=0.01)"
    )
