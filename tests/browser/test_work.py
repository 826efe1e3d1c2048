"""A reader's edits and ticks survive reloads and new editions, and move to another browser in a file."""

import json
from pathlib import Path

import pytest

from tests.support.lessons import list_exercises
from tests.support.release_files import read_expected

from . import book
from .cells import CHAPTER, HOSTILE, NOTEBOOK, Cell, load_work, reload, save_work, unveil

pytestmark = [pytest.mark.browser, pytest.mark.usefixtures("with_pyodide")]

STORED = Path(__file__).parents[1] / "compat" / "stored"
SAMPLE = STORED / "readers-work-1.json"


def hash_as_released(text):
    """The hash in the storage keys of release 0.4: FNV-1a, in base 36."""
    value = 0x811C9DC5
    for character in text:
        value = (value ^ ord(character)) * 0x01000193 % 2**32
    digits = ""
    while value:
        value, digit = divmod(value, 36)
        digits = "0123456789abcdefghijklmnopqrstuvwxyz"[digit] + digits
    return digits


def test_edits_survive_a_reload_until_they_are_reset(fresh_page):
    cell = Cell(fresh_page, 0)
    original = cell.source
    cell.fill("mine = 1")
    reload(fresh_page)
    assert cell.editor.text_content() == "mine = 1"
    cell.button("Reset").click()
    assert cell.source == original
    cell.button("Undo reset").click()
    assert cell.source == "mine = 1"
    cell.button("Reset").click()
    reload(fresh_page)
    assert cell.source == original
    cell.button("Restore it").click()
    assert cell.source == "mine = 1"
    assert json.loads(save_work(fresh_page))["offers"] == []


def test_a_restored_edit_does_not_pass_for_the_code_of_the_books_output(fresh_page):
    cells = fresh_page.locator(".cell.tag_from-scratch")
    with_output = cells.filter(has=fresh_page.locator(".cell_output"))
    notes = cells.get_by_text("The output below is the book's")
    assert notes.count() == 0
    first = Cell(fresh_page, 0)
    first.fill(f"{first.source}\nmine = 1")
    reload(fresh_page)
    assert notes.count() == with_output.count() > 1  # the later examples use the edit too
    fresh_page.emulate_media(media="print")
    assert notes.first.is_visible()
    fresh_page.emulate_media(media="screen")
    first.button("Reset").click()
    assert notes.count() == 0


def test_an_output_of_the_reader_is_marked_when_other_code_is_loaded(fresh_page, with_pyodide):
    cell = Cell(fresh_page, 0)
    note = cell.element.locator(".dq-run-outdated")
    cell.fill("print('first')")
    saved = save_work(fresh_page)
    assert cell.run("print('second')").strip() == "second"
    assert not note.is_visible()
    load_work(fresh_page, saved)
    cell.button("Use that version").click()
    assert "The code has changed" in note.inner_text()
    assert cell.run().strip() == "first"
    assert not note.is_visible()


SAFARI = "Mozilla/5.0 (Macintosh) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/17.0 Safari/605.1.15"


def test_chromium_does_not_warn_of_safari(fresh_page):
    Cell(fresh_page, 0).fill("mine = 1")
    assert json.loads(save_work(fresh_page))["edits"]
    assert not fresh_page.get_by_text("Safari deletes your work").is_visible()


def test_a_reader_is_warned_of_safari_once_there_is_work_to_lose(fresh_page):
    fresh_page.add_init_script(f"Object.defineProperty(navigator, 'userAgent', {{value: {SAFARI!r}}})")
    reload(fresh_page)
    warning = fresh_page.locator(".dq-work").get_by_text("Safari deletes your work")
    assert not warning.is_visible()
    cell = Cell(fresh_page, 0)
    cell.fill("mine = 1")
    assert warning.is_visible()
    cell.button("Reset").click()  # the edit is still stored, as an offer
    assert warning.is_visible()
    cell.button("Discard it").click()
    assert not warning.is_visible()
    fresh_page.evaluate("dqRunnable.work.save('solved', 'an-exercise', true)")
    fresh_page.goto(fresh_page.url.replace(CHAPTER, "search.html"))
    assert warning.is_visible()


# What a tab that still runs the scripts of release 0.5 does with an edit of another edition.
RETIRE = """() => {
    for (const [cell, edit] of dqRunnable.work.list("edit")) {
        dqRunnable.work.offer({...edit, cell});
        dqRunnable.work.save("edit", cell, null);
    }
}"""


