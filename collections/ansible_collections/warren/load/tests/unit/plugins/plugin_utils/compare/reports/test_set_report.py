# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Two sets of runs, and one: verdicts, the gate, and every format."""

import html
import json
import random
import shutil
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue import command_line
from ansible_collections.warren.load.plugins.plugin_utils.compare import crashes, sizes
from ansible_collections.warren.load.plugins.plugin_utils.compare.changes import UNKNOWN, Change, compute_changes
from ansible_collections.warren.load.plugins.plugin_utils.compare.compared_measures import SEND_LAG, readings
from ansible_collections.warren.load.plugins.plugin_utils.compare.conditions import conditions, differences
from ansible_collections.warren.load.plugins.plugin_utils.compare.gate import conclude
from ansible_collections.warren.load.plugins.plugin_utils.compare.profiles.profile_gains import Gain, Gains
from ansible_collections.warren.load.plugins.plugin_utils.compare.reports import (
    change_text,
    failed_runs,
    one_set,
    set_report,
    size_report,
    two_sets,
)
from ansible_collections.warren.load.plugins.plugin_utils.compare.sets import RunSet, find_set, read_set
from ansible_collections.warren.load.plugins.plugin_utils.compare.thresholds import Threshold
from ansible_collections.warren.load.plugins.plugin_utils.display.columns import width
from ansible_collections.warren.load.plugins.plugin_utils.measure.measures import Measure
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import render, report_lines
from ansible_collections.warren.load.plugins.plugin_utils.results.loader import load
from ansible_collections.warren.load.plugins.plugin_utils.results.results_error import ResultsError
from ansible_collections.warren.load.plugins.plugin_utils.results.run_folders import RunFinder
from ansible_collections.warren.load.tests.support.documents import document_with
from ansible_collections.warren.load.tests.support.stored_runs import HOSTILE, UNPACKED, objective, run, store

LATENCY = Measure("latency", "Latency", "ms", primary=True)
RATE = Measure("rate", "Rate", "1/s", higher_is_better=True, primary=True)
TAIL = Measure("tail", "Tail", "ms", tail=True)
STEADY = [1, 1.01, 0.99, 1.005, 0.995]
NOISY = [1, 1.3, 0.8, 1.1, 0.9]


def times(values, factor):
    return [value * factor for value in values]


def sides(factor=1.0, count=5):
    """Alternating runs of two programs."""
    base = [run(2 * index, value) for index, value in enumerate(STEADY[:count])]
    new = [run(2 * index + 1, value * factor, "v1.7.0") for index, value in enumerate(STEADY[:count])]
    return [RunSet(side, [Path("/runs", document["run"]["id"]) for document in side]) for side in (base, new)]


def fail(documents, name):
    for document in documents:
        next(entry for entry in document["judgement"]["objectives"] if entry["id"] == name)["verdict"] = "fail"


@pytest.mark.parametrize(
    ("measure", "values", "factor", "threshold", "verdict", "green"),
    [
        (LATENCY, STEADY, 1, 5, "no change", True),
        (LATENCY, STEADY, 1.1, 5, "slower", False),
        (LATENCY, STEADY, 1.1, 20, "no change", True),
        (LATENCY, STEADY, 0.9, 5, "faster", True),
        (RATE, STEADY, 0.9, 5, "slower", False),
        (RATE, STEADY, 1.1, 5, "faster", True),
        (TAIL, STEADY, 1.4, 5, "no change", True),
        (TAIL, STEADY, 1.6, 5, "slower", False),
        (LATENCY, NOISY, 1, 5, "not enough runs", False),
        (LATENCY, [1], 5, 5, "not enough runs", False),
    ],
)
def test_verdicts(measure, values, factor, threshold, verdict, green):
    found = compute_changes({measure: values}, {measure: times(values, factor)}, Threshold(threshold))
    assert conclude(found)[:2] == (verdict, green)


@pytest.mark.parametrize(
    ("noisy", "factor", "expected"),
    [
        (TAIL, 1.2, ("no change", True)),
        (RATE, 1.4, ("no change", True)),
        (RATE, 1, ("not enough runs", False)),
        (RATE, 0.8, ("not enough runs", False)),
    ],
)
def test_an_undecided_measurement_beside_a_decided_one(noisy, factor, expected):
    found = compute_changes(
        {LATENCY: STEADY, noisy: NOISY}, {LATENCY: STEADY, noisy: times(NOISY, factor)}, Threshold()
    )
    assert conclude(found)[:2] == expected


