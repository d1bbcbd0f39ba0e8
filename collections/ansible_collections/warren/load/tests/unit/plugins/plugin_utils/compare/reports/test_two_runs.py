# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import copy
import re

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.phases.await_report import add_tick_intervals
from ansible_collections.warren.load.plugins.module_utils.records.figures import Figure, Spread
from ansible_collections.warren.load.plugins.plugin_utils.compare.reports.two_runs import CHANCE, compare, report
from ansible_collections.warren.load.plugins.plugin_utils.display.columns import width
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import render, report_lines
from ansible_collections.warren.load.plugins.plugin_utils.report.markdown import report_markdown
from ansible_collections.warren.load.plugins.plugin_utils.results.migration import migrate
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble
from ansible_collections.warren.load.tests.support.documents import document_with


@pytest.fixture
def runs(small):
    small["measurements"]["create"]["concurrency"], small["measurements"]["latency"]["concurrency"] = 1, 0
    base = assemble(small)
    new = copy.deepcopy(base)
    new["run"]["id"] = "20261124-120102-77c0"
    return base, new


def row(found, label):
    (wanted,) = (entry for entry in found.rows if entry.label == label)
    return wanted


def objective(document, name):
    return next(entry for entry in document["judgement"]["objectives"] if entry["id"] == name)


def test_a_run_and_itself(runs):
    found = compare(*runs)
    assert found.differences == []
    assert found.program == "Both runs tested the same program."
    assert {entry.change for entry in found.rows} == {"=", ""}
    assert {entry.percent for entry in found.rows} == {""}


def test_values_changes_and_verdicts(runs):
    base, new = runs
    memory = objective(new, "manager-memory")
    memory.update(value=2 * memory["value"], verdict="fail")
    objective(new, "failed-creations").update(value=3.0, verdict="fail")
    objective(base, "api-latency-p99").update(value=None, verdict="not judged")
    objective(base, "list-average").update(value=1.0, unit="s")
    found = compare(base, new)
    first = row(found, "Manager memory")
    assert (first.base, first.new, first.change, first.percent) == ("61.4 MB", "123 MB", "+61.4", "+100 %")
    assert (first.verdicts, first.style) == ("✓ → ✗", "fail")
    assert (row(found, "Failed creations").change, row(found, "Failed creations").percent) == ("+3", "")
    assert (row(found, "API latency p99").base, row(found, "API latency p99").change) == ("–", "")
    assert row(found, "List average").base == "1000 ms"
    assert row(found, "List average").change.startswith("-9")
    assert row(found, "API latency p95").verdicts == ""


def test_another_moment_within_a_tick_is_no_change(runs):
    """Six runs of one cluster had 0.63 to 4.06 s, as all creates fell between two looks of the scheduler."""
    for document, value in zip(runs, (2.35, 4.06), strict=True):
        spread = add_tick_intervals(Spread(p99=Figure(value=value, unit="s", low=None, high=None, n=150)), 1, 5.0)
        objective(document, "scheduler-latency").update(
            {name: spread["p99"][name] for name in ("value", "low", "high")}
        )
    assert row(compare(*runs), "Scheduler latency").percent == "≈"
    objective(runs[1], "scheduler-latency").update(value=8.1, low=3.1, high=8.1)
    assert row(compare(*runs), "Scheduler latency").percent == "+245 %"


def test_what_api_throughput_finds_is_no_setting(runs):
    for document, rate in zip(runs, (700.0, 350.0), strict=True):
        document["measurements"]["latency"]["rate_planned"] = rate
    assert any("planned rate" in sentence for sentence in compare(*runs).differences)
    for document, rate, of in zip(runs, (700.0, 350.0), ("generator", "server"), strict=True):
        document["run"]["scenario"] = "api-throughput"
        highest = {"value": 2 * rate, "unit": "1/s", "low": 1.9 * rate, "high": 2.1 * rate, "n": 1000}
        limit = {"of": of, "because": "the generator used 97 % of a CPU"}
        measured = {"highest_rate": highest, "limit": limit, "planned": {"rate_planned": rate}}
        document["measurements"]["throughput"] = measured
    found = compare(*map(document_with, runs))
    assert found.differences == []
    assert row(found, "Highest call rate").percent == "-50 %"
    assert found.remarks == [
        "Latency was measured at 700 calls a second in the base run, and at 350 in the new run. Each run used half of "
        "its own highest rate.",
        "The highest call rate of the base may not be the server's limit: the generator used 97 % of a CPU.",
    ]
    assert found.remarks[1] in report_markdown(report(found))


def test_objectives_that_only_one_run_has_are_shown(runs):
    whole, partial = runs
    partial["judgement"]["objectives"] = [
        entry for entry in partial["judgement"]["objectives"] if entry["id"] != "no-leftover"
    ]
    assert row(compare(whole, partial), "Left after cleanup").verdicts == "✓ → ·"
    assert row(compare(partial, whole), "Left after cleanup").verdicts == "· → ✓"


