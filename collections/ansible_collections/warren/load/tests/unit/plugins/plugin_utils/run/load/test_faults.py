# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The timing of faults, on a clock that only sleeping advances."""

from __future__ import annotations

import json
import posixpath

import pytest
from ansible.errors import AnsibleError

from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.plugin_utils.run.load import faults, steps
from ansible_collections.warren.load.tests.support.runs import RUN_ID, Tasks

NODES = ("worker-1", "worker-2", "worker-3")
TURNS = ("choose_fault_target", "inject_fault", "announce_fault", "keep_fault")
UNREACHABLE = {"failed": True, "msg": "worker: the host cannot be reached."}


@pytest.fixture
def inject(run, monkeypatch):
    """Runs the tasks of faults.yml, and returns their Tasks."""

    def start(answers=None, turns=TURNS, **settings):
        tasks = Tasks(
            run(
                "worker-loss",
                workers=4,
                **{f"fault_{name}".removesuffix("_kind"): value for name, value in settings.items()},
            )
        )
        host, armed = tasks.host, []
        monkeypatch.setattr(faults.time, "monotonic", lambda: host.now)

        def arm(given):
            armed.append(
                {**{key: given[key] for key in ("id", "kind", "target", "run_id")}, "began": host.now, "ended": None}
            )
            return {"faults": armed[-1:]}

        host.answers |= {
            "fault_target": lambda given: {
                "targets": [node for node in NODES if node not in given["hit"]],
                "notes": [],
            },
            "fault": arm,
            "fault renewed": {},
            "fault undone": {},
            "fault queried": lambda _given: {"faults": [fault | {"ended": host.now} for fault in armed]},
            **(answers or {}),
        }
        step = tasks.run().schedule.step("faults")
        any(tasks(stage, load_step=step).get("failed") for stage in turns * settings.get("count", 1))
        tasks("finish_faults", load_step=step)
        return tasks

    return start


def times(tasks, state):
    return [time - 1000 for module, given, time in tasks.host.calls if (module, given.get("state")) == ("fault", state)]


def over(tasks):
    return json.loads(tasks.host.written["/work/fault-over"])


def test_each_target_is_chosen_when_its_turn_comes(inject):
    tasks = inject(kind="kill", seconds=30, count=2)
    first, second = tasks.host.called("fault_target")
    assert (first["count"], first["hit"], first["beside"]) == (2, [], "/work")
    assert (second["count"], second["hit"], second.get("beside")) == (1, ["worker-1"], None)
    assert (times(tasks, None), times(tasks, "renewed")) == ([0, 30 - faults.MIN_SETUP_SECONDS], [])
    rows = tasks.run().state.records["faults"]["measurements"]["rows"]
    assert [(row["target"], row["host"], row["own_clock"], bool(row["ended"])) for row in rows] == [
        ("worker-1", "localhost", False, True),
        ("worker-2", "localhost", False, True),
    ]
    assert over(tasks) == {"lost": ["worker-1", "worker-2"], "silent": True}
    assert {"/work/hit-worker-1", "/work/hit-worker-2"} < tasks.host.written.keys()
    assert tasks.run().errors == []


def test_a_fault_is_renewed_until_its_time_is_up(inject):
    tasks = inject(kind="pause", seconds=20)
    assert (times(tasks, "renewed"), times(tasks, "undone")) == ([8, 16], [20])
    assert tasks.host.called("fault", "undone")[0]["run_id"] == RUN_ID
    assert over(tasks) == {"lost": [], "silent": True}


def test_a_refusal_at_a_later_turn_ends_the_step(inject):
    def choose(given):
        return {"failed": True, "msg": "Too few are left."} if given["hit"] else {"targets": NODES, "notes": []}

    tasks = inject({"fault_target": choose}, kind="kill", count=3)
    assert tasks.run().broken == {"faults": "Too few are left."}
    assert over(tasks) == {"lost": ["worker-1"], "silent": True}


