# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Beside the user's services, a run only puts load on the cluster."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.run.nodes import worker_hosts
from ansible_collections.warren.load.tests.support.runs import Tasks

SHOP = {"services_foreign": ["shop"]}
RISK = "could stop the containers of 1 service that no load test created (shop)"
LOAD = "{phase: create}, {phase: await}"
TWO_FAULTS = f"""
settings: {{fault_target: leader}}
steps: [{LOAD}, {{id: a, phase: faults, with: {{fault: pause, fault_anyway: true}}}}, {{id: b, phase: faults}}]
"""


@pytest.fixture
def beside_shop(run):
    def make(scenario, facts=None, **settings):
        hosts = {"localhost": {"ansible_connection": "local"}, "m": {}, "w1": {}, "w2": {}}
        groups = {"all": list(hosts), "managers": ["m"], "workers": ["w1", "w2"], "generators": ["localhost"]}
        facts = {"groups": groups, "hostvars": hosts, **(facts or {})}
        tasks = Tasks(run(scenario, facts, **{"sandbox": False, "allow_foreign": True, **settings}))
        tasks.host.answers["cluster_info"] = SHOP
        tasks.host.answers["preflight"] |= SHOP
        assert not tasks("check").get("failed")
        return tasks

    return make


@pytest.mark.parametrize(
    ("scenario", "settings", "kind"),
    [
        ("leader-loss", {}, "cut"),
        ("worker-loss", {}, "kill"),
        ("worker-loss", {"fault": "memory_pressure", "fault_memory": 9}, "memory_pressure"),
        (TWO_FAULTS, {}, "cut"),
    ],
)
def test_a_fault_is_refused_after_one_look_at_the_cluster(beside_shop, scenario, settings, kind):
    tasks = beside_shop(scenario, **settings)
    assert tasks("begin")["msg"] == (
        f"Fault `{kind}` {RISK}: use a cluster without such services, or set warren_load_fault_anyway to true to "
        "accept that."
    )
    assert [module for module, _given, _time in tasks.host.calls] == ["cluster_info"]


def test_one_refusal_names_both_settings(beside_shop):
    message = beside_shop("leader-loss", allow_foreign=False)("begin")["msg"]
    assert "set warren_load_allow_foreign and warren_load_fault_anyway to true" in message


@pytest.mark.parametrize(
    ("scenario", "settings", "warnings"),
    [
        ("load", {}, []),
        (f"steps: [{LOAD}, {{phase: kill_containers}}]", {}, []),
        ("leader-loss", {"fault_anyway": True}, ["Fault `cut` may stop the containers of shop."]),
    ],
)
def test_load_and_a_fault_that_the_user_accepts_go_ahead(beside_shop, scenario, settings, warnings):
    tasks = beside_shop(scenario, **settings)
    assert [tasks(stage).get("msg") for stage in ("begin", "prepare")] == [None, None]
    assert [note for note in tasks.run().state.plan["notes"] if "shop" in note] == warnings


def test_preflight_refuses_a_service_that_the_first_look_missed(beside_shop):
    tasks = beside_shop("leader-loss")
    tasks.host.answers["cluster_info"] = {"failed": True}
    assert not tasks("begin").get("failed")
    assert RISK in tasks("prepare")["msg"]


def test_check_mode_gives_the_reason_after_the_plan(beside_shop):
    tasks = beside_shop("leader-loss", {"ansible_check_mode": True, "generator_python": "python3"})
    for stage in ("begin", "prepare"):
        tasks(stage)
    assert tasks.run().state.plan
    assert RISK in tasks.run().first_error


@pytest.mark.parametrize(("running", "replaced"), [(True, False), (True, True), (False, False)])
def test_a_sandbox_is_asked_if_its_services_would_meet_the_fault(run, running, replaced):
    nodes = [{"node": "manager-1", "labels": {}}] * running
    tasks = Tasks(run("leader-loss", {"cluster": {"_embedded": True, "running": nodes}}, allow_foreign=True))
    tasks.host.answers["cluster_info"] = SHOP
    tasks.run().state.replaces = replaced
    assert (RISK in tasks("begin").get("msg", "")) == (running and not replaced)


@pytest.mark.parametrize(("cpu", "refused"), [(4, False), (8, True)])
def test_a_running_worker_is_not_restarted_with_another_size(beside_shop, cpu, refused):
    tasks = beside_shop("load", {"cluster": {"worker_kind": "real"}})
    report = {"processes": [{"name": "w1", "labels": {"role": "worker", "cpu": "4"}}]}
    worker_hosts.note_running_worker(tasks.run(inventory_hostname="w1", worker_cpu=cpu), report)
    assert tasks("begin").get("msg", "").startswith("Restarting w1 with another worker_cpu") == refused


def test_a_reproducer_counts_as_a_fault(beside_shop):
    tasks = beside_shop("load")
    result = tasks("begin", load_cluster=tasks.run().settings | {"_reproduces": "removed-nodes"})
    assert result["msg"].startswith(f"The reproducer of removed-nodes {RISK}")
