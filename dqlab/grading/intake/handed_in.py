"""Group files by person, whatever folders they lie in, and find the newest of each."""

import re
from collections.abc import Callable, Iterable, Sequence
from typing import NamedTuple

from . import people
from .exports import Origin
from .files import LARGEST, File
from .prefixes import count_common_prefix

AGAIN = {"copy", "corrected", "final", "fixed", "last", "late", "neu", "new", "newest", "resubmission", "resubmitted"}
AGAIN |= {"revised", "update", "updated", "version"}
ONE_EXPORT = "keep only the export that you downloaded last"


class Work(NamedTuple):
    """A file, and what is known of it. ``wanted`` says whether it can be a submission, ``reason`` why it still is not one."""

    file: File
    origin: Origin | None = None
    wanted: bool = False
    ids: tuple[str, ...] = ()
    assignments: tuple[str, ...] = ()
    reason: str = ""
    terms: tuple[str, ...] = ()


class Person(NamedTuple):
    """Everything that one person handed in. ``name`` is what a platform or a folder calls them, ``place`` where the files lie."""

    name: str
    ids: tuple[str, ...]
    place: str
    works: tuple[Work, ...]
    split_from: tuple[str, ...] = ()
    """The ids named by all notebooks that were handed in together with these, if they had to be separated."""


def by_person(
    works: Iterable[Work], known: Callable[[str], bool], on_roster: Callable[[str], bool] = lambda login: False
) -> tuple[list[Person], list[Work]]:
    """Files sorted by who handed them in.

    Parameters
    ----------
    works : iterable of Work
    known : callable
        Whether a name is that of a student.
    on_roster : callable, optional
        Whether an id is on the roster. Notebooks that name different such ids never belong to one person,
        but they may to one group.

    Returns
    -------
    people : list of Person
    unclaimed : list of Work
        Files among those of others that are not submissions: photographs, data, notes.

    Examples
    --------
    >>> from dqlab.grading.intake import files, handed_in
    >>> works = [handed_in.Work(files.File(f"top/{name}/x.ipynb", files.nothing), None, True, (name,)) for name in ("ada", "bob")]
    >>> [person.name for person in handed_in.by_person(works, known=lambda name: False)[0]]
    ['ada', 'bob']
    """
    exported: dict[tuple[str, ...], list[Work]] = {}
    others = []
    for work in works:
        if work.origin:
            exported.setdefault(work.origin.key, []).append(work)
        else:
            others.append((work.file.path, work))
    plain, unclaimed = _plain(others, known)
    found = [*map(_exported, exported.values()), *plain]
    return [part for person in found for part in _split_by_id(person, on_roster)], unclaimed


def _exported(group: list[Work]) -> Person:
    origin = next(work.origin for work in group if work.origin)
    return Person(origin.name, origin.ids, _place(group), tuple(group))


def _split_by_id(person: Person, on_roster: Callable[[str], bool]) -> list[Person]:
    """One person per id, if the notebooks name several ids of the roster, or only a weak pattern has joined them."""
    if any(work.origin and work.origin.members for work in person.works):  # any member may write a group's notebook
        return [person]
    ids = sorted({one for work in person.works for one in work.ids[:1]} - {"reference"})
    weak = all(work.origin and work.origin.weak for work in person.works)
    if len(ids) < 2 or sum(map(on_roster, ids)) < 2 and not weak:
        return [person]
    parts: dict[tuple[str, ...], list[Work]] = {}
    for work in person.works:
        if work.wanted:
            parts.setdefault(work.ids[:1] or ("", work.file.path), []).append(work)
    paths = {key: [work.file.path for work in part] for key, part in parts.items()}
    for work in person.works:
        if not work.wanted:  # a photograph goes with the notebooks whose paths are most like its own
            shared = {key: max(count_common_prefix(work.file.path, p) for p in paths[key]) for key in parts}
            longest = max(shared.values())
            for key in parts:
                if shared[key] == longest:
                    parts[key].append(work)
    return [Person(person.name, person.ids, _place(part), tuple(part), tuple(ids)) for part in parts.values()]


def _place(group: Sequence[Work]) -> str:
    """The file, or the folder that holds all files."""
    return min((work.file.path for work in group), key=lambda path: (path.count("/"), path))


def _plain(listed: list[tuple[str, Work]], known: Callable[[str], bool]) -> tuple[list[Person], list[Work]]:
    """People in a folder that does not come from a platform. Listed paths are relative to it."""
    folders: dict[str, list[tuple[str, Work]]] = {}
    loose: dict[tuple[str, ...], list[Work]] = {}
    unclaimed = []
    for path, work in listed:
        top, slash, rest = path.partition("/")
        if slash:
            folders.setdefault(top, []).append((rest, work))
        elif work.wanted:
            key = (work.ids[0], *bare(top)) if work.ids else (work.file.path,)
            loose.setdefault(key, []).append(work)
        else:
            unclaimed.append(work)
    found = [Person(people.stem(group[0].file.name), (), _place(group), tuple(group)) for group in loose.values()]
    for name, inside in folders.items():
        alone = len(folders) == 1 and not loose
        if _is_one(name, inside, alone, known):
            group = tuple(work for _, work in inside)
            found.append(Person(people.stem(name), (), _place(group), group))
        else:
            more, left = _plain(inside, known)
            found += more
            unclaimed += left
    return found, unclaimed


