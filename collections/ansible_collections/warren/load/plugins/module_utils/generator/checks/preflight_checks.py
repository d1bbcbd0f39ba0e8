# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check a cluster and its hosts before a load test. The functions do no I/O, and return messages for the user.

The cluster is described by the result of cluster_info.read_state(). Each host is described by the result of module
host_info: ``{"host": {...}, "processes": [...], "absent": {...}, "unavailable": [...]}``, or
``{"name", "unreachable": true, "msg"}``.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ...api.hollow_nodes import is_numbered
from ...api.images import image_name_error
from ...api.timers import HEARTBEAT
from ...node.symptoms import NO_CONNECTION, NO_WORKERS, WRONG_REPLY, Symptom, symptom
from ...node.system.addresses import address_remedy
from ...records import defaults
from ...records.host_report import HostFacts, HostReport, worker_nodes
from ...text.host_trouble import by_reason
from ...text.units import clock, pluralize, truncate_list
from ..polling.observing import describe_nodes
from .worker_memory import Forecast, SpreadClaim, shortage

if t.TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from ...records.cluster_view import ClusterView, ManagerRow, MemoryNeed

MAX_NAMES_LISTED = 5  # maximum number of items to name in one message
MANAGER_MEMORY_MB = 256  # a manager's memory target in Warren's load testing guide, in MB
MAX_CLOCK_OFFSET = 1.0  # a clock offset above this many seconds is reported
BASE_DISK_MB = 100  # disk space in MB for a manager's Raft log and snapshots, at any load
DISK_MB_PER_CONTAINER = 0.01  # extra disk space in MB per container, because every heartbeat rewrites its record
LOG_MB_PER_WRITE = 50e-6  # MB of log output per write: Warren's storage logs a line for every commit
BASE_OPEN_FILES = 64  # open files that a process needs besides its connections


@dataclasses.dataclass(frozen=True)
class Requirements:
    """The run's requirements for the cluster.

    ``workers`` is the expected number of ready workers, and ``to_spare`` is how many of them may be missing.
    ``worker_names`` has the listed workers' node ids. Hollow workers are named ``hollow_prefix`` plus a number.
    ``listed`` is true if the managers come from an inventory rather than an endpoint. ``container_memory`` is the
    memory per real container in MB, or 0 if unknown. ``hold`` is the duration of the steady load in seconds.
    """

    workers: int = 1
    worker_names: list[str] = dataclasses.field(default_factory=list)
    to_spare: int = 0
    hollow_prefix: str = ""
    listed: bool = False
    image: str = ""
    containers: int = 0
    container_memory: float = 0.0
    outstanding: int = 1
    hold: float = 0.0
    allow_foreign: bool = defaults.ALLOW_FOREIGN
    hosts: list[HostReport] = dataclasses.field(default_factory=list)
    # The containers of global services on each of the ``workers``. ``containers`` includes them.
    per_node: int = dataclasses.field(default=0, kw_only=True)
    _spread: SpreadClaim | None = dataclasses.field(default=None, kw_only=True)

    @property
    def on_fullest_node(self) -> int:
        """The number of containers on a worker that gets all replicas."""
        return self.containers - self.per_node * (self.workers - 1)

    def forecast(self, ready: Sequence[str], *, foreign_services: bool) -> Forecast:
        """Return where the containers will run, given the node ids of the ready workers."""
        spread = self._spread
        if spread and foreign_services:
            spread = SpreadClaim(trusted=False, lost=spread["lost"])
        return Forecast(ready, self.on_fullest_node - self.per_node, self.per_node, spread)


def disk_needed(containers: int, workers: int, hold: float = 0.0) -> float:
    """Estimate a manager's disk use in MB when the load is held for ``hold`` seconds.

    Snapshots limit the Raft log to about 30 000 entries of 2 KB, but the manager's log file grows without limit.
    """
    return (
        BASE_DISK_MB + DISK_MB_PER_CONTAINER * containers + LOG_MB_PER_WRITE * (containers + workers) / HEARTBEAT * hold
    )


