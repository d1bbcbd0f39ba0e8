# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `settle`: delete all services of the run, then wait."""

from __future__ import annotations

import copy

from ...module_utils.records.measurements.services import SettleResult
from ...module_utils.records.measurements.tree import Measurements
from ...module_utils.text.units import pluralize
from ..measure.rounds import with_caveats
from ..settings.model import Settings
from . import timing
from .base import NOTE, Arguments, Lines, Phase, Span
from .folding import FoldInput
from .planned_load import Demand, PlannedLoad
from .step import Step, StepOptions


class Settle(Phase[SettleResult]):
    name = module = "settle"
    title = "Delete the services and let the cluster settle"
    result = SettleResult
    settings = ("settle",)
    beside = "never"
    resume = "never"
    needs_services = changes_load = merged = True
    begins = (name, "started")

    def arguments(self, options: StepOptions) -> Arguments:
        return {"seconds": _seconds_per_round(options)}

    def deadline(self, options: StepOptions) -> float:
        return _seconds_per_round(options) + options["cleanup_deadline"] + options["containers"] / 5

    def apply(self, load: PlannedLoad, step: Step, settings: Settings) -> None:
        load.clear()

    def add_demand(self, demand: Demand, options: StepOptions) -> None:
        demand.services = demand.containers = 0

    def estimate(self, options: StepOptions) -> Span:
        return _seconds_per_round(options), _seconds_per_round(options) + timing.FINISH_SECONDS

    def describe(self, options: StepOptions) -> Lines:
        rounds = options["step"]["rounds"]
        yield (
            "Repeats",
            f"the load {pluralize(rounds, 'time')}; each round deletes the services, lets the cluster settle for "
            f"{timing.time_text(_seconds_per_round(options))}, and checks what is left",
        )
        if rounds < 3:
            yield (
                NOTE,
                "One round shows only a before-and-after difference. Telling a leak from noise needs at least two "
                "rounds, preferably three (warren_load_rounds).",
            )

    def fold(self, run: FoldInput) -> Measurements:
        """Share the caveats between this phase's read latencies and the cleanup's, since only the slower are judged."""
        settle, cleanup = copy.deepcopy((run.measurements.settle, run.measurements.cleanup))
        spreads = settle.reads.response_time, cleanup.reads.response_time
        for statistic in spreads[0].statistics.keys() & spreads[1].statistics.keys():
            figures = [spread.statistics[statistic] for spread in spreads]
            for spread, figure in zip(spreads, figures, strict=True):
                spread[statistic] = with_caveats(figure, figures)
        return Measurements(settle=settle, cleanup=cleanup) if all(spreads) else Measurements()


def _seconds_per_round(options: StepOptions) -> float:
    """Return the seconds to wait in each round. The setting ``settle`` is the total for all rounds."""
    return options["settle"] / options["step"]["rounds"]
