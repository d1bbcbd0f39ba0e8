# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `provoke`, for reproducers: the generator acts as the workers, and runs the trial of the scenario's defect."""

from __future__ import annotations

from ...module_utils.generator.phases.provoke import trials
from ...module_utils.generator.phases.provoke.bench import SET_UP_TIMEOUT
from ...module_utils.node.sampler import counters
from ...module_utils.records.measurements.provoked import ProvokeResult, RepeatedReports, Scans, Window
from ...module_utils.records.measurements.tree import Measurements
from ..measure.processes.heartbeat_commits import commits_at
from .base import Arguments, Phase, Span
from .folding import FoldInput
from .step import StepOptions


class Provoke(Phase[ProvokeResult]):
    name = trials.PHASE
    title = "Provoke the defect"
    result = ProvokeResult
    module = "_provoke"
    private = True
    beside = "never"
    resume = "never"
    changes_load = True
    begins = (name, "started")

    def arguments(self, options: StepOptions) -> Arguments:
        return {"defect": options["_reproduces"]}

    def deadline(self, options: StepOptions) -> float:
        return self.estimate(options)[1] + 3 * SET_UP_TIMEOUT

    def estimate(self, options: StepOptions) -> Span:
        return trials.TRIALS[options["_reproduces"]].seconds

    def fold(self, run: FoldInput) -> Measurements:
        """Add what the manager allocated or committed during the trial."""
        result, added = run.measurements.provoke, ProvokeResult()
        for manager in run.seen.resources.managers:
            # The allocations are recorded at every scrape, but the commits only when they change.
            for series in counters.decode(manager.counters.allocated):
                if ends := _scrapes_around(result.scans, series):
                    added.scans = result.scans | Scans(allocated=ends[1][1] - ends[0][1])
                commits = counters.decode(manager.counters.commits)
                if len(commits) == 1 and (ends := _scrapes_around(result.heartbeats, series)):
                    before, after = (commits_at(commits[0], at) for at, _value in ends)
                    added.heartbeats = result.heartbeats | RepeatedReports(commits=int(after - before))
        return Measurements(provoke=result | added) if added else Measurements()


def _scrapes_around(window: Window, series: list[tuple[float, float]]) -> list[tuple[float, float]]:
    """Return the last scrape before a measurement and the first after it, or nothing if either is missing."""
    before, after = (
        [scrape for scrape in series if began and ended and began <= scrape[0] <= ended]
        for began, ended in ((window.quiet_from, window.measured_from), (window.measured_to, window.quiet_to))
    )
    return [before[-1], after[0]] if before and after else []
