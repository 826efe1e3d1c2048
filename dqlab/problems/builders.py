"""What every function that builds a problem shares."""

import functools
from collections.abc import Callable
from typing import Any, cast

from .._support._guesses.spellings import respell_keywords
from .columns import name_columns, read_columns


def builder[Function: Callable[..., object]](*, strength_is_ridge: bool = False) -> Callable[[Function], Function]:
    """Decorator: the problem knows the columns of a DataFrame. If its `strength` is a ridge, it may be called so."""

    def decorate(function: Function) -> Function:
        @functools.wraps(function)
        def build(*arguments: Any, **keywords: Any) -> object:
            named = respell_keywords(keywords, ["strength"], strength_is_ridge)
            tables = [one for one in (*arguments, *named.values()) if hasattr(type(one), "columns")]
            return name_columns(function(*arguments, **named), read_columns(tables[0]) if tables else ())

        if strength_is_ridge:
            vars(build)["other_keywords"] = ("ridge", "l2")  # so that an error does not blame them
        return cast(Function, build)

    return decorate
