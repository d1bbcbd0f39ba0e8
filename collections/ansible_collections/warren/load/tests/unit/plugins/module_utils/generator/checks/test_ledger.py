# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ledger against a correct store whose calls overlap, take any time, and sometimes get no answer."""

from __future__ import annotations

import json
import math
import random
import types

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.checks.ledger import Ledger
from ansible_collections.warren.load.plugins.module_utils.records import journal
from ansible_collections.warren.load.tests.support.journals import events_of
from ansible_collections.warren.load.tests.support.stored_runs import UNPACKED

FIRST = {"name": "web", "image": "0", "replicas": 0}


def write_events(key, kind, fields, sent, answered, outcome="acknowledged"):
    about = {"key": str(key), "step": "s", "kind": kind, "name": "web", "id": "s1", "manager": ""}
    return [
        {"t": sent, "event": "write", **about, "fields": fields},
        {"t": answered, "event": "answer", "key": str(key), "outcome": outcome, "id": "s1"},
    ]


def history(source, *, overlapping):
    """Return the journal, and each write as (time of its commit, fields), where a delete has None."""
    events, commits, now = write_events("c", "create", FIRST, 0.0, 1.0), [], 1.0
    count = source.randint(1, 7)
    for number in range(1, count + 1):
        sent = now + source.uniform(0.01, 1)
        answered = sent + source.uniform(0.01, 2)
        now = sent if overlapping and source.random() < 0.5 else answered
        outcome = source.choice(["acknowledged"] * 4 + ["refused", "ambiguous"]) if overlapping else "acknowledged"
        is_delete = number == count and source.random() < 0.5
        fields = {} if is_delete else source.choice([{"image": str(number)}, {"replicas": number}])
        events += write_events(number, "delete" if is_delete else "update", fields, sent, answered, outcome)
        if outcome == "acknowledged":
            commits.append((source.uniform(sent, answered), fields or None))
        elif outcome == "ambiguous" and source.random() < 0.5:
            commits.append((source.uniform(sent, answered + 5), fields or None))
    return sorted(events, key=lambda event: event["t"]), sorted(commits, key=lambda commit: commit[0])


def record_at(commits, moment):
    record = dict(FIRST)
    for committed, fields in commits:
        if committed <= moment:
            if fields is None:
                return None
            record |= fields
    return types.SimpleNamespace(**record)


def test_every_history_of_a_correct_store_is_accepted():
    source = random.Random(1)
    for _trial in range(400):
        events, commits = history(source, overlapping=True)
        service = Ledger(events_of(events)).by_id["s1"]
        for _read in range(8):
            moment = source.uniform(1, events[-1]["t"] + 6)
            sent, answered = moment - source.uniform(0, 0.3), moment + source.uniform(0, 0.3)
            assert service.contradiction(record_at(commits, moment), sent, answered) is None, (events, moment)


def test_a_history_with_a_write_dropped_is_rejected():
    source = random.Random(2)
    for _trial in range(400):
        events, commits = history(source, overlapping=False)
        service = Ledger(events_of(events)).by_id["s1"]
        dropped = source.randrange(len(commits))
        del commits[dropped]
        write = service.writes[dropped + 1]
        moment = write.answered + 0.005
        wrong = service.contradiction(record_at(commits, moment), moment, moment)
        assert (wrong.write, wrong.race) == (write, None), events


def test_a_clock_that_is_set_back_makes_no_record_wrong():
    events = write_events(0, "create", FIRST, 1000.0, 1001.0) + write_events(
        1, "update", {"image": "1"}, 1002.0, 1003.0
    )
    events += write_events(2, "update", {"replicas": 2}, 10.0, 11.0)
    service = Ledger(events_of(events)).by_id["s1"]
    assert service.contradiction(types.SimpleNamespace(name="web", image="1", replicas=2), 12, 13) is None
    assert service.contradiction(types.SimpleNamespace(name="web", image="1", replicas=3), 12, 13)


@pytest.mark.parametrize(
    "path", sorted(UNPACKED.glob("*/results/samples/journal.jsonl")), ids=lambda path: path.parts[-4]
)
def test_a_stored_journal_has_every_service_created_and_deleted(path):
    created = {event["id"] for event in journal.read(path) if event["event"] == "created"}
    ledger = Ledger(journal.read(path))
    assert set() < created <= ledger.services.keys()
    assert created <= ledger.deleted().keys()


def test_the_canaries_of_a_stored_power_cut_have_their_outcomes():
    (path,) = UNPACKED.glob("88da1aad/series/*/power-cut/*/samples/journal.jsonl")
    acknowledged = [
        event for event in map(json.loads, path.read_text().splitlines()) if event.get("outcome") == "acknowledged"
    ]
    canaries = Ledger(journal.read(path)).canaries(acknowledged[0]["step"])
    assert {canary.id for canary in canaries if canary.must_exist} == {event["id"] for event in acknowledged}
    assert all(canary.create.sent < canary.create.applied < math.inf for canary in canaries if canary.id)
