"""What `pytest -n` gives to each worker, and when: whole files, the longest first, and a page of the book with all that looks at it."""

import re

from xdist.scheduler import LoadFileScheduling

# Files that take a minute or more, the longest first: the last one to begin decides how long the other cores wait at the end.
LONG = [
    "tests/grading/test_commands.py",
    "tests/book/test_commands.py",
    "tests/repo/test_commands.py",
    "tests/coursework/test_graders.py",
    "tests/experiments/test_reisizadeh_figure5.py",
    "tests/jit/test_generic.py",
    "tests/jit/test_numba_features.py",
    "tests/browser/test_edition.py",
    "tests/coursework/test_grading_trust.py",
    "tests/quantizers/test_contract.py",
    "tests/lab/test_sweeps.py",
    "tests/quantizers/test_quantizers.py",
    "tests/coursework/test_challenge.py",
    "tests/repo/test_doctests.py",
    "tests/problems/test_convolutional.py",
]


def longest_first(items):
    """Put the tests in the order in which workers get them; the notebooks, of a few seconds each, fill up the end."""
    turns = {file: turn for turn, file in enumerate(LONG)}
    items.sort(key=lambda item: turns.get(item.nodeid.split("::")[0], len(turns)))


class Sharing(LoadFileScheduling):
    """Files in the order of `longest_first`. Of the tests that visit pages, each worker gets all those of a page."""

    def __init__(self, config, log=None):
        super().__init__(config, log)
        config.option.loadscopereorder = False  # it would begin with the files of many short tests

    def _split_scope(self, nodeid):
        page = re.match(r"tests/browser/.*\[(.+?\.html)", nodeid)
        return page[1] if page else super()._split_scope(nodeid)
