"""The live page of the five questions."""

from __future__ import annotations

import functools
import html
import json
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import NamedTuple

from ..._support._files import save_files
from ...comparison import Comparison
from ...comparison._export import export
from ...explore._widgets import name_tooltip
from .._background import Progress
from .._export import Extras
from .._files import Stamp
from .._page import FIELD, LivePage, build_button
from .._table import SHIPPED, Table, TableChoice
from .._table.anonymous import hide_names
from .._table.copying import copy_used
from .._table.reports import render_columns
from . import stored
from .answers import Answer, compute_answer
from .catalogue import QUESTIONS, Value
from .drawing import draw_answer
from .duration import render_durations
from .files import format_closing, format_opening, tabulate_answer
from .question import check_workers
from .reports import render_document, render_question, render_result, render_table
from .settings_file import Saved, name_copy, write_table
from .table_controls import TableControls

UNUSABLE = "The table cannot be used yet: see the marked message above."
RESUMED = "These are your last table and settings. For those in the cell, write ask in place of resume."
COMPILING = "<p>A question's first run also compiles, which can take a minute or two.</p>"


class Settings(NamedTuple):
    choice: TableChoice
    stamp: Stamp | None
    question: str
    values: dict[str, Value]  # those of a curve lack the varied control


class QuestionsPage(LivePage[Settings]):
    """The five questions at a kernel. Every question keeps the values of its controls."""

    def __init__(self, choice: TableChoice, question: str, values: Mapping[str, Value], is_varied: bool) -> None:
        import ipywidgets as w

        super().__init__()
        self._memory: Path | None = None  # the file that keeps the settings
        self._remembered = b""
        self._is_damaged = False  # whether that file has something that could not be restored
        self._notice = w.HTML()
        vary = build_button("Vary", self.vary, "success", "Try all rates or penalties, and draw the curve.")
        self.buttons = {"Vary": vary} | self.buttons
        self._is_varied = {name: one.curve is not None for name, one in QUESTIONS.items()}
        self._is_varied[question] &= is_varied
        titles = [(one.title, name) for name, one in QUESTIONS.items()]
        looks = name_tooltip("What to ask about the table.") | {"layout": FIELD["layout"]}
        self._question = w.Dropdown(options=titles, value=question, **looks)
        self._question.observe(self._follow_controls, "value")
        self._menus: dict[str, dict[str, w.Dropdown]] = {name: {} for name in QUESTIONS}
        for name, menus in self._menus.items():
            start = values if name == question else QUESTIONS[name].defaults
            for key, control in QUESTIONS[name].controls.items():
                options = [(control.format_value(value), value) for value in control.values]
                looks = name_tooltip(control.help) | FIELD
                menus[key] = w.Dropdown(options=options, value=start[key], description=control.label, **looks)
                menus[key].observe(functools.partial(self._change_control, key), "value")
        self._data = TableControls(choice, self._picker, self._announce, self._follow_controls)
        self._panel = w.VBox()
        self._duration = w.HTML()
        self._about_table = w.HTML()
        self._columns_above = w.HTML()  # of a file, whose reading the user should check
        self._columns_below = w.HTML()
        self._about_question = w.HTML()
        self._call = w.HTML()
        # The titles need the panel's whole width, so this label stands above its menu.
        self._question.description = "Question"
        self._question.add_class("dq-stacked")
        controls = [self._notice, *self._data.main, self._question, self._panel]
        left = [self._duration, self._about_table, *self._data.details]
        self._arrange(controls, left, [self._columns_below, self._about_question, self._call], [self._columns_above])
        self._follow_controls()

    def run(self, wait: bool = False) -> None:
        """Run the question at the values of the controls, in the background unless `wait` is true."""
        self._is_varied[self._question.value] = False
        super().run(wait)

    def vary(self, wait: bool = False) -> None:
        """Compute the question's curve over all rates or penalties, in the background unless `wait` is true."""
        if QUESTIONS[self._question.value].curve is None:
            raise ValueError(f"question: {self._question.value!r} has no curve; use run")
        self._is_varied[self._question.value] = True
        super().run(wait)

    def _restore(self, saved: Saved) -> None:
        """Restore the settings that the arguments of `ask` cannot express."""
        self._data.restore(saved.tables)
        for name, values in saved.controls.items():
            for key, value in values.items():
                self._menus[name][key].value = value
        for name, question in QUESTIONS.items():
            self._is_varied[name] = saved.varied.get(name, self._is_varied[name]) and question.curve is not None
        self._follow_controls()

    def _remember(self, file: Path, saved: Saved) -> None:
        """From now on, save every change of the settings in this file."""
        self._memory = file.absolute()
        self._remembered = self._encode_settings()
        self._is_damaged = bool(saved.refused)
        sentences = [RESUMED] if saved.choice else []
        if saved.refused:
            sentences.append(f"Of the settings in {file}, these were reset: {'; '.join(saved.refused)}.")
            sentences.append(f"With your next change, that file is kept as {name_copy(file).name}.")
        self._notice.value = f'<p role="status">{html.escape(" ".join(sentences))}</p>' if sentences else ""

    def _encode_settings(self) -> bytes:
        settings = self._read_settings()
        arguments = {"table": settings.choice.source, "target": settings.choice.target} | list_keywords(settings)
        controls = {name: {key: menu.value for key, menu in menus.items()} for name, menus in self._menus.items()}
        saved = {"arguments": arguments, "controls": controls, "varied": self._is_varied}
        tables = [write_table(table) for table in self._data.visits.tables.values()]
        return json.dumps(saved | {"table_settings": tables}, indent=1).encode()

    def _save_settings(self, file: Path) -> None:
        is_mistyped = self._data.stamp is None and self._data.choice.source not in SHIPPED
        if is_mistyped or (encoded := self._encode_settings()) == self._remembered:
            return
        try:
            file.parent.mkdir(exist_ok=True)
            if self._is_damaged and file.exists():
                file.rename(name_copy(file))
            self._is_damaged = False
            save_files({file: encoded})
            self._remembered = encoded
            self._notice.value = ""
        except OSError as error:
            self._notice.value = html.escape(f"The settings could not be saved in {file.parent}: {error.strerror}.")

    def _change_control(self, key: str, change: object) -> None:
        if key == QUESTIONS[self._question.value].varied:  # it would not change the curve
            self._is_varied[self._question.value] = False
        self._follow_controls()

    def _read_settings(self) -> Settings:
        name = self._question.value
        values = {key: menu.value for key, menu in self._menus[name].items()}
        if self._is_varied[name]:
            values = QUESTIONS[name].free(values)
        return Settings(self._data.choice, self._data.stamp, name, values)

    def _follow_controls(self, change: object = None) -> None:
        self._data.follow_file()
        settings = self._read_settings()
        question = QUESTIONS[settings.question]
        table = self._data.table
        self._panel.children = list(self._menus[settings.question].values())
        self.buttons["Vary"].layout.display = "" if question.curve else "none"
        self._about_question.value = render_question(
            question.select(settings.values), self._is_varied[settings.question]
        )
        menus = {key: menu.value for key, menu in self._menus[settings.question].items()}
        self._duration.value = ""
        if table and not self._find_obstacle(settings):
            self._duration.value = render_durations(settings.question, table, menus) + COMPILING
        self._about_table.value = render_table(settings.question, table, settings.values) if table else ""
        columns = render_columns(table) if table else ""
        self._columns_above.value = columns if settings.stamp else ""
        self._columns_below.value = "" if settings.stamp else columns
        self._call.value = self._restoring = render_call(settings)
        if self._memory:
            self._save_settings(self._memory)
        super()._follow_controls()

    def _find_obstacle(self, settings: Settings) -> str:
        """Why these settings cannot run; "" if they can."""
        if self._data.table is None:
            return UNUSABLE
        refusal = check_workers(self._data.table, settings.values)
        return refusal and f"{refusal}."

    def _compute(self, settings: Settings) -> Iterator[Progress]:
        obstacle = self._find_obstacle(settings)
        if obstacle or self._data.table is None:
            return iter([Progress(obstacle)])
        return run_question(self._data.table, settings)

    def _preview(self, settings: Settings) -> Progress:
        question = QUESTIONS[settings.question]
        press = "Press Run."
        if question.curve:
            press = f"Vary tries many values of {question.controls[question.varied].label}, and Run the chosen one."
        press = self._find_obstacle(settings) or press
        answer = stored.find_answer(settings.question, settings.values)
        if answer is None:
            return Progress(press)
        picture = render_stored(stored.read_answers().index(answer))
        if settings.choice == stored.TABLE:
            button = "Run" if question.varied in settings.values else "Vary"
            advice = f"The trials of a stored result are not kept. Press {button} to compute them, and then Export."
            return Progress(f"This is a stored result. {press}", html=picture, if_exported=advice)
        if self._runs:
            return Progress(press)
        notice = f"<p><b>This is an example on {stored.TABLE.source}, and not your answer.</b></p>"
        return Progress(press, html=f'{notice}<div class="dq-outdated">{picture}</div>', is_example=True)


