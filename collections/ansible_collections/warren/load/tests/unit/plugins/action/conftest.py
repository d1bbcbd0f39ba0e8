# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What action plugins run on, and what they show."""

from __future__ import annotations

import os
import shlex
import subprocess
from unittest.mock import Mock

import pytest
from ansible.errors import AnsibleConnectionFailure
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.warren.load.plugins.action import _call
from ansible_collections.warren.load.plugins.plugin_utils.report import screen


class Host:
    """A connection to this very machine, as far as the plugins use one."""

    become = None

    def __init__(self):
        self._shell = Mock(quote=shlex.quote, join_path=os.path.join, tmpdir=None)
        self.broken = False

    def execute(self, command):
        """Run a command in place of the action's _low_level_execute_command."""
        if self.broken:
            raise AnsibleConnectionFailure("connection lost")
        done = subprocess.run(["/bin/sh", "-c", command], capture_output=True, text=True, check=False)
        return {"rc": done.returncode, "stdout": done.stdout, "stderr": done.stderr}


@pytest.fixture
def shown(monkeypatch):
    """Each text that was displayed, and how."""
    lines = []
    display = Mock(display=lambda text, **how: lines.append((text, how)), verbosity=0)
    monkeypatch.setattr(screen, "Display", lambda: display)
    monkeypatch.setattr(screen, "ANSIBLE_COLOR", False)
    return lines


def make_action(plugin, arguments, *, check=False, variables=None, transport="local"):
    """Return the action of a task. It runs its commands on this machine, until ``_connection.broken`` is set."""

    def new_task():
        options = {"check_mode": check, "async_val": 0, "no_log": False, "delegate_to": None, "module_defaults": []}
        return Mock(args=arguments, action="warren.load.any", copy=new_task, **options)

    host, loader = Host(), DataLoader()
    host.transport = transport
    action = getattr(plugin, "ActionModule", plugin)(
        new_task(), host, Mock(), loader, Templar(loader, variables or {}), Mock()
    )
    action._low_level_execute_command = host.execute
    return action


def make_call(name, arguments, **options):
    return make_action(_call, {"call": name, **arguments}, **options)
