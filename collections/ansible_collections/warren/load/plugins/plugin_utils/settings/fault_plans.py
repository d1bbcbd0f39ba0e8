# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plan the fault of a run from the settings, and reject unsafe faults before anything changes. Does no I/O."""

from __future__ import annotations

import decimal
import posixpath
import typing as t

from ...module_utils.api.known_defects import FAILOVER, MANAGER_OUTAGE, MANAGER_RESTART
from ...module_utils.api.timers import HEARTBEAT, NODE_DOWN_WITHIN, RECONCILER_TICK, SCHEDULER_TICK, WORKER_POLL
from ...module_utils.node.faults.fault_kinds import (
    ADD_WORKERS,
    ANYWAY,
    FATAL,
    POWER_LOSS,
    RESTARTING,
    UNRESPONSIVE_KINDS,
)
from ...module_utils.node.faults.watchdog import MAX_DURATION
from ...module_utils.text.units import pluralize
from .model import FaultPlan, FaultTarget, ManagerConfig, SamplerConfig
from .values import Public

# Default delay in seconds from the first create to the fault, by target. Taken from Warren's load testing guide.
DEFAULT_DELAYS = {"leader": 30.0, "follower": 30.0, "worker": 60.0}
STEADY_DELAY = 15.0  # default seconds from the start of a fault step under a steady load to the fault
MARGIN = 20.0  # seconds for which creates continue after the fault
MIN_MARGIN = 10.0  # the same for a load of so few services that the gap between two creates matters
DEFAULT_OUTAGE = 90.0  # default seconds for which a worker is paused or isolated; enough to be marked down
DETECTION_SECONDS = NODE_DOWN_WITHIN + SCHEDULER_TICK  # seconds until Warren detects a lost node
# Seconds from the detection of a lost node until the replacement containers are running.
GIVE_UP_SECONDS = 15.0  # for the steps that poll a manager to notice that it stays down
REPLACEMENT_SECONDS = RECONCILER_TICK + 2 * SCHEDULER_TICK + WORKER_POLL + HEARTBEAT
MIN_SIMULATED_MANAGERS = 3  # a restarted one joins as a new member, which a majority without it must accept
HOST_WIDE_FAULTS = ("cut", "packet_loss", "clock_step", "memory_pressure")  # faults that affect the whole host


def fault_plan(
    public: Public,
    role: str,
    node_count: int | None,
    services: int,
    create_rate: float,
    endpoint: str,
    why_one_manager: str = "",
) -> FaultPlan:
    """Return the plan of a run's fault, without the list of nodes that it may hit.

    Errors about invalid settings are added to ``public.errors``.

    Args:
        role: The role of the target node: leader, follower or worker.
        node_count: The number of workers for a worker fault, or else the number of managers. It is None if only the
            hosts can tell.
        create_rate: Creates per second. If 0, a rate is chosen so that the creates outlast the fault.
        why_one_manager: The reason why no second manager can join, or "" if one can.
    """
    # v1.6.0 cannot restart a manager on its data, so by default the only one is cut off until all workers are overdue.
    is_only_manager = role == "leader" and node_count == 1
    kind = "cut" if is_only_manager and public.given("fault") is None else public.get("fault")
    seconds, count = public.get("fault_seconds"), public.get("fault_count")
    clock_factor = public.get("clock_factor")
    if kind in UNRESPONSIVE_KINDS and kind not in (*FATAL, *RESTARTING) and public.given("fault_seconds") is None:
        if role == "worker":
            seconds = DEFAULT_OUTAGE / clock_factor
        elif is_only_manager:
            seconds = NODE_DOWN_WITHIN / clock_factor
    delay = public.get("fault_after", DEFAULT_DELAYS[role])
    anyway = public.get("fault_anyway")
    # Repeated faults start `seconds` apart. Each lasts that long, except for a kill, which is instantaneous.
    fault_end = delay + (count - 1 if kind in FATAL else count) * seconds
    create_seconds = services / create_rate if create_rate else fault_end + MARGIN
    if endpoint:
        public.errors.append(
            "A fault needs access to the target hosts, but warren_load_endpoint is only an address: give an inventory "
            "with the managers and workers, and leave out the endpoint."
        )
    elif kind == POWER_LOSS and role != "leader":
        public.errors.append(f"The fault `{kind}` hits the only manager: set warren_load_fault_target to leader.")
    elif kind in UNRESPONSIVE_KINDS and not anyway and node_count is not None:
        public.errors.extend(_refusals(role, kind, node_count, count, why_one_manager))
    if seconds > MAX_DURATION:
        public.errors.append(
            f"warren_load_clock_factor makes the fault last {seconds:g} s, but the limit is {MAX_DURATION:g} s: "
            "set warren_load_fault_seconds."
        )
    if role == "leader" and count > 1:
        public.errors.append(
            f"warren_load_fault_count is {count}, but a cluster has only one leader: set it to 1, or set "
            "warren_load_fault_target to follower or worker."
        )
    return {
        "role": role,
        "kind": kind,
        "after": delay,
        "seconds": seconds,
        "count": count,
        "alone": is_only_manager,
        "noticed": kind in FATAL or seconds * clock_factor >= NODE_DOWN_WITHIN,
        "together": public.get("fault_together"),
        "anyway": anyway,
        "ask": {
            "interface": public.get("fault_interface"),
            "loss": public.get("fault_loss"),
            "offset": public.get("fault_offset"),
            "memory": public.get("fault_memory"),
            "bytes_per_second": public.get("fault_disk_rate"),
            "iops": public.get("fault_disk_iops"),
        },
        "last": fault_end,
        "span": create_seconds,
        "create_rate": create_rate or _fitting_rate(services, fault_end),
        "probe_rate": public.get("probe_rate"),
        "candidates": [],
        "own_kernel": [],
    }


