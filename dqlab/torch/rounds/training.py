"""The class `Rounds`: it counts an optimiser's steps, and starts a round when one is due."""

from __future__ import annotations

import weakref
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Literal, Self

from ..._support import _checks
from ...algorithms._engine.options.parameters import check_flag
from ...streams import check_seed
from ..options import import_torch, limit_cores
from .agreement import (
    Status,
    average_tensors,
    check_parameters,
    check_status,
    copy_first_model,
    explain_lost_rank,
    list_untrained,
)
from .averaging import Averager
from .loads import LoadWatcher
from .machines import find_machine, open_link, reshard, warn_of_hidden_replicas
from .moments import exchange_moments, is_sharing_due, list_moments
from .settings import DEFAULT_BITS, MakeQuantizer, Rule, check_rule, check_sparse_options, choose_coding
from .states import FORMAT, State, check_state, pack_state
from .steps import StepHooks, check_not_schedule_free, list_optimisers, list_stepped
from .traffic import compare_updates, warn_of_batch_norm
from .weights import check_model, choose_dtype, cut_buckets, list_trainable, view_local

if TYPE_CHECKING:
    from torch import amp, distributed, nn, optim

_ATTACHED: weakref.WeakSet[Rounds] = weakref.WeakSet()
USE_ONE = "Give one Rounds a list of all optimisers, or finish() and release() the first before you create the second"


