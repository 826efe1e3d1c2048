"""The products of the masters: ``python -m dqlab.grading.assignments [names] [--term 2027]``, or ``make assignments``.

From each master in book/coursework/masters: the student's notebook (book/coursework), the visible tests (dqlab/coursework/visible_tests),
and, in _build/coursework/<name>, the autograder's zip, the instructor's solution, a handout to print and an autograder for Gradescope.
"""

import argparse
import functools
import json
import re
import shutil
import sys
import tempfile
import zipfile
from pathlib import Path
from unittest import mock

import nbformat

from .._console import as_command, describe_error
from . import complaints, exams
from .gradescope import bundle
from .handing_out import contents, handout, install_cell, lint, masters, opening
from .state import terms

# Otter's configuration, the same for every assignment, whatever its master says.
CONFIG = """# ASSIGNMENT CONFIG
name: {name}
init_cell: false
export_cell: false
check_all_cell: false
strip_solutions_from_all_cells: true
suppress_no_tests_warning: true
tests:
  ok_format: false
  files: true
generate:
  show_stdout: false
  show_hidden: false
"""
TERM = terms.IN_CODE
PROMPT = re.compile(r'^"""\s*# BEGIN PROMPT\n.*?"""\s*# END PROMPT\n?', re.DOTALL | re.MULTILINE)
SOLUTION = re.compile(r"^[ \t]*# (BEGIN|END) SOLUTION( NO PROMPT)?\n?|[ \t]*# SOLUTION( NO PROMPT)?$", re.MULTILINE)
EPOCH = (1980, 1, 1, 0, 0, 0)


ROLES = {"solution": "answer", "prompt": "answer", "text": "text", "tests": "test", "mark": "mark"}


def otter_assign(master, folder, term=None):
    """Run otter assign on a master, in a folder that exists; gives a folder with `student` and `autograder`, each with its notebook and tests."""
    from otter.assign import main

    notebook = nbformat.read(master.path, as_version=4)
    notebook.cells[0].source = CONFIG.format(name=master.name)
    notebook.nbformat, notebook.nbformat_minor = 4, 5
    notebook.metadata = {
        "kernelspec": {"display_name": "Python 3", "language": "python", "name": "python3"},
        "language_info": {"name": "python"},
    }
    for cell, known in zip(notebook.cells, master.cells):
        cell.source = TERM.sub(f'term="{term}"', cell.source) if term else cell.source
        cell.metadata = {}
        cell.id = f"{known.question or 'page'}-{ROLES[known.block]}-{known.number}"
        if cell.cell_type == "code":
            cell.outputs, cell.execution_count = [], None
    for question in master.questions:
        announce(notebook.cells[question.block("text")[0].number - 1], question.points, question.optional)
    nbformat.write(notebook, folder / f"{master.name}.ipynb")
    # Otter would write the tests with this system's encoding and line ends, and students have other systems.
    with mock.patch("otter.assign.tests_manager.open", functools.partial(open, encoding="utf8", newline="\n")):
        main(str(folder / f"{master.name}.ipynb"), str(folder / "dist"), no_run_tests=True, no_pdfs=True)
    return folder / "dist"


def announce(cell, points, optional=0):
    """Write a question's points behind its heading, if they are not there."""
    first, newline, rest = cell.source.partition("\n")
    if first.startswith("#") and not lint.STATED.search(first):
        optional = 0 if masters.OPTIONAL.search(first) else optional
        cell.source = f"{first} ({masters.describe_points(points, optional)}){newline}{rest}"


def tidied(path):
    """A notebook that otter made, the same bytes every time: ids by place, none of otter's comments, no empty cell."""
    notebook = nbformat.read(path, as_version=4)
    for cell in notebook.cells:
        cell.source = re.sub(r"<!-- (BEGIN|END) QUESTION -->\n*", "", cell.source).strip("\n")
    notebook.cells = [cell for cell in notebook.cells if cell.source.strip()]
    question, used = "page", {}
    for cell in notebook.cells:
        place = re.fullmatch(r"(\w+)-(text|answer)-\d+", cell.id)
        check = re.match(r'grader\.check\("(\w+)"\)', cell.source)
        question = place[1] if place else question
        name = f"{question}-{place[2] if place else 'check' if check else 'answer'}"
        used[name] = used.get(name, 0) + 1
        cell.id = name if used[name] == 1 else f"{name}-{used[name]}"
        if name.endswith("-answer"):
            cell.metadata["tags"] = ["otter_answer_cell"]
    return notebook


def solution_notebook(dist, name):
    """The instructor's notebook: the reference's answers without otter's marks, and links that work from where it lies."""
    notebook = tidied(dist / "autograder" / f"{name}.ipynb")
    notebook.cells = [cell for cell in notebook.cells if not cell.source.startswith("_Type your answer here")]
    for cell in notebook.cells:
        if cell.cell_type == "code":
            cell.source = SOLUTION.sub("", PROMPT.sub("", cell.source)).strip("\n")
        else:
            cell.source = cell.source.replace("](../", "](../../../book/")
    return notebook


def facts(master, term):
    """What a grader needs beside the tests: every question with its points."""
    questions = [{"name": q.name, "points": q.points, "manual": q.manual} for q in master.questions]
    return {"name": master.name, "title": master.title, "term": term, "questions": questions}


def write_zip(dist, path, about):
    """Write otter's zip with `assignment.json` in it, under a stable name: the same content gives the same bytes."""
    (made,) = (dist / "autograder").glob("*.zip")
    with zipfile.ZipFile(made) as source:
        files = {name: source.read(name) for name in source.namelist()}
    files["assignment.json"] = json.dumps(about, indent=1).encode()
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED) as target:
        for name in sorted(files):
            target.writestr(zipfile.ZipInfo(name, EPOCH), files[name], zipfile.ZIP_DEFLATED)


