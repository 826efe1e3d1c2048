"""Grade the submission in Gradescope's folder, which is the working directory. Only instructors see what is printed."""

import argparse
import json
import shutil
import tempfile
from pathlib import Path

import yaml

from .. import autograder, exports, grade, submissions
from . import results
from .bundle import MASTERS

_SUBMISSION = "submission_1"


def load_assignment(home: Path) -> autograder.Autograder:
    """The one assignment of the uploaded zip file."""
    (master,) = (home / "source" / MASTERS).glob("*.ipynb")
    return autograder.load(master.stem, home / "source")


def prepare(home: Path, scratch: Path) -> None:
    """Grade the reference solution, which compiles the kernels. The image's build fails unless it gets every point."""
    assignment = load_assignment(home)
    (scratch / "export").mkdir()
    shutil.copy(assignment.solution, scratch / "export")
    (marked,) = grade.grade(scratch / "export", scratch / "out", home / "source", assignment.name, progress=False)
    possible = sum(question.points for question in assignment.questions if not question.manual)
    if any(mark.points < mark.possible for mark in marked.marks if not mark.manual):
        raise ValueError(f"within a student's limits, the reference solution gets {marked.auto:g} of {possible:g}")
    print(f"Ready. Set the autograder's points to {possible:g}.")


def grade_submission(home: Path, scratch: Path) -> results.Results:
    """Grade what a student uploaded, as ``dqlab grade`` grades it in the platform's export."""
    assignment = load_assignment(home)
    export = scratch / "export"
    _write_export(home, export)
    try:
        submission = _find_submission(export, assignment.name)
    except ValueError as error:
        return results.format_refusal(str(error))
    grades = grade.grade(export, scratch / "out", home / "source", assignment.name, jobs=1, progress=False)
    marked = next(one for one in grades if one.is_submission)
    for flag in marked.flags:
        print(f"Flag: {flag}")
    return results.format_grade(assignment, submission, marked)


def _write_export(home: Path, export: Path) -> None:
    """Lay the submission out as Gradescope exports it, so that the same rules choose the notebook and the id."""
    shutil.copytree(home / "submission", export / _SUBMISSION, symlinks=True)
    metadata = home / "submission_metadata.json"
    users = json.loads(metadata.read_text(encoding="utf8")).get("users") if metadata.is_file() else None
    submitters = [{f":{key}": user.get(key) for key in ("name", "sid", "email")} for user in users or []]
    (export / exports.METADATA).write_text(yaml.safe_dump({_SUBMISSION: {":submitters": submitters}}), encoding="utf8")


def _find_submission(export: Path, name: str) -> submissions.Submission:
    found = submissions.find(export, assignment=name)
    if len(found) != 1:
        raise ValueError(f"expected one notebook (.ipynb), found {len(found)}")
    (submission,) = found
    if submission.reason:
        raise ValueError(submission.reason)
    if submission.assignments and name not in submission.assignments:
        raise ValueError(f"the notebook belongs to the assignment {submission.assignments[0]}, not to {name}")
    return submission


def main() -> None:
    """Write results/results.json. If the grader itself fails there is none, which Gradescope reports as an error."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--prepare", action="store_true", help="grade the reference solution instead")
    options = parser.parse_args()
    home = Path.cwd()
    with tempfile.TemporaryDirectory() as scratch:
        if options.prepare:
            prepare(home, Path(scratch))
            return
        content = grade_submission(home, Path(scratch))
    (home / "results").mkdir(exist_ok=True)
    (home / "results" / "results.json").write_text(json.dumps(content, indent=1), encoding="utf8")


if __name__ == "__main__":
    main()