def test_nothing_to_compare_is_no_pass():
    assert conclude([])[:2] == ("not enough runs", False)


@pytest.mark.slow
def test_many_measurements_raise_no_more_false_alarms():
    chance = random.Random(1)
    measures = [LATENCY, *(Measure(str(number), "", "s") for number in range(9))]
    alarms = 0
    for _trial in range(200):
        base, new = (
            {measure: [chance.lognormvariate(0, 0.01) for _each in range(6)] for measure in measures} for _each in "ab"
        )
        alarms += any(change.verdict in ("slower", "faster") for change in compute_changes(base, new, Threshold()))
    assert alarms == 0


def test_the_suggested_runs_mostly_decide():
    chance = random.Random(2)
    decided = []
    for _trial in range(100):
        base, new = ([chance.lognormvariate(0, 0.08) for _each in range(6)] for _each in "ab")
        if more := compute_changes({LATENCY: base}, {LATENCY: new}, Threshold())[0].more_runs:
            base, new = (side + [chance.lognormvariate(0, 0.08) for _each in range(more)] for side in (base, new))
            decided.append(
                compute_changes({LATENCY: base}, {LATENCY: new}, Threshold())[0].verdict != "not enough runs"
            )
    assert len(decided) > 70
    assert sum(decided) > len(decided) / 2


@pytest.mark.parametrize(
    ("name", "in_base", "in_new", "verdict"),
    [
        ("failed-creations", 0, 1, "fails"),
        ("failed-creations", 1, 1, "faster"),
        ("failed-creations", 1, 2, "invalid"),
        ("process-stability", 2, 1, "fails"),
        ("api-latency-p99", 0, 3, "invalid"),
        ("api-latency-p99", 0, 1, "faster"),
        ("api-latency-p99", 0, 5, "fails"),
        ("api-latency-p99", 5, 5, "faster"),
    ],
)
def test_a_faster_program_fails_if_only_it_misses_an_objective(name, in_base, in_new, verdict):
    base, new = sides(0.5)
    fail(base.documents[:in_base], name)
    fail(new.documents[:in_new], name)
    report = two_sets.report(base, new, Threshold())
    assert (report.verdict, report.green) == (verdict, verdict == "faster")
    assert any(note.startswith("Objectives that failed in new runs") for note in report.summary["notes"])


@pytest.mark.parametrize(("errors", "verdict"), [(1, "no change"), (6, "invalid"), (8, "fails")])
def test_errors_of_the_new_program(errors, verdict):
    base, new = sides()
    new.errors = ["the manager died"] * errors
    report = two_sets.report(base, new, Threshold())
    assert report.verdict == verdict
    assert "the manager died" in " ".join(report.summary["notes"])


def test_unlike_runs_cannot_be_compared_unless_the_program_made_them_so():
    base, new = sides()
    new.documents[3]["run"]["dialect"] = "tasks"
    report = two_sets.report(base, new, Threshold())
    assert (report.verdict, report.green, report.summary["notes"][0]) == (
        "error",
        False,
        "Not the same dialect: containers, now tasks.",
    )
    assert two_sets.report(base, new, Threshold(), same_settings=True).verdict == "no change"


def test_runs_from_different_times_are_marked():
    base, new = sides()
    assert two_sets.APART not in two_sets.report(base, new, Threshold()).summary["notes"]
    base, new = RunSet(base.documents[:2], base.folders[:2]), RunSet(new.documents[3:], new.folders[3:])
    assert two_sets.APART in two_sets.report(base, new, Threshold()).summary["notes"]


def test_every_setting_that_differs_is_named_once():
    before = {"services": 50, "heartbeats": "changes", "binary": "/a", "seed": 1, "objectives_file": "/a.yml"}
    after = {"services": 60, "defects": ["slow-list=3"], "binary": "/b", "seed": 2, "objectives_file": "/b.yml"}
    base = run(1, settings=before, digests={"objectives_file": "aa", "scenario_file": "bb"})
    new = run(2, settings=after, digests={"objectives_file": "aa", "scenario_file": "cc"}, services=60)
    assert differences(base, new) == [
        f"Not the same number of services: {base['run']['services']}, now 60.",
        'Not the same warren_load_defects: the default, now ["slow-list=3"].',
        "Not the same warren_load_heartbeats: changes, now the default.",
        "Not the same content of warren_load_scenario_file.",
    ]