def _fitting_rate(services: int, fault_end: float) -> float:
    """Return a rate at which the creates outlast a fault that ends ``fault_end`` seconds after the first create."""
    return min(services / (fault_end + MARGIN), max(1, services - 1) / (fault_end + MIN_MARGIN))


def restart_errors(fault: FaultPlan, fixed: t.Collection[str], managers: int, *, simulated: bool) -> t.Iterator[str]:
    """Yield an error if the fault would restart a node that cannot be restarted."""
    kind = fault["kind"]
    if kind not in RESTARTING or kind == POWER_LOSS:  # power_loss.py has its conditions
        return
    if fault["role"] == "worker":
        yield (
            f"The fault `{kind}` is for managers: set warren_load_fault_target to leader or follower, or "
            "warren_load_fault to `kill`."
        )
    elif simulated and (fault["role"] == "leader" or managers < MIN_SIMULATED_MANAGERS):
        yield (
            f"The simulator stores nothing, so the fault `{kind}` cannot hit its first manager, and needs two "
            "others: set warren_load_fault_target to follower, with 3 managers or more, or set warren_load_binary."
        )
    elif MANAGER_RESTART.id not in fixed:
        yield (
            f"The manager would not come back from the fault `{kind}`: set warren_load_fault to `pause`. "
            f"{MANAGER_RESTART.assumption}"
        )


def pacing_error(fault: FaultPlan, services: int) -> str:
    """Return an error if the creates that run during a fault would finish before it ends, or else ""."""
    seconds = (services - 1) / fault["create_rate"]
    if seconds > fault["last"]:
        return ""
    max_rate = decimal.Context(prec=2, rounding=decimal.ROUND_DOWN).create_decimal(
        str(_fitting_rate(services, fault["last"]))
    )
    return (
        f"warren_load_create_rate of {fault['create_rate']:g} creates {services} services within {seconds:.0f} "
        f"s, but the fault ends only after {fault['last']:.0f} s, so no write would follow the "
        f"fault: set a rate of at most {max_rate:f}, or leave it out."
    )


def deadline_error(fault: FaultPlan, services: int, deadline: float) -> str:
    """Return an error if the creates that run during a fault would miss their deadline, or else ""."""
    seconds = (services - 1) / fault["create_rate"]
    if deadline > seconds:
        return ""
    return (
        f"warren_load_create_deadline is {deadline:g} s, but the creates must outlast the fault, and take "
        f"{seconds:.0f} s: set a longer deadline, or leave it out."
    )


def count_error(fault: FaultPlan) -> str:
    """Return an error if there are more faults than targets, or else "". Each fault hits a different node."""
    target_count = len(fault["candidates"]) - (fault["role"] == "follower")
    if not fault["candidates"] or fault["count"] <= target_count:
        return ""
    remedies = ["lower it"] if target_count else []
    remedies.append(ADD_WORKERS if fault["role"] == "worker" else "start more managers")
    return (
        f"warren_load_fault_count is {fault['count']}, and each fault hits another node, but the cluster has only "
        f"{pluralize(target_count, fault['role'])}: {', or '.join(remedies)}."
    )


