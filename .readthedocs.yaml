# The book on Read the Docs. Every build runs every chapter; CONTRIBUTING.md has the time that this takes.
# The free plan stops a build after 15 minutes: ask their support for more time, or publish on GitHub Pages.
version: 2

build:
  os: ubuntu-24.04
  tools:
    python: "3.12"
    nodejs: "22"  # for npm, with which the build gets Pyodide for the pages
  commands:
    - make site URL="$READTHEDOCS_CANONICAL_URL"
    - mkdir -p "$READTHEDOCS_OUTPUT"
    - mv _build/site "$READTHEDOCS_OUTPUT/html"
