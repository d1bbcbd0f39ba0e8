# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stages that run on every host: inspect it, start its sampler and profiler, and collect their data.

These stages only record a failure on a host. begin/unread_hosts.py then decides whether the run can do without it.
"""

from __future__ import annotations

import posixpath
import time
import typing as t
from collections.abc import Sequence
from pathlib import PurePosixPath

from ....module_utils.api.images import fingerprint
from ....module_utils.api.known_defects import FORGOTTEN_CONTAINERS
from ....module_utils.api.timers import RECONCILER_TICK
from ....module_utils.records.host_report import HostReport
from ....module_utils.records.measurements.services import CleanupResult
from ....module_utils.records.shapes import Damaged, load
from ...phases import phase_of
from ...settings.model import MonitoredProcess, ProfilerConfig, SamplerConfig
from .. import earlier_containers
from ..end.cleanup import retired_containers
from ..node_map import Runtime
from ..run import PULL_PATIENCE, Run
from ..stage_host import ModuleCall, StageHost, require_success
from ..state import CollectionResults, MonitoringResults, Result
from . import capture_requests

MAX_SIGNALLED_HOSTS = 10  # if more hosts are profiled, only managers are notified that the load starts
MAX_SAMPLES = 7200  # the maximum number of samples per process while a load is held
# Seconds of steady load that a memory trend needs. In less time Go may not have collected its garbage twice.
SHORTEST_TREND = 300
# Seconds to wait for containers to stop: a worker notices the request within 3 s, allows the container 10 s, and then
# deletes it. The simulator's clock factor does not shorten this wait, because containerd runs in real time.
STOP_TIME = 15


def inspect(run: Run, host: StageHost) -> None:
    """Record the host's system information, free resources and Warren binary, for the preflight checks."""
    if run.host in run.hosts_to_inspect and run.host not in run.state.kept_workers and _nodes_should_run(run):
        run.state.inspected[run.host] = host_info(run, host, everything=run.looks_for_nodes)


def _nodes_should_run(run: Run) -> bool:
    """Return whether the nodes should run by now. Check mode starts none."""
    return not (run.check_mode and run.settings["ours"])


def find_nodes(run: Run, host: StageHost) -> None:
    """Record which nodes run on this host, for cleanup.yml."""
    is_own_manager = run.settings["ours"] and not run.settings["sandbox"] and run.host in run.settings["manager_hosts"]
    if (run.looks_for_nodes or is_own_manager) and run.host in run.hosts_to_inspect:
        folders = _fault_folders(run)
        run.state.inspected[run.host] = host_info(run, host, everything=run.looks_for_nodes, look_for=folders)


def _fault_folders(run: Run) -> list[str]:
    """Return where faults on this host leave their records. There is one such folder at most."""
    samplers = (sampler for sampler in run.settings["samplers"] if sampler["host"] == run.host)
    return [f"{PurePosixPath(sampler['dir']).parents[1]}/faults" for sampler in samplers]


def faults_to_undo(run: Run) -> list[str]:
    """Return this host's folder of faults, unless find_nodes() has seen that it has none."""
    return run.state.inspected.get(run.host, {}).get("_found", _fault_folders(run))


def runtimes_to_clean(run: Run) -> dict[str, Runtime]:
    """Return the hosts on which cleanup.yml looks for containers.

    A containerd that answers beside a hollow worker may still have the containers of a real one.
    """
    return {} if run.settings["endpoint"] else run.nodes.runtimes | run.nodes.abandoned


def stop_watching(run: Run, host: StageHost) -> Result:
    """Stop the sampler and the profiler that an earlier run left on this host. Without this, they end at a timeout."""
    if run.host in run.nodes.unwatched:
        host.warn(f"The containers on {run.host} cannot be removed: that needs root and the program ctr.")
    samplers = (*run.settings["samplers"], *run.settings["_read_only"])
    folders = dict.fromkeys(sampler["dir"] for sampler in samplers if sampler["host"] == run.host)
    # Look beside every sampler: the list of profilers depends on settings, such as the binary, that a cleanup may lack.
    calls = [
        ModuleCall(module, {"state": "stopped", "dir": path}, check_mode=run.check_mode)
        for folder in folders
        for module, path in (("sampler", folder), ("profile", f"{posixpath.dirname(folder)}/profiles"))
    ]
    replies = host.call_all(calls)
    if run.host not in run.read_only_hosts:  # a read-only host never fails the task; its sampler times out
        for reply in (reply for reply in replies if not reply.get("unreachable")):
            require_success(reply)
    result: Result = {"changed": any(reply.get("changed") for reply in replies)}
    if failure := next((reply for reply in replies if reply.get("failed") or reply.get("unreachable")), None):
        result["_trouble"] = {"unreached": bool(failure.get("unreachable")), "msg": failure.get("msg", "")}
    return result


