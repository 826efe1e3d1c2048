"""The naming pattern of each learning platform. One name can match several; ``exports`` chooses among the matches.

Canvas       ``lovelaceada_LATE_1201_88001_warm-up.ipynb``: last and first name, then the numbers of student and file
Moodle       ``Ada Lovelace_1201_assignsubmission_file_/warm-up.ipynb``, or all in one name
Brightspace  ``1201-88001 - Ada Lovelace - Sep 24, 2026 926 PM/warm-up.ipynb``, or all in one name;
             also ``1201-88001 - N0071 - Ada Lovelace- 24 September, 2026 926 PM``
Blackboard   ``Warm-up_ada_attempt_2026-09-24-21-26-00_warm-up.ipynb``, with "attempt" in the instructor's language
nbgrader     ``ada+warm-up+2026-09-24 21:26:00 UTC/warm-up.ipynb``, in its exchange folder
"""

import re
from collections.abc import Callable, Collection
from typing import NamedTuple

from . import dates
from .files import File
from .prefixes import count_common_prefix

# Canvas keeps a name's digits and combining marks. Python's \w excludes the marks, so all that is not ASCII is allowed.
_CANVAS_NAME = r"(?!_)[\w\x80-\U0010ffff]+?"
_GROUP_NUMBER = re.compile(r"\d{1,3}")
CANVAS = re.compile(
    rf"(?:(?P<name>{_CANVAS_NAME})(?:_LATE)?_(?P<number>\d+)|(?:LATE_)?anon_(?P<nobody>[^\W_]+))"
    r"_(?:(?P<order>\d{3,})_(?P<file>.+)|(?:text|link)\.html)"
)
MOODLE = re.compile(
    r"(?P<name>.+?)(?:_(?P<number>\d+))?_assign(?:submission|feedback)_[a-z]+(?:_(?P<file>.*))?", re.DOTALL
)
BLACKBOARD = re.compile(
    r"(?P<head>[^_]*_.+?)_(?P<word>[^_\d]+)_(?P<time>\d{4}(?:-\d\d){5})(?:_(?P<file>.+)|\.txt)", re.DOTALL
)
_BRIGHTSPACE_ID = re.compile(r"\S*\d\S*")
_BRIGHTSPACE_TIGHT_DASH = re.compile(r"^(\d+-\d+ - (?:\S*\d\S* - )?\D*?[^\s\d])- (?=\d|[^-]*\d{4})")
EMPTY_FIELDS = (b"There is no student submission text data for this", b"There are no student comments for this")
INBOUND = re.compile(r"(?P<id>.+)\+.+\+(?P<time>\d{4}-\d\d-\d\d[ _]\d\d.\d\d.\d\d.*)", re.DOTALL)


class Member(NamedTuple):
    """One of the submitters of a group's work."""

    name: str
    ids: tuple[str, ...]
    group: str = ""
    """Its name in Moodle."""


class Origin(NamedTuple):
    """Who handed a file in, and when, according to the platform."""

    key: tuple[str, ...]
    """The platform's name, then whatever is the same for all files of a person."""
    name: str
    ids: tuple[str, ...] = ()
    """Logins, numbers and addresses: reliable, unlike ``name``."""
    order: float = 0.0
    """Higher for a later file; 0 if unknown."""
    file: str = ""
    """The name that the student gave the file."""
    stamp: str = ""
    """The time of the attempt, as the platform wrote it."""
    times: tuple[float, ...] = ()
    """Each possible reading of ``stamp`` as a POSIX time: none if it is unreadable, two for ``03-10-2026``."""
    late: bool = False
    members: tuple[Member, ...] = ()
    """All submitters, if it is a group's work."""
    weak: bool = False
    """Whether ordinary file names match the pattern, too."""
    is_reactivated: bool = False
    """Whether Gradescope lists a later attempt than this one, which the student has made the active one again."""

    def at(self, stamp: str, *readings: float | None) -> "Origin":
        """This origin with the time of its attempt."""
        times = tuple(time for time in readings if time is not None)
        return self._replace(stamp=stamp, times=times, order=times[0] if times else 0.0)


def match_names(names: Collection[str], on_roster: Callable[[str], bool]) -> dict[str, list[Origin]]:
    """Find every platform whose pattern a name matches.

    Parameters
    ----------
    names : collection of str
        Names of files and folders. Together they show where a title ends, and whether dates begin with the day.
    on_roster : callable
        Whether a login is on the roster.

    Returns
    -------
    dict
        By name, without those that match nothing.

    Examples
    --------
    >>> from dqlab.grading.intake import platforms
    >>> name = "hw_1_20260001_attempt_2026-09-24-21-26-00_x.ipynb"
    >>> [origin.key for origin in platforms.match_names([name], {"20260001"}.__contains__)[name]]
    [('blackboard', '20260001'), ('canvas', '1')]
    """
    names = [name for name in names if len(name) <= 1000]  # no platform writes more, and some patterns would be slow
    brightspace, blackboard = _match_brightspace(names), _match_blackboard(names, on_roster)
    found = {}
    for name in names:
        every = (_moodle(name), brightspace.get(name), blackboard.get(name), _inbound(name), _canvas(name))
        if matches := [origin for origin in every if origin]:
            found[name] = matches
    return found