@pytest.mark.parametrize(("before", "after"), [(100.2, 100.4), (16.66, 16.74), (0.0001, 0.0009)])
def test_conditions_are_not_rounded(before, after):
    base, new = run(1, settings={"churn_interval": before}), run(2, settings={"churn_interval": after})
    base["measurements"]["latency"]["rate_planned"], new["measurements"]["latency"]["rate_planned"] = before, after
    assert [text.partition(": ")[2] for text in differences(base, new)] == [f"{before}, now {after}."] * 2
    assert conditions(base) != conditions(new)


def test_what_a_run_measured_is_no_condition():
    base, new = run(1), run(2)
    new["measurements"]["latency"]["window"]["seconds"] = 1.7  # the phase ended early
    new["measurements"]["latency"]["rate_planned"] = 1000 / 3 + 1e-13
    assert (differences(base, new), conditions(base)) == ([], conditions(new))


@pytest.mark.parametrize("setting", ["latency_rate", "latency_seconds"])
def test_a_setting_counts_if_the_run_does_not_record_its_effect(setting):
    base, new = run(1, settings={setting: 10}), run(2, settings={setting: 20})
    base["measurements"]["throughput"] = new["measurements"]["throughput"] = {}
    base, new = document_with(base), document_with(new)
    assert len(differences(base, new)) == 1
    assert conditions(base) != conditions(new)


@pytest.mark.parametrize("edited", [{"settings": {"services": 60}}, {"digests": {"scenario_file": "bb"}}])
def test_an_edit_during_a_series_is_an_error(edited):
    base, new = sides()
    for document in (*base.documents, *new.documents):
        document["run"] |= {"settings": {"seed": document["run"]["id"]}, "digests": {"scenario_file": "aa"}}
    assert two_sets.report(base, new, Threshold(), same_settings=True).verdict == "no change"
    assert one_set.report(new).verdict == "pass"
    new.documents[-1]["run"] |= edited
    for report in (two_sets.report(base, new, Threshold(), same_settings=True), one_set.report(new)):
        assert (report.verdict, report.green) == ("error", False)
        assert "changed between the runs" in report.sentence


def test_a_required_objective_without_a_value_is_named():
    base, new = sides()
    objective(new.documents[0], "lookups", None, "ms", required=True, verdict="not judged", limits={})
    assert (
        "Required objectives that were not judged in some new runs: lookups."
        in two_sets.report(base, new, Threshold()).summary["notes"]
    )


def test_repeated_runs_of_two_programs_are_an_error():
    base, new = sides()
    assert one_set.report(RunSet(base.documents + new.documents, base.folders + new.folders)).verdict == "error"


def test_own_objectives_and_single_steps_are_compared():
    document = objective(run(1), "state-size", 3, "MB")
    objective(document, "api-latency-p50-after", 0.004, "s", label="API latency p50 (after)")
    objective(document, "scheduler-latency-after", 4, "s", label="Scheduler latency (after)")
    found = {measure.id: value for measure, value in readings(document).items()}
    assert (found["state-size"], found["api-latency-p50-after"]) == (3, 4)
    assert not [name for name in found if name.startswith("scheduler-latency")]


def test_naming_sets(tmp_path):
    documents = [run(number) for number in range(4)]
    documents[3]["judgement"]["verdict"] = "fail"
    documents[3]["run"]["phases"][-1]["status"] = "failed"
    store(tmp_path, *documents[:2])
    store(tmp_path / "repeat-1,a", *documents[2:])
    ids = [document["run"]["id"] for document in documents]

    def named(wanted):
        return [path.parent.name for path in find_set(RunFinder(str(tmp_path)), wanted)]

    assert named(f"{ids[1]}, previous,{ids[1]},") == [ids[1], ids[0]]
    assert named(str(tmp_path / "repeat-1,a")) == ids[2:]
    found = read_set(find_set(RunFinder(str(tmp_path)), str(tmp_path / "repeat-1,a")))
    assert (len(found.documents), len(found.errors)) == (1, 1)
    with pytest.raises(ResultsError, match="no results of the run 'other'"):
        named(f"{ids[0]},other")


