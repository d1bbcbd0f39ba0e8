# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Find the functions whose CPU use or allocations changed between two sets of runs.

An increase is called a gain, and a decrease a saving, which is found as a gain with the sides swapped. Each run
contributes one value per function. The runs are compared with Welch's t-test, with a Bonferroni correction across all
functions of all profiles.
"""

from __future__ import annotations

import math
import statistics
import typing as t
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from ....module_utils.stats.shifts import Shift, welch
from ....module_utils.text import untrusted
from ....module_utils.text.units import all_of, number, pluralize, truncate_list
from ...profiles.pprof.flame import runs_flame_graph
from ...profiles.pprof.profile import ValueType
from ...profiles.pprof.views import strip_import_path
from .profile_owners import StackOwner, function_names
from .profile_shares import FunctionUsage, RunUsage, UsageBreakdown, mean_rates
from .profile_usage import ALLOCATIONS, CPU, HEAP, ProfileUsage, read_usage

ALPHA = 0.05  # two-sided significance level; gains and savings each have half of this as their false alarm rate
MIN_RELATIVE_INCREASE = 0.05  # minimum increase to report, as a fraction of the function's usage in the base runs
MIN_SHARE_OF_TOTAL = 0.01  # minimum increase to report, as a fraction of the processes' total usage
FEW_RUNS = 4
MIN_CALL_SITE_SHARE = 0.2  # a line counts as a call site if it has at least this fraction of the callee's usage
VALUES = {CPU: ValueType("CPU", "nanoseconds"), ALLOCATIONS: ValueType("allocated", "bytes")}
VALUES[HEAP] = ValueType("in use", "bytes")
_PHRASES = {CPU: "uses {} {} CPU", ALLOCATIONS: "allocates {} {}", HEAP: "holds {} {}"}

Subject = tuple[str, str]  # (kind of profile, kind of process), such as ("CPU", "managers")


class Gain(t.NamedTuple):
    """An increase in what a function costs in the new runs or, for a saving, in the base runs."""

    kind: str  # such as "CPU" or "allocations"
    process: str  # "managers" or "workers"
    function: str
    sentence: str
    share: float  # the increase as a fraction of the processes' total usage under the load; 0 if it is from a trace
    method: str | None = None  # the RPC in whose calls it lies; None for background work
    timed: bool = False  # whether the runs measured the latency or throughput of that RPC
    ms_per_call: float = 0.0
    ms_per_second: float = 0.0
    ms_in_one_call: float = 0.0  # how much longer the longest wait is, if goroutine dumps show it
    held: float = 0.0  # bytes in use


@dataclass(frozen=True)
class Gains:
    """The result of comparing profiles.

    ``gains`` lists the increases, CPU before allocations and largest first. ``pages`` maps file names to differential
    flame graphs. ``savings`` lists the decreases in the same order.
    """

    gains: list[Gain]
    pages: dict[str, str]
    notes: list[str]
    savings: list[Gain] = field(default_factory=list)

    def after(self, gains: Sequence[Gain], savings: Sequence[Gain]) -> Gains:
        """Return a copy in which these gains and savings come first."""
        return replace(self, gains=[*gains, *self.gains], savings=[*savings, *self.savings])


def distinct(gains: Iterable[Gain]) -> list[Gain]:
    """Return each function's first gain of each kind. It can have one for each RPC, and from traces and rounds."""
    first: dict[tuple[str, str, str], Gain] = {}
    for gain in gains:
        first.setdefault((gain.kind, gain.process, gain.function), gain)
    return list(first.values())


class _Candidate(t.NamedTuple):
    subject: Subject
    share: FunctionUsage
    total: float
    replaced: float  # the base runs' usage rate in removed functions, which this new function may have replaced


def profile_gains(base: Sequence[Path], new: Sequence[Path], *, heap: bool = False, corrected: bool = True) -> Gains:
    """Compare the profiles in two sets of run folders. Each unusable profile is reported in a note.

    The memory in use is compared only if ``heap`` is true. To find the likeliest cause of a known loss in a few runs,
    set ``corrected`` to false, which leaves out the correction for the number of functions.
    """
    notes: list[str] = []
    base_usages, new_usages = _read(base, "base", notes, heap=heap), _read(new, "new", notes, heap=heap)
    names = [function_names(usage for runs in side.values() for usage in runs) for side in (base_usages, new_usages)]
    common_functions = names[0] & names[1]
    pages: dict[str, str] = {}
    candidates: list[_Candidate] = []
    saving_candidates: list[_Candidate] = []
    for subject in sorted(base_usages.keys() | new_usages.keys()):
        sides = _comparable_runs(subject, base_usages.get(subject, []), new_usages.get(subject, []), notes)
        if all(sides):
            breakdown = UsageBreakdown(*sides, common_functions)
            pages[f"{subject[1]}-{subject[0].lower()}-change.html"] = _page(subject, breakdown)
            if min(map(len, sides)) > 1:
                total, usages = breakdown.total(), breakdown.by_function()
                candidates += _candidates(subject, usages, total, names[1], notes)
                mirrored = [usage._replace(base=usage.new, new=usage.base) for usage in usages]
                saving_candidates += _candidates(subject, mirrored, total, names[0], notes)
    alpha = ALPHA / max(1, len(candidates)) if corrected else ALPHA
    gains, savings = _significant(candidates, alpha, saving=False), _significant(saving_candidates, alpha, saving=True)
    explained = {gain.process for gain in gains if gain.function}
    notes += [
        f"{gain.sentence} See the flame graph of the {gain.process}." for gain in gains if gain.process not in explained
    ]
    if not base or not new:
        notes.append("Profiles are not compared: one side has no runs.")
    notes = [untrusted.sanitise_line(note) for note in dict.fromkeys(notes)]
    return Gains(
        [gain for gain in gains if gain.function], pages, notes, [saving for saving in savings if saving.function]
    )


