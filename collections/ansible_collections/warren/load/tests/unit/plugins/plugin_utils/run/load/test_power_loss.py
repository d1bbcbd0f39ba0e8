# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs with the fault `power_loss`, through the real stages on a fake host."""

import json
import sys
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.faults.power_loss import NO_CLEAN_COPY, WRITTEN_BACK
from ansible_collections.warren.load.plugins.plugin_utils.plan.scenario_files import ScenarioError
from ansible_collections.warren.load.plugins.plugin_utils.run.load import after_power_cut
from ansible_collections.warren.load.plugins.plugin_utils.run.load.steps import arguments
from ansible_collections.warren.load.plugins.plugin_utils.settings import power_loss, unused
from ansible_collections.warren.load.tests.support.replayed_runs import recorded
from ansible_collections.warren.load.tests.support.runs import RUN_ID, Tasks, make_run

CUT = "{id: cut, phase: faults, with: {fault: power_loss, fault_target: leader}}"
OLD, RECENT, UNANSWERED = "old-service-id", "recent-canary-id", "unanswered-id"
BOTH = f"{OLD} {RECENT}"


@pytest.fixture
def power_run(tmp_path):
    (tmp_path / "warren").write_text("#!/bin/sh\n")

    def build(*steps, facts=None, **settings):
        scenario = f"steps: [{{phase: create}}, {', '.join(steps)}]" if steps else "leader-loss"
        defaults = {"binary": str(tmp_path / "warren")} | ({} if steps else {"fault": "power_loss"})
        return make_run(tmp_path, scenario, facts, **defaults | settings)

    return build


@pytest.fixture
def fit_machine(monkeypatch):
    monkeypatch.setattr(power_loss, "machine_obstacle", lambda: None)


def main_steps(run):
    return [step["key"] for step in run.scenario["steps"] if not step["beside"]]


def test_only_a_run_that_cuts_the_power_has_one_manager_on_a_loop_device(power_run):
    runs = power_run(), power_run(CUT), power_run(fault="kill"), power_run("{phase: await}", fault="power_loss")
    shapes = [(run.settings["_cuts_power"], len(run.settings["managers"]), run.settings["errors"]) for run in runs]
    assert shapes == [(True, 1, []), (True, 1, []), (False, 3, []), (False, 1, [])]


def test_a_final_cut_follows_the_creates(power_run):
    assert main_steps(power_run()) == ["create", "faults", "audit_writes"]
    assert main_steps(power_run(fixed="manager-restart")) == ["create", "audit_writes"]


@pytest.mark.parametrize(
    ("fixed", "steps", "creates_only"),
    [
        ("", [CUT], [True]),
        ("manager-restart", [CUT], [True]),
        ("manager-restart", [CUT, CUT.replace("id: cut", "id: again")], [True, False]),
        ("manager-restart", [CUT.replace("power_loss", "restart"), CUT.replace("id: cut", "id: again")], [False, True]),
    ],
)
def test_deletes_are_held_back_around_the_first_cut(power_run, fixed, steps, creates_only):
    run = power_run(*steps, fixed=fixed)
    probes = [step for step in run.schedule.steps if step["phase"] == "probe"]
    assert [arguments(run, step)["_creates_only"] for step in probes] == creates_only


def test_a_cut_brings_its_write_check(power_run):
    assert main_steps(power_run(CUT)) == ["create", "cut", "audit_writes"]
    restarting = power_run(CUT, "{phase: settle}", fixed="manager-restart")
    assert main_steps(restarting) == ["create", "cut", "audit_writes", "settle"]


@pytest.mark.parametrize(
    "steps",
    [
        [CUT, "{phase: latency}"],
        [CUT, "{id: mine, tasks: mine-tasks.yml}"],
        [CUT, "{phase: latency, beside: cut}"],
        [CUT.replace("id: cut", "repeat: 2")],
        [CUT.replace("leader", "leader, fault_count: 2")],
        ["{phase: latency}", CUT.replace("id: cut", "beside: latency")],
        [CUT.replace("id: cut", "beside: create"), "{phase: await}"],
    ],
)
def test_only_a_manager_that_restarts_allows_later_steps(power_run, steps):
    with pytest.raises(ScenarioError, match=r"line 1: .* make the fault the last step"):
        power_run(*steps).read_scenario()
    assert "audit_writes" in main_steps(power_run(*steps, fixed="manager-restart"))


