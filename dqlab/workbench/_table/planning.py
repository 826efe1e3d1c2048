"""The steps from a user's choice to a prepared table."""

from __future__ import annotations

import functools
from collections.abc import Sequence
from pathlib import Path

import numpy as np

from ...comparison import preprocessing
from ...data import registry
from ...data.arrays import Arrays
from ...data.formats import Options
from ...data.survey.columns import (
    Column,
    Key,
    Numbers,
    Texts,
    build_texts,
    convert_to_texts,
    count_rows,
    format_number,
    interpret,
)
from ...data.survey.filling import mark_labelled, remove_codes
from ...data.survey.sources import Source, Survey, find_indices, open_preview
from ...tables.errors import ReadError
from ...tables.text import Text
from . import features, reading, suspects
from .choice import (
    ALL,
    MIN_ROWS,
    ColumnReport,
    Plan,
    Suspect,
    Table,
    TableChoice,
    UnusableTable,
    check_numbers,
    name_columns,
    quote,
    quote_all,
)
from .suspects import Decisions
from .target import Task, plan_target

MANY_WARNINGS = 10
WIDEST = 2 * 10**6  # features; every method keeps dense vectors of this length
SMALL_CLASS = 10  # training rows; a smaller class has at most three test rows
SCALING = {"holdout": 0.25, "standardise": True, "scale_rows": True, "intercept": True, "sparse": True}
CHOSEN = "as you chose"
ROW_ID = "a row id"
ROW_INDEX = "like a row index"


def prepare_table(choice: TableChoice) -> Table:
    """Prepare a table, or raise `UnusableTable`."""
    check_numbers(choice)
    plan = Plan(Path(choice.source).name, {}, [], [], {}, [], {})
    with reading.explain_errors(choice.source):
        task = _plan_dataset(plan, choice) if choice.source in registry.entries() else _plan_file(plan, choice)
        _require_decisions(plan, task)
        count = len(task.is_positive)
        if count > choice.rows:
            plan.keys["rows"] = choice.rows
            plan.notes.append(f"Took {choice.rows:,} of the {count:,} rows at random.")
        plan.keys.update(SCALING)
        train, test = preprocessing.load_rows(dict(plan.keys), seed=choice.split)
    if np.unique(train.y).size < 2:
        reason = "the training rows have only one class; choose a larger class, or more rows"
        raise UnusableTable("positive", reason, task.classes)
    if len(plan.warnings) > MANY_WARNINGS:
        plan.warnings[MANY_WARNINGS:] = [f"There are {len(plan.warnings) - MANY_WARNINGS:,} more such warnings."]
    smaller_class = int(min((train.y > 0).sum(), (train.y < 0).sum()))
    if smaller_class < SMALL_CLASS:
        plan.warnings.append(f"One class has only {smaller_class} of the training rows, so accuracy says little.")
    plan.notes.append("Held out a quarter of the rows for testing, scaled the features, and added an intercept.")
    return Table(
        name=plan.name,
        keys=plan.keys,
        X=train.X,
        y=train.y,
        test_rows=0 if test is None else len(test.y),
        classes=task.classes,
        positive=task.positive,
        split=choice.split,
        notes=tuple(plan.notes),
        warnings=tuple(plan.warnings),
        columns=tuple(report._replace(name=report.name or "labels") for report in plan.columns.values()),
        excerpt=task.excerpt,
        suspects=tuple(plan.suspects),
        anonymous_notes=plan.anonymous_notes,
    )


def _plan_dataset(plan: Plan, choice: TableChoice) -> Task:
    if choice.sheet:
        raise UnusableTable("sheet", f"{plan.name} is no workbook")
    for field in ("skip", "encoding", "trust_rows", "gaps"):
        if getattr(choice, field):
            raise UnusableTable(field, f"applies to files, not to {plan.name}; leave it out")
    survey, origin = reading.survey_dataset(choice.source)
    plan.keys["data"] = choice.source
    plan.notes.append(f"Source: {origin}.")
    return _plan_matrix(plan, choice, survey)


