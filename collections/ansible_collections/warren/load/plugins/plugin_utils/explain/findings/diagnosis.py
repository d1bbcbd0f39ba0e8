# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Diagnose a cluster with the Troubleshooting steps of Warren's load testing guide, and check for known pitfalls.

The ``diagnose`` module collects the data; these functions only evaluate it.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ....module_utils.api.known_defects import FORGOTTEN_CONTAINERS, PLACEMENT, RECORDS
from ....module_utils.node.inspection.diagnostics import LogSymptom, ProcessState
from ....module_utils.node.processes.warren_nodes import NOT_RUNNING
from ....module_utils.node.system import journald
from ....module_utils.node.system.addresses import address_remedy
from ....module_utils.text.host_trouble import Trouble, by_reason
from ....module_utils.text.units import pluralize, truncate_list
from ...display.host_names import folded
from ...settings.follow_up import advise
from .diagnosis_input import ClusterStatus, HostEvidence

BUSY_CPU_PERCENT = 90.0  # a manager that uses at least this percentage of a core may be the bottleneck
MIN_FREE_DISK_BYTES = 1 << 30  # bytes below which a disk counts as full
MEMORY_LIMITS = {"manager": 512 << 20, "worker": 256 << 20}  # critical limits in bytes, from Warren's guide
HEARTBEAT_TIMEOUT = 30.0  # seconds without a heartbeat after which a node is reported, even if it is listed as ready
MAX_CLOCK_SKEW = 5.0  # seconds that a heartbeat's timestamp may lie in the future
CRASH_LOOP_AGE = 60.0  # a container that exits within this many seconds counts towards a crash loop
CRASH_LOOP_COUNT = 3
MANY_STOPPED_CONTAINERS = 10  # report a host with at least this many stopped containers
MAX_NAMES = 5  # the maximum number of names in a message


@dataclasses.dataclass(frozen=True)
class DiagnosticFinding:
    """A problem found by a diagnostic check. ``what`` describes the problem, and ``how`` gives the evidence."""

    check: str
    what: str
    how: str
    remedy: str


@dataclasses.dataclass(frozen=True)
class ClusterSnapshot:
    """The data to diagnose: the ``evidence`` module's result for each host, and the result of ``cluster_info``."""

    managers: list[str]
    workers: list[str]
    hosts: dict[str, HostEvidence]
    cluster: ClusterStatus
    image: str = ""
    real_workers: bool = True
    provider: str = ""
    uninspected: t.Sequence[str] = ()  # the hosts that are listed beside an endpoint, or else its remote manager
    ours: bool = True  # whether these playbooks start and stop the cluster
    embedded: bool = False  # whether it is the sandbox
    unguarded: t.Mapping[str, str] = dataclasses.field(default_factory=dict)  # see firewalls.unguarded()

    def expected_processes(self, kind: str = "") -> t.Iterator[tuple[str, ProcessState]]:
        """Yield (host, process) for every expected process, or only for those of the given kind."""
        for host, evidence in self.hosts.items():
            for row in evidence.get("processes", []):
                if not kind or row["kind"] == kind:
                    yield host, row

    def node_ids(self, name: str) -> list[str]:
        """Return the ids of the nodes that run the containers of a host or process. If none was found, its name."""
        rows = (row for host, row in self.expected_processes() if name in (host, row["name"]))
        return [row["node_id"] for row in rows if row.get("containerd")] or [name]

    def symptom_matches(self, name: str, kind: str = "") -> list[tuple[str, LogSymptom]]:
        """Return (process name, matching lines) for each log that shows the named symptom."""
        return [
            (row["name"], row["signs"][name])
            for _host, row in self.expected_processes(kind)
            if name in row.get("signs", {})
        ]


Check = t.Callable[[ClusterSnapshot], t.Iterator[DiagnosticFinding]]


