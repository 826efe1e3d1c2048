"""The decks, opened as files without a network: the arrow keys, the fit, notes, controls, predictions and printing."""

import re
from pathlib import Path

import pytest
from bs4 import BeautifulSoup
from slides import blocks, ideas, listings, outline, references
from slides.slide import count_words

from tests.support.book import TOC

from .book import HTML, PAGES

pytestmark = pytest.mark.browser

PARTS = ["differential", "precision", "collaborative", "adaptive", "today", "workbench", "answer"]
CHAPTERS = [page.removeprefix("book/") for page in PAGES if Path(page).parent.name in PARTS]
SAMPLE = ["differential/differential-quantization.html"]
DECKS = [pytest.param(name, marks=[] if name in SAMPLE else [pytest.mark.exhaustive]) for name in CHAPTERS]
STATEMENTS = ".proof:is(.theorem, .lemma, .proposition, .corollary)"
LEFT_OUT = ":is(#exercises, #notes, #notes-on-the-paper, #references) *"
UNWANTED = f"{LEFT_OUT}, .no-slide, .tag_no-slide *"
WRITTEN = ".dq-idea, .dq-setting"  # for the slides, and not quoted from the chapter
CITATION = re.compile(r"\(\d+\.\d+\)|(Theorem|Lemma|Proposition|Corollary|Definition|Algorithm|Figure|Table)\s+\d")

# The current slide, after the answer to its question has been revealed.
MEASURE = """async () => {
    const box = document.querySelector('section.present .dq-slide');
    if (box.querySelector('.dq-predict')) {
        box.querySelector('input').click();
        box.querySelector('summary').click();
        for (let turn = 0; turn < 3; turn++) await new Promise(done => setTimeout(done));
    }
    await new Promise(requestAnimationFrame);
    const parts = [box, ...box.querySelectorAll('div.math, mjx-container[display], pre, .dq-table, .pst-scrollable-table-container')];
    const frame = box.getBoundingClientRect();
    return {
        number: Reveal.getSlidePastCount(),
        font: parseFloat(getComputedStyle(box).fontSize) * Reveal.getScale(),
        tall: box.scrollHeight > box.clientHeight + 1,
        wide: box.scrollWidth > box.clientWidth + 2,
        scrolls: parts.some(part => part.scrollWidth > part.clientWidth + 2),
        outside: frame.left < 0 || frame.top < 0 || frame.right > innerWidth || frame.bottom > innerHeight,
        focusable: box.tabIndex === 0,
        raw: /\\\\[([]|\\$/.test(box.innerText),
    };
}"""


def open_deck(visitor, name, width=1300, query=""):
    return visitor.page((HTML / "slides" / name).as_uri() + query, width, wait_for_maths=False)


def wait(page):
    page.wait_for_function("document.documentElement.dataset.ready")


def go_to(page, selector):
    """Show the first slide that has such an element, and return that slide."""
    wait(page)
    page.evaluate("css => Reveal.slide(Reveal.getSlides().findIndex(slide => slide.querySelector(css)))", selector)
    return page.locator("section.present")


def walk(page):
    """Press the right arrow through the deck, and measure every slide."""
    wait(page)
    slides = []
    for _ in range(page.locator(".dq-slide").count()):
        slides.append(page.evaluate(MEASURE))
        page.keyboard.press("ArrowRight")
    assert [slide["number"] for slide in slides] == list(range(len(slides)))
    return slides


def parse(path):
    text = re.sub(r"<(script|svg|pre)\b.*?</\1>", "", path.read_text(encoding="utf8"), flags=re.DOTALL)
    page = BeautifulSoup(text, "html.parser")
    for link in page.select(".headerlink"):
        link.decompose()
    return page


def read(tag):
    return " ".join(tag.text.replace(" in the book", "").split())


