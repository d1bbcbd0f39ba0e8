# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import asyncio
import json
import math
import os
import time
import types

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import call_times
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.checks.ledger import Ledger
from ansible_collections.warren.load.plugins.module_utils.generator.checks.reply_checks import ReplyChecks, ReplyTally
from ansible_collections.warren.load.plugins.module_utils.generator.engine import loop, reply_store
from ansible_collections.warren.load.plugins.module_utils.generator.engine.calls import Recording
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.phases import create
from ansible_collections.warren.load.plugins.module_utils.generator.polling.confirmed_lists import ConfirmedList
from ansible_collections.warren.load.plugins.module_utils.generator.timing.calling import encoded_requests
from ansible_collections.warren.load.plugins.module_utils.records.journal import intact
from ansible_collections.warren.load.plugins.module_utils.records.journal_migration import migrate
from ansible_collections.warren.load.plugins.module_utils.records.run_names import PURGE_MARK
from ansible_collections.warren.load.tests.unit.plugins.module_utils.generator.phases.conftest import RUN_ID

NAME = f"wl-{RUN_ID}-0001"
SERVICE = {"id": "s1", "name": NAME, "image": "nginx", "replicas": 3, "mode": "replicated"}
JOURNAL = [
    {"t": 9, "phase": "create", "event": "phase-begins", "options": create.Options(RUN_ID, 1, 3, "nginx").journaled()},
    {"t": 10, "phase": "create", "event": "create", "service": NAME, "replicas": 3},
    {"t": 12, "phase": "create", "event": "created", "service": NAME, "id": "s1", "attempts": 1},
    {"t": "damaged", "phase": "create", "event": "deleted", "ids": ["s1"]},
    {"t": 30, "phase": "cleanup", "event": "delete", "ids": ["s1"]},
    {"t": 32, "phase": "cleanup", "event": "deleted", "ids": ["s1"]},
]


def call(method, reply, request=b""):
    return types.SimpleNamespace(request=types.SimpleNamespace(method=method, message=bytes(5) + request), reply=reply)


def checked(method, answers, lag=0.0, events=tuple(JOURNAL), request=b""):
    """The error of each call. ``answers``: the fields of a reply, or its bytes, by the time of the call."""
    recording = Recording()
    for index, (sent, answer) in enumerate(answers.items()):
        reply = answer if isinstance(answer, bytes) else message(f"{method}Response")(**answer).SerializeToString()
        recording.add(index, sent, sent, sent + 0.1)
        recording.replies.keep(index, call(method, reply, request))
    checks = ReplyTally()
    checks.check(recording, Ledger(intact(events)), lag)
    assert checks.summary()["wrong"] == recording.failed
    return [row[3].removeprefix(f"wrong reply: {method} ") for row in recording.rows()]


@pytest.mark.parametrize(
    ("sent", "services", "lag", "error"),
    [
        (20, [SERVICE], 0, ""),
        (20, [SERVICE, {"id": "s2", "name": "foreign"}], 0, ""),
        (20, [], 0, "lacks a service"),
        (11, [], 0, ""),  # the create is in flight
        (11, [SERVICE], 0, ""),
        (31, [], 0, ""),  # the delete is in flight
        (31, [SERVICE], 0, ""),
        (33, [SERVICE], 0, "has a deleted service"),
        (16, [], 5, ""),
        (18, [], 5, "lacks a service"),
        (36, [SERVICE], 5, ""),
        (38, [SERVICE], 5, "has a deleted service"),
        (20, [], math.inf, ""),
        (20, [SERVICE, SERVICE], 0, "repeats a service"),
        (20, [SERVICE, SERVICE | {"id": "s2"}], 0, "has a wrong id"),
        (20, [SERVICE | {"image": "other"}], 0, "has a wrong image field"),
        (20, [SERVICE | {"replicas": 2}], 0, "has a wrong replicas field"),
        (20, [SERVICE | {"env": {"A": "1"}}], 0, "has a wrong env field"),
        (20, [SERVICE | {"name": ""}], 0, "has a wrong name field"),
    ],
)
def test_a_list_of_services_is_held_against_the_journal(sent, services, lag, error):
    assert checked("ListServices", {sent: {"services": services}}, lag) == [error]


def test_equal_replies_are_judged_each_at_its_own_time():
    assert checked("ListServices", dict.fromkeys((5, 20, 40), b"")) == ["", "lacks a service", ""]


