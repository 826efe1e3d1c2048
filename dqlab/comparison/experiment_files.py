"""Experiment files: the arguments of `dqlab.compare` in TOML, for people who do not write Python."""

from __future__ import annotations

import re
import tomllib
from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np

from .. import comparison
from .._support import _checks
from .._support._guesses.spellings import list_spellings
from .._support._guesses.words import suggest_word
from ..figures.confidence_bands import COSTS
from ..lab import TrialStream
from ..lab.findings import collect_findings
from ..tables.encodings import decode
from ..tables.errors import spell_options
from ._race import model_metrics
from ._race.lineup import build_lineup
from ._race.trials import run_one_step
from ._race.user_metric import name_metrics
from ._scores import metrics, units
from ._scores.costs import check_stay
from .entries import specs as recipes
from .entries.arguments import BuiltProblem
from .entries.toml_hints import hint, use_slashes
from .keys import words
from .timed.timings import build_links
from .variants import TUNE

LARGEST = 10**6  # bytes
TABLES = ("problem", "methods", "options", "links")
REQUIRED = {"budget": "budget = 100000, above the first [table]", "problem": "[problem]", "methods": "[methods.dq_gd]"}
INCLUDE = "include"
QUESTION = "question"  # of the workbench; it changes only what `dqlab run` prints and draws
DEFAULTS = {
    "unit": "bits", "metric": None, "accuracy": 1e-3, "stepsizes": None, "extend": False, "trials": 10, "seed": 0,
    "downlink_weight": None, "stay": None, "mixed_penalties": False, "tune_by_arrival": False,
}  # fmt: skip
SETTINGS = ("budget", *DEFAULTS)
FRACTIONAL = ("seconds", "epochs")  # units in which a budget with decimals is usual
# Quotes and blanks as word processors change them.
TYPED = str.maketrans({"“": '"', "”": '"', "„": '"', "‘": "'", "’": "'", "\u00a0": " ", "\u202f": " "})
# What TOML makes of a backslash before these letters, as in "data\new.csv".
ESCAPES = str.maketrans({"\b": r"\b", "\t": r"\t", "\n": r"\n", "\f": r"\f", "\r": r"\r"})


class FileError(ValueError):
    """An error in an experiment file: the line, what was given, and what is expected."""


class Experiment(NamedTuple):
    """The content of an experiment file.

    Attributes
    ----------
    problem, methods : dict
        As `dqlab.compare` takes them.
    settings : dict
        Its other arguments.
    """

    problem: dict[str, Any]
    methods: dict[str, Any]
    settings: dict[str, Any]

    def run(self, built: BuiltProblem | None = None, **how: Any) -> comparison.Comparison:
        """Compare the methods, on the problem if it is `built` already; `how` is what `dqlab.lab.sweep` takes."""
        # Unlike a call of `compare`, a file keeps its grids unless it says otherwise.
        settings = {"extend": DEFAULTS["extend"], **self.settings}
        problem: Any = built or self.problem
        return comparison.compare(self.methods, problem, **settings, **how)


class ExperimentFile(NamedTuple):
    """All that reading a file has found out."""

    experiment: Experiment
    built: BuiltProblem
    question: str  # "" if it names none
    sources: list[Path]  # the file, and the one that it includes


def read(path: Path | str, rehearsal: bool = True) -> Experiment:
    """An experiment from a file, with every entry checked: each method has made one step.

    Parameters
    ----------
    path : path-like
        A TOML file. Files that it names are looked for beside it.
    rehearsal : bool
        False skips that step, and the compilation that it takes.

    Raises
    ------
    FileError
        Which names the line and the key, what was given and what is expected.
    OSError
        If there is no such file.

    Examples
    --------
    >>> import pathlib, tempfile
    >>> path = pathlib.Path(tempfile.mkdtemp(), "race.toml")
    >>> text = "budget = 900\\n[problem]\\nkind = 'random_spectrum'\\nkappa = 5\\nn = 4\\n[methods.gd]\\nstepsise = 1"
    >>> _ = path.write_text(text)
    >>> read(path)
    Traceback (most recent call last):
    dqlab.comparison.experiment_files.FileError: race.toml, line 7: methods.gd.stepsise: gd has no such option; did you mean \
'stepsize'? It takes x0, stepsize, record, link
    """
    return open_file(Path(path), rehearsal).experiment


