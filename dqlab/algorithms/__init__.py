"""Algorithms: each is its paper's pseudocode, compiled, with the parameters that its theorem prescribes.

>>> import dqlab as dq
>>> problem = dq.problems.random_spectrum(10.0, dq.stream(0, "problem"), n=8)
>>> run = dq.run("EF21", problem, dq.quantizers.TopK(2), steps=100)
>>> int(run.bits_up[-1]), bool(run.loss[-1] < run.loss[0])
(6900, True)

`dqlab.run` takes any method by its name, also by its paper's, such as ``"QRDA"``. Here, those in capitals are classes, as
in ``EF21(stepsize=0.1)``; the others are functions that you can also call, as in ``gd(problem, steps=100)``. The command ``dqlab list methods`` shows all,
`dqlab.compare` tunes and compares them, and ``help(dq.method)`` shows how to write one.

Files
-----
- Differential quantization: ``gradient_descent``, ``momentum``, ``any_momentum``, ``last_error``, ``adaptive``, ``workers``.
- On an oracle: ``subgradients``, ``mirror``.
- On a graph: ``quantimed``, ``consensus``, ``choco``, ``asynchronous``.
- Sparse models: ``adagrad``.
- Local problems in place of gradients: ``admm``, also between real processes.
- Other papers' methods: ``compressed``, ``baselines``.
- Names and prescribed parameters: ``names``, ``paper_methods``, ``stepsizes``, ``defaults``, ``ranges``, ``schedules``.

``_engine`` runs a method, counts its bits and records the result.
"""

from .._support._provenance.public_names import refuse_attribute
from ._engine.averaged import AveragedRun
from ._engine.decentralised_run import DecentralisedRun
from ._engine.gradient_pairs import gradient_pair
from ._engine.run import ALGORITHMS, Run
from ._engine.sparse_run import SparseRun
from ._engine.traits import Traits
from .adagrad import cmd_adagrad, prox_gd, rda_adagrad
from .adaptive import dq_adaptive, ef21_adaptive
from .admm import ADMM
from .admm.one_bit import admm_adaptive
from .admm.peers import Peer
from .admm.server import Server
from .any_momentum import dq_fixed_momentum, dq_tmm, fixed_momentum, tmm
from .asynchronous import async_dsgd, event_clock
from .baselines.adiana import ADIANA
from .baselines.control_variates import SCAFFOLD, LoCoDL, ProxSkip, Scaffnew
from .baselines.dasha import DASHA
from .baselines.differences import EF21SGDM, VRMARINA, GradientDifferences
from .baselines.ef21p import EF21P
from .baselines.error_feedback import ErrorFeedback, WorkerDQGD
from .baselines.local_steps import DiLoCo, FedAvg, LocalSGD
from .baselines.power_sgd import PowerSGD
from .baselines.sgd import SGD, Adam, AveragedSGD
from .baselines.tracking import BEER, GradientTracking
from .choco import choco_gossip, choco_sgd
from .compressed import DIANA, EF21, MARINA, MajorityVote
from .consensus import gossip
from .gradient_descent import dq_gd, dq_gd_varying, ef_gd, gd, nq_gd
from .last_error import dq_momentum
from .mirror import mirror_descent
from .mirror_maps import mirror_exponent
from .momentum import agd, dq_agd, dq_hb, hb
from .names import METHODS, prescribe
from .quantimed import dsgd, q_dsgd, quantimed_dsgd
from .ranges import own_norm_ranges, own_norm_workers_ranges
from .schedules import at_horizons, convex_schedule, critical_epsilon, nonconvex_schedule
from .subgradients import psgd
from .workers import ef21_workers, nq_gd_workers

__all__ = [
    "ADIANA",
    "ADMM",
    "Peer",
    "Server",
    "ALGORITHMS",
    "Adam",
    "AveragedRun",
    "AveragedSGD",
    "BEER",
    "DASHA",
    "DIANA",
    "DecentralisedRun",
    "DiLoCo",
    "EF21",
    "EF21P",
    "EF21SGDM",
    "ErrorFeedback",
    "FedAvg",
    "GradientDifferences",
    "GradientTracking",
    "LoCoDL",
    "LocalSGD",
    "MARINA",
    "METHODS",
    "MajorityVote",
    "PowerSGD",
    "ProxSkip",
    "Run",
    "SCAFFOLD",
    "SGD",
    "Scaffnew",
    "SparseRun",
    "Traits",
    "VRMARINA",
    "WorkerDQGD",
    "admm_adaptive",
    "agd",
    "async_dsgd",
    "at_horizons",
    "choco_gossip",
    "choco_sgd",
    "cmd_adagrad",
    "convex_schedule",
    "critical_epsilon",
    "dq_adaptive",
    "dq_agd",
    "dq_fixed_momentum",
    "dq_gd",
    "dq_gd_varying",
    "dq_hb",
    "dq_momentum",
    "dq_tmm",
    "dsgd",
    "ef21_adaptive",
    "ef21_workers",
    "ef_gd",
    "event_clock",
    "fixed_momentum",
    "gd",
    "gossip",
    "gradient_pair",
    "hb",
    "mirror_descent",
    "mirror_exponent",
    "nonconvex_schedule",
    "nq_gd",
    "nq_gd_workers",
    "own_norm_ranges",
    "own_norm_workers_ranges",
    "prescribe",
    "prox_gd",
    "psgd",
    "q_dsgd",
    "quantimed_dsgd",
    "rda_adagrad",
    "tmm",
]
__dir__ = __all__.copy  # what tab completion offers


def __getattr__(name: str) -> object:
    """An error that suggests names."""
    refuse_attribute(__name__, name)
