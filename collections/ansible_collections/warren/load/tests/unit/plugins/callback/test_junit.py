# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import os
import re
import xml.etree.ElementTree as ET
from pathlib import Path
from types import SimpleNamespace
from typing import get_args

import pytest
from ansible.playbook.role import Role

from ansible_collections.warren.load.plugins.callback import junit
from ansible_collections.warren.load.plugins.plugin_utils.phases import PHASES
from ansible_collections.warren.load.plugins.plugin_utils.report.junit import (
    RED,
    CaseState,
    JUnitCase,
    build,
    render,
    run_suite,
)
from ansible_collections.warren.load.tests.support import stored_runs


def result(action, data=None, *, name="a task", host="gen", uuid="1"):
    task = SimpleNamespace(action=action, resolved_action=action, args={}, _uuid=uuid, get_name=lambda: name)
    task.get_path = lambda: "/ours.yml:1"
    return SimpleNamespace(task=task, host=host_named(host), result=data or {})


def host_named(name):
    return SimpleNamespace(get_name=lambda: name, name=name)


class Play:
    """A play as far as the callback looks at one: its tasks, and its hosts' variables."""

    def __init__(self, variables=None, actions=("warren.load._run",)):
        block = [SimpleNamespace(action=name, args={"stage": "prepare"}) for name in actions]
        self.tasks = [SimpleNamespace(block=block, rescue=[], always=[])]
        self.roles = []
        self._variables = variables or {}

    def get_variable_manager(self):
        return SimpleNamespace(get_vars=lambda **_scope: self._variables, _inventory=SimpleNamespace(get_host=str))

    def get_loader(self):
        return None


OBJECTIVE = {
    **dict.fromkeys(("label", "source", "statistic", "note"), ""),
    **dict.fromkeys(("low", "high", "n", "level")),
    "direction": "below",
    "inclusive": False,
    "unit": "ms",
    "limit": 2.0,
    "limits": {},
    "marks": [],
    "advice": [],
}
JUDGED = {
    "verdict": "fail",
    "green": False,
    "judgements": [
        OBJECTIVE | {"id": "a", "sentence": "A holds.", "verdict": "pass", "value": 1.0},
        OBJECTIVE | {"id": "b", "sentence": "B holds.", "verdict": "fail", "value": 3.0, "level": "missed"},
    ],
}


COLLECTION = Path(__file__).parents[4]


class Run:
    """The callback, and what its file says."""

    def __init__(self, monkeypatch, path, **options):
        arguments = {"check": options.pop("check", False), "subset": options.pop("limit", None), "tags": ("all",)}
        monkeypatch.setattr("ansible.context.CLIARGS", arguments)
        self.callback = junit.CallbackModule()
        self.warnings: list[str] = []
        self.callback._display = SimpleNamespace(warning=self.warnings.append)
        given = {"path": str(path) if path else None, "case_properties": False, **options}
        self.callback.get_option = given.get
        self.path = path
        plays = options.get("plays", [])
        self.callback.v2_playbook_on_start(SimpleNamespace(_file_name="/x/load_small.yml", get_plays=lambda: plays))
        for play in plays:
            self.callback.v2_playbook_on_play_start(play)
            if options.get("tasks", True):
                self.callback.v2_runner_on_start(host_named("gen"), result("ansible.builtin.ping").task)

    def cases(self, path=None):
        root = ET.parse(path or self.path).getroot()
        found = {}
        for case in root.iter("testcase"):
            kinds = [child.tag for child in case if child.tag != "system-out"]
            key = (case.get("classname").removeprefix("warren.load."), case.get("name"))
            assert key not in found
            found[key] = kinds[0] if kinds else "passed"
        return found

    def end(self, **counts):
        summary = {"failures": 0, "unreachable": 0, **counts}
        self.callback.v2_playbook_on_stats(SimpleNamespace(processed={"gen": 1}, summarize=lambda host: summary))


@pytest.fixture
def playing(monkeypatch, tmp_path):
    return Run(monkeypatch, tmp_path / "out" / "junit.xml")


PLAYBOOK = ("playbook", "load-small runs to its end")


