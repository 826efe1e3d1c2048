"""Preparation of an ordinary table for logistic regression.

This package only decides. Its decisions are keys of an experiment file's [problem], and `load_rows` carries them out,
so the page and an exported file use the same rows. Every row that has a target is kept, and whatever is guessed or
left out gets a note. `reading` opens the table, `target`, `features` and `suspects` decide, and `planning`
takes these steps in order. `memory` has the choices of one table, `visits` all tables, and `carrying` the rules for a
corrected file. `copying` exports what was used, and `anonymous` keeps the other columns' names out.
"""

from .choice import Table, TableChoice, UnusableTable
from .planning import prepare_table
from .reading import SHIPPED, list_columns, list_sheets, show_rows

__all__ = [
    "SHIPPED",
    "Table",
    "TableChoice",
    "UnusableTable",
    "list_columns",
    "list_sheets",
    "prepare_table",
    "show_rows",
]
