# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Choose the nodes to inject a fault into, and refuse any fault that the cluster would not survive."""

from __future__ import annotations

import asyncio
import dataclasses
import math
import time
import typing as t
from pathlib import Path

from ....api.dialect import Dialect
from ....api.known_defects import MANAGER_JOIN, MANAGER_RESTART, Defect, assuming
from ....node.faults.fault_kinds import ADD_WORKERS, ANYWAY, FATAL, UNRESPONSIVE_KINDS
from ....node.state.state_folder import is_disk_full
from ....records import defaults
from ....text.units import all_of
from ...checks.preflight_checks import foreign_services_at_risk
from ...engine.fault_marks import load_began
from .. import cluster_info
from .recovery import LOAD_OVER

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from ....api.cluster import Cluster
    from ....records.cluster_view import ClusterView

ROLES = ("leader", "follower", "worker")
LEADER_PATIENCE = 10.0  # seconds to wait for a leader to be found
LOAD_PATIENCE = 120.0  # seconds to wait for the concurrent create phase to send its first request
JOURNAL_POLL_INTERVAL = 0.1  # seconds between polls of the journal
PLACEMENT_PATIENCE = 30.0  # seconds to wait for the scheduler to place the load's first container
PLACEMENT_POLL_INTERVAL = 0.5
WORKERS_LEFT = 1


