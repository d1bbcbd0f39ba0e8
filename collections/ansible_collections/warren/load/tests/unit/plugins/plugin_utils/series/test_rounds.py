# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.plugin_utils._common.paths import COLLECTION
from ansible_collections.warren.load.plugins.plugin_utils.actions.playbook_process import Ended
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import ResultsError
from ansible_collections.warren.load.plugins.plugin_utils.series import rounds
from ansible_collections.warren.load.tests.support.runs import make_run


@pytest.fixture
def cluster(tmp_path):
    return make_run(tmp_path, "quick").settings


# The roles need the collection's filters, which only a process with Ansible's plugin loader finds.
NEXT_ROUND = """
import json, pathlib, sys
from ansible.plugins.loader import init_plugin_loader
init_plugin_loader()
from ansible_collections.warren.load.plugins.plugin_utils.series import record, request, rounds
from ansible_collections.warren.load.tests.support.runs import make_run
folder, (variables, settings) = pathlib.Path(sys.argv[1]), json.loads(sys.argv[2])
raw, templar, loader = make_run(folder, "quick", **settings).variables.context
programs = {side: request.Program(f"{side}_binary", "simulator") for side in ("base", "new")}
series = record.Series.new(folder / "results", "ab", None, 7, {})
job = rounds.Rounds(series, programs, raw | variables, templar, loader).job(folder / "log")
print(pathlib.Path(job["folder"], "round.json").read_text())
"""


@pytest.fixture
def round_spec(tmp_path):
    """Return the input of the next round, with the simulator on both sides."""

    def make(variables=(), **settings):
        command = [sys.executable, "-c", NEXT_ROUND, tmp_path, json.dumps([dict(variables), settings])]
        environment = os.environ | {"ANSIBLE_COLLECTIONS_PATH": str(Path(COLLECTION).parents[2])}
        return json.loads(subprocess.check_output(command, env=environment, stdin=subprocess.DEVNULL))

    return make


def test_the_sides_share_no_address_and_no_folder(round_spec):
    sides = round_spec()["sides"]
    assert len({side["api_address"] for side in sides}) == len({side["manager"]["chdir"] for side in sides}) == 2
    for side in sides:
        assert side["api_address"] in side["manager"]["argv"]
        assert side["api_address"] in side["workers"]["argv"]


def test_nodes_start_as_their_roles_start_them(round_spec):
    spec = round_spec({"manager_flags": ["--log-level", "debug"]}, workers=4, repairs=["reconnect"])
    for side in spec["sides"]:
        assert side["manager"]["argv"][-2:] == ["--log-level", "debug"]
        assert side["manager"]["retries"] == 2
        assert " --count 4 " in " ".join(side["workers"]["argv"])
        assert " --repair reconnect" in " ".join(side["workers"]["argv"])


def test_the_user_s_settings_stay(round_spec):
    spec = round_spec(latency_rate=20, latency_seconds=40, memory_profile_rate=1024)
    assert [spec[key] for key in ("rate", "seconds")] == [20, 40]
    assert spec["sides"][0]["manager"]["environment"]["GODEBUG"] == "memprofilerate=1024"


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
