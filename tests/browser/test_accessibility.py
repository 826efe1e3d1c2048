"""axe-core finds no serious violation, in light and in dark; figures are legible in both."""

from importlib.util import find_spec
from pathlib import Path

import pytest

from .book import HTML, PAGES

pytestmark = pytest.mark.browser

AXE = next(Path(find_spec("axe_playwright_python").origin).parent.rglob("axe.min.js")).read_text(encoding="utf8")


# Colours are all that the mode changes. The width changes what surrounds the article, and in the article what scrolls.
STRUCTURE = """document, {rules: {
    'color-contrast': {enabled: false}, 'link-in-text-block': {enabled: false}, 'label-content-name-mismatch': {enabled: true}
}}"""
COLOURS = "document, {runOnly: {type: 'rule', values: ['color-contrast', 'link-in-text-block']}}"
AROUND = "{exclude: ['.bd-article']}, {rules: {'color-contrast': {enabled: false}}}"
LAYOUT = "document, {runOnly: {type: 'rule', values: ['scrollable-region-focusable']}}"
RUNS = {(1300, "light"): [STRUCTURE, COLOURS], (1300, "dark"): [COLOURS], (360, "light"): [AROUND, LAYOUT]}


# Thousands of nodes that say nothing new to axe-core: strokes of pictures, what formulas are drawn with (their boxes and
# their words stay), and words of code after the first of the same classes in boxes of the same classes. `whole` puts them back.
THIN_OUT = """() => {
    if (window.whole) return;
    const still = document.createElement('style'), back = [() => still.remove()];
    const swap = (node, other) => {
        node.replaceWith(other);
        back.push(() => other.replaceWith(node));
    };
    still.textContent = '*{transition:none!important;animation:none!important}';
    document.head.append(still);
    for (const stroke of document.querySelectorAll('.bd-article svg :is(path, use)')) swap(stroke, new Comment());
    const formulas = [...document.querySelectorAll('mjx-math')].map(formula => [formula, formula.getBoundingClientRect()]);
    for (const [formula, box] of formulas) {
        const empty = formula.cloneNode();
        empty.style.cssText = `display: inline-block; width: ${box.width}px; height: ${box.height}px`;
        swap(formula, empty);
    }
    for (const words of document.querySelectorAll('mjx-assistive-mml')) {
        const plain = words.cloneNode();
        plain.textContent = words.textContent;
        swap(words, plain);
    }
    const kinds = new Set();
    // Code in tables keeps its spans: without them a table that fits can become wider, and scroll.
    for (const word of document.querySelectorAll(':is(pre, code) span:not(:has(*), table *)')) {
        let kind = '';
        for (let box = word; !box.matches('section, body'); box = box.parentElement) kind += box.tagName + box.className + ' ';
        if (kinds.has(kind)) swap(word, new Text(word.textContent));
        kinds.add(kind);
    }
    window.whole = () => {
        delete window.whole;
        gc();  // axe-core leaves thousands of ranges, and each would be adjusted for every node that comes back
        for (const undo of back.reverse()) undo();
        dispatchEvent(new Event('resize'));
    };
}"""


# Words that are drawn alike on boxes that are drawn alike have the same contrast: while colours are judged, empty boxes stand in for
# all but the first. What the browser has computed says what is alike, whatever selector it came from.
ONE_OF_EACH = """() => {
    const seen = new Set(), again = [];
    const words = box => [...box.childNodes].some(node => node.nodeType === Node.TEXT_NODE && node.data.trim());
    const DRAWN = ['color', 'fill', 'backgroundColor', 'backgroundImage', 'opacity', 'filter', 'textShadow', 'display', 'visibility',
        'fontSize', 'fontWeight', 'fontStyle', 'textDecorationLine', 'borderBottomStyle'];
    const look = box => {
        const style = getComputedStyle(box);
        return [box.tagName, words(box), box.matches(':disabled, [aria-disabled=true]'), ...DRAWN.map(name => style[name])].join('|');
    };
    const visit = (box, around) => {
        if (box.matches('script, style') || !box.textContent.trim() && !box.querySelector('input')) return false;
        if (box.isContentEditable) return true;  // CodeMirror would take a missing word for an edit, which dims the lab
        const path = around + '>' + look(box);
        const inside = [...box.children].map(child => visit(child, path));
        const fresh = !seen.has(path) || inside.includes(true);
        seen.add(path);
        if (!fresh) again.push([box, box.cloneNode()]);
        return fresh;
    };
    visit(document.body, '');
    for (const [box, empty] of again) {
        empty.style.display = 'none';
        box.replaceWith(empty);
    }
    window.all = () => {
        gc();  // see above
        for (const [box, empty] of again.reverse()) empty.replaceWith(box);
    };
}"""


@pytest.fixture
def thin(visitor, request):
    """An open page, thinned out, for a parameter (path, width, mode)."""
    page = visitor.view(*request.param)
    page.evaluate(THIN_OUT)
    return page


# Style sheets would be loaded again for a rule that is off, and what passes be described as fully as what does not.
JUDGE = """async () => {
    const [where, how] = [RUN];
    return (await axe.run(where, {...how, preload: {assets: ['media']}, resultTypes: ['violations']})).violations;
}"""


