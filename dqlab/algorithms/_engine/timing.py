"""Seconds: the prices that a link or a clock puts on the ledger, and the measurements that a clock asks for."""

from __future__ import annotations

import functools
import time
from collections.abc import Callable, Sequence
from typing import Any

import numpy as np

from ..._jit._generic import jit
from ..._jit.mixed import keep_library_compiled
from ...clock import Clock, Link
from ...clock.exchanges import count_traffic
from ...clock.timing import MEASURED
from ...problems import gradient, worker_gradient, workers
from ...problems.minibatches import batch_size
from ...protocols import Method, Problem, Quantizer
from ...quantizers import Float16, Float32, Identity, decode, encode
from ...streams import stream
from .invoke import call_box
from .ledger import Prices, accumulate, price
from .method import code_alone
from .options.fields import list_own_quantizers, list_parts
from .options.setting import AnyLink
from .run import is_compiled

FREE = Prices()
REPEATS = 15
SHORTEST = 5e-4  # seconds of one timed call: far above the cost of calling, and below a time slice of the scheduler


@jit
def repeat_coding(quantizer, u, rng, encodes, count):
    """Decode `count` messages, and encode each if `encodes`. The result keeps the compiler from dropping the work."""
    total = 0.0
    key = np.int64(0)
    codes = encode(quantizer, u, 1.0, rng, key)
    for _ in range(count):
        if encodes:
            key += 1
            codes = encode(quantizer, u, 1.0, rng, key)
        total += decode(quantizer, codes, 1.0, key)[0]
    return total


@jit
def repeat_own_coding(method, u, count):
    total = 0.0
    for _ in range(count):
        total += code_alone(method, u)
    return total


@jit
def repeat_gradients(problem, x, count):
    total = 0.0
    for i in range(count):
        total += worker_gradient(problem, i % workers(problem), x)[0]
    return total


@keep_library_compiled()  # as in the run whose seconds are estimated
def measure(repeat: Callable[[int], Any]) -> float:
    """Seconds per repetition: the least of several timings, less that of a call without any."""

    def take(count: int) -> float:
        start = time.perf_counter()
        repeat(count)
        return time.perf_counter() - start

    repeat(1)  # compiles
    empty, count = min(take(0) for _ in range(REPEATS)), 1
    while (seconds := min(take(count), take(count))) < empty + SHORTEST:
        count *= 2
    repeats = REPEATS if seconds < 0.1 else 1
    return max(min(take(count) for _ in range(repeats)) - empty, 0.0) / count


def draw_vector(dim: int) -> np.ndarray:
    """A Gaussian vector of norm 1/2."""
    u = stream(0, "timing").standard_normal(dim)
    return u / (2 * np.linalg.norm(u))


def measure_quantizer(quantizer: Quantizer) -> tuple[float, float]:
    """Seconds to encode a vector on this machine, and to decode it."""
    compiled = encode.is_compiled(quantizer) and decode.is_compiled(quantizer)
    arguments = repeat_coding, compiled, quantizer, draw_vector(quantizer.dim), stream(0, "timing", "encoder")
    both = measure(functools.partial(call_box, *arguments, True))
    decoding = min(measure(functools.partial(call_box, *arguments, False)), both)
    return both - decoding, decoding


def measure_own_coding(method: Method, dim: int) -> float:
    compiled = code_alone.is_compiled(method)
    return measure(functools.partial(call_box, repeat_own_coding, compiled, method, draw_vector(dim)))


def measure_gradient(problem: Any) -> float:
    """Seconds of one worker's gradient at a random point on this machine."""
    if not gradient.has(problem):
        raise ValueError(f'compute: "{MEASURED}" needs a problem with gradients, not an oracle; give the seconds')
    x = 0.01 * stream(0, "timing").standard_normal(problem.dim)
    return measure(functools.partial(call_box, repeat_gradients, is_compiled(problem, ()), problem, x))


def price_seconds(
    link: AnyLink,
    method: Method | None,
    problem: Problem,
    quantizers: Sequence[Quantizer | None],
    downlink: Quantizer | None,
    memo: dict[str, Any] | None = None,
) -> Prices:
    """What the columns of a ledger cost in seconds. Runs that share a `memo` share their measurements."""
    clock = link if isinstance(link, Clock) else Clock(link)
    prices = price_with_server(clock, method, problem, quantizers, downlink, memo)
    if clock.exchange == "server":
        return prices
    if clock.exchange == "ring":
        require_floats([*quantizers, *list_own_quantizers(method)])
    traffic = count_traffic(clock.exchange, workers(problem))
    per_bit = max(prices.bits_up, prices.bits_down)
    return prices._replace(
        bits_up=0.0,
        bits_longest=traffic.messages * per_bit,
        bits_down=traffic.replies * per_bit,
        rounds=traffic.collecting_hops * prices.rounds,
        replies=traffic.distributing_hops * prices.replies,
        decodings=traffic.decoded * prices.decodings,
    )


def require_floats(quantizers: Sequence[Quantizer | None]) -> None:
    for quantizer in quantizers:
        if quantizer is not None and not isinstance(quantizer, (Identity, Float32, Float16)):
            name = type(quantizer).__name__
            raise ValueError(f'link: a ring cannot add the messages of {name}; use exchange="shards" or "gather"')


def price_with_server(
    clock: Clock,
    method: Method | None,
    problem: Problem,
    quantizers: Sequence[Quantizer | None],
    downlink: Quantizer | None,
    memo: dict[str, Any] | None,
) -> Prices:
    known = {} if memo is None else memo

    def recall(key: str, take: Callable[..., Any], *arguments: object) -> Any:
        if key not in known:
            known[key] = take(*arguments)
        return known[key]

    def time_coding(used: Sequence[Quantizer | None]) -> list[float]:
        """Encoding and decoding. The ledger does not tell quantizers apart, so several share their mean."""
        times = [recall(repr(q), measure_quantizer, q) for q in used if q is not None and not isinstance(q, Identity)]
        return np.mean(times, axis=0).tolist() if times else [0.0, 0.0]

    compute = clock.compute
    if compute == MEASURED:
        compute = recall(f"batch {batch_size(problem)}", measure_gradient, problem)
    prices = Prices(gradients=compute, overlap=clock.overlap)
    if isinstance(clock.link, Link):
        up, down, latency, _ = clock.link
        prices = prices._replace(bits_up=1 / up, bits_down=1 / down, rounds=latency, replies=latency)
    if clock.encode != MEASURED:
        return prices._replace(exchanges=clock.encode, decodings=clock.decode)
    own = list_own_quantizers(method)
    encoding, decoding = time_coding([*quantizers[:1], *own])
    down = sum(time_coding(own if downlink is None else [downlink]))
    coders = filter(code_alone.has, list_parts(method))
    alone = sum(recall(repr(part), measure_own_coding, part, problem.dim) for part in coders)
    return prices._replace(exchanges=float(alone), encodings=encoding, decodings=decoding, encodings_down=down)


def time_steps(prices: Prices, ledger: np.ndarray) -> np.ndarray:
    """How long the first 0, 1, ... steps take."""
    if prices == FREE:
        return np.zeros(ledger.size + 1)
    each = price(prices, ledger)
    if each.min() == each.max():  # a product has less rounding error than a sum
        return np.arange(each.size + 1) * each[0]
    return accumulate(each)
