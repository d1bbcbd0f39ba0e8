# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import asyncio

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import call_times
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.run_names import new_canary_name, new_run_id
from ansible_collections.warren.load.plugins.module_utils.engine import loop
from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.phases import cleanup
from ansible_collections.warren.load.tests.support import replicated_warren
from ansible_collections.warren.load.tests.support.replicated_warren import Managers, status
from ansible_collections.warren.load.tests.support.virtual_clock import VirtualClock

RUN_ID = new_run_id()


class AnswersFirst(Managers):
    """One create in ten is committed after the next read."""

    async def write(self, manager, service_id, service):
        if service and service_id.endswith("0") and service_id not in self.services:
            asyncio.get_running_loop().call_later(0.005, self.apply, service_id, service)
        else:
            await super().write(manager, service_id, service)


@pytest.fixture
def clean_up(tmp_path, monkeypatch):
    VirtualClock().install(monkeypatch)

    def run(managers, endpoint=None, dialect=Dialect.CONTAINERS, **options):
        async def main(stop):
            cluster = await managers.connect(monkeypatch, endpoint)
            for client in cluster.clients.values():
                client.dialect = dialect
            with Reporter(tmp_path, "cleanup", 120, stop) as reporter, call_times.recording() as calls:
                found = await cleanup.run(cluster, cleanup.Options(RUN_ID, **{"_read_back": 200} | options), reporter)
            assert "CreateService" not in calls.counts()
            return found, reporter.problems

        return loop.run(main)

    return run


@pytest.mark.parametrize("options", [{}, {"claim_only": True}, {"discard": True}])
def test_only_the_runs_canaries_are_removed_and_none_is_counted(clean_up, options):
    managers = Managers()
    for service_id, run_id in (("left", RUN_ID), ("other", "20260101-000000-0000")):
        managers.apply(service_id, {"id": service_id, "name": new_canary_name(run_id)})
    found, problems = clean_up(managers, **options)
    assert (found["read_back"]["creates"], found["read_back"]["replies"]["wrong"], problems) == (200, 0, [])
    assert list(managers.services) == ["other"]
    assert not any(found.get(count) for count in ("services_found", "services_deleted", "services_vanished"))


@pytest.mark.parametrize(("options", "left"), [({"all_runs": True}, 0), ({"check_mode": True}, 1)])
def test_other_cleanups_create_nothing(clean_up, options, left):
    managers = Managers()
    managers.apply("left", {"id": "left", "name": new_canary_name(RUN_ID)})
    clean_up(managers, **options)
    assert (managers.most, len(managers.services)) == (1, left)


@pytest.mark.parametrize(
    ("count", "endpoint", "wrong"),
    [(3, None, True), (1, "127.0.0.9:80", True), (3, "127.0.0.1:8080", True), (3, "127.0.0.9:80", False)],
)
def test_a_miss_is_wrong_unless_a_balancer_may_have_asked_a_follower(clean_up, count, endpoint, wrong):
    managers = AnswersFirst(count)
    found, problems = clean_up(managers, endpoint)
    assert (found["read_back"]["missed"], found["read_back"]["replies"]["wrong"] >= 20) == (20, wrong)
    assert (len(problems), managers.services) == (0 if wrong else 1, {})


def test_a_miss_is_not_wrong_if_the_leader_changed(clean_up):
    class Deposed(AnswersFirst):
        def apply(self, service_id, service):
            super().apply(service_id, service)
            self.leader = "m2"

    found = clean_up(Deposed())[0]["read_back"]
    assert (found["missed"], found["replies"]["wrong"]) == (20, 0)


def test_a_slow_manager_gets_fewer_creates(clean_up):
    class Slow(Managers):
        async def write(self, *write):
            await asyncio.sleep(0.5)
            await super().write(*write)

    assert clean_up(Slow())[0]["read_back"]["creates"] == 16


def test_refused_creates_are_no_evidence(clean_up):
    class Full(Managers):
        async def write(self, manager, service_id, service):
            if service:
                raise status("UNKNOWN", "disk full")

    found, problems = clean_up(Full())
    assert found["read_back"]["replies"]["wrong"] is None
    assert problems == ["no create was read back (CreateService: disk full (UNKNOWN))"]


def test_canaries_that_stay_are_leftovers(clean_up):
    class Keeping(Managers):
        def apply(self, service_id, service):
            if service or service_id != "s7":
                super().apply(service_id, service)

    assert clean_up(Keeping())[0]["services_left"] == 1


class StaleCache(Managers):
    """Only a delete clears the cache of GetService."""

    key = "id"

    def __init__(self):
        super().__init__()
        self.cache = {}

    async def answer(self, manager, method, request):
        if method == "DeleteService":
            self.cache = {key: reply for key, reply in self.cache.items() if reply["service"]["id"] != request.id}
        if method != "GetService" or not (key := getattr(request, self.key)):
            return await super().answer(manager, method, request)
        if key not in self.cache:
            self.cache[key] = await super().answer(manager, method, request)
        return self.cache[key]


class StaleNames(StaleCache):
    key = "name"


