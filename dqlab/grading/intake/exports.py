"""Attribute the files of a learning platform's export to the people who handed them in.

``platforms`` has the patterns of single names. Two platforms identify people by the layout instead:

Gradescope   ``submission_88001/warm-up.ipynb``, and who that is in ``submission_metadata.yml``
nbgrader     ``submitted/ada/warm-up/warm-up.ipynb`` with a ``timestamp.txt``

Google Classroom adds no names: its folder in Drive holds the files as students have named them.

An archive, a title or a student's own file can match a pattern by accident. So each match is judged by its context:
the names beside it and the files below it.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable
from itertools import accumulate
from typing import Any

from . import dates, platforms
from .files import File, nothing
from .platforms import Member, Origin

METADATA = "submission_metadata.yml"
_DEEPEST = 50  # levels of folders in which a platform's name is looked for
_LONG_AGO = 1.0  # an order before every dated attempt; 0 would mean unknown


def origin(path: str) -> Origin | None:
    """Who handed a file in, as far as its path tells.

    Parameters
    ----------
    path : str
        With ``/`` between its parts.

    Returns
    -------
    Origin or None
        None if the path does not come from a platform.

    Examples
    --------
    >>> from dqlab.grading.intake import exports
    >>> exports.origin("export/lovelaceada_LATE_1201_88001_warm-up.ipynb")[:5]
    (('canvas', '1201'), 'lovelaceada', (), 88001.0, 'warm-up.ipynb')
    >>> exports.origin("Ada Lovelace_7_assignsubmission_file_/data/a.csv").file
    'data/a.csv'
    >>> exports.origin("ada/warm-up.ipynb") is None
    True
    """
    return origins([File(path, nothing)]).get(path)


def origins(files: Iterable[File], on_roster: Callable[[str], bool] = lambda login: False) -> dict[str, Origin]:
    """Who handed in which file, as far as a platform tells.

    Parameters
    ----------
    files : iterable of File
    on_roster : callable, optional
        Whether a login is on the roster.

    Returns
    -------
    dict
        By path, without files that do not come from a platform.

    Examples
    --------
    >>> from dqlab.grading.intake import exports, files
    >>> some = [files.File("ada/warm-up/timestamp.txt", files.nothing), files.File("ada/warm-up/x.ipynb", files.nothing)]
    >>> exports.origins(some)["ada/warm-up/x.ipynb"].ids
    ('ada',)
    """
    files = list(files)
    below: dict[str, list[str]] = defaultdict(list)  # every file and folder, with the files at or below it
    for file in files:
        for entry in accumulate(file.path.split("/")[:_DEEPEST], "{}/{}".format):
            below[entry].append(file.path)
    claims = _match_nbgrader(files, on_roster) | _match_entries(below, on_roster)
    claims = _drop_accidents(claims, below, on_roster) | _match_gradescope(files)
    doubtful = _find_doubtful(claims, below)
    found: dict[str, Origin] = {}
    for entry in sorted(claims, key=len, reverse=True):  # innermost first, so that a student's folder overrides
        claim, paths = claims[entry], below.get(entry, [])
        inner = [found.get(path) for path in paths if _is_code(path)]
        if not _holds_class(paths, found) and not (entry in doubtful and (len(inner) > 1 or any(inner))):
            for path in paths:
                found[path] = claim._replace(file="/".join(filter(None, [claim.file, path[len(entry) + 1 :]])))
    return found


def _is_code(path: str) -> bool:
    return path.lower().endswith((".ipynb", ".py"))


def _parent(entry: str) -> str:
    return entry.rpartition("/")[0]


def _export_folder(entry: str, claim: Origin) -> str:
    """The folder in which classmates' work lies, too. nbgrader has a folder per student between."""
    folder = _parent(entry)
    return _parent(folder) if claim.key == ("nbgrader", folder.rpartition("/")[2]) else folder


def _count_people(some: Iterable[Origin]) -> int:
    """How many people are certainly there: ``hw_1_2026_a`` and ``hw_2_2026_b`` are not two students on Canvas."""
    some = list(some)
    canvas = [one for one in some if one.key[0] == "canvas"]
    on_canvas = min(len({getattr(one, field) for one in canvas}) for field in ("key", "name", "order"))
    return on_canvas + len({one.key for one in some if one.key[0] != "canvas"})


