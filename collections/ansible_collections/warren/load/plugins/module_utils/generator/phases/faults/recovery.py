# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Track workers and containers after a fault, until every replica is running again or recovery is ruled out.

Other steps signal their progress with marker files (see fault_marks.py): ``load-over`` when no more services will be
created, ``hit-NAME`` when the fault is injected on node NAME, and ``fault-over`` when the last fault has ended.
``fault-over`` contains ``{"lost": [workers that will not return], "silent": whether the fault silenced its targets}``.
"""

from __future__ import annotations

import contextlib
import copy
import dataclasses
import json
import math
import statistics
import time
import typing as t
from collections import Counter, defaultdict, deque
from pathlib import Path

from ....api.errors import WarrenError, is_transient
from ....api.timers import HEARTBEAT, NODE_DOWN_AFTER, RECONCILER_TICK, SCHEDULER_TICK
from ....records import defaults, journal
from ....records.events import Created, CreateSent, WorkerHit, WorkersBack
from ....records.measurements.faults import NodeChange, RecoveryResult
from ....records.run_names import run_id_of
from ...checks.ledger import Ledger
from ...checks.placement import Sizes, Slot, journaled_size, size_of, slot_of, slots
from ...engine import fault_marks
from ...polling.observing import (
    Observer,
    check_positive,
    check_run_id,
    is_active,
    is_running,
    nanoseconds,
    ready_workers,
)
from ...polling.record_watch import Changes, watched_records
from ...polling.retries import Retries
from ..await_pace import Unplaced
from .restart_watch import RestartWatch, state_of

if t.TYPE_CHECKING:
    from ....api.cluster import Cluster
    from ....records.messages import ContainerRecord, NodeRecord
    from ...engine.reporter import Reporter


LOAD_OVER, HIT = "load-over", journal.FAULT_MARKER_PREFIX
POLL_INTERVAL_FACTOR = 20  # polling uses at most 1/20 of the time
# Seconds after a fault until Warren v1.6.0 marks an unresponsive worker as down.
# The cluster does not count as recovered until Warren has had time to detect an unresponsive worker.
DETECTION_TIME = NODE_DOWN_AFTER + RECONCILER_TICK + SCHEDULER_TICK + HEARTBEAT
# Give up after this many seconds without a ready worker. The value is scaled by Warren's clock speed.
NO_WORKER = RECONCILER_TICK + 2 * SCHEDULER_TICK
DETECTION_TIMEOUT = 240.0  # maximum seconds to wait for Warren to mark an unresponsive worker as down
STALL_TIMEOUT = 60.0  # give up if the containers and ready workers do not change for this many seconds
RETURN_TIMEOUT = 90.0  # maximum seconds to wait for the workers' heartbeats after a fault has ended
RECONNECT_PATIENCE = 5.0  # seconds to spend reconnecting before the markers are checked again
MAX_STATUS_CHANGES = 200  # maximum number of node status changes in the results


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``recovery`` module.

    ``beside`` is the folder that holds the create phase's journal. ``interval`` is the minimum time between polls,
    in seconds. With ``steady``, the load is already complete, and the markers are in the phase's own work folder.
    """

    run_id: str
    beside: str
    interval: float = 1.0
    clock_factor: float = defaults.CLOCK_FACTOR
    steady: bool = False
    _restarts: bool = False

    def __post_init__(self) -> None:
        check_run_id(self.run_id)
        check_positive(interval=self.interval, clock_factor=self.clock_factor)


