"""The clock model held against training steps of real processes, and carried to clusters that are larger than any machine here."""

from __future__ import annotations

from typing import TYPE_CHECKING

import numpy as np

from ... import _checks
from ...clock import Link
from .steps import PATH

if TYPE_CHECKING:
    import pandas as pd

EXCHANGES = ("all-reduce", "gather", "shards")
BITS = {"none": 32.0, "ScaledSign": 1.0, "TernGrad": 2.0, "LowPrecision": 4.0}  # a coordinate, without the 32 of a norm


def step_seconds(
    exchange: str,
    workers: int,
    coordinates: float,
    bits: float,
    bandwidth: float,
    *,
    latency: float = 0.0,
    gradient: float = 0.0,
    write: float = 0.0,
    read: float = 0.0,
) -> float:
    """Seconds of a training step, by `dqlab.clock.Link`: compute, then send what the exchange asks every worker to send.

    Parameters
    ----------
    exchange : {"all-reduce", "gather", "shards"}
        ``"all-reduce"``: sums go round a ring, 2 (K - 1) / K times the vector. It needs numbers that can be added. ``"gather"``: every message
        goes round to all, K - 1 messages, and everybody reads K; the hook's ``exchange="gather"``. ``"shards"``: every worker sums a K-th part of the
        vector, quantizes the sum again and sends it to all; what it takes beyond a few dozen workers, at the price of a second error.
    workers, coordinates : int
        K and d.
    bits : float
        A coordinate.
    bandwidth : float
        Of every worker, in bits per second.
    latency : float
        Seconds that a message waits.
    gradient, write, read : float
        Seconds to compute a gradient, to write its message, and to read one.

    Returns
    -------
    float

    Examples
    --------
    Among 100 workers, gathered signs take longer than sums of float32:

    >>> from dqlab.experiments.workbench import step_seconds
    >>> [round(step_seconds(way, 100, 1e6, bits, 1e9), 4) for way, bits in (("all-reduce", 32), ("gather", 1), ("shards", 1))]
    [0.0634, 0.099, 0.002]
    """
    _checks.choice(exchange, "exchange", EXCHANGES)
    K = _checks.integer(workers, "workers", 1)
    vectors, messages, reads = {
        "all-reduce": (2 * (K - 1) / K, 2 * (K - 1), 0),
        "gather": (K - 1, K - 1, K),
        "shards": (2 * (K - 1) / K, 2 * (K - 1), 2),
    }[exchange]
    writes = {"all-reduce": 0, "gather": 1, "shards": 1 + 1 / K}[exchange]
    link = Link(up=bandwidth, latency=messages * latency / 2, compute=gradient + writes * write + reads * read)
    return link.seconds(vectors * bits * coordinates, 0)


def held() -> pd.DataFrame:
    """What steps of real processes took, beside what `step_seconds` says of them.

    The model has one number that was fitted: the bandwidth of this machine's loopback, from steps without compression. All else was measured by
    itself. The stored times are of the hook of version 0.2; ``python -m dqlab.experiments.workbench.steps`` measures again.

    Returns
    -------
    pandas.DataFrame
        One row per scheme, size and number of workers, with ``step`` and ``predicted`` in seconds.

    Examples
    --------
    >>> from dqlab.experiments.workbench import held
    >>> sorted(held().workers.unique().tolist())
    [2, 4]
    """
    import pandas as pd

    table = pd.read_csv(PATH)
    plain = table[table.scheme == "none"]
    sent = 2 * (plain.workers - 1) / plain.workers * 32 * plain.coordinates
    bandwidth = float(np.median(sent / np.maximum(plain.step - plain.gradient, 1e-6)))
    table["predicted"] = [
        step_seconds(
            "all-reduce" if row.scheme == "none" else "gather", row.workers, row.coordinates, BITS[row.scheme], bandwidth,
            gradient=row.gradient, write=row.write, read=row.read,
        )
        for row in table.itertuples()
    ]  # fmt: skip
    return table
