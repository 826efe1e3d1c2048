"""The five questions in a real JupyterLab."""

import numpy as np
import pytest
from playwright.sync_api import expect

from .workbench import open_workbench

pytestmark = pytest.mark.browser


def test_the_page_fits_a_laptop_and_takes_an_upload_of_12_mb(visitor, tmp_path):
    rows = "".join(f"{'remark ' * 200}{k},{k % 17},{'ab'[k % 17 + k % 5 > 9]}\n" for k in range(9000))
    table = tmp_path / "large.csv"
    table.write_text(f"note,dose,kind\n{rows}")
    assert table.stat().st_size > 12e6
    with open_workbench(visitor.browser, tmp_path) as page:
        page.locator(".dq-bench select", has_text="Should nodes wait?").select_option("Should nodes wait?")
        page.locator(".dq-bench").get_by_text("Graph: ring").wait_for()
        button = page.get_by_role("button", name="Run", exact=True).bounding_box()
        plot = page.locator(".dq-bench .dq-picture").bounding_box()
        assert button["x"] + button["width"] < plot["x"]
        assert all(0 < box["y"] < 820 - box["height"] for box in (button, plot))
        with page.expect_file_chooser() as chooser:
            page.get_by_text("Choose the file").click()
        chooser.value.set_files(table)
        page.get_by_label("Target column").select_option("kind")
        page.get_by_text("Logistic regression on large.csv").wait_for()


def test_the_verdict_and_the_winner_are_visible_at_once(visitor, tmp_path):
    with open_workbench(visitor.browser, tmp_path) as page:
        bottom = page.locator("#jp-main-statusbar").bounding_box()["y"]
        winner = page.locator(".dq-bench .dq-table tbody tr").first
        assert "DQ-GD, adaptive" in winner.inner_text()
        for element in (page.locator(".dq-bench b", has_text="at the lowest rate"), winner):
            box = element.bounding_box()
            assert 0 < box["y"] < bottom - box["height"]


def upload(page, file):
    with page.expect_file_chooser() as chooser:
        page.get_by_text("Choose the file").click()
    chooser.value.set_files(file)


def test_a_user_follows_the_page_from_a_doubtful_table_to_a_saved_notebook(visitor, tmp_path):
    rng = np.random.default_rng(0)
    values = rng.uniform([0.4, 52, 2], [0.95, 85, 14], (80, 3)).round(2)
    rows = [
        f"<i>Land {k},{a},{b},{c},{'yes' if b > 70 else 'no'},{1 * (b > 70 + 9 * (k % 2))}"
        for k, (a, b, c) in enumerate(values)
    ]
    rows = [f"{row},{row[-1]}" for row in rows]
    lines = [
        "Table 1. An index and its parts",
        "",
        "land,index,life,school,old,rich,copy",
        ",2021,2021,2021,,2021,2021",
        *rows,
    ]
    table = tmp_path / "index.csv"
    table.write_text("\n".join(lines))
    with open_workbench(visitor.browser, tmp_path) as page:
        upload(page, table)
        excerpt = page.locator(".dq-excerpt")
        expect(excerpt.locator(".dq-names")).to_contain_text("3nameslandindex")
        expect(excerpt.locator("tr").last).to_contain_text("84data<i>Land 79")
        assert excerpt.bounding_box()["y"] < page.get_by_label("Skip rows").bounding_box()["y"] < 820
        page.get_by_label("Target column").select_option("rich")
        assert page.get_by_text("set Skip rows to 4-4").bounding_box()["y"] < 700
        expect(excerpt.locator(".dq-doubtful")).to_contain_text("2021")
        page.get_by_label("Skip rows").fill("4-4")
        page.keyboard.press("Enter")
        page.get_by_label("What to do").select_option("Leave it out")
        page.get_by_text("Logistic regression on index.csv").wait_for()
        table.write_text("\n".join(lines[:-1]))
        upload(page, table)
        page.get_by_text("Logistic regression on index-2.csv").wait_for()
        page.get_by_label("Table", exact=True).select_option("wine")
        page.get_by_text("Logistic regression on wine").wait_for()
        upload(page, table)
        page.get_by_text("Logistic regression on index-2.csv").wait_for()
        expect(page.locator(".dq-saved pre")).to_contain_text("drop=['copy'], skip='4-4'")
        page.keyboard.press("Control+b")  # closes the list of files
        page.set_viewport_size({"width": 360, "height": 800})
        excerpt.scroll_into_view_if_needed()
        page.wait_for_function("() => document.querySelector('.dq-excerpt').getBoundingClientRect().right <= 360")