def products(master, term=None):
    """What an assignment's master gives.

    Parameters
    ----------
    master : dqlab.grading.handing_out.masters.Master
        The master, as ``masters.read`` gives it.
    term : str, optional
        The term of a new edition; by default the master's own.

    Returns
    -------
    dict
        Bytes by path, relative to the project: the student's notebook, the visible tests, the zip, the solution, the handout.

    Raises
    ------
    ValueError
        If the master is broken: every finding with its cell and the remedy.

    Examples
    --------
    >>> from pathlib import Path
    >>> from dqlab.grading import assignments, masters
    >>> assignments.products(masters.Master(Path("tiny.ipynb"), "tiny", "", (), ()))
    Traceback (most recent call last):
    ...
    ValueError: tiny.ipynb, no cell begins with a title: add a markdown cell `# Assignment N. Title`
    tiny.ipynb, no cell names the term: write coursework.student("reference", term="2026")
    """
    found = lint.problems(master)
    if found:
        raise ValueError("\n".join(found))
    name = master.name
    term = terms.check(term or terms.find_in_master(master))
    built = f"_build/coursework/{name}"
    with tempfile.TemporaryDirectory() as folder:
        dist = otter_assign(master, Path(folder), term)
        student = tidied(dist / "student" / f"{name}.ipynb")
        install_cell.insert(student)
        made = {f"book/coursework/{name}.ipynb": text(student)}
        for path in sorted((dist / "student" / "tests").glob("*.py")):
            made[f"dqlab/coursework/visible_tests/{name}/{path.name}"] = path.read_bytes()
        write_zip(dist, Path(folder) / "autograder.zip", facts(master, term))
        made[f"{built}/autograder.zip"] = (Path(folder) / "autograder.zip").read_bytes()
        made[f"{built}/solution.ipynb"] = text(solution_notebook(dist, name))
        made[f"{built}/handout.html"] = handout.page(student, master.title).encode()
    return made


def text(notebook):
    """A notebook as bytes, as Jupyter writes it."""
    return (nbformat.writes(notebook) + "\n").encode()


def write(made, root):
    """Write products into a project's folder, and remove visible tests and built files of an older master."""
    for folder in {(root / name).parent for name in made} - {root / "book" / "coursework"}:
        shutil.rmtree(folder, ignore_errors=True)
    for name, content in made.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_bytes(content)


def _write_gradescope(root: Path, term_by_name: dict[str, str]) -> None:
    """Write the autograders for Gradescope. A failure is only a warning, because no other product needs them."""
    try:
        bundle.write_all(root, term_by_name)
    except (ValueError, OSError) as error:
        print(f"No autograder for Gradescope was written: {describe_error(error)}", file=sys.stderr)
    else:
        print(f"For Gradescope: {bundle.FILE.format(name='<name>')} (not yet tried on the platform).")


def _write_exams(root: Path) -> bool:
    """Write the exams, and return whether that succeeded."""
    try:
        lines = exams.write_all(root)
    except ValueError as error:
        print(f"An exam is broken.\n{error}", file=sys.stderr)
        return False
    for line in lines:
        print(line)
    return True


def main(arguments=None, prog=None):
    """Make the products of the named assignments, or of all; a broken master is reported and makes none."""
    parser = argparse.ArgumentParser(prog, description="Make notebooks, graders and handouts from the masters.")
    parser.add_argument("names", nargs="*", help="assignments; all, and the exams, if none is named")
    parser.add_argument("--term", help=f"a new edition; stored in {terms.FILE} for later runs and for grading")
    parser.add_argument("--root", type=Path, default=Path.cwd(), help="the project's folder (default: here)")
    options = parser.parse_args(arguments)
    if options.term:
        try:
            terms.check(options.term)
        except ValueError as error:
            parser.error(str(error))
    folder = options.root / "book" / "coursework" / "masters"
    known = {path.stem: path for path in sorted(folder.glob("*.ipynb"))}
    unknown = set(options.names) - set(known)
    if unknown or not known:
        sys.exit(
            f"No master {', '.join(sorted(unknown)) or 'at all'} in {folder}; there are: {', '.join(known) or 'none'}"
        )
    broken, made = False, {}
    for name in options.names or known:
        try:
            master = masters.read(known[name])
            stored = terms.find(options.root, master)
            term = options.term or stored
            write(products(master, term), options.root)
        except ValueError as error:
            print(f"{name} is broken; nothing was written.\n{error}", file=sys.stderr)
            broken = True
            continue
        by_hand = sum(question.points for question in master.questions if question.manual)
        required = master.points - sum(question.optional for question in master.questions)
        counts = f"{len(master.questions)} questions, {master.points} points ({by_hand} by hand), {required:g} required"
        print(f"{name}: {counts}; term {term}" + (f" (was {stored})" if term != stored else ""))
        for difference in opening.find_differences(master):
            print(complaints.WARNING + difference, file=sys.stderr)
        made[name] = term
        if contents.add_page(options.root, name):
            print(f"{name} is now a page of the book, in {contents.FILE}. Add its new files to git.")
    if made:
        terms.store(options.root, made, is_new_course=bool(options.term and not options.names))
        print(f"The term is stored in {terms.FILE}: keep that file in git.")
        _write_gradescope(options.root, made)
    if not options.names and not _write_exams(options.root):
        broken = True
    print("Students: book/coursework/. Instructors: _build/coursework/.")
    sys.exit(broken)


if __name__ == "__main__":
    with as_command():
        main()