def test_all_formats_say_the_same(tmp_path):
    report = two_sets.report(*sides(1.5), Threshold())
    set_report.write_all(report, tmp_path)
    for name in ("report.txt", "report.md", "report.html", "junit.xml", "summary.json"):
        text = " ".join(html.unescape((tmp_path / name).read_text(encoding="utf-8")).replace("\\", "").split())
        assert "API latency p50 rose by 50 %" in text
        assert name == "summary.json" or report.problems[0].evidence[0] in text
    red = [case.get("name") for case in ET.parse(tmp_path / "junit.xml").iter("testcase") if case.findall("failure")]
    assert red == ["api-latency-p50: not worse than the base", "The new program passes"]
    change = json.loads((tmp_path / "summary.json").read_bytes())["changes"][0]
    assert change["low"] < change["percent"] == 50 < change["high"]
    assert (tmp_path / "report.html").read_text(encoding="utf-8").count("<circle") == 10 * len(
        report.summary["changes"]
    )


@pytest.mark.parametrize("count", [0, 1, 2, 5])
def test_any_number_of_runs_and_any_text(tmp_path, count):
    base, new = sides(1000, count)
    new.errors = [HOSTILE]
    for document in new.documents:
        document["environment"]["program"]["version"] = HOSTILE
        objective(document, "own", 1, "s", label=HOSTILE, verdict="pass", limits={}, sentence=HOSTILE)
    report = two_sets.report(base, new, Threshold())
    set_report.write_all(report, tmp_path)
    assert not report.green
    assert max(map(width, render(report_lines(report) + set_report.summary(report, "")).splitlines())) <= 80
    for name in ("report.html", "report.md"):
        assert "<img" not in (tmp_path / name).read_text(encoding="utf-8").replace("\\<", "")
    assert "\x1b" not in (tmp_path / "report.txt").read_text(encoding="utf-8")
    assert ET.parse(tmp_path / "junit.xml").getroot().get("tests") == str(len(report.suite.cases))


@pytest.mark.parametrize("release", ["2c78807", "7f81323"])
def test_runs_of_every_release(tmp_path, release):
    path = UNPACKED / release / "results/results.json"
    runs = RunSet([load(path)] * 2, [path.parent] * 2)
    for report in (two_sets.report(runs, runs, Threshold()), one_set.report(runs)):
        set_report.write_all(report, tmp_path)
        assert report.green
        assert report.sections[0].tables[0].rows[0][0] == "API latency p50"


def test_repeated_runs_give_an_interval_and_the_worst_verdict():
    runs, _new = sides()
    report = one_set.report(runs)
    row = report.summary["measurements"][0]
    assert (row["low"], row["value"], row["high"]) == pytest.approx((0.9902, 1, 1.0098), abs=1e-4)
    assert (report.green, report.sentence) == (True, "5 of 5 runs passed.")
    fail(runs.documents[2:3], "api-latency-p99")
    runs.documents[2]["judgement"] |= {"verdict": "fail", "green": False}
    report = one_set.report(runs)
    assert (report.verdict, report.green) == ("fail", False)
    assert [case.name.split(":")[0] for case in report.suite.cases if case.state == "failure"] == [
        "api-latency-p99",
        "Every run passes",
    ]
    assert one_set.report(RunSet()).verdict == "error"


@pytest.mark.parametrize("sentences", [["ListServices uses 1 ms more CPU per call."], []])
def test_functions_that_cost_more_are_in_every_report_and_the_page_links_their_graph(tmp_path, monkeypatch, sentences):
    gains = [Gain("CPU", "managers", "ListServices", sentence, 0.5) for sentence in sentences]
    monkeypatch.setattr(two_sets, "profile_gains", lambda *_sides, heap: Gains(gains, {"cpu-change.html": "graph"}, []))
    set_report.write_all(two_sets.report(*sides(), Threshold()), tmp_path)
    for name in ("report.txt", "report.md", "report.html"):
        assert "".join(sentences or two_sets.NO_GAIN) in (tmp_path / name).read_text(encoding="utf-8")
    assert '<a href="cpu-change.html">' in (tmp_path / "report.html").read_text(encoding="utf-8")
    assert (tmp_path / "cpu-change.html").read_text(encoding="utf-8") == "graph"


