# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long a step should take, from the timers of v1.6.0 and measured costs. PRIVATE to the collection.

The costs come from three managers on one small machine: a sequential create takes 2 to 4 ms, a call 0.3 ms of an idle
manager and 10 ms of a busy one, the scheduler's scan 7 us per service and container, and a purge 20 ms per record.
Every function takes the options of module `plan`, with the step's own settings applied.
"""

from __future__ import annotations

import math
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.timers import (
    HEARTBEAT,
    RECONCILER_TICK,
    SCHEDULER_TICK,
    WORKER_POLL,
)
from ansible_collections.warren.load.plugins.module_utils.engine.arrivals import lasting
from ansible_collections.warren.load.plugins.plugin_utils.settings import fault_plans

CREATE = (0.0015, 0.02)  # seconds per create, fast and slow
CALL = (0.0003, 0.01)  # seconds of the manager per call
SCHEDULE = 0.01  # seconds per container record at most: one commit
SCAN = 7e-6  # seconds per service and container, each tick
PURGE = (0.003, 0.015)  # seconds per record
# Seconds per container of a real worker, with and without the image. Warren pulls and unpacks it for each container.
WARM, COLD = (0.02, 0.12), (0.1, 0.8)
LIKE = 1.5  # factor by which a run may differ from earlier ones
AB_CALLS, AB_CONCURRENCY, CLIENTS, CALLS_EACH = 1000, 10, 10, 100  # the guide's API Throughput Test
FINISH = 30.0  # seconds to finish a churn or to delete a round's services

Options = dict[str, t.Any]
Span = tuple[float, float]


def speed_up(options: Options) -> float:
    """The factor by which Warren's timers run faster."""
    return max(options["clock_factor"], 0.001)


def create(options: Options) -> Span:
    services = options["services"]
    at_once = min(max(options["create_concurrency"], 1), 4)  # Raft commits concurrent creates together, up to a point
    paced = services / options["create_rate"] if options["create_rate"] else 0.0
    return max(paced, services * CREATE[0] / at_once), max(paced, services * CREATE[1] / at_once)


def await_containers(options: Options) -> Span:
    services, containers = options["services"], options["containers"]
    timers = (SCHEDULER_TICK + WORKER_POLL + HEARTBEAT) / speed_up(options)
    scans = 0.0 if options["costs"] == "ideal" else 4 * services * containers * SCAN
    low, high = 0.0, timers + containers * SCHEDULE + scans
    if options["real_workers"]:
        fast, slow = per_container(options)
        low, high = _earlier(options, "await", timers) or (containers * fast, high + containers * slow)
    return min(low, options["await_deadline"]), min(high, options["await_deadline"])


def latency(options: Options) -> Span:
    closed = options["latency_concurrency"]
    low, high = calls_in_turn(options["latency_calls"]) if closed else (sending(options),) * 2
    return low + _warm_up(options), high + _warm_up(options)


def throughput(options: Options) -> Span:
    low, high = calls_in_turn(AB_CALLS + CLIENTS * CALLS_EACH)
    tick = SCHEDULER_TICK / speed_up(options)  # each wider loop lasts that long
    planned = sending(options) + _warm_up(options) + options["latency_warm_up"]  # it warms up twice
    return low + tick + planned, high + 2 * tick + planned


def hold(options: Options) -> Span:
    return options["hold"], options["hold"] + (FINISH if options["churn"] else 0.0)


def settle(options: Options) -> Span:
    seconds = options["settle"] / options["step"]["rounds"]
    return seconds, seconds + FINISH


def recovery(options: Options) -> Span:
    """From the first create on."""
    after = fault_plans.recovering(options["fault"], speed_up(options), options["containers"] * SCHEDULE)
    low, high = create(options)
    return low + after[0], high + after[1]


def cleanup(options: Options, containers: int) -> Span:
    tick, deletes = RECONCILER_TICK / speed_up(options), options["services"] * CREATE[0]
    return _earlier(options, "cleanup", 3 * tick) or (
        deletes + 2 * tick + containers * PURGE[0],
        deletes + 3 * tick + containers * PURGE[1],
    )


def per_container(options: Options) -> Span:
    """Seconds that a real worker takes for a container, if no earlier run tells."""
    pulled = options["image_at_hand"]
    return (COLD if pulled is False else WARM)[0], (WARM if pulled else COLD)[1]


def sending(options: Options) -> float:
    """For how long planned calls are sent."""
    return lasting(options["latency_arrivals"], options["latency_rate"], options["latency_calls"])


def calls_in_turn(calls: int) -> Span:
    """Seconds that so many calls take if only the manager limits them."""
    return calls * CALL[0], calls * CALL[1]


def replaced(services: int, churn: float, hold: float, interval: float) -> int:
    """How many services a held load replaces, at ``churn`` percent every ``interval`` seconds."""
    share = max(1, round(churn * services / 100)) if churn else 0
    return share * max(0, math.ceil(hold / interval) - 1)


def _warm_up(options: Options) -> float:
    return float(options["latency_calibration"] + options["latency_warm_up"])


def _earlier(options: Options, phase: str, fixed: float) -> Span | None:
    """The span by earlier runs. Up to ``fixed`` seconds of theirs do not depend on the number of containers."""
    containers = options["services"] * options["replicas"]
    found = [
        min(fixed, run[phase]) + max(0.0, run[phase] - fixed) * containers / run["containers"]
        for run in options["earlier"]
        if phase in run
    ]
    return (min(found) / LIKE, max(found) * LIKE) if found else None
