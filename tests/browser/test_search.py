"""Search answers offline, from the index that lies beside the pages."""

import re

import members
import names
import pytest
from playwright.sync_api import expect

from tests.support.sampling import sample_cases

from .book import HTML

pytestmark = pytest.mark.browser


def ask(page, query):
    """Search without excerpts, for which the browser would fetch and parse every page that it finds."""
    page.evaluate("query => { DOCUMENTATION_OPTIONS.SHOW_SEARCH_SUMMARY = false; Search.performSearch(query); }", query)
    page.wait_for_function("() => document.querySelector('#search-results .search-summary')?.textContent")


def search(visitor, query):
    """Return the address below `book/` and the title of every result, in order."""
    with visitor.page("search.html", typeset=False) as page:
        ask(page, query)
        links = "all => all.map(a => [a.getAttribute('href').replace('book/', ''), a.textContent])"
        results = page.eval_on_selector_all("#search-results ul.search li > a", links)
        assert page.problems == []
        return dict(results)


@pytest.mark.parametrize("word", ["quantization", pytest.param("gradient", marks=pytest.mark.exhaustive)])
def test_search_finds_chapters(visitor, word):
    with visitor.page(f"search.html?q={word}") as page:
        page.wait_for_selector("#search-results ul.search li a", timeout=10_000)
        page.wait_for_function("() => !/Searching/.test(document.querySelector('#search-results h2').textContent)")
        links = page.eval_on_selector_all("#search-results ul.search li a", "all => all.map(a => a.href)")
        assert any("/book/" in link for link in links)
        assert page.problems == []


@pytest.mark.parametrize("from_file", [False, True], ids=["served", "file"])
def test_search_opens_from_the_keyboard_and_loads_its_index_only_then(visitor, from_file):
    path = "book/intro.html"
    with visitor.page((HTML / path).as_uri() if from_file else path) as page:
        assert page.locator("script[src*='searchindex']").count() == 0
        assert not any("searchindex" in url for url in page.loaded)
        page.keyboard.press("Control+k")
        page.wait_for_function("() => document.activeElement && document.activeElement.matches('input[type=search]')")
        page.keyboard.type("quantization")
        page.keyboard.press("Enter")
        page.wait_for_url("**/search.html?q=quantization")
        page.wait_for_selector("#search-results ul.search li a[href*='differential-quantization']")


@pytest.mark.parametrize(
    ("query", "chapter"),
    [
        ("SimQ+", "simq-plus"),
        ("Theorem 13.1", "simq-plus"),
        ("Guarantees of SimQ", "simq"),
        ("waterfilling", "many-workers"),
    ],
)
def test_the_first_answer_is_the_chapter(visitor, query, chapter):
    """Names as they are typed, statements by number, theorems by their title."""
    with visitor.page(f"search.html?q={query.replace('+', '%2B')}") as page:
        answer = page.locator("#search-results ul.search li").first
        answer.locator("p.context").wait_for(timeout=10_000)
        assert f"/{chapter}.html" in answer.locator("a").first.get_attribute("href")
        assert not re.search(r"\\|\.pdf", answer.inner_text())


@pytest.mark.parametrize(
    ("british", "american", "chapter"),
    sample_cases(
        [
            ("quantisation", "quantization", "differential/differential-quantization"),
            ("optimisation", "optimization", "precision/simq"),
            ("neighbours", "neighbors", "collaborative/gossip-and-mixing"),
            ("quantiser optimisation", "quantizer optimization", "precision/simq"),
        ],
        start=3,
    ),
)
def test_both_spellings_find_the_same(visitor, british, american, chapter):
    results = search(visitor, british)
    assert f"{chapter}.html" in results
    assert list(results) == list(search(visitor, american))


# What a student might type, and the chapter that teaches it.
LESSON_OF = {
    "top-k": "differences",
    "stochastic rounding": "ratq",
    "learning rate": "gradient-descent",
    "step size": "gradient-descent",
    "condition number": "gradient-descent",
    "error feedback": "adaptive-ranges",
    "FedAvg": "local-steps",
    "local SGD": "local-steps",
    "EF21": "differences",
    "DIANA": "differences",
    "QSGD": "differences",
    "non-IID": "differences",
    "SCAFFOLD": "drift",
    "ProxSkip": "drift",
    "EDEN": "error-per-bit",
    "Hadamard": "ratq",
    "gossip": "gossip-and-mixing",
    "straggler": "stragglers-and-deadlines",
    "AdaGrad": "sparse-models",
    "momentum": "momentum",
    "unbiased": "oracles",
    "all-reduce": "all-reduce",
    "PowerSGD": "power-sgd",
    "signSGD": "signs",
    "secure aggregation": "secure-aggregation",
    "covering radius": "quantizers",
}
FIRST_RESULTS = """queries => queries.map(query => {
    Search.output.replaceChildren();
    Search.query(query);
    return Search.output.querySelector("li > a")?.getAttribute("href");
})"""


