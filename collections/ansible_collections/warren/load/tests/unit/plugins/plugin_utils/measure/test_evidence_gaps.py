# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""From what a sampler could not read, or saw of steal time, to verdicts and findings."""

from __future__ import annotations

import json
import os
import time

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import load_rows
from ansible_collections.warren.load.plugins.module_utils.node.containers import containerd
from ansible_collections.warren.load.plugins.module_utils.node.inspection import footprint
from ansible_collections.warren.load.plugins.module_utils.node.sampler import (
    cpu_contention,
    log_lines,
    metrics_page,
    resource_sampling,
    sampler,
    series_files,
)
from ansible_collections.warren.load.plugins.module_utils.node.system import journald, process_table
from ansible_collections.warren.load.plugins.module_utils.records.unreadable import UnreadableTally
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.findings import find
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives
from ansible_collections.warren.load.tests.support.process_measures import disturbance, leaks, merge_sampler_results

from .containers.test_container_lives import AWAITED, containers_of, host, living, run
from .processes.test_leaks import moment, process, rounds

SHIPPED = load_rows(built_in_objectives())
PAGE = "# TYPE go_goroutines gauge\ngo_goroutines 57\nwarren_nodes_total 2\nwarren_rate NaN\n\n"
GAP = {"source": "ctr events", "process": "", "count": 2, "example": "what is this"}
linux = pytest.mark.skipif(not process_table.has_proc(), reason="needs /proc")


def verdicts(measurements, *ids, scenario="soak", audit=None):
    rows = judge(measurements, audit or {}, SHIPPED, scale="small", scenario=scenario)["judgements"]
    return [row["verdict"] for objective in ids for row in rows if row["id"] == objective]


def findings(measurements):
    return [finding.sentence for finding in find({"measurements": measurements}) if finding.id == "unreadable-records"]


class Node:
    """A sampler that watches this process as manager-1 for 200 s of made-up time."""

    def __init__(self, folder, monkeypatch):
        self.folder, self.page, self.log = folder, PAGE, folder / "log"
        self.log.write_text("")
        target = resource_sampling.Target("manager-1", pid=os.getpid(), metrics_url="http://127.0.0.1:1/metrics")
        settings = {"run_id": "run", "interval": 1.0, "images": []}
        monkeypatch.setattr(resource_sampling, "load", lambda _path: ([target], settings))
        for module in (resource_sampling, sampler):
            monkeypatch.setattr(module, "serves_metrics_page", lambda _target, _pid: True)
        monkeypatch.setattr(sampler, "stop", lambda _folder: "run")
        monkeypatch.setattr(metrics_page, "get", lambda *_words, **_options: self.page)
        (folder / "logs.json").write_text(json.dumps({"manager-1": vars(log_lines.end_position(str(self.log)))}))
        self.sampler = resource_sampling.Sampler([target], str(folder), 1.0, 0.0)
        self.begin = self.now = round(time.time()) - 200

    def tick(self, count=1):
        for _tick in range(count):
            self.now += 1
            self.sampler.tick(self.now, pages=True)

    def collect(self):
        self.sampler.close()
        result = sampler.collect(str(self.folder), "run", (self.begin, None))
        return {"resources": merge_sampler_results([result | {"item": {"host": "node-1"}}], managers=1)}


@pytest.fixture
def node(tmp_path, monkeypatch):
    made = Node(tmp_path, monkeypatch)
    made.tick(100)
    yield made
    made.sampler.close()


def resources(node):
    """Whether the peak of memory, stability, goroutines and log errors can pass; and the findings."""
    node.page = PAGE
    node.tick(100)
    measured = node.collect()
    told = measured["resources"]
    complete = [told[name].get("complete", True) for name in ("manager_rss_max", "ended", "goroutines_growth")]
    assert verdicts(measured, "goroutines-plateau") == ["pass" if complete[2] else "not judged"]
    return [*complete, isinstance(told["log_errors"], int)], findings(measured)


@linux
def test_records_of_no_interest_are_no_gap(node):
    node.log.write_text('✓ Manager is running\n{"level":"info","message":"ok"}\n  Node ID: é\n\n')
    assert resources(node) == ([True] * 4, [])


@pytest.mark.slow
@linux
@pytest.mark.parametrize(
    ("page", "example"),
    [
        (PAGE.replace("57", "fifty"), "go_goroutines fifty"),
        (PAGE + "warren_services_total 1", "warren_services_total 1"),
        (PAGE.replace("57", "NaN"), "a page without go_goroutines"),
        (PAGE.replace("go_goroutines", "go_routines"), "a page without go_goroutines"),
        ('<html>"a, b"</html>', '<html>"a, b"</html>'),
    ],
)
def test_a_page_that_cannot_be_read(node, page, example):
    node.page = page
    node.tick()
    sentence = f"1 record of the metrics page could not be parsed (manager-1); the first: {example}."
    assert resources(node) == ([True, True, False, True], [sentence])


