"""Find the ASCII formulas in a docstring's prose, such as ``M_j = B a**(j/2)``, and translate them to TeX.

Few of them are Python (they have implicit products, bars and braces), so they get a small grammar of their own.
The translation never reorders or regroups: a slash stays a slash, and parentheses go only where an exponent, a root or
a rounding bracket takes their place. Text that the grammar does not cover is left as it is.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator

GREEK = (
    "alpha|beta|gamma|delta|epsilon|zeta|eta|theta|kappa|lambda|mu|nu|xi|pi|rho|sigma|tau|phi|chi|psi|omega"
    "|Gamma|Delta|Theta|Lambda|Sigma|Phi|Psi|Omega"
)
END = r"(?![A-Za-z0-9])"
LETTER = rf"(?:{GREEK}|[A-Za-z])"
WORD = r"[A-Za-z]\w*"
NUMBER = r"\d+(?:\.\d+)?(?:e-?\d+)?"
OPERATORS = {"<=": r"\le ", ">=": r"\ge ", "!=": r"\ne ", "<-": r"\leftarrow ", "->": r"\to ", "*": r"\cdot "}
ENCLOSING = {"sqrt": (r"\sqrt{", "}"), "ceil": (r"\lceil ", r"\rceil "), "floor": (r"\lfloor ", r"\rfloor ")}
PREFIXES = {"log2": r"\log_2 ", "log10": r"\log_{10} ", "ln*": r"\ln^* ", "grad": r"\nabla ", "nabla": r"\nabla "}
PREFIXES |= {name: f"\\{name} " for name in ("log", "ln", "exp", "min", "max", "sup", "cos", "sin", "tanh")}
FUNCTIONS = "sign|binomial|vol|proj|span|clip|diag|mean|Im|Var|softmax|argmin|trace|tr"
INDEXED = {name: f"\\{name}" for name in ("sum", "prod", "max", "min", "sup")} | {"mean": r"\operatorname{mean}"}
BRACKETS = {"(": r"[)\]]", "[": r"[)\]]", "{": r"\}", "|": r"\|", "<": ">"}
OPENING = {"{": r"\{", "|": r"\lvert ", "<": r"\langle "}
CLOSING = {"}": r"\}", "|": r"\rvert ", ">": r"\rangle "}

# Marks of the places where a line may break, best first: after a relation, a sum's sign or a comma, and in a product.
RELATION, SUM, PRODUCT = BREAKS = "\1\2\3"
WIDEST = 24  # glyphs that fit a line of a phone, since MathJax does not break formulas

VERBATIM = re.compile(
    r"""
    "[^"]*" | \w+://\S+ | \w+=\S+                        # a string, an address, a keyword argument
    | (?:Appendix|Part|Section|Theorem|Lemma|Corollary|Proposition|Definition|Remark|Algorithm|Table|Figure|Assumption)
      s?\ (?:[A-Z]+\.)?(?:\d[\d.]*|[A-Z]+\b)             # a statement's number
    | \((?:\d+|[a-z])\)(?![*^])                          # an equation's number, an item of a list
    | \d+\ x\ \d+ | [dkmn]\ x\ [dkmn]\b | (\w+)\ x\ \1\b  # a shape
    | 's\b | I/O | [Aa]\ lambda\b | Elias\ gamma
    """,
    re.VERBOSE,
)
CALL = re.compile(r"[A-Za-z][\w.]*(?:\((?:[^()]|\([^()]*\))*\)|\[[^\[\]]*\])")  # or an index
MATHEMATICAL = re.compile(rf"(?<![\w.]){LETTER}{END}|(?:{GREEK})\d|\*\*|\^|\|_|[<>]=|\b(?:sqrt|log2?|ln)[( ]")


class NoFormula(Exception):
    """The text at this position is not what the rule reads."""


class Parser:
    """A recursive descent over `text` from the index `at`. Each rule consumes text and returns its TeX."""

    def __init__(self, text: str, at: int, arguments: Collection[str]) -> None:
        self.text, self.at, self.arguments = text, at, arguments
        self.depth = 0  # of brackets
        self.strict = False  # in an argument, a norm or a script, where a word cannot be prose

    def take(self, pattern: str) -> str:
        """Consume a match; return "" if there is none."""
        match = re.compile(pattern).match(self.text, self.at)
        self.at = match.end() if match else self.at
        return match[0] if match else ""

    def sees(self, pattern: str) -> bool:
        return re.compile(pattern).match(self.text, self.at) is not None

    def require(self, pattern: str) -> str:
        if found := self.take(pattern):
            return found
        raise NoFormula

    def attempt(self, rule: Callable[[], str]) -> str:
        """Apply a rule; if it fails, consume nothing and return ""."""
        before = self.at, self.depth, self.strict
        try:
            return rule()
        except NoFormula:
            self.at, self.depth, self.strict = before
            return ""

    def read_expression(self) -> str:
        tex = self.read_product()
        while more := self.attempt(lambda: self.read_operator() + self.read_product(operand=True)):
            tex += more
        return tex

    def read_operator(self) -> str:
        """Outside brackets an operator needs its spaces, or it is a hyphen."""
        tight = r"|[-+]|[<>]=?(?=\w)" if self.depth else ""
        sign = self.require(rf" (?:[<>!]=|<-|->|[-+*/=<>]) |/{tight}").strip()
        mark = PRODUCT if sign in "*/" else SUM if sign in "+-" else RELATION
        return OPERATORS.get(sign, sign) + mark

    def read_product(self, operand: bool = False) -> str:
        """Factors side by side. The article in "a q_t that" is none."""
        if not (operand or self.depth) and self.sees(r"[aAI] (?![-+*/=<>!]+ )"):
            raise NoFormula
        tex = self.take(r"[-+](?=\S)") + self.read_factor(operand or self.sees(rf"{WORD} [-+*/=<>!]+ "))
        while more := self.attempt(self.read_next_factor):
            tex += more
        return tex

    def read_next_factor(self) -> str:
        if not self.take(" "):
            if not self.sees(rf"(?<=[)\]])\(|(?<=\d)(?:{LETTER}{END}|\(|\|\w)"):
                raise NoFormula
            return self.read_factor()
        if not self.strict and self.sees(rf"\(\d+\)|[aA] (?!{LETTER}{END})\w|{NUMBER}(?![\d.]*(?:[*^/]| [-+*/] ))"):
            raise NoFormula  # an equation's number, an article, or a number that belongs to the sentence
        return (r"\cdot " if self.sees(r"(?<=\d )\d") else r"\,") + PRODUCT + self.read_factor()

    def read_factor(self, operand: bool = False) -> str:
        """An atom with its scripts and arguments."""
        if tex := self.attempt(self.read_prefixed):
            return tex
        tex = self.read_scripts(self.read_atom(operand))
        if self.sees(r"(?<=[A-Za-z'*}])[(\[]") or self.sees(r"(?<=_\d)\("):
            tex = self.read_scripts(tex + self.read_group(strict=True))
        return self.read_power(tex)

    def read_prefixed(self) -> str:
        """An operator and the factor that it acts on: ``log2 d``, ``sum_k L_k``, ``E|x|``."""
        if self.take(r"E(?=[|\[(]| \S)"):
            tex = r"\mathbb{E}"
        elif name := self.take(rf"(?:{'|'.join(INDEXED)})(?=_)"):
            tex = INDEXED[name] + self.read_subscript()
        elif self.take("hat "):
            return self.read_power(self.read_scripts(rf"\hat{{{self.read_letter()}}}"))
        else:
            tex = PREFIXES[self.require(rf"(?:{'|'.join(map(re.escape, PREFIXES))})(?=[ ({{]|\|\w)")]
        if self.take(" "):
            return tex + " " + self.read_factor(operand=True)
        return self.read_power(self.read_scripts(tex + self.read_group(strict=True)))

    def read_atom(self, operand: bool) -> str:
        if self.sees(r"[(\[{|<]"):
            return self.read_group(strict=self.sees(r"[|<]"))
        if number := self.take(NUMBER):
            return rf"\text{{{number}}}" if "e" in number else number
        if (operand or self.depth) and (dots := self.take(r"\.\.\.|(?<=\|)\.(?=\|)")):
            return r"\dots " if dots == "..." else r"\cdot "
        if name := self.take(rf"(?:{'|'.join(ENCLOSING)})(?=\()"):
            inside = self.read_inside(r"\(", r"\)")
            return (remove_breaks(inside) if name == "sqrt" else inside).join(ENCLOSING[name])
        if self.take(r"sqrt (?=\d+\))"):
            return self.take(NUMBER).join(ENCLOSING["sqrt"])
        if name := self.take(rf"(?:{FUNCTIONS})(?=\()"):
            return rf"\operatorname{{{name}}}"
        if (operand or self.depth) and self.take(r"inf(?:inity)?\b"):
            return r"\infty "
        return self.attempt(self.read_letter) or self.read_word(operand)

    def read_letter(self) -> str:
        """A Latin or Greek letter, with its accent: ``x_bar``, ``x^``."""
        arguments = "".join(rf"|{name}\b" for name in self.arguments if re.search("_[a-z]{4}", name))
        if self.sees(rf"{LETTER}(?:\d_|_sq\b|_[a-z]{{4,}}_){arguments}"):
            raise NoFormula  # a name in the code
        name = self.require(rf"(?:{GREEK})(?=\d?{END})|[A-Za-z]{END}")
        tex = r"\ell " if name == "l" and self.sees("_") else f"\\{name} " if len(name) > 1 else name
        if digit := self.take(r"\d"):
            return f"{tex}_{digit}"
        if accent := self.take(rf"_(?:bar|hat|tilde){END}|\^(?=[_ |,)])"):
            return rf"\{accent[1:] or 'hat'}{{{tex}}}"
        return tex

    def read_word(self, operand: bool) -> str:
        """A word that stands for a number. In a sentence, only an argument's name beside an operator does."""
        word = self.require(WORD)
        is_argument = word in self.arguments
        is_operand = is_argument and (operand or "_" in word or self.sees(r"\)?(?:\*\*|\^)| [*/] "))
        if self.sees(r"[(\[]|\.\w") or not (self.strict or is_operand or self.sees(r"\*\*|\^")):
            raise NoFormula
        font = "mathtt" if is_argument or "_" in word else "mathrm"
        return rf"\{font}{{{word}}}".replace("_", r"\_")

    def read_scripts(self, tex: str) -> str:
        """Primes, the star of an optimum, and a subscript."""
        tex += self.take(r"'+(?![a-z])")
        if self.take(r"(?<=[A-Za-z])\*(?![*A-Za-z0-9(])"):
            tex += "^*"
        return tex + self.read_subscript() + self.take(r"'(?![a-z])") if self.sees("_") else tex

    def read_subscript(self) -> str:
        self.require("_")
        if self.sees(r"\{"):
            tex = self.read_inside(r"\{", r"\}")
        elif self.sees(r"\("):
            tex = self.read_group(strict=True)
        else:
            tex = self.require(rf"\+|(?:[A-Za-z]+|\d+){END}(?!\.\d)")
            if re.fullmatch(GREEK, tex):
                tex = f"\\{tex}"
            elif not re.fullmatch(r".|\d+|[ijkm][ijk]", tex):
                tex = r"\infty" if tex in ("inf", "infinity") else rf"\mathrm{{{tex}}}"
        return f"_{{{remove_breaks(tex)}}}"

    def read_power(self, base: str) -> str:
        """As in Python, an exponent is one signed atom, and a tower is read from the right."""
        if not (sign := self.take(r"\*\*|\^")):
            return base
        if self.sees(r"\{"):
            exponent = self.read_inside(r"\{", r"\}")
        elif self.sees(r"\((?![a-z]\))"):  # x^(k) is an index, and keeps its parentheses
            exponent = self.read_inside(r"\(", r"\)")
            exponent = self.read_power(f"({exponent})") if self.sees(r"\*\*|\^") else exponent
        else:
            if self.sees(rf"-?(?:{LETTER}\(|\d+[A-Za-z])") or sign == "^" and self.sees(r"\w+_"):
                raise NoFormula  # where the exponent ends is unclear
            exponent = self.take("-") + self.read_strictly(self.read_factor)
        if re.search(r"(?:'|\^\*)(?:_\{.*\})?$", base):  # TeX allows one superscript
            base = f"{{{remove_breaks(base)}}}"
        return f"{base}^{{{remove_breaks(exponent)}}}"

    def read_strictly(self, rule: Callable[[], str]) -> str:
        before, self.strict = self.strict, True
        tex = rule()
        self.strict = before
        return tex

    def read_inside(self, opening: str, closing: str) -> str:
        """What stands between brackets that the TeX does not show."""
        self.require(opening)
        tex = self.read_strictly(self.read_list)
        self.require(closing)
        return tex

    def read_group(self, strict: bool) -> str:
        opening = self.require(r"[(\[{|<](?=\S)")
        tex = self.read_strictly(self.read_list) if strict else self.read_list()
        closing = self.require(BRACKETS[opening])
        if opening == "<" and "," not in tex:
            raise NoFormula
        return OPENING.get(opening, opening) + tex + CLOSING.get(closing, closing)

    def read_list(self) -> str:
        self.depth += 1
        tex = self.read_expression()
        while sign := self.take(r"[,;] ?| \| |\|(?=[-+]?[a-z]\))| ?: ?").strip():
            tex += (r"\mid " if sign == "|" else sign) + SUM + self.read_expression()
        self.depth -= 1
        return tex


