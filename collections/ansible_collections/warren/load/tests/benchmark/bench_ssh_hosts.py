# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How many modules each playbook starts on a host that an ordinary user logs in to by SSH, with sudo.

Each start costs a round trip and an upload, on every one of 100 hosts. Needs root, Linux, sshd and WARREN_BINARY.
"""

from __future__ import annotations

import contextlib
import io
import os
import sys
import tempfile
from collections import Counter
from pathlib import Path

import pytest

from ansible_collections.warren.load.tests.benchmark.goals import NOT_AT_HAND, holds
from ansible_collections.warren.load.tests.benchmark.playbooks import SHORT_RUN
from ansible_collections.warren.load.tests.support import executions, ssh_hosts

HOSTS = {"manager-1": "managers", "worker-1": "workers"}
# In the order in which they run: the most module starts on each of HOSTS.
LIMITS = {"cluster-up": (8, 5), "load-small": (10, 3), "cluster-down": (4, 1)}


def count(hosts: ssh_hosts.SshHosts, playbook: str) -> bool:
    """Run a playbook, print its module starts on each host, and return whether they hold."""
    log = hosts.folder / f"{playbook}.log"
    hosts.environment = executions.environment(log) | {"ANSIBLE_FORKS": "1"}
    settings = {"warren_load_binary": os.environ["WARREN_BINARY"], "warren_load_worker_kind": "hollow"}
    said = io.StringIO()
    try:
        with contextlib.redirect_stdout(said):
            hosts.play(playbook, **settings, **(SHORT_RUN if playbook == "load-small" else {}))
    except AssertionError:
        sys.exit(f"{playbook} failed:\n{said.getvalue()[-4000:]}")
    held = []
    for name, limit in zip(HOSTS, LIMITS[playbook], strict=True):
        address = hosts.there().hosts[name].address
        modules = Counter(module for host, module in executions.read(log) if host == address)
        if not modules:
            sys.exit(f"Ansible's log names no module on {name}.")
        held.append(holds(f"{playbook} on {name} ({', '.join(modules.elements())})", modules.total(), limit))
    return all(held)


def main() -> int:
    if not os.environ.get("WARREN_BINARY"):
        print("skipped: WARREN_BINARY does not name a real Warren")
        return NOT_AT_HAND
    try:
        with tempfile.TemporaryDirectory(prefix="wl-bench-") as folder, ssh_hosts.made(Path(folder), HOSTS) as hosts:
            held = [count(hosts, playbook) for playbook in LIMITS]
    except pytest.skip.Exception as reason:
        print(f"skipped: {reason}")
        return NOT_AT_HAND
    return int(not all(held))


if __name__ == "__main__":
    sys.exit(main())