@dataclasses.dataclass
class FaultProgress:
    """Tracks whether the load and the fault have ended, using the marker files that other steps write."""

    load: bool = False
    fault: bool = False
    lost: frozenset[str] = frozenset()
    silent: bool = False
    hit: dict[str, float] = dataclasses.field(default_factory=dict)  # the Unix time of the fault on each node
    last_hit: float = 0.0
    first_hit: float = math.inf
    ended: float = math.inf

    def look(self, folder: Path) -> None:
        """Update the fields from the marker files in ``folder``."""
        self.load = self.load or (folder / LOAD_OVER).exists()
        if self.fault:
            return
        self.hit = fault_marks.marked_nodes(folder, HIT)
        self.first_hit = min([self.first_hit, *self.hit.values()])
        try:
            content = json.loads((folder / journal.FAULT_OVER).read_text(encoding="utf-8"))
        except (OSError, ValueError):  # the file is missing or only partly written
            return
        self.fault, self.silent = True, bool(content.get("silent"))
        self.lost = frozenset(map(str, content.get("lost") or []))
        self.ended = fault_marks.modified(folder / journal.FAULT_OVER)
        self.last_hit = max(self.hit.values(), default=time.time())


class RecoveryTracker:
    """The state of the nodes and containers, accumulated over all polls. All times are Unix times."""

    def __init__(self, run_id: str) -> None:
        self._run_id = run_id
        self.records: dict[str, ContainerRecord] = {}  # the records from the latest poll
        # Every record ever seen, because Warren deletes a worker's records when the worker comes back.
        self.ever: dict[str, ContainerRecord] = {}
        self.first_seen: dict[str, float] = {}
        self.absent_at: dict[str, float] = {}  # the time of the last poll before each record appeared
        self.running_at: dict[str, float] = {}  # when each container was first seen running on a ready node
        self.stopped: set[str] = set()  # containers that ended, were deleted or were marked for shutdown
        self.ran: set[str] = set()
        self.ended_before: set[str] = set()  # containers that had ended by the first poll, which no fault touched
        self.status: dict[str, str] = {}
        self.changes: list[tuple[float, str, str]] = []  # (time, node, new status) for changes after the first poll
        self.ready: set[str] = set()
        self.ever_ready: set[str] = set()
        self.listed: set[str] = set()
        self.ready_most = 0
        # Recent intervals between a node's heartbeats, in seconds.
        self._intervals: deque[float] = deque(maxlen=MAX_STATUS_CHANGES)
        self._heartbeats: dict[str, tuple[int, float]] = {}  # each node's last heartbeat, and when it was first seen
        # For each node, the longest interval between two of its heartbeats, and when the second was first seen.
        self._silences: dict[str, tuple[float, float]] = {}
        self.ready_at = self.changed_at = time.time()
        self._last_state: tuple[object, ...] = ()
        self._last_poll_start = 0.0
        self._polls: list[float] = []

    def take(self, asked: float, nodes: list[NodeRecord], containers: list[ContainerRecord]) -> None:
        """Update the state with the results of a poll. ``asked`` is the Unix time at which the poll started."""
        now = time.time()
        is_first_poll = not self.status
        self._polls.append(now)
        for node in nodes:
            self._record_heartbeat(node, now)
            if self.status.get(node.id) != node.status:
                self.status[node.id] = node.status
                if not is_first_poll:
                    self.changes.append((now, node.id, node.status))
        self.ready, self.listed = set(ready_workers(nodes)), {node.id for node in nodes}
        self.ever_ready |= self.ready
        self.ready_most = max(self.ready_most, len(self.ready))
        if self.ready:
            self.ready_at = now
        was_active = {record.id for record in self.records.values() if is_active(record)}
        previous_ids = self.records.keys()
        self.records = {record.id: record for record in containers if run_id_of(record.service_name) == self._run_id}
        for gone_id in previous_ids - self.records.keys():  # a record keeps its whole reply in memory
            self.ever[gone_id] = copy.deepcopy(self.ever[gone_id])
        self.ever.update(self.records)
        self.ran.update(record.id for record in self.records.values() if is_running(record))
        if is_first_poll:
            self.ended_before = {record.id for record in self.records.values() if not is_active(record)}
        new_ids = set() if is_first_poll else self.records.keys() - self.first_seen.keys()
        self.stopped |= (was_active | new_ids) - {record.id for record in self.records.values() if is_active(record)}
        for container_id in self.running_at.keys() - self.records.keys():
            del self.running_at[container_id]
        for record in self.records.values():
            self.first_seen.setdefault(record.id, now)
            self.absent_at.setdefault(record.id, self._last_poll_start)
            if is_running(record) and record.node_id in self.ready:
                self.running_at.setdefault(record.id, now)
            else:
                self.running_at.pop(record.id, None)
        self._last_poll_start = asked
        state = (len(self.records), len(self.running_at), tuple(sorted(self.ready)))
        if state != self._last_state:
            self._last_state, self.changed_at = state, now

    def _record_heartbeat(self, node: NodeRecord, now: float) -> None:
        stamp, (previous_stamp, _seen) = nanoseconds(node.last_heartbeat), self._heartbeats.get(node.id, (0, 0.0))
        if stamp != previous_stamp:
            self._heartbeats[node.id] = stamp, now
            if previous_stamp and stamp > previous_stamp:
                self._intervals.append((stamp - previous_stamp) / 1e9)
                self._silences[node.id] = max(self._silences.get(node.id, (0.0, now)), (self._intervals[-1], now))

    def back(self, ended: float) -> dict[str, float | None]:
        """Return when each worker was back after a fault that had ended by the Unix time ``ended``, or None.

        That is the end of its longest silence, once it is ready and has sent a heartbeat since the fault.
        """
        # The first poll after an outage may show a heartbeat from before it, so only a later one is proof.
        first_poll_after = next((polled_at for polled_at in self._polls if polled_at > ended), math.inf)
        heard_nodes = {
            node for node in self.ready & self._silences.keys() if self._heartbeats[node][1] > first_poll_after
        }
        return {
            node: self._silences[node][1] if node in heard_nodes else None
            for node in sorted(self.ever_ready & self.listed)
        }

    @property
    def heartbeat(self) -> float:
        """The median interval between a node's heartbeats in seconds, or 0 if none was seen."""
        return statistics.median(self._intervals) if self._intervals else 0.0

    @property
    def regular_heartbeat(self) -> float:
        """The median heartbeat interval without each node's longest, which may be the outage; 0 if none is left."""
        regular = Counter(self._intervals) - Counter(seconds for seconds, _seen in self._silences.values())
        return statistics.median_low(regular.elements()) if regular else 0.0

    def silent_since(self, moment: float) -> set[str]:
        """Return the workers that Warren lists as ready, but that have sent no heartbeat since ``moment``."""
        return {node for node in self.ready if node in self._heartbeats and self._heartbeats[node][1] < moment}

    def running_by_slot(self, lost: frozenset[str], sizes: Sizes) -> dict[Slot, list[float]]:
        """Return the sorted start times of each slot's running containers, excluding those on ``lost`` nodes."""
        start_times: dict[Slot, list[float]] = defaultdict(list)
        for container_id, since in self.running_at.items():
            if self.records[container_id].node_id not in lost:
                start_times[slot_of(self.records[container_id], sizes)].append(since)
        return {slot: sorted(times) for slot, times in start_times.items()}

    def down(self, lost: frozenset[str]) -> dict[str, float]:
        """Return the recovery time of each node that went down, as a Unix time, or infinity if it is still down."""
        until = dict.fromkeys(lost, math.inf)
        for changed_at, node, status in self.changes:
            if status == "down" or node in until:
                until[node] = math.inf if status == "down" or node in lost else changed_at
        return until


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> RecoveryResult:
    """Poll until the cluster has recovered or cannot recover. Return the ``recovery`` module's measurements."""
    with contextlib.closing(journal.Journal(Path(options.beside) / "journal.jsonl")) as shared_journal:
        folder = _marker_folder(options, reporter)
        restarts = RestartWatch(cluster, options.run_id, folder) if options._restarts else None
        async with restarts or contextlib.nullcontext():
            watcher = _Watcher(cluster, options, reporter, Changes(reporter, shared_journal), restarts)
            measured, tracker = await watcher.watch(), watcher.tracker
        if episode := fault_marks.read_episode(folder):
            until = time.time() if measured.settled else None
            # After a short fault, the longest silence may be an ordinary one from before it.
            back_times = {
                node: None if back_at is None else max(back_at, episode.ended)
                for node, back_at in measured.back.items()
            }
            # A worker that was spared, or only slowed, may not have been heard from yet when the step ends.
            heard_times = {
                node: back_at or (until if node in tracker.ready else None) for node, back_at in back_times.items()
            }
            shared_journal.write(reporter.phase, WorkersBack(since=episode.began, at=heard_times))
            for node in sorted(episode.nodes & tracker.status.keys()):
                hit = WorkerHit(node=node, since=episode.began, back=back_times.get(node), until=until)
                shared_journal.write(reporter.phase, hit)
            if measured.settled:
                (folder / fault_marks.RECOVERED).touch()
        return measured


