"""The directive ``origin``: the script, version, date and processor of stored timings.

Its arguments are the tables, relative to the page, and may contain ``*``. A table without a recorded origin is an error.
"""

from collections import defaultdict
from pathlib import Path

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective

from dqlab.experiments._origins import FILE, Origin, read_origins


def describe_origin(origin: Origin, subject: str) -> nodes.paragraph:
    rest = f" with dqlab {origin.version} on {origin.date}. Processor: {origin.processor}."
    script = nodes.literal(text=origin.script)
    return nodes.paragraph("", f"{subject} by ", script, nodes.Text(rest), classes=["dq-origin"])


class Origins(SphinxDirective):
    """One line for each measurement. If there are several, each names its tables."""

    required_arguments = 1
    final_argument_whitespace = True

    def run(self) -> list[nodes.Node]:
        tables = defaultdict(list)
        for argument in self.arguments[0].split():
            for origin in self.find_origins(argument):
                tables[origin._replace(table="")].append(origin.table)
        if len(tables) == 1:
            return [describe_origin(origin, "Timed") for origin in tables]
        return [describe_origin(origin, f"{', '.join(names)}: timed") for origin, names in tables.items()]

    def find_origins(self, argument: str) -> list[Origin]:
        pattern = Path(self.env.relfn2path(argument)[1])
        self.env.note_dependency(str(pattern.with_name(FILE)))
        found = [origin for origin in read_origins(pattern.parent) if Path(origin.table).match(pattern.name)]
        if not found:
            raise self.error(f"{FILE} has no row for {argument}: run the script that measures it")
        return found


def setup(app: Sphinx) -> None:
    app.add_directive("origin", Origins)
