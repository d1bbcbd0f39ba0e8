# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Formats a run's profiles for the banner and the terminal: one line per process, and the profiling overhead."""

from __future__ import annotations

import typing as t

from ...module_utils.records.measurement import require
from ...module_utils.records.measurements.profiles import (
    Capture,
    Profiles,
)
from ...module_utils.text.units import number, pluralize

if t.TYPE_CHECKING:
    from collections.abc import Iterator


MAX_SUMMARIZED_PROCESSES = 5  # maximum number of processes that get a summary line
LOAD_MOMENTS = ("load", "during")  # the capture moments at which the cluster may be under load
# The capture moments in order of preference, for choosing which profile of a process to summarise.
# Among several profiles taken under load, the one with the most services in the cluster is used.
ORDER = ("load", "during", "steady", "now", "settled", "after", "baseline")


def service_count_key(row: Capture) -> tuple[float, bool]:
    """Return a sort key that ranks profiles by the number of services that the cluster had when they were captured.

    In a tie, the profile whose capture moment is `load` ranks higher, because it was certainly captured before the
    services were deleted.
    """
    return row.load.services or 0.0, row.moment == "load"


def _preference(row: Capture) -> tuple[float, ...]:
    services, at_load = service_count_key(row)
    return (-1, -services, -at_load) if row.moment in LOAD_MOMENTS else (ORDER.index(row.moment), 0, 0)


def summary(profiles: Profiles) -> Iterator[tuple[str, str]]:
    """Yield (process name, summary text) for the busiest processes.

    An example of the text is ``2.9 s of CPU in 30 s (9.7 % of a core), …``.
    """
    by_process: dict[tuple[str, str], dict[str, Capture]] = {}
    for row in sorted(profiles.captures, key=_preference):
        by_profile = by_process.setdefault((row.kind, row.process), {})
        if row.top:
            by_profile.setdefault(row.profile, row)
    ordered = sorted(by_process.items(), key=lambda item: (item[0][0], -_cpu_seconds(item[1])))
    for (_kind, process), by_profile in ordered[:MAX_SUMMARIZED_PROCESSES]:
        parts = []
        if (cpu := by_profile.get("cpu")) is not None:
            cpu_seconds, seconds = cpu.cpu, cpu.seconds
            cpu_time = _total(cpu) if cpu_seconds is None else f"{number(cpu_seconds)} s"
            of_core = (
                f" ({number(100 * cpu_seconds / seconds)} % of a core)" if cpu_seconds is not None and seconds else ""
            )
            parts.append(f"{cpu_time} of CPU in {number(round(seconds))} s{of_core}")
        if (heap := by_profile.get("heap")) is not None:
            parts.append(f"{_total(heap)} of heap")
        if (goroutines := by_profile.get("goroutine")) is not None:
            parts.append(_total(goroutines))
        if parts:
            yield process, ", ".join(parts)
    if len(ordered) > MAX_SUMMARIZED_PROCESSES:
        yield (
            "Others",
            f"{pluralize(len(ordered) - MAX_SUMMARIZED_PROCESSES, 'process', 'processes')} more, see index.json",
        )


def _cpu_seconds(by_profile: dict[str, Capture]) -> float:
    return (by_profile["cpu"].cpu or 0.0) if "cpu" in by_profile else 0.0


def _total(capture: Capture) -> str:
    return capture.top.total if capture.top else ""


def pages_text(pages: t.Sequence[str], folder: str = "") -> str:
    """Summarise a list of flame graph pages, such as ``manager-1-load-cpu.html and 8 more``."""
    name = next((page for page in pages if page.endswith("-cpu.html")), pages[0])
    return f"{folder}{name}" + (f" and {len(pages) - 1} more" if pages[1:] else "")


def cost(profiles: Profiles) -> str:
    """Describe how many profiles were captured, and the largest CPU overhead that they caused in any process."""
    overhead, captures = profiles.overhead, profiles.captures
    processes = len(overhead) or len({capture.process for capture in captures})
    text = pluralize(len(captures), "profile") + " of " + pluralize(processes, "process", "processes")
    measured = [row for row in overhead if row.cpu.n]
    if not measured:
        return text
    largest = max(measured, key=lambda row: require(row.cpu))
    cpu_text = f"{number(1e3 * require(largest.cpu))} ms of CPU"
    exclusion = ", excluding the CPU profile" if largest.cpu_profiled else ""
    amount = f"it {cpu_text}" if len(measured) == 1 else f"at most {cpu_text} per process"
    return f"{text}; they cost {amount}{exclusion}"
