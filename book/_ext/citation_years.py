"""Print 2020a and 2020b where two papers would have the same citation, as readers' copies of the chapters do.

The letters are not in references.bib, so that its entries can be copied into other bibliographies.
"""

from __future__ import annotations

from pathlib import Path

from sphinx.application import Sphinx
from sphinx.environment import BuildEnvironment

from dqlab._book.bibliography import parse_entries


def label_years(app: Sphinx, env: BuildEnvironment, docnames: list[str]) -> None:
    """Replace the years in the database of sphinxcontrib-bibtex, before it formats any citation."""
    if "cite" not in env.domaindata:
        return
    database = env.domaindata["cite"]["bibdata"]
    bibtex = "\n".join(Path(file).read_text(encoding="utf8") for file in database.bibfiles)
    for key, entry in parse_entries(bibtex).items():
        if "year" in entry:
            database.data.entries[key].fields["year"] = entry["year"]


def setup(app: Sphinx) -> None:
    app.connect("env-before-read-docs", label_years)
