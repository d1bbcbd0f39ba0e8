# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `probe`: poll every manager during a fault, to time the outage."""

from __future__ import annotations

from ...module_utils.generator.phases.faults.probe import STREAMS
from ...module_utils.records.measurements.faults import ProbeResult
from ..measure.measures import Measure
from .base import Arguments
from .faults import FaultPhase, is_steady
from .planned_load import Demand
from .recovery import RecoveryPhase
from .step import StepOptions


def puts_writes_at_risk(options: StepOptions) -> bool:
    return "fault" in options["step"] and options["fault"].get("role") in ("leader", "follower")


class OutagePollsPhase(FaultPhase[ProbeResult]):
    name = module = "probe"
    title = "Probe reads and writes"
    result = ProbeResult
    run_settings = ("probe_rate",)
    host = "probes"
    until = (RecoveryPhase.name, "probe-end")
    on_timeline = ("started", "ended")
    comparable = (
        Measure("failover-election", "Election of a leader", "s", paths=("failover.election",), row=160),
        Measure("write-outage", "Write outage", "s", paths=("failover.write_outage",), row=170),
    )

    def arguments(self, options: StepOptions) -> Arguments:
        arguments: Arguments = {
            "seconds": super().deadline(options),
            "rate": options["fault"]["probe_rate"],
            "shares_host_with": options["shares_host_with"],
        }
        if puts_writes_at_risk(options):
            own_folder = f"/{options['step']['fault']['keys'][RecoveryPhase.name]}" if is_steady(options) else ""
            arguments |= {
                "_fault_markers": options["run_dir"] + own_folder,
                "_fault_after": options["fault"]["after"],
                "_creates_only": options["step"]["key"] == options["first_cut"],
            }
        return arguments

    def add_demand(self, demand: Demand, options: StepOptions) -> None:
        rate = options["probe_rate"] * len(STREAMS) * len(options["managers"])
        demand.polls = max(demand.polls, round(rate * super().deadline(options)))

    def deadline(self, options: StepOptions) -> float:
        return super().deadline(options) + 60
