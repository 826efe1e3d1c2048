"""The documentation strings of six scientific packages as a bag of words with two classes.

The word counts ship with dqlab, because the installed texts differ between versions of the packages and of Python.
`docstrings.txt` credits the packages, and says how to make the counts again.
"""

import ast
import importlib.util
import re
from collections import Counter
from pathlib import Path

import numpy as np

from ..streams import stream
from .files import DataUnavailable

# Tables, models and pictures of data against the mathematics of arrays, functions and graphs: package -> label
PACKAGES = {"pandas": 1.0, "sklearn": 1.0, "matplotlib": 1.0, "numpy": -1.0, "scipy": -1.0, "networkx": -1.0}
WORD = re.compile(r"[a-z][a-z0-9_]+")
GIVEAWAYS = {*PACKAGES, "scikit", "np", "pd", "plt", "mpl", "nx", "ax", "df"}  # names that would tell the label
ELSEWHERE = {"tests", "externals", "_vendored", "_external", "_lib", "conftest.py"}  # not the package's documentation
SHORTEST = 20  # words
_COUNTS = Path(__file__).with_name("docstrings.npz")


def docstrings():
    """The bag of words, from the shipped counts.

    Returns
    -------
    X : scipy.sparse.csr_matrix, shape (documents, words)
        Rows of Euclidean norm 1 (:func:`weigh`), in a fixed random order.
    y : numpy.ndarray
        +1 for pandas, scikit-learn and matplotlib, -1 for numpy, scipy and networkx: about half of each.
    features : tuple of str
        The words, in alphabetical order.
    """
    if not _COUNTS.is_file():
        raise DataUnavailable("docstrings is left out of the book's pages: load it in a notebook, with dqlab installed")
    from scipy.sparse import csr_matrix

    with np.load(_COUNTS) as stored:
        counts = csr_matrix((stored["counts"].astype(np.float64), stored["indices"], stored["indptr"]))
        return weigh(counts), stored["labels"].astype(np.float64), tuple(stored["words"].astype(str).tolist())


def _write_counts() -> None:
    """Replace the shipped counts by those of the installed packages."""
    counts, labels, words = _count_packages(PACKAGES)
    np.savez_compressed(
        _COUNTS,
        counts=counts.data.astype(np.min_scalar_type(int(counts.max()))),
        indices=counts.indices.astype(np.min_scalar_type(len(words))),
        indptr=counts.indptr,
        labels=labels.astype(np.int8),
        words=np.array(words, dtype=bytes),
    )


def bag(packages):
    """The weighted bag of words of the installed packages {name: label}, as (X, y, words)."""
    counts, labels, words = _count_packages(packages)
    return weigh(counts), labels, words


def _count_packages(packages):
    seen, labels = {}, []
    for name, label in packages.items():
        for text in documents(Path(importlib.util.find_spec(name).origin).parent):
            words = tuple(word for word in WORD.findall(text.lower()) if word not in GIVEAWAYS)
            if len(words) >= SHORTEST and words not in seen:  # many methods share their text: the first one counts
                seen[words] = None
                labels.append(label)
    order = stream(0, "docstrings").permutation(len(seen))
    texts = list(seen)
    X, words = _count([texts[i] for i in order])
    return X, np.array(labels)[order], words


def documents(folder):
    """The docstrings of a package's modules and of their public classes, methods and functions, by path and line."""
    paths = [p for p in folder.rglob("*.py") if not ELSEWHERE & set(p.relative_to(folder).parts)]
    for path in sorted(paths, key=lambda p: p.relative_to(folder).as_posix()):
        yield from _texts(ast.parse(path.read_bytes()))


def _texts(node):
    text = ast.get_docstring(node)
    if text:
        yield text
    if isinstance(node, (ast.Module, ast.ClassDef)):
        for inner in node.body:
            if isinstance(inner, (ast.ClassDef, ast.FunctionDef)) and not inner.name.startswith("_"):
                yield from _texts(inner)


def _count(texts):
    """Counts of words in compressed rows, columns in alphabetical order."""
    from scipy.sparse import csr_matrix

    words = sorted(set().union(*texts))
    column = {word: j for j, word in enumerate(words)}
    rows = [sorted((column[word], n) for word, n in Counter(text).items()) for text in texts]
    indptr = np.cumsum([0, *map(len, rows)])
    indices, counts = np.array([pair for row in rows for pair in row]).T
    return csr_matrix((counts.astype(np.float64), indices, indptr), shape=(len(texts), len(words))), tuple(words)


def weigh(X):
    """Counts c made into (1 + ln c) ln(rows / rows with the word), rows of norm 1: the weights of rcv1 (Lewis et al. 2004)."""
    rows, columns = X.shape
    rarity = np.log(rows / np.maximum(np.bincount(X.indices, minlength=columns), 1))
    X = X.copy()
    X.data = (1 + np.log(X.data)) * rarity[X.indices]
    norms = np.sqrt(np.asarray(X.multiply(X).sum(axis=1)).ravel())
    X.data /= np.repeat(np.where(norms > 0, norms, 1), np.diff(X.indptr))
    return X