@pytest.mark.parametrize("target", ["worker", "follower"])
def test_the_target_is_the_only_manager(power_run, target):
    (error,) = power_run(fault_target=target).settings["errors"]
    assert "set warren_load_fault_target to leader" in error


@pytest.mark.usefixtures("fit_machine")
@pytest.mark.parametrize(
    ("settings", "words"),
    [
        ({"binary": ""}, "the simulator stores nothing"),
        ({"sandbox": False}, "needs the sandbox"),
        ({"managers": 3}, "leave out warren_load_managers"),
        ({"keep": True}, "leave out warren_load_keep"),
        ({"facts": {"cluster": {"running": [{"node": "manager-1"}]}}, "wipe": True}, "one is running"),
    ],
)
def test_refusals(power_run, settings, words):
    tasks = Tasks(power_run(fault_anyway=True, **settings))
    assert words in tasks("decide")["msg"]
    assert not tasks.host.calls


@pytest.mark.parametrize(
    ("platform", "root", "need"), [("darwin", True, "Linux"), ("linux", False, "root"), ("linux", True, "loop device")]
)
def test_an_unfit_machine_says_what_it_lacks(monkeypatch, platform, root, need):
    monkeypatch.setattr(sys, "platform", platform)
    monkeypatch.setattr(power_loss.state_folder, "is_root", lambda: root)
    monkeypatch.setenv("PATH", "/nowhere")
    assert need in power_loss.machine_obstacle().need


def test_no_other_run_takes_over_a_manager_on_a_loop_device(power_run):
    tasks = Tasks(power_run(fault="pause", binary=""))
    manager = {"name": "manager-1", "kind": "manager", "labels": {"run": "yes", "loop_disk": "yes"}}
    tasks.host.answers["host_info"] = {"processes": [manager]}
    tasks("survey")
    assert "manager-1 runs with its data on the loop device" in tasks("decide")["msg"]


@pytest.fixture
def cut(power_run, tmp_path):
    """Runs a scenario up to its results. ``live`` and ``survived`` are the contents of the manager's files."""

    def play(live, survived, *scenario, evidence=None, cluster=None, node_dir=None, **settings):
        facts = {"work_dir": str(tmp_path), "ansible_play_hosts_all": ["localhost"], "cluster": cluster or {}}
        tasks = Tasks(power_run(*scenario, facts=facts, **settings))
        resources, run = recorded("resources"), tasks.run()
        run.variables.raw("hostvars")["manager-1"]["manager_founded"] = {"labels": {"run": "yes"}}
        samples = {"rows": resources["managers"], "unavailable": [], "sampler": resources["sampler"][0]}
        tasks.host.answers["sampler stopped"] = samples
        for stage in ("check", "begin", "inspect", "watch", "prepare"):
            assert not tasks(stage, "localhost").get("failed")
        keys = {step["phase"]: step["key"] for step in run.scenario["steps"]}
        disk = (node_dir or Path(run.settings["dir"], "manager-1")) / "disk"
        disk.mkdir(parents=True)
        disk.parent.parent.joinpath(".warren-load").touch()
        (disk / "live").write_text(live)
        (disk / "survived").write_text(survived)
        canary = {"event": "canary", "step": keys["probe"], "kind": "create", "manager": "manager-1", "time": 99.9}
        events = [
            {"event": "created", "service": f"wl-{RUN_ID}-0001", "id": OLD},
            canary | {"name": "recent", "id": RECENT, "outcome": "acknowledged"},
            canary | {"name": "unanswered", "id": UNANSWERED, "outcome": "ambiguous"},
        ]
        lines = (json.dumps({"t": 50.0, "phase": "create", **event}) + "\n" for event in events)
        (tmp_path / "journal.jsonl").write_text("".join(lines))
        row = {"kind": "power_loss", "target": "manager-1", "began": 100.0, "ended": 100.2, "seconds": 0.1}
        row |= {"outcome": "down", "evidence": {"held": 0.1, "started": False, "final": True, **(evidence or {})}}
        run.state.faults.append({"step": keys["faults"], "target": "manager-1", "rows": [row]})
        run.state.records["create"] = {
            "measurements": recorded("create"),
            "rpcs": {"ListServices": {"answered": {"100": 50}}},
        }
        run.state.records[keys["faults"]] = {"measurements": {"rows": [row], "role": "leader"}}
        polls = {"duration": 1.0, "writes": {"outages": [{"start": 100.0, "end": None}], "recovered": False}}
        run.state.records[keys["probe"]] = {"measurements": polls, "_acknowledged_at": [99.9]}
        run.state.records[keys["recovery"]] = {"measurements": {"duration": 1.0, "expected": 150, "running": 0}}
        tasks("start_step", load_step=run.scenario["steps"][-1])
        for stage in ("end_steps", "collect", "conclude"):
            tasks(stage, "localhost")
        assert not tasks.host.called("cleanup") + tasks.host.called("audit_writes")
        return tasks.host.results

    return play