@linux
def test_goroutines_that_a_page_drops_are_not_assumed_constant(node):
    node.page = PAGE.replace("go_goroutines", "go_routines")
    node.tick(110)
    assert node.collect()["resources"]["goroutines_growth"] is None


@pytest.mark.slow
@linux
@pytest.mark.parametrize(
    ("file", "line", "complete"),
    [
        ("resources.csv", "1798222726.00,manager-1,7,1,lots,1,0.1,3,1", [False, False, False, True]),
        ("resources.csv", "1798222726.00,manager-1,7,1", [False, False, False, True]),
        ("resources.csv", "1798222726.00,manager-1,7,1798222727.00,-,8,1,1,1,0.1,3,1", [False, False, False, True]),
        ("metrics.csv", '1798222726.00,manager-1,"warren_x{a=', [True, True, False, True]),
        ("metrics.csv", "1798222726.00,manager-1,go_goroutines,nan", [True, True, False, True]),
    ],
)
def test_a_damaged_line_in_the_samplers_files(node, file, line, complete):
    stream = node.sampler._resources if file == "resources.csv" else node.sampler._metrics
    stream.write(line + "\n")
    assert resources(node) == (complete, [f"1 record of {file} could not be parsed (node-1); the first: {line}."])


@pytest.mark.slow
@linux
@pytest.mark.parametrize("row", ["S 1.2g 0:01.00 Fri Dec 25 18:00:00 2026", "S 1200", "S 1200 long Fri Dec 25"])
def test_unreadable_output_of_ps_is_no_crash(node, monkeypatch, row):
    with monkeypatch.context() as patch:
        patch.setattr(process_table, "has_proc", lambda: False)
        patch.setattr(process_table, "_ps", lambda _pid, _columns: row)
        node.tick()
    sentence = f"1 record of the process table could not be parsed (manager-1); the first: ps: {row}."
    assert resources(node) == ([False, False, False, True], [sentence])
    measured = node.collect()
    assert measured["resources"]["ended"]["value"] == 0
    assert verdicts(measured, "process-stability") == ["not judged"]


@linux
@pytest.mark.parametrize(
    "line",
    [b'{"level":3,"message":"x"}', b'{"message":"x"}', b'{"lev', b"\xff\xfe", b"Suppressed 12 messages from a.service"],
)
def test_a_log_line_that_may_hide_an_error(node, line):
    node.log.write_bytes(b"Scheduler error: one\n" + line + b"\n")
    complete, (sentence,) = resources(node)
    assert complete == [True, True, True, False]
    assert sentence.startswith("1 record of the log could not be parsed (manager-1); the first: ")


@pytest.mark.parametrize(
    ("of_unit", "expected"),
    [
        ("echo '-- cursor: quoted'; echo '-- cursor: s=1'", "s=1"),
        ("true", journald.START),
        ('case "$*" in *--show-cursor*) exit 1 ;; esac', journald.START),  # as journalctl 252 does
        ("exec sleep 60", ""),
        ("exit 1", ""),
        ("echo 'an entry without a cursor'", ""),
    ],
)
def test_a_failed_query_of_the_journal_is_not_an_empty_unit(tmp_path, monkeypatch, of_unit, expected):
    journalctl(tmp_path, monkeypatch, f'case "$*" in *--unit*) {of_unit} ;; *) echo "-- cursor: s=9" ;; esac')
    if "sleep" in of_unit:
        monkeypatch.setattr(journald, "TIMEOUT", 0.5)
    assert journald.last_cursor(journald.DEFAULT_LOCATION) == expected


def test_a_journalctl_that_fails_midway_gives_no_counts(tmp_path, monkeypatch):
    journalctl(tmp_path, monkeypatch, "echo 'all is well'; exit 1")
    assert log_lines.count_since(log_lines.LogPosition(journald.DEFAULT_LOCATION, [], "s=1")) is None


def journalctl(folder, monkeypatch, script):
    program = folder / "journalctl"
    program.write_text(f"#!/bin/sh\n{script}\n")
    program.chmod(0o755)
    monkeypatch.setenv("PATH", f"{folder}:/usr/bin:/bin")


@pytest.mark.parametrize(("ended", "verdict"), [({}, "not judged"), ({"b": 50.0}, "fail")])
@pytest.mark.parametrize("gap", [{"unreadable": [GAP]}, {"silent": [[30.0, None, "it has ended"]]}])
def test_warrens_records_stand_in_for_missing_events(gap, ended, verdict):
    seen = host("w1", *living("abc"))
    seen["containerd"] |= gap
    measured = AWAITED | {"containers": containers_of([seen], run(*"abc", records={"ended": ended}), AWAITED)}
    assert verdicts(measured, "containers-died", "containers-running") == [verdict] * 2
    sentence = "2 records of ctr events could not be parsed (w1); the first: what is this."
    assert findings(measured) == ([sentence] if "unreadable" in gap else [])


