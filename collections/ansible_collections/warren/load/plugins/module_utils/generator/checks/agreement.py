# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that all live managers have the same services and containers of a run.

The managers cannot be read at one instant, and records change meanwhile. So a follower agrees on a record as soon as it
shows any version of it that the leader has shown during the check. A record's absence counts as a version too.
"""

from __future__ import annotations

import asyncio
import dataclasses
import time
import typing as t

from ...api.errors import NotLeader, Unreachable, WarrenError
from ...records.measurements.checks import Agreement, ManagerDifference
from ...records.run_names import owning_run
from ..engine.fault_marks import read_episodes
from ..polling.observing import ELECTION_SECONDS

if t.TYPE_CHECKING:
    from ...api.cluster import Cluster
    from ..engine.reporter import Reporter

# A follower has stopped catching up if it has made no progress for this many seconds. Raft's leader may wait about
# 10 s before it retries a follower that was unreachable.
MAX_LAG = 15.0
TIMEOUT = 60.0
POLL_INTERVAL = 0.5
# Timestamps are left out, because a build may set them on each manager.
FIELDS = {
    "service": ("name", "image", "replicas", "mode", "env", "command"),
    "container": ("service_id", "node_id", "desired_state", "actual_state", "image"),
}


class RecordKey(t.NamedTuple):
    kind: str
    id: str
    service: str


Version = tuple[object, ...]
Snapshot = dict[RecordKey, Version]


@dataclasses.dataclass
class _Follower:
    name: str
    progressed_at: float
    read_at: float = 0.0
    first: Snapshot = dataclasses.field(default_factory=dict)
    snapshot: Snapshot = dataclasses.field(default_factory=dict)
    unmatched: set[RecordKey] | None = None  # None until it has answered
    refuses_reads: bool = False
    down: bool = False

    def compare(self, snapshot: Snapshot, leader_snapshots: list[Snapshot], now: float) -> None:
        keys = snapshot.keys() | leader_snapshots[-1].keys() if self.unmatched is None else self.unmatched
        if self.unmatched is None:
            self.first = snapshot  # the manager that led at the start may be the one that lags
        unmatched = {
            key
            for key in keys
            if all(
                leader_snapshot.get(key) not in (snapshot.get(key), self.first.get(key))
                for leader_snapshot in leader_snapshots
            )
        }
        if unmatched != self.unmatched:
            self.progressed_at = now
        self.snapshot, self.unmatched, self.read_at = snapshot, unmatched, now

    @property
    def decided(self) -> bool:
        return self.unmatched is not None and (not self.unmatched or self.read_at - self.progressed_at >= MAX_LAG)

    @property
    def open(self) -> bool:
        """Whether it is live, and may yet agree or differ."""
        return not (self.decided or self.refuses_reads or self.down)

    def needs_poll(self, now: float) -> bool:
        silent = self.unmatched is None and now - self.progressed_at >= MAX_LAG
        return self.open and not silent


async def snapshot_of(cluster: Cluster, manager: str, run_id: str | None) -> Snapshot:
    """Return the run's records on one manager. Raises WarrenError."""
    services = (await cluster.read("ListServices", manager=manager)).services
    containers = (await cluster.read("ListContainers", manager=manager)).containers
    records = {RecordKey("service", record.id, record.name): record for record in services}
    records |= {RecordKey("container", record.id, record.service_name): record for record in containers}
    return {
        key: tuple(getattr(record, field) for field in FIELDS[key.kind])
        for key, record in records.items()
        if owning_run(key.service) == run_id
    }


async def check(cluster: Cluster, reporter: Reporter, run_id: str | None) -> Agreement | None:
    """Compare the managers that no fault has killed, or return None if there is only one. Raises WarrenError."""
    killed = {node for episode in read_episodes(reporter.run_dir) for node in episode.lost}
    live = [name for name in cluster.managers if name not in killed]
    if len(live) < 2:
        return None
    leader, _client = await cluster.leader(ELECTION_SECONDS)
    began = time.monotonic()
    followers = [_Follower(name, began) for name in live if name != leader]
    leader_snapshots: list[Snapshot] = []

    async def poll(follower: _Follower) -> None:
        try:
            follower.compare(await snapshot_of(cluster, follower.name, run_id), leader_snapshots, time.monotonic())
        except WarrenError as error:
            if follower.unmatched is None:
                follower.refuses_reads = isinstance(error, NotLeader)
                follower.down = isinstance(error, Unreachable) and error.refused

    pending = followers
    while pending and time.monotonic() - began < TIMEOUT and not reporter.stopped():
        if leader_snapshots:
            reporter.extend()
            reporter.progress(0, 0, "records", "waiting for the managers to agree")
            await reporter.pause(POLL_INTERVAL)
        try:
            snapshot = await snapshot_of(cluster, leader, run_id)
        except WarrenError:
            if time.monotonic() - began >= MAX_LAG:
                raise
            await reporter.pause(POLL_INTERVAL)
            continue
        if [snapshot] != leader_snapshots[-1:]:
            leader_snapshots.append(snapshot)
        await asyncio.gather(*map(poll, pending))
        pending = [follower for follower in pending if follower.needs_poll(time.monotonic())]
    decided = [follower for follower in followers if follower.decided]
    return Agreement(
        leader=leader,
        compared=[follower.name for follower in decided],
        undecided=[follower.name for follower in followers if follower.open or follower.down],
        refusing=[follower.name for follower in followers if follower.refuses_reads],
        differences=[
            _difference(follower, leader, leader_snapshots[0] | leader_snapshots[-1])
            for follower in decided
            if follower.unmatched
        ],
    )


def _difference(follower: _Follower, leader: str, leader_snapshot: Snapshot) -> ManagerDifference:
    unmatched = follower.unmatched or set()
    key = min(unmatched, key=lambda key: (key.kind != "service", key.service, key.id))
    actual, expected = follower.snapshot.get(key, ()), leader_snapshot.get(key, ())
    return ManagerDifference(
        manager=follower.name,
        records=len(unmatched),
        kind=key.kind,
        id=key.id,
        service=key.service,
        missing_on=follower.name if not actual else "" if expected else leader,
        fields=[
            field
            for field, follower_value, leader_value in zip(FIELDS[key.kind], actual, expected, strict=False)
            if follower_value != leader_value
        ],
    )
