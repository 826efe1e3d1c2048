"""Read arrays from the files that models and gradients are saved in. No reader executes code from a file.

The format is recognised by the first bytes. A reader returns an array, or a dict of arrays by name in which `Skipped`
stands for every other entry, and raises ValueError with the words that follow the file's name in the message.
"""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

from . import numpy_files, pytorch_files, safetensors_files, text_files
from .contents import Contents

BINARY_SUFFIXES = (".npy", ".npz", ".safetensors", ".pt", ".pth")
SUFFIXES = (*BINARY_SUFFIXES, ".txt", ".csv", ".tsv")
LFS_POINTER = b"version https://git-lfs"


def load_file(path: Path) -> Contents:
    """The arrays in a file; ValueError with the cause if it cannot be read."""
    try:
        return choose_reader(path)(path)
    except ValueError as error:
        raise ValueError(f"vectors: {path} {error}") from None


def choose_reader(path: Path) -> Callable[[Path], Contents]:
    with path.open("rb") as file:
        start = file.read(32)
    suffix = path.suffix.lower()
    if start.startswith(LFS_POINTER):
        raise ValueError("is a pointer of Git LFS; fetch the file itself with git lfs pull")
    if pytorch_files.is_checkpoint(path, start):
        return pytorch_files.read_checkpoint
    if start.startswith(numpy_files.MAGIC):
        return numpy_files.read_arrays
    if suffix == ".safetensors" or safetensors_files.has_header(start):
        return safetensors_files.read_tensors
    if suffix in (".npy", ".npz"):
        raise ValueError("is not an .npy or .npz file; write one with numpy.save or numpy.savez")
    if suffix in BINARY_SUFFIXES:
        raise ValueError("is not a file of PyTorch; write one with torch.save")
    return text_files.read_numbers
