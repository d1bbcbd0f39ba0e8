# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Starting and stopping a sampler, and collecting its results."""

from __future__ import annotations

import gzip
import json
import os
import socket
import sys

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.processes import supervision
from ansible_collections.warren.load.plugins.module_utils.node.sampler import data_gaps, resource_sampling, sampler
from ansible_collections.warren.load.plugins.module_utils.node.sampler.resource_sampling import Target
from ansible_collections.warren.load.plugins.module_utils.node.system import process_table
from ansible_collections.warren.load.plugins.module_utils.records.measurements.processes import (
    ProcessRow,
)
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.module_utils.text.units import all_of

from .conftest import NONE, start

pytestmark = pytest.mark.skipif(not process_table.has_proc(), reason="needs /proc")


def test_the_page_of_another_manager_is_not_taken_for_its_own(tmp_path, program):
    pid_file = program()
    with socket.create_server(("127.0.0.1", 0)) as server:
        url = f"http://127.0.0.1:{server.getsockname()[1]}/metrics"
        target = Target("m", pid_file=pid_file, metrics_url=url)
        assert resource_sampling.serves_metrics_page(target, supervision.read_record(pid_file).pid) is False
        assert resource_sampling.serves_metrics_page(target, os.getpid()) is True
        row = {"source": "/proc", "log": {"error": 0}, "goroutines": None, "pid": supervision.read_record(pid_file).pid}
        assert "belongs to another process" in data_gaps.missing_data_notes(target, load(ProcessRow, row))[0]


def test_sentences_name_everybody_at_once():
    assert [all_of(names) for names in (["a"], ["a", "b"], ["a", "b", "c"])] == ["a", "a and b", "a, b and c"]


def test_start_and_collect(folder, program):
    pid_file = program(log="2026 [WARN] before")
    target = Target("manager-1", pid_file=pid_file, log_file=os.path.join(os.path.dirname(pid_file), "log"))
    pid, replaced = start(folder, [target, Target("manager-2", pid_file="/nowhere")])
    assert replaced == ""
    assert process_table.start_time(pid) is not None
    told = sampler.collect(folder, "run-1", NONE)
    assert process_table.start_time(pid) is None
    (row,) = told["rows"]
    assert (row["name"], row["restarts"], row["ended"], row["source"]) == ("manager-1", 0, False, "/proc")
    assert [row["log"][level] for level in ("error", "warning", "refused")] == [0, 0, 0]
    assert told["unavailable"] == ["Memory and CPU of manager-2 are not known: the process in /nowhere is not running."]
    assert told["sampler"]["rss"]["value"] < 40
    with gzip.open(told["files"][0], "rt") as packed:
        assert packed.readline() == resource_sampling.COLUMNS + "\n"


def test_who_ended_after_the_last_sample_is_noticed(folder, program):
    pid_file = program()
    start(folder, [Target("manager-1", pid_file=pid_file)], interval=600.0)
    supervision.stop(pid_file, 0.0)
    (row,) = sampler.collect(folder, "run-1", NONE)["rows"]
    assert row["ended"] is True


def test_the_next_run_replaces_an_orphan(folder, program):
    target = Target("manager-1", pid_file=program())
    orphan, _nobody = start(folder, [target])
    pid, replaced = sampler.start(folder, "run-2", [target], interval=1.0, scrape=5.0, seconds=600.0)
    assert replaced == "run-1"
    assert process_table.start_time(orphan) is None
    assert pid != orphan
    told = sampler.collect(folder, "run-1", NONE)
    assert told["rows"] == []
    assert "belongs to run run-2" in told["unavailable"][0]
    assert process_table.start_time(pid) is not None


def test_it_ends_by_itself(folder, program):
    """Nobody stops it: its time is over."""
    start(folder, [Target("manager-1", pid_file=program())], seconds=0.5, interval=0.1)
    record = supervision.read_record(os.path.join(folder, "pid.json"))
    os.waitpid(record.pid, 0)
    told = sampler.collect(folder, "run-1", NONE)
    assert [row["name"] for row in told["rows"]] == ["manager-1"]
    assert "ended" in told["unavailable"][-1]
    assert "before the run did" in told["unavailable"][-1]


