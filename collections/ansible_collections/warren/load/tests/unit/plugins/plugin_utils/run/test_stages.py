# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A whole run in process: what each error stops, and what still happens after it."""

from __future__ import annotations

import datetime
import errno
import json
import re

import pytest

from ansible_collections.warren.load.plugins.module_utils.text.masking import Secrets
from ansible_collections.warren.load.plugins.plugin_utils.display import bugs
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import render
from ansible_collections.warren.load.plugins.plugin_utils.report.content import content
from ansible_collections.warren.load.plugins.plugin_utils.report.terminal_summary import summary as format_summary
from ansible_collections.warren.load.plugins.plugin_utils.run import stages
from ansible_collections.warren.load.plugins.plugin_utils.run.begin import planning, prepare, recorded
from ansible_collections.warren.load.plugins.plugin_utils.run.collected_measurements import CollectedMeasurements
from ansible_collections.warren.load.plugins.plugin_utils.run.end import assembly, conclude
from ansible_collections.warren.load.plugins.plugin_utils.run.load import steps, watch
from ansible_collections.warren.load.plugins.plugin_utils.run.stage_host import StageError
from ansible_collections.warren.load.tests.support.runs import RUN_ID, Tasks

MODULES = "steps: [{phase: create}, {phase: await}, {phase: audit_writes}]"
OWN = "steps: [{phase: create}, {id: mine, tasks: mine-tasks.yml}, {phase: await}]"
LOCKED = {"load_lock": {"note": ""}}


def failure(message):
    return {"failed": True, "msg": message}


def summaries(tasks):
    return [render(format_summary(content(results))) for results in tasks.host.summaries]


def statuses(tasks):
    return {row["name"]: row["error"] or row["status"] for row in tasks.host.results["run"]["phases"]}


def modules(tasks):
    return [name for name, _arguments, _time in tasks.host.calls]


@pytest.mark.parametrize("settled", [True, False])
def test_a_step_does_not_wait_again_for_containers_that_an_earlier_step_gave_up_on(run, settled):
    tasks = Tasks(run("steps: [{phase: create}, {phase: await}, {phase: scale}, {phase: audit_writes}]", LOCKED))
    tasks.host.answers["await_containers"] = {"measurements": {"duration": 1.0, "settled": settled}}
    assert tasks.load_test().errors == []
    assert ("scale" in modules(tasks), "audit_writes" in modules(tasks)) == (settled, True)
    (scale,) = [row for row in tasks.host.results["run"]["phases"] if row["name"] == "scale"]
    assert (scale["status"], scale.get("skipped_for")) == (("ok", None) if settled else ("skipped", "await"))


def test_the_modules_of_a_run_and_their_order(run):
    tasks = Tasks(run(MODULES, LOCKED))
    assert tasks.load_test().errors == []
    assert modules(tasks) == [
        *("host_info", "sampler", "preflight", "create", "await_containers", "audit_writes", "cleanup"),
        *("sampler", "report", "_run_lock"),
    ]
    assert tasks.host.results["run"]["id"] == RUN_ID
    assert list(tasks.host.called("report")[0]["records"]) == ["create", "await", "audit_writes"]


def test_a_failed_step_skips_the_later_ones_but_not_the_audit_or_the_cleanup(run):
    tasks = Tasks(run(MODULES))
    tasks.host.answers["create"] = failure("No leader.")
    verdict = conclude.verdict(tasks.load_test())
    assert (verdict["stats"]["verdict"], verdict["fails"], verdict["reason"]) == ("error", True, "No leader.")
    assert [statuses(tasks)[name] for name in ("create", "await", "audit_writes", "cleanup")] == [
        "No leader.",
        "skipped",
        "ok",
        "ok",
    ]


def test_a_refused_run_creates_nothing_and_has_no_results(run):
    tasks = Tasks(run(MODULES, LOCKED))
    tasks.host.answers["preflight"] = failure("No worker is registered.")
    verdict = conclude.verdict(tasks.load_test())
    assert (verdict["fails"], verdict["reason"], verdict["stats"]["results"]) == (True, "No worker is registered.", "")
    assert modules(tasks)[-3:] == ["preflight", "sampler", "_run_lock"]
    assert "fetch_to" not in tasks.host.called("sampler", "stopped")[0]


