# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Build ``measurements.containers`` by comparing the containers observed on the hosts with Warren's records.

If no host was monitored, only Warren's records are used, and each number is labelled accordingly.
A container has died if it ended before its service was deleted, and the run itself did not cause that (see
module_utils/generator/checks/container_history.py).
The containers of probe services (extra services that time the scheduler) and of services that are expected to fail are
ignored, unless the cleanup leaves them behind.
"""

from __future__ import annotations

import copy
import dataclasses
import math
import typing as t
from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import accumulate, pairwise
from statistics import median

from ....module_utils.records.figures import Figure, Spread
from ....module_utils.records.measurements.containers import ContainerdOutage, Containers, Deaths
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.run_containers import RunContainers, ServiceRow
from ....module_utils.records.sampling import Removal, SamplerResult, Watch
from ....module_utils.records.unreadable import Unreadable
from ....module_utils.stats.summaries import summary
from ....module_utils.text.units import number, truncate_list

Step = tuple[float, int]  # (Unix time, container count), or (Unix time, change in the container count)

REPORTED = "as Warren reports"
STATUS_CHECK = 5.0  # a worker polls the state of its containers at this interval, in seconds


@dataclasses.dataclass(frozen=True)
class Life:
    """The lifetime of one container, as observed on its host. Times are Unix seconds; ``end`` is None while it runs."""

    id: str
    host: str
    service: int
    start: float | None
    end: float | None
    code: int | None
    out_of_memory: bool


@dataclasses.dataclass(frozen=True)
class ExpectedUptime:
    """The period in which a service should have ``wanted`` containers running. Times are in Unix seconds."""

    wanted: int
    since: float
    until: float
    rollouts: tuple[tuple[float, float, int], ...] = ()  # each rollout's start, end and new replica count

    def periods(self) -> t.Iterator[tuple[int, float, float]]:
        """Yield (expected container count, start, end) for each period with no resize or rolling update in progress."""
        replicas_due, since = self.wanted, self.since
        for began, converged, replicas in self.rollouts:
            yield replicas_due, since, min(began, self.until)
            replicas_due, since = replicas, max(converged, self.since)
        yield replicas_due, since, self.until


@dataclasses.dataclass(frozen=True, kw_only=True)
class _Records:
    """What Warren's records say. ``run`` has neither the probe services nor those that are expected to fail."""

    run: RunContainers
    probe_count: int
    failing_ids: set[str]
    service_of: dict[str, int]  # the index of each container's service
    uptimes: dict[int, ExpectedUptime]
    died: set[str]
    unreadable: list[Unreadable]
    gaps: list[str]


@dataclasses.dataclass(frozen=True, kw_only=True)
class _Coverage:
    """What the samplers missed."""

    partial_hosts: set[str]  # the hosts on which a container may have ended unseen
    watch_gaps: list[str]  # only the gaps of hosts that were not watched throughout
    gaps: list[str]
    unreadable: list[Unreadable]


