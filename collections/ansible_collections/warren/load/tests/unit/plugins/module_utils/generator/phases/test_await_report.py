# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.phases import await_report
from ansible_collections.warren.load.plugins.module_utils.records.figures import Spread
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import number

NOW = 1_000_000.0


def record(state="pending", node="worker-1", *, desired="running", error="", image="docker.io/library/nginx:alpine"):
    return message("Container")(
        id=f"c-{node}-{state}", node_id=node, actual_state=state, desired_state=desired, error=error, image=image
    )


def node(name="worker-1", status="ready", age=2.0, role="worker"):
    node_record = message("Node")(id=name, role=role, status=status)
    node_record.last_heartbeat.FromNanoseconds(int((NOW - age) * 1e9))
    return node_record


def missing(records, nodes, **more):
    given = {"unscheduled": 0, "lost": 0, "silent": 1.0, "now": NOW}
    return await_report.explain_missing(records, nodes, **given | more)


def test_ticks_count_what_was_there_at_the_end_of_each():
    rows = await_report.container_timeline([(0.0, 3), (6.0, 3)], [1.0, 1.0, 1.0, 11.0], [9.0, 9.5, 9.9])
    assert rows == [
        {"t": 5.0, "created": 3, "assigned": 3, "running": 0},
        {"t": 10.0, "created": 6, "assigned": 3, "running": 3},
        {"t": 15.0, "created": 6, "assigned": 4, "running": 3},
    ]


def test_a_long_wait_has_longer_ticks_and_no_more_rows():
    rows = await_report.container_timeline([(0.0, 1)], [], [3600.0])
    assert len(rows) <= await_report.MAX_ROWS
    assert rows[0]["t"] == 20.0
    assert rows[-1]["running"] == 1


def test_nothing_yet_is_a_row_of_nothing():
    assert await_report.container_timeline([], [], []) == [{"t": 5.0, "created": 0, "assigned": 0, "running": 0}]


def test_a_tick_of_the_scheduler_is_told_by_the_order_of_its_services():
    """Services go by their ids in each tick: where the order begins again, so did the scheduler."""
    placed = [(2.5, "a", "worker-1"), (2.6, "b", "worker-1"), (2.7, "b", "worker-1")]
    late = [(2.8, "a", "worker-2"), (7.5, "c", "worker-2")]  # a follows b at once, c after a pause
    found = await_report.scheduler_ticks([*late, *placed], [2.65, 9.0])
    assert (found["ticks"], found["largest"]) == (3, 3)
    assert [(row["t"], row["containers"], row["services"], row["running"]) for row in found["rows"]] == [
        (2.5, 3, 2, 1),
        (2.8, 1, 1, 1),
        (7.5, 1, 1, 1),
    ]
    assert found["rows"][0]["duration"] == pytest.approx(0.2)
    assert [row["nodes"] for row in found["rows"]] == [{"worker-1": 3}, {"worker-2": 1}, {"worker-2": 1}]


def test_many_ticks_are_counted_and_not_all_told():
    found = await_report.scheduler_ticks([(5.0 * turn, "a", "worker-1") for turn in range(500)], [])
    assert found["ticks"] == 500
    assert len(found["rows"]) == await_report.MAX_ROWS


def test_a_scheduler_that_did_nothing_had_no_tick():
    found = await_report.scheduler_ticks([], [])
    assert (found.ticks, found.largest, found.placing.value, found.rows) == (0, 0, None, [])


@pytest.mark.parametrize(
    ("nodes", "silent", "end"),
    [
        ([node(status="down")], 1.0, "no worker is ready."),
        ([node()], 12.0, "the scheduler has created none for 12 s."),
        ([node()], 2.0, "the scheduler was still creating them."),
        (None, 2.0, "the scheduler was still creating them."),
    ],
)
def test_what_has_no_record(nodes, silent, end):
    assert missing([], nodes, unscheduled=288, silent=silent)[0] == f"288 containers not created: {end}"


