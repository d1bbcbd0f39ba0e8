# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cleanup phase: make the final checks, remove what runs created (see purge.py), and count what is left."""

from __future__ import annotations

import contextlib
import dataclasses
import math
import time
import typing as t

from ...api.errors import WarrenError
from ...records.events import CleanedUp, CleanupBegins
from ...records.measurements.checks import ReadBack
from ...records.measurements.services import CleanupResult
from ...records.record import ABSENT, NULL
from ...records.run_containers import RunContainers
from ...records.run_names import owning_run, run_id_of_canary, run_id_of_claim, run_id_of_node
from ...text.units import pluralize
from ..checks import canaries, container_report, read_back
from ..checks.final_checks import FinalChecks
from ..checks.whole_history import WholeHistory
from ..claims.claims import in_slices, release, renewing
from ..polling import withdrawal
from ..polling.observing import check_positive, check_run_id, is_running
from ..polling.record_watch import Changes
from ..polling.retries import Query, Retries
from ..removal import added_nodes
from ..removal.leftovers import UNDECIDED, UNTOUCHED, count_fates
from ..removal.purge import WRITE_DEADLINE, Cleanup, suppress_container_reports, why_left

if t.TYPE_CHECKING:
    from collections.abc import Collection

    from ...api.cluster import Cluster
    from ..engine.reporter import Reporter


DISCARD_TIMEOUT = 60.0  # time limit in seconds for deleting services on a cluster that is about to be discarded
SECONDS_PER_RECORD = 2.0  # a cleanup that keeps making progress may take this much longer for each container record


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``cleanup`` module, whose documentation describes each one."""

    run_id: str | None
    all_runs: bool = False
    runs: list[str] = dataclasses.field(default_factory=list)
    claim_only: bool = False
    losses_judged: bool = False
    outstanding: int = 16
    interval: float = 0.5
    hollow_workers: str | None = None
    tell_containers: bool = False
    check_mode: bool = False
    discard: bool = False
    _delete_seconds: float = DISCARD_TIMEOUT
    _stop_timeout: float = 0.0
    _read_back: int = 0
    _own_cluster: bool = False
    _long_list: bool = False
    _full_races: bool = False
    _seed: int = 0

    def __post_init__(self) -> None:
        check_positive(outstanding=self.outstanding, interval=self.interval)
        if not self.one_run:
            return
        if self.run_id is None:
            raise ValueError("run_id: give a run id, list several in runs, or set all_runs")
        check_run_id(self.run_id)

    @property
    def one_run(self) -> bool:
        """Whether this cleanup covers only the run ``run_id``. A cleanup of several runs takes no measurements."""
        return not (self.all_runs or self.runs)

    @property
    def read_back(self) -> int:
        return self._read_back if self.one_run and not self.check_mode else 0

    async def read_back_on(self, cluster: Cluster, run_id: str, reporter: Reporter) -> ReadBack:
        """Run the check of read_back.py with these options."""
        return await read_back.check(
            cluster,
            run_id,
            reporter,
            self.read_back,
            self._seed,
            own_cluster=self._own_cluster,
            long_list=self._long_list,
            full_races=self._full_races and self.discard,
        )

    def owns(self, name: str) -> bool:
        """Return whether the service or node with this name belongs to a run that is being cleaned up."""
        run_id = owning_run(name) or run_id_of_claim(name) or run_id_of_node(name)
        return run_id is not None and (self.all_runs or run_id == self.run_id or run_id in self.runs)


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> CleanupResult:
    """Delete services, purge records and count leftovers. Return the ``cleanup`` module's measurements."""
    started = time.monotonic()
    cleanup = await _prepare_cleanup(cluster, options, reporter)
    checks = FinalChecks(cluster, reporter)
    await _inspect(cluster, cleanup, checks, options, reporter)
    vanished = cleanup.vanished
    if vanished and not options.losses_judged:
        reporter.end_early(
            f"{pluralize(vanished, 'service')} of this run had vanished before it ended: deleted by somebody else, or "
            "lost by Warren, so the measured load differs from the requested load"
        )
    if options.claim_only:
        read_back_part = await _read_back(cluster, cleanup, options, reporter)
        await release(cluster, cleanup.claims, cleanup.retries)
        text = "no service is removed, and the cluster is released for other runs"
        reporter.progress(0, 0, "records", text, now=True)
        measured = CleanupResult(services_vanished=vanished) | read_back_part
    else:
        measured = await _clean_up(cluster, cleanup, options, reporter)
        measured.services_vanished = vanished
        measured |= _leftover_measurements(cleanup, options)
        measured.duration = time.monotonic() - started
        measured.update(cleanup.deletes.measurements())
    if _takes_measurements(options):
        measured.update(checks.measurements())
    return measured


