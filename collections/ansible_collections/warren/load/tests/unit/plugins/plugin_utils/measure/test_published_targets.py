# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warren's other published targets: their measurements, and when they count."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.judge.merging import merge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import load_rows
from ansible_collections.warren.load.plugins.module_utils.node.sampler import metrics_page
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives
from ansible_collections.warren.load.tests.support.process_measures import published_target_metrics
from warren_simulator.metrics import Histogram

ROWS = built_in_objectives()
RAFT, RECONCILE = "warren_raft_apply_duration_seconds", "warren_reconciliation_duration_seconds"


def manager(metric, before, during):
    """A manager's metrics as the sampler sums them up, from the pages at both ends of a run."""
    histogram, pages = Histogram(), []
    for observations in (before, during):
        for seconds in observations:
            histogram.observe(seconds)
        pages.append(metrics_page.parse_metrics("\n".join(histogram.render(metric)) + "\n"))
    return {"metrics": {name: {"start": pages[0][name], "end": end, "max": end} for name, end in pages[1].items()}}


def verdict(name, measurements, scenario="load", changes=None):
    """The verdict of one row, which the user has named, so that it counts."""
    rows = merge([row for row in ROWS if row["id"] == name], changes or [{"id": name}])
    measurements = {**measurements, "published": published_target_metrics(measurements)}
    return judge(measurements, {}, load_rows(rows), scale="small", scenario=scenario)["judgements"][0]["verdict"]


@pytest.mark.parametrize(
    ("name", "metric", "before", "during", "expected"),
    [
        ("raft-apply-p99", RAFT, [3.0] * 50, [0.002] * 1000, "pass"),
        ("raft-apply-p99", RAFT, [0.002] * 9000, [0.002] * 980 + [0.4] * 20, "fail"),
        ("raft-apply-p99", RAFT, [], [0.12] * 100, "inconclusive"),
        ("raft-apply-p99", RAFT, [0.002], [], "not judged"),
        ("reconciliation-p99", RECONCILE, [], [0.1] * 8 + [9.0], "pass"),
        ("reconciliation-p99", RECONCILE, [], [0.1] * 8 + [12.0], "inconclusive"),
        ("reconciliation-p99", RECONCILE, [], [25.0, 30.0, 28.0], "fail"),
    ],
)
def test_a_p99_comes_from_what_the_histogram_gained_during_the_run(name, metric, before, during, expected):
    managers = [manager(metric, [], [0.001] if during else []), manager(metric, before, during)]
    assert verdict(name, {"resources": {"managers": managers}}) == expected


def test_a_restarted_manager_has_no_p99():
    row = manager(RAFT, [], [0.002] * 10)
    row["metrics"][f"{RAFT}_count"]["max"] = 5000
    assert published_target_metrics({"resources": {"managers": [row]}}) == {}


@pytest.mark.parametrize(
    ("placement", "ready", "expected"),
    [({"a": 60, "b": 40}, 2, "pass"), ({"a": 150}, 2, "fail"), ({"a": 150}, 1, "not judged"), ({}, 2, "not judged")],
)
def test_spread(placement, ready, expected):
    assert verdict("worker-spread", {"await": {"placement": placement, "nodes_ready": ready}}) == expected


@pytest.mark.parametrize(
    ("complete", "shares", "expected"), [(True, [5, 49], "pass"), (True, [5, 51], "fail"), (False, [5], "not judged")]
)
def test_cpu_is_that_of_the_busiest_manager(complete, shares, expected):
    managers = [{"cpu_share": {"value": share, "unit": "%"}} for share in shares]
    resources = {"managers": managers, "manager_rss_max": {"complete": complete}}
    assert verdict("manager-cpu", {"resources": resources}) == expected


@pytest.mark.parametrize(
    ("rate", "limit", "expected"),
    [(3000, "generator", "pass"), (40, "server", "fail"), (40, "generator", "inconclusive")],
)
def test_a_slow_generator_does_not_fail_the_request_rate(rate, limit, expected):
    throughput = {"highest_rate": {"value": rate, "unit": "1/s"}, "limit": {"of": limit}}
    assert verdict("request-rate", {"throughput": throughput}, "api-throughput") == expected


def test_by_default_a_missed_target_is_reported_and_does_not_count():
    rows = load_rows([row for row in ROWS if row["id"] in ("worker-spread", "failed-creations")])
    measurements = {
        "create": {"failed": 0, "ambiguous": 0, "left_out": 0},
        "await": {"placement": {"a": 9}, "nodes_ready": 2},
    }
    judged = judge({**measurements, "published": published_target_metrics(measurements)}, {}, rows, scale="small")
    spread = judged["judgements"][-1]
    assert (judged["verdict"], judged["green"]) == ("pass", True)
    assert (spread["value"], spread["verdict"], spread["advisory"]) == (100, "not judged", "fail")
    assert "misses <= 60 %; set warren_load_all_targets=true to judge it" in spread["note"]
