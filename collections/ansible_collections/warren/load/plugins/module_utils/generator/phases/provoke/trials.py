# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the trial of one known defect of the manager. bench.py has what the trials share."""

from __future__ import annotations

import dataclasses
import time
import typing as t

from ....api import known_defects as known
from ....records.measurements.provoked import ProvokeResult
from ...polling.observing import check_run_id
from . import back_off, deletions, heartbeats, removed_nodes, revivals, rolling_update, scans
from .bench import Bench, TrialError

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from ....api.cluster import Cluster
    from ...engine.reporter import Reporter

PHASE = "provoke"


class Trial(t.NamedTuple):
    run: Callable[[Bench], Awaitable[ProvokeResult]]
    seconds: tuple[float, float]  # the shortest and the longest time


TRIALS = {
    known.BACK_OFF.id: Trial(back_off.run, back_off.SECONDS),
    known.CONTAINER_SCANS.id: Trial(scans.run, scans.SECONDS),
    known.HEARTBEATS.id: Trial(heartbeats.run, heartbeats.SECONDS),
    known.ORPHANS.id: Trial(deletions.orphans, deletions.SECONDS),
    known.RECORDS.id: Trial(deletions.records, deletions.SECONDS),
    known.REMOVED_NODES.id: Trial(removed_nodes.run, removed_nodes.SECONDS),
    known.REVIVED_RECORDS.id: Trial(revivals.run, revivals.SECONDS),
    known.ROLLING_UPDATE.id: Trial(rolling_update.run, rolling_update.SECONDS),
}


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``_provoke`` module."""

    run_id: str
    defect: str

    def __post_init__(self) -> None:
        check_run_id(self.run_id)
        if self.defect not in TRIALS:
            raise ValueError(f"defect: {self.defect!r} has no trial; give one of {', '.join(TRIALS)}")


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> ProvokeResult:
    started, began = time.time(), time.monotonic()
    bench, result = Bench(cluster, options.run_id, reporter), ProvokeResult()
    try:
        async with bench.alone():
            result = await TRIALS[options.defect].run(bench)
    except TrialError as error:
        reporter.end_early(str(error))
    return result | ProvokeResult(started=started, duration=time.monotonic() - began)
