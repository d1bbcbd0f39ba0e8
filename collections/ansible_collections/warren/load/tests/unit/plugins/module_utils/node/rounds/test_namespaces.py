# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps a host from running rounds."""

from __future__ import annotations

import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.inspection import host
from ansible_collections.warren.load.plugins.module_utils.node.rounds import namespaces
from ansible_collections.warren.load.plugins.module_utils.node.state import state_folder
from ansible_collections.warren.load.tests.support import netns


@pytest.fixture
def fit_host(monkeypatch):
    monkeypatch.setattr(sys, "platform", "linux")
    monkeypatch.setattr(state_folder, "is_root", lambda: True)
    monkeypatch.setattr(host, "usable_cpus", lambda: 2)
    monkeypatch.setattr(shutil, "which", lambda name: name)
    monkeypatch.setattr(namespaces, "ENTER", ["true"])


def reasons():
    return [reason for reason, _remedy in namespaces.obstacles()]


@pytest.mark.parametrize(
    ("target", "name", "value", "reason"),
    [
        (sys, "platform", "darwin", "does not run Linux"),
        (state_folder, "is_root", lambda: False, "runs the tasks without root"),
        (host, "usable_cpus", lambda: 1, "has only one CPU available"),
        (shutil, "which", lambda name: name != "ip", "lacks ip"),
        (namespaces, "ENTER", ["sh", "-c", "echo denied >&2; exit 1"], "cannot create namespaces (denied)"),
    ],
)
def test_what_a_host_needs(fit_host, monkeypatch, target, name, value, reason):
    assert reasons() == []
    monkeypatch.setattr(target, name, value)
    assert reasons() == [reason]


@pytest.mark.skipif(not netns.usable(), reason="needs root on Linux, and network namespaces")
def test_a_round_sees_only_what_it_needs_of_run():
    with tempfile.TemporaryDirectory(" x", dir="/run") as needed, tempfile.TemporaryDirectory(dir="/run"):
        Path(needed, "warren").touch()
        environment = namespaces.environment([f"{needed}/warren", "/run/missing/warren", sys.executable, ""])
        command = [*namespaces.ENTER, *namespaces._PRIVATE_RUN, "find", "/run", "-mindepth", "1"]
        seen = subprocess.check_output(command, env=environment, text=True).splitlines()
    assert [path for path in seen if not path.startswith("/run/mount")] == [needed, f"{needed}/warren"]
