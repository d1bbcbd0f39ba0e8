# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Wait until the containers of a run are running, and see how long each took."""

from __future__ import annotations

import dataclasses
import statistics
import time
import typing as t
from collections import Counter, defaultdict

from ansible_collections.warren.load.plugins.module_utils.api.errors import WarrenError
from ansible_collections.warren.load.plugins.module_utils.api.run_names import index_of, run_id_of
from ansible_collections.warren.load.plugins.module_utils.engine import journal, samples
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import Number, censored, number, summary
from ansible_collections.warren.load.plugins.module_utils.units import many

from .await_report import by_looks, by_ticks, missing, scheduler_ticks, ticks
from .container_ids import of_run
from .create import CAP, CAPPED
from .early_sightings import Seen, from_journal
from .observing import Observer, check_positive, check_run_id, is_running, nanoseconds, ready_workers
from .probe_services import ProbeServices, check_probes
from .record_watch import ENDED, Changes
from .retries import Retries

if t.TYPE_CHECKING:
    from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster
    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

LOOK_SHARE = 20  # a look takes at most one part in so many of the time: looking must not be the load
DECODE = 7.4e-6  # seconds of a manager's CPU for each record that a look reads (measured on Warren's own decoder)
NODES_EVERY = 10.0  # seconds between two looks at the nodes
HOPELESS = 60.0  # seconds without a ready worker after which nothing will run any more: Warren takes 40 to lose one
CLOCKS = 5.0  # seconds by which clocks may differ, and be no finding
ATTEMPTS = 3  # of each container, after which another one will not do better
COLUMNS = (
    *("container", "service", "node", "scheduling_latency_s", "create_to_running_s", "state", "placed_unix_s"),
    *("created_unix_s", "not_running_unix_s", "running_unix_s"),
)


@dataclasses.dataclass(frozen=True)
class Options:
    """``expected`` containers (None: as journal and cluster say), looked at every ``interval`` s or more seldom.

    ``first``: the number of the first service that counts, as phase create was given it.
    """

    run_id: str
    expected: int | None = None
    interval: float = 1.0
    first: int = 1
    probes: int = 0
    probe_image: str = ""
    clock_factor: float = 1.0
    check_mode: bool = False

    def __post_init__(self) -> None:
        check_run_id(self.run_id)
        check_positive(interval=self.interval, first=self.first, clock_factor=self.clock_factor)
        check_probes(self.probes, self.probe_image)
        if self.expected is not None:
            check_positive(expected=self.expected)

    def owns(self, name: str) -> bool:
        """Whether a service of that name is waited for."""
        return run_id_of(name) == self.run_id and index_of(name) >= self.first


@dataclasses.dataclass
class _Wanted:
    """A service of the run: how many containers it asks for, and when its create was sent (Unix s) if we know."""

    replicas: int
    sent: float | None = None


def _journaled(events: list[dict[str, t.Any]], options: Options) -> dict[str, _Wanted]:
    """The services that were acknowledged or found, by name."""
    sent: dict[str, _Wanted] = {}
    there: dict[str, _Wanted] = {}
    for event in events:
        name = str(event.get("service", ""))
        if event.get("phase") != "create" or not options.owns(name):
            continue
        if event["event"] == "create":
            sent[name] = _Wanted(int(event["replicas"]), float(event["t"]))
        elif event["event"] in ("created", "found") and name in sent:
            there[name] = sent[name]
    return there


