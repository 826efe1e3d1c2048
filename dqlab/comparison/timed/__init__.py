"""Comparisons by the time to an accuracy on several links: `dqlab.compare` with ``links=``.

Iterates do not depend on the link. So every variant of an entry gets its best step size once, and each link then picks
the variant that is fastest on it.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

from ...algorithms._engine.ledger import Prices
from ...clock import Clock
from ...protocols import Problem
from .._race.tuning import Candidate
from ..entries import Entry
from ..entries.edges import Edges, report_edges
from ..variants import Variant, group_variants, list_rivals, write_label
from .arrival import check_arrivals, check_gradients, run_to_accuracy, time_arrivals
from .search import StepSearch, rank_candidate
from .timings import Stopwatch, build_links

__all__ = [
    "StepSearch",
    "build_links",
    "check_arrivals",
    "check_gradients",
    "run_to_accuracy",
    "tune_for_links",
]


class Pick(NamedTuple):
    """The variant of an entry that runs on one link."""

    label: str  # of its trials
    settings: dict[str, object]
    edges: tuple[str, ...]
    prices: Prices  # in seconds


class Plan(NamedTuple):
    """The outcome of tuning: the entries to run, and which of them stands for which entry on which link."""

    entries: dict[str, Entry]
    picks: dict[str, dict[str, Pick]]  # by link and name
    specs: dict[str, object]  # the entries as they were given, with their tuned values
    edges: dict[str, str]  # as in `Comparison`


def tune_for_links(
    variants: Mapping[str, Variant], search: StepSearch, links: Mapping[str, Clock], example: Problem
) -> Plan:
    """Tune every variant, and pick each entry's fastest on every link; if none arrives, the one that gets closest."""
    for label, entry in search.entries.items():
        if "link" in dict(entry.options):
            raise ValueError(f"links: they time all entries, so {variants[label].name!r} cannot have a link of its own")
    best = search.find_best(list_rivals(variants))
    stopwatch = Stopwatch(example)
    families = group_variants(variants)
    closest = [min(own, key=lambda label: rank_candidate(best[label])) for own in families.values()]
    search.refine_missed([label for label in closest if search.score(label).missed])
    # Another step size may not fail, and then this variant could be the fastest.
    search.replace_diverged([label for label, one in best.items() if one.failed])
    prices = {
        link: {label: stopwatch.settle(clock, one.entry) for label, one in best.items()}
        for link, clock in links.items()
    }

    def find_fastest(link: str, name: str) -> str:
        return min(families[name], key=lambda label: score_variant(best[label], prices[link][label]))

    while search.replace_diverged([find_fastest(link, name) for link in links for name in families]):
        pass  # another variant may be the fastest now
    plan = Plan({}, {link: {} for link in links}, {}, {})
    edges: dict[str, Edges] = {}
    labels: dict[str, str] = {}  # of the search, by those of the plan
    for link in links:
        for name in families:
            label = find_fastest(link, name)
            settings, own_edges = search.describe(label, variants[label])
            pick = Pick(write_label(name, settings), settings, tuple(own_edges), prices[link][label])
            edges[pick.label] = own_edges
            labels[pick.label] = label
            plan.picks[link][name] = pick
            plan.entries[pick.label] = best[label].entry
            if isinstance(variants[label].entry, Mapping):
                plan.specs[pick.label] = {**variants[label].entry, **best[label].settings}
    chosen = {pick.label: pick.settings for picks in plan.picks.values() for pick in picks.values()}
    failing = search.report_failing_choices(labels.values())
    unreliable = {name for name, label in labels.items() if label in failing}
    return plan._replace(edges=report_edges(edges, chosen, can_extend=False, warned=unreliable))


def score_variant(best: Candidate, prices: Prices) -> tuple[bool, int, bool, float]:
    """As `rank_candidate`, but with the time on one link in place of the cost."""
    is_diverged, failed, score = rank_candidate(best)
    if score.missed:
        return is_diverged, failed, True, score.error
    return is_diverged, failed, False, float(time_arrivals(best.rows, prices).mean())
