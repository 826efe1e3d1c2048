"""Install the frameworks into an environment that sees the packages of this one, and changes none of them."""

import shutil
import subprocess
import sys
import sysconfig
import venv
from importlib.util import find_spec
from pathlib import Path

REQUIREMENTS = Path(__file__).resolve().with_name("requirements.txt")
FOLDER = REQUIREMENTS.parents[2] / "_build" / "recipes"


def install_frameworks() -> Path:
    """Create the environment unless it is current, and return the folder of its programs."""
    if find_spec("torch") is None:
        sys.exit(f"The tests of the recipes need PyTorch. Run make torch, or install a CPU build into {sys.prefix}.")
    programs = FOLDER / "bin"
    parent = sysconfig.get_path("purelib")
    stamp = FOLDER / "installed.txt"
    wanted = f"{parent}\n{REQUIREMENTS.read_text('utf8')}"
    if stamp.is_file() and stamp.read_text("utf8") == wanted:
        return programs
    shutil.rmtree(FOLDER, ignore_errors=True)
    venv.create(FOLDER, symlinks=True)
    packages = Path(sysconfig.get_path("purelib", "venv", {"base": str(FOLDER)}))
    (packages / "parent.pth").write_text(f"import site; site.addsitedir({parent!r})\n", "utf8")
    options = ["--quiet", "--disable-pip-version-check", "--no-compile", "--no-deps", "--ignore-installed"]
    subprocess.run([programs / "python", "-m", "pip", "install", *options, "-r", REQUIREMENTS], check=True)
    stamp.write_text(wanted, "utf8")
    return programs


if __name__ == "__main__":
    install_frameworks()
