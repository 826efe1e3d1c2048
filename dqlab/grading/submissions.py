"""Find the submissions in a folder, however a learning platform has packed them, and the student of each."""

from collections import Counter
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from .gradebook import accounts, sheets
from .gradebook.accounts import Match
from .intake import exports, files, groups, handed_in, notebooks, overlaps, people, pictures, platforms, roster
from .intake.people import Student

DOCUMENTS = (".pdf", ".heic", ".heif", ".doc", ".docx", ".odt", ".pages", ".rtf", ".tex")
"""Files that may hold an answer and that no page can show."""
ANSWER_FILES = pictures.SUFFIXES + DOCUMENTS
OVERLAP = "it is not certain which submission counts"


class _Submission(NamedTuple):
    student: str
    source: str
    data: bytes | files.File | None
    reason: str = ""
    flags: tuple = ()
    assignments: tuple = ()
    numbers: str = ""
    beside: tuple = ()
    origins: dict | None = None
    terms: tuple = ()
    group: tuple = ()
    split: bool = False
    match: Match = Match.DECLARED
    has_rival: bool = False
    overlaps: tuple = ()
    team_folder: str = ""


class Submission(_Submission):
    """What one student handed in. Without ``data`` (a notebook's bytes) there is a ``reason``; ``flags`` are for the instructor.

    ``numbers`` is the id from which the student's data are drawn, and ``beside`` are the other files that were handed in, as ``files.File``.
    ``origins`` is what the platform says of these files, by path; ``terms`` are those that the notebook names;
    ``group`` has the ids of the other submitters; ``split`` is true if it came together with other students' notebooks.
    ``match`` says how well a platform's class list confirms the student, and ``has_rival`` that another notebook may be the newest.
    A student whose submission shares a member with another has no notebook here, and ``overlaps`` says which they are.
    ``team_folder`` names a Moodle folder that no class list explains: it may be a group's, whose notebook names any member.
    """

    __slots__ = ()

    @property
    def data(self):
        """The notebook. If it lies in a folder it is read at every access, so that a whole course needs no more memory than one student."""
        kept = self[2]
        return kept.read(files.LARGEST + 1) if isinstance(kept, files.File) else kept

    @property
    def is_there(self):
        """Whether there is a notebook, without reading it."""
        return self[2] is not None

    def origin_of(self, path: str) -> exports.Origin | None:
        """What the platform says of one of this submission's files."""
        return exports.origin(path) if self.origins is None else self.origins.get(path)


def read_roster(path, encoding=None):
    """The students of a course.

    Parameters
    ----------
    path : path-like
        A table with a column ``student_id`` and, if wanted, ``file`` (as handed in) and ``name``, saved by any spreadsheet;
        or a learning platform's gradebook or class list.
    encoding : str, optional
        Of a file without a byte-order mark; by default UTF-8.

    Returns
    -------
    list of Student

    Raises
    ------
    ValueError
        If the column is missing, an id comes twice, or a line cannot be read.
    """
    sheet = sheets.read(path, encoding)
    return list(sheet.students.values()) if sheet else [Student(*student) for student in roster.read(path, encoding)]


def find(folder, roster=(), assignment=None):
    """All submissions in a folder, one per student: the newest notebook, or the reason why there is none.

    Parameters
    ----------
    folder : path-like
        What learning platforms export (``exports.py`` says which), or notebooks, folders and zip files under any names; all of it also
        in a zip file or in a folder of its own.
    roster : sequence of Student
        Students are identified first by an id that a platform, a file's name or the roster's column ``file`` gives exactly; then by the one
        in ``coursework.student("...")``, if it is on the roster; then by a guess from the name, which is flagged.
    assignment : str, optional
        Which one to take if students have handed in several.

    Returns
    -------
    list of Submission
        In the order of their ids. Two people with the same id become ``ada`` and ``ada#2``, and both are flagged.

    Raises
    ------
    ValueError
        If there is no such folder, or if it has more than ``files.MOST`` files.
    """
    return sort(folder, roster, assignment)[0]