def test_an_interrupted_run_has_a_file_that_says_so(playing):
    assert playing.cases() == {PLAYBOOK: "error"}
    playing.callback.v2_runner_on_ok(result("warren.load.create"))
    assert playing.cases() == {PLAYBOOK: "error", ("phases", "create"): "passed"}
    playing.end()
    assert playing.cases()[PLAYBOOK] == "passed"


NO_PHASE = {
    "compare",
    "diagnose",
    "evidence",
    "fault",
    "footprint",
    "history",
    "host_info",
    "profile",
    "profile_view",
    "render",
}


@pytest.fixture(autouse=True)
def outside_gitlab(monkeypatch):
    monkeypatch.delenv("CI_PROJECT_DIR", raising=False)


def test_every_module_is_of_a_phase_or_known_to_be_of_none():
    """A phase whose module is not listed would have no case, however it ended."""
    sources = {path.stem: path.read_text() for path in (COLLECTION / "plugins/modules").glob("*.py")}
    no_phase = NO_PHASE | {name for name in sources if name.startswith("_") and name not in junit.PHASE_OF}
    assert set(sources) == {name for name in junit.PHASE_OF if not name.startswith("_")} | no_phase
    without_module = {name for name, phase in PHASES.items() if phase.reported} - set(junit.PHASE_OF.values())
    assert without_module == {"reconnects"}  # a stage of the controller, which names its own phase
    assert not [name for name in no_phase if re.search(r"\brun_(phase|query)\(", sources[name])]


@pytest.mark.parametrize(
    ("delegate_to", "name"),
    [(None, "gen"), ("gen", "gen"), ("manager-1", "gen -> manager-1"), ("{{ item.host }}", "gen")],
)
def test_a_failed_task_is_named_by_where_it_ran(playing, delegate_to, name):
    broken = result("ansible.builtin.command", {"msg": "no"}, name="Look")
    broken.task.delegate_to = delegate_to
    playing.callback.v2_runner_on_failed(broken)
    assert playing.cases()["tasks", f"[{name}] Look"] == "error"


def test_objectives_and_phases_become_cases(playing, monkeypatch, tmp_path):
    monkeypatch.setattr("ansible.constants.DEFAULT_LOCAL_TMP", str(tmp_path))
    folder = tmp_path / "results" / "run"
    learnt = {"results_path": str(folder), "run_id": "run", "scale": "small"}
    junit.RunState().identity = learnt
    junit.RunState().phases["plan"] = {"seconds": 1.0, "error": None}
    prepared = result("warren.load._run")
    prepared.task.args = {"stage": "prepare"}
    playing.callback.v2_runner_on_ok(prepared)
    assert playing.cases(folder / "junit.xml")[("phases", "plan")] == "passed"
    playing.callback.v2_runner_on_ok(result("warren.load.await_containers"))
    playing.callback.v2_runner_on_ok(result("warren.load.judge", JUDGED))
    reported = {**learnt, "verdict": "fail", "green": False, "summary": "fail: B"}
    playing.callback.v2_runner_on_ok(result("warren.load.report", reported))
    checked = result("warren.load._call", {"msg": "fail: B"}, name="Check the verdict")
    checked.task.args = {"call": "_fail"}
    playing.callback.v2_runner_on_failed(checked)
    playing.end(failures=1)
    expected = {
        PLAYBOOK: "passed",
        ("phases", "plan"): "passed",
        ("phases", "await"): "passed",
        ("phases", "judge"): "passed",
        ("phases", "report"): "passed",
        ("objectives", "a: A holds."): "passed",
        ("objectives", "b: B holds."): "failure",
    }
    assert playing.cases() == expected
    assert (folder / "junit.xml").read_bytes() == playing.path.read_bytes()
    text = playing.path.read_text()
    assert 'name="warren.load.small"' in text
    assert sorted(os.listdir(folder)) == ["junit.xml"]
    assert playing.warnings == []


def test_a_phase_that_failed_is_an_error_with_its_message(playing):
    playing.callback.v2_runner_on_failed(result("warren.load.create", {"msg": "no\nleader"}), ignore_errors=True)
    playing.callback.v2_runner_on_ok(result("warren.load.create"))
    playing.callback.v2_runner_on_skipped(result("warren.load.latency"))
    assert playing.cases()[("phases", "create")] == "error"
    assert playing.cases()[("phases", "latency")] == "skipped"
    assert 'message="no leader"' in playing.path.read_text()


