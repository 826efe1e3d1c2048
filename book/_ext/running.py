"""Chapters executed side by side, a line for each as it ends."""

from __future__ import annotations

import os
import re
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor, as_completed
from itertools import zip_longest
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

import frozen
import joblib
import psutil
import zmq
from jupyter_client.manager import AsyncKernelManager
from nbclient import NotebookClient
from nbclient.exceptions import CellExecutionError, CellTimeoutError, DeadKernelError
from nbformat import NotebookNode

from dqlab._book.outputs import EXECUTED

TIMEOUT = 600  # seconds for one cell; a busy machine is slow, and not wrong
COLOURS = re.compile(r"\x1b\[[\d;]*m")
# At exit, ipykernel closes a socket on which its control thread may still be sending, which prints a traceback.
AWAIT_CONTROL_THREAD = "__import__('atexit').register(get_ipython().kernel.control_thread.join, 5);"


class Ran(NamedTuple):
    """How a chapter's execution went.

    Attributes
    ----------
    path : Path
    seconds, processor : float
        By the clock, and of processor time on all cores.
    problem : str
        The cell that failed and its error; empty where all went well.
    """

    path: Path
    seconds: float
    processor: float
    problem: str = ""


def run(notebook: NotebookNode, folder: Path) -> float:
    """Execute a notebook in place, in a kernel of its own that starts in `folder`; return the processor seconds that it took."""
    spent = [0.0]

    def note(**_: object) -> None:
        times = psutil.Process(getattr(manager.provisioner, "pid", None)).cpu_times()
        spent[0] = times.user + times.system + times.children_user + times.children_system

    with TemporaryDirectory(prefix="dq") as private:
        # Sockets that are files in a private folder: nobody else can listen, so that the kernel has nothing to warn of.
        sockets = {"transport": "ipc", "ip": f"{private}/ipc"}
        if not zmq.has("ipc"):  # as on Windows
            sockets = {"transport": "tcp"}
        manager = AsyncKernelManager(kernel_name="python3", connection_file=f"{private}/kernel.json", **sockets)
        # What a cell prints is one block, in however many pieces it arrives.
        client = NotebookClient(notebook, km=manager, timeout=TIMEOUT, on_cell_executed=note, coalesce_streams=True)
        client.extra_arguments = [f"--IPKernelApp.exec_lines={AWAIT_CONTROL_THREAD}"]
        variables = environment() | hide_personal_settings(Path(private))
        client.execute(cwd=str(folder), env=variables, cleanup_kc=True)  # or the kernel would outlive its chapter
    return spent[0]


def environment() -> dict[str, str]:
    """What a chapter's kernel finds: this checkout's library, and the word that a book is being built."""
    path = os.pathsep.join([str(frozen.ROOT), *filter(None, [os.environ.get("PYTHONPATH")])])
    switches = dict.fromkeys(["DQLAB_BOOK", "DQLAB_OFFLINE", "PYDEVD_DISABLE_FILE_VALIDATION"], "1")
    return {**os.environ, "PYTHONPATH": path, **switches}


def hide_personal_settings(private: Path) -> dict[str, str]:
    """Return the variables that keep an author's settings out of a kernel's outputs. They point into the folder `private`."""
    matplotlibrc = private / "matplotlibrc"
    matplotlibrc.touch()
    # Python takes an empty variable for an unset one. PYTHONOPTIMIZE would skip a chapter's assertions.
    unset = dict.fromkeys(["PYTHONSTARTUP", "PYTHONOPTIMIZE", "PYTHONWARNINGS"], "")
    return {"IPYTHONDIR": str(private / "ipython"), "MATPLOTLIBRC": str(matplotlibrc), **unset}


def execute(path: Path, folder: str) -> Ran:
    """Execute a chapter and write its outputs into `folder`."""
    notebook, start, processor, problem = frozen.read(path), time.monotonic(), 0.0, ""
    try:
        processor = run(notebook, path.parent)
        frozen.save(path, notebook, folder)
    except (CellExecutionError, CellTimeoutError, DeadKernelError) as error:
        problem = explained(notebook, error)
    except frozen.MissingData as error:
        problem = str(error)
    return Ran(path, time.monotonic() - start, processor, problem)


def explained(notebook: NotebookNode, error: Exception) -> str:
    """The cell at which a notebook stopped, and why."""
    code = [cell for cell in notebook.cells if cell.cell_type == "code"]
    # nbclient notes when it begins a cell: the last one that it began is the one that failed.
    begun = [at for at, cell in enumerate(code) if "execution" in cell.metadata]
    if not begun:
        return f"Its kernel did not start: {error}"
    lines = code[begun[-1]].source.strip().splitlines()
    shown = "\n".join(f"    {line}" for line in lines[:12] + ["..."] * (len(lines) > 12))
    reason = f"{error.ename}: {error.evalue}" if isinstance(error, CellExecutionError) else str(error)
    return f"Code cell {begun[-1] + 1}:\n{shown}\n{COLOURS.sub('', reason).strip()}"


def apart(paths: Sequence[Path]) -> list[Path]:
    """The paths, neighbours far from each other: they use the same kernels, and side by side both would compile them."""
    half = (len(paths) + 1) // 2
    return [path for pair in zip_longest(paths[:half], paths[half:]) for path in pair if path]


def side_by_side(paths: Sequence[Path], folder: str = EXECUTED) -> list[Ran]:
    """Execute chapters on all cores and say, as each ends, how many are left. One that fails does not stop the others."""
    done: list[Ran] = []
    start = time.monotonic()
    with ThreadPoolExecutor(joblib.cpu_count()) as pool:  # unlike os.cpu_count, it respects a container's quota
        try:
            for future in as_completed([pool.submit(execute, path, folder) for path in apart(paths)]):
                done.append(future.result())
                print(line(done, len(paths), time.monotonic() - start), flush=True)
        except BaseException:  # somebody wants to stop: the kernels would go on
            pool.shutdown(wait=False, cancel_futures=True)
            for kernel in psutil.Process().children():
                kernel.terminate()
            raise
    return done


def line(done: Sequence[Ran], of: int, elapsed: float) -> str:
    """What there is to say when a chapter has ended."""
    last, left = done[-1], of - len(done)
    ended = f"{frozen.name(last.path):<48}{last.seconds:5.0f} s ({last.processor:.0f} s of processor time)"
    rest = f"{left} left, about {wait(elapsed / len(done) * left)}" if left else "the last one"
    if not last.problem:
        return f"{ended}; {rest}"
    file = last.path.relative_to(frozen.ROOT)
    way_on = f"Fix it, then build this chapter alone: make book ONLY={file}"
    return f"{frozen.name(last.path)} FAILED; {rest}\n{last.problem}\n{way_on}"


def wait(seconds: float) -> str:
    return f"{seconds / 60:.0f} min" if seconds > 90 else f"{seconds:.0f} s"
