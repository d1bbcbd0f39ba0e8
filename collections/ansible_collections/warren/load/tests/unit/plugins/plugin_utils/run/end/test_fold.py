# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.sampler import counters
from ansible_collections.warren.load.plugins.plugin_utils.plan.expansion import built_in_steps
from ansible_collections.warren.load.plugins.plugin_utils.run.end.fold import fold
from ansible_collections.warren.load.tests.support.observations import observations_of

CREATED = {"measurements": {"created": 50, "duration": 1.5}, "audit": {}, "stopped": None, "problems": []}
NOTHING: dict[str, dict[str, Any]] = {name: {} for name in ("create", "await", "latency", "throughput", "cleanup")}


def outcome(records, scenario="load", broken=None, **observed):
    return fold(built_in_steps(scenario), records, broken or {}, observations_of(**observed))


def statuses(found: dict[str, Any]) -> dict[str, str]:
    return {phase["name"]: phase["status"] for phase in found["phases"]}


def test_a_run_that_went_well() -> None:
    audit = {"generator": {"valid": True}}
    latency = {"measurements": {"calls": 9}, "audit": audit, "stopped": None, "problems": ["Two calls were late"]}
    found = outcome(NOTHING | {"create": CREATED, "latency": latency}, resources={"ended": 0}, hollow={"sent": 3})
    assert found["measurements"].pop("kept")["goroutines"]["unjudged"] == "no manager was sampled"
    assert found["measurements"] == {
        "create": CREATED["measurements"],
        "latency": {"calls": 9},
        "resources": {"ended": 0, "peaks": {}, "manager_rss_max": None, "worker_rss_max": None},
        "hollow": {"sent": 3},
    }
    assert found["audit"] == audit
    assert found["problems"] == ["Two calls were late"]
    assert found["phases"][3] == {"name": "create", "status": "ok", "duration": 1.5, "error": ""}
    assert statuses(found) == {
        "preflight": "ok",
        "lock": "ok",
        "plan": "ok",
        "create": "ok",
        "await": "skipped",
        "latency": "ok",
        "cleanup": "skipped",
        "resources": "ok",
    }


def test_a_phase_that_broke_or_stopped_early_has_failed() -> None:
    stopped = CREATED | {"stopped": "the deadline of 9 s has passed"}
    found = outcome(NOTHING | {"create": stopped}, broken={"preflight": "No leader.", "await": ""})
    assert found["phases"][0] == {"name": "preflight", "status": "failed", "duration": None, "error": "No leader."}
    assert found["phases"][3]["error"] == "the deadline of 9 s has passed"
    assert statuses(found)["create"] == "failed"
    assert statuses(found)["await"] == "skipped"
    assert statuses(found)["lock"] == "ok"
    assert statuses(found)["plan"] == "skipped"


def test_a_cluster_that_had_containers_before_the_run() -> None:
    preflight = {"containers": {"running": 12, "pending": 1}}
    assert statuses(outcome(NOTHING | {"preflight": preflight, "create": CREATED}))["preflight"] == "ok"


def test_a_run_whose_cluster_did_not_come_up() -> None:
    found = outcome(NOTHING, broken={"bring-up": "manager-1 cannot start."})
    assert found["phases"][0] == {
        "name": "bring-up",
        "status": "failed",
        "duration": None,
        "error": "manager-1 cannot start.",
    }
    reached = [name for name, status in statuses(found).items() if status == "ok"]
    assert reached == ["lock"]


def test_a_task_of_no_phase_that_failed_is_told_too() -> None:
    found = outcome(NOTHING | {"create": CREATED}, broken={"Some task": "It broke."})
    assert statuses(found)["Some task"] == "failed"
    assert statuses(found)["plan"] == "ok"


def test_of_a_throughput_test_the_planned_calls_are_judged() -> None:
    planned = {"calls": 100}
    found = outcome(
        NOTHING | {"throughput": {"measurements": {"planned": planned, "duration": 2.0}}}, scenario="api-throughput"
    )
    assert found["measurements"] == {"throughput": {"planned": planned, "duration": 2.0}, "latency": planned}
    assert "latency" not in statuses(found)
    assert statuses(found)["throughput"] == "ok"
    assert (
        "latency" not in outcome({"throughput": {"measurements": {"planned": None}}}, "api-throughput")["measurements"]
    )


def test_what_other_programs_took_from_a_manager_is_in_the_audit() -> None:
    def audit(*waits: float) -> dict[str, Any]:
        rows = [{"name": f"manager-{n}", "disturbed": {"value": wait}} for n, wait in enumerate(waits, 1)]
        return dict(
            outcome(NOTHING, resources={"managers": [*rows, {"name": "manager-9", "disturbed": None}]})["audit"]
        )

    assert audit(40, 199) == {}
    found = audit(40, 412)["managers"]
    assert found["disturbed"] == 0.412
    assert found["disturbance"].startswith("manager-2 waited for a CPU about 41 %")


def folded(run, records, **observed):
    steps = run("steps: [{phase: create}, {phase: await}]").schedule.steps
    return fold(steps, records, {}, observations_of(**observed))["measurements"]


@pytest.mark.parametrize(
    ("observed", "attempts"),
    [
        ({}, 4),
        ({"has_hollow_workers": True, "has_both_kinds": True}, 4),
        ({"has_hollow_workers": True}, None),
        ({"simulated": True}, None),
    ],
)
def test_unexplained_failed_starts_count_only_with_real_workers(run, observed, attempts):
    awaited = {"measurements": {"expected": 3, "ever_running": 0, "failed_starts": {"worker-1": 4}}}
    assert folded(run, {"await": awaited}, **observed).get("failed_starts", {}).get("attempts") == attempts


@pytest.mark.parametrize(
    ("observed", "wasted"), [({}, ["idle_cpu"]), ({"simulated": True}, []), ({"fault_target": "leader"}, [])]
)
def test_waste_is_reported_only_of_an_undisturbed_warren(run, observed, wasted):
    manager = {
        "name": "manager-1",
        "kind": "manager",
        "restarts": 0,
        "counters": {"cpu": counters.encode({990: 0, 1000: 10}, [])},
    }
    created = {"measurements": {"created": 50, "first_sent": 1000.5}}
    cost = folded(run, {"create": created}, resources={"managers": [manager]}, **observed).get("cost", {})
    assert [row["what"] for row in cost.get("waste", [])] == wasted
