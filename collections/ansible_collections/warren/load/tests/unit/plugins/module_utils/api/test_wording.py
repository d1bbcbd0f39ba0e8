# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A manager's errors mean the same in any words."""

from __future__ import annotations

import asyncio

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import call_times, errors
from ansible_collections.warren.load.plugins.module_utils.api.channel import PLAINTEXT
from ansible_collections.warren.load.plugins.module_utils.api.client import Client
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.schema import METHODS, message

from .conftest import ScriptedManager, running

WORDINGS = ["no such service: {}", 'lookup: service "{}" is unknown to the leader', "nope", "{}: fehlt (row 17)"]


def saying(text, code="UNKNOWN"):
    def handler(request):
        raise errors.WarrenError(text.format(getattr(request, "id", "") or getattr(request, "name", "")), code)

    return handler


def outcome(method, fields, *, leader="m1", **handlers):
    """Return the class of the error, if any, with which manager m1 of three answers, and whether it counts."""
    servers = [{"id": name} for name in ("m1", "m2", "m3")]
    info = message("GetClusterInfoResponse")(leader_id=leader, leader_addr=leader and "10.0.0.1:7946", servers=servers)
    manager = ScriptedManager()
    manager.handlers = {
        "GetClusterInfo": lambda _request: info,
        "ListServices": lambda _request: message("ListServicesResponse")(),
        "GetService": saying(WORDINGS[0]),
        "UpdateService": saying(WORDINGS[0]),
    } | handlers

    async def call():
        async with running(manager), Client(manager.address, PLAINTEXT, Dialect.CONTAINERS, name="m1") as client:
            with call_times.recording() as calls:
                try:
                    await client.call(method, message(METHODS[method].request)(**fields))
                    kind = None
                except errors.WarrenError as error:
                    kind = type(error)
            assert list(calls.counts()) == [method]
            return kind, bool(calls.counts()[method].refused)

    return asyncio.run(call())


@pytest.mark.parametrize("words", WORDINGS)
@pytest.mark.parametrize("code", ["UNKNOWN", "INTERNAL"])
def test_a_missing_record_is_recognised_in_any_words(words, code):
    lookup = saying(words, code)
    assert outcome("GetService", {"name": "web"}, GetService=lookup) == (errors.NotFound, False)
    for update in (saying(f"cannot update: {words}", code), saying("there is nothing to update", code)):
        assert outcome("UpdateService", {"id": "a1"}, GetService=lookup, UpdateService=update)[0] is errors.NotFound
    assert outcome("DeleteService", {"id": "a1"}, GetService=lookup, DeleteService=lookup) == (None, False)


def test_another_error_still_counts_against_warren():
    def lookup(request):
        saying("cannot read: bad page" if request.id == "a1" else "cannot read: no such service: {}")(request)

    refused = errors.Rejected, True
    assert outcome("GetService", {"id": "a1"}, GetService=lookup) == refused
    assert outcome("UpdateService", {"id": "a1"}, GetService=lookup, UpdateService=saying("bad page")) == refused
    assert outcome("DeleteService", {"id": "a1"}, DeleteService=saying("bad page")) == refused
    assert outcome("CreateService", {}, CreateService=saying("bad page"), UpdateService=saying("bad page")) == refused


@pytest.mark.parametrize(("finds_others", "kind"), [(True, errors.NotFound), (False, errors.Rejected)])
def test_a_lookup_that_finds_nothing_that_is_listed_is_broken(finds_others, kind):
    def lookup(request):
        return message("GetServiceResponse")() if finds_others and request.id == "b2" else saying("nope")(request)

    listed = message("ListServicesResponse")(services=[{"id": "b2"}])
    assert outcome("GetService", {"id": "a1"}, GetService=lookup, ListServices=lambda _request: listed)[0] is kind


def test_a_manager_that_refuses_every_read_has_lost_no_record():
    closed = saying("the store is shut")
    assert outcome("GetService", {"id": "a1"}, GetService=closed, ListServices=closed)[0] is errors.Rejected


@pytest.mark.parametrize(("leader", "kind"), [("m2", errors.NotLeader), ("", errors.NoLeader)])
@pytest.mark.parametrize("method", ["CreateService", "UpdateService"])
@pytest.mark.parametrize("words", ["ask the primary", "only the leader writes"])
def test_a_follower_s_refusal_is_recognised_in_any_words(leader, kind, method, words):
    refuse, fields = saying(words), {"id": "a1"} if method == "UpdateService" else {}
    assert outcome(method, fields, leader=leader, CreateService=refuse, UpdateService=refuse) == (kind, False)


@pytest.mark.parametrize(
    "afterwards",
    [{"leader": "m2", "UpdateService": saying("ask the primary")}, {"GetClusterInfo": saying("gone", "UNAVAILABLE")}],
)
def test_a_write_of_a_manager_that_then_no_longer_leads_may_have_happened(afterwards):
    assert outcome("CreateService", {}, CreateService=saying("deposed"), **afterwards) == (errors.OutcomeUnknown, False)


@pytest.mark.parametrize(
    ("method", "fields", "lookup", "listing"),
    [
        ("ReportContainerHealth", {"container_id": "a1"}, "GetContainer", "ListContainers"),
        ("UpdateContainerStatus", {"container_id": "a1", "node_id": "w1"}, "GetContainer", "ListContainers"),
        ("Heartbeat", {"node_id": "w1"}, "GetNode", "ListNodes"),
        ("RollbackService", {"id": "a1"}, "GetService", "ListServices"),
        ("DeleteIngress", {"name": "web"}, "GetIngress", "ListIngresses"),
    ],
)
def test_each_kind_of_record_can_be_missing(method, fields, lookup, listing):
    empty = message(METHODS[listing].response)()
    handlers = {method: saying("nope"), lookup: saying("nope"), listing: lambda _request: empty}
    assert outcome(method, fields, **handlers) == (errors.NotFound, False)
