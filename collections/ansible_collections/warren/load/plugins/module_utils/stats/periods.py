# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Estimate the period of a timer from the events that waited for it."""

from __future__ import annotations

import cmath
import math
import statistics
import typing as t

from ..records.figures import Figure
from .quantiles import quantile
from .shifts import student_critical_value
from .summaries import number

if t.TYPE_CHECKING:
    from collections.abc import Sequence

MIN_EVENTS = 8
MIN_TICKS = 3
MAX_TICKS = 2000  # give up the search if the events span more timer ticks than this
# Accept a period only if the events' phase coherence reaches this value (1: aligned; 0.75: spread over 40 % of it).
MIN_COHERENCE = 0.75
FALSE_ALARM_EXPONENT = 4.0  # random events appear periodic with a probability of at most about exp(-this value)
# Candidate frequencies are 1 / (STEPS * span) apart, where span is the time from the first event to the last.
STEPS = 16


def timer_period(moments: Sequence[float], waits: Sequence[float]) -> Figure:
    """Estimate a timer's period in seconds. The returned Figure's value is None if the events are not periodic.

    Event i was requested at a random time, waited ``waits[i]`` seconds for the timer's next tick, and happened at
    ``moments[i]``. The waits are therefore uniformly distributed over one period. That gives a rough period, which
    rules out multiples and fractions of the true one. The candidate with the best phase coherence (Rayleigh test) is
    then refined by least squares.
    """
    count = len(moments)
    unknown = number(None, "s", count)
    if count < MIN_EVENTS:
        return unknown
    origin = min(moments)
    times = [moment - origin for moment in moments]
    span, long_wait = max(times), quantile(sorted(waits), 0.9)
    if not 0 < span <= MAX_TICKS * long_wait:
        return unknown
    lowest, highest = 1 / (2.2 * long_wait), 1 / (0.8 * long_wait)
    cycles = (highest - lowest) * span

    def phasor(frequency: float) -> complex:
        return sum(cmath.rect(1.0, math.tau * frequency * time) for time in times) / count

    candidates = (lowest + step / (STEPS * span) for step in range(math.ceil(STEPS * cycles) + 1))
    frequency = max(candidates, key=lambda candidate: abs(phasor(candidate)))
    coherence, phase = cmath.polar(phasor(frequency))
    if coherence < MIN_COHERENCE or count * coherence**2 < math.log1p(cycles) + FALSE_ALARM_EXPONENT:
        return unknown
    ticks = [round(time * frequency - phase / math.tau) for time in times]
    distinct_ticks = len(set(ticks))
    if distinct_ticks < MIN_TICKS:
        return unknown
    period, offset = statistics.linear_regression(ticks, times)
    residuals = math.fsum((time - offset - period * tick) ** 2 for tick, time in zip(ticks, times, strict=True))
    # Events in the same tick share that tick's delay, so only distinct ticks count as independent samples.
    margin = student_critical_value(0.05, distinct_ticks - 2) * math.sqrt(
        residuals / (distinct_ticks - 2) / count / statistics.pvariance(ticks)
    )
    return number(period, "s", count, max(0.0, period - margin), period + margin)
