"""The text of a chapter as plain Markdown, with numbers, references and citations as its page shows them."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping, Sequence
from itertools import groupby
from typing import Any

from bs4 import BeautifulSoup, Tag
from myst_nb.core.variables import format_plain_text

FENCED = re.compile(r"^(```.*?^```[ \t]*$)", re.DOTALL | re.MULTILINE)
DIRECTIVE = re.compile(r"(:{3,})\{([\w:-]+)\} *+(.*)")
OPTION = re.compile(r":([\w-]+): *+(.*)")
TARGET = re.compile(r"^\([\w-]+\)=\n", re.MULTILINE)
ROLE = re.compile(r"\{([\w:]+)\}`([^`]+)`")
LINK = re.compile(r"\]\((?!\w+:|#)([^)\s]+?)\.(?:ipynb|md)(#[^)\s]*)?\)")
FOLDED = {"jupyter": {"source_hidden": True}}
ENVIRONMENT = r"\\begin\{(\w+\*?)\}.*?\\end\{\%d\}"
MATHS = re.compile(  # and code, which may hold dollars
    r"(`[^`\n]+`)|\$\$(.+?)\$\$(?: *\(([\w-]+)\))?|(?<![\\$])\$([^$]+?)(?<!\\)\$|(" + ENVIRONMENT % 6 + ")", re.DOTALL
)
HEAVY = re.compile(r"<(svg|script|style)\b.*?</\1>", re.DOTALL)


class Page:
    """A built page, which knows what every reference in its source says.

    Parameters
    ----------
    html : str
    name : str
        As Sphinx calls it, such as ``book/differential/lattices``.
    macros : mapping
        The TeX commands that the book defines, as MathJax's configuration has them.
    """

    def __init__(self, html: str, name: str, macros: Mapping[str, Any]) -> None:
        self.article = BeautifulSoup(HEAVY.sub("", html), "html.parser").select_one("article") or Tag(name="article")
        for output in self.article.select(".cell"):
            output.decompose()
        self.name, self.macros = name, macros
        self.numbers: dict[str, str] = {}
        self.references = {str(a["href"]).rpartition("#")[2]: a for a in self.article.select("a.reference[href*='#']")}
        self.citations: Iterator[Tag] = iter(self.article.select(".bibtex-citation"))  # in the order of the text

    def link(self, address: str) -> str:
        """An address on the page, from the notebook's place."""
        up = "../" * (self.name.count("/") + 1)
        path, mark, fragment = address.partition("#")
        place = posixpath.join(posixpath.dirname(self.name), path) if path else f"{self.name}.html"
        return up + posixpath.normpath(place) + mark + fragment

    def cells(self, source: str) -> Iterator[tuple[str, dict[str, Any]]]:
        """The text of a cell as one or more, each with its metadata: a drop-down is a cell of its own, or two."""
        blocks = self.blocks(TARGET.sub("", source).split("\n"))
        for folded, parts in groupby(blocks, key=lambda block: block[0] if block[1] else ""):
            text = "\n\n".join(text for text, _ in parts)
            if folded.startswith("Solution"):  # stays folded when all cells are run, up to the next heading
                heading, _, text = text.partition("\n\n")
                yield f"##### {heading}", {"jp-MarkdownHeadingCollapsed": True}
                folded = ""
            yield text, FOLDED if folded else {}

    def blocks(self, lines: Sequence[str]) -> list[tuple[str, bool]]:
        """Pieces of text in which directives, nested ones too, are plain Markdown; and whether each is a drop-down."""
        done: list[tuple[str, bool]] = []
        plain: list[str] = []
        rest = iter(lines)
        for line in rest:
            if not (opening := DIRECTIVE.fullmatch(line.strip())):
                plain.append(line)
                continue
            fence, kind, title = opening.groups()
            body = []
            for inner in rest:
                if inner.strip() == fence:
                    break
                body.append(inner)
            done += [(self.text("\n".join(plain)), False), self.directive(kind, title, body)]
            plain = []
        done.append((self.text("\n".join(plain)), False))
        return [(text.strip("\n"), folded) for text, folded in done if text.strip()]

    def directive(self, kind: str, title: str, body: list[str]) -> tuple[str, bool]:
        options = {}
        while body and (option := OPTION.fullmatch(body[0].strip())):
            options[option[1]] = option[2]
            body = body[1:]
        heading = self.heading(kind, title, options.get("label", ""))
        words = "\n\n".join(text for text, _ in self.blocks(body))
        if "dropdown" in options.get("class", ""):
            return f"{heading}\n\n{words}", True  # JupyterLab shows the first line of what is folded, as it is written
        if options.get("class") == "tip":  # what stands under the title of every chapter
            return words, False
        if kind == "exercise":
            return f"#### {heading}\n\n{words}", False
        words = f"**{heading}**\n\n{words}"
        if kind == "prf:proof":  # JupyterLab sets block quotes in italics, which are hard to read in long texts
            return words + ("\n\n∎" if words.endswith(("$$", "```")) else " ∎"), False
        return "\n".join(f"> {line}".rstrip() for line in words.split("\n")), False

    def heading(self, kind: str, title: str, label: str) -> str:
        """What stands above a theorem, an exercise or a note, with the page's number."""
        if kind == "solution":
            return f"Solution to {self.number(title)}"
        title = self.text(title)
        if kind == "admonition":
            return title
        number = self.number(label) if label else kind.rpartition(":")[2].capitalize()
        return f"{number} ({title})" if title else number

    def number(self, label: str) -> str:
        """Such as "Theorem 2.1"."""
        caption = self.article.select_one(f'[id="{label}"] .caption-number')
        return caption.get_text().strip() if caption else label

    def text(self, source: str) -> str:
        """Text without directives: code stays as it is."""
        parts = FENCED.split(source)
        parts[::2] = [MATHS.sub(self.maths, LINK.sub(self.page, ROLE.sub(self.role, part))) for part in parts[::2]]
        return "".join(parts)

    def page(self, found: re.Match[str]) -> str:
        address = f"{found[1]}.html{found[2] or ''}"
        return f"]({self.link(address)})"

    def role(self, found: re.Match[str]) -> str:
        """The words for a role; one that the page does not know stays, and a test finds it."""
        kind, content = found.groups()
        if kind == "glue:text":
            name, _, form = content.partition(":")
            if name not in self.numbers:
                return found[0]
            return re.sub(r"([*_$<`\\])", r"\\\1", format_plain_text(self.numbers[name], form))
        if kind.startswith("cite"):
            citation = next(self.citations, None)
            return self.linked(citation) if citation else found[0]
        words, label = re.fullmatch(r"(?:(.*\S|)\s*+<)?([^<>]+)>?", content, re.DOTALL).groups()  # type: ignore[union-attr]
        reference = self.references.get(f"equation-{label}" if kind == "eq" else label)
        if reference is None:
            return found[0]
        return f"[{words or reference.get_text().strip()}]({self.link(str(reference['href']))})"

    def linked(self, citation: Tag) -> str:
        """A citation, its years or names as links."""
        return "".join(
            f"[{part.get_text()}]({self.link(str(part['href']))})"
            if isinstance(part, Tag) and part.name == "a"
            else part.get_text()
            for part in citation.children
        )

    def maths(self, found: re.Match[str]) -> str:
        """A formula in one line (in a block quote, JupyterLab takes the marks of further lines for its signs)."""
        code, display, label, inline, environment, _ = found.groups()
        if code:
            return code
        tex = " ".join(expanded(display or inline or environment, self.macros).split())
        if inline:
            return f"${tex}$"
        if "\\\\" in re.sub(ENVIRONMENT % 1, "", tex):
            tex = rf"\begin{{split}}{tex}\end{{split}}"  # as Sphinx does
        number = self.article.select_one(f'[id="equation-{label}"] .eqno') if label else None
        tag = rf" \tag{{{number.get_text().strip('()#')}}}" if number else ""
        if display:  # jupyterlab-myst would count the others, and its numbers are neither the book's nor the papers'
            tex = rf"\begin{{equation*}}{tex}{tag}\end{{equation*}}"
        return f"$${tex}$$"


def expanded(tex: str, macros: Mapping[str, Any]) -> str:
    """TeX without the book's own commands, which other programs do not know."""
    for name, meaning in macros.items():
        body, count = (meaning, 0) if isinstance(meaning, str) else meaning
        while found := re.search(rf"\\{name}(?![a-zA-Z])", tex):
            end, filled = found.end(), body
            for at in range(1, count + 1):
                argument, end = next_argument(tex, end)
                filled = filled.replace(f"#{at}", argument)
            tex = f"{tex[: found.start()]}{filled}{tex[end:]}"
    return tex


def next_argument(tex: str, start: int) -> tuple[str, int]:
    """What a command takes: a group in braces, a command or a sign; and where it ends."""
    start += len(tex[start:]) - len(tex[start:].lstrip())
    if tex[start] != "{":
        token = re.compile(r"\\[a-zA-Z]+|\\.|.", re.DOTALL).match(tex, start)
        return (token[0], token.end()) if token else ("", start)
    depth = 0
    for sign in re.compile(r"\\.|[{}]", re.DOTALL).finditer(tex, start):
        depth += {"{": 1, "}": -1}.get(sign[0], 0)
        if depth == 0:
            return tex[start + 1 : sign.start()], sign.end()
    return tex[start:], len(tex)
