"""Compiled code follows edits of a user's code, and of the values that it reads.

numba treats globals as constants, and never compiles a signature twice. So the outermost call from Python reads what
the compiler would read now (`survey`), compares that with what it did read (`check`), and discards the machine code
that depends on a difference (`dispatchers`). numba then compiles it again, or finds it in the disk cache. `registry`
knows which kernels are users', and applies a decorator again after the methods of its class were replaced.

A *unit* is what machine code can depend on: a compiled function, a NamedTuple class or a user's generic function. Its
*reading* has a comparable token for each of the compiler's inputs. The invariant: if a reading is stored for a unit,
all machine code that depends on the unit was compiled from that reading. Taking readings is slow, so a call first
repeats the reads of the last survey (`variables`), and is done if they give the same objects.
"""
