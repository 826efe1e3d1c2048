"""Keep each group under the member for whom it was first graded, whoever hands in later.

That member's id is the group's key: in the markers' files, in their history and in the browsers' drafts.
"""

import json
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any

from ..._support._files import write_atomically
from ..intake import exports, groups
from ..intake.people import Roster, Student
from ..submissions import Submission

FILE = "submitters.json"
FOLDERS = "moodle-folders.json"
PARTNER_FLAG = "has the marks of the group submission of "
Partners = dict[str, list[str]]  # by the id under which a submission was graded


def refile(out: Path, found: Sequence[Submission], students: Sequence[Student]) -> list[Submission]:
    """The submissions, with each group under the id that it has in the folder of marks `out`."""
    earlier = _read(out)
    roster = Roster.of(students)
    free = earlier.keys() - {one.student for one in found}
    first_ids = _read_folders(out)
    refiled = []
    for one in found:
        first = first_ids.get(one.team_folder, "")
        if first in free and _can_keep(first, one, roster):
            one = one._replace(student=first, group=(one.student,))
        choices = [one, *(other for other in _list_filings(one, roster) if other.student in free)]
        # After a change of groups, several members may have been graded before, each with other partners.
        chosen = max(choices, key=lambda choice: (choice.student in earlier, _count_same_partners(choice, earlier)))
        free.discard(chosen.student)
        refiled.append(chosen)
    return sorted(refiled, key=lambda one: one.student)


def _can_keep(first: str, one: Submission, roster: Roster) -> bool:
    """Whether a folder's first id may be a member's: not a typo that the roster reveals, nor a clash that has ended."""
    has_clash_ended = "#" in first and "#" not in one.student
    return not has_clash_ended and (not roster or roster.has(first.partition("#")[0]))


def _count_same_partners(one: Submission, earlier: Partners) -> int:
    return len(set(one.group).intersection(earlier.get(one.student, ())))


def _list_filings(one: Submission, roster: Roster) -> Iterable[Submission]:
    """The submission under each id that a member of its group may have had."""
    ids = (one.student, *one.group)
    for partner in one.group:
        yield one._replace(student=partner, group=tuple(other for other in ids if other != partner))
    origin = one.origin_of(one.source)
    if origin and one.group and not roster:  # the id was then the notebook's, which may be any of a member's
        for member in origin.members:
            partners = tuple(groups.find_id(other, roster) for other in origin.members if other != member)
            for alias in sorted(groups.list_aliases(member, roster)):
                yield one._replace(student=alias, group=partners)


def store(out: Path, found: Sequence[Submission]) -> None:
    """Record this run's submitters. Those who are absent, as when only some submissions are graded, stay."""
    partners = {partner for one in found for partner in one.group} - {one.student for one in found}
    earlier = {student: group for student, group in _read(out).items() if student not in partners}
    record = earlier | {one.student: list(one.group) for one in found if not one.overlaps}
    present = {one.student for one in found if one.is_there}
    folders = {folder: student for folder, student in _read_folders(out).items() if student not in present}
    folders |= {one.team_folder: one.student for one in found if one.team_folder}
    write_atomically(out / FILE, (json.dumps(record, sort_keys=True) + "\n").encode())
    if folders or (out / FOLDERS).exists():
        write_atomically(out / FOLDERS, (json.dumps(folders, sort_keys=True) + "\n").encode())


def _read_folders(out: Path) -> dict[str, str]:
    """The id under which each Moodle folder was graded."""
    try:
        return dict(json.loads((out / FOLDERS).read_bytes()))
    except (OSError, ValueError, TypeError):  # releases up to 0.17 have it only in their last grades
        filed = read_last_run(out)
        graded = [one for one in _read_last_grades(out) if one["student"] in filed and not one["reason"]]
        folders = {groups.name_moodle_folder(exports.origin(one["source"])): one["student"] for one in graded}
        return {folder: student for folder, student in folders.items() if folder}


def _read(out: Path) -> Partners:
    try:
        return dict(json.loads((out / FILE).read_bytes()))
    except (OSError, ValueError, TypeError):
        return read_last_run(out)  # releases up to 0.15 kept no other record


def _read_last_grades(out: Path) -> list[dict[str, Any]]:
    try:
        return list(json.loads((out / "grades.json").read_bytes())["students"])
    except (OSError, ValueError, KeyError):
        return []


def read_last_run(out: Path) -> Partners:
    """The submissions of the last run, from the flags in its grades."""
    record: Partners = {}
    for one in _read_last_grades(out):
        named = [flag.partition(PARTNER_FLAG)[2] for flag in one["flags"] if PARTNER_FLAG in flag]
        if named:
            record.setdefault(named[0], []).append(one["student"])
        elif one["source"]:
            record.setdefault(one["student"], [])
    return record
