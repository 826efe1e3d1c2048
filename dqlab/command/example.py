"""`dqlab example`: an experiment file to start from."""

from __future__ import annotations

from pathlib import Path

import click

from .race import Refused

SOURCE = Path(__file__).with_name("example.toml")


@click.command(epilog="\b\nExample:\n  dqlab example logistic.toml\n  dqlab run logistic.toml")
@click.argument("file", type=click.Path(dir_okay=False, path_type=Path), required=False)
def example(file: Path | None) -> None:
    """Write an example experiment to FILE, or print it.

    It compares EF21, DIANA, MARINA and gradient descent on logistic regression over 20 workers.
    """
    text = SOURCE.read_text(encoding="utf-8")
    if file is None:
        click.echo(text, nl=False)
        return
    try:
        with file.open("x", encoding="utf-8") as written:
            written.write(text)
    except FileExistsError:
        raise Refused(f"{file} exists; name another file") from None
    except OSError as error:
        raise Refused(f"{file} cannot be written: {error.strerror}") from error
    click.echo(f"Wrote {file}. Run it with: dqlab run {file}")
