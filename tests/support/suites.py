"""The three suites of tests, which ``pytest --suite=NAME tests`` selects by path, so that it imports no other file."""

from pathlib import PurePath

TARGETS = {"library": "test", "site": "test-site", "course": "test-course"}  # the make target that runs each suite
DEFAULT = "library"
# Paths below tests/. The first one that contains a file decides.
SUITES = {
    "book": "site",
    "browser": "site",
    "coursework/test_no_solutions_published.py": "site",  # it searches the built pages, and must stay private
    "coursework": "course",
    "grading": "course",
}


def find_suite(path: PurePath) -> str:
    """Return the suite of a file, given by its path below tests/."""
    for place, suite in SUITES.items():
        if path.is_relative_to(place):
            return suite
    return DEFAULT
