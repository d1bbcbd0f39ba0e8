# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives a node its embedded containerd, and removes what that containerd leaves.

The daemon's socket and configuration have fixed paths, so the node gets a mount namespace in which they are its own.
What it writes to /run/warren-containerd and /run/containerd is kept on the host, where it outlives a crash.
"""

from __future__ import annotations

import contextlib
import glob
import os
import shutil
import signal
import tempfile
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor

from ..system import commands, namespaces, process_table
from . import embedded, identity, isolation

TIMEOUT = 30.0
PARALLEL_DELETES = 16
# Runs in a private /run, with the node's folder as $0. An overlay hides the mounts below it, such as /etc/hosts.
_OWN_PATHS = """for name in warren-containerd containerd; do
    mkdir -p "$0/$name" "/run/$name" && mount -n --bind "$0/$name" "/run/$name" || exit
done
etc=/run/warren-load-etc
mkdir $etc $etc/upper $etc/work $etc/merged || exit
mount -n -t overlay -o lowerdir=/etc,upperdir=$etc/upper,workdir=$etc/work overlay $etc/merged || exit
for path in $(cut -d ' ' -f 5 /proc/self/mountinfo | grep ^/etc/); do
    mount -n --rbind "$path" "$etc/merged/${path#/etc/}" || exit
done
mount -n --rbind $etc/merged /etc && exec "$@"
"""


def obstacle(version: str, node_dir: str, *, runs_containers: bool) -> str:
    """Return a clause that says why a node on this host cannot have its embedded containerd, or ""."""
    if not process_table.has_proc() or os.geteuid() != 0:
        return "that needs Linux and root"
    with tempfile.TemporaryDirectory(dir=embedded.RUN) as folder:
        if error := commands.run([*prefix(folder), "true"], TIMEOUT)[1]:
            return f"the host allows no mount namespace ({error})"
    if not runs_containers:
        return ""
    while not os.path.isdir(node_dir):
        node_dir = os.path.dirname(node_dir)
    if not namespaces.can_mount_overlay(node_dir):
        return "the state folder is on a file system that cannot hold a container's layers"
    return embedded.shim_mismatch(version)


def prefix(folder: str) -> list[str]:
    """Return a command prefix that gives a node its own paths, including Warren's socket. The pid does not change.

    containerd also creates folders in /opt.
    """
    own_opt = isolation.cover("/opt") if os.path.isdir("/opt") else []
    return [*isolation.NEW_MOUNTS, *isolation.cover(embedded.RUN), *own_opt, "/bin/sh", "-c", _OWN_PATHS, folder]


def prepare(pid_file: str) -> list[str]:
    """Return the command prefix of a node. The containers of its last start go on, but not their daemon."""
    kill_daemon(pid_file)
    os.makedirs(embedded.run_folder(pid_file), 0o700, exist_ok=True)
    with contextlib.suppress(FileNotFoundError):  # Warren would take it for that of the new daemon
        os.unlink(embedded.socket_of(pid_file))
    return prefix(embedded.run_folder(pid_file))


def kill_daemon(pid_file: str) -> None:
    """Kill the containerd that has outlived its node. Under systemd, it ends with the node."""
    if embedded.socket_of(pid_file):
        names = process_table.read_process_table()
        _kill([pid for pid in identity.family(pid_file) if names.get(pid, ("",))[0] == embedded.DAEMON])


def remove(pid_file: str) -> None:
    """Remove the containerd, shims and containers of a node that has ended. No other containerd knows of them."""
    if not embedded.socket_of(pid_file):
        return
    kill_daemon(pid_file)
    folder = embedded.run_folder(pid_file)
    with ThreadPoolExecutor(PARALLEL_DELETES) as pool:
        pool.map(_delete_container, glob.glob(f"{folder}/containerd/runc/*/*"))
    _kill(process_table.with_descendants(identity.family(pid_file)))
    shutil.rmtree(folder, ignore_errors=True)


def _delete_container(state_dir: str) -> None:
    """Kill a container and remove its cgroups, which needs neither its containerd nor its shim."""
    root, container = os.path.split(state_dir)
    commands.run(
        [embedded.which(embedded.RUNC) or embedded.RUNC, "--root", root, "delete", "--force", container], TIMEOUT
    )


def _kill(pids: Sequence[int]) -> None:
    """Kill processes, and wait until they hold no more files."""
    start_times = {pid: start for pid in pids if (start := process_table.start_time(pid))}
    for pid in start_times:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
    deadline = time.monotonic() + TIMEOUT
    while any(process_table.is_running(*process) for process in start_times.items()) and time.monotonic() < deadline:
        time.sleep(0.01)
