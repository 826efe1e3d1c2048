"""Chapter 4's lab, dragged in its page and in JupyterLab."""

import json

import nbformat
import pytest
from playwright.sync_api import expect

from dqlab._book.contents import KERNEL
from dqlab.lessons._drawing import PINNED
from tests.support.labs import LABS, compute_frames, list_sources
from tests.support.stored_outputs import compare_texts

from .book import HTML, ROOT
from .cells import CHAPTER, HOSTILE, NOTEBOOK, Cell, reload
from .jupyter import RUN_ALL, Lab, jupyterlab

pytestmark = [pytest.mark.browser, pytest.mark.usefixtures("with_pyodide")]
PATIENCE = {"timeout": 120_000}
COUNT_RUNS = """() => {
    const run = dqRunnable.session.run;
    window.events = [];
    dqRunnable.session.run = (cells, onEvent, ...others) => run(cells, (kind, text) => events.push(kind) && onEvent(kind, text), ...others);
}"""


class PageLab(Cell):
    def __init__(self, page, kind="lab"):
        super().__init__(page, 0, kind)
        self.lab = self.element.locator(".dq-lab")
        self.notes = self.lab.locator(".dq-lab-notes")
        self.state = self.lab.get_by_role("status")

    def type(self, name, value):
        box = self.lab.get_by_label(f"{name}, exact value", exact=True)
        box.fill(str(value))
        box.press("Enter")

    def wait_for(self, text):
        expect(self.notes).to_contain_text(text, **PATIENCE)

    def measure(self):
        """Where the picture begins, and how high the lab is."""
        return self.lab.evaluate(
            "lab => [lab.querySelector('svg').getBoundingClientRect().top - lab.getBoundingClientRect().top, lab.offsetHeight]"
        )


def drag(page, handle, pixels, notes):
    """Drag in steps, and wait at each for another text while the button is still down."""
    handle.evaluate("handle => handle.scrollIntoView({block: 'center', behavior: 'instant'})")
    box = handle.bounding_box()
    x, y = box["x"] + box["width"] / 2, box["y"] + box["height"] / 2
    page.mouse.move(x, y)
    page.mouse.down()
    for offset in pixels:
        before = notes.text_content()
        page.mouse.move(x + offset, y, steps=3)
        expect(notes).not_to_have_text(before, **PATIENCE)
    page.mouse.up()


@pytest.mark.parametrize(("width", "mode"), [(1300, "light"), (360, "dark")])
def test_the_picture_follows_a_drag_and_the_keys_and_nothing_jumps(visitor, width, mode):
    with visitor.page(CHAPTER, width, mode, typeset=False) as page:
        lab = PageLab(page)
        lab.wait_for("factor per step: 0.818")
        assert not [address for address in page.loaded if "pyodide" in address]
        before = lab.measure()
        page.evaluate(COUNT_RUNS)
        slider = lab.lab.get_by_role("slider", name="L")
        slider.press("ArrowRight")
        expect(lab.state).to_have_text("Loading Python…")
        assert lab.measure() == pytest.approx(before, abs=1)
        for _ in range(9):
            slider.press("ArrowRight")
        lab.wait_for("σ = 0.905")
        assert slider.get_attribute("aria-valuetext") == "20"
        drag(page, slider, [-15, -30, -45], lab.notes)
        assert page.evaluate("events.filter(kind => kind === 'rerun').length") == 1
        assert lab.measure() == pytest.approx(before, abs=1)
        assert page.evaluate("document.documentElement.scrollWidth") <= width
        assert page.problems == []


def test_only_the_latest_position_is_computed(fresh_page):
    lab = PageLab(fresh_page)
    fresh_page.evaluate(COUNT_RUNS)
    lab.lab.get_by_role("slider", name="K").evaluate(
        "slider => { for (let at = 1; at < 15; at++) { slider.value = at; slider.dispatchEvent(new Event('input')); } }"
    )
    expect(lab.lab.locator(".dq-lab-setting")).to_contain_text("K = 16", **PATIENCE)
    assert fresh_page.evaluate("events.filter(kind => kind === 'lab').length") == 2


