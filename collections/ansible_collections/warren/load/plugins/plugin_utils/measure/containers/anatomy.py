# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Split the time from a create call to running containers into stages, and compare them with Warren's timers.

Each stage's duration is a mean over all containers, because means can be added. If a stage's start or end was not
observed, only a lower and an upper bound are given. The bounds follow from two facts: the combined duration of the
stage and its neighbours was measured, and a wait for a timer lasts at most one period.
"""

from __future__ import annotations

import math
import typing as t

from ....module_utils.api.timers import HEARTBEAT, WORKER_POLL
from ....module_utils.records.measurements.tree import Measurements
from ...results.model import AnatomyRow, Environment
from ..clocks import Clocks
from ..rounds import in_rounds

Span = tuple[float, float]

STEPS = ("commit", "scheduler tick", "assignment", "worker poll", "start", "heartbeat", "look")
MEANING = {
    "commit": "the create is sent, committed and acknowledged",
    "scheduler tick": "the service waits for the scheduler's next pass",
    "assignment": "the scheduler first places other queued containers",
    "worker poll": "the worker asks for its containers",
    "start": "the image is pulled and the process starts",
    "heartbeat": "the worker reports the container as running",
    "look": "the load test's next poll sees the container",
}


def anatomy(measurements: Measurements, marks: t.Collection[str], environment: Environment) -> list[AnatomyRow]:
    """Return the mean duration in seconds of each stage between a create call and a running container.

    Return [] if the run never waited for its containers, or did so in several rounds.

    In each row, ``low`` and ``high`` are bounds on the mean, or None if it is unknown. ``timer`` is the period of the
    Warren timer that the stage waits for, if any. The scheduler's period is measured. The workers' periods are known
    only for hollow workers.
    """
    waited = measurements.await_
    commit, scheduling = measurements.create.service_time.mean.value, waited.scheduling_latency.mean.value
    if commit is None or scheduling is None or in_rounds(measurements):
        return []
    commit /= 1e3
    clock_factor = environment.get("clock_factor") or 1.0
    scheduler_period = measurements.latency.probes.scheduler_period.value
    to_process = measurements.containers.create_to_process.mean.value
    hollow = "hollow" in marks and to_process is None  # hollow workers start no process
    timers = {
        "scheduler tick": scheduler_period or 0.0,
        **({"worker poll": WORKER_POLL / clock_factor, "heartbeat": HEARTBEAT / clock_factor} if hollow else {}),
        "look": (waited.create_to_running_resolution_max or waited.create_to_running_resolution).value or 0.0,
    }
    bounds: dict[str, Span] = {"commit": (commit, commit)}
    all_placed = not (waited.unscheduled or waited.impossible)
    if all_placed:
        # The leader sets a service's creation time at some point during the create call, so only bounds are known.
        commit_to_placed = (scheduling - commit, scheduling)
        placing = waited.scheduler.placing.value
        if placing is None:
            bounds |= _split_bounds(
                commit_to_placed, {"scheduler tick": scheduler_period or math.inf, "assignment": math.inf}
            )
        else:
            tick_wait = (commit_to_placed[0] - placing, commit_to_placed[1] - placing)
            bounds |= _split_bounds(tick_wait, {"scheduler tick": math.inf})
            bounds["assignment"] = (placing, placing)
    total = waited.create_to_running.mean.value
    if all_placed and waited.settled and total is not None:
        placed_to_running = (total - scheduling - commit, total - scheduling)
        if to_process is not None:
            uncertainty = _clock_uncertainty(environment)
            placed_to_process = (to_process - scheduling - commit - uncertainty, to_process - scheduling + uncertainty)
            process_to_running = (total - to_process - uncertainty, total - to_process + uncertainty)
            bounds |= _split_bounds(placed_to_process, {"worker poll": math.inf, "start": math.inf})
            bounds |= _split_bounds(process_to_running, {"heartbeat": math.inf, "look": timers["look"]})
        else:
            later_stages = [name for name in STEPS[3:] if not (hollow and name == "start")]
            bounds |= _split_bounds(placed_to_running, {name: timers.get(name, math.inf) for name in later_stages})
    rows: list[AnatomyRow] = []
    for step in STEPS:
        low, high = (round(bound, 6) for bound in bounds[step]) if step in bounds else (None, None)
        rows.append({"step": step, "low": low, "high": high, "timer": timers.get(step) or None})
    return rows


def _clock_uncertainty(environment: Environment) -> float:
    """Return the largest uncertainty, in seconds, of any host's clock offset from the generator."""
    return max(Clocks.of_environment(environment).uncertainties.values(), default=0.0)


def _split_bounds(total: Span, max_durations: t.Mapping[str, float]) -> dict[str, Span]:
    """Return the (shortest, longest) possible duration of each stage, given their total and each stage's maximum."""
    low, high = (max(0.0, bound) for bound in total)
    bounds = {}
    for name, limit in max_durations.items():
        max_of_others = sum(duration for stage, duration in max_durations.items() if stage != name)
        bounds[name] = (min(max(0.0, low - max_of_others), limit), min(high, limit))
    return bounds
