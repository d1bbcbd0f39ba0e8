# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that the hosts to be created suit the Warren binary and the load."""

from __future__ import annotations

import math
import os
import typing as t

from ...module_utils.api.known_defects import HEARTBEATS, MANAGER_JOIN, PLACEMENT
from ...module_utils.generator.workload import GLOBAL, Kind, Workload
from ...module_utils.node.inspection.programs import ANY, ProgramError, check_platform, detect_dialect
from ...module_utils.text import untrusted
from ...module_utils.text.units import pluralize
from ..ansible_glue import shell
from ..deploy.program_sources import ARCH_PLACEHOLDER, dialect_of, is_url
from ..plan.plan import HEAVY_NODE
from ..report.command import GLOBAL_EXAMPLE
from ..settings.cluster.topology import SCALES, SIMULATOR
from ..settings.fixed_defects import fixed_defects
from ..settings.load_plan import size_errors
from ..settings.user_files import services_file
from .expiry import EXPIRY_MARGIN_SECONDS, hours_needed
from .host_facts import defaults_to_one_manager
from .provider import ROLES, Facts, Findings, IntendedUse, MachineType, Provider, Row

if t.TYPE_CHECKING:
    from ..settings.values import Public

# USABLE_SHARE is the fraction of a host's memory that the kernel leaves to programs.
# SYSTEM_MB is the memory that the system, containerd and Warren need. The rest is available to containers.
USABLE_SHARE, SYSTEM_MB = 0.9, 300
CONTAINERS = {name: scale["services"] * scale["replicas"] for name, scale in SCALES.items() if name != "custom"}
LARGEST_SCALE = max((name for name in CONTAINERS if CONTAINERS[name] <= HEAVY_NODE), key=CONTAINERS.__getitem__)


def memory_for(containers: int, container_mb: float) -> float:
    """Return the memory in MB that a real worker's host needs for ``containers`` of ``container_mb`` MB."""
    return (containers * container_mb + SYSTEM_MB) / USABLE_SHARE


def containers_in(memory: float, container_mb: float) -> int:
    """Return how many containers of ``container_mb`` MB fit on a real worker's host with ``memory`` MB."""
    return max(0, int((memory * USABLE_SHARE - SYSTEM_MB) / container_mb))


def on_fullest_worker(use: IntendedUse, workers: int) -> int:
    """Return the most containers that one of the workers gets."""
    return use["per_node"] + math.ceil(use["containers"] / _workers_with_replicas(use, workers))


def placement_assumption(use: IntendedUse, workers: int) -> str:
    """Return the note on placement to append to a message about memory, with a leading space, or "" if irrelevant."""
    return f" {PLACEMENT.assumption}" if use["containers"] and _workers_with_replicas(use, workers) < workers else ""


def _workers_with_replicas(use: IntendedUse, workers: int) -> int:
    return max(1, workers) if PLACEMENT.id in use["fixed"] else 1


def intended_use(public: Public, read_services: t.Callable[[str], str]) -> IntendedUse:
    """Return the planned cluster and load. The counts of containers are 0 if the settings specify no load."""
    binary = "" if public.get("binary") == SIMULATOR else public.get("binary")
    worker_kind = public.get("worker_kind")
    load = _services_by_kind(public, read_services)
    return {
        "binary": binary,
        "one_manager": defaults_to_one_manager(public),
        "fixed": fixed_defects(public),
        "dialect": public.get("dialect"),
        "managers": public.get("managers", 0),
        "real_workers": worker_kind == "real",
        "containers": sum(count * service.replicas for service, count in load if service.mode != GLOBAL),
        "per_node": sum(count for service, count in load if service.mode == GLOBAL),
        "container_memory": public.get("container_memory"),
        "seconds": max(public.get("hold", 0), public.get("settle", 0)),
    }


