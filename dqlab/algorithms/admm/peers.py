"""One worker of `admm_adaptive` as an object that exchanges bytes, for real processes and machines."""

from __future__ import annotations

from collections.abc import Iterable

import numpy as np
from numpy.typing import ArrayLike

from ..._support import _checks
from ..._support._guesses.calls import explain_errors
from ...problems.columns import read_columns
from ...problems.functions import _normalise_weights
from ...problems.origin import Origin, read_origin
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
    read_facts,
    refuse_message,
    remove_handshake,
    remove_handshakes,
    write_facts,
    write_handshake,
)
from ._parties.party import Party
from ._parties.pooling import pool_introductions, weigh_site, write_introduction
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
        This peer's own loss, with its value and exact gradient. If it comes from ``LeastSquares(X, y, ...)`` or
        ``Logistic(X, y, ...)``, the peers find the model that this call gives on all their rows, so all need the same
        penalties. They then spend one more round, in which they reveal their numbers of rows. With other problems they
        minimise the mean of their losses, plus the l1 penalty that these share.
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
        With those two calls they weigh the sites' mean losses, by default by their rows. Otherwise they weigh the
        peers' losses, by default equally.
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
        given = None if weights is None else np.asarray(weights, float).tolist()  # their mean may round differently
        self._origin = read_origin(problem)
        self._terms = list_terms(x0, options, self._steps, bool(server), self._columns, given, self._origin)
        self._weight = None if weights is None else float(factors[rank])
        self._mu = read_mu(problem, options)
        self._start(problem, 1.0 if self._weight is None else self._weight, self._mu)
        self._bits: np.ndarray | None = None  # of this round's message

    def message(self) -> bytes:
        """This round's message: empty if this peer is not among its participants, and the same until `receive`.

        Raises
        ------
        ValueError
            If the loss is not finite at the start, or its gradient is random; and once the peer is `done`.
        """
        handshake = write_handshake(self._rank, self._terms) if self._exchanges == 0 else b""
        if self._origin and not self._is_introduced:
            return handshake + write_introduction(self._origin, self._links.options.penalties)
        facts = self._facts if self._links.round == 0 else b""
        return handshake + facts + np.packbits(self._write_bits()).tobytes()

    def receive(self, messages: bytes | Iterable[bytes]) -> None:
        """Finish the round with the server's broadcast, or else with the messages of all peers, this one included.

        These are in the order of the ranks.

        Raises
        ------
        TypeError, ValueError
            For a message that is missing or truncated, or that nobody can have written; and in the first round for
            peers with other columns, penalties, options or versions of dqlab. Nothing changes then, so the call can be repeated.

        Warns
        -----
        UserWarning
            If the run ends without convergence. It names the cause, and any weights that keep growing.
        """
        if self._origin and not self._is_introduced:
            self._join_pool(self._origin, self._hear_rows(messages))
            return
        if self._coordinator is None:
            self._follow_server(messages)
        else:
            self._coordinate(self._coordinator, self._check_messages(messages), self._terms)
        self._bits = None
        self._warn_if_failed()

    def _start(self, problem: Problem, factor: float, mu: float) -> None:
        """Take this problem times `factor` as this peer's term of the mean."""
        self._worker = Worker(problem, Loss(None, factor, self._links.model.size), self._rank, self._links)
        self._facts = write_facts(dict.fromkeys(self._fact_names, factor * mu))

    def _hear_rows(self, messages: object) -> float:
        """The number of all rows, from the answer to the introductions."""
        if self._coordinator is not None:
            bodies = remove_handshakes(self._check_messages(messages), self._terms, 0)
            return pool_introductions(bodies, self._links.model.size).rows
        facts, rest = read_facts(self._open_broadcast(messages), ["rows"], SERVER)
        if rest:
            refuse_message("messages", SERVER, "is too long")
        return facts["rows"]

    def _join_pool(self, origin: Origin, rows: float) -> None:
        share = weigh_site(self._worker.problem, origin, self._links.options.workers, rows, self._weight)
        self._start(share, 1.0, share.bound_mu(self._mu))
        self._is_introduced = True

    def _check_messages(self, messages: object) -> list[bytes]:
        checked = check_messages(messages, self._links.options.workers)
        if checked[self._rank] != self.message():
            refuse_message("messages", f"rank {self._rank}", "is not what this peer has sent in this round")
        return checked

    def _open_broadcast(self, message: object) -> bytes:
        if not isinstance(message, bytes | bytearray | memoryview):
            raise TypeError(f"messages: expected the bytes of the server's broadcast, got {type(message).__name__}")
        return remove_handshake(bytes(message), SERVER, self._terms, self._exchanges, "messages")

    def _write_bits(self) -> np.ndarray:
        self._require_running("message")
        if self._bits is None:
            self._bits = self._worker.write_message() if self._rank in self._links.senders else np.empty(0, np.uint8)
        return self._bits

    @np.errstate(all="ignore")  # the server will undo a step that overflows
    def _follow_server(self, message: object) -> None:
        links = self._links
        body = self._open_broadcast(message)
        own = self._write_bits()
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
