"""Arrays to the bytes of the container, within a budget of bytes."""

from __future__ import annotations

import functools
import itertools
import math
import zlib
from collections.abc import Iterable, Sequence
from typing import NamedTuple

import numpy as np

from ..quantizers.entropy_coded.quantizer import MOST_RATE
from ..streams import stream
from . import container, grids, outliers
from .ceilings import AFFORDABLE_FRACTION, RATE_FRACTION, SAFE_RATE, choose_ceiling
from .codecs import NOTHING, Settings, encode_lossy
from .damage import find_flipped, may_flip
from .decoding import decode_floats
from .description import TIES, Layout, Node, Storage, choose_precision, write_description
from .exactness import EXACT_FRACTION, check_finite
from .limits import Limits
from .matrices.tensors import split_vector
from .noise import Noise, Reading
from .normalisation import choose_levels, divide_by_scales, find_outliers_of_each
from .offsets import pin_entries, subtract_offset
from .options import DEFAULT_RATE, Options
from .stacks import choose_stacking_axes
from .structure import Leaf
from .ties import sum_bits

SPARE_BYTES = 64  # what a short vector gets on top, since the codec has a header of its own
SCALAR_BYTES = 13  # at most, of a scalar or a constant array after deflating
HEADER_FRACTION = 1 / 8  # of the budget; names, shapes and scalars beyond it are on top
LOSSY_FRACTION = 1 / 4  # of the budget is left for the lossy floats in any case


class Tree(NamedTuple):
    """What all drafts of a message have in common."""

    root: Node
    leaves: Sequence[Leaf]
    accepted: set[str]  # the names that the caller gave in `lossy=`; their errors are no damage
    limits: Limits
    signs_matter: bool


class Joined:
    """The lossy arrays in one vector, without their offsets and outliers, and divided by their scales."""

    def __init__(self, leaves: Sequence[Leaf], layouts: list[Layout], allowance: int, normalise: bool) -> None:
        """`normalise` replaces the given levels of the scales."""
        levels = [layout.level for layout in layouts]
        offsets = [layout.offset for layout in layouts]
        self.leaves = [leaf._replace(array=subtract_offset(leaf.array, one)) for leaf, one in zip(leaves, offsets)]
        self.vector = join_floats([leaf.array for leaf in self.leaves])
        self.pieces = split_vector(self.vector, [(leaf.array.size,) for leaf in leaves])
        counts = outliers.count_octaves(self.vector)
        if counts[-1]:
            for leaf in leaves:
                check_finite(leaf)
        if normalise and leaves:
            self.huge = find_outliers_of_each(self.pieces, allowance)
            self.vector[self.huge.indices] = 0
            self.levels = choose_levels(self.pieces)
            divide_by_scales(self.pieces, self.levels)
            self.counts = outliers.count_octaves(self.vector)
        else:
            self.huge = outliers.find_outliers(self.vector, counts, allowance)
            self.vector[self.huge.indices] = 0
            self.levels = levels
            self.counts = counts - outliers.count_octaves(self.huge.values)
            if any(levels):
                divide_by_scales(self.pieces, levels)
                self.counts = outliers.count_octaves(self.vector)
        self.huge = pin_entries(self.huge, [leaf.array for leaf in leaves], offsets)

    def restore(self) -> None:
        """Fill the vector again, after a codec has used it as working memory."""
        join_floats([leaf.array for leaf in self.leaves], self.vector)[self.huge.indices] = 0
        divide_by_scales(self.pieces, self.levels)


class Draft(NamedTuple):
    """One way to encode the arrays, and what it does to them. Indices refer to all leaves."""

    data: bytes
    flipped: list[int]
    readings: dict[int, Reading]  # of the lossy arrays; none if no array is lifted or near its ceiling
    is_too_wide: bool
    layouts: list[Layout]
    warnings: list[str]


def count_entries(leaves: Sequence[Leaf], layouts: Sequence[Layout]) -> int:
    """The floats that add to the budget."""
    is_counted = [layout.storage not in (Storage.INTEGERS, *TIES) for layout in layouts]
    return sum(leaf.array.size for leaf in itertools.compress(leaves, is_counted) if not leaf.is_extra)


def has_room(leaves: Sequence[Leaf], layouts: Sequence[Layout], bits: float) -> bool:
    """Whether the exact arrays fit into the budget, beside the least that the lossy ones get."""
    storages = [layout.storage for layout in layouts]
    room = bits * count_entries(leaves, layouts) / 8
    if Storage.LOSSY in storages:
        room *= 1 - LOSSY_FRACTION
    exact = [leaf.array for leaf, storage in zip(leaves, storages, strict=True) if storage is Storage.EXACT]
    return len(container.deflate(join_bytes(exact))) <= room + SPARE_BYTES