def _remedy(snapshot: ClusterSnapshot, advice: str, *, manager: bool = False, anew: bool = False) -> str:
    """Return ``advice``, completed with how to start workers, a ``manager``, or the whole cluster ``anew``."""
    if not snapshot.ours:
        loss = " on empty data directories, which loses all its services and secrets" if anew else ""
        return (
            f"{advice}{loss}. Do that yourself: these playbooks start nodes only with warren_load_binary "
            "and without an endpoint."
        )
    if anew:
        return advise(
            f"{advice} with cluster-up, after you have deleted it with all its services", "cluster-down", wipe="true"
        )
    if manager and not snapshot.embedded:  # only the sandbox's managers always start on empty folders
        return advise(
            f"{advice} with cluster-up. That deletes a stopped manager's data, and so all services unless another "
            "manager runs",
            "cluster-up",
            wipe="true",
        )
    return advise(f"{advice} with cluster-up", "cluster-up")


def _names(names: t.Iterable[str]) -> str:
    return truncate_list(list(dict.fromkeys(names)), MAX_NAMES)


def _grouped_finding(
    check: str, evidence_by_name: t.Mapping[str, str], singular: str, plural: str, remedy: str
) -> t.Iterator[DiagnosticFinding]:
    """Yield a single finding for all hosts or processes that have the same problem.

    ``evidence_by_name`` maps their names to the evidence.
    ``singular`` and ``plural`` are message templates, in which ``{who}`` stands for the names
    and ``{count}`` for their number.
    """
    if not evidence_by_name:
        return
    (first_name, first_evidence), *_rest = evidence_by_name.items()
    sentence = singular if len(evidence_by_name) == 1 else plural
    yield DiagnosticFinding(
        check,
        sentence.format(who=_names(evidence_by_name), count=len(evidence_by_name)),
        first_evidence if len(evidence_by_name) == 1 else f"{first_name}: {first_evidence}",
        remedy,
    )


def _exit_evidence(row: ProcessState) -> str:
    """Return the last log lines of a process that has exited, or else the reason why it was not found."""
    last_lines = " / ".join(row.get("last_words") or [])
    return (
        f"Last log line: {last_lines}"
        if last_lines
        else f"{row.get('why') or 'no such process is running on the host'}.".capitalize()
    )


def _format_symptom(sign: LogSymptom) -> str:
    """Format the last log line that shows a symptom, with its age."""
    age = "age unknown" if sign.get("age") is None else f"at least {sign['age']:.0f} s ago"
    return f"{sign['last']} ({age})"


def _is_are(names: t.Sequence[str]) -> str:
    return "is" if len(set(names)) == 1 else "are"


def check_hosts_reachable(snapshot: ClusterSnapshot) -> t.Iterator[DiagnosticFinding]:
    """Check that all hosts are reachable. Covers "Manager VM not running" in Warren's guide."""
    for trouble in _troubles(snapshot):
        if not trouble.unreachable:
            remedy = "Check that Ansible can run modules on the host: they need Python, and sudo if you use it."
        elif snapshot.provider:
            remedy = "Run hosts-up to start or repair the hosts."
        else:
            remedy = "Check that the host is running and that you can log in."
        yield DiagnosticFinding("hosts", f"{folded(trouble.hosts)} {trouble.predicate}.", f"{trouble.cause}.", remedy)


def _troubles(snapshot: ClusterSnapshot) -> list[Trouble]:
    return by_reason(
        (host, {"msg": evidence["error"], "unreachable": not evidence.get("reached")})
        for host, evidence in snapshot.hosts.items()
        if evidence.get("error")
    )


