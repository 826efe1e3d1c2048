"""Run the cells of a sweep on a backend."""

from __future__ import annotations

import contextlib
import functools
import os
import uuid
from collections.abc import Callable, Generator, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

from ..protocols.findings import Finding
from .data_files import Record
from .failures import Fault, describe_error
from .findings import collect_findings
from .global_generators import draw_seeded, preserve_states, seed_afresh, seed_from_stream
from .identity.definitions import refresh_compiled
from .identity.names import qualified_name
from .identity.walker import Walker
from .loaded_code import OtherSources
from .lost import describe_unloaded, repeat_out_of_memory
from .progress import show_progress
from .results import rows_to_text
from .series import Series, join_series
from .shared_state import SharedGenerator, Watch, plan_watch
from .threads import Arguments, Planner, is_drawing, keep_torch_on_one_thread, limit_torch_threads, run_cells

if TYPE_CHECKING:
    from .pickling import Parcel
    from .processes import Outcome, Task

IN_PROCESS = (None, "threading", "sequential")  # backends whose workers share the memory of this process
_IMPORT_ID = uuid.uuid4().hex


class Work(NamedTuple):
    """A cell: its labels, the trial's arguments, and the trial's number."""

    params: Mapping[str, object]
    arguments: Arguments
    trial: int


class Notes(NamedTuple):
    """What a finished cell reports beside its rows."""

    findings: list[Finding]
    record: Record | None


class Context(NamedTuple):
    """What the cells depend on beyond their arguments. Nothing is examined if there are neither workers nor a store."""

    walks: Sequence[Walker] = ()  # through the trial and every argument
    modules: Iterable[str] = ()  # which a worker must have in the same state
    store: str = ""
    list_named_files: Callable[[Arguments], tuple[str, ...]] = lambda arguments: ()


def check_backend(backend: str | None, jobs: int | None) -> None:
    from joblib.parallel import BACKENDS, EXTERNAL_BACKENDS

    if jobs is not None and (isinstance(jobs, bool) or not isinstance(jobs, int)):
        raise TypeError(f"jobs: expected an integer or None, got {jobs!r}")
    if jobs == 0:
        raise ValueError("jobs: expected an integer other than 0 (-1 for all cores) or None, got 0")
    known = sorted({*BACKENDS, *EXTERNAL_BACKENDS} - {"multiprocessing"})  # it cannot hand over cells as they finish
    if backend is not None and backend not in known:
        raise ValueError(f"backend: expected one of {', '.join(known)} or None, got {backend!r}")
    if backend != "dask":
        return
    try:
        from distributed import get_client
    except ImportError:
        raise ImportError("backend: 'dask' needs Dask: pip install \"dask[distributed]\"") from None
    try:
        get_client()
    except ValueError:
        raise ValueError(
            "backend: 'dask' needs an active client. Make one before the sweep: "
            "from dask.distributed import Client; client = Client(dashboard_address=None)  # or Client('tcp://address-of-the-scheduler:8786')"
        ) from None


