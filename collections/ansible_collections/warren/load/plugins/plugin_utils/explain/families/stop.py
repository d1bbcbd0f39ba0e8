# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The family `stop`: Warren's processes end when they are told to."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ....module_utils.judge import blame
from ....module_utils.judge.cause_key import crash_site
from ....module_utils.records.measurements.endings import KILLED, Ending
from ...measure.processes import start_crashes
from ...results import node_logs
from ..findings.evidence import Evidence, Finding, about

OBJECTIVE = "clean-stop"
_EXCUSES = {
    blame.FULL_DISK: "its disk was full",
    blame.BUSY_HOST: "it waited for a CPU most of that time",
    blame.OVERLOAD: "it was overloaded, and still at work",
    blame.FAULT: "a fault was still in effect",
    blame.LOST_HOST: "a host of the cluster was lost",
}


@about("stop")
def unclean_stops(evidence: Evidence) -> Iterator[Finding]:
    """Yield one finding for the nodes that ended in the same way and at the same place."""
    alike: dict[tuple[str, str, str], list[Ending]] = {}
    for ending in evidence.measurements.endings.nodes:
        alike.setdefault((ending.how, crash_site(ending.stack), ending.excuse), []).append(ending)
    for group in alike.values():
        first = group[0]
        if first.excuse:
            because = f"That does not count, because {_EXCUSES.get(first.excuse, first.excuse)}."
            yield Finding("stop-excused", "warning", _title(group), because)
            continue
        lines = [*start_crashes.frames(first.stack), *(f"its log says: {line.strip()}" for line in first.last_lines)]
        if first.how == KILLED and not first.last_lines:
            lines.append("it logged nothing after the signal")
        log = node_logs.kept_copy(evidence.kept_logs, first.node)
        yield Finding(
            f"stop-{first.how}",
            "problem",
            _title(group),
            ", ".join(lines),
            objective=OBJECTIVE,
            details=[*lines, *([f"Its log is {log}."] if log else [])],
            advice=start_crashes.advice(first.stack),
            sign=crash_site(first.stack),
        )


def _title(group: Sequence[Ending]) -> str:
    first, nodes = group[0], start_crashes.node_names(group)
    if first.how == KILLED:
        return f"{nodes} still ran {first.seconds or 0:.0f} s after SIGTERM, and had to be killed"
    moment = "while the run was ending" if first.seconds is None else "after SIGTERM"
    return f"{nodes} crashed {moment}: {first.stack[0]}"
