# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One run in which every default meets an obstacle: the program, a used port, and other people's variables."""

from __future__ import annotations

import contextlib
import json
import socket
import sys

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import SETTINGS, SHORT_NAMES
from ansible_collections.warren.load.tests.support.container_worlds import write_program
from ansible_collections.warren.load.tests.support.plays import LITTLE

UNRESOLVABLE = ("{{ stage }}-admin", "{{ lookup('file', '/no/such/file') }}", "{{ 1 / 0 }}")


@pytest.mark.long
def test_load_medium_adapts(sandbox, tmp_path):
    names = [name for name in (*SHORT_NAMES, "db_password", "region") if name not in LITTLE]
    foreign = {name: UNRESOLVABLE[number % 3] for number, name in enumerate(names)} | {"services_file": "{{ 1 / 0 }}"}
    own = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, "warren_load_sandbox": True}
    inventory = tmp_path / "hosts.json"
    groups = {"managers": {"hosts": {"manager-[1:3]": None}}, "generators": {"hosts": {"localhost": None}}}
    inventory.write_text(json.dumps({"all": {"vars": foreign | own, "children": groups}}))
    del sandbox.variables["warren_load_port_base"], sandbox.variables["warren_load_latency_seconds"]
    with socket.socket() as taken:
        with contextlib.suppress(OSError):  # somebody else has the port, which serves as well
            taken.bind(("127.0.0.1", int(SETTINGS["port_base"].default)))
            taken.listen()
        program = str(write_program(tmp_path / "warren"))
        run = sandbox.play_unattended("load-medium", inventory=inventory, warren_load_binary=program, **LITTLE)
    assert run.returncode == 0
    assert "sandbox: 1 manager, 5 hollow workers" in run.stdout
    assert "! Using 1 manager instead of 3" in run.stdout
    assert "WARNING" not in run.stdout
    assert sandbox.processes() == {}