def refusals(found: ClusterView, wanted: Requirements) -> list[str]:
    """Return every reason why the load test must not start, each with its remedy.

    ``found`` is the cluster's state, and ``wanted`` is what the run requires of it.
    """
    return [
        *_worker_errors(found, wanted),
        *_membership_errors(found, wanted),
        *_service_errors(found, wanted),
        *_host_resource_errors(found, wanted),
        *_memory_errors(found, wanted),
    ]


def cluster_symptoms(view: ClusterView, required: Requirements) -> Iterator[Symptom]:
    """Yield what the cluster answered, for each refusal that is about its members."""
    if any(_membership_errors(view, required)):
        for manager in view.managers:
            if not manager.reachable:
                yield symptom(NO_CONNECTION, f"{manager.name} does not answer")
        listings = (
            f"{manager.name} lists {truncate_list(sorted(manager.voters or ())) or 'no server'}"
            for manager in view.managers
        )
        text = f"GetClusterInfo does not list every manager as a server: {'; '.join(listings)}"
        yield symptom(WRONG_REPLY, text, "GetClusterInfo")
    if any(_worker_errors(view, required)):
        ready = f"{len(view.workers_ready)} of {pluralize(required.workers, 'worker')} as ready"
        yield symptom(NO_WORKERS, f"ListNodes lists {ready} ({node_states(view)})", "ListNodes")


def node_states(view: ClusterView) -> str:
    return describe_nodes((node.name, node.role, node.status) for node in view.node_list)


def findings(found: ClusterView, wanted: Requirements, run_id: str | None = None) -> list[str]:
    """Return warnings about the cluster and its hosts. Services of the current run are not reported as leftovers."""
    return [
        *_leftover_warnings(found, run_id),
        *_manager_warnings(found, wanted),
        *_worker_warnings(found, wanted),
        *_host_warnings(wanted),
        *_clock_warnings(wanted),
    ]


def memory_needed(found: ClusterView, wanted: Requirements) -> MemoryNeed:
    """Return the memory needed and available, in MB, on the real worker with the least to spare; {} if unknown."""
    return _forecast(found, wanted).tightest_fit(_worker_hosts(wanted), wanted.container_memory)


def _worker_hosts(required: Requirements) -> dict[str, HostFacts]:
    return {node: report["host"] for node, report in worker_nodes(required.hosts).items()}


def _forecast(view: ClusterView, required: Requirements) -> Forecast:
    return required.forecast(view.workers_ready, foreign_services=bool(view.services_foreign))


def missing_manager_cause(hosts: list[HostReport]) -> str:
    """Return what the hosts show about why no manager answers, with the remedy. Return "" if a manager may run."""
    if any(process["kind"] == "manager" for host in hosts for process in host.get("processes", ())):
        return ""
    for name, servers in (row for host in hosts for row in host.get("_servers", {}).items()):
        found = f"{name} has no manager at that address, but a server on {truncate_list(servers)}."
        return f"{found} {address_remedy(servers[0])}"
    if unreachable := [host["name"] for host in hosts if host.get("unreachable")]:
        return (
            f"Ansible cannot log in to {truncate_list(unreachable)} either: start the machine (for a Lima VM, run "
            f"limactl start {unreachable[0]}), or correct its ansible_host."
        )
    if absent := [name for host in hosts for name in host.get("absent", {}) if host["host"].get("kind") != "worker"]:
        return (
            f"No manager process runs for {truncate_list(absent)}: start it with warren cluster init, or with the "
            "playbook cluster-up and warren_load_binary (without a binary, cluster-up starts the sandbox)."
        )
    return ""


def no_leader_message(found: ClusterView, waited: float) -> str:
    """Return the error detail for a cluster without a leader: how long we waited, and which managers answered."""
    answering = [manager.name for manager in found.managers if manager.reachable]
    return (
        f"no manager reported a leader within {waited:g} s, and of the cluster's "
        f"{pluralize(len(found.voters), 'manager')}, {truncate_list(answering) or 'none'} answered"
    )


