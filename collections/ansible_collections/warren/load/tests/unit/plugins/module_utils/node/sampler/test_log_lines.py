# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
import gzip
import itertools
import json
import os

import hypothesis
import hypothesis.strategies as st
import pytest

from ansible_collections.warren.load.plugins.module_utils.node.sampler import log_lines

TOKEN = "ba3cc149e9d64937c269aa09c59caea26da5f41ef4f588e5b36d4f2aec23c346"

LINES = {
    # zerolog: console with and without colours, and JSON
    "2026-11-23T15:12:05Z ERR failed to schedule component=scheduler": "error",
    "\x1b[90m2026-11-23T15:12:05Z\x1b[0m \x1b[31mERR\x1b[0m \x1b[1mfailed\x1b[0m": "error",
    "\x1b[90m2026-11-23T15:12:05Z\x1b[0m \x1b[33mWRN\x1b[0m slow": "warning",
    "2026-11-23T15:12:05Z INF ERR is a word here": None,
    '{"level":"error","component":"scheduler","message":"x"}': "error",
    '{"level":"warn","message":"x"}': "warning",
    '{"level":"info","message":"level: error"}': None,
    # the Raft library
    "2026-11-23T15:12:05.501Z [WARN]  raft: appendEntries rejected, sending older logs": "warning",
    "2026-11-23T15:12:05.501Z [ERROR] raft: failed to heartbeat to: peer=1": "error",
    "2026-11-23T15:12:05.501Z [DEBUG] raft: votes: needed=1": None,
    # Warren's own prints
    "Scheduler error: failed to list nodes": "error",
    "Metrics server error: listen tcp 127.0.0.1:9090: bind: address already in use": "error",
    "Failed to reconcile nodes: no such node": "error",
    "Task 1234 failed on node worker-1, marking for cleanup": None,
    # what every follower writes
    "Failed to schedule service x: failed to apply command: node is not the leader": "refused",
    "2026-11-23T15:12:05Z ERR not the leader": "refused",
    "Task 1234 failed to pull image: not found": "error",
    "  Warning: failed to shutdown task 7": "warning",
    "panic: runtime error: invalid memory address": "error",
    "fatal error: all goroutines are asleep": "error",
    "SIGABRT: abort": "error",
    # and what follows these
    "[signal SIGSEGV: segmentation violation code=0x1 addr=0x0 pc=0x7a]": None,
    "goroutine 77 [running]:": None,
    "panic({0xc00011e000, 0x1})": None,
    "\tpanic: once more": None,
    # Go's own log, with its flags
    "2026/11/30 03:30:22 http: panic serving 127.0.0.1:53122: runtime error: index out of range [3]": "error",
    "2026/11/30 03:30:22 http: Accept error: accept tcp: accept4: too many open files; retrying in 5ms": "error",
    "2026/11/30 03:30:22.123456 server.go:3413: http2: server: error reading preface from client": "error",
    "2026/11/30 03:30:22 [ERR] raft: Failed to make RequestVote RPC": "error",
    "2026/11/30 03:30:22 Failed to start metrics server": "error",
    "2026/11/30 03:30:22 WARNING: [core] grpc: addrConn.createTransport failed": "warning",
    "2026/11/30 03:30:22 INFO: [core] Failed to look": None,
    # what libraries and newer versions may write
    '{"@level":"error","@message":"x"}': "error",
    '{"time":"2026-11-30T03:30:22Z","level":"ERROR","msg":"x"}': "error",
    'time="2026-11-30T03:30:22Z" level=error msg="x"': "error",
    "time=2026-11-30T03:30:22.000Z level=WARN msg=x": "warning",
    "E1130 03:30:22.123456   12345 file.go:12] x": "error",
    "W1130 03:30:22.123456   12345 file.go:12] x": "warning",
    "3:04PM ERR x": "error",
    "Nov 30 03:30:22 WRN x": "warning",
    "2026-11-30 03:30:22 INF Some error: x": None,
    "Scheduler error: x\r": "error",
    # noise of the store, at every commit
    "2026/11/23 15:11:45 Rollback failed: tx closed": None,
    "✓ Cluster initialized successfully": None,
}


