"""The assignments' calls of the library that no chapter makes, for the wheel of kernels.

The public copy has no masters to run, and a student's notebook stops at its first missing answer.
"""

import numpy as np

import dqlab as dq

# Differential quantization sends real messages. Powers of two are packed by other kernels than the rest.
for levels in (2, 3, 4, 16, 256, 1024):
    quantizer = dq.quantizers.UniformScalar(levels, 16)
    message = dq.quantizers.send(quantizer, np.full(16, 0.1), 1.0, dq.stream(0, "kernels"), outside="clip")
    dq.quantizers.receive(quantizer, message, 1.0)
