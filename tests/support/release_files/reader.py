"""A reader's work in the built book: the file from *Save my work*, and the browser's storage."""

from pathlib import Path

from tests.browser import book
from tests.browser.cells import CHAPTER, NOTEBOOK, Cell, load_work, save_work, unveil

from ..lessons import list_exercises
from . import write_expected

EDIT = "stepsize = 0.25  # η"
OTHER_EDIT = "stepsize = 0.125"
RESET = "stepsize = 0.0625"
OWN = "print('a cell of my own')"


def write_reader(folder: Path) -> None:
    solution = list_exercises(NOTEBOOK)[0].solution
    with book.visiting() as visitor, visitor.page(CHAPTER, typeset=False) as page:
        unveil(page)
        Cell(page, 0, "exercise").run(solution)
        Cell(page, 0, "own").fill(OWN)
        Cell(page, 0).fill(RESET)
        Cell(page, 0).button("Reset").click()  # leaves a version that can be restored
        Cell(page, 0).fill(OTHER_EDIT)
        earlier = save_work(page)
        Cell(page, 0).fill(EDIT)
        load_work(page, earlier)  # the conflict leaves a version that waits for a decision
        (folder / "work.json").write_bytes(save_work(page))
        (folder / "storage.json").write_text(page.evaluate("JSON.stringify(localStorage)"), encoding="utf8")
    write_expected(folder, [solution, OWN, EDIT, OTHER_EDIT, RESET])