class _Sightings:
    """What looks have shown so far of the run's containers."""

    def __init__(self, options: Options, early: Seen) -> None:
        self._options = options
        self.records: dict[str, t.Any] = {}  # the latest record of each container
        self.running_at = early.running_at  # Unix s of the first look that saw it running
        self.not_running_at = early.not_running_at  # and of the last look before, where there was one
        self.records_read = 0  # of all looks together, whoever's they are
        self.grew_at = time.monotonic()  # when a look last showed a record that none had shown before
        # Service name and error, also of those that the reconciler has deleted since. A record would keep its reply.
        self._ended: dict[str, tuple[str, str]] = {}
        self._known: set[str] = set()
        self._ran: set[str] = set()
        self._looked_at = early.polled_at

    def take(self, containers: list[t.Any]) -> list[t.Any]:
        """Add a look; returns the records that this phase sees running for the first time."""
        now = time.time()
        self.records_read += len(containers)
        self.records = {one.id: one for one in containers if self._options.owns(one.service_name)}
        if self.records.keys() - self._known:
            self.grew_at = time.monotonic()
            self._known |= self.records.keys()
        self._ended |= {
            one.id: (one.service_name, one.error.replace(one.id, ""))
            for one in self.records.values()
            if one.actual_state in ENDED
        }
        begun = [one for one in self.records.values() if is_running(one) and one.id not in self._ran]
        self._ran.update(one.id for one in begun)
        for one in (each for each in begun if each.id not in self.running_at):
            self.running_at[one.id] = now
            if self._looked_at is not None:
                self.not_running_at[one.id] = self._looked_at
        self._looked_at = now
        return begun

    @property
    def running(self) -> int:
        return sum(is_running(one) for one in self.records.values())

    def complete(self, wanted: dict[str, _Wanted]) -> bool:
        """Whether each service has all of its own: one container too many does not stand in for another's."""
        running = Counter(one.service_name for one in self.records.values() if is_running(one))
        return all(running[name] >= service.replicas for name, service in wanted.items())

    def lost(self, wanted: dict[str, _Wanted]) -> str | None:
        """That no container can run, as a clause for a sentence: all were tried several times, and none runs."""
        over = self._ended.values()
        ended = Counter(name for name, _error in over)
        if self.running or not all(ended[name] >= ATTEMPTS * service.replicas for name, service in wanted.items()):
            return None
        if len({error for _name, error in over}) > 1:
            return None  # what fails each time for another reason may come to run
        return (
            f"{sum(ended.values())} containers exited or never started ({ATTEMPTS} attempts per requested container), "
            "and none is running: the report's findings list the first errors from the workers"
        )

    @property
    def placed(self) -> int:
        return sum(one.desired_state == "running" for one in self.records.values())