def _worker_errors(view: ClusterView, required: Requirements) -> Iterator[str]:
    ready = view.workers_ready
    if ready and len(ready) >= required.workers - required.to_spare:
        return
    remedy = (
        "start workers (warren worker start), or set warren_load_workers to start hollow workers, which need no "
        "container runtime"
    )
    if not view.nodes:
        yield f"No worker is registered, so containers would never run: {remedy}."
    elif not ready:
        yield f"No worker is ready (nodes now: {node_states(view)}), so containers would never run: {remedy}."
    else:
        missing_suffix = _missing_workers_suffix(ready, required)
        yield (
            f"Only {len(ready)} of the {required.workers} requested workers are ready{missing_suffix}: start the "
            "others, take them out of the inventory's group workers, lower warren_load_workers, or raise "
            "warren_load_missing_workers if their hosts are unreachable."
        )


def _missing_workers_suffix(ready: Sequence[str], required: Requirements) -> str:
    """Return a message suffix that names the missing workers.

    Return "" if none is missing, or if all are, which suggests that the cluster's node names differ from the
    inventory's.
    """
    missing = [name for name in required.worker_names if name not in ready]
    if not missing or len(missing) == len(required.worker_names):
        return ""
    return f" ({truncate_list(missing)} {'is' if len(missing) == 1 else 'are'} missing)"


def _membership_errors(view: ClusterView, required: Requirements) -> Iterator[str]:
    """Yield an error message for each manager in the inventory that is not an answering member of the cluster."""
    if not required.listed:
        return
    for manager in view.managers:
        its_voters = manager.voters or {}
        # Compare addresses too: by default, the first manager of every cluster is called manager-1.
        # With Warren's default addresses too, only their certificates tell two lone managers apart.
        is_stranger = len(its_voters) == 1 and any(other.leader and other.pin != manager.pin for other in view.managers)
        if manager.reachable and (is_stranger or not its_voters.items() & view.voter_addresses.items()):
            voter_list = ", ".join(
                f"{name} at {address}" for name, address in list(its_voters.items())[:MAX_NAMES_LISTED]
            )
            membership = f"belongs to another cluster (with {voter_list})" if its_voters else "has joined no cluster"
            yield (
                f"Manager {manager.name} ({manager.api_address}) {membership}: take it out of the inventory's "
                f"group managers, or join it to the cluster of {view.leader}."
            )
        elif manager.reachable:
            continue
        elif _may_be_voter(manager, view):
            if manager.listed:
                yield (
                    f"Manager {manager.name} ({manager.api_address}) does not answer: see with diagnose.yml whether it "
                    "runs there and can be reached, or take it out of the inventory's group managers."
                )
        elif view.dialect == "containers" and len(view.voters) == 1:
            yield (
                f"The cluster has only one manager, but the inventory also lists {manager.name}, which does not "
                "answer: give the warren_load_binary that cluster-up started, or take the host out of the group "
                "managers."
            )
        else:
            yield (
                f"Manager {manager.name} ({manager.api_address}) does not answer, and the cluster has no such "
                f"member (it has {truncate_list(view.voters)}): start it and let it join, take it out of the "
                "inventory's group managers, or set its warren_load_raft_address."
            )


def foreign_services_at_risk(hazard: str, names: Sequence[str], *, load_allowed: bool = True) -> str:
    """Return the refusal of a ``hazard``, such as a fault, on a cluster that has these foreign services."""
    settings = "warren_load_fault_anyway" if load_allowed else "warren_load_allow_foreign and warren_load_fault_anyway"
    return (
        f"{hazard} could stop the containers of {pluralize(len(names), 'service')} that no load test created "
        f"({truncate_list(names)}): use a cluster without such services, or set {settings} to true to accept that."
    )


def _service_errors(view: ClusterView, required: Requirements) -> Iterator[str]:
    names = view.services_foreign
    if names and not required.allow_foreign:
        yield (
            f"The cluster has {pluralize(len(names), 'service')} that no load test created ({truncate_list(names)}), "
            "which a load test would disturb: set warren_load_allow_foreign to run anyway."
        )
    real_workers = [name for name in view.workers_ready if not _is_hollow(name, required)]
    if real_workers and required.image and (image_error := image_name_error(required.image)):
        yield image_error


