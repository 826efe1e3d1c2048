"""The colour, marker and dash of each of the workbench's methods, whichever others it is compared with."""

from ..figures import LINES, PALETTE, Line

# There are more methods than colours. Those of one field differ in colour, and all differ in their markers.
LOOKS = {
    "GD, 64 bits": LINES["GD"],
    "DQ-GD, 8 bits": Line(PALETTE["iris"], "P", "solid"),
    "DQ-GD, 4 bits": LINES["DQ-GD"],
    "DQ-GD, 1 bit": Line(PALETTE["olive"], "X", "solid"),
    "NQ-GD, 16 bits": LINES["NQ-GD"],
    "AGD, 64 bits": LINES["AGD"],
    "DQ momentum, 4 bits": Line(PALETTE["olive"], "v", "dashdot"),
    "EF21, top tenth": Line(PALETTE["green"], "<", "dashdot"),
    "EF21, signs": Line(PALETTE["green"], "^", "solid"),
    "DIANA, QSGD": Line(PALETTE["purple"], "*", "dashdot"),
    "DIANA, 9 bits": Line(PALETTE["purple"], "p", "solid"),
    "MARINA, a tenth": Line(PALETTE["red"], ">", "dashdot"),
}
