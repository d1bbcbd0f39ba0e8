# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
import signal
import sys

import pytest

from ansible_collections.warren.load.plugins.module_utils.node import state_folder
from ansible_collections.warren.load.plugins.plugin_utils.actions.playbook_process import Ended
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import ResultsError
from ansible_collections.warren.load.plugins.plugin_utils.series import rounds
from ansible_collections.warren.load.tests.support.runs import make_run


@pytest.fixture
def cluster(tmp_path):
    return make_run(tmp_path, "quick").settings


@pytest.fixture
def root(monkeypatch):
    monkeypatch.setattr(sys, "platform", "linux")
    monkeypatch.setattr(state_folder, "is_root", lambda: True)
    monkeypatch.setattr(rounds, "ENTER", [])


def test_rounds_need_root(cluster, monkeypatch):
    monkeypatch.setattr(state_folder, "is_root", lambda: False)
    assert "need root" in rounds.unsupported_reason(cluster, [], [])


@pytest.mark.usefixtures("root")
def test_rounds_need_namespaces(cluster, monkeypatch):
    assert rounds.unsupported_reason(cluster, ["/opt/run/warren"], ["--inventory=/srv/run/hosts"]) == ""
    monkeypatch.setattr(rounds, "ENTER", ["sh", "-c", "echo Operation not permitted >&2; exit 1"])
    assert (
        rounds.unsupported_reason(cluster, [], []) == "this machine cannot create namespaces (Operation not permitted)"
    )


@pytest.mark.usefixtures("root")
@pytest.mark.parametrize(
    ("sources", "arguments"), [(["/run/media/warren"], []), ([], ["--vault-password-file=/run/secrets/vault"])]
)
def test_rounds_cannot_see_files_in_run(cluster, sources, arguments):
    assert "a file in /run" in rounds.unsupported_reason(cluster, sources, arguments)


def test_rounds_lock_the_sandbox(cluster):
    with rounds.sandbox_locked(cluster, "ab-1"):
        with pytest.raises(ResultsError, match=r"is in use by .*run ab-1"), rounds.sandbox_locked(cluster, "ab-2"):
            pass
        assert os.path.exists(cluster["lock_file"])
    assert not os.path.exists(cluster["lock_file"])


def test_a_second_signal_does_not_interrupt_the_unlocking(cluster, monkeypatch):
    """After Ctrl-C, Ansible forwards SIGINT to its worker, and then terminates it."""
    release = rounds.lock.release

    def terminated_release(*arguments):
        try:
            raise OSError
        except OSError:
            signal.raise_signal(signal.SIGTERM)
        release(*arguments)

    monkeypatch.setattr(rounds.lock, "release", terminated_release)
    with pytest.raises(Ended), rounds.sandbox_locked(cluster, "ab-1"):
        signal.raise_signal(signal.SIGINT)
    assert not os.path.exists(cluster["lock_file"])