def _host_resource_errors(view: ClusterView, required: Requirements) -> Iterator[str]:
    """Yield an error message for each host whose free disk space or open-file limit is too low for the run."""
    # Each real worker needs its own connection. Hollow workers in one process share one, as do concurrent calls.
    real_workers = required.workers - sum(_is_hollow(name, required) for name in view.workers_ready)
    needed_mb = round(disk_needed(required.containers, required.workers, required.hold))
    for report in required.hosts:
        if "host" not in report:
            continue
        host = report["host"]
        limit = host["open_files_limit"]
        if host["kind"] == "generator" and limit is not None and limit < BASE_OPEN_FILES:
            yield (
                f"The generator {host['name']} is limited to {limit} open files, "
                f"but needs about {BASE_OPEN_FILES}: raise its "
                "limit (ulimit -n)."
            )
        for process in report["processes"]:
            if process["kind"] != "manager":
                continue
            free_mb = process.get("disk_free")
            if free_mb is not None and free_mb < needed_mb and required.hold:
                yield (
                    f"The disk of {process['name']} has {free_mb} MB left for {process['data_dir']}, and a load of "
                    f"{required.containers} containers that is held for {clock(required.hold)} may need {needed_mb} MB "
                    "there: shorten warren_load_hold, or free some space."
                )
            elif free_mb is not None and free_mb < needed_mb:
                yield (
                    f"The disk of {process['name']} has {free_mb} MB left for {process['data_dir']}, and "
                    f"{required.containers} containers may need {needed_mb} MB there: free some space, or lower "
                    "warren_load_services or warren_load_replicas."
                )
            limit, files_needed = process["open_files_limit"], BASE_OPEN_FILES + 2 * max(0, real_workers)
            if limit is not None and limit < files_needed:
                yield (
                    f"{process['name']} is limited to {limit} open files, but {pluralize(real_workers, 'worker')} need "
                    f"about {files_needed}: raise the limit on its host, with prlimit --pid {process['pid']} "
                    f"--nofile={files_needed}."
                )


def _memory_errors(view: ClusterView, required: Requirements) -> Iterator[str]:
    if problem := shortage(memory_needed(view, required), required.container_memory):
        yield (
            f"{problem} Lower warren_load_services or warren_load_replicas, or set warren_load_container_memory to "
            f"the memory that one container of this image needs, including its shim."
            f"{_forecast(view, required).assumption(_worker_hosts(required))}"
        )


def _leftover_warnings(view: ClusterView, run_id: str | None) -> Iterator[str]:
    runs = {run: counts for run, counts in view.leftovers.items() if run != run_id}
    if runs:
        services = sum(run.services for run in runs.values())
        containers = sum(run.containers for run in runs.values())
        yield (
            f"Earlier runs left {pluralize(services, 'service')} and {pluralize(containers, 'container record')} "
            f"({', '.join(sorted(runs))}): cleanup.yml removes them."
        )
    if foreign_records := (view.container_records or 0) - sum(run.containers for run in view.leftovers.values()):
        yield f"The cluster has {pluralize(foreign_records, 'container record')} that no load test created."


def _manager_warnings(view: ClusterView, required: Requirements) -> Iterator[str]:
    for manager in view.managers:
        if not (manager.reachable or (required.listed and manager.listed)):
            yield f"Manager {manager.name} ({manager.api_address}) does not answer."
    listed_managers = [manager for manager in view.managers if manager.listed]
    unlisted_voters = sorted(
        view.voter_addresses.keys() - {_node_id(manager, view) or "" for manager in listed_managers}
    )
    # A member that answers at an address which the cluster does not know is one of those voters.
    unidentified = sum(manager.reachable and not _node_id(manager, view) for manager in listed_managers)
    if required.listed and len(unlisted_voters) > unidentified:
        yield (
            f"The cluster has {pluralize(len(unlisted_voters) - unidentified, 'manager')} that the inventory does "
            f"not list ({'among ' if unidentified else ''}{truncate_list(unlisted_voters)}). To "
            "measure the memory of such a manager, add it to the inventory's group managers."
        )
    for manager in view.managers:
        if manager.name == view.leader and not manager.listed:
            yield (
                f"The leader {manager.name} ({manager.api_address}) is not among the listed managers: the load "
                "goes there anyway, because warren_load_follow_unlisted is true."
            )
        if manager.pinned_now and manager.how == "pinned":
            yield f"The certificate of {manager.name} was trusted on first use: sha256:{manager.pin}."