def test_a_cluster_that_did_not_start_gets_results_that_say_so(run):
    tasks = Tasks(run(MODULES, {"bring_up_trouble": "The port is in use."}))
    tasks.load_test()
    assert statuses(tasks)["bring-up"] == "The port is in use."
    assert not {"preflight", "create", "cleanup"} & set(modules(tasks))
    assert "judge" not in tasks.run().state.phases


@pytest.mark.parametrize(
    ("facts", "answers", "phase"),
    [({"take_down_trouble": "Late."}, {}, "take-down"), ({}, {"_run_lock": failure("Late.")}, "lock")],
)
def test_an_error_after_the_report_writes_the_results_again(run, facts, answers, phase):
    tasks = Tasks(run(MODULES, LOCKED | facts))
    tasks.host.answers |= answers
    assert conclude.verdict(tasks.load_test())["stats"]["verdict"] == "error"
    assert len(tasks.host.called("report")) == 2
    assert statuses(tasks)[phase] == "Late."
    assert statuses(tasks)["preflight"] == statuses(tasks)["plan"] == "ok"
    assert "work_dir" not in tasks.host.called("report")[1]
    (summary,) = summaries(tasks)
    assert f"The phase {phase} failed: Late." in summary
    assert re.search(r"ansible-playbook \S*cleanup", summary)
    assert "PASS" not in summary


def test_the_only_summary_begins_with_the_first_error(run):
    tasks = Tasks(run(MODULES, LOCKED | {"take_down_trouble": "Third."}))
    answers = {"await_containers": "First.", "cleanup": "Second.", "_run_lock absent": "Fourth."}
    tasks.host.answers |= {module: failure(text) for module, text in answers.items()}
    assert conclude.verdict(tasks.load_test())["reason"] == "First."
    errors = [row["error"] for row in tasks.host.results["run"]["phases"] if row["error"]]
    assert errors == ["First.", "Second.", "Third.", "Fourth."]
    (summary,) = summaries(tasks)
    assert [line.split()[-1] for line in summary.splitlines() if line.startswith("✗ The phase")] == errors


def test_a_second_error_of_a_phase_does_not_replace_the_first(run):
    made = run(MODULES)
    for message in ("First.", "Second.", "First."):
        made.fail("cleanup", message)
    assert made.failures == {"cleanup": "First. Second."}


def test_the_results_are_written_if_the_judge_fails(run, monkeypatch):
    tasks = Tasks(run(MODULES))
    monkeypatch.setattr(conclude.Objectives, "judge", lambda *_arguments: 1 / 0)
    monkeypatch.setattr(bugs, "_save_to_file", lambda _text: "")
    made = tasks.load_test()
    assert {"create", "await_containers", "audit_writes"} <= set(modules(tasks))
    assert any("division by zero" in warning for warning in tasks.host.warnings)
    assert conclude.verdict(made)["fails"]
    assert "division by zero" in tasks.host.results["judgement"]["summary"]
    assert "division by zero" in made.state.phases["judge"]["error"]


@pytest.mark.parametrize("profile", [False, True])
@pytest.mark.parametrize(
    ("module", "damage", "phase"),
    [
        ("preflight", {"leftovers": {RUN_ID: {"services": 1}}}, "preflight"),
        ("await_containers", {"measurements": {"running": "many"}}, "await"),
        ("await_containers", {"problems": 7}, "await"),
        ("cleanup", {"measurements": {"first_delete": "soon"}}, "cleanup"),
        ("sampler stopped", {"rows": 7}, "resources"),
    ],
)
def test_the_results_are_written_whatever_a_module_returns(run, monkeypatch, profile, module, damage, phase):
    monkeypatch.setattr(bugs, "_save_to_file", lambda _text: "")
    monkeypatch.setattr(steps.capture_requests, "steady_load_request", lambda *_arguments: None)  # needs a task file
    tasks = Tasks(run(MODULES, profile=profile))
    tasks.host.answers["create"] = {"measurements": {"duration": 1.0, "created": 50}}
    tasks.host.answers[module] = tasks.host.answers.get(module, {}) | damage
    made = tasks.load_test()
    results = tasks.host.results
    assert (conclude.verdict(made)["fails"], results["judgement"]["verdict"]) == (True, "error")
    assert results["measurements"].create.created == 50
    errors = {row["name"]: row["error"] for row in results["run"]["phases"] if row["status"] == "failed"}
    assert list(errors) == [phase], errors
    assert "warren.load has a bug" in errors[phase]
    assert tasks.host.called("sampler", "stopped")
    assert list(tasks.host.called("report")[-1]["records"]) == ["create", "await", "audit_writes"]


