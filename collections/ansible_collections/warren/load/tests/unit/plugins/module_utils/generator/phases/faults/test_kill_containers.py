# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.phases.faults import victims
from ansible_collections.warren.load.plugins.module_utils.generator.phases.faults.replacements import ReplacementTracker


def service(name, replicas=2):
    return message("Service")(id=name, name=name, replicas=replicas, mode="global" if name in "gh" else "replicated")


def record(name, node="w1", actual="running", desired="running"):
    fields = {"service_id": name[0], "node_id": node, "actual_state": actual, "desired_state": desired}
    return message("Container")(id=name, **fields)


def chosen(services, records, nodes=("w1", "w2")):
    return [(victim["id"], victim["node"]) for victim in victims.choose(services, records, nodes)]


def test_victims_are_of_different_services_and_spread_over_the_nodes():
    records = [record(f"{name}{number}", f"w{number}") for name in "abcde" for number in (1, 2)]
    assert chosen(list(map(service, "abcde")), records) == [("a1", "w1"), ("b2", "w2"), ("c1", "w1")]


@pytest.mark.parametrize(
    ("names", "expected"),
    [
        ("abcgh", [("g", True, "SIGKILL"), ("a", False, "SIGKILL"), ("b", False, "SIGTERM")]),
        ("gh", [("g", True, "SIGKILL"), ("h", True, "SIGTERM")]),
        ("a", [("a", False, "SIGKILL")]),
    ],
)
def test_one_victim_is_of_a_global_service_and_another_gets_sigterm(names, expected):
    records = [record(f"{name}{number}", f"w{number}") for name in names for number in (1, 2)]
    found = victims.choose(map(service, names), records, ("w1", "w2"))
    assert [(victim["service"], victim["is_global"], victim["signal"]) for victim in found] == expected


def test_only_whole_services_on_reachable_nodes_are_hit():
    records = [
        *(record("a1"), record("a2", actual="pending")),
        record("b1"),
        *(record("c1", "w3"), record("c2", "w3")),
        *(record("d0", desired="shutdown"), record("d1", "w3"), record("d2")),
        record("x1"),  # of somebody else's service
    ]
    assert chosen(list(map(service, "abcd")), records) == [("d2", "w1")]


def tracker():
    return ReplacementTracker(
        [{"id": "a1", "node": "w1", "service": "a", "replicas": 2, "signal": "SIGKILL", "at": 100.0}]
    )


def test_a_killed_container_that_warren_calls_running_is_no_replica():
    found = tracker()
    found.take([record("a1"), record("a2")], 170.0)
    assert (found.unreplaced, found.still_running) == (1, 1)
    assert (found.longest_time()["value"], found.longest_time()["at_least"]) == (70.0, True)


def test_the_time_ends_when_the_replacement_runs():
    found, failed = tracker(), record("a1", actual="failed")
    found.take([failed, record("a2"), record("a3", actual="pending")], 110.0)
    assert (found.unreplaced, found.still_running) == (1, 0)
    for now in (112.0, 120.0):
        found.take([failed, record("a2"), record("a3")], now)
    time = found.longest_time()
    assert (found.unreplaced, time["low"], time["value"]) == (0, 10.0, 12.0)


def test_sigterm_spares_a_service_that_restarts_only_on_failure():
    services = list(map(service, "abcd"))
    services[2].restart_policy.condition = "on-failure"
    records = [record(f"{name}{number}", f"w{number}") for name in "abcd" for number in (1, 2)]
    last = victims.choose(services, records, ("w1", "w2"))[-1]
    assert (last["service"], last["signal"]) == ("d", "SIGTERM")
