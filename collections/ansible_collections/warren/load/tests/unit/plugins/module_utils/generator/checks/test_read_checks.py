# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import asyncio
import copy
import itertools
import types

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import call_times
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.errors import DeadlineExceeded, NotFound, NotLeader
from ansible_collections.warren.load.plugins.module_utils.api.schema import METHODS, message
from ansible_collections.warren.load.plugins.module_utils.generator.checks import read_checks
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.module_utils.records.step import StepRecord
from ansible_collections.warren.load.plugins.plugin_utils.measure.calls import rpcs

RUNNING = {"desired_state": "running", "actual_state": "running", "runtime_container_id": "r1"}


class Leader:
    """Has one record of each kind. ``change(method, record)`` edits a reply, ``tick()`` the store."""

    dialect = Dialect.CONTAINERS

    def __init__(self, change=lambda *_call: None, tick=lambda _records: None):
        self.change, self.tick, self.problems = change, tick, []
        self.records = {
            "Service": [message("Service")(id="s1", name="web", replicas=1, mode="replicated", env={"KEY": "private"})],
            "Container": [message("Container")(id="c1", service_id="s1", node_id="n1", **RUNNING)],
            "Node": [message("Node")(id="n1", status="ready", address="10.0.0.1")],
            "Volume": [message("Volume")(id="v1", name="data", driver="local")],
            "Ingress": [message("Ingress")(id="i1", name="front", labels={"a": "b"})],
        }

    async def call(self, method, request, _timeout):
        self.tick(self.records)
        reply = message(METHODS[method].response)
        stored = next((records for kind, records in self.records.items() if kind in method), [])
        asked = [(field.name, value) for field, value in request.ListFields()]
        found = [
            copy.deepcopy(record) for record in stored if all(getattr(record, key) == value for key, value in asked)
        ]
        for record in found if asked else ():
            self.change(method, record)
        if method == "GetClusterInfo":
            return reply()
        if method.startswith("Get") and not found:
            raise NotFound("not found")
        return reply(**{reply.DESCRIPTOR.fields[0].name: found if method.startswith("List") else found[0]})

    def check(self, stopped=None):
        listed = copy.deepcopy(self.records)
        reporter = types.SimpleNamespace(
            stopped=lambda: stopped,
            problems=self.problems,
            event=lambda _event: None,
        )
        return asyncio.run(read_checks.check(self, reporter, listed["Service"][-1:], listed["Container"]))


@pytest.mark.parametrize(
    ("method", "field"),
    [
        *(("GetContainer", field) for field in ("id", "node_id", *RUNNING)),
        *(("GetService", field) for field in ("name", "replicas", "mode", "env")),
        *(("GetNode", field) for field in ("status", "address")),
        ("ListContainers", "actual_state"),
        ("GetVolumeByName", "driver"),
        ("GetIngress", "labels"),
    ],
)
def test_every_field_is_compared(method, field):
    found = Leader(lambda called, record: called == method and record.ClearField(field)).check()
    assert found["wrong"] >= read_checks.ROUNDS
    assert all(text.startswith(method) and field in text and "private" not in text for text in found["examples"])


@pytest.mark.parametrize(("method", "field"), [("GetService", "name"), ("GetContainer", "service_name")])
def test_only_the_name_of_another_service_is_shown(method, field):
    def mix_up(called, record):
        if called == method:
            record.MergeFrom(type(record)(image="private", **{field: "shop"}))

    examples = Leader(mix_up).check()["examples"]
    assert examples
    assert all("'shop'" in text for text in examples)


def test_a_single_wrong_reply_counts():
    calls = itertools.count()
    leader = Leader(lambda method, record: method == "GetService" and not next(calls) and record.ClearField("mode"))
    assert leader.check()["wrong"] == 1


def beat(records):
    records["Node"][0].last_heartbeat.seconds += 1
    records["Node"][0].status = "down" if records["Node"][0].status == "ready" else "ready"


def update(records):
    records["Service"][0].replicas += 1


def fail(records):
    records["Container"][0].actual_state = "failed"


def delete(records):
    records["Service"], records["Container"] = [], []


