"""One record per quantizer of the library. The contracts, the golden messages and the cheat sheet all read it.

`record` defines the fields, and `table` has the records. The book's build imports this package without the extra
``test``, so it may import only dqlab and dqlab's requirements.
"""

import re
import sys

from dqlab import quantizers

from .table import TABLE

RECORDS = {record.cls: record for record in TABLE}


def registered(verb):
    """The library's classes with their own kernel for a generic function, except experiments and docstring examples."""
    own = [cls for cls in verb.classes if re.match(r"dqlab\.(?!experiments\.)", cls.__module__)]
    return [cls for cls in own if getattr(sys.modules[cls.__module__], cls.__qualname__, None) is cls]


def find_record(cls):
    """The record of a class, or an error that says where to add it."""
    if cls not in RECORDS:
        raise LookupError(
            f"{cls.__module__}.{cls.__qualname__} has no record. Add Record(dqq.{cls.__qualname__}, ...) to TABLE in "
            'tests/support/records/table.py; see "Add a quantizer" in CONTRIBUTING.md'
        )
    return RECORDS[cls]


def check_records():
    """Raise an error that names the remedy, unless every quantizer of the library has a record and is exported."""
    for cls in registered(quantizers.encode):
        name = cls.__qualname__
        if cls.__name__ != name:  # dqlab appends underscores, since numba finds a class by its name
            raise ValueError(f"dqlab has another class named {name}. Rename the one in {cls.__module__}")
        if name not in quantizers.__all__:
            raise LookupError(f"{name} is not exported. Add it to __all__ in dqlab/quantizers/__init__.py")
        find_record(cls)
