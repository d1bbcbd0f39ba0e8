# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Split the profiled usage of several runs by function, per call or per second."""

from __future__ import annotations

import collections
import statistics
import typing as t
from collections.abc import Callable, Collection, Sequence

from .profile_owners import StackOwner, owner, stable_name
from .profile_usage import ProfileUsage, Stack

MIN_CALLS = 10
# To count for an API method, a profile needs this fraction of the calls that the busiest profile has for that method.
# A profile that covers fewer calls must have been taken during another part of the load.
MIN_COVERAGE = 0.25


class RunUsage(t.NamedTuple):
    """One function's usage in one run. ``work`` is the number of calls or seconds that the usage covers."""

    amounts: dict[StackOwner, float]
    work: float
    period: float

    @property
    def amount(self) -> float:
        """The total usage in nanoseconds or bytes."""
        return sum(self.amounts.values())


class FunctionUsage(t.NamedTuple):
    """One function's usage in each of the base runs and new runs.

    The usage is measured per call of the API method ``method``, or per second if ``method`` is empty. ``timed`` says
    whether the runs measured the latency or throughput of that method, and ``seconds`` is the length of a profile.
    """

    function: str
    method: str
    base: list[RunUsage]
    new: list[RunUsage]
    timed: bool = False
    seconds: float = 1.0


class UsageBreakdown:
    """Splits the CPU or allocation profiles of the base and new runs by function or by stack.

    ``shared`` lists the functions that exist in both builds.
    """

    def __init__(self, base: Sequence[ProfileUsage], new: Sequence[ProfileUsage], shared: Collection[str]) -> None:
        self.sides = (base, new)
        self._runs = [*base, *new]
        max_calls: dict[str, float] = {}
        for run in self._runs:
            for method, calls in run.calls.items():
                max_calls[method] = max(calls, max_calls.get(method, 0))
        self._min_calls = {
            method: max(MIN_CALLS, MIN_COVERAGE * calls) for method, calls in max_calls.items() if calls >= MIN_CALLS
        }
        self._main_method = max(self._min_calls, key=self._min_calls.__getitem__, default="")
        self._owners: dict[Stack, StackOwner] = {}
        for run in self._runs:
            for stack in run.stacks:
                if stack not in self._owners:
                    stack_owner = owner(stack, shared)
                    self._owners[stack] = (
                        stack_owner if stack_owner.method in self._min_calls else stack_owner._replace(method="")
                    )

    def total(self) -> float:
        """Return the mean total usage of a run."""
        return statistics.fmean(sum(run.stacks.values()) for run in self._runs)

    def by_function(self) -> list[FunctionUsage]:
        """Return a FunctionUsage for each combination of function and API method.

        A run is left out for a method if its profile covers too few calls of that method.
        """
        split = [[(run, self._amounts(run)) for run in side] for side in self.sides]
        timed_methods = {method for run in self._runs for method in run.timed}
        seconds = statistics.fmean(run.seconds for run in self._runs)
        usages = []
        for key in sorted({key for side in split for _run, amounts in side for key in amounts}):
            base, new = (
                [
                    RunUsage(amounts.get(key, {}), work, run.period)
                    for run, amounts in side
                    if (work := self._work(run, key[1]))
                ]
                for side in split
            )
            usages.append(FunctionUsage(*key, base, new, key[1] in timed_methods, seconds))
        return usages

    def by_stack(self) -> list[list[dict[tuple[str, ...], float]]]:
        """Return the usage by stack for each run of each side, normalized to the mean call count or duration."""
        sides = [[run for run in side if self._work(run, self._main_method)] or side for side in self.sides]
        mean_work = {
            method: statistics.fmean([work for side in sides for run in side if (work := self._work(run, method))])
            for method in ("", *self._min_calls)
            if any(self._work(run, method) for side in sides for run in side)
        }
        return [[self._scaled(run, mean_work) for run in side] for side in sides]

    def _work(self, run: ProfileUsage, method: str) -> float:
        """Return the run's number of calls of ``method``, or 0 if they are too few. For "", return its seconds."""
        if not method:
            return run.seconds
        calls = run.calls.get(method, 0)
        return calls if calls >= self._min_calls[method] else 0

    def _amounts(self, run: ProfileUsage) -> dict[tuple[str, str], dict[StackOwner, float]]:
        """Return a run's usage by (function, API method), and within that by owner."""
        split: dict[tuple[str, str], dict[StackOwner, float]] = {}
        for stack, value in run.stacks.items():
            stack_owner = self._owners[stack]
            amounts = split.setdefault((stack_owner.function, stack_owner.method), {})
            amounts[stack_owner] = amounts.get(stack_owner, 0) + value
        return split

    def _scaled(self, run: ProfileUsage, mean_work: dict[str, float]) -> dict[tuple[str, ...], float]:
        """Return a run's usage by stack, as if it had done the mean work of each method."""
        scaled: dict[tuple[str, ...], float] = collections.defaultdict(float)
        for stack, value in run.stacks.items():
            method = self._owners[stack].method
            work = self._work(run, method)
            scaled[tuple(stable_name(frame.function) for frame in stack)] += value * (
                mean_work[method] / work if work else 1
            )
        return scaled


def mean_rates(parts: Sequence[RunUsage], key: Callable[[StackOwner], str]) -> dict[str, float]:
    """Return the mean usage per call or second, grouped by ``key``."""
    rates: dict[str, float] = collections.defaultdict(float)
    for part in parts:
        for stack_owner, amount in part.amounts.items():
            rates[key(stack_owner)] += amount / part.work / len(parts)
    return dict(rates)
