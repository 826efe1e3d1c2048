"""Kernels that come compiled: from ``dqlab precompile`` in an environment, or from the wheel ``dqlab-kernels``.

They are compiled for a baseline instruction set, and used wherever the processor has it. ``DQLAB_PORTABLE_KERNELS``
names a folder to use instead of both; if it is empty, none are used.
"""

import functools
import os
import sys
from pathlib import Path

import numba
from llvmlite import binding

from . import wheel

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
    return list_subfolders(Path(root)) if root else []


def list_subfolders(root: Path) -> list[Path]:
    versions = f"{sys.implementation.cache_tag}-numba-{numba.__version__}"
    features = read_cpu_features()
    return [root.absolute() / versions / target for target, needed in TARGETS.items() if needed <= features]


def compare_processor() -> str:
    """Say why this processor cannot run the wheel's kernels; the result is empty if it can."""
    missing = sorted(TARGETS[wheel.TARGET] - read_cpu_features())
    return f"this processor lacks {', '.join(missing)}" if missing else ""


def find_wheel() -> Path | None:
    """The folder of the installed wheel, unless the user has asked for other kernels."""
    if VARIABLE in os.environ or getattr(numba.config, "CPU_NAME", None):
        return None
    return wheel.find_package()


def explain_unused_wheel() -> str:
    """Say why the installed wheel does not fit; the result is empty if it does, or if there is none."""
    package = find_wheel()
    if package is None:
        return ""
    return wheel.compare_versions(package) or compare_processor()


@functools.cache
def find_folders() -> list[Path]:
    """The portable kernels that this process uses, all for one target. There are none if ``NUMBA_CPU_NAME`` is set."""
    if getattr(numba.config, "CPU_NAME", None):
        return []
    folders = list_folders()
    package = find_wheel()
    if package and not explain_unused_wheel():
        folders = list_subfolders(package) + folders
    present = list(filter(os.path.isdir, folders))
    return [folder for folder in present if folder.name == present[0].name]


def find_folder() -> Path | None:
    """The first of `find_folders`."""
    return next(iter(find_folders()), None)


def list_targets(native: tuple[str, str, str]) -> list[tuple[str, ...]]:
    """The (system, processor, features) whose kernels this process loads, beginning with the one it compiles for."""
    folder = find_folder()
    if folder is None:
        return [native]
    # What is compiled here contains portable code, so a process without portable kernels must not find it.
    return [(*native, folder.name), (native[0], folder.name, "")]
