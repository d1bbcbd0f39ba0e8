# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whole comparisons with large rounds, from the host's answers to the report."""

from __future__ import annotations

import dataclasses
import functools
import json

import pytest

from ansible_collections.warren.load.plugins.action import compare as compare_action
from ansible_collections.warren.load.plugins.action._series import _plan
from ansible_collections.warren.load.plugins.plugin_utils.compare import sets
from ansible_collections.warren.load.plugins.plugin_utils.compare.history.folder import read_runs
from ansible_collections.warren.load.plugins.plugin_utils.compare.reports import set_report
from ansible_collections.warren.load.plugins.plugin_utils.compare.thresholds import Threshold, parse
from ansible_collections.warren.load.plugins.plugin_utils.report import reports
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import render
from ansible_collections.warren.load.plugins.plugin_utils.series import record, reporting
from ansible_collections.warren.load.plugins.plugin_utils.series import round_runner as rounds_module
from ansible_collections.warren.load.plugins.plugin_utils.series.large_rounds import SIZES
from ansible_collections.warren.load.plugins.plugin_utils.series.side_by_side import has_pending_rounds
from ansible_collections.warren.load.tests.support.documents import document_with
from ansible_collections.warren.load.tests.support.rounds import Comparison, replayed
from ansible_collections.warren.load.tests.unit.plugins.action.conftest import make_action

pytestmark = pytest.mark.slow

SMALL = 2


@pytest.fixture(autouse=True)
def _quick_rounds(monkeypatch):
    """Leave out what test_rounds.py covers and every round would repeat."""
    load = functools.cache(lambda content: document_with(json.loads(content)))
    monkeypatch.setattr(sets, "load", lambda path: load(path.read_bytes()))
    monkeypatch.setattr(reports, "files", lambda *_arguments, **_options: {})
    monkeypatch.setattr(record, "MIN_ROUNDS", SMALL)
    monkeypatch.setattr(record, "MAX_ROUNDS", SMALL)


@pytest.fixture(autouse=True)
def _sides_templated_once(monkeypatch):
    """Templating the nodes' commands takes half of a replayed round, and equal settings give equal commands."""
    template, known = rounds_module.side_spec, {}

    def side_spec(name, run_id, settings, program, context):
        key = repr((name, settings, program))
        if key not in known:
            known[key] = template(name, run_id, settings, program, context)
        return known[key] | {"id": run_id}

    monkeypatch.setattr(rounds_module, "side_spec", side_spec)


def size_of(spec):
    return next(iter(spec["round"].split("/")[2:-1]), "small")


@pytest.fixture
def compare(tmp_path):
    def make(sizes=("services",), **changes):
        """Each keyword names a size, and has a function for each of its rounds. The last one repeats."""

        def answer(spec):
            sides, own = replayed(spec), changes.get(size_of(spec).replace("-", "_"), [lambda _sides: None])
            own[min(len(own), int(spec["round"].rpartition("/")[2])) - 1](sides)
            return sides.pop("result", {"sides": sides})

        comparison = Comparison(tmp_path, answer)
        comparison.series.sizes = list(sizes)
        return comparison

    return make


def finish(comparison, threshold=None):
    stopped = comparison.run(threshold)
    return reporting.report(comparison.series, {"threshold": str(threshold or Threshold()), "stop_reason": stopped})


def printed(report):
    return " ".join(render(set_report.summary(report, "")).split())


def rounds_of(comparison):
    return list(map(size_of, comparison.specs))


def lines(report):
    return [size["summary"] for size in report.summary["sizes"]]


def same(_sides):
    pass


def slower(factor):
    def change(sides):
        sides["new"]["records"]["latency"]["measurements"]["response_time"]["p50"]["value"] *= factor

    return change


def slower_deletes(factor):
    def change(sides):
        sides["new"]["records"]["settle"]["measurements"]["delete_time"]["p50"]["value"] *= factor

    return change


