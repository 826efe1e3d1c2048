"""No file advises installing dqlab by name: that name on PyPI belongs to another project."""

import re

import pytest

from tests.conftest import ROOT
from tests.support.repository import tracked

# An extra of the bare name, or the bare name among an installer's arguments. `name @ url` and paths are fine.
BY_NAME = re.compile(
    r"""(?<![\w./-])dqlab\[[a-z,]+\](?! @)"""
    r"""|\b(?:pip[3x]?|conda|mamba|uv) (?:install|add) (?:[\w=-]+ )*\\?["']?dqlab(?![\w/\[-]|\.\w| @)"""
)
EXEMPT = {"tests/repo/test_install_advice.py", "tests/coursework/test_grading_trust.py"}  # inputs of tests, not advice


@pytest.mark.parametrize(
    "text, wrong",
    [
        ("Run pip install dqlab.", True),
        ("pip install -U numpy 'dqlab>=0.2'", True),
        ('python -m pip install "dqlab[torch]"', True),
        ("install dqlab[jax]", True),
        ('pip install "dqlab @ git+https://example.org/dqlab"', False),
        ('pip install "./dqlab[book]"', False),
        ("pip install dqlab-0.2.0-py3-none-any.whl", False),
    ],
)
def test_advice_to_install_by_name_is_recognised(text, wrong):
    assert bool(BY_NAME.search(text)) == wrong


def test_no_tracked_file_advises_installing_by_name():
    texts = {path.relative_to(ROOT).as_posix(): path.read_text("utf8", errors="ignore") for path in tracked()}
    assert [name for name, text in texts.items() if name not in EXEMPT and BY_NAME.search(text)] == []
