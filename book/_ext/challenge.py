"""The directive ``challenge-baselines``: what the challenge's baselines reach, drawn and in a table, from the scores kept with the library."""

from docutils import nodes
from sphinx.util.docutils import SphinxDirective

IN_COLOUR = 6  # the size of the palette


class Baselines(SphinxDirective):
    """A picture of the gap against the bits, and the scores behind it."""

    def run(self):
        import pandas as pd

        from dqlab import figures
        from dqlab.coursework import challenge
        from dqlab.coursework.challenge import keep

        self.env.note_dependency(str(keep.KEPT))
        self.env.note_dependency(str(keep.EXTENDED))
        scores = sorted(challenge.baseline_scores(extended=True), key=lambda score: -score.points)
        figure = challenge.pictures.curves(scores[:IN_COLOUR], scores[IN_COLOUR:], called="the others", columns=2)
        best = ", ".join(
            f"on {problems[0].name} {min(zip((p.curve[-1] for p in problems), scores))[1].name}"
            for problems in zip(*(score.problems for score in scores))
        )
        words = f"The gap to the minimum against the bits spent, a panel for each problem. With the largest budget the closest are: {best}."
        totals = {
            score.name: {"score": _format(score.points, 3), "unbiased": "yes" if score.unbiased else "no"}
            for score in scores
        }
        parts = {score.name: {p.name: _format(p.score, 2) for p in score.problems} for score in scores}
        tables = [
            figures.table(pd.DataFrame(rows).T.rename_axis("baseline"), caption, fold=fold).html
            for rows, caption, fold in (
                (totals, "Scores of the baselines, in digits", False),
                (parts, "Scores on each problem", True),
            )
        ]
        return [nodes.raw("", figures.show(figure, words).html + "".join(tables), format="html")]


def _format(points, decimals):
    """A score without a negative zero."""
    return f"{round(points, decimals) + 0.0:.{decimals}f}"


def setup(app):
    app.add_directive("challenge-baselines", Baselines)
