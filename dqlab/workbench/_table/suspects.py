"""Find columns that are probably no measurements: a row id, a code for missing values, a copy of the target.

Where the workbench is sure, it acts, and the user can undo that. Otherwise the user decides before anything runs.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping

import numpy as np

from ...data.survey.columns import FEW_NUMBERS, Column, Key, Numbers, convert_to_texts, format_number
from ...data.survey.filling import remove_codes
from .choice import ALL, ROWS_PER_CATEGORY, Suspect

GLANCE = 2000  # rows that rule out most suspicions, before all rows are examined
REPEATED = 0.01  # the fraction of the rows from which an extreme value is no outlier of a skewed column
MOST = 0.9  # of the rows
TINY_CLASS = 5  # rows; a column separates a smaller class by chance
_ID_NAME = re.compile(r"(?i:(.*[ _.-])?id)|.*[a-z]I[dD]")
_COUNTER_NAME = re.compile(r"(index|idx|n[or]\.?|#|row|rownames|row[ _.]?(no|number)|obs)", re.IGNORECASE)
_NINES = re.compile(r"-9|-?9+[789](\.9+)?")  # -9, -99, 998, 999.9
_ONLY_NINES = re.compile(r"-9+(\.9+)?")

Decisions = Mapping[str, Collection[Key]]  # the columns that the user has listed in "drop", "gaps" and "keep"


def review_target(target: Column, positive: str | None, decisions: Decisions) -> Suspect | None:
    codes, is_sure = find_codes(target)
    if not codes or positive in [format_number(code) for code in codes]:
        return None
    suspect = Suspect(str(target.key), _describe_codes(target, codes), ("gaps", "keep"), codes)
    suspect = suspect._replace(stops_run=not _is_single(target, codes))
    return _decide(suspect, target.key, decisions, "gaps" if is_sure else "")


def review_feature(column: Column, is_positive: np.ndarray, decisions: Decisions) -> Suspect | None:
    if isinstance(column, Numbers) and (kind := classify_id(column)):
        suspect = Suspect(str(column.key), "looks like a row id", ("drop", "keep"))
        return _decide(suspect, column.key, decisions, "drop" if kind == "sure" else "")
    codes, is_sure = find_codes(column)
    findings = [_describe_codes(column, codes)] if codes else []
    measured = remove_codes(column, codes) if isinstance(column, Numbers) and codes else column
    stops_run = not _is_single(column, codes)
    if gives_class_away(measured, is_positive):
        stops_run = True
        findings.append("alone determines the class")
        is_sure = False
    if not findings:
        return None
    options = ("gaps", "drop", "keep") if codes else ("drop", "keep")
    suspect = Suspect(str(column.key), ", and ".join(findings), options, codes, stops_run=stops_run)
    return _decide(suspect, column.key, decisions, "gaps" if is_sure else "")


def _decide(suspect: Suspect, key: Key, decisions: Decisions, default: str) -> Suspect:
    chosen: list[str] = [
        option for option in ("drop", "gaps", "keep") if option in suspect.options and key in decisions[option]
    ]
    if default and not chosen:
        return suspect._replace(decision=default)
    chosen += [option for option in suspect.options if ALL in decisions[option]]
    return suspect._replace(decision=next(iter(chosen), ""))


def _describe_codes(column: Column, codes: tuple[float, ...]) -> str:
    assert isinstance(column, Numbers)
    count = int(np.isin(column.values, codes).sum())
    listed = " or ".join(map(format_number, codes))
    return (
        f"has {listed} in {count:,} row{'s' * (count > 1)}, so far from its other values that it may be a code for gaps"
    )


def _is_single(column: Column, codes: tuple[float, ...]) -> bool:
    """One such cell may as well be a true outlier, and those stop no run."""
    return isinstance(column, Numbers) and np.isin(column.values, codes).sum() == 1


def find_codes(column: Column) -> tuple[tuple[float, ...], bool]:
    """The numbers that may mark missing values, and whether they surely do: negative nines among nonnegative numbers."""
    if not isinstance(column, Numbers):
        return (), False
    values = column.values[np.isfinite(column.values)]
    if not values.size:
        return (), False
    nines: list[float] = []
    if _ONLY_NINES.fullmatch(format_number(values.min())):
        negative = np.unique(values[values < 0]).tolist()
        others = values[values >= 0]
        if (
            others.size
            and others.min() < others.max()
            and all(_ONLY_NINES.fullmatch(format_number(one)) for one in negative)
        ):
            nines = negative
            values = others
    extremes = [extreme for extreme in dict.fromkeys([values.min(), values.max()]) if is_code(extreme, values)]
    codes = [code for extreme in extremes for code in np.unique(values[~_mark_others(extreme, values)]).tolist()]
    return tuple(sorted([*nines, *codes])), not codes


def _mark_others(extreme: float, values: np.ndarray) -> np.ndarray:
    """Mark the values that are no codes if this one is: 997 and 998 often accompany 999."""
    is_other: np.ndarray = np.abs(values - extreme) > (2 if _NINES.fullmatch(format_number(extreme)) else 0)
    return is_other


def is_code(extreme: float, values: np.ndarray) -> bool:
    """Whether the least or greatest value stands apart as codes do, and not as the tail of a skewed column."""
    has_nines = bool(_NINES.fullmatch(format_number(extreme)))
    is_repeated = np.count_nonzero(values == extreme) >= max(3, REPEATED * values.size)
    if extreme == 0 or not (has_nines or is_repeated):
        return False
    others = values[_mark_others(extreme, values)]
    if not others.size or others.min() == others.max():
        return False
    if not has_nines and np.unique(others[: 10 * GLANCE]).size <= FEW_NUMBERS:  # 1, 2 or 4 doors
        return False
    distance = np.abs(others - extreme).min()
    is_only_negative = extreme <= -9 and others.min() >= 0
    return bool(distance > np.ptp(others) or is_only_negative)


def classify_id(column: Numbers) -> str:
    """Whether a column numbers the rows: "sure" if its name says so too, "likely", or ""."""
    first = column.values[:GLANCE]
    values = column.values[np.isfinite(column.values)]
    if not values.size or np.any(first[np.isfinite(first)] % 1):
        return ""
    is_named_id = bool(_ID_NAME.fullmatch(str(column.key)))
    is_range = np.ptp(values) == len(values) - 1
    if not is_named_id and not is_range:
        return ""
    distinct = len(np.unique(values))
    if distinct < len(values):
        return "likely" if is_named_id and distinct > MOST * len(values) else ""
    if is_named_id or _COUNTER_NAME.fullmatch(str(column.key)):
        return "sure"
    return "likely" if values.min() in (0, 1) else ""  # any other range may be years, or a measurement


def gives_class_away(column: Column, is_positive: np.ndarray) -> bool:
    if min(is_positive.sum(), (~is_positive).sum()) < TINY_CLASS:
        return False
    some = np.concatenate([np.flatnonzero(is_positive)[:GLANCE], np.flatnonzero(~is_positive)[:GLANCE]])
    return determines_class(column.take(some), is_positive[some]) and determines_class(column, is_positive)


def determines_class(column: Column, is_positive: np.ndarray) -> bool:
    """Whether a threshold separates the classes, or each of a few values has only one class."""
    if isinstance(column, Numbers):
        is_present = np.isfinite(column.values)
        positive = column.values[is_present & is_positive]
        negative = column.values[is_present & ~is_positive]
        if not positive.size or not negative.size:  # the gaps may still give the class away
            return bool(np.all(is_present == is_positive) or np.all(is_present != is_positive))
        is_separated = positive.min() > negative.max() or positive.max() < negative.min()
        if is_separated and min(is_present[is_positive].mean(), is_present[~is_positive].mean()) > MOST:
            return True
        column = convert_to_texts(column)
    sizes = column.count_codes()
    positives = np.bincount(column.codes[is_positive], minlength=len(sizes))
    has_few_values = np.count_nonzero(sizes) <= min(10 * FEW_NUMBERS, len(is_positive) / ROWS_PER_CATEGORY)
    return bool(has_few_values and np.all((positives == 0) | (positives == sizes)))
