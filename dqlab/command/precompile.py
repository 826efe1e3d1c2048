"""`dqlab precompile`: compile portable kernels into the environment, for JupyterHub images and the wheel of kernels."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import click

from .chapters import find_root

EXAMPLES = "\b\nExamples:\n  dqlab precompile\n  dqlab precompile lecture.ipynb exercise.py"
REHEARSAL = Path(__file__).resolve().parents[1] / "workbench" / "_questions" / "rehearsal.py"
ERROR_LINES = 5  # shown from the output of a file that fails
# IPython alone would report success for a notebook that it cannot read. -P keeps the notebook's neighbours off the path.
RUN_NOTEBOOK = ["-P", "-c", "from nbclient.cli import main; main()", "--kernel_name=python3"]


@click.command(epilog=EXAMPLES)
@click.argument("files", nargs=-1, type=click.Path(exists=True, dir_okay=False, resolve_path=True, path_type=Path))
@click.option("--jobs", type=click.IntRange(min=1), default=1, show_default=True, help="Files to run at once.")
def precompile(files: tuple[Path, ...], jobs: int) -> None:
    """Compile kernels ahead, so that a container image starts warm.

    Runs FILES, which are notebooks or scripts, or else dqlab's own chapters, the README's calls and the workbench's five
    questions. The kernels of dqlab that they use are compiled for a baseline processor and stored in the Python
    environment, where every user finds them.
    """
    paths = list(files) or list_defaults()
    check_files(paths)
    folder = choose_folder()
    with tempfile.TemporaryDirectory() as temporary, ThreadPoolExecutor(jobs) as pool:
        environment = build_environment(folder, Path(temporary))
        succeeded = list(pool.map(lambda path: run_file(path, environment), paths))
        for kernel in Path(temporary).glob("dqlab-kernels/*.kernel"):
            folder.mkdir(exist_ok=True)
            shutil.copyfile(kernel, folder / kernel.name)
    click.echo(f"{folder}: {len(list(folder.glob('*.kernel')))} portable kernels")
    if not all(succeeded):
        raise click.ClickException(
            f"{succeeded.count(False)} of {len(paths)} files failed; their other kernels will be compiled on first use"
        )


def list_defaults() -> list[Path]:
    from dqlab._book.markup import MarkupError
    from dqlab._book.shipped import list_shipped

    root = find_root()
    try:
        return [*(root / "book" / chapter for chapter in list_shipped(root)), REHEARSAL]
    except MarkupError as error:
        raise click.ClickException(str(error)) from error


def check_files(paths: list[Path]) -> None:
    from importlib.util import find_spec

    for path in paths:
        if path.suffix not in (".ipynb", ".py"):
            raise click.UsageError(f"{path}: expected a notebook (.ipynb) or a script (.py)")
        if path.suffix == ".ipynb" and find_spec("myst_nb") is None:
            raise click.UsageError("running notebooks needs myst-nb: pip install myst-nb")


def choose_folder() -> Path:
    """Return the folder for the fastest target that this processor runs, after checking that it can be written."""
    from dqlab._jit import features, portable

    if not features.has("cache"):
        raise click.UsageError(
            "kernels cannot be cached here; unset NUMBA_DISABLE_JIT and DQLAB_PUBLIC_NUMBA, or install another numba"
        )
    folders = portable.list_folders()
    if not folders:
        raise click.UsageError(f"{portable.VARIABLE} is empty, which turns portable kernels off; unset it")
    folder = folders[0]
    try:
        # An empty folder for the target would already count as portable kernels.
        folder.parent.mkdir(parents=True, exist_ok=True)
        tempfile.TemporaryFile(dir=folder if folder.exists() else folder.parent).close()
    except OSError as error:
        raise click.UsageError(
            f"{folder} cannot be written ({error.strerror}); run the command as the owner of the environment, "
            f"or name another folder in {portable.VARIABLE}"
        ) from error
    return folder


def build_environment(folder: Path, cache: Path) -> dict[str, str]:
    """The environment of a process that compiles into `cache` whatever `folder` lacks."""
    return os.environ | {
        "DQLAB_KERNELS": str(folder),
        "DQLAB_REHEARSE": "1",  # controls draw every choice, and the corners of their ranges
        "IPYTHONDIR": str(cache / "ipython"),
        "MPLBACKEND": "agg",
        "NUMBA_CACHE_DIR": str(cache),
        "NUMBA_CPU_FEATURES": "",
        "NUMBA_CPU_NAME": folder.name,
    }


def run_file(path: Path, environment: dict[str, str]) -> bool:
    """Run a notebook or a script in its folder, report the outcome, and return whether it succeeded."""
    runner = RUN_NOTEBOOK if path.suffix == ".ipynb" else []
    done = subprocess.run(
        [sys.executable, *runner, str(path)],
        cwd=path.parent,
        env=environment,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
        errors="replace",
    )
    if done.returncode == 0:
        click.echo(f"{path.name}: done")
    else:
        click.echo("\n  ".join([f"{path.name}: failed", *done.stdout.strip().splitlines()[-ERROR_LINES:]]), err=True)
    return done.returncode == 0