@pytest.mark.parametrize(("factor", "named"), [(0.5, True), (1, False)])
def test_a_cheaper_function_is_named_only_if_a_measurement_got_better(monkeypatch, factor, named):
    saving = Gain("CPU", "managers", "List", "List uses less CPU.", 0.5)
    monkeypatch.setattr(two_sets, "profile_gains", lambda *_sides, heap: Gains([], {}, [], [saving]))
    report = two_sets.report(*sides(factor), Threshold())
    assert (saving.sentence in render(report_lines(report, ""))) == named
    assert (report.summary["functions"], len(report.summary["cheaper_functions"])) == ([], named)


@pytest.mark.parametrize(("ms_per_call", "named"), [(0.4, True), (0.1, False)])
def test_a_loss_is_blamed_only_on_a_function_that_accounts_for_it(monkeypatch, ms_per_call, named):
    gain = Gain("CPU", "managers", "List", "List uses more CPU.", 0.5, "ListServices", ms_per_call=ms_per_call)
    monkeypatch.setattr(two_sets, "profile_gains", lambda *_sides, heap: Gains([gain], {"cpu.html": ""}, []))
    (problem,) = two_sets.report(*sides(1.5), Threshold()).problems
    assert problem.brief == "API latency p50 rose by 50 %" + ", in List" * named
    assert problem.evidence[0] == (gain.sentence if named else change_text.NO_CAUSE.reason)
    assert not problem.advice


def test_without_a_series_to_resume_there_is_no_next_step():
    block = change_text.undecided([Change(LATENCY, [1, 2], [1, 3], UNKNOWN, 5, 10, -20, 40, more_runs=3)], "")
    assert (block.advice, block.effects) == ("", ["A verdict needs about 3 more runs on each side."])


def test_an_undecided_series_says_how_to_add_runs():
    assert "-e resume=ab-1 " in two_sets.report(*sides(count=1), Threshold(), series="ab-1").problems[0].advice
    assert not two_sets.report(*sides(), Threshold(), series="ab-1").problems


def entry(document, name):
    return next(row for row in document["judgement"]["objectives"] if row["id"] == name)


def compared(name, before, after, **fields):
    """Compare five runs a side, in which an objective has these values."""
    base, new = sides()
    for document, value in zip(base.documents + new.documents, before + after, strict=True):
        objective(document, name, value, "1", **{"verdict": "pass", "limits": {}, "limit": 100} | fields)
    return two_sets.report(base, new, Threshold())


def test_a_change_follows_from_the_values_beside_it():
    base, new = {LATENCY: NOISY, SEND_LAG: NOISY}, {LATENCY: times(NOISY, 0.78), SEND_LAG: times(NOISY, 0.7)}
    assert [change.percent for change in compute_changes(base, new, Threshold())] == [pytest.approx(-22)]


SLOPES = [0.5, -0.4, 0.1, -0.2, 0.3]


@pytest.mark.parametrize(
    ("name", "before", "after", "fields", "verdict"),
    [
        ("write-latency-p50", STEADY, times(STEADY, 1.2), {}, "slower"),
        ("delete-p99", STEADY, times(STEADY, 1.2), {"advisory": "pass"}, "no change"),
        ("cluster-size-of-mine", STEADY, times(STEADY, 1.2), {}, "slower"),
        ("own", [0] * 5, [0] * 5, {}, "no change"),
        ("own", [0] * 5, [3] * 5, {}, "slower"),
        ("own", [0] * 5, [0, 0, 1, 0, 0], {}, "no change"),
        ("own", [0] * 5, [0, 0, 90, 0, 0], {}, "not enough runs"),
        ("own", STEADY, [0] * 5, {"direction": "above"}, "slower"),
        ("own", STEADY, [1, 1, 1, 1, 40], {}, "not enough runs"),
        ("own", STEADY, [None] * 5, {}, "invalid"),
        ("own", STEADY, [1, 1, None, None, None], {}, "invalid"),
        ("own", [None] * 5, STEADY, {}, "no change"),
        ("own", [None] * 5, [None] * 5, {"required": True, "verdict": "not judged"}, "invalid"),
        ("leaked-heap", SLOPES, [slope + 0.3 for slope in SLOPES], {"statistic": "slope"}, "no change"),
        ("leaked-heap", SLOPES, [slope + 30 for slope in SLOPES], {"statistic": "slope"}, "slower"),
        ("wrong-replies", [2] * 5, [2] * 5, {"direction": "equal", "limit": 0, "verdict": "fail"}, "no change"),
        ("wrong-replies", [2] * 5, [900] * 5, {"direction": "equal", "limit": 0, "verdict": "fail"}, "slower"),
        ("writes-applied", [2] * 5, [2] * 5, {"direction": "equal", "limit": 0, "verdict": "fail"}, "fails"),
    ],
)
def test_whatever_a_run_judges_is_compared(tmp_path, name, before, after, fields, verdict):
    report = compared(name, before, after, **fields)
    assert (report.verdict, report.green) == (verdict, verdict == "no change")
    set_report.write_all(report, tmp_path)


