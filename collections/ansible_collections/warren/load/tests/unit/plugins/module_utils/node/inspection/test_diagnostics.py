# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is packed of a node for whoever looks into it later."""

from __future__ import annotations

import os
import subprocess
import sys
import tarfile
import time
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.containers import containerd
from ansible_collections.warren.load.plugins.module_utils.node.inspection import diagnostics
from ansible_collections.warren.load.plugins.module_utils.node.system import process_table

TOKEN = "0123456789abcdef" * 4


def test_logs_are_packed_without_their_tokens(tmp_path: Path) -> None:
    log = tmp_path / "log"
    log.write_text(f"Manager is running.\nwarren worker start --token {TOKEN} --node-id worker-1\n")
    target = tmp_path / "evidence.tar.gz"
    seen = {"processes": [{"name": "manager-1", "log_file": str(log)}]}
    diagnostics.pack([], seen, str(target), only_logs=True)
    assert target.stat().st_mode & 0o777 == 0o600
    with tarfile.open(target) as archive:
        packed = archive.extractfile("manager-1.log").read().decode()
    assert "Manager is running." in packed
    assert "worker-1" in packed
    assert TOKEN not in packed


@pytest.mark.slow
def test_of_a_log_that_is_too_long_its_end_is_packed(tmp_path: Path) -> None:
    """The 8 MB that docs/limits.md names."""
    log = tmp_path / "log"
    line = b"x" * 1023 + b"\n"
    log.write_bytes(b"the beginning\n" + line * (8 << 10) + b"the end\n")
    target = tmp_path / "evidence.tar.gz"
    diagnostics.pack([], {"processes": [{"name": "manager-1", "log_file": str(log)}]}, str(target), only_logs=True)
    with tarfile.open(target) as archive:
        packed = archive.extractfile("manager-1.log").read()
    assert (8 << 20) - 2 * len(line) < len(packed) <= 8 << 20
    assert packed.endswith(b"x\nthe end\n")


def test_only_the_processes_that_were_asked_for_are_packed(tmp_path: Path) -> None:
    own = subprocess.Popen([sys.executable, "-c", "input('ours')"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    stranger = subprocess.Popen([sys.executable, "-c", "input('of a stranger')"], stdin=subprocess.PIPE)
    try:
        own.stdout.read(4)
        seen = {"processes": [{"name": "manager-1", "log_file": None, "pid": own.pid}]}
        diagnostics.pack([], seen, str(tmp_path / "packed"))
    finally:
        for process in (own, stranger):
            process.communicate(b"\n")
    with tarfile.open(tmp_path / "packed") as archive:
        packed = archive.extractfile("processes.txt").read().decode()
    assert "ours" in packed
    assert "stranger" not in packed
    assert len(packed.splitlines()) == 2


def test_of_others_only_the_port_is_told() -> None:
    listening = (
        "Netid State  Local Address:Port Process\n"
        'tcp LISTEN 0 4096 127.0.0.1:9090 0.0.0.0:* users:(("prometheus",pid=11,fd=3))\n'
        'tcp LISTEN 0 4096 127.0.0.1:8080 0.0.0.0:* users:(("warren",pid=7,fd=3))\n'
        'tcp LISTEN 0 4096 127.0.0.1:5432 0.0.0.0:* users:(("postgres",pid=77,fd=3))\n'
    )
    told = diagnostics._filter_sockets([7], listening)
    assert '"warren",pid=7' in told
    assert "127.0.0.1:9090 0.0.0.0:* another process" in told
    assert "prometheus" not in told
    assert "5432" not in told


@pytest.mark.parametrize(
    ("folder", "remedy"), [("warren-containerd", "Restart the node"), ("containerd", "the host's")]
)
def test_the_advice_names_the_containerd_that_is_down(tmp_path, monkeypatch, folder, remedy):
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    assert remedy in diagnostics._container_counts({str(tmp_path / folder / "containerd.sock")})["remedy"]


def test_a_host_without_ctr_has_no_silent_containerd(monkeypatch):
    monkeypatch.setenv("PATH", "")
    monkeypatch.setattr(containerd, "is_listening", lambda _address: True)
    assert diagnostics._container_counts({"/socket"}) == {"unasked": True}


@pytest.mark.parametrize(
    "border", ["2026-12-18T04:00:00Z INF stopping", '{"time":"2026-12-18T05:00:00+01:00"}', "Worker is running."]
)
def test_signs_are_younger_than_the_process(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, border: str) -> None:
    now = 1797569621.0  # 04:53:41 UTC
    monkeypatch.setattr(time, "time", lambda: now)
    monkeypatch.setattr(process_table, "age", lambda _pid: 600.0)
    log = tmp_path / "log"
    log.write_text(
        f"no space left on device\nHeartbeat error: old\n{border}\n"
        "2026-12-18T05:52:41.000+0100 [INFO]  raft: entering leader state\nHeartbeat error: new\n"
    )
    os.utime(log, (now - 5, now - 5))
    found = {name: (sign["count"], sign["age"]) for name, sign in diagnostics._find_symptoms(str(log), 7).items()}
    assert found == {"leader_changes": (1, 60.0), "heartbeat": (1, 5.0)}
    assert "disk" in diagnostics._find_symptoms(str(log), None)
