# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the incidents of a run: a full disk, the exit of one of our processes, or a host that is lost or unfit."""

from __future__ import annotations

import functools
import typing as t
from collections.abc import Iterable, Mapping, Sequence

from ...module_utils.judge import blame
from ...module_utils.judge.blame import INCIDENT, Fact
from ...module_utils.judge.cause_evidence import Miss
from ...module_utils.node.faults.fault_kinds import FATAL
from ...module_utils.node.state.state_folder import FULL_MB
from ...module_utils.records.audit import BedFailure
from ...module_utils.records.measurements.tree import Measurements
from ...module_utils.records.run_containers import RunContainers
from ...module_utils.records.step import StepRecord
from ...module_utils.text.units import all_of, truncate_list
from ..results import node_logs


class LostHost(t.TypedDict):
    """A host that neither Ansible nor Warren reaches any more, and its nodes."""

    name: str
    cause: str  # why Ansible cannot log in
    managers: list[str]
    workers: list[str]


def reported_failure(records: Iterable[StepRecord]) -> BedFailure:
    """Return the failure of the test bed that a phase saw itself. It is empty if there was none."""
    return next(filter(None, (record.audit.test_bed for record in records)), BedFailure())


def find_failure(
    measurements: Measurements, records: Iterable[StepRecord], generator: str = "", lost: BedFailure | None = None
) -> BedFailure:
    """Return how the test bed broke, which is empty if it did not. ``lost`` is the result of lost_hosts()."""
    disk_failure = _full_disk(measurements, records, generator or "the generator")
    # A start-up crash may fail no objective, so reporting an unrelated failure would hide it behind `invalid`.
    crash = Miss("", "crash", nodes=frozenset(crash.node for crash in measurements.start_crashes))
    if crash.nodes and not blame.is_of_test_bed(crash, blame.facts_of(disk_failure, crash)):
        return BedFailure()
    failures = list(filter(None, (_exited_process(measurements), lost, disk_failure))) or [BedFailure()]
    return functools.reduce(lambda later, failure: failure | BedFailure(also=later), failures)


def lost_hosts(hosts: Sequence[LostHost], workers: Iterable[str], containers: RunContainers) -> BedFailure:
    """Return the failure of the test bed for lost hosts, which is empty if there are none.

    ``workers`` were ready at the start. ``containers`` is the cleanup's history of the run's containers.
    """
    if not hosts:
        return BedFailure()
    lost_managers = {node for host in hosts for node in host["managers"]}
    lost_workers = {node for host in hosts for node in host["workers"]}
    used_nodes = containers.nodes if "nodes" in containers else lost_workers
    names = truncate_list([host["name"] for host in hosts], 2)
    return BedFailure(
        kind=blame.LOST_HOST,
        failure=f"neither Ansible nor Warren can reach {names} any more ({hosts[0]['cause']})",
        remedy="Check the host's network, power and memory. When it is back, run cleanup.yml, and run again.",
        nodes=sorted(lost_managers | lost_workers),
        roles=[role for role, nodes in (("manager", lost_managers), ("worker", lost_workers)) if nodes],
        had_containers=not lost_workers.isdisjoint(used_nodes),
        workers_left=len(set(workers) - lost_workers),
    )


def unapplied_limits(measurements: Measurements, worker_hosts: Iterable[Mapping[str, object]]) -> BedFailure:
    """Return the failure of the test bed if containers did not start for lack of a cgroup controller."""
    starts = measurements.failed_starts
    for host in worker_hosts if starts.reasons and starts.is_cause else ():
        missing = t.cast("Sequence[str]", host.get("_missing_controllers") or ())
        if all("cgroup" in reason.text and any(name in reason.text for name in missing) for reason in starts.reasons):
            return BedFailure(
                kind=blame.NO_LIMITS,
                failure=(
                    f"the cgroups of {host['name']} have no controller for {all_of(missing)}, which the limits of "
                    "Warren's containers need"
                ),
                remedy="Enable the controllers in /sys/fs/cgroup/cgroup.subtree_control, or use a VM.",
            )
    return BedFailure()


def _full_disk(measurements: Measurements, records: Iterable[StepRecord], generator: str) -> BedFailure:
    resources, crashes = measurements.resources, measurements.start_crashes
    by_kind = {"manager": resources.managers, "worker": resources.workers, "other": resources.others}
    processes = [(kind, row) for kind, rows in by_kind.items() for row in rows]
    disks = [(row.host, row.disk.free.value) for _kind, row in processes]
    disks += [(row.host, row.free.value) for row in resources.sampler]
    full_hosts = {host for host, free in disks if free is not None and free < FULL_MB}
    full_hosts |= {crash.host or generator for crash in crashes if crash.full_disk}
    if any(record._full_disk for record in records):
        full_hosts.add(generator)
    wrote_too_much = any(cost.what in ("folder_growth", "log") for cost in measurements.cost.waste)
    if not (full_hosts and blame.is_of_test_bed(INCIDENT, blame.holding({Fact.EXHAUSTED: wrote_too_much}))):
        return BedFailure()
    role_by_node = {row.name: kind for kind, row in processes if row.host in full_hosts}
    kind_by_node = {row.name: row.kind for row in resources.not_found}
    for crash in crashes:
        if (crash.host or generator) in full_hosts:
            role_by_node.setdefault(crash.node, kind_by_node.get(crash.node, "worker"))
    return BedFailure(
        kind=blame.FULL_DISK,
        failure=f"the disk of {truncate_list(sorted(full_hosts), 2)} was full",
        remedy="Free disk space there, or set warren_load_state_dir to a folder on a larger disk.",
        nodes=sorted(role_by_node),
        roles=sorted({*role_by_node.values(), *(["generator"] if generator in full_hosts else [])}),
    )


def _exited_process(measurements: Measurements) -> BedFailure:
    killed_names = {fault.target for fault in measurements.faults.faults if fault.kind in FATAL}
    for row in measurements.resources.others:
        facts = blame.holding({Fact.FAULT_TARGET: row.name in killed_names})
        if (row.ended or row.restarts) and blame.is_of_test_bed(INCIDENT, facts):
            log_place = node_logs.place((), row.name, row.log.place, row.host) or "its log"
            failure = f"{row.name}, a process of the load test and not of Warren, exited during the run"
            return BedFailure(kind=blame.OWN_PROCESS, failure=failure, remedy=f"See {log_place}, and run again.")
    return BedFailure()
