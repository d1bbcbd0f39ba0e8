# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `recovery`: watch workers and containers recover from a fault."""

from __future__ import annotations

from ...module_utils.node.faults.fault_kinds import RESTARTING
from ...module_utils.records.measurements.faults import RecoveryResult
from ..measure.measures import Measure
from ..settings import fault_plans
from . import timing
from .base import Arguments, Span
from .faults import FaultPhase, is_steady
from .step import Step, StepOptions


class RecoveryPhase(FaultPhase[RecoveryResult]):
    name = module = host = "recovery"
    title = "Watch workers and containers recover"
    result = RecoveryResult
    run_settings = ("await_deadline",)
    watches = "load-over"
    on_timeline = ("started", "ended")
    comparable = (
        Measure("worker-detection", "Loss detected", "s", paths=("loss.detection",), row=180),
        Measure("replicas-restored", "Replicas restored", "s", paths=("loss.restored",), row=190),
    )

    def needs_running(self, step: Step) -> bool:
        return "fault" in step and step["fault"]["steady"]

    def gave_up(self, measurements: RecoveryResult) -> bool:
        return measurements.settled is False

    def arguments(self, options: StepOptions) -> Arguments:
        factor = options["clock_factor"]
        arguments = {"interval": min(1.0, 2 / factor), "clock_factor": factor, "beside": options["run_dir"]}
        restarts = options["fault"].get("kind") in RESTARTING and not options["fault"].get("final")
        return {**arguments, "steady": is_steady(options) or None, "_restarts": restarts or None}

    def steady_since(self, measurements: RecoveryResult) -> float | None:
        return measurements.ended if measurements.settled else None

    def estimate(self, options: StepOptions) -> Span:
        """Estimate the time from the step's start until the cluster has recovered."""
        scheduling = options["containers"] * timing.SCHEDULE
        fault = options["fault"]
        if is_steady(options):
            fault = fault | {"span": fault["last"]}
        recovery_seconds = fault_plans.estimate_recovery(fault, timing.speed_up(options), scheduling)
        low, high = (fault["last"], fault["last"]) if is_steady(options) else timing.estimate_creation(options)
        return low + recovery_seconds[0], high + recovery_seconds[1]