@pytest.mark.parametrize("scenario", [(), (CUT,)])
def test_a_final_cut_owes_the_writes_and_no_recovery_or_delete(cut, scenario):
    results = cut(f"{BOTH} {UNANSWERED}", BOTH, *scenario)
    assert results["judgement"]["green"], results["judgement"]["summary"]
    assert {"lost-writes", "process-stability"} <= {entry["id"] for entry in results["plan"]["owed"]}


@pytest.mark.parametrize(
    ("live", "survived", "miss", "verdict", "lost", "finding"),
    [
        (BOTH, OLD, None, "fail", 1, "writes-unsynced"),
        (BOTH, "", None, "fail", 2, "writes-unsynced"),
        (OLD, "", None, "fail", 2, "writes-unsynced"),
        ("compressed", "compressed", None, "not judged", None, "power-cut-untested"),
        (OLD, OLD, None, "fail", 1, "writes-unwritten"),
        (RECENT, RECENT, None, "fail", 1, "writes-unwritten"),
        (BOTH, BOTH, NO_CLEAN_COPY, "invalid", None, "fault-not-as-planned"),
        (BOTH, BOTH, WRITTEN_BACK, "invalid", None, "fault-not-as-planned"),
        (BOTH, OLD, WRITTEN_BACK, "fail", 1, "writes-unsynced"),
    ],
)
def test_a_loss_fails_and_no_evidence_is_no_pass(cut, live, survived, miss, verdict, lost, finding):
    results = cut(live, survived, evidence={"miss": miss})
    assert (results["judgement"]["verdict"], results["judgement"]["green"]) == (verdict, False)
    assert results["measurements"]["audit_writes"].get("lost") == lost
    assert finding in [row["id"] for row in results["findings"]]


@pytest.mark.parametrize(
    ("journal", "error"), [(None, "Permission denied."), ("damaged\n{}\n", "the run's journal has unreadable records")]
)
def test_writes_that_cannot_be_checked_are_no_pass(cut, tmp_path, monkeypatch, journal, error):
    check_files = after_power_cut.check_files

    def deny(*_arguments):
        raise PermissionError(13, "Permission denied", "disk")

    def disturbed(*arguments):
        if journal:
            (tmp_path / "journal.jsonl").write_text(journal + (tmp_path / "journal.jsonl").read_text())
        else:
            monkeypatch.setattr(after_power_cut.file_check, "check", deny)
        return check_files(*arguments)

    monkeypatch.setattr(after_power_cut, "check_files", disturbed)
    results = cut(BOTH, BOTH)
    assert not results["judgement"]["green"]
    assert any(error in row["error"] for row in results["run"]["phases"])


def test_a_final_cut_has_no_use_for_a_duration(power_run):
    reasons = list(unused.unused_by_fault(power_run().settings))
    assert (["fault_seconds"], "the manager stays down after the power loss.") in reasons


def test_the_files_of_a_manager_on_a_namespace_host_are_checked(cut, power_run, tmp_path):
    network = power_run().settings["_network"] | {"directory": str(tmp_path), "name": "net"}
    node_dir = tmp_path / "net/hosts/manager-1/var/lib/warren-load/host/sandbox/manager-1"
    results = cut(BOTH, OLD, cluster={"sandbox": False, "_network": network}, node_dir=node_dir)
    assert results["measurements"]["audit_writes"]["lost"] == 1
