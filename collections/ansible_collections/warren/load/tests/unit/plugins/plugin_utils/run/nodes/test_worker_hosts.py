# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which workers are started, and what happens if some do not join."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.deploy.joins import Joins
from ansible_collections.warren.load.plugins.plugin_utils.run.collected_measurements import CollectedMeasurements
from ansible_collections.warren.load.plugins.plugin_utils.run.nodes import worker_hosts
from ansible_collections.warren.load.tests.support.panics import CRASH
from ansible_collections.warren.load.tests.support.runs import Tasks

WORKERS = [f"worker-{number}" for number in range(1, 21)]
LABELS = {"role": "worker", "run": "", "manager": "10.0.0.1:8080", "memory_profile_rate": "0", "cpu": "4"}


@pytest.fixture
def tasks(run):
    Joins().take_summary()
    cluster = {
        "worker_hosts": WORKERS,
        "container_hosts": WORKERS,
        "workers_to_spare": 2,
        "hollow_prefix": "wl-hollow-",
        "worker_kind": "real",
        "memory_profile_rate": 0,
        "managers": [{"name": "manager-1", "api_address": "10.0.0.1:8080"}],
    }
    groups = {"all": ["localhost", *WORKERS], "managers": ["manager-1"], "generators": ["localhost"]}
    return Tasks(run("steps: [{phase: create}]", {"cluster": cluster})), groups | {"workers": WORKERS}


def lose(tasks, name, **result):
    tasks("record_missing_worker", inventory_hostname=name, ansible_failed_result={"msg": "No.", **result})


@pytest.mark.parametrize(
    ("ending", "excused"), [({}, False), ({"stack": [], "code": -9}, False), ({"stack": []}, True)]
)
def test_a_worker_that_crashed_cannot_be_spared(tasks, ending, excused):
    tasks, _groups = tasks
    lose(tasks, "worker-1", _crash=CRASH | {"node": "worker-1"} | ending)
    assert bool(tasks("count_workers").get("failed")) != excused


@pytest.mark.parametrize(
    ("labels", "report", "node", "variables", "kept"),
    [
        ({}, {}, {}, {}, True),
        ({"run": "yes"}, {}, {}, {}, False),
        ({"manager": "10.0.0.2:8080"}, {}, {}, {}, False),
        ({"memory_profile_rate": "4096"}, {}, {}, {}, False),
        ({}, {"containerd_running": False}, {}, {}, False),
        ({}, {}, {"status": "down"}, {}, False),
        ({}, {}, {"heartbeat_age": 25.0}, {}, False),
        ({}, {}, {"name": "another"}, {}, False),
        ({}, {}, {}, {"worker_cpu": 8}, False),
    ],
)
def test_only_a_worker_that_a_start_would_not_change_is_left_alone(tasks, labels, report, node, variables, kept):
    tasks, groups = tasks
    process = {"name": "worker-1", "kind": "worker", "labels": LABELS | labels}
    tasks.host.answers["host_info"] = {"host": {}, "processes": [process], "containerd_running": True} | report
    listed = {"name": "worker-1", "status": "ready", "heartbeat_age": 2.0} | node
    tasks.host.answers["cluster_info"] = {"leader": "manager-1", "node_list": [listed]}
    tasks("survey", inventory_hostname="worker-1", **variables)
    tasks("choose_workers")
    assert worker_hosts.to_start(tasks.run(groups=groups)) == WORKERS[kept:]
    tasks("choose_workers")  # as after a fault
    assert worker_hosts.to_start(tasks.run(groups=groups)) == WORKERS


@pytest.mark.parametrize(("heartbeats", "running"), [("full", True), ("changes", False)])
def test_a_hollow_worker_is_recognized_before_the_dialect_is_known(run, heartbeats, running):
    wanted = ["--dialect", "auto", "--heartbeats", "full"]
    cluster = {"worker_kind": "hollow", "_flags": {"hollow": wanted}}
    tasks = Tasks(run("steps: [{phase: create}]", {"cluster": cluster}))
    labels = {"role": "hollow-worker", "run": "", "flags": f"--dialect tasks --heartbeats {heartbeats} --plaintext"}
    current = tasks.run(inventory_hostname="worker-1")
    worker_hosts.note_running_worker(current, {"processes": [{"name": "worker-1", "labels": labels}]})
    assert ("worker-1" in current.state.running_workers) == running


