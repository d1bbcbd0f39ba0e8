# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.checks import write_audit
from ansible_collections.warren.load.plugins.module_utils.generator.checks import writes as model
from ansible_collections.warren.load.plugins.module_utils.generator.checks.ledger import Ledger
from ansible_collections.warren.load.plugins.module_utils.generator.checks.write_audit import measurements, sentences
from ansible_collections.warren.load.plugins.module_utils.records import events as ev
from ansible_collections.warren.load.plugins.module_utils.records import journal
from ansible_collections.warren.load.tests.support.journals import events_of

SETTLES = 5.5


def writes(events):
    return Ledger(events_of(events)).by_name


def audit(what_was_said, there):
    return write_audit.compare(what_was_said.values(), there, SETTLES)


def event(kind, service, service_id="", moment=100.0):
    return {"t": moment, "phase": "create", "event": kind, "service": service, "id": service_id, "replicas": 0}


def said(**kinds):
    """a=("created", "id-a"): the journal of creates that ended so, each with its intent before."""
    events = []
    for name, (kind, service_id) in kinds.items():
        events.append(event("create", name))
        if kind:
            events.append(event(kind, name, service_id))
    return writes(events)


WHOLE = {"a": ("created", "1"), "b": ("found", "2"), "c": ("failed", ""), "d": ("ambiguous", ""), "e": (None, "")}


def test_a_word_that_was_kept():
    found = audit(said(**WHOLE), [("a", "1"), ("b", "2"), ("d", "4")])
    assert found.kept
    assert (found.acknowledged, found.refused, found.ambiguous) == (2, 1, 2)
    assert (found.ambiguous_present, found.ambiguous_absent) == (1, 1)
    assert sentences(found) == []
    assert measurements(found)["broken"] == 0
    assert measurements(found)["examples"] == {}


@pytest.mark.parametrize(
    ("there", "defect", "sentence"),
    [
        ([("b", "2")], "lost", "1 service was acknowledged but is missing (lost writes): a."),
        ([("a", "9"), ("b", "2")], "lost", "1 service was acknowledged but is missing (lost writes): a."),
        ([("a", "1"), ("a", "9"), ("b", "2")], "doubled", "1 service is present more than once (doubled writes): a."),
        (
            [("a", "1"), ("b", "2"), ("d", "4"), ("d", "5")],
            "doubled",
            "1 service is present more than once (doubled writes): d.",
        ),
        (
            [("a", "1"), ("b", "2"), ("c", "3")],
            "resurrected",
            "1 service was refused but is present (refused writes that happened): c.",
        ),
        (
            [("a", "1"), ("b", "2"), ("z", "3")],
            "unasked",
            "1 service is present but was never requested (writes that nobody sent): z.",
        ),
    ],
)
def test_a_word_that_was_broken(there, defect, sentence):
    found = audit(said(**WHOLE), there)
    assert not found.kept
    assert measurements(found)["broken"] == 1
    assert measurements(found)[defect] == 1
    assert sentences(found) == [sentence]


@pytest.mark.parametrize(
    ("kind", "attempts", "seconds", "whose"),
    [
        ("created", 1, 9.0, "doubled"),
        ("found", 1, 9.0, "doubled"),
        ("created", 2, 1.2, "doubled"),  # a follower refused the first, and nobody had to wait for what became of it
        ("created", 2, 5.6, "resent_doubled"),
        ("found", 3, 20.0, "resent_doubled"),
        ("ambiguous", 2, 30.0, "resent_doubled"),
        ("ambiguous", 1, 30.0, "resent_doubled"),  # cut off: how often it was sent is not known
        ("ambiguous", 1, 1.0, "doubled"),
        (None, 0, 0.0, "resent_doubled"),
    ],
)
def test_what_we_may_have_doubled_ourselves_is_counted_apart(kind, attempts, seconds, whose):
    events = [event("create", "a")]
    if kind:
        events.append({**event(kind, "a", "1", 100.0 + seconds), "attempts": attempts})
    found = audit(writes(events), [("a", "1"), ("a", "2")])
    measured = measurements(found)
    other = {"doubled": "resent_doubled", "resent_doubled": "doubled"}[whose]
    assert (measured[whose], measured[other]) == (1, 0)
    assert measured["examples"] == {whose: ["a"]}
    assert (measured["broken"], found.kept) == ((1, False) if whose == "doubled" else (0, True))
    (sentence,) = sentences(found)
    if whose == "resent_doubled":
        assert sentence == (
            "1 service is present more than once, possibly because a create with an unknown outcome was retried "
            "(ambiguous: duplicated by Warren or by the retry): a."
        )


def test_only_the_acknowledged_deletes_of_canaries_are_counted():
    def canary(*delete_outcomes):
        deletes = [model.Write(model.DELETE, {}, 2.0, 3.0, outcome) for outcome in delete_outcomes]
        return model.WrittenService("canary", [model.Write(model.CREATE, {}, 0.0, 1.0, model.ACKNOWLEDGED), *deletes])

    undeleted = [canary(), canary(model.REFUSED), canary(model.AMBIGUOUS)]
    assert write_audit.of_canaries(undeleted, None)["deletes"] == 0
    assert write_audit.of_canaries([*undeleted, canary(model.ACKNOWLEDGED)], None)["deletes"] == 1


def test_many_are_told_with_a_few_names():
    kinds = {f"s{number:02d}": ("created", str(number)) for number in range(30)}
    found = audit(said(**kinds), [])
    assert sentences(found) == [
        "30 services were acknowledged but are missing (lost writes): s00, s01, s02 and 27 more."
    ]
    assert measurements(found)["lost"] == 30
    assert len(measurements(found)["examples"]["lost"]) == 20


def test_an_intent_after_a_kill_is_ambiguous_and_a_cut_line_is_no_event(tmp_path):
    path = tmp_path / "journal.jsonl"
    kept = journal.Journal(path)
    kept.write("create", ev.CreateSent(service="a", replicas=0), ev.WorkersReady(ready=1))
    kept.write("create", ev.Created(service="a", id="1"), ev.CreateSent(service="b", replicas=0))
    kept.close()
    with path.open("a") as file:
        file.write('{"event": "created", "serv')
    found = writes(journal.read(path))
    assert [(service.name, service.create.outcome, service.id) for service in found.values()] == [
        ("a", "acknowledged", "1"),
        ("b", "ambiguous", ""),
    ]
    assert found["a"].create.last_heard > 1e9