def test_fields_may_change_after_a_rollout_whose_writes_an_earlier_release_did_not_journal():
    events = list(migrate([*JOURNAL[:3], {"t": 20, "phase": "scale", "event": "rollout", "replicas": {"s1": 9}}]))
    answers = {sent: {"services": [SERVICE | {"replicas": 9}]} for sent in (15, 25)}
    assert checked("ListServices", answers, events=events) == ["has a wrong replicas field", ""]


def updates(*writes):
    """The journal with these acknowledged updates: (sent, answered, fields)."""
    events = []
    for key, (sent, answered, fields) in enumerate(writes):
        about = {"key": str(key), "step": "up", "kind": "update", "name": "", "id": "s1", "manager": ""}
        events.append({"t": sent, "event": "write", **about, "fields": fields})
        events.append({"t": answered, "event": "answer", "key": str(key), "outcome": "acknowledged", "id": ""})
    return [*JOURNAL[:3], *sorted(events, key=lambda event: event["t"])]


@pytest.mark.parametrize(
    ("record", "lag", "error"),
    [
        ({"replicas": 6, "image": "next"}, 0, ""),
        ({"replicas": 6}, 0, "has a wrong image field"),
        ({"replicas": 6}, 10, ""),
        ({}, 10, "has a wrong replicas field"),
        ({}, math.inf, ""),
        ({"image": "next"}, math.inf, "has a wrong replicas field"),
        ({"replicas": 7}, math.inf, "has a wrong image field"),
    ],
)
def test_lag_excuses_a_stale_record_but_none_that_no_write_produced(record, lag, error):
    events = updates((14, 15, {"replicas": 6}), (20, 21, {"image": "next"}))
    assert checked("ListServices", {28: {"services": [SERVICE | record]}}, lag, events) == [error]


@pytest.mark.parametrize(("record", "is_wrong"), [({"replicas": 6}, False), ({"image": "next"}, False), ({}, True)])
def test_one_of_two_overlapping_updates_may_be_lost(record, is_wrong):
    events = updates((14, 16, {"replicas": 6}), (15, 17, {"image": "next"}))
    (error,) = checked("ListServices", {28: {"services": [SERVICE | record]}}, 0, events)
    assert bool(error) == is_wrong


def test_get_service_returns_the_service_that_was_asked_for():
    answers = {20: {"service": SERVICE}, 21: {}, 22: {"service": SERVICE | {"replicas": 1}}, 23: b"\xff"}
    request = message("GetServiceRequest")(name=NAME).SerializeToString()
    errors = ["", "returns another service", "has a wrong replicas field", "cannot be decoded"]
    assert checked("GetService", answers, request=request) == errors


@pytest.mark.parametrize(("method", "noun"), [("ListContainers", "container"), ("ListNodes", "node")])
def test_what_is_listed_before_and_after_must_be_listed_between(method, noun):
    lists = ["a", "ab", "b", "ab", "b", ""]
    answers = {sent: {f"{noun}s": [{"id": record_id} for record_id in ids]} for sent, ids in enumerate(lists)}
    assert checked(method, answers) == ["", "", f"lacks a {noun}", "", "", ""]


@pytest.mark.parametrize(("runtime_id", "revived"), [("a", {"a"}), (PURGE_MARK, set())])
def test_a_restored_record_is_no_wrong_reply_and_counts_as_revived_unless_we_purged_it(runtime_id, revived):
    listed = {"containers": [{"id": "a", "desired_state": "shutdown", "runtime_container_id": runtime_id}]}
    with call_times.recording() as calls:
        assert checked("ListContainers", {1: listed, 2: {}, 3: listed}) == ["", "", ""]
    assert calls.revived == revived


def test_a_node_may_register_again():
    first, second = ({"nodes": [{"id": "a", "created_at": {"seconds": at}}]} for at in (1, 2))
    assert checked("ListNodes", {1: first, 2: {}, 3: second}) == ["", "", ""]


def test_a_container_has_the_image_of_its_service():
    container = {"id": "c", "service_id": "s1", "service_name": NAME, "image": "other"}
    assert checked("ListContainers", {20: {"containers": [container]}}) == ["has a wrong image field"]