def test_the_first_error_is_the_reason(run):
    tasks = Tasks(run(MODULES))
    tasks.host.answers |= {
        "await_containers": failure("First."),
        "cleanup": failure("Second."),
        "report": failure("Third."),
    }
    made = tasks.load_test()
    assert made.broken == {"await": "First.", "cleanup": "Second.", "report": "Third."}
    assert conclude.verdict(made)["reason"] == "First."


@pytest.mark.parametrize(
    ("settings", "answer", "claim_only"),
    [
        ({"keep": True}, {}, [True]),
        ({"endpoint": "127.0.0.1:1"}, failure("No leader."), [None, True]),
        ({}, failure("No leader."), [None]),
    ],
)
def test_the_claim_is_released_if_no_cleanup_did_that_and_the_cluster_stays(run, settings, answer, claim_only):
    tasks = Tasks(run(MODULES, **settings))
    tasks.host.answers["cleanup"] = answer
    tasks.load_test()
    assert [call.get("claim_only") for call in tasks.host.called("cleanup")] == claim_only


def test_another_controllers_claim_refuses_the_run(run):
    tasks = Tasks(run(MODULES, endpoint="127.0.0.1:1"))
    tasks.host.answers["cluster_info"] = {"in_use": "The cluster is in use."}
    reason, command = tasks("begin")["msg"].splitlines()
    assert reason == "The cluster is in use:"
    assert command.endswith("playbooks/cleanup.yml -e confirm=yes")


def test_a_wrong_objective_refuses_the_run(run, tmp_path):
    (tmp_path / "objectives.yml").write_text("- {id: failed-creations, path: create.faild}")
    tasks = Tasks(run(MODULES, objectives_file=str(tmp_path / "objectives.yml")))
    assert not tasks("check")
    assert "there is no 'faild' in the measurements (did you mean 'failed'?)." in tasks("begin")["msg"]
    assert tasks.host.calls == []


@pytest.mark.parametrize(
    ("scenario", "task", "facts", "sentence"),
    [
        ("steps: [{phase: await}]", "debug", {}, "line 1: `await` needs services"),
        (
            "steps: [{phase: create}, {phase: latency, beside: create}]",
            "debug",
            {"ansible_forks": 1},
            "--forks 3 or more",
        ),
        (
            "steps: [{phase: create}, {tasks: mine-tasks.yml, beside: create}]",
            "pause",
            {},
            "uses pause, which Ansible refuses",
        ),
        ("steps: [{tasks: mine-tasks.yml}]", "", {}, "has no tasks"),
    ],
)
def test_a_wrong_scenario_is_refused_before_any_module_runs(run, tmp_path, scenario, task, facts, sentence):
    tasks = Tasks(run(scenario, facts))
    (tmp_path / "mine-tasks.yml").write_text(task)
    assert sentence in tasks("check")["msg"]
    assert tasks.host.calls == []


def test_an_image_that_cannot_be_pulled_ends_the_run_before_the_load(run):
    tasks = Tasks(run(MODULES, {"cluster": {"container_hosts": ["localhost"], "pull_before": True}}))
    tasks.host.answers["_containers"] = failure("No such image.")
    assert tasks.load_test().first_error.startswith("localhost: No such image. Nothing was created.")
    assert statuses(tasks)["create"] == "skipped"


def test_a_resumed_run_needs_its_services(run):
    tasks = Tasks(run(MODULES, resume=RUN_ID))
    tasks.host.answers["_resume"] = {"phases": {"create": {"measurements": {"created": 50}}}}
    tasks.host.answers["preflight"]["leftovers"] = {RUN_ID: {"services": 49, "containers": 147}}
    assert "only 49 of its 50 services are left" in tasks.load_test().first_error
    tasks.host.answers["preflight"]["leftovers"] = {RUN_ID: {"services": 50, "containers": 150}}
    assert tasks.load_test().errors == []
    assert "create" not in modules(tasks)


