# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `provoke`, for reproducers: the generator acts as the workers, and runs the trial of the scenario's defect."""

from __future__ import annotations

from ...module_utils.generator.phases.provoke import trials
from ...module_utils.generator.phases.provoke.bench import SET_UP_TIMEOUT
from ...module_utils.node.sampler import counters
from ...module_utils.records.measurements.provoked import ProvokeResult, Scans
from ...module_utils.records.measurements.tree import Measurements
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
        """Add what the manager allocated during the trial of container scans."""
        result = run.measurements.provoke
        for manager in run.seen.resources.managers:
            for series in counters.decode(manager.counters.allocated):
                before = _between(series, result.scans.quiet_from, result.scans.measured_from)
                after = _between(series, result.scans.measured_to, result.scans.quiet_to)
                if before and after:
                    scans = result.scans | Scans(allocated=after[0] - before[-1])
                    return Measurements(provoke=result | ProvokeResult(scans=scans))
        return Measurements()


def _between(series: list[tuple[float, float]], began: float | None, ended: float | None) -> list[float]:
    return [value for at, value in series if began and ended and began <= at <= ended]