class _Workers:
    """Looks at the nodes now and then: without a worker that is ready nothing comes to run."""

    def __init__(self, observer: Observer, reporter: Reporter) -> None:
        self._observer = observer
        self._reporter = reporter
        self._looked = self._ready_at = time.monotonic()
        self.text = ""  # for who watches, where some are not ready

    async def look(self) -> str | None:
        """Why there is no more to hope, as a clause for a sentence; None as long as there is."""
        now = time.monotonic()
        if now - self._looked >= NODES_EVERY:
            self._looked = now
            try:
                nodes = await self._observer.nodes()
            except WarrenError:
                return None  # the next look at the containers tells it
            ready = len(ready_workers(nodes))
            self._reporter.event("workers", ready=ready)
            self.text = f", {ready} of {many(len(nodes), 'node')} ready" if ready < len(nodes) else ""
            if ready:
                self._ready_at = now
        silence = self._looked - self._ready_at
        return f"no worker has been ready for {silence:.0f} s" if silence >= HOPELESS else None


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> dict[str, t.Any]:
    """Wait for them all, or until the deadline; measurements as M(await_containers) documents them."""
    observer = Observer(cluster)
    events = list(journal.read(reporter.journal.path))
    wanted = _journaled(events, options)
    stamps: dict[str, int] = {}  # ns at which the leader took note of each service
    retries = Retries(reporter)
    rolled_out = {row["id"]: row["rollouts"][-1][2] for row in of_run(events) if "rollouts" in row}
    for service in await retries(observer.services):
        if options.owns(service.name):
            wanted.setdefault(service.name, _Wanted(service.replicas))
            if service.id in rolled_out:  # its containers no longer date from its create
                wanted[service.name] = _Wanted(rolled_out[service.id])
            stamps[service.name] = nanoseconds(service.created_at)
    expected = options.expected or sum(one.replicas for one in wanted.values())
    if not expected:
        raise ValueError(
            f"run_id: run {options.run_id} has no services on the cluster; create them first, under the same run id"
        )
    sightings = _Sightings(options, from_journal(events, options.owns))
    capped = any(event.get("event") == CAPPED and event["first"] >= options.first for event in events)
    polls = Observer(cluster)
    workers = _Workers(observer, reporter)
    changes = Changes(reporter)
    started = time.monotonic()
    settled = False
    slowest = options.interval
    # These rows are for a run that is killed. One that ends replaces them by the last state of every container.
    with reporter.table(COLUMNS) as table:
        while True:
            looked = time.monotonic()
            try:
                begun = sightings.take(await polls.containers())
                table.append(samples.lines(_sample(one, wanted, stamps, sightings) for one in begun))
                retries.answered()
                changes.take(sightings.records.values(), time.time())
            except WarrenError as error:
                retries.failed(error)
            running = sightings.running
            settled = running >= expected and (options.expected is not None or sightings.complete(wanted))
            hopeless = await workers.look() or retries.gone() or (None if settled else sightings.lost(wanted))
            text = f"{running} of {expected} containers running, {sightings.placed} placed on nodes{workers.text}"
            reporter.progress(running, expected, "containers", text, now=settled or hopeless is not None)
            if settled:
                break
            if reporter.stopped() or hopeless:
                reporter.end_early(hopeless or "it was stopped")
                break
            interval = max(options.interval, LOOK_SHARE * polls.last_time)
            slowest = max(slowest, interval)
            await reporter.pause(interval - (time.monotonic() - looked))
    duration, ended = time.monotonic() - started, time.time()
    nodes: list[t.Any] | None = None
    try:
        nodes = await observer.nodes()
    except WarrenError as error:
        reporter.problems.append(f"the ready nodes could not be counted at the end of the phase ({error})")
    times = _times(wanted, stamps, sightings)
    reporter.samples(COLUMNS, times.rows)
    rows = _ticks(wanted, stamps, sightings)
    scheduler = _scheduler(wanted, stamps, sightings)
    creating = (max(stamps.values(), default=0) - min(stamps.values(), default=0)) / 1e9
    if capped and creating >= (scheduler["duration"]["value"] or 0.0) / 2:  # it mostly waited for the next create
        scheduler["rate"]["capped"] = CAP
    sentences = []
    if not settled:
        sentences = missing(
            sightings.records.values(),
            nodes,
            unscheduled=times.unscheduled,
            lost=len(wanted.keys() - stamps.keys()),
            silent=time.monotonic() - sightings.grew_at,
            now=time.time(),
        )
    found = {
        "expected": expected,
        "records": len(sightings.records),
        "running": sightings.running,
        "settled": settled,
        "unscheduled": times.unscheduled,
        "not_running": times.not_running,
        "duration": duration,
        "ended": ended,
        "states": dict(Counter(one.actual_state for one in sightings.records.values()).most_common()),
        "scheduling_latency": censored(
            by_ticks(summary(times.scheduling, "s"), scheduler["ticks"]), times.unscheduled_for
        ),
        "create_to_running": _to_running(times),
        "placement": dict(
            sorted(Counter(one.node_id for one in sightings.records.values() if one.desired_state == "running").items())
        ),
        "create_to_running_resolution": number(times.resolution, "s", len(times.gaps)),
        "create_to_running_resolution_max": number(max(times.gaps, default=None), "s", len(times.gaps)),
        "nodes_ready": None if nodes is None else len(ready_workers(nodes)),
        "ticks": rows,
        "scheduler": scheduler,
        "missing": sentences,
        "polls": polls.looks,
        "poll_interval": options.interval,
        "poll_interval_max": slowest,
        "poll_time": polls.time,
        "poll_share": 100 * polls.time / duration if duration else None,
        "poll_bytes": polls.bytes,
        "poll_cpu_estimate": sightings.records_read * DECODE,
        "last_running": max(sightings.running_at.values(), default=None),
    }
    found["probes"] = await ProbeServices(cluster, options, reporter).finish() if settled else None
    return found | _by_clocks(found, times.impossible)


