# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `recovery`: watch workers and containers recover from a fault."""

from __future__ import annotations

from ansible_collections.warren.load.plugins.plugin_utils.results.measures import Measure
from ansible_collections.warren.load.plugins.plugin_utils.settings import fault_plans

from . import timing
from .base import Arguments, Options, Span
from .faults import FaultPhase


class Recovery(FaultPhase):
    name = module = host = "recovery"
    title = "Watch workers and containers recover"
    run_settings = ("await_deadline",)
    watches = "load-over"
    on_timeline = ("started", "ended")
    yields = ("loss",)
    comparable = (
        Measure("worker-detection", "Loss detected", "s", paths=("loss.detection",), row=180),
        Measure("replicas-restored", "Replicas restored", "s", paths=("loss.restored",), row=190),
    )

    def arguments(self, options: Options) -> Arguments:
        factor = options["clock_factor"]
        return {"interval": min(1.0, 2 / factor), "clock_factor": factor, "beside": options["run_dir"]}

    def estimate(self, options: Options) -> Span:
        """Estimate the time from the first create until the cluster has recovered."""
        scheduling = options["containers"] * timing.SCHEDULE
        after = fault_plans.estimate_recovery(options["fault"], timing.speed_up(options), scheduling)
        low, high = timing.estimate_creation(options)
        return low + after[0], high + after[1]
