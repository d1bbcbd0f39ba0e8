# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import os
import time
import typing as t

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.checks import invariants
from ansible_collections.warren.load.plugins.module_utils.generator.phases import create
from ansible_collections.warren.load.plugins.module_utils.generator.phases.faults import recovery
from ansible_collections.warren.load.plugins.module_utils.records.journal import FAULT_OVER, read
from ansible_collections.warren.load.tests.support.journals import service_histories

from ..conftest import RUN_ID

FAST = 1000.0  # so that Warren's 50 s are 50 ms


class Look(t.NamedTuple):
    """``run(story)`` looks; ``over(load, **fault)``: load, or fault, is over; ``hit(name, time)``: somebody is hit."""

    run: t.Any
    over: t.Any
    hit: t.Any

    def __call__(self, *story: t.Any, **options: t.Any) -> t.Any:
        return self.run(*story, **options)


def node(name, status="ready"):
    return message("Node")(id=name, role="worker", status=status)


@pytest.fixture
def look(run_phase, cluster, tmp_path):
    """Two services of two containers on worker-1; then what ``story(look number)`` does, and what was seen."""
    cluster.nodes = [node("worker-1"), node("worker-2")]
    run_phase(create, create.Options(RUN_ID, 2, 2, "registry.k8s.io/pause:3.9"))
    for service in cluster.services.values():
        for _each in range(2):
            cluster.add_container(service, 0.0)

    def look(story=lambda looks: None, **options):
        cluster.on_look = story
        given = {"interval": 0.02, "clock_factor": FAST, **options}
        return run_phase(recovery, recovery.Options(RUN_ID, str(tmp_path), **given))

    def over(load=True, **fault):
        if load:
            (tmp_path / recovery.LOAD_OVER).touch()
        if fault:
            (tmp_path / FAULT_OVER).write_text(json.dumps(fault))

    def hit(name, moment=None):
        mark = tmp_path / f"hit-{name}"
        mark.touch()
        if moment is not None:
            os.utime(mark, (moment, moment))

    return Look(look, over, hit)


def test_nothing_was_lost(look):
    look.hit("manager-1", time.time() - 60)
    look.over(lost=[], silent=True)
    measured = look().measurements
    assert (measured["settled"], measured["why"], measured["running"], measured["expected"]) == (True, "", 4, 4)
    assert (measured["touched"], measured["replaced"], measured["restored_at"], measured["changes"]) == (0, 0, None, [])


def test_a_worker_that_is_killed_and_replaced(look, cluster):
    began = time.time()
    look.hit("worker-1")
    look.over(lost=["worker-1"], silent=True)

    def story(looks):
        if looks == 4:
            cluster.nodes[0].status = "down"
            for container in list(cluster.containers.values()):
                container.desired_state, container.actual_state = "shutdown", "failed"
            for service in cluster.services.values():
                for _each in range(2):
                    cluster.add_container(service, time.time() - began, "pending", "worker-2")
        if looks == 8:
            for container in cluster.containers.values():
                if container.node_id == "worker-2":
                    container.actual_state = "running"

    measured = look(story).measurements
    assert (measured["settled"], measured["running"], measured["records"]) == (True, 4, 8)
    assert (measured["touched"], measured["replaced"], measured["ready_end"]) == (2, 4, 1)
    ((down,),) = ([change for change in measured["changes"] if change["status"] == "down"],)
    assert down["node"] == "worker-1"
    assert began < down["time"]
    assert began < measured["last_replaced"] < measured["restored_at"] <= measured["ended"] + 0.001
    assert measured["states"] == {"shutdown/failed": 4, "running/running": 4}


def test_a_partly_restored_cluster_has_no_restore_time(look, cluster, monkeypatch):
    monkeypatch.setattr(recovery, "STALL_TIMEOUT", 0.0)
    look.hit("worker-1", time.time() - 60)
    look.over(lost=["worker-1"], silent=False)
    cluster.nodes[0].status = "down"
    restored_service = cluster.services[min(cluster.services)]
    for _each in range(2):
        cluster.add_container(restored_service, 0.0, "running", "worker-2")
    measured = look().measurements
    assert (measured["touched"], measured["running"], measured["expected"]) == (2, 2, 4)
    assert measured["settled"] is False
    assert measured["restored_at"] is None


def test_a_worker_that_comes_back(look, cluster):
    """Warren removes the records that it had, and gives it others: neither hides what its silence cost."""
    look.hit("worker-1", time.time() - 0.01)
    seen = {}

    def story(looks):
        if looks == 4:
            cluster.nodes[0].status = "down"
            for service in cluster.services.values():
                for _each in range(2):
                    cluster.add_container(service, 0.0, "running", "worker-2")
        if looks == 8:
            seen["restored"] = time.time()
            cluster.nodes[0].status = "ready"
            lost = [container for container in cluster.containers.values() if container.node_id == "worker-1"]
            for container in lost:
                del cluster.containers[container.id]
        if looks == 20:
            for container in cluster.containers.values():
                if container.service_id == min(cluster.services):
                    container.node_id = "worker-1"
            look.over(lost=[], silent=True)

    measured = look(story).measurements
    assert (measured["settled"], measured["running"], measured["records"], measured["ready_end"]) == (True, 4, 4, 2)
    assert (measured["touched"], measured["replaced"]) == (2, 4)
    assert measured["restored_at"] <= seen["restored"]
    assert [change["status"] for change in measured["changes"]] == ["down", "ready"]


