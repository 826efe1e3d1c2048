"""The line about compiling: in a terminal and a live notebook, and nowhere else."""

import os
import select
import subprocess
import sys

import pytest
from jupyter_client.manager import start_new_kernel

from dqlab._jit import notice
from tests.conftest import ROOT

pty = pytest.importorskip("pty")

# `compile_for` replaces the notice's clock, so no test depends on how long compiling really takes.
KERNELS = """
import sys, time, types
import dqlab as dq
from numba.core import event
from dqlab._jit import compiler, notice

MINUTE = 60
notice.DELAY = 20 * MINUTE
now = [0]
notice.time = types.SimpleNamespace(monotonic=lambda: now[0])

def compile_while(action, cache=True):
    actions = [action]

    class InFirstPass(event.Listener):
        def on_start(self, _):
            while actions:
                actions.pop()()

        def on_end(self, _):
            pass

    number = time.time_ns()  # a constant of its own, so that the kernel is in no cache yet
    with event.install_listener("numba:run_pass", InFirstPass()):
        dq.jit(lambda: number, cache=cache)()

def compile_for(minutes, cache=True):
    def advance():
        now[0] += minutes * MINUTE
    compile_while(advance, cache)

def wait_for_line():
    while not compiler._notice._shown.locked():
        time.sleep(0.01)

def start_again():
    compiler._notice = notice.Notice()

def mark(text):
    print(text, file=sys.stderr, flush=True)
"""

SCRIPT = """
import os
from joblib import Parallel, delayed
from kernels import *

for number in range(4):
    compile_for(8)
    mark(number)

mark("uncached")
start_again()
compile_for(1, cache=False)
compile_for(30)

mark("workers")
Parallel(n_jobs=2)([delayed(compile_for)(30)])

for name in ("DQLAB_BOOK", "LOCAL_RANK"):
    mark(name)
    start_again()
    os.environ[name] = "1"
    compile_for(30)
    del os.environ[name]

mark("unwritable")
start_again()
notice.cache_files = types.SimpleNamespace(folder=lambda: __import__("pathlib").Path("kernels.py", "cache"))
compile_for(30)
"""

ONCE = f"{notice.COMPILING} This happens once: they are cached for later runs."
PATIENCE = 300  # seconds, after which a test that would hang fails


@pytest.fixture
def environment(tmp_path):
    (tmp_path / "kernels.py").write_text(KERNELS)
    inherited = {name: value for name, value in os.environ.items() if name not in ("DQLAB_BOOK", "LOCAL_RANK")}
    return inherited | {"PYTHONPATH": f"{tmp_path}{os.pathsep}{ROOT}", "NUMBA_CACHE_DIR": str(tmp_path / "cache")}


def read_terminal(code, environment, folder):
    """Run code with standard error on a terminal, and return its lines. Each is answered on standard input."""
    ours, theirs = pty.openpty()
    command = [sys.executable, "-c", code]
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": theirs, "bufsize": 0}
    shown = b""
    with subprocess.Popen(command, cwd=folder, env=environment, **pipes) as child, open(ours, "rb", 0) as terminal:
        os.close(theirs)
        try:
            while select.select([terminal], [], [], PATIENCE)[0] and (data := terminal.read(1024)):
                shown += data
                if b"waiting" in shown and shown.endswith(b"runs.\r\n"):
                    child.stdin.write(b"\n")
        except OSError:  # how Linux reports that the terminal was closed
            pass
        printed, _ = child.communicate()
    assert (child.returncode, printed) == (0, b""), shown
    return shown.decode().splitlines()


def test_a_terminal_gets_one_true_line_when_the_total_is_long(environment, tmp_path):
    assert read_terminal(SCRIPT, environment, tmp_path) == [
        *("0", "1", ONCE, "2", "3"),
        "uncached",
        f"{notice.COMPILING} Some use code of yours that is not cached, and are compiled at every start.",
        *("workers", "DQLAB_BOOK", "LOCAL_RANK"),
        "unwritable",
        f"{notice.COMPILING} This happens at every start, because kernels.py/cache is not writable.",
    ]


def test_the_line_appears_while_a_long_kernel_is_still_compiling(environment, tmp_path):
    code = "from kernels import *; notice.DELAY = 0.01; mark('waiting'); compile_while(input); mark('compiled')"
    assert read_terminal(code, environment, tmp_path) == ["waiting", ONCE, "compiled"]


def test_pipes_get_nothing(environment):
    code = "from kernels import *; compile_for(30); print(now)"
    done = subprocess.run([sys.executable, "-c", code], env=environment, capture_output=True, text=True)
    assert (done.stdout, done.stderr) == ("[1800]\n", "")


def test_a_notebook_gets_the_line_only_from_a_front_end_with_a_user(environment):
    """JupyterLab allows input. nbclient, which builds pages and grades, and nbval do not."""
    manager, client = start_new_kernel(startup_timeout=PATIENCE, env=environment)

    def run(code, allow_stdin):
        texts = []
        reply = client.execute_interactive(
            code,
            allow_stdin=allow_stdin,
            timeout=PATIENCE,
            output_hook=lambda message: texts.append(message["content"].get("text", "")),
        )
        assert reply["content"]["status"] == "ok", reply["content"]
        return "".join(texts)

    try:
        assert run("from kernels import *; compile_for(30)", allow_stdin=False) == ""
        assert run("%%capture captured\ncompile_for(30)", allow_stdin=True) == ""
        assert run("compile_for(30); compile_for(30)", allow_stdin=True) == ONCE + "\n"
        from_timer = "start_again(); notice.DELAY = 0; compile_while(wait_for_line)"
        assert run(from_timer, allow_stdin=True) == ONCE + "\n"
    finally:
        client.stop_channels()
        manager.shutdown_kernel(now=True)
