# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What ab.yml, repeat.yml and qualify.yml refuse, plan, start and publish."""

from __future__ import annotations

import fcntl
import os
import sys
import threading
from pathlib import Path
from unittest.mock import Mock
from xml.etree import ElementTree

import pytest

from ansible_collections.warren.load.plugins.action import _series
from ansible_collections.warren.load.plugins.plugin_utils.deploy import wheels
from ansible_collections.warren.load.plugins.plugin_utils.qualify import machine_needs
from ansible_collections.warren.load.plugins.plugin_utils.run import cluster_lookup
from ansible_collections.warren.load.plugins.plugin_utils.series import method, supervisor
from ansible_collections.warren.load.plugins.plugin_utils.series.record import Series
from ansible_collections.warren.load.plugins.plugin_utils.settings import public_variables
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster import sandbox_network
from ansible_collections.warren.load.tests.support import stored_runs
from ansible_collections.warren.load.tests.support.playbook_processes import inherited_by, with_real_hostvars
from ansible_collections.warren.load.tests.support.scorecards import Stored

from .conftest import make_action

ARGUMENTS = {"qualify": {"part": "load"}, "ab": {"base_binary": "simulator", "new_binary": "simulator"}, "repeat": {}}
INTERRUPTED = {"interrupted": True}


class Playbook:
    """Runs the action on a sandbox, and interrupts it at its first load test or round."""

    def __init__(self, folder):
        self.folder, self.typed, self.said, self.jobs = folder, {}, [], []
        self.cleanup_code, self.settings, self.answers = 0, {}, {"_run_lock": {}}
        self.obstacles = [method.SideBySideObstacle("this machine has one core", "use a larger one")]

    def run(self, kind, *, check=False, resume="", **arguments):
        settings = {"sandbox": True, "state_dir": f"{self.folder}/state", "results_dir": f"{self.folder}/results"}
        settings |= self.settings | {"resume": resume}
        host = {f"warren_load_{name}": value for name, value in settings.items()}
        host["ansible_connection"] = "local"
        groups = {"all": ["localhost", "manager-1"], "generators": ["localhost"], "managers": ["manager-1"]}
        variables = host | {"groups": groups, "hostvars": dict.fromkeys(groups["all"], host), "load_series": kind}
        variables |= {"ansible_playbook_python": sys.executable, "ansible_inventory_sources": ["inventory"]}
        variables = with_real_hostvars(variables)
        action = make_action(_series, {"kind": kind, **ARGUMENTS[kind], **arguments}, check=check, variables=variables)
        action._task.tags = []
        action._task.get_play().get_vars.return_value = {}
        cluster_lookup._settled_cache.clear()
        try:
            return action.run(task_vars=variables)
        except KeyboardInterrupt:
            return INTERRUPTED

    def call(self, _variables, module, _arguments, **_options):
        return self.answers[module]

    def start(self, key, job, *_unused):
        self.key = key
        self.jobs.append(job)

    def wait(self, _on_output):
        if self.jobs[-1]["playbook"] != supervisor.CLEANUP:
            raise KeyboardInterrupt
        return self.key, self.cleanup_code


@pytest.fixture
def playbook(tmp_path, monkeypatch):
    playbook = Playbook(tmp_path)
    monkeypatch.setattr(_series.command_line, "typed_names", lambda: set(playbook.typed))
    for module in (cluster_lookup, public_variables):
        monkeypatch.setattr(module, "load_extra_vars", lambda _loader: playbook.typed)
    monkeypatch.setattr(machine_needs, "of_outage", lambda: None)
    monkeypatch.setattr(_series.ActionModule, "_call", playbook.call)
    monkeypatch.setattr(_series.RoundHost, "obstacles", lambda _self: playbook.obstacles)
    monkeypatch.setattr(_series.SideBySide, "run", Mock(side_effect=KeyboardInterrupt))
    monkeypatch.setattr(_series.SeriesDisplay, "say", playbook.said.append)
    monkeypatch.setattr(_series.Supervisors, "start", playbook.start)
    monkeypatch.setattr(_series.Supervisors, "poll", playbook.wait)
    return playbook


@pytest.mark.parametrize(
    ("setting", "instead"),
    [
        ("warren_load_binary", "base_binary and new_binary"),
        ("warren_load_binary_sha256", "base_binary_sha256 and new_binary_sha256"),
    ],
)
def test_ab_refuses_a_single_binary_and_names_its_own_options(playbook, setting, instead):
    playbook.typed[setting] = "anything"
    assert playbook.run("ab") == {"failed": True, "msg": f"{setting} has no effect here: only {instead} count."}


