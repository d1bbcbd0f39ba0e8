# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module's supervision of a round's program, with scripts in place of that program."""

from __future__ import annotations

import json
import os
import threading

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.engine import status
from ansible_collections.warren.load.plugins.module_utils.generator.side_by_side import round_process
from ansible_collections.warren.load.plugins.module_utils.node.rounds import namespaces
from ansible_collections.warren.load.plugins.module_utils.node.state import lock, state_folder
from ansible_collections.warren.load.plugins.module_utils.node.system import process_table


class Host:
    def __init__(self, folder, monkeypatch):
        self._patch, self.work, self.lock = monkeypatch, folder / "runs/rounds-1", folder / "locks/lab.json"
        monkeypatch.setattr(namespaces, "ENTER", [])
        monkeypatch.setattr(status, "LEASE_PERIOD", 0.0)
        lock.acquire(str(self.lock), lock.new_lock("lab", "rounds-1", 60, lock.uptime(), None), lock.uptime())
        for name in ("rounds-1/base", "rounds-0", "20261123-120102-4f1a"):
            state_folder.make(str(folder / "runs" / name))
        (self.work / "lease").touch()

    def run(self, code):
        self._patch.setattr(round_process, "_CODE", f"import json, os, sys; spec = json.loads(input()); {code}")
        return round_process.run(
            {"sides": [{"folder": str(self.work / "base"), "binary": ""}]}, self.work, str(self.lock), 120.0
        )


@pytest.fixture
def host(tmp_path, monkeypatch):
    return Host(tmp_path, monkeypatch)


def test_a_round_leaves_only_what_the_next_one_needs(host):
    code = "print('noise'); print(json.dumps({'progress': 'create'})); print(json.dumps({'sides': 'x' * 300_000}))"
    assert host.run(code) == "x" * 300_000
    assert json.loads((host.work / "status.json").read_bytes())["text"] == "create"
    assert sorted(path.name for path in host.work.parent.iterdir()) == ["20261123-120102-4f1a", "rounds-1"]
    assert ((host.work / "base").exists(), host.lock.exists()) == (False, True)


@pytest.mark.parametrize(
    ("code", "message"),
    [
        ("print(json.dumps({'error': 'No space left on device'}))", "^No space left on device$"),
        ("sys.exit('unshare: not permitted')", r"exit code 1 \(unshare: not permitted\)$"),
    ],
)
def test_a_failure_of_the_host_is_an_error(host, code, message):
    with pytest.raises(round_process.RoundError, match=message):
        host.run(code)
    assert not (host.work / "base").exists()


def test_a_revoked_lease_stops_the_round_and_removes_everything(host, tmp_path):
    lease, pid = host.work / "lease", tmp_path / "pid"
    code = f"open({str(pid)!r}, 'w').write(str(os.getpid())); os.unlink({str(lease)!r}); sys.stdin.read()"
    with pytest.raises(round_process.RoundError, match="the lease is gone"):
        host.run(code)
    assert process_table.start_time(int(pid.read_text())) is None
    assert (host.work.exists(), host.lock.exists()) == (False, False)


@pytest.mark.parametrize("returns", [False, True])
def test_a_finished_round_waits_for_a_silent_controller(host, monkeypatch, returns):
    monkeypatch.setattr(status, "LEASE_AGE", 120.0 if returns else 1.0)
    os.utime(host.work / "lease", (0, 0))
    renewal = threading.Timer(1.0, (host.work / "lease").touch if returns else lambda: None)
    renewal.start()
    try:
        host.run("print(json.dumps({'sides': {}}))")
    except round_process.RoundError:  # on a slow machine, the lease ends first
        assert not returns
    renewal.join()
    assert (host.work.exists(), host.lock.exists()) == (returns, returns)