def sort(folder, roster=(), assignment=None):
    """What ``find`` returns, and the files that belong to nobody.

    Parameters
    ----------
    folder, roster, assignment
        As for ``find``.

    Returns
    -------
    found : list of Submission
    unclaimed : list of str
        Paths of photographs and the like that lie among the work of many students and name none of them.
    """
    folder, roster = Path(folder), people.Roster.of(roster)
    if not folder.is_dir():
        raise ValueError(f"submissions: there is no folder {folder}")
    listed = files.listed(folder)
    origins = exports.origins(listed, lambda login: bool(roster.find_owners(login)))
    origins = groups.add_moodle_members(origins, roster)
    accounts.check_worksheet(roster, origins.values())
    works = [_work(file, origins.get(file.path)) for file in listed if not _of_platform(file, origins)]
    typed = {work.file.path: work.ids for work in works}
    works = [accounts.resolve_ids(roster, work) for work in works]

    def known(name):
        return bool(people.certain(roster, (people.stem(name),), (name,)) or people.guessed(roster, name))

    persons, loose = handed_in.by_person(works, known, roster.has)
    persons = groups.join_versions(persons, roster, assignment)
    found = [_submission(person, roster, assignment, typed) for person in persons]
    found = _hold_overlaps(_give_strays_to_groups(found, assignment), roster)
    return _with_loose(_one_each(found, assignment, roster), loose, roster)


def _of_platform(file, origins):
    """Whether a platform has added the file to its students' work."""
    return file.name == exports.METADATA or file.name == "index.html" and file.path not in origins


def _work(file, origin):
    """A file and, if it is a notebook, the students and assignments that it names."""
    name = file.name.lower()
    if ".ipynb" not in name and not file.reason:
        return handed_in.Work(file, origin)
    ids, assignments, terms, reason = (), (), (), file.reason
    if not reason:
        try:
            cells = notebooks.read(file.read(files.LARGEST + 1), with_pictures=False)
            ids, assignments = tuple(notebooks.student_ids(cells)), tuple(notebooks.assignments(cells))
            terms = tuple(notebooks.terms(cells))
        except (ValueError, OSError) as error:
            reason = str(error)
    return handed_in.Work(file, origin, True, ids, assignments, reason, terms)


def _submission(person, roster, assignment, typed):
    """The notebook that counts among a person's work, and the student it belongs to."""
    work, _ = handed_in.newest(person.works, assignment)
    others = [one.file for one in person.works if one is not work and one.file.name]
    beside = tuple(file for file in others if not platforms.is_empty_receipt(file))
    if work is None or not work.file.name:
        reason = _why_none([one.file for one in person.works]) if work is None else work.reason
        work = handed_in.Work(files.File(person.place, files.nothing), person.works[0].origin, reason=reason)
    ambiguity = groups.check_members(work.origin)
    person, partners = groups.choose_submitter(person, work, roster)
    student, numbers, flags = _identify(person, work, roster)
    certain = _find_certain(person, work, roster)
    student, match, doubts = accounts.confirm(roster, person, work, student, certain)
    flags += doubts + ambiguity
    if ambiguity:
        match = Match.DOUBTFUL
    # The student saw the data of the id as typed, whichever of their ids that is.
    numbers = next((one for one in typed.get(work.file.path, ()) if numbers in roster.find_owners(one)), numbers)
    flags += _check_ids(person, work, partners)
    rivals = handed_in.check_order(work, person.works, assignment) if work.wanted else []
    flags += rivals
    data = None if work.reason else work.file
    assignments = (
        work.assignments if assignment else tuple(dict.fromkeys(a for w in person.works for a in w.assignments))
    )
    found = Submission(student, work.file.path, data, work.reason, tuple(flags), assignments, numbers, beside)
    origins = {one.file.path: one.origin for one in person.works if one.origin}
    group = tuple(partner for partner in partners if partner != student)
    is_explained = certain or partners or person.split_from or people.guessed(roster, person.name)
    team_folder = "" if is_explained or work.reason else groups.name_moodle_folder(work.origin)
    found = found._replace(has_rival=bool(rivals), team_folder=team_folder)
    return found._replace(origins=origins, terms=work.terms, group=group, split=bool(person.split_from), match=match)