@pytest.mark.parametrize("states", [["undone"], ["undone", "queried"]])
def test_the_target_is_recorded_although_its_host_is_lost(inject, states):
    tasks = inject({f"fault {state}": UNREACHABLE for state in states}, kind="kill", count=2)
    assert tasks.run().broken == {"faults": UNREACHABLE["msg"]}
    (row,) = faults.injected_faults(tasks.run())
    assert (row["target"], row["ended"] is None) == ("worker-1", "queried" in states)
    assert over(tasks) == {"lost": ["worker-1"], "silent": True}


def test_a_failed_injection_is_undone_and_nobody_waits_for_its_effects(inject):
    tasks = inject({"fault": UNREACHABLE}, kind="kill")
    assert (faults.injected_faults(tasks.run()), tasks.run().first_error) == ([], UNREACHABLE["msg"])
    assert len(tasks.host.called("fault", "undone")) == 1
    assert list(tasks.host.written) == ["/work/hitting-worker-1", "/work/fault-over"]
    assert over(tasks) == {"lost": [], "silent": False}


def test_a_failed_injection_does_not_hide_a_failed_undo(inject):
    tasks = inject({"fault": UNREACHABLE, "fault undone": {"failed": True, "msg": "Still paused."}}, kind="pause")
    assert tasks.run().first_error == f"{UNREACHABLE['msg']} Still paused."


def test_a_host_that_cannot_be_hit_refuses_the_run(run):
    tasks = Tasks(run("leader-loss"))
    tasks.host.answers["fault queried"] = {"reason": "It needs root."}
    faults.query_targets(tasks.run(), tasks.host)
    assert tasks("prepare")["msg"] == "It needs root."
    tasks("conclude")
    assert {module for module, _given, _time in tasks.host.calls} == {"fault"}


def test_a_fault_that_cannot_be_announced_is_undone_at_once(inject):
    tasks = inject(kind="pause", seconds=20, turns=["choose_fault_target", "inject_fault", "keep_fault"])
    assert (times(tasks, "renewed"), times(tasks, "undone")) == ([], [0])


def test_the_refusal_of_an_earlier_runs_fault_does_not_count(run):
    later = run("worker-loss", workers=4)
    later.state.fault_support["manager-1"] = {"manager-1": {"reason": "No netem."}}
    assert faults.refusals(later) == []


@pytest.mark.parametrize(("kind", "stays"), [("pause", True), ("kill", False)])
def test_nothing_waits_for_a_recovery_from_a_fault_that_stays(inject, kind, stays):
    tasks = inject({f"fault {state}": UNREACHABLE for state in ("undone", "queried")}, kind=kind)
    assert ("/work/fault-stays" in tasks.host.written) == stays
    tasks("start_step", load_step={"key": "audit_writes"})
    assert ("audit_writes" in tasks.run().state.records) != stays


@pytest.mark.parametrize(("phase", "reason"), [("hold", "a fault was not undone"), ("cleanup", None)])
def test_a_fault_that_stays_stops_every_step_but_the_cleanup(tmp_path, phase, reason):
    (tmp_path / "fault-stays").touch()
    with Reporter(tmp_path, phase, 60) as reporter:
        assert reporter.stopped() == reason


@pytest.mark.parametrize(
    ("evidence", "lost"),
    [
        ({"started": True}, []),
        (
            {"started": True, "crash": {"node": "manager-2", "code": 1, "stack": [], "last_lines": [], "known": False}},
            ["manager-2"],
        ),
        ({"started": False}, ["manager-2"]),
    ],
)
def test_a_restarted_manager_is_lost_only_without_a_process(run, evidence, lost):
    tasks = Tasks(
        run("leader-loss", fault="restart", fault_target="follower", fault_seconds=0.1, fixed="manager-restart")
    )
    row = {"id": "restart-manager-2", "kind": "restart", "target": "manager-2", "run_id": RUN_ID}
    row |= {"began": 1.0, "ended": 2.0, "outcome": "undone", "evidence": evidence}
    tasks.host.answers |= {
        "fault_target": {"targets": ["manager-2"], "notes": [], "leader": "manager-1"},
        **{name: {"faults": [row]} for name in ("fault", "fault renewed", "fault undone", "fault queried")},
    }
    for stage in (*TURNS, "finish_faults"):
        tasks(stage, load_step=tasks.run().schedule.step("faults"))
    assert over(tasks) == {"lost": lost, "silent": True}


