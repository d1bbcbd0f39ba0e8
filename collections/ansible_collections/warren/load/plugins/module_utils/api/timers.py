# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The timers of Warren v1.6.0, in seconds.

The Warren under test may have others. Use these for estimates, and for text that calls them assumptions; wait for
observed conditions.
"""

from __future__ import annotations

import math

SCHEDULER_TICK = 5.0
RECONCILER_TICK = 10.0
WORKER_POLL = 3.0
HEARTBEAT = 5.0
NODE_DOWN_AFTER = 30.0  # without a heartbeat
METRICS_TICK = 15.0
HEALTH_CHECK = 30.0  # of containers, by default
MINUTE = 60.0  # no timer of Warren's, but of what else is on its hosts
NODE_DOWN_WITHIN = NODE_DOWN_AFTER + RECONCILER_TICK + HEARTBEAT  # of silence, at the latest
CYCLES = 4  # of the longest timer that a measurement of latency has to see
WINDOWS = {"small": CYCLES * METRICS_TICK}  # seconds; a small cluster has nothing slower than its metrics
WINDOW = CYCLES * HEALTH_CHECK  # of larger ones
PERIODS = (WORKER_POLL, SCHEDULER_TICK, RECONCILER_TICK, METRICS_TICK, HEALTH_CHECK, MINUTE)  # that latency may follow
SEEN = (("scheduler tick", SCHEDULER_TICK), ("reconciler cycle", RECONCILER_TICK), ("metrics cycle", METRICS_TICK))


def window(scale: str, clock_factor: float = 1.0) -> float:
    """How many seconds latency is measured for at least, so that nothing the server does regularly is missed."""
    return WINDOWS.get(scale, WINDOW) / clock_factor


def periods(clock_factor: float = 1.0) -> list[float]:
    """The periods that stalls may have, in s; the factor is of Warren's timers, and not of a minute."""
    return [*(period / clock_factor for period in PERIODS if period != MINUTE), MINUTE]


def cycles_seen(seconds: float, clock_factor: float = 1.0) -> str:
    """The cycles of the assumed timers in so many seconds: ``12 scheduler ticks, 6 reconciler cycles, ...``."""
    counts = [(math.floor(seconds * clock_factor / period + 0.05), name) for name, period in SEEN]
    seen = [f"{count} {name}{'' if count == 1 else 's'}" for count, name in counts if count]
    return ", ".join(seen) or "less than one scheduler tick"