def both(first, second):
    return lambda sides: (first(sides), second(sides))


def breaks(name, *, crash=False):
    def change(sides):
        side = sides[name]
        sides.clear()
        sides[name] = side | {"error": "ListServices timed out"}
        side["sampler"]["rows"][0]["ended"] = crash

    return change


def test_the_large_rounds_follow_the_small_ones_and_are_kept_apart(compare):
    comparison = compare(SIZES)
    report = finish(comparison)
    assert rounds_of(comparison) == ["small"] * SMALL + [name for name in SIZES for _round in range(3)]
    loads = {
        size_of(spec): (spec["services"], spec["services"] * spec["replicas"], spec["workers"])
        for spec in comparison.specs
    }
    assert loads == {
        "small": (50, 150, 2),
        "services": (1000, 0, 2),
        "nodes": (50, 150, 100),
        "containers": (50, 1000, 2),
    }
    assert (report.verdict, report.green) == ("no change", True)
    assert lines(report) == [f"With {size.label}, no loss was found." for size in SIZES.values()]
    folder = comparison.series.folder
    assert len(list(folder.glob("base/*"))) == len(report.summary["runs"]["new"]) == SMALL
    assert (len(read_runs(folder).records), read_runs(folder).skipped) == (2 * SMALL, [])
    assert [link.resolve() for link in folder.parent.rglob("latest-ab")] == [folder]
    assert "round 3 of 3 (1000 containers): base pass, new pass" in comparison.said


@pytest.mark.parametrize(
    ("factors", "line"),
    [
        ([2.1], "API latency p50 is 2.1 times as high"),
        ([1.15], "no loss was found"),
        ([1.0, 2.0, 1.7, 1.0], "no loss was found"),
    ],
    ids=["certain", "within the wider tolerance", "undecided"],
)
def test_a_size_is_red_only_if_a_loss_is_large_and_certain(compare, factors, line):
    report = finish(compare(services=list(map(slower, factors))))
    red = "high" in line
    assert lines(report)[0].startswith(f"With 1000 services, {line}")
    assert (report.verdict, report.green) == (("slower", False) if red else ("no change", True))
    assert (report.sentence == lines(report)[0]) == red
    failed = [case.name for case in report.suite.cases if case.state == "failure"]
    assert failed == (["many services: not worse than the base", "The new program passes"] if red else [])


@pytest.mark.parametrize(
    ("factors", "count", "green"),
    [([1.8, 1.3, 1.5], 5, False), ([1.8, 1.3, 1.5, 1.0], 5, True), ([1.3, 1.0, 1.2], 3, True)],
    ids=["confirmed", "not confirmed", "within the tolerance"],
)
def test_an_unproven_loss_gets_two_more_rounds(compare, factors, count, green):
    comparison = compare(services=list(map(slower, factors)))
    assert (finish(comparison).green, rounds_of(comparison).count("services")) == (green, count)
    assert not has_pending_rounds(comparison.series, Threshold())


def test_a_large_loss_that_stays_undecided_is_red(compare):
    report = finish(compare(services=list(map(slower, [1.0, 3.0, 1.0, 2.0, 2.0]))))
    assert (report.verdict, report.green, report.suite.cases[-2].state) == ("not enough runs", False, "failure")
    assert report.sentence == "With 1000 services, this may be a loss or noise: API latency p50 +64 %."


@pytest.mark.parametrize(
    ("factors", "given", "count", "verdict"),
    [
        ([1], None, 4, "no change"),
        ([0.92, 1.09, 1], None, 8, "no change"),
        ([0.3, 3, 1], None, 8, "not enough runs"),
        ([0.92, 1.09, 1], 4, 4, "not enough runs"),
    ],
    ids=["decided", "decided by more", "never decided", "the user's number"],
)
def test_undecided_small_rounds_get_more_once(compare, monkeypatch, factors, given, count, verdict):
    monkeypatch.setattr(record, "MAX_ROUNDS", 20)
    monkeypatch.setattr(record, "ROUNDS_BUDGET", 0)
    comparison = compare((), small=list(map(slower, factors)))
    comparison.series.min_rounds, comparison.series.given_runs = 4, given
    assert (finish(comparison).verdict, len(comparison.specs)) == (verdict, count)
    assert not has_pending_rounds(record.Series.find(comparison.series.folder.parent, "ab", "latest"), Threshold())