def _takes_measurements(options: Options) -> bool:
    return options.one_run and not options.check_mode


async def _inspect(
    cluster: Cluster, cleanup: Cleanup, checks: FinalChecks, options: Options, reporter: Reporter
) -> None:
    """Make the final checks and report the containers, before anything is deleted."""
    if _takes_measurements(options):
        await withdrawal.note(cluster, reporter)
        await checks.before_deletes(cleanup.services.values(), cleanup.containers_left.values(), cleanup.foreign)
        await checks.compare_managers(options.run_id)
        if options._stop_timeout:
            retired = await checks.wait_for_stops(cleanup.services.values(), options._stop_timeout, options.run_id)
            reporter.returned._retired = retired
            reporter.returned._unreported = (await checks.unreported_stops(retired) if retired else None) or NULL
    if options.tell_containers:
        reporter.returned.containers = _container_history(cleanup, reporter, checks)
    if _takes_measurements(options):
        reporter.returned._reported = checks.reported_running(hollow=not options.tell_containers)
    if options.tell_containers:
        adding = container_report.add_earlier(checks.history, _listed_nodes(checks), reporter)
        await in_slices(
            cluster, None if options.check_mode else options.run_id, reporter, "listing the containers", adding
        )


async def _clean_up(cluster: Cluster, cleanup: Cleanup, options: Options, reporter: Reporter) -> CleanupResult:
    """Remove what the runs created, read writes back and release the cluster. Return the counts and the read-back."""
    initial_counts = _initial_counts(cleanup, options)
    if cleanup.left and not options.check_mode:
        reporter.event(
            CleanupBegins(services=initial_counts.services_found, containers=initial_counts.containers_found)
        )
        reporter.extend()  # on an overloaded manager, the final checks can take the whole deadline
        reporter.allow_extra(SECONDS_PER_RECORD * len(cleanup.containers))
        measuring = cleanup.deletes.measuring() if _takes_measurements(options) else contextlib.nullcontext()
        async with renewing(cluster, options.run_id), measuring:
            await _remove(cleanup, options, reporter)
    if options.tell_containers:
        # Include the containers that appeared during the cleanup, and the deletion times.
        rows = [*reporter.returned.containers.services, *container_report.rows(WholeHistory.of(reporter.journal))]
        reporter.returned.containers.services = list({row.id: row for row in rows}.values())
        reporter.returned._foreign_images = sorted(cleanup.foreign_images)
    read_back_part = await _read_back(cluster, cleanup, options, reporter)
    if not (options.check_mode or options.discard):
        await _release(cluster, cleanup, options, reporter)
    cleanup.progress(now=True)
    final_counts = _final_counts(cleanup, options)
    if _takes_measurements(options) and final_counts.containers_left:
        Changes(reporter).take_states(cleanup.containers_left.values(), time.time())
    reporter.event(CleanedUp(services_left=final_counts.services_left, containers_left=final_counts.containers_left))
    return initial_counts | final_counts | read_back_part


def _leftover_measurements(cleanup: Cleanup, options: Options) -> CleanupResult:
    """Return what became of the container records of the deleted services."""
    if not _takes_measurements(options):
        return CleanupResult(containers_left_behind=None)
    leftovers = cleanup.leftovers
    fates = leftovers.fates().values()
    # Whether deleted services leave container records behind is unknown until Warren's reconciler has run.
    if options.discard and leftovers.waiting and leftovers.left_behind:
        known_fates = (UNDECIDED if fate == UNTOUCHED else fate for fate in fates)
        return CleanupResult(containers_left_behind=None, fates=count_fates(known_fates))
    return CleanupResult(containers_left_behind=leftovers.left_behind, fates=count_fates(fates))


