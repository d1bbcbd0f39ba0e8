# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run records about the known defects, and what listing one as fixed does."""

from __future__ import annotations

import random
from collections import Counter

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.known_defects import ABSENT, DEFECTS, NOT_TESTED, SEEN
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.measure.defects import observe
from ansible_collections.warren.load.plugins.plugin_utils.report import junit, known_defects
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble
from ansible_collections.warren.load.tests.support.process_measures import while_steady

UNSEEN = "not tested, but it had its chance"
FAULT = {"faults": {"count": 1}}


def state(defect, measurements, marks=(), **environment):
    row = observe(load(Measurements, measurements), {"workers_ready": 2, **environment}, marks)[defect]
    return UNSEEN if row.state == NOT_TESTED and row.of and not DEFECTS[defect].rare else row.state


def placed(nodes, spread, containers=150):
    return {"defect_signs": {"placement": {"services": 50, "spread": spread, "containers": containers, "nodes": nodes}}}


def spread(counts, **more):
    found = placed(len(counts), 50, sum(counts))
    found["defect_signs"]["placement"] |= more
    found["defect_signs"]["first_replicas"] = {f"worker-{at}": count for at, count in enumerate(counts)}
    return found


def beats(failed, sent=10_000):
    return {"hollow": {"heartbeats": {"sent": sent, "failed": failed}}}


def real_beats(failed):
    workers = [{"name": "worker-1", "kind": "worker", "log": {"heartbeats_failed": failed}}]
    return {"resources": {"workers": workers, "sampler": [{"duration": 600}]}}


def deleted(left_running=0, **fates):
    return {"cleanup": {"fates": fates}, "containers": {"left_running": left_running}}


def settled(seconds, untouched, rounds=1):
    settle = {"seconds": seconds, "fates": {"untouched": untouched}, "round_times": [{}] * rounds}
    return {"settle": settle, "await": {"expected": 150}}


def failing(replaced, seconds, occupied):
    return {"failing": {"replicas": 10, "replacements": {"n": replaced}, "seconds": seconds, "occupied": occupied}}


def updated(down, possibly, **more):
    counts = {"services": 5, "before": 15, "retired": 15, "unconverged": 0, "not_stopped": 0}
    others = {"started": 1, "images": ["i"], "causes": {}, "fewest_available": {"value": 0, "low": 0}}
    return {"rolling_update": counts | others | {"services_down": {"value": down, "high": possibly}} | more}


def manager_fault(kind, held, down, ready_end, detected=30.0, leader=None, *, recovered=True):
    return {
        "faults": {"count": 1, "faults": [{"kind": kind, "target": "m1", "start": 100.0, "end": held and 100 + held}]},
        "failover": {"was": "m1", "leader": leader, "imposed": not leader, "recovered": recovered},
        "loss": {"workers": 2, "down": down, "ready_end": ready_end, "detection": {"value": detected, "low": detected}},
        "recovery": {"ended": 160.0, "back": dict.fromkeys(("w1", "w2"), 150.0 if ready_end else None)},
    }


def test_without_measurements_nothing_is_tested():
    assert {name: row["state"] for name, row in observe(Measurements(), {}, ()).items()} == dict.fromkeys(
        DEFECTS, NOT_TESTED
    )