def check_managers_running(snapshot: ClusterSnapshot) -> t.Iterator[DiagnosticFinding]:
    """Check that the managers are running, and search their logs for the cause if not.

    Covers "Warren manager process not running" in Warren's guide.
    """
    stopped_by_remedy: dict[str, dict[str, str]] = {}
    for host, row in snapshot.expected_processes("manager"):
        if row["pid"]:
            continue
        if not snapshot.embedded and (servers := row.get("servers")):
            yield DiagnosticFinding(
                "managers",
                f"No manager was found at the address that the inventory has for {host}.",
                f"A server listens on {truncate_list(servers)}." if row["why"] == NOT_RUNNING else _exit_evidence(row),
                address_remedy(servers[0]),
            )
            continue
        signs = row.get("signs", {})
        advice = "Start it"
        if "bootstrap" in signs:
            advice = "It refused to start on a used data directory, so start the cluster again"
        elif "in_use" in signs:
            advice = "Another program had one of the manager's ports. Once that is free, start the manager"
        elif "disk" in signs:
            advice = "Free disk space on the host, and start the manager again"
        elif "panic" in signs:
            advice = "The manager's log has the stack trace. Start the manager again"
        remedy = _remedy(snapshot, advice, manager=True, anew="bootstrap" in signs)
        stopped_by_remedy.setdefault(remedy, {})[host] = _exit_evidence(row)
    for remedy, by_host in stopped_by_remedy.items():
        plural = "{count} managers are not running: {who}."
        yield from _grouped_finding("managers", by_host, "The manager on {who} is not running.", plural, remedy)


def check_firewalls(snapshot: ClusterSnapshot) -> t.Iterator[DiagnosticFinding]:
    """Check that the managers which the playbooks started on a user's hosts still have their firewall."""
    if snapshot.unguarded:
        evidence = "nft lists no table of the manager."
        yield DiagnosticFinding("firewall", snapshot.unguarded["what"], evidence, snapshot.unguarded["remedy"])


def check_workers_running(snapshot: ClusterSnapshot) -> t.Iterator[DiagnosticFinding]:
    """Check that the workers are running and registered. Covers "No workers registered" in Warren's guide."""
    dead_hosts = [
        host
        for host in snapshot.workers
        for process_host, row in snapshot.expected_processes()
        if process_host == host and not row["pid"]
    ]
    stopped_by_remedy: dict[str, dict[str, str]] = {}
    for name, row in (
        (host, row) for host, row in snapshot.expected_processes() if host in dead_hosts and row["name"] in dead_hosts
    ):
        remedy = _remedy(snapshot, "Start it")
        signs = row.get("signs", {})
        if "containerd" in signs:
            remedy = _remedy(snapshot, "The worker needs containerd and runc: install them on its host, then start it")
        elif "certificate" in signs:
            remedy = _remedy(snapshot, "The worker may have another cluster's certificates: join it anew")
        elif "not_leader" in signs:
            remedy = _remedy(snapshot, "The worker's manager is not the leader: connect the worker to the leader")
        stopped_by_remedy.setdefault(remedy, {})[name] = _exit_evidence(row)
    for remedy, by_host in stopped_by_remedy.items():
        plural = "{count} workers are not running: {who}."
        yield from _grouped_finding("workers", by_host, "The worker on {who} is not running.", plural, remedy)
    if "node_list" not in snapshot.cluster:
        return
    status_by_node = {node["name"]: node["status"] for node in snapshot.cluster["node_list"]}
    missing = [
        host
        for host in snapshot.workers
        if status_by_node.keys().isdisjoint(snapshot.node_ids(host)) and host not in dead_hosts
    ]
    # A ready node that was found on no host may be that of a host that could not be inspected.
    located_ids = {node for host in (*snapshot.workers, *snapshot.hosts) for node in snapshot.node_ids(host)}
    unlocated = [name for name, status in status_by_node.items() if status == "ready" and name not in located_ids]
    if len(missing) > len(unlocated):
        yield DiagnosticFinding(
            "workers",
            f"{_names(missing)} {_is_are(missing)} not registered.",
            f"The cluster knows {len(status_by_node)} nodes.",
            "See the worker's log in the archive, and check which manager it calls.",
        )
    if not status_by_node:
        yield DiagnosticFinding(
            "workers",
            "No worker is registered.",
            "The cluster lists no node.",
            "Start workers with cluster-up: real ones on the hosts in the workers group, or hollow ones with -e "
            "warren_load_workers=5.",
        )


