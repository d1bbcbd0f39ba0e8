# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The verdict on runs that were made side by side."""

from __future__ import annotations

import itertools

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.compare.reports import two_sets
from ansible_collections.warren.load.plugins.plugin_utils.compare.sets import RunSet
from ansible_collections.warren.load.plugins.plugin_utils.compare.thresholds import Threshold
from ansible_collections.warren.load.tests.support import stored_runs
from ansible_collections.warren.load.tests.support.documents import document_with

ROUNDS = 12
MACHINE = (1.0, 1.6, 0.8, 1.3, 2.1, 1.1) * 2  # how slow the machine is in each round
NOISE = (1.004, 0.997, 1.001, 0.995, 1.003, 1.0) * 2
USUAL = {"p99": 5.0, "slowest": 10.0, "create": 3.0, "cpu": 20.0, "background": 5.0}


def run(number, side, p50, series="ab-1", **given):
    document, values = stored_runs.run(2 * number + (side == "new"), version=side), USUAL | given
    turns = {"round": f"{series}/{number}", "slowest_call": values["slowest"], "background_cpu": values["background"]}
    document["measurements"] = {
        "latency": {"response_time": {"p50": p50, "p99": values["p99"]}, "turns": turns},
        "create": {"service_time": {"p50": values["create"]}},
        "cost": {"manager_cpu": values["cpu"]},
    }
    return document_with(document)


def side(name, factor=1.0, **by_round):
    """Return the runs of one side. Each keyword has values for the rounds, which repeat."""
    noise = NOISE if name == "new" else (1,) * ROUNDS
    documents = [
        run(
            at,
            name,
            factor * MACHINE[at] * noise[at],
            **{key: values[at % len(values)] for key, values in by_round.items()},
        )
        for at in range(ROUNDS)
    ]
    return RunSet(documents, [stored_runs.UNPACKED] * ROUNDS)


def compare(base, new, threshold=5):
    return two_sets.report(base, new, Threshold(threshold), same_settings=True)


def outcome(report):
    return report.verdict, report.green


def test_pairs_cancel_the_machine():
    assert outcome(compare(side("base"), side("new"), 2)) == ("no change", True)
    report = compare(side("base"), side("new", 1.03), 2)
    assert outcome(report) == ("slower", False)
    assert report.summary["changes"][0]["percent"] == pytest.approx(3, abs=0.01)


def test_runs_of_different_series_are_not_paired():
    report = compare(side("base"), side("new", 1.03, series=["ab-2"]), 2)
    assert outcome(report) == ("not enough runs", False)
    assert two_sets.PAIRED not in report.summary["notes"]


def test_a_round_with_a_broken_run_gives_no_values():
    base = side("base")
    broken = RunSet(base.documents[1:], base.folders[1:], ["run 1: Port in use."])
    change = compare(broken, side("new", 1.1)).summary["changes"][0]
    assert (change["verdict"], change["base"], len(change["new"])) == ("slower", list(MACHINE[1:]), ROUNDS - 1)


def test_a_round_that_was_repeated_does_not_keep_the_comparison_from_passing():
    new = side("new")
    assert compare(side("base"), RunSet(new.documents, new.folders, ["run 1: Port in use."])).green


def test_a_certain_change_within_the_tolerance_is_no_change():
    assert outcome(compare(side("base"), side("new", 1.04))) == ("no change", True)


@pytest.mark.parametrize(
    ("change", "worse"),
    [
        ({"create": [3.45]}, ["create-p50"]),
        ({"p99": [7]}, []),
        ({"p99": [8]}, ["api-latency-p99"]),
        ({"slowest": [200]}, ["slowest-call"]),
        ({"background": [5.5], "cpu": [20.5]}, []),
        ({"background": [7.5], "cpu": [22.5]}, ["manager-cpu", "background-cpu"]),
    ],
)
def test_each_measurement_has_its_tolerance(change, worse):
    report = compare(side("base"), side("new", **change))
    assert [row["id"] for row in report.summary["changes"] if row["verdict"] == "slower"] == worse
    assert [case.name.partition(":")[0] for case in report.suite.cases[:-1] if case.state == "failure"] == worse
    assert report.green == (not worse)


@pytest.mark.parametrize(
    ("base", "new", "green"),
    [
        ([10], [10, 300, 10], False),
        ([10], [10] * 11 + [300], True),
        ([10, 900, 10, 700], [10, 1000, 10, 800], True),
        ([150, 10, 10, 10, 10, 10], [10, 150, 10, 10], True),
    ],
    ids=["a third of the rounds", "once", "the machine", "both programs"],
)
def test_stalls(base, new, green):
    assert compare(side("base", slowest=base), side("new", slowest=new)).green == green


@pytest.mark.parametrize(("factor", "verdict"), [(0.5, "faster"), (1, "no change")])
def test_a_noisy_tail_does_not_decide_the_verdict(factor, verdict):
    report = compare(side("base", slowest=[10, 10, 20]), side("new", factor, slowest=[10, 90, 10]))
    assert outcome(report) == (verdict, True)
    assert "not enough runs" not in str(
        next(section for section in report.sections if section.id == "measurements").tables
    )


def test_a_gain_is_not_stored_as_faster_beside_a_likely_loss():
    report = compare(side("base"), side("new", 0.5, create=[2.5, 30, 2.5]))
    assert outcome(report) == ("not enough runs", False)
    assert outcome(compare(side("base"), side("new", 0.5))) == ("faster", True)


@pytest.mark.parametrize(
    ("create", "memory", "verdict"),
    [
        ([3, 6, 2.5], [40], "no change"),
        ([2.5, 30, 2.5], [40], "not enough runs"),
        ([3], [38, 54, 38], "no change"),
        ([3], [38, 70, 38], "not enough runs"),
    ],
)
def test_an_undecided_secondary_measurement_gives_one_verdict(create, memory, verdict):
    base, new = side("base"), side("new", create=create)
    for runs, values in ((base, [40]), (new, memory)):
        for document, value in zip(runs.documents, itertools.cycle(values)):
            document["measurements"]["resources"] = {"manager_rss_max": {"value": value, "unit": "MB"}}
    report, green = compare(base, new), verdict == "no change"
    assert (report.summary["verdict"], report.suite.cases[-1].kind, report.headline[2:].lower()) == (verdict,) * 3
    assert (report.green, report.summary["green"], report.suite.cases[-1].state == "passed") == (green,) * 3
    assert ("got worse" in report.sentence) == (not green)


def test_a_red_comparison_keeps_its_headline():
    assert compare(side("base"), side("new", cpu=[10, 60, 20])).headline == "✗ NOT ENOUGH RUNS"


def test_a_row_that_is_only_noise_is_left_out_of_the_summary():
    report = compare(side("base"), side("new", create=[1.5, 6]))
    assert outcome(report) == ("no change", True)
    assert "Create p50" not in [row[0] for row in report.sections[0].tables[0].rows]
    assert "create-p50" in [row["id"] for row in report.summary["changes"]]


def test_the_cpu_of_real_workers_is_compared():
    base, new = side("base"), side("new")
    for runs, cpu in ((base, 2.0), (new, 40.0)):
        for document in runs.documents:
            document["measurements"]["published"] = {"worker_cpu": {"value": cpu, "unit": "%"}}
    assert compare(base, new).sentence.startswith("Worker CPU is 20 times as high")
