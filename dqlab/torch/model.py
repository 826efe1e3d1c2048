"""What the hook has to know about the model and the loss scaler, which PyTorch does not pass to it.

A hook is given a bucket only. The names of parameters, the process group, and whether parameters may go unused are
attributes of the ``DistributedDataParallel`` module, so the hook looks for that object once, among those that Python's
garbage collector tracks. Every use of PyTorch's private names is in this file, and `features` lists them.
"""

from __future__ import annotations

import functools
import gc
import weakref
from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from . import features
from .options import import_torch

if TYPE_CHECKING:
    from torch.nn.parallel import DistributedDataParallel


def find_instances(cls: type) -> list[Any]:
    if frozen := gc.get_freeze_count():  # frozen objects are not listed
        gc.collect()
        gc.unfreeze()
    found = [one for one in gc.get_objects() if issubclass(type(one), cls)]  # isinstance would wake lazy modules
    if frozen:
        gc.freeze()
    return found


def find_model(hook: Any, parameter: Any) -> Any:
    """The ``DistributedDataParallel`` that a parameter belongs to, or None; of several, the one that has the hook."""
    models = find_instances(import_torch().nn.parallel.DistributedDataParallel)
    wrappers = [model for model in models if is_built(model) and any(parameter is p for p in model.parameters())]
    if features.has("wrappers"):
        hooked = [model for model in wrappers if any(hook is registered for registered, _ in model._comm_hooks)]
        wrappers = hooked or wrappers
    return next(iter(wrappers), None)


def is_built(model: DistributedDataParallel) -> bool:
    """False for a wrapper whose constructor has failed, which a traceback may keep alive."""
    return hasattr(model, "reducer" if features.has("wrappers") else "module")


def find_scaler() -> Any:
    """The ``GradScaler`` that is in use in this process, or None."""
    scalers = list_scalers()
    if len(scalers) > 1:
        del scalers
        gc.collect()
        scalers = list_scalers()
    if len(scalers) > 1:
        raise ValueError(
            f"grad_scaler: error feedback has to follow the loss scale, and this process has {len(scalers)} scalers; "
            f"pass the model's as hook(..., grad_scaler=scaler), or False if it has none"
        )
    return scalers[0] if scalers else None


def list_scalers() -> list[Any]:
    """The scalers that have scaled a loss, or all enabled ones if PyTorch does not tell."""
    scalers = find_instances(import_torch().amp.GradScaler)
    if features.has("scalers"):
        return [scaler for scaler in scalers if getattr(scaler, "_scale", None) is not None]  # absent if disabled
    return [scaler for scaler in scalers if scaler.is_enabled()]


def is_in_backward() -> bool:
    return bool(import_torch()._C._current_graph_task_id() >= 0)


def call_after_backward(callback: Callable[[], None]) -> None:
    import_torch().autograd.Variable._execution_engine.queue_callback(callback)


class LossScale:
    """The scale of a given ``GradScaler``; of none, for False; or for None, of the one in use for as long as it lives."""

    def __init__(self, given: Any) -> None:
        self.given = given
        self.found: Any = None  # a weak reference, or False if there was none

    def read(self) -> float:
        if self.given is None and (self.found is None or self.found and self.found() is None):
            self.found = (scaler := find_scaler()) is not None and weakref.ref(scaler)
        scaler = self.given or self.found and self.found()
        return float(scaler.get_scale()) if scaler else 1.0

    def __reduce__(self) -> tuple[Any, ...]:
        return LossScale, (self.given and None,)  # a copy of the scaler would never be updated


class Model:
    """The names of a model's parameters, and which of them this worker has used since they were last sent."""

    def __init__(self, module: Any) -> None:
        self.module = weakref.ref(module) if module is not None else lambda: None
        named = [] if module is None else module.module.named_parameters()
        self.names = {p: name.replace(features.COMPILED_PREFIX, "") for name, p in named}
        self.may_leave_unused = module is not None and (module.find_unused_parameters or module.static_graph)
        self.used: set[str] = set()
        self.watched: set[str] = set()

    def can_defer(self) -> bool:
        """Whether every worker gets every bucket within a backward pass, so that their work may be put off."""
        module = self.module()
        if module is None or not features.has("overlap"):
            return False
        skips_buckets = getattr(module, "skip_all_reduce_unused_params", False)  # an option from PyTorch 2.8 on
        return is_in_backward() and not module._join_config.enable and not skips_buckets

    def is_gone(self) -> bool:
        return isinstance(self.module, weakref.ref) and self.module() is None

    def find_name(self, parameter: Any) -> str:
        """The name of a parameter; without a model, its number in the order of arrival."""
        if parameter not in self.names and self.module() is not None:
            raise ValueError("hook: it already serves another model; every model needs its own")
        return self.names.setdefault(parameter, f"parameter {len(self.names)}")

    def list_absences(self, parameters: list[Any]) -> list[bool]:
        """Whether this worker has run out of data and does not count, and then whether it left each parameter unused.

        Empty if neither can happen.
        """
        counts_all = getattr(self.module(), "_divide_by_initial_world_size", True)  # only join() sets it
        counts_active = features.has("join") and not counts_all
        if not (counts_active or self.may_leave_unused):
            return []
        joined = counts_active and not is_in_backward()
        return [joined, *(self.may_leave_unused and not self.pop_use(p) for p in parameters)]

    def pop_use(self, parameter: Any) -> bool:
        name = self.names[parameter]
        if name in self.watched:
            used = name in self.used
            self.used.discard(name)
            return used
        if parameter.requires_grad:
            note = functools.partial(note_use, self.used, name)
            parameter.register_hook(import_torch().utils.hooks.unserializable_hook(note))
            self.watched.add(name)
        return parameter.grad is not None and bool(parameter.grad.any())  # it was computed before anybody watched


def note_use(used: set[str], name: str, gradient: Any) -> None:
    if gradient is not None:  # DistributedDataParallel passes None through outputs that the loss ignores
        used.add(name)
