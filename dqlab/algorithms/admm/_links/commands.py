"""What a broadcast can tell the workers beside the step of an ordinary round, and how that is written."""

from __future__ import annotations

import enum
import hashlib
from collections.abc import Sequence
from typing import NamedTuple

import numpy as np

from .symbols import (
    COMPLAINT,
    check_end,
    parse_number,
    read_list,
    read_symbol,
    spell_symbol,
    to_bits,
    to_text,
    write_list,
)

CHECKSUM_BYTES = 3


class Action(enum.IntEnum):
    """`Links` has a method for each, with the same name, whose parameters are the command's lists."""

    KEEP = 0
    CHECK = 1
    SURVEY = 2
    RECOMBINE = 3
    LAY_BASIS = 4
    RESUME = 5
    OPEN = 6
    FINISH = 7
    RETREAT = 8
    RESTART = 9
    AIM = 10
    REWIND = 11
    UNSHELVE = 12
    PROVE = 13
    RELEASE = 14


class Command(NamedTuple):
    action: Action
    lists: tuple[np.ndarray, ...]


def write_commands(commands: Sequence[Command], body: np.ndarray, key: int) -> np.ndarray:
    """A bare body, or else a complaint, the commands, the body's length, a checksum of all, and the body."""
    if not commands and not begins_with_complaint(body):
        return body
    header = [number for one in commands for number in (one.action, len(one.lists))]
    lists = [np.array(header, np.int64), *(values for one in commands for values in one.lists), np.array([body.size])]
    front = np.concatenate([to_bits(spell_symbol(COMPLAINT)), *map(write_list, lists)])
    return np.concatenate([front, compute_checksum(front, body, key), body])


def read_commands(bits: np.ndarray, key: int) -> tuple[list[Command], np.ndarray]:
    """The commands and the body. The checksum vouches for the commands, so nothing else checks their lists."""
    if not begins_with_complaint(bits):
        return [], bits
    header, at = read_list(bits, read_symbol(bits, 0)[1])
    parts = []
    for action, count in zip(header[::2], header[1::2], strict=False):
        lists = []
        for _ in range(count):
            values, at = read_list(bits, at)
            lists.append(values)
        parts.append((action, tuple(lists)))
    length, at = read_list(bits, at)
    _, begin = parse_number(8 * CHECKSUM_BYTES, to_text(bits), at)
    body = bits[begin : begin + int(length.sum())]
    if not np.array_equal(bits[at:begin], compute_checksum(bits[:at], body, key)):
        raise ValueError("its checksum is wrong")
    check_end(bits, begin + body.size)
    return [Command(Action(action), lists) for action, lists in parts], body


def begins_with_complaint(bits: np.ndarray) -> bool:
    return read_symbol(bits, 0)[0] == COMPLAINT


def compute_checksum(front: np.ndarray, body: np.ndarray, key: int) -> np.ndarray:
    content = key.to_bytes(8) + front.tobytes() + body.tobytes()
    return np.unpackbits(np.frombuffer(hashlib.blake2b(content, digest_size=CHECKSUM_BYTES).digest(), np.uint8))
