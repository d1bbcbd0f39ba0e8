# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check whether the load generator kept up, and how much delay it may have added to each call.

``Stalls`` records the generator's pauses precisely enough to subtract them from a call's latency. If the generator was
busy, a latency can therefore be reported as a range instead of being discarded. The audit's report says whether send
lag, CPU wait and CPU pressure stayed within their limits. A counter that the host lacks (macOS has no /proc) is
reported as unavailable and is not checked.
"""

from __future__ import annotations

import asyncio
import bisect
import gc
import time
import typing as t
from pathlib import Path

from ...records.audit import GeneratorAudit
from ...stats.quantiles import quantile

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

SEND_LAG_LIMIT_MS = 20.0  # maximum p99 send lag; more would distort latencies in the tens of ms
RUN_DELAY_LIMIT = 200.0  # limit on the time spent waiting for a CPU, in ms per second
PRESSURE_LIMIT = 75.0  # limit on the percentage of time in which some task on the host waited for a CPU
RUN_DELAY_HIGH = 50.0  # CPU wait above this many ms per second is reported as a likely cause of send lag
PRESSURE_HIGH = 25.0
STEAL_HIGH = 2.0  # CPU steal time above this percentage is reported as a likely cause of delay
STALL_PERIOD = 0.005  # seconds between checks that the event loop is responsive
SHORTEST_STALL = 0.001  # minimum event loop delay that counts as a stall, in seconds; shorter delays are normal


class Stalls:
    """The periods in which the event loop was paused, busy or waiting for a CPU. Times are on the loop's clock."""

    def __init__(self) -> None:
        self._begins: list[float] = []
        self._ends: list[float] = []
        self._prefix_sums = [0.0]  # prefix sums: entry i is the total duration of the first i stalls, in seconds

    def add(self, begin: float, end: float) -> None:
        """Record a stall. Stalls must be added in chronological order."""
        self._begins.append(begin)
        self._ends.append(end)
        self._prefix_sums.append(self._prefix_sums[-1] + end - begin)

    def spans(self) -> list[tuple[float, float]]:
        """Return ``(begin, end)`` of each stall, in order."""
        return list(zip(self._begins, self._ends, strict=True))

    @property
    def total(self) -> float:
        """The total duration of all stalls, in seconds."""
        return self._prefix_sums[-1]

    def within(self, begin: float, end: float) -> float:
        """Return how many seconds the generator was stalled between two times.

        This is an upper bound on the delay that the generator added to a call in that period. The real delay may be
        smaller, because a server on the same host may have been stalled at the same time.
        """
        first_index, end_index = bisect.bisect_right(self._ends, begin), bisect.bisect_left(self._begins, end)
        if first_index >= end_index:
            return 0.0
        total_seconds = self._prefix_sums[end_index] - self._prefix_sums[first_index]
        return total_seconds - max(0.0, begin - self._begins[first_index]) - max(0.0, self._ends[end_index - 1] - end)


class _Reading(t.NamedTuple):
    """A snapshot of the host's CPU counters. A counter that the host lacks is None."""

    time: float
    run_delay_ns: int | None
    pressure_us: int | None
    steal_ticks: int | None
    all_ticks: int | None


def run_delay(proc: Path) -> int | None:
    """Return the total time that this process's threads have waited for a CPU, in ns, or None if unavailable."""
    total, any_readable = 0, False
    for path in proc.glob("self/task/*/schedstat"):
        try:
            total += int(path.read_text(encoding="ascii").split()[1])
            any_readable = True
        except (OSError, ValueError, IndexError):
            continue  # the thread has just ended
    return total if any_readable else None


def pressure(proc: Path) -> dict[str, float]:
    """Return CPU pressure from the "some" line of /proc/pressure/cpu, or {} if it is unavailable.

    The keys are avg10, avg60 and avg300 (in percent) and total (in µs).
    """
    try:
        line = (proc / "pressure/cpu").read_text(encoding="ascii").splitlines()[0]
        return {key: float(value) for key, _equals, value in (word.partition("=") for word in line.split()[1:])}
    except (OSError, ValueError, IndexError):
        return {}