def estimate_recovery(fault: FaultPlan, clock_factor: float, scheduling: float) -> tuple[float, float]:
    """Estimate the (minimum, maximum) seconds from the last create until the recovery succeeds or fails."""
    if fault.get("final"):
        return 0.0, GIVE_UP_SECONDS
    is_unresponsive = fault["kind"] in UNRESPONSIVE_KINDS
    last_start = fault["after"] + (fault["count"] - 1) * fault["seconds"]  # when the last fault starts
    detection_wait = last_start + (DETECTION_SECONDS / clock_factor if is_unresponsive else 0.0) - fault["span"]
    return max(0.0, detection_wait), max(0.0, detection_wait) + REPLACEMENT_SECONDS / clock_factor + scheduling


def describe_fault(fault: FaultPlan, start: str = "the first create") -> str:
    """Describe the fault's kind, target, start and duration, for the plan."""
    targets = {"leader": "the leader", "follower": "a follower", "worker": "the worker with the most containers"}
    target = "the only manager" if fault.get("alone") else targets[fault["role"]]
    if fault["count"] > 1:
        target = f"{fault['count']} {fault['role']}s, one after another"
    duration_text = "for good" if fault["kind"] in FATAL or fault.get("final") else f"for {fault['seconds']:g} s"
    why = ", which outlasts v1.6.0's timeout for nodes" if fault.get("alone") and fault["noticed"] else ""
    return (
        f"{fault['kind']} of {target}, {fault['after']:g} s after {start}, "
        f"{duration_text}{'' if fault['kind'] in FATAL else why}"
    )


def explain_effects(fault: FaultPlan, fixed: t.Collection[str] = ()) -> list[str]:
    """Return notes for the user on how the fault affects the cluster and how it is reverted."""
    notes = []
    if fault["kind"] == POWER_LOSS:
        notes.append("The manager's data is on a loop device, and the fault loses all that it has not synced.")
    if fault.get("final"):
        return [
            *notes,
            "The manager stays down, so the run looks for the acknowledged ids in its files, and has no recovery, "
            f"final check or delete. {MANAGER_RESTART.assumption}",
        ]
    if fault.get("alone") and fault["kind"] in UNRESPONSIVE_KINDS:
        notes.append(
            "No other manager can take over, so the outage itself is not judged. Containers must keep running through "
            "it, and writes and workers must be back soon after it."
        )
        if fault["noticed"] and MANAGER_OUTAGE.id not in fixed:
            notes[-1] += f" Expect all containers to be replaced. {MANAGER_OUTAGE.assumption}"
    elif fault["role"] == "leader" and fault["kind"] in UNRESPONSIVE_KINDS:
        workers_note = "Workers must follow the new leader, and their containers must keep running."
        if FAILOVER.id not in fixed:
            workers_note = f"Expect all workers to be marked down, and their containers to fail. {FAILOVER.assumption}"
        notes.append(f"The cluster refuses writes until another manager leads. {workers_note}")
    elif fault["role"] == "worker" and fault["kind"] in UNRESPONSIVE_KINDS and not fault["noticed"]:
        notes.append(
            "Warren v1.6.0 marks a worker down 30 to 40 s after its last heartbeat, and may not notice such a short "
            "fault: raise warren_load_fault_seconds to see how Warren reacts."
        )
    elif fault["role"] == "worker" and fault["kind"] in UNRESPONSIVE_KINDS:
        notes.append(
            "Warren v1.6.0 marks a worker down 30 to 40 s after its last heartbeat, and places containers on it until "
            "then; the worker's replicas run elsewhere after 30 to 53 s."
        )
    if fault["kind"] in RESTARTING:
        notes.append(
            "The manager is killed with SIGKILL, and then started with the same command on the same data. It must "
            "serve all nodes, services and containers again."
        )
    if fault["kind"] in FATAL:
        notes.append(
            "If these playbooks started the cluster and it stays up, the run repairs it at the end: a killed manager "
            "joins again with a clean directory, and workers restart. A node that you started stays down."
        )
    else:
        notes.append(
            "A watchdog on the host always reverts the fault: when its time is up, on Ctrl-C, or within 30 s if the "
            "controller dies."
        )
    return notes


