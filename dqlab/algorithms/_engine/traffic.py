"""What each worker has sent and received in a whole run: an array of bits with a row per worker, and these two columns."""

from __future__ import annotations

import numpy as np

from ...networks import Mixing
from .ledger import SERVER

COLUMNS = ("bits_sent", "bits_received")


def read_accounts(accounts: np.ndarray, ledger: np.ndarray, copies: int) -> np.ndarray:
    """The traffic of the steps in the `ledger`. Every account stands for `copies` workers, and all hear a broadcast."""
    workers = accounts[:SERVER]
    is_discarded = workers["closed_step"] == ledger.size  # the budget has not paid for it
    sent = workers["total_bits"] - is_discarded * workers["closed_bits"]
    addressed = workers["total_addressed"] - is_discarded * workers["closed_addressed"]
    broadcast = ledger["bits_down"].sum() - ledger["bits_addressed"].sum()
    return np.column_stack([sent, broadcast + addressed]).repeat(copies, axis=0)


def add_by_sender(senders: np.ndarray, ledger: np.ndarray, workers: int) -> np.ndarray:
    """The bits that each worker has sent, where one account has served them all; `senders` has that of every step."""
    sent = np.zeros(workers, np.int64)
    np.add.at(sent, senders, ledger["bits_up"])
    return sent


def deliver_to_neighbours(sent: np.ndarray, mixing: Mixing) -> np.ndarray:
    """The traffic of nodes that have `sent` so many bits, each to all of its neighbours."""
    received = np.zeros_like(sent)
    np.add.at(received, mixing.indices, sent.repeat(mixing.degrees))
    return np.column_stack([sent, received])
