"""The workbench's functions for notebooks: `ask` opens the page, and `vary` computes one curve with further entries."""

from __future__ import annotations

import hashlib
import os
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any, cast

from ..._support import _checks
from ...comparison import Comparison
from ...comparison.entries.arguments import EntryLike
from ...explore import Control, Page, explore
from ...tables.skipping import parse_ranges
from .._files import FOLDER
from .._table import TableChoice, prepare_table
from .._table.frames import name_column, write_frame
from . import own_lines, stored
from .answers import Answer, answer_experiment
from .catalogue import QUESTIONS, Value
from .page import QuestionsPage
from .reports import render_answer, render_result
from .settings_file import read_settings

if TYPE_CHECKING:
    import pandas as pd

CURVE = "all, as a curve"


def ask(
    table: str | Path | pd.DataFrame = "breast_cancer",
    target: str | int | None = None,
    *,
    question: str = "bits",
    positive: str | float | None = None,
    drop: Sequence[str | int] = (),
    rows: int = 3000,
    split: int = 0,
    sheet: str | int | None = None,
    skip: str | None = None,
    encoding: str | None = None,
    trust_rows: bool = False,
    gaps: Sequence[str | int] = (),
    keep: Sequence[str | int] = (),
    **controls: Value,
) -> QuestionsPage | Control | Page:
    """Ask one of five questions about logistic regression on a table, by moving controls.

    Parameters
    ----------
    table : path-like, str or pandas.DataFrame
        A file that `dqlab.data.read` reads, or "breast_cancer", "diabetes" or "wine". A DataFrame is copied as it is
        now, without its index.
    target : str or int, optional
        The table's column to predict. The page asks for it otherwise.
    question : {"bits", "sgd", "stragglers", "sparsity", "workers"}
        The question that the page opens with.
    positive : str or float, optional
        The class to take against the rest.
    drop : sequence of str or int
        Columns to leave out.
    rows : int
        The most rows to use.
    split : int
        Selects the random rows, the test rows and the trials.
    sheet : str or int, optional
        The sheet of a workbook; by default the first one with a table.
    skip : str, optional
        Rows of the file to leave out, numbered from 1, such as ``"1-4,6-14"``.
    encoding : str, optional
        That of a text file without a byte-order mark, such as ``"cp1252"``; by default UTF-8.
    trust_rows : bool
        Whether all rows are right as they are, even those that do not seem to belong to the others.
    gaps, keep : sequence of str or int
        Suspicious columns in which a number such as 9999 marks missing values, and those to use as they are.
        ``"*"`` stands for all that are left. The page asks otherwise.
    **controls
        Values of the question's controls, such as ``momentum=True``. The page shows the call for its settings.

    Returns
    -------
    page
        Display it in a notebook. It has ``run``, ``stop``, ``export`` and ``compared``, as `Workbench` does, and
        ``vary``. While the book is built, it has one control, with stored runs on the default table.

    Examples
    --------
    >>> from dqlab import workbench
    >>> workbench.ask("wine", question="stragglers", bits=4)
    Workbench: nothing has run yet
    """
    values = QUESTIONS[_checks.choice(question, "question", tuple(QUESTIONS))].parse_values(controls)
    choice = choose_table(table, target, positive, drop, rows, split, sheet, skip, encoding)
    choice = add_decisions(choice, trust_rows, gaps, keep)
    if os.environ.get("DQLAB_BOOK") != "1":
        return QuestionsPage(choice, question, values, is_varied=QUESTIONS[question].varied not in controls)
    if choice != stored.TABLE or stored.find_answer(question, values) is None:
        raise ValueError(f"table: the built book has stored runs only on {stored.TABLE.source!r}, with the defaults")
    return explore_stored(question, values)


def resume(
    table: str | Path = "breast_cancer", target: str | int | None = None, **options: Any
) -> QuestionsPage | Control | Page:
    """Open the page of `ask` with the table and the settings that it had when this call was last used in this folder.

    The notebook of ``dqlab workbench`` begins with this call. The settings are saved in ``workbench-files``.

    Parameters
    ----------
    table, target, **options
        As for `ask`, except a DataFrame. They apply until you change something on the page.

    Returns
    -------
    page
        As for `ask`.

    Examples
    --------
    >>> from dqlab import workbench
    >>> workbench.resume("wine", question="sgd")
    Workbench: nothing has run yet
    """
    if not isinstance(table, (str, os.PathLike)):
        raise TypeError(f"table: expected a path or a data set's name, got a {type(table).__name__}; use ask")
    call = repr((os.fspath(table), target, sorted(options.items())))
    file = FOLDER / f"settings-{hashlib.sha256(call.encode()).hexdigest()[:12]}.json"
    saved = read_settings(file)
    if saved.choice is None:
        page = ask(table, target, **options)
    else:
        fields = saved.choice._asdict()
        del fields["categorical"]  # only a DataFrame has it
        page = ask(fields.pop("source"), question=saved.question, **fields)
    if isinstance(page, QuestionsPage):
        if saved.choice or saved.tables or saved.controls:
            page._restore(saved)
        page._remember(file, saved)
    return page


class Varied:
    """A curve, which displays itself. `sentence` is its answer, and `compared` has all trials."""

    def __init__(self, compared: Comparison, answer: Answer) -> None:
        self.compared = compared
        self.sentence = answer.sentence
        self._answer = answer

    def _repr_html_(self) -> str:
        return render_result(self._answer)

    def __repr__(self) -> str:
        return self.sentence


