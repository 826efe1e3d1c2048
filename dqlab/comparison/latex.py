"""Tables for LaTeX, which need no package."""

from __future__ import annotations

import math
from collections.abc import Sequence

_ESCAPES: dict[str, str | int | None] = {character: f"\\{character}" for character in "&%$#_{}"}
_ESCAPES |= {"\\": r"\textbackslash{}", "~": r"\textasciitilde{}", "^": r"\textasciicircum{}"}
_ESCAPES |= {"<": r"\textless{}", ">": r"\textgreater{}", "|": r"\textbar{}", "[": "{[}", "*": "{*}"}


def escape_latex(text: str) -> str:
    """Text that LaTeX prints as it is."""
    return text.translate(str.maketrans(_ESCAPES))


def write_number(number: float) -> str:
    """Three significant digits; a dash for the result of a run that diverged."""
    if not math.isfinite(number):
        return "--"
    mantissa, _, exponent = f"{number:#.3g}".partition("e")
    power = rf" \times 10^{{{int(exponent)}}}" if exponent else ""
    return f"${mantissa.removesuffix('.')}{power}$"


def write_tabular(rows: Sequence[Sequence[str]]) -> str:
    """A ``tabular`` of cells that are LaTeX already; the first row has the headings, and the first column the names."""
    head, *body = (" & ".join(row) + r" \\" for row in rows)
    begin = rf"\begin{{tabular}}{{l{'r' * (len(rows[0]) - 1)}}}"
    return "\n".join([begin, r"\hline", head, r"\hline", *body, r"\hline", r"\end{tabular}"])
