"""What `Peer` and `Server` have in common."""

from __future__ import annotations

import math

import numpy as np

from ...._support import _checks
from .._links.endings import Outcome, describe_ending
from .._links.links import Links
from .coordinator import Coordinator
from .handshake import Terms, read_facts, remove_handshakes, unpack_messages


class Party:
    _links: Links
    _steps: int
    _columns: tuple[str, ...]
    _is_introduced = False  # whether a round of introductions lies behind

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
    def _exchanges(self) -> int:
        """The rounds so far, with that of the introductions."""
        return self._links.round + self._is_introduced

    @property
    def _fact_names(self) -> tuple[str, ...]:
        """Of the numbers that each peer adds to its handshake."""
        return () if self._links.options.accuracy is None else ("mu",)

    def _coordinate(self, coordinator: Coordinator, messages: list[bytes], terms: Terms) -> np.ndarray:
        """Play the server's part in a round, and return the bits of the broadcast."""
        links = self._links
        names = self._fact_names if links.round == 0 else ()
        bodies = remove_handshakes(messages, terms, self._exchanges)
        parts = [read_facts(body, names, f"rank {rank}") for rank, body in enumerate(bodies)]
        broadcast = coordinator.reply(unpack_messages([rest for _, rest in parts], links.senders))
        if "mu" in names:  # the mean of the peers' constants is one for the mean of their losses
            coordinator.proof.mu = math.fsum(facts["mu"] for facts, _ in parts) / len(messages)
        return broadcast

    def _require_running(self, name: str) -> None:
        if self.done:
            raise ValueError(f"{name}: the peers are done, and exchange nothing more; read model and converged")

    def _warn_if_failed(self) -> None:
        text = describe_ending(self._links.ending, self._steps, self._columns) if self.done else None
        if text is not None:
            _checks.warn(text)
