# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding our processes by the mark in their environment, or by a status file."""

from __future__ import annotations

import json
import os

import pytest

from ansible_collections.warren.load.plugins.module_utils.node import identity, process_table

ARGV = ["warren", "worker", "start"]


@pytest.mark.parametrize(
    "value",
    [
        b"",
        b"yes",
        b"2:only-two-fields",
        b"two:DIGEST:FOLDER/other/pid.json",
        b":DIGEST:FOLDER/other/pid.json",
        b"-1:DIGEST:FOLDER/other/pid.json",
        "²:DIGEST:FOLDER/other/pid.json".encode(),
        b"\xff:DIGEST:FOLDER/other/pid.json",
        pytest.param(b"9" * 5000 + b":DIGEST:FOLDER/other/pid.json", id="5000 digits"),
    ],
)
def test_a_malformed_mark_of_another_process_is_ignored(value, tmp_path, monkeypatch):
    pid_file = str(tmp_path / "node/pid.json")
    mark = identity.marker_environment(pid_file, ARGV)[identity.MARKER_VARIABLE].encode()
    malformed = value.replace(b"DIGEST", mark.split(b":")[1]).replace(b"FOLDER", bytes(tmp_path.resolve()))
    marks = {os.getppid(): malformed, os.getpid(): mark}
    monkeypatch.setattr(process_table, "pids", lambda: list(marks))
    monkeypatch.setattr(
        process_table, "environment", lambda pid: [f"{identity.MARKER_VARIABLE}=".encode() + marks[pid]]
    )
    monkeypatch.setattr(process_table, "command_line", lambda _pid: ARGV)
    assert identity.running_node_names(str(tmp_path)) == ["node"]
    assert identity.recover_record(pid_file).pid == os.getpid()


def test_a_status_file_does_not_match_a_process_that_reused_its_pid(tmp_path):
    status, pid = tmp_path / "status.json", os.getpid()
    status.write_text(json.dumps({"pid": pid, "pid_start": process_table.start_time(pid)}))
    assert identity.find(pid_file=str(status)) == (pid, "")
    status.write_text(json.dumps({"pid": pid, "pid_start": "1"}))
    assert identity.find(pid_file=str(status))[0] is None
