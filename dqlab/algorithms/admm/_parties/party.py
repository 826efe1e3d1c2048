"""What `Peer` and `Server` have in common."""

from __future__ import annotations

import math

import numpy as np

from ...._support import _checks
from .._links.endings import Outcome, describe_ending
from .._links.links import Links
from .coordinator import Coordinator
from .handshake import Terms, read_facts, unpack_messages


class Party:
    _links: Links
    _steps: int
    _columns: tuple[str, ...]

    @property
    def model(self) -> np.ndarray:
        """A copy of the present model, shape (dim,), which is the same for the server and all peers."""
        return self._links.model.copy()

    @property
    def converged(self) -> bool:
        """Whether the peers' true gradients have confirmed the model, or have `proved` it."""
        return self._links.ending is not None and self._links.ending.is_converged

    @property
    def proved(self) -> bool:
        """Whether the run has ended with a proof of its `accuracy` or `tol`."""
        return self._links.ending is not None and self._links.ending.outcome is Outcome.PROVED

    @property
    def done(self) -> bool:
        """Whether the run has its verdict, or has used up its rounds. It becomes true for all in the same round."""
        return self._links.ending is not None or self._links.round >= self._steps

    @property
    def _fact_names(self) -> tuple[str, ...]:
        """Of the numbers that each peer adds to its handshake."""
        return () if self._links.options.accuracy is None else ("mu",)

    def _coordinate(self, coordinator: Coordinator, messages: list[bytes], terms: Terms) -> np.ndarray:
        """Play the server's part in a round, and return the bits of the broadcast."""
        links = self._links
        bodies = unpack_messages(messages, terms, self._fact_names, links.round, links.senders)
        facts = read_facts(messages, self._fact_names) if links.round == 0 else {}
        broadcast = coordinator.reply(bodies)
        if "mu" in facts:  # the mean of the peers' constants is one for the mean of their losses
            coordinator.proof.mu = math.fsum(facts["mu"]) / len(messages)
        return broadcast

    def _require_running(self, name: str) -> None:
        if self.done:
            raise ValueError(f"{name}: the peers are done, and exchange nothing more; read model and converged")

    def _warn_if_failed(self) -> None:
        text = describe_ending(self._links.ending, self._steps, self._columns) if self.done else None
        if text is not None:
            _checks.warn(text)
