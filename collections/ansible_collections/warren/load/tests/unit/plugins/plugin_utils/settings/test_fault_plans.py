# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.faults.watchdog import MAX_DURATION
from ansible_collections.warren.load.plugins.plugin_utils.settings.fault_plans import (
    candidates,
    describe_fault,
    estimate_recovery,
    explain_effects,
    fault_plan,
    generator_host_errors,
    restart_errors,
)
from ansible_collections.warren.load.plugins.plugin_utils.settings.values import Public


def planned(role="leader", there=3, services=50, rate=0.0, endpoint="", **values):
    """The plan, and the sentences against it."""
    given = {
        f"warren_load_fault{name and '_'}{name}": value for name, value in values.items() if name != "clock_factor"
    }
    public = Public(given | {"warren_load_clock_factor": values.get("clock_factor")})
    plan = fault_plan(public, role, there, services, rate, endpoint)
    return plan, public.errors


def test_creates_surround_the_fault():
    plan, errors = planned()
    assert errors == []
    assert (plan["after"], plan["last"], plan["span"], plan["create_rate"]) == (30.0, 30.0, 50.0, 1.0)
    plan, _errors = planned("worker", 5, services=160)
    assert (plan["after"], plan["span"], plan["create_rate"]) == (60.0, 80.0, 2.0)
    plan, _errors = planned(**{"": "pause"}, seconds=40, after=10)
    assert (plan["last"], plan["span"]) == (50.0, 70.0)
    plan, _errors = planned("worker", 5, count=3, seconds=15, after=10)
    assert plan["last"] == 40.0  # a killed one is gone at once, the next two follow
    assert planned(rate=2, services=100)[0]["span"] == 50.0


@pytest.mark.parametrize(
    ("given", "sentence"),
    [
        (
            {"there": 1, "": "kill"},
            "The cluster has one manager, so no other manager can take over after the fault `kill`: leave",
        ),
        (
            {"role": "follower", "there": 3, "count": 2},
            "The fault `kill` hits 2 of 3 managers, which leaves 1, but electing a leader needs 2",
        ),
        (
            {"role": "worker", "there": 2, "count": 2},
            "Not enough workers are left: the fault `kill` hits 2 of 2 workers, which leaves 0",
        ),
        ({"endpoint": "10.0.0.1:8080"}, "A fault needs access to the target hosts"),
        (
            {"count": 2, "there": 5},
            "warren_load_fault_count is 2, but a cluster has only one leader: set it to 1, or set "
            "warren_load_fault_target to",
        ),
        (
            {"seconds": MAX_DURATION + 1},
            f"warren_load_fault_seconds is '3601.0': give a time from 0.1 seconds to {MAX_DURATION:g} seconds",
        ),
    ],
)
def test_what_is_refused_at_once(given, sentence):
    _plan, errors = planned(**given)
    assert len(errors) == 1
    assert errors[0].startswith(sentence)
    assert errors[0].endswith(".")


def test_a_slow_clock_cannot_stretch_a_fault_beyond_the_limit():
    public = Public({"warren_load_clock_factor": 0.01})
    fault_plan(public, "leader", 1, 50, 0, "")
    assert public.errors == [
        "warren_load_clock_factor makes the fault last 4500 s, but the limit is 3600 s: set warren_load_fault_seconds."
    ]


def test_the_only_manager_is_cut_off_for_longer_than_the_timeout_for_nodes():
    plan, errors = planned(there=1)
    assert (errors, plan["kind"], plan["seconds"]) == ([], "cut", 45)
    assert describe_fault(plan).endswith("for 45 s, which outlasts v1.6.0's timeout for nodes")
    assert list(generator_host_errors(plan | {"candidates": [{"name": "m1", "host": "m1"}]}, "m1")) == []


def test_what_is_done_all_the_same():
    assert planned(there=1, anyway=True, **{"": "kill"})[1] == []
    assert planned(there=1, **{"": "slow_disk"})[1] == []


def test_the_plan_says_what_will_be():
    plan, _errors = planned()
    assert describe_fault(plan) == "kill of the leader, 30 s after the first create, for good"
    assert "a killed manager joins again with a clean directory" in explain_effects(plan)[1]
    assert estimate_recovery(plan, 1.0, 1.0) == (30.0, 59.0)
    rolling, _errors = planned("worker", 5, count=3, seconds=15)
    assert (rolling["last"], estimate_recovery(rolling, 1.0, 1.0)[0]) == (90.0, 30.0)
    plan, _errors = planned("worker", 5, count=2, **{"": "cut"})
    assert describe_fault(plan) == "cut of 2 workers, one after another, 60 s after the first create, for 90 s"
    assert explain_effects(plan)[0].startswith("Warren v1.6.0 marks a worker down 30 to 40 s after its last heartbeat")
    assert "within 30 s if the controller dies" in explain_effects(plan)[-1]


