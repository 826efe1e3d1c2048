"""Pages of feedback: self-contained and offline, in light and dark mode, usable on a phone and with a keyboard."""

import functools
import statistics
from pathlib import Path

from ..complaints import split
from . import class_list, typeset

TEMPLATES = Path(__file__).parents[1] / "templates"


@functools.cache
def _template(name):
    import jinja2

    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader(TEMPLATES),
        autoescape=True,
        trim_blocks=True,
        lstrip_blocks=True,
        undefined=jinja2.StrictUndefined,
    )
    environment.filters["points"] = lambda number: f"{number:g}"
    environment.filters["rubric"] = _rubric
    environment.filters["typeset"] = typeset.convert_formulas
    return environment.get_template(name)


def _rubric(text):
    """A rubric's Markdown as HTML. It is the master's own text."""
    from nbconvert.filters.markdown_mistune import markdown2html_mistune

    return markdown2html_mistune(text)


def page(name, **content):
    """A page from the template of a name.

    Parameters
    ----------
    name : str
        A file in ``templates/``.
    **content
        The template's variables; text is escaped unless the template marks it as safe.

    Returns
    -------
    str
        HTML.
    """
    return _template(name).render(**content)


def student_page(autograder, grade):
    """What a student gets back.

    Parameters
    ----------
    autograder : dqlab.grading.autograder.Autograder
    grade : dqlab.grading.marks.Grade

    Returns
    -------
    str
        HTML. It shows each test's description and message, never its source.
    """
    pairs = list(zip(autograder.questions, grade.marks))
    answered = [(question, mark) for question, mark in pairs if not mark.is_left_out]
    left_out = [(question, mark) for question, mark in pairs if mark.is_left_out]
    return page("feedback.html", autograder=autograder, grade=grade, answered=answered, left_out=left_out)


def instructor_page(autograder, grades, links, complaints=(), marking=None, names=None, notes=()):
    """All students on one page: those to look at first, a histogram, how each question went.

    Parameters
    ----------
    autograder : dqlab.grading.autograder.Autograder
    grades : list of Grade
    links : dict
        Each student's page.
    complaints : iterable of str
        Errors and warnings, as ``by_hand.merge`` gives them.
    marking : dict, optional
        For each question that is marked by hand, the page with all answers to it.
    names : dict, optional
        Each student's name.
    notes : iterable of str
        Routine news.

    Returns
    -------
    str
        HTML.
    """
    ordered = sorted(grades, key=lambda grade: (not (grade.reason or grade.flags), grade.student))
    present = [grade for grade in grades if not grade.is_missing]
    totals = [grade.final for grade in present]
    errors, warnings = split(complaints)
    return _template("index.html").render(
        autograder=autograder,
        grades=ordered,
        links=links,
        names=names or {},
        errors=errors,
        warnings=warnings,
        notes=list(notes),
        marking=marking or {},
        submitted=sum(grade.is_submission for grade in grades),
        lists=class_list.collect_lists(grades),
        bars=histogram(totals, autograder.full_marks),
        means=_means(autograder, present),
        median=statistics.median(totals) if present else 0,
        waiting=sum(bool(grade.pending) for grade in grades if grade.is_submission),
        troubled=sum(bool(grade.reason or grade.flags) for grade in grades),
    )


def histogram(totals, possible, bins=10):
    """How many students have how many points.

    Parameters
    ----------
    totals : list of float
    possible : float
        The largest possible number of points.
    bins : int

    Returns
    -------
    list of dict
        ``low``, ``high`` (points), ``count``, and ``share`` of the largest count.

    Examples
    --------
    >>> from dqlab.grading.reporting import feedback
    >>> [bar["count"] for bar in feedback.histogram([0, 9, 10], 10, bins=2)]
    [1, 2]
    """
    width = (possible or 1) / bins
    counts = [0] * bins
    for total in totals:
        counts[min(int(total / width), bins - 1)] += 1
    largest = max(counts) or 1
    edges = [(i * width, (i + 1) * width) for i in range(bins)]
    return [{"low": low, "high": high, "count": n, "share": n / largest} for (low, high), n in zip(edges, counts)]


def _means(autograder, grades):
    """For each question the mean share of its points among marked submissions, or None."""
    means = []
    for i, question in enumerate(autograder.questions):
        points = [grade.marks[i].points for grade in grades if grade.marks[i].points is not None]
        own = [grade.marks[i] for grade in grades if grade.has_run]
        # Until a marker begins, the only points of a written question are the zeros of those who left it empty.
        is_begun = any(mark.points is not None and not (mark.unanswered and not mark.points) for mark in own)
        is_unmarked = not is_begun and any(mark.points is None for mark in own)
        share = statistics.fmean(points) / question.points if points and question.points and not is_unmarked else None
        means.append({"name": question.name, "manual": question.manual, "of": question.points, "share": share})
    return means
