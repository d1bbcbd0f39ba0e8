# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.rollout_rpcs import UPDATE
from ansible_collections.warren.load.plugins.plugin_utils.plan import scenario_files
from ansible_collections.warren.load.plugins.plugin_utils.qualify import machine_needs, parts
from ansible_collections.warren.load.plugins.plugin_utils.results.results_error import ResultsError
from ansible_collections.warren.load.plugins.plugin_utils.run import cluster_lookup
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster import sandbox_network
from ansible_collections.warren.load.tests.support.qualifications import begun, names, refusal, setting
from ansible_collections.warren.load.tests.support.runs import make_run

NO_RUNC = sandbox_network.NetworkObstacle("runc", "run apt-get install runc", "")
ALWAYS = ["load", "services", "worker", "worker-loss", "outage", "power-cut"]


@pytest.fixture(autouse=True)
def _no_reproducers(tmp_path, monkeypatch):
    """test_reproducers.py plans those."""
    monkeypatch.setattr(scenario_files, "REPRODUCERS", tmp_path / "none")


def test_only_two_ids_add_parts_that_are_no_reproducers(plan):
    assert names(plan(fixed="placement,records,failover,manager-outage")) == ALWAYS
    assert names(plan(fixed="manager-join,manager-restart")) == [
        name for name in parts.NAMES if name not in parts.ON_HYBRID_NODE
    ]


def test_the_outage_and_the_power_cut_always_have_one_manager(plan):
    managers = setting(plan(fixed="manager-join,manager-restart"), "managers")
    assert managers == {"load": None, "worker": 1, "outage": 1, "power-cut": 1} | dict.fromkeys(
        ("services", "worker-loss", "leader-loss", "restart"), 3
    )


def test_the_scale_sizes_only_the_load(plan):
    found = plan(scale="massive", replicas=7)
    assert found.parts[0].does == "the guide's test, with 1000 services"
    for name, small in {"scale": "small", "replicas": 3}.items():
        assert setting(found, name) == dict.fromkeys(ALWAYS, small) | {"load": None}
    assert setting(found, "services") == dict.fromkeys(ALWAYS, 10) | {"load": None, "worker": 3}
    assert setting(found, "workers") == dict.fromkeys(ALWAYS, 2) | {"load": None, "services": 40, "worker": 1}


def test_only_hollow_workers_are_multiplied_for_the_global_service(plan):
    assert setting(plan(worker_kind="real"), "workers")["services"] == 2


def test_settings_of_faults_do_not_reach_the_parts(plan):
    assert set(setting(plan(fault_seconds=1), "fault_seconds").values()) == {""}


def test_hollow_workers_follow_the_leader(plan):
    fixed = "manager-join"
    hollow, real = plan(fixed=fixed), plan(fixed=fixed, worker_kind="real")
    assert (setting(hollow, "repairs")["leader-loss"], setting(real, "repairs")["leader-loss"]) == ("failover", None)


@pytest.mark.parametrize(("program", "leader_loss"), [("plaintext", True), ("tls-without-update", False)])
def test_an_api_without_updates_runs_the_rest(plan, program, leader_loss):
    found = plan(program)
    assert found.obstacles[UPDATE] == "the API has no UpdateServiceImage"
    assert setting(found, "scenario_file")["services"].endswith("services-without-update.yml")
    assert ("leader-loss" in names(found)) == leader_loss


def test_the_simulator_without_root(plan, monkeypatch):
    monkeypatch.setattr(machine_needs, "of_outage", lambda: machine_needs.ROOT)
    found = plan("")
    assert names(found) == ["load", "services", "worker-loss", "leader-loss"]
    assert list(parts.plan_lines(found, names(found)))[-3:] == [
        "not tested: outage, because it needs root",
        "not tested: restart, because the simulator stores nothing",
        "not tested: power-cut, because the simulator stores nothing",
    ]