def _plan_file(plan: Plan, choice: TableChoice) -> Task:
    if preview := open_preview(reading.locate_file(choice.source), reading.choose_options(choice)):
        with reading.attach_rows(preview, choice, Source.survey):
            keys = preview.list_keys(choice.target)  # a mistyped name is refused before the long read
            _find_target(plan, choice, preview, keys)
        for typed in choice.drop:
            reading.find_column(typed, keys, "drop")
    source, choice = reading.open_file(choice)
    plan.keys["file"] = str(reading.locate_file(choice.source))
    given = zip(Options._fields, reading.choose_options(choice), Options(), strict=True)
    plan.keys.update({name: value for name, value, default in given if value != default})
    plan.keys["missing"] = "fill"
    if not isinstance(source.content, Arrays):
        with reading.attach_rows(source, choice, functools.partial(_try_rows, choice)):
            return _plan_table(plan, choice, source)
    survey = source.survey()
    plan.notes.extend(f"Read the file {guess}." for guess in survey.notes if guess not in source.content.hints)
    if source.content.all_labels is None:
        return _plan_matrix(plan, choice, survey)
    classes = tuple(map(format_number, source.content.all_labels))
    if choice.positive is None or choice.positive not in classes:
        raise UnusableTable("positive", f"{choice.positive!r} is not one of the labels {quote_all(classes)}", classes)
    plan.notes.append(f"A row may have several of the labels {quote_all(classes)}.")
    has_label = source.content.y == float(choice.positive)
    labels = build_texts("", ["any other", choice.positive], has_label.astype(int))
    return _plan_matrix(plan, choice, survey._replace(labels=labels))._replace(classes=classes)


def _plan_matrix(plan: Plan, choice: TableChoice, survey: Survey) -> Task:
    """Plan for a data set or a file that has its own labels. All its columns are features, unless the user says no."""
    if survey.labels is None:
        raise UnusableTable("source", f"{plan.name} has no labels to predict")
    if choice.target:
        raise UnusableTable("target", f"{plan.name} has its own labels, so no column can be chosen")
    keys: Sequence[Key] = [column.key for column in survey.columns]
    if survey.sparse is not None:
        if (width := survey.sparse.shape[1]) > WIDEST:
            reason = f"expected at most {WIDEST:,} features, and the largest index in {plan.name} gives {width:,}"
            raise UnusableTable("source", f"{reason}; number the features that occur consecutively")
        keys = survey.names or range(width)
    excluded = _find_excluded(plan, choice, keys)
    if len(excluded) == len(keys):
        raise UnusableTable("drop", "no feature is left")
    _require_rows(plan, survey.labels)
    task = plan_target(plan, survey.labels, choice.positive)
    decisions = _find_decisions(choice, keys, excluded)
    columns = [column.take(task.has_target) for column in survey.columns]
    reasons = dict.fromkeys(excluded, CHOSEN)
    if "file" in plan.keys and columns:
        columns = _plan_features(plan, columns, task, reasons, decisions, defects={})
    else:  # the named data sets have no codes or ids
        plan.columns.update({one.key: features.report_column(one, reasons.get(one.key)) for one in columns})
        features.set_list(plan, "drop", excluded)
    if survey.sparse is not None:
        entries = survey.sparse.data[np.isfinite(survey.sparse.data)]
        span = f"{entries.min(initial=0):g} to {entries.max(initial=0):g}"
        gaps = survey.sparse.nnz - len(entries)
        plan.columns[0] = ColumnReport(f"{len(keys):,} columns", "sparse numbers, with 0 in gaps", gaps, span)
    elif "file" in plan.keys:
        features.note_conversions(plan, columns, survey.labels)
    return task


def _try_rows(choice: TableChoice, source: Source) -> None:
    """Raise `ReadError` unless the rows of this version of the file can be used."""
    try:
        _plan_rows(Plan(source.name, {}, [], [], {}, [], {}), choice, source)
    except UnusableTable as error:
        raise ReadError(error.reason, error.field) from None


