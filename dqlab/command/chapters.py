"""`dqlab book`: the chapters as notebooks, from a checkout or from an installed package."""

from __future__ import annotations

from pathlib import Path

import click

PARTS = ("differential", "precision", "collaborative", "adaptive", "workbench")


@click.command(epilog="\b\nExample:\n  dqlab book chapters\n  jupyter lab chapters")
@click.argument("folder", type=click.Path(file_okay=False, path_type=Path))
def book(folder: Path) -> None:
    """Write the chapters of the book into FOLDER, to open and change."""
    import shutil
    from importlib.util import find_spec

    found = chapters()
    if not found:
        raise click.ClickException("this installation has no chapters; install dqlab from a wheel, or from its sources")
    there = [place for place in found if (folder / place).exists()]
    if there:
        raise click.UsageError(f"{folder / there[0]} is there, and may be yours; name another folder")
    try:
        for place, source in found.items():
            (folder / place).parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(source, folder / place)
    except OSError as error:
        raise click.UsageError(f"{folder} cannot be written: {error.strerror}") from error
    click.echo(f"{folder}: {len(found)} chapters. Open them with: jupyter lab {folder}")
    if find_spec("myst_nb") is None:
        click.echo("They need myst-nb and JupyterLab: pip install myst-nb jupyterlab jupyterlab-myst")


def chapters() -> dict[str, Path]:
    """Where every chapter lies, by its place in the book."""
    root = Path(__file__).resolve().parents[2]
    checkout = root / "book"
    if (root / "_toc.yml").is_file():
        files = {
            path.relative_to(checkout).as_posix(): path for part in PARTS for path in (checkout / part).glob("*.ipynb")
        }
        return dict(sorted(files.items()))
    from importlib.metadata import files as installed

    found = {}
    for file in installed("dqlab") or ():
        _, mark, place = file.as_posix().partition("share/dqlab/book/")
        if mark and place.endswith(".ipynb"):
            found[place] = Path(str(file.locate()))
    return dict(sorted(found.items()))