def test_the_answer_is_beside_the_panel_or_directly_below_the_buttons(visitor, tmp_path):
    with open_workbench(visitor.browser, tmp_path) as page:
        button = page.get_by_role("button", name="Export")
        picture = page.locator(".dq-bench .dq-picture")
        page.set_viewport_size({"width": 1100, "height": 850})
        page.wait_for_function("() => document.querySelector('.dq-bench').getBoundingClientRect().right <= 1100")
        assert button.bounding_box()["x"] < picture.bounding_box()["x"]
        page.set_viewport_size({"width": 800, "height": 850})
        page.wait_for_function("() => document.querySelector('.dq-bench').getBoundingClientRect().right <= 800")
        details = page.get_by_label("Row limit")
        assert button.bounding_box()["y"] < picture.bounding_box()["y"] < details.bounding_box()["y"]


def test_tables_keep_their_settings_over_uploads_and_a_restart_with_a_refused_value(visitor, tmp_path):
    values = np.random.default_rng(0).uniform(size=(80, 2)).round(3)
    clinic, games = tmp_path / "clinic.csv", tmp_path / "games.csv"
    for file, target, classes in ((clinic, "outcome", ["ill", "ill", "watch"]), (games, "won", ["no", "yes"])):
        rows = [f"{a},{b},{classes[k % len(classes)]}" for k, (a, b) in enumerate(values)]
        file.write_text("\n".join([f"age,dose,{target}", *rows]))
    with open_workbench(visitor.browser, tmp_path) as page:
        page.get_by_role("button", name="Export").click()
        page.get_by_text("Press Vary to compute them").wait_for()
        upload(page, clinic)
        page.get_by_label("Target column").select_option("outcome")
        page.get_by_label("Class", exact=True).select_option("watch")
        page.get_by_label("Workers", exact=True).select_option("64")
        page.get_by_text("64 workers cannot share 60 training rows").wait_for()
        expect(page.locator(".dq-bench .dq-outdated")).to_have_count(1)
        page.get_by_label("Workers", exact=True).select_option("12")
        page.get_by_role("checkbox", name="dose").uncheck()
        page.get_by_text("Left out column 'dose', as you chose").wait_for()
        upload(page, games)
        page.get_by_text("Left out column 'dose', as in another table").wait_for()
        page.get_by_label("Target column").select_option("won")
        page.get_by_text("Logistic regression on games.csv").wait_for()
        page.get_by_role("checkbox", name="dose").check()
        page.get_by_text("2 features and an intercept").wait_for()
        upload(page, clinic)
        page.get_by_text("Took the class 'watch'").wait_for()
        expect(page.get_by_role("checkbox", name="dose")).not_to_be_checked()
        page.get_by_label("Row limit").fill("0")
        page.keyboard.press("Enter")
        page.get_by_text("at least 40 rows are needed").wait_for()
        page.get_by_role("button", name="Restart the kernel and run all cells").click()
        page.get_by_role("button", name="Confirm Kernel Restart").click()
        page.get_by_text("were reset: rows").wait_for()
        page.get_by_text("Took the class 'watch'").wait_for()
        expect(page.get_by_label("Workers", exact=True)).to_have_value("12")
        page.get_by_label("Table", exact=True).select_option("games.csv")
        page.get_by_text("Took the class 'yes'").wait_for()