def _by_clocks(found: dict[str, t.Any], impossible: int) -> dict[str, t.Any]:
    """What clocks that were set make of the times that were measured by them: they can fail, but not pass."""
    told: dict[str, t.Any] = {"impossible": impossible}
    if impossible:
        known = {"complete": False, "coverage": f"the times of {many(impossible, 'container')} are impossible"}
        for name in ("scheduling_latency", "create_to_running"):
            told[name] = {key: {**one, **known} for key, one in found[name].items()}
        rate = {**found["scheduler"]["rate"], "unjudged": known["coverage"]}  # one wrong stamp decides it
        told["scheduler"] = {**found["scheduler"], "rate": rate}
    return told


def _ticks(wanted: dict[str, _Wanted], stamps: dict[str, int], sightings: _Sightings) -> list[dict[str, t.Any]]:
    """The rows of ``ticks``: records by the leader's stamps since its first, running by our looks since our first."""
    if not stamps:
        return []
    first = min(stamps.values())
    sent = min((one.sent for one in wanted.values() if one.sent is not None), default=first / 1e9)
    created = [((stamp - first) / 1e9, wanted[name].replicas) for name, stamp in stamps.items()]
    records = sightings.records.values()
    assigned = [(nanoseconds(one.created_at) - first) / 1e9 for one in records if one.node_id]
    return ticks(created, assigned, [at - sent for at in sightings.running_at.values()])


def _scheduler(wanted: dict[str, _Wanted], stamps: dict[str, int], sightings: _Sightings) -> dict[str, t.Any]:
    """What the scheduler did, in its own ticks, by the leader's stamps; of what replaces others it tells nothing."""
    first = min(stamps.values(), default=0)
    sent = min((one.sent for one in wanted.values() if one.sent is not None), default=first / 1e9)
    placed = [
        ((nanoseconds(one.created_at) - first) / 1e9, one.service_id, one.node_id)
        for name, records in _by_service(sightings).items()
        if name in stamps
        for one in records[: wanted[name].replicas]
        if one.node_id
    ]
    found = scheduler_ticks(placed, [at - sent for at in sightings.running_at.values()])
    took = max((at for at, _service, _node in placed), default=None)
    return {
        "ticks": found["count"],
        "largest": found["largest"],
        "placing": number(found["placing"], "s", len(placed)),
        "rows": found["rows"],
        "duration": number(took, "s", len(placed)),
        "rate": number(60 * len(placed) / took if took else None, "1/min", len(placed)),
    }


def _by_service(sightings: _Sightings) -> dict[str, list[t.Any]]:
    """The records of each service, by name, in the order in which they were made."""
    records: dict[str, list[t.Any]] = defaultdict(list)
    for one in sorted(sightings.records.values(), key=lambda each: nanoseconds(each.created_at)):
        records[one.service_name].append(one)
    return records


def _to_running(times: _Times) -> dict[str, Number]:
    """The times from create to running. A long gap between polls lowers the bounds only of the containers in it."""
    spread = by_looks(censored(summary(times.to_running, "s"), times.not_running_for), times.resolution)
    for name, earliest in summary(times.earliest, "s").items():
        low = spread[name]["low"]
        if low is not None and earliest["value"] is not None:
            spread[name]["low"] = min(low, round(earliest["value"], 3))
    return spread


