# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run finds on the hosts before it changes anything: another build, other settings, too little memory."""

from __future__ import annotations

import hashlib
import re
import struct
import sys

import pytest
from ansible import context

from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue import shell
from ansible_collections.warren.load.plugins.plugin_utils.phases import phase_of
from ansible_collections.warren.load.plugins.plugin_utils.plan.scenario_files import ScenarioError
from ansible_collections.warren.load.plugins.plugin_utils.report.wording import build_text
from ansible_collections.warren.load.plugins.plugin_utils.run import cluster_lookup
from ansible_collections.warren.load.plugins.plugin_utils.run.begin import builds, guards, memory_fit, survey
from ansible_collections.warren.load.plugins.plugin_utils.run.nodes import sandbox_hosts, worker_hosts
from ansible_collections.warren.load.plugins.plugin_utils.series.request import SideProgram
from ansible_collections.warren.load.plugins.plugin_utils.settings import follow_up, unused
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster import sandbox_network
from ansible_collections.warren.load.tests.support.runs import RUN_ID, Tasks

STEPS = "steps: [{phase: create}, {phase: await}]"
ELF = b"\x7fELF\x02\x01" + bytes(12) + struct.pack("<H", 62)
REAL = {"cluster": {"worker_hosts": ["localhost"], "hollow_workers": 0}}
OLD = "0123456789ab" + "c" * 52
SHA = hashlib.sha256(ELF).hexdigest()


@pytest.fixture(autouse=True)
def command_line(plain_shell, monkeypatch):
    monkeypatch.setattr(context, "CLIARGS", {"args": ["load.yml"], "become_ask_pass": True})


@pytest.fixture
def binary(tmp_path):
    (tmp_path / "warren").write_bytes(ELF)
    return str(tmp_path / "warren")


def decided(run, *processes, memory=8000):
    tasks = Tasks(run)
    rows = [{"name": "manager-1", "kind": "manager", "labels": {}, "program": None} | process for process in processes]
    tasks.host.answers["host_info"] = {"host": {"arch": "x86_64", "memory_available": memory}, "processes": rows}
    assert not tasks("check").get("failed")
    tasks("survey")
    return tasks, tasks("decide").get("msg", "")


@pytest.mark.parametrize(
    ("labels", "program", "expected"),
    [
        ({"binary": "/w", "sha256": OLD}, None, f"manager-1 runs with build 0123456789ab instead of {SHA[:12]}."),
        ({"binary": "/w"}, {"sha256": OLD}, "build 0123456789ab instead of"),  # started by an earlier release
        ({"binary": ""}, None, "the simulator instead of build"),
        ({"binary": "/elsewhere", "sha256": SHA}, {"sha256": OLD}, None),
        ({"binary": "/w"}, None, None),
    ],
)
def test_another_build_is_refused_with_the_command_that_goes_on(run, binary, labels, program, expected):
    _tasks, refusal = decided(run(STEPS, binary=binary), {"labels": labels, "program": program})
    assert (expected or "") in refusal
    assert refusal.endswith("\nansible-playbook load.yml --ask-become-pass -e wipe=true") == bool(expected)


@pytest.mark.parametrize(("label", "kept"), [("", True), ("yes", False)])
def test_wipe_replaces_the_cluster_and_keeps_a_lasting_one_lasting(run, binary, label, kept):
    tasks, refusal = decided(run(STEPS, binary=binary, wipe=True), {"labels": {"sha256": OLD, "run": label}})
    state = tasks.run().state
    assert (refusal, state.replaces, state.replaces_kept) == ("", True, kept)