def encode_draft(tree: Tree, layouts: list[Layout], options: Options, most_error: float = math.inf) -> Draft:
    """No array's ceiling is above `most_error`."""
    root, leaves, accepted, limits, signs_matter = tree
    bits, seed, unbiased, transform, normalise = options
    layouts = layouts.copy()
    stored = [(leaf, layout.storage) for leaf, layout in zip(leaves, layouts, strict=True)]
    lossy = [index for index, layout in enumerate(layouts) if layout.storage is Storage.LOSSY]
    exact = [leaf for leaf, storage in stored if storage is Storage.EXACT]
    on_grids = {index: leaves[index].array for index, layout in enumerate(layouts) if layout.storage is Storage.GRID}
    entries = count_entries(leaves, layouts)
    budget = int(bits * entries / 8)

    allowance = max(int(EXACT_FRACTION * budget), SPARE_BYTES)
    given = [leaves[index] for index in lossy]
    joined = Joined(given, [layouts[index] for index in lossy], allowance, normalise)
    vector = joined.vector
    centred = [leaf.array for leaf in joined.leaves]
    # With the entries in the key, clients that forget to vary the seed still get independent errors.
    checksums = [zlib.crc32(join_bytes([array])) for array in on_grids.values()]
    key = int(stream(seed, "compress", sum_bits(vector.view(np.uint32)), *checksums).integers(1 << 63))
    for index, piece, level in zip(lossy, joined.pieces, joined.levels, strict=True):
        array = piece.reshape(layouts[index].shape)
        # A choice that depended on the dither that is sent would bias the result, so this one has another key.
        axes = choose_stacking_axes(array, bits, unbiased, key ^ 2) if transform else 0
        layouts[index] = layouts[index]._replace(level=level, stacking_axes=axes)
    description = write_description(root, layouts, limits)
    exact_part = container.deflate(join_bytes(leaf.array for leaf in exact) + outliers.write_outliers(joined.huge))
    integers = [
        leaf.array.flat[:1] if storage is Storage.CONSTANT else leaf.array
        for leaf, storage in stored
        if storage in (Storage.INTEGERS, Storage.CONSTANT)
    ]

    header = container.OVERHEAD + len(description) + SCALAR_BYTES * sum(array.size == 1 for array in integers)
    room = max(budget - len(exact_part), int(LOSSY_FRACTION * budget))
    spare = 0 if any(layout.bounds for layout in layouts) else SPARE_BYTES  # bounds lengthen the header by as much
    limit = room - min(header, int(HEADER_FRACTION * budget) - spare)
    watched = [k for k, leaf in enumerate(joined.leaves) if leaf.name not in accepted]
    # Bytes per entry without which an array could come back worse than zeros.
    least_share = SAFE_RATE / 8 if unbiased and bits >= DEFAULT_RATE and (watched or on_grids) else 0.0
    rounded = vector.size + sum(array.size for array in on_grids.values())
    is_starved = limit < int(least_share * rounded)
    limit = max(limit, int(least_share * rounded))
    grid_part = b""
    if on_grids:
        share = limit / rounded  # bytes per entry
        grid_part = encode_grids(on_grids, centred, 8 * share, options, key)
        limit = max(limit - len(grid_part), int(max(LOSSY_FRACTION * share, least_share) * vector.size) + SPARE_BYTES)
    settings = Settings(
        [shape for index in lossy for shape in layouts[index].list_slices()], vector.dtype, unbiased, key
    )
    codec, message, details = encode_lossy(vector, joined.restore, settings, limit, transform)
    if unbiased and message == NOTHING and vector.any():
        raise ValueError(f"bits: no unbiased message fits into {bits:g} per entry; raise bits, or pass unbiased=False")
    parts = container.Parts(
        unbiased, key, description, container.deflate(join_bytes(integers)), message, exact_part, codec
    )

    has_spare_bits = codec is container.Codec.FLAT and len(message) < limit / 2
    is_too_wide = outliers.is_too_wide(joined.counts, has_spare_bits)
    decode = functools.cache(lambda: decode_floats(parts, [layouts[index] for index in lossy], joined.huge))
    flipped = find_flipped(given, watched, decode) if signs_matter else []
    readings = {}
    has_step = codec is not container.Codec.SIGNS and vector.size and message != NOTHING
    if has_step and watched and len(lossy) > 1 and not normalise:
        ceilings = [math.inf] * len(lossy)
        for k in watched:
            may_need_grid = signs_matter and unbiased and may_flip(given[k].array)
            ceilings[k] = min(choose_ceiling(bits, 8 * limit / vector.size, unbiased, may_need_grid), most_error)
        noise = Noise(vector, [layouts[index] for index in lossy], parts, details, decode)
        readings = noise.take_readings([leaf.array for leaf in given], centred, ceilings)

    warnings = []
    affordable = EXACT_FRACTION * budget if vector.size else budget
    is_squeezed = len(exact_part) > SPARE_BYTES and (is_starved or len(exact_part) + len(grid_part) > budget)
    if exact and (is_squeezed or len(exact_part) > max(affordable, SPARE_BYTES)):
        warnings.append(describe_budget(exact, len(exact_part), budget, entries, is_starved))
    if is_too_wide and watched:
        warnings.append(describe_range(vector, given))
    data = container.join_parts(parts._replace(message=grid_part + message), choose_format(leaves, layouts, codec))
    by_leaf = {lossy[k]: reading for k, reading in readings.items()}
    return Draft(data, [lossy[k] for k in flipped], by_leaf, is_too_wide, layouts, warnings)


