"""Messages of variable length on one link: a stream of bits, where the decoder has to find out itself where a message ends."""

import os
import pickle
import signal
import sys
import warnings

import numpy as np

from .._support import _checks
from ..bits import DecodeError, Message, check_message, concatenate, message_to_int
from .frames import attach_frames


class Reader:
    """Reads a message from its first bit to its last one.

    Parameters
    ----------
    message : dqlab.bits.Message

    Examples
    --------
    >>> import dqlab as dq
    >>> from dqlab import coursework
    >>> reader = coursework.Reader(dq.bits.int_to_message(13, nbits=4))
    >>> reader.read(3), reader.read(1), reader.left
    (5, 1, 0)
    """

    def __init__(self, message):
        message = check_message(message, message.nbits)
        self._value, self._nbits, self._at = message_to_int(message), message.nbits, 0

    @property
    def left(self):
        """How many bits have not been read."""
        return self._nbits - self._at

    def read(self, count):
        """The next `count` bits as an integer, the first of them the least significant: what ``int_to_message`` wrote.

        Parameters
        ----------
        count : int

        Returns
        -------
        int

        Raises
        ------
        dqlab.bits.DecodeError
            If fewer bits are left.
        """
        if _checks.integer(count, "count", 0) > self.left:
            raise DecodeError(f"count: {count} bits where {self.left} are left")
        value = (self._value >> self._at) & ((1 << count) - 1)
        self._at += count
        return value


def average_bits(send, receive, vectors, *public):
    """Send vectors of integers over a link, read them back, and return the average number of bits per vector.

    All messages become one stream of bits, and the receiver reads vector after vector from it. So a message itself has to tell where
    it ends. The sender runs in a copy of this process: nothing but bits reaches the receiver.

    Parameters
    ----------
    send : callable
        ``send(z, *public)`` is the Message for the vector z, shape (d,).
    receive : callable
        ``receive(reader, *public)`` reads one message from a ``Reader`` and returns its vector.
    vectors : array of int, shape (n, d)
        What to send, n >= 1.
    *public
        What both ends know, e.g. d and k.

    Returns
    -------
    float

    Raises
    ------
    AssertionError
        If something other than a Message was sent, if a vector arrived changed, or if bits were left over.

    Examples
    --------
    >>> import dqlab as dq
    >>> from dqlab import coursework
    >>> def send(z, dim):
    ...     return dq.bits.pack_fixed(z, width=3)
    >>> def receive(reader, dim):
    ...     return [reader.read(3) for _ in range(dim)]
    >>> coursework.average_bits(send, receive, [[5, 0], [7, 1]], 2)
    6.0
    """
    vectors = np.array(vectors)
    messages = _apart(lambda: [send(z.copy(), *public) for z in vectors])
    for message in messages:
        assert isinstance(message, Message), f"send should return a dq.bits.Message, not {type(message).__name__}"
    reader = Reader(concatenate([check_message(message, message.nbits) for message in messages]))
    total = reader.left
    for number, z in enumerate(vectors):
        got = np.asarray(receive(reader, *public))
        assert got.shape == z.shape, f"receive should return an array of shape {z.shape}, not {got.shape}"
        assert np.array_equal(got, z), (
            f"receive decoded message {number} of the stream wrongly: expected {z.tolist()}, found {got.tolist()}"
        )
    assert reader.left == 0, f"{reader.left} bits were left over after receive had decoded all messages"
    return total / len(vectors)


def _apart(work):
    """What `work()` returns when a copy of this process runs it; on systems where forking is not safe, this process does."""
    if sys.platform != "linux":
        return work()
    read_end, write_end = os.pipe()
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", DeprecationWarning)  # of other threads: the copy runs none of their code
            child = os.fork()
    except PermissionError:  # a grader without bubblewrap forbids new processes
        os.close(read_end)
        os.close(write_end)
        return work()
    if child == 0:
        _answer(work, write_end)
    os.close(write_end)
    try:
        with os.fdopen(read_end, "rb") as pipe:
            data = pipe.read()
    finally:
        os.kill(child, signal.SIGKILL)  # after an interrupt, an endless loop would go on beside all later tests
        os.waitpid(child, 0)
    # The causes tell the grader that these are crashes, and not wrong results.
    if not data:
        raise AssertionError("send ended the process in which it ran") from ChildProcessError()
    done, result = pickle.loads(data)
    if not done:
        raise AssertionError(f"send failed: {result}") from result
    return result


def _answer(work, write_end):
    """In the copy: write the result to the pipe, and end."""
    try:
        try:
            data = pickle.dumps((True, work()))
        except Exception as error:
            data = pickle.dumps((False, attach_frames(ChildProcessError(f"{type(error).__name__}: {error}"), error)))
        with os.fdopen(write_end, "wb") as pipe:
            pipe.write(data)
    finally:
        os._exit(0)