def _significant(candidates: Sequence[_Candidate], alpha: float, *, saving: bool) -> list[Gain]:
    """Return the significant increases, CPU first and then by size."""
    gains = [gain for candidate in candidates if (gain := _gain(candidate, alpha, saving=saving))]
    return sorted(gains, key=lambda gain: (gain.kind != CPU, -gain.share))


def _read(folders: Sequence[Path], side: str, notes: list[str], *, heap: bool) -> dict[Subject, list[ProfileUsage]]:
    """Return the runs' usages by subject, and append a note to ``notes`` for each problem with their profiles."""
    usages: dict[Subject, list[ProfileUsage]] = {}
    runs_by_problem: dict[str, list[str]] = {}
    for folder in folders:
        by_subject, problems = read_usage(folder, heap=heap)
        for subject, usage in by_subject.items():
            usages.setdefault(subject, []).append(usage)
        for problem in dict.fromkeys(problems):
            runs_by_problem.setdefault(problem, []).append(folder.name)
    for problem, names in runs_by_problem.items():
        runs_text = (
            f"{side} run {names[0]}" if len(names) == 1 else f"{len(names)} {side} runs ({truncate_list(names, 2)})"
        )
        notes.append(f"In {runs_text}, {problem}.")
    return usages


def _comparable_runs(
    subject: Subject, base: list[ProfileUsage], new: list[ProfileUsage], notes: list[str]
) -> tuple[list[ProfileUsage], list[ProfileUsage]]:
    """Return (base runs, new runs), keeping only the runs in which all processes were profiled.

    Append a warning to ``notes`` if runs were skipped or there is too little data.
    """
    kind, process = subject
    runs = [*base, *new]
    process_count = max(run.processes for run in runs)
    base, new = ([run for run in side if run.processes == process_count] for side in (base, new))
    if skipped := len(runs) - len(base) - len(new):
        notes.append(f"Skipped {pluralize(skipped, 'run')} in which not all {process_count} {process} were profiled.")
    if not base or not new:
        notes.append(f"No comparison of the {process}' {kind}: the {'new' if base else 'base'} runs have no profiles.")
    elif min(len(base), len(new)) < 2:
        notes.append(
            f"The {process}' {kind} cannot be compared by function with fewer than two runs per side. The colors of "
            "the flame graph may be noise."
        )
    elif min(len(base), len(new)) < FEW_RUNS:
        notes.append(f"With fewer than {FEW_RUNS} runs per side, profiles can detect only very large increases.")
    if subject == (CPU, "managers") and (uncovered := sum(run.misses_latency for run in runs)):
        notes.append(
            f"In {uncovered} of {pluralize(len(runs), 'run')}, the CPU profile covers little or none of the latency "
            "step: raise warren_load_profile_seconds."
        )
    return base, new


def _page(subject: Subject, breakdown: UsageBreakdown) -> str:
    kind, process = subject
    base, new = breakdown.by_stack()
    period = max(run.period for side in breakdown.sides for run in side)
    title = (
        f"{process.capitalize()}: {kind} per run, {pluralize(len(new), 'new run')} against "
        f"{pluralize(len(base), 'base run')}"
    )
    return runs_flame_graph(base, new, VALUES[kind], period, title)


def _candidates(
    subject: Subject, usages: Sequence[FunctionUsage], total: float, new_functions: set[str], notes: list[str]
) -> Iterator[_Candidate]:
    """Yield the functions whose usage is large enough to test for an increase.

    The usage is averaged over both the base and the new runs, to avoid selection bias.
    """
    removed = [usage for usage in usages if usage.function and usage.function not in new_functions and usage.base]
    for usage in usages:
        parts = [*usage.base, *usage.new]
        if not parts or statistics.fmean(part.amount for part in parts) <= total * MIN_SHARE_OF_TOTAL / 2:
            continue
        if min(len(usage.base), len(usage.new)) < 2:
            notes.append(
                f"The {subject[0]} of {usage.method} calls cannot be compared, because too few profiles contain such "
                "calls."
            )
            continue
        replaced = sum(_rate(other.base) for other in removed if other.method == usage.method)
        yield _Candidate(subject, usage, total, 0.0 if _rate(usage.base) else replaced)


