# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A cost is waste only if the run's own calls and records cannot justify it."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.sampler import counters
from ansible_collections.warren.load.plugins.module_utils.records.measurements.processes import ProcessRow
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.findings import find
from ansible_collections.warren.load.plugins.plugin_utils.measure.processes import waste
from ansible_collections.warren.load.tests.support.process_measures import costs, find_waste

MB, START, SECONDS = 1 << 20, 1000, 60
HOT = {"kind": "cpu", "process": "manager-1", "families": ["cost"], "function": "api.spin", "share": 97.0, "total": 1.0}
HOT |= {"frames": ["api.spin (server.go:12)"], "profile": "results/cpu.pb.gz"}


def counter(before, during):
    """Return a counter that rises at one rate for 5 s before the load, and at another during it."""
    times = range(START - 5, START + SECONDS + 1, 5)
    return counters.encode({at: before * min(at - START + 5, 5) + during * max(0, at - START) for at in times}, [])


def run(idle=0.01, cpu=0.1, commits=30, per_commit=40_000, extra=0, grown=2, log=30, scale=1, sites=(HOT,), **row):
    """Return the measurements and waste findings of a run. Rates are per second, and ``scale`` multiplies the work."""
    commits *= scale
    written = commits * per_commit + extra
    manager = {
        "name": "manager-1",
        "kind": "manager",
        "restarts": 0,
        "counters": {"cpu": counter(idle, cpu), "commits": counter(0, commits), "written": counter(extra, written)},
        "disk": {"written": {"value": written * SECONDS / MB}, "folder_growth": {"value": grown}},
        # Warren adds this gauge only when containers run, so its first value is from the load.
        "metrics": {'warren_containers_total{state="running"}': {"start": 5000, "end": 5000, "max": 5000}},
        "grown_files": {"audit-*.bin": {"value": grown}},
        "rewritten_files": {"state.json": {"value": 1.5}},
        "log": {"size": {"value": log}, "place": "warren.log", "longest": {"bytes": 204_800, "text": "listing"}},
    }
    measured = {
        "create": {"first_sent": START + 0.1, "created": 50 * scale},
        "await": {"expected": 150 * scale},
        "rpcs": {
            "rows": [
                {
                    "caller": "generator",
                    "method": "ListServices",
                    "calls": 1000 * scale,
                    "failed": 0,
                    "refused": 0,
                    "write": False,
                    "errors": {},
                    **dict.fromkeys(("p50", "p99", "max")),
                }
            ]
        },
        "resources": {"managers": [manager | row]},
        "sites": list(sites),
    }
    measured["cost"] = {"waste": find_waste(measured["resources"], measured)}
    found = find({"measurements": measured, "audit": {}, "run": {}})
    return {finding.id: finding.sentence for finding in found if finding.id.startswith("waste-")}


@pytest.mark.parametrize(
    "healthy", [{}, {"per_commit": 600_000}, {"scale": 10, "cpu": 1.5, "grown": 60, "log": 9000}, {"commits": 0}]
)
def test_a_cost_in_proportion_to_the_load_is_no_finding(healthy):
    assert run(**healthy) == {}


@pytest.mark.parametrize(
    ("wasteful", "name", "words"),
    [
        ({"idle": 1.0, "cpu": 1.1}, "waste-cpu", "before the load began. 97 % of its CPU time is spent in api.spin"),
        ({"cpu": 1.0}, "waste-cpu", "1000 calls and 200 records justify at most"),
        ({"grown": 250, "extra": 4 * MB}, "waste-folder-growth", "audit-*.bin (250 MB)"),
        ({"extra": 6 * MB}, "waste-written", "Rewritten in place: state.json (1.5 MB)"),
        ({"log": 200_000}, "waste-log", "The longest line of its log has 200 KB"),
    ],
)
def test_waste_is_one_finding_with_its_function_or_file(wasteful, name, words):
    found = run(**wasteful)
    assert list(found) == [name]
    assert words in found[name]


def test_a_profile_from_a_quiet_time_names_no_function():
    assert "api.spin" not in run(cpu=1.0, sites=[HOT | {"total": 0.02}])["waste-cpu"]


def test_objectives_and_comparisons_get_the_highest_cost_of_each_kind():
    rows = [{"disk": {"written": {"value": size, "unit": "MB"}}} for size in (3, 9)]
    assert costs({"managers": rows, "workers": rows[:1]}) == {
        "manager_written": {"value": 9, "unit": "MB"},
        "worker_written": {"value": 3, "unit": "MB"},
    }


@pytest.mark.parametrize("unanswered", [range(1020, 1045), range(1040, 1100), range(990, 1030)])
@pytest.mark.parametrize(("extra", "found"), [(0, []), (200 * MB, ["written"])])
def test_commits_count_while_a_busy_manager_answers_no_scrapes(unanswered, extra, found):
    """100 workers with two containers each. ``extra`` is written once, without a commit."""
    times = range(START - 5, START + SECONDS + 1, 5)
    commits = {at: 60 * (at - times[0]) for at in times}
    extra_at = 1050 if 1010 in unanswered else 1010
    written = {at: 70_000 * count + (extra if at >= extra_at else 0) for at, count in commits.items()}
    series = {
        "cpu": counter(0.1, 0.1),
        "commits": counters.encode({at: count for at, count in commits.items() if at not in unanswered}, []),
        "written": counters.encode(written, []),
    }
    disk = {"written": {"value": written[times[-1]] / MB}}
    manager = {"name": "manager-1", "kind": "manager", "restarts": 0, "counters": series, "disk": disk}
    rows = find_waste({"managers": [manager]}, {"create": {"first_sent": START}})
    assert [row["what"] for row in rows] == found


def test_writes_count_while_a_manager_answers_but_commits_nothing():
    series = {"commits": "995:0 1000:10 1005:20", "allocated": counter(1, 1), "written": counter(0, 4 * MB)}
    manager = {"name": "m", "kind": "manager", "restarts": 0, "disk": {"written": {"value": 240}}}
    manager["counters"] = series | {"cpu": counter(0.01, 0.01)}
    (row,) = find_waste({"managers": [manager]}, {"create": {"first_sent": START}})
    assert row["what"] == "written"


def test_a_hybrid_manager_may_also_use_a_worker_s_cpu():
    assert "waste-cpu" in run(cpu=0.5)
    assert run(cpu=0.5, hybrid=True, containers={"count_peak": 150}) == {}


@pytest.mark.parametrize(
    ("commits", "usual", "fixed"), [(counter(0, 100), 6000, 202), (counter(0, 1), 60, 60), ("", 1200, 202)]
)
def test_commits_for_heartbeats_justify_nothing_once_that_defect_is_fixed(commits, usual, fixed, monkeypatch):
    monkeypatch.setattr(waste, "COMMITS_PER_CONTAINER", 1)
    manager = {"kind": "manager", "counters": {"commits": commits}}
    measurements = {"await": {"expected": 100, "nodes_ready": 8}, "failing": {"ended": 6}}
    assert [
        waste._work(load(ProcessRow, manager), load(Measurements, measurements), SECONDS, names).commits
        for names in ((), ["heartbeats"])
    ] == [
        usual,
        fixed,
    ]