def sockets_on(run: Run, name: str) -> list[str] | None:
    """Return the sockets of the containerds on a host, or None to let a module choose."""
    return sorted(set(run.nodes.runtimes[name]["sockets"].values())) or None if name in run.nodes.runtimes else None


def hosts_to_watch(run: Run) -> list[str]:
    return [name for name in run.state.hosts_to_watch if name not in run.absent_hosts]


def hosts_to_inspect(run: Run) -> list[str]:
    """Return the watched hosts, except those of kept workers: their survey is still valid."""
    kept_workers = set(run.state.kept_workers)
    return [name for name in hosts_to_watch(run) if name not in kept_workers]


def host_info(
    run: Run,
    host: StageHost,
    others: Sequence[MonitoredProcess] = (),
    *,
    everything: bool = False,
    look_for: Sequence[str] = (),
) -> HostReport:
    """Return this host's result of module host_info, for the expected processes and ``others``.

    With ``everything``, it also has the cluster's unexpected workers.
    """
    api_addresses = [manager["api_address"] for manager in run.settings["managers"]] if everything else None
    arguments: dict[str, object] = {
        "_cluster": api_addresses,
        "_look_for": list(look_for) or None,
        "name": run.host,
        "kind": run.host_kind,
        "path": run.settings["dir"],
    }
    for sampler in (sampler for sampler in run.settings["_read_only"] if sampler["host"] == run.host):
        rows = [{key: row.get(key) for key in ("name", "kind", "api_addresses")} for row in sampler["processes"]]
        own_processes = run.settings["node_processes"] if run.host == run.settings["generator"] else []
        listed_processes = (row for other in run.settings["_read_only"] for row in other["processes"])
        listed_managers = (row for row in listed_processes if row["kind"] == "manager")
        api_addresses = [run.settings["endpoint"], *(row["api_addresses"][0] for row in listed_managers)]
        arguments |= {"_cluster": api_addresses, "_membership": True, "processes": [*own_processes, *rows]}
        return t.cast(HostReport, host.call("host_info", arguments))
    arguments["processes"] = [*run.settings["node_processes"], *others]
    return t.cast(HostReport, host.call("host_info", arguments))


def watch(run: Run, host: StageHost, name: str) -> None:
    """Pull the images on host ``name``, and start its sampler and profiler, which run until the run's lock expires."""
    try:
        _start_watching(run, host, name)
    except OSError:  # as on a full disk: collect() stops only what has been recorded
        stop_watching(run, host)
        raise


def _start_watching(run: Run, host: StageHost, name: str) -> None:
    settings = run.settings
    images = settings["images"] if name in settings["container_hosts"] else []
    pulls = images if settings["pull_before"] and not settings["endpoint"] else []
    samplers = [sampler for sampler in settings["samplers"] if sampler["host"] == name]
    profilers = [profiler for profiler in settings["profilers"] if profiler["host"] == name and settings["profile"]]
    calls = [
        *(
            ModuleCall("_containers", {"pull": image, "patience": PULL_PATIENCE, "_sockets": sockets_on(run, name)})
            for image in pulls
        ),
        *(ModuleCall("sampler", _sampler_arguments(run, sampler, images)) for sampler in samplers),
        *(ModuleCall("profile", _profiler_arguments(run, profiler)) for profiler in profilers),
    ]
    with run.phase("resources"):
        replies = iter(host.call_all(calls))
    watched = MonitoringResults(
        pulls=[next(replies) | {"item": [name, image]} for image in pulls],
        samplers=[next(replies) | {"item": sampler} for sampler in samplers],
        profilers=[next(replies) | {"item": profiler} for profiler in profilers],
    )
    report = run.state.inspected.get(name) if name in run.hosts_to_inspect else None
    folders = [reply["item"]["dir"] for reply in watched["samplers"] if "pid" in reply]
    if folders and (report is None or "msg" in report):  # no inspection measured this clock
        clock_report = host.call("host_info", {"name": name, "path": folders[0]})
        watched["clock_offset"] = clock_report.get("host", {}).get("clock_offset") or {}
    run.state.watched[name] = watched
    run.state.collected.pop(name, None)