def test_a_search_finds_the_lesson_first(visitor):
    with visitor.page("search.html", typeset=False) as page:
        ask(page, "lattice")
        addresses = page.evaluate(FIRST_RESULTS, list(LESSON_OF))
    found = [re.search(r"([\w-]+)\.html", address)[1] for address in addresses]
    assert dict(zip(LESSON_OF, found, strict=True)) == LESSON_OF


# What a programmer might type, and the entry that is meant.
ENTRY_OF = {
    "dq.run": "dqlab.run",
    "dq.run()": "dqlab.run",
    "dqlab.run": "dqlab.run",
    "run()": "dqlab.run",
    " dq.compare(problem, methods) ": "dqlab.compare",
    "dq.compare": "dqlab.compare",
    "@dq.problem": "dqlab.problem",
    "dq.Problem": "dqlab.Problem",
    "TopK": "dqlab.quantizers.TopK",
    "TopK()": "dqlab.quantizers.TopK",
    "dq.quantizers.TopK": "dqlab.quantizers.TopK",
    "quantizers.topk": "dqlab.quantizers.TopK",
    "dq.TopK": "dqlab.quantizers.TopK",
    "ADMM reference": "dqlab.algorithms.ADMM",
    "reference for DIANA": "dqlab.algorithms.DIANA",
    "Server class reference": "dqlab.algorithms.Server",
    "docs of the Peer class": "dqlab.algorithms.Peer",
    "DIANA()": "dqlab.algorithms.DIANA",
    "Run": "dqlab.algorithms.Run",
    "Run.save": "dqlab.algorithms.Run.save",
    "run.save": "dqlab.algorithms.Run.save",
    "run.save()": "dqlab.algorithms.Run.save",
    "dq.compare(...).standings()": "dqlab.comparison.Comparison.standings",
    "result.table": "dqlab.comparison.Comparison.table",
    "DecentralisedLogistic.from_data": "dqlab.problems.DecentralisedLogistic.from_data",
    "rounds.finish()": "dqlab.torch.Rounds.finish",
}


def test_a_name_as_it_is_typed_finds_its_entry_first(visitor):
    with visitor.page("search.html", typeset=False) as page:
        ask(page, "lattice")
        addresses = page.evaluate(FIRST_RESULTS, list(ENTRY_OF))
        module, foreign = page.evaluate(FIRST_RESULTS, ["dq.quantizers", "torch.save"])
        assert page.problems == []
    for (query, name), address in zip(ENTRY_OF.items(), addresses, strict=True):
        place = names.places().get(name) or members.find_place(name)
        assert address == f"{place.page}.html#{name}", query
    assert module == "book/reference/api-quantizers.html#dqlab-quantizers"
    assert not (foreign or "").endswith(".save")


def test_a_task_finds_its_recipe_first(visitor):
    tasks = [
        "save comparison",
        "custom quantizer",
        "learning rate schedule",
        "quantized vector to bytes",
        "compress server reply",
    ]
    with visitor.page("search.html", typeset=False) as page:
        ask(page, "lattice")
        addresses = page.evaluate(FIRST_RESULTS, tasks)
    assert all(address.startswith("book/manual/how-to.html#") for address in addresses), addresses


def test_the_small_words_of_a_question_do_not_decide(visitor):
    pages = {
        "add your own method": "workbench/your-own.html",
        "How do I add my own quantizer?": "workbench/your-own.html",
        "how to grade": "teaching/instructors-grading.html",
        "grade assignments": "teaching/instructors-grading.html",
        "how do I grade the assignments?": "teaching/instructors-grading.html",
        "how to publish the book": "teaching/instructors-publishing.html",
        "what is error feedback": "differential/adaptive-ranges.html",
        "how many bits": "answer/how-many-bits.html",
        "which one should I use": "workbench/which-one.html",
    }
    with visitor.page("search.html", typeset=False) as page:
        ask(page, "lattice")
        addresses = page.evaluate(FIRST_RESULTS, list(pages))
        assert page.evaluate(FIRST_RESULTS, ["how"]) != [None]
    assert [address.partition("#")[0] for address in addresses] == [f"book/{page}" for page in pages.values()]


def test_a_class_that_a_chapter_teaches_follows_the_chapter(visitor):
    chapter, entry, *_ = search(visitor, "DIANA")
    assert "/differences.html" in chapter
    assert entry.endswith("#dqlab.algorithms.DIANA")