@pytest.mark.parametrize(
    ("defect", "measurements", "with_real", "with_hollow"),
    [
        ("placement", placed(1, 0), SEEN, SEEN),
        ("placement", {"await": {"placement": {"a": 150}}}, SEEN, SEEN),
        ("placement", {"await": {"placement": {"a": 75, "b": 75}}}, NOT_TESTED, NOT_TESTED),
        ("placement", placed(2, 50), UNSEEN, UNSEEN),
        ("placement", placed(2, 1), NOT_TESTED, NOT_TESTED),
        ("placement", placed(1, 0, containers=3), NOT_TESTED, NOT_TESTED),
        ("placement", {"await": {"placement": {"a": 149, "b": 1}}} | placed(2, 2), SEEN, SEEN),
        ("placement", {"await": {"nodes_ready": 0}} | placed(1, 0), SEEN, SEEN),
        ("records", deleted(untouched=150), SEEN, SEEN),
        ("records", deleted(marked=150) | beats(1), SEEN, SEEN),
        ("records", deleted(marked=150) | real_beats(1), SEEN, SEEN),
        ("records", deleted(marked=150) | beats(5000), NOT_TESTED, NOT_TESTED),
        ("records", deleted(marked=150) | real_beats(60), NOT_TESTED, NOT_TESTED),
        ("orphans", deleted(150, removed=149, undecided=1) | beats(1), SEEN, SEEN),
        ("orphans", deleted(1, removed=149, undecided=1), NOT_TESTED, NOT_TESTED),
        ("forgotten-containers", {"containers": {"exited": 4, "left_stopped": 4}} | real_beats(1), SEEN, SEEN),
        (
            "stop-reports",
            updated(0, 0, not_stopped=9) | {"retired": {"observed": 15, "not_stopped": 1}},
            SEEN,
            NOT_TESTED,
        ),
        ("stop-reports", updated(0, 0, not_stopped=9, unconverged=1) | {"retired": {"observed": 15}}, SEEN, NOT_TESTED),
        (
            "stop-reports",
            updated(0, 0, not_stopped=3, unconverged=1) | {"retired": {"observed": 15}},
            NOT_TESTED,
            NOT_TESTED,
        ),
        ("rolling-update", updated(5, 5, before=9), SEEN, SEEN),
        ("rolling-update", updated(4, 4, before=9), NOT_TESTED, NOT_TESTED),
        ("back-off", failing(50, 300, 0) | beats(1), UNSEEN, UNSEEN),
        ("manager-outage", manager_fault("cut", 45, 2, 2, recovered=False), SEEN, SEEN),
        ("manager-outage", manager_fault("cut", 45, 0, 2, recovered=False), NOT_TESTED, NOT_TESTED),
        ("records", deleted(removed=150), UNSEEN, UNSEEN),
        ("records", deleted(removed=149, undecided=1), NOT_TESTED, NOT_TESTED),
        ("records", deleted(removed=60, marked=90), SEEN, SEEN),
        ("records", deleted(removed=60, marked=90) | FAULT, NOT_TESTED, NOT_TESTED),
        ("records", deleted(marked=90) | {"hollow": {"limits": {"forgotten_stops": 90}}}, NOT_TESTED, NOT_TESTED),
        ("orphans", deleted(untouched=150), SEEN, SEEN),
        ("orphans", deleted(removed=150), UNSEEN, NOT_TESTED),
        ("orphans", deleted(150, removed=150), SEEN, SEEN),
        ("orphans", deleted(None, removed=150), NOT_TESTED, NOT_TESTED),
        ("orphans", deleted(9, removed=9) | {"containers": {"left_running": 9, "probes": 20}}, NOT_TESTED, NOT_TESTED),
        (
            "orphans",
            deleted(removed=9) | {"containers": {"left_running": 2, "probes": 20, "never_ended": 0}},
            UNSEEN,
            NOT_TESTED,
        ),
        ("records", settled(1, 150), NOT_TESTED, NOT_TESTED),
        ("records", settled(30, 150), SEEN, SEEN),
        ("records", settled(5, 150, rounds=3), SEEN, SEEN),
        ("records", settled(5, 50, rounds=3), NOT_TESTED, NOT_TESTED),
        ("stop-reports", {"failing": {"leaked": 9, "unreported": 0, "leak_rate": {"n": 9}}}, NOT_TESTED, NOT_TESTED),
        ("forgotten-containers", {"containers": {"left_stopped": 0}, "failing": {"ended": 9}}, NOT_TESTED, NOT_TESTED),
        ("revived-records", {"defect_signs": {"revived": 1}}, SEEN, SEEN),
        ("removed-nodes", {"cleanup": {"stuck": 1}}, SEEN, SEEN),
        ("back-off", failing(190, 300, 70), SEEN, SEEN),
        ("back-off", failing(30, 60, 70), NOT_TESTED, NOT_TESTED),
        ("back-off", failing(50, 300, 20), UNSEEN, UNSEEN),
        ("back-off", failing(50, 300, 90), NOT_TESTED, NOT_TESTED),
        ("stop-reports", updated(0, 0, not_stopped=9) | {"retired": {"observed": 15}}, SEEN, NOT_TESTED),
        ("stop-reports", updated(0, 0) | {"retired": {"observed": 15}}, NOT_TESTED, NOT_TESTED),
        ("forgotten-containers", {"containers": {"exited": 4, "left_stopped": 4}}, SEEN, SEEN),
        ("forgotten-containers", {"containers": {"exited": 4, "left_stopped": 0}}, NOT_TESTED, NOT_TESTED),
        ("forgotten-containers", {"containers": {"exited": 0, "left_stopped": 1}}, NOT_TESTED, NOT_TESTED),
        ("early-stops", {"retired": {"exempt": {"early-stops": {"observed": 9, "not_stopped": 1}}}}, SEEN, SEEN),
        ("rolling-update", updated(5, 5), SEEN, SEEN),
        ("rolling-update", updated(0, 0, most_unavailable={"value": 1}), UNSEEN, UNSEEN),
        ("rolling-update", updated(0, 0), NOT_TESTED, NOT_TESTED),
        ("rolling-update", updated(0, 0, most_unavailable={"value": 2}), NOT_TESTED, NOT_TESTED),
        ("rolling-update", updated(0, 2), NOT_TESTED, NOT_TESTED),
        ("rolling-update", updated(5, 5, before=5), NOT_TESTED, NOT_TESTED),
        ("rolling-update", updated(0, 0, retired=0), NOT_TESTED, NOT_TESTED),
        ("commands", {"defect_signs": {"commands": {"sent": 2, "dropped": 2}}}, SEEN, SEEN),
        ("commands", {"defect_signs": {"commands": {"sent": 2, "dropped": 0}}}, NOT_TESTED, NOT_TESTED),
        ("data-folder", {"failed_starts": {"reasons": [{"text": "shim task: mkdir data/x", "count": 9}]}}, SEEN, SEEN),
        ("start-panic", {"manager_starts": {"attempts": 2, "known_panics": 1}}, SEEN, SEEN),
        ("start-panic", {"manager_starts": {"attempts": 1, "known_panics": 0}}, NOT_TESTED, NOT_TESTED),
        ("manager-join", {"manager_starts": {"failed_joins": 2}}, SEEN, SEEN),
        ("manager-outage", manager_fault("cut", 45, 2, 2), SEEN, SEEN),
        ("manager-outage", manager_fault("cut", 45, 2, 2, detected=90), NOT_TESTED, NOT_TESTED),
        ("manager-outage", manager_fault("cut", 45, 0, 2), UNSEEN, UNSEEN),
        ("manager-outage", manager_fault("cut", 20, 0, 2), NOT_TESTED, NOT_TESTED),
        ("manager-outage", manager_fault("pause", 45, 0, 2), NOT_TESTED, NOT_TESTED),
        ("failover", manager_fault("kill", None, 2, 0, leader="m2"), SEEN, NOT_TESTED),
        ("failover", manager_fault("kill", None, 0, 2, leader="m2"), UNSEEN, NOT_TESTED),
        ("failover", manager_fault("pause", 20, 0, 2, leader="m2"), NOT_TESTED, NOT_TESTED),
    ],
)
def test_the_state_of_a_defect(defect, measurements, with_real, with_hollow):
    assert (state(defect, measurements), state(defect, measurements, ["hollow"])) == (with_real, with_hollow)


