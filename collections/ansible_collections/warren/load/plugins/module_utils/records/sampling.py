# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of the modules that watch a host: `sampler`, `footprint` and `_containers`.

Times are Unix seconds. A field whose name begins with an underscore is not documented for users.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Optional

from .figures import Flag, Moment, Text, Whole
from .measurements.processes import ProcessRow, SamplerRow
from .measurements.profiles import Site
from .measurements.resources import HollowStats, NotFound
from .record import ABSENT, Record
from .unreadable import Unreadable

Life = tuple[str, Optional[float], Optional[float], Optional[int], bool]
"""A container's id, start, end and exit code, and whether it ran out of memory. What was not observed is None."""
Silence = tuple[float, Optional[float], str]
"""The start, end and reason of an outage of containerd. The end is None if containerd never recovered."""


class WatchedProcess(Record):
    name: str
    kind: str


class WatchedHost(Record):
    host: str = ABSENT
    dir: str = ABSENT
    processes: Sequence[WatchedProcess] = ABSENT


class HostReply(Record):
    """What Ansible and the controller add to a module's result. A module that failed returns nothing else."""

    item: WatchedHost = ABSENT
    changed: bool = ABSENT
    skipped: bool = ABSENT
    failed: bool = ABSENT
    unreachable: bool = ABSENT
    msg: object = ABSENT


class Watch(Record):
    """What a sampler observed of containerd on its host."""

    since: Moment = ABSENT
    until: Moment = ABSENT  # None if the watch lasted until the end of the run
    silent: Sequence[Silence] = ABSENT
    lives: Sequence[Life] = ABSENT
    unreadable: Sequence[Unreadable] = ABSENT
    image_at_hand: Flag = ABSENT
    ended_with_node: bool = ABSENT  # whether an embedded containerd went down with its node, which is no outage


class StartError(Record):
    """A reason why containers did not start, with the prefixes of their ids.

    Unless it is ``certain``, its log lines report a container error, but not specifically a failed start.
    """

    text: str
    count: int
    ids: Sequence[str]
    certain: bool


class WorkerLog(Record):
    """The log of a process that runs containers."""

    name: str
    node_id: str = ABSENT
    pid: Whole = ABSENT
    read: bool = ABSENT
    output: str = ABSENT  # file, journal, docker, terminal, pipe, discarded or unknown
    place: str = ABSENT  # the path, unit or container
    reasons: Sequence[StartError] = ABSENT


class SamplerResult(HostReply):
    """Everything that one host's sampler reports at the end of a run."""

    rows: list[ProcessRow] = ABSENT
    containerd: Watch = ABSENT
    sampler: SamplerRow = ABSENT
    unavailable: list[str] = ABSENT
    not_found: list[NotFound] = ABSENT
    unreadable: Sequence[Unreadable] = ABSENT
    files: Sequence[str] = ABSENT
    captures: str = ABSENT
    capture_errors: Sequence[str] = ABSENT
    hollow: Sequence[HollowStats] = ABSENT
    _in_manager: list[str] = ABSENT  # the workers that run inside a manager
    _stops: Mapping[str, Optional[float]] = ABSENT  # of retired containers on hollow workers; None if one still runs
    _exits: Mapping[str, tuple[str, float]] = ABSENT  # the node and time, by container that ended on a hollow worker
    _missed_heartbeats: Mapping[str, Sequence[float]] = ABSENT  # their times, for each node in _exits
    _worker_logs: list[WorkerLog] = ABSENT
    # The controller adds these.
    started: bool = ABSENT  # whether the sampler ever ran
    fetched: Sequence[str] = ABSENT
    sites: Sequence[Site] = ABSENT

    @property
    def answered(self) -> bool:
        return "rows" in self


class Removal(HostReply):
    """The removal of the containers that Warren left on a host."""

    running: Whole = ABSENT  # those that still ran after the wait for Warren
    stopped: Whole = ABSENT  # those that had exited, but still had a task, a shim or a snapshot
    left: Whole = ABSENT  # those that remain after the call
    orphans: Mapping[str, str] = ABSENT  # the state of each container that Warren does not know
    orphans_left: Whole = ABSENT
    silent: str = ABSENT  # why containerd does not answer
    _remedy: str = ABSENT  # for that
    unreadable: Sequence[Unreadable] = ABSENT
    _running_at: Mapping[str, float] = ABSENT  # for each container that Warren left running, a time before its removal


class ProcessFootprint(Record):
    """The resources that one process holds. Sizes are in bytes."""

    name: str
    kind: str
    pid: Whole = ABSENT
    start: Text = ABSENT
    rss: Whole = ABSENT
    private: Whole = ABSENT
    open_files: Whole = ABSENT
    threads: Whole = ABSENT
    goroutines: Whole = ABSENT
    heap: Whole = ABSENT
    heap_objects: Whole = ABSENT
    database: Whole = ABSENT
    database_file: Whole = ABSENT
    raft_log: Whole = ABSENT
    raft_log_file: Whole = ABSENT
    log: Whole = ABSENT
    containers: Whole = ABSENT
    containers_known: Whole = ABSENT


class Footprint(HostReply):
    """The resources that a host's running processes hold."""

    rows: Sequence[ProcessFootprint] = ABSENT
    unavailable: Sequence[str] = ABSENT
    unreadable: Sequence[Unreadable] = ABSENT
    time: Moment = ABSENT

    @property
    def answered(self) -> bool:
        return "rows" in self


class FootprintResult(Record):
    """The result of a step `footprint`."""

    hosts: Sequence[Footprint] = ABSENT
