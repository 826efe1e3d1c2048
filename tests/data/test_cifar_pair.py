"""The three files of "cifar10_pair": the official archive, its two classes as arrays, and an excerpt."""

import hashlib
import io
import pickle
import tarfile

import numpy as np
import pytest

from benchmarks.real_models import photographs
from dqlab import data
from dqlab.data import files, registry
from dqlab.experiments import papers, reisizadeh, xu

IMAGES = np.random.default_rng(0).integers(256, size=(300, 32, 32, 3), dtype=np.uint8)
LABELS = np.random.default_rng(1).permutation(300) % 3
PAIR = np.flatnonzero(LABELS < 2)
FIRST_OF_EACH = np.argsort(LABELS, kind="stable").reshape(3, 100)[:2, :50].ravel()  # as in the real excerpt
EXCERPT, ARRAYS, ARCHIVE = (file.name for file in registry.entries()["cifar10_pair"].files)


def pack_arrays(rows):
    buffer = io.BytesIO()
    np.savez(buffer, x_train=IMAGES[rows], y_train=LABELS[rows])
    return buffer.getvalue()


def pack_archive():
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for number, rows in enumerate(np.split(np.arange(300), 5), 1):
            planes = IMAGES[rows].transpose(0, 3, 1, 2).reshape(len(rows), -1)
            batch = pickle.dumps({b"data": planes, b"labels": LABELS[rows].tolist()})
            member = tarfile.TarInfo(f"cifar-10-batches-py/data_batch_{number}")
            member.size = len(batch)
            archive.addfile(member, io.BytesIO(batch))
    return buffer.getvalue()


@pytest.fixture
def put(monkeypatch, tmp_path):
    """Writes a small version of a file. Of the registry, only the checksums change."""
    contents = {EXCERPT: pack_arrays(FIRST_OF_EACH), ARRAYS: pack_arrays(PAIR), ARCHIVE: pack_archive()}
    entry = registry.entries()["cifar10_pair"]
    ours = [file._replace(checksum=f"md5:{hashlib.md5(contents[file.name]).hexdigest()}") for file in entry.files]
    monkeypatch.setitem(registry.entries(), "cifar10_pair", entry._replace(files=tuple(ours)))
    (tmp_path / "cache").mkdir()
    monkeypatch.setattr(files, "cache", lambda: tmp_path / "cache")
    monkeypatch.setenv("DQLAB_DATA", str(tmp_path))
    monkeypatch.setenv("DQLAB_OFFLINE", "1")
    return lambda name, folder=".": (tmp_path / folder / name).write_bytes(contents[name])


@pytest.mark.parametrize("folder", [".", "cache"])
@pytest.mark.parametrize("whole", [ARRAYS, ARCHIVE])
def test_both_whole_files_give_the_same_rows_and_precede_the_excerpt(put, whole, folder):
    put(EXCERPT)
    assert len(data.load("cifar10_pair").y) == 100
    put(whole, folder)
    found = data.load("cifar10_pair")
    np.testing.assert_array_equal(found.X, IMAGES[PAIR].reshape(200, -1))
    np.testing.assert_array_equal(found.y, 2 * LABELS[PAIR] - 1)


@pytest.mark.filterwarnings("error")
@pytest.mark.parametrize("whole", [ARRAYS, ARCHIVE])
def test_the_benchmark_gets_the_same_photographs_from_every_file(put, whole, monkeypatch):
    monkeypatch.setattr(photographs, "PER_CLASS", 50)
    put(whole)
    with pytest.warns(UserWarning, match="JPEG copies"):
        from_whole = photographs.load_photographs()
    put(EXCERPT)
    np.testing.assert_equal(photographs.load_photographs(), from_whole)


@pytest.mark.filterwarnings("error")
def test_only_an_experiment_that_needs_more_rows_warns(put):
    put(EXCERPT)
    left = reisizadeh.PANELS["left"]
    with pytest.warns(UserWarning, match="needs 10,000 rows .* the 100 .* is an excerpt"):
        assert reisizadeh.perceptron(left, "cifar10_pair").samples == 2
    with pytest.warns(UserWarning, match="needs 10,000 rows"):
        xu.image_split("cifar10_pair", np.random.default_rng(0), workers=2)
    assert reisizadeh.perceptron(left, "cifar10_pair", nodes=5, samples=20).samples == 20
    assert xu.image_split("cifar10_pair", np.random.default_rng(0), workers=2, rows=100).problem.samples == 40


def test_the_reproduction_refuses_the_excerpt(put, tmp_path):
    put(EXCERPT)
    with pytest.raises(data.DataUnavailable, match=f"{EXCERPT} has only a part .*{ARCHIVE}"):
        papers.reproduce("reisizadeh-5", tmp_path / "out")
    assert not (tmp_path / "out").exists()


@pytest.mark.exhaustive
def test_a_store_notices_that_the_whole_file_has_arrived(put, tmp_path):
    def measure(store):
        return xu.gradient_histograms("cifar10_pair", [0], rows=50, store=store, progress=False).frame

    put(EXCERPT)
    before = measure(tmp_path / "store")
    put(ARRAYS)
    after = measure(tmp_path / "store")
    assert after.equals(measure(None))
    assert not after.equals(before)