@pytest.mark.parametrize(
    ("counts", "workers", "expected"),
    [
        ([149, 1], 2, SEEN),
        ([135, 15], 2, SEEN),
        ([15], 2, SEEN),
        ([75, 75], 3, SEEN),
        ([75, 75], 10, SEEN),
        ([30] * 5, 10, SEEN),
        ([78] + [8] * 9, 10, SEEN),
        ([200] * 500, 2000, SEEN),
        ([14, 1], 2, NOT_TESTED),
        ([3, 3], 2, NOT_TESTED),
        pytest.param([20] * 9, 10, NOT_TESTED, id="one worker is never chosen"),
        ([15] * 10, 10, UNSEEN),
        ([1] * 15, 100, UNSEEN),
        ([5500, 4500], 2, UNSEEN),
        pytest.param([70, 70] + [1] * 10, 2, UNSEEN, id="workers that joined later"),
    ],
)
def test_placement_is_compared_with_random_placement(counts, workers, expected):
    assert state("placement", spread(counts), workers_ready=workers) == expected


def test_a_scheduler_may_avoid_unequal_workers():
    assert state("placement", spread([75, 75], unequal=8), workers_ready=10) == UNSEEN


@pytest.mark.parametrize(("containers", "workers"), [(30, 10), (150, 2), (150, 10), (150, 100)])
def test_random_placement_is_a_repair(containers, workers):
    chance = random.Random(1)
    draws = (list(Counter(chance.choices(range(workers), k=containers)).values()) for _run in range(200))
    states = Counter(state("placement", spread(counts), workers_ready=workers) for counts in draws)
    assert states[SEEN] == 0
    assert states[UNSEEN] >= 198


