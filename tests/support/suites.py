"""The suites of tests, which ``pytest --suite=NAME tests`` selects by path, so that it imports no other file."""

from pathlib import Path, PurePath

# Paths below tests/. The longest one that contains a file decides. There is no default, so no suite grows unnoticed.
# The core suite also runs the single tests that book/claims.yml names in other suites: see tests/conftest.py.
SUITES = {
    "core": [
        "algorithms/test_peers.py",
        "algorithms/test_proof.py",
        "algorithms/test_pooling.py",
        "algorithms/test_springs.py",
        "algorithms/test_verdict.py",
        "book/test_stored_outputs.py",
        "data/test_embedded.py",
        "papers",
        "problems/test_raw_tables.py",
        "repo/test_readme.py",
        "theory",
    ],
    "library": [
        "algorithms",
        "bits",
        "clock",
        "comparison",
        "compat",
        "compression",
        "data",
        "estimators",
        "experiments",
        "explore",
        "figures",
        "guesses",
        "lattices",
        "lessons",
        "networks",
        "problems",
        "quantizers",
        "repo/test_doctests.py",
        "tables",
        "workbench",
    ],
    "tools": ["command", "jit", "lab", "provenance", "recipes", "repo", "torch"],
    "course": ["coursework", "grading"],
    # The file from coursework searches the built pages, and must stay private.
    "site": ["book", "browser", "coursework/test_no_solutions_published.py"],
}
SUITE_OF = {place: suite for suite, places in SUITES.items() for place in places}
# The part of the other suites that `.ci/run` never leaves out. To keep its time, a new entry replaces an old one.
ESSENTIAL = [
    "book/test_lessons.py",
    "book/test_notebooks.py",
    "browser/test_pages.py",
    "command/test_kernel_wheel.py",
    "comparison/test_compare.py",
    "compat",
    "compression/test_transform.py",
    "coursework/test_no_solutions_published.py",
    "grading/test_gradebook.py",
    "jit/test_edits.py",
    "jit/test_symbols.py",
    "lab/test_keys.py",
    "repo/test_packaging.py",
    "torch/test_rounds.py",
]
# `make test-quick` and a bare pytest: one chapter, and each paper's main algorithm, compiled, against its theorem.
QUICK = [
    "book/differential/quantizers.ipynb",
    "tests/papers/lin/test_claims_gradient_descent.py::test_theorem_B_1_convergence_of_dq_gd",
    "tests/papers/mayekar/test_claims_ratq.py::test_any_precision",
    "tests/papers/reisizadeh/test_claims_nonconvex.py::test_theorem_2_along_the_schedule",
    "tests/papers/xu/test_claims_regret.py::test_theorem_4_3_along_runs",
]


def is_essential(path: PurePath) -> bool:
    """Return whether `make test-essential` runs a file, given by its path below tests/."""
    return any(path.is_relative_to(place) for place in ESSENTIAL)


def find_suite(path: PurePath) -> str | None:
    """Return the suite of a file, given by its path below tests/."""
    for place in (path, *path.parents):
        if place.as_posix() in SUITE_OF:
            return SUITE_OF[place.as_posix()]
    return None


def list_unassigned(tests: Path) -> list[str]:
    """Return the files of tests below this folder that belong to no suite."""
    files = sorted(path.relative_to(tests) for path in tests.rglob("test_*.py"))
    return [file.as_posix() for file in files if find_suite(file) is None]
