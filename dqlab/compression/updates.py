"""`compress_update` and `apply_update`.

Their bytes are those of `compress` for ``{"update": tree, "replaced": flags, "before": digest}``. The tree has the
structure of the model. There is one flag for each of its arrays: true for new values, and false for a difference. The
digest is text, and covers the arrays of `before`. Updates of dqlab 0.16 and earlier have none.

Format 8 adds ``"extras": {index: array}`` and ``"levels": levels``: the differences of some replaced arrays, by the
positions of their flags, and the level of the scale by which each was divided. See `differences`.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Iterator
from typing import NamedTuple, cast

import numpy as np

from .._support._guesses.calls import explain_errors
from ..bits import DecodeError
from . import container
from .arrays import convert_bytes
from .decoding import decode_parts
from .description import Branch, Key, Layout, Node, read_description
from .differences import add, add_keeping_sign, is_fragile, is_trained, match_scales, needs_exact_extra, subtract
from .exactness import Selection, select_leaves
from .limits import MOST_ENTRIES, Limits
from .normalisation import multiply_by_scales
from .options import check_options
from .repairs import encode_tree
from .structure import Leaf, Path, flatten, format_path
from .templates import bind_template

UNLIMITED = 1 << 62  # entries of the receiver's own model
NO_UPDATE = "data: these bytes were not written by dq.compress_update; read those of dq.compress with dq.decompress"
OTHER_MODEL = "data: this update is for another model than before"
OTHER_WEIGHTS = (
    "before: has other weights than those that this update was made from, or has had it applied already. In a series "
    "of updates, the sender must go on from what the receiver has: before = dq.apply_update(before, data). Pass "
    "stale=True only to add the updates of several senders to one model"
)
KEYS = ["update", "replaced", "before", "extras", "levels"]
DIGEST_DIGITS = 12  # hexadecimal
PIECE = 1 << 16  # entries that are hashed at a time


class Contents(NamedTuple):
    """The description of an update. Integers are indices of its arrays."""

    model: Node
    flags: int
    digest: str | None
    extras: dict[int, int]  # by the index of the new values
    levels: int  # -1 without extras


@explain_errors
def compress_update(
    before: object,
    after: object,
    bits: float = 2,
    seed: int = 0,
    *,
    unbiased: bool = True,
    transform: bool = True,
    normalise: bool = False,
    exact: Selection = (),
    lossy: Selection = (),
    max_entries: int = MOST_ENTRIES,
) -> bytes:
    """Compress the change from one state of a model to another, for `apply_update`.

    Weights are subtracted, and their differences go through `compress`. These arrays arrive exactly as they are in
    `after`, whatever their names:

    - integers and bool, and floats that are all integers;
    - masks, and any other array with at most two distinct values;
    - arrays with an infinity in either state;
    - arrays without a negative entry in either state, such as variances and second moments;
    - arrays that have not changed. Those of floats cost a few bytes.

    The receiver gets rounded weights. To send a series of updates, go on from those:
    ``before = dq.apply_update(before, data)``. The next update then also corrects this one's error.

    Parameters
    ----------
    before, after : array, or a container of them, nested or not
        Two states with the same keys and shapes, such as two ``state_dict``. Training changes a ``state_dict`` in
        place, so `before` must be a deep copy.
    bits, seed, unbiased, transform, normalise, max_entries
        As for `compress`.
    exact : str, list of str, or callable
        Further arrays that arrive exactly, named as for `compress`. A function gets the arrays of `after`.
    lossy : str, list of str, or callable
        Arrays of finite floats whose differences may be rounded, although they would stay exact by default.

    Returns
    -------
    bytes
        As from `compress`, with a slightly longer header. The budget also pays for the differences of trained
        arrays that arrive exactly, since ``stale=True`` needs them.

    Raises
    ------
    ValueError
        If the states differ in keys or shapes, or `after` has floats in place of integers; if they are the same
        arrays in memory; and as for `compress`.

    Examples
    --------
    >>> import numpy as np
    >>> import dqlab as dq
    >>> weight, change = dq.stream(0, "model").standard_normal((2, 100, 100))
    >>> before = {"weight": weight, "least": np.array([np.inf, np.inf]), "steps": 0}
    >>> after = {"weight": weight + change / 100, "least": np.array([-0.3, np.inf]), "steps": 5}
    >>> state = dq.apply_update(before, dq.compress_update(before, after, bits=4))
    >>> state["least"].tolist(), state["steps"], bool(abs(state["weight"] - after["weight"]).max() < 0.005)
    ([-0.3, inf], 5, True)
    """
    options = check_options(bits, seed, unbiased, transform, normalise)
    old_root, old_leaves = flatten(before, Limits(max_entries, "before", ValueError), "before")
    limits = Limits(max_entries, "after", ValueError)
    root, leaves = flatten(after, limits, "after")
    named_exact = select_leaves(leaves, exact, "exact")
    named_lossy = select_leaves(leaves, lossy, "lossy")
    replaced = np.zeros(len(leaves), bool)
    pairs = list(pair_arrays(root, old_root, "after", ValueError))
    refuse_shared_memory([(old_leaves[old_index], leaves[index]) for index, old_index in pairs])
    extras = {}
    for index, old_index in pairs:
        old = old_leaves[old_index].array
        leaf = leaves[index]
        check_pair(old, leaf)
        difference = subtract(old, leaf.array)
        if difference is None:
            replaced[index] = True
        elif difference.any() and (index in named_exact or (index not in named_lossy and is_fragile(old, leaf.array))):
            replaced[index] = True
            if is_trained(leaf):
                extras[index] = difference
        else:
            leaves[index] = leaf._replace(array=difference)
    digest = digest_weights(old_leaves[old_index].array for _, old_index in pairs)
    wrapped = Branch("dict", {"update": root, "replaced": len(leaves), "before": digest})
    stay_exact = set(np.flatnonzero(replaced).tolist())
    leaves.append(Leaf(("replaced",), replaced, from_numbers=False))
    if extras:
        rounded = [index for index in extras if index not in named_exact and not needs_exact_extra(leaves[index])]
        weights = (leaves[index].array for index in np.flatnonzero(~replaced))
        levels = np.zeros(replaced.size, np.int16)
        levels[rounded] = match_scales([extras[index] for index in rounded], weights)
        positions = {index: len(leaves) + k for k, index in enumerate(extras)}
        stay_exact |= {positions[index] for index in extras.keys() - rounded}
        leaves += [leaves[index]._replace(array=array, is_extra=True) for index, array in extras.items()]
        wrapped.children.update(extras=Branch("dict", dict(positions.items())), levels=len(leaves))
        leaves.append(Leaf(("levels",), levels, from_numbers=False))
    # Variances are replaced exactly. A difference without negative entries is no variance.
    return encode_tree(wrapped, leaves, stay_exact, named_lossy, options, limits, signs_matter=False)


@explain_errors
def apply_update[State](before: State, data: bytes | np.ndarray, *, stale: bool = False) -> State:
    """The state that the bytes of `compress_update` describe. `before` is not changed.

    Parameters
    ----------
    before : array or container
        The state that `compress_update` got as `before`. The result has its containers, array types, dtypes and
        devices, as with ``decompress(like=before)``. Its size limits the time and memory that any bytes can take.
    data : bytes, or a vector of uint8
    stale : bool
        True adds the update to a model that has moved on since the sender got it, as an asynchronous server does.
        Other weights and a second application are then accepted, and every trained array moves by its difference. In
        an array without negative entries, an entry that would fall to 0 or below takes the sender's value. Counters,
        masks, Python numbers and arrays with infinities replace those of `before`.

    Raises
    ------
    dqlab.bits.DecodeError
        A ValueError, for bytes that are damaged, that are no update, or that do not match the keys and shapes of
        `before`; and if `before` has other weights than the sender's, as after the update has been applied.

    Examples
    --------
    >>> import dqlab as dq
    >>> before = {"rate": 0.1, "epoch": 1}
    >>> dq.apply_update(before, dq.compress_update(before, {"rate": 0.03, "epoch": 2}))
    {'rate': 0.03, 'epoch': 2}
    """
    if not isinstance(stale, (bool, np.bool_)):
        raise TypeError(f"stale: expected True or False, got {stale!r}")
    like: object = list(before) if isinstance(before, Iterator) else before
    old_root, old_leaves = flatten(like, Limits(UNLIMITED, "before", ValueError), "before")
    entries = 2 * sum(leaf.array.size + 1 for leaf in old_leaves)  # with the flags, the extras and their levels
    parts = container.split_parts(memoryview(convert_bytes(data)))
    limits = Limits(max(entries, 1), "data", lambda _: DecodeError(f"{OTHER_MODEL}, with more entries or arrays"))
    wrapped, layouts = read_description(parts.description, limits)
    root, flags, digest, extras, levels = unwrap(wrapped, layouts)
    try:
        build = bind_template(like, root, layouts, argument="before")
        pairs = list(pair_arrays(root, old_root, "data", DecodeError))
    except DecodeError as error:
        raise DecodeError(f"{error}; the update is for another model") from None
    is_checked = digest is not None and bool(extras or not stale)
    has_moved = is_checked and digest != digest_weights(old_leaves[index].array for _, index in pairs)
    if has_moved and not stale:
        raise DecodeError(OTHER_WEIGHTS)
    arrays = decode_parts(parts, layouts)
    for index, old_index in pairs:
        old = old_leaves[old_index].array
        if not arrays[flags][index]:
            arrays[index] = add(old, arrays[index])
        elif has_moved and index in extras:
            difference = arrays[extras[index]]
            multiply_by_scales([difference], [int(arrays[levels][index])])
            arrays[index] = add_keeping_sign(old, difference, arrays[index])
    return cast(State, build(arrays))


@np.errstate(all="ignore")
def digest_weights(arrays: Iterable[np.ndarray]) -> str:
    """Of the values alone: neither their dtype, nor their order in memory, nor the sign of a zero counts."""
    digest = hashlib.sha256()
    for array in arrays:
        flat = array.ravel()
        for start in range(0, flat.size, PIECE):
            piece = flat[start : start + PIECE] + 0
            narrow = piece.astype("<f4", copy=False)
            is_narrow = piece.dtype == narrow.dtype or np.array_equal(narrow, piece, equal_nan=True)
            digest.update(narrow if is_narrow else piece.astype("<f8", copy=False))
    return digest.hexdigest()[:DIGEST_DIGITS]


def pair_arrays(new: Node, old: Node, name: str, error: type[ValueError], path: Path = ()) -> Iterator[tuple[int, int]]:
    """The indices of corresponding arrays. Dicts may differ in their order."""
    label = format_path(name, path)
    if isinstance(new, int) and isinstance(old, int):
        yield new, old
    elif isinstance(new, Branch) and isinstance(old, Branch) and (new.kind == "dict") == (old.kind == "dict"):
        new_items = index_children(new)
        old_items = index_children(old)
        for key in new_items | old_items:
            if key not in new_items or key not in old_items:
                raise error(f"{label}: expected the keys of before, but only one of them has {key!r}")
            yield from pair_arrays(new_items[key], old_items[key], name, error, (*path, key))
    elif isinstance(new, int | Branch) or isinstance(old, int | Branch):
        raise error(f"{label}: expected {describe_node(old)} as in before, got {describe_node(new)}")


def index_children(branch: Branch) -> dict[Key, Node]:
    """The items of a dict by key, and those of a list or a named tuple by position."""
    return branch.children if branch.kind == "dict" else dict(enumerate(branch.children.values()))


def describe_node(node: Node) -> str:
    if isinstance(node, Branch):
        return f"a {node.kind}"
    return "an array" if isinstance(node, int) else "text or None"


def refuse_shared_memory(pairs: list[tuple[Leaf, Leaf]]) -> None:
    """Refuse a state that was not copied. Numbers beside its arrays, such as an epoch, may differ all the same."""
    arrays = [(old, new) for old, new in pairs if new.array.size and (new.address or new.array.ndim)]
    mutable = [(old, new) for old, new in arrays if old.address or new.address]
    is_shared = bool(mutable) and all(old.address == new.address for old, new in mutable)
    if is_shared and all(np.array_equal(old.array, new.array) for old, new in arrays):
        raise ValueError(
            "before: shares its memory with after, so it has changed with the model, and the update would be empty. "
            "Copy it before training, as in before = copy.deepcopy(model.state_dict())"
        )


def check_pair(old: np.ndarray, leaf: Leaf) -> None:
    if leaf.array.shape != old.shape:
        raise ValueError(f"{leaf.label}: expected the shape {old.shape} as in before, got {leaf.array.shape}")
    if leaf.array.dtype.kind == "f" and old.dtype.kind != "f" and old.ndim:
        raise ValueError(f"{leaf.label}: expected {old.dtype} as in before, got floats; convert one of the two")


def unwrap(wrapped: Node, layouts: list[Layout]) -> Contents:
    if not isinstance(wrapped, Branch) or list(wrapped.children) not in (KEYS, KEYS[:3], KEYS[:2]):
        raise DecodeError(NO_UPDATE)
    model, flags, digest, listed, levels = map(wrapped.children.get, KEYS)
    if not isinstance(flags, int) or not isinstance(digest, str | None):
        raise DecodeError(NO_UPDATE)

    def check_array(node: Node, shape: tuple[int, ...], *dtypes: type) -> int:
        if not isinstance(node, int) or layouts[node].shape != shape or layouts[node].dtype not in dtypes:
            raise DecodeError(NO_UPDATE)
        return node

    check_array(flags, (flags,), bool)
    if len(wrapped.children) < len(KEYS):
        return Contents(model, flags, digest, {}, -1)
    if not isinstance(listed, Branch) or not listed.children.keys() <= set(range(flags)):
        raise DecodeError(NO_UPDATE)
    extras = {
        int(index): check_array(node, layouts[int(index)].shape, np.float32, np.float64)
        for index, node in listed.children.items()
    }
    return Contents(model, flags, digest, extras, check_array(levels, (flags,), np.int16))