def test_wipe_replaces_neither_an_unchanged_cluster_nor_one_that_was_started_by_hand(run, binary):
    tasks, refusal = decided(run(STEPS, binary=binary, wipe=True), {"labels": {"sha256": SHA}})
    assert (refusal, tasks.run().state.replaces) == ("", False)
    on_hosts = run(STEPS, {"cluster": {"sandbox": False, "_embedded": False}}, binary=binary, wipe=True)
    tasks, refusal = decided(on_hosts, {"kind": "worker", "name": "w", "program": {"sha256": OLD}})
    assert "These playbooks did not start it" in refusal
    assert not tasks.run().state.replaces


def test_a_script_is_stale_if_the_program_behind_it_was_rebuilt():
    script = builds.WantedProgram(SHA, script=True)
    process = {"program": {"path": "/src/warren (deleted)", "sha256": OLD}}
    assert not list(builds.differences(process, {"sha256": SHA}, script))
    process["program"]["replaced"] = True
    assert list(builds.differences(process, {"sha256": SHA}, script)) == ["an earlier build of /src/warren"]


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ({"costs": "measured"}, "warren_load_costs=ideal instead of measured"),
        ({"managers": 3}, "warren_load_managers=1 instead of 3"),
        ({"defects": "slow-list=300"}, "warren_load_defects=none instead of slow-list=300"),
        ({"clock_factor": "1", "repairs": "placement,orphans"}, None),
        ({"heartbeats": "changes"}, None),  # not recorded
        ({"scale": "large"}, None),
    ],
)
def test_only_settings_that_the_user_gave_can_refuse(run, settings, expected):
    labels = {"binary": "", "managers": "1", "costs": "ideal", "clock_factor": "1.0", "defects": ""}
    _tasks, refusal = decided(run(STEPS, **settings), {"labels": labels | {"repairs": "orphans,placement"}})
    assert expected in refusal if expected else not refusal


def test_the_default_of_a_scenario_never_refuses(run, binary):
    running = {"labels": {"sha256": SHA, "memory_profile_rate": "0"}}
    assert not decided(run("leak-detection", binary=binary), running)[1]
    refusal = decided(run("leak-detection", binary=binary, memory_profile_rate=4096), running)[1]
    assert "warren_load_memory_profile_rate=0 instead of 4096" in refusal


def test_a_load_that_does_not_fit_is_refused_with_one_that_does(run, binary):
    hosts = {"cluster": {"worker_hosts": ["localhost"], "hollow_workers": 0, "provider": "lima"}}
    tasks, refusal = decided(run(STEPS, hosts, binary=binary, scale="medium"), memory=1664)
    assert "has 1600 MB of memory left, and 600 containers of 8 MB each" in refusal
    assert refusal.endswith("\nansible-playbook load.yml --ask-become-pass -e services=60")
    assert [name for name, _arguments, _time in tasks.host.calls] == ["host_info"]
    assert not decided(run(STEPS, hosts, binary=binary, scale="medium", services=60), memory=1664)[1]


def test_the_build_is_named_with_what_could_not_be_checked():
    reports = [{"processes": [{"kind": "manager", "program": {"sha256": OLD}}, {"kind": "worker", "program": None}]}]
    program = {"name": "warren", "version": "dev"} | builds.coverage(reports, 3)
    assert build_text(program) == "warren dev, sha256 0123456789ab; not checked on 2 nodes"
    assert build_text({"name": "warren"} | builds.coverage([], 1)).startswith("not checked")


def test_only_real_workers_that_the_user_asks_for_get_hosts(run, binary, monkeypatch):
    monkeypatch.setattr(sandbox_network, "machine_errors", lambda: iter(()))
    monkeypatch.setattr(sandbox_network, "_free_range", lambda _name: "10.213.0.0/16")
    starting = {"settings_playbook": "run"}
    hosts = sandbox_hosts.to_add(run(STEPS, starting, binary=binary, worker_kind="real"))
    assert [(host["name"], host["address"]) for host in hosts] == [
        ("manager-1", "10.213.0.1"),
        ("worker-1", "10.213.0.2"),
        ("worker-2", "10.213.0.3"),
    ]
    assert not sandbox_hosts.to_add(run(STEPS, starting, binary=binary))
    assert not sandbox_hosts.to_add(run(STEPS, starting, worker_kind="real"))
    assert not sandbox_hosts.to_add(run(STEPS, {"settings_playbook": "cleanup"}, binary=binary, worker_kind="real"))


