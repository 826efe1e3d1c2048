"""Call the loop of a method: compiled, or as plain Python if one of its generic functions is not compiled."""

from numba.core.errors import NumbaError

from ..._jit._generic import plain, unchecked
from ..._jit.edits.check import call_checked
from ..._jit.errors import explain_failure


def call_box(box, compiled, *arguments, name=None):
    """Call a box; if numba cannot compile a learner's kernel in it, say which line, and what to do.

    `name` is what the message calls the box; its own unless given.
    """
    if not compiled:
        with unchecked():
            return call_checked(plain(box), arguments, {})
    try:
        return box(*arguments)
    except NumbaError as error:
        raise explain_failure(name or plain(box).__name__, error) from error
