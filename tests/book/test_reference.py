"""The library reference: its directives in a Sphinx build of a small library, and the signatures of dqlab."""

import os
import subprocess
import sys

import api
import members
import names
import pytest
from bs4 import BeautifulSoup
from docstrings import Docstring
from sphinx.errors import ExtensionError

from dqlab import algorithms, comparison, quantizers
from tests.conftest import ROOT

FILES = {
    "conf.py": "import names, pathlib\nnames.ROOT = pathlib.Path.cwd()\nextensions = ['myst_parser', 'api']\n",
    "_toc.yml": "parts: []\n",
    "index.md": "# Book\n\n{ref}`words <toy.halve>`\n\n"
    "```{toctree}\nbook/reference/api\nbook/reference/api-topics/halves\n```\n",
    "book/reference/api.md": "# Reference\n\n```{api}\ntoy\n```\n",
    "book/reference/api-topics/halves.md": "# Halves\n\n```{api-entries}\ntoy.halve\n```\n",
    "toy.py": 'import helper\n\ndef halve(x):\n    """Half of it.\n\n    See `toy.double`."""\n\n'
    'def double(x):\n    """Twice as much."""\n',
    "helper.py": "",
    "book/reference/api-members.yml": "builders: {}\nmembers: {}\n",
}
CLASSES = '''
class Jar:
    """A jar."""

    def __init__(self, glass, lid): ...

    @classmethod
    def from_data(cls, sweets, size=2):
        """Fill one."""

    def pour(self, size):
        """Pour `size` of it; see `from_data` and :meth:`Jar.size`."""

    @property
    def size(self):
        """How large it is."""

    def polish(self):
        """An internal step."""

class Pot(Jar):
    """A pot."""

    def pour(self):
        """Not as from a jar."""
'''


@pytest.fixture
def project(tmp_path):
    for name, text in FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text, encoding="utf8")
    return tmp_path


def build(project):
    """Run Sphinx without -W, as for a draft of the book."""
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join([str(project), str(ROOT / "book" / "_ext")])}
    command = [sys.executable, "-B", "-m", "sphinx", "-q", ".", "out"]
    return subprocess.run(command, cwd=project, env=environment, capture_output=True, text=True)


def read(project, page):
    return BeautifulSoup((project / "out" / f"{page}.html").read_text(encoding="utf8"), "html.parser")


def test_every_name_has_a_row_and_one_entry_and_a_broken_import_fails_the_next_build(project):
    done = build(project)
    assert (done.returncode, done.stderr) == (0, "")
    module, topic = read(project, "book/reference/api"), read(project, "book/reference/api-topics/halves")
    rows = [(row.a["href"], row.select("td")[1].text) for row in module.select(".dq-summary tr")]
    assert rows == [("api-topics/halves.html#toy.halve", "Half of it."), ("#toy.double", "Twice as much.")]
    assert [module.find(id=name).name for name in ("toy.halve", "toy.double")] == ["tr", "section"]
    assert topic.find(id="toy.halve").select_one(".dq-docstring a")["href"] == "../api.html#toy.double"
    assert read(project, "index").find("a", string="words")["href"] == "book/reference/api-topics/halves.html#toy.halve"

    (project / "helper.py").write_text("import a_missing_package\n", encoding="utf8")  # no page depends on this file
    done = build(project)
    assert done.returncode != 0
    assert "api.md lists toy, which cannot be imported" in done.stderr and "a_missing_package" in done.stderr


def test_the_page_of_a_module_begins_with_its_most_used_name():
    for module, first in [("data", "load"), ("torch", "Rounds"), ("compression", "compress")]:
        places = [place for name, place in names.places().items() if name.rpartition(".")[0] == f"dqlab.{module}"]
        assert names.sort_by_use(places)[0].name == f"dqlab.{module}.{first}" != places[0].name


