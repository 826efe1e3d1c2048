"""The hook: ``DistributedDataParallel`` calls it with every bucket of gradients, instead of summing them over all workers."""

from __future__ import annotations

import functools
from collections.abc import Callable
from typing import TYPE_CHECKING, Any, NamedTuple

import numpy as np

from .. import _checks
from .._jit._generic import given_name
from ..streams import key, stream
from .frames import Frame, frame_for

if TYPE_CHECKING:
    import torch

PRECISIONS = ("torch.float32", "torch.float64")  # gradients of half precision are compressed as float32


def hook(
    quantizer: Any, *, error_feedback: bool = False, seed: int = 0, process_group: Any = None, **options: Any
) -> Hook:
    """A communication hook that compresses the gradients of a model with a quantizer.

    Parameters
    ----------
    quantizer : class or function
        What makes a quantizer of a given dimension: a class, the library's or one's own with `dqlab.quantizer`; or a function such as
        ``lambda dim: dq.quantizers.TopK(1 + dim // 100, dim)``. It is called once for every parameter size. The quantizer may have a larger
        dimension, as lattices need whole blocks: the gradient is then padded with zeros.
    error_feedback : bool
        Whether a worker remembers the error of its message, and adds it to its next gradient. For quantizers that are contractions, such as
        `TopK` and `ScaledSign`. With coarse unbiased ones, such as `TernGrad`, the errors grow.
    seed : int
        Seed of all randomness, together with the worker, the step and the parameter.
    process_group : torch.distributed.ProcessGroup, optional
        The model's process group; the default group unless given.
    **options
        For a class, its arguments besides ``dim``: ``hook(dq.quantizers.LowPrecision, levels=7)``.

    Returns
    -------
    Hook

    Raises
    ------
    ImportError
        If PyTorch is not installed.
    TypeError, ValueError
        For arguments of the wrong kind.

    Examples
    --------
    >>> import dqlab as dq
    >>> hook = dq.torch.hook(dq.quantizers.LowPrecision, levels=7)  # doctest: +SKIP
    >>> model = torch.nn.parallel.DistributedDataParallel(model)  # doctest: +SKIP
    >>> model.register_comm_hook(None, hook)  # doctest: +SKIP
    """
    needed()
    if not callable(quantizer):
        raise TypeError(
            f"quantizer: parameters have sizes of their own; expected a class, such as {given_name(type(quantizer))}, "
            f"or a function from a dimension to a quantizer, got {quantizer!r}"
        )
    if not isinstance(error_feedback, bool):
        raise TypeError(f"error_feedback: expected True or False, got {error_feedback!r}")
    make = functools.partial(_made, quantizer, options)
    return Hook(make, error_feedback, _checks.integer(seed, "seed", 0), process_group)


def _made(quantizer: Any, options: dict[str, Any], size: int) -> Any:
    """The quantizer for `size` coordinates."""
    return quantizer(dim=size, **options) if isinstance(quantizer, type) else quantizer(size, **options)


@functools.lru_cache(maxsize=1 << 10)
def shared_key(seed: int, worker: int, step: int) -> int:
    """The key of the randomness that a worker shares with all others in a step."""
    return int(key(stream(seed, "shared", worker, step)))


def needed() -> Any:
    """PyTorch, or an error that says what to install."""
    try:
        import torch.distributed
    except ImportError as error:
        raise ImportError("PyTorch is not installed: python -m pip install torch") from error
    return torch


class Part(NamedTuple):
    """The gradient of one parameter, on its way."""

    number: int
    gradient: torch.Tensor
    u: np.ndarray
    frame: Frame