@pytest.mark.parametrize("watched", [True, False])
def test_a_damaged_journal_may_lack_containers(watched):
    found = containers_of([host("w1", *living("abc"))] if watched else [], run(*"abc") | {"unreadable": [GAP]}, AWAITED)
    assert verdicts(AWAITED | {"containers": found}, "containers-died") == ["not judged"]
    assert len(findings({"containers": found})) == 1


def test_an_unreadable_list_may_hide_what_is_left():
    removed = [{"item": {"host": "w1"}, "running": 0, "stopped": 0, "left": 0, "unreadable": [GAP]}]
    found = containers_of([host("w1", *living("abc"))], run(*"abc"), AWAITED, removed)
    assert verdicts(AWAITED | {"containers": found}, "left-on-hosts", "containers-died") == ["not judged", "pass"]


@linux
def test_managers_do_not_speak_for_workers_with_unreadable_profiles(monkeypatch):
    monkeypatch.setattr(footprint, "_pprof_page", lambda *_words: "# HeapAlloc: 4 MB\n")
    monkeypatch.setattr(containerd, "SOCKETS", ("/nowhere",))
    worker = footprint.measure_footprint([resource_sampling.Target("worker-1", kind="worker", pid=os.getpid())])
    moments = [moment(process(heap=1 << 20, goroutines=9)) for _moment in range(4)]
    ids = ("leaked-heap", "leaked-goroutines")
    assert verdicts({"leaks": leaks(rounds(), moments)}, *ids, scenario="leak-detection") == ["pass"] * 2
    measured = {"leaks": leaks(rounds(), [[*each, worker | {"item": {"host": "node-2"}}] for each in moments])}
    assert verdicts(measured, *ids, scenario="leak-detection") == ["not judged"] * 2
    assert "4 records of the heap profile could not be parsed (worker-1)" in findings(measured)[0]


def test_an_example_is_short_and_holds_no_secret():
    tally = UnreadableTally()
    tally.add("the log", f"\x1b[2J--token {'ab12' * 16} {'x ' * 500}")
    (row,) = tally.rows()
    assert len(row["example"]) <= 240
    assert "ab12" not in row["example"]
    assert "\x1b" not in row["example"]


@pytest.mark.parametrize(
    ("stolen", "manager", "others", "expected"),
    [
        (0.0, 0.5, 0.0, 0.0),
        (0.4, 0.6, 0.0, 400.0),
        (0.4, 0.06, 0.54, 40.0),  # most of it hit other programs
        (0.4, 7.6, 0.0, 50.0),  # 5 % of eight busy cores
    ],
)
def test_a_managers_share_of_steal_time(stolen, manager, others, expected):
    times = [float(second) for second in range(10)]
    series = series_files.ProcessSeries(times=times, cpu=[manager * now for now in times])
    lost, busy = ({now: rate * now for now in times} for rate in (stolen, manager + others))
    assert cpu_contention.steal_wait_rate(lost, busy, series, (None, None)) == pytest.approx(expected)


@linux
@pytest.mark.parametrize(("steal", "verdict"), [(0, "fail"), (10, "fail"), (50, "invalid")])
def test_steal_time_on_a_manager_is_not_blamed_on_warren(tmp_path, monkeypatch, steal, verdict):
    node = Node(tmp_path, monkeypatch)
    read, start = process_table.read_text, process_table.start_time(os.getpid())

    def ticks(percent):
        return (node.now - node.begin) * percent * process_table.TICKS // 100

    def read_text(path):
        return f"cpu {ticks(50)} 0 0 9 0 0 0 {ticks(steal)} 0 0\n" if path == "/proc/stat" else read(path)

    def usage(pid):
        return process_table.Usage(pid, start, 1, 1, ticks(50) / process_table.TICKS, 1, 1, "/proc")

    monkeypatch.setattr(process_table, "read_text", read_text)
    monkeypatch.setattr(process_table, "parse_usage", usage)
    node.tick(30)
    audit = {"managers": disturbance(node.collect()["resources"])}
    slow = {"await": {"scheduling_latency": {"p99": {"value": 12.0, "unit": "s"}}}}
    assert verdicts(slow, "scheduler-latency", audit=audit) == [verdict]
    said = [f"{finding.sentence} {finding.because}" for finding in find({"audit": audit})]
    assert ["(steal time)" in text and "dedicated" in text for text in said] == ([True] if steal == 50 else [])