def test_the_simulator_restarts_no_follower_after_a_leader_change(run):
    tasks = Tasks(run("leader-loss", fault="restart", fault_target="follower", fixed="manager-restart"))
    tasks.host.answers["fault_target"] = {"targets": ["manager-1"], "notes": [], "leader": "manager-2"}
    tasks("choose_fault_target", load_step=tasks.run().schedule.step("faults"))
    assert "only while manager-1 leads" in tasks.run().first_error


def test_a_target_that_is_not_our_own_process_is_not_hit(inject):
    tasks = inject({"fault_target": {"targets": ["stranger"], "notes": []}})
    assert "The fault cannot hit stranger" in tasks.run().broken["faults"]
    assert not tasks.host.called("fault")


@pytest.mark.parametrize(("label", "restores"), [("yes", False), ("", True)])
def test_nodes_are_restored_only_in_a_cluster_that_stays(inject, label, restores):
    tasks = inject(kind="kill")
    hosts = tasks.run().variables.raw("hostvars")
    hosts["manager-1"]["manager_founded"] = {"labels": {"run": label}}
    tasks.run().state.began["faults"] = 0.0
    tasks("decide_on_restore")
    assert tasks.run().state.restores == restores


def steady_faults(*names):
    """Return a scenario with faults of these ids beside a `hold` step."""
    fault = {"phase": "faults", "beside": "hold", "with": {"fault": "pause", "fault_target": "worker"}}
    load = [{"phase": phase} for phase in ("create", "await", "hold")]
    return json.dumps({"steps": [*load, *(fault | {"id": name} for name in names)]})


@pytest.mark.parametrize("fails", [False, True])
def test_a_fault_waits_for_the_previous_one_and_is_skipped_if_that_fails(run, fails):
    tasks = Tasks(run(steady_faults("first", "second"), workers=4))
    first, second = (tasks.run().schedule.step(key) for key in ("first", "second"))
    lanes, unfinished = steps.lanes_of(tasks.run(), tasks.host.sleep), ["first-probe", "first", "first-recovery"]

    def end_next_step(_seconds):
        key = unfinished.pop(0)
        if fails and key == "first":
            tasks.run(inventory_hostname=first["host"]).fail("first", "No route.")
        lanes.signal(f"{key}.ended")

    lanes.signal("hold.begun")
    tasks.host.sleep = end_next_step
    result = tasks("start_step", load_step=second, inventory_hostname=second["host"])
    assert (result, unfinished) == (({}, ["first-recovery"]) if fails else ({"next": "task_file.yml"}, []))


def test_a_fault_ends_although_its_recovery_step_never_made_its_folder(run):
    tasks, folders = Tasks(run(steady_faults("first"), workers=4)), {"/work"}

    def write(path, text):
        if posixpath.dirname(path) not in folders:
            raise AnsibleError("No such file or directory")
        tasks.host.written[path] = text

    tasks.host.append, tasks.host.write = lambda path, _text: folders.add(posixpath.dirname(path)), write
    assert not tasks("finish_faults", load_step=tasks.run().schedule.step("first")).get("failed")
    assert json.loads(tasks.host.written["/work/first-recovery/fault-over"]) == {"lost": [], "silent": False}


@pytest.mark.parametrize("refused", [True, False])
def test_no_node_is_restarted_unless_a_fault_was_injected(inject, refused):
    tasks = inject({"fault_target": {"failed": True, "msg": "Your services."}} if refused else {}, kind="kill")
    tasks.run().state.began["faults"] = 0.0
    tasks("decide_on_restore", load_cluster=tasks.run().settings | {"kept_nodes": ["manager-1"]})
    assert tasks.run().state.restores != refused
