# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of the modules cluster_info and preflight, whose documentation describes each field."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping, Sequence

from .figures import Counts, Flag, Moment, Real, Text, Whole
from .record import ABSENT, Record


class ManagerRow(Record):
    """The state of one manager.

    ``voters`` holds the address of each Raft voter known to this manager. It is None if the manager is unreachable.
    ``raft_address`` is the cluster's if the manager could be identified, and otherwise the inventory's.
    """

    name: str
    api_address: str = ABSENT
    raft_address: Text = ABSENT
    listed: bool = ABSENT
    reachable: bool = ABSENT
    voters: t.Optional[Mapping[str, str]] = ABSENT
    leader: bool = ABSENT
    tls: Flag = ABSENT
    how: Text = ABSENT
    pin: Text = ABSENT
    pinned_now: bool = ABSENT


class NodeRow(Record):
    """One registered node.

    ``containers`` counts the node's container records by actual state. ``held`` is the number of containers that should
    be running on the node.
    """

    name: str
    role: str = ABSENT
    status: str = ABSENT
    address: str = ABSENT
    heartbeat_age: Real = ABSENT
    containers: Counts = ABSENT
    held: int


class RunLeftovers(Record):
    """The services and container records that a run has on the cluster."""

    services: int
    containers: int


class ClaimRow(t.TypedDict):
    """A run's claim on the cluster. generator/claims/claim.py describes the fields."""

    service_id: str
    run_id: str
    owner: str
    machine: str
    pid: int
    start: str
    since: float
    seconds: float
    renewed: float


class ClusterView(Record):
    """A snapshot of a cluster. ``time`` is the leader's clock, as of the latest heartbeat."""

    leader: Text = ABSENT
    unlisted_leader: str = ABSENT  # the error message if the leader is none of the known managers
    managers: Sequence[ManagerRow] = ABSENT
    voters: Sequence[str] = ABSENT
    voter_addresses: Mapping[str, str] = ABSENT
    _fingerprints: Mapping[str, str] = ABSENT  # the SHA-256 of the presented certificate, by the voter that it names
    dialect: str = ABSENT
    security: str = ABSENT
    workers_ready: Sequence[str] = ABSENT
    nodes: Counts = ABSENT  # by status
    node_list: Sequence[NodeRow] = ABSENT
    orphans: Whole = ABSENT
    services: Whole = ABSENT
    services_foreign: Sequence[str] = ABSENT
    _registered: Mapping[str, str] = ABSENT  # when each node registered, in nanoseconds by its manager's clock
    _resources: Mapping[str, Mapping[str, int]] = ABSENT  # what each node has registered, by field
    _foreign_images: Sequence[str] = ABSENT
    leftovers: Mapping[str, RunLeftovers] = ABSENT  # by run id
    time: Moment = ABSENT
    container_records: Whole = ABSENT
    containers: Counts = ABSENT  # by actual state
    ended: Mapping[str, float] = ABSENT  # the age of the newest containers that have ended, by id
    claims: Sequence[ClaimRow] = ABSENT
    container_ids: Mapping[str, Sequence[str]] = ABSENT  # by run id
    _leader_ahead: Real = ABSENT  # seconds by which the leader's clock is ahead of this host's
    retries: Counts = ABSENT


class MemoryNeed(t.TypedDict, total=False):
    """The memory needed by the containers and the memory available on one worker, in MB. Empty if unknown."""

    name: str
    needed: int
    available: int
    workers: int  # how many workers with containers share that memory, if several do
    share: float  # their share of all replicas, if the replicas are spread


class PreflightResult(ClusterView):
    """The cluster before the load. After a refusal, it has only ``msg``, and what a plan in check mode needs."""

    memory: MemoryNeed = ABSENT
    findings: Sequence[str] = ABSENT
    failed: bool = ABSENT
    msg: str = ABSENT