def _plan_rows(plan: Plan, choice: TableChoice, source: Source) -> tuple[Column, list[Column], Decisions]:
    """The target and the other columns, without the last rows that are no data. Any other stray row is refused."""
    keys = source.list_keys(choice.target)
    if len(keys) < 2 and isinstance(source.content, Text) and len(source.content.sheets) > 1:
        raise UnusableTable("sheet", f"{quote(source.content.sheet)} has no table of several columns; choose another")
    if len(keys) < 2 or str(keys[0]).startswith(("{", "[{")):  # as in JSON
        raise UnusableTable("source", f"{plan.name} is not a table of several columns; save it as CSV")
    target_key = _find_target(plan, choice, source, keys)
    survey = source.survey(choice.target)
    plan.notes.extend(f"Read the file {guess}." for guess in survey.notes)
    plan.keys["target"] = target_key
    decisions = _find_decisions(choice, keys, _find_excluded(plan, choice, keys))
    if target_key in decisions["drop"]:
        raise UnusableTable("drop", f"column {quote(target_key)} is the target, so it cannot be left out")
    _require_rows(plan, survey.columns[0])
    columns = list(survey.columns)
    index = keys.index(target_key)
    if ending := survey.find_ending(mark_labelled(interpret(columns[index], is_target=True))):
        count = len(ending.rows)
        plan.keys["drop_last"] = count
        plan.notes.append(f"Left out the last {f'{count} rows' if count > 1 else 'row'}: {ending.reason}.")
        columns = [column.take(slice(-count)) for column in columns]
    is_declared = isinstance(source.content, Text) and index in source.content.categorical
    target = columns.pop(index)
    target = convert_to_texts(target) if is_declared else interpret(target, is_target=True)
    if suspect := suspects.review_target(target, choice.positive, decisions):
        target = _follow_decision(plan, target, suspect)
    survey.check_rows(plan.name, mark_labelled(target, [choice.positive] if choice.positive else []))
    return target, columns, decisions


def _plan_table(plan: Plan, choice: TableChoice, source: Source) -> Task:
    target, columns, decisions = _plan_rows(plan, choice, source)
    keys = source.list_keys(choice.target)
    survey = source.survey(choice.target)
    declared = source.content.categorical if isinstance(source.content, Text) else ()
    categorical = {keys[j] for j in declared if j < len(keys)}

    def convert(column: Column) -> Column:
        return convert_to_texts(column) if column.key in categorical else interpret(column)

    task = plan_target(plan, target, choice.positive)
    task = task._replace(excerpt=source.build_excerpt(choice.target, task.has_target))
    reasons = dict.fromkeys(decisions["drop"], CHOSEN)
    indices = [keys[j] for j in find_indices(survey.names or ())]
    reasons = {key: ROW_INDEX for key in indices if key not in decisions["keep"]} | reasons
    rows = slice(None) if task.has_target.all() else task.has_target
    converted = [convert(column.take(rows)) for column in columns]
    defects = {column.key: features.find_defect(column) for column in converted}
    used = _plan_features(plan, converted, task, reasons, decisions, defects)
    mixed = [] if task.has_target.all() else [one.key for one in columns if isinstance(convert(one), Texts)]
    mixed += indices  # if one is used, the file has to say so
    features.plan_conversions(plan, used, target, mixed)
    for key, name in zip(keys, survey.names or (), strict=False):
        if name and key != name:  # several columns have this name
            plan.columns[key] = plan.columns[key]._replace(name=f"{key} ({name})")
    return task


