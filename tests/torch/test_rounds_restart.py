"""`Rounds` in fresh processes under torchrun: a rank is killed, and ranks have different vector instructions."""

import pytest

from tests.support.ranks import call_torchrun

pytest.importorskip("torch")

SCRIPT = """
import os, signal, sys
from pathlib import Path

rank = int(os.environ["RANK"])
job = sys.argv[1]
if rank == 1:
    os.environ["ATEN_CPU_CAPABILITY"] = "default"
if rank == 1 and job == "generic":
    os.environ.update(NUMBA_CPU_NAME="generic", NUMBA_CPU_FEATURES="")

import torch
from tests.support.rounds import EVERY_OPTION, Loop

torch.distributed.init_process_group("gloo")
if job == "resume":
    Path(f"resumed{rank}").write_bytes(Loop(rank, **EVERY_OPTION).load(f"rank{rank}.pt").train(15).finish())
else:
    Path(f"whole{rank}").write_bytes(Loop(rank, **EVERY_OPTION).train(15).finish())
    Path(f"unbiased{rank}").write_bytes(Loop(rank).train(15).finish())
if job == "kill":
    signal.signal(signal.SIGTERM, signal.SIG_IGN)  # torchrun would end the survivor, as it cannot on another host
    loop = Loop(rank, **EVERY_OPTION).train(6)
    loop.save(f"rank{rank}.pt")
    loop.train(9)
    torch.distributed.barrier()
    if rank == 1:
        os.kill(os.getpid(), signal.SIGKILL)
    loop.train(15)
torch.distributed.destroy_process_group()
"""


def start(folder, job):
    (folder / "train.py").write_text(SCRIPT, encoding="utf8")
    return call_torchrun(f"--standalone --nproc-per-node 2 train.py {job}", folder)


def are_equal(folder, *names):
    return len({(folder / f"{name}{rank}").read_bytes() for name in names for rank in (0, 1)}) == 1


def test_a_killed_rank_is_reported_and_the_job_resumes_bit_for_bit(tmp_path):
    assert "another rank did not answer after step 12" in start(tmp_path, "kill").stderr
    resumed = start(tmp_path, "resume")
    assert resumed.returncode == 0, resumed.stderr
    assert are_equal(tmp_path, "whole", "resumed")


@pytest.mark.exhaustive
def test_a_rank_without_vector_instructions_in_its_kernels_ends_with_the_same_model(tmp_path):
    done = start(tmp_path, "generic")
    assert done.returncode == 0, done.stderr
    assert are_equal(tmp_path, "whole")
    assert are_equal(tmp_path, "unbiased")
