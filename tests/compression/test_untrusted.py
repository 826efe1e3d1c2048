"""`dq.decompress` on bytes that were damaged or made up."""

import json
import os
import tracemalloc
import zlib

import numpy as np
import pytest

import dqlab as dq
from dqlab.bits import DecodeError
from dqlab.compression import container, outliers
from tests.support.arrays import draw

ROUNDS = 3000 * int(os.environ.get("LONGER", 1))


def forge(description, integers=b"", message=b"", exact=b""):
    text = container.deflate(json.dumps(description, separators=(",", ":")).encode())
    return container.join_parts(container.Parts(True, 0, text, integers, message, exact))


def measure_refusal(data, **options):
    """The peak of memory, in MB, until the bytes are refused."""
    with pytest.raises(DecodeError):
        dq.decompress(data, **options)  # loads the kernels
    tracemalloc.start()
    try:
        with pytest.raises(DecodeError):
            dq.decompress(data, **options)
        return tracemalloc.get_traced_memory()[1] / 1e6
    finally:
        tracemalloc.stop()


def make_example():
    w = draw((30, 20))
    w[3, 4] = 1e20
    return dq.compress({"w": w, "n": np.arange(5), "b": [draw(40, np.float16), draw(20), w.T, None, "a"]}, bits=4)


def test_every_truncation_and_every_flipped_bit_is_refused():
    data = make_example()
    damaged = [data[:cut] for cut in range(len(data))] + [data + b"\0"]
    damaged += [(int.from_bytes(data) ^ 1 << bit).to_bytes(len(data)) for bit in range(8 * len(data))]
    for one in damaged:
        with pytest.raises(DecodeError):
            dq.decompress(one)


def test_damage_under_a_right_checksum_is_refused_or_gives_arrays():
    rng, data, refused = dq.stream(0, "fuzz"), np.frombuffer(make_example()[:-4], np.uint8), 0
    for _ in range(ROUNDS):
        body = data.copy()
        body[rng.integers(0, body.size, rng.integers(1, 5))] = rng.integers(0, 256)
        try:
            dq.decompress(body.tobytes() + zlib.crc32(body).to_bytes(4, "little"), max_entries=10**6)
        except DecodeError:
            refused += 1
    assert refused > ROUNDS / 2


@pytest.mark.parametrize(
    "text",
    [json.dumps(one) for one in (["f4", 2**40], ["f4", 0, 2**70], ["f4", -1], ["f4", 1.5], ["O", 1], ["i8", 9], [[]])]
    + ['["copy",0]', '["list",["f4",0],["T",-1]]', '["!i8"]', '["!f4",3]', '["text",1]', '["none",1]', "{}", '"f4"']
    + ['["dict",[],["f4"]]', '["dict","a"]', "[" * 10**5, '["list",' * 99 + "[]" + "]" * 99, " " * 10**7, "9" * 9999],
    ids=lambda text: text[:20],
)
def test_made_up_descriptions_are_refused(text):
    with pytest.raises(DecodeError):
        dq.decompress(container.join_parts(container.Parts(True, 0, container.deflate(text.encode()), b"", b"\0\0")))


def test_other_data_and_later_formats_say_so():
    with pytest.raises(DecodeError, match="not written by"):
        dq.decompress(b"\x80\x04 a pickle")
    with pytest.raises(DecodeError, match="format 9"):
        dq.decompress(b"DQZ\x09" + make_example()[4:])
    with pytest.raises(DecodeError, match="max_entries is 100"):
        dq.decompress(make_example(), max_entries=100)
    with pytest.raises(TypeError, match="bytes"):
        dq.decompress("update.bin")
    with pytest.raises(TypeError, match="float32"):
        dq.decompress(draw(100))


@pytest.mark.parametrize("item", [["list"], ["none"], ["f4", 0], ["text", ""], ["dict"]])
@pytest.mark.parametrize("max_entries", [100, 10_000])
def test_max_entries_bounds_items_without_entries(item, max_entries):
    data = forge(["list", *[item] * 100_000])
    with pytest.raises(DecodeError, match=f"max_entries is {max_entries}"):
        dq.decompress(data, max_entries=max_entries)


@pytest.mark.parametrize("max_entries", [100, 40_000])
def test_max_entries_bounds_the_description_before_it_is_parsed(max_entries):
    assert measure_refusal(forge(["list", *[["list"]] * 450_000]), max_entries=max_entries) < 20


def test_max_entries_counts_every_copy_of_a_tied_array():
    data = dq.compress([draw(1000)] * 50)
    assert len(dq.decompress(data, max_entries=50_000)) == 50
    with pytest.raises(DecodeError, match="max_entries"):
        dq.decompress(data, max_entries=49_999)


@pytest.mark.parametrize(
    "tree",
    [
        {"w": draw((10, 10)), "unused": np.zeros((0, 50))},
        {f"model.encoder.layers.{i}.attention.temperature": np.array(i / 7) for i in range(5000)},
    ],
    ids=["empty array", "many scalars"],
)
def test_the_size_of_a_model_is_a_sufficient_limit(tree):
    size = sum(array.size for array in tree.values())
    assert list(dq.decompress(dq.compress(tree, max_entries=size), max_entries=size)) == list(tree)


HUGE = 1 << 26
ZEROS = b"\0\0"  # the message of a vector of zeros


@pytest.mark.parametrize(
    ("description", "parts"),
    [
        (["f8", HUGE], {"message": bytes(range(1, 41))}),
        (["f8", HUGE], {}),
        (["list", ["=f8", HUGE], ["f4", 9]], {"integers": container.deflate(bytes(8)), "message": bytes(range(40))}),
        (["list", ["f8", HUGE], ["i8", 9]], {"message": ZEROS}),
        (["f8", HUGE], {"message": ZEROS, "exact": container.deflate(bytes(16))}),
    ],
    ids=["garbage", "no message", "constant first", "missing integers", "bad outlier"],
)
def test_nothing_large_is_allocated_for_a_damaged_message(description, parts):
    assert measure_refusal(forge(description, **parts)) < 20


def test_a_deflated_part_is_measured_before_it_is_inflated():
    assert measure_refusal(forge(["u1", HUGE + 1], integers=container.deflate(bytes(HUGE)))) < 20


def test_damage_behind_a_valid_header_is_found_before_the_vector_is_allocated():
    sparse = np.zeros(1 << 23)
    sparse[::100_000] = draw(84)
    data = dq.compress(sparse)
    assert np.allclose(dq.decompress(data), sparse, atol=1e-4)
    parts = container.split_parts(memoryview(data))
    damaged = parts._replace(message=bytes(parts.message[:-40]) + b"\xff" * 40)
    assert measure_refusal(container.join_parts(damaged)) < sparse.nbytes / 1e6 / 10


@pytest.mark.parametrize(("indices", "values"), [([9], [1]), ([2, 2], [1, 1]), ([5, 1], [1, 1]), ([1], [np.nan])])
def test_made_up_outliers_are_refused(indices, values):
    exact = outliers.write_outliers(outliers.Outliers(np.array(indices), np.array(values, np.float32)))
    with pytest.raises(DecodeError, match="outliers"):
        dq.decompress(forge(["f4", 9], message=ZEROS, exact=container.deflate(exact)))