def _find_target(plan: Plan, choice: TableChoice, source: Source, keys: Sequence[Key]) -> Key:
    origin = ""
    if isinstance(source.content, Text) and len(source.content.sheets) > 1:
        origin = f"; these are {source.content.notes[0]}"  # which names the sheet
    if not choice.target:
        reason = f"choose the column to predict; {plan.name} has the columns {quote_all(keys, 40)}{origin}"
        raise UnusableTable("target", reason)
    try:
        return reading.find_column(choice.target, keys, "target")
    except UnusableTable as error:
        same = [j for j, name in enumerate(source.survey(choice.target).names or ()) if name == choice.target]
        if same:
            reason = f"{name_columns(same)} all have the name {quote(choice.target)}; choose one by its number"
            raise UnusableTable("target", reason) from None
        raise UnusableTable("target", error.reason + origin) from None


def _plan_features(
    plan: Plan,
    columns: list[Column],
    task: Task,
    reasons: dict[Key, str],
    decisions: Decisions,
    defects: dict[Key, str | None],
) -> list[Column]:
    """Leave out the columns that have a reason, and those that cannot be features; return the others."""
    left_out: dict[str, list[Key]] = {}
    used = []
    for column in columns:
        reason = reasons.get(column.key) or defects.get(column.key)
        may_be_used = reason in (None, CHOSEN) and not defects.get(column.key)
        if may_be_used and (suspect := suspects.review_feature(column, task.is_positive, decisions)):
            column = _follow_decision(plan, column, suspect)
            reason = reason or (ROW_ID if suspect.decision == "drop" else None)
        plan.columns[column.key] = features.report_column(column, reason)
        if reason:
            left_out.setdefault(reason, []).append(column.key)
        else:
            used.append(column)
    chosen = left_out.pop(CHOSEN, [])
    if not used:
        causes = [f"{name_columns(keys)}: {defect}" for defect, keys in left_out.items()]
        raise UnusableTable("drop" if chosen else "source", "; ".join(["no feature is left", *causes]))
    for defect, keys in left_out.items():
        plan.note_left_out(keys, f": {defect}")
    features.set_list(plan, "drop", chosen + [key for keys in left_out.values() for key in keys])
    return used


def _follow_decision(plan: Plan, column: Column, suspect: Suspect) -> Column:
    plan.suspects.append(suspect)
    if suspect.decision == "keep":
        plan.notes.append(f"Used column {quote(column.key)} {CHOSEN}, although it {suspect.finding}.")
    if not suspect.decision and not suspect.stops_run:
        plan.warnings.append(f"Column {quote(column.key)} {suspect.finding}. It was used as it is.")
    if suspect.decision != "gaps" or not isinstance(column, Numbers):
        return column
    pairs = plan.keys.setdefault("gaps", [])
    assert isinstance(pairs, list)
    pairs += [[column.key, code] for code in suspect.codes]
    plan.notes.append(
        f"Treated {' and '.join(map(format_number, suspect.codes))} in column {quote(column.key)} as a gap."
    )
    return remove_codes(column, suspect.codes)


def _require_decisions(plan: Plan, task: Task) -> None:
    if undecided := [suspect.column for suspect in plan.suspects if suspect.stops_run and not suspect.decision]:
        error = UnusableTable("keep", f"choose what to do with {name_columns(undecided)}", task.classes)
        error.suspects = plan.suspects
        error.excerpt = task.excerpt
        raise error


def _find_decisions(choice: TableChoice, keys: Sequence[Key], excluded: Sequence[Key]) -> Decisions:
    def find(typed: Sequence[str], field: str) -> set[Key]:
        return {ALL if name == ALL else reading.find_column(name, keys, field) for name in typed}

    return {"drop": dict.fromkeys(excluded), "gaps": find(choice.gaps, "gaps"), "keep": find(choice.keep, "keep")}


def _find_excluded(plan: Plan, choice: TableChoice, keys: Sequence[Key]) -> list[Key]:
    excluded = list(dict.fromkeys(reading.find_column(typed, keys, "drop") for typed in choice.drop))
    if excluded:
        plan.note_left_out(excluded, f", {CHOSEN}")
    return excluded


def _require_rows(plan: Plan, column: Column) -> None:
    count = count_rows(column)
    if count < MIN_ROWS:
        raise UnusableTable("source", f"at least {MIN_ROWS} rows are needed, and {plan.name} has {count}")
