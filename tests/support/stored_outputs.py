"""Compare what a cell shows now with its stored outputs: text, tables, captions and glued values, but no SVG.

Processors round differently, so a decimal number may differ by one in its last digit. Integers, such as bit counts,
must be equal. Any other difference is reported, and is called close if it is within `TOLERANCE`.
"""

import html
import json
import re
from decimal import Decimal
from itertools import zip_longest
from typing import NamedTuple

from dqlab._book.outputs import GLUED, digest_code, list_code_cells

UNSTABLE_TAGS = {"machine-dependent", "timed"}
RELATIVE_ERROR = Decimal("1e-6")  # for numbers that are shown with all their digits
ROUNDING_ERROR = Decimal("1e-12")  # smaller numbers are usually the error of an exact identity
TOLERANCE = Decimal("0.05")  # for processors that we have not tried
CONTEXT = 12  # words on each side of a difference

NUMBER = re.compile(r"-?\d+(?:,\d{3})*(?:\.\d+)?(?:e[-+]?\d{1,4})?")
TOKEN = re.compile(rf"{NUMBER.pattern}|[^\W\d]+\d*|\S")  # EF21 is a word
FRAMES = re.compile(r'<script type="application/json">(.*?)</script>', re.DOTALL)
MARKUP = re.compile(r"<(svg|style|script)\b.*?</\1>|</?[a-zA-Z][^<>]*>", re.DOTALL)


class Difference(NamedTuple):
    change: str
    context: str = ""
    is_close: bool = False


def read_html(page):
    """The text of a figure or table, or of every frame of a control."""
    texts = [html.unescape(MARKUP.sub(" ", page))]
    for control in map(json.loads, FRAMES.findall(page)):
        for words, parts in control["frames"].values():
            texts += [words, read_html("".join(control["parts"][index] for index in parts))]
    return "\n".join(texts)


def read_output(output):
    """The kind of an output, and its text."""
    if output["output_type"] == "stream":
        return "printed text", output["text"]
    if output["output_type"] == "error":
        return output["ename"], output["evalue"]
    data = output["data"]
    if GLUED in data:
        return f"glued value {output['metadata']['scrapbook']['name']}", data[GLUED]
    texts = [read_html(data.get("text/html", "")), data.get("text/markdown", ""), data.get("text/plain", "")]
    return " and ".join(sorted(data)), "\n".join(texts)


def read_outputs(outputs):
    """The text of each kind of output. Printed text arrives in arbitrary pieces, which are joined."""
    texts = {}
    for kind, text in map(read_output, outputs):
        end = "" if kind == "printed text" else "\n"
        texts[kind] = texts.get(kind, "") + text + end
    return texts


def read_number(word):
    return Decimal(word.replace(",", "")) if NUMBER.fullmatch(word) else None


def agree(stored, fresh):
    """Whether two words are equal, or two numbers equal up to rounding."""
    if stored == fresh:
        return True
    first, second = map(read_number, (stored, fresh))
    if None in (first, second):
        return False
    if not re.search("[.e]", stored + fresh):
        return first == second
    last_digit = Decimal(10) ** min(first.as_tuple().exponent, second.as_tuple().exponent)
    return abs(first - second) <= max(last_digit, RELATIVE_ERROR * abs(first), ROUNDING_ERROR)


def compare_texts(stored, fresh):
    """List the differences up to the first word that differs, after which the texts may be out of step."""
    old, new = (TOKEN.findall(text.replace("−", "-")) for text in (stored, fresh))
    differences = []
    for index, pair in enumerate(zip_longest(old, new, fillvalue="")):
        if agree(*pair):
            continue
        near = slice(max(index - CONTEXT, 0), index + CONTEXT)
        change = f"{pair[0]!r} is now {pair[1]!r}"
        context = f"\n  stored: {' '.join(old[near])}\n  now:    {' '.join(new[near])}"
        first, second = map(read_number, pair)
        if None in (first, second):
            return [*differences, Difference(change, context)]
        differences.append(Difference(change, context, abs(second - first) <= TOLERANCE * abs(first)))
    return differences


def compare_outputs(stored, fresh, tags=()):
    """List the differences between the stored and the fresh outputs of one cell."""
    old = read_outputs(stored)
    new = read_outputs(fresh)
    if old.keys() != new.keys():
        return [Difference(f"it showed {sorted(old)}, and now shows {sorted(new)}")]
    if UNSTABLE_TAGS.intersection(tags):
        return []
    return [one._replace(change=f"{kind}: {one.change}") for kind in old for one in compare_texts(old[kind], new[kind])]


def find_changed_cell(notebook, stored):
    """The index of the first code cell that is not the stored one, or None if the key is current."""
    digests = [digest_code(cell) for cell in list_code_cells(notebook)]
    for index, (now, before) in enumerate(zip_longest(digests, [cell["code"] for cell in stored])):
        if now != before:
            return min(index, len(digests) - 1)
    return None