class Rounds:
    """Train every rank's model alone, and average their compressed updates after `every` steps of the optimiser.

    Create it in all ranks after ``init_process_group``. All ranks then have the model of rank 0. The training loop
    stays as it is; call `finish` after it. A ``with`` block calls `finish` and `release` at its end, or only `release`
    after an exception.

    Parameters
    ----------
    model : torch.nn.Module
        Plain, or with ``DistributedDataParallel`` or ``fully_shard`` on a group that shares no other rank with
        `process_group`.
    optimiser : torch.optim.Optimizer or list of them
        Its steps are counted; with a list, a step counts when each has made one. Its state stays local, unless
        `share_moments` is set.
    every : int
        The steps per round.
    bits : float or None
        Per parameter and message, from 0.05 to 8, or None for no compression. A `quantizer` gets it only if given.
    quantizer : quantizer, class or function, optional
        As for `hook`. By default `dqlab.quantizers.EntropyCoded`, which is unbiased unless errors are fed back.
    outer_stepsize, outer_momentum : float
        The shared weights take a step of Nesterov's method along the mean update. The defaults average the models.
    error_feedback : bool
        Whether a rank adds what it has not sent to its next update.
    error_decay : float
        The factor of those errors per round, in (0, 1].
    keep : float
        A rank starts each round at the shared weights plus this fraction of its errors, in [0, 1].
    by_senders : bool
        Whether an entry is averaged only over the ranks in whose messages it is not 0. With sparse messages this
        lengthens the outer step, so lower `outer_stepsize`. For error feedback and gathering.
    equal_shares : bool
        Whether tensors get about the same bits per entry, whatever their size; by default smaller ones get more.
        Scalars, short vectors and tensors with a backlog of errors get more in both cases. For error feedback and
        gathering, with the default codec.
    share_moments : bool
        Whether the ranks average the second moments of Adam and AdamW, which helps if their data differ. They send a
        byte per row and per column of each tensor, after the first round and then once 32 steps have passed.
    exchange : {"gather", "shards"}
        With "gather" each of K ranks sends K - 1 messages. With "shards" it sends less than one message and one reply.
    reply_bits : float, optional
        The rate at which the owner of a shard sends its sum. By default ``bits + 2``, at most 8; or your `quantizer`.
    grad_scaler : torch.amp.GradScaler or False, optional
        Required if one steps this optimiser, so that the steps that it skips are counted. False turns that check off.
    seed : int
        Seed of the messages' randomness, together with the rank and the step.
    process_group : torch.distributed.ProcessGroup, optional
        The ranks that average. By default all.
    **options
        Further arguments of the `quantizer`, besides ``dim``.

    Attributes
    ----------
    steps : int
        The steps so far, including those before a checkpoint.

    Raises
    ------
    ValueError
        If the ranks' settings or models differ. In a step, if the optimiser is schedule-free.
    RuntimeError
        In a round, if a rank does not answer, has made another number of steps, or has other shared weights. In a
        step or in `finish`, if weights were loaded into the model without the state of its `Rounds`. In a step that
        is being captured in a CUDA graph.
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
        optimiser: optim.Optimizer | Sequence[optim.Optimizer],
        every: int = 16,
        *,
        bits: float | None = DEFAULT_BITS,
        quantizer: MakeQuantizer | None = None,
        outer_stepsize: float = 1.0,
        outer_momentum: float = 0.0,
        error_feedback: bool = False,
        error_decay: float = 1.0,
        keep: float = 0.0,
        by_senders: bool = False,
        equal_shares: bool = False,
        share_moments: bool = False,
        exchange: str = "gather",
        reply_bits: float | None = None,
        grad_scaler: amp.GradScaler | Literal[False] | None = None,
        seed: int = 0,
        process_group: distributed.ProcessGroup | None = None,
        **options: float | None,
    ) -> None:
        check_model(model)
        check_seed(seed)
        reshard(model)
        self._optimisers = list_optimisers(optimiser)
        self._model = model
        self._parameters = list_trainable(model)
        self._every = int(_checks.integer(every, "every", 1))
        self.steps = self._exchanged = 0
        parameters = list(self._parameters.values())
        dtype = choose_dtype(parameters)
        rule = check_rule(
            Rule(outer_stepsize, outer_momentum, error_feedback, error_decay, keep, by_senders, equal_shares)
        )
        if bits is not DEFAULT_BITS:
            options["bits"] = bits
        coding = choose_coding(quantizer, options, exchange, reply_bits, error_feedback, dtype)
        check_sparse_options(rule, coding)
        self._moments = list_moments(self._optimisers, parameters) if check_flag(share_moments, "share_moments") else []
        check_setup(grad_scaler)

        self._link = open_link(process_group, parameters[0].device)
        self._machine = find_machine(model, self._link)
        self._check_attachment()
        warn_of_batch_norm(model, self._link)
        if seed and not self._machine.replicas:
            warn_of_hidden_replicas(model, self._link)
        with limit_cores(), explain_lost_rank(0):
            self._averager = Averager(self._link, cut_buckets(parameters), dtype, rule, coding)
            self._averager.compile()
            self._agree(int(seed), exchange)
            copy_first_model(self._link, model)
        self._averager.read_model()
        self._link.traffic = 0
        self._loads = LoadWatcher(model, self._hash_weights(), self._has_checksum)
        self._has_compared = self._link.workers == 1
        self._is_finished = False
        self._is_overtaken = False  # whether other Rounds have averaged its parameters
        self._hooks = StepHooks(self._optimisers, grad_scaler, self._loads.check, self._count_step)
        _ATTACHED.add(self)

    def __enter__(self) -> Self:
        if self not in _ATTACHED:
            raise RuntimeError("Rounds: they have been released; create new ones, or put one block around all epochs")
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        is_due = self in _ATTACHED and not self._is_finished
        self.release()
        if is_due and kind is None:  # after an exception the other ranks may never answer
            self.finish()

    @property
    def bytes(self) -> int:
        """The bytes that this rank has sent, once per receiver, with all headers but without the initial setup."""
        return self._link.traffic

    def finish(self) -> None:
        """Send an incomplete round, and give all ranks the same model. Call it in all; training may go on afterwards.

        Buffers and frozen parameters that differ are averaged if they hold floats. Others are those of rank 0.
        """
        self._run_round(is_finishing=True)
        with explain_lost_rank(self.steps):
            self._machine.average_untrained(self._model)
            average_tensors(self._link, list_untrained(self._model))
            check_parameters(self._link, self._model)
        self._is_finished = True

    def release(self) -> None:
        """Leave the optimiser, which may then train alone or get new `Rounds`. It sends nothing, so `finish` first."""
        self._hooks.remove()
        self._loads.remove()
        _ATTACHED.discard(self)

    def state_dict(self) -> dict[str, object]:
        """A copy of this rank's state, after any step. Every rank saves its own, with its model and its optimiser."""
        copy = self._link.torch.tensor
        state = State(
            format=FORMAT,
            rank=self._link.worker,
            ranks=self._link.workers,
            parameters=self._list_shapes(),
            steps=self.steps,
            exchanged=self._exchanged,
            bytes=self.bytes,
            kept=self._averager.kept,
            model=self._hash_weights(),
            shared=copy(self._averager.shared),
            velocity=copy(self._averager.velocity),
            errors=copy(self._averager.errors),
        )
        return pack_state(state, bool(self._machine.shards))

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
        self._loads.resume(checked["model"])
        self._is_finished = self._is_overtaken = False

    def _check_attachment(self) -> None:
        if any(one in other._optimisers for other in _ATTACHED for one in self._optimisers):
            raise ValueError("optimiser: it has Rounds already; go on with those, or finish() and release() them")
        if not set(list_stepped(self._optimisers)) <= set(self._model.parameters()):
            raise ValueError("optimiser: it has parameters outside the model; pass all modules as one nn.ModuleList")
        if not all(other._is_finished for other in self._find_others()):
            _checks.warn(f"model: it has unfinished Rounds, and both would send the whole update. {USE_ONE}")

    def _find_others(self) -> list[Rounds]:
        """The other attached `Rounds` that hold some of its parameters."""
        own = set(self._parameters.values())
        return [one for one in _ATTACHED if one is not self and not own.isdisjoint(one._parameters.values())]

    def _hash_weights(self) -> int:
        """Only those of its optimisers: another one may step before them."""
        return self._averager.compute_model_checksum(list_stepped(self._optimisers))

    def _has_checksum(self, checksum: int) -> bool:
        if checksum == self._hash_weights():
            return True
        return checksum == self._averager.compute_model_checksum(self._parameters.values())  # as in states of 0.5

    def _list_shapes(self) -> dict[str, list[int]]:
        return {name: list(view_local(one).shape) for name, one in self._parameters.items()}

    def _agree(self, seed: int, exchange: str) -> None:
        tensors = [*self._model.named_parameters(), *self._model.named_buffers()]
        settings = {
            "model": [(name, tuple(one.shape), one.dtype, one.requires_grad) for name, one in tensors],
            "shard of the model": [(link.worker, link.workers) for link in self._machine.shards],
            "every": self._every,
            "exchange": exchange,
            **self._averager.rule._asdict(),
            "share_moments": [(one.name, one.shape) for one in self._moments] or False,
            "bits, reply_bits or quantizer": self._averager.describe_messages(),
        }
        texts = {name: str(value) for name, value in settings.items()}
        place = {"a machine's place in process_group": f"{self._link.worker} of {self._link.workers}"}
        self._link.agree(self._machine.agree(seed, texts | place), 0, False, texts)

    def _count_step(self) -> None:
        if self._link.workers > 1:
            for optimiser in self._optimisers:
                check_not_schedule_free(optimiser)  # not sooner, since the first step creates the state
        self._is_finished = False
        self.steps += 1
        if self.steps % self._every == 0:
            self._run_round(is_finishing=False)

    def _check_round(self) -> None:
        if [*map(id, list_trainable(self._model).values())] != [*map(id, self._parameters.values())]:
            raise ValueError(
                "model: its trainable parameters have changed. Call finish() and release() before you freeze, "
                "unfreeze, shard or replace any, and then create new Rounds"
            )
        if self._is_overtaken and not self._averager.rule.is_plain_average:
            raise ValueError(f"model: other Rounds have already taken an outer step along this update. {USE_ONE}")
        self._loads.check()

    def _run_round(self, is_finishing: bool) -> None:
        reshard(self._model)
        self._check_round()
        averager = self._averager
        has_update = self.steps > self._exchanged or averager.has_model_changed()
        status = Status(self.steps, averager.compute_checksum(), is_finishing, averager.is_model_finite(), has_update)
        try:
            with limit_cores(), explain_lost_rank(self.steps):
                if check_status(self._link, self._machine.combine(status)):
                    self._average()
                if self._moments and not is_finishing and is_sharing_due(self.steps // self._every, self._every):
                    exchange_moments(self._link, self._moments)
        except FloatingPointError as error:
            averager.write_model(keep=0.0)
            error.add_note("All ranks are back at the shared weights. Resume from a checkpoint, with smaller steps.")
            raise
        self._exchanged = self.steps
        averager.write_model(0.0 if is_finishing else averager.rule.keep)

    def _average(self) -> None:
        if not self._has_compared and not self._is_overtaken:
            self._has_compared = compare_updates(self._model, self._averager)
        self._averager.average(self.steps)
        for other in self._find_others():
            other._is_overtaken = True


def check_setup(scaler: object) -> None:
    if scaler and not isinstance(scaler, import_torch().amp.GradScaler):
        raise TypeError(f"grad_scaler: expected a torch.amp.GradScaler or False, got {scaler!r}")
    if not import_torch().distributed.is_initialized():
        raise RuntimeError('Rounds: start with torchrun, and call torch.distributed.init_process_group("gloo") first')