def test_a_tab_with_an_older_edition_erases_no_typing(fresh_page):
    def wait_for_edits(page, sources):
        stored = "[...dqRunnable.work.list('edit').values()].map(edit => edit.source).join()"
        page.wait_for_function(f"sources => {stored} === sources", arg=sources)

    html = (book.HTML / CHAPTER).read_text(encoding="utf8").replace("NotImplementedError", "NotImplementedError()")
    tab = fresh_page.context.new_page()
    tab.route("**/tex-mml-chtml.js*", lambda route: route.abort())
    tab.route(f"**/{CHAPTER}", lambda route: route.fulfill(body=html, content_type="text/html; charset=utf-8"))
    tab.goto(fresh_page.url)
    unveil(tab)
    new = Cell(tab, -1, "exercise")
    new.fill("new = 1")
    wait_for_edits(fresh_page, "new = 1")
    fresh_page.evaluate(RETIRE)
    wait_for_edits(tab, "")
    tab.keyboard.type("23")
    wait_for_edits(fresh_page, "new = 123")
    Cell(fresh_page, -1, "exercise").fill("old = 1")
    wait_for_edits(tab, "old = 1")
    assert new.source == "new = 123"
    reload(tab)
    assert new.source == "new = 123"
    assert tab.locator(".dq-run-offer pre").all_text_contents() == ["old = 1"]


def test_an_edit_is_offered_when_the_book_has_changed_its_cell(fresh_page):
    cell = Cell(fresh_page, -1, "exercise")
    mine = f"{cell.source}# {HOSTILE}"
    cell.fill(mine)
    html = (book.HTML / CHAPTER).read_text(encoding="utf8").replace("NotImplementedError", "NotImplementedError()")
    fresh_page.route(f"**/{CHAPTER}", lambda route: route.fulfill(body=html, content_type="text/html; charset=utf-8"))
    for _ in range(2):  # the offer stays until the reader decides
        reload(fresh_page)
        assert "NotImplementedError()" in cell.source
        assert cell.element.locator(".dq-run-offer pre").text_content() == mine
    cell.button("Use my version").click()
    reload(fresh_page)
    assert cell.source == mine
    assert fresh_page.locator(".dq-run-offer").count() == 0


def test_work_in_a_moved_or_deleted_cell_is_kept(fresh_page):
    cell = Cell(fresh_page, 0, "exercise")
    cell.fill("moved = 1")
    fresh_page.evaluate("""() => {
        const { work } = dqRunnable;
        const [[id, edit]] = work.list("edit");
        work.save("edit", id, { ...edit, page: "book/its-former-chapter" });
        work.save("edit", "a-deleted-cell", { ...edit, base: "gone", source: "deleted = 1" });
    }""")
    for _ in range(2):
        reload(fresh_page)
        assert cell.source == "moved = 1"
        assert fresh_page.locator(".dq-run-offer pre").all_text_contents() == ["deleted = 1"]


def test_edits_that_release_0_4_stored_are_kept(fresh_page):
    first = Cell(fresh_page, 0)
    exercise = Cell(fresh_page, -1, "exercise")
    older = exercise.source.replace("raise NotImplementedError", "return 0")
    prefix = f"dq-code:/{CHAPTER.removesuffix('.html')}"
    stored = {
        f"{prefix}:{hash_as_released(first.source.rstrip())}-0": "mine = 1",
        f"{prefix}:{hash_as_released('a cell that has changed since')}-0": older,
        "dq-code:/book/precision/simq:abc-0": "in_another_chapter = 1",
    }
    fresh_page.evaluate("stored => Object.assign(localStorage, stored) && null", stored)
    for _ in range(2):
        reload(fresh_page)
        assert first.source == "mine = 1"
        assert fresh_page.locator(".dq-run-offer pre").all_text_contents() == [older]
        assert exercise.button("Use my version").count() == 1
    assert b"in_another_chapter" in save_work(fresh_page)


def test_a_reader_is_told_when_edits_cannot_be_saved(fresh_page):
    fresh_page.add_init_script("Object.defineProperty(window, 'localStorage', {get() { throw new Error('denied'); }})")
    reload(fresh_page)
    cell = Cell(fresh_page, 0)
    cell.fill("mine = 1")
    assert "does not save your edits" in cell.status.text_content()


def test_progress_stays_and_moves_to_another_browser_at_another_address(fresh_page, visitor):
    exercise = list_exercises(NOTEBOOK)[0]
    cell = Cell(fresh_page, 0, "exercise")
    cell.run()
    assert not cell.element.get_by_text("Solved").is_visible()
    cell.run(exercise.solution)
    Cell(fresh_page, 0, "own").fill(f"own = {HOSTILE!r}")
    Cell(fresh_page, 0).fill("there = 1")
    reload(fresh_page)
    assert cell.element.get_by_text("Solved").is_visible()
    saved = save_work(fresh_page)

    with visitor.page("book/intro.html", typeset=False) as other:

        def serve_below_course(route):
            route.fulfill(response=route.fetch(url=route.request.url.replace("/course/", "/", 1)))

        other.route(f"{visitor.base}course/**", serve_below_course)
        other.goto(f"{visitor.base}course/{CHAPTER}")
        unveil(other)
        first = Cell(other, 0)
        first.fill("here = 1")
        for _ in range(2):  # a second time changes nothing
            assert "Some cells differ" in load_work(other, saved)
            assert first.source == "here = 1"
            assert other.locator(".dq-run-offer pre").all_text_contents() == ["there = 1"]
        assert Cell(other, 0, "exercise").source == exercise.solution
        assert Cell(other, 0, "own").source == f"own = {HOSTILE!r}"
        assert other.workers == []
        assert other.evaluate("window.hacked") is None
        first.button("Use that version").click()
        reload(other)
        assert first.source == "there = 1"
        assert other.locator(".dq-run-offer pre").all_text_contents() == ["here = 1"]
        other.goto(f"{visitor.base}course/book/intro.html")
        assert other.locator(".dq-work").bounding_box()["y"] < 300
        counted = other.locator(".bd-docs-nav a:has(.dq-work-count)")
        assert counted.all_text_contents() == ["4. Differential quantization ✓ 1 of 2"]
        other.unroute_all(behavior="ignoreErrors")