def check_leader(snapshot: ClusterSnapshot) -> t.Iterator[DiagnosticFinding]:
    """Check that the cluster has a stable leader. Covers "hangs during service creation" in Warren's guide."""
    if snapshot.cluster.get("msg"):
        remedy, evidence = "Check the state of the managers above.", str(snapshot.cluster["msg"])
        causes = snapshot.cluster.get("_causes", "")
        if causes:
            evidence = f"{snapshot.cluster['_symptom']['text']}."
        if snapshot.uninspected:
            remedy = f"Check that a manager runs at warren_load_endpoint. {causes}".strip()
        elif causes and any(row["pid"] for _host, row in snapshot.expected_processes("manager")):
            remedy = f"A manager runs, so look at the way to it. {causes}"
        yield DiagnosticFinding("leader", "The cluster does not answer.", evidence, remedy)
        return
    managers = snapshot.cluster.get("managers", [])
    voters = snapshot.cluster.get("voters", [])
    answering = [row["name"] for row in managers if row["reachable"]]
    if snapshot.cluster.get("leader") is None:
        yield DiagnosticFinding(
            "leader",
            "The cluster has no leader, so it cannot create or delete anything.",
            f"{len(answering)} of {len(voters)} voters answer, and none leads.",
            _remedy(
                snapshot,
                "A majority of the voters must run and reach each other on port 7946; if the majority is lost for "
                "good, start the cluster again",
                anew=True,
            ),
        )
    unreachable = [row["name"] for row in managers if not row["reachable"]]
    if unreachable and snapshot.cluster.get("leader"):
        yield DiagnosticFinding(
            "leader",
            f"{_names(unreachable)} {_is_are(unreachable)} not reachable on the API port.",
            f"{len(answering)} of {len(managers)} managers answer; dead managers still count as Raft voters.",
            "If they run, a firewall may be in the way. Otherwise, see above how to start them.",
        )
    yield from _grouped_finding(
        "leader",
        {
            name: f"Logged {sign['count']} times: {_format_symptom(sign)}"
            for name, sign in snapshot.symptom_matches("leader_changes", "manager")
            if sign["count"] > MAX_NAMES
        },
        "{who} lost and regained the leadership repeatedly.",
        "{count} managers lost and regained the leadership repeatedly: {who}.",
        "Give the managers idle CPUs, a fast disk and a fast network.",
    )


def check_cpu_and_disk(snapshot: ClusterSnapshot) -> t.Iterator[DiagnosticFinding]:
    """Check the managers' CPU use and the hosts' disk space.

    Covers "hangs during service creation" in Warren's guide.
    """
    cpu_by_manager = {
        row["name"]: share for _host, row in snapshot.expected_processes("manager") if (share := row.get("cpu_share"))
    }
    yield from _grouped_finding(
        "load",
        {
            name: f"The process is using {percent:.0f} % of a core."
            for name, percent in cpu_by_manager.items()
            if percent >= BUSY_CPU_PERCENT
        },
        "{who} is short of CPU.",
        "{count} managers are short of CPU: {who}.",
        "Use a smaller load or a faster CPU. The playbook `capture-profiles` shows what uses the CPU.",
    )
    yield from _grouped_finding(
        "disk",
        {
            host: f"{free / (1 << 20):.0f} MB are left, and {evidence['disk_used']:g} % are used."
            for host, evidence in snapshot.hosts.items()
            if (free := evidence.get("disk_free")) is not None and free < MIN_FREE_DISK_BYTES
        },
        "The disk of {who} is nearly full.",
        "The disks of {count} hosts are nearly full: {who}.",
        "Free some space, because Raft stops when the disk is full.",
    )
    yield from _grouped_finding(
        "disk",
        {name: f"Its log: {_format_symptom(sign)}" for name, sign in snapshot.symptom_matches("disk")},
        "The disk of {who} was full.",
        "The disks of {count} processes were full: {who}.",
        "Free some disk space.",
    )


