# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pace of the workers' joins."""

from __future__ import annotations

import multiprocessing
import os

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.deploy import joins

TIMED_OUT = {"failed": True, "log_tail": ["Error: rpc error: code = DeadlineExceeded"]}


@pytest.fixture
def path(tmp_path, monkeypatch):
    monkeypatch.setattr(joins, "POLL_INTERVAL", 0.001)
    return tmp_path / "joins.json"


def progress(path):
    with joins.Joins(path)._progress() as found:
        return found


def test_no_more_workers_join_at_a_time_than_the_window_allows(path):
    context = multiprocessing.get_context("fork")
    inside, most, pair = context.Value("i", 0), context.Value("i", 0), context.Barrier(joins.FIRST_WINDOW)

    def start():
        with inside.get_lock():
            inside.value += 1
            most.value = max(most.value, inside.value)
        pair.wait(30)
        with inside.get_lock():
            inside.value -= 1
        return {"ready_seconds": (joins.QUICK + joins.SLOW) / 2}

    tasks = [context.Process(target=joins.Joins(path).join, args=(start,)) for _each in range(3 * joins.FIRST_WINDOW)]
    for task in tasks:
        task.start()
    for task in tasks:
        task.join()
    assert (most.value, len(progress(path)["seconds"])) == (joins.FIRST_WINDOW, len(tasks))


@pytest.mark.parametrize(
    ("result", "window"),
    [({"ready_seconds": 0.5}, 3), ({"ready_seconds": 4}, 2), ({"ready_seconds": 7}, 1), (TIMED_OUT, 1), ({}, 2)],
)
def test_the_window_follows_the_time_of_a_join(path, result, window):
    assert joins.Joins(path).join(lambda: result) == result
    assert (progress(path)["window"], progress(path)["running"]) == (window, [])


def test_a_window_that_is_not_used_does_not_grow(path):
    for _each in range(10):
        joins.Joins(path).join(lambda: {"ready_seconds": 0.5})
    assert progress(path)["window"] == 3


def test_only_a_timeout_is_retried_and_the_summary_counts_it(path):
    results = [TIMED_OUT, {"ready_seconds": 2.0}, {"failed": True, "log_tail": ["invalid token"]}, {"ready_seconds": 1}]
    failed = [joins.Joins(path).join(lambda: results.pop(0)).get("failed") for _each in range(3)]
    assert failed == [None, True, None]
    summary = "A join took 1.5 s (median), and 2 s at most; Warren promises 15 s. 1 attempt timed out."
    assert (joins.Joins(path).take_summary(), joins.Joins(path).take_summary()) == (summary, "")


def test_a_task_that_was_killed_frees_its_place(path):
    dead = multiprocessing.get_context("fork").Process(target=int)
    dead.start()
    dead.join()
    with joins.Joins(path)._progress() as found:
        found["running"] = [dead.pid] * found["window"]
    assert joins.Joins(path).join(lambda: {"ready_seconds": 1}) == {"ready_seconds": 1}


def test_a_join_waits_until_another_has_ended(path, monkeypatch):
    with joins.Joins(path)._progress() as stored:
        stored["running"] = [os.getppid()] * stored["window"]
    events = []

    def end_another_join(_seconds):
        events.append("waited")
        with joins.Joins(path)._progress() as stored:
            stored["running"].pop()

    monkeypatch.setattr(joins.time, "sleep", end_another_join)
    joins.Joins(path).join(lambda: events.append("started") or {})
    assert events == ["waited", "started"]


def test_slow_joins_that_overlap_halve_the_window_once(path):
    with joins.Joins(path)._progress() as stored:
        stored["window"] = 8
    slow = {"ready_seconds": joins.SLOW + 1}
    joins.Joins(path).join(lambda: joins.Joins(path).join(lambda: slow))
    assert (progress(path)["window"], len(progress(path)["seconds"])) == (4, 2)
    joins.Joins(path).join(lambda: slow)
    assert progress(path)["window"] == 2
