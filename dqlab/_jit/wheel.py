"""The optional wheel ``dqlab-kernels``: its name, and the versions that it fits.

It holds portable kernels, and the versions that compiled them. It requires no package, so installing it never changes
numba or NumPy; a wheel that does not fit is ignored instead.
"""

import importlib.util
import json
import sys
from pathlib import Path

import llvmlite
import numba
import numpy as np
from llvmlite import binding

import dqlab

PACKAGE = "dqlab_kernels"
VERSIONS_FILE = "versions.json"
PLATFORM = "linux-x86_64"
TARGET = "x86-64-v3"


def list_compiler_versions() -> dict[str, str]:
    """The versions that machine code depends on. numba treats all patch releases of Python and NumPy alike."""
    return {
        "Python": f"{sys.version_info.major}.{sys.version_info.minor}{getattr(sys, 'abiflags', '')}",
        "numba": numba.__version__,
        "llvmlite": llvmlite.__version__,
        "NumPy": ".".join(np.__version__.split(".")[:2]),
    }


def list_versions() -> dict[str, str]:
    """What has to be the same where a wheel is built and where it is used."""
    return {"dqlab": dqlab.__version__, **list_compiler_versions(), "LLVM target": binding.get_process_triple()}


def name_wheel() -> str:
    """The file name of the wheel for this environment. Its build tag tells the wheels of one release apart."""
    versions = list_versions()
    python = "cp" + versions["Python"].replace(".", "")
    build = f"0_numba{versions['numba']}_numpy{versions['NumPy']}"
    return f"{PACKAGE}-{versions['dqlab']}-{build}-{python}-none-{PLATFORM.replace('-', '_')}.whl"


def find_package() -> Path | None:
    """The folder of the installed wheel."""
    spec = importlib.util.find_spec(PACKAGE)
    return Path(spec.origin).parent if spec and spec.origin else None


def compare_versions(package: Path) -> str:
    """Say how the installed wheel differs from this environment; the result is empty if it fits."""
    try:
        built = dict(json.loads((package / VERSIONS_FILE).read_bytes()))
    except (OSError, ValueError, TypeError):
        return f"its file {VERSIONS_FILE} cannot be read"
    for name, version in list_versions().items():
        if built.get(name) != version:
            return f"it was built for {name} {built.get(name)}, and this is {name} {version}"
    return ""
