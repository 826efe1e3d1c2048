"""Import this before NumPy, numba and PyTorch. Their threads slow processes that share cores, and hang after a fork."""

import os

os.environ.update(OMP_NUM_THREADS="1", MKL_NUM_THREADS="1", OPENBLAS_NUM_THREADS="1", NUMBA_NUM_THREADS="1")