def _rate(parts: Sequence[RunUsage]) -> float:
    """Return the runs' mean usage per call or per second."""
    return statistics.fmean(part.amount / part.work for part in parts)


def _test_usage_change(usage: FunctionUsage, work_of: Callable[[RunUsage], float], offset: float = 0.0) -> Shift:
    """Run Welch's t-test on a function's usage rates, with the profiler's sampling error as the minimum spread."""
    parts = [*usage.base, *usage.new]
    sampling_error = math.sqrt(statistics.fmean(part.amount * part.period / work_of(part) ** 2 for part in parts))
    base, new = ([part.amount / work_of(part) for part in side] for side in (usage.base, usage.new))
    return welch([value + offset for value in base], new, sampling_error)


def _gain(candidate: _Candidate, alpha: float, *, saving: bool) -> Gain | None:
    """Return a candidate's increase, or None if it is too small or not significant."""
    (kind, process), usage, total, replaced = candidate
    base, new = _rate(usage.base) + replaced, _rate(usage.new)
    mean_work = statistics.fmean(part.work for part in (*usage.base, *usage.new))
    shift = _test_usage_change(usage, lambda part: part.work, replaced)
    if shift.estimate < max(MIN_RELATIVE_INCREASE * base, MIN_SHARE_OF_TOTAL * total / mean_work) or shift.p > alpha:
        return None
    if not usage.method:
        # Also require the total usage to rise, because a run that finishes sooner has a higher usage per second.
        total_shift = _test_usage_change(usage, lambda _part: 1.0)
        if total_shift.estimate < MIN_SHARE_OF_TOTAL * total or total_shift.p > ALPHA:
            return None
    sentence = _sentence(kind, usage, base, new, saving=saving)
    per_run = shift.estimate * mean_work
    gain = Gain(
        kind, process, display_name(usage.function), sentence, per_run / total, usage.method or None, usage.timed
    )
    if kind == HEAP:
        return gain._replace(held=per_run)
    if kind == CPU:
        ms_per_call = shift.estimate / 1e6 if usage.method else 0.0
        return gain._replace(ms_per_call=ms_per_call, ms_per_second=per_run / 1e6 / usage.seconds)
    return gain


def _main_contributor(usage: FunctionUsage, key: Callable[[StackOwner], str]) -> str:
    """Return the caller or callee that accounts for more than half of the increase, or "" if there is none."""
    base, new = mean_rates(usage.base, key), mean_rates(usage.new, key)
    gained = {name: rate - base.get(name, 0) for name, rate in new.items()}
    name = max(gained, key=gained.__getitem__)
    return name if gained[name] > (_rate(usage.new) - _rate(usage.base)) / 2 else ""


def _call_sites(parts: Sequence[RunUsage], callee: str) -> list[int]:
    """Return the numbers of the lines that each cause at least MIN_CALL_SITE_SHARE of the callee's usage."""
    rate_by_location = mean_rates(parts, lambda owner: owner.location if owner.callee == callee else "")
    rate_by_location.pop("", None)
    min_rate = MIN_CALL_SITE_SHARE * sum(rate_by_location.values())
    return sorted(int(location.rpartition(":")[2]) for location, rate in rate_by_location.items() if rate >= min_rate)


def _sentence(kind: str, usage: FunctionUsage, base: float, new: float, *, saving: bool) -> str:
    """Describe an increase from ``base`` to ``new``. For a saving, the sides are swapped."""
    amount = VALUES[kind].text(new - base)
    text = (
        display_name(usage.function) or "Code outside Warren's functions, such as gRPC, Raft or the garbage collector,"
    )
    text += " " + _PHRASES[kind].format(amount, "less" if saving else "more")
    own_call = usage.function.endswith(f".(*Server).{usage.method}")
    if own_call:
        text += " per call"
    elif usage.method:
        text += f" per {usage.method} call"
    elif kind != HEAP:
        text += " per second"
    text += f" ({round(100 * (base / new - 1))} %)" if saving else f" ({_growth_text(base, new)})"
    if caller := _main_contributor(usage, lambda owner: owner.caller):
        text += f" when called by {display_name(caller)}"
    if callee := _main_contributor(usage, lambda owner: owner.callee):
        text += f", most of it in {display_name(callee)}"
        base_lines, new_lines = _call_sites(usage.base, callee), _call_sites(usage.new, callee)
        if 0 < len(base_lines) < len(new_lines) and not saving:
            text += (
                f", which it reaches from lines {all_of(list(map(str, new_lines)))} (before: "
                f"{pluralize(len(base_lines), 'line')})"
            )
    return f"{text}."


def _growth_text(base: float, new: float) -> str:
    """Format a gain in percent. Beyond 999 %, the base has too few samples for a ratio to mean anything."""
    if base and (percent := round(100 * (new - base) / base)) <= 999:
        return f"+{number(percent)} %"
    return "little before" if base else "none before"


def display_name(function: str) -> str:
    return untrusted.sanitise_line(strip_import_path(function))