@pytest.mark.parametrize(
    ("script", "obstacle"),
    [
        ("exit 0", None),
        (
            "echo 'RTNETLINK answers: Operation not permitted' >&2; exit 2",
            "routing rules, which this machine rejects (RTNETLINK answers: Operation not permitted)",
        ),
    ],
    ids=["accepted", "rejected"],
)
def test_the_outage_needs_a_machine_that_accepts_routing_rules(tmp_path, monkeypatch, script, obstacle):
    (tmp_path / "ip").write_text(f"#!/bin/sh\n{script}\n")
    (tmp_path / "ip").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr("sys.platform", "linux")
    monkeypatch.setattr("os.geteuid", lambda: 0)
    assert getattr(machine_needs.of_outage(), "what", None) == obstacle


def test_a_small_inventory_says_what_it_lacks(plan):
    groups = {"managers": ["m"], "workers": ["w"], "generators": ["localhost"], "all": ["m", "w", "localhost"]}
    hosts = {"m": {"ansible_host": "10.0.0.1"}, "w": {"ansible_host": "10.0.0.2"}, "localhost": {}}
    found = plan(sandbox=False, fixed="manager-join", facts={"groups": groups, "hostvars": hosts})
    assert names(found) == ["load", "services", "outage"]
    assert [found.obstacles[name] for name in ("hybrid", "worker-loss", "leader-loss", "power-cut")] == [
        "it needs the sandbox",
        "it needs two worker hosts",
        "it needs three manager hosts",
        "it needs the sandbox",
    ]


def test_one_part(plan):
    assert names(plan(only=("outage",))) == ["outage"]
    with pytest.raises(ResultsError, match="cannot run, because manager-join is not listed as fixed"):
        plan(only=("load", "leader-loss"))


@pytest.mark.parametrize("value", ["outage,load", "load, outage,load", ["outage", "load"], '["load", "outage"]'])
def test_a_list_of_parts(plan, value):
    found = plan(only=parts.parse_names(value))
    assert (names(found), found.only) == (["load", "outage"], ("load", "outage"))


@pytest.mark.parametrize("value", ["nothing", "load,", [], ["load", ["outage"]], {"load": 1}, True])
def test_anything_else_is_no_list_of_parts(value):
    with pytest.raises(ResultsError, match="give one or more of load, services"):
        parts.parse_names(value)


def test_a_misspelled_name_is_corrected():
    with pytest.raises(ResultsError, match=r"did you mean outage,lost-updates\?"):
        parts.parse_names("outage,lost-update")


def test_a_list_of_all_parts_leaves_none_out(plan):
    assert plan(only=tuple(ALWAYS)) == plan()


def test_a_script_gets_the_managers_of_its_dialect(plan):
    assert "leader-loss" not in names(plan("tls-script"))
    assert ("leader-loss" in names(plan("old-script")), UPDATE in plan("old-script").obstacles) == (True, True)


@pytest.mark.parametrize(
    ("platform", "uid", "obstacle"),
    [("darwin", 0, "Linux"), ("linux", 1000, "root"), ("linux", 0, "iproute2")],
)
def test_a_machine_that_cannot_cut_the_network_says_why(monkeypatch, platform, uid, obstacle):
    monkeypatch.setattr(machine_needs.sys, "platform", platform)
    monkeypatch.setattr(machine_needs.os, "geteuid", lambda: uid)
    monkeypatch.setenv("PATH", "/nowhere")
    assert getattr(machine_needs.of_outage(), "what", None) == obstacle


def test_a_given_number_of_managers_is_named_as_the_obstacle(plan):
    assert plan(fixed="manager-join", managers=1).obstacles["leader-loss"] == "warren_load_managers is 1"


def test_an_invalid_setting_is_refused_before_any_part_runs(plan):
    with pytest.raises(ResultsError, match=r"^warren_load_scale is custom, which has no preset size"):
        plan(scale="custom")


def test_only_the_part_worker_has_a_real_worker_and_it_runs_our_image(plan):
    found = plan(image="nginx:latest", scale="massive")
    assert {name: kind for name, kind in setting(found, "worker_kind").items() if kind} == {"worker": "real"}
    assert (setting(found, "image")["worker"], setting(found, "services")["worker"]) == ("", 3)
    assert "worker" in parts.can_overlap(found, names(found))


def test_the_part_worker_starts_before_the_shorter_faults(plan):
    found = plan()
    assert parts.can_overlap(found, names(found))[:2] == ["services", "worker"]


