# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build ``measurements.endings``: the nodes that did not stop cleanly, and whose fault that is."""

from __future__ import annotations

from collections.abc import Sequence

from ....module_utils.judge import blame
from ....module_utils.judge.blame import Fact
from ....module_utils.judge.cause_evidence import has_late_heartbeats
from ....module_utils.node.faults.fault_kinds import FATAL
from ....module_utils.records.measurements.endings import KILLED, Ending, Endings
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.shapes import load
from ....module_utils.stats.starvation import is_starved
from ..faults.fault_exits import stays_down

MIN_WORKING_CPU = 0.05  # of a core. A manager that only waits for its disk uses more, and an idle one far less


def measure(endings: Sequence[Ending], run: Measurements, *, lost_a_host: bool) -> Endings:
    """Count the endings that are Warren's fault. A node whose exit the run already knows is left out."""
    known_exits = {row.name for row in run.resources.nodes if row.ended}
    known_exits |= {crash.node for crash in run.start_crashes}
    known_exits |= {fault.target for fault in run.faults.faults if stays_down(fault)}
    new = [ending for ending in endings if ending.seconds is not None or ending.node not in known_exits]
    nodes = [_with_excuse(ending, run, lost_a_host=lost_a_host) for ending in new]
    return Endings(unclean=sum(not ending.excuse for ending in nodes), nodes=nodes)


def _with_excuse(ending: Ending, run: Measurements, *, lost_a_host: bool) -> Ending:
    facts = {
        Fact.DISK_FULL: ending.full_disk,
        Fact.LATE: ending.how == KILLED,
        Fact.STARVED: is_starved(ending.cpu_wait, unfinished=True),
        Fact.STILL_WORKING: (ending.cpu or 0.0) >= MIN_WORKING_CPU,
        Fact.BACKLOG: run.capacity or has_late_heartbeats(run),
        Fact.FAULT_ACTIVE: any(fault.end is None and fault.kind not in FATAL for fault in run.faults.faults),
        Fact.HOST_LOST: lost_a_host,
    }
    decision = blame.decide(blame.SLOW_STOP if ending.how == KILLED else blame.PANIC_AT_STOP, blame.holding(facts))
    return load(Ending, {**ending, "excuse": decision.cause}) if decision.party is blame.TEST_BED else ending
