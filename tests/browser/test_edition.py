"""Chapters in a real JupyterLab, as `make lab` copies them: readable before anything is run, and when all cells have run."""

import re
import time

import nbformat
import pytest
from playwright.sync_api import expect, sync_playwright

from dqlab._book.anchors import ANCHOR
from dqlab._book.contents import KERNEL
from dqlab._book.still import FOR_CONTROLS
from dqlab._jit.notice import COMPILING

from .book import ARGUMENTS, CHROMIUM
from .jupyter import RUN_ALL, Lab, jupyterlab

pytestmark = pytest.mark.browser

UNRENDERED = """() => (jupyterapp.shell.currentWidget.content.widgets ?? [])
    .filter(cell => cell.rendered === false).map(cell => cell.model.sharedModel.source)"""


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    folder = tmp_path_factory.mktemp("lab")
    with jupyterlab(folder) as (base, token), sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=CHROMIUM, args=ARGUMENTS)
        yield Lab(browser, base, token, folder / "book")
        browser.close()


def test_a_chapter_reads_like_the_page_before_anything_is_run(lab):
    page = lab.open("differential/quantizers")
    notebook = page.locator(".jp-Notebook")
    notebook.locator("h1", has_text="Quantizers").first.wait_for(timeout=90_000)
    figure = notebook.locator(".jp-OutputArea img").first
    figure.scroll_into_view_if_needed()
    assert figure.evaluate("image => image.decode().then(() => image.naturalWidth)") > 100
    seen, end = set(), time.monotonic() + 240
    while not any(cell.startswith("References") for cell in seen) and time.monotonic() < end:
        # JupyterLab draws the cells that are near.
        seen.update(notebook.locator(".jp-MarkdownCell").all_inner_texts())
        notebook.locator(".jp-WindowedPanel-outer").evaluate("panel => panel.scrollBy(0, 1200)")
        page.wait_for_timeout(50)
    words = re.sub(r"\S+\.html#\S+", "", "\n".join(seen))  # a cell may be seen before its links are drawn
    for part in ("Definition 2.1", "Exercise 2.1", "Take-away", "Notes on the paper", "References"):
        assert part in words
    assert re.findall(r"\{[\w:]+\}`|:::|quantizers_\w+|lin-quantizers-\S+", words) == []
    assert page.problems == []
    page.context.close()  # or its autosave puts a "File Changed" dialog over the next page with this notebook


def is_notice(output):
    """The line about compiling appears if the kernel cache is still cold."""
    lines = "".join(output.get("text", "")).splitlines()
    return len(lines) == 1 and lines[0].startswith(COMPILING)


@pytest.mark.parametrize(
    "chapter",
    [
        "differential/quantizers",
        pytest.param("precision/ratq", marks=pytest.mark.exhaustive),
        pytest.param("collaborative/gossip-and-mixing", marks=pytest.mark.exhaustive),
    ],
)
def test_all_cells_run_without_a_warning(lab, chapter):
    """As a reader runs them: no error, nothing on standard error, no name where a number belongs."""
    page, cells = lab.ran(chapter)
    code = [cell for cell in cells if cell["cell_type"] == "code" and "".join(cell["source"]).strip()]
    assert len(code) > 10 and all(cell["execution_count"] for cell in code)
    outputs = [output for cell in code for output in cell["outputs"]]
    problems = [o for o in outputs if o["output_type"] == "error" or o.get("name") == "stderr"]
    assert [o for o in problems if not is_notice(o)] == []
    texts = "\n".join("".join(cell["source"]) for cell in cells if cell["cell_type"] == "markdown")
    assert re.findall(r"\{(?:glue|prf|cite|ref|numref|eq)[^}]*\}`", texts) == []
    assert page.problems == []


