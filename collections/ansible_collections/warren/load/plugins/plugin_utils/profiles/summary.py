# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Build the index of a run's profiles, and its summary for the terminal.

A row is the metadata of one profile, as the ``profile`` module returns it.
"""

from __future__ import annotations

from ...module_utils.records.figures import Figure
from ...module_utils.records.measurements.profiles import (
    Capture,
    Overhead,
    Profiles,
)
from ...module_utils.records.record import ABSENT
from ..display.columns import Line, clean, wrapped
from .analysis import (
    Found,
    by_process,
)
from .profile_lines import cost, pages_text, summary


def index(rows: list[Capture], notes: list[str], found: Found, first_create: float | None) -> Profiles:
    """Build the index of a run's profiles: the captures, their overhead, the findings, and notes on missing ones.

    The index is stored in the results as ``measurements.profiles``.
    """
    return Profiles(
        captures=[_indexed(row, first_create) for row in rows],
        overhead=[_overhead(process, rows) for process, _rows_by_moment in by_process(rows)],
        findings=found.findings,
        growth=list(found.growth),
        pages=sorted(found.pages),
        unavailable=[*notes, *found.notes],
    )


def _indexed(row: Capture, first_create: float | None) -> Capture:
    return Capture(
        process=row.process,
        kind=row.kind,
        host=row.host,
        pid=row.pid,
        moment=row.moment,
        profile=row.profile,
        file=row.file,
        began=row.began,
        seconds=row.seconds,
        bytes=row.bytes,
        rss_before=row.rss_before,
        rss_after=row.rss_after,
        cpu=row.cpu,
        cost=row.cost,
        load=row.load,
        top=row.top,
        clock_correction=ABSENT if row.clock_correction is None else row.clock_correction,
        at=None if first_create is None else round(row.began - first_create, 1),
    )


def _overhead(process: Capture, rows: list[Capture]) -> Overhead:
    """Return a process's profiling overhead.

    It consists of the CPU seconds spent on captures (if known), the duration of the longest capture, and the total time
    for which the CPU profiler was running.
    """
    captures = [row for row in rows if (row.kind, row.process) == (process.kind, process.process)]
    costs = [row.cost for row in captures if row.cost is not None]
    snapshots = [row.seconds for row in captures if row.profile != "cpu"]
    return Overhead(
        process=process.process,
        captures=len(captures),
        cpu=Figure(value=round(sum(costs), 4), unit="s", low=None, high=None, n=len(costs)),
        longest=Figure(value=max(snapshots), unit="s") if snapshots else None,
        cpu_profiled=round(sum(row.seconds for row in captures if row.profile == "cpu"), 1),
    )


def table(profiles: Profiles, folder: str, compared: str = "") -> list[Line]:
    """Return the terminal summary: one line per process, the findings, missing profiles, and the output folder."""
    lines: list[Line] = []
    for process, text in summary(profiles):
        lines += wrapped(f"{process}: {text}", "", "  ")
    if compared:
        lines += [[], *wrapped(compared, "", "  ")]
    if profiles.findings:
        lines.append([])
    pending_reason = ""
    for finding in profiles.findings:
        if pending_reason not in ("", finding.because):
            lines += wrapped(pending_reason, "  ", style="dim")
        pending_reason = finding.because
        lines += wrapped(finding.sentence, "- ")
    lines += wrapped(pending_reason, "  ", style="dim") if pending_reason else []
    for note in profiles.unavailable:
        lines += wrapped(note, "! ", style="warning")
    if profiles.captures:
        lines += [[], *wrapped(f"{cost(profiles)}.", "")]
        if profiles.pages:
            lines += wrapped(f"Flame graphs, for a browser: {pages_text(profiles.pages)}", "")
        # Do not wrap the path, so that it can be copied.
        lines.append([(f"Everything is in {clean(folder)}", "dim")])
    return lines