def test_a_class_shows_its_builder_first_and_only_the_listed_members(project):
    listed = "members:\n  toy.Jar: [pour, size]\nbuilders:\n  toy.Jar: [from_data]\n"
    (project / "book/reference/api-members.yml").write_text(listed, encoding="utf8")
    (project / "toy.py").write_text(FILES["toy.py"] + CLASSES, encoding="utf8")
    done = build(project)
    assert (done.returncode, done.stderr) == (0, "")
    page = read(project, "book/reference/api")
    jar = page.find(id="toy.Jar")
    assert [entry["id"] for entry in jar.select("section")] == ["toy.Jar.from_data", "toy.Jar.pour", "toy.Jar.size"]
    builder = "Jar.from_data(sweets, size=2)"
    assert [line.text for line in jar.select(".dq-signature")] == [builder, builder, "pour(size)"]
    links = [a["href"] for a in page.find(id="toy.Jar.pour").select(".dq-docstring a")]
    assert links == ["#toy.Jar.from_data", "#toy.Jar.size"]  # the first `size` is the argument
    shared = [a["href"] for a in page.find(id="toy.Pot").select(".dq-shared a")]
    assert shared == ["#toy.Jar.from_data", "#toy.Jar.size"]
    assert "An internal step" not in page.text


@pytest.mark.parametrize(
    ("class_name", "attribute", "message"),
    [
        ("dqlab.algorithms.Run", "safe", "not a member of a class"),
        ("dqlab.algorithms.Ran", "save", "not a member of a class"),
        ("dqlab.problems.Hinge", "slope", "no docstring"),
    ],
)
def test_a_wrong_member_is_refused(class_name, attribute, message):
    with pytest.raises(ExtensionError, match=f"lists {class_name}.{attribute}, which .*{message}"):
        members.read_member(class_name, attribute, is_builder=False)


def test_the_methods_that_users_call_are_listed():
    wanted = {
        "Run": "plot save open",
        "Comparison": "table standings curves figure export save read",
        "Sweep": "summary save read",
        "Rounds": "finish release state_dict load_state_dict",
        "Hook": "state_dict load_state_dict",
        "Message": "to_bytes from_bytes",
    }
    labels = {f"{owner}.{attribute}" for owner, attributes in wanted.items() for attribute in attributes.split()}
    assert labels <= {member.label for member in members.load_members().values()}
    for name, place in names.places().items():
        if name.startswith("dqlab.problems.") and hasattr(place.thing, "from_data"):
            first, *_ = members.list_own(place) or members.list_shared(place)
            assert first.attribute == "from_data", name


@pytest.mark.parametrize("role", ["class", "func", "meth", "mod", "attr"])
def test_a_role_of_sphinx_is_not_shown(role):
    paragraph = Docstring(f"See :{role}:`Sweep` and :{role}:`~dqlab.run`, not `~mask`.", "index").render_summary()
    assert paragraph.astext() == "See Sweep and dqlab.run, not ~mask."


@pytest.mark.parametrize(
    ("file", "text", "message"),
    [
        ("book/reference/api.md", "# Reference\n\n```{api}\ntoy\ntoys\n```\n", "lists toys, which cannot be imported"),
        ("toy.py", "__all__ = ['halve']\n", "lists toy, which cannot be imported"),
        ("toy.py", "def double(x): pass\n", "lists toy.halve, which is not a public name"),
        ("book/reference/api-topics/more.md", "```{api-entries}\ntoy.halve\n```\n", "halves.md lists already"),
    ],
)
def test_a_wrong_name_fails_the_build(project, file, text, message):
    (project / file).write_text(text, encoding="utf8")
    done = build(project)
    assert done.returncode != 0 and message in done.stderr


def test_the_reference_needs_no_extra_but_that_of_the_book():
    """A module that cannot be imported fails `make book`, which does not install these."""
    code = """
import sys
class Absent:
    def find_spec(self, name, path, target=None):
        if name in ("torch", "jax", "dask", "distributed", "otter", "pytest"):
            raise ModuleNotFoundError(name, name=name)
sys.meta_path.insert(0, Absent())
sys.path.insert(0, "book/_ext")
import members, names
members.load_members()
print(names.places()["dqlab.torch.hook"].page)
"""
    done = subprocess.run([sys.executable, "-c", code], cwd=ROOT, capture_output=True, text=True)
    assert done.stdout == "book/reference/api-torch\n", done.stderr


def test_defaults_are_shown_as_they_are_typed():
    assert api.signature_of(quantizers.decode_selected) == "(quantizer, codes, dtype=np.float64)"
    assert "method=tmm," in api.signature_of(algorithms.dq_momentum)
    assert "multipliers={}," in api.signature_of(comparison.Comparison)
    assert [name for name, place in names.places().items() if "<" in api.signature_of(place.thing)] == []
