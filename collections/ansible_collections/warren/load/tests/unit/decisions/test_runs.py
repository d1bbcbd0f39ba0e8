# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict of one run."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.tests.support.decisions import judge
from ansible_collections.warren.load.tests.support.memory_warren import Warren, load_test


def failed(judgements):
    return [row["id"] for row in judgements if row["verdict"] == "fail"]


def failed_counts(warren, folder):
    """Return the failed objectives that do not depend on how busy this machine is."""
    objectives = load_test(warren, "load", folder)["judgement"]["objectives"]
    return failed(row for row in objectives if row["statistic"] == "count")


@pytest.mark.slow
def test_a_healthy_warren_fails_no_count(tmp_path):
    results = load_test(Warren(), "load", tmp_path)
    counts = {row["id"]: row["verdict"] for row in results["judgement"]["objectives"] if row["statistic"] == "count"}
    assert counts["containers-running"] == "pass"
    assert "fail" not in counts.values()


@pytest.mark.slow
def test_containers_that_fail_during_the_calls_fail_the_run(tmp_path):
    class Failing(Warren):
        def begin(self, phase):
            super().begin(phase)
            for container in self.containers.values() if phase == "latency" else ():
                container.actual_state = "failed"

    assert failed_counts(Failing(), tmp_path)


@pytest.mark.slow
def test_excess_containers_fail_the_run(tmp_path):
    class Excessive(Warren):
        def begin(self, phase):
            super().begin(phase)
            for service in list(self.services.values()) * 9 if phase == "latency" else ():
                self.start_container(service)

    assert failed_counts(Excessive(), tmp_path)


def test_a_fault_scenario_judges_crashes_and_wrong_replies():
    counts = {"resources": {"ended": 1}, "replies": {"answered": 100, "wrong": 40}, "audit_writes": {"broken": 0}}
    assert failed(judge(counts, "worker-loss")["judgements"]) == failed(judge(counts, "load")["judgements"])
