# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Refuse a scenario whose steps are each within the limits, but not together."""

from ...module_utils.api.known_defects import RECORDS
from ...module_utils.records import limits
from .schedule import Schedule


def excess_error(schedule: Schedule, generators: int) -> str:
    """Return a sentence about the first total that is past its limit, or "" if none is."""
    demand, run = schedule.demand, schedule.run
    keeps_records = RECORDS.id not in (*run["fixed"], *run["repairs"])
    shared = schedule.distributed_steps if generators > 1 else []
    shared_calls = max((schedule.options(schedule.step(key))["latency_calls"] for key in shared), default=0)
    totals = (
        (demand.services, "services", limits.MAX_SERVICES, "lower services, or create them less often"),
        (demand.containers, "containers", limits.MAX_CONTAINERS, "lower services, replicas or scale_to"),
        (
            demand.records if keeps_records else 0,
            "container records that Warren keeps",
            limits.MAX_CONTAINERS,
            "lower services, replicas, rounds or repeat, or set churn_purge",
        ),
        (demand.replaced, "replacements", limits.MAX_REPLACED, "lower hold, churn or repeat"),
        (demand.calls, "timed calls", limits.MAX_CALLS, "lower latency_calls, latency_rate, latency_seconds or repeat"),
        (
            shared_calls / generators,
            "calls on one generator",
            limits.MAX_SHARE,
            "lower latency_calls, or add generators",
        ),
        (demand.polls, "outage polls", limits.MAX_CALLS, "lower probe_rate, fault_after or await_deadline"),
        (
            schedule.max_seconds / limits.DAY,
            "days if each lasts until its deadline",
            limits.MAX_RUN_DAYS,
            "lower hold, rounds, repeat or the deadlines",
        ),
    )
    return next((error for total in totals for error in limits.excess("The run's steps", *total)), "")
