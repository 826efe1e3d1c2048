"""The sidebar shows the current chapter, wherever it was scrolled on the previous page."""

import pytest
from playwright.sync_api import expect

pytestmark = pytest.mark.browser
EARLY, LATE = "book/differential/quantizers.html", "book/appendix/glossary.html"
CURRENT = ".bd-sidebar-primary a.current"


def test_the_current_chapter_is_visible_after_a_jump(visitor):
    with visitor.page(LATE, wait_for_maths=False) as page:
        for path in (EARLY, LATE):
            page.goto(visitor.base + path)
            expect(page.locator(CURRENT)).to_be_in_viewport(ratio=0.99)
            assert page.evaluate("scrollY") == 0


def test_the_current_chapter_is_visible_when_a_phone_opens_the_sidebar(visitor):
    with visitor.page(LATE, width=360) as page:
        page.evaluate("scrollTo({top: 500, behavior: 'instant'})")
        page.locator(".primary-toggle:visible").first.dispatch_event("click")  # click() may scroll to the button
        expect(page.locator(CURRENT)).to_be_in_viewport(ratio=0.99)
        assert page.evaluate("scrollY") == 500
