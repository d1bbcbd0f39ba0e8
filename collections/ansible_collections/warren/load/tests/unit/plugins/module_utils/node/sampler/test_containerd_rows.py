# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An embedded containerd is measured beside its node, whose unpacking of it hides no leak."""

from __future__ import annotations

import os
import shutil
import signal
import sys
import time

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.processes import embedded, supervision
from ansible_collections.warren.load.plugins.module_utils.node.processes.targets import Target
from ansible_collections.warren.load.plugins.module_utils.node.sampler import process_rows, sampler, unpacking
from ansible_collections.warren.load.plugins.module_utils.node.sampler.process_rows import row_from_samples
from ansible_collections.warren.load.plugins.module_utils.node.system import process_table
from ansible_collections.warren.load.plugins.module_utils.records.measurements.processes import ProcessRow

from .conftest import NONE, made, start


def lives(*spans, absent=False):
    """Return a series with one process for each span of seconds."""
    series = made([10] * sum(end - begin + 1 for begin, end in spans))
    series.times = [float(now) for begin, end in spans for now in range(begin, end + 1)]
    series.identities = [(begin, "a") for begin, end in spans for _now in range(begin, end + 1)]
    series.absent = absent
    return series


@pytest.mark.parametrize(
    ("own", "node", "exits"),
    [
        (lives((0, 60)), lives((0, 60)), (False, 0)),
        (lives((0, 20), absent=True), lives((0, 60)), (True, 0)),
        (lives((0, 20), (25, 60)), lives((0, 60)), (False, 1)),
        (lives((0, 20), absent=True), lives((0, 20), absent=True), (False, 0)),
        (lives((0, 20), absent=True), lives((0, 40), absent=True), (True, 0)),
        (lives((0, 30), (35, 60)), lives((0, 20), (33, 60)), (False, 0)),
        (lives((0, 20), (35, 45), absent=True), lives((0, 20), (33, 60)), (True, 0)),
    ],
    ids=["runs", "dies", "restarted", "with its node", "before its node", "node restarted", "dies after that"],
)
def test_only_its_own_exits_count(own, node, exits):
    row = ProcessRow()
    process_rows.complete_containerd(row, own, node, 1.0)
    assert (row.ended, row.restarts) == exits


@pytest.mark.parametrize(("node_end", "excused"), [(20, True), (40, False)])
def test_its_silence_is_no_outage_if_its_node_has_ended(node_end, excused):
    own, node = lives((0, 20), absent=True), lives((0, node_end), absent=True)
    assert process_rows.ended_with_node(own, node, 1.0, 20.5) is excused


def test_the_sum_is_of_one_moment():
    row = ProcessRow()
    process_rows.complete_containerd(row, made([40, 90, 40]), made([150, 60, 70]), 1.0)
    assert row.node_rss_peak.value == 190


def test_the_fall_after_the_unpacking_hides_no_leak():
    series = made([max(45 - second / 10, second / 30 - 3) for second in range(720)])
    growth = [
        row_from_samples(Target("m"), series, {}, (1000.0, None), unpacked=unpacked).growth.rate.value
        for unpacked in (None, 1000 + unpacking.IDLE_SECONDS)
    ]
    assert growth[0] < 1 < growth[1]


@pytest.mark.parametrize(("hasten", "collections"), [(True, 2), (False, 0)])
def test_garbage_is_collected_only_for_a_trend(monkeypatch, hasten, collections):
    asked = []
    monkeypatch.setattr(unpacking.metrics_page, "get_bytes", lambda url, _timeout: asked.append(url))
    monkeypatch.setattr(unpacking, "serves_metrics_page", lambda _node, _pid: True)
    monkeypatch.setattr(unpacking, "PAUSE", 0.0)
    monkeypatch.setattr(process_table, "age", lambda _pid: 10.0)
    end = unpacking.end(Target("m", metrics_url="http://127.0.0.1:1/metrics"), os.getpid(), hasten=hasten)
    assert asked == ["http://127.0.0.1:1/debug/pprof/heap?gc=1"] * collections
    assert (end <= time.time()) is hasten


@pytest.mark.skipif(not process_table.has_proc(), reason="needs /proc")
def test_the_sampler_follows_a_child_named_containerd(tmp_path, folder):
    daemon = shutil.copy("/bin/sh", tmp_path / "containerd")
    child = f"subprocess.Popen([{str(daemon)!r}, '-c', 'read x'], stdin=subprocess.PIPE)"
    code = f"import subprocess, time; child = {child}; print('ready', flush=True); time.sleep(60)"
    pid_file = str(tmp_path / "node/pid.json")
    record, _seconds = supervision.start(
        supervision.SupervisedProgram(
            "m", [sys.executable, "-c", code], pid_file, f"{pid_file}.log", ready_pattern="^ready"
        )
    )
    try:
        start(folder, [Target("m", pid_file=pid_file)], interval=600.0)
        pid = embedded.daemon_of(record.pid)
        os.kill(pid, signal.SIGKILL)
        while process_table.start_time(pid):
            time.sleep(0.01)
        node, row = list(sampler.collect(folder, "run-1", NONE).rows)
    finally:
        supervision.stop(pid_file, 0.0)
    assert (row.name, row.kind, row.node, row.pid, row.ended) == ("m's containerd", "containerd", "m", pid, True)
    assert row.node_rss_peak.value == pytest.approx(node.rss_peak.value + row.rss_peak.value, abs=0.02)
