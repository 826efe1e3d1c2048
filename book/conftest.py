"""Notebooks that pytest runs download nothing. It does not read tests/conftest.py if it is given only notebooks."""

import os

os.environ["DQLAB_OFFLINE"] = "1"
