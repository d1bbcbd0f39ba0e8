# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two playbooks that choose before either has started anything."""

from __future__ import annotations

import contextlib
import socket
import subprocess
import sys
from collections.abc import Iterator

import pytest

from ansible_collections.warren.load.tests.support.documented import COLLECTION

# As Ansible does, it evaluates the `hosts` of its first play, and then forks a short-lived worker for each task.
PLAYBOOK = """
import os, sys
sys.path.insert(0, sys.argv[1])
from ansible_collections.warren.load.plugins.lookup import _play_hosts
from ansible_collections.warren.load.plugins.module_utils.node.netns import ip_ranges, iproute
from ansible_collections.warren.load.plugins.module_utils.node.network import manager_network
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster import addresses, sandbox_network

iproute.ip_json = lambda *words: []
lookup = _play_hosts.LookupModule()
lookup.set_options, lookup.get_option = lambda direct: None, lambda name: []
lookup.run([], {})
for task in range(2):
    if not os.fork():
        print(eval(sys.argv[2]), flush=True)
        os._exit(0)
    os.wait()
sys.stdin.read()
"""
HOSTS = "ip_ranges.reserve_free_range([], [], 'wl-us')"
REAL_WORKERS = "sandbox_network._free_range('sb-0')"
MANAGERS = "manager_network._free_range('/sandbox')"


@contextlib.contextmanager
def playbook(choice: str) -> Iterator[str]:
    """Yield what a playbook has chosen. It ends with the block."""
    command = [sys.executable, "-c", PLAYBOOK, str(COLLECTION.parents[2]), choice]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout
        chosen, again = process.stdout.readline(), process.stdout.readline()
        assert chosen == again != ""
        yield chosen.strip()


@pytest.mark.slow
def test_ports_are_reserved_until_their_playbook_ends() -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:
        choice = f"addresses.free_port_base({server.getsockname()[1] // 4 - 6000}, 1)"
    with playbook(choice) as first, playbook(choice) as second:
        assert first != second
    with playbook(choice) as third:
        assert third == first


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="needs Linux")
@pytest.mark.parametrize(("early", "late"), [(REAL_WORKERS, REAL_WORKERS), (REAL_WORKERS, HOSTS), (MANAGERS, MANAGERS)])
def test_two_playbooks_get_different_ranges(early: str, late: str) -> None:
    with playbook(early) as first, playbook(late) as second:
        assert first != second