def test_a_skipped_phase_that_ran_elsewhere_counts_as_run(playing):
    playing.callback.v2_runner_on_skipped(result("warren.load.sampler", host="a"))
    playing.callback.v2_runner_on_ok(result("warren.load.sampler", host="b"))
    playing.callback.v2_runner_on_skipped(result("warren.load.sampler", host="c"))
    assert playing.cases()[("phases", "resources")] == "passed"


def test_failed_tasks_and_unreachable_hosts_are_there(playing):
    playing.callback.v2_runner_on_failed(result("ansible.builtin.command", {"msg": "rc 1", "stderr": "why"}, name="Up"))
    playing.callback.v2_runner_on_failed(result("ansible.builtin.command", name="Never mind"), ignore_errors=True)
    playing.callback.v2_runner_on_unreachable(result("ansible.builtin.ping", {"msg": "refused"}, host="dead"))
    playing.end(failures=1)
    assert playing.cases() == {
        PLAYBOOK: "passed",
        ("tasks", "[gen] Up"): "error",
        ("hosts", "[dead] is reachable"): "error",
    }
    assert "why" in playing.path.read_text()


def test_a_host_that_may_be_unreachable_is_no_error(playing):
    away = result("warren.load.sampler", {"results": [{"unreachable": True, "msg": "refused"}]})
    away.task.ignore_unreachable = True
    playing.callback.v2_runner_on_unreachable(away)
    playing.end()
    assert playing.cases() == {PLAYBOOK: "passed", ("phases", "resources"): "skipped"}
    assert "refused" in playing.path.read_text()
    playing.callback.v2_runner_on_ok(result("warren.load.sampler"))
    assert playing.cases()[("phases", "resources")] == "passed"


def test_the_first_failed_item_of_a_loop_speaks(playing):
    items = [{"msg": "fine"}, {"failed": True, "msg": "the third is bad"}]
    playing.callback.v2_runner_on_failed(result("ansible.builtin.command", {"msg": "One or more", "results": items}))
    assert "the third is bad" in playing.path.read_text()


def test_a_refusal_is_one_error_not_two(playing):
    playing.callback.v2_runner_on_failed(result("warren.load.preflight", {"msg": "no leader"}))
    playing.callback.v2_runner_on_failed(result("ansible.builtin.fail", {"msg": "no leader"}, name="Check the verdict"))
    assert list(playing.cases().values()).count("error") == 2  # the phase, and the playbook that has not ended


def test_a_judge_that_could_not_judge_is_an_error(playing):
    playing.callback.v2_runner_on_ok(result("warren.load.judge", {"msg": "jmespath is missing", "failed": False}))
    assert playing.cases()[("phases", "judge")] == "error"


def test_a_failing_task_without_a_judgement_is_no_verdict(playing):
    playing.callback.v2_runner_on_failed(result("ansible.builtin.fail", {"msg": "no worker is ready"}, name="Refuse"))
    assert playing.cases()[("tasks", "[gen] Refuse")] == "error"


def test_a_run_that_failed_without_a_red_case_is_not_green(playing):
    playing.end(failures=1)
    assert playing.cases() == {PLAYBOOK: "error"}


@pytest.mark.parametrize(
    ("tasks", "expected"),
    [
        (["create"], [6.0, 4.0]),
        (["create", "latency", "probe", "hold", "settle"], [0.0, 2.0, 2.0, 2.0, 2.0, 2.0]),  # side by side
    ],
)
def test_the_times_of_the_tasks_and_the_playbook_add_up_to_its_duration(monkeypatch, tmp_path, tasks, expected):
    now = [100.0]
    monkeypatch.setattr("time.monotonic", lambda: now[0])
    playing, results = Run(monkeypatch, tmp_path / "junit.xml"), [result(f"warren.load.{name}") for name in tasks]
    now[0] = 106.0
    for started in results:
        playing.callback.v2_runner_on_start(started.host, started.task)
    now[0] = 110.0
    for started in results:
        playing.callback.v2_runner_on_ok(started)
    root = ET.parse(playing.path).getroot()
    assert [float(case.get("time")) for case in root.iter("testcase")] == expected
    assert float(root.get("time")) == 10.0