class DeletesLater(Managers):
    async def write(self, manager, service_id, service):
        if service:
            await super().write(manager, service_id, service)
        else:
            asyncio.get_running_loop().call_later(0.005, self.apply, service_id, None)


def storing(edit):
    """Return managers that change each record with ``edit(old, new)`` before they store it."""

    class Editing(Managers):
        def apply(self, service_id, service):
            super().apply(service_id, service and edit(self.services.get(service_id), service))

    return Editing


def listing(edit):
    class Editing(Managers):
        async def answer(self, manager, method, request):
            reply = await super().answer(manager, method, request)
            return {"services": edit(list(reply["services"]))} if method == "ListServices" else reply

    return Editing


def without(service, *names):
    return {name: value for name, value in service.items() if name not in names}


@pytest.mark.parametrize(
    ("mistaken", "example"),
    [
        (
            StaleCache,
            "After UpdateService of the image of a canary, GetService returned image 'warren-load/canary:0' instead of "
            "'warren-load/canary:0-next'",
        ),
        (StaleNames, "After UpdateService of the image of a canary, GetService by name returned image"),
        (DeletesLater, "After DeleteService of a canary, GetService still found it"),
        (
            storing(lambda _old, new: without(new, "resources", "health_check", "ports")),
            "After CreateService of a canary, GetService returned resources.cpu_shares 0 instead of 100, and also a "
            "wrong health_check, ports",
        ),
        (
            storing(lambda old, new: without(new, "env") if old and old["image"] != new["image"] else new),
            "After UpdateService of the image of a canary, GetService returned env.KEPT unset instead of 'n=0'",
        ),
        (
            storing(lambda old, new: new | {"env": {**old["env"], **new["env"]}} if old else new),
            "After UpdateService of the env of a canary, GetService returned env.REMOVED '",
        ),
        (
            storing(lambda _old, new: new | {"env": {**new["env"], "PASSWORD": "of another service"}}),
            "After CreateService of a canary, GetService returned env.PASSWORD '…' instead of unset",
        ),
        (
            listing(lambda services: services[:10]),
            "After CreateService of a canary, ListServices, with 10 services, did not find it",
        ),
        (
            listing(lambda services: [without(service, "networks") for service in services]),
            "After CreateService of a canary, ListServices, with 12 services, returned networks [] instead of",
        ),
    ],
)
def test_a_reply_that_contradicts_a_write_is_wrong(clean_up, mistaken, example):
    replies = clean_up(mistaken(), _read_back=12, _own_cluster=True, discard=True)[0]["read_back"]["replies"]
    assert replies["wrong"] > 0
    assert replies["examples"][0].startswith(example)


def test_fields_that_were_not_sent_may_have_any_value(clean_up):
    managers = storing(lambda _old, new: new | {"stop_timeout": 10, "updated_at": {"seconds": 5}})()
    found, problems = clean_up(managers, _read_back=12, _own_cluster=True)
    assert (found["read_back"]["replies"]["wrong"], found["read_back"]["lives"], problems) == (0, 12, [])


@pytest.mark.parametrize(
    ("dialect", "own_cluster", "sent"),
    [
        (Dialect.CONTAINERS, True, {"health_check", "ports", "networks"}),
        (Dialect.CONTAINERS, False, {"health_check"}),
        (Dialect.TASKS, True, {"networks"}),
    ],
)
def test_a_canary_has_only_the_fields_that_the_cluster_can_take(clean_up, dialect, own_cluster, sent):
    stored = []
    managers = storing(lambda _old, new: stored.append(new) or new)()
    clean_up(managers, dialect=dialect, _read_back=12, _own_cluster=own_cluster)
    assert {"health_check", "ports", "networks"}.intersection(*stored) == sent
    assert {"health_check", "ports", "networks"} & set().union(*stored) == sent
    assert {(service["replicas"], service["mode"]) for service in stored} == {(0, "replicated")}


@pytest.mark.parametrize(("code", "lives"), [("UNKNOWN", 0), ("UNIMPLEMENTED", 12)])
def test_refused_updates_are_no_evidence_unless_the_api_has_none(clean_up, code, lives):
    class Refusing(Managers):
        async def answer(self, manager, method, request):
            if method == "UpdateService":
                raise status(code, "no")
            return await super().answer(manager, method, request)

    found, problems = clean_up(Refusing(), _read_back=12)
    assert (found["read_back"]["lives"], found["read_back"]["replies"]["wrong"]) == (lives, 0)
    assert problems == (
        [] if lives else ["no canary was read back after each of its writes (UpdateService: no (UNKNOWN))"]
    )


@pytest.mark.parametrize(("commit", "listed"), [(0.1, 300), (2.0, 180)])
def test_a_long_list_waits_for_a_slow_manager_or_is_no_evidence(clean_up, monkeypatch, commit, listed):
    monkeypatch.setattr(replicated_warren, "COMMIT", commit)
    found = clean_up(Managers(), _read_back=300, _long_list=True, discard=True)[0]["read_back"]
    assert (found["listed"], found["lives"] > 0) == (listed, listed == 300)
