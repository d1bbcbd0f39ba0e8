# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts the errors and warnings in a Warren process's log.

Several loggers share the file: zerolog (console or JSON), the Raft library (`[ERROR]`, `[WARN]`), Go's standard logger
(`2026/11/30 03:30:22 http: Accept error: ...`), libraries that use logfmt or klog, and Warren's print statements
(`Scheduler error: ...`, `Failed to ...`, `Warning: ...`). A Go crash message counts as an error.

The scheduler and reconciler run on every manager, and followers refuse their writes. These errors are counted
separately as ``refused``, because every healthy cluster logs hundreds of them.

Errors are also grouped by the manager that could not be reached, or by their kind and container, so that the controller
can match them with a fault, a step, a known defect or a history. Beyond a limit, the errors of a kind share a group.

Warren passes on all output of an embedded containerd as errors. Those lines are not Warren's, and are left out.

Log rotation may rename, copy, compress or renumber files, so a file is identified by its first bytes.
"""

from __future__ import annotations

import contextlib
import gzip
import hashlib
import os
import re
import zlib
from collections import Counter, deque
from dataclasses import dataclass, field
from typing import IO, NamedTuple, cast

from ...records.measurements.processes import ErrorGroup, LongestLine, ProcessLog
from ...records.record import ABSENT
from ...text import untrusted
from ...text.masking import masked
from ..processes.crash_output import CrashParser
from ..system import journald, process_table
from .error_kinds import ErrorKinds
from .row_figures import measurement
from .start_errors import AT_EVERY_COMMIT, StartErrors

MAX_LINE_CHARS = 240  # maximum characters of a log line to display
MAX_SEARCHED_BYTES = 4096  # of one line; searching a flood of long lines in full would take minutes
ENDING_BYTES = 1024  # of a longer line; the cause of a Go error comes last
CHUNK = 1 << 20
FINGERPRINT_BYTES = 1024  # number of leading bytes that identify a log file after rotation
MIN_LINE_BYTES = 64  # assumed minimum size of a journal line; used to convert a byte limit into a line limit
LEVELS = ("error", "warning", "refused")
COLOURS = re.compile(rb"\x1b\[[0-9;]*m")
# Matches the text before the log level: a date and time in any format, and a Go source location.
HEAD = rb"^(?:(?:[^\s\d]{0,40}\d\S{0,60}|[A-Z][a-z]{2})[ \t]+){0,5}"
ERROR = re.compile(
    HEAD + rb"(?:\[?(?:ERR|ERROR|FTL|FATAL|PNC|PANIC|CRITICAL)\]?[:\s]"
    # Match the errors that Warren prints without a logger, and Go's crash messages.
    rb"|(?!(?:TRC|DBG|INF|WRN|TRACE|DEBUG|INFO|WARN|WARNING) )[A-Z][\w ]{0,40} error: |Error: |Failed to "
    rb"|panic: |fatal error: |SIG(?:ABRT|BUS|FPE|ILL|SEGV): "
    rb"|http2?: (?:panic serving|.{0,40}\berror\b))"  # errors logged by Go's HTTP server
    rb"|^Task \S+ failed to "
    # A printed line without a level that quotes a failed gRPC call, in any words.
    rb"|^(?!.*(?i:\b(?:trc|dbg|inf|wrn|trace|debug|info|notice|warn|warning)\b)|[IW]\d{4} ).*rpc error: code = "
    rb"|^\d{4}/\d\d/\d\d \S+ (?:\S+\.go:\d+: )?(?:panic|fatal)\b"
    rb"|^[EF]\d{4} \d\d:\d\d:"  # error and fatal lines in the format of the klog library
    rb'|"@?(?i:level|severity)"\s*:\s*"(?i:error|fatal|panic|dpanic|critical)"'  # zerolog, hclog and slog in JSON
    rb'|^(?:time=(?:"[^"]*"|\S+) )?level="?(?i:error|fatal|panic)\b'  # the text formats of logrus and slog
)
WARNING = re.compile(
    HEAD + rb"\[?(?:WRN|WARN|WARNING)\]?[:\s]"
    rb"|^\s*Warning: "
    rb"|^W\d{4} \d\d:\d\d:"
    rb'|"@?(?i:level|severity)"\s*:\s*"(?i:warn|warning)"'
    rb'|^(?:time=(?:"[^"]*"|\S+) )?level="?(?i:warn)'
)
# Matches lines that may hide an error: JSON without a known level, or journald's notice that it dropped messages.
UNREADABLE = re.compile(
    rb'^\{"(?!(?:.*")?@?(?i:level|severity)"\s*:\s*"(?i:trace|debug|info|notice)")|^Suppressed \d+ messages from '
)
MAX_HEARTBEAT_BYTES = 1000  # of one line, in which a failed heartbeat is looked for
# A line that speaks of a heartbeat and of a failure, in any order and format. A counter or an empty error is none.
# Raft's own heartbeats, in the log of a manager that is also a worker, do not count.
# Nor does the failure of a container, which may quote any text.
HEARTBEAT_ERROR = re.compile(
    rb"(?i)^(?!(?:(?!beat).)*\b(?:task|container) \S+ fail)"
    rb"(?!.*\braft(?:-net)?: )(?=.*(?<![a-z0-9/-])(?:send)?heart[ -]?beat)(?=.*(?<![a-z])(?<!\b0 )(?<!\bno )"
    rb"(?:err|errors?|fail(?:ed|ures?|ing|s)?|cannot|could not|unable|timed out|missed|rejected|refused|exceeded)"
    rb"(?![a-z])(?!\"?[=:] ?(?:0\b|<?nil|null|\"\"))(?!(?:=|\": ?)\d))"
)
# A worker calls its manager for little else, so a failed call is a heartbeat unless the line names other work.
OTHER_CALL = re.compile(rb"(?i)sync|poll|list|health|regist|certificate|secret|volume|ingress|[0-9a-f]{8}-[0-9a-f]{4}-")
# The report of a success may mention earlier failures, or failed containers.
HEARTBEAT_SUCCESS = re.compile(
    rb"beats?:? (?:(?!not )[a-z]+ )?(?:ok|sent(?! to)|succeeded|successful|recovered|resumed|restored)\b"
)
REFUSED = re.compile(rb"not the leader|no leader elected|leadership lost")
ANY_MANAGER = "manager"  # the peer of a failed connection whose line names no Raft address
MAX_PEERS = 16  # more than any cluster has managers; it bounds the results if a log names ever new addresses
MAX_CONTAINERS = 200  # for each kind of error; further ones share a group
LAST_LINES = 5  # that are shown for a process that exited
# The messages of hashicorp/raft about a call to a peer, and about a connection that a peer had opened.
RAFT_CALL = re.compile(
    rb"failed to (?:make requestVote RPC|heartbeat to|appendEntries to|pipeline appendEntries|send snapshot to"
    rb"|start pipeline replication to|install snapshot: peer|decode incoming command|flush response)"
    rb"|peer has newer term"
)
RAFT_PEER = re.compile(rb'\b(?:peer|target)(?:=|":)"?(?:\{\w+ \S+ )?([^\s"{}]+:\d+)')
GRPC_CALL = re.compile(rb"rpc error: code = (?:Unavailable|DeadlineExceeded)\b")
# A worker also calls containerd through gRPC.
CONTAINERD_CALL = re.compile(
    rb"(?i)containerd|dial unix|failed to (?:pull|get container status|(?:create|start|stop|delete) (?:container|task))"
)
# Output of an embedded containerd. Unlike Warren's own messages about it, it has a level or a line break of its own.
RELAYED = re.compile(rb'\blevel=\w+ msg=|\\n"\}$')
# The suffixes that logrotate, Go loggers and supervision.py give a rotated log: a number, a date or a word.
DATE = r"[-.]\d{4}[-\dT:._Z]*"
ROTATED = rf"(?:\.(?P<number>\d{{1,3}})|{DATE}|\.(?:old|bak|prev))"
PACKED = ".gz"
ENDLESS = 1 << 62


class FileSnapshot(NamedTuple):
    """A snapshot of a log file, used to recognise it after rotation and to find the lines added since.

    ``beginning`` is the hash of the file's first ``length`` bytes. ``size`` is the size of the whole file.
    """

    length: int
    beginning: str
    size: int


@dataclass
class LogPosition:
    """A position in a log, from which new lines are counted later.

    For a log file, the position is the field ``held``: a list of snapshots of the rotated files and the current file.
    For the systemd journal, the position is the field ``cursor``.
    """

    path: str
    held: list[FileSnapshot]
    cursor: str = ""


class GroupKey(NamedTuple):
    """What the errors of a group have in common."""

    peer: str = ""
    kind: str = ""
    container: str = ""


@dataclass
class LevelCounts:
    """The number of log lines at each level, with the first line of each level as an example.

    The examples (``first``) are truncated, with secrets masked. ``location`` says where the log is, for display.
    ``lost`` is true if part of the log was deleted before it could be read.

    ``unreadable`` counts the lines whose level cannot be determined. An example of these is kept too. Plain text
    without a level is ignored, because Warren prints a lot of it.
    """

    location: str = ""
    counts: dict[str, int] = field(default_factory=lambda: dict.fromkeys(LEVELS, 0))
    first: dict[str, str] = field(default_factory=dict)
    lost: bool = False
    unreadable: int = 0
    size: int = 0  # bytes
    longest: bytes = b""
    last_lines: deque[bytes] = field(default_factory=lambda: deque(maxlen=LAST_LINES))
    crash: CrashParser = field(default_factory=CrashParser)
    start_errors: StartErrors = field(default_factory=StartErrors)
    error_kinds: ErrorKinds = field(default_factory=ErrorKinds)
    error_groups: dict[GroupKey, tuple[int, str]] = field(default_factory=dict)  # the count and the first line
    groups_by_kind: Counter[tuple[str, bool]] = field(default_factory=Counter)  # and by whether they have a peer
    offset: int = 0  # where the last line ended, as log_times.Growth counts
    first_ends: dict[str, int] = field(default_factory=dict)  # the offset of each group's first line, by that line

    def add(self, line: bytes) -> None:
        """Classify a log line by level, and count it."""
        self.offset += len(line) + 1
        if b"embedded-containerd" in line and RELAYED.search(line):
            self.size = max(0, self.size - len(line) - 1)
            return
        ending = line[MAX_SEARCHED_BYTES:][-ENDING_BYTES:]
        self.longest = max(self.longest, line, key=len)
        if len(line) > MAX_SEARCHED_BYTES:
            line = line[:MAX_SEARCHED_BYTES].rstrip(bytes(range(0x80, 0x100)))  # leave no half of a character
        line = COLOURS.sub(b"", line)
        if line.strip() and AT_EVERY_COMMIT not in line:
            self.last_lines.append(line)
        level = "error" if ERROR.search(line) else "warning" if WARNING.search(line) else None
        if self.crash.needs_more_frames or (level == "error" and not self.crash.lines):
            self.crash.add(line.decode("utf-8", "replace").rstrip())
        if level == "error" and REFUSED.search(line):
            level = "refused"
        is_failed_start = level != "refused" and self.start_errors.add(line + ending)
        if level == "error":
            self._group_error(line, is_failed_start=is_failed_start)
        else:
            self.error_kinds.note_stop(line)
        if level is not None:
            self.counts[level] += 1
        elif UNREADABLE.match(line) or (not line.isascii() and "\ufffd" in line.decode("utf-8", "replace")):
            level = "unreadable"
            self.unreadable += 1
        if level is not None and level not in self.first:
            self.first[level] = format_line(line.decode("utf-8", "replace"))

    def _group_error(self, line: bytes, *, is_failed_start: bool) -> None:
        text, peer = line.decode("utf-8", "replace").rstrip(), peer_of(line)
        kind, container = ("", "") if peer else self.error_kinds.classify(text, is_failed_start=is_failed_start)
        group, bucket = GroupKey(peer, kind, container), (kind, bool(peer))
        if group not in self.error_groups and self.groups_by_kind[bucket] >= (MAX_PEERS if peer else MAX_CONTAINERS):
            group = GroupKey(kind=kind)
        if group not in self.error_groups:
            self.groups_by_kind[bucket] += 1
        count, first_line = self.error_groups.get(group) or (0, format_line(text))
        self.error_groups[group] = count + 1, first_line
        self.first_ends.setdefault(first_line, self.offset)

    def ending(self) -> list[str]:
        return [format_line(line.decode("utf-8", "replace")) for line in self.last_lines]

    def row(self) -> ProcessLog:
        """Summarise the log for the results: count and first line per level, crash, groups of errors, and size."""
        longest = format_line(COLOURS.sub(b"", self.longest).decode("utf-8", "replace"))
        groups = [
            ErrorGroup(peer=format_line(key.peer), kind=key.kind, container=key.container, count=count, first=line)
            for key, (count, line) in self.error_groups.items()
        ]
        return ProcessLog(
            place=self.location,
            error=self.counts["error"],
            warning=self.counts["warning"],
            refused=self.counts["refused"],
            first_error=self.first.get("error"),
            first_warning=self.first.get("warning"),
            first_refused=self.first.get("refused"),
            crash=[format_line(line) for line in self.crash.lines] or ABSENT,
            error_groups=groups or ABSENT,
            size=measurement(self.size / 1024, "KB", 1, 1),
            longest=LongestLine(bytes=len(self.longest), text=longest),
        )


def peer_of(line: bytes) -> str:
    """Return the Raft address or ANY_MANAGER for a failed connection, and "" for any other error."""
    if RAFT_CALL.search(line):
        address = RAFT_PEER.search(line)
        return address[1].decode("ascii", "replace") if address else ANY_MANAGER
    return ANY_MANAGER if GRPC_CALL.search(line) and not CONTAINERD_CALL.search(line) else ""


def is_error(line: str) -> bool:
    """Return whether a line is an error, other than a write that a follower refused."""
    return bool(ERROR.search(line.encode())) and not REFUSED.search(line.encode())


def is_heartbeat_error(line: bytes) -> bool:
    line = line[:MAX_HEARTBEAT_BYTES]
    if b"beat" not in line.lower():
        call = GRPC_CALL.search(line)
        return call is not None and not (OTHER_CALL.search(line[: call.start()]) or CONTAINERD_CALL.search(line))
    line = COLOURS.sub(b"", line.lower())
    error, success = HEARTBEAT_ERROR.match(line), HEARTBEAT_SUCCESS.search(line)
    return bool(HEARTBEAT_ERROR.match(line[: success.end()]) if success else error)


def find_log(log_file: str | None, pid: int | None, kind: str) -> str | None:
    """Return the location of a process's log, or None if it is unknown.

    ``log_file`` is tried first, then the file that the process's stdout is redirected to, then the systemd journal.
    """
    if log_file and (os.path.isfile(log_file) or log_file.startswith(journald.PREFIX)):
        return log_file
    if pid is not None:
        return process_table.output_file(pid) or journald.log_location(pid)
    return journald.DEFAULT_LOCATION if kind != "other" and journald.has_entries(journald.DEFAULT_LOCATION) else None


def end_position(path: str) -> LogPosition:
    """Return the current end position of a log. ``path`` is a file or ``journal:UNIT``."""
    if path.startswith(journald.PREFIX):
        return LogPosition(path, [], journald.last_cursor(path))
    snapshots = []
    for file in rotated_files(path):
        with contextlib.suppress(OSError, EOFError, zlib.error):
            snapshots.append(_snapshot(file))
    try:
        snapshots.append(_snapshot(path))
    except OSError:
        snapshots.append(FileSnapshot(0, _hash(b""), 0))
    return LogPosition(path, snapshots)


def count_since(begin: LogPosition) -> LevelCounts | None:
    """Count the errors and warnings logged after the position ``begin``. Return None if the log cannot be read."""
    counts = LevelCounts(journald.format_location(begin.path))
    try:
        if begin.path.startswith(journald.PREFIX):
            if not begin.cursor:
                return None
            with journald.open_log(begin.path, begin.cursor) as stream:
                _count(stream, counts)
            return counts
        snapshots = [FileSnapshot(*fields) for fields in begin.held]
        current_file_snapshot = snapshots[-1]
        counts.offset = current_file_snapshot.size
        rotated = rotated_files(begin.path)
        for file in rotated:
            try:
                _count_new(file, snapshots, counts)
            except (OSError, EOFError, zlib.error):
                counts.lost = True
        if os.path.exists(begin.path) or not rotated:
            _count_new(begin.path, snapshots, counts)
    except OSError:
        return None
    counts.lost = counts.lost or (current_file_snapshot in snapshots and current_file_snapshot.size > 0)
    return counts


def rotated_files(path: str) -> list[str]:
    """Return the paths of the log's rotated files, oldest first."""
    folder, name = os.path.split(path)
    stem, extension = map(re.escape, os.path.splitext(name))
    pattern = re.compile(rf"(?:{stem}{DATE}{extension}|{stem}{extension}{ROTATED})(?:{re.escape(PACKED)})?")
    try:
        names = [] if path.startswith(journald.PREFIX) else os.listdir(folder or ".")
    except OSError:
        return []
    rotated = []
    for file_name in names:
        match = pattern.fullmatch(file_name)
        file = os.path.join(folder, file_name)
        if match is None or (file_name.endswith(PACKED) and file_name[: -len(PACKED)] in names):
            continue  # not a rotated log, or a .gz file that is still being written
        if os.path.realpath(file) != os.path.realpath(path):  # the log may be a symlink to its newest file
            rotated.append((-int(match["number"] or 0), file_name, file))
    return [file for _number, _name, file in sorted(rotated)]