def test_a_rise_from_zero_is_shown_as_a_difference():
    report = compared("errors", [0] * 5, [500] * 5)
    assert report.sections[0].tables[0].rows[-1][:4] == ("errors", "0", "500", "up by 500")
    assert [report.summary["changes"][-1][name] for name in ("percent", "difference")] == [None, 500]


def test_repeated_runs_show_zeros():
    runs, _new = sides()
    for document, value in zip(runs.documents, [0, 0, 0, 0, 5], strict=True):
        entry(document, "list-average")["value"] = value
    assert one_set.report(runs).sections[0].tables[0].rows[-1][:2] == ("List average", "1 ms")


def test_new_runs_that_are_all_invalid_do_not_pass():
    base, new = sides()
    for document in new.documents:
        document["judgement"] |= {"verdict": "invalid", "green": False}
    assert two_sets.report(base, new, Threshold()).sentence.startswith("The load test did not pass in 5 of 5 new runs")


@pytest.mark.parametrize(("count", "verdict"), [(2, "no change"), (3, "invalid")])
def test_mostly_invalid_runs_are_no_evidence(count, verdict):
    base, new = sides()
    for document in (*base.documents[:count], *new.documents[:count]):
        document["judgement"] |= {"verdict": "invalid", "green": False}
    report = two_sets.report(base, new, Threshold())
    assert report.verdict == verdict
    assert report.sentence.startswith("Most base and new runs were invalid") == (not report.green)


def test_a_run_that_broke_off_names_its_cause_and_keeps_its_verdicts(tmp_path):
    crashed = run(20, phases=[{"name": "cluster", "status": "failed", "error": "it is not\na Warren program"}])
    fail([crashed], "process-stability")
    store(tmp_path, crashed)
    broken = read_set(tmp_path.glob("*/results.json"))
    assert broken.errors == ["in the phase cluster, it is not a Warren program"]
    base, new = sides()
    base.errors = broken.errors
    assert two_sets.report(base, new + broken, Threshold()).verdict == "fails"


def test_an_objective_that_also_fails_without_the_error_is_a_problem_of_its_own():
    base, new = sides()
    new.broken = [run(20, phases=[{"name": "create", "status": "failed", "error": "full"}])]
    new.errors = ["full"]
    fail(new.broken, "failed-creations")
    assert [problem.cause for problem in two_sets.report(base, new, Threshold()).problems] == [
        "in the phase create, full"
    ]
    fail(new.documents, "failed-creations")
    assert "failed in 6 of 6 new runs" in two_sets.report(base, new, Threshold()).sentence


def test_a_green_verdict_says_that_hollow_workers_ran_no_worker_code():
    base, new = sides()
    assert two_sets.report(base, new, Threshold()).sentence.endswith(two_sets.HOLLOW)
    for document in (*base.documents, *new.documents):
        document["run"]["marks"] = []
    assert "hollow" not in str(two_sets.report(base, new, Threshold()).summary)


@pytest.mark.parametrize(
    ("host", "differs"),
    [
        ({"memory": 24099}, False),
        ({"kernel": "7.3.4-1021-azure"}, False),
        ({"memory": 12000}, True),
        ({"kernel": "7.4.0"}, True),
        ({"cpu_model": "Xeon"}, True),
    ],
)
def test_only_differences_that_change_a_hosts_speed_count(host, differs):
    other = run(2)
    other["environment"]["hosts"][0] |= host
    assert bool(differences(run(1), other)) == differs


