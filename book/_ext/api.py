"""The directives of the library reference.

- ``{api}`` lists modules. Each gets a summary table of its public names, and the entries that no topic lists.
  The most used names come first.
- ``{api-entries}``, on a page in ``reference/api-topics``, lists names whose entries stand there, which keeps pages short.
  They keep the order of that list, so begin it with the most used one.
- ``{names}`` lists names for a table of links.

The entry of a class ends with the methods and properties that ``reference/api-members.yml`` lists (see `members`);
most others are internals.

Sphinx's autodoc leaves out generic and compiled functions, and cannot parse the docstrings (see `docstrings`).
"""

from __future__ import annotations

import dataclasses
import inspect
import pkgutil
import sys
from types import MethodType
from typing import Any

import members
import names
from docstrings import Docstring, build_row, build_table
from docutils import nodes
from members import Member
from names import Place
from sphinx import addnodes
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective

FILES = "\nFiles\n-----\n"  # the last section of a package's docstring, for readers of its source


class Reference(SphinxDirective):
    """A directive with one dotted name per line."""

    has_content = True

    def read_names(self) -> list[str]:
        for topic in names.list_topics():  # an entry may move to another page
            self.env.note_dependency(str(topic))
        self.env.note_dependency(str(members.locate_list()))
        return " ".join(self.content).split()

    def note_source(self, module: str | None) -> None:
        """Write this page again when the module's file changes."""
        if file := getattr(sys.modules.get(module or ""), "__file__", None):
            self.env.note_dependency(file)

    def read_docstring(self, place: Place, owner: str = "") -> Docstring:
        source = getattr(place.thing, "fget", place.thing)  # a property has no module, but its getter does
        self.note_source(getattr(source, "__module__", None))
        signature = read_signature(place.thing)
        arguments = signature.parameters if signature else ()
        return Docstring(inspect.getdoc(place.thing), self.env.docname, arguments, owner)

    def link_entry(self, place: Place, label: str) -> nodes.reference:
        address = place.address(self.env.docname)
        return nodes.reference("", "", nodes.literal(text=label), internal=True, refuri=address)

    def render_row(self, place: Place, label: str) -> nodes.row:
        """A link to an entry, and the first line of its docstring."""
        link = self.link_entry(place, label)
        return build_row([nodes.paragraph("", "", link), self.read_docstring(place).render_summary()])

    def render_entry(self, place: Place) -> nodes.section:
        """A name as a section, with its signature, its docstring and its listed members."""
        short = place.name.rpartition(".")[2]
        entry = self.start_entry(place, short)
        docstring = self.read_docstring(place, owner=place.name)
        own = members.list_own(place)
        builders = [member for member in own if member.is_builder]
        for builder in builders:
            link = self.link_entry(builder.place, format_call(builder))
            entry += nodes.paragraph("", "", link, classes=["dq-signature"])
        # Beside a builder, the constructor is worth showing only if the docstring explains its arguments.
        shows_constructor = not builders or docstring.has_section("Parameters")
        signature = signature_of(place.thing)
        if signature and shows_constructor:
            entry += nodes.paragraph("", "", nodes.literal(text=short + signature), classes=["dq-signature"])
        body = nodes.container("", *docstring.render(), classes=["dq-docstring"])
        if shared := members.list_shared(place):
            body += self.render_shared(shared)
        if chapters := names.users().get(place.name):
            body += self.render_chapters(chapters)
        entry += body
        entry.extend(self.render_member(member) for member in own)
        return entry

    def render_member(self, member: Member) -> nodes.section:
        """A method with its signature and docstring, or a property with its docstring."""
        entry = self.start_entry(member.place, member.label)
        if callable(member.place.thing):
            entry += nodes.paragraph("", "", nodes.literal(text=format_call(member)), classes=["dq-signature"])
        docstring = self.read_docstring(member.place, owner=member.owner.name)
        entry += nodes.container("", *docstring.render(), classes=["dq-docstring"])
        return entry

    def render_shared(self, shared: list[Member]) -> nodes.paragraph:
        """Links to the members that are explained below another class."""
        line = nodes.paragraph("", "", nodes.strong(text="Also has:"), nodes.Text(" "), classes=["dq-shared"])
        for at, member in enumerate(shared):
            if at:
                line += nodes.Text(", ")
            line += self.link_entry(member.place, member.attribute)
        return line

    def start_entry(self, place: Place, title: str) -> nodes.section:
        """A section whose anchor is the full name, which is how `search.js` finds it."""
        entry = nodes.section(classes=["dq-api"], ids=[place.name], names=[place.name])
        entry += nodes.title("", "", nodes.literal(text=title))
        # A page links to a name as {ref}`words <dqlab.algorithms.SGD>`; Sphinx looks labels up in lower case.
        self.env.domaindata["std"]["anonlabels"][place.name.lower()] = self.env.docname, place.name
        return entry

    def render_chapters(self, chapters: list[str]) -> nodes.paragraph:
        """Links to the chapters that use a name; where there are many, to the first ones."""
        line = nodes.paragraph("", "", nodes.strong(text="Chapters:"), nodes.Text(" "), classes=["dq-used"])
        for at, chapter in enumerate(chapters[:4]):
            line += [nodes.Text(", ")] * bool(at)
            line += link_page(f"book/{chapter}", self.env.docname)
        if len(chapters) > 4:
            line += nodes.Text(f" and {len(chapters) - 4} more")
        return line


