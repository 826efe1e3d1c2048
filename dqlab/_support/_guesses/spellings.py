"""The only words that are accepted in place of others, in calls and in experiment files. Results never show them."""

from collections.abc import Container, Mapping

SPELLINGS = {
    "batch_size": "batch",
    "dim": "n",
    "k": "kept",
    "l2": "ridge",
    "learning_rate": "stepsize",
    "lr": "stepsize",
    "network": "graph",
    "nodes": "workers",
    "ridge": "strength",  # only where the callee says so: a strength may weigh another penalty
    "workers": "nodes",
}


def list_spellings(word: str) -> list[str]:
    """The word, the name that it stands for, and so on."""
    names = [word]
    while (name := SPELLINGS.get(names[-1], word)) not in names:
        names.append(name)
    return names


def respell_word(word: str, known: Container[str], strength_is_ridge: bool = False) -> str:
    """The name that the callee knows. A word that it knows itself, such as a field ``lr``, stays; so does an unknown one."""
    names = [name for name in list_spellings(word) if name != "strength" or strength_is_ridge]
    return next((name for name in names if name in known), word)


def respell_keywords[Value](
    keywords: Mapping[str, Value], known: Container[str], strength_is_ridge: bool = False
) -> dict[str, Value]:
    """The keywords under the names that the callee knows."""
    respelt: dict[str, Value] = {}
    for word, value in keywords.items():
        name = respell_word(word, known, strength_is_ridge)
        if name != word and (name in keywords or name in respelt):
            raise TypeError(f"{word}: is another word for {name}; give only one of them")
        respelt[name] = value
    return respelt