def open_file(path: Path, rehearsal: bool = True) -> ExperimentFile:
    """See `read`."""
    sources = [path]
    texts = {path.name: read_text(path)}
    content = read_tables(texts[path.name], path.name)
    question = str(content.get(QUESTION, "")).lower()
    try:
        if INCLUDE in content:
            other = find_included(path, content.pop(INCLUDE))
            sources.append(other)
            texts[other.name] = read_text(other)
            content = merge_files(read_tables(texts[other.name], other.name), content)
        return ExperimentFile(*checked(content, path.parent, rehearsal), question, sources)
    except recipes.Unclear as error:
        raise locate_error(error, texts, content) from error


def find_included(path: Path, name: Any) -> Path:
    if not isinstance(name, str) or not (other := path.parent / Path(name).expanduser()).is_file():
        raise recipes.Unclear([INCLUDE], f"expected the name of a file beside this one, got {name!r}")
    return other


def merge_files(included: dict[str, Any], own: dict[str, Any]) -> dict[str, Any]:
    """The keys of both files; the including file wins, within tables key by key, and its problem replaces the other."""
    if INCLUDE in included:
        raise recipes.Unclear([INCLUDE], "an included file cannot include another")
    shared = [name for name in TABLES[1:] if name in included and name in own]
    merged = included | own
    for name in shared:
        inherited = recipes.table(included[name], [name])
        added = recipes.table(own[name], [name])
        if name == "options":  # unlike the names of methods and links, their spelling does not matter
            replaced = set(map(recipes.plain, added))
            inherited = {key: value for key, value in inherited.items() if recipes.plain(key) not in replaced}
        merged[name] = {**inherited, **added}
    return merged


def read_text(path: Path) -> str:
    """The text of a file, with Unix line ends."""
    if path.stat().st_size > LARGEST:
        raise FileError(f"{path.name}: expected an experiment in TOML, got a file of {path.stat().st_size:,} bytes")
    try:
        with spell_options(None):
            text = decode(path.read_bytes(), path.name).text
    except ValueError as error:
        raise FileError(str(error)) from None
    return re.sub(r"\r\n?", "\n", text)


def parsed(text: str, name: str) -> dict[str, Any]:
    """The tables of a TOML text, even if a word processor has changed its quotes."""
    try:
        return tomllib.loads(text)
    except tomllib.TOMLDecodeError as error:
        try:
            return tomllib.loads(text.translate(TYPED))
        except tomllib.TOMLDecodeError:
            pass
        reason, _, at = str(error).partition(" (at line ")
        number = int(at.split(",")[0]) if at[:1].isdigit() else text.count("\n") + 1
        line = (text.split("\n") + [""])[number - 1].strip()
        explanation = hint(line.translate(TYPED)) or f"{reason}, in: {line}"
        raise FileError(f"{name}, line {number}: {explanation}") from None


def read_tables(text: str, name: str) -> dict[str, Any]:
    """The tables of one file, after the checks for valid TOML that means something else than it seems to."""
    content = parsed(text, name)
    try:
        check_spelling(content, ())
        content = rename_keys(content)
    except recipes.Unclear as error:
        raise locate_error(error, {name: text}, content) from error
    check_budget(text, name, str(content.get("unit")).lower())
    return content


def check_budget(text: str, name: str, unit: str) -> None:
    """Refuse a budget such as 100.000, whose point may separate thousands."""
    found = re.search(r"(?im)^[ \t]*[\"']?budget[\"']?\s*=\s*\+?([1-9]\d{0,2}\.\d{3})[ \t]*(#|$)", text)
    if found is None:
        return
    written = found[1]
    if unit in FRACTIONAL and not written.endswith(".000"):  # such as 1.500 seconds
        return
    shortest = f"{float(written):g}"
    decimal = f"{written}0" if shortest == written else shortest
    raise FileError(
        f"{name}, line {find_line(text, ('budget',))[1]}: budget: {written} has two readings; write "
        f"{written.replace('.', '')} if the point separates thousands, and otherwise {decimal}"
    )


