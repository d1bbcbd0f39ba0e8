# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.rollout_rpcs import UPDATE
from ansible_collections.warren.load.plugins.plugin_utils._run import cluster_lookup
from ansible_collections.warren.load.plugins.plugin_utils.qualify import parts
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import ResultsError
from ansible_collections.warren.load.plugins.plugin_utils.settings import power_loss, sandbox_network
from ansible_collections.warren.load.tests.support.runs import make_run

PROGRAMS = {
    "tls": b"/warren.v1.WarrenAPI/ListContainers /warren.v1.WarrenAPI/UpdateServiceImage",
    "tls-without-update": b"/warren.v1.WarrenAPI/ListContainers",
    "hybrid": b"/warren.v1.WarrenAPI/ListContainers manager-only",
    "script": b"#!/bin/sh\necho --data-dir --manager-only\n",
    "old-script": b"#!/bin/sh\necho --data-dir\n",
    "plaintext": b"/warren.v1.WarrenAPI/ListTasks",
}
NO_RUNC = sandbox_network.Obstacle("runc", "run apt-get install runc", "")
ALWAYS = ["load", "services", "worker-loss", "outage", "power-cut"]


@pytest.fixture
def plan(tmp_path, monkeypatch):
    monkeypatch.setattr(power_loss, "machine_obstacle", lambda: None)
    monkeypatch.setattr(parts, "_cut_obstacle", lambda: "")
    monkeypatch.setattr(sandbox_network, "machine_obstacle", lambda: NO_RUNC)

    def plan(program="tls", only="", facts=None, **settings):
        if program:
            settings["binary"] = str(tmp_path / program)
            (tmp_path / program).write_bytes(PROGRAMS[program])
            (tmp_path / program).chmod(0o755)
        variables, templar, loader = make_run(tmp_path, "load", facts, **settings).variables.context
        own = ("load_cluster", "load_scenario", "warren_load_scenario_file")
        return parts.Planner({name: variables[name] for name in variables if name not in own}, templar, loader).plan(
            only
        )

    return plan


def setting(plan, name):
    return {part.name: part.variables.get(f"warren_load_{name}") for part in plan.parts}


def names(plan):
    return [part.name for part in plan.parts]


def test_only_two_ids_add_parts(plan):
    assert names(plan(fixed="placement,records,failover,manager-outage")) == ALWAYS
    assert names(plan(fixed="manager-join,manager-restart")) == [
        name for name in parts.NAMES if name not in parts.WITH_CONTAINERS
    ]


def test_the_outage_and_the_power_cut_always_have_one_manager(plan):
    managers = setting(plan(fixed="manager-join,manager-restart"), "managers")
    assert managers == {"load": None, "outage": 1, "power-cut": 1} | dict.fromkeys(
        ("services", "worker-loss", "leader-loss", "restart"), 3
    )


def test_the_scale_sizes_only_the_load(plan):
    found = plan(scale="massive", replicas=7)
    assert found.parts[0].does == "the guide's test, with 1000 services"
    for name, small in {"scale": "small", "services": 10, "replicas": 3}.items():
        assert setting(found, name) == dict.fromkeys(ALWAYS, small) | {"load": None}
    assert setting(found, "workers") == dict.fromkeys(ALWAYS, 2) | {"load": None, "services": 100}


def test_only_hollow_workers_are_multiplied_for_the_global_service(plan):
    assert setting(plan(worker_kind="real"), "workers")["services"] == 2


def test_settings_of_faults_do_not_reach_the_parts(plan):
    assert set(setting(plan(fault_seconds=1), "fault_seconds").values()) == {""}


@pytest.mark.parametrize(
    ("settings", "workers"), [({}, 10), ({"scale": "massive"}, 100), ({"worker_kind": "real"}, None)]
)
def test_a_listed_placement_gets_ten_hollow_workers(plan, settings, workers):
    assert setting(plan(fixed="placement", **settings), "workers")["load"] == workers


def test_hollow_workers_follow_the_leader_and_so_do_not_test_that(plan):
    fixed = "manager-join,failover,orphans,records,commands"
    hollow, real = plan(fixed=fixed), plan(fixed=fixed, worker_kind="real")
    assert (setting(hollow, "repairs")["leader-loss"], setting(real, "repairs")["leader-loss"]) == ("failover", None)
    assert (set(hollow.untested_ids), real.untested_ids) == ({"failover", "orphans", "commands"}, ["commands"])


@pytest.mark.parametrize(("program", "leader_loss"), [("plaintext", True), ("tls-without-update", False)])
def test_an_api_without_updates_runs_the_rest(plan, program, leader_loss):
    found = plan(program, fixed="rolling-update")
    assert found.obstacles[UPDATE] == "the API has no UpdateServiceImage"
    assert setting(found, "scenario_file")["services"].endswith("services-without-update.yml")
    assert ("leader-loss" in names(found), found.untested_ids) == (leader_loss, ["rolling-update"])