def is_empty_receipt(file: File) -> bool:
    """Whether a file is the receipt that Blackboard adds to every attempt, without any text by the student.

    Only English receipts are recognised; others count as files that may hold an answer.

    >>> is_empty_receipt(File("Warm-up_ada_attempt_2026-09-24-21-26-00.txt", lambda size: b"Comments: see page 2"))
    False
    """
    found = BLACKBOARD.fullmatch(file.name[:1000])
    if not found or found["file"] or file.reason:
        return False
    try:
        text = file.read(10_000)
    except (ValueError, OSError):  # a damaged receipt must not stop the grading
        return False
    return all(sentence in text for sentence in EMPTY_FIELDS)


def _canvas(name: str) -> Origin | None:
    found = CANVAS.fullmatch(name)
    if not found or found["name"] and not _is_canvas_name(found["name"]):
        return None
    key = found["number"] or f"anon_{found['nobody']}"
    late = name.startswith(f"{found['name']}_LATE_" if found["name"] else "LATE_")
    order = float(found["order"] or 0)
    return Origin(("canvas", key), found["name"] or key, (), order, found["file"] or "", late=late, weak=True)


def _is_canvas_name(name: str) -> bool:
    """Canvas writes names in lower case. A long number in that position is more likely a student's id or a date."""
    has_letter = any(character.isalpha() for character in name)
    return name == name.lower() and (has_letter or bool(_GROUP_NUMBER.fullmatch(name)))


def _moodle(name: str) -> Origin | None:
    found = MOODLE.fullmatch(name)
    if not found:
        return None
    key = ("moodle", found["name"], found["number"] or "")
    return Origin(key, found["name"], file=found["file"] or "", weak=not found["number"])


def _inbound(name: str) -> Origin | None:
    found = INBOUND.fullmatch(name)
    if not found:
        return None
    return Origin(("nbgrader", found["id"]), "", (found["id"],)).at(found["time"][:19], dates.parse_iso(found["time"]))


def _match_brightspace(names: list[str]) -> dict[str, Origin]:
    """One date such as 24-09-2026 settles the order of day and month for the whole export."""
    found = {name: origin for name in names if (origin := _brightspace(name))}
    stamps = {origin.stamp for origin in found.values()}
    readings = [{stamp: dates.parse_local(stamp, day_first) for stamp in stamps} for day_first in (True, False)]
    readable = [stamp for stamp in stamps if any(reading[stamp] for reading in readings)]
    readings = [reading for reading in readings if all(reading[stamp] for stamp in readable)] or readings
    return {name: one.at(one.stamp, *(reading[one.stamp] for reading in readings)) for name, one in found.items()}


def _brightspace(name: str) -> Origin | None:
    parts = _BRIGHTSPACE_TIGHT_DASH.sub(r"\1 - ", name).split(" - ")
    if len(parts) < 3 or not re.fullmatch(r"\d+-\d+", parts[0]):
        return None
    has_id = len(parts) > 3 and _BRIGHTSPACE_ID.fullmatch(parts[1]) and not re.search(r"\d{4}", parts[2])
    ids = (parts.pop(1),) if has_id else ()
    dated = [index for index in range(2, len(parts)) if re.search(r"\d{4}", parts[index])]
    index = dated[0] if dated else 2  # a person's name may contain the separator
    if parts[index].lower().endswith(".zip"):
        return None
    person, file = " - ".join(parts[1:index]), " - ".join(parts[index + 1 :])
    key = ("brightspace", parts[0].partition("-")[0], person)
    return Origin(key, person, ids, file=file, stamp=parts[index], weak=not dated)


def _match_blackboard(names: list[str], on_roster: Callable[[str], bool]) -> dict[str, Origin]:
    matches = {name: found for name in names if (found := BLACKBOARD.fullmatch(name))}
    logins = _find_logins({found["head"] for found in matches.values()}, on_roster)
    origins = {}
    for name, found in matches.items():
        head, word, login = found["head"], found["word"], logins[found["head"]]
        weak = word != "attempt" and not on_roster(login)
        # A login that was inferred must not join two people, so the key is then everything before the time.
        exact = on_roster(login) or not weak and head.count("_") == 1
        key = ("blackboard", login) if exact else ("blackboard", head, word)
        origin = Origin(key, login, (login,), file=found["file"] or "", weak=weak)
        origins[name] = origin.at(found["time"], dates.parse_local(found["time"], True))
    return origins


def _find_logins(heads: set[str], on_roster: Callable[[str], bool]) -> dict[str, str]:
    """Split each ``title_login``, where both parts may contain underscores.

    The title is the common prefix that leaves most logins on the roster and, among those, the longest.
    """
    by_first_word: dict[str, list[str]] = {}
    for head in heads:
        by_first_word.setdefault(head.partition("_")[0], []).append(head)
    logins: dict[str, str] = {}
    for group in by_first_word.values():
        prefix = group[0][: count_common_prefix(*group)]
        cuts = [found.end() for found in re.finditer("_", prefix)]
        _, cut = max((sum(on_roster(head[cut:]) for head in group), cut) for cut in cuts)
        logins |= {head: head[cut:] for head in group}
    return logins
