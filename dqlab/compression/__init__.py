"""Arrays to self-describing bytes and back, for people who only want smaller updates.

Files
-----
``container`` has the format, and ``matrices`` the transform codec.

The bytes hold their format number, structure, shapes and checksum. The encoder applies the same limits as `decompress`.

The transform codec rotates a matrix by Householder reflections, scales its rows and columns, and range codes it. Biased
messages use a trellis, and unbiased ones a dither. Step size and codec are chosen with another dither than the one that
is sent, to avoid a bias.
"""

# `structure` lists the arrays of a nested input, `ties` finds repeated ones, and `exactness` those that must not be
# rounded, by their shapes, names and `contents`. The others lose their `offsets` and form one vector, so that one step
# size divides the bits among them. `outliers` takes huge entries out of it, `normalisation` scales its arrays on request,
# and `stacks` splits stacked matrices. `codecs` encodes the rest with `matrices`, `EntropyCoded` or `signs`.
# `noise` tells each array's error, and `repairs` encodes again until all meet their `ceilings`; `kinds` recognises arrays
# of different units. `damage` finds arrays that have lost their sign, and `grids` rounds them within their range.
# `description` and `container` define the bytes, `encoding` fills their parts, `decoding` checks and reads them, and
# `templates` converts decoded arrays to the caller's types. `updates` does all this for a model's `differences`.

from .arrays import compress, decompress
from .updates import apply_update, compress_update

__all__ = ["apply_update", "compress", "compress_update", "decompress"]
__dir__ = __all__.copy  # what tab completion offers
