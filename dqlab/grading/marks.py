"""Points from the results of the tests. The autograder says how many each test is worth, not the run."""

import math
from typing import NamedTuple

from .authorship.unanswered import confirm_questions
from .diagnosis.dependencies import explain_numbers
from .intake import notebooks
from .manual import adjustments
from .reporting import second_tries


class Mark(NamedTuple):
    """A student's points in one question; ``points`` is None until it is marked by hand.

    ``unanswered`` is true where a question has 0 because it has no answer, and no marker has said otherwise.
    ``earlier`` has the points and the comment that a marker gave for another answer, while the question waits again;
    ``by_tests`` is then what the tests give now. ``conflict`` has the markers' opinions while they disagree.
    ``answer`` and ``seen`` name the present answer and the markers' rows for it; a marking page saves both with a mark.
    ``second_try`` is None unless failed tests were repeated with stand-ins.
    ``changed`` has the names that changed after the question's check, if the points are for their values at that check.
    """

    question: str
    points: float | None
    possible: float
    manual: bool
    tests: tuple = ()
    reason: str = ""
    comment: str = ""
    unanswered: bool = False
    earlier: tuple = ()
    by_tests: float = 0
    conflict: tuple = ()
    answer: str = ""
    seen: tuple = ()
    second_try: second_tries.SecondTry | None = None
    changed: tuple[str, ...] = ()

    @property
    def is_left_out(self) -> bool:
        """Whether there is no answer, and no marker has anything to add."""
        return self.unanswered and self.points == 0 and not self.comment

    def explain_tries(self) -> str:
        """What the student should know about second tries, or ""."""
        copy = second_tries.explain_copy(self.question, self.changed) if self.changed else ""
        return f"{copy} {self.second_try.explain() if self.second_try else ''}".strip()


class Grade(NamedTuple):
    """A student's marks, or why there are none (``reason``), with remarks for the instructor (``flags``) and for the student.

    ``listed`` has a pair (list, text) for each list of the overview that the student is on.
    ``partner_of`` is the member under whom the student's group is filed, if that is another. ``personal`` then has the
    questions, and "adjustment", in which a line for this student alone overrides the group's.
    ``unfinished`` says why the grader gave up, if questions wait for that reason. ``is_held`` while a marker's faulty line
    may concern the student, or their group or notebook is in doubt. ``has_run`` is false if no notebook was run. ``is_withheld`` if the guard took the tests' points.
    """

    student: str
    source: str
    marks: tuple
    reason: str = ""
    flags: tuple = ()
    notes: tuple = ()
    listed: tuple = ()
    partner_of: str = ""
    adjustments: tuple = ()
    unfinished: str = ""
    is_held: bool = False
    has_run: bool = True
    is_withheld: bool = False
    personal: tuple[str, ...] = ()
    full_marks: float = math.inf

    @property
    def final(self) -> float:
        """The points that go into the gradebook: the total, capped and adjusted."""
        return _tidy(adjustments.apply(self.adjustments, self.total, self.full_marks))

    @property
    def is_missing(self) -> bool:
        """Whether the student has nothing to grade: no submission, or one that overlaps with another."""
        return any(kind in ("missing", "overlap") for kind, _ in self.listed)

    @property
    def is_submission(self) -> bool:
        """Whether the row stands for a submission of its own: neither a missing one nor a copy for a group member."""
        return not self.is_missing and not self.partner_of

    @property
    def auto(self):
        """Points by tests."""
        return _tidy(sum(mark.points or 0 for mark in self.marks if not mark.manual))

    @property
    def by_hand(self):
        """Points given by hand so far."""
        return _tidy(sum(mark.points or 0 for mark in self.marks if mark.manual))

    @property
    def total(self):
        """All points so far."""
        return _tidy(self.auto + self.by_hand)

    @property
    def pending(self):
        """What the student waits for: marks by hand that can change the final points, and corrections."""
        unmarked = [mark for mark in self.marks if mark.points is None]
        highest = self.total + sum(mark.possible for mark in unmarked)
        can_change = adjustments.apply(self.adjustments, highest, self.full_marks) != self.final
        questions = [mark.question for mark in unmarked if can_change]
        undecided = [one.kind for one in self.adjustments if one.amount is None]
        return questions + undecided or ["correction"] * self.is_held


def _tidy(number):
    number = round(float(number), 6)
    return int(number) if number == int(number) else number


def grade(autograder, submission, result=None):
    """A submission's marks before anything is marked by hand. Without a `result`, nothing was run, for its ``reason``."""
    result = result or {"tests": {}, "lost": {}, "failed": submission.reason}
    reason = result.get("failed") or _withheld(result)
    marks = tuple(_mark(question, result, reason) for question in autograder.questions)
    if not reason:
        marks = tuple(_prefer_copy(question, mark, result) for question, mark in zip(autograder.questions, marks))
        marks = _explain_wrong_numbers(autograder, marks, submission)
    blank = confirm_questions(result.get("unanswered", ()), submission.beside, autograder)
    marks = tuple(mark._replace(points=0, unanswered=True) if mark.question in blank else mark for mark in marks)
    flags = (*submission.flags, *result.get("odd", ()))
    unfinished = result["failed"] if result.get("unsure") else "" if reason else result.get("unfinished", "")
    if unfinished and all(mark.manual or mark.points == mark.possible for mark in marks):
        unfinished = ""
    if unfinished:
        marks = tuple(_suspend(mark, bool(reason)) for mark in marks)
        remedy = "grade again" if reason else "grade again with a higher TIME="
        flags += (f"not finished, {unfinished}: {remedy}, or give points in manual.csv",)
    notes = (*result.get("remarks", ()), *result.get("errors", ()))
    repeated = {mark.question: mark.second_try for mark in marks if mark.second_try}
    flags += second_tries.list_flags(repeated)
    flags += second_tries.list_guard_flags(result.get("replaced_in_tries", {}))
    listed = second_tries.list_entries(repeated, {mark.question: mark.changed for mark in marks if mark.changed})
    listed += (("unfinished", unfinished),) if unfinished else ()
    graded = Grade(submission.student, submission.source, marks, reason, flags, notes, listed)
    graded = graded._replace(full_marks=autograder.full_marks)
    has_run = not result.get("failed")
    return graded._replace(unfinished=unfinished, has_run=has_run, is_withheld=has_run and bool(reason))


