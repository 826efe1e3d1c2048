"""Objects that hold a number k in many ways. As a program, it prints their digests for k = 1."""

import json
from importlib.util import find_spec

from dqlab.lab.store.keys import Describer

PRELUDE = """
import abc, collections, dataclasses, enum, fractions, functools, logging, operator, pathlib, re, types, typing
import jax, numba, numpy as np, pandas as pd, scipy.interpolate, scipy.sparse.linalg, scipy.special, scipy.stats
from jax.example_libraries.optimizers import constant
import dqlab as dq

def f(x, y):
    return x * y * y

def hold(value, name="held", base=object):
    return type(base)("Settings", (base,), {name: value, "__module__": __name__})

def attach(owner, value):
    owner._held = value
    return owner

def with_rule(k):
    g = jax.custom_vjp(f)
    g.defvjp(lambda x, y: (x, None), lambda _, g: (k * g, g))
    return g

def tie(k):
    torch.manual_seed(0)
    first, second = torch.nn.Linear(1, 1), torch.nn.Linear(1, 1)
    second.weight = first.weight if k == 1 else torch.nn.Parameter(first.weight.clone())
    return torch.nn.Sequential(first, second)

class Mode(enum.Enum):
    A = 1
    B = 2

class Attributes(dict):
    __getattr__ = dict.__getitem__

class Slots:
    __slots__ = ["_held"]

@dataclasses.dataclass(frozen=True)
class Options:
    rate: float = 0.1
    layers: list[int] = dataclasses.field(default_factory=list)
"""
VALUES = [
    "constant(k)",
    "(k * np.eye(2)).dot",
    "{0: k}.get",
    "(1.0 * k).__mul__",
    "functools.partial(np.full(2, k).clip, 0)",
    "operator.itemgetter(k)",
    "jax.grad(f, argnums=k - 1)",
    "jax.vmap(f, in_axes=k - 1)",
    "jax.jit(f, static_argnums=k - 1)",
    "jax.jit(jax.value_and_grad(lambda x: k * jax.numpy.sin(x)))",
    "[jax.numpy.sin, jax.grad(jax.numpy.sin)][k - 1]",
    "[jax.nn.relu, jax.numpy.add][k - 1]",
    "jax.tree_util.Partial(f, k)",
    "with_rule(k)",
    "jax.numpy.full(2, k, 'bfloat16')",
    "jax.random.key(k)",
    "hold(dq.networks.ring(4 * k))",
    "hold(scipy.sparse.eye_array(k))",
    "hold(range(k), base=abc.ABC)",
    "hold(Mode(k))",
    "hold(pathlib.Path(str(k)))",
    "hold([np.exp2, scipy.special.exp2][k - 1])",
    "hold([None, 1j][k - 1], '__setting__')",
    "hold(1, 'ab'[k - 1])",
    "type('Ordered', (), dict.fromkeys(['ab', 'ba'][k - 1]))",
    "hold(Options(k).__eq__)",
    "hold(property(None, lambda self, value: k))",
    "hold(functools.partialmethod(f, k))",
    "hold(k, base=type)('WithMetaclass', (), {})",
    "attach(f, fractions.Fraction(k))",
    "attach(Slots(), k)",
    "attach(hold(0, base=tuple)(), k)",
    "attach(np.ones(1).view(hold(0, base=np.ndarray)), k)",
    "attach(types.ModuleType('settings'), k)",
    "Attributes(a=k)",
    "scipy.stats.norm(k).pdf",
    "scipy.interpolate.CubicSpline([0, 1], [0, k])",
    "scipy.sparse.linalg.LinearOperator((1, 1), lambda x: k * x)",
    "np.ma.array([1, 2], mask=[k == 1, False])",
    "np.array([lambda: k])",
    "np.vectorize(lambda x: k)",
    "np.float32(k)",
    "numba.njit(lambda: k)",
    "functools.cache(lambda: k)",
    "pd.DataFrame({'a': [k], 'b': ['text']})",
    "collections.defaultdict(lambda: k)",
    "frozenset(['bias', 'norm', 'head', ('a', k), Mode.A, Mode.B])",
    "(re.compile(str(k)), logging.getLogger('mine'), typing.Optional[int], int | None, ...)",
    "dq.quantizers.TopK(k, 4)",
]
TORCH_VALUES = [
    "types.SimpleNamespace(w=torch.full((2,), k, dtype=torch.bfloat16))",
    "torch.eye(2).mul(k).to_sparse()",
    "torch.tensor(k).mul",
    "hold([torch.relu, torch.nn.functional.gelu][k - 1])",
    "hold([torch.float32, torch.float64][k - 1])",
    "torch.func.grad(f, argnums=k - 1)",
    "torch.optim.SGD([torch.ones(1, requires_grad=True)], lr=k)",
    "torch.distributions.Normal(0.0, k)",
    "(torch.manual_seed(k) and torch.nn.LSTM(1, 1))",
    "torch.utils.data.DataLoader(torch.utils.data.TensorDataset(torch.ones(2)), batch_size=k)",
    "dq.problems.from_module(tie(k), torch.nn.MSELoss(), [(torch.ones(2, 1), torch.ones(2, 1))])",
    "tie(k)",
]
if find_spec("torch"):
    PRELUDE += "import torch\n"
    VALUES += TORCH_VALUES


def describe(expression, k, header=""):
    script = {"__name__": "__main__", "k": k}
    exec(f"{header}{PRELUDE}value = {expression}", script)
    return Describer().describe(script["value"])


if __name__ == "__main__":
    print(json.dumps({value: describe(value, 1, "# a comment\n\n").digests[:2] for value in reversed(VALUES)}))
