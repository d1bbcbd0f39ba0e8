# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A round of a side-by-side comparison."""

from __future__ import annotations

from unittest.mock import Mock

from ansible.errors import AnsibleConnectionFailure

from ansible_collections.warren.load.plugins.plugin_utils.series.round_action import RoundAction

from .conftest import make_action


def test_a_lost_host_is_reported_without_advice_about_a_journal_or_a_cleanup(tmp_path):
    action = make_action(RoundAction, {"work_dir": str(tmp_path)})
    action._execute_module = Mock(side_effect=AnsibleConnectionFailure("connection lost"))
    assert action.run(task_vars={}) == {"failed": True, "msg": "the host cannot be reached (connection lost)"}