def cpu_ticks(proc: Path) -> tuple[int | None, int | None]:
    """Return the host's ``(stolen, total)`` CPU time in ticks, or ``(None, None)`` without /proc/stat."""
    try:
        fields = (proc / "stat").read_text(encoding="ascii").splitlines()[0].split()
        ticks = [int(word) for word in fields[1:9]]
        return ticks[7], sum(ticks)
    except (OSError, ValueError, IndexError):
        return None, None


def _read_counters(proc: Path) -> _Reading:
    total = pressure(proc).get("total")
    return _Reading(time.monotonic(), run_delay(proc), None if total is None else int(total), *cpu_ticks(proc))


def _difference(after: int | None, before: int | None) -> int | None:
    return None if after is None or before is None else after - before


class CpuShareMeter:
    """A context manager that measures the load generator's CPU use and CPU wait, in percent of elapsed time.

    The results are in ``used`` and ``waited``. ``waited`` is None if the kernel does not report it. A generator uses at
    most one CPU, so it was saturated if the two add up to nearly 100.
    """

    def __init__(self, proc: str | Path = "/proc") -> None:
        self._proc = Path(proc)
        self.used = 0.0
        self.waited: float | None = None

    def __enter__(self) -> CpuShareMeter:
        self._began, self._cpu, self._delay = time.monotonic(), time.process_time(), run_delay(self._proc)
        return self

    def __exit__(self, *_exc: object) -> None:
        seconds = max(time.monotonic() - self._began, 1e-6)
        self.used = 100 * (time.process_time() - self._cpu) / seconds
        delay = _difference(run_delay(self._proc), self._delay)
        self.waited = None if delay is None else min(100.0, delay / 1e7 / seconds)


class Audit:
    """Monitors the generator during sending. Use ``with Audit() as audit:`` in a running loop, then call report()."""

    def __init__(self, proc: str | Path = "/proc") -> None:
        self._proc = Path(proc)
        self._gc_started = 0.0
        self.gc_pause_max = 0.0
        self.stall_max = 0.0
        self.stalls = Stalls()
        self._before: _Reading | None = None
        self._after: _Reading | None = None
        self._task: asyncio.Task[None] | None = None

    def __enter__(self) -> Audit:
        self._before = _read_counters(self._proc)
        gc.callbacks.append(self._on_gc)
        self._task = asyncio.get_running_loop().create_task(self._watch_loop())
        return self

    def __exit__(self, *_exc: object) -> None:
        gc.callbacks.remove(self._on_gc)
        if self._task is not None:
            self._task.cancel()
        self._after = _read_counters(self._proc)

    def _on_gc(self, phase: str, _info: dict[str, int]) -> None:
        if phase == "start":
            self._gc_started = time.perf_counter()
        else:
            self.gc_pause_max = max(self.gc_pause_max, time.perf_counter() - self._gc_started)

    async def _watch_loop(self) -> None:
        clock = asyncio.get_running_loop().time
        while True:
            due_at = clock() + STALL_PERIOD
            await asyncio.sleep(STALL_PERIOD)
            now = clock()
            if now - due_at >= SHORTEST_STALL:
                self.stalls.add(due_at, now)
                self.stall_max = max(self.stall_max, now - due_at)

    def report(
        self, send_lag_ms: Sequence[float], shares_host_with: Iterable[str] = (), shortfall: str = ""
    ) -> GeneratorAudit:
        """Return the generator's send lag and CPU metrics, and whether its measurements are reliable.

        If they are not reliable, the report gives the reasons. ``send_lag_ms`` holds the lag of every scheduled
        call; it is empty for a closed loop, which has no schedule. ``shortfall`` is the message to report if less
        load was sent than planned.
        """
        before, after = self._before, self._after or _read_counters(self._proc)
        if before is None:
            raise ValueError("the audit was never started")
        seconds = max(after.time - before.time, 1e-6)
        delay = _difference(after.run_delay_ns, before.run_delay_ns)
        pressure_us = _difference(after.pressure_us, before.pressure_us)
        stolen = _difference(after.steal_ticks, before.steal_ticks)
        ticks = _difference(after.all_ticks, before.all_ticks)
        result = GeneratorAudit(
            send_lag_p99_ms=round(quantile(sorted(send_lag_ms), 0.99), 3) if send_lag_ms else None,
            run_delay_ms_per_s=None if delay is None else round(delay / 1e6 / seconds, 3),
            cpu_pressure_percent=None if pressure_us is None else round(min(100.0, pressure_us / 1e4 / seconds), 3),
            cpu_pressure_avg10=pressure(self._proc).get("avg10"),
            steal=None if stolen is None or not ticks else round(100.0 * stolen / ticks, 3),
            gc_pause_max_ms=round(self.gc_pause_max * 1e3, 3),
            loop_stall_max_ms=round(self.stall_max * 1e3, 3),
            shares_host_with=sorted(shares_host_with),
        )
        result.unavailable = [
            f"{description} is not known: this host has no {source}"
            for counter, description, source in (
                (result.run_delay_ms_per_s, "how long the generator waited for a CPU", "/proc/self/task/*/schedstat"),
                (result.cpu_pressure_percent, "CPU pressure", "/proc/pressure/cpu"),
                (result.steal, "stolen CPU time", "/proc/stat"),
            )
            if counter is None
        ]
        result.offered, result.shortfall = not shortfall, shortfall
        exceeded = _exceeded_limits(result)
        result.valid = not exceeded
        result.reasons = [*exceeded, *_explanations(result)] if exceeded else []
        return result


