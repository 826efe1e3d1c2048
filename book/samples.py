"""Take the README's picture and PDF files from the built book: ``python book/samples.py``.

``--only-pdf`` leaves the picture as it is. The script needs Chromium and the packages of the tests, whose browser
it uses. The lab in the picture is really run.
"""

import argparse
import io
import sys
from pathlib import Path

from PIL import Image
from playwright.sync_api import Locator, Page, PdfMargins
from pypdf import PdfReader, PdfWriter

ROOT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(ROOT), str(ROOT / "book" / "_ext")]

import printed  # noqa: E402

from dqlab._support._console import as_command  # noqa: E402
from tests.browser import book, cells  # noqa: E402

OUT = ROOT / "book" / "sample"
FRESH = ROOT / "_build" / "sample"
PAGES = {  # the end of each one's title
    "chapter.pdf": "Differential quantization",
    "simq.pdf": "SimQ: one corner at a time",
    "quantimed-dsgd.pdf": "QuanTimed-DSGD",
    "qcmd-and-qrda.pdf": "QCMD and QRDA adagrad",
    "how-many-bits.pdf": "How many bits?",
    "figures.pdf": "The papers’ figures",
    "errata.pdf": "Errata",
}
WIDTH = 600  # pixels of the window: two columns of this width are legible side by side
MARGIN = 16
DRAWING = 1
PATIENCE = 120_000  # milliseconds, in which the page loads Python
IMPRINT = f"From the book <em>{printed.TITLE}</em><br>{printed.AUTHORS}. {printed.LICENCE}"
IMPRINT_STYLE = """
.dq-imprint { padding-bottom: 0.4em; border-bottom: 1px solid var(--dq-line); color: #444; font: 9pt/1.35 var(--dq-sans); }
"""
# A slide has the imprint in place of its line about the arrow keys.
ADD_IMPRINT = """text => {
    const keys = document.querySelector(".dq-keys");
    if (keys) keys.innerHTML = text;
    else document.querySelector("#jb-print-docs-body, article").insertAdjacentHTML("afterbegin", `<p class="dq-imprint">${text}</p>`);
}"""
# A sample is read without the book, so a link can lead only to the web or to a place that the sample shows.
REMOVE_DEAD_LINKS = """() => {
    const isShown = id => document.getElementById(decodeURIComponent(id))?.getClientRects().length;
    const works = address => /^https?:/.test(address) || (address.startsWith("#") && isShown(address.slice(1)));
    const dead = [...document.querySelectorAll("a[href]")].filter(link => !works(link.getAttribute("href")));
    for (const link of dead) link.removeAttribute("href");
}"""


def photograph(element: Locator) -> Image.Image:
    # The header floats over the element, and a picture of the button that saves a figure would look like a link.
    hidden = ".bd-header-article, .dq-save { visibility: hidden }"
    return Image.open(io.BytesIO(element.screenshot(style=hidden)))


def use_lab(page: Page) -> Locator:
    """Pin the first run, and double the levels."""
    lab = cells.Cell(page, 0, "lab")
    lab.button("Pin").click()
    page.get_by_text("In grey:").wait_for(timeout=PATIENCE)
    box = lab.element.get_by_label("K, exact value", exact=True)
    box.fill("4")
    box.press("Enter")
    lab.element.locator(".dq-lab-setting").get_by_text("K = 4").wait_for(state="attached", timeout=PATIENCE)
    box.blur()
    return lab.element.locator(".dq-lab")