def test_a_resumed_run_needs_the_same_commands(run, tmp_path):
    services, folder = tmp_path / "services.yml", tmp_path / "results" / RUN_ID
    services.write_text("- command: [run, one]")
    folder.mkdir(parents=True)
    digests = recorded.digests_of({"services_file": str(services)})
    begun = {"run": {"id": RUN_ID, "digests": digests}, "work_dir": "/work"}
    (folder / "begun.json").write_text(json.dumps(begun))
    tasks = Tasks(run(MODULES, resume=RUN_ID, services_file=str(services)))
    assert not tasks("check").get("failed")
    assert not tasks("begin").get("failed")
    services.write_text("- command: [run, two]")
    assert "another content of warren_load_services_file" in tasks("begin")["msg"]


def test_check_mode_only_plans(run, tmp_path):
    tasks = Tasks(run(MODULES, {"ansible_check_mode": True}))
    for stage in ("check", "begin", "inspect", "prepare", "end_steps", "conclude", "finish"):
        tasks(stage)
    assert (modules(tasks), steps.steps_for_host(tasks.run())) == ([], [])
    assert tasks.run().state.plan["containers"] == 150
    assert not conclude.verdict(tasks.run())["fails"]
    assert not (tmp_path / "results").exists()


def test_a_lane_that_vanishes_is_an_error(run):
    assert "Step mine did not finish" in Tasks(run(OWN)).load_test().first_error


@pytest.mark.parametrize(
    ("measurements", "problem"),
    [
        ({"size": "12.5"}, ""),
        ({"size": "big"}, "has no number for size"),
        ({"Size": 1}, "has the name 'Size'"),
        ([1], "must be a mapping"),
    ],
)
def test_the_measurements_of_a_task_file(run, measurements, problem):
    tasks = Tasks(run(OWN))
    step = tasks.run().schedule.step("mine")
    assert tasks("start_step", load_step=step) == {"next": "task_file.yml"}
    tasks("finish_task_file", load_step=step, load_step_measurements=measurements)
    record, events = tasks.run().state.records["mine"], tasks.host.written["/work/journal.jsonl"].splitlines()
    if problem:
        assert problem in tasks.run().broken["mine"]
        assert (record, len(events)) == ({}, 1)
    else:
        assert record["measurements"]["size"] == 12.5
        assert json.loads(events[1])["result"] == record


def test_the_workers_are_asked_while_no_container_runs(run):
    tasks = Tasks(run(MODULES, {"cluster": {"container_hosts": ["d", "c", "b", "a"]}}))
    step = tasks.run().schedule.step("await")
    tasks.host.answers |= {
        "await_containers": {"job": "7"},
        "_containers": {"_progress": [{"downloads": 0, "unpacking": 0, "created": 2, "running": 1}]},
    }
    request = tasks("start_step", load_step=step)
    assert (request["next"], request["stage"], request["hosts"]) == ("ask_hosts.yml", "ask_worker", ["a", "b", "c"])
    for _again in range(3):
        for name in request["hosts"]:
            tasks("ask_worker", name, load_step=step)
        tasks("start_step", load_step=step)
    assert tasks.host.said == ["await      containerd on a sample of 3 of 4 hosts: 6 created, 3 running"]
    tasks.host.answers["await_containers"] = lambda given: {"measurements": {}} if "job" in given else {"job": "8"}
    assert "next" not in tasks("start_step", load_step=step)
    assert "await" in tasks.run().state.records


def test_the_values_of_a_users_step_are_not_written_to_disk(run, tmp_path):
    tasks = Tasks(run("steps: [{tasks: mine-tasks.yml, with: {token: from-a-vault}}]"))
    tasks("check")
    assert not [file for file in (tmp_path / "run").rglob("*.json") if "from-a-vault" in file.read_text()]
    assert steps.steps_for_host(tasks.run())[0]["vars"] == {"token": "from-a-vault"}


def test_a_task_file_gets_the_last_result_of_each_phase(run):
    made = run(
        "steps: [{phase: create}, {id: more, phase: create}, {phase: await}, {phase: kill_containers},"
        " {id: last, phase: create}, {phase: latency}]"
    )
    made.state.records.update({key: {"step": key} for key in ("create", "more", "await", "kill_containers")})
    assert steps.phase_results(made) == {
        "load_create": {"step": "more"},
        "load_await": {"step": "await"},
        "load_kill_containers": {"step": "kill_containers"},
        "load_latency": {},
    }