def test_distinct_replies_are_sampled_over_the_whole_window_in_bounded_memory(monkeypatch):
    monkeypatch.setattr(reply_store, "MAX_BYTES", 100_000)
    store = reply_store.Replies()
    for index in range(20_000):
        store.keep(index, call("ListServices", b"" if index % 1000 == 999 else b"%1000d" % index))
        assert index % 100 or sum(len(reply.data) for reply in store.kept) <= 100_000
    assert {reply.calls[0] // 5000 for reply in store.kept} == {0, 1, 2, 3}
    assert [len(reply.calls) for reply in store.kept if not reply.data] == [20]


@pytest.mark.parametrize(
    ("lists", "seen"),
    [
        (["ab", "ab", "abc"], ["ab", "abc"]),
        (["", "", "ab", "ab"], ["ab"]),
        (["ab", "ab", "a", "ab", "ab"], ["ab", "ab"]),
        (["ab", "ab", "a", "a"], ["ab", "a"]),
        (["", "", "", "", ""], ["", ""]),
    ],
)
def test_a_list_is_read_again_before_something_counts_as_gone(lists, seen):
    confirmed, left = ConfirmedList(), list(lists)

    async def fetch():
        return [types.SimpleNamespace(id=record_id) for record_id in left.pop(0)]

    assert ["".join(record.id for record in asyncio.run(confirmed.read(fetch))) for _read in seen] == seen
    assert not left


@pytest.mark.parametrize("wrong", [[], [SERVICE | {"replicas": 4}]])
@pytest.mark.parametrize("position", [0, 1])
def test_one_wrong_list_does_not_get_into_the_requests(wrong, position):
    lists = [[SERVICE], [SERVICE]]
    lists.insert(position, wrong)

    async def read(_method):
        return message("ListServicesResponse")(services=lists.pop(0))

    encoded = asyncio.run(encoded_requests(types.SimpleNamespace(call=read), RUN_ID, {"UpdateService": 1}))
    assert encoded["UpdateService"] == [message("UpdateServiceRequest")(id="s1", replicas=3).SerializeToString()]


def test_a_users_step_may_update_a_service():
    events = [*JOURNAL[:3], {"t": 15, "phase": "tasks", "event": "phase-begins"}]
    reply = {"services": [SERVICE | {"replicas": 5}]}
    assert checked("ListServices", {14: reply, 20: reply}, events=events) == ["has a wrong replicas field", ""]


@pytest.mark.parametrize(
    ("hit", "at", "until", "leader", "lag"),
    [
        ("manager-2", 10, 20, "manager-1", 0.0),
        ("manager-2", 10, None, "manager-1", None),
        ("manager-2", 10, 40, "manager-1", None),
        ("manager-2", 10, 20, "manager-2", None),
        ("manager-1", 10, 20, "manager-1", None),
    ],
)
def test_after_recovery_a_leader_that_was_not_hit_may_not_lag(cluster, tmp_path, hit, at, until, leader, lag):
    cluster.managers["manager-2"] = cluster.clients["manager-2"] = None
    cluster.leader_name = leader
    (tmp_path / f"hit-{hit}").touch()
    os.utime(tmp_path / f"hit-{hit}", (at, at))
    (tmp_path / "fault-over").write_text("{}")
    if until:
        (tmp_path / "recovered").touch()
        os.utime(tmp_path / "recovered", (until, until))
    recording = Recording()
    recording.origin = 30

    async def main(stop):
        with Reporter(tmp_path, "recovery", 10, stop) as reporter:
            checks = ReplyChecks(cluster, "manager-1", reporter)
            await checks.apply(recording)
        return checks.summary()

    assert loop.run(main)["lag_allowed"] == lag


@pytest.mark.parametrize(("step", "wrong"), [(0, 1), (3, 0), (-3, 0)])
def test_a_step_of_the_clock_is_no_wrong_reply(cluster, tmp_path, monkeypatch, step, wrong):
    """The calls are timed by the monotonic clock, and the journal by the one that steps."""
    recording, unstepped = Recording(), time.time
    recording.add(0, 28, 28, 28.1)
    recording.replies.keep(0, call("ListServices", b""))

    async def main(stop):
        with Reporter(tmp_path, "cleanup", 10, stop) as reporter:
            reporter.journal.path.write_text("".join(json.dumps(event) + "\n" for event in JOURNAL))
            monkeypatch.setattr(time, "time", lambda: unstepped() + step)
            checks = ReplyChecks(cluster, "manager-1", reporter)
            await checks.apply(recording)
        return checks.summary()

    assert loop.run(main)["wrong"] == wrong
