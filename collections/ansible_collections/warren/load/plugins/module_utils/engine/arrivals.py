# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""When calls are due: schedules drawn before the run, as offsets from its start.

Offsets are absolute, so a late call never delays the ones after it, and a seed in the results draws the same again.
"""

from __future__ import annotations

import itertools
import math
import random
import typing as t

KINDS = ("poisson", "constant", "ramp", "steps")
RENAMED = {"uniform": "constant"}  # deprecated names
RISING = ("ramp", "steps")  # the kinds whose rate is not the same all the time
STEPS = 5  # of a schedule that rises in steps; a ramp is told in as many parts


class Part(t.NamedTuple):
    """A part of a schedule that rises: from ``begin`` to ``end`` (s), at rates of ``low`` to ``high`` (1/s)."""

    begin: float
    end: float
    low: float
    high: float


def schedule(kind: str, rate: float, calls: int, seed: int) -> list[float]:
    """``calls`` offsets in s, ascending, within lasting() seconds: the rate that is offered is the one given.

    ``poisson``: independent users. Their moments, drawn from ``seed``, are those of a Poisson process that is known to
    send so many calls in that time. ``constant``: a metronome. ``ramp`` and ``steps``: independent users who become
    more, up to ``rate``. ValueError for a kind that does not exist, a rate that is not positive or fewer than one call.
    """
    kind = RENAMED.get(kind, kind)
    if kind not in KINDS:
        raise ValueError(f"arrivals: {kind!r} is not one of {', '.join(KINDS)}")
    if not rate > 0:
        raise ValueError(f"rate: {rate} must be more than 0 calls a second")
    if calls < 1:
        raise ValueError(f"calls: {calls} is less than 1")
    if kind == "constant":
        return [index / rate for index in range(calls)]
    seeded = random.Random(seed)
    seconds = lasting(kind, rate, calls)
    return sorted(seconds * _reached(kind, seeded.random()) for _call in range(calls))


def mean_share(kind: str) -> float:
    """The mean rate of a schedule, as a share of the highest one."""
    return {"ramp": 0.5, "steps": (STEPS + 1) / (2 * STEPS)}.get(kind, 1.0)


def lasting(kind: str, rate: float, calls: int) -> float:
    """How many seconds so many calls take at ``rate``/s, the highest rate of the schedule."""
    return calls / (rate * mean_share(kind))


def parts(kind: str, rate: float, seconds: float) -> list[Part]:
    """Parts of equal time of a schedule that rises; none of another."""
    if kind not in RISING:
        return []
    rates = [rate * step / STEPS for step in range(STEPS + 1)]
    return [
        Part(seconds * step / STEPS, seconds * (step + 1) / STEPS, high if kind == "steps" else low, high)
        for step, (low, high) in enumerate(itertools.pairwise(rates))
    ]


def _reached(kind: str, share: float) -> float:
    """After which share of the time that share of the calls is due."""
    if kind == "ramp":
        return math.sqrt(share)
    if kind == "steps":
        due = share * STEPS * (STEPS + 1) / 2  # in calls of the first step
        for step in range(1, STEPS + 1):
            if due <= step:
                return (step - 1 + due / step) / STEPS
            due -= step
        return 1.0
    return share
