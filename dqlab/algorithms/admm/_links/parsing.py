"""Read a message as the state of its link demands. This changes nothing, and raises for what nobody can have written."""

from __future__ import annotations

import numpy as np

from .commands import read_commands
from .links import Broadcast, Correction, Links, Phase, Report
from .openings import Opening, read_opening
from .reports import BOUND_DIGEST, read_bound, read_check, read_survey
from .signs import Code, read_correction
from .symbols import add_gaps, check_end, read_list


def read_report(links: Links, rank: int, bits: np.ndarray) -> Report:
    """A worker's message. Its bits may be padded with zeros to whole bytes."""
    report: Report
    if links.phase is Phase.CORRECTION:
        report, used = read_signs(links, links.up, rank, links.scales[links.locate(rank)], bits)
    elif links.phase is Phase.OPENING:
        report, used = read_opening(bits, links.dim, links.has_matrix_opening)
    elif links.phase is Phase.CHECK:
        report, used = read_check(bits, links.dim * (links.precision > 0))
        if report.digest != links.digest_link(rank):
            raise ValueError("it belongs to another model")
    elif links.phase is Phase.PROOF:
        report, used = read_bound(bits)
        if report.digest != links.digest_link(rank) % 2**BOUND_DIGEST:
            raise ValueError("it belongs to another model")
    else:
        assert links.probes is not None
        report, used = read_survey(bits, links.probes)
    check_end(bits, used)
    return report


def read_broadcast(links: Links, bits: np.ndarray) -> Broadcast:
    commands, bits = read_commands(bits, links.derive_message_key("commands"))
    body: Opening | Correction | None = None
    toggled = np.empty(0, np.int64)
    used = 0
    if links.phase is Phase.OPENING:
        body, used = read_opening(bits, links.dim, links.has_matrix_opening)
    elif links.phase is Phase.CORRECTION:
        body, used = read_signs(links, links.down, "server", links.scales[-1], bits)
        if links.options.penalties.any():
            gaps, used = read_list(bits, used)
            toggled = add_gaps(gaps)
            if gaps.size and not 0 <= gaps.min() <= gaps.max() <= toggled[-1] < links.dim:
                raise ValueError("an index in it is out of range")
    elif not commands:
        raise ValueError("it has no command")
    check_end(bits, used)
    return Broadcast(body, toggled, commands)


def read_signs(
    links: Links, code: Code, sender: int | str, last: np.ndarray, bits: np.ndarray
) -> tuple[Correction, int]:
    vector = np.zeros(links.shape)
    scales = last.copy()
    used, complains = read_correction(code, links.derive_message_key(sender), bits, scales, vector)
    return Correction(vector, scales, complains), used
