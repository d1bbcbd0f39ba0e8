# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Delete a run's temporary services, and watch the others for a while."""

from __future__ import annotations

import dataclasses
import functools
import time
import typing as t

from ...api.schema import message
from ...records.events import Deleted, DeleteSent
from ...records.measurements.services import DeleteResult
from ...records.run_names import run_id_of
from ...text.units import pluralize
from ..checks import lost_writes
from ..checks.ledger import Ledger
from ..checks.side_effects import Baseline
from ..polling.observing import Observer, check_positive, check_run_id
from ..polling.record_watch import Changes, watched_records
from ..polling.retries import Retries

if t.TYPE_CHECKING:
    from ...api.cluster import Cluster
    from ..engine.reporter import Reporter

POLL_INTERVAL = 0.5
POLL_INTERVAL_FACTOR = 10  # polling uses at most a tenth of the time


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``_delete`` module, whose documentation describes each one."""

    run_id: str
    seconds: float

    def __post_init__(self) -> None:
        check_run_id(self.run_id)
        check_positive(seconds=self.seconds)


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> DeleteResult:
    """Delete the services, poll for ``seconds``, and return the measurements."""
    leader = Observer(cluster, leader_only=True, time_left=reporter.time_left)
    retries, changes = Retries(reporter), Changes(reporter)

    async def poll() -> None:
        changes.take(watched_records(await leader.containers(), options.run_id), time.time())

    services = [service for service in await retries(leader.services) if run_id_of(service.name) == options.run_id]
    temporary_ids = Ledger.of(reporter.journal).ids_of(lambda kind: kind.temporary)
    ids = [service.id for service in services if service.id in temporary_ids]
    if not ids:
        raise ValueError("the cluster lists no temporary service of the run, so there is nothing to delete")
    await retries(poll)  # so that earlier changes are not blamed on the deletes
    baseline, began = Baseline(services, ids), time.monotonic()
    for service_id in ids:
        reporter.event(DeleteSent(ids=[service_id]))
        request = message("DeleteServiceRequest")(id=service_id)
        await retries(functools.partial(cluster.write, "DeleteService", request))
        reporter.event(Deleted(ids=[service_id]))
    text = f"{pluralize(len(ids), 'service')} deleted, watching the other {len(services) - len(ids)}"
    end = time.monotonic() + options.seconds
    while (seconds_left := end - time.monotonic()) > 0 and not reporter.stopped():
        reporter.progress(int(options.seconds - seconds_left), int(options.seconds), "s", text)
        await reporter.pause(min(seconds_left, max(POLL_INTERVAL, (POLL_INTERVAL_FACTOR - 1) * leader.last_time)))
        await retries(poll)
    if reporter.stopped():
        reporter.end_early()
    await baseline.compare(leader, reporter)
    await lost_writes.check_leader(cluster, reporter)
    return DeleteResult(deleted=len(ids), started=baseline.since, duration=time.monotonic() - began)