def _holds_class(paths: list[str], found: dict[str, Origin]) -> bool:
    """Whether a folder's files belong to several people, and most of its notebooks are among those files."""
    code = [path for path in paths if _is_code(path)] or paths
    attributed = sum(path in found for path in code)
    return 2 * attributed > len(code) and _count_people(found[path] for path in paths if path in found) > 1


def _match_entries(below: dict[str, list[str]], on_roster: Callable[[str], bool]) -> dict[str, Origin]:
    """Each entry's best match: the platform that explains most of its folder, then the one that finds most people."""
    by_name = platforms.match_names({entry.rpartition("/")[2] for entry in below}, on_roster)
    matches = {entry: by_name[name] for entry in below if (name := entry.rpartition("/")[2]) in by_name}
    keys: dict[tuple[str, str], list[tuple[str, ...]]] = defaultdict(list)
    for entry, some in matches.items():
        for one in some:
            keys[_parent(entry), one.key[0]].append(one.key)
    support = {where: (len(some), len(set(some))) for where, some in keys.items()}

    def choose(entry: str) -> Origin:
        folder = _parent(entry)
        return max(matches[entry], key=lambda one: (support[folder, one.key[0]], not one.weak, one.key[0] == "canvas"))

    return {entry: choose(entry) for entry in matches}


def _find_doubtful(claims: dict[str, Origin], below: dict[str, list[str]]) -> set[str]:
    """The weak matches that no classmate's work in the same folder and format confirms."""
    folders: dict[tuple[str, str], list[Origin]] = defaultdict(list)
    with_code: dict[tuple[str, str], list[Origin]] = defaultdict(list)
    for entry, claim in claims.items():
        folder = _export_folder(entry, claim), claim.key[0]
        folders[folder].append(claim)
        if any(map(_is_code, below.get(entry, []))):
            with_code[folder].append(claim)
    confirmed = {one.key for folder, some in with_code.items() if _count_people(some) > 1 for one in folders[folder]}
    return {entry for entry, claim in claims.items() if claim.weak and claim.key not in confirmed}


def _drop_accidents(
    claims: dict[str, Origin], below: dict[str, list[str]], on_roster: Callable[[str], bool]
) -> dict[str, Origin]:
    """Remove the doubtful matches that could join several people, such as ``hw_1_2026_final.ipynb`` in two folders."""
    doubtful = {entry: claims[entry] for entry in _find_doubtful(claims, below)}
    folders = Counter(
        key for key, _ in {(claim.key, _export_folder(entry, claim)) for entry, claim in doubtful.items()}
    )
    uses = Counter((claim.key, claim.order) for claim in doubtful.values())
    accidents = {claim.key for claim in doubtful.values() if folders[claim.key] > 1 and claim.key[0] != "canvas"}
    for claim in doubtful.values():
        # Canvas gives each file a number of its own, which is not a student's id.
        if claim.key[0] == "canvas" and claim.order:
            if len(claim.key[1]) < 3 or uses[claim.key, claim.order] > 1 or on_roster(f"{claim.order:.0f}"):
                accidents.add(claim.key)
    return {entry: claim for entry, claim in claims.items() if claim.key not in accidents}


def _match_nbgrader(files: list[File], on_roster: Callable[[str], bool]) -> dict[str, Origin]:
    """The folders ``<student>/<assignment>`` that lie in ``submitted`` or have a ``timestamp.txt``."""
    found: dict[str, Origin] = {}
    for file in files:
        parts = file.path.split("/")
        if "submitted" in parts[:-3]:
            index = parts.index("submitted")
            student = Origin(("nbgrader", parts[index + 1]), "", (parts[index + 1],), weak=True)
            found.setdefault("/".join(parts[: index + 3]), student)
        if file.name == "timestamp.txt" and len(parts) >= 3:
            stamp, weak = _read_stamp(file), parts[-4:-3] != ["submitted"]
            student = Origin(("nbgrader", parts[-3]), "", (parts[-3],), weak=weak)
            found[_parent(file.path)] = student.at(stamp[:19], dates.parse_iso(stamp))
    return {entry: one._replace(weak=one.weak and not on_roster(one.ids[0])) for entry, one in found.items()}