class Modules(Reference):
    """``{api}``: a section for each module."""

    def run(self) -> list[nodes.Node]:
        return [self.render_module(name) for name in self.read_names()]

    def render_module(self, name: str) -> nodes.section:
        if names.modules().get(name) != self.env.docname:
            raise self.error(f"{name} must be listed once, on a page of book/reference")
        module = pkgutil.resolve_name(name)
        self.note_source(module.__name__)
        here = self.env.docname
        places = names.sort_by_use([place for full, place in names.places().items() if full.rpartition(".")[0] == name])
        section = nodes.section(ids=[name.replace(".", "-")], names=[name])
        section += nodes.title("", "", nodes.literal(text=name))
        overview = module.__doc__ or ""
        section.extend(Docstring(overview.partition(FILES)[0], here).render())
        pages = sorted(dict.fromkeys(place.page for place in places), key=lambda page: page == here)
        for page in pages:
            if page != here or len(pages) > 1:
                heading = nodes.Text("On this page") if page == here else link_page(page, here)
                section += nodes.paragraph("", "", heading, classes=["dq-topic"])
            section += self.render_summary([place for place in places if place.page == page])
        section.extend(self.render_entry(place) for place in places if place.page == here)
        return section

    def render_summary(self, places: list[Place]) -> nodes.table:
        body = nodes.tbody()
        for place in places:
            row = self.render_row(place, place.name.rpartition(".")[2])
            if place.page != self.env.docname:
                row["ids"] = [place.name]  # module-page.html#name is an address of every name, wherever its entry is
            body += row
        return build_table([30, 70], [body], ["dq-names", "dq-summary", "colwidths-given"])


class Entries(Reference):
    """``{api-entries}``: the entries of a topic, below a link to the modules that they belong to."""

    def run(self) -> list[nodes.Node]:
        listed = self.read_names()
        line = nodes.paragraph(text="Import these names from ")
        for at, module in enumerate(dict.fromkeys(name.rpartition(".")[0] for name in listed)):
            address = Place(names.modules()[module], module.replace(".", "-"), None).address(self.env.docname)
            line += [nodes.Text(" or ")] * bool(at)
            line += nodes.reference("", "", nodes.literal(text=module), internal=True, refuri=address)
        line += nodes.Text(".")
        return [line, *(self.render_entry(names.places()[name]) for name in listed)]


class Names(Reference):
    """``{names}``: a table of links, each with what it does."""

    def run(self) -> list[nodes.Node]:
        body = nodes.tbody()
        for name in self.read_names():
            if name not in names.places():
                raise self.error(f"the reference does not explain {name}")
            body += self.render_row(names.places()[name], name.replace("dqlab.", "dq.", 1))
        return [build_table([40, 60], [body], ["dq-names"])]


def link_page(page: str, origin: str) -> addnodes.pending_xref:
    """A link that Sphinx labels with the page's title."""
    target = {"refdomain": "std", "reftype": "doc", "reftarget": f"/{page}", "refdoc": origin}
    return addnodes.pending_xref("", nodes.inline(text=page), refexplicit=False, refwarn=True, **target)


def read_signature(thing: Any) -> inspect.Signature | None:
    source = thing if inspect.isfunction(thing) else getattr(thing, "py_func", thing)
    try:
        if inspect.isclass(source) and source.__new__ is not object.__new__:
            signature = inspect.signature(source.__new__)
            return signature.replace(parameters=list(signature.parameters.values())[1:])
        return inspect.signature(source)
    except (TypeError, ValueError):
        return None


class Source(str):
    """Text that a signature shows without quotes."""

    __repr__ = str.__str__


def format_default(value: Any) -> Source:
    """A default as one would type it: ``np.float64`` and not ``<class 'numpy.float64'>``."""
    if callable(value) and hasattr(value, "__name__") and value.__name__.isidentifier():
        return Source("np." * (getattr(value, "__module__", "") == "numpy") + value.__name__)
    return Source("..." if repr(value).startswith("<") else repr(value))


def signature_of(thing: Any) -> str:
    """The signature as text, without annotations: the docstring names the types."""
    if (signature := read_signature(thing)) is None:
        return ""
    fields = dataclasses.fields(thing) if dataclasses.is_dataclass(thing) else ()
    factories = {one.name: one.default_factory() for one in fields if one.default_factory is not dataclasses.MISSING}
    bare = []
    for one in signature.parameters.values():
        default = one.empty if one.default is one.empty else format_default(factories.get(one.name, one.default))
        bare.append(one.replace(annotation=one.empty, default=default))
    return str(signature.replace(parameters=bare, return_annotation=signature.empty))


def format_call(member: Member) -> str:
    """A method as it is called: ``Run.open(path)`` on the class, and ``save(path)`` on an instance."""
    function = member.place.thing
    if isinstance(member.definition, classmethod | staticmethod):
        return member.label + signature_of(function)
    bound = MethodType(function, member.owner.thing)  # binding it to anything removes `self` from the signature
    return member.attribute + signature_of(bound)


def import_modules(app: Sphinx) -> None:
    """Fail if a module cannot be imported, also in a build that does not read its page again."""
    names.places()
    members.load_members()


def setup(app: Sphinx) -> None:
    app.add_directive("api", Modules)
    app.add_directive("api-entries", Entries)
    app.add_directive("names", Names)
    app.connect("builder-inited", import_modules)
