"""Print a line as each phase of the build begins. Sphinx's own progress messages are turned off."""

from __future__ import annotations

from sphinx.application import Sphinx
from sphinx.environment import BuildEnvironment


def announce_reading(app: Sphinx, env: BuildEnvironment, docnames: list[str]) -> None:
    if docnames:
        noun = "page" if len(docnames) == 1 else "pages"
        print(f"Reading {len(docnames)} {noun}.", flush=True)


def announce_writing(app: Sphinx, env: BuildEnvironment) -> None:
    print("Writing pages.", flush=True)


def announce_finishing(app: Sphinx, exception: Exception | None) -> None:
    if not exception and app.builder.format == "html":
        print("Writing notebooks." if app.config.dqbook_draft else "Writing slides and notebooks.", flush=True)


def setup(app: Sphinx) -> None:
    app.connect("env-before-read-docs", announce_reading, priority=900)  # when the list of pages is final
    app.connect("env-updated", announce_writing)
    app.connect("build-finished", announce_finishing, priority=0)
