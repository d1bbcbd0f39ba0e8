# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import load_rows
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.run_containers import RunContainers
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.findings import find
from ansible_collections.warren.load.plugins.plugin_utils.measure.clocks import Clocks
from ansible_collections.warren.load.plugins.plugin_utils.measure.containers import container_lives
from ansible_collections.warren.load.plugins.plugin_utils.run.end import fold
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives
from ansible_collections.warren.load.tests.support.observations import observations_of

SHIPPED = load_rows(built_in_objectives())
AWAITED = {"await": {"expected": 3, "running": 3, "last_running": 20.0}}


def host(name, *lives, silent=(), at_hand=True, since=1.0, until=None):
    """What module sampler returned of a host; lives are (container, start, end, exit code)."""
    told = {
        "lives": [[*life, False] for life in lives],
        "silent": [list(each) for each in silent],
        "image_at_hand": at_hand,
        "since": since,
        "until": until,
    }
    return {"item": {"host": name}, "containerd": told}


def run(*ids, running=(), deleted=100.0, records=(), counts=((20.0, 3),)):
    """What module cleanup returned of one service."""
    services = [{"sent": 10.0, "deleted": deleted, "ids": list(ids), "replicas": 3, "running": list(counts)}]
    told = {"ran": {}, "came": {}, "ended": {}, **dict(records)}
    return {"time": 99.0, "running": list(running), "services": services, "records": told}


def containers_of(seen, recorded, measurements, removed=(), hollow=False, clocks=(), workers=()):
    """Return the measurements of the containers, as the fold derives them from these observations."""
    last_running = recorded and recorded["records"]["ran"] | dict.fromkeys(recorded["running"], recorded["time"])
    observations = observations_of(
        samplers=list(map(Clocks(clocks, "").convert, seen)),
        containers=recorded,
        reported={"containers": {name: ("", at, None) for name, at in last_running.items()}, "silences": {}},
        removed=removed,
        has_hollow_workers=hollow,
        hosts=clocks,
        workers=workers,
    )
    return fold._containers(observations, load(Measurements, measurements))


def test_a_death_between_await_and_cleanup():
    seen = [
        host("w1", ("a", 11.0, 100.5, 137), ("b", 12.0, 50.0, 1), ("stranger", 1.0, 60.0, 1)),
        host("w2", ("c", 13.0, None, None), ("d", 62.5, None, None), at_hand=False),
        {"item": {"host": "manager"}},
    ]
    told = containers_of(
        seen, run("a", "b", "c", "d", running="abcd", records={"ended": {"b": 57.0, "a": 103.0}}), AWAITED
    )
    assert (told["running"], told["died"], told["unnoticed"]) == (2, 1, 1)
    assert told["deaths"] == [
        {
            "host": "w1",
            "exit_code": 1,
            "out_of_memory": False,
            "count": 1,
            "age": 38.0,
            "noticed": 1,
            "noticed_after": 7.0,
            "replaced": 1,
            "replaced_after": 12.5,
        }
    ]
    assert (told["cold"], told["warm"], told["left"]) == (["w2"], ["w1"], None)
    assert told["create_to_process"]["max"]["value"] == 3.0
    found = find({"measurements": {"containers": told}})
    sentences = [finding.sentence for finding in found]
    assert "1 container on w1 ended with exit code 1, 38 s after it began." in sentences
    because = "Warren replaced it after 12.5 s. Warren's records showed the exit after 7 s."
    assert because in [finding.because for finding in found]
    assert "Warren still reported 1 dead container as running, long after the exit." in sentences


def test_an_image_that_ends_at_once_never_ran():
    lives = [(name, 11.0 + place, 11.1 + place, 1) for place, name in enumerate("abc")]
    told = containers_of([host("w1", *lives)], run("a", "b", "c"), AWAITED)
    assert (told["running"], told["died"]) == (0, 3)
    assert told["deaths"][0]["replaced"] == 0  # a sibling that starts later replaces nothing


@pytest.mark.parametrize(
    ("watch", "others", "started"),
    [
        ({}, {}, 1),
        ({"until": 15.0}, {}, None),
        ({"silent": [(5.0, 9.0, "it hangs")]}, {}, None),
        ({}, {"hollow": True}, None),
    ],
)
def test_the_starts_before_the_end_of_the_wait_are_counted_if_all_were_watched(watch, others, started):
    seen = host("w1", ("a", 11.0, None, None), ("b", 45.0, None, None), **watch)
    waited = {"await": {"expected": 3, "running": 0, "ended": 40.0}}
    assert containers_of([seen], run(*"abc", counts=()), waited, **others)["started"] == started