@pytest.mark.parametrize(("factor", "green"), [(1.4, True), (1.6, False)])
def test_writes_have_a_wider_tolerance(compare, factor, green):
    def change(sides):
        sides["new"]["records"]["create"]["measurements"]["service_time"]["p50"]["value"] *= factor

    assert finish(compare(services=[change])).green == green


@pytest.mark.parametrize(("factors", "verdict"), [([1.5], "slower"), ([0.3, 3], "not enough runs")])
def test_red_small_rounds_are_followed_by_large_ones_whose_gains_are_shown(compare, factors, verdict):
    report = finish(compare(small=list(map(slower, factors)), services=[slower(0.5)]))
    assert (report.verdict, report.summary["sizes"][0]["verdict"]) == (verdict, "faster")
    assert report.sentence.endswith(". Better: With 1000 services, API latency p50 fell by 50 %.")
    assert "did not run" not in printed(report)


def test_a_size_shows_its_gain_beside_its_loss(compare):
    report = finish(compare(services=[both(slower(0.5), slower_deletes(3))]))
    assert report.verdict == "slower"
    assert "✗ With 1000 services, Delete p50 is 3.0 times as high" in printed(report)
    assert "✓ With 1000 services, API latency p50 fell by 50 %" in printed(report)


def test_a_failure_in_a_large_cluster_outranks_a_loss_in_a_small_one(compare):
    report = finish(compare(small=[slower(1.5)], services=[same, breaks("new", crash=True)]))
    assert (report.verdict, "passing_threshold" in report.summary) == ("fails", False)


def test_a_broken_build_gets_no_large_rounds_and_the_summary_says_so(compare):
    comparison = compare(small=[same, breaks("new", crash=True), same])
    report = finish(comparison)
    assert (set(rounds_of(comparison)), report.verdict) == ({"small"}, "fails")
    assert "! The large clusters did not run, because the new program fails in the small ones." in printed(report)
    assert not has_pending_rounds(comparison.series, Threshold())


@pytest.mark.parametrize(
    ("fields", "reason"),
    [
        ({"sized_by": ["runs", "warren_load_services"]}, "you gave runs and warren_load_services"),
        ({"method": "sequential", "reason": "it is so"}, "they need the programs to run side by side, and it is so"),
        ({"sizes": ["nodes"]}, "the comparison stopped before them"),
        ({}, "the comparison was started without them"),
    ],
)
def test_the_summary_says_why_large_clusters_did_not_run(compare, fields, reason):
    series = dataclasses.replace(compare(()).series, **fields)
    series.save()
    report = reporting.report(record.Series.find(series.folder.parent, "ab", "latest"), {"stop_reason": "It stopped."})
    assert f"! The large clusters did not run, because {reason}." in printed(report)


