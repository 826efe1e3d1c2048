"""The pages read like a book: fonts, headings, captions, equation numbers, folded code and veiled results."""

import html
import re

import pytest

from .book import HTML, PAGES, UNDO

pytestmark = pytest.mark.browser

CHAPTER = "book/differential/differential-quantization.html"
DECK = "slides/differential/differential-quantization.html"
MIN_TARGET_PIXELS = 24  # WCAG 2.2, criterion 2.5.8

desk = pytest.mark.parametrize("view", [(CHAPTER, 1300, "light")], indirect=True, ids=["1300"])
both = pytest.mark.parametrize(
    "view", [(CHAPTER, 1300, "light"), (CHAPTER, 360, "light")], indirect=True, ids=["1300", "360"]
)
phones = pytest.mark.parametrize("view", [(path, 360, "light") for path in PAGES], indirect=True, ids=PAGES)

FIRST_RESULT = ".cell:has(.dq-predict) + .cell:not(:has(.dq-predict))"
READ_FONT = """element => {
    const style = getComputedStyle(element);
    return {size: parseFloat(style.fontSize), weight: Number(style.fontWeight), align: style.textAlign};
}"""
# Whether each code cell is shown, from a question up to the next text or question.
RESULTS_SHOWN = """question => {
    const shown = [];
    for (let cell = question.nextElementSibling; cell?.matches('.cell:not(:has(.dq-predict))'); cell = cell.nextElementSibling)
        shown.push(cell.checkVisibility());
    return shown;
}"""


def read_font(page, selector):
    return page.locator(f"article {selector}").first.evaluate(READ_FONT)


@desk
def test_the_text_is_set_in_the_fonts_of_the_site(view):
    loaded = view.evaluate(
        "() => document.fonts.ready.then(all => [...all].filter(font => font.status === 'loaded').map(font => font.family))"
    )
    for selector in ("section > p", "figcaption"):
        families = view.locator(f"article {selector}").first.evaluate("text => getComputedStyle(text).fontFamily")
        family = families.split(",")[0].strip('"')
        assert family.startswith("dqlab") and family in {name.strip('"') for name in loaded}


@both
def test_headings_show_their_rank(view):
    fonts = view.evaluate(
        f"""() => ['h1', 'h2', 'h3', 'h4', 'p'].map(name => {{
            const element = document.querySelector('article section').appendChild(document.createElement(name));
            const font = ({READ_FONT})(element);
            element.remove();
            return font;
        }})"""
    )
    ranks = [(font["size"], font["weight"]) for font in fonts]
    assert ranks == sorted(set(ranks), reverse=True)
    assert [weight for _, weight in ranks] == sorted((weight for _, weight in ranks), reverse=True)


@desk
def test_captions_differ_from_the_text(view):
    caption = read_font(view, ".dq-picture figcaption")
    assert caption["align"] == "left"
    assert caption["size"] < read_font(view, "section > p")["size"]
    assert read_font(view, "figcaption .dq-number")["weight"] > caption["weight"]


def test_slides_have_the_figure_numbers_of_their_chapter():
    caption = re.compile(r'<figcaption><a class="dq-number"[^>]*>(Figure 4\.\d+)</a>([^<]*)')
    on_page = caption.findall(html.unescape((HTML / CHAPTER).read_text(encoding="utf8")))
    on_slides = caption.findall(html.unescape((HTML / DECK).read_text(encoding="utf8")))
    assert on_slides and set(on_slides) <= set(on_page)


@phones
def test_an_equation_number_is_on_the_screen_and_clear_of_its_formula(view):
    misplaced = view.eval_on_selector_all(
        "article .eqno",
        """all => all.filter(number => {
            const box = number.getBoundingClientRect();
            const formula = number.parentElement.querySelector('mjx-math').getBoundingClientRect();
            const isClear = box.left >= formula.right || box.top >= formula.bottom;
            return !isClear || box.right > innerWidth;
        }).map(number => number.textContent)""",
    )
    assert misplaced == []


@both
def test_folded_code_is_a_small_link_that_a_key_opens(view):
    fold = view.locator("article details.above-input:visible").first
    link = fold.locator("summary")
    box = link.bounding_box()
    assert box["height"] >= MIN_TARGET_PIXELS
    assert MIN_TARGET_PIXELS <= box["width"] < fold.bounding_box()["width"] * 0.75
    assert not fold.locator("pre").first.is_visible()
    link.press("Enter")
    assert fold.locator("pre").first.is_visible()
    link.press("Enter")


@desk
def test_wrapped_buttons_stay_clear_of_their_label(view):
    buttons = "<label><input type=radio><span>a button with a long name</span></label>" * 8
    control = f'<div class="dq-sliders"><fieldset class="dq-choice"><legend>Name</legend>{buttons}</fieldset></div>'
    label, *boxes = view.evaluate(
        """html => {
            const figure = Object.assign(document.createElement('figure'), {className: 'dq-explore', innerHTML: html});
            document.querySelector('article section').append(figure);
            const boxes = [...figure.querySelectorAll('legend, label')].map(part => part.getBoundingClientRect().toJSON());
            figure.remove();
            return boxes;
        }""",
        control,
    )
    assert len({box["top"] for box in boxes}) > 1
    assert min(box["left"] for box in boxes) >= label["right"]


@phones
def test_results_wait_for_the_readers_answer(view):
    """Every code cell after a question is hidden until an answer is chosen, by keyboard as well."""
    view.locator(".dq-notes").evaluate_all("all => all.forEach(notes => notes.open = true)")  # some have questions
    for question in view.locator(".cell:has(.dq-predict)").all():
        shown = question.evaluate(RESULTS_SHOWN)
        assert shown and not any(shown)
        assert not question.locator(".cell_input").is_visible()
        question.locator("input").first.press("Space")
        assert all(question.evaluate(RESULTS_SHOWN))
    view.evaluate(UNDO)


def test_a_result_can_be_asked_for_or_printed_without_javascript(visitor):
    with visitor.browser.new_context(java_script_enabled=False) as context:
        page = context.new_page()
        page.goto(visitor.base + CHAPTER)
        result = page.locator(FIRST_RESULT).first
        assert not result.is_visible()
        page.emulate_media(media="print")
        assert result.is_visible()
        page.emulate_media(media="screen")
        page.locator(".dq-ask > summary").first.press("Enter")
        assert result.is_visible()