def _worker_warnings(view: ClusterView, required: Requirements) -> Iterator[str]:
    ready = len(view.workers_ready)
    if ready < required.workers:
        yield (
            f"{ready} of the {required.workers} requested workers are ready"
            f"{_missing_workers_suffix(view.workers_ready, required)}. "
            "The run continues without the others, as warren_load_missing_workers or --limit allows."
        )
    if required.listed and required.worker_names and ready > required.workers:
        surplus = ready - required.workers
        yield f"{ready} workers are ready, {surplus} more than the inventory and warren_load_workers specify."


def _host_warnings(required: Requirements) -> Iterator[str]:
    programs: dict[str, list[str]] = {}
    failed = (
        report for report in required.hosts if report.get("unreachable") or ("msg" in report and "host" not in report)
    )
    for trouble in by_reason((report.get("name", "a host"), report) for report in failed):
        names = truncate_list(trouble.hosts, 10)
        that_host, its = ("that host", "its") if len(trouble.hosts) == 1 else ("those hosts", "their")
        consequence = f"so there is no data about {that_host} and {its} processes"
        if trouble.unreachable:
            remedy = f"correct {its} ansible_host or {its} SSH key"
            yield f"Ansible cannot log in to {names} ({trouble.cause}), {consequence}: {remedy}."
        else:
            yield f"{names} cannot be read ({trouble.cause}), {consequence}."
    for answer in required.hosts:
        if "host" not in answer:
            continue
        host = answer["host"]
        yield from answer["unavailable"]
        managers = [process for process in answer["processes"] if process["kind"] == "manager"]
        for process in managers:
            if process["program"]:
                programs.setdefault(process["program"]["sha256"], []).append(process["name"])
        free, needed = host["memory_available"], MANAGER_MEMORY_MB * max(len(managers), 1)
        if free is not None and free < needed:
            purpose = (
                f"{pluralize(len(managers), 'manager')} of the guide's {MANAGER_MEMORY_MB} MB"
                if managers
                else "sending the load"
            )
            yield f"{host['name']} has {free} MB of memory left, which is low for {purpose}: the host may swap."
    if len(programs) > 1:
        details = "; ".join(f"{truncate_list(names)}: {digest[:12]}" for digest, names in programs.items())
        yield f"The managers run {len(programs)} different programs ({details})."


def _clock_warnings(required: Requirements) -> Iterator[str]:
    """Yield a warning for each host whose clock offset from the load generator is too large, allowing for error."""
    hosts = [report["host"] for report in required.hosts if "host" in report and "clock_offset" in report["host"]]
    generator_offset = next(
        (host["clock_offset"] for host in hosts if host["kind"] == "generator"), {"low": 0.0, "high": 0.0}
    )
    for host in hosts:
        ahead = host["clock_offset"]["low"] - generator_offset["high"]
        behind = generator_offset["low"] - host["clock_offset"]["high"]
        if max(ahead, behind) > MAX_CLOCK_OFFSET:
            yield (
                f"The clock of {host['name']} is at least {max(ahead, behind):.1f} s "
                f"{'ahead of' if ahead > behind else 'behind'} the generator's, which shifts Warren's timestamps and, "
                "after a leader change, its 30 s heartbeat timeout: synchronize the clock with NTP."
            )


def _node_id(manager: ManagerRow, view: ClusterView) -> str | None:
    """Return the id of the voter that has the manager's Raft address, or None."""
    return next((node for node, address in view.voter_addresses.items() if address == manager.raft_address), None)


def _may_be_voter(silent: ManagerRow, view: ClusterView) -> bool:
    """Return whether a manager that does not answer may be a member. Then only the inventory can tell."""
    return bool(_node_id(silent, view)) or silent.name in set(view.voters).difference(
        _node_id(manager, view) for manager in view.managers
    )


def _is_hollow(name: str, required: Requirements) -> bool:
    return is_numbered(name, required.hollow_prefix)
