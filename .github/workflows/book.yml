# Publish the book: its pages, and the notebooks that their buttons open, go to the branch gh-pages.
# Once, in the repository's settings: Pages, "Deploy from a branch", gh-pages.
# A repository with book/coursework/masters holds the solutions and must stay private. Publish from the copy that
# `dqlab public-copy` writes: this workflow runs there unchanged.
name: Book

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: write

concurrency:
  group: book
  cancel-in-progress: true

jobs:
  publish:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    env:
      DQLAB_PAGES_BRANCH: gh-pages # the launch buttons open the notebooks there
    steps:
      - uses: actions/checkout@v6
      - name: Warn if the solutions are public
        if: ${{ !github.event.repository.private && hashFiles('book/coursework/masters/*.ipynb') != '' }}
        run: echo "::warning::This public repository contains the solutions. Make it private, and publish the copy that dqlab public-copy writes."
      - uses: actions/setup-python@v6
        with:
          python-version: "3.12"
      - uses: actions/cache@v5 # Pyodide and the editor
        with:
          path: ~/.cache/dqlab
          key: book-${{ github.sha }}
          restore-keys: book-
      - run: make site # it gets Pyodide with the npm that the runner has
      # Never rewrite the branch: the JupyterHub button (nbgitpuller) merges it into every reader's copy.
      - name: Commit the site on top of the branch
        working-directory: _build/site
        env:
          REMOTE: https://x-access-token:${{ github.token }}@github.com/${{ github.repository }}
        run: |
          git init --quiet --initial-branch="$DQLAB_PAGES_BRANCH"
          published=$(git ls-remote "$REMOTE" "refs/heads/$DQLAB_PAGES_BRANCH")
          if [ -n "$published" ]; then
            git fetch --quiet --depth=1 "$REMOTE" "refs/heads/$DQLAB_PAGES_BRANCH"
            git update-ref HEAD FETCH_HEAD
          fi
          git add --all
          git -c user.name=github-actions -c user.email=github-actions@users.noreply.github.com \
            commit --quiet --allow-empty -m "Publish $GITHUB_SHA"
          git push --quiet "$REMOTE" "HEAD:refs/heads/$DQLAB_PAGES_BRANCH"
