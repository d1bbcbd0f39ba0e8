# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What went wrong in any round of a load is judged and told, not only what went wrong in the last."""

from __future__ import annotations

from typing import Any

from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import load_rows
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import number, summary
from ansible_collections.warren.load.plugins.plugin_utils.measure.rounds import merge_rounds
from ansible_collections.warren.load.plugins.plugin_utils.plan.expansion import built_in_steps
from ansible_collections.warren.load.plugins.plugin_utils.run.end.fold import fold
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives
from ansible_collections.warren.load.tests.support.observations import observations_of


def created(first_sent: float, **more: Any) -> dict[str, Any]:
    return {
        "services": 50,
        "replicas": 3,
        "created": 50,
        **dict.fromkeys(("found", "failed", "ambiguous", "left_out", "retries"), 0),
        "causes": {},
        "attempts": 50,
        "concurrency": 10,
        "rate_planned": None,
        "send_lag": summary([], "ms"),
        "duration": 2.0,
        "stalled": 0.0,
        "rate": number(25, "1/s", 50),
        "service_time": summary([2.0] * 50, "ms"),
        "response_time": summary([], "ms"),
        "first_sent": first_sent,
        "last_acknowledged": first_sent + 2,
        **more,
    }


def awaited(slowest: float = 3.0, **more: Any) -> dict[str, Any]:
    return {
        "expected": 150,
        "records": 150,
        "running": 150,
        "settled": True,
        "unscheduled": 0,
        "not_running": 0,
        "duration": 10.0,
        "states": {"running": 150},
        "scheduling_latency": summary([1.0] * 400 + [slowest] * 20, "s"),
        "create_to_running": summary([4.0] * 150, "s"),
        "placement": {"worker-1": 100, "worker-2": 50},
        "nodes_ready": 2,
        "ticks": [],
        "missing": [],
        "polls": 5,
        "poll_time": 0.1,
        "poll_share": 1.0,
        "last_running": 1010.0,
        **more,
    }


def result(measurements: dict[str, Any], stopped: str = "", problems: tuple[str, ...] = ()) -> dict[str, Any]:
    return {"measurements": measurements, "audit": {}, "stopped": stopped, "problems": list(problems)}


FAILED: dict[str, Any] = {"created": 40, "failed": 6, "ambiguous": 3, "left_out": 1, "causes": {"no leader": 9}}
SHORT: dict[str, Any] = {
    "running": 141,
    "settled": False,
    "unscheduled": 9,
    "missing": ["9 containers without a record."],
}


def test_creations_that_failed_in_a_round_before_the_last_are_seen() -> None:
    first = result(created(1000, **FAILED), "the deadline of 9 s has passed", ("3 creates were not followed.",))
    found = merge_rounds([first, result(created(2000))])
    measured = found["measurements"]
    counts = ("services", "created", "failed", "ambiguous", "left_out")
    assert [measured[name] for name in counts] == [100, 90, 6, 3, 1]
    assert measured["causes"] == {"no leader": 9}
    assert (measured["replicas"], measured["concurrency"]) == (3, 10)
    assert measured["rate"] == number(22.5, "1/s", 90)
    assert (measured["first_sent"], measured["last_acknowledged"]) == (1000, 2002)
    assert found["stopped"] == "in round 1 the deadline of 9 s has passed"
    assert found["problems"] == ["Round 1: 3 creates were not followed."]


def test_containers_that_did_not_run_in_a_round_before_the_last_are_seen() -> None:
    measured = merge_rounds([result(awaited(**SHORT)), result(awaited())])["measurements"]
    assert (measured["expected"], measured["running"], measured["unscheduled"]) == (300, 291, 9)
    assert (measured["settled"], measured["missing"]) == (False, ["Round 1: 9 containers without a record."])
    assert (measured["states"], measured["placement"]) == ({"running": 300}, {"worker-1": 200, "worker-2": 100})
    assert (measured["poll_time"], measured["poll_share"]) == (0.2, 1.0)
    # Between the first create and that lies a whole round.
    assert measured["last_running"] is None


