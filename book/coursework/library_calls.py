"""The assignments' calls of the library that no chapter makes, for the wheel of kernels.

The public copy has no masters to run, and a student's notebook stops at its first missing answer.
"""

import dqlab as dq
import numpy as np
from my_quantizer import MyQuantizer

DIM = 100
vector = np.full(DIM, 0.01)
rng = dq.stream(0, "kernels")

# Powers of two, and alphabets above 256, are packed by kernels of their own.
scalar = [dq.quantizers.UniformScalar(levels, DIM) for levels in (3, 16, 1024)]
random = [dq.quantizers.CoordinateUniform(2.0, levels, DIM) for levels in (4, 5)]
for quantizer in [*scalar, *random, dq.quantizers.RATQ(1.0, DIM)]:
    message = dq.quantizers.send(quantizer, vector, 1.0, rng, outside="clip")
    dq.quantizers.receive(quantizer, message, 1.0)

# The challenge's first entry.
entry = MyQuantizer(DIM, 1.0)
entry.decode(entry.encode(vector, rng))