def container_metrics(
    samplers: t.Iterable[SamplerResult],
    run: RunContainers,
    measurements: Measurements,
    removed: t.Sequence[Removal],
    hollow: bool,
    uncertainties: t.Mapping[str, float],
    generator: str,
    workers: t.Iterable[str],
    *,
    mixed: bool,
) -> Containers:
    """Return the run's container metrics, such as the numbers of dead and leftover containers.

    It is empty if there are no records, or if all workers are hollow (they run no real containers).

    Args:
        samplers: The ``sampler`` module's result for each host, with times on the generator's clock.
        run: Warren's records of the containers, as the ``cleanup`` module returns them.
        removed: The ``containers`` module's results after the cleanup.
        hollow: Whether any worker is hollow.
        uncertainties: By host, the seconds by which the observed times may be off.
        generator: The name of the load generator's host.
        workers: The hosts that should have been monitored.
        mixed: Whether there are real workers besides the hollow ones.
    """
    watches = {result.item.host: result.containerd for result in samplers if result.containerd}
    if not run or (hollow and not mixed and not watches):
        return Containers()
    records = _read_records(run, measurements, generator)
    if not watches:
        return _reported_counts(records, measurements)
    services = records.run.services
    lives = _observed_lives(watches, records, uncertainties)
    recorded_ends = records.run.records.ended
    deaths = [life for life in lives if _has_died(life, records.run)]
    workers = {*workers, *watches}
    coverage = _coverage(watches, workers, records)
    gaps = coverage.gaps
    completed_lives, unseen_ids = _complete_lives(lives, coverage.partial_hosts, records)
    slack = 2 * max(uncertainties.values(), default=0.0)
    running = None if hollow else _min_running(completed_lives, records.uptimes, records.run, measurements, slack)
    cleanups = [result for result in removed if not result.skipped]
    outages = _containerd_outages(watches, cleanups)
    had_image = {life.host: watches[life.host].image_at_hand for life in lives}
    cleanup_gaps, cleanup_damage = _cleanup_gaps(workers, removed, cleanups)
    return Containers(
        hosts=sorted(watches),
        running=_annotated_count(running, gaps),
        died=_annotated_count(len(deaths) + len(records.died & unseen_ids), gaps),
        deaths=_death_rows(deaths, _replacement_delays(lives, services), recorded_ends),
        exited=len(deaths) + _count_exits(watches, records.failing_ids | set(records.run.killed)),
        started=None if gaps or outages or hollow else _count_starts(lives, measurements.await_.ended),
        never_ended=None if gaps else sum(life.end is None for life in lives),
        probes=records.probe_count,
        silent=outages,
        silent_hosts=_annotated_count(len({row.host for row in outages}), coverage.watch_gaps, "nodes"),
        cold=sorted(host for host, at_hand in had_image.items() if at_hand is False),
        warm=sorted(host for host, at_hand in had_image.items() if at_hand),
        create_to_process=_with_clock_uncertainty(
            summary(_start_delays(lives, services, measurements), "s"),
            max((uncertainties[host] for host in had_image if host in uncertainties), default=None),
        ),
        left_running=_total_left(cleanups, lambda result: result.running),
        left_stopped=_total_left(cleanups, lambda result: result.stopped),
        left=_annotated_count(_total_left(cleanups, lambda result: result.left), cleanup_gaps + records.gaps),
        unreadable=coverage.unreadable + cleanup_damage + records.unreadable,
    )


def _read_records(run: RunContainers, measurements: Measurements, generator: str) -> _Records:
    all_services = run.services
    probe_count = sum(len(row.ids) for row in all_services if row.probe)
    failing_ids = {container for row in all_services if row.failing for container in row.ids}
    containers = run | RunContainers(services=[row for row in all_services if not (row.probe or row.failing)])
    service_of = {container: index for index, row in enumerate(containers.services) for container in row.ids}
    uptimes = _expected_uptimes(containers, measurements)
    died = _unexpected_changes("ended", service_of, uptimes, containers)
    unreadable = _on_host(generator, run.unreadable)
    return _Records(
        run=containers,
        probe_count=probe_count,
        failing_ids=failing_ids,
        service_of=service_of,
        uptimes=uptimes,
        died=died,
        unreadable=unreadable,
        gaps=["unreadable records in the run's journal"] if unreadable else [],
    )


def _reported_counts(records: _Records, measurements: Measurements) -> Containers:
    """Return the metrics that Warren's records alone provide."""
    report = Containers()
    if (running := _min_running(None, records.uptimes, records.run, measurements)) is not None:
        report.running = _annotated_count(running, records.gaps, source=REPORTED)
    if records.uptimes:
        came = _unexpected_changes("came", records.service_of, records.uptimes, records.run)
        report.died = _annotated_count(len(records.died), records.gaps, source=REPORTED)
        report.came = _annotated_count(len(came), records.gaps, source=REPORTED)
    if records.unreadable:
        report.unreadable = records.unreadable
    return report


def _observed_lives(watches: dict[str, Watch], records: _Records, uncertainties: t.Mapping[str, float]) -> list[Life]:
    """Return the lives of the run's containers, as the samplers saw them."""
    lives = [
        Life(container, host, records.service_of[container], start, end, code, out_of_memory)
        for host, watch in watches.items()
        for container, start, end, code, out_of_memory in watch.lives
        if container in records.service_of
    ]
    return [_end_after_its_cause(life, records.run, uncertainties.get(life.host, 0.0)) for life in lives]