def test_runs_are_known_by_their_id(tmp_path):
    store(tmp_path, *(run(number) for number in range(3)))
    first, second, third = sorted(tmp_path.iterdir())
    kept = first.rename(tmp_path / "the baseline")
    copy = shutil.copytree(third, tmp_path / "latest")

    def named(wanted):
        return [path.parent for path in find_set(RunFinder(str(tmp_path)), wanted)]

    assert named(str(tmp_path)) == [kept, second, third]
    assert named(f"{first.name},previous,{third.name},{copy}") == [kept, second, third]


@pytest.mark.usefixtures("plain_shell")
def test_too_few_runs_offer_the_command_that_resumes(monkeypatch):
    monkeypatch.setattr(command_line.context, "CLIARGS", {"args": ["warren.load.ab"]})
    change = Change(LATENCY, [1, 2], [1, 3], UNKNOWN, 5, 10, -20, 40, more_runs=3)
    assert change_text.undecided([change], "ab-1").command.endswith("-e resume=ab-1 -e runs=5")


def test_a_pull_on_one_side_is_a_different_condition():
    documents = [run(0), run(1)]
    for document, cold in zip(documents, (["w1"], []), strict=True):
        document["measurements"]["containers"] = {"cold": cold}
    assert differences(*documents) == ["Only the base had to pull the image, which delays its containers."]


def test_a_crash_in_a_log_is_not_blamed_on_the_build_if_the_test_bed_failed():
    document = run(0)
    document["measurements"]["resources"]["managers"] = [{"name": "m1", "log": {"crash": ["panic: no", "main.run"]}}]
    document = document_with(document)
    (crash,) = crashes.of_run(document)
    assert crash[:3] == ("m1 crashed", ["panic: no", "main.run"], "m1 crashed: panic: no")
    assert failed_runs._crash(document) == crash
    document["audit"]["test_bed"] = {"nodes": ["m1"]}
    assert failed_runs._crash(document) is None


def test_a_single_inconclusive_run_is_green_and_has_no_interval():
    runs = sides(count=1)[0]
    runs.documents[0]["judgement"].update(verdict="inconclusive", green=True)
    story = one_set.report(runs).story
    assert story.sentence == "No run failed, but 1 of 1 had too few samples to be sure."
    assert "one run" in [cells[-1] for cells in story.sections[0].tables[0].rows]


def test_the_error_of_a_series_follows_its_first_problem():
    runs = sides(count=1)[0]
    runs.errors.append("The manager did not start.")
    sentence = one_set.report(runs, error="The series was stopped.").story.sentence
    assert sentence.endswith(" The series was stopped.")


def test_a_gain_without_profiles_says_how_to_explain_it():
    base, new = sides(0.5)
    for document in (*base.documents, *new.documents):
        document["run"]["profiling"] = False
    notes = two_sets.report(base, new, Threshold()).summary["notes"]
    assert "To see which functions cost less, run both programs with -e profile=true." in notes


def size_rounds(base=None, new=None, has_all=True):
    return sizes.SizeRounds(
        "large", "1000 services", base or RunSet(), new or RunSet(), RunSet(), Path("/traces"), has_all
    )


@pytest.mark.parametrize(
    ("rounds", "reason"),
    [
        (size_rounds(RunSet(errors=["It broke off."])), "the base program fails"),
        (size_rounds(has_all=False), "the rounds did not finish"),
    ],
)
def test_a_size_that_was_skipped_says_why(rounds, reason):
    outcome = sizes.judge(rounds, Threshold())
    assert (outcome.verdict, outcome.green) == ("skipped", True)
    assert list(size_report.doubts(outcome)) == [f"With 1000 services, nothing was compared, because {reason}."]


def test_a_size_fails_if_the_new_program_crashes_at_its_start():
    document = run(0)
    crash = {"node": "manager-1", "code": 2, "stack": ["panic: no"], "last_lines": [], "known": False}
    document["measurements"]["start_crashes"] = [crash]
    assert (
        sizes.judge(
            size_rounds(new=RunSet(errors=["It crashed."], broken=[document_with(document)])), Threshold()
        ).verdict
        == "fails"
    )


@pytest.mark.parametrize(
    ("new", "percent", "close"), [([5, 7], -40, True), ([5, 10], -25, False), ([5, 7], None, False)]
)
def test_an_unproven_gain_in_every_round_is_a_close_call(new, percent, close):
    assert sizes.is_close_call([Change(LATENCY, [10, 10], new, UNKNOWN, 20, percent)]) == close
