# The book on Read the Docs. The build executes no chapter, so it should fit the 15 minutes of the free plan.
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