def _has_died(life: Life, run: RunContainers) -> bool:
    """Return whether a container ended before its service was deleted, and the run itself did not cause that."""
    if life.end is None:
        return False
    service = run.services[life.service]
    # Warren may mark a container as ended during a fault, although the worker stops it only afterwards.
    earliest_end = min(life.end, run.records.ended.get(life.id, math.inf))
    return (
        life.end < (service.deleted or math.inf)
        and not _is_excused(life.id, earliest_end, run)
        and life.id not in service.retired
    )


def _coverage(watches: dict[str, Watch], workers: set[str], records: _Records) -> _Coverage:
    first_due = min((uptime.since for uptime in records.uptimes.values()), default=math.inf)
    unwatched = {host for host in workers if host not in watches or not _watched_throughout(watches[host], first_due)}
    watch_gaps = [f"{truncate_list(sorted(unwatched), 1)} not watched throughout"] if unwatched else []
    unreadable = [row for host, watch in watches.items() for row in _on_host(host, watch.unreadable)]
    garbled_hosts = {row.host for row in unreadable}
    silent_at_end = {host for host, watch in watches.items() if _is_silent_at_end(watch)}
    event_gaps = [f"no events from {truncate_list(sorted(silent_at_end), 1)} at the end"] if silent_at_end else []
    return _Coverage(
        partial_hosts=unwatched | garbled_hosts | silent_at_end,
        watch_gaps=watch_gaps,
        gaps=watch_gaps + _unreadable_gaps(garbled_hosts) + event_gaps + records.gaps,
        unreadable=unreadable,
    )


def _is_silent_at_end(watch: Watch) -> bool:
    return any(end is None for _start, end, _why in watch.silent)


def _complete_lives(lives: list[Life], partial_hosts: set[str], records: _Records) -> tuple[list[Life], set[str]]:
    """Return the lives with the gaps filled in, and the ids of the containers that this concerns.

    If a container's host was not watched the whole time, take the container's end time from Warren's records.
    """
    certain_ids = {life.id for life in lives if life.end is not None or life.host not in partial_hosts}
    unseen_ids = records.service_of.keys() - certain_ids if partial_hosts else set()
    recorded_ends = records.run.records.ended
    completed_lives = [life for life in lives if life.id in certain_ids]
    completed_lives += [
        Life(container, "", records.service_of[container], None, recorded_ends.get(container), None, False)
        for container in unseen_ids
    ]
    return completed_lives, unseen_ids


def _total_left(cleanups: list[Removal], count_of: t.Callable[[Removal], int | None]) -> int | None:
    """Return the sum of a leftover count. It is unknown if any host did not report its leftovers."""
    counts = [count_of(result) for result in cleanups if result.left is not None]
    return sum(filter(None, counts)) if cleanups and len(counts) == len(cleanups) and None not in counts else None


def _cleanup_gaps(
    workers: set[str], removed: t.Sequence[Removal], cleanups: list[Removal]
) -> tuple[list[str], list[Unreadable]]:
    """Return the gaps in the search for leftovers, and the records that it could not read."""
    unchecked_hosts = workers - {result.item.host for result in removed}
    unreadable = [row for result in cleanups for row in _on_host(result.item.host, result.unreadable)]
    gaps = [f"{truncate_list(sorted(unchecked_hosts), 1)} not checked"] if unchecked_hosts else []
    gaps += _unreadable_gaps({row.host for row in unreadable})
    return gaps, unreadable


def _end_after_its_cause(life: Life, run: RunContainers, uncertainty: float) -> Life:
    """Return ``life``, with its end moved to a delete, rollout or fault that followed within the clock uncertainty."""
    service, end = run.services[life.service], life.end
    if end is None:
        return life
    rollouts = service.rollouts if life.id in service.retired else ()
    causes = (service.deleted or math.inf, _excused_period(life.id, run)[0], *(rollout[0] for rollout in rollouts))
    return dataclasses.replace(life, end=min((at for at in causes if end < at <= end + uncertainty), default=end))


def _count_starts(lives: list[Life], until: float | None) -> int | None:
    return None if until is None else sum(life.start is None or life.start <= until for life in lives)


