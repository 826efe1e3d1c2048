"""A group is a set of students, and all that the same set handed in are versions of one submission."""

import unicodedata
from collections import defaultdict
from collections.abc import Iterable

from . import handed_in, people
from .handed_in import Person, Work
from .platforms import Member, Origin


def add_moodle_members(origins: dict[str, Origin], roster: people.Roster) -> dict[str, Origin]:
    """Give each folder that Moodle named after a group the members whom the class list has for it.

    The number in such a name is the group's, and may equal that of a participant in another group.
    Moodle drops some characters, so a folder may fit several groups, and then gets the members of all.
    """
    is_worksheet = bool(roster.accounts)
    groups: dict[str, list[Member]] = defaultdict(list)
    copies: dict[str, tuple[str, str]] = {}  # before version 4.1, each member had a folder with the group's files
    for student in roster:
        names = {student.groups} if is_worksheet else {student.groups, *student.groups.split(", ")}
        for name in sorted(filter(None, names)):
            groups[_clean_name(name)].append(Member(student.name, (student.id,), name))
            copies[_clean_name(f"{name}-{student.name}")] = (_clean_name(name), student.id)

    def add_members(origin: Origin) -> Origin:
        # A list of participants has groups in individual assignments too, and one may bear a student's name.
        if origin.key[0] != "moodle" or not is_worksheet and roster.find_namesakes(origin.name):
            return origin
        name = _clean_name(origin.name)
        if name in copies and name not in groups:
            name, owner = copies[name]
            origin = origin._replace(ids=(owner,))
        return origin._replace(members=tuple(groups.get(name, ())))

    return {path: add_members(origin) for path, origin in origins.items()}


def name_moodle_folder(origin: Origin | None) -> str:
    """The name and number that a folder has in every export of Moodle; "" for other platforms."""
    return "_".join(origin.key[1:]) if origin and origin.key[0] == "moodle" else ""


def _clean_name(group: str) -> str:
    """A group's name without what Moodle changes in the name of a folder, where "&" may arrive as "amp;"."""
    text = unicodedata.normalize("NFC", group).replace("amp;", "").replace("_", " ")
    return " ".join(text.translate(dict.fromkeys(map(ord, "&<>\"`|':\\/?*"))).split())


def join_versions(persons: Iterable[Person], roster: people.Roster, assignment: str | None) -> list[Person]:
    """One entry for each set of students, however many folders or exports hold its files, in whatever order."""
    others = []
    by_set: dict[frozenset[str], Person] = {}
    for person in persons:
        person = _settle_members(person, roster, assignment)
        origin = person.works[0].origin
        if not origin or not origin.members or check_members(origin):
            others.append(person)
            continue
        members = frozenset(_identify_member(member, roster) for member in origin.members)
        earlier = by_set[members].works if members in by_set else ()
        by_set[members] = person._replace(works=(*earlier, *person.works))
    return [*others, *by_set.values()]


def _identify_member(member: Member, roster: people.Roster) -> str:
    """Unlike `find_id` this never guesses from a name, which could join two groups."""
    return people.certain(roster, member.ids, ()) or (member.name, *member.ids)[-1].casefold()


def _settle_members(person: Person, roster: people.Roster, assignment: str | None) -> Person:
    """Of several groups that fit a folder, choose the one with its exact name, if the notebook agrees.

    The name alone does not decide, since the folder "Team 12" may be that of "Team 1/2".
    """
    origin = person.works[0].origin
    if not origin or not check_members(origin):
        return person
    newest, _ = handed_in.newest(person.works, assignment)
    exact = unicodedata.normalize("NFC", origin.name)
    members = tuple(one for one in origin.members if unicodedata.normalize("NFC", one.group) == exact)
    if not newest or not any(list_aliases(member, roster) & set(newest.ids) for member in members):
        return person
    works = [work._replace(origin=work.origin._replace(members=members)) for work in person.works if work.origin]
    return person._replace(works=tuple(works))


def check_members(origin: Origin | None) -> list[str]:
    """A flag if a folder has the members of several groups."""
    names = sorted({member.group for member in origin.members}) if origin else []
    if not origin or len(names) < 2:
        return []
    remedy = "give them distinct names in Moodle, and download the table and the submissions again"
    return [f"the folder {origin.name!r} fits the groups {' and '.join(map(repr, names))}: {remedy}"]


def choose_submitter(person: Person, work: Work, roster: people.Roster) -> tuple[Person, list[str]]:
    """Reduce a group to the member whose data its notebook uses. `state.submitters` may file it under another.

    Parameters
    ----------
    person : Person
        One student or a group.
    work : Work
        The notebook that counts.
    roster : Roster

    Returns
    -------
    submitter : Person
        The member whom the notebook names, otherwise the first. A single student is returned unchanged.
    partners : list of str
        The ids of the members who need a row of their own. They may include the submitter's.
    """
    members = sorted(work.origin.members, key=lambda member: find_id(member, roster)) if work.origin else []
    if not members:
        return person, []
    named = [member for typed in work.ids for member in members if typed in list_aliases(member, roster)][:1]
    chosen = (named or members)[0]
    # Without a roster the named member's row has the notebook's id, which may differ from the platform's.
    partners = [find_id(member, roster) for member in members if roster or member not in named]
    return person._replace(name=chosen.name, ids=chosen.ids), list(dict.fromkeys(partners))


def find_id(member: Member, roster: people.Roster) -> str:
    """The id of a partner's row in the grades."""
    known = people.certain(roster, member.ids, ()) or people.guessed(roster, member.name)
    return known or (next(iter(member.ids), "") or member.name).casefold() or "unnamed"


def list_aliases(member: Member, roster: people.Roster) -> set[str]:
    """The ids by which a notebook may name the member."""
    ids = {one.casefold() for one in member.ids}
    return {find_id(member, roster), *ids, *(one.partition("@")[0] for one in ids)}