def judge(page, run):
    """What axe-core says in one run."""
    if run != COLOURS:
        return page.evaluate(JUDGE.replace("RUN", run))
    page.evaluate(ONE_OF_EACH)
    found = page.evaluate(JUDGE.replace("RUN", run))
    page.evaluate("all()")
    return found


def violations(page):
    """What axe-core minds."""
    if not page.evaluate("() => !!window.axe"):
        page.evaluate(AXE + "; undefined")
    found = [violation for run in RUNS[page.look] for violation in judge(page, run)]
    return [
        f"{v['id']} ({v['impact']}): {node['html'][:160]} {node['failureSummary'][:240] if 'failureSummary' in node else ''}"
        for v in found
        if v["impact"] in ("serious", "critical")
        for node in v["nodes"][:4]
    ]


VIEWS = [(path, width, mode) for path in PAGES for width, mode in RUNS]
# The reference's pages are made alike by one directive: one of them tells the colours of all.
VIEWS = [view for view in VIEWS if "/api-" not in view[0] or view[1:] == (1300, "light")]
every = pytest.mark.parametrize("thin", VIEWS, indirect=True, ids=["-".join(map(str, view)) for view in VIEWS])


@every
def test_axe_finds_nothing_serious(thin):
    assert violations(thin) == []


def test_one_pale_paragraph_among_many_is_found(visitor):
    with visitor.page("book/differential/quantizers.html") as page:
        page.look = 1300, "light"
        page.evaluate(THIN_OUT)
        page.evaluate("[...document.querySelectorAll('.bd-article p')].at(-3).style.color = '#bbb'")
        assert any("color-contrast" in violation for violation in violations(page))


@every
def test_words_in_figures_are_legible(thin):
    """Text drawn in an SVG stands out from the page by at least 4.5 : 1."""
    poor = thin.evaluate(
        """() => {
            const parse = c => (c.match(/[\\d.]+/g) || []).map(Number);
            const linear = v => (v /= 255) <= 0.03928 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4;
            const light = ([r, g, b]) => 0.2126 * linear(r) + 0.7152 * linear(g) + 0.0722 * linear(b);
            const ground = e => { for (; e; e = e.parentElement) {
                const c = parse(getComputedStyle(e).backgroundColor);
                if (c.length === 3 || c[3] > 0.5) return c; }
                return [255, 255, 255]; };
            const bad = [];
            for (const text of document.querySelectorAll('.bd-article svg :is(text, tspan)')) {
            if (text.children.length) continue;
                const fill = parse(getComputedStyle(text).fill), back = ground(text);
                if (fill.length < 3 || !text.textContent.trim()) continue;
                const [a, b] = [light(fill), light(back)].sort((x, y) => y - x);
                if ((a + 0.05) / (b + 0.05) < 4.5) bad.push(text.textContent + ' ' + fill + ' on ' + back);
            }
            return bad.slice(0, 5); }"""
    )
    assert poor == []


@every
def test_every_picture_has_words(thin):
    bare = thin.evaluate(
        """() => [...document.querySelectorAll('.bd-article img')].filter(i => !(i.getAttribute('alt') || '').trim())
            .concat([...document.querySelectorAll('.bd-article .cell_output svg')].filter(s => !s.closest('[aria-hidden=true]')
                && !s.getAttribute('aria-label') && !s.getAttribute('aria-labelledby') && !s.querySelector('title')
                && !s.closest('[role=img][aria-label]'))).map(e => e.outerHTML.slice(0, 120))"""
    )
    assert bare == []


def test_icons_that_are_drawn_before_our_script_runs_are_accessible(visitor):
    with visitor.page("search.html") as page:
        page.route("**/dqlab.js*", lambda route: route.fulfill(body="", content_type="text/javascript"))
        page.reload()
        page.locator("svg.theme-switch:visible").first.wait_for()
        page.add_script_tag(path=HTML / "_static" / "dqlab.js")
        page.evaluate(AXE + "; undefined")
        assert judge(page, STRUCTURE.replace("document", "'.theme-switch-button'")) == []


def test_the_button_of_a_folded_box_has_the_title_of_the_box(visitor):
    with visitor.page("book/differential/differential-quantization.html", typeset=False) as page:
        assert page.get_by_role("button", name="Answer", exact=True, expanded=False).count() == 3
        assert page.get_by_role("button", name="Solution to Exercise 4.1 ").count() == 1
        assert page.get_by_role("button", name="Toggle hidden content").count() == 0


def test_the_reader_chooses_dark(visitor):
    with visitor.page(PAGES[0]) as page:
        assert page.evaluate("document.documentElement.dataset.theme") == "light"
        page.locator(".theme-switch-button:visible").first.click()
        assert page.evaluate("document.documentElement.dataset.theme") == "dark"
        red, green, blue = page.evaluate(
            "getComputedStyle(document.body).backgroundColor.match(/[\\d.]+/g).map(Number)"
        )[:3]
        assert max(red, green, blue) < 64