def check_memory(snapshot: ClusterSnapshot) -> t.Iterator[DiagnosticFinding]:
    """Check each process's memory use against the limits under "High memory usage during test" in Warren's guide."""
    for kind, limit in MEMORY_LIMITS.items():
        yield from _grouped_finding(
            "memory",
            {
                row["name"]: f"The process uses {rss / (1 << 20):.0f} MB."
                for _host, row in snapshot.expected_processes(kind)
                if (rss := row.get("rss") or 0) > limit
            },
            f"{{who}} uses more memory than the load testing guide's {limit >> 20} MB for a {kind}.",
            f"{{count}} {kind}s use more memory than the load testing guide's {limit >> 20} MB: {{who}}.",
            "The playbook `capture-profiles` shows what holds the memory.",
        )


def check_scheduling(snapshot: ClusterSnapshot) -> t.Iterator[DiagnosticFinding]:
    """Check that containers are scheduled and keep running.

    Covers "Services created but tasks not scheduled" in Warren's guide.
    """
    cluster = snapshot.cluster
    if "node_list" not in cluster:
        return
    ready = cluster.get("workers_ready", [])
    silent_nodes = [
        node
        for node in cluster["node_list"]
        if (node["heartbeat_age"] or 0) > HEARTBEAT_TIMEOUT or node["status"] == "down"
    ]
    if silent_nodes:
        ages = [node["heartbeat_age"] for node in silent_nodes if node["heartbeat_age"] is not None]
        oldest = f"The oldest heartbeat is {max(ages):.0f} s old" if ages else "No heartbeat is recorded"
        yield DiagnosticFinding(
            "nodes",
            f"{_names(node['name'] for node in silent_nodes)} sent no heartbeat for too long.",
            f"{oldest}, and Warren lists "
            f"{pluralize(sum(node['status'] == 'down' for node in silent_nodes), 'node')} as down.",
            _heartbeat_remedy(snapshot),
        )
    min_age = cluster.get("_leader_ahead", 0.0) - MAX_CLOCK_SKEW
    ahead = [
        node["name"] for node in cluster["node_list"] if (age := node["heartbeat_age"]) is not None and age < min_age
    ]
    if ahead:
        yield DiagnosticFinding(
            "clock",
            f"Heartbeats of {_names(ahead)} have timestamps in the future.",
            "The managers' clocks are ahead of this machine's.",
            "Synchronize the clocks with NTP: the leader's clock decides when a node is down.",
        )
    if cluster.get("services") and not ready:
        yield DiagnosticFinding(
            "scheduler",
            f"There are {cluster['services']} services and no ready worker, so no container is placed.",
            f"The cluster lists {pluralize(len(cluster['node_list']), 'node')}.",
            "See the workers above.",
        )
    counts = [sum(node["containers"].values()) for node in cluster["node_list"]]
    if sum(counts) > 2 * len(counts) > 2 and max(counts) == sum(counts):
        yield DiagnosticFinding(
            "placement",
            f"All {sum(counts)} containers are on one node.",
            f"The cluster has {len(counts)} nodes.",
            f"Check how the scheduler breaks ties. {PLACEMENT.link}",
        )
    if cluster.get("orphans"):
        yield DiagnosticFinding(
            "orphans",
            f"{cluster['orphans']} container records belong to services that are deleted.",
            "ListContainers still returns them.",
            f"Warren may still be removing them. If they stay, the playbook `cleanup` removes them. {RECORDS.link}",
        )
    ended_ages = cluster.get("ended", {})
    explained = False
    for symptom, predicate, remedy in (
        (
            "pull",
            "cannot pull its image",
            "Use the full image name (docker.io/library/nginx:alpine), and check that the host can reach the registry",
        ),
        ("start", "cannot start containers", "Test containerd and runc on the host with ctr run"),
    ):
        # Ignore log lines about containers that belong to no existing service, because those are from earlier runs.
        hits = [
            (name, match["last"], _container_age(match["last"], ended_ages))
            for name, match in snapshot.symptom_matches(symptom)
        ]
        current_hits = [hit for hit in hits if hit[2] is not None]
        if current_hits:
            explained = True
            name, line, age = current_hits[0]
            yield DiagnosticFinding(
                "containers",
                f"{_names(hit[0] for hit in current_hits)} {predicate}; "
                f"{_count_text(ended_ages)} exited or never started.",
                f"{name}, for a container created {age:.0f} s ago: {line}",
                f"{remedy}.",
            )
    recent = [age for age in ended_ages.values() if age < CRASH_LOOP_AGE]
    if len(recent) >= CRASH_LOOP_COUNT and not explained:
        yield DiagnosticFinding(
            "containers",
            f"Containers keep ending: {len(recent)} containers that were created in the last {CRASH_LOOP_AGE:.0f} s "
            "have already ended.",
            f"The latest was created {min(recent):.0f} s ago.",
            "Test the image with ctr run: its default command must keep running.",
        )
    healthy_nodes = {node["name"] for node in cluster["node_list"] if node not in silent_nodes}
    heartbeat_errors = [
        (name, match)
        for name, match in snapshot.symptom_matches("heartbeat")
        if healthy_nodes.isdisjoint(snapshot.node_ids(name))
    ]
    if heartbeat_errors:
        first_name, first_match = heartbeat_errors[0]
        yield DiagnosticFinding(
            "workers",
            f"Heartbeats of {_names(name for name, _sign in heartbeat_errors)} failed.",
            f"{first_name}, {first_match['count']} times: {_format_symptom(first_match)}",
            _heartbeat_remedy(snapshot),
        )