@pytest.mark.parametrize("workers", [2, 3, 10])
def test_moving_a_replica_to_a_fuller_worker_never_improves_the_state(workers):
    chance, counts, states = random.Random(1), [150 // workers] * workers, []
    while len(counts) > 1:
        source, target = sorted(chance.sample(range(len(counts)), 2), key=counts.__getitem__)
        counts[source] -= 1
        counts[target] += 1
        counts = [count for count in counts if count]
        states.append(state("placement", spread(counts), workers_ready=workers))
    assert (states[0], states[-1]) == (UNSEEN, SEEN)
    assert states == sorted(states, key=[UNSEEN, NOT_TESTED, SEEN].index)


def test_only_its_reproducer_rules_a_defect_out():
    assert [state("placement", placed(2, 50), reproduces=name) for name in ("placement", "records", "")] == [
        ABSENT,
        UNSEEN,
        UNSEEN,
    ]


def test_one_worker_cannot_show_the_placement():
    assert state("placement", placed(1, 0), workers_ready=1) == NOT_TESTED


@pytest.mark.parametrize(
    ("tls", "count", "expected"), [(True, 3, ABSENT), (True, 2, NOT_TESTED), (False, 3, NOT_TESTED)]
)
def test_only_three_managers_with_tls_show_that_they_can_join(tls, count, expected):
    manager = {"name": "a", "address": "a:8080", "tls": tls, "reachable": True, "voters": {"a": "", "b": ""}}
    assert state("manager-join", {}, managers=[manager] * count) == expected


def heartbeats(per_period, *, nodes=2, writes=0, between=(), leader=1, marks=("hollow",), **hollow):
    """Return the state after a minute with 150 containers, in which the manager made ``per_period`` commits in 5 s."""
    awaited = {"measurements": {"settled": True, "running": 150, "nodes_ready": nodes}}
    steady = {"measurements": {"started": 99, "ended": 161}, "rpcs": {"UpdateService": {"answered": {"0": writes}}}}
    series = " ".join(f"{5 * at}:{at * per_period}" for at in range(40))
    manager = {
        "counters": {"commits": series},
        "metrics": {"warren_raft_is_leader": dict.fromkeys(("start", "end", "max"), leader)},
    }
    counts = while_steady([("await", awaited), *between, ("latency", steady)], {}, {"managers": [manager]})
    return state("heartbeats", {"defect_signs": {"heartbeats": counts}, "hollow": {"mode": "full", **hollow}}, marks)


@pytest.mark.parametrize(
    ("per_period", "conditions", "expected"),
    [
        (152, {}, SEEN),
        (2, {}, UNSEEN),
        (250, {"nodes": 100}, SEEN),
        (100, {"nodes": 100}, UNSEEN),
        (152, {"writes": 1800}, UNSEEN),
        (2, {"mode": "changes"}, NOT_TESTED),
        (2, {"heartbeats": {"failed": 1}}, NOT_TESTED),
        (2, {"heartbeats": {"failed": 1, "sent": 1000}}, UNSEEN),
        (2, {"leader": 0}, NOT_TESTED),
        (2, {"between": [("scale", {})]}, NOT_TESTED),
        (2, {"marks": ["hollow", "simulator"]}, NOT_TESTED),
        pytest.param(25, {"marks": []}, NOT_TESTED, id="a heartbeat every 30 s"),
    ],
)
def test_the_commits_of_heartbeats(per_period, conditions, expected):
    assert heartbeats(per_period, **conditions) == expected


def test_a_short_run_on_v1_6_0_shows_the_commits_beside_its_probes():
    counts = {"containers": 30, "reports": 90, "commits": 120, "others": 26, "others_most": 82}
    assert state("heartbeats", {"defect_signs": {"heartbeats": counts}}) == SEEN


def results(small, measurements, *fixed):
    small["measurements"] |= measurements
    small["environment"]["workers_ready"] = 2
    return assemble(small | {"run": small["run"] | {"fixed": list(fixed)}})


@pytest.mark.parametrize(
    ("measurements", "fixed", "verdict", "cases"),
    [
        (placed(1, 0), [], "pass", []),
        (placed(1, 0), ["placement", "failover"], "fail", ["failure", "skipped"]),
        (placed(2, 50), ["placement", "failover"], "pass", ["skipped", "skipped"]),
    ],
)
def test_each_listed_defect_is_a_junit_case_and_fails_the_run_if_seen(small, measurements, fixed, verdict, cases):
    document = results(small, measurements, *fixed)
    assert (document["judgement"]["verdict"], document["judgement"]["green"]) == (verdict, verdict == "pass")
    assert [case.state for case in junit.document_cases(document) if case.name.startswith("fixed-")] == cases


@pytest.mark.parametrize(("failed", "verdict"), [(0, "fail"), (1, "fail"), (5000, "not judged")])
@pytest.mark.parametrize(
    ("defect", "measurements"),
    [
        ("records", deleted(marked=150)),
        ("orphans", deleted(150, removed=150)),
        ("forgotten-containers", {"containers": {"exited": 4, "left_stopped": 4}}),
    ],
)
def test_failed_heartbeats_never_pass_a_listed_defect(small, defect, measurements, failed, verdict):
    judgement = results(small, measurements | beats(failed), defect)["judgement"]
    assert (judgement["verdict"], judgement["green"]) == (verdict, False)


@pytest.mark.parametrize("objectives", [0, 1])
def test_an_absent_defect_does_not_pass_a_run_that_was_not_judged(small, objectives):
    rows = [row | {"verdict": "not judged", "required": False} for row in small["judgement"]["judgements"][:objectives]]
    judgement = results(small | {"judgement": {"judgements": rows}}, placed(2, 50), "placement")["judgement"]
    assert (judgement["green"], judgement["objectives"][-1]["id"]) == (False, "fixed-placement")


def test_a_rare_defect_that_had_its_chance_is_a_trial_for_comparisons():
    assert observe(load(Measurements, {"retired": {"observed": 9}}), {}, ())["revived-records"]["of"] == 9


def test_the_setting_that_keeps_a_defect_out_keeps_what_is_listed(small):
    small["environment"]["reproduces"] = "placement"
    _title, *facts = known_defects.section(results(small, placed(2, 50), "failover"))
    assert "-e warren_load_fixed=failover,placement" in [fact.text for fact in facts]