def test_edits_pins_errors_and_stop(fresh_page):
    page = fresh_page
    lab, method = PageLab(page), Cell(page, 0)
    lab.button("Pin").click()
    lab.wait_for("In grey: L = 10, K = 2, D = 1")
    lab.type("K", 2.5)
    expect(lab.state).to_have_text("K must be an integer from 2 to 16.")

    original = method.source
    method.fill(original.replace("code + 0.5", "code + 0.0"))
    expect(lab.state).to_have_text("The code has changed: move a slider to run it.")
    method.button("Go to the lab").click()
    expect(lab.lab.locator(".dq-lab-stage")).to_be_in_viewport(ratio=0.9)
    lab.type("L", 10.25)
    assert lab.lab.get_by_label("K, exact value").input_value() == "2"
    lab.wait_for("factor per step: 1.000; σ = 0.822")
    assert lab.lab.locator(f'path[stroke="{PINNED}"]').count() == 2

    method.fill(original.replace("    cell =", "    while K == 3:\n        pass\n    cell = 1 / (K - 4) * 0 +"))
    lab.type("K", 4)
    lab.wait_for("ZeroDivisionError")
    lab.type("K", 3)
    expect(lab.state).to_have_text("Running…")
    lab.lab.get_by_role("button", name="Stop").click()
    expect(lab.state).to_have_text("Stopped.")
    lab.type("K", 2)
    lab.wait_for("factor per step: 0.822")
    assert "In grey" in lab.notes.text_content() and "Error" not in lab.notes.text_content()

    method.fill("def broken(:")
    lab.button("Defaults").click()
    expect(lab.output).to_contain_text("SyntaxError")
    expect(lab.state).to_have_text("No picture: see the message above.")
    method.button("Reset").click()
    lab.wait_for("factor per step")
    expect(lab.lab.locator(".dq-lab-stage")).to_have_css("opacity", "1")

    lab.run(lab.source.replace("K=2,", "K=32,").replace("Range(2, 16)", "Range(2, 64)"))
    assert lab.lab.get_by_label("K, exact value").input_value() == "32" and lab.output.text_content() == ""
    reload(page)
    expect(lab.state).to_have_text("The code has changed: move a slider to run it.")
    assert "Range(2, 64)" in lab.source and page.problems == []


@pytest.mark.parametrize("width", [1300, 360])
def test_links_land_on_the_picture_and_on_the_function(visitor, width):
    with visitor.page("book/today/secure-aggregation.html#lab-make-the-sum-wrap-around", width) as page:
        lab = PageLab(page)
        expect(lab.lab.get_by_role("slider").first).to_be_in_viewport(ratio=1)
        expect(lab.lab.locator("svg")).to_be_in_viewport(ratio=0.9)
        assert not lab.element.locator(".cell_input").is_visible()
        page.locator("p:has-text('Change the code') a").click()
        expect(page.locator(".cm-line", has_text="def add_masks")).to_be_in_viewport()


def test_a_lab_names_an_edit_after_a_reload_and_restoring_keeps_the_readers_version(fresh_page):
    lab, method = PageLab(fresh_page), Cell(fresh_page, 0)
    notice = lab.lab.locator(".dq-lab-edit:visible")
    assert notice.count() == 0
    mine = method.source.replace("code + 0.5", "code + 0 * 17").strip()
    method.fill(mine)
    reload(fresh_page)
    lab.button("Defaults").click()
    lab.wait_for("factor per step: 1.000")
    expect(notice).to_contain_text("Runs with your edit of quantize.")
    lab.button("Restore the book's code").click()
    lab.wait_for("factor per step: 0.818")
    lab.button("Use it again").click()
    lab.wait_for("factor per step: 1.000")
    lab.button("Restore the book's code").click()
    reload(fresh_page)
    assert notice.count() == 0
    method.button("Restore it").click()
    lab.button("quantize").click()
    expect(method.element.locator(".cm-focused")).to_be_in_viewport()
    assert method.source == mine and fresh_page.problems == []


def test_the_change_of_question_3_is_applied_and_undone_beside_the_readers_edits(fresh_page):
    lab, method = PageLab(fresh_page), Cell(fresh_page, 0)
    mine = f"{method.source}# my note"
    method.fill(mine)
    task = fresh_page.locator(".dq-lab-task")
    assert task.locator("del, ins").all_text_contents() == ["(code + 0.5)", "(code + 0.0)"]
    task.get_by_role("button", name="Apply the change").click()
    lab.wait_for("factor per step: 1.000")
    expect(lab.lab.locator("svg")).to_be_in_viewport()
    lab.button("Undo the change").click()
    lab.wait_for("factor per step: 0.818")
    assert method.source == mine
    lab.button("Go to question 3").click()
    expect(task).to_be_in_viewport()

    method.fill(mine.replace("(code + 0.5)", "(code + sum(0 for _ in iter(int, 1)))"))  # it never ends
    lab.type("D", 1.0)
    expect(lab.state).to_have_text("Running…")
    lab.button("Apply the change").click()
    lab.wait_for("factor per step: 1.000")
    expect(method.element.locator(".dq-run-offer")).to_contain_text("iter(int, 1)")
    reload(fresh_page)
    task.get_by_role("button", name="Undo the change").click()
    assert lab.lab.locator(".dq-lab-edit:visible").count() == 0 and fresh_page.problems == []