def _check_ids(person: handed_in.Person, work: handed_in.Work, partners: list[str]) -> list[str]:
    """A flag if the notebooks that were handed in together name different students, other than a group's members."""
    if person.split_from:
        return [f"notebooks that name {', '.join(person.split_from[:5])} came together, and were graded separately"]
    others = sorted({one for other in person.works for one in other.ids[:1]} - {*work.ids, *partners})
    return [f"other notebooks that came with it name {', '.join(others[:5])}, and were not graded"] if others else []


def _why_none(listed):
    """Why there is nothing to grade among some files."""
    names = [file.name for file in listed if file.name]
    if any(name.lower().endswith(".py") for name in names):
        return "a .py file cannot be graded: hand in the notebook (.ipynb)"
    return f"no notebook (.ipynb) in it{': ' * bool(names)}{', '.join(names[:3])}{' and more' * (len(names) > 3)}"


def _find_certain(person, work, roster):
    """The student whom the roster's column ``file``, the platform or the file's name gives exactly, or None."""
    path = PurePosixPath(work.file.path)
    by_file = people.certain(roster, (), (str(path), path.name, path.parts[0], *path.parts[:-1]))
    if by_file or accounts.is_stranger(roster, work.origin):
        return by_file
    ids = person.ids if work.origin else (person.name, people.stem(path.name))
    return accounts.find_owner(roster, work.origin) or people.certain(roster, ids, ())


def _identify(person, work, roster):
    """The student's id, the id from which their data are drawn, and remarks for the instructor."""
    flags, own = [], [one for one in work.ids if one != "reference"]
    if len(work.ids) > 1:
        flags.append(f"the notebook names {len(work.ids)} students: {', '.join(work.ids[:3])}")
    if "reference" in work.ids:
        flags.append("the notebook uses the reference solution's id")
    named = next((one for one in own if roster.has(one)), own[0] if own else "")
    path = PurePosixPath(work.file.path)
    certain = _find_certain(person, work, roster)
    guess = people.guessed(roster, person.name) or (None if work.origin else people.guessed(roster, path.name))
    label = (next(iter(person.ids), "") or person.name).casefold() or "unnamed"
    if person.split_from and roster.has(named):  # the path names the same person for all of these notebooks
        return named, named, flags
    if certain:
        if named and named != certain:
            flags.append(f"the notebook names {named}, the file belongs to {certain}")
        return certain, named if named and not roster.has(named) else certain, flags
    if roster.has(named):
        if guess and guess != named:
            flags.append(f"the notebook names {named}, the file's name points to {guess}")
        return named, named, flags
    if guess:
        flags.append(f"whose it is was guessed from the name {person.name!r}; the notebook names {named or 'nobody'}")
        return guess, named or label, flags
    if roster:
        flags.append("the id is not on the roster")
    return named or label, named or label, flags


def _give_strays_to_groups(found: list[Submission], assignment: str | None) -> list[Submission]:
    """Put a member's files beside the group's, if they are no submission of this assignment: a scan, or other work."""
    kept = dict(enumerate(found))
    group_of = {member: index for index, one in kept.items() if one.group for member in (one.student, *one.group)}
    for index, one in enumerate(found):
        is_other_work = assignment and one.assignments and assignment not in one.assignments
        is_loose = not one.is_there and not one.origin_of(one.source)
        if (is_other_work or is_loose) and not one.group and one.student in group_of:
            group = kept[group_of[one.student]]
            kept[group_of[one.student]] = group._replace(beside=(*group.beside, *one.beside))
            del kept[index]
    return list(kept.values())


def _hold_overlaps(found: list[Submission], roster: people.Roster) -> list[Submission]:
    """Replace overlapping submissions by an entry for each of their students, so that nobody gets the marks of either."""
    claims = [overlaps.Claim(one.source, (one.student, *one.group), one.origin_of(one.source)) for one in found]
    causes = overlaps.find_overlaps(claims, roster)
    held = {}
    for one, claim in zip(found, claims):
        for student in claim.students if claim in causes else ():
            earlier = held[student].overlaps if student in held else ()
            texts = tuple(dict.fromkeys([*earlier, *causes[claim], *groups.check_members(claim.origin)]))
            held[student] = Submission(student, "", None, OVERLAP, assignments=one.assignments, overlaps=texts)
    return [one for one, claim in zip(found, claims) if claim not in causes] + list(held.values())