def _services_by_kind(public: Public, read_services: t.Callable[[str], str]) -> list[tuple[Kind, int]]:
    """Return (kind, number of services) for each kind that is not meant to fail, or [] if no load is specified."""
    if all(public.given(name) is None for name in ("scale", "services", "replicas", "services_file")):
        return []
    scale = SCALES[public.get("scale")]
    replicas = public.get("replicas", scale["replicas"])
    kinds = [Kind("any", replicas)]
    if path := os.path.expanduser(public.get("services_file")):
        try:
            kinds = services_file.parse(read_services(path), path, "any", replicas, whole_names=False)
        except services_file.ServicesFileError as error:
            public.errors.append(str(error))
    shares = Workload(kinds).shares(public.get("services", scale["services"]))
    load = list(zip(kinds, shares, strict=True))
    public.errors += size_errors(load, public.get("worker_hosts"), from_file=bool(path))
    return [(kind, count) for kind, count in load if not kind.failing]


def check(provider: Provider, facts: Facts, cluster_hosts: t.Sequence[Row], missing: t.Mapping[str, int]) -> Findings:
    """Check that the planned hosts suit the intended load test.

    This covers the Warren binary, the manager count, the size of the load, the workers' memory and the hosts' lifetime.
    """
    findings = Findings()
    machine_types = provider.machine_types(facts["capacity"])
    types = {
        role: [row["type"] for row in cluster_hosts if row["role"] == role] + [facts["types"][role]] * missing[role]
        for role in ROLES
    }
    use = facts["use"]
    node_types = types["manager"] + (types["worker"] if use["real_workers"] else [])
    architectures = {machine_types[name].architecture for name in node_types if name in machine_types}
    dialect = _inspect_binary(use["binary"], architectures, findings)
    if use["one_manager"]:
        findings.lines.append(("Warren", f"1 manager. {MANAGER_JOIN.assumption}"))
    elif MANAGER_JOIN.id not in use["fixed"]:
        _check_managers(use["managers"] or len(types["manager"]), dialect or use["dialect"], findings)
    if HEARTBEATS.id not in use["fixed"]:
        _check_size(use, len(types["worker"]), findings)
    if use["real_workers"] and use["container_memory"] and types["worker"]:
        _check_memory(use, types["worker"], machine_types, findings)
    if provider.terminates and use["seconds"] + EXPIRY_MARGIN_SECONDS > facts["hours"] * 3600:
        findings.errors.append(
            f"The hosts would terminate after {facts['hours']:.3g} h, before a run of {use['seconds'] / 3600:.3g} h "
            f"can finish: set warren_load_expires_after to {hours_needed(use['seconds'])} or more."
        )
    return findings


def _inspect_binary(source: str, architectures: t.Collection[str], findings: Findings) -> str:
    """Check that the binary can run on these architectures. Return its Warren dialect, or "" if that is unknown."""
    if not source or is_url(source):
        return dialect_of(source)
    dialect = ""
    for architecture in sorted(architectures) or [ANY]:
        path = os.path.expanduser(source.replace(ARCH_PLACEHOLDER, "amd64" if architecture == ANY else architecture))
        try:
            dialect = detect_dialect(path)
            check_platform(path, "linux", architecture, "the hosts will run")
        except OSError as error:
            findings.errors.append(
                f"warren_load_binary: cannot read {untrusted.sanitise_line(path)} ({error.strerror}): "
                "give the path of a Linux build of Warren."
            )
        except ProgramError as error:
            findings.errors.append(f"warren_load_binary: {error}")
    return dialect


def _check_managers(count: int, dialect: str, findings: Findings) -> None:
    if count > 1 and dialect == "containers":
        findings.errors.append(
            f"Warren cannot form a cluster of {count} managers: use -e managers=1. {MANAGER_JOIN.assumption}"
        )
    elif count > 1 and dialect != "tasks":
        findings.lines.append(("Warren", "version not checked (it cannot be read from warren_load_binary)"))
        findings.warnings.append(
            f"Warren may not form a cluster of {count} managers: use -e managers=1. {MANAGER_JOIN.assumption}"
        )


