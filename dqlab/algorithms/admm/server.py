"""The server of `admm_adaptive` as an object that exchanges bytes, for real processes and machines."""

from __future__ import annotations

from collections.abc import Iterable

import numpy as np
from numpy.typing import ArrayLike

from ..._support import _checks
from ..._support._guesses.calls import explain_errors
from ._links.options import MOST_ROUNDS, check_options
from ._parties.coordinator import Coordinator
from ._parties.handshake import (
    SERVER,
    Terms,
    check_columns,
    check_messages,
    digest_options,
    list_terms,
    read_terms,
    remove_handshakes,
    write_facts,
    write_handshake,
)
from ._parties.party import Party
from ._parties.pooling import pool_introductions


class Server(Party):
    """Combine the messages of several `Peer` objects into one broadcast of about one bit per weight.

    The server needs no loss and no data. In every round it takes the message of each peer, and all peers receive its
    reply. So a peer's traffic does not grow with the number of peers. The page :ref:`Fit a model between machines
    <peers>` has a complete program.

    Parameters
    ----------
    dim : int
        The number of weights.
    workers : int
        The number of peers, each of which is made with ``server=True``.
    columns : list of `dim` names, optional
        The names of the weights, for warnings. If given, every peer must have the same. The peers' names and `weights`
        are compared with each other in any case.
    penalty : float, or array of shape (dim,), optional
        The peers' l1 penalty. If their problems come from ``LeastSquares(X, y, ...)`` or ``Logistic(X, y, ...)``, the
        server learns it from them, and only compares it with this one.
    steps, rate, relaxation, participants, x0, seed, accuracy, tol
        As for `Peer`, and the same as the peers'.

    Raises
    ------
    TypeError, ValueError
        For arguments of the wrong kind or range.

    Examples
    --------
    Two peers and their server, here in one process, fit a line to four points:

    >>> import dqlab as dq
    >>> sites = [dq.problems.LeastSquares([[0.0, 1.0], [1.0, 1.0]], [1.0, 3.0])]
    >>> sites += [dq.problems.LeastSquares([[2.0, 1.0], [3.0, 1.0]], [6.0, 6.0])]
    >>> columns = ["dose", "intercept"]
    >>> peers = [dq.algorithms.Peer(sites[k], rank=k, workers=2, server=True, columns=columns) for k in range(2)]
    >>> server = dq.algorithms.Server(dim=2, workers=2, columns=columns)
    >>> while not server.done:
    ...     broadcast = server.reply([peer.message() for peer in peers])
    ...     for peer in peers:
    ...         peer.receive(broadcast)
    >>> server.model.round(6), server.converged
    (array([1.8, 1.3]), True)
    """

    @explain_errors
    def __init__(
        self, dim: int, workers: int, *, columns: Iterable[object] | None = None, steps: int = MOST_ROUNDS,
        rate: float = 1.0, relaxation: float | None = None, participants: int | None = None,
        penalty: ArrayLike | None = None, x0: np.ndarray | None = None, seed: int = 0, accuracy: float | None = None,
        tol: float | None = None,
    ) -> None:  # fmt: skip
        dim = int(_checks.integer(dim, "dim", 1))
        workers = _checks.integer(workers, "workers", 1)
        start = np.zeros(dim) if x0 is None else _checks.vector(x0, "x0", dim).astype(np.float64)
        self._has_penalty = penalty is not None
        penalty = 0.0 if penalty is None else penalty
        options = check_options(dim, workers, participants, rate, relaxation, penalty, seed, accuracy, tol)
        self._steps = _checks.integer(steps, "steps", 1)
        self._columns = check_columns(columns, dim)
        self._terms = list_terms(start, options, self._steps, True, self._columns, None, None)
        self._start = start
        self._coordinator = Coordinator(start, options)
        self._links = self._coordinator.links

    def reply(self, messages: Iterable[bytes]) -> bytes:
        """Take the messages of all peers, in the order of their ranks, and return the broadcast for all of them.

        Raises
        ------
        TypeError, ValueError
            For a message that is missing or truncated, or that no peer can have written; in the first round for peers
            with other columns, options or versions of dqlab; and once the server is `done`. Nothing changes then, so
            the call can be repeated.

        Warns
        -----
        UserWarning
            If the run ends without convergence. It names the cause, and any weights that keep growing.
        """
        self._require_running("reply")
        links = self._links
        checked = check_messages(messages, links.options.workers)
        if self._exchanges > 0:
            return self._broadcast(checked, self._terms)
        first = read_terms(checked[0])  # what only the peers were told, the first of them says
        is_pooled = first.call != self._terms.call
        terms = self._terms._replace(call=first.call, weights=first.weights)
        if is_pooled:
            terms = terms._replace(options=digest_options(self._start, links.options, self._steps, is_pooled))
        terms = terms if self._columns else terms._replace(columns=first.columns)
        return write_handshake(SERVER, terms) + (self._introduce if is_pooled else self._broadcast)(checked, terms)

    def _broadcast(self, messages: list[bytes], terms: Terms) -> bytes:
        broadcast = self._coordinate(self._coordinator, messages, terms)
        self._warn_if_failed()
        return np.packbits(broadcast).tobytes()

    def _introduce(self, messages: list[bytes], terms: Terms) -> bytes:
        """Learn the peers' l1 penalty, and tell them the number of all rows."""
        options = self._links.options
        pooled = pool_introductions(remove_handshakes(messages, terms, 0), self._start.size)
        if self._has_penalty and not np.array_equal(pooled.l1, options.penalties):
            raise ValueError(
                "messages: the peers' l1 penalty differs from the server's penalty; leave that out, or give problem.l1"
            )
        self._coordinator = Coordinator(self._start, options._replace(penalties=pooled.l1))
        self._links = self._coordinator.links
        self._is_introduced = True
        return write_facts({"rows": pooled.rows})
