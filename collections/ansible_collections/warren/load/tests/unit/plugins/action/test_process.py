# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The advice for a program that needs root."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue.variables import SERVICE_VALUES

from .conftest import make_call


def start_without_root(transport):
    action = make_call("_process", {}, transport=transport)
    action._execute_module = lambda **_options: {"failed": True, "msg": "Use sudo.", "_needs_root": True}
    return action.run(task_vars={})


@pytest.mark.usefixtures("plain_shell")
def test_on_the_controller_the_command_is_repeated_with_sudo():
    assert start_without_root("local")["msg"].startswith("Use sudo:\nsudo ")


def test_on_a_remote_host_no_command_is_offered():
    assert start_without_root("ssh") == {"failed": True, "msg": "Use sudo."}


def test_a_failure_is_masked_before_any_callback_sees_it():
    action, line = make_call("_process", {}), "cannot store MadeUp1salt"
    failure = {"failed": True, "msg": line, "log_tail": [line], "_crash": {"stack": [line]}, "exception": line}
    action._execute_module = lambda **_options: failure
    result = action.run(task_vars={"_load_evaluated": {SERVICE_VALUES: '["MadeUp1salt"]'}})
    assert result["msg"] == "cannot store (removed)"
    assert "MadeUp1salt" not in str(result)