def _suspend(mark, has_failed):
    """The mark of an unfinished run: it waits, unless the rest of the run could not have changed it."""
    is_final = not has_failed if mark.manual else mark.points == mark.possible
    return mark if is_final else mark._replace(points=None)


def _prefer_copy(question, mark, result):
    """The mark for the answer as it was at the question's check, if that is better than `mark`."""
    copies = result.get("copies", {})
    copy = copies.get(question.name)
    if not copy:
        return mark
    if "tests" not in copy:
        remark = f"a second try, with the values at this question's check, was stopped: {copy['stopped']}"
        return mark._replace(reason="; ".join(filter(None, [mark.reason, remark])))
    tried = {name: one["tests"] for name, one in copies.items() if "tests" in one}
    right = {name: tests for name, tests in tried.items() if all(test["passed"] for test in tests.values())}
    at_check = {
        "tests": result["tests"] | right | {question.name: copy["tests"]},
        "lost": {},
        "second_tries": {question.name: copy.get("second_tries", {})},
    }
    other = _mark(question, at_check, "")._replace(changed=tuple(copy["changed"]))
    # The student's own earlier answer explains the same points better than a stand-in does.
    spares_stand_in = mark.second_try and mark.second_try.passed and not other.second_try
    # A visible test has no points, but its failure on a reused name would contradict the mark.
    passes_more = sum(test["passed"] for test in other.tests) > sum(test["passed"] for test in mark.tests)
    is_truer = other.points == mark.points and (spares_stand_in or passes_more)
    return other if other.points > mark.points or is_truer else mark


def _explain_wrong_numbers(autograder, marks, submission):
    """The marks, with a remark on every failed test of numbers whose function has failed too."""
    failed = {
        (question.name, test.name)
        for question, mark in zip(autograder.questions, marks)
        for test, result in zip(question.tests, mark.tests)
        if not result["passed"] and result["message"]
    }
    if failed.isdisjoint(autograder.subjects.numbers) or not (notebook := submission.data):
        return marks
    code = [cell.source for cell in notebooks.read(notebook, with_pictures=False) if cell.kind == "code"]
    remarks = explain_numbers(autograder.subjects, failed, code)
    explained = []
    for question, mark in zip(autograder.questions, marks):
        tests = []
        for test, result in zip(question.tests, mark.tests):
            if remark := remarks.get((question.name, test.name)):
                result = result | {"message": f"{result['message']}\n{remark}"}
            tests.append(result)
        explained.append(mark._replace(tests=tuple(tests)))
    return tuple(explained)


def _withheld(result):
    """Why the tests' results do not count, or ""."""
    why = []
    if result.get("replaced"):
        names = ", ".join(result["replaced"][:5]) + (" and more" if len(result["replaced"]) > 5 else "")
        why.append(f"the notebook replaced {names}")
    if result.get("forged"):
        why.append(result["forged"])
    return f"no marks by tests: {'; '.join(why)}" if why else ""


def _mark(question, result, reason):
    """One question's mark. Points are the autograder's; the run says only which tests passed."""
    if question.manual:
        nothing = result.get("failed")  # nothing was handed in, so there is nothing to mark
        return Mark(question.name, 0 if nothing else None, _tidy(question.points), True)
    said = result["tests"].get(question.name, {})
    lost = result["lost"].get(question.name, "")
    repeated = result.get("second_tries", {}).get(question.name, {})
    right = {name for name, own in result["tests"].items() if all(one["passed"] for one in own.values())}
    tests = []
    outcomes = []
    for test in question.tests:
        one = said.get(test.name, {"passed": False, "message": ""})
        passed = one["passed"] is True and not lost
        message = one["message"]
        if not passed and test.name in repeated:
            second = repeated[test.name]
            passed = second["passed"] is True
            outcomes.append(second)
            if passed:
                message = "Passed in a second try."
            elif not right.issuperset(second["replaced"]):  # otherwise the student can reproduce the first message
                message = f"Also failed in a second try:\n{second['message']}"
        tests.append(
            {"description": test.description, "points": _tidy(test.points), "passed": passed, "message": message}
        )
    earned = sum(test["points"] for test in tests if test["passed"])
    if question.all_or_nothing and not all(test["passed"] for test in tests):
        earned = 0
    why = lost or ("" if said else "its tests left no result")
    if stopped := result.get("second_tries_stopped", {}).get(question.name):
        remark = f"a second try, with the library in place of your earlier answers, was stopped: {stopped}"
        why = f"{why}; {remark}" if why else remark
    wrong = sorted({name for second in outcomes for name in second["replaced"]} - right)
    visible_failed = any(not test.hidden and not one["passed"] for test, one in zip(question.tests, tests))
    return Mark(
        question.name,
        0 if reason else _tidy(earned),
        _tidy(question.points),
        False,
        tuple(tests),
        "" if result.get("failed") else why,
        second_try=None if reason else second_tries.summarize(outcomes, wrong, visible_failed),
    )
