"""`make check` runs the tests that are nearest to a change."""

from pathlib import Path

import pytest

from tests.support import affected


@pytest.fixture(scope="module")
def importers():
    return affected.importers()


@pytest.mark.parametrize(
    "changed, tests",
    [
        ("dqlab/quantizers/ratq.py", {"test_ratq.py", "test_contract.py"}),  # used as dq.quantizers.RATQ
        ("dqlab/problems/neural/convolutional_passes.py", {"test_convolutional.py"}),  # used by what the tests use
        ("dqlab/grading/submissions.py", {"test_submissions.py"}),
        ("book/_ext/ledger.py", {"test_claims.py"}),
        ("README.md", {"test_readme.py"}),
        ("tests/bits/test_bits.py", {"test_bits.py"}),
        ("book/differential/lattices.ipynb", {"lattices.ipynb"}),
    ],
)
def test_the_nearest_tests_are_found(importers, changed, tests):
    found = {path.name for path in affected.tests_near({Path(changed)}, importers)}
    assert tests <= found and len(found) < 20
