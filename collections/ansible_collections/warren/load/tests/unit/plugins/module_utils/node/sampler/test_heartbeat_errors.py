# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a real worker's heartbeats failed, by its log."""

from __future__ import annotations

import os
import time
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.inspection import diagnostics
from ansible_collections.warren.load.plugins.module_utils.node.sampler import (
    counters,
    heartbeat_errors,
    log_lines,
    sampler,
)
from ansible_collections.warren.load.plugins.module_utils.node.sampler.resource_sampling import Target
from ansible_collections.warren.load.plugins.module_utils.node.system import process_table

from .conftest import NONE, start

LATE = "Heartbeat error: rpc error: code = DeadlineExceeded desc = context deadline exceeded\n"


def add(path, text):
    with open(path, "a", encoding="utf-8") as log:
        log.write(text)


def test_only_new_and_whole_errors_count(tmp_path):
    add(path := tmp_path / "log", LATE)
    log = heartbeat_errors.Follower(str(path))
    add(path, f"Task 1 failed: x\nContainer sync error: x\n{LATE[:7]}")
    assert not log.poll()
    add(path, LATE[7:] + LATE)
    assert (log.poll(), log.count, log.poll()) == (True, 2, False)
    log.close()


@pytest.mark.parametrize(
    ("line", "counts"),
    [
        (b"2026/01/01 10:00:00 failed to send heartbeat: EOF", True),
        (b'{"level":"warn","error":"EOF","message":"heartbeat not delivered"}', True),
        (b"10:00 \x1b[31mERR\x1b[0m \x1b[1mheartbeat\x1b[0m", True),
        (b"[!] heart beat timed out", True),
        (b"check-in was lost: rpc error: code = Unavailable desc = EOF", True),
        (b"cannot poll: rpc error: code = Unavailable desc = EOF", False),
        (b"oops: rpc error: code = Unavailable desc = dial unix /run/containerd/containerd.sock", False),
        (b"heartbeat sent errors=0 err=<nil>", False),
        (b"Heartbeat loop started (failover enabled)", False),
        (b"heartbeat ok errors=0", False),
        (b"Heartbeat recovered after 3 failures", False),
        (b"heartbeat sent running=3 failed=1", False),
        (b'{"message":"heartbeat","failed":1}', False),
        (b"heartbeat failed failures=3", True),
        (b"12 heartbeats, 0 failed", False),
        (b"heartbeat interval=5s timeout=5s", False),
        (b"failed to pull image docker.io/elastic/heartbeat:8", False),
        (b"[ERROR] raft: failed to heartbeat to: peer=10.0.0.2:7946", False),
    ],
)
def test_an_error_counts_in_any_wording(line, counts, tmp_path):
    (tmp_path / "log").write_bytes(line + b"\n")
    assert ("heartbeat" in diagnostics._find_symptoms(str(tmp_path / "log"), None)) == counts
    assert log_lines.is_heartbeat_error(line) == counts


def test_a_rotated_log_is_followed(tmp_path):
    add(path := tmp_path / "log", "started\n")
    log = heartbeat_errors.Follower(str(path))
    add(path, LATE)
    path.rename(tmp_path / "log.1")
    assert (log.poll(), log.count) == (True, 1)
    add(tmp_path / "log.1", LATE)
    add(path, LATE * 2)
    assert (log.poll(), log.count) == (True, 4)
    path.write_text(LATE)
    assert (log.poll(), log.count) == (True, 5)
    log.close()


@pytest.mark.skipif(not process_table.has_proc(), reason="needs /proc")
def test_the_sampler_notes_when_the_errors_were_logged(folder, program):
    pid_file = program(log=LATE.strip())
    path = os.path.join(os.path.dirname(pid_file), "log")
    start(folder, [Target("worker-1", "worker", pid_file=pid_file, log_file=path)], interval=0.05)
    logged = time.time()
    add(path, LATE * 2)
    while heartbeat_errors.METRIC not in Path(folder, "metrics.csv").read_text(encoding="utf-8"):
        assert time.time() < logged + 60
        time.sleep(0.05)
    (row,) = sampler.collect(folder, "run-1", NONE)["rows"]
    (((when, count),),) = counters.decode(row["counters"]["heartbeats_failed"])
    assert count == row["log"]["heartbeats_failed"] == 2
    assert logged - 0.01 <= when <= time.time()