def test_a_search_finds_a_paper_s_figure_first(visitor):
    anchors = {
        "Figure 4 Lin": "figure-4-of-lin",
        "Xu, table 3": "table-3-of-xu",
        "fig. 4 of Xu et al.": "figure-4-of-xu",
    }
    with visitor.page("search.html", typeset=False) as page:
        ask(page, "lattice")
        addresses = page.evaluate(FIRST_RESULTS, list(anchors))
    assert addresses == [f"book/appendix/figures.html#{anchor}-et-al" for anchor in anchors.values()]


@pytest.mark.parametrize(("term", "chapter"), [("all-reduce", "all-reduce"), ("top-k", "differences")])
def test_a_hyphenated_term_finds_only_pages_that_mention_it(visitor, term, chapter):
    for query in (term, term.replace("-", "")):
        paths = [address.partition("#")[0] for address in search(visitor, query)]
        assert paths[0].endswith(f"/{chapter}.html")
        assert "workbench/which-one.html" in paths
        for path in set(paths):
            article = (HTML / "book" / path).read_text(encoding="utf8").partition("<article")[2]
            assert re.search(term.replace("-", "-?"), article, re.IGNORECASE), path


def test_chapters_come_before_the_glossary_and_the_bibliography(visitor):
    results = list(search(visitor, "federated"))
    entry = results.index("appendix/glossary.html#term-federated-learning")
    assert {"workbench/which-one.html", "today/local-steps.html"} <= set(results[:entry])
    assert results[-1] == "appendix/bibliography.html"


@pytest.mark.parametrize("name", sample_cases(["Theorem 12.1", "lemma  4.1", "Exercise 11.1"], start=1))
def test_a_number_leads_to_the_books_statement(visitor, name):
    address, title = next(iter(search(visitor, name).items()))
    name = " ".join(name.split()).capitalize()
    assert title.endswith(name)
    with visitor.page(f"book/{address}", typeset=False) as page:
        assert page.locator(":target .caption-number").first.inner_text().strip() == name


def test_a_papers_statement_follows_the_books_of_the_same_number(visitor):
    (first, _), *others = search(visitor, "Theorem 4.2").items()
    assert first.startswith("differential/differential-quantization.html#")
    assert dict(others[:2])["precision/simq-plus.html#paper-theorem-4-2"].endswith("(the paper's Theorem 4.2)")


def test_a_statement_is_found_however_it_is_typed(visitor):
    converse = "book/differential/converses.html#paper-theorem-iv-1"
    addresses = {
        "theorem  iv.1": converse,
        "Thm. IV.1 of Lin et al.": converse,
        "Xu Theorem 4.3": "book/adaptive/regret.html#paper-theorem-4-3",
        "Proposition 3.2.": "book/adaptive/regret.html#paper-proposition-3-2",
        "Reisizadeh, Theorem 1": "book/collaborative/quantimed-dsgd.html#paper-theorem-1",
    }
    with visitor.page("search.html", typeset=False) as page:
        ask(page, "lattice")
        assert page.evaluate(FIRST_RESULTS, list(addresses)) == list(addresses.values())


# Whether a reader sees the beginning of the link's target: it is in the window, and the header does not cover it.
TARGET_IS_SEEN = """() => {
    const target = document.querySelector(":target");
    const box = target.getClientRects()[0];
    return box && target.contains(document.elementFromPoint(box.left + box.width / 2, box.top + 8));
}"""


@pytest.mark.parametrize(
    ("name", "chapter", "is_in_notes", "width"),
    [
        ("Theorem IV.1", "converses", True, 1300),
        ("Theorem 4.3", "regret", True, 1300),
        ("Lemma B.8", "heavy-ball", True, 360),
        ("Theorem 16.3", "lower-bounds", False, 1300),
    ],
)
def test_a_search_for_a_statement_shows_it_even_in_the_folded_notes(visitor, name, chapter, is_in_notes, width):
    with visitor.page(f"search.html?q={name}", width=width) as page:
        page.wait_for_function("() => document.querySelector('#search-results .search-summary')?.textContent")
        # The book has its own Theorem 4.3, which comes first.
        result = page.locator(f"ul.search > li:nth-child(-n + 2):has(> a[href*='/{chapter}.html#'])").first
        assert name in result.locator("p.context").inner_text()
        result.locator("a").click()
        page.wait_for_url(f"**/{chapter}.html#*")
        visitor.wait_for_maths(page)  # formulas move the text
        page.wait_for_function(TARGET_IS_SEEN, timeout=20_000)
        assert name in page.locator(":target").inner_text()
        assert page.evaluate("document.querySelector('.dq-notes').open") == is_in_notes
        assert page.locator("span.highlighted").count() == 0
        assert page.problems == []


def test_a_roman_numeral_is_not_marked_inside_words(visitor):
    with visitor.page("search.html", typeset=False) as page:
        ask(page, "converse IV")
        assert page.evaluate("localStorage.getItem('sphinx_highlight_terms')") == "converse"


