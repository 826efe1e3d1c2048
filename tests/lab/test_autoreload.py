"""Edits under IPython's %autoreload reach imported compiled helpers, the store and workers."""

import os
import subprocess
import sys

MODULE = """
import dqlab as dq
ONE = 1

@dq.jit
def compiled():
    return 1

class Model:
    def method(self):
        return 20

def plain():
    return 300
"""
SESSION = """
import os, pathlib
from IPython.core.interactiveshell import InteractiveShell

shell = InteractiveShell.instance()
file = pathlib.Path("mine.py")

def run(cell):
    shell.run_cell(cell).raise_error()

run("%load_ext autoreload\\n%autoreload 2")
run("import dqlab as dq, mine\\nfrom mine import compiled")
run("def trial(stream): return {'y': compiled() + mine.Model().method() + mine.plain()}")
for backend, edits in [
    (None, {}),
    ("loky", {"20": "50", "300": "added()\\ndef added(): return 600 * ONE"}),
    (None, {"return 1": "return 4"}),
    (None, {"return 4": "return 7 * ONE"}),
]:
    for old, new in edits.items():
        later = file.stat().st_mtime + 5
        file.write_text(file.read_text().replace(old, new))
        os.utime(file, (later, later))
    run(f"print(dq.lab.sweep(trial, {{}}, 1, 0, store='store', backend={backend!r}).frame.y[0])")
"""


def test_a_session_with_autoreload(tmp_path):
    (tmp_path / "mine.py").write_text(MODULE)
    environment = os.environ | {"IPYTHONDIR": str(tmp_path / "ipython")}
    done = subprocess.run(
        [sys.executable, "-c", SESSION], cwd=tmp_path, env=environment, capture_output=True, text=True
    )
    assert done.stdout.split() == ["321", "651", "654", "657"], done.stdout + done.stderr