class Hook:
    """What `hook` returns: give it to ``model.register_comm_hook(None, ...)`` before the first step. Every model needs its own.

    All workers send the messages of their gradients to one another, and each takes the mean of the decoded gradients. So their models stay equal, bit for bit.

    If one worker's gradient of a parameter has NaN or infinite entries, all workers get NaN for that whole gradient: so checks such as
    those of ``torch.amp.GradScaler`` or of norm clipping notice it everywhere. The errors that are fed back are then left unchanged.

    Attributes
    ----------
    steps : int
        How many steps there were.
    bits : int
        The bits that this worker has sent so far, as the library counts them: all that a decoder needs.
    bytes : int
        The bytes that this worker has given to the network for these. A ring passes them on to all others.
    """

    def __init__(self, make: Callable[[int], Any], error_feedback: bool, seed: int, process_group: Any) -> None:
        self.__name__ = self.__qualname__ = "dqlab.torch.hook"  # DistributedDataParallel reads both
        self.error_feedback, self.seed, self.process_group = error_feedback, seed, process_group
        self.steps = self.bits = self.bytes = 0
        self._frame = functools.cache(functools.partial(frame_for, make))
        self._numbers: dict[torch.Tensor, int] = {}  # parameters in the order in which they were first seen
        self._errors: dict[int, np.ndarray] = {}

    def __call__(self, state, bucket):  # type: ignore[no-untyped-def]  # PyTorch takes no annotations but its own
        """Send a bucket of gradients: a future of their mean."""
        torch, group = needed(), self.process_group
        buffer, step = bucket.buffer(), self.steps
        if buffer.is_sparse or not buffer.is_floating_point():
            kind = "sparse" if buffer.is_sparse else buffer.dtype
            raise TypeError(
                f"hook: expected dense gradients of real numbers, got {kind}; an embedding takes sparse=False"
            )
        self.steps += bucket.is_last()
        parts = [self._part(*pair) for pair in zip(bucket.parameters(), bucket.gradients(), strict=True)]
        worker, workers = torch.distributed.get_rank(group), torch.distributed.get_world_size(group)
        sent = torch.frombuffer(
            bytearray(b"".join(self._write(part, worker, step) for part in parts)), dtype=torch.uint8
        )
        if any(part.frame.varies for part in parts):
            sent = self._as_long_as_all(sent, buffer.device, workers)
        self.bytes += sent.numel()
        sent = sent.to(buffer.device)
        arrived = [torch.empty_like(sent) for _ in range(workers)]

        def mean(future: Any) -> Any:
            future.wait()
            self._read([one.cpu().numpy().tobytes() for one in arrived], parts, worker, step)
            return buffer

        return torch.distributed.all_gather(arrived, sent, group, async_op=True).get_future().then(mean)

    def _part(self, parameter: torch.Tensor, gradient: torch.Tensor) -> Part:
        """A gradient as it is to be sent, with the errors of its parameter."""
        number = self._numbers.setdefault(parameter, len(self._numbers))
        values = gradient.detach().cpu()
        u = (values if str(values.dtype) in PRECISIONS else values.float()).numpy().reshape(-1)
        errors = self._errors.get(number)
        if errors is not None and errors.shape != u.shape:
            raise ValueError(
                f"state: parameter {number} has {u.size} coordinates, its errors {errors.size}: of another model"
            )
        return Part(number, gradient, u.copy() if errors is None else u + errors, self._frame(u.size))

    def _write(self, part: Part, worker: int, step: int) -> bytes:
        """The bytes that this worker sends for one parameter."""
        private = stream(self.seed, "encoder", worker, step, part.number)
        data, bits = part.frame.write(part.u, private, self._key(part, worker, step))
        self.bits += bits
        return data

    def _key(self, part: Part, worker: int, step: int) -> int:
        """The key that both ends of a message know."""
        return part.frame.key(step, part.number, shared_key(self.seed, worker, step))

    def _as_long_as_all(self, sent: Any, device: Any, workers: int) -> Any:
        """The bytes, padded with zeros to the length of the longest message. Workers first exchange their lengths, in eight bytes each."""
        torch = needed()
        lengths = [torch.zeros(1, dtype=torch.int64, device=device) for _ in range(workers)]
        torch.distributed.all_gather(lengths, torch.tensor([sent.numel()], device=device), self.process_group)
        self.bytes += 8
        return torch.nn.functional.pad(sent, (0, max(int(length) for length in lengths) - sent.numel()))

    def _read(self, messages: list[bytes], parts: list[Part], worker: int, step: int) -> None:
        """Replace the gradients by the mean of the decoded ones, and remember the errors of this worker's messages."""
        starts = [0] * len(messages)
        for part in parts:
            total = np.zeros_like(part.u)
            for k, data in enumerate(messages):
                q, starts[k] = part.frame.read(data, starts[k], part.u.dtype.type, self._key(part, k, step))
                total += q
                if k == worker:
                    left = part.u - q
            if self.error_feedback and np.isfinite(total[0]):
                self._errors[part.number] = left
            part.gradient.copy_(needed().from_numpy(total / len(messages)).view_as(part.gradient))

    def state_dict(self) -> dict[str, Any]:
        """The state for a checkpoint, so that training resumes as if it had not been interrupted. Every worker has errors of its own: save them all."""
        errors = {number: needed().from_numpy(left.copy()) for number, left in self._errors.items()}
        worker = needed().distributed.get_rank(self.process_group) if errors else 0
        counts = {"steps": self.steps, "bits": self.bits, "bytes": self.bytes}
        return counts | {"seed": self.seed, "worker": worker, "errors": errors}

    def load_state_dict(self, state: dict[str, Any]) -> None:
        """Resume from what `state_dict` returned, in the same worker.

        Raises
        ------
        ValueError
            For the state of another worker, whose errors are not this one's.
        """
        worker = needed().distributed.get_rank(self.process_group) if state["errors"] else 0
        if state["worker"] != worker:
            raise ValueError(f"state: of worker {state['worker']}, and this is {worker}: errors are every worker's own")
        self.steps, self.bits, self.bytes, self.seed = (state[name] for name in ("steps", "bits", "bytes", "seed"))
        self._errors = {number: left.cpu().numpy().copy() for number, left in state["errors"].items()}
