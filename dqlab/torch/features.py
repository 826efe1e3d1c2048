"""The private names of PyTorch that the hook uses, grouped by the feature that needs them.

Any release of PyTorch may rename one. Code that uses such a name asks `has` first, and otherwise does without the
feature. `warn_of_missing` tells the user what that changes.
"""

from __future__ import annotations

import functools
import inspect
import pkgutil
import warnings
from typing import NamedTuple

from .options import import_torch

DDP = "torch.nn.parallel:DistributedDataParallel"
GRAPH_TASK = "torch:_C._current_graph_task_id"
COMPILED_PREFIX = "_orig_mod."  # what torch.compile puts into the names of parameters


class Feature(NamedTuple):
    """The `names` that a feature needs, as "module:path", and the `cost` of doing without it."""

    cost: str
    names: tuple[str, ...]


FEATURES = {
    "wrappers": Feature(
        "a network with several DistributedDataParallel wrappers needs register_comm_hook(model, hook)",
        (f"{DDP}._comm_hooks", f"{DDP}.reducer"),
    ),
    "overlap": Feature(
        "sending does not overlap the backward pass",
        (f"{DDP}._join_config", GRAPH_TASK, "torch.autograd:Variable._execution_engine.queue_callback"),
    ),
    "join": Feature(
        "join(divide_by_initial_world_size=False) divides by all workers, including those without data",
        (f"{DDP}._divide_by_initial_world_size", GRAPH_TASK),
    ),
    "scalers": Feature(
        "a process with several GradScaler objects needs grad_scaler=, even if it uses only one",
        ("torch.amp:GradScaler._scale",),
    ),
    "compiled": Feature(
        "a state of the hook may not load if torch.compile is added or removed",
        ("torch._dynamo.eval_frame:OptimizedModule._orig_mod",),
    ),
}


def has(feature: str) -> bool:
    """Return whether PyTorch has all names that a feature needs."""
    return all(map(exists, FEATURES[feature].names))


def warn_of_missing() -> None:
    """Warn the caller of `hook` if PyTorch lacks a name."""
    lost = [feature for key, feature in FEATURES.items() if not has(key)]
    if not lost:
        return
    names = sorted({name.partition(":")[2] for feature in lost for name in feature.names if not exists(name)})
    costs = "; ".join(feature.cost for feature in lost)
    warnings.warn(
        f"PyTorch {import_torch().__version__} has no {', '.join(names)}, so in dqlab's hook {costs}. "
        f"Update dqlab, or use an earlier PyTorch.",
        stacklevel=3,
    )


@functools.cache
def exists(name: str) -> bool:
    path, _, attribute = name.rpartition(".")
    try:
        owner = pkgutil.resolve_name(path)
    except (AttributeError, ImportError):
        return False
    return hasattr(owner, attribute) or is_used_by_methods(owner, attribute)


def is_used_by_methods(owner: object, attribute: str) -> bool:
    """Whether the methods of a class use an attribute. Only instances have it, and some only within ``join()``."""
    if not isinstance(owner, type):
        return False
    methods = [inspect.unwrap(member) for member in vars(owner).values() if inspect.isfunction(member)]
    return any(attribute in method.__code__.co_names for method in methods)