def living(names, start=11.0, end=None):
    return [(name, start, end, None if end is None else 137) for name in names]


def verdicts(measurements, found, scenario):
    rows = judge(measurements | {"containers": found}, {}, SHIPPED, scale="small", scenario=scenario)["judgements"]
    by_id = {row["id"]: row["verdict"] for row in rows}
    return by_id["containers-running"], by_id["containers-died"]


@pytest.mark.parametrize("watched", [True, False])
@pytest.mark.parametrize("dies", [True, False])
@pytest.mark.parametrize(
    ("scenario", "phases"),
    [
        ("soak", AWAITED | {"hold": {"churn": {"deleted": 1}}}),
        ("leak-detection", {"await": {"expected": 6, "running": 6, "last_running": None}, "settle": {}}),
    ],
)
def test_a_service_counts_from_when_it_ran_until_it_is_deleted(scenario, phases, dies, watched):
    ended = dict.fromkeys("abc", 50.0) | ({"f": 80.0} if dies else {})
    both = run(*"abc", deleted=45.0, counts=[(20.0, 3), (50.0, 0)], records={"ended": ended})
    both["services"] += run(*"def", counts=[(60.0, 1), (65.0, 3), (80.0, 3 - (dies and not watched))])["services"]
    seen = host("w1", *living("abc", end=47.0), *living("de", 58.0), *living("f", 62.0, 75.0 if dies else None))
    found = containers_of([seen] if watched else [], both, phases)
    assert verdicts(phases, found, scenario) == ("fail" if dies else "pass",) * 2


@pytest.mark.parametrize("watched", [True, False])
@pytest.mark.parametrize(
    ("death", "settled", "expected"),
    [
        (None, True, ("pass", "pass")),
        (30.0, True, ("fail", "fail")),
        (70.0, True, ("fail", "fail")),
        (30.0, False, ("fail", "fail")),
        (50.0, True, ("fail", "fail")),
    ],
)
def test_a_fault_excuses_only_the_containers_that_it_hit(death, settled, expected, watched):
    phases = {"recovery": {"expected": 3, "ended": 60.0, "settled": settled}}
    drops = [(20.0, 3), (50.0, -2), (60.0, 2), *([(death, -1)] if death else [])]
    counts = sorted({at: sum(change for when, change in drops if when <= at) for at, _change in drops}.items())
    ended = dict.fromkeys("ab", 50.0) | ({"c": death} if death else {})
    # The worker comes back, and stops the two that Warren has replaced.
    seen = [host("w1", *living("ab", end=65.0)), host("w2", *living("c", end=death), *living("de", 55.0))]
    excused = {"excused": dict.fromkeys("ab", (40.0, 60.0 if settled else None))}
    found = containers_of(seen * watched, run(*"abcde", counts=counts, records={"ended": ended}) | excused, phases)
    assert verdicts(phases, found, "worker-loss") == expected


@pytest.mark.parametrize(
    "other",
    [
        [],
        [{"item": {"host": "w2"}}],
        [host("w2", *living("b"), until=12.0)],
        [host("w2", since=70.0)],
        [host("w2", since=None)],
    ],
)
def test_what_was_seen_in_part_can_fail_but_not_pass(other):
    seen = [host("w1", *living("a")), *other]
    removed = [{"item": {"host": "w1"}, "running": 0, "stopped": 0, "left": 0}]
    found = containers_of(seen, run(*"abc"), AWAITED, removed, workers=["w1", "w2"])
    for name, value in {"running": 3, "died": 0, "silent_hosts": 0, "left": 0}.items():
        assert (found[name]["value"], found[name]["complete"]) == (value, False)
        assert "w2" in found[name]["coverage"]
    found = containers_of(seen, run(*"abc", records={"ended": {"b": 50.0}}), AWAITED, workers=["w1", "w2"])
    assert verdicts(AWAITED, found, "load") == ("fail", "fail")


@pytest.mark.parametrize(("ran", "late"), [(59.0, 0), (61.0, 1)])
def test_a_death_that_warren_noticed_late(ran, late):
    records = {"ended": {"a": 80.0}, "ran": {"a": ran}}
    assert containers_of([host("w1", *living("a", end=30.0))], run("a", records=records), AWAITED)["unnoticed"] == late


