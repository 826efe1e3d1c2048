"""A large kernel is compiled once; whatever calls it finds the machine code by name.

numba copies the code of each function into all that call it, and optimises it there again. Small functions become fast that way, but large
ones stay as they were, and copying them took up to half the time of a first run. So the callers of a large kernel get its name alone.
The name contains the digest that names the kernel's file (see `_jit.numbering`): in every process it means the same code.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import Any, NamedTuple

import llvmlite.binding as llvm

from . import features
from .caching import classes as cache_classes
from .caching import files

LARGE = 400
"""How many instructions make a function one that LLVM would not copy into its callers anyway."""


class Part(NamedTuple):
    """A large kernel, as those that call it know it: numba calls this before it loads one of them."""

    name: str

    def __call__(self) -> None:
        load(self.name)

    def __reduce__(self) -> Any:
        """With its code, for functions of users that numba caches: our file may be gone when such a function is used again."""
        return _unpacked, (self.name, files.read(self.name))


def _unpacked(name: str, data: bytes) -> Part:
    files.bring(name, data)
    return Part(name)


_present: dict[str, Any] = {}  # the kernels of this process by the names of their files


def load(name: str) -> Any:
    """The kernel with this name, after all that it calls by name; a LookupError if one of them is missing or damaged."""
    if name not in _present:
        from numba.core.compiler import CompileResult
        from numba.core.registry import cpu_target

        data = files.read(name)
        try:
            by_name, parts, payload = cache_classes.unpickle(data)
        except Exception as error:
            raise LookupError(name) from error
        for part in parts:
            load(part)
        result = CompileResult._rebuild(cpu_target.target_context, *payload)
        if features.has("linking"):
            result.library._reload_init.update(result.reload_init, map(Part, parts))
        _add(name, result, by_name)
    return _present[name]


def save(name: str, result: Any, copied: bool, local_classes: Collection[type] = (), reorders: bool = False) -> None:
    """Keep a kernel that has just been compiled; with `copied` its callers get its code, however long it is.

    `local_classes` are those of its classes that cannot be imported. A kernel that `reorders` sums is called by name
    even if it is small: LLVM would choose an order for each copy, and that choice depends on what was cached before.
    """
    by_name = not copied and features.use("linking") and (reorders or is_large(result))
    if by_name:
        show_names(result)
    parts = [part.name for part in result.reload_init if isinstance(part, Part)]
    others = [other for other in result.reload_init if not isinstance(other, Part)]
    content = (by_name, parts, result._replace(reload_init=others)._reduce())
    files.write(name, cache_classes.pickle_kernel(content, local_classes))
    _add(name, result, by_name)


def _add(name: str, result: Any, by_name: bool) -> None:
    if by_name:
        result.library._shared_module = llvm.parse_assembly("")
        result.library._reload_init.add(Part(name))
    # An equal function may get this result too, and numba refuses to record its timers in the same metadata.
    _present[name] = result._replace(metadata=None)


def is_large(result: Any) -> bool:
    """Whether LLVM would leave a compiled function as it is rather than copy it into its callers."""
    wrappers = {result.fndesc.llvm_cpython_wrapper_name, result.fndesc.llvm_cfunc_wrapper_name}
    functions = (each for each in result.library._final_module.functions if each.name not in wrappers)
    return sum(str(function).count("\n  ") for function in functions) > LARGE  # an instruction is a line of its text


def show_names(result: Any) -> None:
    """Keep of the code that callers would copy only the names, which numba asks for when it loads a kernel."""
    names = [function.name for function in result.library.get_defined_functions()]
    result.library._shared_module = llvm.parse_assembly(
        "\n".join(f'define void @"{name}"() {{ unreachable }}' for name in names)
    )
