# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host's own Python, and the libraries that were copied there for it.

A folder of libraries holds `python`, a script that starts the host's Python with them. PRIVATE to the collection.
Standard library only, Python 3.9 and newer: this looks for a newer one.
"""

from __future__ import annotations

import hashlib
import os
import platform
import shlex
import shutil
import subprocess
import sys
import zipfile
from dataclasses import dataclass

from ansible_collections.warren.load.plugins.module_utils import untrusted
from ansible_collections.warren.load.plugins.module_utils.node import commands, process_table, programs, state_folder

OLDEST = (3, 10)
NAMES = ("python3", *(f"python3.{minor}" for minor in range(OLDEST[1], 20)))
USUAL_PLACES = ("/usr/local/bin", "/usr/bin")  # which the PATH of a task need not have
PATIENCE = 120.0  # seconds for the first import, which compiles
VERSION = "import sys; print(*sys.version_info[:2])"
IMPORT = "import importlib, sys; [importlib.import_module(name) for name in sys.argv[1:]]"
NARROW = {"x86_64": "i686", "aarch64": "armv7l"}  # what a 32-bit Python on such a kernel is


class PythonError(Exception):
    """One sentence for the user."""


@dataclass(frozen=True)
class Python:
    """An interpreter of this host that is new enough."""

    path: str
    version: tuple[int, int]

    @property
    def target(self) -> str:
        """What decides which wheels fit, such as `3.12 x86_64 glibc 2.39`."""
        return f"{self.version[0]}.{self.version[1]} {_machine()} {_system()}"


def find(named: str = "") -> Python:
    """The interpreter of that name or path, else the first one here that is new enough. Raises PythonError."""
    places = os.pathsep.join(filter(None, [os.environ.get("PATH"), *USUAL_PLACES]))
    older = ""
    for name in [named] if named else [sys.executable, *NAMES]:
        path = shutil.which(name, path=places) if name else None
        version = _version(path) if path else None
        if path and version and version >= OLDEST:
            return Python(path, version)
        if path and version and not older:
            older = f"{path} is Python {version[0]}.{version[1]}"
    wanted = ".".join(map(str, OLDEST))
    raise PythonError(
        f"Hosts that send load or run hollow workers need Python {wanted} or newer, but "
        f"{older or f'{named or NAMES[0]} is not Python'} on {platform.node()}: install a newer one there (such as "
        "the package python3.12), or name it in generator_base_python."
    )


def place(parent: str, asked: str, python: Python) -> str:
    """The folder below ``parent`` for the libraries that ``asked`` names, for this interpreter."""
    name = f"{asked} {python.path} {python.target}"
    return os.path.join(parent, hashlib.sha256(name.encode()).hexdigest()[:16])


def launcher(folder: str) -> str:
    """What starts the host's Python with the libraries of that folder. It is there when all of them are."""
    return os.path.join(folder, "python")


def take(archive: str, sha256: str, folder: str, python: Python) -> None:
    """Unpack the libraries into their folder, whole or not at all, and remove earlier ones that nothing uses.

    Raises PythonError, StateFolderError, OSError.
    """
    if programs.sha256(archive) != sha256:
        raise PythonError("The libraries were corrupted in transfer to this host: check the host's disk.")
    parent = os.path.dirname(folder)
    state_folder.make(parent)
    part = f"{folder}.{os.getpid()}"
    state_folder.make(part)
    try:
        with zipfile.ZipFile(archive) as packed:
            packed.extractall(part)
            names = packed.namelist()
        _prove(part, [name for name in names if name.endswith(".so")], python)
        with open(launcher(part), "w", encoding="utf-8") as script:
            # -S leaves the host's own libraries out: an old protobuf among them would hide ours.
            script.write(
                f"#!/bin/sh\nPYTHONPATH={shlex.quote(folder)}\nexport PYTHONPATH\n"
                f'exec {shlex.quote(python.path)} -S "$@"\n'
            )
        os.chmod(launcher(part), 0o700)
        if not os.path.exists(launcher(folder)):  # another playbook may have been faster
            os.rename(part, folder)
    finally:
        shutil.rmtree(part, ignore_errors=True)
    _forget(parent, folder)


def _version(path: str) -> tuple[int, int] | None:
    return sys.version_info[:2] if path == sys.executable else _asked(path)


def _asked(path: str) -> tuple[int, int] | None:
    said = commands.output([path, "-I", "-S", "-c", VERSION]).split()
    return (int(said[0]), int(said[1])) if len(said) == 2 and all(word.isdigit() for word in said) else None


def _machine() -> str:
    machine = platform.machine().lower()
    return machine if sys.maxsize > 2**32 else NARROW.get(machine, machine)


def _system() -> str:
    if sys.platform == "darwin":
        return f"macos {platform.mac_ver()[0]}"
    try:
        return os.confstr("CS_GNU_LIBC_VERSION") or "musl"
    except (ValueError, OSError):
        return "musl"


def _prove(folder: str, compiled: list[str], python: Python) -> None:
    """Import all that was compiled: a library of the system may be missing, or the disk forbid programs."""
    modules = [name.partition(".")[0].replace("/", ".") for name in compiled]
    done = subprocess.run(  # pylint: disable=ansible-bad-function
        [python.path, "-S", "-c", IMPORT, *modules],
        env={**os.environ, "PYTHONPATH": folder},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        errors="replace",
        check=False,
        timeout=PATIENCE,
    )
    if done.returncode:
        reason = untrusted.line((done.stderr.strip().splitlines() or ["no reason was given"])[-1])
        raise PythonError(
            f"The load engine's libraries do not run on {platform.node()} ({reason}): install what is missing there, "
            "or set warren_load_state_dir to a folder on a file system that allows execution."
        )


def _forget(parent: str, kept: str) -> None:
    """Remove the folders of other versions, but for those that a process was started with."""
    if not process_table.has_proc():
        return
    used = {
        variable.partition(b"=")[2].decode("utf-8", "replace")
        for pid in process_table.pids()
        for variable in process_table.environment(pid)
        if variable.startswith(b"PYTHONPATH=")
    }
    for name in os.listdir(parent):
        folder = os.path.join(parent, name)
        if folder != kept and os.path.isfile(launcher(folder)) and folder not in used:
            state_folder.remove(folder)