@pytest.mark.parametrize(
    ("nodes", "end"),
    [
        (
            [node(age=41.0)],
            ": its last heartbeat was 41 s ago, so Warren may not know what runs there.",
        ),
        ([node(status="down", age=60.0)], ": the node is down, and its last heartbeat was 60 s ago."),
        ([node("worker-2")], ": the node is not registered any more."),
        ([node()], ", though its last heartbeat is recent."),
        (None, "."),
    ],
)
def test_what_does_not_run_on_its_node(nodes, end):
    found = missing([record(), record(), record("running")], nodes)
    assert found[0] == f"2 containers on worker-1 not running yet{end}"


def test_only_the_worst_nodes_have_a_sentence_of_their_own():
    records = [record(node=f"worker-{index}") for index in range(1, 6) for _replica in range(index)]
    found = missing(records, [node(f"worker-{index}") for index in range(1, 6)])
    assert [text.partition(" not ")[0] for text in found] == [
        "5 containers on worker-5",
        "4 containers on worker-4",
        "3 containers on worker-3",
        "3 containers on 2 other nodes",
    ]


def test_a_node_that_is_down_is_said_though_nothing_of_the_run_is_on_it():
    assert missing([], [node(), node("worker-2", "down", 99.0)]) == [
        "worker-2 is down: its last heartbeat was 99 s ago."
    ]


def test_that_no_worker_is_ready_is_said_once_and_what_failed_with_its_node_is_no_pull_failure():
    found = missing([record("failed")] * 9, [node(status="down", age=99.0)])
    assert found[0] == "worker-1 is down: its last heartbeat was 99 s ago."
    assert found[1].startswith("No worker is ready: 1 down.")
    assert len(found) == 2


def test_records_without_a_node_and_services_that_are_lost():
    assert missing([record(node="")], [node()], lost=2) == [
        "ListServices did not return 2 acknowledged services.",
        "1 container with a record but no node: the scheduler did not assign them.",
    ]


def test_failures_by_their_text_and_those_without_one_by_their_image():
    records = [record("failed", error="no space left on device.")] * 3 + [record("failed", image="nginx")] * 2
    assert missing(records, [node()]) == [
        "3 containers failed: no space left on device.",
        "2 containers of nginx failed without an error message: see the worker's log.",
    ]


def test_of_one_tick_a_latency_is_one_draw():
    """However many containers: what is more than a tick is the scheduler's, the rest the moment of the create."""
    spread = await_report.add_tick_intervals(
        Spread(p99=number(6.1, "s", 150, 6.0, 6.1), max=number(None, "s", 0)), 1, 5.0
    )
    assert spread["p99"] | {"low": round(spread["p99"]["low"] or 0, 3)} == {
        "value": 6.1,
        "unit": "s",
        "low": 1.1,
        "high": 6.1,
        "n": 150,
        "effective": 1,
        "coverage": "1 tick of 5 s",
    }
    assert spread["max"]["low"] is None


def test_what_a_look_saw_may_have_been_so_since_the_one_before():
    (seen,) = await_report.adjust_for_polling(Spread(p50=number(6.34871, "s", 150, 6.3, 6.4)), 1.0).values()
    assert (seen["value"], seen["low"], seen["high"]) == (6.3, 5.3, 6.4)


def test_without_a_measured_period_none_is_assumed():
    (p99,) = await_report.add_tick_intervals(Spread(p99=number(17.0, "s", 150, 16.9, 17.1)), 1).values()
    assert (p99["low"], p99["high"], p99["coverage"]) == (None, None, "1 pass")


@pytest.mark.parametrize(("roles", "is_named"), [(["hybrid"], True), (["hybrid", "worker"], False)])
def test_the_role_is_named_if_only_hybrid_nodes_could_get_the_containers(roles, is_named):
    nodes = [node(f"{role}-1", role=role) for role in roles]
    messages = await_report.explain_missing([], nodes, unscheduled=9, lost=0, silent=90.0, now=0.0)
    assert ("Every ready node has the role hybrid, and none the role worker." in messages) == is_named


def test_a_ready_node_that_is_no_worker_is_named_with_its_role():
    manager = node()
    manager.role = "manager"
    assert missing([], [manager], unscheduled=1)[-1] == (
        "No worker is ready: worker-1 has the role manager, which gets no containers."
    )