def plan(markup, **entries):
    """The slides after the title, for a chapter with one section."""
    page = BeautifulSoup(f"<section><h1>Birds</h1><section><h2>Flight</h2>{markup}</section></section>", "html.parser")
    entries = {label: ideas.Entry(idea, "") for label, idea in entries.items()}
    return outline.plan_lecture(blocks.flatten(page.section), entries)[1:]


def write_cell(code, output="", tags="tag_from-scratch"):
    shown = f'<div class="cell_output">{output}</div>' if output else ""
    return f'<div class="cell {tags}"><div class="cell_input"><pre>{code}</pre></div>{shown}</div>'


@pytest.mark.parametrize("name", DECKS)
def test_the_right_arrow_shows_every_slide_and_each_fits(visitor, name):
    with open_deck(visitor, name) as page:
        slides = walk(page)
        assert 12 <= len(slides) <= 30
        faults = ("tall", "scrolls", "outside", "raw")
        assert [slide for slide in slides if slide["font"] < 16 or any(slide[fault] for fault in faults)] == []
        assert page.locator("mjx-merror, mjx-mtext[style*='color: red']").count() == 0
        assert page.locator(".dq-slide mjx-container").count() > 0
        assert page.problems == []


@pytest.mark.parametrize("name", DECKS)
def test_a_phone_shows_text_at_its_ordinary_size(visitor, name):
    with open_deck(visitor, name, width=360) as page:
        slides = walk(page)
        assert [slide for slide in slides if slide["font"] < 16 or slide["wide"] or slide["outside"]] == []
        assert all(slide["focusable"] for slide in slides if slide["tall"])


@pytest.mark.parametrize("name", DECKS)
def test_a_deck_has_whole_statements_with_ideas_and_its_prose_in_notes(name):
    deck, chapter = parse(HTML / "slides" / name), parse(HTML / "book" / name)
    boxes = f"{STATEMENTS}, .proof:is(.definition, .algorithm)"
    wanted = chapter.select(f":is({boxes}):not({UNWANTED})")
    assert [read(box) for box in deck.select(f".dq-slide :is({boxes})")] == [read(box) for box in wanted]
    assert len(deck.select(f"{STATEMENTS} + .dq-idea")) == len(chapter.select(f"{STATEMENTS}:not({UNWANTED})"))
    assert read(deck.select_one(".dq-slide > p")) == read(chapter.select_one("article .admonition > p:has(+ ul)"))
    assert [read(text) for text in deck.select(f".dq-columns > div > p:not({WRITTEN})") if count_words(text) > 40] == []
    assert len(deck.select(".dq-slide :is(.dq-explore, .dq-picture)")) >= len(chapter.select(".tag_drawing")) > 0
    assert read(deck.select(".dq-slide > h2")[-1]) == "Take-away" and not deck.select(".exercise, .solution")
    notes = " ".join(map(read, deck.select("aside.notes")))
    for hint in chapter.select(".dq-skip"):  # a lecture leaves out where a reader may skip to
        hint.decompose()
    prose = chapter.select(f"article section > :is(p, [id=proof]):not({LEFT_OUT}, .admonition *)")
    assert prose and [read(block) for block in prose if read(block) not in notes] == []


@pytest.mark.parametrize("name", CHAPTERS)
def test_a_slide_cites_only_what_the_deck_has_shown_or_points_to_the_book(name):
    shown = set()
    for slide in parse(HTML / "slides" / name).select(".dq-slide"):
        shown |= {f"#{tag['id']}" for tag in slide.select("[id]")}
        for link in slide.select("a[href]"):
            if CITATION.match(link.text.strip()) and link["href"] not in shown:
                assert link.text.endswith(" in the book") and link["href"].startswith("../../book/"), link