def save_side_by_side(pictures: list[Image.Image], target: Path) -> None:
    width = MARGIN + sum(picture.width + MARGIN for picture in pictures)
    height = 2 * MARGIN + max(picture.height for picture in pictures)
    sheet = Image.new("RGB", (width, height), "white")
    left = MARGIN
    for picture in pictures:
        sheet.paste(picture, (left, (height - picture.height) // 2))
        left += picture.width + MARGIN
    sheet.save(target, optimize=True)


def print_sample(page: Page, target: Path) -> None:
    """Print an open page as a file that stands alone: it names the book and the licence, and has no dead link."""
    page.emulate_media(media="print")
    page.add_style_tag(content=IMPRINT_STYLE + printed.PLAIN_LINKS)
    page.evaluate(ADD_IMPRINT, IMPRINT)
    page.evaluate(REMOVE_DEAD_LINKS)
    page.evaluate("document.fonts.ready")
    margin: PdfMargins = {
        "top": "10mm",
        "right": "10mm",
        "bottom": "10mm",
        "left": "10mm",
    }  # unless the page has its own
    page.pdf(path=target, format="A4", margin=margin, prefer_css_page_size=True, print_background=True)
    check_links(target)


def check_links(path: Path) -> None:
    """Chromium keeps a link even if it drops the link's target, as it does when that begins outside the paper's margins."""
    reader = PdfReader(path)
    links = [link.get_object() for page in reader.pages for link in page.annotations or []]
    lost = {link["/Dest"] for link in links if "/Dest" in link} - set(reader.named_destinations)
    if lost:
        sys.exit(f"{path.name} has links to places that were not printed: {', '.join(sorted(lost))}")


def print_chapter(visitor: book.Visitor, body: str, target: Path) -> None:
    """Print one of the printed book's sheets."""
    sheet = book.HTML.with_name(f"sample-{target.stem}.html")  # its styles and pictures are in the folder beside it
    sheet.write_text(printed.document(body, 1), encoding="utf8")
    try:
        with visitor.page(sheet.as_uri()) as page:
            print_sample(page, target)
    finally:
        sheet.unlink()


def print_samples(visitor: book.Visitor, folder: Path) -> None:
    bodies = {title: body for _, title, body in printed.sheets()}
    for name, ending in PAGES.items():
        (body,) = (body for title, body in bodies.items() if title.endswith(ending))
        print_chapter(visitor, body, folder / name)
    with visitor.page(cells.CHAPTER.replace("book/", "slides/") + "?print-pdf") as page:
        page.wait_for_function("document.documentElement.dataset.ready")
        print_sample(page, folder / "slides.pdf")
    with visitor.page("book/appendix/cheat-sheet.html") as page:
        print_sample(page, folder / "cheat-sheet.pdf")


def photograph_lesson(visitor: book.Visitor, target: Path) -> None:
    with visitor.page(cells.CHAPTER, width=WIDTH) as page:
        cells.unveil(page)
        drawing = photograph(page.locator(".tag_drawing .cell_output").nth(DRAWING))
        lab = photograph(use_lab(page))
    save_side_by_side([drawing, lab], target)


def read_text(path: Path) -> str:
    """The text of a PDF file, without the spaces and line ends that depend on its layout."""
    return "".join(word for page in PdfReader(path).pages for word in page.extract_text().split())


def renew_pdf(fresh: Path, target: Path) -> None:
    """Replace `target` only if its text has changed: every print has other bytes, and git would keep them all."""
    if target.exists() and read_text(target) == read_text(fresh):
        return
    document = PdfWriter(clone_from=fresh)
    document.compress_identical_objects()
    document.write(target)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--only-pdf", action="store_true", help="renew the PDF files, and not the picture")
    with_picture = not parser.parse_args().only_pdf
    OUT.mkdir(exist_ok=True)
    FRESH.mkdir(exist_ok=True)
    with book.visiting() as visitor:
        print_samples(visitor, FRESH)
        if with_picture:
            photograph_lesson(visitor, OUT / "lesson.png")
    for path in FRESH.glob("*.pdf"):
        renew_pdf(path, OUT / path.name)
    for path in sorted(OUT.iterdir()):
        print(f"{path.relative_to(ROOT)} ({path.stat().st_size // 1000} kB)")


if __name__ == "__main__":
    with as_command():
        main()