def test_a_lab_in_the_reader_s_own_cell_shows_text_as_text(fresh_page):
    own = PageLab(fresh_page, "own")
    own.run(f"def f(n=1):\n    print(n, {HOSTILE!r})\n    plot([1, n], caption={HOSTILE!r})\nsliders(f, n=Range(1, 5))")
    own.type("n", 4)
    own.wait_for(f"4 {HOSTILE}")
    assert own.lab.locator("figcaption").text_content() == HOSTILE and not fresh_page.evaluate("window.hacked")


def test_after_reset_the_lab_prints_as_the_books(fresh_page):
    lab, method = PageLab(fresh_page), Cell(fresh_page, 0)
    stage, notice = lab.lab.locator(".dq-lab-stage"), lab.lab.locator(".dq-lab-edit:not([hidden])")
    method.fill(f"{method.source}\n# mine")
    fresh_page.emulate_media(media="print")
    expect(stage).not_to_have_css("opacity", "1")
    expect(notice).to_be_visible()
    fresh_page.emulate_media(media="screen")
    method.button("Reset").click()
    expect(notice).to_be_visible()
    fresh_page.emulate_media(media="print")
    expect(stage).to_have_css("opacity", "1")
    expect(notice).to_be_hidden()


def test_print_and_a_file_show_the_first_picture(visitor, fresh_page):
    fresh_page.emulate_media(media="print")
    with visitor.page((HTML / CHAPTER).as_uri(), typeset=False) as from_file:
        for page in (fresh_page, from_file):
            lab = page.locator(".dq-lab")
            assert lab.locator("svg").is_visible() and not lab.get_by_role("slider").count()
            assert lab.inner_text().startswith("L = 10, K = 2, D = 1")
        assert "make serve" in from_file.locator(".tag_lab .dq-run-hint").text_content()


@pytest.mark.exhaustive
@pytest.mark.parametrize("path", LABS, ids=lambda path: path.stem)
def test_every_lab_prints_in_the_page_what_it_prints_here(visitor, path):
    (first,) = compute_frames(path, [{}])
    with visitor.page(path.relative_to(ROOT).with_suffix(".html").as_posix(), typeset=False) as page:
        lab = PageLab(page)
        lab.button("Pin").click()
        lab.wait_for("In grey")
        assert compare_texts(first["notes"]["printed"], lab.notes.locator(".dq-lab-printed").text_content()) == []
        change = json.loads(page.locator(".dq-lab-task").get_attribute("data-change"))
        (changed,) = compute_frames(path, [{}], change)
        page.locator(".dq-lab-task button").click()
        page.locator(".dq-lab:not(.dq-lab-outdated) .dq-lab-edited").wait_for()
        assert compare_texts(changed["notes"]["printed"], lab.notes.locator(".dq-lab-printed").text_content()) == []
        target = page.locator("p:has-text('Change the code') a").first.get_attribute("href")
        assert change[1] in page.locator(f"{target}.cell_input pre").text_content()
        assert page.problems == []


def test_the_same_cell_has_sliders_in_jupyterlab(visitor, tmp_path):
    sources = ["from dqlab.lessons import Range, plot, sliders", *list_sources(NOTEBOOK)]
    sources[1] = sources[1].replace("    cell =", "    while K == 3:\n        pass\n    cell =")
    notebook = nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(source) for source in sources])
    notebook.metadata.kernelspec = KERNEL
    with jupyterlab(tmp_path) as (base, token):
        (tmp_path / "book" / "lab.ipynb").write_text(json.dumps(notebook))
        page = Lab(visitor.browser, base, token, tmp_path / "book").open("lab", folder=".")
        page.locator(".jp-Notebook .jp-CodeCell").first.wait_for()
        page.evaluate(RUN_ALL)
        notes = page.locator(".dq-live .dq-lab-notes")
        expect(notes).to_contain_text("factor per step: 0.818", **PATIENCE)
        page.get_by_role("button", name="Pin", exact=True).click()
        expect(notes).to_contain_text("In grey")

        def type_value(name, value):
            page.get_by_label(name, exact=True).fill(value)
            page.get_by_label(name, exact=True).press("Enter")

        type_value("L", "10.25")
        expect(notes).to_contain_text("σ = 0.822")
        type_value("K", "3")
        page.wait_for_timeout(1500)
        page.evaluate("() => jupyterapp.commands.execute('notebook:interrupt-kernel')")
        expect(notes).to_contain_text("Stopped.", timeout=20_000)
        type_value("K", "2")
        expect(notes).to_contain_text("factor per step: 0.822")
        assert page.get_by_label("L", exact=True).input_value() == "10.25"
        # Last, since the kernel's answer to the final position would overwrite a value that is being typed.
        drag(page, page.locator(".dq-live .noUi-handle").first, [20, 40, 60], notes)
        page.context.close()
