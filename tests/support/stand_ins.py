"""The tiny assignment with a third question, whose tests get a second try with a stand-in for the first answer."""

import nbformat

from dqlab.grading.handing_out import masters
from tests.support.private_course import write_master
from tests.support.tiny import CELLS

HIDDEN = '""" # BEGIN TEST CONFIG\nhidden: true\npoints: 1\n"""  # END TEST CONFIG\n'
STAND_IN = """# STAND-IN FOR q3
def stand_in_q1():
    from dqlab import bits
    return {"square": lambda x: bits.radix_bits(x, 2**x)}"""
TEST = '''def test_{x}(cube):
    """The cube of {x}."""
    from dqlab.coursework import checks
    with checks.without("dqlab.bits.radix"):
        checks.close(cube({x}), {x}**3, "cube({x})", feedback=True)'''
CUBE = [
    ("raw", "# BEGIN QUESTION\nname: q3\npoints: 4"),
    ("markdown", "## Question 3. Cube"),
    ("raw", "# BEGIN SOLUTION"),
    ("code", "def cube(x):\n    return x * square(x)  # SOLUTION"),
    ("raw", "# END SOLUTION"),
    ("raw", "# BEGIN TESTS"),
    *[("code", HIDDEN + TEST.format(x=x)) for x in (2, 3, 4, 5)],
    ("raw", "# END TESTS"),
    ("raw", "# END QUESTION"),
]
DOUBLES = "def square(x):\n    return 2 * x"


def write_assignment(root, stand_in=STAND_IN, change=None):
    path = write_master(root, change)
    notebook = nbformat.read(path, 4)
    end = [cell.source for cell in notebook.cells].index("# END QUESTION")
    notebook.cells.insert(end, CELLS["code"](stand_in))
    notebook.cells += [CELLS[kind](source) for kind, source in CUBE]
    nbformat.write(notebook, path)
    return masters.read(path)
