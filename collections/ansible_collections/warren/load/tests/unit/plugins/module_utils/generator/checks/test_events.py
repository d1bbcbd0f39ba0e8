# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import json

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.checks import container_history, ledger
from ansible_collections.warren.load.plugins.module_utils.generator.phases import create, hold, settle
from ansible_collections.warren.load.plugins.module_utils.records.journal import intact
from ansible_collections.warren.load.tests.unit.plugins.module_utils.generator.phases.conftest import RUN_ID

EVENTS = [
    {"t": 1, "phase": "create", "event": kind, **fields}
    for kind, fields in [
        ("phase-begins", {"options": create.Options(RUN_ID, 1, 3, "nginx").journaled()}),
        ("create", {"service": "a", "replicas": 3}),
        ("created", {"service": "a", "id": "a"}),
        ("containers", {"at": 1, "of": {"a": ["1"]}, "on": {"w": ["1"]}}),
        ("records", {"at": 1, "of": {"a": 1}, "ended": ["1"]}),
        ("moved", {"at": 1, "to": {"1": "v"}}),
        ("hit", {"node": "w", "since": 1, "until": None, "back": 2}),
        ("back", {"since": 1, "at": {"w": None}}),
        ("excused", {"phase": "capacity", "since": 1, "until": None}),
        ("rollout", {"replicas": {"a": 2}}),
        ("retired", {"of": {"a": ["1"]}}),
        ("rolled-out", {"converged": ["a"]}),
        ("edited", {"since": 1, "ids": ["a"]}),
        ("delete", {"ids": ["a"]}),
        ("undeleted", {"services": {"a": "a"}}),
    ]
]
LATER = [{**EVENTS[1], "service": "b"}, {**EVENTS[2], "service": "b", "id": "b"}]
REPLAYS = [container_history.RunHistory, ledger.Ledger]


@pytest.mark.parametrize("replay", REPLAYS)
@pytest.mark.parametrize("error", [AttributeError, KeyError, TypeError, ValueError])
def test_a_programming_error_is_not_swallowed(monkeypatch, replay, error):
    def broken(*_fields, **_named):
        raise error

    monkeypatch.setattr(container_history, "ServiceHistory", broken)
    monkeypatch.setattr(ledger, "WrittenService", broken)
    with pytest.raises(error):
        replay(intact(EVENTS))


@pytest.mark.parametrize("replay", REPLAYS)
def test_the_replay_goes_on_after_any_damaged_field(replay):
    assert list(intact(EVENTS)) == EVENTS
    for place, event in enumerate(EVENTS):
        for name in event:
            without = {key: value for key, value in event.items() if key != name}
            for damaged in [without, *({**event, name: junk} for junk in (None, "x", 5, [[]], {"a": [[]]}))]:
                assert "b" in replay(intact([*EVENTS[:place], damaged, *EVENTS[place + 1 :], *LATER])).services


def test_a_damaged_event_counts_as_missing_evidence(run_phase, tmp_path):
    run_phase(create, create.Options(RUN_ID, 1, 1, "one"))
    with (tmp_path / "journal.jsonl").open("a") as journal:
        journal.write('{"t": 1, "phase": "recovery", "event": "hit", "node": "w"}\n')
    found = run_phase(settle, settle.Options(RUN_ID, 0.01, interval=0.01)).measurements["invariants"]
    assert [(row["source"], row["count"]) for row in found["unreadable"]] == [("journal.jsonl", 1)]


def test_a_hold_journals_no_value_of_an_environment_variable():
    kinds = json.dumps([{"image": "nginx", "replicas": 1, "env": {"KEY": "private"}}])
    event = {**EVENTS[0], "phase": "hold", "options": hold.Options(RUN_ID, 1, 1, "nginx", kinds=kinds).journaled()}
    assert [kind["env"] for kind in event["options"]["kinds"]] == [["KEY"]]
    assert list(intact([event])) == [event]


@pytest.mark.parametrize("damage", [{"weight": "1"}, {"weight": 0}, {"wieght": 1}])
def test_a_damaged_kind_of_service_is_sorted_out(damage):
    options = EVENTS[0]["options"]
    assert list(intact([{**EVENTS[0], "options": {**options, "kinds": [options["kinds"][0] | damage]}}])) == []