def _marker_folder(options: Options, reporter: Reporter) -> Path:
    return reporter.work_dir if options.steady else Path(options.beside)


class _Watcher:
    """The polling loop, which feeds ``changes`` and its tracker, and decides when to end."""

    def __init__(
        self, cluster: Cluster, options: Options, reporter: Reporter, changes: Changes, restarts: RestartWatch | None
    ) -> None:
        self._cluster = cluster
        self._options = options
        self._reporter = reporter
        self._changes = changes
        self.tracker = RecoveryTracker(options.run_id)
        self._progress = FaultProgress(load=options.steady)
        self._restarts = restarts
        self._observer = Observer(cluster)
        self._folder = _marker_folder(options, reporter)
        self._started = self._last_poll_at = time.time()
        self._longest_gap = 0.0
        self._poll_count = 0
        self._sizes: Sizes = {}
        self._deleted = Ledger.of(reporter.journal).deleted()
        self._retries = Retries(reporter)
        self._unplaced = Unplaced()
        self._connected = True
        self._settled = False
        self._give_up_reason: str | None = None

    async def watch(self) -> RecoveryResult:
        """Poll until the cluster has recovered, recovery is ruled out, or the phase is stopped."""
        while True:
            poll_started = time.monotonic()
            self._progress.look(self._folder)
            await self._try_poll()
            self._assess()
            if self._settled or self._give_up_reason:
                break
            if self._reporter.stopped():
                self._reporter.end_early()
                self._give_up_reason = self._reporter.stopped() or "it was stopped"
                break
            interval = max(self._options.interval, POLL_INTERVAL_FACTOR * self._observer.last_time)
            await self._reporter.pause(interval - (time.monotonic() - poll_started))
        return RecoveryResult(
            started=round(self._started, 3),
            ended=round(time.time(), 3),
            duration=time.time() - self._started,
            looks=self._poll_count,
            resolution=self._longest_gap,
            settled=self._settled,
            unplaced_for=self._unplaced.seconds,
            why=self._give_up_reason or "",
            restarts=list(self._restarts.results.values()) if self._restarts else [],
        ) | _measurements(self.tracker, self._sizes, self._progress)

    @property
    def _all_managers_lost(self) -> bool:
        return self._progress.lost >= self._cluster.managers.keys()

    async def _try_poll(self) -> None:
        """Poll if a manager can be reached. After a transient error, the next call reconnects first."""
        if not self._connected and not self._all_managers_lost:
            self._connected = await self._cluster.reconnect(RECONNECT_PATIENCE)
        if not self._connected:
            return
        try:
            await self._poll()
        except WarrenError as error:
            self._retries.failed(error)
            self._unplaced.poll_failed()
            self._connected = not is_transient(error)

    async def _poll(self) -> None:
        """List the nodes and containers, and record them. Raises WarrenError."""
        run_id = self._options.run_id
        if self._options.steady and not self._poll_count:
            services = await self._observer.services()
            self._sizes = {service.name: size_of(service) for service in services if run_id_of(service.name) == run_id}
        asked_at = time.time()
        nodes = await self._observer.nodes()
        records = await self._observer.containers()
        self.tracker.take(asked_at, nodes, [record for record in records if record.service_id not in self._deleted])
        now = time.time()
        self._changes.take_nodes(nodes)
        self._changes.take(watched_records(records, run_id), now)
        self._longest_gap = max(self._longest_gap, now - self._last_poll_at)
        self._last_poll_at = now
        self._poll_count += 1
        if self._restarts and not self._restarts.has_begun:
            self._restarts.remember(state_of(run_id, nodes, await self._observer.services(), records))
        if self._options.steady and not (self._folder / fault_marks.WATCHING).exists():
            (self._folder / fault_marks.WATCHING).touch()

    def _assess(self) -> None:
        """Compare the running containers with those that are needed, and report the progress."""
        tracker = self.tracker
        progress = self._progress
        if progress.load and not (self._sizes or self._options.steady):
            self._sizes = _expected_sizes(self._folder, self._options.run_id)
        running = tracker.running_by_slot(progress.lost, self._sizes)
        needed = _needed_by_slot(self._sizes, tracker, progress)
        count = sum(map(len, running.values()))
        expected = sum(needed.values())
        lacking = expected - sum(map(self._changes.may_run, tracker.records.values()))
        self._unplaced.take(tracker.records, lacking if self._connected else 0, has_ready_worker=bool(tracker.ready))
        text = f"{count} of {expected} containers run" if needed else f"{count} containers run"
        text += f", {len(tracker.ready)} of {len(tracker.status)} workers ready"
        if progress.fault and self._restarts and not self._restarts.finished:
            text += ", waiting for the restarted manager"
        elif progress.load:
            self._decide(running, needed)
        self._reporter.progress(count, expected, "containers", text, now=self._settled or bool(self._give_up_reason))

    def _decide(self, running: dict[Slot, list[float]], needed: dict[Slot, int]) -> None:
        """Decide whether the cluster has recovered, or cannot recover. The load must be complete."""
        if not self._connected and self._all_managers_lost:
            self._give_up_reason = "no manager is left"
            return
        if not self._progress.fault:
            return
        now = time.time()
        if not _detection_over(self.tracker, self._progress, now, self._options.clock_factor):
            return
        if _may_return(self.tracker, self._progress, now, self._options.clock_factor):
            return
        running_again = all(len(running.get(slot, [])) >= count for slot, count in needed.items())
        self._settled = self._connected and running_again
        if not self._settled:
            self._give_up_reason = self._reason_to_give_up(now)

    def _reason_to_give_up(self, now: float) -> str | None:
        """Return a reason to give up if no worker has been ready, or nothing has changed, for too long, else None."""
        tracker = self.tracker
        no_worker_timeout = max(NO_WORKER / self._options.clock_factor, 2 * tracker.heartbeat)
        if not tracker.ready and now - tracker.ready_at >= no_worker_timeout:
            return "no worker is ready, and none came back"
        if now - tracker.changed_at >= STALL_TIMEOUT:
            return f"nothing has changed for {STALL_TIMEOUT:.0f} s" if self._connected else "no manager answers"
        return None