async def _read_back(cluster: Cluster, cleanup: Cleanup, options: Options, reporter: Reporter) -> CleanupResult:
    """Read some writes back, and return a result with ``read_back``, or an empty one if that is skipped.

    It is skipped, among other cases, if it would add services to a cluster that keeps running and does not delete.
    """
    cannot_delete = cleanup.services_left and not (options.claim_only or options.discard)
    if not (options.read_back and options.run_id) or cannot_delete or cleanup.hung or reporter.stopped():
        return CleanupResult()
    reporter.extend()
    outcome = await options.read_back_on(cluster, options.run_id, reporter)
    if not (outcome.removed or options.discard):
        if options.claim_only:
            reporter.problems.append("some canary services could not be deleted; cleanup.yml removes them")
        else:
            await _remove(cleanup, options, reporter)
    return CleanupResult(read_back=outcome)


async def _prepare_cleanup(cluster: Cluster, options: Options, reporter: Reporter) -> Cleanup:
    """Return a polled Cleanup. Delete leftover canaries first, so that they affect no check or timing."""
    cleanup = await _new_polled_cleanup(cluster, options, reporter)
    names_by_id = {key: service.name for key, service in cleanup.services.items() if run_id_of_canary(service.name)}
    if not (names_by_id and options.one_run and options.run_id) or options.check_mode:
        return cleanup
    await canaries.remove(cluster, options.run_id, reporter, names_by_id)
    return await _new_polled_cleanup(cluster, options, reporter)


async def _new_polled_cleanup(cluster: Cluster, options: Options, reporter: Reporter) -> Cleanup:
    """Return a new Cleanup that has listed what must be removed."""
    cleanup = Cleanup(cluster, options, reporter)
    cleanup.leftovers.waiting, cleanup.leftovers.discarding = options.one_run, options.discard
    cleanup.retries = Retries(reporter, patient=not options.discard)
    await cleanup.first_look()
    for _again in range(2):  # a list reply may be incomplete, so list again before reporting a service as lost
        if cleanup.vanished:
            await cleanup.first_look()
    return cleanup


def _container_history(cleanup: Cleanup, reporter: Reporter, checks: FinalChecks) -> RunContainers:
    """Return the history of the run's containers, for the module's result.

    The last poll is written to the journal first, unless ``checks`` has done that.
    """
    now = checks.polled_at or time.time()
    if not checks.polled_at:
        Changes(reporter).take(cleanup.containers_left.values(), now)
    history = checks.history
    return RunContainers(
        time=now,
        running=[record.id for record in cleanup.containers_left.values() if is_running(record)],
        services=container_report.rows(history),
        records=history.times,
        nodes=sorted(history.used_nodes),
        excused=history.run.among(_listed_nodes(checks)).excused_periods(history.run.containers.values()),
        killed=list(history.run.killed),
        unreadable=history.unreadable.rows(),
    )


def _listed_nodes(checks: FinalChecks) -> Collection[str] | None:
    return checks.spread.listed if checks.spread else None


async def _remove(cleanup: Cleanup, options: Options, reporter: Reporter) -> None:
    """Run the cleanup, then count what is left."""
    async with suppress_container_reports(options.hollow_workers):
        cleanup.until = time.monotonic() + (options._delete_seconds if options.discard else math.inf)
        await cleanup.run()
    timed_out = time.monotonic() >= cleanup.until
    try:
        await cleanup.look(leader=timed_out)
    except WarrenError as error:
        reporter.problems.append(f"the final count of leftovers failed ({error}); the previous count is reported")
    if timed_out and (undeleted := cleanup.services_left - cleanup.undeletable):
        reporter.problems.append(
            f"the deletes were stopped after {options._delete_seconds:g} s with {pluralize(len(undeleted), 'service')} "
            "to go, as the cluster is discarded"
        )