@pytest.mark.parametrize("kind", list(ARGUMENTS))
def test_a_series_is_refused_once_if_the_engines_libraries_cannot_be_had(playbook, monkeypatch, tmp_path, kind):
    monkeypatch.setattr(wheels, "_installed_version", lambda _name: "")
    refusal = {"failed": True, "msg": "There is no package index."}
    playbook.answers["_python_libraries"] = refusal
    assert playbook.run(kind) == refusal
    assert (playbook.jobs, list(tmp_path.iterdir())) == ([], [])


@pytest.mark.parametrize("resumes", [False, True])
@pytest.mark.parametrize("kind", list(ARGUMENTS))
def test_the_nodes_of_a_live_run_are_not_taken_for_those_of_a_killed_one(playbook, kind, resumes):
    if resumes:
        assert playbook.run(kind) == INTERRUPTED
        playbook.jobs.clear()
    nodes = [{"node": "manager-1", "name": "manager-1", "pid": 1, "labels": {"run": "yes"}}]
    playbook.answers["_run_lock"] = {"failed": True, "msg": "Cluster sandbox is in use."}
    assert playbook.run(kind, running=nodes, resume="latest" * resumes) == playbook.answers["_run_lock"]
    assert (playbook.jobs, [line for line in playbook.said if "killed" in line]) == ([], [])


@pytest.mark.parametrize("kind", ["ab", "qualify"])
def test_a_sandbox_that_is_up_in_namespaces_is_refused(playbook, monkeypatch, kind):
    network = {"range": "10.99.0.0/24", "workers": 2, "labels": {"role": "manager"}}
    monkeypatch.setattr(sandbox_network, "read", lambda *_arguments: network)
    assert playbook.run(kind)["msg"].startswith(f"Cluster sandbox is up, and {kind}.yml needs a new one for each run.")


@pytest.mark.parametrize(
    ("kind", "heading"), [("repeat", "quick: "), ("ab", "quick: as many runs as fit"), ("qualify", "1 part")]
)
def test_check_mode_shows_the_plan_and_starts_nothing(playbook, tmp_path, kind, heading):
    assert playbook.run(kind, check=True) == {"changed": False, "green": True}
    assert playbook.said[0].startswith(heading)
    assert (playbook.jobs, list(tmp_path.iterdir())) == ([], [])


@pytest.mark.parametrize(("arguments", "has_large_rounds"), [({}, True), ({"runs": 3}, False)])
def test_large_rounds_are_planned_unless_the_number_of_runs_is_given(playbook, tmp_path, arguments, has_large_rounds):
    playbook.obstacles = []
    assert playbook.run("ab", **arguments) == INTERRUPTED
    series = Series.find(tmp_path / "results", "ab", "latest")
    assert (series.sizes, series.sized_by) == ((list(_series.SIZES), []) if has_large_rounds else ([], ["runs"]))
    assert any(line.startswith("then 3 rounds each") for line in playbook.said) == has_large_rounds


@pytest.mark.parametrize("side_by_side", [True, False])
def test_a_misspelt_measurement_is_refused_before_any_run(playbook, tmp_path, side_by_side):
    playbook.obstacles = [] if side_by_side else playbook.obstacles
    assert playbook.run("ab", threshold="5,delet-p50:20")["msg"].endswith("did you mean delete-p50?")
    assert (playbook.jobs, list(tmp_path.iterdir())) == ([], [])


@pytest.mark.parametrize("setting", ["objectives_file", "scenario_file"])
def test_the_threshold_may_name_the_users_own_objectives(playbook, tmp_path, setting):
    rows = "[{id: my-calls, label: Mine, path: latency.calls, unit: '1', limits: {target: 5}}]"
    (path := tmp_path / "mine.yml").write_text(
        rows if setting == "objectives_file" else f"steps: [{{phase: latency}}]\nobjectives: {rows}"
    )
    playbook.settings[setting] = str(path)
    assert playbook.run("ab", check=True, threshold="my-calls:20,api-latency-p50-before:9")["green"]
    assert playbook.run("ab", check=True, threshold="my-cals:20")["msg"].endswith("did you mean my-calls?")


def test_programs_of_different_dialects_get_one_manager_each(playbook, tmp_path):
    (tmp_path / "old").write_bytes(b"/warren.v1.WarrenAPI/ListTasks")
    (tmp_path / "new").write_bytes(b"/warren.v1.WarrenAPI/ListContainers")
    assert playbook.run("ab", base_binary=str(tmp_path / "old"), new_binary=str(tmp_path / "new")) == INTERRUPTED
    assert "both programs get 1 manager, because one of them is assumed not to run with more" in playbook.said
    assert inherited_by(playbook.jobs[0]).state.extra_vars["warren_load_managers"] == 1