def test_records_that_say_running_on_a_worker_that_is_gone_do_not_count(look, cluster):
    look.hit("worker-1", time.time() - 60)
    look.over(lost=["worker-1"], silent=True)

    def story(looks):
        if looks == 5:  # nobody replaced them, but a worker that was never ill runs them
            for container in cluster.containers.values():
                container.node_id = "worker-2"

    assert look(story).measurements["looks"] >= 5


def test_workers_that_never_come_back_end_it(look, cluster):
    look.hit("manager-1")

    def story(looks):
        if looks == 3:
            for worker in cluster.nodes:
                worker.status = "down"
            for container in cluster.containers.values():
                container.desired_state, container.actual_state = "shutdown", "failed"
            look.over(lost=["manager-1"], silent=True)

    ran = look(story)
    measured = ran.measurements
    assert (measured["settled"], measured["why"]) == (False, "no worker is ready, and none came back")
    assert (measured["running"], measured["ready_most"], measured["ready_end"], measured["replaced"]) == (0, 2, 0, 0)
    assert len(measured["changes"]) == 2
    assert ran.reporter.ended_early is None  # that is a result, and no failure of the phase


def test_it_waits_for_load_and_fault(look):
    def story(looks):
        if looks == 5:
            look.over()
        if looks == 10:
            look.over(lost=[], silent=False)

    assert look(story).measurements["looks"] >= 10


@pytest.mark.parametrize("ahead", [-60.0, 0.0, 60.0])
def test_not_before_a_loss_can_be_known(look, ahead):
    """30 s without a heartbeat, and a look every 10: until then all seems well. Whatever the target's clock says."""
    began = time.time()
    look.hit("manager-1", began)
    look.over(lost=[], began=began + ahead, silent=True)
    measured = look(clock_factor=100.0).measurements
    assert measured["settled"] is True
    assert began + 0.5 <= measured["ended"] < began + 5


def test_not_before_the_loss_of_the_last_one_can_be_known(look):
    began = time.time()
    look.hit("worker-1", began - 60)
    look.hit("worker-2", began)
    look.over(lost=[], silent=True)
    assert look(clock_factor=100.0).measurements["ended"] >= began + 0.5


def test_a_fault_whose_begin_was_not_told_counts_from_when_it_was_over(look):
    began = time.time()
    look.over(lost=[], silent=True)
    assert look(clock_factor=100.0).measurements["ended"] >= began + 0.5


@pytest.mark.parametrize("ahead", [-60.0, 0.0, 60.0])
def test_what_is_placed_on_who_is_gone(look, cluster, ahead):
    """Whatever the clock of the leader says, and for each from when it was hit itself."""

    def story(looks):
        service = next(iter(cluster.services.values()))
        if looks == 2:
            look.hit("worker-1")
        elif looks == 4:
            cluster.add_container(service, ahead, "pending", "worker-1")  # gone
            cluster.add_container(service, ahead, "pending", "worker-2")  # not yet
        elif looks == 6:
            look.hit("worker-2")
            look.over(lost=["worker-1", "worker-2"], silent=True)
        elif looks == 8:
            for worker in cluster.nodes:
                worker.status = "down"

    measured = look(story).measurements
    assert (measured["placed_on_lost"], measured["replaced"]) == (1, 2)


@pytest.mark.parametrize("ahead", [-60.0, 60.0])
def test_what_came_last_is_the_replacement_whatever_its_leaders_clock(look, cluster, ahead):
    began = time.time()
    look.over(lost=[], silent=False)
    added = []

    def story(looks):
        if looks == 4:
            for container in list(cluster.containers.values()):
                container.desired_state, container.actual_state = "shutdown", "failed"
            for service in cluster.services.values():
                for _each in range(2):
                    cluster.add_container(service, ahead, "running", "worker-2")
            added.append(time.time())

    cluster.nodes[0].status = "down"
    measured = look(story).measurements
    assert measured["replaced"] == 4
    assert began < added[0] <= measured["last_replaced"]


def test_wrong_use():
    with pytest.raises(ValueError, match="run_id"):
        recovery.Options("x", "/tmp")
    with pytest.raises(ValueError, match="clock_factor"):
        recovery.Options(RUN_ID, "/tmp", clock_factor=0)


