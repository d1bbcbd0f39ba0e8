# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A host that is slow to answer is not one that refuses."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible.errors import AnsibleConnectionFailure

from ansible_collections.warren.load.plugins.action import login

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
    action = login.ActionModule(Mock(args={}, check_mode=False, async_val=0), Mock(), Mock(), Mock(), Mock(), Mock())
    execute = Mock(side_effect=answers)
    monkeypatch.setattr(action, "_low_level_execute_command", execute)
    result = action.act({}, {})
    assert (execute.call_count, result["state_dir"], result["refused"]) == (asked, state_dir, refused)
