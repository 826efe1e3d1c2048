"""The code that the page *Speed* times beside dqlab: NumPy, PyTorch and plain kernels."""