@pytest.mark.parametrize(
    ("small", "large", "offer"),
    [
        ([slower_deletes(1.31)], [slower(0.5)], "delete-p50:47"),
        ([same], [slower(2)], "api-latency-p50:110"),
        (
            [both(slower_deletes(1.31), slower(factor)) for factor in (0.99, 1.01)],
            [same],
            "delete-p50:47,api-latency-p50:23",
        ),
        (
            [same],
            [both(slower_deletes(2), slower(factor)) for factor in (1, 3, 1, 2, 2)],
            "delete-p50:110,api-latency-p50:97",
        ),
    ],
    ids=["small loss", "large loss", "beside an undecided small one", "beside an undecided large one"],
)
def test_the_printed_threshold_passes_without_another_round(compare, monkeypatch, small, large, offer):
    monkeypatch.setattr(record, "MAX_ROUNDS", 20)
    monkeypatch.setattr(record, "ROUNDS_BUDGET", 0)
    comparison = compare(small=small, services=large)
    red, played = finish(comparison), len(comparison.specs)
    assert (red.verdict, red.summary["passing_threshold"]) == ("slower", offer)
    assert f" threshold={offer} " in printed(red)
    assert ("It covers API latency p50 only because" in printed(red)) == ("," in offer)

    comparison.series, threshold = record.Series.find(comparison.series.folder.parent, "ab", "latest"), parse(offer)
    threshold.check_names()
    assert not has_pending_rounds(comparison.series, threshold)
    green = finish(comparison, threshold)
    assert (green.green, len(comparison.specs)) == (True, played)
    assert "The threshold accepts a loss in " in green.sentence
    assert not any(case.state == "failure" for case in green.suite.cases)
    stored = {"results_dir": str(comparison.series.folder), "base": "base", "new": "new", "threshold": offer}
    assert make_action(compare_action, stored).run(task_vars={})["green"]


def test_a_tolerance_for_something_that_was_not_compared_is_mentioned(compare):
    assert "! The threshold names highest-rate, on which" in printed(finish(compare(()), parse("highest-rate:2")))


def test_a_size_that_the_base_cannot_carry_is_skipped_and_named(compare):
    comparison = compare(("services", "nodes"), services=[breaks("base")])
    report = finish(comparison)
    assert rounds_of(comparison)[SMALL:] == ["services", "nodes", "nodes", "nodes"]
    assert lines(report)[0].startswith("With 1000 services, nothing was compared, because the base")
    assert "ListServices timed out" in lines(report)[0]
    assert (report.green, report.suite.cases[-3].state) == (True, "skipped")


@pytest.mark.parametrize(
    ("new", "control", "played", "verdict"),
    [
        ([breaks("new")], same, ["services"] * 2 + ["services-base"], "fails"),
        ([breaks("new")], breaks("new"), ["services"] * 2 + ["services-base"], "skipped"),
        ([same, breaks("new")], same, ["services"] * 3, "fails"),
        ([same, breaks("new", crash=True), same], same, ["services"] * 2, "fails"),
        ([breaks("new"), same], same, ["services"] * 4, "no change"),
    ],
    ids=["always", "so would the base", "twice", "one crash", "one timeout"],
)
def test_a_failure_counts_if_only_the_new_program_has_it(compare, new, control, played, verdict):
    comparison = compare(services=new, services_base=[control])
    report = finish(comparison)
    assert (rounds_of(comparison)[SMALL:], report.summary["sizes"][0]["verdict"]) == (played, verdict)
    assert (report.verdict, report.green) == (("fails", False) if verdict == "fails" else ("no change", True))
    assert printed(report).partition("Verdict:")[0].count("timed out") == 1
    assert not has_pending_rounds(comparison.series, Threshold())


def test_an_interrupted_size_is_no_pass_and_resumes(compare):
    lost = [lambda sides: sides.update(result={"failed": True, "msg": "no answer"})]
    comparison = compare(services=[same, lambda sides: lost and lost.pop()(sides), same])
    report = finish(comparison)
    assert (report.verdict, report.green) == ("error", False)
    assert report.sentence.endswith(f"resume={comparison.series.folder.name}.")
    assert lines(report) == ["With 1000 services, nothing was compared, because the rounds did not finish."]
    comparison.series = record.Series.find(comparison.series.folder.parent, "ab", "latest")
    assert has_pending_rounds(comparison.series, Threshold())
    assert finish(comparison).green
    assert rounds_of(comparison)[SMALL:] == ["services"] * 4


