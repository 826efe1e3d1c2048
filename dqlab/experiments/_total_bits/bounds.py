"""The proved totals of the last two chapters, in bits per coordinate and worker."""

import math

from ...theory import compressed

SIGN_RELAXATION = 0.56  # 16 / (9 pi), rounded down: the least theta of rotated signs, in any dimension
FLOOR_LOSS = 1 / 20  # the fraction of a round's gain that the floor under the scales may use up


def compute_sign_gain(kappa: float) -> float:
    """The fraction c of the states' expected squared error that a round with rotated signs removes at least."""
    return SIGN_RELAXATION * (1 - compressed.admm(kappa, 1.0).factor)


def count_sign_rounds(kappa: float, epsilon: float) -> int:
    """The rounds in which rotated signs with a floor gain the factor `epsilon` on the states' initial error."""
    gain = (1 - FLOOR_LOSS) * compute_sign_gain(kappa)
    return math.ceil(2 * math.log(epsilon) / math.log(1 - gain))


def count_scale_bits(kappa: float) -> float:
    """A bound on the mean length of a scale in these rounds. It is per message, not per coordinate."""
    return 2 + math.log2(1 + 1 / math.sqrt(FLOOR_LOSS * compute_sign_gain(kappa)))


def bound_first_error(kappa: float) -> float:
    """The states' initial error, if all minimisers are within the distance 1 of the start."""
    return 1 + 2 * math.sqrt(kappa)


def bound_noisy_error(kappa: float, workers: int, distance: float, offset: float, sampling: float) -> float:
    """The states' initial error S under noise, from D, the `offset` zeta / rho, and the error of `sampling`."""
    return distance + offset + (1 + math.sqrt(kappa) + math.sqrt(workers / kappa)) * sampling


def count_halving_rounds(kappa: float, dim: int, halvings: int) -> int:
    """The rounds J of the scheme for quadratics. Each has one sign per coordinate in each direction."""
    rounds = halvings + 1
    while rounds - halvings < math.log2(12 * kappa * dim * rounds):
        rounds += 1
    return rounds


def count_quadratic_bits(kappa: float, dim: int, halvings: int) -> float:
    """The uplink of workers with quadratics, who send their Hessians and then one sign per coordinate and round."""
    rounds = count_halving_rounds(kappa, dim, halvings)
    return rounds + (dim + 1) / 2 * math.ceil(math.log2(2 * kappa * dim**1.5 * rounds**2))


def count_least_received(halvings: float) -> float:
    """The bits per coordinate that a worker must receive, in a deterministic scheme with a fixed budget per round."""
    return halvings - 1
