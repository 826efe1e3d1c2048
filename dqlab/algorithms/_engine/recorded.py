"""What every run can do, whichever family it comes from: be plotted against steps, bits or seconds, be saved, and be opened again."""

from __future__ import annotations

import dataclasses
import io
import json
import os
from collections.abc import Mapping, Sequence
from importlib.util import find_spec
from pathlib import Path
from types import MappingProxyType
from typing import TYPE_CHECKING, Any, BinaryIO, Self, cast

import numpy as np

from ..._jit.instances.hints import explain_loading, explain_missing
from ..._support import _checks
from ..._support._files import save_files
from ..._support._guesses.calls import explain_methods
from ...protocols.findings import Finding, restore_finding
from .histories import LINEAR, PROBLEM, HasSteps, collect_histories, is_metric, select_history
from .ledger import accumulate
from .run_files import choose_file, find_file
from .traffic import COLUMNS
from .worker_tables import join_tables, split_tables

if TYPE_CHECKING:
    import pandas as pd

FORMAT = 4  # 2 added the ledger; 3 its samples, and metrics; 4 tables without idle workers
VERDICT = ("converged", "proved")
UNSAVED = (*VERDICT, "_finding", "_legend", "_false_costs", "_traffic", "_distances")  # not among the fields of a file
AGAINST = {"bits": "bits up, sent by all workers"} | {
    name: name for name in ("steps", "seconds", "rounds", "gradients", "samples", "epochs")
}


