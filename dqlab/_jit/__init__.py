"""Everything that knows about numba's internals: compiling, generic functions, the cache of kernels, vector loops."""
