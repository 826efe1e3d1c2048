"""Whatever a user does, the page shows for each table what a naive model of the documented rules predicts."""

import dataclasses
import html
import os
import random
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

import dqlab as dq
from dqlab.workbench._table.copying import copy_used
from tests.support.sampling import sample_cases
from tests.support.widgets import Driver

N = 60
RNG = np.random.default_rng(0)
COLUMNS = pd.DataFrame(RNG.normal(20, 3, (N, 3)).round(1), columns=["age", "hiv", "hours"])
COLUMNS["hours"] = COLUMNS["hours"].mask(COLUMNS.index % 9 == 0, 99)  # a suspect
COLUMNS["outcome"] = RNG.choice(["ill", "watch", "well"], N)
COLUMNS["smoker"] = RNG.choice(["no", "yes"], N)
TARGETS = {"outcome": ["ill", "watch", "well"], "smoker": ["no", "yes"]}
DECISIONS = {"Treat that number as a gap": "gaps", "Use it as it is": "keep"}
UPLOADS = ["clinic.csv", "survey-2023.csv", "survey-2024.csv"]


@dataclasses.dataclass
class Expected:
    upload: str
    columns: list
    content: bytes = b""
    seen: set = dataclasses.field(default_factory=set)
    out: set = dataclasses.field(default_factory=set)
    target: str | None = None
    positive: str | None = None
    decision: str | None = None

    def list_out(self):
        return {name for name in self.columns if name in self.out and name != self.target}


class History:
    """Each action is done on the page and in the model. `tables` is by path, and ends with the open one."""

    def __init__(self, seed):
        self.rng = random.Random(seed)
        self.tables = {}
        self.clock = 0
        self.restart()

    @property
    def table(self):
        return [*self.tables.values()][-1]

    def draw_file(self):
        columns = ["age", *self.rng.sample(list(COLUMNS)[1:], self.rng.choice([3, 4, 4]))]
        self.rng.shuffle(columns)
        self.clock += 1
        return columns, COLUMNS[columns].assign(age=COLUMNS["age"] + self.clock).to_csv(index=False).encode()

    def arrive(self, table, before):
        """Open a table, whose new columns start as in the others. The page names all that it has left out unasked."""
        path = self.page.bench._data.choice.source
        self.tables.pop(path, None)
        elsewhere = {name for other in self.tables.values() for name in other.out & other.seen}
        table.out |= (set(table.columns) - table.seen) & elsewhere
        table.seen |= set(table.columns)
        self.tables[path] = table
        notice = html.unescape(self.page.bench._data._notice.value).partition("as in another table")[0]
        assert all(repr(name) in notice for name in table.list_out() - before)

    def upload(self):
        name = self.rng.choice(UPLOADS)
        table = Expected(name, *self.draw_file())
        versions = [one for one in self.tables.values() if one.upload == name]
        if versions:
            latest = versions[-1]
            out = set().union(*(one.out for one in versions))
            table = dataclasses.replace(latest, columns=table.columns, content=table.content)
            table = dataclasses.replace(table, seen=set(latest.seen), out=out)
            if any(table.target in one.out - {one.target} for one in versions):
                table.target = table.positive = None
        self.page.upload(name, table.content)
        self.arrive(table, versions[-1].out if versions else set())

    def upload_again(self):
        table = self.rng.choice(list(self.tables.values()))
        versions = [one for one in self.tables.values() if one.upload == table.upload]
        before = set(table.out)
        if table is not versions[-1]:
            table.out = set().union(*(one.out for one in versions))
        self.page.upload(table.upload, table.content)
        self.arrive(table, before)

    def return_to(self, path=None):
        path = path or self.rng.choice(list(self.tables))
        self.page.enter("Table", Path(path).name)
        self.tables[path] = self.tables.pop(path)

    def fail_to_upload(self):
        self.page.upload(self.rng.choice(UPLOADS), b"\x89PNG")
        self.return_to()

    def edit(self):
        table = self.table
        table.columns, table.content = self.draw_file()
        path = Path([*self.tables][-1])
        path.write_bytes(table.content)
        os.utime(path, (self.clock, self.clock))
        self.page.click("Export")  # any click reads the file again
        self.arrive(table, set(table.out))

    def tick(self):
        table = self.table
        name = self.rng.choice([name for name in table.columns if name not in ("age", table.target)])
        self.page.enter(name, name in table.out)
        table.out ^= {name}
        if name == "hours":
            table.decision = self.read_decision() if name not in table.out else None  # a tick may also be an answer

    def choose_target(self):
        table = self.table
        target = self.rng.choice([name for name in TARGETS if name in table.columns])
        if target != table.target:
            table.target, table.positive = target, None
        self.page.enter("Target column", target)

    def choose_class(self):
        if self.table.target in self.table.columns:
            self.table.positive = self.rng.choice(TARGETS[self.table.target])
            self.page.enter("Class", self.table.positive)

    def decide(self):
        if self.page.find("What to do"):
            label = self.rng.choice(list(DECISIONS))
            self.page.enter("What to do", label)
            self.table.decision = DECISIONS[label]
            self.table.out.discard("hours")

    def mistype(self):
        label, *values = self.rng.choice(
            [("Skip rows", "1", "abc", ""), ("Skip rows", "1-99", ""), ("Row limit", 0, 3000)]
        )
        for value in values:
            self.page.enter(label, value)

    def restart(self):
        self.page = Driver(dq.workbench.resume(question="sgd"))

    def read_decision(self):
        choice = self.page.bench._data.choice
        return next((field for field in DECISIONS.values() if "hours" in getattr(choice, field)), None)

    def check(self):
        table, data = self.table, self.page.bench._data
        has_target = table.target in table.columns
        assert data.choice.source == [*self.tables][-1] and set(data.choice.drop) == table.list_out()
        assert data.choice[1:3] == ((table.target, table.positive) if has_target else (None, None))
        assert self.read_decision() == (table.decision if "hours" in table.columns else None)
        assert len(self.page.find("Table").options) == len(self.tables) + 3
        if data.table:
            copy_used(data.table.keys, lambda name: Path("exported.csv"))
            assert set(pd.read_csv("exported.csv")) == set(table.columns) - table.list_out()


ACTIONS = {
    History.upload: 3,
    History.upload_again: 1,
    History.return_to: 3,
    History.fail_to_upload: 1,
    History.edit: 1,
    History.tick: 5,
    History.choose_target: 3,
    History.choose_class: 2,
    History.decide: 2,
    History.mistype: 1,
    History.restart: 1,
}


@pytest.mark.parametrize("seed", sample_cases(range(12), step=4))
def test_every_table_owns_its_settings(seed):
    history = History(seed)
    history.upload()
    for action in history.rng.choices(list(ACTIONS), list(ACTIONS.values()), k=60):
        print(action.__name__)
        action(history)
        history.check()
    history.restart()
    for path in list(history.tables):
        history.return_to(path)
        history.check()