@pytest.mark.parametrize(("managers", "defect"), [(3, "failover"), (1, "manager-outage")])
def test_the_plan_assumes_a_defect_unless_it_is_listed(managers, defect):
    plan, _errors = planned(there=managers)
    assert f"add {defect} to warren_load_fixed" in explain_effects(plan)[0]
    assert "v1.6.0" not in " ".join(explain_effects(plan, [defect]))


def test_a_worker_is_silent_for_long_enough_to_be_missed():
    assert planned("worker", 5, **{"": "pause"})[0]["seconds"] == 90.0
    assert planned("worker", 5, **{"": "pause"}, clock_factor=10)[0]["seconds"] == 9.0
    assert planned("worker", 5, **{"": "slow_disk"})[0]["seconds"] == 20.0
    plan, _errors = planned("worker", 5, **{"": "pause"}, seconds=30)
    assert plan["noticed"] is False
    assert "may not notice such a short fault" in explain_effects(plan)[0]
    assert planned("worker", 5, **{"": "pause"}, seconds=30, clock_factor=2)[0]["noticed"] is True


def test_a_fault_that_would_hit_the_load_as_well():
    plan, _errors = planned(**{"": "cut"})
    plan["candidates"] = [{"name": "m1", "host": "m1"}, {"name": "m2", "host": "m2"}]
    assert list(generator_host_errors(plan, "gen")) == []
    (sentence,) = generator_host_errors(plan, "m1")
    assert sentence.startswith(
        "The load is sent from the host of m1, which the fault `cut` would hit as well: put another"
    )
    assert list(generator_host_errors({**plan, "kind": "kill"}, "m1")) == []
    assert list(generator_host_errors({**plan, "anyway": True}, "m1")) == []


def test_who_can_be_hit_and_where():
    plan, _errors = planned(**{"": "cut"})
    samplers = [
        {
            "host": "m1",
            "dir": "/state/c/runs/sampler",
            "processes": [{"name": "m1", "pid_file": "/state/c/m1/pid.json"}, {"name": "other", "pid_file": "/x"}],
        },
        {"host": "w1", "dir": "/w/c/runs/sampler", "processes": [{"name": "w1", "pid_file": "/w/c/w1/pid.json"}]},
    ]
    managers = [{"name": "m1", "api_address": "10.0.0.1:8080", "raft_address": "10.0.0.1:7946"}]
    (found,) = candidates(plan, samplers, {"m1": "m1", "m2": "m2"}, managers)
    assert (found["name"], found["host"], found["dir"]) == ("m1", "m1", "/state/c/faults")
    assert found["ask"]["addresses"] == ["10.0.0.1:8080", "10.0.0.1:7946"]
    assert found["ask"]["shares_kernel"] is True
    assert found["ask"]["anyway"] is False
    (found,) = candidates(plan | {"own_kernel": ["w1"]}, samplers, {"w1": "w1"}, managers)
    assert found["ask"]["shares_kernel"] is False
    assert found["ask"]["addresses"] == ["10.0.0.1:8080"]  # it listens nowhere
    # Who leads calls the others, and theirs may be other ports.
    managers.append({"name": "m2", "api_address": "10.0.0.2:8081", "raft_address": "10.0.0.2:7947"})
    (found,) = candidates(plan, samplers, {"m1": "m1", "m2": "m2"}, managers)
    assert found["ask"]["addresses"] == ["10.0.0.1:8080", "10.0.0.2:8081", "10.0.0.1:7946", "10.0.0.2:7947"]
    (found,) = candidates(plan, samplers, {"w1": "w1"}, managers)
    assert found["ask"]["addresses"] == ["10.0.0.1:8080", "10.0.0.2:8081"]
    (found,) = candidates(planned(anyway=True)[0], samplers, {"m1": "m1"}, managers)
    assert found["ask"]["anyway"] is True


@pytest.mark.parametrize(
    ("role", "nodes", "fixed", "simulated", "refusal"),
    [
        ("leader", 1, ["manager-restart"], False, None),
        ("follower", 3, ["manager-restart"], True, None),
        ("leader", 3, ["manager-join"], False, "add manager-restart to warren_load_fixed"),
        ("worker", 3, ["manager-restart"], False, "is for managers"),
        ("leader", 3, ["manager-restart"], True, "The simulator stores nothing"),
        ("follower", 2, ["manager-restart"], True, "The simulator stores nothing"),
    ],
)
def test_what_can_be_restarted(role, nodes, fixed, simulated, refusal):
    plan, errors = planned(role, nodes, **{"": "restart"})
    errors += restart_errors(plan, fixed, nodes, simulated=simulated)
    assert [refusal in error for error in errors] == ([True] if refusal else [])
    assert plan["seconds"] == 20


def test_the_plan_explains_a_restart():
    plan, _errors = planned(**{"": "restart"})
    assert any("started with the same command on the same data" in note for note in explain_effects(plan))
