"""Build the book: ``python book/build.py``, or some of its chapters alone: ``python book/build.py book/differential/lattices.ipynb``.

A chapter is executed when its code, or code of dqlab that it reaches, has changed; pages are written when anything that
they show has. Where nothing has changed this ends at once. Warnings are errors.
"""

from __future__ import annotations

import argparse
import gc
import hashlib
import json
import os
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterator
from difflib import get_close_matches
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(ROOT), str(ROOT / "book" / "_ext")]

import pyodide_files  # noqa: E402
import rescue  # noqa: E402

OUT = ROOT / "_build"
PAGE = OUT / "html" / "index.html"
STAMP = OUT / "book.digest"
READ = OUT / ".doctrees"  # what Sphinx has read for the finished pages
SOURCES = ["_config.yml", "_toc.yml", "requirements.lock", "book", "dqlab"]
FIRST = 4  # chapters that get pages while a first build executes the others
ALLOCATIONS_PER_COLLECTION = 200_000  # at Python's default the garbage collector walks Sphinx's trees again and again
HOW_TO_NAME = "Name one by its path, such as book/differential/lattices.ipynb."


def sources() -> Iterator[Path]:
    """Every file that a page may depend on. What tools leave behind lies in folders that begin with a dot, or in __pycache__."""
    for source in SOURCES:
        path = ROOT / source
        for file in [path] if path.is_file() else sorted(path.rglob("*")):
            parts = file.relative_to(ROOT).parts
            if file.is_file() and not any(part.startswith(".") or part == "__pycache__" for part in parts):
                yield file


def digest() -> str:
    """A digest of all that the pages depend on."""
    total = hashlib.blake2b(digest_size=16)
    total.update(f"{sys.version_info[:2]} {os.environ.get('DQLAB_DATA') is not None}".encode())
    total.update(os.environ.get("DQLAB_PAGES_BRANCH", "").encode())  # the launch buttons depend on it
    total.update(b"run" if pyodide_files.obtain_archives() else b"")  # a book without Run buttons is not final
    for file in sources():
        total.update(str(file.relative_to(ROOT)).encode() + b"\0" + file.read_bytes() + b"\0")
    return total.hexdigest()


def chapters() -> list[Path]:
    """The pages that are executed, in the order of the book."""
    import kept
    import yaml

    toc = yaml.safe_load((ROOT / "_toc.yml").read_text(encoding="utf-8"))
    pages = [ROOT / f"{chapter['file']}.ipynb" for part in toc["parts"] for chapter in part["chapters"]]
    return [page for page in pages if page.is_file() and kept.is_chapter(page)]


def chosen(names: list[str]) -> list[Path]:
    """The chapters that these paths name, from here or from the project's folder."""
    known, found = chapters(), []
    for name in names:
        places = [Path(name).resolve(), (ROOT / name).resolve()]
        path = next((place for place in places if place in known), None)
        if path is None:
            near = get_close_matches(Path(name).stem, [chapter.stem for chapter in known], 3, 0.5)
            like = [str(chapter.relative_to(ROOT)) for chapter in known if chapter.stem in near]
            sys.exit(f"{name} is no chapter of the book. " + (f"Is it {' or '.join(like)}?" if like else HOW_TO_NAME))
        found.append(path)
    return list(dict.fromkeys(found))


def write(out: Path, toc: Path = ROOT / "_toc.yml", draft: bool = False, fresh: bool = False) -> bool:
    """Write the pages of a table of contents, and say whether all is well. A draft has no warnings and no slides."""
    from jupyter_book.sphinx import build_sphinx

    gc.set_threshold(ALLOCATIONS_PER_COLLECTION)
    result = build_sphinx(
        ROOT,
        out / "html",
        noconfig=True,
        path_config=ROOT / "_config.yml",
        doctreedir=out / ".draft" if draft else READ,
        confoverrides={"external_toc_path": toc.as_posix(), "latex_individualpages": False, "dqbook_draft": draft},
        freshenv=fresh,
        warningiserror=not draft,
        keep_going=True,
        quiet=True,
        really_quiet=draft,
    )
    return result == 0