def _heartbeat_remedy(snapshot: ClusterSnapshot) -> str:
    if snapshot.symptom_matches("not_leader", "worker"):
        return _remedy(snapshot, "Workers logged that their manager is not the leader: connect them to the leader")
    return (
        "Look for heartbeat errors in the workers' logs. If the workers cannot reach the leader, cluster-up reconnects "
        "them; if their calls time out, the leader may be slow."
    )


def _container_age(line: str, ended_ages: dict[str, float]) -> float | None:
    """Return the age in seconds of the container that a log line names, or None if Warren has no record of it."""
    return next((age for container, age in ended_ages.items() if container in line), None)


def _count_text(ended_ages: dict[str, float]) -> str:
    return f"{pluralize(len(ended_ages), 'container')} of existing services"


def check_container_records(snapshot: ClusterSnapshot) -> t.Iterator[DiagnosticFinding]:
    """Check that containerd on each worker host reports the same containers as Warren's records."""
    nodes = {node["name"]: node for node in snapshot.cluster.get("node_list", [])}
    listings = {host: counts for host, evidence in snapshot.hosts.items() if (counts := evidence.get("containers"))}
    silent = {host: containers for host, containers in listings.items() if containers.get("silent")}
    for remedy in dict.fromkeys(containers["remedy"] for containers in silent.values()):
        yield from _grouped_finding(
            "containerd",
            {host: f"{containers['silent']}." for host, containers in silent.items() if containers["remedy"] == remedy},
            "containerd on {who} does not answer.",
            "containerd does not answer on {count} hosts: {who}.",
            remedy,
        )
    yield from _grouped_finding(
        "containerd",
        {
            host: f"ctr printed: {containers['unreadable']}"
            for host, containers in listings.items()
            if containers.get("unreadable")
        },
        "The output of ctr on {who} cannot be parsed.",
        "The output of ctr cannot be parsed on {count} hosts: {who}.",
        "Report this as a bug, with the output of ctr version.",
    )
    host_counts = {host: containers for host, containers in listings.items() if "running" in containers}
    yield from _grouped_finding(
        "containers",
        {
            host: f"containerd has {containers['stopped']}."
            for host, containers in host_counts.items()
            if containers["stopped"] >= MANY_STOPPED_CONTAINERS
        },
        "Stopped containers pile up on {who}.",
        "Stopped containers pile up on {count} hosts: {who}.",
        f"The playbook `cleanup` removes the containers of load tests. {FORGOTTEN_CONTAINERS.link}",
    )
    unknown, missing = {}, {}
    nodes_by_host = {host: [nodes[name] for name in snapshot.node_ids(host) if name in nodes] for host in listings}
    groups = [([host], nodes_by_host[host]) for host in sorted(host_counts) if nodes_by_host[host]]
    # For hosts whose node was not found, only the totals can be compared.
    unmatched = sorted(host for host in host_counts if not nodes_by_host[host])
    if "node_list" in snapshot.cluster and unmatched:
        located = [node for host_nodes in nodes_by_host.values() for node in host_nodes]
        groups.append((unmatched, [node for node in nodes.values() if node not in located]))
    for hosts, group_nodes in groups:
        running = sum(host_counts[host]["running"] for host in hosts)
        reported, pending = (
            sum(node["containers"].get(state, 0) for node in group_nodes) for state in ("running", "pending")
        )
        subject = hosts[0] if len(hosts) == 1 else f"The group of {_names(hosts)}"
        counts_text = f"containerd runs {running} containers, and Warren reports {reported}."
        if running > reported + pending:
            unknown[subject] = counts_text
        elif len(group_nodes) <= len(hosts) and any(node["held"] for node in group_nodes) and running < reported:
            missing[subject] = counts_text
    yield from _grouped_finding(
        "orphans",
        unknown,
        "{who} runs containers of which Warren has no record.",
        "{count} hosts run containers of which Warren has no record: {who}.",
        "The playbook `cleanup` removes the containers of load tests; add -e orphans=remove to remove all unknown "
        f"containers. {FORGOTTEN_CONTAINERS.link}",
    )
    yield from _grouped_finding(
        "containers",
        missing,
        "{who} runs fewer containers than Warren reports.",
        "{count} hosts run fewer containers than Warren reports: {who}.",
        "The containers may have only just exited, so run this playbook again. If the difference remains, check the "
        "worker's log.",
    )