def test_a_machine_without_runc_is_refused_with_the_command_for_the_rest(plan, monkeypatch):
    monkeypatch.setattr(sandbox_network, "machine_obstacle", lambda: NO_RUNC)
    text, command = refusal(plan, "hybrid").split(":\n")
    assert text.startswith("The parts worker, hybrid and features need runc: run apt-get install runc.")
    rest = parts.parse_names(command.rpartition(" -e part=")[2])
    assert names(plan("hybrid", only=rest)) == ["load", "services", "worker-loss", "outage", "power-cut"]
    assert refusal(plan, only=("worker",)) == "The part worker needs runc: run apt-get install runc."
    assert "worker" not in names(plan(worker_kind="hollow"))


@pytest.mark.parametrize(("name", "probe"), [("outage", "of_outage"), ("power-cut", "of_power_cut")])
def test_a_machine_that_cannot_inject_a_fault_is_refused(plan, monkeypatch, name, probe):
    monkeypatch.setattr(machine_needs, probe, lambda: machine_needs.Need("a device", "use a VM"))
    message = refusal(plan)
    assert message.startswith(f"The part {name} needs a device: use a VM.")
    assert message.endswith(f" -e part={','.join(other for other in ALWAYS if other != name)}")


@pytest.mark.parametrize(
    ("options", "reason"),
    [
        ({"worker_kind": "hollow"}, "warren_load_worker_kind is hollow"),
        ({"program": ""}, "the simulator has no worker"),
        ({"worker_kind": "real"}, None),
    ],
)
def test_the_part_worker_is_left_out(plan, options, reason):
    found = plan(**options)
    assert ("worker" in names(found), found.obstacles.get("worker")) == (False, reason)


@pytest.mark.parametrize(
    ("options", "reason"),
    [
        ({"program": "hybrid"}, None),
        ({"program": "hybrid", "worker_kind": "real", "managers": 1, "workers": 5}, None),
        ({"program": "script"}, None),
        ({"program": "old-script"}, "the build has no hybrid mode"),
        ({"program": "plaintext"}, "the build has no hybrid mode"),
        ({"program": "hybrid", "worker_kind": "hollow"}, "warren_load_worker_kind is hollow"),
        ({"program": ""}, "the simulator has no worker"),
    ],
)
def test_the_part_hybrid_needs_containers_and_a_build_with_that_mode(plan, options, reason):
    found = plan(**options)
    assert ("hybrid" in names(found), found.obstacles.get("hybrid")) == (reason is None, reason)


def test_the_hybrid_node_is_alone(plan):
    found = plan("hybrid", fixed="manager-join", scale="massive", managers=3)
    assert [setting(found, name)["hybrid"] for name in ("managers", "workers", "repairs")] == [1, 0, None]
    assert len(parts.can_overlap(found, names(found))) <= parts.MAX_AT_ONCE


@pytest.mark.parametrize("name", ["hybrid", "worker"])
def test_the_public_settings_of_a_part_give_its_kind_of_node(plan, tmp_path, name):
    """The command that repeats a part's run has no private variable."""
    (part,) = plan("hybrid", only=(name,)).parts
    public = {key.removeprefix("warren_load_"): value for key, value in part.variables.items() if key[0] != "_"}
    variables, templar, loader = make_run(tmp_path, "load", binary=str(tmp_path / "hybrid")).variables.context
    settings = cluster_lookup.derive(variables, templar, loader, public)
    assert (settings["_hybrid"], settings["errors"]) == (name == "hybrid", [])


def test_a_finished_scorecard_of_an_earlier_release_opens_without_the_parts_that_it_lacks(plan):
    order = ["load", "services", "worker-loss"]
    assert names(plan("hybrid", resumed=begun(order, [], {}))) == order


@pytest.mark.parametrize(("pending", "identity"), [(["services"], {}), ([], {parts.CHOSEN: ["load"]})])
def test_any_other_is_resumed_only_with_the_list_of_its_parts(plan, pending, identity):
    series = begun(["load", "services", "worker-loss"], pending, identity)
    assert refusal(plan, resumed=series).endswith(" -e part=load,services,worker-loss")
    assert names(plan(only=tuple(series.order()), resumed=series)) == series.order()