class Runner(NamedTuple):
    """How the cells of one sweep are run."""

    trial: Callable[..., object]
    build_stream: Callable[[int], object]  # from the trial's number
    backend: str | None
    jobs: int
    progress: bool

    def run(
        self, work: Sequence[Work], missing: Sequence[int], context: Context
    ) -> Generator[tuple[int, str | None, Notes | Fault]]:
        """Yield the index of each missing cell, with its rows as JSON text and its notes, or None and its fault."""
        name = qualified_name(self.trial).rpartition(".")[2]  # the module would leave no room for the bar
        done = len(work) - len(missing)
        with join_series() as series, show_progress(series, name, done, len(work), self.progress) as count_cell:
            outcomes = repeat_out_of_memory(functools.partial(self._dispatch, work, context, series), missing)
            # Cells in threads cannot each restore the global generators.
            preserving = preserve_states() if context.walks or is_drawing(self.trial) else contextlib.nullcontext()
            with _limit_algebra(), limit_torch_threads(), preserving, contextlib.closing(outcomes):
                for i, text, report in outcomes:
                    if isinstance(report, (OtherSources, SharedGenerator)):
                        raise report
                    count_cell()
                    yield i, text, report

    def _has_threads(self) -> bool:
        """Whether users' code may run in several threads of one process."""
        if self.backend == "dask":
            import dask

            return bool(dask.config.get("dqlab.thread-safe", False))
        return self.backend == "threading" and self.jobs != 1

    def _dispatch(
        self, work: Sequence[Work], context: Context, series: Series, missing: Sequence[int]
    ) -> Generator[Outcome]:
        from .processes import run_in_processes, run_tasks

        watch = plan_watch(context.walks, series.id, context.store, self._has_threads(), is_drawing(self.trial))
        planner = Planner(self.trial, watch, context.list_named_files)

        def bind(i: int) -> Callable[..., Outcome]:
            stream = self.build_stream(work[i].trial)
            adapted = planner.build_watch(work[i].arguments).adapt(planner.has_user_code(work[i].arguments))
            return functools.partial(_run_cell, i, stream=stream, parent=_identify_process(), watch=adapted)

        if self.backend is None:
            cells = (planner.plan(i, bind(i), work[i].arguments, self.build_stream(work[i].trial)) for i in missing)
            return run_cells(cells, self.jobs)
        pack = None if self.backend in IN_PROCESS else self._build_packer(context, series, watch)

        def build_task(i: int) -> Task:
            arguments = work[i].arguments
            return functools.partial(bind(i), pack(arguments).open if pack else lambda: (self.trial, arguments))

        if pack and self.backend == "dask":
            from .dask_backend import run_on_cluster

            return run_on_cluster(
                lambda i: (bind(i), pack(work[i].arguments), planner.has_user_code(work[i].arguments)),
                missing,
                self.jobs,
            )
        if self.backend == "loky":
            return run_in_processes(build_task, missing, self.jobs)
        return run_tasks(map(build_task, missing), self.backend, self.jobs)

    def _build_packer(self, context: Context, series: Series, watch: Watch) -> Callable[[Arguments], Parcel]:
        """A function that packs the trial with a cell's arguments for another process."""
        from .pickling import Packer, renew_workers

        variables = {variable: value for walk in context.walks for variable, value in walk.variables.items()}
        packer = Packer(context.modules, variables, series.id)
        parcels: dict[int, Parcel] = {}
        if self.backend == "loky":
            renew_workers(packer.loaded, watch.variables)

        def pack(arguments: Arguments) -> Parcel:
            if id(arguments) not in parcels:  # all trials of these parameters share one parcel
                # Objects come before numbers, so that cells with the same objects have a common prefix, which is sent once.
                objects = [
                    value for value in arguments.values() if not isinstance(value, (int, float, str, type(None)))
                ]
                parcels[id(arguments)] = packer.pack((self.trial, *objects, arguments))
            return parcels[id(arguments)]

        return pack


def _identify_process() -> tuple[str, int]:
    """The pid alone is not unique across machines and containers, and a forked child inherits the random part."""
    return _IMPORT_ID, os.getpid()


def _run_cell(i: int, load: Callable[[], Any], stream: Any, parent: tuple[str, int], watch: Watch) -> Outcome:
    """One cell, in whichever process: its rows as JSON text and its notes, or None and its fault."""
    in_worker = _identify_process() != parent
    if in_worker:
        _limit_algebra_for_good()
    is_loaded = False
    findings: list[Finding] = []
    try:
        trial, *_, arguments = load()
        is_loaded = True
        if in_worker:
            keep_torch_on_one_thread()  # only now, because loading may have imported it
        refresh_compiled(trial, *arguments.values())
        with collect_findings() as findings, watch.observe(stream, trial, *arguments.values()):
            drawn = {}
            if watch.seed is seed_afresh and is_drawing(trial) and callable(arguments["problem"]):
                drawn["problem"] = draw_seeded(arguments["problem"], stream)
            outputs = trial(stream, **arguments | drawn)
        return i, rows_to_text(outputs, arguments), Notes(findings, watch.close_record())
    except (OtherSources, SharedGenerator) as error:
        return i, None, error
    except (Exception, SystemExit) if in_worker else Exception as error:  # noqa: B030
        if not is_loaded:
            return i, None, describe_unloaded(error)
        return i, None, describe_error(error, [finding.text for finding in findings])


@contextlib.contextmanager
def imitate_cell(stream: Any, *values: object) -> Generator[None]:
    """Give a block that uses these values the threads and the global generators of a cell with this stream."""
    refresh_compiled(*values)
    with _limit_algebra(), limit_torch_threads(), preserve_states():
        seed_from_stream(stream)
        yield


@functools.cache
def _limit_algebra_for_good() -> None:
    _limit_algebra()


def _limit_algebra() -> contextlib.AbstractContextManager[object]:
    """Limit linear algebra to one thread: two threads add up in another order, and results must not depend on that."""
    # The limit applies only to loaded libraries, and compiled code calls SciPy's.
    import scipy.linalg.cython_blas  # noqa: F401
    from threadpoolctl import threadpool_limits

    return threadpool_limits(1, "blas")