def check_spelling(table: Mapping[str, object], place: tuple[str, ...]) -> None:
    """Refuse a key that is given in two spellings, and a Windows path whose backslashes were read as escapes."""
    holds_labels = len(place) == 1 and recipes.plain(place[0]) in ("methods", "links")
    spellings: dict[str, str] = {}
    for key, value in table.items():
        first = spellings.setdefault(recipes.plain(key), key)
        if first != key and not holds_labels:
            raise recipes.Unclear((*place, key), f"is given twice, also as {first!r}; keep only one of them")
        is_path = recipes.plain(key) in ("file", INCLUDE) and not holds_labels
        if is_path and isinstance(value, str) and (typed := value.translate(ESCAPES)) != value:
            reason = f'in double quotes a backslash begins an escape; write: {key} = "{use_slashes(typed)}"'
            raise recipes.Unclear((*place, key), reason)
        for inner in value if isinstance(value, list) else [value]:
            if isinstance(inner, Mapping):
                check_spelling(inner, (*place, key))


def checked(content: Mapping[str, Any], folder: Path, rehearsal: bool = True) -> tuple[Experiment, BuiltProblem]:
    """The experiment that the tables describe, and its problem."""
    for name, written in REQUIRED.items():
        if name not in content:
            raise recipes.Unclear([name], f"is missing; write {written}")
    problem = dict(words(recipes.table(content["problem"], ["problem"])))
    if isinstance(problem.get("file"), str):
        problem["file"] = str((folder / Path(problem["file"]).expanduser()).resolve())
    methods = dict(recipes.table(content["methods"], ["methods"]))
    settings = {"budget": content["budget"]}
    settings |= {name: content[name] for name, default in DEFAULTS.items() if content.get(name, default) != default}
    settings = {name: setting(name, value) for name, value in settings.items()}
    settings |= {name: dict(recipes.table(content[name], [name])) for name in TABLES[2:] if name in content}
    unit = settings.get("unit", "bits")
    weight = recipes.told(lambda: units.check_weight(settings.get("downlink_weight"), unit), (), settings)
    if "links" in settings:
        build_links(settings["links"], unit)
    built = recipes.build_problem(problem, seed=settings.get("seed", 0))
    held = built.source
    test = built.rows.test if built.rows else None
    example = held(TrialStream(settings.get("seed", 0), 0)) if callable(held) else held
    grid = np.array(settings["stepsizes"]) if settings.get("stepsizes") else None
    lineup = build_lineup(methods, settings.get("options"), grid, lambda: example, expand=True)
    wanted = name_metrics(settings.get("metric"))
    of_model = recipes.told(lambda: model_metrics.build_functions(wanted, test, lambda: example), (), settings)
    for metric in wanted:
        if metric not in of_model:
            mixed = settings.get("mixed_penalties", False)
            recipes.told(partial(metrics.choose_metric, metric, lineup.entries, example, mixed), (), content)
    for label, entry in lineup.list_runnable().items() if rehearsal else ():
        rehearse(lineup.listed[label].name, entry, example, settings["budget"], unit, weight)
    return Experiment(problem, methods, settings), built


def rename_keys(content: Mapping[str, Any]) -> dict[str, Any]:
    """The top-level keys in their canonical spelling; an unknown key is an error."""
    known = {recipes.plain(name): name for name in (*SETTINGS, *TABLES, INCLUDE, QUESTION)}
    found: dict[str, Any] = {}
    for key, value in content.items():
        name = known.get(recipes.plain(key))
        if name is None:
            close = suggest_word(key, list(known.values())) or "."
            raise recipes.Unclear([key], f"no such key{close} Known are {', '.join(known.values())}")
        found[name] = value
    return found


def setting(name: str, value: Any) -> Any:
    """The value of a setting, checked."""
    try:
        if name == "unit":
            return _checks.choice(re.sub(r"[_-]", " ", str(value).lower()), name, tuple(COSTS))
        if name == "downlink_weight":
            return _checks.positive(value, name, zero=True)
        if name == "stay":
            return check_stay(value)
        if name == "metric":
            return _read_metrics(value)
        if name in ("extend", "mixed_penalties", "tune_by_arrival"):
            if not isinstance(value, bool):
                raise TypeError(f"expected true or false, got {value!r}")
            return value
        if name in ("trials", "seed"):
            return _checks.integer(value, name, int(name == "trials"))
        if name == "stepsizes":
            return [_checks.positive(one, name) for one in (value if isinstance(value, list) else [value])] or None
        return _checks.positive(value, name)
    except (TypeError, ValueError) as error:
        raise recipes.Unclear([name], vars(error).get("reason", str(error))) from None