def _read_stamp(file: File) -> str:
    try:
        return file.read(100).decode("ascii", errors="replace").strip()
    except (ValueError, OSError):
        return ""


def _match_gradescope(files: list[File]) -> dict[str, Origin]:
    return {
        f"{_parent(file.path)}/{folder}".lstrip("/"): who
        for file in files
        if file.name == METADATA
        for folder, who in gradescope(file.read(2**26)).items()
    }


def gradescope(data: bytes) -> dict[str, Origin]:
    """Who handed in which folder, from a ``submission_metadata.yml``.

    Parameters
    ----------
    data : bytes
        The file, as Gradescope writes it. It also contains the output of students' programs.

    Returns
    -------
    dict
        By the folder's name; empty if the file is not of this kind.

    Examples
    --------
    >>> from dqlab.grading.intake import exports
    >>> text = b"submission_7:\\n  :submitters:\\n  - :name: Ada Lovelace\\n    :sid: '12'\\n    :email: ada@example.org\\n"
    >>> exports.gradescope(text)["submission_7"][:3]
    (('gradescope', 'ada@example.org'), 'Ada Lovelace', ('12', 'ada@example.org'))
    """
    text = data.decode("utf8", errors="replace").replace("\r\n", "\n")
    found = {}
    replaced: dict[str, Origin] = {}
    for entry in re.split(r"^(?=[^\s:][^\n]*:[ \t]*$)", text, flags=re.MULTILINE):
        name, _, rest = entry.partition("\n")
        people = re.search(r"^  :submitters:[ \t]*\n((?:  (?:- |  |-$)[^\n]*\n?)+)", rest, re.MULTILINE)
        submitters = _loaded(people[1]) if people else []
        if submitters:
            moment = re.search(r"^  :created_at: ['\"]?(.*)", rest, re.MULTILINE)
            stamp = moment[1] if moment else ""
            folder = name.rstrip().rstrip(":").strip("'\"")
            active = _join_submitters(submitters).at(stamp[:19], dates.parse_iso(stamp))
            if active.order:
                # The folders of inactive attempts remain if an export is unpacked over an older one.
                inactive = active._replace(order=_LONG_AGO, stamp="", times=())
                replaced |= {f"submission_{number}": inactive for number in _read_history(rest, "id")}
                times = [dates.parse_iso(text) or 0.0 for text in _read_history(rest, "created_at")]
                active = active._replace(is_reactivated=any(time > active.order for time in times))
            found[folder] = active
    return replaced | found


def _read_history(entry: str, field: str) -> list[str]:
    """One field of each of an entry's inactive attempts."""
    history = entry.partition("\n  :history:")[2]
    attempts = re.split(r"\n  :", history, maxsplit=1)[0]
    return re.findall(rf"^  [- ] :{field}: ['\"]?(.*)", attempts, re.MULTILINE)


def _join_submitters(submitters: list[dict[str, Any]]) -> Origin:
    members = tuple(
        Member(str(one.get(":name") or ""), tuple(str(one[key]) for key in (":sid", ":email") if one.get(key)))
        for one in submitters
    )
    key = ", ".join(member.ids[-1] if member.ids else member.name for member in members)
    names, ids = ", ".join(member.name for member in members), tuple(one for member in members for one in member.ids)
    return Origin(("gradescope", key), names, ids, members=members if len(members) > 1 else ())


def _loaded(text: str) -> list[dict[str, Any]]:
    """The list of people, by a YAML reader that creates only text, numbers, lists and dictionaries."""
    import yaml

    try:
        people = yaml.load(text[:10_000], Loader=yaml.BaseLoader)
    except (yaml.YAMLError, ValueError, RecursionError):
        return []
    return [one for one in people if isinstance(one, dict)] if isinstance(people, list) else []
