"""`dqlab example`: an experiment file to start from."""

from __future__ import annotations

import os
import shlex
import subprocess
from pathlib import Path
from typing import TYPE_CHECKING, TypedDict, Unpack

import click

from .._support._files import create_file
from .race import Refused

if TYPE_CHECKING:
    from ..tables.errors import Advice

SOURCE = Path(__file__).with_name("example.toml")
QUESTION_LIST = """\b
Questions:
  bits        How few bits does gradient descent need?
  sgd         How few bits does SGD need?
  stragglers  Should nodes wait?
  sparsity    How sparse can model and messages be?
  workers     Which of today's methods?"""
EXAMPLES = f"""{QUESTION_LIST}

\b
Examples:
  dqlab example logistic.toml
  dqlab run logistic.toml
  dqlab example own.toml --question bits --vary --set workers=4 --data clinic.csv --target ill"""
LARGE = 10**6  # bytes; a workbook of this size takes seconds
FLAGS = {
    "target": "--target",
    "positive": "--class",
    "drop": "--drop",
    "sheet": "--sheet",
    "skip": "--skip",
    "encoding": "--encoding",
    "gaps": "--gaps",
}  # by the field of a table's choice


class Choices(TypedDict):
    """The options that belong to --question."""

    data: str | None
    sheet: str | None
    skip: str | None
    encoding: str | None
    target: str | None
    positive: str | None
    drop: tuple[str, ...]
    gaps: tuple[str, ...]
    keep: tuple[str, ...]
    trust_rows: bool
    controls: tuple[str, ...]
    vary: bool


@click.command(epilog=EXAMPLES)
@click.option("--question", metavar="NAME", help="Write one of the workbench's five questions, listed below.")
@click.option("--data", metavar="TABLE", help="The question's table: your file, or breast_cancer, diabetes or wine.")
@click.option("--sheet", metavar="SHEET", help="The sheet of a workbook, if not the first one with a table.")
@click.option("--encoding", metavar="NAME", help="The encoding of a text file, if not UTF-8, such as cp1252.")
@click.option("--skip", metavar="ROWS", help="Rows of the file to leave out, numbered from 1, such as 1-4,6-14.")
@click.option("--trust-rows", is_flag=True, help="Use even the rows that do not seem to belong to the others.")
@click.option("--target", metavar="COLUMN", help="The column of your file to predict, by its name or its number.")
@click.option("--drop", metavar="COLUMN", multiple=True, help="A column to leave out; repeat it for several.")
@click.option(
    "--gaps", metavar="COLUMN", multiple=True, help="A column in which a code such as 9999 marks gaps; * for all."
)
@click.option("--keep", metavar="COLUMN", multiple=True, help="A suspicious column to use as it is.")
@click.option("--class", "positive", metavar="CLASS", help="The target's class to take against the rest.")
@click.option(
    "--set", "controls", metavar="NAME=VALUE", multiple=True, help="Set a control, as in --set bits=2 or --set split=1."
)
@click.option("--vary", is_flag=True, help="Write the curve of bits, sgd or sparsity, over all rates or penalties.")
@click.option(
    "--race",
    type=click.Path(file_okay=False, path_type=Path),
    metavar="FOLDER",
    help='Write the files of the race in "Which one should I use?" into FOLDER instead.',
)
@click.argument("file", type=click.Path(dir_okay=False, path_type=Path), required=False)
def example(file: Path | None, race: Path | None, question: str | None = None, **choices: Unpack[Choices]) -> None:
    """Write an example experiment to FILE, or print it.

    Without --question, it compares EF21, DIANA, MARINA and gradient descent on logistic regression over 20 workers.
    """
    if question is None and any(choices.values()):
        raise Refused("--data and its options, --set and --vary need a question, such as --question bits")
    if race is not None:
        if question is not None:
            raise Refused("expected --question or --race, got both")
        if file is not None:
            raise Refused("expected FILE or --race FOLDER, got both")
        write_race(race)
        return
    if question is None:
        text = SOURCE.read_text(encoding="utf-8")
    else:
        text = compose_question(question.lower(), choices, file.parent if file else Path())
    if file is None:
        click.echo(text, nl=False)
    else:
        write_new(text, file)
        click.echo(f"Wrote {file}. Run it with: dqlab run {file}")


