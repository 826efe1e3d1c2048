"""Run the examples of a Markdown page."""

import contextlib
import io
import re

from tests.conftest import ROOT


def run_examples(text, shared_namespace=None, folder=None):
    """Run the Python blocks of a page, compare what they print with the text blocks after them, and count those.

    In a `folder`, every block gets a file, so that its classes have a source, as they have for a reader.
    """
    blocks = re.findall(r"```python\n(.*?)```\s*(?:```text\n(.*?)```)?", text, flags=re.S)
    for number, (code, output) in enumerate(blocks):
        file = "example"
        if folder is not None:
            file = folder / f"block{number}.py"
            file.write_text(code, encoding="utf8")
        printed = io.StringIO()
        with contextlib.redirect_stdout(printed):
            exec(compile(code, str(file), "exec"), shared_namespace or {})
        assert printed.getvalue() == output
    return sum(bool(output) for _, output in blocks)


def read_theorem_example():
    """The code and the output of the shortest example in First steps."""
    page = (ROOT / "book" / "manual" / "first-steps.md").read_text(encoding="utf8")
    return re.search(r"## Check a theorem.*?```python\n(.*?)```\s*```text\n(.*?)```", page, flags=re.S).groups()


def assert_printed(numbers, printed):
    """Every number stands in the text to six decimals, however it is spelled: pandas drops the zero of 0.746790."""
    found = [float(number) for number in re.findall(r"-?\d+(?:\.\d+)?(?:e[-+]?\d+)?", printed)]
    assert len(numbers) > 0
    for number in numbers:
        assert any(abs(one - number) <= 5.1e-7 for one in found), f"{number} is not in\n{printed}"
