# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which containers must stop, and by when."""

from __future__ import annotations

import time

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.checks.container_history import RunHistory
from ansible_collections.warren.load.plugins.module_utils.generator.checks.retirements import retired
from ansible_collections.warren.load.plugins.module_utils.generator.phases import cleanup, create
from ansible_collections.warren.load.plugins.module_utils.generator.phases.rollouts import scale
from ansible_collections.warren.load.tests.support.journals import events_of
from ansible_collections.warren.load.tests.unit.plugins.module_utils.generator.phases.conftest import RUN_ID

RUNNING = [
    {"t": 1, "event": "create", "service": "a", "replicas": 1},
    {"t": 1, "event": "created", "service": "a", "id": "a"},
    {"t": 2, "at": 2, "event": "containers", "of": {"a": ["c"]}, "on": {"w": ["c"]}},
]


def ended(at):
    return {"t": at, "at": at, "event": "records", "of": {"a": 0}, "ended": ["c"]}


def fault(since, back):
    return {"t": 999, "event": "back", "since": since, "at": {"w": back}}


def deleted(at):
    return {"t": at, "event": "delete", "ids": ["a"]}


def due(events, active=(), ready=("w",), listed=("a",)):
    return retired(RunHistory(events_of([*RUNNING, *events])), active, ready, listed, 30).get("c", {}).get("due")


@pytest.mark.parametrize(
    ("events", "expected"),
    [
        ([], None),
        ([ended(100)], 130),
        ([ended(100), ended(110)], 140),
        ([ended(100), fault(60, 150)], 180),
        ([ended(100), fault(120, 150)], 180),
        ([ended(100), fault(60, 150), fault(170, 200)], 230),
        ([ended(100), fault(10, 50), fault(140, 200)], 130),
        ([ended(100), fault(60, None)], None),
        ([ended(100), {"t": 9, "phase": "capacity", "event": "excused", "since": 90, "until": 200}], 230),
        ([ended(100), deleted(200)], 130),
        ([ended(100), deleted(120)], None),
        ([deleted(90), ended(100)], None),
    ],
)
def test_a_worker_gets_the_timeout_from_when_it_could_know(events, expected):
    assert due(events) == expected


@pytest.mark.parametrize(("faults", "until"), [([fault(60, 150)], 60), ([fault(10, 50), fault(120, 150)], 100)])
def test_a_container_is_wanted_until_the_fault_that_retires_it(faults, until):
    assert (
        retired(RunHistory(events_of([*RUNNING, ended(100), *faults])), (), ["w"], ["a"], 30)["c"]["wanted_until"]
        == until
    )


@pytest.mark.parametrize("at_the_end", [{"active": ["c"]}, {"ready": []}, {"listed": []}])
def test_nothing_is_due_for_a_revived_record_a_lost_worker_or_a_service_that_a_user_deleted(at_the_end):
    assert due([ended(100)], **at_the_end) is None


@pytest.mark.parametrize("timeout", [0.0, 0.2])
def test_nothing_is_deleted_before_the_workers_have_had_their_time(cluster, run_phase, monkeypatch, timeout):
    monkeypatch.setattr(
        "ansible_collections.warren.load.plugins.module_utils.generator.checks.final_checks.CLOCK_MARGIN", 0.01
    )
    run_phase(create, create.Options(RUN_ID, 1, 1, "one"))
    (service,) = cluster.services.values()
    old = cluster.add_container(service)
    run_phase(cleanup, cleanup.Options(RUN_ID, claim_only=True))  # the run sees the container
    del cluster.containers[old.id]
    ran = run_phase(cleanup, cleanup.Options(RUN_ID, claim_only=True, _stop_timeout=timeout))
    found = ran.reporter.returned.get("_retired", {})
    assert list(found) == ([old.id] if timeout else [])
    assert all(entry["since"] + timeout == entry["due"] <= time.time() for entry in found.values())


@pytest.mark.usefixtures("virtual_clock")
@pytest.mark.parametrize("state", ["running", "complete"])
def test_a_resize_can_leave_the_wait_for_its_stops_to_the_cleanup(cluster, run_phase, state):
    run_phase(create, create.Options(RUN_ID, 1, 2, "one"))
    (service,) = cluster.services.values()
    old, _kept = cluster.add_container(service), cluster.add_container(service)

    def follow_the_resize(_count):
        if any(method == "UpdateService" for method, _request in cluster.writes):
            service.replicas, old.desired_state = 1, "shutdown"

    cluster.on_look = follow_the_resize
    ran = run_phase(scale, scale.Options(RUN_ID, "1", stop_timeout=0), 60)
    assert (ran.measurements["not_stopped"], ran.reporter.returned["_stopping"]) == (None, [old.id])
    due = time.time() + 20
    assert ran.measurements["duration"] < 5
    cluster.on_look = lambda _count: time.time() > due and setattr(old, "actual_state", state)
    ran = run_phase(cleanup, cleanup.Options(RUN_ID, claim_only=True, _stop_timeout=30), 60)
    assert ran.reporter.returned["_unreported"]["ids"] == ([old.id] if state == "running" else [])