def format_line(line: str) -> str:
    """Prepare a log line for display: mask secrets, remove control characters and truncate it."""
    line = masked(untrusted.sanitise_line(" ".join(line.split())))
    return line if len(line) <= MAX_LINE_CHARS else line[: MAX_LINE_CHARS - 1] + "…"


def tail(path: str, max_bytes: int) -> bytes:
    """Return up to ``max_bytes`` from the end of a log (a file or ``journal:UNIT``), or b"" if it is unreadable."""
    try:
        if path.startswith(journald.PREFIX):
            with journald.open_log(path, lines=max_bytes // MIN_LINE_BYTES) as lines:
                return lines.read()[-max_bytes:]
        with open(path, "rb") as stream:
            stream.seek(0, os.SEEK_END)
            stream.seek(max(0, stream.tell() - max_bytes))
            return stream.read(max_bytes)
    except OSError:
        return b""


def _open_log(path: str) -> IO[bytes]:
    return cast("IO[bytes]", gzip.open(path)) if path.endswith(PACKED) else open(path, "rb")


def _hash(beginning: bytes) -> str:
    return hashlib.sha256(beginning).hexdigest()


def _snapshot(path: str) -> FileSnapshot:
    with _open_log(path) as stream:
        size = ENDLESS if path.endswith(PACKED) else os.fstat(stream.fileno()).st_size
        beginning = stream.read(min(FINGERPRINT_BYTES, size))
    return FileSnapshot(len(beginning), _hash(beginning), size)


def _count_new(path: str, snapshots: list[FileSnapshot], counts: LevelCounts) -> None:
    """Count the log lines that were written to a file after its snapshot was taken, and update ``counts``.

    The matching snapshot is removed from ``snapshots``. A file without a snapshot is counted from its start.
    """
    with _open_log(path) as stream:
        beginning = stream.read(FINGERPRINT_BYTES)
        matching = [snapshot for snapshot in snapshots if _hash(beginning[: snapshot.length]) == snapshot.beginning]
        offset = 0
        if matching:
            best = max(matching, key=lambda snapshot: snapshot.length)
            snapshots.remove(best)
            offset = best.size
        if offset < ENDLESS:
            stream.seek(offset)
            _count(stream, counts)


def _count(stream: IO[bytes], counts: LevelCounts) -> None:
    partial_line = b""
    while True:
        chunk = stream.read(CHUNK)
        if not chunk:
            break
        counts.offset += chunk.count(b"\0")
        chunk = chunk.replace(b"\0", b"")  # a log that was truncated while open without O_APPEND starts with NUL bytes
        counts.size += len(chunk)
        lines = (partial_line + chunk).split(b"\n")
        partial_line = lines.pop()[:CHUNK]  # carry over the incomplete last line, truncated to limit memory use
        for line in lines:
            counts.add(line)
    if partial_line:
        counts.add(partial_line)
