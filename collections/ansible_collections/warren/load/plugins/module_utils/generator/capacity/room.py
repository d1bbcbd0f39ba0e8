# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decide how far a capacity search may grow from a size that held. Pure functions.

Warren may never recover from a heavy overload, and its latency gives no warning of one. So the size doubles only if
every sign of strain was measured, and would still be within its limit at twice the size.
"""

from __future__ import annotations

import typing as t

from ...api.timers import HEARTBEAT
from ...records.measurements.capacity import NextStep
from .search import DOUBLE, GROWTH, PRECISION

if t.TYPE_CHECKING:
    from collections.abc import Sequence

    from .fleets import WorkerCalls

# The largest share of its limit at which a sign still allows doubling, if it grows quadratically or linearly.
QUADRATIC, LINEAR = 0.25, 0.4
NEAR_LIMIT_FRACTION = 0.7  # an objective above this fraction of its limit counts as close to the limit
# v1.6.0's scheduler is one thread. By the time it falls behind, the manager uses up to this many cores on any host.
USABLE_CORES = 2


class Sign(t.NamedTuple):
    """A sign of strain at one size.

    Attributes:
        name: An objective's id, or the name of one of the search's own signs.
        used: The share of its limit that was used, or None if it was not measured.
        allowed: The largest share with which the size may double.
        near: Whether an objective is about to fail.
    """

    name: str
    used: float | None
    allowed: float = QUADRATIC
    near: bool = False


MEASURED_AGAIN = Sign("measured-again", 1.0)  # the size held only at the second attempt


def objective_sign(name: str, value: float, limit: float, *, idle: float = 0.0, linear: bool = False) -> Sign:
    """Return the sign of an objective with an upper limit. ``idle`` is the most that it measures without load."""
    used_share = max(0.0, value - idle) / (limit - idle) if limit > idle else float(value > 0)
    return Sign(name, used_share, LINEAR if linear else QUADRATIC, near=value > NEAR_LIMIT_FRACTION * limit)


def cpu_sign(percent: float | None, cores: float) -> Sign:
    """Return the sign of the manager's CPU. It reveals long scheduler cycles, which a few probes can miss."""
    return Sign("cpu", None if percent is None else percent / (100 * min(USABLE_CORES, cores)))


def worker_signs(calls: WorkerCalls | None, clock_factor: float, *, any_failed: bool) -> list[Sign]:
    """Return the signs of the workers' calls.

    All heartbeats queue for one Raft log. With many nodes, each heartbeat stays fast until the log is saturated.
    """
    deadline = max(1.0, HEARTBEAT / clock_factor)
    return [
        Sign("heartbeat-time", calls.heartbeat_share if calls else None, LINEAR),
        Sign("worker-deadline", 1.0 if any_failed else calls.slowest / deadline if calls else None),
    ]


def next_step(signs: Sequence[Sign]) -> NextStep:
    """Return the step that the signs allow. If several forbid doubling, prefer to name one that was measured."""
    limiting_signs = [sign for sign in signs if sign.near or sign.used is None or sign.used > sign.allowed]
    if not limiting_signs:
        return NextStep(factor=DOUBLE, limited_by=None)
    worst = max(limiting_signs, key=lambda sign: (sign.near, (sign.used or 0.0) / sign.allowed))
    return NextStep(factor=PRECISION if worst.near else GROWTH, limited_by=worst.name)
