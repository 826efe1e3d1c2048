"""Copy an archive, with bytecode in place of the modules that pages import. This file runs in Pyodide."""

import importlib.util
import marshal
import re
import sys
import zipfile

# What the lessons and dqlab import, beside Pyodide's own start. A module that is missing here only loads more slowly.
IMPORTED = [
    "numpy", "numpy.random", "numpy.typing", "_colorize", "base64", "copy", "csv", "dataclasses", "difflib", "fractions",
    "hashlib", "html", "importlib.abc", "importlib.metadata", "json", "pkgutil", "tempfile", "textwrap", "uuid",
]  # fmt: skip
UNCHECKED = importlib.util.MAGIC_NUMBER + b"\1" + bytes(11)  # PEP 552: a header that refers to no source
UNUSED = re.compile(r"numpy/(.*/)?tests/|numpy/.*\.(pyi|a|h)$")
ROOTS = re.compile(r".*(\.zip|site-packages)/")


def list_imported() -> dict[str, str]:
    """The path of every imported source file, by its name in an archive."""
    for name in IMPORTED:
        importlib.import_module(name)
    paths = [str(getattr(module, "__file__", "")) for module in list(sys.modules.values())]
    return {ROOTS.sub("", path): path for path in paths if path.endswith(".py")}


def repack(source: str, target: str) -> None:
    imported = list_imported()
    with zipfile.ZipFile(source) as old, zipfile.ZipFile(target, "w") as new:
        for name in old.namelist():
            if name in imported:
                code = compile(old.read(name), imported[name], "exec", dont_inherit=True)
                new.writestr(zipfile.ZipInfo(f"{name}c"), UNCHECKED + marshal.dumps(code), zipfile.ZIP_DEFLATED)
            elif not UNUSED.match(name):
                new.writestr(zipfile.ZipInfo(name), old.read(name), zipfile.ZIP_DEFLATED)