def run_question(table: Table, settings: Settings) -> Iterator[Progress]:
    table, choice = hide_names(table, settings.choice)
    compared, answer = compute_answer(settings.question, table, settings.values)
    extras = functools.partial(prepare_export, compared, answer, table, settings._replace(choice=choice))
    yield Progress("Done.", compared=compared, html=render_result(answer), extras=extras)


def prepare_export(compared: Comparison, answer: Answer, table: Table, settings: Settings) -> Extras:
    call = "".join(f"#   {line}\n" for line in format_call(settings).splitlines() if line)
    opening = f"# To restore the workbench's settings, run this in a notebook:\n{call}#\n"
    opening += (
        f"{format_closing(answer.question, table, answer.values)}\n{format_opening(answer.question, answer.values)}"
    )
    body = render_document(answer, table) + render_call(settings)
    tables = tabulate_answer(compared, answer)
    return Extras(body, QUESTIONS[answer.question].title, draw_answer(answer), opening, tables, copy_used)


def render_call(settings: Settings) -> str:
    call = html.escape(format_call(settings))
    return f'<p><b>To restore these settings,</b> run this in a cell:</p><pre style="white-space:pre-wrap">{call}</pre>'


@functools.cache
def render_stored(index: int) -> str:
    return render_result(stored.read_answers()[index])


def format_call(settings: Settings) -> str:
    """The call of `ask` that opens the page with these settings."""
    choice = settings.choice
    arguments = [repr(choice.source) if choice.categorical is None else "frame"]
    if choice.target is not None:
        arguments.append(repr(choice.target))
    arguments += [f"{name}={export.written(value)}" for name, value in list_keywords(settings).items()]
    return f"import dqlab as dq\n\ndq.workbench.ask({', '.join(arguments)})"


def list_keywords(settings: Settings) -> dict[str, object]:
    """The keyword arguments of `ask` that differ from its defaults."""
    choice = settings.choice
    question = QUESTIONS[settings.question]
    given: dict[str, object] = {"question": settings.question}
    for name in ("positive", "drop", "rows", "split", "sheet", "skip", "encoding", "trust_rows", "gaps", "keep"):
        if getattr(choice, name) != TableChoice._field_defaults[name]:
            given[name] = getattr(choice, name)
    for name, value in settings.values.items():
        if value != question.defaults[name] or question.curve and name == question.varied:
            given[name] = value
    return given