def remove_breaks(tex: str) -> str:
    return re.sub(f"[{BREAKS}]", "", tex)


def estimate_width(tex: str) -> float:
    """In glyphs: an operator with its spaces counts as two, and markup as nothing."""
    shown = re.sub(r"\\(?:math\w+|operatorname|text|hat|bar|,)|\\(?=log|ln|min|max|exp)", "", tex)
    shown = re.sub(r"[{}_^ ]", "", re.sub(r"\\[A-Za-z]+", "x", shown))
    return len(remove_breaks(shown)) + shown.count(RELATION) + shown.count(SUM)


def break_lines(tex: str) -> list[str]:
    """Cut a wide formula at its weakest operators, outside brackets if possible, so that it can wrap."""
    cuts = [at for at, mark in enumerate(tex) if mark in BREAKS]
    if estimate_width(tex) <= WIDEST or not cuts:
        return [remove_breaks(tex).strip()]
    cut = min(cuts, key=lambda at: (tex[at], tex.count("(", 0, at) - tex.count(")", 0, at), abs(2 * at - len(tex))))
    return break_lines(tex[:cut] + "{}") + break_lines(tex[cut + 1 :])  # {} keeps the space after the operator


def is_formula(text: str, start: int, end: int) -> bool:
    """Whether a parsed span is mathematics, and is not a part of something else, such as "L-BFGS" or "i.i.d."."""
    source, before, after = text[start:end], text[:start], text[end:]
    if re.match(r"[\w^(\[*]|\.\w", after) or re.search(r"[\w^*.\\]$|(?:\*\*|\^|_)[({]?-?$", before):
        return False
    if len(source) == 1 and (source in "aAI" or after.startswith(("-", "+")) or before.endswith("-")):
        return False
    return MATHEMATICAL.search(source) is not None


def split_formulas(text: str, arguments: Collection[str] = ()) -> Iterator[tuple[str, list[str]]]:
    """Yield the consecutive parts of a paragraph, each with its pieces of TeX; prose has none.

    >>> list(split_formulas("up to 2**30 - 1 levels"))
    [('up to ', []), ('2**30 - 1', ['2^{30}-1']), (' levels', [])]
    """
    at = done = 0
    while at < len(text):
        if verbatim := VERBATIM.match(text, at):
            at = verbatim.end()
            continue
        parser = Parser(text, at, arguments)
        tex = parser.attempt(parser.read_expression)
        if tex and is_formula(text, at, parser.at):
            yield text[done:at], []
            yield text[at : parser.at], break_lines(tex)
            at = done = parser.at
        elif (call := CALL.match(text, at)) and not re.match(rf"(?:{LETTER}|{'|'.join(ENCLOSING)}){END}", call[0]):
            at = call.end()
        else:
            at += len(re.match(r"\w+ *|.", text[at:], re.DOTALL)[0])  # type: ignore[index]
    yield text[done:], []
