"""The README's examples do what they say, and its map leads somewhere."""

import contextlib
import io
import re

import numpy as np

from tests.conftest import ROOT

README = (ROOT / "README.md").read_text(encoding="utf8")


def test_examples_print_what_the_readme_shows():
    blocks = re.findall(r"```python\n(.*?)```\s*(?:```text\n(.*?)```)?", README, flags=re.S)
    shown = [(code, output) for code, output in blocks if output]
    assert len(shown) >= 2
    assert len(shown[0][0].strip().splitlines()) <= 12
    for code, output in shown:
        printed = io.StringIO()
        with contextlib.redirect_stdout(printed):
            exec(compile(code, "README.md", "exec"), {})
        assert printed.getvalue() == output


def test_the_headline_is_what_the_example_measures():
    example = {}
    exec(re.search(r"```python\n(.*?)```", README, flags=re.S)[1].replace("4000", "6000"), example)
    runs = example["quantized"], example["exact"]
    steps = [round(np.flatnonzero(run.distance > 1e-6 * run.distance[0])[-1], -2) for run in runs]
    assert "about {:,} steps instead of {:,}".format(*steps) in README
    for page in (README, (ROOT / "book" / "intro.md").read_text(encoding="utf8")):
        assert f"send it in {8 * example['problem'].dim} bytes" in page and "initial distance to the solution" in page


def test_links_within_the_project_exist():
    for target in re.findall(r"\]\(([^)#:]+)\)", README):
        assert (ROOT / target).exists(), target


def test_the_two_commands():
    assert "make book" in README and "make test" in README
    script = (ROOT / ".ci" / "run").read_text(encoding="utf8")
    assert re.search(r'^make "\$\{1:-test\}"$', script, flags=re.M)
