# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the file of the program that a process runs, whatever name the process was given."""

from __future__ import annotations

import functools
import hashlib
import os
import re
import shutil
from collections.abc import Sequence
from dataclasses import dataclass

from . import commands, process_table

# Programs that run the file in their first argument: Python, and the dynamic loader.
RUNNER = re.compile(r"python[\d.]*t?|ld-.*\.so[\d.]*", re.IGNORECASE)
NAME_LENGTH = 15  # Linux keeps this many characters of a program's name
MAX_SIZE = 1 << 30  # in bytes
CHUNK = 1 << 20  # files are searched in chunks of this many bytes, which keeps the sampler's memory small


@dataclass(frozen=True)
class ProcessProgram:
    """A process's program. ``path`` is "" if it is unknown.

    Open ``readable`` to read the file: it may work even after ``path`` was replaced or deleted.
    """

    name: str
    path: str
    readable: str
    is_script: bool = False


def of(pid: int) -> ProcessProgram:
    """Return the program that a process runs. For Python, that is the script."""
    argv = process_table.command_line(pid)
    argv0, program_index = argv[0] if argv else "", _program_index(argv)
    name, path, readable_path = _executable(pid)
    name = name or os.path.basename(argv0)
    # The first argument can be any text, and may be relative to a folder that we do not know.
    has_same_name = os.path.basename(argv0)[:NAME_LENGTH] == name[:NAME_LENGTH]
    if not path and has_same_name and (argv0[:1] == "/" or "/" not in argv0):
        path = readable_path = shutil.which(argv0) or ""
    if not program_index:
        return ProcessProgram(name, path, readable_path)
    program_file = os.path.join(process_table.working_dir(pid), argv[program_index])
    if os.path.isabs(program_file) and os.path.isfile(program_file):
        path = readable_path = program_file
    is_script = os.path.basename(argv0).lower().startswith("python")
    return ProcessProgram(os.path.basename(program_file), path, readable_path, is_script)


def arguments(argv: Sequence[str]) -> Sequence[str]:
    """Return the part of a command line that follows the program or script."""
    return argv[_program_index(argv) + 1 :]


def contains(pid: int, texts: tuple[bytes, ...]) -> bool | None:
    """Return whether a process's program contains all of ``texts``, or None if its file cannot be read."""
    return file_contains(of(pid).readable, texts)


def file_contains(path: str, texts: tuple[bytes, ...]) -> bool | None:
    """Return whether a program's file contains all of ``texts``, or None if it cannot be read."""
    try:
        status = os.stat(path)
        if not 0 < status.st_size < MAX_SIZE:  # not a program, and reading it might never end
            return False
        return _contains(path, texts, status.st_dev, status.st_ino, status.st_mtime)
    except OSError:
        return None


@functools.lru_cache(maxsize=64)
def _contains(path: str, texts: tuple[bytes, ...], *_cache_key: float) -> bool:
    missing, tail = set(texts), b""
    with open(path, "rb") as stream:
        while missing and (chunk := stream.read(CHUNK)):
            missing = {text for text in missing if text not in tail + chunk}
            tail = chunk[-max(map(len, texts)) :]
    return not missing


def _executable(pid: int) -> tuple[str, str, str]:
    """Return the name, path and readable path that the kernel has for a process's file; each is "" if it is hidden."""
    if not process_table.has_proc():
        lsof_lines = commands.output(["lsof", "-w", "-a", "-p", str(pid), "-d", "txt", "-Fn"]).splitlines()
        path = next((line[1:] for line in lsof_lines if line.startswith("n/") and os.path.isfile(line[1:])), "")
        return os.path.basename(path), path, path
    folder = os.path.join(process_table.PROC, str(pid))
    name = process_table.read_text(f"{folder}/comm").rstrip("\n")
    try:
        return name, os.readlink(f"{folder}/exe"), f"{folder}/exe"
    except OSError:
        return name, "", ""


def _program_index(argv: Sequence[str]) -> int:
    """Return the index of the program in a command line. It is 0 unless a RUNNER runs the program."""
    if not (argv and RUNNER.fullmatch(os.path.basename(argv[0]))):
        return 0
    return next((index for index, word in enumerate(argv) if index and not word.startswith("-")), 0)


def sha256(path: str) -> str:
    """Return the SHA-256 of the file in hexadecimal."""
    digest = hashlib.sha256()
    with open(path, "rb") as stream:
        for chunk in iter(lambda: stream.read(1 << 20), b""):
            digest.update(chunk)
    return digest.hexdigest()