def test_answers_and_solutions_wait_when_all_cells_have_run(lab):
    page, _ = lab.ran("differential/quantizers")
    panel = page.locator(".jp-Notebook .jp-WindowedPanel-outer")
    panel.evaluate("panel => panel.scrollTo(0, 0)")
    asked = page.locator(".jp-CodeCell:has(.dq-predict)").first
    end = time.monotonic() + 120
    while not asked.is_visible() and time.monotonic() < end:  # JupyterLab draws the cells that are near
        panel.evaluate("panel => panel.scrollBy(0, 400)")
        page.wait_for_timeout(100)
    asked.scroll_into_view_if_needed()
    result = asked.locator("xpath=following-sibling::*[1]").locator(".jp-OutputArea-child").first
    result.wait_for(state="attached")
    assert not result.is_visible()
    asked.locator("input").first.check()
    result.wait_for(state="visible")
    shown = page.evaluate(
        """() => {
            const cells = jupyterapp.shell.currentWidget.content.widgets;
            const solution = at => at && cells[at - 1].model.sharedModel.source.match(/^##### (Solution|Hint)/);
            return cells.filter((cell, at) => solution(at)).map(cell => !cell.isHidden);
        }"""
    )
    assert shown and not any(shown)


CONTROL = """\
from dqlab import explore, figures
def draw(step):
    figure, axes = figures.canvas()
    axes.plot([0, 1], [0, step])
    return figure
explore.explore(draw, lambda step: f"The line has slope {step}.", caption="Watch it.", play="step", step=range(99))"""
FIGURES = """\
from dqlab.lessons import plot
plot([1, 2, 4])
figures.show(draw(1), "A straight line that rises.")"""
# Beside its outputs, an output area may hold JupyterLab's own icon for collapsing them.
PICTURES = ".jp-OutputArea-output :is(svg, img):visible"
SAVE_AND_STOP = """async () => {
    const panel = jupyterapp.shell.currentWidget;
    await panel.context.save();
    await panel.sessionContext.shutdown();
}"""


def test_a_control_shows_one_picture_at_its_kernel_and_when_reopened(lab):
    file = lab.folder / "course" / "control.ipynb"
    cells = [nbformat.v4.new_code_cell(source) for source in (CONTROL, FIGURES)]
    nbformat.write(nbformat.v4.new_notebook(cells=cells, metadata={"kernelspec": KERNEL}), file)
    page = lab.open("control", "course")
    page.locator(".jp-CodeCell").first.wait_for()
    page.evaluate(RUN_ALL)
    page.locator(".widget-play button").first.click()
    page.locator(".dq-live strong", has_not_text="slope 0.").wait_for()
    for button, words in [("First", "slope 0."), ("Next", "slope 1.")]:
        page.get_by_role("button", name=button, exact=True).click()
        page.locator(".dq-live strong", has_text=words).wait_for()
    page.locator(".dq-saved", has_text="slope 1.").wait_for(state="attached")
    expect(page.locator(PICTURES)).to_have_count(3)
    page.evaluate(SAVE_AND_STOP)
    page.context.close()
    file.with_stem("untrusted").write_bytes(file.read_bytes().replace(b"range(99)", b"range(98)"))
    for name in ("control", "untrusted"):
        page = lab.open(name, "course")
        output = page.locator(".jp-OutputArea").first
        if name == "control":
            output.get_by_text("model not found").wait_for(state="attached")
        assert output.locator("img:visible").evaluate("image => image.decode().then(() => image.naturalWidth)") > 100
        lines = [line for line in output.inner_text().splitlines() if line.strip()]
        assert lines == ["step: 1", "The line has slope 1.", "Watch it.", FOR_CONTROLS]
        pictures = page.locator(".jp-OutputArea").nth(1).locator(PICTURES)
        expect(pictures).to_have_count(2)
        assert pictures.first.evaluate("picture => picture.localName") == ("svg" if name == "control" else "img")
        page.context.close()


@pytest.mark.parametrize(
    ("start", "link", "file", "shown"),
    [
        ("coursework/warm-up", "student guide", "coursework/student-guide.md", "For students"),
        pytest.param(
            "precision/simq",
            "Theorem 11.2",
            "precision/oracles.ipynb",
            "Theorem 11.2 (",
            marks=pytest.mark.exhaustive,
        ),
    ],
)
def test_a_link_in_a_students_copy_opens_the_neighbour(lab, start, link, file, shown):
    page = lab.open(start, "course")
    page.get_by_role("link", name=link).first.click()
    page.wait_for_function("file => jupyterapp.shell.currentWidget?.context?.path === file", arg=f"course/{file}")
    target = page.locator("h1:visible, blockquote:visible", has_text=shown).first
    # JupyterLab draws the cells from the top while the browser is idle, which it rarely is beside other tests.
    expect(target).to_be_visible(timeout=300_000)
    assert set(page.evaluate(UNRENDERED)) <= {ANCHOR}
    page.context.close()