def _is_one(name: str, inside: list[tuple[str, Work]], alone: bool, known: Callable[[str], bool]) -> bool:
    """Whether a folder holds the work of one person, rather than that of a class."""
    wanted = [(path, work) for path, work in inside if work.wanted]
    ids = {one for _, work in wanted for one in work.ids[:1]}
    if people.stem(name) in ids or known(name):
        return True
    folders = {path.partition("/")[0] for path, _ in inside if "/" in path}
    if len(ids) > 1 or any(people.stem(folder) in ids or known(folder) for folder in folders):
        return False
    of_class = {path.partition("/")[0] for path, _ in wanted if "/" in path} if wanted else folders
    loose = {bare(path) for path, _ in wanted if "/" not in path}
    if alone and len(folders) == 1 and not loose:
        (only,) = folders
        below = [(path.partition("/")[2], work) for path, work in inside if "/" in path]
        return _is_one(only, below, alone, known)
    if alone:  # it may as well be a folder that holds the whole course
        return len(of_class) + len(loose) < 2
    return bool(ids) or len(of_class) < 2


def bare(name: str) -> tuple[str, ...]:
    """The words of a file's name, without those that mark a copy or a later version.

    Examples
    --------
    >>> from dqlab.grading.intake import handed_in
    >>> handed_in.bare("Warm-up (2).ipynb") == handed_in.bare("warm-up_final.ipynb") == ("up", "warm")
    True
    """
    kept = (
        word for word in people.words(people.stem(name)) if word not in AGAIN and not re.fullmatch(r"v?\d\d?", word)
    )
    return tuple(sorted(kept))


def newest(works: Sequence[Work], assignment: str | None = None) -> tuple[Work | None, bool]:
    """The work that counts.

    Parameters
    ----------
    works : sequence of Work
    assignment : str, optional
        Its name. Works that name it are preferred, then those that name no assignment.

    Returns
    -------
    work : Work or None
        The newest that can be read and names a student, if there is one; None if no file can be a submission.
    sure : bool
        Whether no other one is equally new, or has a date that cannot be compared with this one's.

    Examples
    --------
    >>> from dqlab.grading.intake import files, handed_in
    >>> old, new = (handed_in.Work(files.File(f"{t}.ipynb", files.nothing, changed=t), wanted=True) for t in (1.0, 2.0))
    >>> handed_in.newest([new, old])[0].file.path
    '2.0.ipynb'
    """
    wanted = [work for work in works if work.wanted]
    if not wanted:
        return None, True
    *others, best = sorted(wanted, key=lambda work: (_rank(work, assignment), len(work.file.path), work.file.path))
    rivals = [work for work in others if _rank(work, assignment)[:3] == _rank(best, assignment)[:3]]
    tied = any(_rank(work, assignment) == _rank(best, assignment) for work in rivals)
    return best, not tied and all(_stamp(work) == _stamp(best) or _is_later(best, work) for work in rivals)


def check_order(chosen: Work, works: Sequence[Work], assignment: str | None = None) -> list[str]:
    """Flags for the instructor if the notebook that counts may not be a person's newest.

    Parameters
    ----------
    chosen : Work
        As ``newest`` returns it.
    works : sequence of Work
        All of that person's files.
    assignment : str, optional

    Returns
    -------
    list of str
    """
    rank = _rank(chosen, assignment)
    works = [work for work in works if not work.assignments or {assignment, *chosen.assignments} & {*work.assignments}]
    # After a reactivation, the attempts' times no longer say which export is the newer one.
    active = {_stamp(work): work.file.path for work in sorted(works, key=lambda work: work.wanted) if _stamp(work)}
    if len(active) > 1 and any(work.origin and work.origin.is_reactivated for work in works):
        attempts = " and ".join(sorted(active.values()))
        return [f"an attempt was reactivated, and the exports disagree on the active one: {attempts}; {ONE_EXPORT}"]
    others = [work for work in works if work.wanted and work is not chosen and not _is_copy(work, chosen)]
    flags = []
    for work in others:
        if _rank(work, assignment)[:3] == rank[:3]:
            # File times in an export show when it was packed, not when the student handed in.
            if not (_is_later(chosen, work) if chosen.origin else chosen.file.changed > work.file.changed):
                taken = f"{chosen.file.path} was taken; remove those that do not count"
                flags.append(f"of several notebooks none is known to be the newest: {taken}")
        elif _is_later(work, chosen):
            why = work.reason or f"it names no {'assignment' if work.ids else 'student'}"
            flags.append(f"the newer {work.file.path} was not graded: {why}")
    return list(dict.fromkeys(flags))


def _rank(work: Work, assignment: str | None) -> tuple[float, ...]:
    """Three numbers for how suitable a work is, then two for how new."""
    fits = 2 if assignment in work.assignments else 1 if not work.assignments else 0
    if fits == 1 and assignment and assignment in work.file.path.split("/"):
        fits = 2
    order = work.origin.order if work.origin else 0.0
    return (not work.reason, fits if assignment else 0, bool(work.ids), order, work.file.changed)


def _stamp(work: Work) -> str:
    return work.origin.stamp if work.origin else ""


def _is_later(a: Work, b: Work) -> bool:
    """Whether the platform says that `a` was handed in after `b`, however its dates are read."""
    if not a.origin or not b.origin:
        return False
    return a.origin.order > b.origin.order > 0 and all(s > t for s, t in zip(a.origin.times, b.origin.times))


def _is_copy(a: Work, b: Work) -> bool:
    """Whether two notebooks are identical, as when an export was downloaded twice."""
    if a.reason or b.reason or a.file.size != b.file.size:
        return False
    return a.file.read(LARGEST) == b.file.read(LARGEST)