def _detection_over(tracker: RecoveryTracker, progress: FaultProgress, now: float, factor: float) -> bool:
    """Return whether Warren has had time to detect every failed worker.

    This is true once each worker is either marked down or sending heartbeats, or once the detection timeout
    expires.
    """
    if not progress.silent or now >= progress.last_hit + DETECTION_TIMEOUT / factor:
        return True
    # Ignore heartbeats from just after the fault, which may already have been in flight.
    undecided = tracker.silent_since(progress.last_hit + DETECTION_TIME / factor / 2) | (progress.lost & tracker.ready)
    return now >= progress.last_hit + DETECTION_TIME / factor and not undecided


def _may_return(tracker: RecoveryTracker, progress: FaultProgress, now: float, factor: float) -> bool:
    """Return whether a worker is still silent after a fault that ended, and has time left to come back."""
    if (
        progress.lost
        or not progress.silent
        or now >= progress.ended + max(RETURN_TIMEOUT / factor, 3 * tracker.heartbeat)
    ):
        return False
    return None in tracker.back(progress.ended).values()


def _needed_by_slot(sizes: Sizes, tracker: RecoveryTracker, progress: FaultProgress) -> dict[Slot, int]:
    """Return the containers that should run after the faults. Global services need every worker that was not killed."""
    return slots(sizes, (tracker.ever_ready & tracker.listed) - progress.lost)


