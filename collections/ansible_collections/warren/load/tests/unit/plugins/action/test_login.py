# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A host that is slow to answer is not one that refuses."""

from __future__ import annotations

import subprocess
from unittest.mock import Mock

import pytest
from ansible.errors import AnsibleConnectionFailure

from ansible_collections.warren.load.plugins.plugin_utils.calls import login
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster import former_state

from .conftest import make_call

SLOW = AnsibleConnectionFailure("Timeout (12s) waiting for privilege escalation prompt: ")
GONE = AnsibleConnectionFailure("ssh: connect to host 10.0.0.1 port 22: No route to host")
ANSWER = {"rc": 0, "stdout": f"{login.MARK}/var/lib/warren-load\n", "stderr": ""}


@pytest.mark.parametrize(
    ("answers", "asked", "state_dir", "refused"),
    [
        ([SLOW, SLOW, ANSWER], 3, "/var/lib/warren-load", ""),
        ([SLOW, SLOW, SLOW], 3, "", "Timeout (12s) waiting for privilege escalation prompt"),
        ([GONE], 1, "", ""),
    ],
)
def test_a_slow_sudo_is_asked_again(monkeypatch, answers, asked, state_dir, refused):
    action = make_call("_login", {})
    monkeypatch.setattr(login.ansible_compat, "is_pipelining_enabled", lambda _action: False)
    execute = Mock(side_effect=answers)
    monkeypatch.setattr(action, "_low_level_execute_command", execute)
    result = login.login(action, {})
    assert (execute.call_count, result["state_dir"], result["refused"]) == (asked, state_dir, refused)
    assert result.get("_trouble", {}).get("msg", "") == (str(GONE) if answers == [GONE] else refused)


@pytest.mark.parametrize(
    ("python", "missing"),
    [
        ("/no/python3", "/no/python3"),
        ("auto", "python3"),
        ("/bin/sh", ""),
        ("/usr/bin/env python3", ""),
        ("{{ mine }}", ""),
    ],
)
def test_a_missing_python_is_reported_and_refuses_nothing(monkeypatch, tmp_path, python, missing):
    def run(script):
        environment = {"PATH": str(tmp_path), "HOME": str(tmp_path)}
        done = subprocess.run(["/bin/sh", "-c", script], env=environment, capture_output=True, text=True, check=False)
        return {"rc": done.returncode, "stdout": done.stdout, "stderr": done.stderr}

    action = make_call("_login", {})
    monkeypatch.setattr(login, "_run_command", lambda _action, script: run(script))
    result = login.login(
        action,
        {"ansible_python_interpreter": python, "ansible_interpreter_python_fallback": ["python3"]},
    )
    assert result["refused"] == ""
    assert result.get("_trouble", {}).get("msg", "").partition(" was not found")[0] == missing


def test_a_broken_pipe_does_not_hide_the_reason(monkeypatch):
    action = make_call("_login", {})
    execute = Mock(side_effect=[AnsibleConnectionFailure("[Errno 32] Broken pipe"), GONE])
    monkeypatch.setattr(action, "_low_level_execute_command", execute)
    monkeypatch.setattr(login.ansible_compat, "is_pipelining_enabled", lambda _action: True)
    assert login.login(action, {})["_trouble"] == {"unreached": True, "msg": str(GONE)}
    assert execute.call_args.kwargs == {"in_data": None}


def test_clusters_that_still_use_the_former_state_folder_are_listed(monkeypatch, tmp_path):
    for folder in ("former/old", "former/moved", "current/moved"):
        (tmp_path / folder).mkdir(parents=True)
    listing = former_state.listing_script(str(tmp_path / "former"))
    monkeypatch.setattr(login, "COMMAND", f'state={tmp_path}/current; {listing}; echo "{login.MARK}$state"')
    action = make_call("_login", {})
    monkeypatch.setattr(login, "_run_command", lambda _action, script: action._connection.execute(script))
    result = action.run(task_vars={})
    assert (result["former_clusters"], result["state_dir"]) == (["old"], f"{tmp_path}/current")