def check_endpoints(snapshot: ClusterSnapshot) -> t.Iterator[DiagnosticFinding]:
    """Check that the profiling and metrics ports respond.

    Covers "Failed to capture profiles" in Warren's guide.
    """
    for kind, port in (("manager", 9090), ("worker", 6060)):
        yield from _grouped_finding(
            "profiles",
            {
                row["name"]: f"Result of a request from the same host: {row['page']}"
                for _host, row in snapshot.expected_processes(kind)
                if row["pid"] and row["page"]
            },
            f"{{who}} serves no profiles or metrics on port {port}.",
            f"{{count}} {kind}s serve no profiles or metrics on port {port}: {{who}}.",
            "Another program may be using the port. Workers need --enable-pprof; cluster-up sets that flag.",
        )
    manager_hosts = {host for host, row in snapshot.expected_processes("manager") if row["pid"]}
    yield from _grouped_finding(
        "ports",
        {
            host: "The process that listens on 127.0.0.1 is not the manager."
            for host, evidence in snapshot.hosts.items()
            if host in manager_hosts and evidence.get("ports", {}).get("9090") == "other"
        },
        "Port 9090 of {who} belongs to another program.",
        "Port 9090 of {count} hosts belongs to another program: {who}.",
        "Give that program another port (Prometheus also uses this one). Warren takes the port only when it starts, "
        "so this manager goes on without metrics and profiles.",
    )


def check_runtimes(snapshot: ClusterSnapshot) -> t.Iterator[DiagnosticFinding]:
    """Check what Warren's embedded containerd needs from its host."""
    hosts = (host for host in snapshot.hosts if snapshot.real_workers or host not in snapshot.workers)
    problems = {host: problem for host in hosts if (problem := snapshot.hosts[host].get("runtime"))}
    yield from _grouped_finding(
        "containerd",
        {host: f"{problem[0].upper()}{problem[1:]}." for host, problem in problems.items()},
        "No container can start on {who}.",
        "No container can start on {count} hosts: {who}.",
        "Install the packages containerd and runc. If their shim is too new, start Warren with --external-containerd.",
    )


