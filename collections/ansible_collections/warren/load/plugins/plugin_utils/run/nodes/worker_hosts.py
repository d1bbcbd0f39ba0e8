# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which worker hosts need a start, and whether enough of them have joined."""

from __future__ import annotations

import re
import zlib
from collections.abc import Mapping
from pathlib import Path

from ....module_utils.api.timers import HEARTBEAT
from ....module_utils.records.host_report import HostReport
from ....module_utils.text.units import pluralize
from ...deploy import simulator_archive
from ...deploy.joins import Joins
from ...display.host_names import folded
from ...paths import COLLECTION
from ...settings.model import MonitoredProcess
from ..load import watch
from ..run import Run
from ..stage_host import StageError, StageHost
from ..state import MissingWorker
from . import container_trial, node_starts

REGISTRY = "registry of the image archive"
REGISTRY_PROGRAM = f"{COLLECTION}/roles/containerd/files/image_registry.py"
MAX_HEARTBEAT_AGE = 3 * HEARTBEAT
_REGISTERED_STARTS = ("worker_start", "hollow_workers_host_start")


def archive_stamp(run: Run) -> str:
    """Return a text that changes with the image archive and its registry, or "" if there is no archive."""
    archive = Path(run.settings["image_archive"])
    return f"{archive.stat().st_size}-{archive.stat().st_mtime_ns}-{_registry_checksum()}" if archive.is_file() else ""


def _registry_checksum() -> str:
    return f"{zlib.crc32(Path(REGISTRY_PROGRAM).read_bytes()):08x}"


def simulator_checksum(_run: Run) -> str:
    return f"{zlib.crc32(simulator_archive.build()):08x}"


def registry(run: Run) -> list[MonitoredProcess]:
    """Return the registry that this host needs, for module host_info."""
    if run.settings["worker_kind"] != "real" or not run.settings["image_archive"]:
        return []
    return [_registry_process(run)]


def _registry_process(run: Run) -> MonitoredProcess:
    return MonitoredProcess(
        name=REGISTRY, kind="other", pid_file=f"{run.settings['worker_dir']}/containerd/registry.json"
    )


def find_registry(run: Run, host: StageHost) -> None:
    """For a rolling update on a cluster that this run does not start, record whether this host runs our registry."""
    if run.settings["ours"] or run.host not in run.settings["worker_hosts"]:
        return
    if any(step["phase"] == "rolling_update" for step in run.scenario["steps"]):
        rows = watch.host_info(run, host, [_registry_process(run)]).get("processes", ())
        if any(process.get("labels", {}).get("archive", "").endswith(f"-{_registry_checksum()}") for process in rows):
            run.state.registries[run.host] = True


def note_running_worker(run: Run, report: HostReport) -> None:
    """Record this host's worker if a start would change nothing on the host. ``report`` is from module host_info."""
    labels = {process["name"]: process.get("labels", {}) for process in report.get("processes", ())}
    worker_labels = next(
        (candidate for candidate in labels.values() if candidate.get("role") in ("worker", "hollow-worker")), {}
    )
    settings = run.settings
    if settings["worker_kind"] == "real":
        limits = {name: run.variables.get(f"worker_{name}") for name in ("cpu", "memory")}
        wanted_labels = {name: value for name, value in limits.items() if value is not None}
        if worker_labels.get("role") == "worker" and not _has_labels(worker_labels, wanted_labels):
            run.state.resized_workers[run.host] = True  # so its start would restart it
        wanted_labels |= {"role": "worker", "memory_profile_rate": settings["memory_profile_rate"]}
        fits = report.get("containerd_running") and (
            not registry(run) or labels.get(REGISTRY, {}).get("archive") == archive_stamp(run)
        )
    else:
        wanted_labels = {"role": "hollow-worker"}
        wanted_flags = " ".join(settings["_flags"]["hollow"])
        fits = _comparable_flags(str(worker_labels.get("flags"))) == _comparable_flags(wanted_flags)
    # A worker that a killed run left behind is started, so that this run takes it over and stops it.
    if fits and _has_labels(worker_labels, wanted_labels | {"run": ""}):
        run.state.running_workers[run.host] = worker_labels


def _comparable_flags(flags: str) -> str:
    """Return a hollow worker's flags without the protocol, which is detected later and proven by its heartbeats."""
    return re.sub(r"--dialect \S+| --plaintext", "", flags)