def test_the_simulator_without_root(plan, monkeypatch):
    monkeypatch.setattr(parts, "_cut_obstacle", lambda: "it needs root")
    found = plan("", fixed="manager-restart")
    assert names(found) == ["load", "services", "worker-loss", "leader-loss"]
    assert list(parts.plan_lines(found, names(found)))[-4:] == [
        "not tested: outage, because it needs root",
        "not tested: restart, because the simulator stores nothing",
        "not tested: power-cut, because the simulator stores nothing",
        "listed as fixed, but tested by no part: manager-restart",
    ]


@pytest.mark.parametrize(
    ("script", "obstacle"),
    [
        ("exit 0", ""),
        (
            "echo 'RTNETLINK answers: Operation not permitted' >&2; exit 2",
            "it needs routing rules, which this machine rejects (RTNETLINK answers: Operation not permitted)",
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
    assert parts._cut_obstacle() == obstacle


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
    assert names(plan(only="outage")) == ["outage"]
    with pytest.raises(ResultsError, match="cannot run, because manager-join is not listed as fixed"):
        plan(only="leader-loss")
    with pytest.raises(ResultsError, match="part is 'outages': give one of load, services"):
        parts.parse_name("outages")


@pytest.mark.parametrize(
    ("platform", "uid", "obstacle"),
    [("darwin", 0, "it needs Linux"), ("linux", 1000, "it needs root"), ("linux", 0, "it needs iproute2")],
)
def test_a_machine_that_cannot_cut_the_network_says_why(monkeypatch, platform, uid, obstacle):
    monkeypatch.setattr(parts.sys, "platform", platform)
    monkeypatch.setattr(parts.os, "geteuid", lambda: uid)
    monkeypatch.setenv("PATH", "/nowhere")
    assert parts._cut_obstacle() == obstacle


def test_a_given_number_of_managers_is_named_as_the_obstacle(plan):
    assert plan(fixed="manager-join", managers=1).obstacles["leader-loss"] == "warren_load_managers is 1"


def test_an_invalid_setting_is_refused_before_any_part_runs(plan):
    with pytest.raises(ResultsError, match=r"^warren_load_scale is custom, which has no preset size"):
        plan(scale="custom")


@pytest.fixture
def with_containerd(plan, monkeypatch):
    monkeypatch.setattr(sandbox_network, "machine_obstacle", lambda: None)
    return plan


def test_only_the_part_worker_has_a_real_worker_and_it_runs_our_image(with_containerd):
    found = with_containerd(image="nginx:latest", scale="massive")
    assert {name: kind for name, kind in setting(found, "worker_kind").items() if kind} == {"worker": "real"}
    assert (setting(found, "image")["worker"], setting(found, "services")["worker"]) == ("", 3)
    assert "worker" in parts.can_overlap(names(found))


def test_a_machine_without_runc_is_told_what_to_do(plan):
    assert plan().obstacles["worker"] == "it needs runc: run apt-get install runc"


@pytest.mark.parametrize(
    ("options", "reason"),
    [
        ({"worker_kind": "hollow"}, "warren_load_worker_kind is hollow"),
        ({"program": ""}, "the simulator has no worker"),
        ({"worker_kind": "real"}, None),
    ],
)
def test_the_part_worker_is_left_out(with_containerd, options, reason):
    found = with_containerd(**options)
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
def test_the_part_hybrid_needs_containers_and_a_build_with_that_mode(with_containerd, options, reason):
    found = with_containerd(**options)
    assert ("hybrid" in names(found), found.obstacles.get("hybrid")) == (reason is None, reason)


def test_the_hybrid_node_is_alone(with_containerd):
    found = with_containerd("hybrid", fixed="manager-join", scale="massive")
    assert [setting(found, name)["hybrid"] for name in ("managers", "workers", "repairs")] == [1, 0, None]
    assert len(parts.can_overlap(names(found))) <= parts.MAX_AT_ONCE


@pytest.mark.parametrize("name", ["hybrid", "worker"])
def test_the_public_settings_of_a_part_give_its_kind_of_node(with_containerd, tmp_path, name):
    """The command that repeats a part's run has no private variable."""
    (part,) = with_containerd("hybrid", only=name).parts
    public = {key.removeprefix("warren_load_"): value for key, value in part.variables.items() if key[0] != "_"}
    variables, templar, loader = make_run(tmp_path, "load", binary=str(tmp_path / "hybrid")).variables.context
    settings = cluster_lookup.derive(variables, templar, loader, public)
    assert (settings["_hybrid"], settings["errors"]) == (name == "hybrid", [])


def test_a_scorecard_of_an_earlier_release_resumes_without_the_newer_parts(with_containerd):
    found = with_containerd("hybrid")
    assert names(parts.as_begun(found, ALWAYS)) == ALWAYS
    assert set(names(parts.as_begun(found, [*ALWAYS, "worker"]))) == {*ALWAYS, "worker"}
    assert parts.as_begun(found, names(found)) == found