def test_an_image_from_a_registry_is_refused_in_the_sandbox(run, binary):
    (error,) = run(STEPS, binary=binary, worker_kind="real", image="docker.io/library/nginx:alpine").settings["errors"]
    assert "reach no registry for docker.io/library/nginx:alpine" in error


def test_missing_programs_are_named_with_the_command_that_installs_them(monkeypatch):
    monkeypatch.setattr(sys, "platform", "linux")
    monkeypatch.setattr(sandbox_network.state_folder, "is_root", lambda: True)
    monkeypatch.setattr(sandbox_network.shutil, "which", {"ip": "/ip", "nsenter": "/n", "apt-get": "/a"}.get)
    (error,) = sandbox_network.machine_errors()
    assert error.endswith("containerd, ctr and runc. Run: sudo apt-get install --no-remove containerd runc")


def test_no_fixed_defect_adds_managers_to_a_running_cluster(run, binary):
    started = {"labels": {"binary": "/w", "dialect": "containers", "managers": "1"}}
    hosts = {"cluster": {"_embedded": False, "sandbox": False}}
    _tasks, refusal = decided(run(STEPS, hosts, binary=binary, managers=3, fixed="manager-join"), started)
    assert "runs with warren_load_managers=1 instead of 3" in refusal
    assert refusal.index("-e warren_load_managers=1") < refusal.index("wipe=true")


def test_a_cluster_of_three_managers_is_not_taken_for_one(run, binary):
    started = {"labels": {"binary": "/w", "dialect": "containers", "managers": "3"}}
    hosts = {"cluster": {"_embedded": False, "sandbox": False, "manager_hosts": ["manager-1"]}}
    _tasks, refusal = decided(run(STEPS, hosts, binary=binary, fixed="records"), started)
    assert refusal.index("warren_load_fixed=records,manager-join") < refusal.index("wipe=true")


@pytest.mark.parametrize("side", ["base", "new"])
def test_neither_side_of_a_comparison_is_trusted_to_spread(run, binary, side):
    variables = SideProgram(f"{side}_binary", binary).variables()
    assert memory_fit.spread_claim(run(STEPS, variables, fixed="placement"))["trusted"] is False


def test_a_registry_of_another_release_is_restarted(run, binary, monkeypatch):
    given = run(STEPS, image_archive=binary)
    before = worker_hosts.archive_stamp(given)
    monkeypatch.setattr(worker_hosts, "REGISTRY_PROGRAM", binary, raising=False)
    assert worker_hosts.archive_stamp(given) != before


@pytest.mark.parametrize(("fixed", "named"), [("", "heartbeats"), ("placement", "heartbeats"), ("heartbeats", "")])
def test_the_plan_warns_only_of_what_it_assumes(run, binary, fixed, named):
    tasks, _refusal = decided(run(STEPS, binary=binary, scale="large", fixed=fixed))
    tasks("begin")
    tasks("prepare")
    warnings = [note for note in tasks.run().state.plan["notes"] if "may time out" in note]
    assert [note.endswith(f"add {named} to warren_load_fixed.") for note in warnings] == ([True] if named else [])


@pytest.mark.parametrize("current", [True, False])
def test_an_update_uses_the_registry_that_cluster_up_left(run, current):
    cluster = {"ours": False, "sandbox": False, "worker_hosts": ["localhost"], "container_hosts": ["localhost"]}
    given = run("rolling-update", {"cluster": cluster})
    given.host, host = "localhost", Tasks(given).host
    stamp = f"1-2-{worker_hosts._registry_checksum()}" if current else "1-2"
    host.answers["host_info"] = {"processes": [{"name": worker_hosts.REGISTRY, "labels": {"archive": stamp}}]}
    worker_hosts.find_registry(given, host)
    (step,) = (step for step in given.schedule.steps if step["phase"] == "rolling_update")
    options = given.schedule.options(step) | {"registry_hosts": list(given.state.registries)}
    assert phase_of(step).arguments(options)["_own_registry"] is current


