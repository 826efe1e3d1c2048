"""Run a benchmark on one thread, or make the page's tables and figure from the stored measurements."""

import argparse
import importlib

import numba
from threadpoolctl import threadpool_limits

from .tables import forget_codecs


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("job", choices=["error_per_bit", "bytes_to_loss", "page"])
    parser.add_argument("codecs", nargs="*", help="names as in the tables; all by default")
    parser.add_argument("--again", action="store_true", help="discard the stored measurements of these codecs first")
    arguments = parser.parse_args()
    job = importlib.import_module(f".{arguments.job}", __package__)
    if arguments.job == "page":
        job.write_page()
        return
    importlib.import_module("benchmarks.shared.native")
    codecs = arguments.codecs or list(job.CODECS)
    if not set(codecs) <= set(job.CODECS):
        parser.error(f"codecs: expected some of {list(job.CODECS)}, got {codecs}")
    if arguments.again:
        forget_codecs(job.TABLE, arguments.codecs or [*codecs, "Uncompressed"])
    numba.set_num_threads(1)
    with threadpool_limits(1):
        job.run(codecs)


if __name__ == "__main__":
    main()