def candidates(
    fault: FaultPlan, samplers: list[SamplerConfig], nodes: t.Mapping[str, str], managers: list[ManagerConfig]
) -> list[FaultTarget]:
    """Return the nodes that the fault may hit, each with its arguments for the `fault` module.

    ``nodes`` maps the process name of each eligible manager or worker to its node name.
    """
    manager_names, api_addresses = [row["name"] for row in managers], [row["api_address"] for row in managers]
    raft_addresses = [row["raft_address"] for row in managers]
    targets: list[FaultTarget] = []
    for sampler in samplers:
        cluster_dir = posixpath.dirname(posixpath.dirname(sampler["dir"]))
        for process in sampler["processes"]:
            if process["name"] not in nodes:
                continue
            arguments = {
                **fault["ask"],
                "kind": fault["kind"],
                "target": nodes[process["name"]],
                "pid_file": process.get("pid_file"),
                # Managers connect to each other's API and Raft ports. Workers connect only to the API.
                "addresses": [*api_addresses, *raft_addresses] if process["name"] in manager_names else api_addresses,
                "path": "",  # the host knows the process's data folder
                "shares_kernel": sampler["host"] not in fault["own_kernel"],
                "anyway": fault["anyway"],
                "together": fault["together"],
            }
            targets.append(
                {
                    "name": nodes[process["name"]],
                    "process": process["name"],
                    "host": sampler["host"],
                    "dir": f"{cluster_dir}/faults",
                    "ask": arguments,
                }
            )
    return targets


def found_worker_errors(fault: FaultPlan, workers: int, generator: str) -> t.Iterator[str]:
    """Yield the errors of a fault on a worker that show only on the hosts. ``workers`` includes hybrid managers."""
    if not fault["candidates"]:
        yield (
            f"Fault `{fault['kind']}` has no worker to hit, because none runs as a process of its own on a listed "
            "host: list the workers' hosts in the group workers, or set warren_load_fault_target to leader."
        )
    elif fault["kind"] in UNRESPONSIVE_KINDS and not fault["anyway"]:
        yield from _refusals("worker", fault["kind"], workers, fault["count"], "")
    yield from filter(None, [count_error(fault)])
    yield from generator_host_errors(fault, generator)


def generator_host_errors(fault: FaultPlan, generator: str) -> t.Iterator[str]:
    """Yield an error if the fault would also hit the generator's host, which would distort the measurements."""
    names = [target["name"] for target in fault["candidates"] if target["host"] == generator]
    target_is_only_manager = fault.get("alone")
    hits_only_process = fault["kind"] == "cut" and target_is_only_manager
    if names and fault["kind"] in HOST_WIDE_FAULTS and not hits_only_process and not fault["anyway"]:
        yield (
            f"The load is sent from the host of {' and '.join(names)}, which the fault `{fault['kind']}` would hit as "
            f"well: put another host into the group `generators`, or {ANYWAY}."
        )


def _refusals(role: str, kind: str, node_count: int, count: int, why_one_manager: str) -> t.Iterator[str]:
    """Yield an error if the fault would leave too few workers or managers for the cluster to recover."""
    if role == "worker":
        if node_count <= count:
            yield (
                f"Not enough workers are left: the fault `{kind}` hits {count} of {node_count} workers, which leaves "
                f"{node_count - count}, so the containers cannot be rescheduled; {ADD_WORKERS}, or {ANYWAY}."
            )
    elif node_count == 1 and (kind in FATAL or role != "leader"):
        remedies = ["leave warren_load_fault out for an outage that ends"] if role == "leader" else []
        if not why_one_manager:
            remedies.append("start 3 managers (hosts-up.yml -e managers=3, or warren_load_managers in the sandbox)")
        remedies.append(f"or {ANYWAY}" if remedies else ANYWAY)
        yield (
            f"The cluster has one manager, so no other manager can take over after the fault `{kind}`: "
            f"{', '.join(remedies)}." + (f" {why_one_manager}" if why_one_manager else "")
        )
    elif kind in FATAL and node_count - count < node_count // 2 + 1:
        yield (
            f"The fault `{kind}` hits {count} of {node_count} managers, which leaves {node_count - count}, but "
            f"electing a leader needs {node_count // 2 + 1}: the cluster would never accept writes again, because "
            f"killed managers remain voters; start more managers, or {ANYWAY}."
        )