@pytest.mark.parametrize(("side", "judged"), [("base", []), ("new", ["placement"])])
def test_only_the_new_side_is_judged_by_the_fixed_defects(run, binary, side, judged):
    variables = SideProgram(f"{side}_binary", binary).variables()
    settings = run(STEPS, variables, fixed="placement").settings
    assert (settings["fixed"], settings["judged_fixed"]) == (["placement"], judged)


def test_the_advice_offers_a_cluster_with_the_settings_of_its_play(run):
    given = run(STEPS, costs="measured", hold=5, log_file="/log")
    command = survey.replacement_advice(given).splitlines()[-1]
    kept = ("state_dir", "costs", "results_dir")
    assert re.findall(r"-e (\w+)=", command) == [*(f"warren_load_{name}" for name in kept), "wipe"]


def test_only_cluster_up_gets_more_of_a_play_than_its_cluster(run):
    follow_up.remember_cluster(*run(STEPS, scale="large").variables.context)
    assert follow_up.follow_up("cluster-up").variables["warren_load_scale"] == "large"
    assert list(follow_up.follow_up("cleanup").variables) == ["warren_load_state_dir"]


@pytest.mark.parametrize("playbook", ["cleanup", "cluster-down", "cluster-up", "diagnose", "capture-profiles"])
@pytest.mark.parametrize(
    ("scenario", "given"),
    [
        (STEPS, {"scale": "custom", "replicas": 2}),
        ("worker-loss", {"fault_target": "worker", "workers": 1, "fault_anyway": True}),
        ("leader-loss", {"fault_target": "follower", "managers": 1, "fault_anyway": True}),
        ("leader-loss", {"fault_target": "leader", "managers": 1, "fault": "pause"}),
    ],
)
def test_the_settings_of_an_offered_playbook_have_no_error(run, scenario, given, playbook):
    assert run(scenario, {"settings_playbook": "run"}, **given).settings["errors"] == []
    typed = shell.PlaybookCommand(
        ["load.yml"], variables={f"warren_load_{name}": value for name, value in given.items()}
    )
    offered = follow_up.follow_up(playbook, typed).variables
    assert run(STEPS, {"settings_playbook": playbook, **offered}).settings["errors"] == []


@pytest.mark.parametrize("playbook", ["run", "ab", "hosts-up", ""])
def test_a_custom_load_still_needs_its_size(run, playbook):
    (error,) = run(STEPS, {"settings_playbook": playbook}, scale="custom").settings["errors"]
    assert "has no preset size" in error


def test_a_sandbox_whose_workers_share_a_process_is_replaced_for_a_worker_fault(run, monkeypatch):
    fleet = {"node": "hollow-workers", "name": "hollow-workers", "pid": 0, "labels": {"workers": "2"}}
    monkeypatch.setattr(cluster_lookup, "running_nodes", lambda _folder: [fleet])
    assert decided(run("worker-loss"))[1].endswith(" -e wipe=true")
    tasks, refusal = decided(run("worker-loss", wipe=True))
    assert (refusal, tasks.run().state.replaces) == ("", True)


@pytest.mark.parametrize("wipe", [False, True])
def test_the_cluster_of_a_resumed_run_is_never_replaced(run, monkeypatch, wipe):
    monkeypatch.setitem(context.CLIARGS, "extra_vars", [f"resume={RUN_ID}"])
    given = run(STEPS, costs="measured", resume=RUN_ID, wipe=wipe)
    tasks, refusal = decided(given, {"labels": {"binary": "", "costs": "ideal"}})
    assert refusal.endswith(" -e resume= -e wipe=true")
    assert not tasks.run().state.replaces


