"""Zipped tables and .npz files, as users bring them."""

import zipfile

import numpy as np
import pytest

from dqlab import data
from dqlab.tables.files import content

TABLE = "a,b,y\n1,2,3\n4,5,6\n7,8,10\n"
X = np.arange(12.0).reshape(4, 3)


def write_zip(path, members):
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, text in members.items():
            archive.writestr(name, text)
    return path


def test_a_table_zipped_on_macos_reads_like_the_table(tmp_path):
    members = {"study/": "", "study/table.csv": TABLE, "__MACOSX/study/._table.csv": "\0\5\26\7"}
    found = data.read(write_zip(tmp_path / "study.zip", members), target="y")
    assert found.X.tolist() == [[1, 2], [4, 5], [7, 8]]
    assert found.y.tolist() == [3, 6, 10]


def test_an_archive_of_several_files_is_refused(tmp_path):
    path = write_zip(tmp_path / "study.zip", {"train.csv": TABLE, "test.csv": TABLE})
    with pytest.raises(ValueError, match=r"study\.zip: .*one file, got 2"):
        data.read(path, target="y")


def test_the_size_limit_applies_to_the_unpacked_file(tmp_path):
    path = write_zip(tmp_path / "zeros.zip", {"zeros.csv": "0\n" * 1_000_000})
    assert path.stat().st_size < 1_000_000
    with pytest.raises(ValueError, match="at most 1 MB unpacked"):
        content(path, largest=1_000_000)


def test_columns_of_an_array_are_dropped_by_index(tmp_path):
    np.savez(tmp_path / "set.npz", X=X, y=np.arange(4))
    assert np.array_equal(data.read(tmp_path / "set.npz", drop=[1]).X, X[:, [0, 2]])


@pytest.mark.parametrize(
    ("arrays", "cause"),
    [
        ({"X": X.reshape(2, 2, 3), "y": np.arange(2)}, r"got shape \(2, 2, 3\)"),
        ({"X": X * 1j, "y": np.arange(4)}, "real numbers, got complex128"),
        ({"X": X, "y": np.arange(3)}, "each of 4 rows"),
        ({"X": X, "y": np.arange(4) * 1j}, "targets .* got complex128"),
    ],
    ids=["three axes", "complex features", "too few targets", "complex targets"],
)
def test_arrays_that_are_no_data_set_are_refused(tmp_path, arrays, cause):
    np.savez(tmp_path / "set.npz", **arrays)
    with pytest.raises(ValueError, match=cause):
        data.read(tmp_path / "set.npz")
