# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and describe the crashes at start-up that a run recorded."""

from __future__ import annotations

from collections.abc import Sequence

from ....module_utils.judge.cause_key import crash_site
from ....module_utils.node.faults.fault_kinds import FATAL
from ....module_utils.records.figures import Figure
from ....module_utils.records.measurements.endings import Ending
from ....module_utils.records.measurements.resources import Resources
from ....module_utils.records.measurements.start import StartCrashRow
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.record import ABSENT
from ....module_utils.records.shapes import load
from ....module_utils.text.units import all_of, truncate_list
from ...results import node_logs
from ..faults.fault_exits import own_exits

FINDING = "start-crash"


def counted(measurements: Measurements, crashes: Sequence[StartCrashRow]) -> Measurements:
    """Return the measurements that record ``crashes``, and that count them among the crashes that the samplers saw."""
    updates = Measurements(start_crashes=list(crashes) or ABSENT)
    resources = measurements.resources
    killed_nodes = {fault.target for fault in measurements.faults.faults if fault.kind in FATAL}
    exited_nodes = {row.name for row in resources.nodes if any(own_exits(row, measurements))}
    unsampled_nodes = {crash.node for crash in crashes} - exited_nodes - killed_nodes

    def with_unsampled(total: Figure) -> Figure:
        return total | Figure(value=(total.value or 0) + len(unsampled_nodes)) if total else ABSENT

    if exited_nodes | unsampled_nodes and resources:
        updates.resources = resources | Resources(
            ended=with_unsampled(resources.ended),
            crashed=with_unsampled(resources.crashed),
            crashed_nodes=sorted(exited_nodes | unsampled_nodes),
        )
    return updates


def distinct(measurements: Measurements) -> list[StartCrashRow]:
    """Return one crash for each site, because a hundred workers may share one. Its ``node`` names them."""
    by_stack: dict[object, list[StartCrashRow]] = {}
    for crash in measurements.start_crashes:
        by_stack.setdefault(crash_site(crash.stack) or crash.code, []).append(crash)
    return [load(StartCrashRow, {**group[0], "node": node_names(group)}) for group in by_stack.values()]


def node_names(crashes: Sequence[StartCrashRow | Ending]) -> str:
    names = sorted(crash.node for crash in crashes)
    return truncate_list(names, 2) if len(names) > 3 else all_of(names)


def title(crash: StartCrashRow) -> str:
    code, headline = crash.code, f"{crash.node} crashed at start-up"
    if crash.stack:
        defect_note = " in every attempt (start-panic)" if crash.known else ""
        return f"{headline}{defect_note}: {crash.stack[0]}"
    return headline if code is None else f"{headline}, with {'signal' if code < 0 else 'exit code'} {abs(code)}"


def frames(stack: Sequence[str]) -> list[str]:
    """Return the lines "in …" and "called by …" for a stack, whose first entry is the message."""
    return [f"{'called by' if depth else 'in'} {frame}" for depth, frame in enumerate(stack[1:])]


def advice(stack: Sequence[str]) -> str:
    return f"Look at {crash_site(stack)}." if stack[1:] else ""


def evidence(crash: StartCrashRow) -> list[str]:
    return frames(crash.stack) or [f"its log says: {line.strip()}" for line in crash.last_lines]


def log_place(crash: StartCrashRow, kept_logs: Sequence[str]) -> list[str]:
    place = node_logs.place(kept_logs, crash.node, crash.log, crash.host)
    return [f"Its log is {place}."] if place else []


def text(crash: StartCrashRow) -> str:
    return "\n  ".join([title(crash), *evidence(crash)])
