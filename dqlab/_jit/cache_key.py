"""What the machine code of a kernel depends on: all the code, classes and constants that the compiler can reach from it.

numba resolves names when it compiles. So its whole input is the bytecode of a function, the values of the globals that it names and, for
every verb that it calls, the kernels of the classes involved. A digest of these tells whether a cached kernel is still valid, wherever its
source lies. Comments and docstrings do not count.
"""

import enum
import hashlib
import types as python
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import numpy as np
from numba import types
from numba.extending import is_jitted

from .._provenance.bytecode import nested, text_of
from .._provenance.sources import is_installed

_CONSTANTS = (type(None), bool, int, float, complex, str, bytes, enum.Enum, np.generic, np.dtype, types.Type)


class Reach:
    """Everything that can be reached from a compiled function and the types of its arguments.

    Parameters
    ----------
    dispatcher : numba dispatcher
        The compiled function.
    arguments : iterable of numba types
        The argument types that it is compiled for.
    is_verb : callable
        Whether a value is a verb, whose kernels are looked up by class.

    Attributes
    ----------
    classes : dict
        The reached NamedTuples by name.
    registered : list
        The kernels that reached verbs have for them.
    parallel : bool
        Whether a reached function is compiled with ``parallel=True``.
    """

    def __init__(self, dispatcher: Any, arguments: Any, is_verb: Callable[[Any], bool]) -> None:
        self.classes: dict[str, type] = {}
        self.registered: list[Any] = []
        self.parallel = False
        self._is_verb = is_verb
        self._verbs: dict[int, Any] = {}
        self._texts: set[str] = set()
        self._waiting: list[Any] = [dispatcher, *(cls for a in arguments for cls in classes_of(a))]
        self._seen: dict[int, Any] = {}
        while self._waiting:
            self._visit(self._waiting.pop())
            if not self._waiting:
                self._waiting.extend(self._kernels())

    def digest(self) -> str:
        """A digest that is the same in every process, and changes whenever the machine code could change."""
        return hashlib.blake2b("\0".join(sorted(self._texts)).encode(), digest_size=16).hexdigest()

    def _visit(self, value: Any) -> None:
        if id(value) in self._seen:
            return
        self._seen[id(value)] = value  # kept, so that no other value gets its id
        if is_jitted(value):
            self.parallel |= bool(value.targetoptions.get("parallel"))
            options = sorted((name, _same_everywhere(option)) for name, option in value.targetoptions.items())
            self._texts.add(f"{name_of(value.py_func)} {options} {self._text(value.py_func)}")
        elif self._is_verb(value):
            self._verbs[id(value)] = value
        elif isinstance(value, python.FunctionType):
            self._texts.add(f"{name_of(value)} {self._text(value)}")
        elif isinstance(value, type) and hasattr(value, "_fields"):
            self.classes[name_of(value)] = value
            defaults = getattr(value, "_field_defaults", {})
            self._texts.add(f"{name_of(value)} {value._fields} {self._values(defaults)}")
            self._waiting.extend(base for base in value.__mro__[1:] if hasattr(base, "_fields"))

    def _kernels(self) -> Iterator[Any]:
        """The kernels of the reached verbs for the reached classes, except those already visited."""
        for verb in self._verbs.values():
            for cls in [*self.classes.values(), object]:
                kernel = verb._kernels.get(cls)
                if is_jitted(kernel) and id(kernel) not in self._seen:
                    self._texts.add(f"{name_of(verb)} of {name_of(cls)}: {name_of(kernel)}")
                    self.registered.append(kernel)
                    yield kernel

    def _text(self, function: Any) -> str:
        """A function's own code, with what its names refer to; these objects are then visited in turn."""
        parts = list(nested(function.__code__))
        names = {name for code in parts for name in code.co_names}
        named = {name: function.__globals__[name] for name in names if name in function.__globals__}
        modules = [value for value in named.values() if isinstance(value, python.ModuleType)]
        for module in modules:  # grows while a name like dq.streams.uniform is followed
            if is_own(module):
                found = {f"{module.__name__}.{name}": getattr(module, name) for name in names if hasattr(module, name)}
                modules.extend(v for v in found.values() if isinstance(v, python.ModuleType) and v not in modules)
                named |= found
        cells = [cell.cell_contents for cell in function.__closure__ or ()]
        return f"{' '.join(map(text_of, parts))} {self._values([function.__defaults__, cells])} {self._values(named)}"

    def _values(self, value: Any) -> str:
        """Constants as text, everything else by name."""
        if isinstance(value, _CONSTANTS):
            return f"{type(value).__name__} {value!r}"
        if isinstance(value, np.ndarray):
            return f"array {value.dtype} {value.shape} {hashlib.blake2b(value.tobytes(), digest_size=16).hexdigest()}"
        if isinstance(value, (tuple, list)):
            self._waiting.append(type(value))
            return f"{type(value).__name__} [{', '.join(map(self._values, value))}]"
        if isinstance(value, dict):
            return ", ".join(f"{name}: {self._values(value[name])}" for name in sorted(value, key=str))
        self._waiting.append(value)
        return name_of(value)


def classes_of(numba_type: Any) -> Iterator[type]:
    """The NamedTuple classes in a numba type, also inside others."""
    if hasattr(numba_type, "instance_class"):
        yield numba_type.instance_class
    fields: Any = numba_type if isinstance(numba_type, types.BaseTuple) else ()
    for field in fields:
        yield from classes_of(field)


def name_of(value: Any) -> str:
    """Module and name of a function, a class, a module or a verb; for any other value its class."""
    value = getattr(value, "py_func", value)
    if isinstance(value, python.ModuleType):
        return value.__name__
    named = value if hasattr(value, "__qualname__") else type(value)
    return f"{named.__module__}.{named.__qualname__}"


def is_own(module: python.ModuleType) -> bool:
    """Whether a module is dqlab's or the user's own; for others only versions are compared."""
    name, file = module.__name__.partition(".")[0], getattr(module, "__file__", None)
    return name in ("dqlab", "__main__") or (file is not None and not is_installed(Path(file)))


def _same_everywhere(value: Any) -> str:
    """`repr`, with the elements of a set in an order that is the same in every process."""
    return repr(sorted(value, key=repr) if isinstance(value, (set, frozenset)) else value)