def test_a_second_run_of_a_playbook_has_nothing_of_the_first(run):
    tasks = Tasks(run(MODULES))
    tasks.host.answers["create"] = failure("No leader.")
    first_id = tasks.load_test().state.id
    for stage in ("check", "begin", "inspect"):
        tasks(stage)
    second = tasks.run()
    assert (second.errors, second.state.plan, dict(second.state.records)) == ([], None, {})
    assert second.state.id not in ("", first_id)


def test_a_step_beside_another_needs_its_companion_host(run):
    tasks = Tasks(run("steps: [{phase: create}, {phase: latency, beside: create}]"))
    assert "use playbook warren.load.scenario" in tasks.load_test().first_error


def test_a_companion_runs_although_the_step_beside_it_has_failed_at_once(run):
    """It may be the one that ends another companion."""
    play = {"ansible_play_hosts_all": ["localhost", "step-latency"]}
    tasks = Tasks(run("steps: [{phase: create}, {phase: latency, beside: create}]", play))
    tasks.host.answers["create"] = failure("No leader.")
    first, beside = tasks.run().schedule.steps
    tasks("start_step", load_step=first)
    assert "measurements" in tasks("start_step", load_step=beside, inventory_hostname="step-latency")


@pytest.mark.parametrize(("services_left", "keep", "removals"), [(0, False, [None]), (0, True, [True]), (1, False, [])])
def test_containers_are_removed_from_hosts_only_after_their_services(run, services_left, keep, removals):
    tasks = Tasks(run(MODULES, {"cluster": {"container_hosts": ["localhost"], "keep_left": keep}}))
    tasks("watch", "localhost")
    tasks.run().state.cleanup = {
        "measurements": {"services_left": services_left},
        "containers": {"services": [{"ids": ["c"]}]},
    }
    tasks("collect", "localhost")
    assert [call.get("check_mode") for call in tasks.host.called("_containers")] == removals


def test_the_plan_hides_credentials_in_the_image(run):
    tasks = Tasks(run(MODULES, image="bob:Hunter22x@registry.example/app:1"))
    tasks("prepare")
    assert "registry.example/app:1" in json.dumps(tasks.run().state.plan)
    assert "Hunter22x" not in json.dumps(tasks.run().state.plan)


@pytest.mark.parametrize(
    ("workers", "told"),
    # One host is told after the other.
    [(2, ["worker-0", "worker-1", "manager-1"]), (10, ["manager-1"])],
)
def test_who_is_told_that_the_load_begins(run, workers, told):
    hosts = [{"host": "manager-1", "managers": True}]
    hosts += [{"host": f"worker-{number}", "managers": False} for number in range(workers)]
    found = watch.profilers_to_signal(run("load", {"cluster": {"profilers": hosts}}, profile=True))
    assert [each["host"] for each in found] == told


def test_a_failed_check_of_kept_services_breaks_the_run(run):
    tasks = Tasks(run(MODULES, keep=True))
    tasks.host.answers["cleanup"] = failure("No leader.")
    assert tasks.load_test().broken == {"cleanup": "No leader."}


def test_the_problems_of_the_check_of_kept_services_are_reported(run):
    tasks = Tasks(run(MODULES, keep=True))
    tasks.host.answers["cleanup"] = {"measurements": {}, "problems": ["not checked"]}
    assert "not checked" in CollectedMeasurements(tasks.load_test()).findings([])


@pytest.mark.parametrize(("late", "summarised"), [((), True), (("report",), False), (("",), False)])
def test_only_an_error_that_the_summary_lacks_is_printed_after_it(run, late, summarised):
    tasks = Tasks(run(MODULES))
    assert not conclude.verdict(tasks.run())["summarised"]
    tasks.run().state.written = {"failures": {}, "file_notes": [], "summary": [], "printed": True}
    for phase in late:
        tasks.run().fail(phase, "It broke.")
    assert conclude.verdict(tasks.run())["summarised"] is summarised


@pytest.mark.parametrize(("login", "lines"), [({}, 1), ({"_trouble": {"msg": "no Python"}}, 0)])
def test_a_refused_run_names_an_unread_host_unless_the_login_did(run, login, lines):
    tasks = Tasks(run(MODULES, {"cluster_login": login}))
    tasks.host.answers |= {"host_info": failure("SyntaxError"), "preflight": failure("No worker is registered.")}
    tasks.load_test()
    assert sum(line.endswith(" cannot be read: SyntaxError.") for line in tasks.host.said) == lines


