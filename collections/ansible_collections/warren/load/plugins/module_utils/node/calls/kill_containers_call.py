# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kill containers on a host, and check that they ended."""

from __future__ import annotations

import time
import typing as t
from collections.abc import Callable, Collection
from pathlib import Path

from ...files import write_whole
from ...records import hollow_log
from ..containers import containerd

ARGUMENTS: dict[str, dict[str, object]] = {
    "ids": {"type": "list", "elements": "str", "required": True},
    "gracefully": {"type": "bool", "default": False},  # asks them to exit with code 0
    "stats_file": {"type": "path"},  # of the hollow workers, if the containers are theirs
    "sockets": {"type": "list", "elements": "str", "default": []},
}
SUPPORTS_CHECK_MODE = False
TIMEOUT = 15.0  # seconds for killed containers to end
GRACE_PERIOD = 10.0  # seconds for a container to exit after SIGTERM, as Warren's worker allows
POLL_INTERVAL = 0.1


def run(params: t.Any, check_mode: bool) -> t.Mapping[str, object]:
    ids, gracefully, killed = params["ids"], params["gracefully"], {}
    try:
        if params["stats_file"]:
            killed = end_hollow(params["stats_file"], ids, gracefully=gracefully)
        else:
            for address in params["sockets"] or [containerd.socket_path()]:
                killed.update(end_real(address, ids, gracefully=gracefully))
    except (containerd.ContainerdError, OSError) as error:
        return {"failed": True, "msg": str(error)}
    return {"changed": bool(killed), "_killed": killed}


def end_real(address: str, ids: Collection[str], *, gracefully: bool = False) -> dict[str, float]:
    """Send SIGKILL or SIGTERM to those of the containers that run in this containerd. Raises ContainerdError.

    For each one that has ended, return the last Unix time at which it is known to have run.
    """
    last_seen: dict[str, float] = {}

    def running() -> set[str]:
        listed_at = time.time()
        states = containerd.container_states(address)
        names = {name for name in ids if states.get(name) == containerd.RUNNING}
        last_seen.update(dict.fromkeys(names, listed_at))
        return names

    for name in sorted(running()):
        last_seen[name] = time.time()
        containerd.run_ctr(address, "tasks", "kill", "--signal", "SIGTERM" if gracefully else "SIGKILL", name)
    signalled = set(last_seen)
    ended_ids = _poll(lambda: signalled - running(), len(signalled), GRACE_PERIOD if gracefully else TIMEOUT)
    return {name: last_seen[name] for name in ended_ids}


def end_hollow(stats_file: str, ids: Collection[str], *, gracefully: bool = False) -> dict[str, float]:
    """Ask hollow workers to end the containers. Return the Unix time of each exit that they logged. Raises OSError."""
    since = time.time() - 0.001  # the log rounds its times
    lines = (name + hollow_log.WITH_CODE_0 if gracefully else name for name in ids)
    write_whole(Path(hollow_log.path_beside(stats_file, hollow_log.KILL_REQUEST)), "\n".join(lines).encode())
    try:
        ended_ids = _poll(lambda: hollow_log.read_exits(stats_file, since)[0].keys() & ids, len(ids), TIMEOUT)
    finally:
        hollow_log.take_kill_request(stats_file)  # workers that did not read it must not do so later
    exits, _misses = hollow_log.read_exits(stats_file, since)
    return {name: exited_at for name, (_node, exited_at) in exits.items() if name in ended_ids}


def _poll(find_ended: Callable[[], set[str]], count: int, timeout: float) -> set[str]:
    """Call ``find_ended`` until it returns ``count`` ids or the time is up, and return its last result."""
    deadline = time.monotonic() + timeout
    while len(ended_ids := find_ended()) < count and time.monotonic() < deadline:
        time.sleep(POLL_INTERVAL)
    return ended_ids