def test_a_file_of_format_1_loads_and_a_bad_file_changes_nothing(fresh_page):
    sample = SAMPLE.read_bytes()
    content = json.loads(sample)
    refused = {
        sample[:100]: "cut short",
        b"[]": "not a file from Save my work",
        json.dumps(content | {"version": 2}).encode(): "newer edition",
        json.dumps(content | {"offers": [{"source": 3}]}).encode(): "damaged",
        sample + b" " * 5_000_000: "larger than 5 MB",
    }
    for file, reason in refused.items():
        assert reason in load_work(fresh_page, file)
    assert json.loads(save_work(fresh_page))["edits"] == {}
    assert "Edited cells: 2. Solved exercises: 0. To check again: 1." in load_work(fresh_page, b"\xef\xbb\xbf" + sample)
    shown = "".join(fresh_page.locator(".dq-runnable pre").all_text_contents())
    assert all(version["source"] in shown for version in [*content["edits"].values(), *content["offers"]])
    assert Cell(fresh_page, 0, "exercise").element.get_by_text("Solved").is_visible()


def test_a_tick_belongs_to_the_code_that_passed(fresh_page):
    exercise = list_exercises(NOTEBOOK)[0]
    wrong = exercise.answer(f"def {exercise.name}(*args, **kwargs): return 0")
    cell = Cell(fresh_page, 0, "exercise")
    tick = cell.element.locator(".dq-run-solved")
    counts = fresh_page.locator(".dq-work-count")
    read_colour = "tick => getComputedStyle(tick).color"
    cell.run(exercise.solution)
    green = tick.evaluate(read_colour)
    assert counts.all_text_contents() == [" ✓ 1 of 2"]
    cell.fill(wrong)
    assert counts.all_text_contents() == [" 1 to check again"]
    cell.run()
    reload(fresh_page)
    assert tick.text_content() == "An earlier answer was right" and tick.evaluate(read_colour) != green
    assert counts.all_text_contents() == [" 1 to check again"]
    assert fresh_page.locator(".dq-work-total").text_content().startswith("0 of")
    saved = save_work(fresh_page)
    fresh_page.evaluate("localStorage.clear()")
    reload(fresh_page)
    assert "Solved exercises: 0. To check again: 1." in load_work(fresh_page, saved)
    assert tick.text_content() == "An earlier answer was right"
    cell.fill(exercise.solution)
    assert tick.text_content() == "✓ Solved" and counts.all_text_contents() == [" ✓ 1 of 2"]
    assert load_work(fresh_page, save_work(fresh_page)).endswith("Solved exercises: 1.")
    cell.run(f"{exercise.solution}\n{wrong}")  # the second verdict counts
    assert tick.text_content() == "An earlier answer was right"

    of_older_edition = {key: value for key, value in json.loads(saved).items() if key != "passed"}
    fresh_page.evaluate("localStorage.clear()")
    reload(fresh_page)
    load_work(fresh_page, json.dumps(of_older_edition).encode())
    assert tick.text_content() == "Solved earlier. Press Run to check this code."
    assert counts.all_text_contents() == [" 1 to check again"]
    cell.run()
    reload(fresh_page)
    assert tick.text_content() == "An earlier answer was right"


@pytest.mark.parametrize("folder", sorted(STORED.glob("release-*/reader")), ids=lambda path: path.parent.name)
@pytest.mark.parametrize("name", ["work.json", "storage.json"])
def test_work_from_the_pages_of_a_release_is_shown(fresh_page, folder, name):
    content = (folder / name).read_bytes()
    if name == "work.json":
        load_work(fresh_page, content)
    else:
        fresh_page.evaluate("items => { Object.assign(localStorage, items) }", json.loads(content))
        reload(fresh_page)
    shown = "".join(fresh_page.locator(".dq-runnable pre").all_text_contents())
    for source in read_expected(folder):
        assert source in shown
    assert Cell(fresh_page, 0, "exercise").element.get_by_text("Solved").is_visible()
