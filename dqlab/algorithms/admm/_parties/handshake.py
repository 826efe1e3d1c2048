"""What each party puts before its first message, so that parties who would fit different models refuse each other.

It has digests of the `Terms`, on which all must agree. A peer's handshake goes on with its *facts*: numbers about its own
loss that the server needs, such as mu. The terms determine which facts there are. Regressions on rows have a round
of introductions, which the terms precede, and send their facts in the next; see `pooling`.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple, NoReturn

import numpy as np

from .... import __version__
from ....problems.origin import Origin
from .._links.options import Options

DIGEST = 3  # bytes of each part
SERVER = "the server"
RESUME = "a peer that restarts must resume from its saved state, or else all must start again"


class Terms(NamedTuple):
    """The digests of a handshake."""

    version: bytes
    dimension: bytes
    call: bytes
    options: bytes
    server: bytes
    columns: bytes
    weights: bytes


PARTS = (
    ("version of dqlab", f"install dqlab {__version__} everywhere"),
    ("dimension", "give all the same columns"),
    ("kind of problem", "make all problems by the same call, such as Logistic(X, y, intercept=True), or none"),
    (
        "options or x0",
        "give all the same steps, rate, relaxation, participants, l1 penalty, x0, seed, accuracy and tol",
    ),
    ("use of a server", "give server=True to every peer if there is a Server, and to none otherwise"),
    ("columns", "give all the same names in the same order, or give names to none"),
    ("weights", "give all the same list of weights"),
)
LENGTH = DIGEST * (1 + len(PARTS))


def digest(value: object) -> bytes:
    return hashlib.blake2b(repr(value).encode(), digest_size=DIGEST).digest()


def list_terms(
    x0: np.ndarray,
    options: Options,
    steps: int,
    has_server: bool,
    columns: tuple[str, ...],
    weights: list[float] | None,
    origin: Origin | None,
) -> Terms:
    call = origin and (origin.is_sum, origin.intercept)
    agreed = digest_options(x0, options, steps, origin is not None)
    return Terms._make(
        [*map(digest, (__version__, x0.size, call)), agreed, *map(digest, (has_server, columns, weights))]
    )


def digest_options(x0: np.ndarray, options: Options, steps: int, is_pooled: bool) -> bytes:
    """Peers that pool their rows compare their penalties in their introductions instead."""
    arrays = [x0] if is_pooled else [x0, options.penalties]
    return digest((options[:-1], int(steps), [(array + 0.0).astype("<f8").tobytes() for array in arrays]))


def write_handshake(sender: int | str, terms: Terms) -> bytes:
    return digest(sender) + b"".join(terms)


def write_facts(facts: Mapping[str, float]) -> bytes:
    content = np.array([*facts.values()], ">f8").tobytes()
    return content + digest(content) if facts else b""


def read_facts(body: bytes, names: Sequence[str], sender: str) -> tuple[dict[str, float], bytes]:
    """The facts, and the rest of the message."""
    end = 8 * len(names)
    if not names:
        return {}, body
    if body[end : end + DIGEST] != digest(body[:end]):
        refuse_message("messages", sender, "is too short, or was altered")
    return dict(zip(names, np.frombuffer(body[:end], ">f8").tolist(), strict=True)), body[end + DIGEST :]


def read_terms(message: bytes) -> Terms:
    return Terms(*(message[begin : begin + DIGEST] for begin in range(DIGEST, LENGTH, DIGEST)))


def remove_handshake(message: bytes, sender: int | str, terms: Terms, number: int, where: str) -> bytes:
    """The rest of a message of round `number`, of which only round 0 has a handshake. `where` names the argument."""
    name = SERVER if sender == SERVER else f"the peer in place {sender}"
    found = read_terms(message)
    is_first = found.version == terms.version or message.startswith(digest(sender))
    if number > 0:
        if is_first and found.dimension == terms.dimension:
            raise ValueError(f"{where}: {name} has restarted, while this is round {number}; {RESUME}")
        return message
    if not is_first:
        raise ValueError(
            f"{where}: {name} is in a later round, or runs another version of dqlab, while this is the first round; "
            f"if this process has restarted, note that {RESUME}"
        )
    if len(message) < LENGTH:
        refuse_message(where, name, "is too short")
    for (part, remedy), own, other in zip(PARTS, terms, found, strict=True):
        if own != other:
            raise ValueError(f"{where}: {name} differs in its {part}; {remedy}")
    if not message.startswith(digest(sender)):
        raise ValueError(f"{where}: {name} differs in its rank; pass the messages in the order of the ranks")
    return message[LENGTH:]


def refuse_message(where: str, name: str, fault: str) -> NoReturn:
    raise ValueError(f"{where}: that of {name} {fault}; pass all bytes unchanged, and in the order of the ranks")


def check_messages(messages: object, workers: int) -> list[bytes]:
    if isinstance(messages, bytes | bytearray | str) or not isinstance(messages, Iterable):
        raise TypeError(
            f"messages: expected a list with the bytes of every peer, got {type(messages).__name__}; a peer that is "
            "to receive a server's broadcast needs server=True"
        )
    checked = []
    for rank, message in enumerate(messages):
        if not isinstance(message, bytes | bytearray | memoryview):
            raise TypeError(f"messages: expected bytes from rank {rank}, got {type(message).__name__}")
        checked.append(bytes(message))
    if len(checked) != workers:
        raise ValueError(f"messages: expected one from each of the {workers} workers, got {len(checked)}")
    return checked


def remove_handshakes(messages: list[bytes], terms: Terms, number: int) -> list[bytes]:
    return [remove_handshake(message, rank, terms, number, "messages") for rank, message in enumerate(messages)]


def unpack_messages(bodies: Sequence[bytes], senders: np.ndarray) -> list[np.ndarray]:
    """The bits of each sender."""
    for rank in set(range(len(bodies))).difference(senders.tolist()):
        if bodies[rank]:
            refuse_message("messages", f"rank {rank}", "is not empty, although it does not take part in this round")
    return [np.unpackbits(np.frombuffer(bodies[rank], np.uint8)) for rank in senders]


def check_columns(columns: Iterable[object] | None, dim: int | None) -> tuple[str, ...]:
    """The names as plain text; none without `columns`."""
    if columns is None:
        return ()
    if isinstance(columns, str | bytes | set | frozenset) or not isinstance(columns, Iterable):
        raise TypeError(f"columns: expected a list with the name of every weight, got {type(columns).__name__}")
    names = tuple(str(name) for name in columns)
    if dim is not None and len(names) != dim:
        raise ValueError(
            f"columns: expected {dim} names, one for every weight and so for an intercept, got {len(names)}"
        )
    return names
