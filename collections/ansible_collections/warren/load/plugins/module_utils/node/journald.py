# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The log of a program that writes to systemd's journal and to no file, as Warren does where it is a service.

A place is `journal:UNIT`, and stands wherever the path of a log file does.
PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on cluster nodes.
"""

from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from typing import IO, cast

from ansible_collections.warren.load.plugins.module_utils.node import commands, process_table

PREFIX = "journal:"
OF_GUIDE = f"{PREFIX}warren.service"  # Warren's own guide calls it so
READ = ("journalctl", "--quiet", "--no-pager", "--output=cat")
CURSOR = re.compile(r"^-- cursor: (\S+)$", re.MULTILINE)
START = "start"  # in place of a cursor: before the first entry
PATIENCE = 20.0  # seconds: the first look at a large journal takes its time


def place(pid: int) -> str | None:
    """Where the process logs, if that is the journal; None if it is not, or cannot be told."""
    # Which of its streams is the journal's, as systemd.exec(5) has it.
    stream = re.search(r"(?:^|\0)JOURNAL_STREAM=([\d:]+)", process_table.read_text(f"/proc/{pid}/environ"))
    unit = re.search(r"/([^/\n]+\.service)$", process_table.read_text(f"/proc/{pid}/cgroup"), re.MULTILINE)
    if stream is None or unit is None:
        return None
    for number in (1, 2):
        try:
            status = os.stat(f"/proc/{pid}/fd/{number}")
        except OSError:
            continue
        if stream[1] == f"{status.st_dev}:{status.st_ino}":
            return PREFIX + unit[1]
    return None


def has(where: str) -> bool:
    """Whether the journal holds anything of the unit."""
    return commands.output([*READ, _unit_option(where), "--lines=1"], PATIENCE) != ""


def cursor(where: str) -> str:
    """The cursor of the unit's last entry; START if it has none, and empty if the query fails or times out.

    After the cursor of another unit's entry, journalctl 252 skips the first entry of this one.
    """
    last = [*READ, "--lines=1", "--show-cursor"]
    if found := CURSOR.findall(commands.output([*last, _unit_option(where)], PATIENCE)):
        return str(found[-1])  # the entry's own text comes first
    # With --show-cursor, journalctl 252 also fails for a unit without entries. Without it, it succeeds.
    if commands.answer([*READ, _unit_option(where), "--lines=1"], PATIENCE) != "":
        return ""
    # A journal that we may not read is empty, too.
    return START if CURSOR.search(commands.output(last, PATIENCE)) else ""


@contextmanager
def reading(where: str, after: str = "", lines: int = 0) -> Iterator[IO[bytes]]:
    """What the unit logged after the cursor, or its last ``lines``. Rotated files are read, too.

    Read the stream to its end. Raises OSError if journalctl fails: what it printed until then is not the whole log.
    """
    words = [*READ, _unit_option(where)]
    words += [f"--after-cursor={after}"] if after not in ("", START) else []
    words += [f"--lines={lines}"] if lines else []
    # A log of a long run is too long to hold.
    with subprocess.Popen(  # pylint: disable=ansible-bad-function
        words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL
    ) as process:
        try:
            yield cast("IO[bytes]", process.stdout)
            if process.wait(PATIENCE):
                raise OSError(f"journalctl ended with exit code {process.returncode}")
        except subprocess.TimeoutExpired as error:
            raise OSError("journalctl did not end") from error
        finally:
            process.kill()


def shown(where: str) -> str:
    """A place as a person would look there."""
    return f"journalctl -u {where[len(PREFIX) :]}" if where.startswith(PREFIX) else where


def _unit_option(where: str) -> str:
    return f"--unit={where[len(PREFIX) :]}"