@pytest.mark.parametrize("line", LINES, ids=range(len(LINES)))
def test_levels(line):
    counts = log_lines.LevelCounts()
    counts.add(line.encode())
    wanted = LINES[line]
    assert counts.counts == {level: int(level == wanted) for level in log_lines.LEVELS}


def test_since_the_mark(tmp_path):
    log = tmp_path / "log"
    log.write_text("Scheduler error: before\n")
    begin = log_lines.end_position(str(log))
    with log.open("a") as stream:
        stream.write("Scheduler error: one\nScheduler error: two\n2026 [WARN] raft: x\nErr")
    assert log_lines.count_since(begin).row() == {
        "place": str(log),
        "error": 2,
        "warning": 1,
        "refused": 0,
        "first_error": "Scheduler error: one",
        "first_warning": "2026 [WARN] raft: x",
        "first_refused": None,
        "error_groups": [{"peer": "", "kind": "", "container": "", "count": 2, "first": "Scheduler error: one"}],
        "longest": {"bytes": 20, "text": "Scheduler error: one"},
        "size": {"value": 0.1, "unit": "KB", "low": None, "high": None, "n": 1},
    }


class Rotated:
    """A log of Warren's that is rotated as people do it; each line is another, as they have times."""

    def __init__(self, folder, name):
        self.log = folder / name
        self.lines = 0
        self.numbers = itertools.count(1000)
        self.log.touch()

    def write(self, count):
        with self.log.open("a") as stream:
            for _line in range(count):
                self.lines += 1
                stream.write(f"2026/11/30 03:30:{self.lines:05} Failed to do it\n")

    def renamed(self):
        """logrotate, and a process that is started again."""
        older = sorted(self.log.parent.glob(f"{self.log.name}.*"), key=lambda file: -int(file.name.split(".")[2]))
        for file in older:
            _name, _log, number, *packed = file.name.split(".")
            file.rename(file.with_name(".".join([self.log.name, str(int(number) + 1), *packed])))
        self.log.rename(self.log.with_name(f"{self.log.name}.1"))
        self.log.touch()

    def packed(self):
        """All but the newest: delaycompress."""
        self.renamed()
        for file in self.log.parent.glob(f"{self.log.name}.[2-9]"):
            file.with_name(f"{file.name}.gz").write_bytes(gzip.compress(file.read_bytes()))
            file.unlink()

    def copied(self):
        """copytruncate, with dateext."""
        self.log.with_name(f"{self.log.name}-20261130-{next(self.numbers)}").write_bytes(self.log.read_bytes())
        self.log.write_bytes(b"")

    def dated(self):
        """Go's lumberjack."""
        self.log.rename(self.log.with_name(f"{self.log.stem}-2026-11-30T03-{next(self.numbers)}.000.log"))
        self.log.touch()


@hypothesis.given(
    st.sampled_from([("renamed", "packed"), ("copied",), ("dated",)]),
    st.lists(st.integers(0, 40) | st.none(), max_size=6),
    st.lists(st.integers(0, 40) | st.none(), max_size=6),
    st.data(),
)
@hypothesis.settings(max_examples=60)
def test_lines_are_counted_once_however_the_log_is_rotated(tmp_path_factory, ways, before, after, data):
    """Numbers are lines that are written, None is a rotation."""
    log = Rotated(tmp_path_factory.mktemp("logs"), "warren.log")

    def live(steps):
        for step in steps:
            if step is None:
                getattr(log, data.draw(st.sampled_from(ways)))()
            else:
                log.write(step)

    live(before)
    marked = log_lines.LogPosition(**json.loads(json.dumps(dataclasses.asdict(log_lines.end_position(str(log.log))))))
    there = log.lines
    live(after)
    counts = log_lines.count_since(marked)
    assert (counts.counts["error"], counts.lost) == (log.lines - there, False)