def test_the_worst_round_has_the_spread_that_is_judged() -> None:
    for rounds in ([9.0, 3.0], [3.0, 9.0]):
        measured = merge_rounds([result(awaited(slowest)) for slowest in rounds])["measurements"]
        assert measured["scheduling_latency"] == awaited(9.0)["scheduling_latency"]
    none = result(created(1000, service_time=summary([], "ms")))
    assert merge_rounds([result(created(1)), none])["measurements"]["service_time"]["p50"]["value"] == 2.0


def test_what_is_left_is_counted_over_all_rounds_already() -> None:
    def settled(left: int) -> dict[str, Any]:
        return {"deleted": 50, "orphans": left, "running": left, "states": {"running": left}, "duration": 300.0}

    found = merge_rounds([result(settled(150), problems=("2 looks failed.",)), result(settled(300))])
    assert found["measurements"] == {**settled(300), "deleted": 100, "duration": 600.0}
    assert found["problems"] == ["Round 1: 2 looks failed."]


def test_of_one_round_all_stays_and_of_none_there_is_nothing() -> None:
    first = result(created(1000), "the deadline has passed", ("A problem.",))
    assert merge_rounds([first]) == first
    assert merge_rounds([]) == merge_rounds([{"failed": True, "msg": "No leader."}]) == {}
    # What broke in the second round has no figures, but the first has.
    assert merge_rounds([first, {"failed": True, "msg": "No leader."}]) == first


def test_a_bad_first_round_fails_the_run() -> None:
    rows = load_rows(built_in_objectives())

    def verdicts(create: list[dict[str, Any]], wait: list[dict[str, Any]]) -> dict[str, str]:
        told = {"create": merge_rounds(create), "await": merge_rounds(wait)}
        found = fold(built_in_steps("leak-detection"), told, {})
        judged = judge(found["measurements"], {}, rows, scale="small", scenario="leak-detection")
        return {entry["id"]: entry["verdict"] for entry in judged["judgements"]}

    good = verdicts([result(created(1000)), result(created(2000))], [result(awaited()), result(awaited())])
    assert good["failed-creations"] == good["containers-running"] == "pass"
    first = verdicts(
        [result(created(1000, **FAILED)), result(created(2000))], [result(awaited(**SHORT)), result(awaited())]
    )
    assert first["failed-creations"] == first["containers-running"] == "fail"


def test_a_round_that_was_not_seen_whole_is_not_hidden_by_a_slower_one():
    quick = awaited(1.0)
    quick["scheduling_latency"]["p99"] |= {"complete": False, "coverage": "a clock was set"}
    p99 = merge_rounds([result(quick), result(awaited(3.0))])["measurements"]["scheduling_latency"]["p99"]
    assert (p99["value"], p99["complete"], p99["coverage"]) == (3.0, False, "a clock was set")


def test_a_peak_names_the_phase_of_its_round():
    creates = merge_rounds([result(created(moment)) for moment in (1000.0, 1100.0, 1200.0)])
    resources = {"manager_rss_max": {"coverage": "1 of 1 manager"}, "managers": [{"rss_peak_at": 1105.0}]}
    outcome = fold(built_in_steps("load"), {"create": creates}, {}, observations_of(resources=resources))
    found = outcome["measurements"]["resources"]
    assert found["peaks"]["manager"] == {"phase": "await", "after": 3.0}


def test_settle_rounds_keep_the_worst_delete_time_and_add_up_removed_records():
    def settled(slowest, services_left, removed):
        delete_time = {"max": {"value": slowest, "unit": "ms"}}
        counts = {"orphans": 0, "deleted": 5, "duration": 1.0, "services_left": services_left}
        return {"measurements": counts | {"delete_time": delete_time, "fates": {"removed": removed, "kept": removed}}}

    merged = merge_rounds([settled(9.0, 2, 3), settled(4.0, 0, 4)])["measurements"]
    assert (merged["delete_time"]["max"]["value"], merged["services_left"], merged["deleted"]) == (9.0, 2, 10)
    assert merged["fates"] == {"removed": 7, "kept": 4}