@pytest.mark.parametrize("name", DECKS)
def test_a_deck_has_the_marked_blocks_the_numbered_equations_and_the_code_from_scratch(name):
    deck, chapter = parse(HTML / "slides" / name), parse(HTML / "book" / name)
    shown = " ".join(map(read, deck.select(".dq-slide")))
    wanted = chapter.select(f"article :is(.slide, section > div.math:has(.eqno)):not({UNWANTED}, .admonition *)")
    assert [read(block) for block in wanted if read(block) not in shown] == []
    assert not deck.select(".dq-slide .no-slide")
    page = BeautifulSoup((HTML / "book" / name).read_text(encoding="utf8"), "html.parser")
    code = page.select(f".tag_from-scratch:not(.tag_no-slide, :has(.cell_output), {LEFT_OUT}) pre")
    lines = {line for cell in code for line in cell.text.splitlines() if line}
    slides = BeautifulSoup((HTML / "slides" / name).read_text(encoding="utf8"), "html.parser")
    assert lines <= {line for listing in slides.select(".dq-slide pre") for line in listing.text.splitlines()}


@pytest.mark.parametrize("part", PARTS)
def test_the_page_of_a_part_links_to_its_decks(part):
    links = [link["href"] for link in parse(HTML / "slides" / f"{part}.html").select("[href]")]
    decks = [link.removeprefix("../slides/") for link in links if re.fullmatch(r"\.\./slides/.*\.html", link)]
    chapters = TOC["parts"][PARTS.index(part)]["chapters"]
    assert decks == [f"{chapter['file'].removeprefix('book/')}.html" for chapter in chapters]
    assert [
        link for link in links if ":" not in link and not (HTML / "slides" / re.split("[?#]", link)[0]).exists()
    ] == []


def test_a_picture_keeps_its_defining_formula():
    deck = parse(HTML / "slides" / "precision/simq-plus.html")
    slide = next(slide for slide in deck.select(".dq-slide:has(.dq-picture)") if "Its bars stand at" in read(slide))
    assert r"\operatorname{rank}=\binom{b_1}1" in slide.text


def test_the_standing_assumptions_are_on_a_slide():
    items = parse(HTML / "slides" / "differential/differential-quantization.html").select(".dq-slide p:not(.proof *)")
    assert any("-strongly convex" in item.text for item in items)


def test_an_example_by_hand_shares_a_slide_with_its_table():
    deck = parse(HTML / "slides" / "differential/differential-quantization.html")
    example = deck.select(".dq-slide")[1]
    assert "rounds each step to a multiple of 5" in read(example) and "exact step" in read(example.table)


@pytest.mark.parametrize(
    "block",
    [
        '<p class="{}">Wren</p>',
        '<ul class="{}"><li>Wren</li></ul>',
        '<div class="pst-scrollable-table-container"><table class="{}"><tr><td>Wren</td></tr></table></div>',
        '<div class="math {}"><span class="eqno">(1.1)</span>Wren</div>',
        '<div class="proof lemma {}" id="wren">Wren</div>',
        '<div class="admonition {}">Wren</div>',
        write_cell("Wren", tags="tag_from-scratch tag_{}"),
        '<div class="cell tag_{}"><div class="cell_output">Wren</div></div>',
    ],
)
def test_marks_add_and_remove_every_kind_of_block(block):
    (slide,) = plan(block.format("slide"), wren="Count.")
    assert "Wren" in slide.text and slide.priority == outline.Priority.ALWAYS
    assert plan(block.format("no-slide"), wren="Count.") == []


def test_a_lab_is_explained_from_its_first_sentence_before_its_picture():
    lab = '<div class="cell tag_lab"><div class="cell_output"><figure class="dq-picture">Wings</figure></div></div>'
    introduction = f"<p>The lab has eight doves{' in a row' * 10}. Four are grey.</p><ul><li>speed</li></ul>"
    slides = plan(f'{lab}{introduction}<p>1. Which is fastest?</p><div class="dropdown">Any.</div>')
    shown = "".join(slide.text + "".join(slide.figures) for slide in slides)
    assert shown.index("eight doves") < shown.index("speed") < shown.index("Wings")