@dataclasses.dataclass
class _Times:
    scheduling: list[float] = dataclasses.field(default_factory=list)
    to_running: list[float] = dataclasses.field(default_factory=list)
    earliest: list[float] = dataclasses.field(default_factory=list)  # the least that each of those can have been
    gaps: list[float] = dataclasses.field(default_factory=list)  # between the two, for containers that ran
    unscheduled: int = 0
    not_running: int = 0
    unscheduled_for: float | None = None  # the shortest wait for a container that never came,
    not_running_for: float | None = None  # and for one that never ran
    impossible: int = 0  # times that are less than nothing, or longer than was waited
    rows: list[tuple[t.Any, ...]] = dataclasses.field(default_factory=list)

    @property
    def resolution(self) -> float | None:
        """Within how many seconds the time from create to running is known for at least half of the containers."""
        return statistics.median_high(self.gaps) if self.gaps else None

    def keep_running(self, taken: float, earliest: float, waited: float) -> None:
        """Add a time from create to running that lies between ``earliest`` and ``taken``."""
        self.keep(self.to_running, taken, waited)
        if len(self.earliest) < len(self.to_running):
            self.earliest.append(min(earliest, taken))

    def keep(self, times: list[float], taken: float, waited: float) -> None:
        """Add to ``times`` what two stamps make of a container, unless a clock was set, or a stamp never was."""
        if 0 <= taken <= waited + CLOCKS:
            times.append(taken)
        else:
            self.impossible += 1


def _sample(
    record: t.Any, wanted: dict[str, _Wanted], stamps: dict[str, int], sightings: _Sightings
) -> tuple[t.Any, ...]:
    """A container's row in COLUMNS."""
    name = record.service_name
    seen, sent = sightings.running_at.get(record.id), wanted[name].sent if name in wanted else None
    placed = nanoseconds(record.created_at)
    latency = (placed - stamps[name]) / 1e9 if name in stamps else ""
    taken = "" if seen is None or sent is None else seen - sent
    moments = ("" if at is None else at for at in (sent, sightings.not_running_at.get(record.id), seen))
    return record.id, name, record.node_id, latency, taken, record.actual_state, placed / 1e9, *moments


def _times(wanted: dict[str, _Wanted], stamps: dict[str, int], sightings: _Sightings) -> _Times:
    """How long the first ``replicas`` containers of each service took.

    Later ones replace others, which is not scheduling. What never came counts with the time waited so far.
    """
    times = _Times()
    records = _by_service(sightings)
    now = time.time()
    for name, service in sorted(wanted.items()):
        first = records[name][: service.replicas]
        stamp = stamps.get(name)
        times.rows += [_sample(one, wanted, stamps, sightings) for one in records[name]]
        waited = now - service.sent if service.sent is not None else float("inf")
        if stamp is not None:
            for one in first:
                times.keep(times.scheduling, (nanoseconds(one.created_at) - stamp) / 1e9, waited if stamp else -CLOCKS)
        missing = service.replicas - len(first)
        times.unscheduled += missing
        times.rows += [("", name, "", "", "", "unscheduled", "", service.sent or "", "", "")] * missing
        ran = sorted((sightings.running_at[one.id], one.id) for one in records[name] if one.id in sightings.running_at)
        ran = ran[: service.replicas]
        times.not_running += service.replicas - len(ran)
        if service.sent is not None:
            for at, container in ran:
                before = max(service.sent, sightings.not_running_at.get(container, 0.0))
                times.keep_running(at - service.sent, before - service.sent, waited)
                times.gaps.append(max(0.0, at - before))
            for _one in range(missing):
                times.keep(times.scheduling, waited, waited)
                times.unscheduled_for = min(waited, times.unscheduled_for or waited)
            for _one in range(service.replicas - len(ran)):
                times.keep_running(waited, waited, waited)
                times.not_running_for = min(waited, times.not_running_for or waited)
    return times
