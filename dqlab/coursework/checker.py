"""Otter's checker, with reports that name each mistake once and show no source of the tests."""

import functools
import html
import re
import sys
import textwrap
from contextlib import suppress
from unittest import mock

import otter
from otter.test_files import ExceptionTestFile

from .._support.deferred import resolve_global
from . import lazy_imports, missing_answers
from .frames import list_frames

_OTTER_PREFIX = "❌ Test case failed\n"
_NO_VALUE = re.compile(r"(\w+) has no value: ")
_open_utf8 = functools.partial(open, encoding="utf8")
_run_in_otter = ExceptionTestFile.run


def run_tests(file: ExceptionTestFile, names: dict[str, object]) -> None:
    """In place of ``ExceptionTestFile.run``, which would pass a test the placeholder of a lazy import."""
    for name in {name for case in file.test_cases for name in case.body._get_func_params()}:
        with suppress(Exception):  # the test then fails
            lazy_imports.resolve_reachable(resolve_global(names, name), names)
    _run_in_otter(file, names)


class Report(ExceptionTestFile):
    """The results of one question's visible tests."""

    def summary(self, public_only: bool = False) -> str:
        if self.passed_all:
            return f"{self.name}: all visible tests passed."
        failed = [result for result in self.test_case_results if not result.passed]
        descriptions: dict[str, str] = {}
        for result in failed:
            message = result.message.removeprefix(_OTTER_PREFIX)
            description = result.test_case.body.test_func.__doc__ or result.test_case.name
            descriptions.setdefault(message, description.strip().partition("\n")[0])
        parts = [f"{self.name}: {len(failed)} of {len(self.test_cases)} visible tests failed."]
        for message, description in descriptions.items():
            parts.append(f"Test: {description}\n{textwrap.indent(message, '  ')}")
        return "\n\n".join(parts)

    def _repr_html_(self) -> str:
        return f'<pre style="white-space: pre-wrap">{html.escape(self.summary())}</pre>'


class Notebook(otter.Notebook):
    """What a student's notebook calls ``grader``."""

    def __init__(self, tests_dir: str) -> None:
        super().__init__(tests_dir=tests_dir)
        missing_answers.install()

    def check(self, question: str, global_env: dict[str, object] | None = None) -> Report | None:
        names = sys._getframe(1).f_globals if global_env is None else global_env
        with (
            # Otter's results hold only text, and this method is the one place that sees the exception.
            mock.patch.object(ExceptionTestFile, "_generate_error_message", lambda _, error: _explain(error, names)),
            mock.patch.object(ExceptionTestFile, "run", run_tests),
            # Otter reads a test twice, in the system's encoding, which is not UTF-8 on Windows.
            mock.patch("otter.test_files.open", _open_utf8),
            mock.patch("otter.test_files.exception_test.open", _open_utf8),
        ):
            result = super().check(question, names)
        if result is None:  # while it is graded, a notebook's checks do nothing
            return None
        report = Report(result.name, result.path, result.test_cases, result.all_or_nothing)
        report.test_case_results = result.test_case_results
        return report


def _explain(error: Exception, names: dict[str, object]) -> str:
    """Say why a test failed. `names` are the notebook's variables."""
    frames = list_frames(error)
    # The simulator and the codecs' checks report a student's exception as the cause of an AssertionError.
    of_cause = list_frames(error.__cause__) if isinstance(error, AssertionError) and error.__cause__ else []
    own_frames = [frame for frame in frames + of_cause if frame.namespace == id(names)]
    raised = f"{type(error).__name__}: {error}"
    verdict = getattr(error, "mismatch", str(error))
    if own_frames:
        last = own_frames[-1]
        location = f"at line {last.number} of its cell: {last.line}"
        if isinstance(error, AssertionError) and frames[-1].namespace != id(names):
            return f"{verdict}\n  in {last.function}, {location}"
        return f"{last.function} raised {raised}\n  {location}"
    if not isinstance(error, AssertionError):
        return (
            f"The test could not use your answer; check its arguments, and the type and shape of its result.\n{raised}"
        )
    if empty := _NO_VALUE.match(str(error)):
        name = empty[1]
        if name in names:
            return f"{name} is None: does the function that computes it lack a return?"
        return f"{name} is not defined: run the cell that defines it, and correct the error if it shows one"
    return verdict
