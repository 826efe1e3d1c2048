"""One small example of every format that users store, with the values that it must give when it is reopened.

At a release, after setting the version: ``python -m tests.support.release_files tests/compat/stored/release-0.7``.
tests/compat/test_release_files.py opens every such folder. Never rewrite the folder of a published release.
"""

import json
from pathlib import Path
from typing import Any


def write_expected(folder: Path, values: Any) -> None:
    (folder / "expected.json").write_text(json.dumps(values, sort_keys=True) + "\n", encoding="utf8")


def read_expected(folder: Path) -> Any:
    return json.loads((folder / "expected.json").read_text(encoding="utf8"))
