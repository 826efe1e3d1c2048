"""Importing this module stops a benchmark that would time portable kernels instead of this processor's own."""

from dqlab._jit import portable

if portable.find_folder():
    raise SystemExit(
        f"Benchmarks must not use the portable kernels in {portable.find_folder()}: "
        f"set {portable.VARIABLE} to an empty string."
    )
