# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a program file is: for which machine it was built, what it contains, and what it says it can do.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on cluster nodes.
"""

from __future__ import annotations

import hashlib
import mmap
import os
import platform
import re
from typing import Any

from ansible_collections.warren.load.plugins.module_utils.node import commands

ANY = "any"  # a script, or a format that does not tell
MACHINES = {3: "386", 40: "arm", 62: "amd64", 183: "arm64", 243: "riscv64"}  # of ELF headers, as Go calls them
NAMES = {"x86_64": "amd64", "amd64": "amd64", "aarch64": "arm64", "arm64": "arm64", "riscv64": "riscv64"}
SYSTEMS = {"linux": "Linux", "darwin": "macOS", "windows": "Windows", "freebsd": "FreeBSD"}  # by Go's names
MACH_O = (b"\xcf\xfa\xed\xfe", b"\xce\xfa\xed\xfe", b"\xca\xfe\xba\xbe", b"\xca\xfe\xba\xbf")  # thin, universal
ELF_FREEBSD = b"\x09"
PATIENCE = 20.0  # seconds for the program to say what it can do
SOCKET = "/var/run/warren.sock"  # v1.4 and later end where they cannot make it, and no flag changes that
FLAGS = ("--manager-only", "--external-containerd")
LIST_RPCS = {"containers": b"WarrenAPI/ListContainers", "tasks": b"WarrenAPI/ListTasks"}


class ProgramError(Exception):
    """A program that cannot be used; str() is one sentence."""


def architecture(path: str) -> str:
    """The architecture that the file was built for, such as amd64; `any` where its format does not tell."""
    with open(path, "rb") as stream:
        head = stream.read(20)
    if len(head) < 20 or head[:4] != b"\x7fELF":
        return ANY
    order = "little" if head[5] == 1 else "big"
    number = int.from_bytes(head[18:20], order)  # type: ignore[arg-type]  # Python 3.9's stubs want a literal
    return MACHINES.get(number, f"machine {number}")


def system(path: str) -> str:
    """The operating system that the file was built for, such as linux; `any` for a script."""
    with open(path, "rb") as stream:
        head = stream.read(8)
    if head.startswith(b"\x7fELF"):
        return "freebsd" if head[7:] == ELF_FREEBSD else "linux"
    if head.startswith(MACH_O):
        return "darwin"
    return "windows" if head.startswith(b"MZ") else ANY


def build_advice(host_system: str, host_architecture: str) -> str:
    """How to get a Warren for such a host."""
    if host_system == "linux" and host_architecture in ("amd64", "arm64"):
        command, result = f"make build-linux-{host_architecture}", f"bin/warren-linux-{host_architecture}"
    else:
        result = f"bin/warren-{host_system}-{host_architecture}"
        command = f"GOOS={host_system} GOARCH={host_architecture} go build -o {result} ./cmd/warren"
    return f"run `{command}` in Warren's source and set warren_load_binary to {result}"


def check_platform(path: str, host_system: str, host_architecture: str) -> None:
    """Raise ProgramError if such a host cannot run the file."""
    for built, own in ((system(path), host_system), (architecture(path), host_architecture)):
        if ANY not in (built, own) and built != own:
            raise ProgramError(
                f"{path} was built for {SYSTEMS.get(built, built)}, and this host is {SYSTEMS.get(own, own)}: "
                f"{build_advice(host_system, host_architecture)}."
            )


def own_system() -> str:
    """This host's, as Go calls it."""
    return platform.system().lower()


def own_architecture() -> str:
    """This host's, as Go calls it."""
    machine = platform.machine().lower()
    return NAMES.get(machine, machine)


def sha256(path: str) -> str:
    """The checksum of the file, as hexadecimal digits."""
    digest = hashlib.sha256()
    with open(path, "rb") as stream:
        for chunk in iter(lambda: stream.read(1 << 20), b""):
            digest.update(chunk)
    return digest.hexdigest()


def features(path: str) -> dict[str, Any]:
    """What the program can do, by asking it: release binaries of every version say "dev" (facts/warren.md 2.1).

    Returns ``{dialect, flags, version, writes}``. Raises ProgramError for what is no Warren program that runs here.
    """
    check_platform(path, own_system(), own_architecture())
    if os.statvfs(path).f_flag & getattr(os, "ST_NOEXEC", 0):  # macOS has no such word
        raise ProgramError(
            f"{path} is on a file system that is mounted noexec: set warren_load_state_dir to a folder on another one."
        )
    root = commands.output([path, "--help"], PATIENCE)
    init = commands.output([path, "cluster", "init", "--help"], PATIENCE)
    if "cluster" not in root or "--data-dir" not in init:
        raise ProgramError(
            f"{path} is not a Warren program that runs on this host: check the output of {path} --help on the host."
        )
    said = commands.output([path, "--version"], PATIENCE).split("\n")[0].strip()
    return {
        # The command came with TLS and the names of v1.1.
        "dialect": "containers" if re.search(r"^  init ", root, re.MULTILINE) else "tasks",
        "flags": [flag for flag in FLAGS if flag in root or flag in init],
        "version": said,
        "writes": [SOCKET] if _holds(path, SOCKET.encode()) else [],
    }


def dialect_in(path: str) -> str:
    """Return the dialect whose RPC names the file contains, or "" for a script or a compressed program.

    Unlike features(), this works for a program that was built for another system.
    """
    return next((dialect for dialect, name in LIST_RPCS.items() if _holds(path, name)), "")


def _holds(path: str, text: bytes) -> bool:
    if not os.path.getsize(path):  # mmap refuses an empty file
        return False
    with open(path, "rb") as stream, mmap.mmap(stream.fileno(), 0, access=mmap.ACCESS_READ) as content:
        return content.find(text) >= 0