def _exceeded_limits(audit: GeneratorAudit) -> list[str]:
    """Return a message for each limit that the generator exceeded."""
    reasons = []
    if (lag := audit.send_lag_p99_ms) is not None and lag > SEND_LAG_LIMIT_MS:
        lag_text = f"1 % of the calls were sent more than {lag:.1f} ms late"
        reasons.append(f"{lag_text} (limit {SEND_LAG_LIMIT_MS:g} ms)")
    if (delay := audit.run_delay_ms_per_s) is not None and delay > RUN_DELAY_LIMIT:
        reasons.append(f"it waited {delay:.0f} ms of each second for a CPU (limit {RUN_DELAY_LIMIT:g} ms)")
    if (cpu_pressure := audit.cpu_pressure_percent) is not None and cpu_pressure > PRESSURE_LIMIT:
        pressure_text = f"some process on its host was waiting for a CPU {cpu_pressure:.0f} % of the time"
        reasons.append(f"{pressure_text} (limit {PRESSURE_LIMIT:g} %)")
    return reasons


def _explanations(audit: GeneratorAudit) -> list[str]:
    """Return messages about other conditions on the host that may explain why a limit was exceeded."""
    reasons = []
    if (delay := audit.run_delay_ms_per_s) is not None and RUN_DELAY_HIGH < delay <= RUN_DELAY_LIMIT:
        reasons.append(f"it waited {delay:.0f} ms of each second for a CPU")
    if (cpu_pressure := audit.cpu_pressure_percent) is not None and PRESSURE_HIGH < cpu_pressure <= PRESSURE_LIMIT:
        reasons.append(f"some process on its host was waiting for a CPU {cpu_pressure:.0f} % of the time")
    if (stolen := audit.steal) is not None and stolen > STEAL_HIGH:
        reasons.append(f"the hypervisor took {stolen:.1f} % of the CPU time")
    if (pause := audit.gc_pause_max_ms or 0.0) > SEND_LAG_LIMIT_MS:
        reasons.append(f"Python's garbage collector paused it for {pause:.0f} ms")
    if audit.shares_host_with:
        reasons.append(f"it shares its host with {', '.join(audit.shares_host_with)}")
    return reasons
