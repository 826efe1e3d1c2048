"""Improve the error of a failed call, from the function's signature and the arguments."""

import functools
import inspect
from collections.abc import Callable, Mapping, Sequence
from typing import Any, cast

from ..deferred import read_signature
from .kinds import find_kind, find_remedy
from .spellings import SPELLINGS, respell_keywords
from .words import QUANTIZER_IN_RUN, find_similar, suggest_keyword

MISTAKES = (TypeError, ValueError, AttributeError)  # what a wrong argument raises
VARIADIC = (inspect.Parameter.VAR_POSITIONAL, inspect.Parameter.VAR_KEYWORD)
CLASS_PARAMETERS = ("cls", "_cls", "self")  # of constructors and methods; Python supplies them
TAKE_ANY_KIND = ("compare", "distortion")  # names, data and functions stand for their problems and quantizers

type Call = tuple[tuple[Any, ...], dict[str, Any]]
type Adapter = Callable[[Any, tuple[Any, ...], dict[str, Any]], Call]


def refuse_kind(message: str) -> TypeError:
    """The error for an argument of an unsupported class. If there is a remedy for that argument, it replaces this."""
    error = TypeError(message)
    error.cause_text = ""  # type: ignore[attr-defined]
    return error


@functools.cache  # reading a signature takes far longer than making a quantizer
def list_parameters(function: Callable[..., object]) -> frozenset[str]:
    return frozenset(read_signature(function).parameters)


def explain_errors[Function: Callable[..., object]](function: Function, adapt: Adapter | None = None) -> Function:
    """Decorator of a public function: it accepts the `SPELLINGS`, and its errors name the right keyword or call.

    `adapt` returns other arguments and keywords for it. One wrapper does both, since stores' keys look through only one.
    """
    if is_wrapper(function):
        return function

    @functools.wraps(function)
    def call_explained(*arguments: object, **keywords: object) -> object:
        if not SPELLINGS.keys().isdisjoint(keywords):
            keywords = respell_keywords(keywords, list_parameters(function))
        try:
            if adapt:
                arguments, keywords = adapt(call_explained, arguments, keywords)
            return function(*arguments, **keywords)
        except MISTAKES as error:
            explain_call(error, function.__qualname__, function, arguments, keywords)
            raise

    return cast(Function, call_explained)


def explain_methods[Class: type](cls: Class) -> Class:
    """Class decorator: `explain_errors` for the public methods of one of the library's results."""
    for name, member in list(vars(cls).items()):
        if inspect.isfunction(member) and not name.startswith("_"):
            setattr(cls, name, explain_errors(member))
    return cls


def is_wrapper(value: object) -> bool:
    """Whether a function or a bound method only explains the errors of its ``__wrapped__``.

    No attribute marks it: ``functools.wraps`` would copy that into a user's function, and so into the keys of a store.
    """
    function = value.__func__ if inspect.ismethod(value) else value
    return inspect.isfunction(function) and function.__code__.co_name == "call_explained"


def explain_call(
    error: Exception,
    title: str,
    function: Callable[..., object],
    arguments: Sequence[object],
    keywords: Mapping[str, object],
) -> None:
    """Rewrite the message of `error`; its class and traceback stay. The outermost call has the last word."""
    if type(error) not in MISTAKES:  # a subclass may need its `args`
        return
    parameters = read_signature(function).parameters
    named = [name for name, parameter in parameters.items() if parameter.kind not in VARIADIC]
    positional = [name for name in named if parameters[name].kind is not inspect.Parameter.KEYWORD_ONLY]
    given = dict(zip(positional, arguments, strict=False)) | dict(keywords)
    unknown = [word for word in keywords if word not in (*named, *getattr(function, "other_keywords", ()))]
    others = ""
    if any(parameter.kind is parameter.VAR_KEYWORD for parameter in parameters.values()):
        # It passes keywords on, so only one in place of a required argument is known to be wrong.
        missing = {name for name in named if name not in given and parameters[name].default is inspect.Parameter.empty}
        is_style = "style" in parameters  # or one that Matplotlib has refused
        refused = [word for word in unknown if is_style and f"keyword argument {word!r}" in str(error)]
        unknown = refused or [word for word in unknown if missing.intersection(find_similar(word, named))]
        others = ", and the properties of a Matplotlib line" if refused else ""
    offered = [name for name in named if name not in CLASS_PARAMETERS]
    ordered = dict.fromkeys(offered) | {name: value for name, value in given.items() if name not in CLASS_PARAMETERS}
    subject = find_subject(function, arguments)
    if "self" in given:  # the user has not seen the base class that defines the method
        title = f"{type(given['self']).__name__}.{function.__name__}"
    if unknown:
        hint = suggest_keyword(unknown[0], offered, subject)
        error.args = (f"{unknown[0]}: {title} has no such parameter{hint}{others}",)
    elif subject == "method" and "a quantizer" in map(find_kind, arguments):
        error.args = (f"{error}. {QUANTIZER_IN_RUN}",)
    elif title not in TAKE_ANY_KIND and (remedy := find_remedy(title, ordered)):
        cause = vars(error).setdefault("cause_text", str(error))  # without the remedy of an inner call
        error.args = (f"{cause}\n{remedy}" if cause else remedy,)


def find_subject(function: Callable[..., object], arguments: Sequence[object]) -> str:
    """What a call makes, as a key of `words.ELSEWHERE`. A constructor's first argument is its class."""
    is_constructor = function.__name__ == "__new__"
    owner = arguments[0] if is_constructor and arguments else function
    if hasattr(owner, "first") and hasattr(owner, "step"):
        return "method"
    return "problem" if owner.__module__.startswith("dqlab.problems.") else ""