def _has_labels(labels: Mapping[str, object], wanted_labels: Mapping[str, object]) -> bool:
    return all(str(labels.get(name)) == str(value) for name, value in wanted_labels.items())


def choose(run: Run, host: StageHost) -> None:
    """Record the running workers that send their heartbeats to the leader. Nothing is done on their hosts."""
    state, settings = run.state, run.settings
    running = dict(state.running_workers)
    state.running_workers.clear()  # a later start cannot rely on this survey
    state.kept_workers = []
    if not state.restores:
        state.missing_workers.clear()
    if not running or state.replaces or not run.has_libraries:
        return
    cluster = host.call("cluster_info", settings["connection"])
    leader_address = next(
        (manager["api_address"] for manager in settings["managers"] if manager["name"] == cluster.get("leader")), ""
    )
    checksum = simulator_checksum(run) if settings["hollow_hosts"] else None
    ready = (node for node in cluster.get("node_list", ()) if node["status"] == "ready")
    live_nodes = {node["name"] for node in ready if (node["heartbeat_age"] or 0) < MAX_HEARTBEAT_AGE}
    state.kept_workers = [
        name
        for name, labels in running.items()
        if name in live_nodes
        and labels.get("manager") == leader_address
        and labels.get("simulator") in (None, checksum)
    ]
    for name in state.kept_workers:
        state.inspected[name] = state.surveyed[name]


def to_start(run: Run) -> list[str]:
    """Return the hosts whose worker must be started."""
    left_alone = {*run.state.kept_workers, *run.state.missing_workers}
    return [name for name in run.variables.group("workers") if name not in left_alone]


def record_missing(run: Run, host: StageHost) -> None:
    """Record the failure that a rescue section caught while this host's worker was started."""
    result = run.variables.get("ansible_failed_result") or {}
    run.state.missing_workers[run.host] = MissingWorker(
        reason=str(result.get("msg") or "another worker failed"),
        unreachable=bool(result.get("unreached")),
        installed="log_tail" in result or any(name in run.variables for name in _REGISTERED_STARTS),
        after_fault=run.state.restores,
    )
    container_trial.record_failed_start(run, run.state.missing_workers[run.host]["reason"])
    node_starts.record_failure(run, host)


def needs_stop(run: Run) -> bool:
    """Return whether this host has no worker, but perhaps the containerd and the registry that were started for one."""
    missing = run.state.missing_workers.get(run.host)
    earlier_processes = run.state.surveyed.get(run.host, {}).get("processes")
    return bool(missing and not (missing["unreachable"] or missing["after_fault"] or earlier_processes))


def count(run: Run, host: StageHost) -> None:
    """Print how many workers are ready. Raises StageError if the cluster cannot do without the others."""
    missing, limit = dict(run.state.missing_workers), run.settings["workers_to_spare"]
    total = len(run.settings["worker_hosts"])
    join_summary = Joins().take_summary()
    unexcused = [
        name
        for name, worker in missing.items()
        if name in run.state.start_crashes
        or (not worker["unreachable"] and (worker["installed"] or worker["after_fault"]))
    ]
    logs = "" if run.variables.get("bring_up_run") else _logs_note(run, missing)  # a red run's results have them
    if unexcused or len(missing) == total > 0:
        names = unexcused or list(missing)
        raise StageError(f"{folded(names)} did not start. {missing[names[0]]['reason']}{logs}")
    if len(missing) > limit:
        raise StageError(
            f"{folded(missing)}: more workers are missing than the {limit} that warren_load_missing_workers allows: "
            f"repair them or raise it.{logs}"
        )
    if join_summary or missing:
        host.say(f"{total - len(missing)} of {pluralize(total, 'worker')} ready. {join_summary}".strip())
    if missing:
        host.say(
            f"Continuing without {folded(missing)}, as warren_load_missing_workers allows.{_logs_note(run, missing)}"
        )


def _logs_note(run: Run, missing: Mapping[str, MissingWorker]) -> str:
    """Return where the fetched logs of the missing workers are, as text to append to a message, or ""."""
    folder = Path(run.settings["controller_dir"], "logs")
    fetched = [
        name for name, worker in missing.items() if not worker["unreachable"] and (folder / f"{name}.tar.gz").exists()
    ]
    return f" Logs: {folder / f'{fetched[0]}.tar.gz' if len(fetched) == 1 else folder}" if fetched else ""