def test_fewer_services_are_not_offered_if_a_step_has_its_own(run, binary):
    steps = "steps: [{phase: create, with: {services: 50, replicas: 12}}, {phase: await}]"
    refusal = decided(run(steps, REAL, binary=binary), memory=1664)[1]
    assert refusal.endswith(" -e warren_load_worker_kind=hollow")


def test_the_offered_number_of_unequal_services_fits(run, binary, tmp_path):
    (tmp_path / "kinds.yml").write_text("- {replicas: 100}\n" + "- {replicas: 1}\n" * 4)
    given = {"binary": binary, "services_file": str(tmp_path / "kinds.yml")}
    refusal = decided(run(STEPS, REAL, services=20, **given), memory=1264)[1]
    offered = int(refusal.rpartition(" -e services=")[2])
    assert not decided(run(STEPS, REAL, services=offered, **given), memory=1264)[1]


def test_hollow_workers_replace_the_real_ones_of_a_running_sandbox(run, binary):
    given = run("steps: [{phase: create, with: {services: 500}}]", REAL, binary=binary)
    given.variables.raw("load_cluster")["_network"]["running"] = True
    tasks, _refusal = decided(given, memory=1664)
    tasks.run().state.hosts_to_survey = ["localhost"]
    assert memory_fit.refusal(tasks.run()).endswith(" -e warren_load_worker_kind=hollow -e wipe=true")


@pytest.mark.parametrize(("keep", "remedy"), [(True, "leave out warren_load_keep"), (False, "sudo")])
def test_a_power_loss_asks_for_sudo_last(run, binary, monkeypatch, keep, remedy):
    monkeypatch.setattr(sys, "platform", "linux")
    monkeypatch.setattr(sandbox_network.state_folder, "is_root", lambda: False)
    assert remedy in decided(run("leader-loss", binary=binary, fault="power_loss", keep=keep))[1]


def test_a_program_does_not_serve_for_the_simulator(run):
    assert (
        "a Warren program instead of the simulator"
        in decided(run(STEPS, binary="simulator"), {"labels": {"binary": "/w"}})[1]
    )


def test_a_node_of_another_sandbox_is_no_difference(run, binary):
    assert decided(run(STEPS, binary=binary), {"program": {"sha256": OLD}})[1] == ""


def test_no_manager_joins_a_cluster_that_someone_else_started(run, binary):
    cluster = {"_embedded": False, "sandbox": False, "manager_hosts": ["manager-1", "manager-2"]}
    tasks = Tasks(run(STEPS, {"cluster": cluster}, binary=binary, fixed="manager-join"))
    tasks.run().state.surveyed["manager-1"] = {"processes": [{"name": "manager-1", "kind": "manager"}]}
    assert "did not start manager-1, so they add no manager" in tasks("decide_on_cluster")["msg"]


@pytest.mark.parametrize(("host", "fails"), [("worker-1", False), ("manager-1", True)])
def test_only_a_worker_may_be_unreachable_when_a_cluster_is_replaced(run, host, fails):
    tasks = Tasks(run(STEPS, {"cluster": {"_embedded": False}}))
    tasks.host.answers["_process"] = {"failed": True, "unreached": True, "msg": "No route."}
    assert bool(tasks("replace", inventory_hostname=host).get("failed")) == fails
    assert len(tasks.host.called("_process", "stopped")) == 1


def test_the_generator_alone_replaces_a_sandbox(run):
    tasks = Tasks(run(STEPS, {"cluster": {"running": [{"node": "manager-1"}]}}))
    assert survey.hosts_to_replace(tasks.run()) == []
    tasks.run().state.replaces = True
    assert survey.hosts_to_replace(tasks.run()) == ["localhost"]
    tasks.host.answers["_process"] = {"changed": True}
    assert tasks("replace") == {"changed": True}
    assert [call["name"] for call in tasks.host.called("_process", "stopped")] == ["hollow-workers", "manager-1"]