class TargetSelection(t.TypedDict):
    """The targets of a fault, and the cluster's state when they were chosen."""

    targets: list[str]
    notes: list[str]
    leader: str | None
    voters: list[str]
    workers_ready: list[str]
    held: dict[str, int]


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``fault_target`` module.

    The module chooses ``count`` nodes with the given ``role``, such as leader, for a fault of type ``kind``. ``hit``
    lists the nodes that already received the fault. If ``anyway`` is true, an unsafe fault causes a warning instead
    of being refused. ``beside`` is the journal folder of a concurrent create phase. If it is set, the module first
    waits until that phase has been creating services for ``after`` seconds.
    """

    role: str
    kind: str
    count: int = defaults.FAULT_COUNT
    hit: list[str] = dataclasses.field(default_factory=list)
    anyway: bool = defaults.FAULT_ANYWAY
    beside: str | None = None
    after: float = 0.0
    _fixed: list[str] = dataclasses.field(default_factory=list)

    def __post_init__(self) -> None:
        if self.count < 1:
            raise ValueError(f"count: {self.count} is less than 1")
        if self.count > 1 and self.role == "leader":
            raise ValueError("count: a cluster has one leader; use 1, or set warren_load_fault_target to worker")

    def assumes(self, defect: Defect) -> bool:
        return defect.id not in self._fixed

    @property
    def gone(self) -> list[str]:
        """The nodes that an earlier fatal fault took down, even if the cluster still lists them as healthy."""
        return self.hit if self.kind in FATAL else []


@dataclasses.dataclass(frozen=True)
class Choice:
    """The nodes chosen for a fault, in injection order, with any reasons to refuse it and notes for the user."""

    targets: list[str]
    refusals: list[str]
    notes: list[str]


def choose(found: ClusterView, options: Options) -> Choice:
    """Choose the fault's target nodes from the cluster state ``found``.

    Raise ValueError if too few have the role, or if the fault could harm services that no load test created.
    """
    if found.services_foreign and not options.anyway:
        raise ValueError(foreign_services_at_risk(f"Fault `{options.kind}`", found.services_foreign).rstrip("."))
    choice = _choose_workers(found, options) if options.role == "worker" else _choose_managers(found, options)
    if options.anyway:
        return Choice(choice.targets, [], [*choice.refusals, *choice.notes])
    return choice


def _choose_managers(view: ClusterView, options: Options) -> Choice:
    leader, voters = view.leader, list(view.voters)
    if leader is None:
        raise ValueError(
            "the cluster has no leader, so a fault cannot be measured: check that a majority of the managers is running"
        )
    # The inventory may have another name for a manager than its node id.
    raft_addresses = (view.voter_addresses or {}).values()
    members = (row for row in view.managers if row.name in voters or row.raft_address in raft_addresses)
    answering = [row.name for row in members if row.reachable and row.name not in options.gone]
    followers = sorted(name for name in answering if name != leader and name not in options.hit)
    single_manager = len(voters) == 1
    if options.role == "follower" and len(followers) < options.count:
        raise ValueError(
            f"a fault on {_targets_text(options)} needs that many reachable followers, but {leader} has "
            f"{len(followers)}{_besides(options)}: start a cluster of 3 managers, or set warren_load_fault_target to "
            "leader"
        )
    targets = [leader] if options.role == "leader" else followers[: options.count]
    refusals, notes = [], []
    fatal, unresponsive = options.kind in FATAL, options.kind in UNRESPONSIVE_KINDS
    cannot_join = view.dialect == Dialect.CONTAINERS.value and options.assumes(MANAGER_JOIN)
    if single_manager and fatal:
        refusals.append(
            f"The cluster has one manager, {leader}: no other manager can take over, and a killed one stays down; "
            "set warren_load_fault to `cut`, "
            + (f"or {ANYWAY}. {MANAGER_JOIN.assumption}" if cannot_join else f"start 3 managers, or {ANYWAY}.")
        )
    voters_left = len([name for name in answering if name not in targets])
    majority = len(voters) // 2 + 1
    if not single_manager and unresponsive and voters_left < majority:
        problem = (
            f"Fault `{options.kind}` hits {all_of(targets)}, which leaves {voters_left} of {len(voters)} managers, but "
            f"electing a leader needs {majority}"
        )
        if fatal:
            refusals.append(
                f"{problem}: the cluster would never accept writes again, because killed managers remain voters; start "
                f"more managers, or {ANYWAY}."
            )
        else:
            notes.append(f"{problem}: nothing is written until the fault is undone.")
    if fatal and not single_manager and cannot_join and options.assumes(MANAGER_RESTART):
        refusals.append(
            f"{all_of(targets)} could not be restarted after the fault: set warren_load_fault to `pause`, or "
            f"{ANYWAY}. {assuming(MANAGER_JOIN, MANAGER_RESTART)}"
        )
    return Choice(targets, refusals, notes)


def _choose_workers(view: ClusterView, options: Options) -> Choice:
    ready = set(view.workers_ready) - set(options.gone)
    container_counts = {row.name: row.held for row in view.node_list if row.name in ready}
    # Prefer the worker with the most containers, to maximize the effect. Break ties by name, for repeatability.
    ranked = sorted(container_counts.keys() - set(options.hit), key=lambda name: (-container_counts[name], name))
    if len(ranked) < options.count:
        raise ValueError(
            f"a fault on {_targets_text(options)} needs that many ready workers, but there are "
            f"{len(ranked)}{_besides(options)}: {ADD_WORKERS}, or lower warren_load_fault_count"
        )
    targets, refusals, notes = ranked[: options.count], [], []
    # Accept an empty worker after an earlier fault, because Warren may not have rescheduled the containers yet.
    if not container_counts[targets[0]] and not options.hit:
        raise ValueError("no worker holds a container, so there is nothing to replace: put load on the cluster first")
    workers_left = len(container_counts) - len(targets)
    if options.kind in UNRESPONSIVE_KINDS and workers_left < WORKERS_LEFT:
        refusals.append(
            f"Not enough workers are left: fault `{options.kind}` hits {all_of(targets)}, which leaves "
            f"{workers_left} of {len(container_counts)}, so the containers cannot be rescheduled; {ADD_WORKERS}, or "
            f"{ANYWAY}."
        )
    if len(container_counts) > 1 and container_counts[targets[0]] == sum(container_counts.values()) > 0:
        notes.append(
            f"{targets[0]} holds all {container_counts[targets[0]]} containers, because Warren's scheduler placed "
            "them all there."
        )
    return Choice(targets, refusals, notes)


async def run(open_cluster: Callable[[], Awaitable[Cluster]], options: Options) -> TargetSelection:
    """Choose the fault's targets, and return the module's result. Raise ValueError if the fault is refused."""
    if options.beside:
        await _wait_until_due(Path(options.beside), options.after)
    async with await open_cluster() as cluster:
        view = await cluster_info.read_state(cluster, LEADER_PATIENCE)
        end = time.monotonic() + PLACEMENT_PATIENCE
        while _awaits_placement(view, options) and time.monotonic() < end:
            await asyncio.sleep(PLACEMENT_POLL_INTERVAL)
            view = await cluster_info.read_state(cluster, LEADER_PATIENCE)
    choice = choose(view, options)
    if choice.refusals:
        raise ValueError(choice.refusals[0].rstrip("."))
    return {
        "targets": choice.targets,
        "notes": choice.notes,
        "leader": view.leader,
        "voters": list(view.voters),
        "workers_ready": list(view.workers_ready),
        "held": {row.name: row.held for row in view.node_list if row.name in choice.targets},
    }


def _awaits_placement(view: ClusterView, options: Options) -> bool:
    """Return whether the first fault on a worker came due before the scheduler placed a container."""
    is_first = options.role == "worker" and options.beside and not options.hit
    return bool(is_first) and not any(node.held for node in view.node_list)


async def _wait_until_due(folder: Path, after: float) -> None:
    """Wait until ``after`` seconds after the first create, or under a steady load after the recovery step's first poll.

    Raise ValueError if the load never starts or ends first.
    """
    end, began_at = time.monotonic() + LOAD_PATIENCE, math.inf
    while math.isinf(began_at):
        began_at = load_began(folder)
        _check_load_running(folder)
        if math.isinf(began_at) and time.monotonic() > end:
            raise ValueError(
                f"no service was created within {LOAD_PATIENCE:.0f} s, so the fault cannot be injected under load"
            )
        await asyncio.sleep(JOURNAL_POLL_INTERVAL)
    while time.time() < began_at + after:
        _check_load_running(folder)
        await asyncio.sleep(JOURNAL_POLL_INTERVAL)


def _check_load_running(folder: Path) -> None:
    # A symlink in place of the lease means that it was revoked. Then, as on a full disk, the markers may never appear.
    if (folder / "lease").is_symlink() or is_disk_full(str(folder)):
        raise ValueError("the run was ended before the fault was due, so no fault was injected")
    if (folder / LOAD_OVER).exists():
        raise ValueError(
            "the load was over before the fault was due, so no fault was injected: set a lower "
            "warren_load_create_rate, or an earlier warren_load_fault_after"
        )


def _besides(options: Options) -> str:
    return f" besides {all_of(options.hit)}" if options.hit else ""


def _targets_text(options: Options) -> str:
    return f"a {options.role}" if options.count == 1 else f"{options.count} {options.role}s"
