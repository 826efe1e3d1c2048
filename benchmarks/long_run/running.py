"""From a line of the plan to its result."""

import functools
import math
import os

import numpy as np

import dqlab as dq

from . import gradient_methods, local_methods
from .characters import BATCH, Characters
from .ranks import launch
from .real_training import train_rank
from .results import STEPS, TUNING_SEED, WORKERS, Result, Run, parse_setting
from .simulation import train_locally, train_together
from .tasks import Task, read_glosses
from .topics import Topics

LOCAL = {
    "one worker": local_methods.Average,
    "one average": local_methods.Average,
    "DiLoCo": local_methods.DiLoCo,
    "SparseLoCo": local_methods.SparseLoCo,
    "Rounds": local_methods.Rounds,
}


@functools.cache
def load_characters(batch: int = BATCH) -> Characters:
    return Characters("\n".join(text for _, text in read_glosses()), batch)


@functools.cache
def load_task(name: str) -> Task:
    if name == "fourfold batch":
        return load_characters(4 * BATCH)
    return Topics(by_class=name == "classes") if name in ("fine-tuning", "classes") else load_characters()


def train(task: Task, batches: np.ndarray, run: Run) -> tuple[np.ndarray, float]:
    method, _, variant = run.row.method.partition(", ")
    setting = parse_setting(run.setting)
    steps = batches.shape[1]
    if method in LOCAL:
        return train_locally(task, batches, LOCAL[method], setting, run.row.budget, run.seed)
    if method == "hook":
        dq.torch.hook()  # the ranks inherit its kernels
        outcome = launch(functools.partial(train_rank, load_characters(), run, steps))
        return outcome.weights, outcome.bytes
    rule = gradient_methods.Exact()
    if method == "PowerSGD":
        rule = gradient_methods.PowerSGD(task.shapes, run.seed, is_warm="no warm start" not in variant)
    elif method == "top-k":
        rule = gradient_methods.TopK(task.shapes, 16 if variant == "16 workers" else WORKERS)
    elif method == "larger batch":
        steps = setting.rounds
    elif method != "exact":
        raise ValueError(f"plan: unknown method {method!r}")
    return train_together(task, batches, rule, setting, steps, run.seed)


def perform(run: Run) -> Result:
    task = load_task(run.row.task)
    start = sum(os.times()[:4])
    split = "validation" if run.seed == TUNING_SEED else "test"
    batches = task.draw_batches(run.seed, STEPS[run.row.task], 1 if run.row.method == "one worker" else WORKERS)
    if run.row.method == "trivial model":
        loss = task.evaluate_trivial(batches, parse_setting(run.setting).smoothing, split)
        sent = 0.0
    else:
        weights, sent = train(task, batches, run)
        loss = task.evaluate(weights, split)
    return Result(math.inf if math.isnan(loss) else loss, round(sent), sum(os.times()[:4]) - start)
