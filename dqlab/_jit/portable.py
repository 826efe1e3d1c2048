"""Kernels that ``dqlab precompile`` stores in an environment, so that an image starts warm on any processor.

They are compiled for a baseline instruction set, and used wherever the processor has it. ``DQLAB_PORTABLE_KERNELS``
names another folder for them; if it is empty, none are used.
"""

import functools
import os
import sys
from pathlib import Path

import numba
from llvmlite import binding

VARIABLE = "DQLAB_PORTABLE_KERNELS"
# LLVM's names of processors, the fastest first, with the features that their code needs.
TARGETS = {
    "x86-64-v3": set("avx avx2 bmi bmi2 cx16 f16c fma lzcnt movbe popcnt sahf sse3 sse4.1 sse4.2 ssse3 xsave".split()),
    "generic": set(),
}


def read_cpu_features() -> set[str]:
    """The processor features that numba compiles for: those of ``NUMBA_CPU_FEATURES``, or else the host's."""
    flags = getattr(numba.config, "CPU_FEATURES", None)
    if flags is None:
        try:
            flags = binding.get_host_cpu_features().flatten() if getattr(numba.config, "ENABLE_AVX", True) else ""
        except RuntimeError:  # LLVM cannot tell on this system
            flags = ""
    return {flag[1:] for flag in flags.split(",") if flag.startswith("+")}


def list_folders() -> list[Path]:
    """The folders whose kernels could run in this process, the fastest first. Each is named after its target."""
    root = os.environ.get(VARIABLE, os.path.join(sys.prefix, "share", "dqlab", "kernels"))
    if not root:
        return []
    versions = f"{sys.implementation.cache_tag}-numba-{numba.__version__}"
    features = read_cpu_features()
    return [Path(root).absolute() / versions / target for target, needed in TARGETS.items() if needed <= features]


@functools.cache
def find_folder() -> Path | None:
    """The portable kernels that this process uses. There are none if ``NUMBA_CPU_NAME`` asks for a processor."""
    if getattr(numba.config, "CPU_NAME", None):
        return None
    return next(filter(os.path.isdir, list_folders()), None)


def list_targets(native: tuple[str, str, str]) -> list[tuple[str, ...]]:
    """The (system, processor, features) whose kernels this process loads, beginning with the one it compiles for."""
    folder = find_folder()
    if folder is None:
        return [native]
    # What is compiled here contains portable code, so a process without portable kernels must not find it.
    return [(*native, folder.name), (native[0], folder.name, "")]