def compose_question(name: str, choices: Choices, folder: Path) -> str:
    """Return a question's experiment file, and say on standard error how its table is prepared."""
    from ..workbench._questions.answers import describe_size
    from ..workbench._questions.catalogue import QUESTIONS
    from ..workbench._questions.files import format_question
    from ..workbench._questions.question import check_workers
    from ..workbench._table import SHIPPED, TableChoice, UnusableTable, prepare_table

    if name not in QUESTIONS:
        raise Refused(f"--question: expected one of {', '.join(QUESTIONS)}, got {name!r}")
    assignments = dict(text.lower().partition("=")[::2] for text in choices["controls"])
    split = assignments.pop("split", "0")
    if not split.isdecimal():
        raise Refused(f"--set: split is an integer from 0, not {split!r}")
    values = read_values(name, assignments, choices["vary"])
    choice = TableChoice(choices["data"] or SHIPPED[0], choices["target"], choices["positive"], choices["drop"])
    choice = choice._replace(
        sheet=choices["sheet"], skip=choices["skip"], split=int(split), encoding=choices["encoding"]
    )
    choice = choice._replace(trust_rows=choices["trust_rows"], gaps=choices["gaps"], keep=choices["keep"])
    announce_reading(choice.source)
    try:
        table = prepare_table(choice)
    except UnusableTable as error:
        rows = error.format_rows("--sheet")
        raise Refused(f"{FLAGS.get(error.field, '--data')}: {error.explain(spell_flag)}{rows}") from None
    if refusal := check_workers(table, values):
        raise Refused(f"--set: {refusal}")
    if table.excerpt and not table.excerpt.is_plain:
        click.echo(table.excerpt.format("--sheet").lstrip(), err=True)
    for line in (describe_size(name, table, values), *table.notes, *(f"Warning: {text}" for text in table.warnings)):
        click.echo(line, err=True)
    return format_question(name, table, folder, values)


def spell_flag(advice: Advice) -> str:
    flag = f"--{advice.option.replace('_', '-')}"
    if advice.value is True:
        return f"add {flag}"
    value = subprocess.list2cmdline([str(advice.value)]) if os.name == "nt" else shlex.quote(str(advice.value))
    return f"{'use' if advice.option == 'skip' else 'add'} {flag} {value}"  # a new --skip includes the earlier one


def read_values(name: str, assignments: dict[str, str], vary: bool) -> dict[str, float | str]:
    """The values of a question's controls; with `vary`, those of its curve."""
    from ..workbench._questions.catalogue import QUESTIONS

    question = QUESTIONS[name]
    try:
        values = question.parse_values(assignments)
    except ValueError as error:
        raise Refused(f"--set: {error}") from None
    if not vary:
        return values
    if question.curve is None:
        raise Refused(f"--vary: only {', '.join(name for name, one in QUESTIONS.items() if one.curve)} have a curve")
    if question.varied in assignments:
        raise Refused(f"--set: --vary tries all values of {question.varied}; leave out one of the two")
    return question.free(values)


def announce_reading(source: str) -> None:
    """Say why the command takes a while, if the file is large."""
    from ..workbench._files import read_stamp

    stamp = read_stamp(source)
    if stamp is not None and stamp.size > LARGE:
        advice = " A large workbook is slow; the same sheet as CSV is read much faster."
        click.echo(f"Reading {source} ...{advice if source.lower().endswith('.xlsx') else ''}", err=True)


def write_race(folder: Path) -> None:
    from ..experiments.which_one import FOLDER, list_files, staying

    sources = [*list_files().values(), *staying.list_files().values()]
    names = [source.relative_to(FOLDER) for source in sources]
    if taken := [name for name in names if (folder / name).exists()]:
        raise Refused(f"{folder / taken[0]} exists; name another folder")
    try:
        (folder / "staying").mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise Refused(f"{folder} cannot be written: {error.strerror}") from error
    for name in names:
        copy_file(FOLDER / name, folder / name)
    click.echo(f"Wrote {len(sources)} files. Run one with: dqlab run {folder / 'staying' / 'softmax-label-exact.toml'}")


def copy_file(source: Path, file: Path) -> None:
    write_new(source.read_text(encoding="utf-8"), file)


def write_new(text: str, file: Path) -> None:
    try:
        create_file(file, text.encode())
    except FileExistsError:
        raise Refused(f"{file} exists; name another file") from None
    except OSError as error:
        raise Refused(f"{file} cannot be written: {error.strerror}") from error
