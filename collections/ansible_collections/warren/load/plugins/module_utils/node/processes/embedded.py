# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognises the containerd that a build of Warren embeds, and checks what it needs.

Warren unpacks the daemon into its data folder and starts it as a child. The shim and runc are the host's.
"""

from __future__ import annotations

import hashlib
import os
import re
import shutil

from ..system import commands, process_program, process_table, systemd

EXTERNAL_FLAG = "--external-containerd"
SOCKET = "/run/warren-containerd/containerd.sock"
DATA_FOLDERS = ("bin", "containerd", "containerd-state")  # in the node's data folder
# Labels of a pid file. The node has its embedded containerd, or else the reason why it cannot.
LABEL, OBSTACLE_LABEL = "embedded_containerd", "containerd_obstacle"
VERSION_1, OTHER_VERSION = "1.x", "other"
DAEMON, SHIM, RUNC = "containerd", "containerd-shim-runc-v2", "runc"
TIMEOUT = 30.0
RUN = "/run"
_FILE_NAME = b"binaries/containerd-linux-"
_VERSION_1_BUILD_INFO = b"path\tgithub.com/containerd/containerd/cmd/containerd\n"


def version_in(path: str) -> str:
    """Return VERSION_1 or OTHER_VERSION if the program at ``path`` embeds containerd, or else ""."""
    if not process_program.file_contains(path, (_FILE_NAME,)):
        return ""
    return VERSION_1 if process_program.file_contains(path, (_VERSION_1_BUILD_INFO,)) else OTHER_VERSION


def missing_programs() -> list[str]:
    """Return the programs that every containerd needs from its host, and that this host lacks."""
    return [name for name in (SHIM, RUNC) if not which(name)]


def shim_mismatch(version: str) -> str:
    """Return a clause if an embedded containerd of this version cannot use the host's shim, or else ""."""
    shim = which(SHIM) if version == VERSION_1 else None
    found = re.search(r"Version:\s+v?((\d+)\S*)", commands.output([shim, "-v"], TIMEOUT)) if shim else None
    return f"the host's shim {found[1]} is too new for the embedded containerd 1" if found and int(found[2]) > 1 else ""


def socket_of(pid_file: str) -> str:
    """Return the host's path of a node's socket, or "" if the node was not started with its embedded containerd."""
    folder = run_folder(pid_file)
    return folder + SOCKET.removeprefix(RUN) if pid_file and os.path.isdir(folder) else ""


def is_socket(path: str) -> bool:
    """Return whether a socket is that of an embedded containerd, whoever started it."""
    return path.endswith(SOCKET.removeprefix(RUN))


def daemon_of(pid: int) -> int | None:
    """Return the pid of the containerd that a node runs as its child."""
    children = (child for child, entry in process_table.read_process_table().items() if entry == (DAEMON, pid))
    return next((child for child in children if process_table.start_time(child)), None)


def run_folder(pid_file: str) -> str:
    """Return the host's folder for what a node's containerd keeps in /run. A socket's path may have only 107 bytes."""
    return f"{RUN}/warren-load-{hashlib.sha256(os.fsencode(os.path.realpath(pid_file))).hexdigest()[:12]}"


def which(name: str) -> str | None:
    """Find a program as a node would."""
    return shutil.which(name, path=systemd.PATH if systemd.is_available() else None)