def _read_metrics(value: object) -> str | list[str]:
    """One name or a list of names, in their standard spelling."""
    given = value if isinstance(value, list) else [value]
    names = [re.sub(r"[ -]", "_", str(one).lower()) for one in given]
    if len(set(names)) < len(names):
        raise ValueError(f"expected every metric once, got {value!r}")
    name_metrics(names)  # refuses unknown names
    return names if isinstance(value, list) else names[0]


def rehearse(
    name: str, entry: comparison.Entry, problem: Any, budget: float, unit: str, weight: float | None = None
) -> None:
    """Make one step, to find out whether the method accepts its options, and whether the budget pays for a step."""
    place = ("methods", name)
    keys = dict(entry.options) | dict.fromkeys(("quantizer", *getattr(entry.method, "_fields", ())))
    with collect_findings():  # the trials report them
        run = recipes.told(lambda: run_one_step(entry, problem), place, keys)
    cost = units.read_costs(run, unit, problem, weight)[-1]
    if unit != "seconds" and cost > budget:
        verb = "sends" if "bits" in unit else "takes"
        raise recipes.Unclear(place, f"one step {verb} {cost:.12g} {unit}, more than the budget of {budget:g}")
    is_timeless = cost == 0 and "link" not in keys  # with a link, a first step may be free because it is silent
    if unit == "seconds" and (is_timeless or cost > budget):
        raise recipes.Unclear(
            place,
            f"one step takes {run.seconds[-1]:g} seconds, and the budget is {budget:g}; "
            "how long bits take says its link, such as link = { up = 1e6 }",
        )


def locate_error(error: recipes.Unclear, texts: Mapping[str, str], content: Mapping[str, object]) -> FileError:
    """The error with its file and line. An entry's value may come from its ``tune``, or from the shared options."""
    place = normalise_place((*error.place, *re.findall(r"^(\w+): ", error.reason)))  # a reason may name its argument
    if place[:1] == ("methods",) and place[2:]:
        tables = [(*place[:2], TUNE), place[:2], ("options", TUNE), ("options",)]
        written = set(list_places(content))
        place = next((table + place[2:] for table in tables if table + place[2:] in written), place)
    name = max(texts, key=lambda name: find_line(texts[name], place)[0])
    line = find_line(texts[name], place)[1]
    return FileError(f"{name}{f', line {line}' if line else ''}: {error}")


def list_places(table: Mapping[str, object], place: tuple[str, ...] = ()) -> Iterator[tuple[str, ...]]:
    for key, value in table.items():
        yield normalise_place((*place, key))
        if isinstance(value, Mapping):
            yield from list_places(value, (*place, key))


def normalise_place(place: Sequence[str]) -> tuple[str, ...]:
    """The keys in one spelling, and one of two synonyms. Labels keep theirs, since "EF21+" is not "EF21"."""
    keys = [max(list_spellings(key)) for key in map(recipes.plain, place)]
    if place[1:] and keys[0] in ("methods", "links"):
        keys[1] = place[1].translate(TYPED).strip("\"'")
    return tuple(keys)


def find_line(text: str, place: tuple[str, ...]) -> tuple[int, int | None]:
    """How many of the keys in a normalised `place` a text has, and the line of the last."""
    header: tuple[str, ...] = ()
    best, line = 0, None
    for number, written in enumerate(text.split("\n"), 1):
        if match := re.match(r"\s*\[([^\[\]]+)\]\s*(#.*)?$", written):
            header = split_key(match[1])
            found = normalise_place(header)
        elif match := re.match(r"((?:\"[^\"]*\"|'[^']*'|[\w.\s-])+)=", written):
            found = normalise_place((*header, *split_key(match[1].strip())))
        else:
            continue
        same = min(len(found), len(place))
        if found[:same] == place[:same] and same > best:
            best, line = same, number
    return best, line


def split_key(written: str) -> tuple[str, ...]:
    """The parts of a dotted key."""
    return tuple(part.strip() for part in re.findall(r"\"[^\"]*\"|'[^']*'|[^.]+", written))
