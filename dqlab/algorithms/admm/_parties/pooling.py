"""How peers with problems from ``LeastSquares(X, y, ...)`` or ``Logistic(X, y, ...)`` find the model of the pooled rows.

They spend one round on introductions: each says how many rows it has, and its penalties. The reply is the number of all
rows. Each peer then weighs its loss so that the mean over the peers is the objective of the same call on all rows.
"""

from __future__ import annotations

import zlib
from collections.abc import Sequence
from typing import Any, NamedTuple

import numpy as np

from ....problems import gradient, value
from ....problems.decorator import problem
from ....problems.origin import Origin
from ....protocols import Vector
from .handshake import DIGEST, digest, refuse_message

NUMBERS = 16  # bytes of the rows and the ridge


class Introduction(NamedTuple):
    rows: float
    ridge: float
    l1: np.ndarray


def write_introduction(origin: Origin, l1: np.ndarray) -> bytes:
    """The l1 weights are mostly equal, so they compress to a few bytes."""
    content = np.array([origin.rows, origin.ridge], ">f8").tobytes() + zlib.compress(l1.astype(">f8").tobytes())
    return content + digest(content)


def read_introduction(body: bytes, dim: int, rank: int) -> Introduction:
    content = body[:-DIGEST]
    if body[-DIGEST:] != digest(content):
        refuse_message("messages", f"rank {rank}", "is too short, or was altered")
    rows, ridge = np.frombuffer(content, ">f8", 2).tolist()
    l1 = zlib.decompressobj().decompress(content[NUMBERS:], 8 * dim)
    return Introduction(rows, ridge, np.frombuffer(l1, ">f8", dim).astype(np.float64))


def pool_introductions(bodies: Sequence[bytes], dim: int) -> Introduction:
    """The number of all rows, and the penalties, which must be the same for all."""
    sites = [read_introduction(body, dim, rank) for rank, body in enumerate(bodies)]
    for rank, site in enumerate(sites):
        for name in "ridge", "l1":
            own, first = np.atleast_1d(getattr(site, name), getattr(sites[0], name))
            if not np.array_equal(own, first):
                place = np.argmax(own != first)
                raise ValueError(
                    f"messages: the peer in place {rank} differs in its penalties: its {name} is {own[place]}, and the "
                    f"first peer's {first[place]}; give every site the penalties of the pooled model"
                )
    return sites[0]._replace(rows=sum(site.rows for site in sites))


@problem(compiled=False)
class Share(NamedTuple):
    """A site's loss times `factor`, plus its whole ridge."""

    site: Any
    factor: float
    ridge: np.ndarray  # one number per weight, as in `site`
    dim: int

    def value(self, x: Vector) -> float:
        return self.factor * value(self.site, x) + (1 - self.factor) * float(self.ridge * x @ x) / 2

    def gradient(self, x: Vector) -> Vector:
        return self.factor * gradient(self.site, x) + (1 - self.factor) * self.ridge * x

    def bound_mu(self, mu: float) -> float:
        """Its strong convexity, from that of the site's problem."""
        least = float(self.ridge.min())
        return least + self.factor * (mu - least) if least == self.ridge.max() else min(self.factor, 1.0) * mu


def weigh_site(site: Any, origin: Origin, workers: int, rows: float, weight: float | None) -> Share:
    """`rows` are those of all sites. `weight` is that of this site's mean loss, over the mean weight; by default by rows."""
    if weight is None:
        factor = float(workers) if origin.is_sum else workers * origin.rows / rows
    else:
        factor = weight * rows / origin.rows if origin.is_sum else weight
    ridge = np.full(site.dim, origin.ridge)
    if origin.intercept:
        ridge[-1] = 0.0
    return Share(site, factor, ridge, site.dim)