@pytest.mark.parametrize(
    ("change", "said"),
    [
        (lambda d: d["run"].update(scale="medium"), "Not the same scale: small, now medium."),
        (lambda d: d["run"].update(services=200), "Not the same number of services: 50, now 200."),
        (lambda d: d["run"].update(marks=["simulator"]), "Only the base carries the mark hollow."),
        (lambda d: d["run"].update(profiling=True), "Only the new run took profiles, which slows"),
        (lambda d: d["environment"]["hosts"].pop(), "Not the same number of hosts: 2, now 1."),
        (lambda d: d["environment"]["hosts"][0].update(cores=64), "64 cores of AMD EPYC"),
        (lambda d: d["environment"]["managers"].append({"name": "m"}), "Not the same number of managers: 1, now 2."),
        (lambda d: d["environment"].update(workers_ready=5), "Not the same number of ready workers: 2, now 5."),
        (lambda d: d["measurements"]["create"].update(rate_planned=2), "cap on creates per second: none, now 2."),
        (lambda d: d["measurements"]["create"].update(concurrency=4), "concurrency of creates: 1, now 4."),
        (lambda d: d["measurements"]["latency"].update(concurrency=8), "callers in a closed loop: 0, now 8."),
        (lambda d: (d["run"].pop("method"), migrate(d)), "same measuring method: 5, now 1"),
        (lambda d: d["environment"]["controller"].update(collection="0.2.0"), "same warren.load: 0.1.0, now 0.2.0."),
        (lambda d: d["measurements"]["latency"].update(method="GetService"), "same measured calls: ListServices"),
        (lambda d: objective(d, "manager-memory")["limits"].update(target=1.0), "same limits of manager-memory."),
        (
            lambda d: d["audit"]["generator"].update(valid=False, reasons=["too busy"]),
            "The generator of the new run could not keep up, so its latencies are unreliable.",
        ),
    ],
)  # fmt: skip
def test_what_makes_runs_incomparable_is_said(runs, change, said):
    base, new = runs
    change(new)
    found = compare(base, new)
    assert len(found.differences) == 1
    assert said in found.differences[0]
    assert said in " ".join(render(report_lines(report(found))).split())


def test_what_a_run_had_to_spare_is_no_difference(runs):
    base, new = runs
    for host in new["environment"]["hosts"]:
        host.update(memory_available=10, disk_free=10, clock_offset=None)
    assert compare(base, new).differences == []


def test_the_program_is_what_is_compared(runs):
    base, new = runs
    new["environment"]["program"].update(name="warren", simulator=False, version="v1.6.0", sha256="ab" * 32)
    found = compare(base, new)
    assert found.differences == []
    assert found.program == (
        "The program differs: the simulator of warren.load, sha256 9f86d081884c; "
        "now warren v1.6.0, sha256 abababababab."
    )
    new["environment"]["program"]["sha256"] = None
    assert "one run has no program hash" in compare(base, new).program


def test_the_screen_fits_and_claims_nothing(runs, large):
    base, new = runs
    wide = assemble(large)
    for entry in wide["judgement"]["objectives"]:
        entry["label"] = "漢字漢字漢字漢字漢字漢字漢"
        entry["value"] = 123456789.0
    wide["environment"]["program"]["name"] = "/a/very/long/path" * 10
    for pair in ((base, new), (base, wide), (wide, base)):
        lines = render(report_lines(report(compare(*pair)), "results/x/compare-y.md", "As Markdown:")).splitlines()
        assert [line for line in lines if width(line) > 80] == []
        assert CHANCE in " ".join(" ".join(lines).split())
        assert "signific" not in " ".join(lines)


def test_markdown_says_the_same(runs):
    base, new = runs
    new["run"]["scale"] = "medium"
    text = report_markdown(report(compare(base, new)))
    assert "| Manager memory | 61.4 MB | 61.4 MB | = |  | ✓ → ✓ |" in text
    assert "- Not the same scale: small, now medium." in text
    assert CHANCE in text
    rows = [line for line in text.partition("**Known defects**")[0].splitlines() if line.startswith("|")]
    assert len({len(re.findall(r"(?<!\\)\|", line)) for line in rows}) == 1


def test_runs_of_different_services_files_differ(runs):
    for run, digest in zip(runs, "ab", strict=True):
        run["measurements"]["create"]["workload"] = digest
    assert compare(*runs).differences == ["Not the same services file: a, now b."]


def test_runs_whose_services_differ_only_in_their_commands_differ(runs):
    for run, digit in zip(runs, "ab", strict=True):
        run["measurements"]["create"]["workload"] = "same"
        run["run"]["digests"] = {"services_file": digit * 64}
    assert compare(*runs).differences == ["Not the same content of warren_load_services_file."]


def test_a_lower_bound_is_marked_in_its_run_only(runs):
    objective(runs[1], "manager-memory")["at_least"] = True
    found = row(compare(*runs), "Manager memory")
    assert (found.base, found.new) == ("61.4 MB", "≥ 61.4 MB")
