# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stored runs of qualify.yml, which a test can change before it reads their scorecard.

`green` is of Warren v1.6.0. `with-worker` also has the part `worker`, and `with-hybrid` that and the part `hybrid`.
`defaults` is of v1.6.0, tested by warren.load 0.11.0 with no setting. `release`, the README's, embeds containerd.
`red` is of a build that notices neither dead containers nor dead nodes, and never syncs.
"""

from __future__ import annotations

import copy
import dataclasses
import functools
import json
import pickle
import tarfile
from unittest import mock

from ansible_collections.warren.load.plugins.module_utils.records.measurements.defects import DefectRow
from ansible_collections.warren.load.plugins.plugin_utils.measure import defects
from ansible_collections.warren.load.plugins.plugin_utils.qualify import part_results, scorecard
from ansible_collections.warren.load.plugins.plugin_utils.qualify.parts import Part, Qualification
from ansible_collections.warren.load.plugins.plugin_utils.results import loader
from ansible_collections.warren.load.plugins.plugin_utils.series.record import PARTS, Series

from .worlds import COLLECTION

CASES = COLLECTION / "tests/unit/plugins/plugin_utils/golden/scorecards"
OBSTACLES = {"leader-loss": "manager-join is not listed as fixed", "restart": "manager-restart is not listed as fixed"}
_LOADED = {}


@functools.cache
def _files(name):
    with tarfile.open(CASES / f"{name}.tar.xz") as archive:
        return {member.name: archive.extractfile(member).read() for member in archive}


def _load_once(path):
    """Masking a run's results is most of a scorecard's cost, and a test changes only one or two of the runs."""
    content = path.read_bytes()
    if content not in _LOADED:
        _LOADED[content] = pickle.dumps(loader.load(path))
    return pickle.loads(_LOADED[content])


class Stored:
    """A stored qualification, whose runs a test can change."""

    def __init__(self, name, home):
        for path, content in _files(name).items():
            (home / path).parent.mkdir(parents=True, exist_ok=True)
            (home / path).write_bytes(content)
        self.series = Series.find(home, "qualify", next(home.glob("qualify-*")).name)
        self.plan = Qualification([Part(name, "") for name in self.series.order()], OBSTACLES, [])
        self._paths = {
            run.side: self.series.folder / run.side / run.run / "results.json" for run in self.series.attempts
        }
        self.runs = {name: json.loads(path.read_bytes()) for name, path in self._paths.items()}

    def add_reproducer(self, defect, state, like="load", **answer):
        """Add a reproducer to the plan. Its run is a copy of another part's, with the given answer."""
        attempt = next(run for run in self.series.attempts if run.side == like)
        self.series.identity[PARTS] = [*self.series.order(), defect]
        self.series.attempts.append(dataclasses.replace(attempt, side=defect))
        self.plan.parts.append(Part(defect, "", tests=(defect,)))
        self._paths[defect] = self.series.folder / defect / attempt.run / "results.json"
        self._paths[defect].parent.mkdir(parents=True)
        self.runs[defect] = run = copy.deepcopy(self.runs[like])
        run["environment"]["reproduces"] = defect
        run["measurements"]["defects"][defect] = {"state": state, "note": "the evidence", **answer}
        return run

    def choose(self, *names):
        """Keep only these parts, as `part` does."""
        self.series.attempts = [run for run in self.series.attempts if run.side in names]
        chosen = [part for part in self.plan.parts if part.name in names]
        self.plan = dataclasses.replace(self.plan, parts=chosen, only=names)

    def list_as_fixed(self, defect):
        self.plan.fixed.append(defect)
        for run in self.runs.values():
            run["run"]["fixed"] = list(self.plan.fixed)
            rows = {name: DefectRow(**row) for name, row in run["measurements"]["defects"].items()}
            (judgement,) = defects.judge(rows, [defect])
            run["judgement"]["objectives"].append(judgement)
            if judgement["verdict"] == "fail":
                run["judgement"].update(verdict="fail", green=False)

    def objective(self, part, name):
        return next(row for row in self.runs[part]["judgement"]["objectives"] if row["id"] == name)

    def miss(self, part, name, verdict="fail", **fields):
        self.objective(part, name).update(
            {"verdict": verdict, "level": "missed", "failing": True, "value": 999} | fields
        )
        self.runs[part]["judgement"].update(verdict=verdict, green=False)

    def card(self):
        for name, path in self._paths.items():
            path.write_text(json.dumps(self.runs[name]))
        with mock.patch.object(part_results, "load", _load_once):
            return scorecard.report(self.series, self.plan)

    def row(self, name):
        return next(row for row in self.card().rows if row.check.id == name)

    def outcome(self):
        """The verdict, and the rows that failed."""
        card = self.card()
        assert card.green == (card.verdict == "pass") == (not card.problems)
        return card.verdict, [row.check.id for row in card.rows if row.state == "failed"]