def test_a_pronoun_keeps_its_subject():
    filler = "Many birds fly south. " * 30
    display = '<div class="math">x</div>'
    (cut,) = plan(f"<p>{filler}A wren is small. {'Its wings are short. ' * 25}Its mass is</p>{display}")
    assert cut.text.startswith("<p>A wren is small. Its wings")
    (joined,) = plan(f"<p>{filler}A wren is small.</p><p>Its mass is</p>{display}")
    assert joined.text.startswith("<p>A wren is small.</p><p>Its mass is")


def test_a_reference_leads_to_an_earlier_slide_or_names_the_book():
    link = '<a class="reference internal" href="{}#mass">(1.1)</a>'
    here = link.format("birds.html")
    bodies = [here, '<div id="mass"></div>', here, link.format("fish.html")]
    early, _, late, foreign = references.resolve_references(bodies, "birds.html")
    assert early == here.replace("(1.1)", "(1.1) in the book")
    assert late == link.format("")
    assert foreign == link.format("fish.html").replace("(1.1)", "(1.1) in the book")


def test_the_code_is_a_definition_its_first_run_and_what_a_later_run_needs():
    cells = [
        write_cell("def fly(x):\n    return x"),
        write_cell("print(fly(1))", "one"),
        write_cell("print(fly(2))", "two"),
        write_cell("wind = 3\nprint(fly(wind))", "three"),
        write_cell("def land():\n    return fly(wind)"),
    ]
    shown = "".join(slide.text for slide in plan("".join(cells)))
    assert re.findall(r"def \w+|one|two|three", shown) == ["def fly", "one", "three", "def land"]


def test_long_code_is_split_between_its_functions():
    functions = [f"def {name}():" + "\n    pass\n\n    pass" * 5 for name in ("fly", "land")]
    assert listings.split_code("\n\n\n".join(functions)) == functions
    long = "\n".join(f"x = {number}" for number in range(60))
    parts = listings.split_code(long)
    assert "\n".join(parts) == long and len(parts) == 3


def test_a_call_stays_with_its_long_output():
    code = "def fly():" + "\n    pass" * 18 + "\n\n\nfly()"
    definition, run = plan(write_cell(code, '<div class="highlight"><i data-lines="12"></i></div>'))
    assert "def fly" in definition.text and "<pre>fly()</pre>" in run.text and "cell_output" in run.text


def test_tags_add_and_remove_figures():
    """Of forty pictures only the first fit, unless their tags say otherwise."""
    tags = {0: "tag_no-slide", 39: "tag_slide"}
    cell = '<div class="cell {}"><div class="cell_output"><figure class="dq-picture">{}</figure></div></div>'
    cells = "".join(cell.format(tags.get(number, ""), number) for number in range(40))
    assert [int(re.search(r"\d+", slide.figures[0])[0]) for slide in plan(cells)] == [*range(1, 25), 39]


def test_a_proof_is_in_the_notes_of_its_theorem():
    slide = parse(HTML / "slides" / "precision/simq-plus.html").select_one("section:has(#may-simqplus-theorem-4-2)")
    assert "Each repetition has mean" in read(slide.aside)


def test_notes_open_in_a_window_and_on_the_page(visitor):
    with open_deck(visitor, "precision/simq-plus.html") as page:
        go_to(page, "#may-simqplus-lemma-delannoy")
        with page.expect_popup() as opened:
            page.keyboard.press("s")
        notes = opened.value.locator(".speaker-controls-notes .value")
        notes.get_by_text("take one step towards 0").wait_for()
        assert notes.locator("math").first.is_visible() and "\\(" not in notes.inner_text()
        opened.value.close()
        page.get_by_role("button", name="Notes").click()
        page.locator(".speaker-notes").get_by_text("take one step towards 0").wait_for()
        assert page.problems == []


