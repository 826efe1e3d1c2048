"""Turn the names and plain values of an experiment file into methods, quantizers and problems."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np

from ... import algorithms, clock, lattices, networks, problems, quantizers
from ..._jit._generic import given_name
from ..._support import _checks
from ..._support._guesses.spellings import SPELLINGS, respell_word
from ..._support._guesses.words import find_similar, suggest_word
from ..._support.deferred import read_signature
from ...algorithms._engine.options.class_runs import OF_CLASSES
from ...algorithms._engine.options.function_runs import QUANTIZER
from ...algorithms._engine.options.preparation import FULL
from ...algorithms._engine.traits import read_traits
from ...algorithms.names import respell
from ...algorithms.stepsizes import is_theory
from ...problems.regularised import check_l1
from ...quantizers._interface.unsized import Unsized, bind_dim
from ...streams import stream
from .. import preprocessing
from ..keys import MULTIPLIER, MissingOptions, Unclear, find_class, named, plain, refuse_text, table, told
from .arguments import BuiltProblem, Table
from .subsamples import Subsample

GENERATED: dict[str, Callable[..., Any]] = {
    "random_spectrum": problems.random_spectrum,
    "worst_case_quadratic": problems.worst_case_quadratic,
    "nesterov_chain": problems.nesterov_chain,
    "worker_least_squares": problems.worker_least_squares,
    "AbsoluteRegression": problems.AbsoluteRegression.planted,
    "DecentralisedQuadratics": problems.DecentralisedQuadratics.planted,
    "DecentralisedRobust": problems.DecentralisedRobust.planted,
}
OF_DATA: dict[str, Callable[..., Any]] = {
    "LeastSquares": problems.LeastSquares,
    "SparseLeastSquares": problems.SparseLeastSquares.from_data,
    "Logistic": problems.Logistic,
    "split_least_squares": problems.split_least_squares,
    "AbsoluteRegression": problems.AbsoluteRegression.from_data,
    "Hinge": problems.Hinge.from_data,
    "LogisticOracle": problems.LogisticOracle.from_data,
    "DecentralisedLogistic": problems.DecentralisedLogistic.from_data,
    "DecentralisedRobust": problems.DecentralisedRobust.from_data,
    "NonconvexLogistic": problems.NonconvexLogistic.from_data,
    "softmax_regression": problems.softmax_regression,
    "Perceptron": problems.Perceptron.from_data,
}
QUANTIZERS = {name: getattr(quantizers, name) for name in quantizers.__all__ if name[0].isupper()}
PARTS = QUANTIZERS | {name: getattr(place, name) for place in (clock, networks) for name in place.__all__}
METHODS: dict[str, Callable[..., Any]] = {  # gossip averages given vectors, and has no problem to compare on
    name: one for name, one in algorithms.METHODS.items() if "X0" not in inspect.signature(one).parameters
}
REGRESSIONS = ("LeastSquares", "Logistic")  # these take an l1 penalty, and a column of sites
NAMED = ("ranges", "method")  # options that a function of dqlab.algorithms can stand for
OF_RUNS = OF_CLASSES  # options of `dqlab.run` for a class with `dqlab.method`
OF_ALL = {
    plain(name): name for name in (MULTIPLIER, "bits", "graph", "exact_bits", "record", "steps", "tol")
}  # options of every method
COMPLETED = ("batch", "work", "mixing", "penalty")  # required by functions, and chosen by `dqlab.run`
READING = preprocessing.READING


class Drawn(NamedTuple):
    """A problem that is drawn again in every trial."""

    kind: str
    options: dict[str, Any]

    def __call__(self, stream: Any) -> Any:
        return made(GENERATED[self.kind], self.options, ("problem",), {"rng": stream("problem")})


class FromRows(NamedTuple):
    """Builds a problem from rows of data."""

    kind: str
    options: dict[str, Any]

    def __call__(self, X: Any, y: Any, rng: Any) -> Any:
        keys = set(map(plain, self.options))
        # The constructor may keep the rows in another form, with other constants, which would change a file's results.
        is_plain = self.kind == "LeastSquares" and keys <= {"ridge", "l2"}
        build = problems.LeastSquares.from_data if is_plain else OF_DATA[self.kind]
        first, second, *others = inspect.signature(build).parameters
        # An rng alone would shuffle the rows, and change the results of files that ask for no particular split.
        splits = "rng" in others and {"deal", "concentration"} & keys
        options = self.options | ({"rng": rng} if splits else {})
        return made(build, options, ("problem",), {first: X, second: y})


def problem(entry: Mapping[str, Any], folder: Path | str = ".", seed: int = 0) -> Any:
    """The problem that an entry describes, or a function that draws one for every trial.

    Parameters
    ----------
    entry : mapping
        ``kind`` and its options; with ``data``, the name of a data set, or ``file``, the path of one's own and the
        options of `dqlab.data.read`. Before the problem is built, ``binarise`` turns the targets into labels -1 and
        +1, and ``normalise`` divides every column by its largest magnitude. With ``subsample``, every trial draws so
        many rows and its own split of them. ``dqlab run --help`` lists the other keys that prepare the rows.
    folder : path-like
        The folder that relative paths start from.
    seed : int
        Of a random split of the rows, which ``rows``, ``holdout``, ``deal`` or ``concentration`` asks for.

    Raises
    ------
    Unclear
        Which names the key, what was given and what is expected.

    Examples
    --------
    >>> problem({"kind": "least squares", "data": "diabetes"}).dim
    10
    >>> problem({"kind": "random_spectrum", "kapa": 10})
    Traceback (most recent call last):
    dqlab.comparison.keys.Unclear: problem.kapa: random_spectrum has no such option; did you mean 'kappa'? It takes kappa, m, n
    """
    return build_problem(entry, folder, seed).source


def build_problem(entry: Table, folder: Path | str = ".", seed: int = 0) -> BuiltProblem:
    """The result of `problem`, with its rows."""
    place, options = ("problem",), dict(table(entry, ("problem",)))
    if "data" not in options and "file" not in options:
        kind = named(options.pop("kind", None), GENERATED, (*place, "kind"))
        draw = Drawn(kind, options)
        checked(GENERATED[kind], options, place, {"rng"})
        return BuiltProblem(entry, draw)
    kind = named(options.pop("kind", "LeastSquares"), OF_DATA, (*place, "kind"))
    keys, options = preprocessing.split_keys(options)
    typed = {plain(key): key for key in options}
    rows = options.pop(typed.get("subsample", "subsample"), None)
    workers = typed.get("workers", typed.get("nodes", "workers"))
    column = options.get(workers)
    has_sites = kind in REGRESSIONS and isinstance(column, str) and not column.isdigit()
    if has_sites and rows is not None:
        raise Unclear(
            (*place, "subsample"), "a trial's rows could lack a whole site; give rows, or a number of workers"
        )
    prepared, sites = preprocessing.load_rows_and_sites(entry, folder, seed, column if has_sites else None)
    found = prepared.train
    if has_sites:
        options[workers] = sites
    if kind in REGRESSIONS and "l1" in typed and keys.get("intercept"):
        l1 = told(lambda: check_l1(options[typed["l1"]], found.X.shape[1] - 1), place, options)
        options[typed["l1"]] = np.append(l1, 0.0)
    if rows is None:
        return BuiltProblem(entry, FromRows(kind, options)(found.X, found.y, stream(seed, "split")), prepared)
    if told(lambda: _checks.integer(rows, "subsample", 1), place, {"subsample": rows}) > len(found.y):
        raise Unclear((*place, "subsample"), f"expected at most {len(found.y)}, the number of rows, got {rows}")
    return BuiltProblem(entry, Subsample(FromRows(kind, options), found.X, found.y, rows), prepared)


def method(
    entry: Any, held: Any, place: Sequence[str], stepsize: float | None = None
) -> tuple[Any, Any, dict[str, Any]]:
    """The method, the quantizer and the options that an entry describes.

    Parameters
    ----------
    entry : mapping or str
        ``method``, its options, and ``quantizer``; or the name of a method that needs neither.
    held : problem
        The problem that it will run on, which determines the dimension.
    place : sequence of str
        The keys that lead to the entry; the last one is the method unless the entry names it.
    stepsize : float, optional
        For methods that need one, if the entry has none.

    Examples
    --------
    >>> method({"method": "EF21", "stepsize": 0.1, "quantizer": "ScaledSing"}, problem({"data": "diabetes"}), ["mine"])
    Traceback (most recent call last):
    dqlab.comparison.keys.Unclear: mine.quantizer: unknown 'ScaledSing'; did you mean 'ScaledSign'?
    >>> method({"quantizer": {"kind": "top-k", "kept": 2}}, problem({"data": "diabetes"}), ["DQ-GD"])
    ('dq_gd', TopK(kept=2, dim=10), {})
    """
    options = {"method": entry} if isinstance(entry, str) else dict(table(entry, place))
    given = options.get("method", place[-1])
    given = respell(given) if isinstance(given, str) else given
    if options.pop("method", None) is None and plain(given) not in map(plain, METHODS):
        raise Unclear(place, f"has no method, such as method = 'dq_gd'{suggest_word(place[-1], list(METHODS))}")
    name = named(given, METHODS, (*place, "method"))
    chosen, known = METHODS[name], {"dim": held.dim, "bound": getattr(held, "bound", 1.0)}
    known |= {} if stepsize is None else {"stepsize": stepsize}
    known |= {"nodes": int(problems.workers(held))} if "mixing" in map(plain, options) else {}
    universal = {OF_ALL[plain(key)]: options.pop(key) for key in list(options) if plain(key) in OF_ALL}
    if isinstance(universal.get("graph"), (Mapping, str)):
        universal["graph"] = build_mixing(universal["graph"], (*place, "graph"), {"nodes": int(problems.workers(held))})
    quantizer = options.pop("quantizer", None)

    def build_quantizer(given: object) -> object:
        given = bind_dim(given, held.dim)
        return given if quantizers.encode.has(given) else part(given, (*place, "quantizer"), QUANTIZERS, known)

    if isinstance(quantizer, list):
        quantizer = [build_quantizer(one) for one in quantizer]
    elif quantizer is not None:
        quantizer = build_quantizer(quantizer)
    if isinstance(chosen, type):
        refuse_text(options.get("x0"), inspect.Parameter("x0", inspect.Parameter.KEYWORD_ONLY), (*place, "x0"))
        of_run = {key: built(options.pop(key), key, place, known) for key in OF_RUNS if key in options}
        return made(chosen, options, place, known), quantizer, of_run | universal
    over = [key for key in QUANTIZER if key in inspect.signature(chosen).parameters]
    needs = [key for key in over if inspect.signature(chosen).parameters[key].default is inspect.Parameter.empty]
    defaults = read_traits(chosen).defaults
    if quantizer is None and needs and "bits" not in (*universal, *defaults):
        raise Unclear(place, f"{name} needs a quantizer, such as quantizer = {{ kind = 'UniformScalar', levels = 16 }}")
    if quantizer is not None and not over:
        raise Unclear((*place, "quantizer"), f"{name} sends numbers as they are, and takes none")
    first = next(iter(inspect.signature(chosen).parameters))
    batch, elsewhere = take_batch(options, chosen), {first, *over, "steps", "seed"}
    elsewhere |= {"batch", "work"} - set(map(plain, options)) if batch else set()
    return (
        name,
        quantizer,
        checked(chosen, options, place, elsewhere, known, (*defaults, *COMPLETED)) | universal | batch,
    )


def take_batch(options: dict[str, Any], function: Callable[..., Any]) -> dict[str, Any]:
    """Remove and return the option ``batch`` if it is for `dqlab.run`, which translates it for the function."""
    own = "batch" in read_signature(function).parameters
    key = next((key for key in options if plain(key) == "batch"), None)
    return {"batch": options.pop(key)} if key and (not own or options[key] == FULL) else {}


def part(entry: Any, place: Sequence[str], among: Mapping[str, Any], known: Mapping[str, Any]) -> Any:
    """A quantizer, a link or a network: a name, or a table with ``kind`` and its options."""
    options = {"kind": entry} if isinstance(entry, str) else dict(table(entry, place))
    inside = place if isinstance(entry, str) else (*place, "kind")
    thing = among[named(options.pop("kind", None), among, inside)]
    return made(thing, resolve_fraction(options, thing, place, known), place, known)


def resolve_fraction(options: dict[str, Any], thing: Any, place: Sequence[str], known: Mapping[str, Any]) -> Any:
    """The options of a sparsifier, with the number of coordinates in place of their ``fraction``."""
    key = next((key for key in options if plain(key) == "fraction"), None)
    if key is None or "dim" not in known or "kept" not in read_signature(thing).parameters:
        return options
    if {"k", "kept"} & set(map(plain, options)):
        raise Unclear((*place, key), "stands for kept; give only one of them")
    if type(fraction := options.pop(key)) not in (int, float) or not 0 < fraction <= 1:
        raise Unclear((*place, key), f"expected a number in (0, 1], got {fraction!r}")
    return options | {"kept": max(round(fraction * known["dim"]), 1)}


def made(thing: Callable[..., Any], options: Mapping[str, Any], place: Sequence[str], known: Mapping[str, Any]) -> Any:
    """Call `thing` with its options, and with those of the `known` values that it has parameters for."""
    takes = read_signature(thing).parameters
    given = checked(thing, options, place, set(), known)
    asked = {
        name: known[name]
        for name, one in takes.items()
        if name in known and name not in given and (one.default is one.empty or is_theory(one.default) or name == "dim")
    }
    return told(lambda: thing(**given, **asked), place, takes)


def checked(
    thing: Callable[..., Any],
    options: Mapping[str, Any],
    place: Sequence[str],
    elsewhere: set[str],
    known: Mapping[str, Any] | None = None,
    optional: Sequence[str] = (),
) -> dict[str, Any]:
    """The options under their proper names, with tables turned into what they describe; an unknown or missing option is an error."""
    takes = read_signature(thing).parameters
    known = {} if known is None else known
    free = [name for name, one in takes.items() if name not in elsewhere and one.kind is not one.VAR_KEYWORD]
    name_of = thing.__qualname__.removesuffix(".planted").removesuffix(".from_data")
    words = {plain(word): word for word in (*SPELLINGS, *reversed(free))}
    found: dict[str, Any] = {}
    for key, value in options.items():
        name = respell_word(words.get(plain(key), key), free, "ridge" in getattr(thing, "other_keywords", ()))
        if name in found:
            raise Unclear((*place, key), f"is another name for {name}; give only one of them")
        if name not in free:
            listed = [name for name in free if name not in known]
            all_of_them = f"It takes {', '.join(listed)}" if listed else "It takes none"
            likely = find_similar(str(key), listed)[:1]
            hint = f"; did you mean {likely[0]!r}?" if likely else suggest_word(key, listed) or "."
            raise Unclear((*place, key), f"{name_of} has no such option{hint} {all_of_them}")
        refuse_text(value, takes[name], (*place, key))
        found[name] = built(value, name, place, known)
    missing = [name for name in free if takes[name].default is inspect.Parameter.empty and name not in found]
    missing = [name for name in missing if name not in (*known, *optional)]
    if missing:
        raise MissingOptions(place, name_of, missing)
    return found


def built(value: Any, name: str, place: Sequence[str], known: Mapping[str, Any]) -> Any:
    """The value of an option: a table becomes the object that it describes, and some names become functions."""
    inside = (*place, name)
    if name == "mixing" and isinstance(value, (Mapping, str)):
        return build_mixing(value, inside, known)
    if name in ("downlink", "unbiased", "sparsifier") and isinstance(value, (Mapping, str)):
        return part(value, inside, QUANTIZERS, known)
    if name == "values" and isinstance(value, (Mapping, str)):  # of Composed: its dim is what the sparsifier keeps
        return lambda dim: part(value, inside, QUANTIZERS, {**known, "dim": dim})
    if name == "quantizer" and isinstance(value, (Mapping, str)):  # of Blockwise: its dim is the size of a block
        return build_inner_quantizer(value, inside, known)
    if isinstance(value, Mapping):
        return build_link(value, inside, known) if name == "link" else part(value, inside, PARTS, known)
    if name == "lattice":
        return told(lambda: lattices.named(value), inside)
    if name in NAMED and isinstance(value, str):
        functions = {key: one for key in algorithms.__all__ if inspect.isfunction(one := getattr(algorithms, key))}
        return functions[named(value, functions, inside)]
    return value


def build_link(entry: Mapping[str, Any], place: Sequence[str], known: Mapping[str, Any]) -> Any:
    """A link from its table; a `Clock` of that link if the table has options that only a clock takes."""
    options = {"kind": "Link", **table(entry, place)}
    kind = plain(options["kind"])
    timed = {plain(key): one for key, one in options.items() if plain(key) in clock.Clock._fields[1:]}
    if kind == "link" and not isinstance(timed.get("compute"), str):
        timed.pop("compute", None)
    if kind == "clock" or not timed:
        return part(options, place, PARTS, known)
    link = part({key: one for key, one in options.items() if plain(key) not in timed}, place, PARTS, known)
    return told(lambda: clock.Clock(link, **timed), place, timed)


def build_inner_quantizer(entry: Any, place: Sequence[str], known: Mapping[str, Any]) -> Any:
    """The quantizer of a block, which does not inherit the dimension of the vector."""
    try:
        return part(entry, place, QUANTIZERS, {key: one for key, one in known.items() if key != "dim"})
    except MissingOptions as error:
        if "dim" not in error.names:
            raise
        options = ",".join("dim=32" if name == "dim" else f"{name}=..." for name in error.names)
        form = f'quantizer={{kind="{error.kind}",{options}}}'
        raise Unclear(error.place, f"{error.reason}; its dim is the size of a block, as in {form}") from None


def build_mixing(entry: Any, place: Sequence[str], known: Mapping[str, Any]) -> Any:
    """A mixing matrix from the entry of its weights, or of a graph, which then gets Metropolis weights."""
    # A random graph is part of the entry: the same in every trial, and for every seed.
    found = part(entry, place, PARTS, {**known, "rng": stream(0, "graph")})
    if not isinstance(found, networks.Mixing):
        return told(lambda: networks.metropolis_weights(found), place)
    return found if isinstance(found.own, np.ndarray) else told(lambda: rebuild_mixing(found), place)


def rebuild_mixing(listed: Any) -> Any:
    """The mixing matrix whose fields a file lists, as an export writes them."""
    from scipy.sparse import csr_array, diags_array

    nodes = len(listed.own)
    others = csr_array((listed.weights, listed.indices, listed.indptr), shape=(nodes, nodes))
    others.check_format()
    return networks.Mixing.from_matrix(others + diags_array(np.asarray(listed.own, dtype=float)))


def described(thing: Any, dim: int | None = None) -> dict[str, Any]:
    """The entry that describes a quantizer, a method or a link of the library: the inverse of reading one.

    Raises
    ------
    ValueError
        For an object without a name in the library.

    Examples
    --------
    >>> described(quantizers.TopK(kept=3, dim=6), dim=6)
    {'kind': 'TopK', 'kept': 3}
    """
    if isinstance(thing, Unsized):
        return {"kind": given_name(thing.cls), **{name: simple(one) for name, one in dict(thing.arguments).items()}}
    cls = find_class(thing)
    kind = given_name(cls)
    if (PARTS | METHODS).get(kind) is not cls:
        raise ValueError(f"expected a part of dqlab that has a name, got {thing!r}")
    entry: dict[str, Any] = {"kind": kind}
    for name, one in read_signature(cls).parameters.items():
        value = getattr(thing, name)
        if value is None or name == "dim" and value == dim:
            continue
        written = simple(value, None if name == "quantizer" else dim)
        if one.default is one.empty or one.default != written:
            entry[name] = written
    return entry


def simple(value: Any, dim: int | None = None) -> Any:
    """The value of an option in the form that a file can hold."""
    if isinstance(value, (bool, int, float, str)):
        return value
    if inspect.isfunction(value) and getattr(algorithms, name := str(getattr(value, "__name__", "")), None) is value:
        return name
    if hasattr(value, "tolist"):
        return value.tolist()
    if hasattr(value, "basis"):
        return value.name
    if isinstance(value, (list, tuple)) and not hasattr(value, "_fields"):
        return [simple(one, dim) for one in value]
    return described(value, dim)