FIREWALLS = "Managers keep strangers out"  # shown only if it fails, because most clusters have no firewall of ours
# Maps each check's title to its function and to the kinds of data that the function needs.
CHECKS: dict[str, tuple[Check, tuple[str, ...]]] = {
    "Hosts can be reached": (check_hosts_reachable, ("hosts",)),
    "Managers run": (check_managers_running, ("hosts",)),
    FIREWALLS: (check_firewalls, ()),
    "Workers run and are registered": (check_workers_running, ("hosts", "cluster")),
    "There is a leader": (check_leader, ()),
    "Managers keep up, and disks have room": (check_cpu_and_disk, ("hosts", "processes")),
    "Memory is within the guide's limits": (check_memory, ("hosts", "processes")),
    "Containers are placed and run": (check_scheduling, ("cluster",)),
    "Hosts can run containers": (check_runtimes, ("hosts",)),
    "Hosts run what Warren reports": (check_container_records, ("hosts", "cluster", "containers")),
    "Metrics and profiles are available": (check_endpoints, ("hosts", "processes")),
}


def diagnose(snapshot: ClusterSnapshot) -> dict[str, list[DiagnosticFinding]]:
    """Run all checks, and return their findings by the check's title."""
    by_check = {name: list(check(snapshot)) for name, (check, _needs) in CHECKS.items()}
    return {name: findings for name, findings in by_check.items() if findings or name != FIREWALLS}


def missing_data(snapshot: ClusterSnapshot) -> dict[str, str]:
    """Map each kind of data that could not be collected to the reason. CHECKS names the kinds."""
    by_predicate: dict[str, list[str]] = {}
    for trouble in _troubles(snapshot):
        by_predicate.setdefault(trouble.predicate, []).extend(trouble.hosts)
    if snapshot.uninspected:
        not_inspected = f"{_is_are(snapshot.uninspected)} not inspected with warren_load_endpoint"
        by_predicate[not_inspected] = list(snapshot.uninspected)
    stopped = [row["name"] for _host, row in snapshot.expected_processes() if not row["pid"]]
    unasked = [host for host, evidence in snapshot.hosts.items() if (evidence.get("containers") or {}).get("unasked")]
    reasons = {
        "containers": f"the login on {_names(unasked)} lacks root or the program ctr" if unasked else "",
        "hosts": " and ".join(f"{folded(hosts, MAX_NAMES)} {predicate}" for predicate, hosts in by_predicate.items()),
        "processes": f"{_names(stopped)} {'was' if len(stopped) == 1 else 'were'} not found" if stopped else "",
        "cluster": "the cluster does not answer" if snapshot.cluster.get("msg") else "",
    }
    return {kind: reason for kind, reason in reasons.items() if reason}


def format_diagnosis(by_check: dict[str, list[DiagnosticFinding]], missing: dict[str, str]) -> str:
    """Format the results of diagnose() and missing_data() for the terminal."""
    lines = []
    for name, findings in by_check.items():
        reasons = [missing[need] for need in CHECKS[name][1] if need in missing]
        if reasons and not findings:
            lines.append(f"? {name}: unknown, because {' and '.join(reasons)}")
            continue
        lines.append(f"{'✗' if findings else '✓'} {name}")
        for finding in findings:
            lines += [f"    {finding.what}", f"      Evidence: {finding.how}", f"      What to do: {finding.remedy}"]
    return "\n".join(lines)


def journald_notes(snapshot: ClusterSnapshot) -> list[str]:
    """Return a report line for each systemd service whose log was read from journald."""
    by_command: dict[str, list[str]] = {}
    for _host, row in snapshot.expected_processes():
        if (log_file := row.get("log_file") or "").startswith(journald.PREFIX):
            by_command.setdefault(journald.format_location(log_file), []).append(row["name"])
    return [f"- The log of {_names(names)} came from the journal: {command}" for command, names in by_command.items()]