def vary(
    table: str | Path | pd.DataFrame = "breast_cancer",
    target: str | int | None = None,
    *,
    question: str = "bits",
    methods: Callable[[int], Mapping[str, EntryLike]] | None = None,
    positive: str | float | None = None,
    drop: Sequence[str | int] = (),
    rows: int = 3000,
    split: int = 0,
    sheet: str | int | None = None,
    skip: str | None = None,
    encoding: str | None = None,
    trust_rows: bool = False,
    gaps: Sequence[str | int] = (),
    keep: Sequence[str | int] = (),
    **controls: Value,
) -> Varied:
    """Compute the curve that the button *Vary* shows, with your own methods or quantizers as further lines.

    Parameters
    ----------
    question : {"bits", "sgd", "sparsity"}
    methods : function, optional
        Takes the dimension, and returns entries by name, as `dqlab.compare` takes them. Those named ``LINE @ VALUE``
        form a line, and any other is a point. Their step sizes are tuned like the others', and with several workers so
        is a momentum that they leave open. Only "bits" with one worker does not tune: there an entry that needs a step
        size gets that of the exact method. In "sparsity", an entry without a penalty becomes a line over all five.
    table, target, positive, drop, rows, split, sheet, skip, encoding, trust_rows, gaps, keep, **controls
        As for `ask`.

    Returns
    -------
    curve
        Display it in a notebook. Its ``sentence`` is the answer, and ``compared`` the `Comparison`.

    Warns
    -----
    UserWarning
        For whatever the curve displays as a warning, such as an entry that failed, or a longer step than the reference's.

    Examples
    --------
    >>> import dqlab as dq
    >>> def natural(dim):
    ...     return {"natural": ("psgd", dq.quantizers.Natural(dim))}
    >>> curve = dq.workbench.vary("wine", question="sgd", methods=natural)
    >>> "natural" in curve.sentence
    True
    """
    asked = QUESTIONS[_checks.choice(question, "question", tuple(name for name, one in QUESTIONS.items() if one.curve))]
    if asked.varied in controls:
        raise ValueError(f"{asked.varied}: the curve tries all its values; leave it out")
    if methods is not None and (not callable(methods) or isinstance(methods, tuple)):  # a quantizer is callable too
        raise TypeError(f"methods: expected a function of the dimension that returns entries, got {methods!r}")
    values = asked.free(asked.parse_values(controls))
    choice = choose_table(table, target, positive, drop, rows, split, sheet, skip, encoding)
    prepared = prepare_table(add_decisions(choice, trust_rows, gaps, keep))
    experiment = asked.design(prepared, values)
    own = {} if methods is None else methods(prepared.X.shape[1])
    if not isinstance(own, Mapping):
        raise TypeError(f"methods: expected it to return a dict of entries by name, got a {type(own).__name__}")
    own = own_lines.complete_entries(question, {str(name): entry for name, entry in own.items()}, prepared, values)
    experiment.methods.update(own)
    compared, answer = answer_experiment(question, experiment, prepared, values)
    warnings = [*prepared.warnings, *answer.warnings]
    if own_lines.is_untuned(question, values):
        warnings += own_lines.list_longer_steps(compared, own, own_lines.find_stepsize(prepared, values))
    for text in warnings:
        _checks.warn(text)
    return Varied(compared, answer._replace(warnings=warnings))


def choose_table(
    table: object,
    target: object,
    positive: object,
    drop: Sequence[str | int] | int,
    rows: int,
    split: int,
    sheet: object,
    skip: str | None = None,
    encoding: str | None = None,
) -> TableChoice:
    import pandas as pd

    if isinstance(table, pd.DataFrame):
        choice = write_frame(table)
    elif isinstance(table, (str, os.PathLike)):
        choice = TableChoice(os.fspath(table))
    else:
        raise TypeError(f"table: expected a path, a data set's name or a DataFrame, got a {type(table).__name__}")
    return choice._replace(
        target=None if target is None else name_column(target),
        positive=None if positive is None else str(positive),
        drop=name_all(drop),
        rows=_checks.integer(rows, "rows", 1),
        split=_checks.integer(split, "split", 0),
        sheet=None if sheet is None else str(sheet),
        skip=str(skip) if parse_ranges(skip) else None,
        encoding=encoding,
    )


def add_decisions(
    choice: TableChoice, trust_rows: object, gaps: Sequence[str | int] | int, keep: Sequence[str | int] | int
) -> TableChoice:
    if not isinstance(trust_rows, bool):
        raise TypeError(f"trust_rows: expected True or False, got {trust_rows!r}")
    return choice._replace(trust_rows=trust_rows, gaps=name_all(gaps), keep=name_all(keep))


def name_all(columns: Sequence[str | int] | int) -> tuple[str, ...]:
    return tuple(map(name_column, [columns] if isinstance(columns, (str, int)) else columns))


def explore_stored(name: str, start: Mapping[str, Value]) -> Control | Page:
    question = QUESTIONS[name].select(start)
    control = question.controls[question.varied]
    fixed = question.free(start)
    settings = {
        control.format_value(values[question.varied]) if question.varied in values else CURVE: values
        for values in stored.list_settings(question, start)
    }
    answers = {label: cast(Answer, stored.find_answer(name, values)) for label, values in settings.items()}
    return explore(
        lambda setting: render_answer(answers[setting]),
        lambda setting: answers[setting].sentence,
        labels={"setting": control.label},
        start={"setting": CURVE if question.curve else control.format_value(start[question.varied])},
        caption=f"{question.describe_values(fixed)}. {question.assumptions}",
        setting=list(answers),
    )
