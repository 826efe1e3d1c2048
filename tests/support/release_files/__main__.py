"""Record a release's handouts (see tests/support/handouts.py), and store a sample of each PART."""

import argparse
import shutil
import sys
import tempfile
from pathlib import Path

import dqlab

from .. import handouts
from . import (
    STORED,
    assignment,
    chapter,
    checkpoints,
    course,
    hook,
    marking,
    models,
    question,
    reader,
    results,
    rounds,
    workspace,
)

WRITERS = {
    "runs": results.write_runs,
    "participants": results.write_participants,
    "verdict": results.write_verdict,
    "comparison": results.write_comparison,
    "chosen": results.write_chosen,
    "timed": results.write_timed,
    "metric": results.write_metric,
    "metrics": results.write_metrics,
    "arrivals": results.write_arrivals,
    "warnings": results.write_warnings,
    "variables": results.write_variables,
    "records": results.write_records,
    "findings": results.write_findings,
    "estimators": models.write_estimators,
    "accuracy": models.write_accuracy,
    "sites": models.write_sites,
    "question": question.write_question,
    "curve": question.write_curve,
    "workers": question.write_workers,
    "skipped": question.write_skipped,
    "choices": question.write_choices,
    "settings": question.write_settings,
    "distortion": results.write_distortion,
    "compressed": results.write_compressed,
    "nonnegative": results.write_nonnegative,
    "offsets": results.write_offsets,
    "update": results.write_update,
    "hook": hook.write_hook,
    "rounds": rounds.write_rounds,
    "checkpoints": checkpoints.write_checkpoints,
    "chapter": chapter.write_chapter,
    "reader": reader.write_reader,
    "workspace": workspace.write_workspace,
    "assignment": assignment.write_assignment,
    "grades": course.write_grades,
    "gradebook": course.write_gradebook,
    "moodle": course.write_moodle,
    "second-tries": course.write_second_tries,
    "copies": course.write_copies,
    "marking": marking.write_marking,
    "drafts": marking.write_drafts,
    "leaderboard": course.write_leaderboard,
}
PACKAGE = Path(dqlab.__file__).parent


def write_part(name: str, folder: Path) -> None:
    """Replace a part only once it has been written completely, and names no folder of this machine."""
    with tempfile.TemporaryDirectory() as scratch:
        (fresh := Path(scratch, name)).mkdir()
        WRITERS[name](fresh)
        places = (tempfile.gettempdir(), PACKAGE.parent, sys.prefix, Path.home())
        for path in filter(Path.is_file, fresh.rglob("*")):
            if found := [str(place) for place in places if f"{place}/".encode() in path.read_bytes()]:
                sys.exit(f"{path.relative_to(scratch)} contains the path {found[0]}, so {name} was not stored")
        shutil.rmtree(folder / name, ignore_errors=True)
        shutil.copytree(fresh, folder / name)


def describe_parts() -> str:
    summaries = {name: writer.__doc__ or sys.modules[writer.__module__].__doc__ for name, writer in WRITERS.items()}
    return "\n".join(["parts:", *(f"  {name:13} {summary.splitlines()[0]}" for name, summary in summaries.items())])


def main(arguments: list[str] | None = None) -> None:
    parser = argparse.ArgumentParser(
        "python -m tests.support.release_files",
        description=__doc__,
        epilog=describe_parts(),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument("version", metavar="VERSION", help="of the new release, such as 0.15.0")
    parser.add_argument("parts", metavar="PART", nargs="*", help="a part whose format this release changes")
    given = parser.parse_args(arguments)
    if given.version != dqlab.__version__:  # or the files of the previous release would be overwritten
        parser.error(f"VERSION: dqlab is at {dqlab.__version__}, not {given.version}; set the version first")
    if unknown := [name for name in given.parts if name not in WRITERS]:
        parser.error(f"PART: expected one of {', '.join(WRITERS)}, got {unknown[0]}")
    folder = STORED / f"release-{given.version.removesuffix('.0')}"
    for name in given.parts:
        write_part(name, folder)
        print(folder / name, flush=True)
    handouts.add_this_release()
    print(f"The handouts of {given.version} are recorded.")


if __name__ == "__main__":
    main()
