"""What pytest does before it collects: look for the test packages, and give a bare call the quick selection."""

from importlib.util import find_spec

import pytest

from .suites import QUICK

# The options that select tests, by their names in pytest's configuration.
FILTERS = ["keyword", "markexpr", "suite", "essential", "lf", "deselect", "ignore", "ignore_glob"]
COLLECTORS = ["nbval", "nbval_lax", "doctestmodules"]
IS_QUICK = pytest.StashKey[bool]()
THE_REST = "This was the quick selection. Run every notebook and the papers' claims with make test; make help lists the other suites."


def require_packages(*modules):
    missing = [name for name in modules if find_spec(name) is None]
    if missing:
        install = 'python -m pip install -e ".[book,cluster,grading,jax,test]"'
        raise pytest.UsageError(f"The tests need {', '.join(missing)}. Run make test-quick, or first: {install}")


def select_quick_tests(config):
    """Narrow a call in the project's root that has neither paths nor filters."""
    has_paths = config.args_source != pytest.Config.ArgsSource.TESTPATHS
    has_filters = any(config.getoption(name, None) for name in FILTERS + COLLECTORS)
    if has_paths or has_filters:
        return
    config.stash[IS_QUICK] = True
    config.args = list(QUICK)
    config.option.nbval_lax = True
    config.option.nbval_current_env = True