def test_a_log_of_which_some_is_gone_is_said_to_be_so(tmp_path):
    log = tmp_path / "log"
    log.write_text("fine\n")
    begin = log_lines.end_position(str(log))
    log.rename(tmp_path / "log.1.zst")
    log.write_text("Failed to do it\n")
    counts = log_lines.count_since(begin)
    assert (counts.counts["error"], counts.lost) == (1, True)


def test_logs_of_others_are_not_older_ones(tmp_path):
    log = tmp_path / "manager.log"
    log.touch()
    for name in ("manager-1.log", "manager.log.lock", "manager2.log", "manager.logs", "worker.log.1"):
        (tmp_path / name).touch()
    assert log_lines.rotated_files(str(log)) == []


def test_a_log_that_was_cut_while_its_writer_did_not_append(tmp_path):
    log = tmp_path / "log"
    with log.open("wb", buffering=0) as stream:
        stream.write(b"Failed to do it\n" * 200_000)
        begin = log_lines.end_position(str(log))
        (tmp_path / "log.1").write_bytes(log.read_bytes())
        os.truncate(log, 0)
        stream.write(b"Failed to do it once more\n")
    assert log_lines.count_since(begin).counts["error"] == 1


def test_a_log_that_came_later_or_was_cut_or_is_gone(tmp_path):
    log = tmp_path / "log"
    begin = log_lines.end_position(str(log))
    assert log_lines.count_since(begin) is None
    log.write_text("Failed to a\n")
    assert log_lines.count_since(begin).counts["error"] == 1
    begin = log_lines.end_position(str(log))
    log.write_text("Failed\n")
    assert log_lines.count_since(begin).counts["error"] == 0


def test_a_line_longer_than_what_is_read_at_once(tmp_path, monkeypatch):
    monkeypatch.setattr(log_lines, "CHUNK", 16)
    log = tmp_path / "log"
    begin = log_lines.end_position(str(log))
    log.write_text("fine\n" * 3 + "Failed to do something that takes many words\nWarning: x\n")
    assert log_lines.count_since(begin).counts == {"error": 1, "warning": 1, "refused": 0}


@pytest.mark.parametrize(
    "line",
    [
        f"Failed to join with {TOKEN}",
        f"Failed to join: Token: {TOKEN.upper()[:40]}",
        "Failed to log in: password=hunter2-hunter2",
        json.dumps({"level": "error", "api_token": "hunter2-hunter2", "message": "x"}),
        "Failed: Authorization: Bearer hunter2-hunter2",
    ],
)
def test_secrets_are_not_shown(line):
    shown = log_lines.format_line(line)
    assert "(removed)" in shown
    assert "hunter2" not in shown
    assert TOKEN[:40] not in shown.lower()


def test_a_long_line_is_shortened():
    assert len(log_lines.format_line("x " * 1000)) == log_lines.MAX_LINE_CHARS


def test_a_long_line_counts_in_full_and_is_classified_by_its_start():
    counts = log_lines.LevelCounts("log")
    for start in ("Error: ", "x", "xx"):
        counts.add((start + "ä" * 100_000).encode())
    assert (counts.counts["error"], counts.unreadable, counts.row()["longest"]["bytes"]) == (1, 0, 200_007)


def test_what_containerd_and_grpc_said_is_recognised_behind_any_words():
    task, counts = "3e010082-36fd-4c3e-b6cc-b51fd3ecc6bc", log_lines.LevelCounts()
    counts.add(f"Error: cannot discard {task}: cannot delete running task {task}: failed precondition".encode())
    counts.add(b"no news: rpc error: code = ResourceExhausted desc = grpc: received message larger than max")
    counts.add(b"10:00 INF retrying after rpc error: code = Unknown")
    assert [key.kind for key in counts.error_groups] == ["not-deleted", ""]
    assert counts.counts["error"] == 2