@explain_missing(
    "The weights are run.model, the objective run.loss, and the cost run.bits_up or run.seconds; "
    "run.plot() draws it, and run.save(path) stores it. run.to_frame() is a table of its histories, "
    "and run.traffic() has the bits of each worker"
)
@explain_loading
@explain_methods
class Recorded:
    """A run: histories that have an entry for every recorded step.

    Attributes
    ----------
    recorded : array of int
        The steps t, 0 and T among them.
    loss, distance : array
        The objective, and the distance to the minimiser; empty or NaN where not recorded or not known.
    bits_up, bits_down, bits_total : array of int
        Bits that workers or nodes have sent, bits that the server has sent, and their sum.
    seconds : array
        Simulated time.
    final : array
        The last iterate; `model` is the result.
    chosen : dict
        What `dqlab.run` chose for the options that the call left out, as text.
    """

    bits_up: np.ndarray
    seconds: np.ndarray
    loss: np.ndarray
    chosen: Mapping[str, str] = MappingProxyType({})
    _finding: Finding | None = None
    _traffic: np.ndarray | None = None  # see `traffic`
    _legend: str = ""  # what a plot calls the run, if not its name
    _uplink_label = AGAINST["bits"]

    def __repr__(self) -> str:
        facts = [self.name, f"{self.steps} steps", *self._describe_model()]  # type: ignore[attr-defined]
        if (converged := getattr(self, "converged", None)) is not None:
            facts.append("converged" if converged else "not converged")
        if getattr(self, "proved", None):
            facts.append("accuracy proved")
        parts = [", ".join([*facts, *self._describe_bits()])]
        if self.chosen:
            parts.append(f"chosen: {write_choices(self.chosen)}")
        if self._finding:
            parts.append(self._finding.event)
        return f"{type(self).__name__}({'; '.join(parts)})"

    def _describe_model(self) -> list[str]:
        """How good the result is, as far as the run has recorded it."""
        facts = [f"loss {self.loss[-1]:.4g}"] if self.loss.size else []
        distances = self._list_distances()
        if len(distances) and not np.isnan(distances[0]):
            facts.append(f"distance to the minimiser {distances[-1]:.3g} (at first {distances[0]:.3g})")
        return facts

    def _list_distances(self) -> Sequence[float]:
        return cast(Sequence[float], vars(self)["distance"])

    def _describe_bits(self) -> list[str]:
        if self._traffic is None:
            senders = "all workers"
        else:
            senders = "the worker" if len(self._traffic) == 1 else f"all {len(self._traffic)} workers"
        down = vars(self)["bits_down"][-1]
        return [f"{int(self.bits_up[-1])} bits up from {senders}", f"{int(down)} bits down from the server"]

    def traffic(self) -> pd.DataFrame:
        """The bits that each worker has sent and received in the whole run.

        Every worker receives every broadcast. On a graph, a message counts once for its sender, and once for each
        neighbour that receives it.

        Returns
        -------
        pandas.DataFrame
            A row per worker, with ``bits_sent`` and ``bits_received``. The first column adds up to ``bits_up[-1]``.

        Raises
        ------
        ValueError
            If the run was saved by dqlab 0.17 or earlier.

        Examples
        --------
        >>> import dqlab as dq
        >>> problem = dq.problems.LeastSquares([[1.0], [2.0]], [1.0, 3.0], workers=2)
        >>> dq.run("GD", problem, steps=10).traffic().to_dict("list")
        {'bits_sent': [640, 640], 'bits_received': [640, 640]}
        """
        import pandas as pd

        if self._traffic is None:
            raise ValueError(
                "traffic: the bits of each worker are unknown, because this run was saved by dqlab 0.17 or earlier, "
                "or was not made by dqlab.run; run it again, or read the sum of all workers in bits_up"
            )
        return pd.DataFrame(self._traffic, columns=list(COLUMNS), copy=True).rename_axis("worker")

    def to_frame(self) -> pd.DataFrame:
        """The histories as a table, with a row per recorded step.

        Its columns are those of the run's attributes that have one number per recorded step, and its ``metrics``; what
        is unknown throughout is left out. Costs are cumulative: ``bits_up`` is what all workers have sent, and
        ``bits_down`` what the server has.

        Examples
        --------
        >>> import dqlab as dq
        >>> problem = dq.problems.LeastSquares([[1.0], [2.0]], [1.0, 3.0], workers=2)
        >>> dq.run("GD", problem, steps=10, record=5).to_frame()["bits_up"].to_dict()
        {0: 0, 5: 640, 10: 1280}
        """
        import pandas as pd

        run = cast(HasSteps, self)
        return pd.DataFrame(collect_histories(run), pd.Index(run.recorded, name="step"))

    @property
    def gradients(self) -> np.ndarray:
        """Gradients computed, cumulatively. Workers compute in parallel, so a step counts those of the busiest."""
        return self._add_up("gradients")

    @property
    def samples(self) -> np.ndarray:
        """Samples in the gradients of all workers, cumulatively; NaN after a full gradient of unknown size."""
        return self._add_up("samples")

    @property
    def epochs(self) -> np.ndarray:
        """`samples` divided by the number that all workers hold; NaN if that is unknown."""
        return self._add_up("epochs")

    @property
    def messages(self) -> np.ndarray:
        """Messages sent by all workers, cumulatively."""
        return self._add_up("messages")

    @property
    def rounds(self) -> np.ndarray:
        """Rounds of communication, cumulatively. A message after the server's answer begins a new one."""
        return self._add_up("rounds")

    def _add_up(self, column: str) -> np.ndarray:
        """NaN for a run that was saved without this column, and where its count is unknown."""
        ledger = getattr(self, "ledger", None)
        if ledger is None or column not in ledger.dtype.names:
            return np.full(self.bits_up.size, np.nan)
        sums = accumulate(ledger[column])[self.recorded]  # type: ignore[attr-defined]
        return sums if np.isfinite(sums).all() else np.where(np.isinf(sums), np.nan, sums)

    @property
    def bits_total(self) -> np.ndarray:
        """Bits sent by everybody, cumulatively."""
        return self.bits_up + getattr(self, "bits_down", 0)

    def _remember(self, problem: object) -> Self:
        """Refer to the problem, so that `plot` can compute f*. Few runs need that, and it may compile a kernel."""
        vars(self)[PROBLEM] = problem
        return self

    def __getstate__(self) -> dict[str, object]:
        return {name: value for name, value in vars(self).items() if name != PROBLEM}

    def plot(
        self,
        what: str = "distance",
        against: str = "bits",
        ax: Any = None,
        *,
        minimum: float | None = None,
        **style: Any,
    ) -> Any:
        """Draw a history at the recorded steps, with a legend of all labelled curves on the axes.

        Parameters
        ----------
        what : str
            Any history of the run, such as ``"distance"``, ``"loss"``, ``"ranges"`` or one of its ``metrics``; or
            ``"gap"``, the objective minus its least value. A history of several workers has a curve for each. The axis is
            logarithmic, except for counts, fractions and ``metrics``.
        against : {"bits", "steps", "seconds", "rounds", "gradients", "samples", "epochs"}
            What it cost; bits are those of the uplink.
        ax : matplotlib axes, optional
            Where to draw; a new figure unless given.
        minimum : float, optional
            The least value for the gap. It is needed if the problem does not know its minimiser, or if the run comes from
            a file.
        **style
            For ``ax.plot``; the default label is the run's name, or QCMD or QRDA for a quantized run of these, with
            a number if the axes have that label already.

        Returns
        -------
        matplotlib axes
            The book's pages have no Matplotlib. There `dqlab.lessons.plot` draws, the only style is ``label``, and the
            result is None.

        Raises
        ------
        ValueError
            For a history that was not recorded, and for a gap to a minimum that the run has refuted.

        Examples
        --------
        >>> import dqlab as dq
        >>> run = dq.algorithms.gd(dq.problems.random_spectrum(10.0, dq.stream(0, "problem"), n=8), steps=50)
        >>> run.plot("loss", against="steps").get_xlabel()
        'steps'
        """
        _checks.choice(against, "against", tuple(AGAINST))
        cost = getattr(self, {"steps": "recorded", "bits": "bits_up"}.get(against, against))
        run = cast(HasSteps, self)
        history, indices = select_history(run, what, minimum)
        is_linear = what in LINEAR or is_metric(run, what)
        name = self._legend or self.name  # type: ignore[attr-defined]
        xlabel = self._uplink_label if against == "bits" else AGAINST[against]
        if find_spec("matplotlib") is None:
            from ...lessons import plot

            label = str(style.get("label", name))
            curves = _label_columns(history, label)
            return plot(curves, x=cost[indices], xlabel=xlabel, ylabel=what, logy=not is_linear)

        import matplotlib.pyplot as plt

        ax = plt.subplots()[1] if ax is None else ax
        label = style.pop("label", _choose_label(name, ax.get_legend_handles_labels()[1]))
        first, *others = ax.plot(cost[indices], history, **style)
        first.set_label(label)
        for line in others:
            line.set_color(first.get_color())
        ax.set(xlabel=xlabel, ylabel=what, yscale="linear" if is_linear else "log")
        if ax.get_legend_handles_labels()[1]:
            ax.legend()
        return ax

    def save(self, path: str | Path) -> Path:
        """Write the run to a file, which `open` reads, in this release and in every later one.

        ``.npz`` is appended to a name that does not end in it, so ``sgd.topk`` becomes ``sgd.topk.npz``. If saving
        fails, an earlier file of that name stays intact.

        Returns
        -------
        pathlib.Path
            The file, with the ending .npz.

        Examples
        --------
        >>> import tempfile
        >>> import dqlab as dq
        >>> run = dq.algorithms.gd(dq.problems.random_spectrum(10.0, dq.stream(0, "problem"), n=8), steps=50)
        >>> with tempfile.TemporaryDirectory() as folder:
        ...     again = dq.algorithms.Run.open(run.save(f"{folder}/run"))
        >>> again.steps, int(again.bits_up[-1])
        (50, 25600)
        """
        path = choose_file(path)
        save_files({path: self._write_file()})
        return path

    def _write_file(self) -> bytes:
        names = [field.name for field in dataclasses.fields(self)]  # type: ignore[arg-type]
        fields = split_tables({name: vars(self)[name] for name in names if name not in UNSAVED})
        arrays: dict[str, Any] = {name: value for name, value in fields.items() if isinstance(value, np.ndarray)}
        plain = {name: _plain(value) for name, value in fields.items() if name not in arrays}
        # These stand beside the fields, where earlier readers of this format ignore them.
        found: dict[str, object] = (
            {"finding": self._finding.text, "finding_kind": self._finding.kind} if self._finding else {}
        )
        found |= {"legend": self._legend} if self._legend else {}
        found |= {name: vars(self)[name] for name in VERDICT if vars(self).get(name) is not None}
        found |= {"chosen": dict(self.chosen)} if self.chosen else {}
        found |= {"traffic": self._traffic.tolist()} if self._traffic is not None else {}
        found |= {"distances": distances} if (distances := vars(self).get("_distances")) else {}
        head = json.dumps({"format": FORMAT, "class": type(self).__name__, "fields": plain, **found})
        content = io.BytesIO()
        np.savez_compressed(content, head=np.array(head), **arrays)
        return content.getvalue()

    @staticmethod
    def open(path: str | Path | BinaryIO) -> Any:
        """The run in a file that `save` wrote, of the class that it had.

        `path` is the file, or the name that `save` was given.

        Raises
        ------
        FileNotFoundError
            If neither exists.
        ValueError
            For a file without a run, or of a later format.
        """
        if isinstance(path, (str, os.PathLike)):  # and not an open file
            path = find_file(path)
        with np.load(path, allow_pickle=False) as file:
            if "head" not in file:
                raise ValueError(f"path: {path} holds no run of dqlab")
            head = json.loads(str(file["head"]))
            arrays = {name: file[name] for name in file.files if name != "head"}
        if head["format"] > FORMAT:
            raise ValueError(f"path: {path} was written by a later release of dqlab; upgrade to open it")
        kinds = {cls.__name__: cls for cls in _descendants(Recorded)}
        if head.get("finding"):
            head["fields"]["_finding"] = restore_finding(head["finding"], head.get("finding_kind"))
        if head.get("legend"):
            head["fields"]["_legend"] = head["legend"]
        head["fields"] |= {name: head[name] for name in VERDICT if name in head}
        if "traffic" in head:
            head["fields"]["_traffic"] = np.array(head["traffic"], np.int64)
        if "distances" in head:
            head["fields"]["_distances"] = head["distances"]
        run = kinds[head["class"]](**head["fields"], **join_tables(arrays))
        if "chosen" in head:
            vars(run)["chosen"] = head["chosen"]
        return run


def write_choices(chosen: Mapping[str, str]) -> str:
    return ", ".join(f"{name}={text}" for name, text in chosen.items())


def _choose_label(name: str, taken: list[str]) -> str:
    labels = [name, *(f"{name} ({number})" for number in range(2, len(taken) + 2))]
    return next(label for label in labels if label not in taken)


def _label_columns(history: np.ndarray, label: str) -> dict[str, np.ndarray]:
    """A history as labelled curves, one for each worker if it has several."""
    if history.ndim == 1:
        return {label: history}
    if history.shape[1] == 1:
        return {label: history[:, 0]}
    return {f"{label}, worker {worker}": column for worker, column in enumerate(history.T)}


def _plain(value: Any) -> Any:
    """A value as a number, a text or None, for JSON."""
    return value.item() if isinstance(value, np.generic) else value


def _descendants(cls: type) -> list[type]:
    """All classes below a class."""
    found: list[type] = []
    below: type
    for below in cls.__subclasses__():
        found += [below, *_descendants(below)]
    return found
