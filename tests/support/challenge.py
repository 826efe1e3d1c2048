"""A short version of the challenge."""

from dqlab.coursework.challenge import problems


def _short(seed):
    dense, *_, tiny, _ = problems.tasks(seed)
    return [dense._replace(repeats=1), tiny._replace(repeats=1)]
