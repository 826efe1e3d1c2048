"""Run Python code at the lowest priority, in processes that do not outlive their owner.

The owner holds a pipe to a supervisor, which starts the worker. The pipe closes however the owner ends, even by
SIGKILL, and the supervisor then ends the worker's process group. A thread of the worker could not do this, because
compiled code may hold the GIL. The supervisor has its own group too, so it survives a signal to the owner's group.

Neither starts a session: Linux can divide processor time equally between sessions, whatever their priority.
"""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import sys
import tempfile
import threading
import time
from subprocess import DEVNULL, PIPE

LOWEST_PRIORITY = 19
POLL_SECONDS = 0.1
GRACE_SECONDS = 1.0  # joblib's resource tracker ignores SIGTERM, and frees shared memory once the others have ended
# The number of numba's threads stays the reader's, because it decides which kernels are used.
VARIABLES = {"DQLAB_OFFLINE": "1", "MPLBACKEND": "agg", "OPENBLAS_NUM_THREADS": "1", "OMP_WAIT_POLICY": "passive"}


class Job:
    """Runs `code` silently in an empty folder, where it can import only installed packages."""

    def __init__(self, code: str) -> None:
        command = [sys.executable, "-I", __file__, code]
        self.cancelled = False
        if sys.platform == "win32":
            flags = subprocess.CREATE_NEW_PROCESS_GROUP
            self.supervisor = subprocess.Popen(command, stdin=PIPE, stdout=DEVNULL, stderr=DEVNULL, creationflags=flags)
        else:
            self.supervisor = subprocess.Popen(command, stdin=PIPE, stdout=DEVNULL, stderr=DEVNULL, process_group=0)

    def poll(self) -> int | None:
        """Return the exit status, or None while the job runs."""
        return self.supervisor.poll()

    def cancel(self) -> None:
        """Tell the supervisor to end the job."""
        assert self.supervisor.stdin is not None
        self.supervisor.stdin.close()
        self.cancelled = True

    def close(self) -> None:
        """End the job, and wait for it."""
        self.cancel()
        self.supervisor.wait()


def start_worker(code: str, folder: str) -> subprocess.Popen[bytes]:
    command = [sys.executable, "-c", code]
    variables = os.environ | VARIABLES | {"IPYTHONDIR": folder, "TMPDIR": folder}
    variables["PYTHONIOENCODING"] = "utf8"  # in Windows' code page, printing a Greek letter would end a cell
    variables.pop("PYTHONPATH", None)  # it may name the reader's folder
    if sys.platform == "win32":
        flags = subprocess.IDLE_PRIORITY_CLASS
        return subprocess.Popen(command, cwd=folder, env=variables, stdin=DEVNULL, creationflags=flags)
    else:
        return subprocess.Popen(
            command,
            cwd=folder,
            env=variables,
            stdin=DEVNULL,
            process_group=0,
            preexec_fn=lambda: os.nice(LOWEST_PRIORITY),
        )


def end_worker(worker: subprocess.Popen[bytes]) -> None:
    """End the worker and the processes that it has started."""
    if sys.platform == "win32":
        # A process that inherits the owner's pipe can block at its start while a thread here reads that pipe.
        with contextlib.suppress(OSError):
            subprocess.run(["taskkill", "/F", "/T", "/PID", str(worker.pid)], stdin=DEVNULL)
        worker.kill()  # if taskkill is missing or has failed, the server would wait for the whole chapter
    else:
        with contextlib.suppress(ProcessLookupError, PermissionError):  # the group is empty; macOS raises either
            os.killpg(worker.pid, signal.SIGTERM)
            deadline = time.monotonic() + GRACE_SECONDS
            while time.monotonic() < deadline:
                time.sleep(POLL_SECONDS)
                worker.poll()  # a zombie would count as a member
                os.killpg(worker.pid, 0)
            os.killpg(worker.pid, signal.SIGKILL)
    worker.wait()


def supervise(code: str) -> int:
    """Run the worker until it ends or standard input closes, clean up, and return its exit status."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # raises, so that the cleanup runs
    with tempfile.TemporaryDirectory(prefix="dq", ignore_cleanup_errors=True) as folder:
        worker = start_worker(code, folder)
        try:
            pipe_reader = threading.Thread(target=os.read, args=(sys.stdin.fileno(), 1), daemon=True)
            pipe_reader.start()
            while pipe_reader.is_alive() and worker.poll() is None:
                pipe_reader.join(POLL_SECONDS)
        finally:
            end_worker(worker)
    return worker.returncode


if __name__ == "__main__":
    sys.exit(supervise(sys.argv[1]))
