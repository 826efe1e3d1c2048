"""Run the notebooks and the core suite strictly, with other rounding: ``make test-platform``.

NumPy and SciPy come from conda-forge, with BLIS and the reference LAPACK in place of OpenBLAS. NumPy and numba use only
the instructions that every processor of this architecture has. All versions are the locked ones, so a difference from
the stored outputs is due to rounding. Arguments select notebooks or tests. The environment stays in _build.
"""

import os
import platform
import shlex
import shutil
import subprocess
import sys
from importlib.metadata import version
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
HOME = ROOT / "_build" / "second-platform"
PYTHON = str(HOME / "bin" / "python")
LIST_FEATURES = "import numpy; print(*numpy.show_config('dicts')['SIMD Extensions'].get('found', []))"


def install_environment() -> None:
    """Create the environment, unless it was made from the present requirements."""
    stamp = HOME / "requirements.stamp"
    requirements = (ROOT / "requirements.lock").read_bytes() + (ROOT / "pyproject.toml").read_bytes()
    if stamp.exists() and stamp.read_bytes() == requirements:
        return
    conda = shutil.which("micromamba") or shutil.which("mamba") or shutil.which("conda")
    if conda is None:
        sys.exit("The second platform comes from conda-forge. Put micromamba, mamba or conda on the PATH.")
    print(f"Installing the second platform into {HOME.relative_to(ROOT)}", flush=True)
    shutil.rmtree(HOME, ignore_errors=True)
    python = ".".join(platform.python_version_tuple()[:2])
    packages = [f"python={python}", "pip", f"numpy={version('numpy')}", f"scipy={version('scipy')}", "libblas=*=*blis"]
    create = [conda, "create", "--yes", "--quiet", "--override-channels", "--channel", "conda-forge"]
    subprocess.run([*create, "--prefix", str(HOME), *packages], check=True)
    pip = [PYTHON, "-m", "pip", "install", "--quiet", "--no-compile", "--constraint", "requirements.lock"]
    subprocess.run([*pip, "--editable", ".[book,cluster,grading,jax,test]"], cwd=ROOT, check=True)
    stamp.write_bytes(requirements)


def main(selection: list[str]) -> int:
    install_environment()
    os.environ.pop("NPY_DISABLE_CPU_FEATURES", None)  # NumPy does not list what is already disabled
    variables = {
        "NPY_DISABLE_CPU_FEATURES": subprocess.check_output([PYTHON, "-c", LIST_FEATURES], text=True).strip(),
        "NUMBA_CPU_NAME": "generic",
        "NUMBA_CPU_FEATURES": "",
        "STRICT": "1",
    }
    print(*(f"{name}={shlex.quote(value)}" for name, value in variables.items()), flush=True)
    pytest = [PYTHON, "-m", "pytest", "-q", "-n", "auto", "--dist", "loadfile", "--nbval-lax", "--nbval-current-env"]
    tests = selection or ["-m", "not exhaustive", "--suite=core", "book", "tests"]
    return subprocess.run([*pytest, *tests], cwd=ROOT, env=os.environ | variables).returncode


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
