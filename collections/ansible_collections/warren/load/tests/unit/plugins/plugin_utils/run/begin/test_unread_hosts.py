# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A listed host owes its verdicts, unless it may be missing or --limit leaves it out."""

from __future__ import annotations

import shlex

import pytest

from ansible_collections.warren.load.tests.support.runs import Tasks

WORKERS = [f"w{number}" for number in range(10)]
GONE = {"failed": True, "unreachable": True, "msg": "Connection refused"}


def report(name):
    kind = "worker" if name in WORKERS else "manager"
    process = {"name": name, "kind": kind, "node_id": name, "pid": 1, "program": None, "api_addresses": []}
    return {
        "host": {"name": name, "machine": name, "process_space": name, "disk_path": "/state"},
        "processes": [] if name == "localhost" else [process | {"containerd": "/socket" if name in WORKERS else ""}],
        "_runtimes": {"foreign": [], "default": "/socket", "usable": True, "answers": True},
    }


@pytest.fixture
def prepared(run):
    def make(reports=None, samplers=None, ready=WORKERS, left_out=(), scenario="steps: [{phase: create}]"):
        hosts = {"localhost": {"ansible_connection": "local"}, "m1": {}, **{name: {} for name in WORKERS}}
        groups = {"all": list(hosts), "managers": ["m1"], "workers": WORKERS, "generators": ["localhost"]}
        facts = {"groups": groups, "hostvars": hosts} | ({"ansible_limit": "all"} if left_out else {})
        tasks = Tasks(run(scenario, facts, sandbox=False))
        tasks.host.answers["preflight"] |= {"leader": "m1", "workers_ready": ready}
        tasks("check")
        tasks("begin")
        included = [name for name in tasks.run().state.hosts_to_watch if name not in left_out]
        for name in included:
            tasks.host.answers["host_info"] = (reports or {}).get(name) or report(name)
            tasks("inspect", inventory_hostname=name)
        for name in included:
            tasks.host.answers["sampler"] = (samplers or {}).get(name) or {"pid": 7}
            tasks("watch", name)
        tasks("prepare")
        return tasks

    return make


def offered(tasks):
    return set(shlex.split(tasks.run().first_error.splitlines()[-1]))


def test_a_manager_without_a_login_is_refused_with_its_endpoint(prepared):
    tasks = prepared({"m1": GONE}, {"m1": GONE})
    assert tasks.run().first_error.startswith("m1 is listed, but cannot be measured: Ansible cannot log in")
    assert offered(tasks) >= {"--limit=all,localhost,!m1", "warren_load_endpoint=m1:8080"}
    assert tasks.run().state.plan is None


@pytest.mark.parametrize(
    ("sampler", "reason"),
    [
        ({"failed": True, "msg": "No space left"}, "No space left"),
        ({"pid": 7, "_unreadable": {"w3": ["process"]}}, "the worker's process was not found"),
    ],
)
def test_one_reachable_worker_of_ten_cannot_be_spared(prepared, sampler, reason):
    tasks = prepared(samplers={"w3": sampler})
    assert tasks.run().first_error.startswith(f"w3 is listed, but cannot be measured: {reason}")
    assert "--limit=all,localhost,!w3" in offered(tasks)
    assert tasks.host.called("preflight")[0]["to_spare"] == 0


@pytest.mark.parametrize("how", [{"reports": {"w3": GONE}, "samplers": {"w3": GONE}}, {"left_out": ["w3"]}])
def test_the_other_hosts_owe_everything_beside_an_excused_one(prepared, how):
    tasks = prepared(ready=[name for name in WORKERS if name != "w3"], **how)
    assert not tasks.run().errors
    assert tasks.host.called("preflight")[0]["to_spare"] == 1
    (crashes,) = (entry for entry in tasks.run().state.plan["owed"] if entry["id"] == "process-stability")
    assert (crashes["processes"], crashes.get("partial")) == ({"managers": 1, "workers": 9}, None)


def test_more_unreachable_workers_than_allowed_are_refused(prepared):
    gone = dict.fromkeys(("w3", "w5"), GONE)
    assert prepared(gone, gone).run().first_error.startswith("w3, w5 are listed, but cannot be measured")


def test_another_worker_does_not_stand_in_for_one_that_hangs(prepared):
    tasks = prepared(ready=[*WORKERS[1:], "stranger"])
    assert tasks.run().first_error.startswith("Warren does not list w0 as ready")


def test_a_scenario_that_ends_containers_must_see_them(prepared):
    blind = report("w3") | {"_runtimes": {"foreign": [], "default": "/socket", "usable": False, "answers": True}}
    tasks = prepared({"w3": blind}, scenario="steps: [{phase: create}, {phase: await}, {phase: settle}]")
    assert "on w3 it lacks root or the program ctr" in tasks.run().first_error