def _check_size(use: IntendedUse, worker_count: int, findings: Findings) -> None:
    """Warn if the load has more containers than heartbeats can commit.

    If the settings do not specify a load, warn if the number of workers suggests that such a large load is planned.
    """
    reason = (
        f"above about {HEAVY_NODE} containers, heartbeats may miss their deadline. Run load-{LARGEST_SCALE}.yml "
        f"({CONTAINERS[LARGEST_SCALE]} containers), then capacity.yml to find the limit."
    )
    containers = use["containers"] + use["per_node"] * max(1, worker_count)
    if use["containers"] > HEAVY_NODE:
        findings.warnings.append(
            f"Warren is unlikely to hold {use['containers']} containers, however many workers you pay for: {reason} "
            f"{HEARTBEATS.assumption}"
        )
    elif containers > HEAVY_NODE:
        findings.warnings.append(
            f"Warren may not hold {containers} containers, even on many workers: run capacity.yml with fewer "
            f"services to find the limit. {HEARTBEATS.assumption}"
        )
    elif not containers and worker_count > SCALES[LARGEST_SCALE]["workers"]:
        too_large = " or ".join(f"load-{name}.yml" for name, size in CONTAINERS.items() if size > HEAVY_NODE)
        findings.warnings.append(
            f"Warren is unlikely to hold {too_large}, even with {worker_count} workers: {reason} To load every "
            f"worker, add -e {shell.quote(shell.assignment('services_file', shell.starter_file(GLOBAL_EXAMPLE)))} "
            f"-e services={max(1, CONTAINERS[LARGEST_SCALE] // worker_count)}. "
            f"{HEARTBEATS.assumption}"
        )


def _check_memory(
    use: IntendedUse, types: t.Collection[str], machine_types: t.Mapping[str, MachineType], findings: Findings
) -> None:
    """Check that the smallest worker could hold the fullest one's containers. ``types`` has one entry per worker."""
    if unknown := sorted(name for name in set(types) if name not in machine_types):
        findings.lines.append(("loads", f"not checked: the memory of {', '.join(unknown)} is unknown"))
        return
    smallest_type = min(types, key=lambda name: machine_types[name].memory)
    container_mb = use["container_memory"]
    capacity = containers_in(machine_types[smallest_type].memory, container_mb)
    peak_containers, sharing_workers = on_fullest_worker(use, len(types)), _workers_with_replicas(use, len(types))
    placement = f"all {peak_containers} containers on one worker"
    if use["per_node"] or sharing_workers > 1:
        which_worker = "the fullest" if use["containers"] and sharing_workers == 1 else "each"
        placement = f"{pluralize(peak_containers, 'container')} on {which_worker} worker"
    if peak_containers > capacity:
        needed_gb = memory_for(peak_containers, container_mb) / 1024
        findings.errors.append(
            f"Warren places {placement}, and {smallest_type} has memory for only about {capacity} containers of "
            f"{container_mb:g} MB each: choose workers with at least {needed_gb:.1f} GB (warren_load_machine_types), "
            f"or use -e warren_load_worker_kind=hollow.{placement_assumption(use, len(types))}"
        )
    if use["per_node"]:
        findings.lines.append(("loads", f"{placement}; one {smallest_type} has memory for about {capacity}"))
        return
    fitting_scales = [name for name, size in CONTAINERS.items() if size <= capacity * sharing_workers]
    too_large = [name for name, size in CONTAINERS.items() if capacity * sharing_workers < size <= HEAVY_NODE]
    text = (
        f"real workers have enough memory for {', '.join(fitting_scales) or 'no scale'} (about {capacity} "
        f"containers on one {smallest_type})"
    )
    findings.lines.append(
        ("loads", text + (f"; use hollow or larger workers for {', '.join(too_large)}" if too_large else ""))
    )
