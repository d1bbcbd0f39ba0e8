# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The namespaces of a round. Standard library only, Python 3.9 and newer.

A round has its own network, mount and pid namespaces, so when it exits for any reason, the kernel removes all that it
started. Warren has fixed ports and a fixed socket in /run, so each manager also gets its own network and /run.
"""

from __future__ import annotations

import contextlib
import ctypes
import os
import re
import shutil
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path

from ..inspection import host
from ..state import state_folder
from ..system import commands

NICE = -15  # of all processes of a round
# The managers' addresses. Each is at the far end of a link that leaves no namespace of the round (RFC 2544).
ADDRESSES = {"base": "198.18.1.2", "new": "198.18.2.2"}
_KEPT = "WARREN_LOAD_KEPT"  # the variable that names the entries of /run that a round sees, separated by slashes
# The working directory still is the old /run after the new one has covered it.
_NEW_RUN = f"""(cd /run && mount -t tmpfs -o mode=755 tmpfs /run && IFS=/ && for name in ${_KEPT}; do
    if [ -d "$name" ]; then mkdir "/run/$name"; else touch "/run/$name"; fi
    mount --no-canonicalize --rbind "./$name" "/run/$name" || exit
done)"""
UNSHARE = [
    *("unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"),
    # Keep the shell as pid 1, so that it reaps orphaned processes.
    *("sh", "-c", f'ip link set lo up && {_NEW_RUN} && "$@"; exit $?', "sh"),
]
# Raise the priority to reduce noise from other programs. If that is not permitted, nice only prints a warning.
ENTER = ["nice", "-n", str(NICE), *UNSHARE]
_PRIVATE_RUN = ("sh", "-c", f'{_NEW_RUN} && exec "$@"', "sh")
_IN_RUN = re.compile(r"(?:/var)?/run/([^/]+)")
_TIMEOUT = 30.0


def obstacles() -> Iterator[tuple[str, str]]:
    """Yield (what keeps this host from running rounds, the remedy)."""
    if sys.platform != "linux":
        yield "does not run Linux", "use a Linux host, for example with -i inventories/lima"
        return
    cpus = host.usable_cpus() or 1
    if cpus < 2:
        amount = "one CPU" if cpus == 1 else f"{cpus} CPUs"
        yield f"has only {amount} available", "use a host with two"
    if not state_folder.is_root():
        yield "runs the tasks without root", "run them as root, with sudo or ansible_become"
    elif missing := [name for name in ("ip", "unshare") if not shutil.which(name)]:
        yield f"lacks {' and '.join(missing)}", "install iproute2 and util-linux"
    elif error := commands.run([*ENTER, "ip", "link", "add", "type", "veth"], _TIMEOUT)[1]:
        yield f"cannot create namespaces ({error})", "use a VM or a privileged container"


def environment(paths: Iterable[str]) -> dict[str, str]:
    """Return the environment for UNSHARE. Of the host's /run, a round sees only the entries that hold ``paths``."""
    existing = [path for path in paths if os.path.exists(path)]
    matches = (_IN_RUN.match(resolve(path)) for path in existing for resolve in (os.path.abspath, os.path.realpath))
    return {**os.environ, _KEPT: "/".join(sorted({match[1] for match in matches if match}))}


class SideNetwork:
    """The network namespace of one side's manager. Its methods raise OSError."""

    def __init__(self, name: str) -> None:
        self._name = name
        self.prefix = ["ip", "netns", "exec", name, *_PRIVATE_RUN]
        """The command prefix that runs a command in the namespace."""

    def create(self) -> None:
        name, address = self._name, ADDRESSES[self._name]
        _run("ip", "netns", "add", name)
        _run("ip", "link", "add", name, "up", "type", "veth", "peer", "name", "eth0", "netns", name)
        _run("ip", "address", "add", f"{address.rpartition('.')[0]}.1/24", "dev", name)
        _run("ip", "-n", name, "address", "add", f"{address}/24", "dev", "eth0")
        for link in ("lo", "eth0"):
            _run("ip", "-n", name, "link", "set", link, "up")

    def enter(self) -> None:
        """Move the calling thread into the namespace."""
        with open(f"/run/netns/{self._name}", "rb") as namespace:
            if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), 0):
                raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def copy_to_memory(source: str, path: str) -> None:
    """Copy a file to a new tmpfs, which replaces the folder of ``path``. Raises OSError."""
    os.makedirs(os.path.dirname(path), exist_ok=True)
    _run("mount", "-t", "tmpfs", "tmpfs", os.path.dirname(path))
    shutil.copy(source, path)


def raise_priority(pid: int) -> None:
    """Give a process's session priority over other programs. With autogrouping, nice acts only within a session."""
    with contextlib.suppress(OSError):
        Path(f"/proc/{pid}/autogroup").write_text(str(NICE), encoding="ascii")


def _run(*command: str) -> None:
    if error := commands.run(list(command), _TIMEOUT)[1]:
        raise OSError(f"`{' '.join(command)}` failed: {error}")
