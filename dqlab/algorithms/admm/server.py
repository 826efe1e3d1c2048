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
    check_columns,
    check_messages,
    list_terms,
    read_terms,
    write_handshake,
)
from ._parties.party import Party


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
    penalty : float, or array of shape (dim,)
        The peers' l1 penalty. For a problem that was made with ``l1=``, it is ``problem.l1``.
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
        rate: float = 1.0, relaxation: float | None = None, participants: int | None = None, penalty: ArrayLike = 0.0,
        x0: np.ndarray | None = None, seed: int = 0, accuracy: float | None = None, tol: float | None = None,
    ) -> None:  # fmt: skip
        dim = int(_checks.integer(dim, "dim", 1))
        workers = _checks.integer(workers, "workers", 1)
        start = np.zeros(dim) if x0 is None else _checks.vector(x0, "x0", dim).astype(np.float64)
        options = check_options(dim, workers, participants, rate, relaxation, penalty, seed, accuracy, tol)
        self._steps = _checks.integer(steps, "steps", 1)
        self._columns = check_columns(columns, dim)
        self._terms = list_terms(start, options, self._steps, True, self._columns, None)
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
        terms = self._terms
        handshake = b""
        if links.round == 0:  # what only the peers were told, the first of them says
            first = read_terms(checked[0])
            terms = terms._replace(weights=first.weights, columns=terms.columns if self._columns else first.columns)
            handshake = write_handshake(SERVER, terms)
        broadcast = self._coordinate(self._coordinator, checked, terms)
        self._warn_if_failed()
        return handshake + np.packbits(broadcast).tobytes()
