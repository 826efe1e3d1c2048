"""What `make assignments` leaves in an instructor's repository: the record of checked solutions, and handed-out files."""

import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from dqlab.grading import solution_check

from . import course

DATA = "clients.csv"


def write_master(root: Path) -> Path:
    """The tiny master, with a data file for students."""
    master = course.write_master(root, {"name: tiny\n": f"name: tiny\nfiles: [{DATA}]\n"})
    master.with_name(DATA).write_bytes("client,rows\nZoë,3\n".encode())
    return master


def write_assignment(folder: Path) -> None:
    with tempfile.TemporaryDirectory() as root:
        write_master(Path(root))
        subprocess.run([sys.executable, "-m", "dqlab.grading.assignments", "tiny", "--root", root], check=True)
        for name in (solution_check.FILE, "book/coursework/tiny.ipynb", f"book/coursework/{DATA}"):
            shutil.copy(Path(root, name), folder)
