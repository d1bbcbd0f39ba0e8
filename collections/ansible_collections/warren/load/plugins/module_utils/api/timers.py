# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The intervals and timeouts of Warren v1.6.0, in seconds.

The version under test may use other values, so use these only for estimates, and label them as assumptions in reports.
To wait for something, poll for it instead of sleeping for one of these intervals.
"""

from __future__ import annotations

import math

SCHEDULER_TICK = 5.0
RECONCILER_TICK = 10.0
WORKER_POLL = 3.0
HEARTBEAT = 5.0
NODE_DOWN_AFTER = 30.0  # seconds without a heartbeat before a node counts as down
METRICS_TICK = 15.0
HEALTH_CHECK = 30.0  # default interval of container health checks
MINUTE = 60.0  # the assumed interval, in seconds, of periodic jobs outside Warren, such as cron jobs
NODE_DOWN_WITHIN = NODE_DOWN_AFTER + RECONCILER_TICK + HEARTBEAT  # maximum seconds until a dead node is marked down
# To reconnect, a worker waits 1 s, and then 1.6 times as long each time, give or take a fifth. Its eighth wait begins
# within a minute, and is longer than this.
LONG_BACK_OFF = 20.0
CYCLES = 4  # a latency measurement must cover this many cycles of the longest timer
# The minimum duration of a latency measurement in seconds, by test scale.
# At the "small" scale, a measurement only needs to cover Warren's metrics refresh timer, so it can be shorter.
WINDOWS = {"small": CYCLES * METRICS_TICK}
WINDOW = CYCLES * HEALTH_CHECK  # default minimum duration of a latency measurement, in seconds
# The intervals, in seconds, of the periodic work that could cause recurring stalls.
PERIODS = (WORKER_POLL, SCHEDULER_TICK, RECONCILER_TICK, METRICS_TICK, HEALTH_CHECK, MINUTE)
SEEN = (("scheduler tick", SCHEDULER_TICK), ("reconciler cycle", RECONCILER_TICK), ("metrics cycle", METRICS_TICK))


def window(scale: str, clock_factor: float = 1.0) -> float:
    """Return how many seconds a latency measurement must last to cover all of the server's periodic tasks."""
    return WINDOWS.get(scale, WINDOW) / clock_factor


def periods(clock_factor: float = 1.0) -> list[float]:
    """Return the seconds between runs of each periodic task that could cause recurring stalls.

    Warren's own periods are divided by ``clock_factor``, the simulator's speed-up. The result also includes one minute,
    unscaled, for other software on the hosts.
    """
    return [*(period / clock_factor for period in PERIODS if period != MINUTE), MINUTE]


def cycles_seen(seconds: float, clock_factor: float = 1.0) -> str:
    """Describe how many cycles of Warren's timers fit in ``seconds``, such as "12 scheduler ticks, ..."."""
    counts = [(math.floor(seconds * clock_factor / period + 0.05), name) for name, period in SEEN]
    phrases = [f"{count} {name}{'' if count == 1 else 's'}" for count, name in counts if count]
    return ", ".join(phrases) or "less than one scheduler tick"
