# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stalls, in which calls wait for each other, and whether they come back like a clock. Pure functions.

A server that stops for a moment answers all calls of that moment together, so calls that waited long and overlap are
one stall. One that recurs in every cycle of a timer is no accident: how many of them a window holds is known, and calls
that are sent at planned moments sample the cycle evenly. Time is folded by each period that the server is assumed to
have, and by those that the stalls suggest. An assumed period takes fewer stalls to tell, as it is not made of them.
"""

from __future__ import annotations

import math
import statistics
import typing as t

if t.TYPE_CHECKING:
    from collections.abc import Sequence

LEAST = 0.02  # seconds that a call waits at least in a stall,
TIMES_MEDIAN = 10.0  # and so many times the median
APART = 0.25  # seconds between two of them at most: calls may be slow and not wait for each other, and some are quick
LEAST_PERIOD = 1.0  # seconds
CYCLES = 4  # that have to be seen at least
WIDTH = (0.1, 0.03)  # seconds, or that share of a period if it is more: within it the stalls of a timer end
WIDTHS = (0.1, 0.3)  # seconds, for known periods: what only slows calls down ends for none of them at its very end
CHANCE = 5e-3  # that stalls at random moments would look as regular,
KNOWN_CHANCE = 2e-3  # and for each known period, of which there are several
EVERY = 0.75  # of the cycles have a stall where it is taken for a part of each
MOST = 0.8  # of the stalls have to fit a multiple of a period for that to be the period
LONGEST = (2, 4, 5, 10, 20, 40)  # stalls that are looked at: those of a timer may be the longest, or one kind of many


class Stall(t.NamedTuple):
    """From when the first call waited until the last one had its answer, in s; ``calls`` are their positions."""

    start: float
    end: float
    calls: tuple[int, ...]


class Cycle(t.NamedTuple):
    """Stalls that come each ``period`` s and take ``length`` s in the median: in ``seen`` of ``cycles`` cycles.

    ``first``: when the first of these cycles began to stall, in s, as far as the calls tell.
    """

    period: float
    length: float
    first: float
    seen: int
    cycles: int
    calls: frozenset[int]

    @property
    def steady(self) -> bool:
        """Whether (nearly) every cycle has one. cycle() has ruled out chance, for a known timer by as few as two."""
        return self.seen >= EVERY * self.cycles


def stalls(starts: Sequence[float], ends: Sequence[float]) -> list[Stall]:
    """The stalls among calls that waited from ``starts`` to ``ends`` (s), in the order of time."""
    if not starts:
        return []
    waits = [end - start for start, end in zip(starts, ends, strict=True)]
    least = max(LEAST, TIMES_MEDIAN * statistics.median(waits))
    slow = sorted((starts[index], ends[index], index) for index, wait in enumerate(waits) if wait > least)
    groups: list[list[int]] = []
    until = -math.inf
    for start, end, index in slow:
        if start > until + APART:
            groups.append([])
        groups[-1].append(index)
        until = max(until, end)
    return [Stall(starts[group[0]], max(ends[index] for index in group), tuple(group)) for group in groups]


def cycle(found: Sequence[Stall], seconds: float, timers: Sequence[float] = ()) -> Cycle | None:
    """The cycle that the stalls of a window of so many seconds follow; None where they may as well be chance.

    ``timers``: the periods (s) of what the server is known to do regularly.
    """
    longest = sorted(found, key=lambda stall: stall.start - stall.end)
    best = _Fit(CHANCE, 0.0, [])
    for most in LONGEST:
        ordered = sorted(longest[:most], key=lambda stall: stall.end)
        fits = [_by_timer(ordered, seconds, timer, width) for timer in timers for width in WIDTHS]
        fits.append(_most_regular(ordered, seconds))
        best = min(best, *fits, key=lambda fit: fit.chance)
        if most >= len(longest):
            break
    if not best.members:
        return None
    period, members = _fundamental(best.period, best.members)
    first = members[0].start
    return Cycle(
        period=period,
        length=statistics.median(stall.end - stall.start for stall in members),
        # A stall begins before the first call that it meets: the call that it met soonest tells best.
        first=first + min((stall.start - first + period / 2) % period - period / 2 for stall in members),
        seen=len(members),
        cycles=max(len(members), round(seconds / period)),
        calls=frozenset(index for stall in members for index in stall.calls),
    )


class _Fit(t.NamedTuple):
    """``chance``: how likely stalls at random moments are as regular; ``members``: those that are, in order."""

    chance: float
    period: float
    members: list[Stall]


NO_FIT = _Fit(1.0, 0.0, [])


def _by_timer(ordered: Sequence[Stall], seconds: float, period: float, width: float) -> _Fit:
    """How well the stalls fit a timer whose period is known: most of its cycles have one, and two at least."""
    members = _in_phase(ordered, period, width)
    cycles = max(round(seconds / period), len(members))
    if len(members) < max(2, cycles / 2):
        return NO_FIT
    # Each of the members could have been the one that says where in the cycle the others have to be.
    usual = 1 - math.exp(-(len(ordered) - 1) * width / seconds)
    chance = len(ordered) / len(members) * _at_least(len(members) - 1, cycles - 1, usual)
    return _Fit(chance, period, members) if chance < KNOWN_CHANCE else NO_FIT


def _most_regular(ordered: Sequence[Stall], seconds: float) -> _Fit:
    """The period that fits the stalls best, of those that lie between them."""
    periods = {
        round(ordered[after].end - stall.end, 3)
        for index, stall in enumerate(ordered)
        for after in range(index + 1, min(index + 4, len(ordered)))
    }
    periods = {period for period in periods if LEAST_PERIOD < period <= seconds / (CYCLES - 0.5)}
    best = NO_FIT
    for period in sorted(periods):
        width = max(WIDTH[0], WIDTH[1] * period)
        members = _in_phase(ordered, period, width)
        cycles = max(round(seconds / period), len(members))
        if len(members) < CYCLES - 1:
            continue
        usual = 1 - math.exp(-len(ordered) * width / seconds)
        # The first two say what the period is, the others whether it is one.
        chance = _at_least(len(members) - 2, cycles - 2, usual) * len(periods)
        if chance < best.chance:
            span = members[-1].end - members[0].end
            best = _Fit(chance, span / round(span / period), members)
    return best


def _fundamental(period: float, members: list[Stall]) -> tuple[float, list[Stall]]:
    """Stalls every 20 s also fit every other cycle of 10 s: return the longest multiple that nearly all of them fit."""
    numbers = [round((stall.end - members[0].end) / period) for stall in members]
    for multiple in range(numbers[-1] // 2, 1, -1):
        phase = statistics.mode(number % multiple for number in numbers)
        kept = [stall for stall, number in zip(members, numbers, strict=True) if number % multiple == phase]
        if len(kept) >= max(CYCLES - 1, MOST * len(members)):
            return period * multiple, kept
    return period, members


def _in_phase(ordered: Sequence[Stall], period: float, width: float) -> list[Stall]:
    """The most stalls, one a cycle, that end within so many seconds of the same phase."""
    best: list[Stall] = []
    for first in ordered:
        members: dict[int, Stall] = {}
        for stall in ordered:
            number = round((stall.end - first.end) / period)
            if abs(stall.end - first.end - number * period) <= width / 2:
                members.setdefault(number, stall)
        if len(members) > len(best):
            best = list(members.values())
    return best


def _at_least(count: int, trials: int, probability: float) -> float:
    """The chance of ``count`` or more successes."""
    return math.fsum(
        math.comb(trials, each) * probability**each * (1 - probability) ** (trials - each)
        for each in range(count, trials + 1)
    )