def _count_exits(watches: dict[str, Watch], ids: set[str]) -> int:
    return sum(
        container in ids and end is not None
        for watch in watches.values()
        for container, _start, end, *_exit_details in watch.lives
    )


def _unreadable_gaps(hosts: set[str]) -> list[str]:
    return [f"unreadable records on {truncate_list(sorted(hosts), 1)}"] if hosts else []


def _watched_throughout(watch: Watch, since: float) -> bool:
    """Return whether a host was monitored from time ``since`` until the end of the run."""
    return watch.since is not None and watch.since <= since and watch.until is None


def _annotated_count(value: int | None, gaps: list[str], unit: str = "containers", source: str = "") -> Figure:
    """Return a count, annotated with its ``source`` and with any ``gaps`` in the observations.

    A count with gaps is marked incomplete, so it can fail an objective but not pass it.
    """
    coverage = ", ".join(filter(None, [source, *gaps]))
    if value is None or not coverage:
        return t.cast(Figure, value)  # stored as a bare number, which reads as a Figure
    return Figure(value=value, unit=unit, low=None, high=None, n=1, coverage=coverage, complete=not gaps)


def _with_clock_uncertainty(distribution: Spread, uncertainty: float | None) -> Spread:
    """Widen each duration's confidence interval by ``uncertainty``, the uncertainty in seconds of the clock offset.

    If ``uncertainty`` is None, only note that the clocks were not compared.
    """
    for statistic in distribution.statistics.values():
        if statistic.value is not None:
            statistic.coverage = (
                "clocks not compared"
                if uncertainty is None
                else f"clock offset known to within {number(uncertainty)} s"
            )
            statistic.low = None if statistic.low is None else max(0.0, statistic.low - (uncertainty or 0.0))
            statistic.high = None if statistic.high is None else statistic.high + (uncertainty or 0.0)
    return distribution


def _on_host(host: str, rows: t.Iterable[Unreadable]) -> list[Unreadable]:
    located = [copy.copy(row) for row in rows]
    for row in located:
        row.host = host
    return located


def _excused_period(container: str, run: RunContainers) -> tuple[float, float]:
    """Return the (start, end) of the period in which a container may be missing. Both are inf if there is none."""
    since, until = run.excused.get(container, (math.inf, None))
    return since, math.inf if until is None else until


def _is_excused(container: str, when: float, run: RunContainers) -> bool:
    since, until = _excused_period(container, run)
    return since <= when <= until


def _expected_uptimes(run: RunContainers, measurements: Measurements) -> dict[int, ExpectedUptime]:
    """Return, by service index, the period in which each service's containers should be running.

    The period lasts from the end of the await step until the service is deleted.
    """
    await_end = measurements.await_.last_running or 0.0
    last_poll = math.inf if run.time is None else math.nextafter(run.time, math.inf)  # include that poll
    uptimes = {}
    for index, row in enumerate(run.services):
        until = min(last_poll, row.deleted or math.inf)
        peak_running = max((count for at, count in row.running if at <= until), default=0)
        if replicas_due := min(peak_running, row.replicas or peak_running):
            since = next(at for at, count in row.running if count >= replicas_due)
            rollouts = tuple((began, end or math.inf, replicas) for began, end, replicas in row.rollouts)
            uptimes[index] = ExpectedUptime(replicas_due, max(since, await_end), until, rollouts)
    return uptimes


def _unexpected_changes(
    event: t.Literal["came", "ended"],
    service_of: dict[str, int],
    uptimes: dict[int, ExpectedUptime],
    run: RunContainers,
) -> set[str]:
    """Return the ids of the containers that unexpectedly appeared or ended after their service was fully running.

    ``event`` selects the event to look for: "came" (appeared) or "ended".
    Changes caused by deleting a service, by a rollout or by an injected fault are expected, and are ignored.
    """
    return {
        container
        for container, at in (run.records.came if event == "came" else run.records.ended).items()
        if (index := service_of.get(container, -1)) in uptimes
        and at > uptimes[index].since
        and container not in run.services[index].retired
        and not (event == "came" and any(began <= at <= end for began, end, _replicas in uptimes[index].rollouts))
        and at < (run.services[index].deleted or math.inf)
        # A new container may be the replacement of any other of its service.
        and not any(
            _is_excused(candidate, at, run)
            for candidate in (run.services[index].ids if event == "came" else [container])
        )
    }


