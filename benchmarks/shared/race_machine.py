"""What `training_race.py` records about the Linux machine that it is timed on."""

import os
import time
from pathlib import Path

import numpy as np


def read_clocks() -> np.ndarray:
    """Seconds of wall time, of processor time of all processes, and of this process with its children."""
    user, nice, system = map(int, Path("/proc/stat").read_text().split()[1:4])
    busy = (user + nice + system) / os.sysconf("SC_CLK_TCK")
    times = os.times()
    own = times.user + times.system + times.children_user + times.children_system
    return np.array([time.perf_counter(), busy, own])