def test_the_plan_says_that_the_memory_check_is_off(run, binary):
    warnings = guards._unchecked_workers(run(STEPS, REAL, binary=binary, container_memory=0), {"localhost": 5})
    assert next(warnings) == "The workers' memory is not checked, because warren_load_container_memory is 0."


@pytest.mark.parametrize(("may_add_workers", "is_unused"), [(False, True), (True, False)])
def test_a_repair_of_hollow_workers_is_unused_without_them(run, binary, may_add_workers, is_unused):
    settings = run(STEPS, REAL, binary=binary).settings | {"repairs": unused.OF_HOLLOW_WORKERS, "hollow_hosts": []}
    reasons = unused.unused_by_cluster(settings, "run", False, may_add_workers=may_add_workers)
    assert (["repairs"] in [names for names, _reason in reasons]) == is_unused


def test_the_command_to_repeat_names_the_program_of_the_running_sandbox(run):
    assert run(STEPS, {"cluster": {"binary": "/w"}}).program_to_repeat == {"warren_load_binary": "/w"}


def test_the_memory_of_a_resumed_run_is_not_checked_again(run, binary):
    tasks, _refusal = decided(run(STEPS, REAL, binary=binary, resume=RUN_ID), memory=100)
    assert memory_fit.need(tasks.run()) == {}


def test_fewer_services_are_not_offered_if_the_scenario_cannot_run_with_them(run, binary, tmp_path):
    (tmp_path / "kinds.yml").write_text("- {replicas: 100, bystander: true}\n- {replicas: 100}\n")
    steps = "steps: [{phase: create}, {phase: await}, {phase: scale, with: {scale_to: 101}}]"
    given = {"binary": binary, "services_file": str(tmp_path / "kinds.yml")}
    with pytest.raises(ScenarioError, match="every service is a bystander"):
        run(steps, REAL, services=1, **given).read_scenario()
    refusal = decided(run(steps, REAL, services=2, **given), memory=1264)[1]
    assert refusal.endswith(" -e warren_load_worker_kind=hollow")


def test_check_mode_names_the_build_that_it_would_start(run, binary, capsys):
    tasks = Tasks(run(STEPS, {"ansible_check_mode": True}, binary=binary))
    for stage in ("check", "begin", "prepare"):
        tasks(stage)
    assert f"warren, sha256 {SHA[:12]}" in " ".join(capsys.readouterr().out.split())


@pytest.mark.parametrize(
    ("running", "other_shape", "surveyed"),
    [(False, False, ["localhost"]), (True, True, ["localhost"]), (True, False, ["manager-1", "worker-1"])],
)
def test_the_generator_is_surveyed_for_sandbox_hosts_that_are_yet_to_be_made(run, running, other_shape, surveyed):
    cluster = {"sandbox": False, "_other_shape": other_shape, "worker_hosts": ["worker-1"]}
    given = run(STEPS, {"cluster": cluster})
    given.variables.raw("load_cluster")["_network"]["running"] = running
    survey.choose_hosts(given, Tasks(given).host)
    assert given.state.hosts_to_survey == surveyed


@pytest.mark.parametrize(("running", "wanted", "differs"), [(1, 3, False), (3, 1, True)])
def test_a_cluster_on_hosts_may_gain_managers_but_not_lose_them(run, running, wanted, differs):
    started = {"labels": {"binary": "", "dialect": "tasks", "managers": str(running)}}
    given = run(STEPS, {"cluster": {"_embedded": False, "sandbox": False}}, managers=wanted)
    refusal = decided(given, started)[1]
    assert f"warren_load_managers={running} instead of {wanted}" in refusal if differs else not refusal
