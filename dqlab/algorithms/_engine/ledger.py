"""The ledger: the one place where bits, messages, rounds and gradients are counted.

During a step every worker has an account, and the server has the last one. `close_step` adds them up into one row of
the ledger, and clears them. It visits only the accounts that `activate` has listed, so idle workers cost no time.
Every cost of a run, seconds included, is a `price` of these rows.
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np

from ..._jit._generic import jit

SERVER = -1  # the index of its account

ACCOUNT = np.dtype(
    [
        ("degree", np.int64),  # the sender's neighbours, on a graph
        ("step", np.int64),  # only the server has it
        ("is_active", np.bool_),  # whether the worker has done anything in this step
        ("active", np.int64),  # how many workers have; only the server has it
        ("listed", np.int64),  # in account i: the i-th of these workers
        ("range", np.float64),  # see `wire.read_scale`; the server's is a factor for all workers
        ("radius", np.float64),  # the dynamic range of the worker's quantizer, in a run with ranges
        ("key", np.int64),  # of the server's first message in this step
        ("stream_high", np.uint64),  # the state of the workers' key stream before this step; only the server has it
        ("stream_low", np.uint64),
        ("multiplier_high", np.uint64),  # the affine map from that state to the worker's; see `keys.prepare_jumps`
        ("multiplier_low", np.uint64),
        ("increment_high", np.uint64),
        ("increment_low", np.uint64),
        ("bits", np.int64),
        ("messages", np.int64),
        ("gradients", np.float64),
        ("rounds", np.int64),  # the round of the sender's latest message, from 1
        ("begun", np.int64),  # the rounds that any worker has begun; only the server has it
        ("encodings", np.int64),  # messages that passed through a quantizer
        ("decodings", np.int64),  # those of them that cannot be summed before they are decoded
        ("clipped", np.int64),
        ("norm", np.float64),  # of the latest vector that was quantized
        ("keys", np.int64),  # how many of its own keys the sender has used
        ("common_keys", np.int64),
        ("addressed", np.int64),  # messages that the server has sent to this worker alone
        ("bits_addressed", np.int64),  # their bits
        ("total_bits", np.int64),  # `bits` and `bits_addressed` of all closed steps
        ("total_addressed", np.int64),
        ("closed_step", np.int64),  # the last of them in which the worker was active; a budget may discard it
        ("closed_bits", np.int64),
        ("closed_addressed", np.int64),
        ("samples", np.float64),  # of all workers' gradients, infinite if unknown; only the server has it
        ("has_used_quantizer", np.bool_),  # the run's own, in any step so far
        ("has_mixed", np.bool_),  # in any step so far; only the server has it
        ("is_finished", np.bool_),  # the method ends the run with this step; only the server has it
        ("mean_gradients", np.int64),  # calls of `gradient` in all steps so far; only the server has it
        # Only the server has the rest, which is for `downlink`:
        ("watches", np.bool_),  # whether the points of gradients are compared with the iterate
        ("reads_iterate", np.bool_),  # a gradient of this step is at the iterate with which it began
        ("reads_other", np.bool_),  # one is at another point
        ("reads_result", np.bool_),  # that point is the iterate which the step returned
        ("has_read_iterate", np.bool_),  # `reads_iterate` of the step before
        ("has_moved", np.bool_),  # this step has changed the iterate
        ("is_unsent", np.bool_),  # no step has paid for the present iterate
        ("follows", np.bool_),  # the workers read a new iterate in every step
        ("has_read_unsent", np.bool_),  # in a class that broadcasts: they have read an iterate that they cannot know
    ],
    align=True,
)
# What is stored of an active worker's account, in runs that need it.
DETAIL = np.dtype(
    [
        ("cell", np.int64),  # step * workers + worker
        ("bits", np.int64),
        ("gradients", np.float64),
        ("norm", np.float64),
        ("rounds", np.int32),
        ("clipped", np.int32),
    ],
    align=True,
)
# One step. Workers compute and encode in parallel, so gradients, rounds and encodings are those of the busiest.
ROW = np.dtype(
    [
        ("bits_up", np.int64),
        ("bits_down", np.int64),
        ("bits_links", np.int64),  # on a graph: every message once per neighbour
        ("bits_longest", np.int64),  # of the worker that sent most
        ("gradients", np.float64),
        ("bits_addressed", np.int64),  # the part of bits_down that went to single workers
        ("samples", np.float64),  # of all workers; infinite if unknown
        ("epochs", np.float64),  # filled in after the run
        ("messages", np.int32),  # of all workers
        ("rounds", np.int32),
        ("replies", np.int32),  # how often the workers waited for a broadcast
        ("exchanges", np.int32),  # 1 if anything was sent
        ("encodings", np.int32),
        ("decodings", np.int32),  # by the server
        ("encodings_down", np.int32),
        ("clipped", np.int32),
        ("clipped_down", np.int32),
    ],
    align=True,
)


class Prices(NamedTuple):
    """The cost of one unit of each column of the ledger."""

    bits_up: float = 0.0
    bits_down: float = 0.0
    bits_longest: float = 0.0
    gradients: float = 0.0
    rounds: float = 0.0
    replies: float = 0.0
    exchanges: float = 0.0
    encodings: float = 0.0
    decodings: float = 0.0
    encodings_down: float = 0.0
    overlap: bool = False  # whether only the larger of computing and sending counts
    bits_addressed: float = 0.0
    samples: float = 0.0


@jit(forceinline=True)
def activate(accounts: np.ndarray, worker: int) -> None:
    """List a worker for `close_step`. Whatever writes to a worker's account has to call it in the same step."""
    account = accounts[worker]
    if not account["is_active"]:
        server = accounts[SERVER]
        account["is_active"] = True
        accounts[server["active"]]["listed"] = worker
        server["active"] += 1


