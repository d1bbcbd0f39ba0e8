# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Delete a run's services without purging their container records, wait, and count what Warren leaves behind."""

from __future__ import annotations

import dataclasses
import math
import time
import typing as t
from collections import Counter

from ...api.errors import WarrenError
from ...records.measurements.services import SettleResult
from ...records.run_names import run_id_of, run_id_of_failing
from ..checks.final_checks import FinalChecks
from ..polling.observing import Observer, check_positive, check_run_id, is_running
from ..removal.leftovers import MARKED, UNTOUCHED, count_fates
from ..removal.purge import Cleanup

if t.TYPE_CHECKING:
    from ...api.cluster import Cluster
    from ..engine.reporter import Reporter

RETRY_PAUSE = 1.0


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``settle`` module.

    ``seconds`` is how long to wait after the last service is deleted, and ``interval`` is the time between polls.
    """

    run_id: str
    seconds: float
    interval: float = 5.0
    outstanding: int = 16

    def __post_init__(self) -> None:
        check_run_id(self.run_id)
        check_positive(seconds=self.seconds, interval=self.interval)

    def owns(self, name: str) -> bool:
        """Return whether the service with this name belongs to the run, and should therefore be deleted."""
        return (run_id_of(name) or run_id_of_failing(name)) == self.run_id


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> SettleResult:
    """Delete the services, wait, and count leftovers. Return the ``settle`` module's measurements."""
    started, began = time.monotonic(), time.time()
    cleanup = Cleanup(cluster, options, reporter, silent=True)
    await cleanup.first_look()
    checks = FinalChecks(cluster, reporter)
    await checks.before_deletes(cleanup.services.values(), cleanup.containers_left.values(), cleanup.foreign)
    await checks.compare_managers(options.run_id)
    async with cleanup.deletes.measuring():
        while cleanup.services_left - cleanup.undeletable and not (reporter.stopped() or cleanup.retries.gone()):
            failures_before = cleanup.failures.total()
            await cleanup.delete_services()
            try:
                await cleanup.look()
            except WarrenError as error:
                cleanup.retries.failed(error)
                await reporter.pause(RETRY_PAUSE)
                continue
            if cleanup.failures.total() == failures_before:
                break  # all deletes were acknowledged, so do not repeat them, even if a service is still listed
    observer = Observer(cluster, leader_only=True, time_left=reporter.time_left)
    end = time.monotonic() + options.seconds
    cleanup.leftovers.patience = math.inf  # no purge follows
    while ((time_left := end - time.monotonic()) > 0 or cleanup.leftovers.being_removed) and not reporter.stopped():
        text = f"{len(cleanup.services_left)} services and {len(cleanup.containers_left)} container records remain"
        seconds_done = options.seconds - max(0.0, time_left)
        reporter.progress(int(seconds_done), int(options.seconds), "s", text)
        await reporter.pause(min(options.interval, max(0.05, time_left) if time_left > 0 else RETRY_PAUSE))
        try:
            await cleanup.look()
        except WarrenError as error:
            cleanup.retries.failed(error)
    if reporter.stopped():
        reporter.end_early()
    listed_services = await cleanup.retries(observer.services)
    service_ids = {service.id for service in listed_services}
    services_left = sum(options.owns(service.name) for service in listed_services)
    records = [record for record in await cleanup.retries(observer.containers) if options.owns(record.service_name)]
    cleanup.leftovers.observe({record.id: record for record in records}, service_ids)
    orphans = {
        record.id: UNTOUCHED if record.desired_state == "running" else MARKED
        for record in records
        if record.service_id not in service_ids
    }
    deleted = len(cleanup.services) - services_left
    text = f"{deleted} services deleted, {len(records)} container records left"
    reporter.progress(int(options.seconds), int(options.seconds), "s", text, now=True)
    measured = SettleResult(
        seconds=options.seconds,
        started=began,
        deleted=deleted,
        services_left=services_left,
        records_left=len(records),
        orphans=len(orphans),
        fates=count_fates((orphans | cleanup.leftovers.fates()).values()),
        running=sum(is_running(record) for record in records),
        states=dict(Counter(record.actual_state for record in records).most_common()),
    )
    measured.update(cleanup.deletes.measurements())
    measured.update(checks.measurements())
    measured.duration = time.monotonic() - started
    return measured