DOUBLE_OF_WARREN = """#!{python}
import sys, time
if "--help" in sys.argv or "--version" in sys.argv:
    print("cluster --data-dir {flag}")
else:
    print("ready", flush=True)
    time.sleep(60)
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("flag", "given", "hybrid"),
    [("--manager-only", "", True), ("--manager-only", "--manager-only", False), ("", "", False)],
)
def test_one_process_may_be_manager_and_worker(folder, tmp_path, flag, given, hybrid):
    script, pid_file = tmp_path / "warren", str(tmp_path / "m/pid.json")
    script.write_text(DOUBLE_OF_WARREN.format(python=sys.executable, flag=flag))
    script.chmod(0o755)
    argv = [sys.executable, str(script), "cluster", "init", *([given] if given else [])]
    supervision.start(
        supervision.SupervisedProgram("m", argv, pid_file, str(tmp_path / "m/log"), ready_pattern="ready")
    )
    worker = Target("m-worker", kind="worker", match=f"{script} worker start")
    try:
        start(folder, [Target("m", pid_file=pid_file), worker])
        told = sampler.collect(folder, "run-1", NONE)
    finally:
        supervision.stop(pid_file, 0.0)
    assert [row["name"] for row in told["rows"]] == ["m"]
    assert (sampler.IN_MANAGER.format("m-worker") in told["unavailable"]) is hybrid
    assert told.get("_in_manager", []) == (["m-worker"] if hybrid else [])


def test_nothing_was_started(folder):
    assert sampler.stop(folder) == ""
    assert "no sampler was started" in sampler.collect(folder, "run-1", NONE)["unavailable"][0]


@pytest.mark.parametrize(("pid", "missed", "errors"), [(1, 2, {"new": 1}), (2, 7, {"old": 5, "new": 1})])
def test_hollow_workers_are_counted_from_the_start_of_the_sampler(tmp_path, program, pid, missed, errors):
    stats, folder = tmp_path / "stats.json", str(tmp_path / "s")
    stats.write_text(json.dumps({"pid": 1, "nodes": 3, "missed_deadlines": 5, "errors": {"old": 5}}))
    targets = [
        Target("fleet", "other", pid_file=program("fleet"), stats_file=str(stats)),
        Target("silent", "other", stats_file=str(tmp_path / "missing.json")),
    ]
    sampler.start(folder, "run", targets, interval=1, scrape=5, seconds=60)
    stats.write_text(json.dumps({"pid": pid, "nodes": 3, "missed_deadlines": 7, "errors": {"old": 5, "new": 1}}))
    found = sampler.collect(folder, "run", NONE)["hollow"]
    assert found == [{"pid": pid, "nodes": 3, "missed_deadlines": missed, "errors": errors}]


def test_hollow_workers_on_a_host_without_a_manager_tell_their_wait_for_a_cpu(tmp_path, program):
    folder = str(tmp_path / "s")
    targets = [
        Target("fleet", "other", pid_file=program("fleet"), stats_file=str(tmp_path / "stats.json")),
        Target("helper", "other", pid_file=program("helper")),
    ]
    sampler.start(folder, "run", targets, interval=1, scrape=5, seconds=60)
    fleet, helper = sampler.collect(folder, "run", NONE)["rows"]
    assert bool(fleet.get("cpu_wait")) == (process_table.cpu_wait_seconds(os.getpid()) is not None)
    assert "cpu_wait" not in helper


def test_a_listed_process_that_is_not_found_is_reported_with_the_reason(folder):
    start(folder, [Target("w", kind="worker", pid_file="/nowhere", api_addresses=["127.0.0.1:1"])])
    told = sampler.collect(folder, "run-1", NONE)
    assert [(row["name"], row["kind"], bool(row["why"])) for row in told["not_found"]] == [("w", "worker", True)]
    assert not any("of w " in note for note in told["unavailable"])


def test_the_first_sample_tells_which_processes_cannot_be_read(folder, program):
    targets = [Target("manager-1", pid_file=program()), Target("manager-2", pid_file="/nowhere")]
    start(folder, targets, interval=600.0)
    assert sampler.unreadable_at_start(folder, targets) == {
        "manager-1": ["goroutines"],
        "manager-2": ["process", "memory", "goroutines", "open_files"],
    }
