# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The deprecated names of own_host.py still start modules."""

from __future__ import annotations

import json
from unittest.mock import Mock

from ansible.plugins.action import ActionBase

from ansible_collections.warren.load.plugins.plugin_utils._released import own_host

MODULE = """
import os
from ansible.module_utils.basic import AnsibleModule

if __name__ == "__main__":
    module = AnsibleModule({"number": {"type": "int", "required": True}})
    module.exit_json(number=module.params["number"], word=os.environ["WORD"])
"""


def test_the_action_starts_modules_as_ansible_does():
    assert own_host.OwnHostAction._execute_module is ActionBase._execute_module


def test_run_forked_returns_what_the_module_printed(tmp_path, monkeypatch):
    (tmp_path / "echo_module.py").write_text(MODULE)
    monkeypatch.syspath_prepend(tmp_path)
    done = own_host.run_forked("echo_module", {"number": "7"}, {"WORD": "given"})
    result = json.loads(done["stdout"])
    assert (done["rc"], result["number"], result["word"]) == (0, 7, "given")

    refused = own_host.run_forked("echo_module", {}, {})
    assert refused["rc"] == 1
    assert "missing required arguments: number" in refused["stdout_lines"][-1]


def test_no_module_runs_in_a_forked_process():
    class Action(own_host.OwnHostAction):
        def run(self, tmp=None, task_vars=None):
            return {}

    action = Action(task=Mock(), connection=Mock(transport="local"), play_context=None, loader=None, templar=None)
    assert action.runs_here({"ansible_connection": "local"}) is False
