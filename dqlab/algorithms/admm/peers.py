"""One worker of `admm_adaptive` as an object that exchanges bytes, for real processes and machines."""

from __future__ import annotations

from collections.abc import Iterable

import numpy as np
from numpy.typing import ArrayLike

from ..._support import _checks
from ..._support._guesses.calls import explain_errors
from ...problems.columns import read_columns
from ...problems.functions import _normalise_weights
from ...problems.regularised import WithL1
from ...protocols import Problem
from .._engine.run import start
from ._links.links import Links
from ._links.options import MOST_ROUNDS, check_options, read_mu
from ._links.parsing import read_broadcast, read_report
from ._local.evaluations import Loss
from ._parties.coordinator import Coordinator
from ._parties.handshake import (
    SERVER,
    check_columns,
    check_messages,
    list_terms,
    refuse_message,
    remove_handshake,
    write_facts,
    write_handshake,
)
from ._parties.party import Party
from ._parties.worker import Worker


class Peer(Party):
    """One of several processes that fit a model together, by the default method of `admm_adaptive`.

    In every round each peer sends `message()` to a `Server`, by any transport, and gives the reply to `receive`. Without
    a server, each sends it to all the others, and gives all messages to `receive`. Both ways give the same `model`. All
    peers need the same columns, in the same order and coding. The messages are neither private nor authenticated. The
    page :ref:`Fit a model between machines <peers>` has a complete program, and the method's limits.

    Parameters
    ----------
    problem : a problem
        This peer's own loss, with its value and exact gradient. The peers minimise the weighted mean of their losses,
        plus the l1 penalty that their problems share.
    rank : int
        This peer's number, from 0 to ``workers - 1``.
    workers : int
        The number of peers. This and all later arguments must be the same for all of them.
    server : bool
        Whether a `Server` replies to the peers.
    columns : list of names, optional
        One for every weight; by default those of a problem that was made from a DataFrame. Peers whose names differ
        refuse each other, and so do peers with and without names.
    weights : list of `workers` positive floats, optional
        Such as the peers' numbers of rows, if each loss is a mean over its own rows. Equal unless given.
    steps : int
        The most rounds.
    rate, relaxation, participants, penalty, x0, seed
        As for `admm_adaptive`.
    accuracy, tol : float, optional
        End as soon as this is `proved`, as for `admm_adaptive`. For `accuracy`, every peer's own loss must be strongly
        convex; its `mu` is sent with the first message.

    Raises
    ------
    TypeError, ValueError
        For arguments of the wrong kind or range, and for `accuracy` without a positive `mu`.

    Examples
    --------
    Two peers without a server, here in one process, find the weighted mean of two points:

    >>> import numpy as np
    >>> import dqlab as dq
    >>> def build_loss(centre):
    ...     return dq.problems.from_functions(lambda x: (x - centre) @ (x - centre), lambda x: 2 * (x - centre), dim=2)
    >>> losses = [build_loss(np.array([0.0, 8.0])), build_loss(np.array([4.0, 0.0]))]
    >>> peers = [dq.algorithms.Peer(losses[k], rank=k, workers=2, weights=[1, 3], columns=["x", "y"]) for k in range(2)]
    >>> while not peers[0].done:
    ...     messages = [peer.message() for peer in peers]
    ...     for peer in peers:
    ...         peer.receive(messages)
    >>> peers[1].model.round(6), peers[1].converged
    (array([3., 2.]), True)
    """

    @explain_errors
    def __init__(
        self, problem: Problem, *, rank: int, workers: int, server: bool = False,
        columns: Iterable[object] | None = None, weights: ArrayLike | None = None, steps: int = MOST_ROUNDS,
        rate: float = 1.0, relaxation: float | None = None, participants: int | None = None, penalty: ArrayLike = 0.0,
        x0: np.ndarray | None = None, seed: int = 0, accuracy: float | None = None, tol: float | None = None,
    ) -> None:  # fmt: skip
        names = read_columns(problem)
        if isinstance(problem, WithL1):
            if np.any(penalty):
                raise ValueError("penalty: the problem has an l1 penalty already; give only one of them")
            penalty = problem.l1
            problem = problem.smooth
        self._steps, x0, _ = start(problem, None, steps, x0, None)
        workers = _checks.integer(workers, "workers", 1)
        self._rank = int(_checks.integer(rank, "rank", 0))
        if rank >= workers:
            raise ValueError(f"rank: expected a number from 0 to {workers - 1} for {workers} workers, got {rank}")
        if not isinstance(server, bool | np.bool_):
            raise TypeError(f"server: expected True or False, got {type(server).__name__}")
        options = check_options(x0.size, workers, participants, rate, relaxation, penalty, seed, accuracy, tol)
        factors = _normalise_weights(weights, workers)
        self._columns = check_columns(columns, x0.size) or names
        self._coordinator = None if server else Coordinator(x0, options)
        self._links = self._coordinator.links if self._coordinator else Links(x0, options, np.array([self._rank]))
        self._worker = Worker(problem, Loss(None, float(factors[rank]), x0.size), self._rank, self._links)
        given = None if weights is None else np.asarray(weights, float).tolist()  # their mean may round differently
        self._terms = list_terms(x0, options, self._steps, bool(server), self._columns, given)
        facts = {"mu": float(factors[rank]) * read_mu(problem, options)}
        self._handshake = write_handshake(self._rank, self._terms)
        self._handshake += write_facts({name: facts[name] for name in self._fact_names})
        self._bits: np.ndarray | None = None  # of this round's message

    def message(self) -> bytes:
        """This round's message: empty if this peer is not among its participants, and the same until `receive`.

        Raises
        ------
        ValueError
            If the loss is not finite at the start, or its gradient is random; and once the peer is `done`.
        """
        handshake = self._handshake if self._links.round == 0 else b""
        return handshake + np.packbits(self._write_bits()).tobytes()

    def receive(self, messages: bytes | Iterable[bytes]) -> None:
        """Finish the round with the server's broadcast, or else with the messages of all peers, this one included.

        These are in the order of the ranks.

        Raises
        ------
        TypeError, ValueError
            For a message that is missing or truncated, or that nobody can have written; and in the first round for
            peers with other columns, options or versions of dqlab. Nothing changes then, so the call can be repeated.

        Warns
        -----
        UserWarning
            If the run ends without convergence. It names the cause, and any weights that keep growing.
        """
        links = self._links
        if self._coordinator is None:
            self._follow_server(messages)
        else:
            checked = check_messages(messages, links.options.workers)
            if checked[self._rank] != self.message():
                refuse_message("messages", f"rank {self._rank}", "is not what this peer has sent in this round")
            self._coordinate(self._coordinator, checked, self._terms)
        self._bits = None
        self._warn_if_failed()

    def _write_bits(self) -> np.ndarray:
        self._require_running("message")
        if self._bits is None:
            self._bits = self._worker.write_message() if self._rank in self._links.senders else np.empty(0, np.uint8)
        return self._bits

    @np.errstate(all="ignore")  # the server will undo a step that overflows
    def _follow_server(self, message: object) -> None:
        links = self._links
        if not isinstance(message, bytes | bytearray | memoryview):
            raise TypeError(f"messages: expected the bytes of the server's broadcast, got {type(message).__name__}")
        own = self._write_bits()
        body = remove_handshake(bytes(message), SERVER, self._terms, links.round, "messages")
        try:
            broadcast = read_broadcast(links, np.unpackbits(np.frombuffer(body, np.uint8)))
        except ValueError as error:
            raise ValueError(
                f"messages: the server cannot have written this broadcast in round {links.round}, since {error}; pass "
                "its bytes unchanged. If an earlier one was altered or repeated, the peers no longer agree, and must "
                "start again"
            ) from None
        links.hear_workers({self._rank: read_report(links, self._rank, own)} if own.size else {})
        links.hear_server(broadcast)