def _sampler_arguments(run: Run, sampler: SamplerConfig, images: list[str]) -> dict[str, object]:
    processes = list(sampler["processes"])
    if sampler["host"] == run.settings["generator"]:
        processes.append(
            MonitoredProcess(name="engine", kind="other", pid_file=f"{run.work_dir}/status.json", transient=True)
        )
    local_managers = {process["name"] for process in processes if process["kind"] == "manager"}
    peers = (
        manager for manager in run.settings["managers"] if local_managers and manager["name"] not in local_managers
    )
    # The tests of trends hold a load only briefly, so they need denser samples.
    interval = run.variables.get("_load_sample_interval") or max(1, round(run.sizes["hold"] / MAX_SAMPLES, 1))
    return {
        "memory_limits": capture_requests.memory_limits(run)
        if run.state.memory_limits is None
        else run.state.memory_limits,
        "peers": {peer["name"]: peer["raft_address"] for peer in peers if peer["raft_address"]},
        "dir": sampler["dir"],
        "run_id": run.id,
        "seconds": run.lock_expiry,
        "interval": interval,
        "scrape": 5 * float(interval),
        "images": images,
        "_sockets": runtime["sockets"] if (runtime := run.nodes.runtimes.get(sampler["host"])) else None,
        "_for_trends": "capacity" in run.schedule.phases or run.schedule.steady_seconds >= _shortest_trend(run) or None,
        "_read_only": bool(run.read_only_hosts) or None,
        "_resumes": bool(run.settings["resume"]) or None,
        "processes": processes,
    }


def _shortest_trend(run: Run) -> float:
    return float(run.variables.get("_load_shortest_trend", SHORTEST_TREND))  # tests cannot wait that long


def _profiler_arguments(run: Run, profiler: ProfilerConfig) -> dict[str, object]:
    return {
        "state": "started",
        "dir": profiler["dir"],
        "run_id": run.id,
        "seconds": run.lock_expiry,
        "cpu_seconds": run.settings["profile_seconds"],
        "interval": run.profile_interval,
        "processes": profiler["processes"],
    }


def profilers_to_signal(run: Run) -> list[ProfilerConfig]:
    """Return the profilers to notify when the load starts, in notification order.

    Managers come last, so that their CPU profile starts together with the load. If there are too many hosts to notify
    in time, the workers are skipped, and their profilers follow their own schedule.
    """
    if run.check_mode or run.errors or not run.settings["profile"]:
        return []
    profilers = sorted(run.settings["profilers"], key=lambda profiler: profiler["managers"])
    return [profiler for profiler in profilers if profiler["managers"] or len(profilers) <= MAX_SIGNALLED_HOSTS]


def uncollected_hosts(run: Run) -> list[str]:
    return [name for name in run.state.watched if name not in run.state.collected]


