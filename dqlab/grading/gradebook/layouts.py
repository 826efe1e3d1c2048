"""The columns that identify students in each platform's export, spelled as its import expects them."""

from collections.abc import Iterable
from typing import NamedTuple

from ...tables.named import normal

OWN_COLUMNS = ("student_id", "file")
"""Columns of a plain roster, which an instructor may add to an export."""


class Layout(NamedTuple):
    """One kind of exported table."""

    platform: str
    signatures: tuple[tuple[str, ...], ...]
    """A header is of this kind if it has all columns of one signature."""
    ids: tuple[str, ...]
    """Student numbers, logins and addresses. The first that a student has becomes their id in the reports."""
    account: str
    """The column whose value the platform puts into the names of files, if there is one."""
    others: tuple[str, ...]
    """Further columns that hold no marks."""
    destination: str
    """What to do with the filled table."""
    leading: tuple[str, ...] = ()
    """Columns that the import expects first, in this order."""

    @property
    def columns(self) -> tuple[str, ...]:
        """All known columns that hold no marks."""
        return tuple(filter(None, (*self.leading, *self.ids, self.account, *self.others)))


CANVAS = Layout(
    "canvas",
    (("Student", "ID", "Section"), ("LastName", "FirstName", "ID", "Section")),
    ("SIS User ID", "SIS Login ID", "Integration ID"),
    "ID",
    (),
    "In Canvas: Grades > Import.",
    (
        *("Student", "LastName", "FirstName", "ID", "SIS User ID", "SIS Login ID"),
        *("Integration ID", "Root Account", "Section"),
    ),
)
WORKSHEET = Layout(
    "moodle",
    (("Identifier", "Grade"),),
    ("ID number", "Username", "Email address"),
    "Identifier",
    ("Full name", "Status", "Maximum Grade", "Grade can be changed", "Last modified (grade)", "Feedback comments"),
    "In the Moodle assignment: Upload grading worksheet.",
)
BRIGHTSPACE = Layout(
    "brightspace",
    (("OrgDefinedId",), ("Username", "End-of-Line Indicator")),
    ("OrgDefinedId", "Username", "Email"),
    "",
    ("Last Name", "First Name", "Role", "End-of-Line Indicator"),
    "In Brightspace: Grades > Enter Grades > Import.",
    ("OrgDefinedId", "Username"),
)
GRADESCOPE = Layout(
    "gradescope",
    (("SID", "Email"),),
    ("SID", "Email"),
    "",
    ("Name", "First Name", "Last Name", "Role", "Sections", "Max Points", "Status"),
    "It is for your records: dqlab knows of no import of marks into Gradescope.",
)
MOODLE = Layout(
    "moodle",
    (
        ("First name", "Last name", "Email address"),
        ("First name", "Surname", "Email address"),
        ("First name", "ID number"),
    ),
    ("ID number", "Username", "Email address"),
    "",
    ("First name", "Last name", "Surname", "Institution", "Department", "Groups", "Last downloaded from this course"),
    "In Moodle: Grades > Import > CSV file; map the students by email address or ID number, and only this column.",
)
BLACKBOARD = Layout(
    "blackboard",
    (("Last Name", "First Name", "Username"), ("Username", "Last Access"), ("Username", "Availability")),
    ("Student ID", "Username", "Email"),
    "Username",
    ("Last Name", "First Name", "Last Access", "Availability", "Child Course ID"),
    "In Blackboard: Work Offline > Upload (Original), or Upload Gradebook (Ultra).",
)
LAYOUTS = (CANVAS, WORKSHEET, BRIGHTSPACE, GRADESCOPE, MOODLE, BLACKBOARD)  # the least specific signature is last


def recognize(header: Iterable[str]) -> Layout | None:
    """The kind of table that a header belongs to, whatever its letter case.

    >>> recognize(["student", "id", "section", "Quiz (7)"]).platform, recognize(["student_id", "name"])
    ('canvas', None)
    """
    present = set(map(normal, header))
    return next((one for one in LAYOUTS if any(present >= set(map(normal, s)) for s in one.signatures)), None)