def rescued(run, result, **task):
    """Return the result of the stage that records a failed task of the user, and the error that it recorded."""
    tasks = Tasks(run(OWN))
    task = {"name": "mine", "no_log": False, "delegate_to": None, "timeout": 10, "become": None} | task
    step = tasks.run().schedule.step("mine")
    search = tasks("record_error", load_step=step, ansible_failed_result=result, ansible_failed_task=task)
    return search, tasks.run().broken["mine"]


def test_the_message_of_a_task_with_no_log_is_not_recorded(run):
    search, error = rescued(run, {"msg": "private"}, no_log=True)
    assert (error, search["timed_out_on"]) == ('Step mine failed in task "mine": no_log hides why', ["localhost"])


def test_processes_of_a_looped_task_are_searched_on_each_known_host(run):
    items = [{"ansible_loop_var": "item", "item": item, "timedout": {}} for item in ("manager-2", "other", {})]
    search, _error = rescued(run, {"results": items}, delegate_to="manager-1", become=True)
    assert search == {
        "timed_out_on": ["localhost", "manager-1", "manager-2"],
        "seconds": 30 + stages.PROCESS_AGE_MARGIN,
        "become": True,
    }


def test_a_task_file_that_ansible_cannot_load_is_refused_first(run, monkeypatch):
    def reject(_path):
        raise ValueError("mine-tasks.yml, line 1: there is no module nope.")

    tasks = Tasks(run(OWN))
    monkeypatch.setattr(tasks.host, "modules_in", reject)
    assert "Ansible cannot load mine-tasks.yml, line 1: there is no module nope." in tasks("check")["msg"]


def test_a_task_file_that_lost_its_host_fails_its_step(run):
    tasks = Tasks(run(OWN))
    tasks("record_dropped_hosts", ansible_play_hosts=[])
    assert "could not reach a host" in tasks("finish_task_file", load_step=tasks.run().schedule.step("mine"))["msg"]


def test_a_measurement_needs_a_known_unit():
    with pytest.raises(ValueError, match="gives size the unit 'inch': use one of"):
        steps._parse_measurements({"size": {"value": 1, "unit": "inch"}})


@pytest.mark.parametrize(("before", "warns"), [("{phase: await}", True), ("{phase: await}, {phase: scale}", False)])
def test_a_failed_listing_around_a_task_file_warns_unless_a_rollout_runs_beside_it(run, before, warns):
    own = "{id: mine, tasks: mine-tasks.yml" + ("}" if warns else ", beside: scale}")
    tasks = Tasks(run(f"steps: [{{phase: create}}, {before}, {own}]"))
    tasks.host.answers["_edits"] = failure("No manager answers.")
    steps._look_for_edits(tasks.run(), tasks.host, tasks.run().schedule.step("mine"), ended=True)
    assert ["excuses no change" in text for text in tasks.host.warnings] == ([True] if warns else [])


def test_a_step_is_skipped_if_its_main_step_never_begins(run):
    tasks = Tasks(run("steps: [{phase: create}, {phase: hold}, {phase: latency, beside: hold}]"))
    step = tasks.run().schedule.step("latency")
    tasks("close_lane")
    assert tasks("start_step", load_step=step, inventory_hostname=step["host"]) == {}
    assert not tasks.host.calls


def test_a_silent_containerd_is_named_once(run):
    tasks = Tasks(run(MODULES))
    for _poll in range(2):
        tasks.run().state.worker_answers["await"] = {"worker-1": {"silent": "timed out"}}
        steps._show_worker_answers(tasks.run(), tasks.host, tasks.run().schedule.step("await"))
    assert tasks.host.said == ["await      containerd on worker-1 does not answer (timed out)"]


def test_the_standby_joins_only_a_run_with_task_files_and_no_error(run):
    assert steps.helper_hosts(run(MODULES)) == []
    own = run(OWN)
    assert [host["name"] for host in steps.helper_hosts(own)] == [steps.STANDBY_HOST]
    own.fail("preflight", "No.")
    assert (steps.helper_hosts(own), steps.companions(own), watch.profilers_to_signal(own)) == ([], {}, [])


