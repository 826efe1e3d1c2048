"""The class `Rounds`: it counts an optimiser's steps, and starts a round when one is due."""

from __future__ import annotations

import functools
import weakref
from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Literal

from ... import _checks
from ...streams import check_seed
from ..link import Link
from ..model import list_scalers
from ..options import import_torch, limit_cores
from .agreement import Status, average_buffers, check_parameters, check_status, copy_first_model, explain_lost_rank
from .averaging import Averager
from .settings import MakeQuantizer, Rule, check_rule, choose_coding
from .states import FORMAT, State, check_state
from .weights import check_model, choose_dtype, cut_buckets, list_trainable

if TYPE_CHECKING:
    from torch import amp, distributed, nn, optim

_ATTACHED: weakref.WeakSet[optim.Optimizer] = weakref.WeakSet()


class Rounds:
    """Train every rank's model alone, and average their compressed updates after `every` steps of the optimiser.

    Create it in all ranks after ``init_process_group``, without ``DistributedDataParallel``. All ranks then have the
    model of rank 0. The training loop stays as it is; call `finish` after it.

    Parameters
    ----------
    model : torch.nn.Module
    optimiser : torch.optim.Optimizer
        Its steps are counted, and its state stays local. Of several, give the one that steps last.
    every : int
        The steps per round.
    quantizer : class or function, optional
        As for `hook`. By default `dqlab.quantizers.EntropyCoded`, which is unbiased unless errors are fed back.
    outer_stepsize, outer_momentum : float
        The shared weights take a step of Nesterov's method along the mean update. The defaults average the models.
    error_feedback : bool
        Whether a rank adds what it has not sent to its next update.
    error_decay : float
        The factor of those errors per round, in (0, 1].
    keep : float
        A rank starts each round at the shared weights plus this fraction of its errors, in [0, 1].
    exchange : {"gather", "shards"}
        With "gather" each of K ranks sends K - 1 messages. With "shards" it sends less than one message and one reply.
    reply_bits : float, optional
        The rate at which the owner of a shard sends its sum. By default ``bits + 2``, at most 8; or your `quantizer`.
    grad_scaler : torch.amp.GradScaler or False, optional
        Required if you use one, so that the steps that it skips are counted. False if it belongs to another optimiser.
    seed : int
        Seed of the messages' randomness, together with the rank and the step.
    process_group : torch.distributed.ProcessGroup, optional
    **options
        ``bits`` per parameter and message: from 0.05 to 8, 1 by default, or None for no compression. With a
        `quantizer`, its arguments besides ``dim``.

    Attributes
    ----------
    steps : int
        The steps so far, including those before a checkpoint.

    Raises
    ------
    ValueError
        If the ranks' settings or models differ.
    RuntimeError
        In a round, if a rank does not answer, has made another number of steps, or has other shared weights.
    FloatingPointError
        In a round, if any rank's update is not finite. All models are then reset to the shared weights.

    Examples
    --------
    >>> rounds = dq.torch.Rounds(model, optimiser, every=16, bits=1)  # doctest: +SKIP
    >>> train(model, optimiser)  # doctest: +SKIP
    >>> rounds.finish()  # doctest: +SKIP
    """

    def __init__(
        self,
        model: nn.Module,
        optimiser: optim.Optimizer,
        every: int = 16,
        *,
        quantizer: MakeQuantizer | None = None,
        outer_stepsize: float = 1.0,
        outer_momentum: float = 0.0,
        error_feedback: bool = False,
        error_decay: float = 1.0,
        keep: float = 0.0,
        exchange: str = "gather",
        reply_bits: float | None = None,
        grad_scaler: amp.GradScaler | Literal[False] | None = None,
        seed: int = 0,
        process_group: distributed.ProcessGroup | None = None,
        **options: float | None,
    ) -> None:
        check_model(model, optimiser)
        check_seed(seed)
        self._model = model
        self._parameters = list_trainable(model)
        self._every = int(_checks.integer(every, "every", 1))
        self.steps = self._exchanged = 0
        parameters = list(self._parameters.values())
        dtype = choose_dtype(parameters)
        rule = check_rule(Rule(outer_stepsize, outer_momentum, error_feedback, error_decay, keep))
        coding = choose_coding(quantizer, options, exchange, reply_bits, error_feedback, dtype)
        check_attachment(optimiser, grad_scaler)

        self._link = Link(process_group, parameters[0].device)
        with limit_cores(), explain_lost_rank(0):
            self._averager = Averager(self._link, cut_buckets(parameters), dtype, rule, coding)
            self._averager.compile()
            self._agree(int(seed), exchange)
            copy_first_model(self._link, model)
        self._averager.read_model()
        self._link.traffic = 0
        self._expected: int | None = self._averager.compute_model_checksum()
        optimiser.register_step_pre_hook(self._check_weights)
        self._seeks_scaler = grad_scaler is None
        call_after_steps(optimiser, grad_scaler or None, self._count_step)

    @property
    def bytes(self) -> int:
        """The bytes that this rank has sent, once per receiver, with all headers but without the initial model."""
        return self._link.traffic

    def finish(self) -> None:
        """Send an incomplete round, and give all ranks the same model. Call it in all; training may go on afterwards.

        Buffers of floats, such as the statistics of batch normalisation, are averaged. Others are those of rank 0.
        """
        self._run_round(is_finishing=True)
        with explain_lost_rank(self.steps):
            average_buffers(self._link, self._model)
            check_parameters(self._link, self._model)

    def state_dict(self) -> State:
        """A copy of this rank's state, after any step. Every rank saves its own, with its model and its optimiser."""
        copy = self._link.torch.tensor
        return State(
            format=FORMAT,
            rank=self._link.worker,
            ranks=self._link.workers,
            parameters=self._list_shapes(),
            steps=self.steps,
            exchanged=self._exchanged,
            bytes=self.bytes,
            kept=self._averager.kept,
            model=self._averager.compute_model_checksum(),
            shared=copy(self._averager.shared),
            velocity=copy(self._averager.velocity),
            errors=copy(self._averager.errors),
        )

    def load_state_dict(self, state: Mapping[str, object]) -> None:
        """Resume from this rank's `state_dict`. Load its model after creating `Rounds` too, which copies rank 0's."""
        checked = check_state(state, self._averager, self._list_shapes())
        self._averager.shared[:] = checked["shared"].numpy(force=True)
        self._averager.velocity[:] = checked["velocity"].numpy(force=True)
        self._averager.errors[:] = checked["errors"].numpy(force=True)
        self._averager.kept = checked["kept"]
        self._link.traffic = checked["bytes"]
        self._exchanged = checked["exchanged"]
        self.steps = checked["steps"]
        self._expected = checked["model"]

    def _check_weights(self, *_: object) -> None:
        """Before the first step, look for weights that were loaded in the wrong order, or from another rank."""
        expected = self._expected
        self._expected = None
        if expected is not None and expected != self._averager.compute_model_checksum():
            _checks.warn(
                "model: its weights are not those that Rounds was created or saved with, so the difference is sent as "
                "an update. Load initial weights before you create Rounds. To resume, load this rank's model and "
                "rounds after that"
            )

    def _list_shapes(self) -> dict[str, list[int]]:
        return {name: list(one.shape) for name, one in self._parameters.items()}

    def _agree(self, seed: int, exchange: str) -> None:
        tensors = [*self._model.named_parameters(), *self._model.named_buffers()]
        settings = {
            "model": [(name, tuple(one.shape), one.dtype, one.requires_grad) for name, one in tensors],
            "every": self._every,
            "exchange": exchange,
            **self._averager.rule._asdict(),
            "bits, reply_bits or quantizer": self._averager.describe_messages(),
        }
        self._link.agree(seed, 0, False, {name: str(value) for name, value in settings.items()})

    def _count_step(self) -> None:
        if self._seeks_scaler and list_scalers():
            raise ValueError(
                "grad_scaler: a GradScaler may skip a step on one rank only; pass it, as in Rounds(..., "
                "grad_scaler=scaler), or pass False if it belongs to another optimiser"
            )
        self._seeks_scaler = False
        self.steps += 1
        if self.steps % self._every == 0:
            self._run_round(is_finishing=False)

    def _run_round(self, is_finishing: bool) -> None:
        if [*map(id, list_trainable(self._model).values())] != [*map(id, self._parameters.values())]:
            raise ValueError(
                "model: its trainable parameters have changed. Call finish() before you freeze, unfreeze or replace "
                "any, and then create a new optimiser and new Rounds"
            )
        self._check_weights()
        averager = self._averager
        has_update = self.steps > self._exchanged or averager.has_model_changed()
        status = Status(self.steps, averager.compute_checksum(), is_finishing, averager.is_model_finite(), has_update)
        try:
            with limit_cores(), explain_lost_rank(self.steps):
                if check_status(self._link, status):
                    averager.average(self.steps)
        except FloatingPointError as error:
            averager.write_model(keep=0.0)
            error.add_note("All ranks are back at the shared weights. Resume from a checkpoint, with smaller steps.")
            raise
        self._exchanged = self.steps
        averager.write_model(0.0 if is_finishing else averager.rule.keep)