@pytest.mark.parametrize("kind", ARGUMENTS)
def test_the_nodes_of_a_killed_run_are_removed_before_the_first_run(playbook, kind):
    left = {"node": "manager-1", "name": "manager-1", "pid": 4711, "labels": {"run": "yes"}}
    assert playbook.run(kind, running=[left]) == INTERRUPTED
    assert [job["playbook"] for job in playbook.jobs] == [supervisor.CLEANUP, "warren.load.scenario"]
    assert Path(playbook.jobs[0]["log"]).name == "cleanup.log"
    assert "removing the nodes that a killed run left" in playbook.said


def leave_real_workers(monkeypatch, **labels):
    network = {"range": "10.99.0.0/24", "workers": 1, "labels": {"role": "manager", "run": "yes", **labels}}
    monkeypatch.setattr(sandbox_network, "read", lambda *_arguments: network)


@pytest.mark.parametrize("kind", ARGUMENTS)
def test_the_real_workers_of_a_killed_run_are_removed_too(playbook, monkeypatch, kind):
    leave_real_workers(monkeypatch)
    assert playbook.run(kind) == INTERRUPTED
    assert [job["playbook"] for job in playbook.jobs] == [supervisor.CLEANUP, "warren.load.scenario"]


@pytest.mark.parametrize("names_binary", [True, False])
def test_what_a_killed_run_left_does_not_change_the_parts(playbook, monkeypatch, tmp_path, names_binary):
    binary = tmp_path / "warren"
    binary.write_bytes(b"/warren.v1.WarrenAPI/ListContainers")
    binary.chmod(0o755)
    playbook.settings = {"binary": str(binary)} if names_binary else {}
    monkeypatch.setattr(sandbox_network, "machine_obstacle", lambda: None)
    monkeypatch.setattr(machine_needs, "of_power_cut", lambda: None)
    monkeypatch.setattr(_series.part_namespaces.namespaces, "obstacles", lambda: [("has one core", "")])
    assert playbook.run("qualify", part="") == INTERRUPTED
    plan = playbook.said[:-1]
    playbook.said.clear()

    leave_real_workers(monkeypatch, binary=str(binary))
    assert playbook.run("qualify", part="", check=True)["green"]
    assert playbook.said == plan
    assert playbook.run("qualify", part="", resume="latest") == INTERRUPTED


@pytest.mark.parametrize("code", [0, 2])
def test_a_failed_cleanup_is_named_with_its_log(playbook, code):
    playbook.cleanup_code = code
    playbook.run("repeat", running=[{"node": "manager-1", "name": "manager-1", "pid": 4711, "labels": {"run": "yes"}}])
    assert any(line.startswith("the cleanup failed: see ") for line in playbook.said) == bool(code)


def test_a_side_by_side_comparison_does_not_resume_one_after_the_other(playbook):
    obstacles, playbook.obstacles = playbook.obstacles, []
    assert playbook.run("ab") == INTERRUPTED
    playbook.obstacles = obstacles
    assert playbook.run("ab", resume="latest")["msg"].endswith(
        "side by side, because this machine has one core: use a larger one, or run without -e resume."
    )
    assert playbook.jobs == []


def test_resuming_waits_for_the_interrupted_playbook_and_sees_its_last_run(tmp_path):
    interrupted = Stored("green", tmp_path).series
    last = interrupted.attempts.pop()
    interrupted.save()
    resumed, said = Series.find(tmp_path, "qualify", "latest"), []
    lock = os.open(interrupted.folder, os.O_RDONLY)
    fcntl.flock(lock, fcntl.LOCK_EX)

    def finish():
        try:
            interrupted.attempts.append(last)
            interrupted.save()
        finally:
            os.close(lock)

    def say(text):
        said.append(text)
        threading.Timer(0.05, finish).start()

    with _series._lock_series(resumed, Mock(say=say)):
        assert resumed.attempts[-1] == last
    (line,) = said
    assert line.endswith(f"{resumed.folder.name} is still running or cleaning up")


@pytest.mark.parametrize("callback_writes", [False, True])
def test_repeated_runs_get_a_report_and_junit_xml_has_one_writer(
    playbook, tmp_path, monkeypatch, shown, callback_writes
):
    def finish_run(_self, _on_output):
        stored_runs.store(next(tmp_path.glob("results/repeat-*")), stored_runs.run(playbook.key.number))
        return playbook.key, 0

    monkeypatch.setattr(_series.Supervisors, "poll", finish_run)
    monkeypatch.setattr(_series.Children, "mismatch", lambda *_arguments: "")
    monkeypatch.setattr(_series.junit, "callback_writes", lambda: callback_writes)
    result = playbook.run("repeat", runs=2)
    assert (len(playbook.jobs), result["verdict"], result["green"]) == (2, "pass", True)
    assert Path(result["path"], "report.md").is_file()
    junit = tmp_path / "results/junit.xml"
    assert junit.exists() != callback_writes
    if not callback_writes:
        names = [case.get("name") for case in ElementTree.parse(junit).iter("testcase")]
        assert names == [case["name"] for case in result["cases"]] != []
