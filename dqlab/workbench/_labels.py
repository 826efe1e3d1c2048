"""What the page shows for names that programs and the stored runs use as keys."""

from collections.abc import Iterable

LABELS = {
    "easy: κ = 10, 30 numbers": "easy: κ = 10, dimension 30",
    "hard: κ = 300, 30 numbers": "hard: κ = 300, dimension 30",
    "who remembers": "with and without memory",
    "few coordinates": "sparsification",
    "nobody": "none",
}


def get_label(key: str) -> str:
    """Return the text that the page shows for a key."""
    return LABELS.get(key, key)


def list_options(keys: Iterable[str]) -> list[tuple[str, str]]:
    """Return the (label, key) pairs of a menu."""
    return [(get_label(key), key) for key in keys]
