# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import asyncio

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import call_times
from ansible_collections.warren.load.plugins.module_utils.api.run_names import new_canary_name, new_run_id
from ansible_collections.warren.load.plugins.module_utils.engine import loop
from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.phases import cleanup
from ansible_collections.warren.load.tests.support.replicated_warren import Managers, status
from ansible_collections.warren.load.tests.support.virtual_clock import VirtualClock

RUN_ID = new_run_id()


class AnswersFirst(Managers):
    """One commit in ten ends after the next read."""

    async def write(self, manager, service_id, service):
        if service and service_id.endswith("0"):
            asyncio.get_running_loop().call_later(0.005, self.apply, service_id, service)
        else:
            await super().write(manager, service_id, service)


@pytest.fixture
def clean_up(tmp_path, monkeypatch):
    VirtualClock().install(monkeypatch)

    def run(managers, endpoint=None, **options):
        async def main(stop):
            cluster = await managers.connect(monkeypatch, endpoint)
            with Reporter(tmp_path, "cleanup", 120, stop) as reporter, call_times.recording() as calls:
                found = await cleanup.run(cluster, cleanup.Options(RUN_ID, _read_back=200, **options), reporter)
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
    [(3, None, 20), (1, "127.0.0.9:80", 20), (3, "127.0.0.1:8080", 20), (3, "127.0.0.9:80", 0)],
)
def test_a_miss_is_wrong_unless_a_balancer_may_have_asked_a_follower(clean_up, count, endpoint, wrong):
    managers = AnswersFirst(count)
    found, problems = clean_up(managers, endpoint)
    assert (found["read_back"]["missed"], found["read_back"]["replies"]["wrong"]) == (20, wrong)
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
