# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan's warnings about the safety checks that cannot be made on the hosts."""

from __future__ import annotations

import collections
from collections.abc import Iterator

from ....module_utils.generator.checks.worker_memory import Forecast
from ....module_utils.text.units import all_of, pluralize, truncate_list
from ...ansible_glue import shell
from ..run import Run
from ..worker_kinds import count_workers
from . import memory_fit

INOTIFY_RESERVE = 32  # instances that root's other programs, such as systemd, are assumed to need
MIN_INOTIFY_ADVICE = 8192


def warnings(run: Run) -> list[str]:
    """Return a warning for each guard that cannot be applied, and for limits that the load would use up."""
    forecast = memory_fit.forecast(run)
    counts = {node: forecast.containers_on([node]) for node in forecast.workers}
    on_real_workers = {
        node: count for node, count in counts.items() if count and count_workers(run.settings, [node]).real
    }
    return [
        *_unchecked_workers(run, on_real_workers),
        *_unchecked_managers(run),
        *_unwatched_containers(run),
        *_inotify_shortage(run, forecast),
        *_postponed_checks(run),
    ]


def _unchecked_workers(run: Run, counts: dict[str, int]) -> Iterator[str]:
    hosts = memory_fit.hosts_of_workers(run)
    if counts and not run.settings["container_memory"]:
        yield "The workers' memory is not checked, because warren_load_container_memory is 0."
    elif unchecked := [node for node in counts if node in hosts and hosts[node].get("memory_available") is None]:
        yield (
            f"The memory of {truncate_list(unchecked, 3)} is not checked, because the host does not tell how much is "
            "free."
        )
    if unchecked := [node for node in counts if node not in hosts]:
        load_text = pluralize(max(counts[node] for node in unchecked), "container")
        yield (
            f"Memory and inotify limits are not checked for {truncate_list(unchecked, 3)}, which may get {load_text}: "
            "no listed host was seen to run that node. List its host in the group workers, with a login that can "
            "become root."
        )


def _unchecked_managers(run: Run) -> Iterator[str]:
    if run.settings["simulated"] or (run.check_mode and run.settings["ours"]):
        return
    processes = {
        process["name"]: process for report in run.tested["reports"] for process in report.get("processes", ())
    }
    labels = {"disk_free": "free disk space", "open_files_limit": "limit on open files"}
    names_by_checks = collections.defaultdict(list)
    sampled = (row for sampler in run.settings["samplers"] for row in sampler["processes"] if row["kind"] == "manager")
    for name in [row["name"] for row in sampled] if run.listed else [row["name"] for row in run.settings["managers"]]:
        if missing := [label for key, label in labels.items() if processes.get(name, {}).get(key) is None]:
            names_by_checks[" and the ".join(missing)].append(name)
    for checks_text, names in names_by_checks.items():
        needs = "root on its host" if run.listed else "its host in the group managers, and root there"
        yield f"The run cannot check the {checks_text} of {truncate_list(names, 3)}: that needs {needs}."


def _unwatched_containers(run: Run) -> Iterator[str]:
    if run.listed and (hosts := run.settings["container_hosts"]):
        yield (
            f"With warren_load_endpoint, hosts are only read: Warren pulls the images on {truncate_list(hosts, 3)}, "
            "and any containers that it forgets there will stay."
        )
    if hosts := run.nodes.unwatched:
        yield (
            f"The containers on {truncate_list(hosts, 3)} are not watched, and any that Warren forgets will stay: that "
            "needs root and the program ctr."
        )


def _inotify_shortage(run: Run, forecast: Forecast) -> Iterator[str]:
    """Warn if the shims would leave root no inotify instance. containerd only logs that, but other programs fail."""
    hosts, shortages = memory_fit.hosts_of_workers(run), {}
    for nodes in forecast.by_machine(hosts):
        facts = hosts[nodes[0]]
        if inotify := facts.get("inotify"):
            containers = inotify["shims"] + forecast.containers_on(nodes)
            if containers + INOTIFY_RESERVE > inotify["limit"]:
                shortages["this machine" if run.settings["_embedded"] else facts["name"]] = containers, inotify["limit"]
    if shortages:
        containers, limit = max(shortages.values())
        sysctl = "sysctl", "-w", f"fs.inotify.max_user_instances={max(MIN_INOTIFY_ADVICE, 2 * containers)}"
        command = shell.program(*sysctl, sudo=True) if run.settings["_embedded"] else shell.join("sudo", *sysctl)
        yield (
            f"On {truncate_list(list(shortages), 3)}, {pluralize(containers, 'container')} would each take one of "
            f"root's {limit} inotify instances, and other programs could then fail with 'too many open files'. First "
            f"run there:\n{command}"
        )


def _postponed_checks(run: Run) -> Iterator[str]:
    """Name the checks that --check cannot make, because it starts and installs nothing."""
    settings = run.settings
    postponed = {
        "the cluster's nodes and services": not settings["_embedded"] and (settings["ours"] or not run.has_libraries),
        "the managers' disks and limits": settings["ours"] and not settings["simulated"],
        "whether the hosts allow the fault": run.fault,
    }
    if run.check_mode and (names := [name for name, applies in postponed.items() if applies]):
        yield f"Only a run without --check checks {all_of(names)}."
