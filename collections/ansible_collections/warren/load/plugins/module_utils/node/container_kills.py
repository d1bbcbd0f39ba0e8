# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kills containers on this host, and proves that they ended.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on cluster nodes.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Collection
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils import hollow_log
from ansible_collections.warren.load.plugins.module_utils.files import write_whole

from . import containerd

TIMEOUT = 15.0  # seconds for killed containers to end
POLL_INTERVAL = 0.1


def kill_real(address: str, ids: Collection[str]) -> dict[str, float]:
    """Send SIGKILL to those of the containers that run in this containerd. Raises ContainerdError.

    Return the Unix time of the kill for each one that has ended.
    """

    def running() -> set[str]:
        return {name for name, state in containerd.container_states(address).items() if state == containerd.RUNNING}

    sent = {}
    for name in sorted(running().intersection(ids)):
        sent[name] = time.time()
        containerd.run_ctr(address, "tasks", "kill", "--signal", "SIGKILL", name)
    return {name: sent[name] for name in _poll(lambda: sent.keys() - running(), len(sent))}


def kill_hollow(stats_file: str, ids: Collection[str]) -> dict[str, float]:
    """Ask hollow workers to end the containers. Return the Unix time of each exit that they logged. Raises OSError."""
    since = time.time() - 0.001  # the log rounds its times
    write_whole(Path(hollow_log.path_beside(stats_file, hollow_log.KILL_REQUEST)), "\n".join(ids).encode())
    try:
        ended = _poll(lambda: hollow_log.read_exits(stats_file, since)[0].keys() & ids, len(ids))
    finally:
        hollow_log.take_kill_request(stats_file)  # workers that did not read it must not do so later
    return {name: at for name, (_node, at) in hollow_log.read_exits(stats_file, since)[0].items() if name in ended}


def _poll(ended: Callable[[], set[str]], count: int) -> set[str]:
    deadline = time.monotonic() + TIMEOUT
    while len(found := ended()) < count and time.monotonic() < deadline:
        time.sleep(POLL_INTERVAL)
    return found
