# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Report the same states again and again. The controller reads from the samples what the manager committed.

The heartbeats come in a burst, so that the reports on any one group of containers outnumber all other commits.
"""

from __future__ import annotations

import math
import time
import typing as t

from ....api.timers import HEARTBEAT
from ....records.measurements.provoked import ProvokeResult, RepeatedReports
from ...polling.observing import ENDED
from . import mixture
from .bench import MARGIN

if t.TYPE_CHECKING:
    from .bench import Bench

PER_NODE = 4
ROUNDS = 100
BURST = 20.0  # seconds at most. A manager with the defect needs far longer for all rounds
COMMITS_PER_HEARTBEAT = 2  # a sound manager may commit the node, and all its containers together
COMMITS_PER_EXIT = 4  # the new state, the mark for shutdown, the removal, and the replacement
SECONDS = 2 * MARGIN, 25.0 + 2 * MARGIN + BURST


async def run(bench: Bench) -> ProvokeResult:
    groups = await mixture.create(bench, PER_NODE)
    result, rounds, reports, began = RepeatedReports(), 0, 0, time.monotonic()
    async with bench.measured(result):
        await mixture.report_states(bench, groups)
        end = time.monotonic() + BURST
        while rounds < ROUNDS and time.monotonic() < end:
            bench.reporter.progress(0, 0, "", "reporting unchanged containers")
            rounds, reports = rounds + 1, reports + await bench.beat()
    result.heartbeats, result.reports = rounds * mixture.NODES, reports
    result.fewest = rounds * min(len(group.records) for group in groups)
    # The cluster's own worker sends heartbeats too.
    periodic = (mixture.NODES + 1) * math.ceil(1 + (time.monotonic() - began) / HEARTBEAT)
    exits = sum(len(group.records) for group in groups if group.state in ENDED)
    result.allowed = COMMITS_PER_HEARTBEAT * (result.heartbeats + periodic) + COMMITS_PER_EXIT * exits
    return ProvokeResult(heartbeats=result)