@jit(forceinline=True)
def charge(accounts: np.ndarray, sender: int, bits: int) -> None:
    """Enter one message. One of a worker belongs to the round after those that the server has answered."""
    account = accounts[sender]
    server = accounts[SERVER]
    if sender == SERVER:
        server["rounds"] = server["begun"]
    else:
        activate(accounts, sender)
        account["rounds"] = server["begun"] = server["rounds"] + 1
    account["messages"] += 1
    account["bits"] += bits


@jit(forceinline=True, inner=True)
def close_step(accounts: np.ndarray, copies: int, row: np.void, details: np.ndarray, first: int) -> int:
    """Add up the active accounts in an empty `row`, store their `details` from index `first` on, and clear them.

    Returns how many there were.
    """
    server = accounts[SERVER]
    active = server["active"]
    for i in range(active):
        k = accounts[i]["listed"]
        account = accounts[k]
        row["bits_up"] += copies * account["bits"]
        row["messages"] += copies * account["messages"]
        row["decodings"] += copies * account["decodings"]
        row["clipped"] += account["clipped"]
        row["bits_longest"] = max(row["bits_longest"], account["bits"])
        row["gradients"] = max(row["gradients"], account["gradients"])
        row["rounds"] = max(row["rounds"], account["rounds"])
        row["encodings"] = max(row["encodings"], account["encodings"])
        row["bits_links"] += account["degree"] * account["bits"]
        row["bits_addressed"] += account["bits_addressed"]
        account["total_bits"] += account["bits"]
        account["total_addressed"] += account["bits_addressed"]
        account["closed_step"] = server["step"]
        account["closed_bits"] = account["bits"]
        account["closed_addressed"] = account["bits_addressed"]
        if details.size > 0:
            store_detail(account, details[first + i], server["step"] * (accounts.size - 1) + k)
        clear(account)
    row["bits_down"] = server["bits"]
    row["samples"] = server["samples"]
    row["replies"] = min(server["messages"], max(row["rounds"], 1))  # consecutive broadcasts travel together
    row["encodings_down"] = server["encodings"]
    row["clipped_down"] = server["clipped"]
    row["exchanges"] = min(row["rounds"] + row["replies"], 1)
    clear(server)
    server["active"] = 0
    server["step"] += 1
    return active


@jit(forceinline=True, inner=True)
def store_detail(account: np.void, detail: np.void, cell: int) -> None:
    detail["cell"] = cell
    detail["bits"] = account["bits"]
    detail["gradients"] = account["gradients"]
    detail["norm"] = account["norm"]
    detail["rounds"] = account["rounds"]
    detail["clipped"] = account["clipped"]


@jit(forceinline=True, inner=True)
def clear(account: np.void) -> None:
    """Open an account for the next step."""
    account["is_active"] = False
    account["bits"] = account["messages"] = account["rounds"] = account["begun"] = 0
    account["encodings"] = account["decodings"] = account["clipped"] = 0
    account["keys"] = account["common_keys"] = account["addressed"] = account["bits_addressed"] = 0
    account["gradients"] = account["norm"] = account["samples"] = 0.0


@jit(inner=True)
def price(prices, counts):
    """The cost of a row of the ledger. From Python, `counts` is anything with its columns, such as a whole ledger."""
    computing = prices.gradients * counts["gradients"]
    waiting = prices.rounds * counts["rounds"] + prices.replies * counts["replies"]
    uplink = prices.bits_up * counts["bits_up"] + prices.bits_longest * counts["bits_longest"]
    downlink = prices.bits_down * counts["bits_down"]
    coding = prices.exchanges * counts["exchanges"] + prices.encodings * counts["encodings"]
    coding = coding + prices.decodings * counts["decodings"] + prices.encodings_down * counts["encodings_down"]
    # Stored ledgers may lack these columns, and samples may be unknown.
    if prices.bits_addressed != 0:
        downlink = downlink + prices.bits_addressed * counts["bits_addressed"]
    if prices.samples != 0:
        computing = computing + prices.samples * counts["samples"]
    if prices.overlap:
        return coding + np.maximum(computing, waiting + uplink + downlink)
    return coding + (computing + waiting + uplink + downlink)


def accumulate(each: np.ndarray) -> np.ndarray:
    """The sums over the first 0, 1, ... steps."""
    sums = np.zeros(each.size + 1, np.float64 if each.dtype.kind == "f" else np.int64)
    np.add.accumulate(each, dtype=sums.dtype, out=sums[1:])
    return sums
