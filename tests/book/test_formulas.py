"""ASCII formulas in docstrings become TeX with the same meaning; code and prose stay as they are."""

import re

import formulas
import pytest
from docstrings import Docstring
from docutils import nodes


def typeset(text, arguments=()):
    """The text with its formulas between dollar signs, without spacing commands."""
    parts = list(formulas.split_formulas(text, arguments))
    assert "".join(source for source, _ in parts) == text
    marked = ((source, re.sub(r" |\{\}|\\,", "", "".join(pieces))) for source, pieces in parts)
    return "".join(f"${tex}$" if tex else source for source, tex in marked)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("M_j = B a**(j/2), j < h.", "$M_{j}=Ba^{j/2}$, $j<h$."),
        ("from 2 to 2**30 - 1 levels", "from 2 to $2^{30}-1$ levels"),
        ("rho_n 2**-R phi", r"$\rho_{n}2^{-R}\phi$"),
        ("T**1/6", "$T^{1}/6$"),
        ("2**d**2", "$2^{d^{2}}$"),
        ("2**(d + 1)**2", "$2^{(d+1)^{2}}$"),
        ("2**R_k", "$2^{R_{k}}$"),
        ("q^{2t} and f'^(m)", "$q^{2t}$ and ${f'}^{(m)}$"),
        ("1 / sqrt(kappa) L", r"$1/\sqrt{\kappa}L$"),
        ("E|x^_t - x*|**2 <= D", r"$\mathbb{E}\lvert\hat{x}_{t}-x^*\rvert^{2}\leD$"),
        ("x*_k**2", "${x^*_{k}}^{2}$"),
        ("ceil(log2 d)", r"$\lceil\log_2d\rceil$"),
        ("<g, x> >= 0", r"$\langleg,x\rangle\ge0$"),
        ("3 2**d", r"$3\cdot2^{d}$"),
        ("the domain's l_2 diameter", r"the domain's $\ell_{2}$ diameter"),
        ("a q_t that has T steps", "a $q_{t}$ that has $T$ steps"),
        ("Theorem 2 x_t", "Theorem 2 $x_{t}$"),
        ("R = log2(levels) in T levels", r"$R=\log_2(\mathtt{levels})$ in $T$ levels"),
    ],
)
def test_formulas_keep_their_meaning(text, expected):
    assert typeset(text, ["levels"]) == expected


@pytest.mark.parametrize(
    "text",
    [
        "trial(stream, **params) and encode(u, x_t)",
        "with k=3 and steps=T, or **options",
        "len(positions)**len(minimisers) of out[i]",
        'the string "x_t <= 1"',
        "L-BFGS on i.i.d. data, Student's t-test, e.g. an n x n matrix",
        "Theorem B.1, Appendix D, Part I, (10)-(11), item (b)",
        "node_L, gamma1_sq and run.x",
        "2^2d and x^k_i",
    ],
)
def test_code_prose_and_doubtful_formulas_stay_as_they_are(text):
    assert typeset(text) == text


def test_a_long_formula_is_cut_after_its_operators():
    ((_, pieces),) = (
        part for part in formulas.split_formulas("E Q(G)**2 <= B**2 (1 + (1 + a) / (4 (k - 1)**2)) + M_j") if part[1]
    )
    assert pieces[0] == r"\mathbb{E} Q(G)^{2}\le {}" and pieces[-1] == "M_{j}"
    assert all(piece.count("{") == piece.count("}") for piece in pieces)


def test_backquotes_and_examples_stay_code():
    text = "Below 2**d, not ``2**k``. *Proof.* From x* to f*.\n\n>>> 2**n\n8"
    page = nodes.container("", *Docstring(text, "page").render())
    found = {kind: [node.astext() for node in page.findall(kind)] for kind in (nodes.math, nodes.literal)}
    assert found == {nodes.math: ["2^{d}", "x^*", "f^*"], nodes.literal: ["2**k"]}
    assert page.next_node(nodes.emphasis).astext() == "Proof."
    assert page.next_node(nodes.literal_block).astext() == ">>> 2**n\n8"
