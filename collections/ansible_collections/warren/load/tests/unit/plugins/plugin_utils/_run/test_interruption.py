# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cleanup at exit after Ctrl-C, with a script in place of ansible-playbook."""

from __future__ import annotations

import signal
import sys

import pytest
from ansible import context
from ansible.utils.display import Display

from ansible_collections.warren.load.plugins.plugin_utils._run import interruption
from ansible_collections.warren.load.plugins.plugin_utils._run.state import State
from ansible_collections.warren.load.plugins.plugin_utils.settings.follow_up import follow_up
from ansible_collections.warren.load.tests.support.runs import RUN_ID


@pytest.fixture
def clean_up(tmp_path, monkeypatch, plain_shell):
    """Returns the arguments that the cleanup was started with, and the messages for the user."""

    def at_exit(run_id, exit_code=0):
        python, arguments, messages = tmp_path / "python", tmp_path / "arguments", []
        arguments.touch()
        python.write_text(f'#!/bin/sh\necho "$@" >"{arguments}"\nexit {exit_code}\n')
        python.chmod(0o755)
        monkeypatch.setattr(sys, "executable", str(python))
        monkeypatch.setattr(context, "CLIARGS", {"args": ["load.yml"]})
        monkeypatch.setattr(Display(), "display", messages.append)
        state = State(tmp_path / "run")
        state.to_clean_up = run_id
        interruption._clean_up(state)
        return arguments.read_text().split(), messages

    handler = signal.getsignal(signal.SIGINT)
    yield at_exit
    signal.signal(signal.SIGINT, handler)


def test_a_run_that_has_finished_is_not_cleaned_up_again(clean_up):
    assert clean_up("") == ([], [])


@pytest.mark.parametrize("exit_code", [0, 2])
def test_only_a_failed_cleanup_prints_how_to_repeat_it(clean_up, exit_code):
    arguments, messages = clean_up(RUN_ID, exit_code)
    assert {f"-eload_only_run={RUN_ID}", "warren.load.cleanup"} < set(arguments)
    advice = f"The cleanup did not finish. Run it again:\n{follow_up('cleanup').text()}"
    assert messages[1:] == ([advice] if exit_code else [])
