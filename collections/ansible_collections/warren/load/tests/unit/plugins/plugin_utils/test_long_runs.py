# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the controller keeps of a run does not grow with its length, and gives the answers of the whole files."""

from __future__ import annotations

import json
import math
from types import SimpleNamespace

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.checks import invariants
from ansible_collections.warren.load.plugins.module_utils.records import journal
from ansible_collections.warren.load.plugins.plugin_utils.explain.families import examples
from ansible_collections.warren.load.plugins.plugin_utils.measure.calls import condensing
from ansible_collections.warren.load.plugins.plugin_utils.measure.calls.replay import Replay
from ansible_collections.warren.load.plugins.plugin_utils.phases import killed_calls
from ansible_collections.warren.load.plugins.plugin_utils.report.html import call_series, journal_series
from ansible_collections.warren.load.plugins.plugin_utils.report.html.page import charts
from ansible_collections.warren.load.plugins.plugin_utils.report.html.series import ChartedRun
from ansible_collections.warren.load.plugins.plugin_utils.results import stored_files
from ansible_collections.warren.load.plugins.plugin_utils.run.load.journal_so_far import catch_up
from ansible_collections.warren.load.plugins.plugin_utils.run.state import RunState
from ansible_collections.warren.load.tests.support import soak_files
from ansible_collections.warren.load.tests.support.documents import document_with
from ansible_collections.warren.load.tests.support.runs import FakeHost


@pytest.fixture
def small_batches(monkeypatch):
    monkeypatch.setattr(condensing, "BATCH", 200)
    monkeypatch.setattr(condensing, "KEPT_PER_REASON", 2)


def events_of(*arguments, **options):
    return list(journal.of_texts(line.encode() for line in soak_files.journal(*arguments, **options)))


def charted(folder, minutes):
    (folder / "samples").mkdir(parents=True, exist_ok=True)
    (folder / "samples/journal.jsonl").write_text("".join(soak_files.journal(minutes)))
    (folder / "samples/latency-samples.csv").write_text("".join(soak_files.calls(60 * minutes + 60, rate=1)))
    return ChartedRun(document_with({"run": {"started": "2027-01-15T08:00:00+00:00"}}), folder)


def test_reduced_charts_say_what_the_exact_ones_say(tmp_path, monkeypatch):
    def drawn():
        return {chart.id: chart for chart in charts(charted(tmp_path, 40))}

    exact = drawn()
    monkeypatch.setattr(call_series, "EXACT_BYTES", 0)
    monkeypatch.setattr(journal_series, "BATCH", 50)
    reduced = drawn()
    assert "All 2460 answered calls" in reduced["latency-heat"].summary
    assert reduced["containers"].figure == exact["containers"].figure
    for name in ("timeline", "containers", "calls"):
        assert (reduced[name].summary, reduced[name].table) == (exact[name].summary, exact[name].table)
    for trace, exact_trace in zip(reduced["latency"].figure["data"], exact["latency"].figure["data"], strict=True):
        assert [y or 0 for y in trace["y"]] == pytest.approx([y or 0 for y in exact_trace["y"]], rel=0.006)


def test_the_charts_keep_no_deleted_service(tmp_path, monkeypatch):
    monkeypatch.setattr(journal_series, "BATCH", 50)
    monkeypatch.setattr(journal_series, "MAX_ENTRIES", 600)  # 500 services with 3 containers would take 3500
    run = charted(tmp_path, 100)
    assert (run.journal.has_services, run.left_out) == (True, [])


@pytest.mark.usefixtures("small_batches")
def test_the_example_of_a_miss_survives_condensing():
    def example_in(events):
        replay = Replay(events)
        example = examples.first_changed(examples.Missed({}, {}, replay))
        return example.service.name, example[1:], replay.origin, list(replay.service_entries(example.service, math.inf))

    whole = events_of(150, surplus={200})
    kept = condensing.for_examples(whole, {"example": f"{soak_files.id_of(300, 2)} is missing."})
    assert example_in(kept) == example_in(whole)
    assert example_in(kept)[0] == soak_files.name_of(200)
    assert [soak_files.name_of(number) in Replay(kept).ledger.by_name for number in (299, 300)] == [False, True]
    assert len(kept) < len(whole) / 4


@pytest.mark.usefixtures("small_batches")
def test_each_line_of_the_journal_is_fetched_once(tmp_path):
    run, host = SimpleNamespace(state=RunState(tmp_path), work_dir="/work"), FakeHost()
    text, fetched, kept, get = "".join(soak_files.journal(100, surplus={30})), [], [], host.get

    def counting_get(path, dest, offset):
        get(path, dest, offset)
        fetched.append(dest.stat().st_size)

    host.get = counting_get
    for tenth in range(1, 11):
        host.written["/work/journal.jsonl"] = text[: len(text) * tenth // 10]  # within a line
        so_far = catch_up(run, host)
        kept.append(len(json.dumps(so_far.events)))
    assert len(text) <= sum(fetched) < 1.05 * len(text)
    assert kept[-1] < 1.2 * kept[2]
    assert so_far.nodes == {"w1": "ready"}
    assert invariants.check(so_far.events, {}, math.inf).containers_extra == 1


def test_a_killed_steps_calls_are_counted_once_there_are_many(tmp_path, monkeypatch):
    def summarized(seconds):
        path = tmp_path / "latency-samples.csv"
        path.write_text("".join([*soak_files.calls(seconds), f"{soak_files.ZERO},1,1,9,timed out,ListServices\n"]))
        return killed_calls.summarize(stored_files.Table(path))

    monkeypatch.setattr(stored_files, "BLOCK_BYTES", 4096)
    exact = summarized(40)
    monkeypatch.setattr(killed_calls, "MAX_EXACT_CALLS", 100)
    counted = summarized(40)
    assert (counted.calls, counted.errors, counted.slowest) == (2001, {"timed out": 1}, exact.slowest)
    for name in ("min", "p50", "p99", "max"):
        assert counted.response_time[name].value == pytest.approx(exact.response_time[name].value, rel=0.006)
        assert counted.response_time[name].missing == 1


def test_failed_calls_are_all_counted_but_long_errors_are_not_kept(tmp_path):
    run = charted(tmp_path, 1)
    errors = ["short", *(f"{number}{'x' * stored_files.MAX_TEXT_LENGTH}" for number in range(3))]
    path = tmp_path / "samples/latency-samples.csv"
    path.write_text("".join([soak_files.CALLS, *(f"{soak_files.ZERO},1,1,2,{error},List\n" for error in errors)]))
    assert {error: seen.count for error, seen in run.calls.errors.items()} == {"short": 1, "other errors": 3}
    salvaged = killed_calls.summarize(stored_files.Table(path))
    assert (salvaged.error_count, salvaged.errors) == (4, {"short": 1})