def execute(paths: list[Path], after_each: Callable[[], None] = lambda: None) -> list[str]:
    """Execute those chapters whose outputs are not there yet, and name the ones that failed."""
    import joblib
    import kept
    import running

    missing = [path for path in paths if not kept.find(path)]
    if not missing:
        return []
    print(f"Chapters to execute: {len(missing)} of {len(paths)}, on {joblib.cpu_count()} cores.", flush=True)
    return [kept.name(ran.path) for ran in running.side_by_side(missing, after_each) if ran.problem]


class Preview:
    """Pages of the first chapters, written once, as soon as those have run. A draft of the whole book would cost a minute."""

    def __init__(self, paths: list[Path]) -> None:
        self.paths = paths
        self.process: subprocess.Popen[bytes] | None = None

    def start_when_ready(self) -> None:
        import kept

        if self.process is None and all(kept.find(path) for path in self.paths):
            print("The first chapters have run. Their pages come first; the other chapters keep running.", flush=True)
            self.process = subprocess.Popen([sys.executable, __file__, *map(str, self.paths)])

    def stop(self) -> None:
        if self.process:
            self.process.terminate()
            self.process.wait()


def write_draft() -> None:
    """Write all pages as far as they are; those of chapters without outputs say so."""
    if write(OUT, draft=True):
        print(f"What is done can be read: open {PAGE.relative_to(ROOT)} in a browser.", flush=True)


def build_some(paths: list[Path]) -> None:
    """Execute chapters and write their pages, and no others."""
    out = OUT / "alone"
    failed = execute(paths)
    first, *others = (path.relative_to(ROOT).with_suffix("").as_posix() for path in paths)
    more = {"format": "jb-book", "chapters": [{"file": other} for other in others]} if others else {}
    out.mkdir(parents=True, exist_ok=True)
    (out / "_toc.yml").write_text(json.dumps({"root": first, **more}))
    if not write(out, out / "_toc.yml", draft=True):
        sys.exit("The pages were not written.")
    for path in paths:
        print(f"Open {(out / 'html' / path.relative_to(ROOT).with_suffix('.html')).relative_to(ROOT)} in a browser")
    if failed:
        sys.exit("Without results: " + ", ".join(failed))


def build_all(fresh: bool) -> None:
    """Execute what has to be executed, and write every page that is not as it should be."""
    STAMP.unlink(missing_ok=True)
    now, first = digest(), not READ.exists()  # the pages of a finished book stay until there are better ones
    preview = Preview(chapters()[:FIRST])
    try:
        failed = execute(chapters(), after_each=preview.start_when_ready if first else lambda: None)
    finally:
        preview.stop()
    if failed:
        if first:
            write_draft()
        sys.exit(f"The book is not finished: {', '.join(failed)} failed, as said above. What succeeded is kept.")
    shutil.rmtree(OUT / ".draft", ignore_errors=True)
    rescue.rescue_work(ROOT)  # a file that changed while the chapters ran was saved by the user
    if not write(OUT, fresh=fresh):
        shutil.rmtree(READ)  # or the next build would not read those pages again, and not repeat their warnings
        sys.exit("The book was not built: the warnings above are errors.")
    STAMP.write_text(now)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("chapters", nargs="*", help="build these chapters alone, as pages in _build/alone")
    parser.add_argument("--all", action="store_true", help="write every page again")
    parser.add_argument("--draft", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.draft:
        write_draft()
    elif options.chapters:
        build_some(chosen(options.chapters))
    else:
        rescue.rescue_work(ROOT)
        if options.all or not PAGE.exists() or not STAMP.exists() or STAMP.read_text() != digest():
            with rescue.record_afterwards(ROOT):
                build_all(options.all)
        else:
            print("The book is up to date.")
        print(f"Open {PAGE.relative_to(ROOT)} in a browser (or run: make serve)")


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        sys.exit("\nStopped. The chapters that were done are kept.")
