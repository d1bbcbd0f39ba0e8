# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a command as root on a kernel that has only cgroups v2: this machine's, or else User-Mode Linux."""

from __future__ import annotations

import os
import shlex
import shutil
import subprocess
import tempfile
from pathlib import Path

DELEGATED = Path("/sys/fs/cgroup/cgroup.subtree_control")
MODULES = "/usr/lib/uml/modules"
TIMEOUT = 500
# The guest's root is this machine's, read-only. Like systemd, it delegates controllers and leaves the root cgroup.
INIT = """#!/bin/sh
mount -t proc proc /proc; mount -t sysfs sysfs /sys; mount -t cgroup2 cgroup2 /sys/fs/cgroup
for folder in /run /var/lib; do mount -t tmpfs -o mode=755 tmpfs $folder; done
export PATH={path} TMPDIR=/var/lib HOME=/var/lib
for module in crc-ccitt ipv6 llc stp bridge veth overlay; do busybox insmod "$(find {modules} -name $module.ko)"; done
echo "+cpu +memory +pids" >/sys/fs/cgroup/cgroup.subtree_control
mkdir /sys/fs/cgroup/user.slice; echo $$ >/sys/fs/cgroup/user.slice/cgroup.procs
ip link set lo up
{command}
busybox poweroff -f
"""


def is_native() -> bool:
    return DELEGATED.exists() and {"cpu", "memory"} <= set(DELEGATED.read_text().split())


def is_available() -> bool:
    return is_native() or bool(shutil.which("linux.uml") and shutil.which("busybox"))


def output_of(*command: str) -> str:
    """Return what the command prints. In User-Mode Linux, that includes the kernel's messages."""
    with tempfile.TemporaryDirectory() as folder:
        words = list(command) if is_native() else _boot_command(Path(folder), shlex.join(command))
        done = subprocess.run(
            words,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=TIMEOUT,
            check=False,
            start_new_session=True,  # the guest signals its process group when it powers off
        )
    return done.stdout


def _boot_command(folder: Path, command: str) -> list[str]:
    init = folder / "init"
    init.write_text(INIT.format(path=shlex.quote(os.environ["PATH"]), modules=MODULES, command=command))
    init.chmod(0o700)
    root = ["root=/dev/root", "rootfstype=hostfs", "rootflags=/", "ro"]
    return ["linux.uml", "mem=1G", *root, f"init={init}", "quiet", "con=null", "con0=null,fd:1", f"uml_dir={folder}"]
