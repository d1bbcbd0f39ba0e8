# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A scorecard does not start the parts that a certain miss would only spoil."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.tests.support.scorecards import Stored

WITHOUT_FAULT = ("load", "services", "worker", "hybrid")


@pytest.fixture
def stored(tmp_path):
    """A scorecard whose part `load` lacked containers, and whose faults have not run."""
    stored = Stored("with-worker", tmp_path)
    stored.miss("load", "containers-running", value=0)
    stored.runs["load"]["measurements"]["await"] |= {"settled": False, "running": 0, "ever_running": 0}
    stored.series.attempts = [attempt for attempt in stored.series.attempts if attempt.side in WITHOUT_FAULT]
    return stored


def test_without_a_running_container_the_faults_are_not_owed(stored):
    assert (stored.outcome(), len(stored.card().problems)) == (("fail", ["replicas"]), 1)
    row = stored.row("worker-loss")
    assert (row.state, row.reason, row.owed) == ("not tested", "no container ran in the part load", False)


def test_the_faults_are_owed_if_some_containers_ran(stored):
    stored.runs["load"]["measurements"]["await"]["ever_running"] = 149
    assert stored.row("worker-loss").owed


def test_the_faults_are_owed_after_a_crash_since_they_may_show_another(stored):
    stored.miss("load", "process-stability", value=1)
    assert stored.row("worker-loss").owed


def test_a_fault_of_the_builds_worker_is_still_reported(stored):
    stored.miss("worker", "containers-stopped")
    assert stored.outcome() == ("fail", ["replicas", "worker"])
