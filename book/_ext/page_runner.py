"""Run a page's cells as a notebook would. This file runs in the reader's browser, beside a copy of `dqlab.lessons`.

*Run* executes the earlier ``from-scratch`` cells as edited, in a fresh namespace; imported modules stay loaded. An
exercise uses the book's version of them, and is checked even without its call of `check`. A ``library`` cell runs
alone, and so does the front page's block of Python. A recipe (``in-page`` without ``library``) and *Your own code* run
after the recipes whose names they use, which ``names.js`` finds in the edited code. The first cell that mentions
``dqlab`` loads the library. Tracebacks show only the reader's lines, and output reaches the page in batches, so that
*Stop* responds.

It reports what happens through ``emit(kind, text)``, with these kinds:

- ``stdout`` and ``stderr``: printed text;
- ``plot``: the SVG of a plot, followed by a ``caption`` if it has one;
- ``lab``: a frame of a lab, from `page_labs`;
- ``rerun``: a lab has moved, and its cells run again first;
- ``truncated``: the output has reached its limit, and the rest is dropped;
- ``verdict``: the outcome of a `check`, followed by its text as ``stdout``, also after the limit;
- ``solved``: the answer to an exercise has passed the book's test;
- ``failed``: the index of the cell that raised an exception, followed by the traceback as ``error``.
"""

from __future__ import annotations

import ast
import contextlib
import io
import json
import linecache
import sys
import traceback
import warnings
from collections.abc import Callable, Iterator

import lessons
import numpy as np
from lessons._checking import judge
from lessons._frames import NAN, NAN_NOTE
from lessons._labs import Lab
from lessons._plotting import Plot
from page_labs import Request, answer_request

Emit = Callable[[str, str], object]
Answer = Callable[..., object]

# Without limits, an endless loop that prints or plots would freeze the page before the reader could stop it.
MAX_CHARACTERS = 20_000
MAX_BOXES = 100  # the page starts a box at every change between stdout and stderr
MAX_PLOTS = 20
MAX_VERDICTS = 20
MAX_TRACEBACK_FRAMES = 20
AVAILABLE = "This page has only NumPy, dqlab and the standard library"
HELPERS = {name: getattr(lessons, name) for name in lessons.__all__}

_labs: dict[str, Lab] = {}  # that of the last run, by its cells


class Output:
    """Passes on the output of one cell, up to the limits."""

    def __init__(self, emit: Emit) -> None:
        self.emit = emit
        self.characters = 0
        self.boxes = 0
        self.last_kind = ""
        self.plots = 0
        self.verdicts = 0
        self.is_truncated = False
        self.has_nan = False
        self.lab: Lab | None = None

    def write(self, kind: str, text: str) -> None:
        if self.is_truncated or not text:
            return
        if kind != self.last_kind:
            self.boxes += 1
            self.last_kind = kind
        if self.boxes > MAX_BOXES:
            self.truncate()
            return
        if kind == "stdout" and NAN.search(text):
            self.has_nan = True
        self.emit(kind, text[: MAX_CHARACTERS - self.characters])
        self.characters += len(text)
        if self.characters > MAX_CHARACTERS:
            self.truncate()

    def display(self, value: object) -> None:
        """Show a plot, or the value of a cell's last expression."""
        if isinstance(value, Plot):
            self.show_plot(value)
        elif isinstance(value, Lab):
            self.lab = value
        elif value is not None:
            self.write("stdout", f"{value!r}\n")

    def show_plot(self, plot: Plot) -> None:
        if self.plots == MAX_PLOTS:
            self.truncate()
        if self.is_truncated:
            return
        self.plots += 1
        self.emit("plot", plot.svg)
        if plot.caption:
            self.emit("caption", plot.caption)

    def show_verdict(self, outcome: str, text: str) -> None:
        if self.verdicts == MAX_VERDICTS:
            self.truncate()
            return
        self.verdicts += 1
        self.emit("verdict", outcome)
        self.emit("stdout", f"{text[:MAX_CHARACTERS]}\n")

    def truncate(self) -> None:
        if not self.is_truncated:
            self.emit("truncated", "")
        self.is_truncated = True


class Stream(io.TextIOBase):
    """Stands in for `sys.stdout` or `sys.stderr`."""

    def __init__(self, kind: str, output: Output) -> None:
        self.kind = kind
        self.output = output

    def write(self, text: str) -> int:
        self.output.write(self.kind, text)
        return len(text)


class Checker:
    """The `check` of one cell. If the cell is the answer to the exercise `name`, it always gets a verdict."""

    def __init__(self, name: str, namespace: dict[str, object], output: Output) -> None:
        self.name = name
        self.namespace = namespace
        self.output = output
        self.test = namespace.get(f"test_{name}") if name else None  # before the reader's code can replace it
        self.checked: Answer | None = None
        self.is_solved = False

    def check(self, function: Answer, test: Callable[[Answer], object]) -> None:
        verdict = judge(function, test)
        self.output.show_verdict(*verdict)
        if test is not self.test:
            return
        self.checked = function
        self.is_solved = verdict.outcome == "correct"  # the last verdict counts

    def finish(self) -> None:
        """Check the answer if the reader has deleted the call of `check`, or defined the answer again after it."""
        if not callable(self.test):
            return
        answer = self.namespace.get(self.name)
        has_other_name = getattr(self.checked, "__name__", "") != self.name
        if self.checked is not None and (self.checked is answer or has_other_name):
            return
        if callable(answer):
            self.check(answer, self.test)
        else:
            self.output.show_verdict("unwritten", f"Nothing was checked: this cell has to define {self.name}.")