def _expected_sizes(folder: Path, run_id: str) -> Sizes:
    """Return the sizes of the run's acknowledged services."""
    requested: Sizes = {}
    acknowledged: Sizes = {}
    for event in journal.read(folder / "journal.jsonl"):
        if isinstance(event, CreateSent) and run_id_of(event.service) == run_id:
            requested[event.service] = journaled_size(event)
        elif isinstance(event, Created) and event.service in requested:
            acknowledged[event.service] = requested[event.service]
    return acknowledged


def _measurements(tracker: RecoveryTracker, sizes: Sizes, progress: FaultProgress) -> RecoveryResult:
    down_until, needed = tracker.down(progress.lost), _needed_by_slot(sizes, tracker, progress)
    records: dict[Slot, list[ContainerRecord]] = defaultdict(list)
    for record in tracker.ever.values():
        if record.id not in tracker.ended_before:
            records[slot_of(record, sizes)].append(record)
    touched_slots, placed_on_lost, replacement_times = set(), 0, []
    began = min(progress.hit.values(), default=0.0)
    # Only replicas can run elsewhere. The container of a global service waits for its node.
    for slot, replicas in slots(sizes, ()).items():
        # Sort records by when a poll first saw them, because their timestamps may come from different leaders' clocks.
        ordered = sorted(
            records[slot], key=lambda record: (tracker.first_seen[record.id], nanoseconds(record.created_at))
        )
        extra_seen_at = (tracker.first_seen[record.id] for record in ordered[replicas:])
        replacement_times += [seen_at for seen_at in extra_seen_at if seen_at >= began]
        # Only containers placed before their node came back were affected by the fault.
        affected = [record for record in ordered if tracker.first_seen[record.id] < down_until.get(record.node_id, 0.0)]
        if affected:
            touched_slots.add(slot)
        placed_on_lost += sum(
            tracker.absent_at[record.id] >= progress.hit.get(record.node_id, math.inf) for record in affected
        )
    running = tracker.running_by_slot(progress.lost, sizes)
    all_restored = all(len(running.get(slot, [])) >= needed[slot] for slot in touched_slots)
    stopped_on_spared_workers = {
        container_id for container_id in tracker.stopped if tracker.ever[container_id].node_id not in progress.hit
    }
    restore_times = [running[slot][needed[slot] - 1] for slot in touched_slots] if all_restored else []
    return RecoveryResult(
        expected=sum(needed.values()),
        running=sum(min(len(running.get(slot, [])), replicas) for slot, replicas in needed.items()),
        records=len(tracker.records),
        states=dict(Counter(f"{record.desired_state}/{record.actual_state}" for record in tracker.records.values())),
        lost=sorted(progress.lost),
        touched=len(touched_slots),
        replaced=len(replacement_times),
        last_replaced=max(replacement_times, default=None),
        placed_on_lost=placed_on_lost,
        restored_at=max(restore_times, default=None),
        workers=len(tracker.status),
        ready_most=tracker.ready_most,
        ready_end=len(tracker.ready),
        changes=[
            NodeChange(time=round(moment, 3), node=node, status=status)
            for moment, node, status in tracker.changes[:MAX_STATUS_CHANGES]
        ],
        bystanders=len(stopped_on_spared_workers & tracker.ran),
        bystanders_starting=len(stopped_on_spared_workers - tracker.ran),
        heartbeat=round(tracker.regular_heartbeat, 3),
        back={
            node: None if node in progress.lost else back_at for node, back_at in tracker.back(progress.ended).items()
        },
    )