@pytest.mark.parametrize(
    ("result", "variables", "excused"),
    [
        ({"log_tail": []}, {}, False),
        ({}, {"worker_start": {"started": True}}, False),
        ({"unreached": True}, {"worker_start": {}}, True),
        ({}, {}, True),
    ],
)
def test_a_worker_that_does_not_join_on_a_healthy_host_cannot_be_spared(tasks, result, variables, excused):
    tasks, _groups = tasks
    failure = {"msg": "No.", **result}
    tasks("record_missing_worker", inventory_hostname="worker-4", ansible_failed_result=failure, **variables)
    assert tasks("count_workers").get("msg") == (None if excused else "worker-4 did not start. No.")


def test_workers_that_may_be_missing_are_named_and_not_watched(tasks):
    tasks, groups = tasks
    lose(tasks, "worker-3", unreached=True)
    lose(tasks, "worker-12")
    assert not tasks("count_workers").get("failed")
    assert tasks.host.said == [
        "18 of 20 workers ready.",
        "Continuing without worker-3, worker-12, as warren_load_missing_workers allows.",
    ]
    assert set(WORKERS) - set(tasks.run(groups=groups).settings["container_hosts"]) == {"worker-3", "worker-12"}
    lose(tasks, "worker-4")
    assert tasks("count_workers")["msg"].startswith(
        "worker-3, worker-4, worker-12: more workers are missing than the 2"
    )


@pytest.mark.parametrize(("unreached", "failed"), [(True, False), (False, True)])
def test_after_a_fault_only_an_unreachable_host_is_excused(tasks, unreached, failed):
    tasks, _groups = tasks
    tasks.run().state.restores = True
    lose(tasks, "worker-3", unreached=unreached)
    assert bool(tasks("count_workers").get("failed")) == failed


def test_a_failure_of_all_workers_is_not_called_a_missing_worker(tasks):
    tasks, _groups = tasks
    for name in WORKERS:
        lose(tasks, name)
    assert tasks("count_workers")["msg"] == "worker-[1:20] did not start. No."


@pytest.mark.parametrize(
    ("at_end", "unreachable", "lost"),
    [(WORKERS, [], []), (WORKERS[1:], [], WORKERS[:1]), (WORKERS[2:], WORKERS[:2], []), ([], WORKERS[:3], WORKERS)],
)
def test_a_worker_that_warren_loses_fails_the_run_unless_its_host_is_excused(tasks, at_end, unreachable, lost):
    tasks, _groups = tasks
    state = tasks.run().state
    state.plan, state.preflight = {"planned": True}, {"workers_ready": [*WORKERS, "wl-hollow-1"]}
    state.cleanup = {"measurements": {"invariants": {"workers_ready": at_end}}}
    results = [{"failed": True, "unreachable": True, "item": {"host": name, "processes": []}} for name in unreachable]
    state.collected["localhost"] = {"removals": [], "samplers": results, "profilers": []}
    measurements = CollectedMeasurements(tasks.run()).recorded.measure()["measurements"]
    assert measurements["workers"] == {"lost": len(lost), "lost_names": lost}


@pytest.mark.parametrize(("processes", "needed"), [([], True), ([{"name": "worker-1"}], False)])
def test_the_runtime_of_a_worker_that_never_ran_is_stopped(tasks, processes, needed):
    tasks, _groups = tasks
    lose(tasks, "worker-1")
    tasks.run().state.surveyed["worker-1"] = {"processes": processes}
    assert worker_hosts.needs_stop(tasks.run(inventory_hostname="worker-1")) == needed
    assert not worker_hosts.needs_stop(tasks.run(inventory_hostname="worker-2"))


@pytest.mark.parametrize(("archive", "kept"), [(b"this release", ["worker-1"]), (b"next release", [])])
def test_a_hollow_worker_is_restarted_when_the_simulator_has_changed(tasks, monkeypatch, archive, kept):
    tasks, _groups = tasks
    tasks.run().variables.raw("load_cluster")["hollow_hosts"] = ["worker-1"]
    monkeypatch.setattr(worker_hosts.simulator_archive, "build", lambda: b"this release")
    labels = {"manager": "10.0.0.1:8080", "simulator": worker_hosts.simulator_checksum(tasks.run())}
    state = tasks.run().state
    state.running_workers["worker-1"], state.surveyed["worker-1"] = labels, {}
    node = {"name": "worker-1", "status": "ready", "heartbeat_age": 2.0}
    tasks.host.answers["cluster_info"] = {"leader": "manager-1", "node_list": [node]}
    monkeypatch.setattr(worker_hosts.simulator_archive, "build", lambda: archive)
    worker_hosts.choose(tasks.run(), tasks.host)
    assert tasks.run().state.kept_workers == kept