def run_cells(sources: str, emit: Emit, exercise: str = "", lab: str = "") -> None:
    """Run a JSON list of cells in a fresh namespace, until one fails. Only the last one shows its output.

    `exercise` names the function that the last cell has to define. An earlier cell defines its test. `lab` is the JSON
    of a `Request`, for a last cell that ends with ``sliders``.
    """
    request: Request = json.loads(lab or "{}")
    is_move = request.get("isMove", False)
    if not (is_move and sources in _labs):
        if is_move:
            emit("rerun", "")
        _labs.clear()
        execute_cells(sources, emit, exercise)
    if sources in _labs:
        with np.printoptions(), np.errstate(), redirect_output(Output(emit)):
            emit("lab", answer_request(_labs[sources], request))


def execute_cells(sources: str, emit: Emit, exercise: str) -> None:
    cells: list[str] = json.loads(sources)
    filenames = [f"<earlier cell {number}>" for number in range(1, len(cells))] + ["<this cell>"]
    namespace: dict[str, object] = {"__name__": "__main__", **HELPERS}
    with np.printoptions(), np.errstate(), warnings.catch_warnings():  # a run's settings end with it
        for index, (source, filename) in enumerate(zip(cells, filenames, strict=True)):
            is_last = index == len(cells) - 1
            output = Output(emit if is_last else lambda kind, text: None)
            checker = Checker(exercise if is_last else "", namespace, output)
            namespace["check"] = checker.check
            try:
                with redirect_output(output):
                    execute(source, filename, namespace)
                    checker.finish()
            except BaseException as error:  # SystemExit, too, must not end the interpreter
                emit("failed", str(index))
                emit("error", format_error(error, filenames)[-MAX_CHARACTERS:])
                return
            finally:
                if checker.is_solved:
                    emit("solved", "")
    if output.has_nan:
        output.write("stderr", f"{NAN_NOTE}\n")
    if output.lab:
        _labs[sources] = output.lab


@contextlib.contextmanager
def redirect_output(output: Output) -> Iterator[None]:
    before = (sys.stdin, sys.stdout, sys.stderr, sys.displayhook)
    sys.stdin = io.StringIO()  # input() fails at once
    sys.stdout = Stream("stdout", output)
    sys.stderr = Stream("stderr", output)
    sys.displayhook = output.display
    try:
        yield
    finally:
        sys.stdin, sys.stdout, sys.stderr, sys.displayhook = before


def execute(source: str, filename: str, namespace: dict[str, object]) -> None:
    """Run one cell, and display its last statement if that is an expression."""
    linecache.cache[filename] = (len(source), None, source.splitlines(keepends=True), filename)  # for tracebacks
    module = ast.parse(source, filename)
    last = module.body[-1] if module.body else None
    if not isinstance(last, ast.Expr) or source.rstrip().endswith(";"):
        exec(compile(module, filename, "exec", dont_inherit=True), namespace)
        return
    module.body.pop()
    exec(compile(module, filename, "exec", dont_inherit=True), namespace)
    sys.displayhook(eval(compile(ast.Expression(last.value), filename, "eval", dont_inherit=True), namespace))


def find_missing_module(error: BaseException) -> str | None:
    """The module that could not be imported. dqlab may have put its own advice on installing in front."""
    for one in (error, error.__cause__):
        if isinstance(one, ModuleNotFoundError) and one.name:
            return one.name
    return None


def format_error(error: BaseException, filenames: list[str]) -> str:
    """A traceback of the lines in the cells, without those of this file or of NumPy."""
    frames = [frame for frame in traceback.extract_tb(error.__traceback__) if frame.filename in filenames]
    if frames and (module := find_missing_module(error)):  # Pyodide's message recommends packages that the site lacks
        advice = "draw with plot, or use a notebook" if module == "matplotlib" else "use a notebook"
        return f"Line {frames[-1].lineno} of {frames[-1].filename.strip('<>')} needs {module}. {AVAILABLE}: {advice}.\n"
    lines = traceback.format_list(frames[-MAX_TRACEBACK_FRAMES:])
    if lines:
        lines.insert(0, "Traceback (most recent call last):\n")
    lines += traceback.format_exception_only(error)
    if isinstance(error, NameError) and error.name == "dq":
        lines.append("Begin this cell with: import dqlab as dq\n")
    if isinstance(error, EOFError):
        lines.append("This page cannot read input(). Write the value into the code.\n")
    return "".join(lines)