@pytest.mark.parametrize("tick", [lambda _records: None, beat, update, fail, delete])
def test_a_record_that_changes_is_no_wrong_reply(tick):
    found = Leader(tick=tick).check()
    assert (found["wrong"], found["checked"]) == (0, found["answered"])


def test_services_may_share_a_name():
    leader = Leader()
    leader.records["Service"].append(message("Service")(id="s2", name="web"))
    assert leader.check()["wrong"] == 0


def refused(fails, error=DeadlineExceeded):
    """Return the refused calls of a leader whose calls end in ``error`` if ``fails(method, request, number)``."""
    leader, numbers = Leader(), itertools.count()
    answer = leader.call

    async def call(method, request, timeout):
        with call_times.timing(method):
            if fails(method, request, next(numbers)):
                raise error("late", "DEADLINE_EXCEEDED", method)
            return await answer(method, request, timeout)

    leader.call = call
    with call_times.recording() as calls:
        leader.check()
    record = load(StepRecord, {"rpcs": calls.counts()})
    return {row["method"] for row in rpcs.rpc_totals([record.rpcs], {})["rows"] if row["refused"]}


@pytest.mark.parametrize("calls", [2, 3, 100])
def test_a_stall_of_the_manager_is_no_hung_call(calls):
    assert not refused(lambda _method, _request, number: 2 <= number < 2 + calls)


def test_a_read_hangs_if_other_calls_are_answered():
    assert refused(lambda method, *_rest: method == "ListSecrets") == {"ListSecrets"}
    assert refused(lambda method, request, _number: method == "GetService" and request.name) == {"GetService"}
    assert not refused(lambda method, *_rest: method == "ListSecrets", NotLeader)


def test_reads_that_were_left_out_are_reported():
    leader = Leader()
    leader.check(stopped="the deadline has passed")
    assert leader.problems == ["not all read RPCs were checked, because the deadline has passed"]


def test_a_slow_manager_gets_each_read_only_once(monkeypatch):
    answered = Leader().check()["answered"]
    monkeypatch.setattr(read_checks, "ROUNDS_TIME_LIMIT", 0.0)
    leader = Leader()
    assert (leader.check()["answered"], leader.problems) == (answered / read_checks.CALLS, [])


class Flaky(Leader):
    """Edits every tenth reply of one RPC."""

    def __init__(self, method, edit, first):
        super().__init__()
        self.records["Node"] = [message("Node")(id=f"n{at}", role="worker", status="ready") for at in (1, 2)]
        self.method, self.edit, self.calls = method, edit, itertools.count(first)

    async def call(self, method, request, timeout):
        reply = await super().call(method, request, timeout)
        if method == self.method and next(self.calls) % 10 == 0:
            self.edit(reply)
        return reply


@pytest.mark.parametrize("first", range(1, 10, 2))
@pytest.mark.parametrize(
    ("method", "edit"),
    [
        ("ListNodes", lambda reply: setattr(reply.nodes[0], "status", "down")),
        ("ListNodes", lambda reply: reply.nodes.pop()),
        ("GetNode", lambda reply: reply.node.ClearField("role")),
        ("GetService", lambda reply: reply.service.ClearField("mode")),
        ("GetContainer", lambda reply: reply.container.ClearField("node_id")),
    ],
)
def test_a_defect_in_one_reply_of_ten_is_seen(method, edit, first):
    found = Flaky(method, edit, first).check()
    assert found["wrong"]
    assert found["examples"][0].startswith(method)


@pytest.mark.parametrize(("down_beat", "wrong"), [(100, False), (300, True)])
def test_a_node_is_not_down_while_one_with_an_older_heartbeat_is_ready(down_beat, wrong):
    leader = Leader()
    leader.records["Node"] = [
        message("Node")(id=status, role="worker", status=status, last_heartbeat={"seconds": beat})
        for status, beat in (("ready", 200), ("down", down_beat))
    ]
    assert bool(leader.check()["wrong"]) == wrong


def test_only_one_call_is_in_flight():
    leader, in_flight = Leader(), [0]
    answer = leader.call

    async def call(*arguments):
        in_flight.append(in_flight[-1] + 1)
        await asyncio.sleep(0)
        in_flight.append(in_flight[-1] - 1)
        return await answer(*arguments)

    leader.call = call
    assert leader.check()["answered"] > 500
    assert max(in_flight) == 1
