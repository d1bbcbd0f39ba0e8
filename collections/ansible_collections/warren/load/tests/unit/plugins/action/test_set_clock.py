# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import subprocess
import sys
import time

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.calls import set_clock

from .conftest import make_call

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="the commands run in Linux VMs")


@pytest.fixture
def correct(tmp_path, monkeypatch):
    """Runs the action's commands in a shell whose `date` lags, and only records the time that it is set to."""

    def correct(lag, *, ours=True, check=False):
        mark, record = tmp_path / "mark", tmp_path / "set"
        if ours:
            mark.touch()
        monkeypatch.setattr(set_clock, "MARK", str(mark))
        date = (
            f'date() {{ if [ "$1" = -s ]; then echo "$2" >{record}; else command date -d "{-lag} seconds" "$1"; fi; }}'
        )

        def execute(command):
            done = subprocess.run(["sh", "-c", f"{date}; {command}"], capture_output=True, text=True, check=False)
            return {"rc": done.returncode, "stdout": done.stdout, "stderr": done.stderr}

        action = make_call("_set_clock", {}, check=check)
        monkeypatch.setattr(action, "_low_level_execute_command", execute)
        changed = action.run(task_vars={})["changed"]
        return changed, float(record.read_text().lstrip("@")) - time.time() if record.exists() else None

    return correct


@pytest.mark.parametrize("lag", [600, -600])
def test_a_wrong_clock_gets_the_controllers_time(correct, lag):
    assert correct(lag) == (True, pytest.approx(0, abs=30))


def test_a_right_clock_is_left_alone(correct):
    assert correct(0) == (False, None)


def test_the_clock_of_a_host_that_we_did_not_create_is_never_set(correct):
    assert correct(600, ours=False) == (False, None)


def test_check_mode_only_measures(correct):
    assert correct(600, check=True) == (True, None)


def test_a_clock_that_cannot_be_set_is_a_warning():
    def execute(command):
        if command.startswith("date -s"):
            return {"rc": 1, "stdout": "", "stderr": "date: Operation not permitted\n"}
        return {"rc": 0, "stdout": f"now={time.time() + 600:.6f}\n", "stderr": ""}

    action = make_call("_set_clock", {})
    action._low_level_execute_command = execute
    assert action.run(task_vars={"inventory_hostname": "worker-1"}) == {
        "changed": False,
        "warnings": ["The clock of worker-1 is off by 600 s, and could not be set (date: Operation not permitted)."],
    }