async def _release(cluster: Cluster, cleanup: Cleanup, options: Options, reporter: Reporter) -> None:
    """Remove any nodes added by a capacity search, release the cluster reservation, and report what remains."""
    try:
        await added_nodes.remove(cluster, options.owns, min(added_nodes.REMOVAL_TIMEOUT, reporter.time_left()))
    except WarrenError as error:
        cleanup.failures[str(error)] += 1
    try:
        await release(cluster, cleanup.claims, Retries(Query(WRITE_DEADLINE)) if cleanup.hung else cleanup.retries)
    except WarrenError as error:
        reporter.problems.append(f"the cluster is still claimed for this run ({error}); cleanup.yml releases the claim")
    else:
        if cleanup.claim_records and not reporter.ended_early:
            cleanup.last_delete, cleanup.leftovers.waiting = time.monotonic(), False
            await _remove(cleanup, options, reporter)
    reporter.problems += _why_records_are_left(cleanup)
    if cleanup.stuck:
        reporter.problems.append(
            f"{len(cleanup.stuck)} container records cannot be purged, as their nodes are no longer registered"
        )


def _why_records_are_left(cleanup: Cleanup) -> list[str]:
    remaining = [record for record in cleanup.containers_left.values() if record.id not in cleanup.stuck]
    tried = [record for record in remaining if record.id in cleanup.failed_once or record.desired_state != "running"]
    untried = len(remaining) - len(tried)
    reasons = why_left(tried)
    if untried:
        return [*reasons, f"the purge had not reached {pluralize(untried, 'container record')}"]
    return reasons


def _initial_counts(cleanup: Cleanup, options: Options) -> CleanupResult:
    """Count the services and container records that exist at the start of the cleanup.

    When a single run is cleaned up, its probe services are not counted.
    """
    probes = cleanup.probes if options.one_run else set()
    records = (record for record in cleanup.containers_left.values() if record.id not in probes)
    return CleanupResult(
        services_found=len(cleanup.services.keys() - probes),
        containers_found=len(cleanup.containers.keys() - probes),
        orphans_found=sum(record.service_id not in cleanup.services_left for record in records),
    )


def _final_counts(cleanup: Cleanup, options: Options) -> CleanupResult:
    """Count the services and container records that were removed, and those that remain.

    If the cluster is about to be discarded, the remaining ones are counted as discarded rather than as leftovers. A
    service that still exists after Warren acknowledged its deletion is always a leftover.
    """
    names = [service.name for service in cleanup.services.values()]
    names += [record.service_name for record in cleanup.containers.values()]
    probes = (cleanup.probes if options.one_run else set()) - cleanup.services_left - cleanup.containers_left.keys()
    by_warren, records_left = cleanup.leftovers.removed_by_warren, len(cleanup.containers_left)
    reasons = [] if options.discard or options.check_mode else _why_records_are_left(cleanup)
    top_failure = [
        f"{pluralize(count, 'call')} failed with {error}" for error, count in cleanup.failures.most_common(1)
    ]
    return CleanupResult(
        services_deleted=len(cleanup.services.keys() - cleanup.services_left - probes),
        probes_removed=len(probes),
        services_left=len(cleanup.undeleted if options.discard else cleanup.services_left),
        containers_purged=cleanup.purged - len(probes & cleanup.containers.keys() - by_warren),
        containers_removed_by_warren=len(by_warren - probes),
        containers_left=0 if options.discard else records_left,
        containers_discarded=records_left if options.discard else ABSENT,
        services_discarded=len(cleanup.services_left - cleanup.undeleted) if options.discard else ABSENT,
        forced=len(cleanup.forced),
        stuck=len(cleanup.stuck),
        why_left=reasons + top_failure if reasons else ABSENT,
        writes=cleanup.writes,
        failures=dict(cleanup.failures.most_common()),
        runs=sorted({run_id for name in names if (run_id := owning_run(name)) is not None}),
        first_delete=cleanup.first_delete,
        last_gone=None if cleanup.left else cleanup.last_gone,
    )
