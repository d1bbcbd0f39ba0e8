# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The invariants, checked on made-up journals."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.checks import invariants
from ansible_collections.warren.load.plugins.module_utils.records.journal import intact
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.examples import Missed, first_changed
from ansible_collections.warren.load.plugins.plugin_utils.measure.calls.replay import Replay


def check(events, desired_counts, polled_at):
    return invariants.check(intact(events), desired_counts, polled_at)


def created(name="a", replicas=2):
    return [
        {"t": 1, "event": "create", "service": name, "replicas": replicas},
        {"t": 1, "event": "created", "service": name, "id": name},
    ]


def came(at, *ids, service="a"):
    return {"t": at, "at": at, "event": "containers", "of": {service: list(ids)}}


def polled(at, running, *ended, service="a"):
    return {"t": at, "at": at, "event": "records", "of": {service: running}, "ended": list(ended)}


def excused(since, until):
    return {"t": 99, "phase": "capacity", "event": "excused", "since": since, "until": until}


RUNNING = [*created(), came(2, "1", "2"), polled(3, 2)]
REPLACED = [*RUNNING, polled(10, 1, "1"), came(11, "3"), polled(12, 2)]


def changes(events, wanted=2):
    found = check(events, {"a": wanted}, 50)
    return tuple(found[f"containers_{name}"] for name in ("changed", "ended", "extra", "missing"))


@pytest.mark.parametrize(
    ("events", "expected"),
    [
        (RUNNING, (0, 0, 0, 0)),
        (REPLACED, (1, 1, 1, 1)),
        ([*RUNNING, polled(10, 0, "1", "2")], (2, 2, 0, 2)),
        ([*RUNNING, polled(10, 1), polled(11, 2)], (1, 0, 0, 1)),
        ([*RUNNING, came(10, "3"), polled(11, 3), polled(12, 2, "3")], (1, 1, 1, 0)),
        ([*RUNNING, {"t": 9, "event": "delete", "ids": ["a"]}, polled(10, 0, "1", "2")], (0, 0, 0, 0)),
        ([*created(), came(2, "1", "2"), polled(3, 1), polled(4, 2)], (0, 0, 0, 0)),
        (created(), (None, 0, 0, 0)),
    ],
)
def test_containers_must_stay_the_same(events, expected):
    assert changes(events) == expected


def test_a_record_that_is_pending_again_has_not_ended():
    found = check([*RUNNING, polled(10, 0), polled(11, 2)], {"a": 2}, 50)
    assert (found.containers_ended, found.containers_lapsed) == (0, 2)
    assert found.examples["containers"][0].endswith("but 2 stopped being listed as running")


@pytest.mark.parametrize(
    ("excuses", "changed"),
    [
        ([excused(5, 20)], 0),
        ([excused(5, None)], 0),
        ([excused(20, None)], 1),
        ([excused(5, None), excused(15, 20)], 0),
        ([excused(4, None), excused(5, 6)], 1),
    ],
)
def test_an_overload_by_a_capacity_search_excuses_only_its_period(excuses, changed):
    assert changes([*REPLACED, *excuses])[0] == changed


def test_a_rollout_must_end_with_exactly_its_replicas():
    scaled = [
        *RUNNING,
        {"t": 5, "event": "rollout", "replicas": {"a": 3}},
        came(6, "3", "4"),
        polled(7, 3),
        {"t": 8, "event": "rolled-out", "converged": ["a"]},
    ]
    assert changes(scaled, wanted=3)[0] == 0
    assert changes(scaled, wanted=4)[0] == 1
    assert changes([*scaled, polled(9, 2, "3")], wanted=2)[0] == 1


def test_a_users_step_is_excused_only_for_the_services_that_it_updated():
    events = [*RUNNING, came(11, "3"), polled(12, 3)]
    edited = {"t": 6, "phase": "tasks", "event": "edited", "since": 5, "ids": ["a"]}
    assert check([*events, edited], {"a": 3}, 50)["containers_changed"] == 0
    assert check([*events, edited | {"ids": ["b"]}], {"a": 3}, 50)["containers_changed"] == 1
    assert check([*REPLACED, edited | {"since": 20}], {"a": 2}, 50)["containers_changed"] == 1


def test_lost_writes_are_counted_once_and_named():
    lost = {"t": 5, "event": "lost", "services": {"a": "a"}}
    found = check(
        [*RUNNING, lost, lost, polled(6, 0, "1", "2"), {"t": 7, "event": "undeleted", "services": {"b": "b"}}], {}, 9
    )
    assert (found["creates_lost"], found["deletes_lost"], found["containers_changed"]) == (1, 1, 0)
    assert (found["examples"]["lost"], found["examples"]["undeleted"]) == (["a"], ["b"])


def test_damaged_events_are_skipped():
    assert changes([{"event": "records"}, {"t": 1, "event": "containers", "at": 1, "of": 5}, *REPLACED])[0] == 1


@pytest.mark.parametrize(("retired", "converged", "ended"), [([], ["a"], 2), (["1", "2"], ["a"], 0), ([], [], 0)])
def test_a_finished_rollout_excuses_only_the_stops_that_it_asked_for(retired, converged, ended):
    events = [
        *RUNNING,
        {"t": 5, "event": "rollout", "replicas": {"a": 3}},
        polled(6, 0, "1", "2"),
        {"t": 6, "event": "retired", "of": {"a": retired}},
        came(7, "3", "4", "5"),
        polled(7, 3),
        {"t": 8, "event": "rolled-out", "converged": converged},
    ]
    assert changes(events, wanted=3)[1] == ended


SURPLUS = [*RUNNING, came(10, "3"), polled(11, 3), polled(12, 2, "3")]
REPLACED_BETWEEN_POLLS = [*RUNNING, came(10, "3"), polled(10.01, 2, "1")]


@pytest.mark.parametrize(
    ("events", "surplus_first", "example"),
    [
        (SURPLUS, True, "1 more was created and 1 ended"),
        (REPLACED, False, "1 ended and 1 more was created"),
        (REPLACED_BETWEEN_POLLS, False, "1 ended and 1 more was created"),
    ],
)
def test_changes_are_told_in_their_order(events, surplus_first, example):
    found = check(events, {"a": 2}, 50)
    assert (found.surplus_first, found.examples["containers"]) == (surplus_first, [f"a has 2 replicas, but {example}"])


def test_the_first_example_is_the_service_of_the_history():
    events = [*SURPLUS, *created("b"), came(2, "4", "5", service="b"), came(5, "6", service="b")]
    miss = Missed({}, Measurements(), Replay(list(intact(events))))
    assert first_changed(miss).service.name == "b"
    assert check(events, {"a": 2, "b": 3}, 50).examples["containers"][0].startswith("b has")