def test_only_a_full_disk_is_reported_as_one(run, monkeypatch):
    def deny(*_arguments):
        raise OSError(errno.EACCES, "Permission denied")

    made = run(MODULES)
    monkeypatch.setattr(type(made.state.records), "_write", deny)
    monkeypatch.setitem(stages.RUN_STAGES, "share", lambda *_given: made.state.records.update(create={}))
    with pytest.raises(PermissionError):
        Tasks(made)("share")


def test_a_run_of_a_series_does_not_start_if_it_cannot_tell_its_id(tmp_path, monkeypatch):
    monkeypatch.setenv("_WARREN_LOAD_RUN_ID_FILE", str(tmp_path / "gone/id"))
    with pytest.raises(StageError, match=r"gone/id cannot be written \(No such file or directory\)"):
        planning.tell_supervisor(RUN_ID)


def test_the_retries_of_a_step_are_in_its_row(run):
    tasks = Tasks(run(MODULES))
    tasks.host.answers["create"] = {"measurements": {"duration": 1.0}, "retries": {"unavailable": 2}}
    tasks.load_test()
    assert [row["retries"] for row in tasks.host.results["run"]["phases"] if "retries" in row] == [{"unavailable": 2}]


def test_all_targets_makes_no_objective_advisory(run):
    assert any(row.get("advisory") for row in run(MODULES).objectives)
    assert not any(row.get("advisory") for row in run(MODULES, all_targets=True).objectives)


def test_a_note_with_a_command_becomes_advice(small):
    small["findings"] = ["A node is left:\nansible-playbook cleanup.yml"]
    (note,) = (row for row in assembly.assemble(small)["findings"] if row["id"] == "given")
    assert (note["sentence"], note["command"]) == ("A node is left.", "ansible-playbook cleanup.yml")


def test_objectives_that_cannot_be_planned_fail_the_plan(run, monkeypatch):
    def reject(_run):
        raise prepare.ObjectiveError("The limit is no number.")

    monkeypatch.setattr(prepare, "_plan", reject)
    tasks = Tasks(run(MODULES))
    for stage in ("check", "begin", "inspect", "watch", "prepare"):
        tasks(stage, "localhost")
    assert dict(tasks.run().broken) == {"plan": "The limit is no number."}


def test_a_throughput_step_sends_calls_for_the_given_time(run):
    tasks = Tasks(run("steps: [{phase: throughput, with: {latency_seconds: 7, latency_methods: [ListNodes]}}]"))
    arguments = steps.arguments(tasks.run(), tasks.run().schedule.step("throughput"))
    assert (arguments["seconds"], arguments["methods"]) == (7, ["ListNodes:1"])


@pytest.mark.parametrize(("method", "rewritten"), [("ListServices", False), ("UpdateService:2", True)])
def test_a_task_file_is_not_credited_with_the_updates_of_calls_beside_it(run, method, rewritten):
    calls = {"phase": "latency", "with": {"latency_methods": [method]}}
    own = {"id": "mine", "tasks": "mine-tasks.yml", "beside": "latency"}
    tasks = Tasks(run(json.dumps({"steps": [{"phase": "create"}, {"phase": "await"}, calls, own]})))
    steps._look_for_edits(tasks.run(), tasks.host, tasks.run().schedule.step("mine"), ended=True)
    assert [call["rewritten"] for call in tasks.host.called("_edits")] == [rewritten]


def test_secrets_are_masked_in_results_that_have_a_date_as_a_key(small):
    small["plan"] = {"history": {datetime.date(2026, 11, 23): "logged in with Zq81xkPw"}}
    results = assembly.assemble(small, Secrets(["Zq81xkPw"]))
    assert results["plan"]["history"] == {"2026-11-23": "logged in with (removed)"}


@pytest.mark.parametrize(("polls", "offset"), [({}, 0), ({"probe": {"started": 90.0}}, 10)])
def test_without_a_start_time_the_timeline_begins_with_the_polls_or_the_fault(small, polls, offset):
    del small["run"]["started"]
    fault = {"kind": "kill", "target": "manager-1", "start": 100.0, "end": None}
    small["measurements"] |= {"faults": {"faults": [fault]}, **polls}
    intervals = assembly.assemble(small)["timeline"]["intervals"]
    assert [interval["start"] for interval in intervals if interval["kind"] == "fault"] == [offset]