def _min_running(
    lives: list[Life] | None,
    uptimes: dict[int, ExpectedUptime],
    run: RunContainers,
    measurements: Measurements,
    slack: float = 0.0,
) -> int | None:
    """Return the lowest number of running containers at any time while the services were expected to be up.

    If Warren's records and the hosts' observations (``lives``) disagree, the lower count is used.
    ``slack`` is the uncertainty of the hosts' timestamps, in seconds.
    """
    waited = measurements.await_
    expected = measurements.recovery.expected if waited.expected is None else waited.expected
    if expected is None:
        return None
    # An excused container counts as running for as long as it may be missing.
    excused_steps = {index: _excused_steps(run.services[index], run) for index in uptimes}
    missing = _max_missing(
        {index: _changes(run.services[index].running) + excused_steps[index] for index in uptimes}, uptimes
    )
    if lives is not None:
        steps: dict[int, list[Step]] = defaultdict(list)
        for life in lives:
            start = -math.inf if life.start is None else life.start
            # Correct for clock skew: a container that Warren recorded before a period began counts as started by then.
            # Do not adjust the start time of a replacement container, which Warren recorded later.
            uptime = uptimes.get(life.service)
            excuse_ends = (when for when, change in excused_steps.get(life.service, ()) if change < 0)
            for begin in (*(since for _wanted, since, _until in uptime.periods()), *excuse_ends) if uptime else ():
                if run.records.came.get(life.id, math.inf) <= begin < start <= begin + slack:
                    start = begin
            steps[life.service].append((start, 1))
            steps[life.service].append((math.inf if life.end is None else life.end, -1))
        missing = max(missing, _max_missing({index: steps[index] + excused_steps[index] for index in uptimes}, uptimes))
    if (running := waited.running) is None:
        return int(expected - missing)
    came_up = min(expected, sum(uptime.wanted for uptime in uptimes.values()))
    if skipped := measurements.cleanup.invariants.containers_skipped:
        running = min(running, expected - skipped)
    return max(0, min(running, came_up - missing)) if missing else running


def _excused_steps(service: ServiceRow, run: RunContainers) -> list[Step]:
    """Return count changes that add each excused container of a service for its excused period."""
    periods = (_excused_period(container, run) for container in service.ids)
    return [step for since, until in periods if since < math.inf for step in ((since, 1), (until, -1))]


def _changes(totals: t.Sequence[Step]) -> list[Step]:
    """Convert running totals into timed changes."""
    return [(at, count - before) for (_at, before), (at, count) in pairwise([(0.0, 0), *sorted(totals)])]


def _max_missing(changes: dict[int, list[Step]], uptimes: dict[int, ExpectedUptime]) -> int:
    """Return the maximum number of containers missing at once, from the changes in each service's running count."""
    steps: list[Step] = []
    for index, uptime in uptimes.items():
        counts = _running_totals(changes[index])
        for (start, count), (end, _next_count) in pairwise([(-math.inf, 0), *counts, (math.inf, 0)]):
            for replicas_due, period_start, period_end in uptime.periods():
                since, until = max(start, period_start), min(end, period_end)
                if since < until and count < replicas_due:
                    steps += [(since, replicas_due - count), (until, count - replicas_due)]
    return max((count for _at, count in _running_totals(steps)), default=0)


def _running_totals(steps: list[Step]) -> list[Step]:
    """Convert timed changes of a count into running totals."""
    return list(accumulate(sorted(steps), lambda before, step: (step[0], before[1] + step[1])))