def encode_grids(
    arrays: dict[int, np.ndarray], lossy: Sequence[np.ndarray], rate: float, options: Options, key: int
) -> bytes:
    """The messages of the arrays on grids, by their indices. They share `rate` with the `lossy` ones."""
    ceiling = choose_ceiling(options.bits, rate, unbiased=True, may_need_grid=False)
    on_grids = [grids.Grid(array, ceiling, key, index) for index, array in arrays.items()]
    lossy_rate = min(max(options.bits * RATE_FRACTION / AFFORDABLE_FRACTION, SAFE_RATE), rate)  # for their ceilings
    least = [grid.least_rate for grid in on_grids] + [lossy_rate] * len(lossy)
    rates = grids.divide_rate([*arrays.values(), *lossy], rate, least, options.normalise)
    return b"".join(map(grids.Grid.encode, on_grids, rates))


def choose_format(leaves: Sequence[Leaf], layouts: Sequence[Layout], codec: container.Codec) -> int:
    """The earliest format that can describe a message."""
    if any(leaf.is_extra for leaf in leaves):
        return container.FORMAT
    if any(layout.level % 1 for layout in layouts):
        return container.LIFTED_FORMAT
    if any(layout.offset for layout in layouts):
        return container.OFFSET_FORMAT
    if any(layout.bounds for layout in layouts):
        return container.BOUNDED_FORMAT
    is_extended = codec is container.Codec.SIGNS or any(layout.level or layout.stacking_axes for layout in layouts)
    return container.SCALED_FORMAT if is_extended else container.PLAIN_FORMAT


def join_floats(arrays: Sequence[np.ndarray], vector: np.ndarray | None = None) -> np.ndarray:
    """All entries in one vector, by default a new one."""
    if vector is None:
        vector = np.empty(sum(array.size for array in arrays), choose_precision(array.dtype for array in arrays))
    start = 0
    for array in arrays:
        vector[start : start + array.size].reshape(array.shape)[...] = array
        start += array.size
    return vector


def join_bytes(arrays: Iterable[np.ndarray]) -> bytes:
    return b"".join(array.astype(array.dtype.newbyteorder("<"), copy=False).tobytes() for array in arrays)


def describe_budget(exact: Sequence[Leaf], size: int, budget: int, entries: int, is_starved: bool) -> str:
    largest = max(exact, key=lambda leaf: leaf.array.size)
    if is_starved or size > (1 - LOSSY_FRACTION) * budget:
        effect = "so the result may exceed it"
    else:
        effect = "which leaves little for the others"
    remedy = "name in lossy= those that may be rounded (but a rounded variance can be negative)"
    enough = math.ceil(10 * 8 * size / EXACT_FRACTION / entries + 0.5) / 10
    if enough <= MOST_RATE:
        remedy = f"raise bits to {enough:g}, or {remedy}"
    return (
        f"bits: the arrays that stay exact, such as {largest.name!r}, take {size} bytes of a budget of {budget}, "
        f"{effect}; {remedy}"
    )


def describe_range(vector: np.ndarray, lossy: Sequence[Leaf]) -> str:
    index = int(np.abs(vector).argmax())
    ends = np.cumsum([leaf.array.size for leaf in lossy])
    leaf = lossy[int(np.searchsorted(ends, index, side="right"))]
    peak = max(leaf.array.max(), -leaf.array.min())
    return (
        f"{leaf.label}: has entries up to {peak:.3g}, too many to be stored exactly, and much smaller entries lose their "
        f"precision; pass exact=[{leaf.name or '*'!r}], or normalise=True if the small ones are in other arrays"
    )