def check_attachment(optimiser: optim.Optimizer, scaler: object) -> None:
    if scaler and not isinstance(scaler, import_torch().amp.GradScaler):
        raise TypeError(f"grad_scaler: expected a torch.amp.GradScaler or False, got {scaler!r}")
    if optimiser in _ATTACHED:
        raise ValueError("optimiser: it has Rounds already; go on with those, or create a new optimiser")
    if not import_torch().distributed.is_initialized():
        raise RuntimeError('Rounds: start with torchrun, and call torch.distributed.init_process_group("gloo") first')


def call_after_steps(optimiser: optim.Optimizer, scaler: amp.GradScaler | None, function: Callable[[], None]) -> None:
    """Call `function` once per step, also for one that the scaler skips. A scaler has no hooks, so it is wrapped."""
    _ATTACHED.add(optimiser)
    is_due = False  # steps nest: a scaler calls the optimiser's, and that may call the step of its base class

    def begin(*_: object) -> None:
        nonlocal is_due
        is_due = True

    def end(*_: object) -> None:
        nonlocal is_due
        if is_due:
            is_due = False
            function()

    optimiser.register_step_pre_hook(begin)
    optimiser.register_step_post_hook(end)
    if scaler is None:
        return
    original = scaler.step

    @functools.wraps(original)
    def step(optimizer: optim.Optimizer, *arguments: object, **options: object) -> float | None:
        if optimizer is optimiser:
            begin()
        result = original(optimizer, *arguments, **options)
        end()
        return result

    scaler.step = step  # type: ignore[method-assign, unused-ignore]
