# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name the nodes that go down in a run, and find the hosts that were lost.

A host is lost if its sampler was started, and if neither Ansible nor Warren reaches it when the samples are collected.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from ....module_utils.api.timers import HEARTBEAT
from ....module_utils.judge import blame
from ....module_utils.judge.blame import Fact
from ....module_utils.records.host_report import memory_for_containers
from ....module_utils.records.measurements.services import AwaitResult
from ....module_utils.records.sampling import FootprintResult, HostReply
from ....module_utils.records.shapes import load
from ....module_utils.text.host_trouble import TEMPORARY_FOLDER_ADVICE, by_reason
from ...display.host_names import folded
from ...measure.bed_failures import LostHost
from ..run import Run
from ..stage_host import StageHost
from ..state import Result
from . import faults

SILENT_HEARTBEATS = 3
EXHAUSTED = 0.9  # of the memory that was free at the start
# ssh has connected, and got no greeting. Behind a jump host the peer is UNKNOWN, and may as well be gone.
_STALLED = re.compile(r"timed out during banner exchange Connection to (?!UNKNOWN)")


def announce(run: Run, host: StageHost, step_id: str, status: Result) -> None:
    """Print the workers that a step's ``status`` lists as down, once each. They must have been ready at the start."""
    if not (down := set(status.get("down") or ()).difference(run.state.nodes_down)):
        return
    run.state.nodes_down = [*run.state.nodes_down, *down]
    if names := [name for name in run.state.preflight.get("workers_ready", ()) if name in down]:
        host.say(f"{step_id:<10} Warren lists {folded(names)} as down")


def find(run: Run, host: StageHost) -> None:
    """Record the lost hosts that are the test bed's fault. ``host`` is the generator."""
    suspects = [suspect for suspect in _unreachable(run) if blame.is_of_test_bed(blame.INCIDENT, _facts(run, suspect))]
    lost = _silent(run, host, suspects)
    if len(lost) < len(suspects):  # a host that has only just gone has not missed its heartbeats yet
        host.sleep(_silence(run))
        lost = _silent(run, host, suspects)
    run.state.lost_hosts = lost


def _unreachable(run: Run) -> Iterator[LostHost]:
    """Yield the hosts with nodes whose samples could not be collected, because Ansible could not log in."""
    results = {name: result for name, host in run.state.collected.items() for result in host["samplers"]}
    for trouble in by_reason((name, result) for name, result in results.items() if result.get("failed")):
        if not trouble.unreachable or trouble.cause == TEMPORARY_FOLDER_ADVICE:
            continue
        for name in trouble.hosts:
            processes = load(HostReply, results[name]).item.processes
            managers = [process.name for process in processes if process.kind == "manager"]
            nodes = {name, *(process.name for process in processes)}
            nodes.update(node for node, place in run.nodes.hosts.items() if place == name)
            nodes.update(_hollow_workers(run, name))
            workers = [node for node in run.state.preflight.get("workers_ready", ()) if node in nodes]
            if managers or workers:
                yield LostHost(name=name, cause=trouble.cause, managers=managers, workers=workers)


def _hollow_workers(run: Run, host: str) -> list[str]:
    fleet, prefix = run.settings["fleets"].get(host), run.settings["hollow_prefix"]
    return [f"{prefix}{fleet['first'] + index}" for index in range(fleet["count"])] if fleet else []


def _facts(run: Run, suspect: LostHost) -> Fact:
    targets = {fault["target"] for fault in faults.injected_faults(run)}
    real_workers = set(suspect["workers"]).difference(_hollow_workers(run, suspect["name"]))
    return blame.holding(
        {
            Fact.FAULT_TARGET: targets.intersection([*suspect["managers"], *suspect["workers"]]),
            Fact.EXHAUSTED: _was_exhausted(run, suspect["name"], real_workers),
            Fact.STALLED: _STALLED.search(suspect["cause"]),
            Fact.RUNS_WARREN: suspect["managers"] or real_workers,
        }
    )


def _was_exhausted(run: Run, host: str, real_workers: set[str]) -> bool:
    """Return whether Warren and its containers filled the host's memory.

    The samples are gone with the host, so this rests on what the steps reported: placements and footprints.
    """
    facts, container_mb = run.state.inspected.get(host, {}).get("host"), run.settings["container_memory"]
    free_mb = memory_for_containers(facts) if facts else None
    used_mb = []
    for step in run.schedule.steps:
        measured = run.state.records.get(step["key"], {}).get("measurements") or {}
        if step["phase"] == "await":
            placement = load(AwaitResult, measured).placement
            used_mb.append(container_mb * sum(placement.get(node, 0) for node in real_workers))
        elif step["phase"] == "footprint":
            replies = (reply for reply in load(FootprintResult, measured).hosts if reply.item.host == host)
            rows = [row for reply in replies for row in reply.rows if row.kind != "other"]
            used_mb.append(sum((row.private or 0) / 2**20 + container_mb * (row.containers or 0) for row in rows))
    return free_mb is not None and max(used_mb, default=0) > EXHAUSTED * free_mb


def _silence(run: Run) -> float:
    return SILENT_HEARTBEATS * HEARTBEAT / min(1.0, run.settings["clock_factor"])


def _silent(run: Run, host: StageHost, suspects: list[LostHost]) -> list[LostHost]:
    """Return the hosts on which no manager answers, and from which no worker sends heartbeats."""
    if not suspects:
        return []
    cluster = host.call("cluster_info", run.settings["connection"])
    if cluster.get("failed"):
        return [] if cluster.get("unreached") else suspects
    silent_managers = {manager["name"] for manager in cluster["managers"] if not manager["reachable"]}
    live_nodes = {
        node["name"]
        for node in cluster["node_list"]
        if node["status"] == "ready" and (node["heartbeat_age"] or 0) < _silence(run)
    }
    return [
        suspect
        for suspect in suspects
        if silent_managers.issuperset(suspect["managers"]) and live_nodes.isdisjoint(suspect["workers"])
    ]