def test_a_result_opens_at_its_first_match(visitor):
    with visitor.page("search.html?q=LAQ", typeset=False) as page:
        page.locator("ul.search a[href$='many-workers.html']").first.click()
        expect(page.locator("article span.highlighted").first).to_be_in_viewport()
        assert page.evaluate("scrollY") > 0


# Questions in a newcomer's words, and the pages that answer each. search-words.js was written with them in view.
ANSWERS = {
    "Fit a model across machines": ["manual/peers"],
    "federated learning without sharing data": ["manual/peers"],
    "train a regression on data from several hospitals": ["manual/peers"],
    "The reference of Peer": ["reference/api-topics/algorithms-control-variates", "reference/api-algorithms"],
    "how can I install this on my laptop": ["coursework/student-guide", "manual/first-steps"],
    "use my own csv file": ["manual/own-table"],
    "make distributed PyTorch training use less bandwidth": ["manual/pytorch"],
    "why is the first run so slow": ["manual/kernels"],
    "how do I grade my students' homework": ["teaching/instructors-grading"],
    "write my own compression scheme": ["workbench/your-own"],
    "what should I do about slow workers": ["collaborative/stragglers-and-deadlines"],
    "which compressor is the best one for me": ["workbench/which-one"],
    "what is error feedback good for": ["differential/adaptive-ranges", "workbench/differences"],
    "run lots of experiments on a cluster": ["reference/api-topics/lab-sweeps", "reference/api-stores"],
    "shrink a numpy array to bytes": ["reference/api-compress", "manual/how-to"],
    "how many weeks does the course take": ["teaching/instructors"],
    "meaning of the symbols in the formulas": ["appendix/notation"],
    "mistakes found in the original papers": ["appendix/errata"],
    "explain stochastic rounding simply": ["precision/ratq"],
    "keep only the biggest gradient entries": ["workbench/differences"],
    "typos and wrong theorems in the papers": ["appendix/errata"],
    "how do I install it": ["intro", "manual/first-steps", "coursework/student-guide"],
    "hand in my homework": ["coursework/student-guide"],
    "what does this symbol mean": ["appendix/notation"],
    "load my own CSV file": ["manual/own-table", "workbench/workbench"],
    "shrink model weights before sending them": ["reference/api-compress", "manual/how-to"],
    "use it with Lightning or Hugging Face": ["manual/recipes"],
    "export marks to Canvas": ["teaching/instructors-grading"],
    "which quantizer is best": ["workbench/which-one", "appendix/cheat-sheet", "workbench/error-per-bit"],
    "federated averaging": ["today/local-steps", "today/drift", "manual/rounds"],
    "list of cited papers": ["appendix/bibliography"],
    "syllabus for a short course": ["teaching/module", "teaching/instructors"],
    "train across hospitals without sharing data": ["manual/peers"],
    "implement my own optimizer": ["manual/own-method", "workbench/your-own"],
    "slow nodes hold everyone up": ["collaborative/stragglers-and-deadlines"],
    "definitions of terms": ["appendix/glossary"],
    "low rank gradient compression": ["today/power-sgd"],
    "how fast is the library": ["appendix/speed"],
    "documentation of the sweep function": ["reference/api-topics/lab-sweeps"],
}
# And those whose answer has to be the first result.
FIRST_ANSWERS = {
    "Fit a model across machines": "manual/peers",
    "The reference of Peer": "reference/api-topics/algorithms-control-variates",
    "mistakes": "appendix/errata",
    "mistakes in the papers": "appendix/errata",
    "compress gradients in my PyTorch training loop": "manual/pytorch",
}


def test_a_newcomers_questions_get_answers(visitor):
    links = "all => all.map(a => a.getAttribute('href').split('.html')[0].replace('book/', ''))"
    first_five = {}
    with visitor.page("search.html", typeset=False) as page:
        for question in ANSWERS | FIRST_ANSWERS:
            page.evaluate("document.querySelector('#search-results').replaceChildren()")
            ask(page, question)
            first_five[question] = page.eval_on_selector_all("#search-results ul.search li > a", links)[:5]
        described = page.evaluate("Object.keys(dqSearchWords)")
        assert page.problems == []
    assert [question for question, pages in ANSWERS.items() if not set(pages) & set(first_five[question])] == []
    assert {question: first_five[question][0] for question in FIRST_ANSWERS} == FIRST_ANSWERS
    assert [name for name in described if not (HTML / "book" / f"{name}.html").exists()] == []


def test_a_word_that_no_page_has_is_named_and_hides_nothing(visitor):
    address, title = next(iter(search(visitor, "secure aggregation for xylophones").items()))
    assert address == "today/secure-aggregation.html" and title.endswith("(without: xylophones)")
