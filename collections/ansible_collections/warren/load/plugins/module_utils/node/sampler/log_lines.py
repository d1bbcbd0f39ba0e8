# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lines of level error and warning in a Warren process's log.

Several loggers write into one file: zerolog (console or JSON), the Raft library (`[ERROR]`, `[WARN]`), Go's own
(`2026/11/30 03:30:22 http: Accept error: ...`), libraries with logfmt or klog lines, and Warren's prints (`Scheduler
error: ...`, `Failed to ...`, `Warning: ...`); a Go program's last words count as an error.
Scheduler and reconciler run on every manager, and what they write on a follower is refused: such lines are counted for
themselves, as each healthy cluster has hundreds of them.

Whoever rotates the log may rename, copy, compress or number it: a file is known again by how it begins.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on cluster nodes.
"""

from __future__ import annotations

import contextlib
import gzip
import hashlib
import os
import re
import zlib
from dataclasses import dataclass, field
from typing import IO, Any, NamedTuple, cast

from ansible_collections.warren.load.plugins.module_utils import untrusted
from ansible_collections.warren.load.plugins.module_utils.masking import masked
from ansible_collections.warren.load.plugins.module_utils.node import journald, process_table

LONGEST = 240  # characters of a line that is shown
CHUNK = 1 << 20
BEGINNING = 1024  # bytes by which a file is known again
SHORTEST = 64  # bytes of a line of the journal, so that not more of them are read than are wanted
LEVELS = ("error", "warning", "refused")
COLOURS = re.compile(rb"\x1b\[[0-9;]*m")
# What stands before the level: date and time in any form, and Go's place in the source.
HEAD = rb"^(?:(?:[^\s\d]{0,40}\d\S{0,60}|[A-Z][a-z]{2})[ \t]+){0,5}"
ERROR = re.compile(
    HEAD + rb"(?:\[?(?:ERR|ERROR|FTL|FATAL|PNC|PANIC|CRITICAL)\]?[:\s]"
    # Warren's prints, and what a Go program says last
    rb"|(?!(?:TRC|DBG|INF|WRN|TRACE|DEBUG|INFO|WARN|WARNING) )[A-Z][\w ]{0,40} error: |Error: |Failed to "
    rb"|panic: |fatal error: |SIG(?:ABRT|BUS|FPE|ILL|SEGV): "
    rb"|http2?: (?:panic serving|.{0,40}\berror\b))"  # Go's HTTP server
    rb"|^Task \S+ failed to "
    rb"|^\d{4}/\d\d/\d\d \S+ (?:\S+\.go:\d+: )?(?:panic|fatal)\b"
    rb"|^[EF]\d{4} \d\d:\d\d:"  # klog
    rb'|"@?(?i:level|severity)"\s*:\s*"(?i:error|fatal|panic|dpanic|critical)"'  # zerolog, hclog and slog in JSON
    rb'|^(?:time=(?:"[^"]*"|\S+) )?level="?(?i:error|fatal|panic)\b'  # logrus and slog as text
)
WARNING = re.compile(
    HEAD + rb"\[?(?:WRN|WARN|WARNING)\]?[:\s]"
    rb"|^\s*Warning: "
    rb"|^W\d{4} \d\d:\d\d:"
    rb'|"@?(?i:level|severity)"\s*:\s*"(?i:warn|warning)"'
    rb'|^(?:time=(?:"[^"]*"|\S+) )?level="?(?i:warn)'
)
# A line that may hide an error: JSON without a level that we know, or journald's note of lines that it dropped.
UNREADABLE = re.compile(
    rb'^\{"(?!(?:.*")?@?(?i:level|severity)"\s*:\s*"(?i:trace|debug|info|notice)")|^Suppressed \d+ messages from '
)
REFUSED = re.compile(rb"not the leader|no leader elected|leadership lost")
# What logrotate, Go's loggers and supervision.py put into the name of a log: a number, a date, or a word.
DATE = r"[-.]\d{4}[-\dT:._Z]*"
ROTATED = rf"(?:\.(?P<number>\d{{1,3}})|{DATE}|\.(?:old|bak|prev))"
PACKED = ".gz"
ENDLESS = 1 << 62


class Held(NamedTuple):
    """What a file held: the length and the hash of its beginning, and its size."""

    length: int
    beginning: str
    size: int


@dataclass
class Mark:
    """Where a log stood: what each of its files held, those that were rotated first, or the journal's cursor."""

    path: str
    held: list[Held]
    cursor: str = ""


@dataclass
class Counts:
    """Lines by level, and the first of each, shortened, secrets masked. ``place``: where a person finds them.

    ``lost``: whether some of the log was gone before it was read. ``unreadable``: lines whose level cannot be told, the
    first of which is in ``first``. Plain text without a level is of no interest: Warren prints much of that.
    """

    place: str = ""
    counts: dict[str, int] = field(default_factory=lambda: dict.fromkeys(LEVELS, 0))
    first: dict[str, str] = field(default_factory=dict)
    lost: bool = False
    unreadable: int = 0

    def add(self, line: bytes) -> None:
        """Count a line."""
        line = COLOURS.sub(b"", line)
        level = "error" if ERROR.search(line) else "warning" if WARNING.search(line) else None
        if level == "error" and REFUSED.search(line):
            level = "refused"
        if level is not None:
            self.counts[level] += 1
        elif UNREADABLE.match(line) or (not line.isascii() and "\ufffd" in line.decode("utf-8", "replace")):
            level = "unreadable"
            self.unreadable += 1
        if level is not None and level not in self.first:
            self.first[level] = shown(line.decode("utf-8", "replace"))

    def row(self) -> dict[str, Any]:
        """As results have it."""
        return {"place": self.place, **self.counts, **{f"first_{level}": self.first.get(level) for level in LEVELS}}


def place(log_file: str | None, pid: int | None, kind: str) -> str | None:
    """Where a process logs: the file that is given, the one that it writes its output to, or the journal."""
    if log_file and (os.path.isfile(log_file) or log_file.startswith(journald.PREFIX)):
        return log_file
    if pid is not None:
        return process_table.output_file(pid) or journald.place(pid)
    return journald.OF_GUIDE if kind != "other" and journald.has(journald.OF_GUIDE) else None


def mark(path: str) -> Mark:
    """Where the log stands now; ``path`` may be a place in the journal."""
    if path.startswith(journald.PREFIX):
        return Mark(path, [], journald.cursor(path))
    held = []
    for file in rotated(path):
        with contextlib.suppress(OSError, EOFError, zlib.error):
            held.append(_held(file))
    try:
        held.append(_held(path))
    except OSError:
        held.append(Held(0, _hash(b""), 0))
    return Mark(path, held)


def since(begin: Mark) -> Counts | None:
    """What was logged since then; None if the log cannot be read."""
    counts = Counts(journald.shown(begin.path))
    try:
        if begin.path.startswith(journald.PREFIX):
            if not begin.cursor:
                return None
            with journald.reading(begin.path, begin.cursor) as stream:
                _count(stream, counts)
            return counts
        held = [Held(*each) for each in begin.held]
        marked = held[-1]
        older = rotated(begin.path)
        for file in older:
            try:
                _count_new(file, held, counts)
            except (OSError, EOFError, zlib.error):
                counts.lost = True
        if os.path.exists(begin.path) or not older:
            _count_new(begin.path, held, counts)
    except OSError:
        return None
    counts.lost = counts.lost or (marked in held and marked.size > 0)
    return counts


def rotated(path: str) -> list[str]:
    """The files that were the log before, the oldest first."""
    folder, name = os.path.split(path)
    stem, extension = map(re.escape, os.path.splitext(name))
    pattern = re.compile(rf"(?:{stem}{DATE}{extension}|{stem}{extension}{ROTATED})(?:{re.escape(PACKED)})?")
    try:
        names = [] if path.startswith(journald.PREFIX) else os.listdir(folder or ".")
    except OSError:
        return []
    found = []
    for each in names:
        match = pattern.fullmatch(each)
        file = os.path.join(folder, each)
        if match is None or (each.endswith(PACKED) and each[: -len(PACKED)] in names):
            continue  # the second is being packed just now
        if os.path.realpath(file) != os.path.realpath(path):  # the log may be a link to the newest of its files
            found.append((-int(match["number"] or 0), each, file))
    return [file for _number, _name, file in sorted(found)]


def shown(line: str) -> str:
    """A line as it may be shown: without secrets and control characters, and not too long."""
    line = masked(untrusted.line(" ".join(line.split())))
    return line if len(line) <= LONGEST else line[: LONGEST - 1] + "…"


def tail(path: str, most: int) -> bytes:
    """The log's last ``most`` bytes; nothing where it cannot be read. ``path`` may be a place in the journal."""
    try:
        if path.startswith(journald.PREFIX):
            with journald.reading(path, lines=most // SHORTEST) as lines:
                return lines.read()[-most:]
        with open(path, "rb") as stream:
            stream.seek(0, os.SEEK_END)
            stream.seek(max(0, stream.tell() - most))
            return stream.read(most)
    except OSError:
        return b""


def _opened(path: str) -> IO[bytes]:
    return cast("IO[bytes]", gzip.open(path)) if path.endswith(PACKED) else open(path, "rb")


def _hash(beginning: bytes) -> str:
    return hashlib.sha256(beginning).hexdigest()


def _held(path: str) -> Held:
    with _opened(path) as stream:
        size = ENDLESS if path.endswith(PACKED) else os.fstat(stream.fileno()).st_size
        beginning = stream.read(min(BEGINNING, size))
    return Held(len(beginning), _hash(beginning), size)


def _count_new(path: str, held: list[Held], counts: Counts) -> None:
    """Count what a file holds beyond what is known of it, and take that out of ``held``."""
    with _opened(path) as stream:
        beginning = stream.read(BEGINNING)
        known = [each for each in held if _hash(beginning[: each.length]) == each.beginning]
        begin = 0
        if known:
            nearest = max(known, key=lambda each: each.length)
            held.remove(nearest)
            begin = nearest.size
        if begin < ENDLESS:
            stream.seek(begin)
            _count(stream, counts)


def _count(stream: IO[bytes], counts: Counts) -> None:
    rest = b""
    while True:
        chunk = stream.read(CHUNK)
        if not chunk:
            break
        # A log that was cut while its writer did not append begins with a hole.
        lines = (rest + chunk.replace(b"\0", b"")).split(b"\n")
        rest = lines.pop()[:CHUNK]  # of a line without end, its beginning
        for line in lines:
            counts.add(line)
    if rest:
        counts.add(rest)