def collect(run: Run, host: StageHost, name: str) -> None:
    """Remove the containers that Warren left on host ``name``, then stop the host's sampler and profiler."""
    watched = run.state.watched[name]
    samplers = [reply["item"] for reply in watched["samplers"] if "pid" in reply]
    profilers = [reply["item"] for reply in watched["profilers"] if "pid" in reply]
    removal = _container_removal(run, name)
    has_plan = run.state.plan is not None  # a rejected run has no plan, and no data is fetched for it
    steady_from, steady_to = _steady_load(run)
    stop_sampler: dict[str, object] = {
        "state": "stopped",
        "label": name,
        "steady_from": run.clocks.to_host(name, steady_from),
        "steady_to": run.clocks.to_host(name, steady_to),
        "shortest": _shortest_trend(run),
        **({"run_id": run.id, "fetch_to": str(run.samples_dir)} if has_plan else {}),
    }
    if any("stats_file" in process for sampler in samplers for process in sampler["processes"]):
        stop_sampler["_retired"] = list(retired_containers(run.state))
    stop_profiler = {"state": "stopped", **({"run_id": run.id, "fetch_to": str(run.profiles_dir)} if has_plan else {})}
    calls = [
        *([removal] * len(samplers) if removal else []),
        *(ModuleCall("sampler", {**stop_sampler, "dir": sampler["dir"]}) for sampler in samplers),
        *(ModuleCall("profile", {**stop_profiler, "dir": profiler["dir"]}) for profiler in profilers),
    ]
    with run.phase("resources"):
        replies = iter(host.call_all(calls))
    run.state.collected[name] = CollectionResults(
        removals=[(next(replies) if removal else {"skipped": True}) | {"item": sampler} for sampler in samplers],
        samplers=[next(replies) | {"item": sampler} for sampler in samplers],
        profilers=[next(replies) | {"item": profiler} for profiler in profilers],
    )


def _container_removal(run: Run, name: str) -> ModuleCall | None:
    cleanup = run.state.cleanup
    # Remove nothing while a service still exists, because Warren would replace its containers.
    if (
        name not in run.settings["container_hosts"]
        or run.settings["endpoint"]
        or "containers" not in cleanup
        or cleanup["measurements"]["services_left"]
    ):
        return None
    ids = [container_id for service in cleanup["containers"]["services"] for container_id in service["ids"]]
    ids += earlier_containers.ids_on(run, name)
    arguments = {"ids": ids, "patience": STOP_TIME, "_sockets": sockets_on(run, name)}
    arguments |= {"_strays": _strays(run, name), "_overdue": _overdue(run) or None}
    # With keep_left enabled, run the module in check mode, which counts the containers but removes none.
    return ModuleCall("_containers", arguments, check_mode=run.settings["keep_left"])


def _overdue(run: Run) -> list[str]:
    """Return the killed containers that Warren listed as ended so long ago that it has had time to remove them."""
    containers = run.state.cleanup["containers"]
    if FORGOTTEN_CONTAINERS.id in run.settings["fixed"] or not containers.get("killed"):
        return []
    cutoff = run.clocks.from_controller(time.time()) - RECONCILER_TICK - STOP_TIME
    ended_at = containers["records"]["ended"]
    return [container for container in containers["killed"] if ended_at.get(container, cutoff) < cutoff]


def _strays(run: Run, name: str) -> dict[str, list[str]] | None:
    """Describe the run's containers that Warren created and deleted between two polls, or return None if unsafe.

    They are new on the host and have the run's image, which proves nothing if anyone else may use that image there.
    """
    snapshots = [reply["_containers"] for reply in run.state.watched[name]["samplers"] if "_containers" in reply]
    # The user may have created or deleted a service during the run.
    foreign_images = [*run.state.preflight.get("_foreign_images", ()), *run.state.cleanup.get("_foreign_images", ())]
    images = [image for image in run.settings["images"] if fingerprint(image) not in foreign_images]
    if not (snapshots and images and run.nodes.runtimes[name]["exclusive"]):
        return None
    return {"images": images, "before": snapshots[0]}


def _steady_load(run: Run) -> tuple[float | None, float | None]:
    """Return the Unix times at which the steady load began and ended. Each is None if it is unknown."""
    try:
        return steady_load_start(run), load(CleanupResult, run.state.cleanup.get("measurements", {})).first_delete
    except Damaged:  # the results report that, and the samplers must still be stopped
        return None, None


def steady_load_start(run: Run) -> float | None:
    """Return the Unix time at which the load became steady, or None if it is unknown. A fault ends a steady load."""
    changing_steps = [step for step in run.schedule.steps if phase_of(step).changes_load or "fault" in step]
    if not changing_steps:
        return None
    last_step = changing_steps[-1]
    phase = phase_of(last_step)
    return phase.steady_since(phase.result_of(run.state.records.get(last_step["key"], {}).get("measurements")))
