"""The boundary to numba's internals: which private names exist, and the code that depends on them."""