def _death_rows(
    deaths: list[Life], replacement_delays: t.Mapping[str, float], recorded_ends: t.Mapping[str, float]
) -> list[Deaths]:
    """Group the dead containers by host and exit code, and return one row per group, largest first.

    Each row has three medians in seconds: the containers' lifetime, the time until Warren noticed their deaths, and the
    time until they were replaced.

    ``recorded_ends`` maps a container id to the Unix time at which Warren recorded its end. ``replacement_delays`` maps
    a container id to the seconds until its replacement started.
    """
    groups: dict[tuple[str, int | None, bool], list[Life]] = defaultdict(list)
    for life in deaths:
        groups[life.host, life.code, life.out_of_memory].append(life)
    rows = []
    for (host, code, out_of_memory), group in groups.items():
        ages = [life.end - life.start for life in group if life.start is not None and life.end is not None]
        replaced_after = [replacement_delays[life.id] for life in group if life.id in replacement_delays]
        noticed_after = [
            max(0.0, recorded_ends[life.id] - (life.end or 0.0)) for life in group if life.id in recorded_ends
        ]
        rows.append(
            Deaths(
                host=host,
                exit_code=code,
                out_of_memory=out_of_memory,
                count=len(group),
                age=round(median(ages), 3) if ages else None,
                noticed=len(noticed_after),
                noticed_after=round(median(noticed_after), 3) if noticed_after else None,
                replaced=len(replaced_after),
                replaced_after=round(median(replaced_after), 3) if replaced_after else None,
            )
        )
    return sorted(rows, key=lambda row: (-row.count, row.host))


def _replacement_delays(lives: list[Life], services: t.Sequence[ServiceRow]) -> dict[str, float]:
    """Map the id of each ended container to the seconds until its replacement started.

    Within a service, the first container to end is matched with the first replacement, and so on.
    """
    start_times: dict[int, list[float]] = defaultdict(list)
    for life in lives:
        start_times[life.service].append(life.start or 0.0)
    replacement_starts = {index: sorted(times)[services[index].replicas or 0 :] for index, times in start_times.items()}
    ends = sorted((life.end, life.id, life.service) for life in lives if life.end is not None)
    return {
        container: start - end
        for end, container, index in ends
        if (start := _pop_next_start(replacement_starts[index], end)) is not None
    }


def _pop_next_start(start_times: list[float], end: float) -> float | None:
    """Remove and return the first start time after ``end``, so that a replacement is matched only once."""
    next_start = min((start for start in start_times if start > end), default=None)
    if next_start is not None:
        start_times.remove(next_start)
    return next_start


def _containerd_outages(watches: dict[str, Watch], cleanups: list[Removal]) -> list[ContainerdOutage]:
    """Return a row for each period in which containerd was unresponsive. ``seconds`` is None if it never recovered."""
    rows = [
        ContainerdOutage(host=host, seconds=None if end is None else round(end - start, 1), reason=reason)
        for host, watch in watches.items()
        for start, end, reason in watch.silent
    ]
    listed_hosts = {row.host for row in rows} | {host for host, watch in watches.items() if watch.ended_with_node}
    return rows + [
        ContainerdOutage(host=result.item.host, seconds=None, reason=result.silent or str(result.msg or "unknown"))
        for result in cleanups
        if (result.silent or result.left is None) and result.item.host not in listed_hosts
    ]


def _start_delays(lives: list[Life], services: t.Sequence[ServiceRow], measurements: Measurements) -> list[float]:
    """Return each container's start delay: the seconds from the create call of its service to its process start.

    Only the original containers count, not those that started after the await step or after a rollout began. The list
    is empty if the run has no await step.
    """
    await_end = measurements.await_.last_running or 0.0
    return [
        life.start - sent
        for life in lives
        if life.start is not None and life.start <= await_end and (sent := services[life.service].sent) is not None
        if all(life.start < began for began, _end, _replicas in services[life.service].rollouts)
    ]


def without_own_kills(samplers: Sequence[SamplerResult], removals: Sequence[Removal]) -> Iterator[SamplerResult]:
    """Yield the samplers' results, with each container that the run had to kill recorded as still running.

    A sampler keeps recording during the removal, because that first waits for Warren to stop the containers.
    """
    running_at = {name: at for result in removals for name, at in result._running_at.items()}
    for result in samplers:
        if not result.containerd:
            yield result
            continue
        lives = []
        for name, start, end, code, out_of_memory in result.containerd.lives:
            killed = end is not None and end >= (running_at.get(name) or math.inf)
            lives.append((name, start, None if killed else end, None if killed else code, out_of_memory))
        yield result | SamplerResult(containerd=result.containerd | Watch(lives=lives))
