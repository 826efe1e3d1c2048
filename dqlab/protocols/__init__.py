"""What dqlab asks of a quantizer, a problem and a method, as protocols for type annotations.

They are structural: do not derive from them. The decorators `dqlab.quantizer`, `dqlab.problem` and `dqlab.method`
describe the optional members.
"""

from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, Literal, Protocol, runtime_checkable

import numpy as np
from numpy.typing import NDArray

Vector = NDArray[np.floating]

# A shipped method's constructor takes any of these, but `step` gets a number. The engine recognises such a field by
# the annotation `float`, so a module that uses this alias must not postpone its annotations.
if TYPE_CHECKING:
    Stepsize = float | Literal["theory"] | Sequence[float] | np.ndarray | Callable[[int], float]
else:
    Stepsize = float


@runtime_checkable
class Quantizer(Protocol):
    """The type of an instance of a class with `dqlab.quantizer`, for annotations.

    Examples
    --------
    >>> import dqlab as dq
    >>> isinstance(dq.quantizers.TopK(k=1, dim=4), dq.Quantizer)
    True
    """

    @property
    def dim(self) -> int:
        """The length of the vectors that it encodes."""

    @property
    def encode(self) -> Callable[..., object]:
        """``encode(u, scale, rng, shared)`` returns the codes of a vector."""

    @property
    def decode(self) -> Callable[..., np.ndarray]:
        """``decode(codes, scale, shared)`` returns the vector that codes stand for."""


class _Sized(Protocol):
    @property
    def dim(self) -> int: ...


class _Whole(_Sized, Protocol):
    @property
    def value(self) -> Callable[..., object]: ...


class _Split(_Sized, Protocol):
    @property
    def worker_value(self) -> Callable[..., object]: ...


if TYPE_CHECKING:  # `dim` alone would admit a quantizer
    Problem = _Whole | _Split
else:

    @runtime_checkable
    class Problem(Protocol):
        """The type of an objective or an oracle, for annotations. The functions of `dqlab.problems` evaluate it.

        Examples
        --------
        >>> import dqlab as dq
        >>> isinstance(dq.problems.from_functions(lambda x: x @ x / 2, lambda x: x, dim=3), dq.Problem)
        True
        """

        @property
        def dim(self) -> int:
            """The number of parameters."""


@runtime_checkable
class Method(Protocol):
    """The type of an instance of a class with `dqlab.method`, for annotations.

    Examples
    --------
    >>> import dqlab as dq
    >>> isinstance(dq.algorithms.EF21(0.1), dq.Method)
    True
    """

    @property
    def first(self) -> Callable[..., tuple[object, ...]]:
        """``first(problem, x0)`` returns the initial state, a tuple that begins with the iterate."""

    @property
    def step(self) -> Callable[..., tuple[object, ...]]:
        """``step(problem, t, state, wire)`` returns the state after step t."""

    def _asdict(self) -> dict[str, object]: ...