def test_without_junit_xml_one_sentence_is_said(monkeypatch):
    monkeypatch.setattr(junit, "MISSING", "No junit.xml is written.")
    said: list[str] = []
    callback = junit.CallbackModule()
    monkeypatch.setattr(callback, "_display", SimpleNamespace(warning=said.append))
    callback.v2_playbook_on_start(SimpleNamespace())
    assert (said, callback.disabled) == (["No junit.xml is written."], True)


def test_nothing_is_written_without_a_place_or_in_check_mode(monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    Run(monkeypatch, None).end()
    checked = Run(monkeypatch, tmp_path / "junit.xml", check=True)
    assert checked.callback.disabled
    assert os.listdir(tmp_path) == []


def test_of_a_load_test_there_is_a_report_from_the_first_task_on(monkeypatch, tmp_path):
    """Whatever happens, and before there is a plan."""
    folder = tmp_path / "results"
    refused = Run(monkeypatch, None, plays=[Play({"warren_load_results_dir": str(folder)})])
    assert refused.cases(folder / "junit.xml") == {PLAYBOOK: "error"}
    said = {"msg": "warren_load_services is '0': it must be a whole number, 1 or more."}
    refused.callback.v2_runner_on_failed(result("ansible.builtin.fail", said, name="Check the settings"))
    refused.end(failures=1)
    assert refused.cases(folder / "junit.xml") == {
        PLAYBOOK: "passed",
        ("tasks", "[gen] Check the settings"): "error",
    }
    assert os.listdir(folder) == ["junit.xml"]


@pytest.mark.parametrize("tasks", [True, False])
def test_a_load_test_that_sent_no_load_is_red(monkeypatch, tmp_path, tasks):
    """As with --limit, --tags and an unmatched --start-at-task, after which Ansible itself may say 0."""
    plays = [Play({"warren_load_results_dir": str(tmp_path)})]
    run = Run(monkeypatch, None, plays=plays, tasks=tasks, limit="manager-1")
    run.end()
    assert run.cases(tmp_path / "junit.xml") == {PLAYBOOK: "error"}
    said = (tmp_path / "junit.xml").read_text()
    assert "nothing was tested: --limit skipped the tasks that send the load." in said


def test_another_playbook_leaves_the_report_of_the_load_test_alone(monkeypatch, tmp_path):
    Run(monkeypatch, None, plays=[Play({"warren_load_results_dir": str(tmp_path)}, ["warren.load._call"])]).end()
    assert os.listdir(tmp_path) == []


def test_the_option_comes_before_the_results_folder(monkeypatch, tmp_path):
    Run(monkeypatch, tmp_path / "mine.xml", plays=[Play({"warren_load_results_dir": str(tmp_path / "results")})]).end()
    assert os.listdir(tmp_path) == ["mine.xml"]


def test_secrets_are_taken_out(monkeypatch, tmp_path):
    variables = {"ansible_password": "hunter2 hunter2", "warren_load_results_dir": str(tmp_path)}
    run = Run(monkeypatch, None, plays=[Play(variables)])
    told = {"msg": f"login with hunter2 hunter2 failed, join --token {'0f' * 32}", "stderr": "token=abcdefgh"}
    run.callback.v2_runner_on_failed(result("ansible.builtin.command", told, name="Up"))
    run.callback.v2_runner_on_failed(result("warren.load.create", told))
    text = (tmp_path / "junit.xml").read_text()
    assert text.count("login with (removed) failed") >= 2
    for secret in ("hunter2", "0f0f0f", "abcdefgh"):
        assert secret not in text


def test_what_the_results_say_is_in_the_report(monkeypatch, tmp_path, playing):
    """A phase that stopped early is no failed task, but it failed."""
    document = {
        "schema": 1,
        "measurements": {},
        "run": {"id": "x", "scale": "large", "phases": [{"name": "await", "status": "failed", "error": "too late"}]},
        "environment": {"program": {"name": "warren", "sha256": "ab" * 32, "version": "v1.6.0"}},
        "findings": [{"id": "given", "severity": "note", "sentence": "Nothing ran.", "because": ""}],
        "judgement": {
            "verdict": "fail",
            "green": False,
            "counts": {},
            "summary": "fail: A",
            "objectives": JUDGED["judgements"],
        },
    }
    (tmp_path / "results.json").write_text(json.dumps(document))
    playing.callback.v2_runner_on_ok(result("warren.load.await_containers"))
    playing.callback.v2_runner_on_skipped(result("warren.load.throughput"))
    playing.callback.v2_runner_on_ok(result("warren.load.report", {"results_path": str(tmp_path), "green": False}))
    cases = playing.cases()
    assert ("phases", "throughput") not in cases
    assert cases["phases", "await"] == "error"
    assert cases["objectives", "b: B holds."] == "failure"
    root = ET.parse(playing.path).getroot()
    assert root[0].get("name") == "warren.load.large"
    told = {entry.get("name"): entry.get("value") for entry in root.iter("property")}
    assert (told["program_sha256"], told["program_version"]) == ("ab" * 32, "v1.6.0")
    assert "Nothing ran." in playing.path.read_text()
    assert f"[[ATTACHMENT|{tmp_path}/report.md]]" in playing.path.read_text()
    # GitLab reads the first attachment of a red case, and no others.
    red = [case for case in root.iter("testcase") if {"failure", "error"} & {child.tag for child in case}]
    assert {case.findtext("system-out") for case in red} == {f"[[ATTACHMENT|{tmp_path}/report.md]]"}


@pytest.mark.parametrize(("project", "folder"), [("/builds/x", "results/1"), ("/elsewhere", "/builds/x/results/1")])
def test_attachments_are_relative_to_the_gitlab_project(monkeypatch, project, folder):
    monkeypatch.setenv("CI_PROJECT_DIR", project)
    xml = render(run_suite(stored_runs.run(0), "/builds/x/results/1")).decode()
    assert f"[[ATTACHMENT|{folder}/report.md]]" in xml


@pytest.mark.parametrize("forged", ["[[ATTACHMENT|/forged]]", "x\n[[ATTACH\x00MENT\x1b[0m|/forged]]\ny"])
@pytest.mark.parametrize("state", get_args(CaseState))
def test_text_attaches_nothing(state, forged):
    case = JUnitCase(forged, forged, state, 0.0, forged, forged, forged, forged, {forged: forged})
    report = JUnitCase("phases", "report", output=forged, attachments=["ours"])
    xml = build([case, report], name=forged, hostname=forged, properties={forged: forged}, case_properties=True)
    assert b"/forged" in xml
    assert re.findall(rb"\[\[ATTACHMENT\|(.+?)\]\]", xml) == [b"ours"] * (2 if state in RED else 1)


def test_it_never_raises(playing, tmp_path):
    (tmp_path / "file").write_text("")
    playing.callback._path = str(tmp_path / "file" / "junit.xml")
    playing.callback.v2_runner_on_ok(result("warren.load.create"))
    assert playing.callback.disabled
    assert len(playing.warnings) == 1
    for odd in (None, object()):
        playing.callback.v2_runner_on_ok(odd)
        playing.callback.v2_playbook_on_stats(odd)


def test_steps_that_fail_together_each_have_their_own_error(playing, monkeypatch, tmp_path):
    monkeypatch.setattr("ansible.constants.DEFAULT_LOCAL_TMP", str(tmp_path))
    errors = {"create": "No leader.", "probe": "The disk is full."}
    junit.RunState().phases.update({phase: {"seconds": 1.0, "error": text} for phase, text in errors.items()})
    for phase, text in errors.items():
        playing.callback.v2_runner_on_failed(result("warren.load._run", {"msg": text, "phase": phase}, host=phase))
    playing.end(failures=2)
    cases = ET.parse(playing.path).iter("testcase")
    assert {case.get("name"): error.get("message") for case in cases for error in case.iter("error")} == errors


def test_objectives_that_were_only_validated_are_no_judgement(playing):
    playing.callback.v2_runner_on_ok(result("warren.load.judge", {"changed": False}))
    assert playing.cases() == {PLAYBOOK: "error"}
    assert playing.warnings == []


def failed_report(results_dir):
    failure = result("warren.load.report", {"msg": "The disk is full."})
    failure.task.args = {"results_dir": results_dir, "run": {"id": "run-1", "scale": "large"}}
    return failure


def test_a_failed_report_is_recorded_in_the_folder_of_its_run(playing, tmp_path):
    (tmp_path / "run-1").mkdir()
    playing.callback.v2_runner_on_failed(failed_report(str(tmp_path)))
    assert playing.cases(tmp_path / "run-1/junit.xml") == {PLAYBOOK: "error", ("phases", "report"): "error"}
    assert ET.parse(playing.path).getroot()[0].get("name") == "warren.load.large"


def test_a_failed_report_creates_no_folder_for_an_unrendered_template(playing, monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    playing.callback.v2_runner_on_failed(failed_report("{{ undefined }}"))
    assert playing.cases() == {PLAYBOOK: "error", ("phases", "report"): "error"}
    assert os.listdir(tmp_path) == ["out"]


def test_a_failed_report_takes_no_results_from_the_current_folder(playing, monkeypatch, tmp_path):
    other_run = {
        "schema": 1,
        "measurements": {},
        "run": {"id": "other", "scale": "small", "phases": []},
        "environment": {},
        "findings": [],
        "judgement": {"verdict": "fail", "green": False, "summary": "fail: B", "objectives": JUDGED["judgements"]},
    }
    (tmp_path / "results.json").write_text(json.dumps(other_run))
    monkeypatch.chdir(tmp_path)
    playing.callback.v2_runner_on_failed(failed_report("{{ undefined }}"))
    assert playing.cases() == {PLAYBOOK: "error", ("phases", "report"): "error"}
    assert playing.warnings == []


def test_the_end_of_a_playbook_that_was_not_recorded_writes_nothing(monkeypatch, tmp_path):
    checked = Run(monkeypatch, tmp_path / "junit.xml", check=True)
    checked.end(failures=1)
    assert (os.listdir(tmp_path), checked.warnings) == ([], [])


def test_the_phases_that_a_refused_run_never_reached_are_skipped(playing, monkeypatch, tmp_path):
    monkeypatch.setattr("ansible.constants.DEFAULT_LOCAL_TMP", str(tmp_path))
    junit.RunState().phases["preflight"] = {"seconds": 1.0, "error": "No leader."}
    finished = result("warren.load._run")
    finished.task.args = {"stage": "finish"}
    playing.callback.v2_runner_on_ok(finished)
    skipped = {("phases", name): "skipped" for name in ("plan", "cleanup", "resources", "judge", "report")}
    assert playing.cases() == {PLAYBOOK: "error", ("phases", "preflight"): "error", **skipped}


def test_a_node_that_crashed_at_start_up_is_reported_with_its_stack(playing):
    crash = {"node": "manager-1", "code": 2, "stack": ["panic: nil map", "raft.Open", "main.main"], "known": False}
    failure = {"msg": "It did not start.", "log_tail": "starting", "_crash": crash | {"last_lines": []}}
    playing.callback.v2_runner_on_failed(result("warren.load._call", failure))
    assert ET.parse(playing.path).findtext(".//error[@message='It did not start.']").splitlines() == [
        "manager-1 crashed at start-up: panic: nil map",
        "  in raft.Open",
        "  called by main.main",
    ]


@pytest.mark.parametrize(
    ("green", "failures", "state"),
    [(True, 0, "skipped"), (None, 0, "skipped"), (True, 1, "error"), (False, 0, "error")],
)
def test_a_host_that_a_green_run_did_without_is_no_error(playing, green, failures, state):
    playing.callback.v2_runner_on_failed(result("warren.load._call", {"msg": "no route"}, name="Join", host="bad"))
    playing.callback.v2_runner_on_ok(result("warren.load.judge", {"green": green, "judgements": []}))
    playing.end(failures=failures)
    assert playing.cases()["tasks", "[bad] Join"] == state
    assert "no route" in playing.path.read_text()


def test_a_playbook_that_only_borrows_tasks_of_the_load_role_writes_no_report(monkeypatch, tmp_path):
    """As cluster-down.yml does, which CI runs between a load test and the upload of its report."""
    play = Play({"warren_load_results_dir": str(tmp_path)}, actions=("ansible.builtin.ping",))
    play.roles = [Role(from_include=True)]
    play.roles[0]._role_collection, play.roles[0]._role_name = "warren.load", "load"
    Run(monkeypatch, None, plays=[play]).end()
    assert not (tmp_path / "junit.xml").exists()
