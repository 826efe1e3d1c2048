"""A made-up class, and its work as six learning platforms export it: small folders with the names that those programs write."""

import datetime
import io
import json
import time
import zipfile
from pathlib import Path
from typing import NamedTuple

ROSTER = "student_id,name\nada,Ada Lovelace\njsmith,Julian Alexander Smith\nanli,An Li\nzoë.ní,Zoë Ní Bhriain\n"
JPEG = b"\xff\xd8\xff photograph"
START = datetime.datetime(2026, 9, 24, 13, 5)


class HandIn(NamedTuple):
    """One time that somebody has handed something in: files by the names that they have on the student's own machine."""

    id: str
    first: str
    last: str
    number: int
    files: dict
    days: int = 0
    late: bool = False

    @property
    def time(self):
        return START + datetime.timedelta(days=self.days)


def notebook(student, assignment="warm-up", **more):
    """A notebook as a student leaves it, with a text that tells it from others."""
    setup = f'me = coursework.student("{student}", term="2026")\ngrader = coursework.grader("{assignment}")'
    cells = [{"cell_type": "code", "metadata": {}, "source": setup, "outputs": [], "execution_count": None}]
    return json.dumps({"nbformat": 4, "nbformat_minor": 5, "metadata": more, "cells": cells}).encode()


def class_of_four(assignment="warm-up"):
    """Four students: one with a photograph and data beside the notebook, one late and twice, one by a zip file, one with a comment."""
    name = f"{assignment}.ipynb"
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        archive.writestr(f"my work/{name}", notebook("anli", assignment))
        archive.writestr("my work/notes.pdf", b"%PDF-1.7")
    return [
        HandIn(
            "ada", "Ada", "Lovelace", 1201, {"page.jpg": JPEG, name: notebook("ada", assignment), "data.csv": b"a,b\n"}
        ),
        HandIn("jsmith", "Julian Alexander", "Smith", 1202, {name: notebook("jsmith", assignment, try_=1)}),
        HandIn("jsmith", "Julian Alexander", "Smith", 1202, {name: notebook("jsmith", assignment, try_=2)}, 2, True),
        HandIn("anli", "An", "Li", 1203, {"work.zip": packed.getvalue()}, 1),
        HandIn("zoë.ní", "Zoë", "Ní Bhriain", 1204, {f"Zoë's {name}": notebook("zoë.ní", assignment)}, 1),
    ]


def canvas(some):
    """Flat, one entry a file. After a second try only the newest is there; it is numbered if its name is the same."""
    made, newest = {}, {one.id: one for one in some}
    for place, one in enumerate(newest.values()):
        person = "".join(c for c in f"{one.last}{one.first}".lower() if c.isalnum()) + "_LATE" * one.late
        for order, (name, data) in enumerate(one.files.items()):
            stem, dot, ending = name.rpartition(".")
            name = f"{stem}-1{dot}{ending}" if one.late else name
            made[f"{person}_{one.number}_{88001 + 10 * place + order}_{name}"] = data
    if any(one.number == 1201 for one in some):
        made["lovelaceada_1201_text.html"] = b"<p>a comment</p>"
    return made


def canvas_twice(some):
    """Downloaded before and after the second try, both left in the folder."""
    early = [one for one in some if not one.late]
    later = {name.replace("_880", "_990"): data for name, data in canvas([one for one in some if one.late]).items()}
    return {f"first/{name}": data for name, data in canvas(early).items()} | {
        f"second/{n}": d for n, d in later.items()
    }


def moodle(some):
    """A folder a student, and another one for what they wrote into the page."""
    made = {}
    for one in {one.id: one for one in some}.values():
        person = f"{one.first} {one.last}_{one.number}_assignsubmission"
        made |= {f"{person}_file_/{name}": data for name, data in one.files.items()}
        made[f"{person}_onlinetext_/onlinetext.html"] = b"<p>a comment</p>"
    return made


def moodle_flat(some):
    """The same without folders."""
    return {name.replace("_file_/", "_file_").replace("_/", "_"): data for name, data in moodle(some).items()}


def brightspace(some):
    """A folder each time that something was handed in."""
    made = {"index.html": b"<html>an overview with comments</html>"}
    for one in some:
        hour = (one.time.hour - 1) % 12 + 1
        moment = f"{one.time:%b} {one.time.day}, {one.time.year} {hour}{one.time:%M %p}"
        made |= {f"{one.number}-4711 - {one.first} {one.last} - {moment}/{name}": d for name, d in one.files.items()}
    return made


def gradescope(some):
    """Numbered folders; what a student has zipped is unpacked; who is who stands in a file beside them."""
    made, about = {}, ["---"]
    for place, one in enumerate({one.id: one for one in some}.values()):
        folder = f"submission_{880010 + place}"
        for name, data in one.files.items():
            if name.endswith(".zip"):
                with zipfile.ZipFile(io.BytesIO(data)) as archive:
                    made |= {f"{folder}/{inner}": archive.read(inner) for inner in archive.namelist()}
            else:
                made[f"{folder}/{name}"] = data
        about += [f"{folder}:", "  :submitters:", f"  - :name: {one.first} {one.last}", f"    :sid: '{one.id}'"]
        about += [f"    :email: s{one.number}@example.org", f"  :created_at: {one.time.isoformat(' ')}.123 Z"]
        about += [
            "  :history:",
            "  - :id: 7",
            "  :results:",
            "    output: |-",
            "      submission_1:",
            "      ...",
            "...",
        ]
    return {**made, "submission_metadata.yml": "\n".join(about).encode()}


def nbgrader(some):
    """`submitted` in a course's folder."""
    made = {}
    for one in {one.id: one for one in some}.values():
        folder = f"submitted/{one.id}/{_assignment(one)}"
        made |= {f"{folder}/{name}": data for name, data in one.files.items()}
        made[f"{folder}/timestamp.txt"] = f"{one.time}.000000 UTC".encode()
    return made


def nbgrader_inbound(some):
    """The exchange, where every try is kept."""
    return {
        f"{one.id}+{_assignment(one)}+{one.time}.000000 UTC/{name}": data
        for one in some
        for name, data in one.files.items()
    }


def _assignment(one):
    return "warm-up" if b"warm-up" in b"".join(one.files.values()) else "gossip-under-deadlines"


def classroom(some):
    """A folder in Google Drive: all files side by side, those of one name numbered."""
    made, seen = {}, {}
    for one in some:
        for name, data in one.files.items():
            seen[name] = seen.get(name, -1) + 1
            stem, dot, ending = name.rpartition(".")
            made[f"{stem}({seen[name]}){dot}{ending}" if seen[name] else name] = data
    return made


PLATFORMS = {
    f.__name__: f
    for f in (canvas, canvas_twice, moodle, moodle_flat, brightspace, gradescope, nbgrader, nbgrader_inbound, classroom)
}


def written(folder, made, packed=False, top=""):
    """An export in a folder, as a zip file or unpacked, with or without a folder around it. Later files are newer."""
    folder.mkdir(parents=True, exist_ok=True)
    names = {f"{top}/{name}".lstrip("/"): data for name, data in made.items()}
    moments = {name: time.mktime(START.timetuple()) + 60 * place for place, name in enumerate(names)}
    if packed:
        with zipfile.ZipFile(folder / "export.zip", "w", zipfile.ZIP_DEFLATED) as archive:
            for name, data in names.items():
                archive.writestr(zipfile.ZipInfo(name, time.localtime(moments[name])[:6]), data)
        return folder
    import os

    for name, data in names.items():
        path = Path(folder, name)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(data)
        os.utime(path, (moments[name], moments[name]))
    return folder
