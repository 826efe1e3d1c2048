"""An answer and its context as HTML: for the live page, for the book, and as a page that stands alone."""

from __future__ import annotations

import html
from collections.abc import Mapping
from pathlib import Path

from ... import figures
from .._files import FOLDER
from .._table import Table
from .._table.reports import render_columns
from .._warnings import render_warnings
from .answers import Answer, describe_size
from .catalogue import QUESTIONS, Question, Value
from .drawing import draw_answer

CHAPTER_FOLDERS = (Path(), Path(".."), FOLDER / "chapters")  # beside the contents, in a chapter, or from the command


def render_answer(answer: Answer) -> str:
    """The sentence, the figure with how to read it, the table and the warnings."""
    import pandas as pd

    question = QUESTIONS[answer.question].select(answer.values)
    view = question.curve if question.curve and answer.marks is not None else question
    parts = [f"<p><b>{html.escape(answer.sentence)}</b></p>"]
    if answer.curves:
        parts += [figures.show(draw_answer(answer), answer.sentence).html, f"<p>{html.escape(view.reading)}</p>"]
    if answer.rows:
        rows = pd.DataFrame(answer.columns, index=pd.Index(answer.rows, name="Method")).fillna("")
        parts.append(figures.table(rows, f"Means of {answer.trials} trials on one split of the rows").html)
    return "".join(parts) + render_warnings(answer.warnings)


def render_result(answer: Answer) -> str:
    """The answer, under a line with its settings."""
    heading = f"Table: {answer.table}; {QUESTIONS[answer.question].describe_values(answer.values)}"
    return f"<p><small>{html.escape(heading)}</small></p>{render_answer(answer)}"


def render_table(question: str, table: Table, values: Mapping[str, Value]) -> str:
    notes = "".join(f"<li>{html.escape(note)}</li>" for note in table.notes)
    size = html.escape(describe_size(question, table, values))
    return f'{render_warnings(table.warnings)}<p>{size}</p><ul style="padding-left:1.2em">{notes}</ul>'


def render_question(question: Question, is_varied: bool = False) -> str:
    """What to try, what the controls mean, the assumptions, and links to the chapters."""
    view = question.curve if question.curve and is_varied else question
    helps = [f"<li><b>{html.escape(one.label)}:</b> {html.escape(one.help)}</li>" for one in question.controls.values()]
    assumptions = html.escape(question.assumptions)
    for title, chapter in question.links.items():
        assumptions = assumptions.replace(title, link_chapter(title, chapter) or f"<i>{title}</i>")
    fallback = f"<i>{question.chapter_title}</i>; <code>dqlab book FOLDER</code> writes the chapters"
    return (
        f"<p><b>Try this.</b> {html.escape(view.suggestion)}</p>"
        f"<details><summary>What the controls mean</summary><ul>{''.join(helps)}</ul></details>"
        f"<p><b>Assumptions.</b> {assumptions}</p>"
        f"<p><b>Chapter:</b> {link_chapter(question.chapter_title, question.chapter) or fallback}.</p>"
    )


def link_chapter(title: str, chapter: str) -> str:
    """A link to the reader's copy of a chapter; "" if there is none."""
    copy = next(filter(Path.is_file, (folder / chapter for folder in CHAPTER_FOLDERS)), None)
    return f'<a href="{copy.as_posix()}" target="_blank">{title}</a>' if copy else ""


def render_document(answer: Answer, table: Table) -> str:
    """All that somebody needs who has only this page."""
    question = QUESTIONS[answer.question].select(answer.values)
    return (
        f"<h1>{html.escape(question.title)}</h1>{render_result(answer)}"
        f"<h2>The data</h2>{render_table(answer.question, table, answer.values)}{render_columns(table)}"
        f"<h2>Assumptions</h2><p>{html.escape(question.assumptions)}</p>"
        f"<p>Made with dqlab, whose book has the chapter <i>{question.chapter_title}</i> on these methods.</p>"
    )