def test_deaths_by_a_fault_are_not_warrens():
    lives = [("a", 11.0, 39.0, 1), ("b", 11.0, 41.0, 137), ("c", 11.0, 61.0, 1)]
    for until, died in ((None, 1), (60.0, 2)):
        excused = {"excused": dict.fromkeys("abc", (40.0, until))}
        assert containers_of([host("w1", *lives)], run("a", "b", "c") | excused, {})["died"] == died
    assert (
        containers_of(
            [host("w1", *lives)],
            run("a", "b", "c"),
            {"faults": {"faults": [{"kind": "kill", "target": "w1", "start": 40, "end": None}]}},
        )["died"]
        == 3
    )


def test_what_is_left_and_who_is_silent():
    seen = [host("w1", silent=[(30.0, 42.0, "it has ended")]), host("w2"), host("w3")]
    removed = [
        {"item": {"host": "w1"}, "running": 8, "stopped": 2, "left": 0, "silent": ""},
        {"item": {"host": "w2"}, "running": 3, "stopped": 0, "left": 3, "silent": "it did not answer within 10 s"},
        {"item": {"host": "w3"}, "skipped": True},
    ]
    told = containers_of(seen, run("a"), AWAITED, removed)
    assert (told["left_running"], told["left_stopped"], told["left"], told["silent_hosts"]) == (11, 2, 3, 2)
    assert [(row["host"], row["seconds"]) for row in told["silent"]] == [("w1", 12.0), ("w2", None)]
    lost = {"item": {"host": "w3"}, "unreachable": True, "msg": "no route to host"}
    told = containers_of(seen, run("a"), AWAITED, [*removed[:2], lost])
    assert (told["left"], told["silent"][-1]["reason"]) == (None, "no route to host")


def test_warrens_word_alone():
    nobody = [{"item": {"host": "w1"}, "containerd": None}]
    counts = [(15.0, 2), (20.5, 3), (50.0, 1), (60.0, 3)]
    seen = {
        "came": {"a": 12.0, "d": 60.0, "e": 60.0},
        "ended": {"early": 15.0, "a": 50.0, "b": 50.0, "c": 101.0},
    }
    told = containers_of(nobody, run("early", *"abcde", records=seen, counts=counts), AWAITED)
    assert {name: metric["value"] for name, metric in told.items()} == {"running": 1, "died": 2, "came": 2}
    assert {metric["coverage"] for metric in told.values()} == {"as Warren reports"}
    (finding,) = find({"measurements": {"containers": told}})
    assert (
        finding.sentence
        == "According to Warren's records, 2 containers ended before the cleanup, and 2 new ones were created."
    )
    assert containers_of(nobody, run("a"), AWAITED, hollow=True) == {}
    assert containers_of([host("w1")], {}, AWAITED) == {}
    assert containers_of([host("w1")], run("a"), AWAITED, hollow=True)["running"] is None


def test_an_uncertain_clock_neither_makes_nor_hides_a_gap():
    clocks = [{"name": "w1", "clock_offset": {"value": 0.0, "low": -3.0, "high": 3.0}}]
    seen = [host("w1", *living("ab", 21.0), *living("c", 21.0, 23.0), *living("d", 24.0))]
    records = {"came": dict.fromkeys("abc", 15.0) | {"d": 25.0}}
    assert containers_of(seen, run(*"abcd", records=records), AWAITED, clocks=clocks)["running"] == 2


@pytest.mark.parametrize(("end", "died"), [(100.1, 0), (99.5, 1)])
def test_an_inexact_clock_offset_does_not_turn_a_prompt_stop_into_a_death(end, died):
    seen = host("w1", ("a", 31.0, 20 + end, 0), ("b", 31.0, None, None), ("c", 31.0, None, None))
    clocks = [{"name": "w1", "clock_offset": {"value": 20.4, "low": 19.9, "high": 20.9}}]
    assert containers_of([seen], run(*"abc"), AWAITED, clocks=clocks)["died"] == died


def test_containers_of_skipped_nodes_never_count_as_running():
    measurements = AWAITED | {"cleanup": {"invariants": {"containers_skipped": 1}}}
    assert container_lives._min_running(None, {}, load(RunContainers, run()), load(Measurements, measurements)) == 2