def _one_each(found, assignment, roster):
    """One submission per student. Two people with the same id are numbered and flagged, unless one has no notebook or another assignment's."""
    groups = {}
    for one in sorted(found, key=_precedence):
        groups.setdefault(one.student, []).append(one)
    kept = []
    for student, group in groups.items():
        good = [one for one in group if one.is_there]
        good = [one for one in good if assignment in one.assignments] or good
        if good and len(good) < len(group):
            namesakes = [one for one in group if not one.is_there and _is_other_account(one, good[0])]
            rest = [one for one in group if one not in good and one not in namesakes]
            extra = [file for one in rest for file in (files.File(one.source, files.nothing), *one.beside)]
            origins = {path: origin for one in (*rest, good[0]) for path, origin in one.origins.items()}
            group = [good[0]._replace(beside=(*good[0].beside, *extra), origins=origins), *good[1:], *namesakes]
        for number, one in enumerate(group, 1):
            if len(group) > 1:
                said = f"{len(group)} submissions have the id {student}; this one is {one.source}"
                one = one._replace(student=student + f"#{number}" * (number > 1), flags=(*one.flags, said))
                if roster.platform and sum(other.match >= one.match for other in group) > 1:
                    one = one._replace(match=Match.DOUBTFUL)
            kept.append(one)
    return kept


def _precedence(one: Submission) -> tuple[str, int, bool, bool, str]:
    """Among submissions with the same id, the first keeps it without a number."""
    return one.student, -one.match, one.split, one.student not in people.words(one.source), one.source


def _is_other_account(a: Submission, b: Submission) -> bool:
    """Whether one platform attributes two submissions to different people."""
    first, second = a.origin_of(a.source), b.origin_of(b.source)
    return bool(first and second and first.key[0] == second.key[0] and first.key != second.key)


def _with_loose(found, loose, roster):
    """Give loose files to the submissions of the students that they name. The others belong to nobody, or to a student without a submission."""
    by_student, unclaimed, more = {one.student: one for one in found}, [], {}
    filed_under = {partner: one.student for one in found for partner in one.group}
    for work in loose:
        name = work.file.name
        said = {*people.words(name), people.stem(name)}
        whose = people.certain(roster, (people.stem(name),), (name, work.file.path)) or people.guessed(roster, name)
        whose = whose or next((student for student in (*by_student, *filed_under) if student in said), None)
        whose = filed_under.get(whose, whose)
        if whose in by_student:
            one = by_student[whose]
            by_student[whose] = one._replace(beside=(*one.beside, work.file))
        elif whose or name.lower().endswith(".py"):
            more.setdefault(whose or people.stem(name) or name.strip(), []).append(work.file)
        elif not name.lower().endswith((".csv", ".txt", ".md", ".html", ".yml", ".json")):
            unclaimed.append(work.file.path)
    for student, own in more.items():
        by_student[student] = Submission(student, own[0].path, None, _why_none(own), (), (), student, tuple(own[1:]))
    return sorted(by_student.values(), key=lambda one: one.student), unclaimed


def photographs(one):
    """Files beside a submission's notebook that may hold answers: photographs, scans and texts.

    Parameters
    ----------
    one : Submission

    Returns
    -------
    dict of str to File
        By the names that students gave them, with their folders if two share a name. Of a file that was handed in again, the newest version.
    """
    newest = {}
    for file in one.beside:
        if not file.name.lower().endswith(ANSWER_FILES) or file.size > files.LARGEST:
            continue
        said = one.origin_of(file.path)
        path, order = (said.file, said.order) if said and said.file else (file.path, 0.0)
        if path not in newest or order >= newest[path][0]:
            newest[path] = order, file
    names = Counter(PurePosixPath(path).name for path in newest)
    return {
        PurePosixPath(path).name if names[PurePosixPath(path).name] == 1 else path: file
        for path, (_, file) in newest.items()
    }