def test_containers_go_into_the_journal_of_the_run(look, tmp_path):
    look.over(lost=[])
    look()
    rows = service_histories(read(tmp_path / "journal.jsonl"))
    assert [(row["replicas"], len(row["ids"]), row["running"][0][1]) for row in rows] == [(2, 2, 2)] * 2


def beating(cluster, *nodes):
    for worker in cluster.nodes:
        if worker.id in nodes:
            worker.last_heartbeat.GetCurrentTime()


@pytest.mark.parametrize("lost", [["worker-1"], []], ids=["killed", "stranded by the loss of the leader"])
def test_a_warren_that_marks_workers_down_later_is_waited_for(look, cluster, monkeypatch, lost):
    monkeypatch.setattr(recovery, "STALL_TIMEOUT", 0.0)
    monkeypatch.setattr(recovery, "DETECTION_TIMEOUT", 60 * FAST)
    beating(cluster, "worker-1", "worker-2")
    look.hit("worker-1" if lost else "manager-1", time.time() + 0.2)
    look.over(lost=lost, silent=True)
    start = time.monotonic()

    def story(_looks):
        beating(cluster, "worker-2")
        if time.monotonic() - start > 0.6:
            cluster.nodes[0].status = "down"

    measured = look(story).measurements
    assert [(change["node"], change["status"]) for change in measured["changes"]] == [("worker-1", "down")]
    assert (measured["settled"], measured["running"]) == (False, 0)


def test_workers_that_send_heartbeats_are_not_waited_for(look, cluster, monkeypatch):
    monkeypatch.setattr(recovery, "DETECTION_TIMEOUT", 60 * FAST)
    look.hit("manager-1")
    look.over(lost=[], silent=True)
    assert look(lambda _looks: beating(cluster, "worker-1", "worker-2")).measurements["settled"]


@pytest.mark.parametrize("status", ["ready", "down"])
@pytest.mark.parametrize(("target", "changed"), [("manager-1", 1), ("worker-2", 1), ("worker-1", 0)])
def test_a_fault_excuses_only_the_containers_on_its_own_worker(look, cluster, tmp_path, status, target, changed):
    look.hit(target)

    def story(looks):
        if looks == 2:
            cluster.nodes[0].status = status
        if looks == 4:
            cluster.nodes[0].status = "ready"
            next(iter(cluster.containers.values())).desired_state = "shutdown"
            cluster.add_container(next(iter(cluster.services.values())))
            look.over(lost=[], silent=False)

    assert look(story).measurements["bystanders"] == changed
    assert invariants.check(read(tmp_path / "journal.jsonl"), {}, time.time())["containers_changed"] == changed


def test_a_worker_is_back_when_its_longest_silence_ends(look, cluster, monkeypatch):
    monkeypatch.setattr(recovery, "RETURN_TIMEOUT", 60 * FAST)
    look.hit("manager-1")
    resumed = []

    def story(looks):
        if looks == 8:
            look.over(lost=[], silent=True)
        if looks == 20:
            resumed.append(time.time())
        beating(cluster, "worker-1", *(["worker-2"] if looks < 4 or resumed else []))

    measured = look(story).measurements
    assert measured["settled"]
    assert resumed[0] <= measured["back"]["worker-2"] <= measured["ended"]


def test_a_steady_load_needs_no_create_step_to_end(look, cluster, tmp_path):
    look.hit("worker-2")
    look.over(load=False, lost=[], silent=False)
    assert look(steady=True).measurements["expected"] == 4
    assert {"watching", "recovered"} <= {path.name for path in tmp_path.iterdir()}


def test_records_that_an_earlier_fault_left_are_not_replacements(look, cluster):
    for service in cluster.services.values():
        cluster.add_container(service, 0.0).desired_state = "shutdown"
    look.hit("worker-2")
    look.over(load=False, lost=[], silent=False)
    measured = look(steady=True).measurements
    assert (measured["records"], measured["replaced"], measured["bystanders"]) == (6, 0, 0)


def test_extra_containers_that_ran_before_the_fault_are_not_replacements(look, cluster):
    for service in cluster.services.values():
        cluster.add_container(service, 0.0)

    def story(looks):
        if looks == 4:
            look.hit("manager-1", time.time())
            look.over(lost=[], silent=False)

    measured = look(story).measurements
    assert (measured["records"], measured["replaced"], measured["last_replaced"]) == (6, 0, None)


@pytest.mark.parametrize(
    ("beats", "expected"),
    [([100, 160, 165], 5.0), ([100, 105, 165], 5.0), ([100, 160], 0.0), ([100, 140, 180], 40.0)],
    ids=["outage first", "outage last", "only the outage", "slow heartbeats"],
)
def test_an_outage_is_not_reported_as_the_heartbeat_interval(look, cluster, beats, expected):
    pending = list(beats)

    def story(_looks):
        if pending:
            cluster.nodes[0].last_heartbeat.seconds = pending.pop(0)
        elif not over:
            over.append(look.over(lost=[]))

    over = []
    assert look(story).measurements["heartbeat"] == expected