def test_a_slider_moves_its_picture_and_does_not_turn_the_page(visitor):
    with open_deck(visitor, "precision/simq-plus.html") as page:
        control = go_to(page, ".dq-explore input[type=range]").locator(".dq-explore")
        number, frames = page.evaluate("Reveal.getSlidePastCount()"), set()
        control.locator("input[type=range]").first.focus()
        for key in ("Home", "ArrowRight", "End"):
            page.keyboard.press(key)
            frames.add(control.get_attribute("data-frame"))
        assert page.evaluate("Reveal.getSlidePastCount()") == number and len(frames) == 3
        page.keyboard.press("Escape")
        page.keyboard.press("ArrowRight")
        assert page.evaluate("[Reveal.getSlidePastCount(), Reveal.isOverview()]") == [number + 1, False]


def test_a_result_waits_for_an_answer_and_the_arrow_works_after_the_click(visitor):
    with open_deck(visitor, "precision/simq-plus.html") as page:
        slide = go_to(page, ".dq-result")
        number = page.evaluate("Reveal.getSlidePastCount()")
        assert not slide.locator(".dq-result").is_visible()
        slide.locator(".dq-predict label").first.click()
        assert slide.locator(".dq-result").is_visible()
        page.keyboard.press("ArrowRight")
        assert page.evaluate("Reveal.getSlidePastCount()") == number + 1


def test_a_cited_equation_is_one_click_away(visitor):
    with open_deck(visitor, "differential/differential-quantization.html") as page:
        go_to(page, "#lin-dq-own-norm").locator(".dq-slide a[href='#equation-lin-dq-eq-ranges']").first.click()
        page.locator("section.present #equation-lin-dq-eq-ranges").wait_for()
        assert page.url.startswith((HTML / "slides").as_uri())


def test_a_deck_prints_one_slide_per_page(visitor):
    with open_deck(visitor, "differential/differential-quantization.html", query="?print-pdf") as page:
        wait(page)
        page.emulate_media(media="print")
        boxes = page.locator(".dq-slide")
        assert boxes.evaluate_all(
            "all => all.every(box => box.clientHeight && box.scrollHeight <= box.clientHeight + 1)"
        )
        assert page.locator(".dq-result").first.is_visible()
        assert len(re.findall(rb"/Type\s*/Page\b", page.pdf(prefer_css_page_size=True))) == boxes.count()


def test_a_result_is_printed_on_the_page_after_its_question(visitor):
    name = "differential/differential-quantization.html"
    deck = parse(HTML / "slides" / name)
    with open_deck(visitor, name, query="?print-pdf") as page:
        wait(page)
        page.emulate_media(media="print")
        sheets = page.locator(".pdf-page").all()
        results = [at for at, sheet in enumerate(sheets) if sheet.locator(".dq-result").is_visible()]
        assert len(results) == len(deck.select(".dq-result")) > 0
        assert len(sheets) == len(deck.select(".dq-slide")) + len(results)
        for at in results:
            assert at - 1 not in results
            assert sheets[at - 1].locator(".dq-predict").inner_text() == sheets[at].locator(".dq-predict").inner_text()


def test_a_chapter_links_to_its_deck_which_follows_the_books_theme_but_prints_light(visitor):
    read_theme = "document.documentElement.dataset.theme"
    with visitor.page("book/differential/lattices.html", mode="dark", typeset=False) as page:
        deck = page.get_by_role("link", name="Slides").evaluate("link => link.href")
        assert deck == f"{visitor.base}slides/differential/lattices.html"
        page.goto(f"{deck}?print-pdf")
        assert page.evaluate(read_theme) == "light"
        for mode, theme in [("auto", "dark"), ("light", "light")]:
            page.evaluate("mode => localStorage.setItem('mode', mode)", mode)
            page.goto(deck)
            assert page.evaluate(read_theme) == theme
        page.evaluate("localStorage.removeItem('mode')")
