# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Provoke one known defect of the worker. This runs on the worker's host in the sandbox, to see its real processes.

The services are no part of the load, so their containers are kept out of the journal.
"""

from __future__ import annotations

import time
import typing as t

from ....api import known_defects as known
from ....node.containers.containerd import ContainerdError
from ....node.processes.supervision import SupervisionError
from ....records.measurements.containers import WorkerTrialResult
from ....text.units import pluralize
from . import host, starts, stops
from .bench import Bench, Options, UndecidedError

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from ....api.cluster import Cluster
    from ...engine.reporter import Reporter

PHASE = "worker_trial"
DEADLINE = 600.0


class Trial(t.NamedTuple):
    run: Callable[[Bench], Awaitable[None]]
    seconds: tuple[float, float]
    """The shortest and the longest time with the timers of v1.6.0."""


TRIALS = {
    known.COMMANDS.id: Trial(starts.commands, (1, 30)),
    known.IMAGE_PULLS.id: Trial(starts.image_pulls, (10, 35)),
    known.REPLY_SIZE.id: Trial(starts.reply_size, (5, 30)),
    known.DATA_FOLDER.id: Trial(starts.data_folder, (5, 30)),
    known.ORPHANS.id: Trial(stops.orphans, (5, 55)),
    known.FORGOTTEN_CONTAINERS.id: Trial(stops.forgotten_containers, (30, 130)),
    known.STOP_REPORTS.id: Trial(stops.stop_reports, (20, 80)),
    known.EARLY_STOPS.id: Trial(stops.early_stops, (45, 140)),
}


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> WorkerTrialResult:
    """Run the trial, delete its services, and return the measurements."""
    host.require_sandbox()
    result = WorkerTrialResult(defect=options.defect, started=time.time())
    began, bench = time.monotonic(), Bench(cluster, options, reporter)
    try:
        await TRIALS[options.defect].run(bench)
    except (UndecidedError, ContainerdError) as error:
        result.obstacle = str(error)
    except SupervisionError as error:
        result.obstacle = error.with_last_words().rstrip(".")
    if reporter.stopped():
        reporter.end_early()
    await bench.delete(*bench.services)
    reporter.progress(0, 0, "", f"tried {pluralize(len(bench.container_ids), 'container')}", now=True)
    return result | WorkerTrialResult(
        cases=bench.cases,
        tried=len(bench.tried),
        worker_kills=bench.worker.kills,
        container_ids=sorted(bench.container_ids),
        service_ids=[service.id for service in bench.services],
        duration=time.monotonic() - began,
    )