def test_a_comparison_of_an_earlier_release_gets_no_large_rounds(compare):
    comparison = compare()
    comparison.series.save()
    path = comparison.series.folder / record.FILE
    path.write_text(json.dumps({key: value for key, value in json.loads(path.read_bytes()).items() if key != "sizes"}))
    comparison.series = record.Series.find(path.parents[1], "ab", "latest")
    assert (finish(comparison).green, rounds_of(comparison)) == (True, ["small"] * SMALL)


def test_resuming_with_more_small_rounds_keeps_the_planned_large_ones(compare):
    comparison = compare(services=[slower(2)])
    comparison.series.given_runs = SMALL + 1
    assert finish(comparison).verdict == "slower"
    assert rounds_of(comparison) == ["small"] * (SMALL + 1) + ["services"] * 3
    assert "3 rounds each with 1000 services" in "".join(_plan(comparison.series, "load", []))


def test_more_small_rounds_do_not_hide_a_red_size(compare):
    comparison = compare(services=[slower(2)])
    comparison.run()
    comparison.series.given_runs = SMALL + 1
    assert finish(comparison).verdict == "slower"
    assert rounds_of(comparison)[SMALL + 3 :] == ["small"]


@pytest.mark.parametrize(("factor", "verdict"), [(0.46, "faster"), (0.85, "no change")])
def test_a_gain_in_a_large_cluster_reaches_the_headline(compare, factor, verdict):
    report = finish(compare(services=[slower(factor)]))
    assert (report.verdict, report.headline, report.green) == (verdict, f"✓ {verdict.upper()}", True)
    assert report.sentence.startswith("With 1000 services, API latency p50 fell by 54 %. ") == (verdict == "faster")


def test_an_unproven_gain_in_every_round_gets_two_more(compare):
    comparison = compare(services=list(map(slower, [0.4, 0.7, 0.5])))
    assert (finish(comparison).verdict, rounds_of(comparison).count("services")) == ("faster", 5)


def test_one_error_at_two_sizes_is_one_problem(compare):
    failing = [same, breaks("new")]
    (problem,) = finish(compare(("services", "nodes"), services=failing, nodes=failing)).problems
    assert ("1000 services" in problem.title, "100 nodes" in problem.effects[-1]) == (True, True)


def test_a_gain_hides_no_loss(compare):
    report = finish(compare(("services", "nodes"), services=[slower(0.5)], nodes=[slower(2)]))
    assert (report.verdict, report.green) == ("slower", False)


def test_a_relapse_that_only_a_large_cluster_shows_is_red(compare):
    comparison = compare()
    comparison.run()
    for path in comparison.series.folder.rglob("results.json"):
        state = "seen" if path.match("large/*/new/*/*") else "absent"
        document = json.loads(path.read_bytes())
        document["measurements"]["defects"] = {"placement": {"state": state, "note": ""}}
        path.write_text(json.dumps(document))
    report = finish(comparison)
    assert (report.verdict, report.summary["defects"][0]["verdict"]) == ("fails", "relapsed")
    assert report.sentence.startswith("With 1000 services, the defect placement is back")


def test_a_gain_is_traced_once_so_that_a_finished_comparison_needs_no_host(compare, monkeypatch):
    comparison, traced = compare(small=[slower(0.5)], services=[slower(0.5)]), []
    comparison.rounds.profiles = True
    monkeypatch.setattr(comparison.rounds, "trace", lambda _batch, methods: traced.append(methods))
    comparison.run()
    comparison.run()
    assert traced == [["ListServices"]] * 2


def test_a_loss_that_one_very_bad_round_masks_is_traced(compare, monkeypatch):
    comparison, traced = compare(services=[slower(9), slower(1.5)]), []
    comparison.rounds.profiles = True
    monkeypatch.setattr(comparison.rounds, "trace", lambda _batch, methods: traced.append(methods))
    assert finish(comparison).verdict == "slower"
    assert traced == [["ListServices"]]
