"""The command and `dqlab.compare` on a Dask cluster of processes as users start them: the same bytes as without one."""

import contextlib
import os
import re
import socket
import subprocess
import sys
import time
from pathlib import Path

import pytest
from click.testing import CliRunner

import dqlab as dq
from dqlab.command import main
from tests.conftest import ROOT
from tests.support.experiment_files import RACE

pytest.importorskip("distributed", reason="Dask is not installed: the extra cluster has it")
EXPERIMENT = f"stepsizes = [0.01, 0.05]\n{RACE}"
HERE = {**os.environ, "PYTHONPATH": str(ROOT), "DASK_DISTRIBUTED__WORKER__PROFILE__ENABLED": "False"}


@contextlib.contextmanager
def started(folder, *arguments):
    """A process of Dask's command; it is ended with all that it started."""
    log = folder / f"{arguments[0]}-{time.monotonic_ns()}.log"
    with log.open("w") as file:
        process = subprocess.Popen(
            [sys.executable, "-m", "dask", *map(str, arguments)], stdout=file, stderr=file, env=HERE, cwd=folder
        )
    try:
        yield log
    finally:
        process.terminate()
        try:
            process.wait(20)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()


def found(log, pattern, seconds=60):
    """What a process has said, as soon as it has."""
    for _ in range(10 * seconds):
        if match := re.search(pattern, log.read_text()):
            return match[1]
        time.sleep(0.1)
    raise AssertionError(log.read_text())


RUN = [sys.executable, "-c", "from dqlab.command import main; main()", "run", "race.toml"]  # as a user types it


def run_here(folder, *options):
    """The command in this process, which has the kernels already."""
    with contextlib.chdir(folder):
        return CliRunner().invoke(main, ["run", "race.toml", *options], catch_exceptions=False)


def files(folder):
    return {path.relative_to(folder): path.read_bytes() for path in sorted(Path(folder).rglob("*")) if path.is_file()}


@pytest.fixture
def folder(tmp_path):
    (tmp_path / "race.toml").write_text(EXPERIMENT)
    return tmp_path


def test_a_cluster_gives_the_same_bytes(folder):
    from distributed import Client

    with contextlib.ExitStack() as cluster:
        ended = cluster.enter_context(contextlib.ExitStack())
        options = "--host", "127.0.0.1", "--port", 0, "--no-dashboard", "--idle-timeout", "5 minutes"
        scheduler = ended.enter_context(started(folder, "scheduler", *options))
        address = found(scheduler, r"Scheduler at:\s+(tcp://127\.0\.0\.1:\d+)")

        log = folder / "early.log"
        options = {"cwd": folder, "env": HERE, "stdout": subprocess.PIPE, "text": True}
        options["stderr"] = cluster.enter_context(log.open("w"))
        early = cluster.enter_context(subprocess.Popen([*RUN, "--out", "early", "--cluster", address], **options))
        cluster.callback(early.kill)
        assert found(log, r"start some: dask worker (\S+)\n", seconds=120) == address

        options = "--host", "127.0.0.1", "--nthreads", 1, "--no-nanny", "--no-dashboard", "--local-directory", folder
        found(cluster.enter_context(started(folder, "worker", address, *options)), r"(Registered to)")
        printed = early.communicate(timeout=300)[0]
        assert early.returncode == 0 and "Traceback" not in log.read_text(), log.read_text()
        with Client(address) as client:
            (one,) = client.run(os.getpid).values()
            assert set(dq.lab.sweep(where, {}, trials=3, seed=0, backend="dask", progress=False).frame.process) == {one}
        found(cluster.enter_context(started(folder, "worker", address, *options)), r"(Registered to)")

        here = run_here(folder, "--out", "here")
        assert here.exit_code == 0, here.output
        assert printed.replace("early", "here") == here.stdout
        assert files(folder / "early") == files(folder / "here")

        race = {"own": (dq.algorithms.EF21(0.05), dq.quantizers.TopK(2, 6)), "gd": "gd"}
        arguments = {"unit": "steps", "trials": 3, "progress": False}
        with Client(address):
            dq.compare(race, spectra, 20, store=folder / "client", backend="dask", **arguments)
        dq.compare(race, spectra, 20, store=folder / "threads", **arguments)
        assert files(folder / "client") == files(folder / "threads")

        (folder / "race.toml").write_text(EXPERIMENT.replace("trials = 2", "trials = 20000"))
        options = {"cwd": folder, "env": HERE, "stderr": subprocess.PIPE, "text": True}
        lost = cluster.enter_context(subprocess.Popen([*RUN, "--out", "lost", "--cluster", address], **options))
        cluster.callback(lost.kill)
        while lost.poll() is None and not any((folder / "lost" / "trials" / "cells").glob("*.json")):
            time.sleep(0.1)
        ended.close()
        assert "the Dask scheduler does not answer any more" in lost.communicate(timeout=60)[1]
        assert lost.returncode == 2


def where(stream):
    return {"process": os.getpid()}


def spectra(stream):
    return dq.problems.random_spectrum(10.0, stream("problem"), n=6)


# The command, with a client that waits for 1 s instead of 10 s.
IMPATIENT = """
import distributed
from dqlab.command import main

Client = distributed.Client
distributed.Client = lambda address, timeout: Client(address, timeout=timeout / 10)
main()
"""


def test_a_scheduler_that_is_not_there_is_told(folder):
    with socket.socket() as taken:  # nobody listens there
        taken.bind(("127.0.0.1", 0))
        address = f"tcp://127.0.0.1:{taken.getsockname()[1]}"
        command = [sys.executable, "-c", IMPATIENT, "run", "race.toml", "--cluster", address]
        done = subprocess.run(command, cwd=folder, env=HERE, capture_output=True, text=True, timeout=300)
    assert done.returncode == 2 and f"no scheduler answers at {address}" in done.stderr
    assert "Traceback" not in done.stderr and not (folder / "race-results").exists()
