"""Buttons that open a page's notebook on Binder, Colab or a JupyterHub, and one to suggest an edit: all from the line ``repository:`` in `_config.yml`.

If the site is pushed to a branch, which ``DQLAB_PAGES_BRANCH`` names, they open the readers' editions there.
Otherwise they open the configured branch: the readable copies in `course/` if it has them, or else the sources.
"""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlencode

import yaml
from docutils import nodes
from sphinx.application import Sphinx
from sphinx.config import Config

CONFIG = Path(__file__).resolve().parents[2] / "_config.yml"
OF_JUPYTER_BOOK = "https://github.com/executablebooks/jupyter-book"  # what it takes where a configuration names none
GITHUB = re.compile(r"https://github\.com/([\w.-]+)/([\w.-]+?)(?:\.git)?/?")


def repository(options: dict[str, Any]) -> tuple[str, str] | None:
    """Owner and name of the repository that the configuration names; None where it names none on GitHub."""
    found = GITHUB.fullmatch(options.get("repository_url") or "")
    return (found[1], found[2]) if found else None


def switch_on(app: Sphinx, config: Config) -> None:
    """Without a repository there is nothing that a button could open."""
    options = config.html_theme_options
    if options.get("repository_url") == OF_JUPYTER_BOOK:
        del options["repository_url"]
    options["use_edit_page_button"] = bool(options.get("repository_url"))


def read_source_branch() -> str | None:
    """Return the branch in `_config.yml`. The theme's options would say "master" where none is configured."""
    branch = (yaml.safe_load(CONFIG.read_text(encoding="utf-8")).get("repository") or {}).get("branch")
    return str(branch) if branch else None


def places(owner: str, name: str, page: str, pages_branch: str = "") -> list[dict[str, str]]:
    """The buttons for the notebook of a page."""
    branch = pages_branch or read_source_branch()
    ref = quote(branch or "HEAD", safe="")
    copy = f"course/{page.removeprefix('book/')}.ipynb"
    source = copy if (CONFIG.parent / copy).is_file() else f"{page}.ipynb"
    notebook = quote(f"_sources/{page}.ipynb" if pages_branch else source)
    pull = {"repo": f"https://github.com/{owner}/{name}", "urlpath": f"lab/tree/{name}/{notebook}"}
    if branch:
        pull["branch"] = branch
    binder = {
        "type": "link",
        "text": "Binder",
        "tooltip": "Run on Binder: nothing to install, and nothing is kept",
        "icon": "_static/images/logo_binder.svg",
        "url": f"https://mybinder.org/v2/gh/{owner}/{name}/{ref}?urlpath=lab/tree/{notebook}",
    }
    colab = {
        "type": "link",
        "text": "Colab",
        "tooltip": "Run on Colab: needs a Google account",
        "icon": "_static/images/logo_colab.png",
        "url": f"https://colab.research.google.com/github/{owner}/{name}/blob/{ref}/{notebook}",
    }
    hub = {
        "type": "javascript",
        "text": "JupyterHub",
        "tooltip": "Run on the JupyterHub of your school",
        "icon": "_static/images/logo_jupyterhub.svg",
        "javascript": f"dqHub('hub/user-redirect/git-pull?{urlencode(pull)}')",
    }
    # Colab needs the cell that installs dqlab, which only published notebooks have.
    return [binder, colab, hub] if pages_branch else [binder, hub]


def add_buttons(
    app: Sphinx, pagename: str, templatename: str, context: dict[str, Any], doctree: nodes.document
) -> None:
    """Where a page has a notebook."""
    found = repository(app.config.html_theme_options)
    if found and doctree and Path(app.env.doc2path(pagename)).suffix == ".ipynb":
        group = {"type": "group", "tooltip": "Run this notebook", "icon": "fas fa-rocket", "label": "launch-buttons"}
        buttons = places(*found, pagename, app.config.dqbook_pages_branch)
        context["header_buttons"].insert(0, {**group, "buttons": buttons})


def setup(app: Sphinx) -> None:
    app.add_config_value("dqbook_pages_branch", os.environ.get("DQLAB_PAGES_BRANCH", ""), "html")
    app.connect("config-inited", switch_on)
    app.connect("html-page-context", add_buttons, priority=700)  # after the theme's own
