# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stop a Warren node, and find out whether it panics or must be killed.

The node is not the caller's child, so its exit code is unknown. Go prints every crash to the node's log.
"""

from __future__ import annotations

import os
import re
import signal
import time

from ...records.measurements.endings import KILLED, PANICKED, Ending, WatchedStop
from ...records.record import ABSENT
from ...text.masking import masked_end
from ..state import state_folder
from ..system import process_table
from . import isolation, start_crash, supervision
from .identity import PidRecord, read_record

# Warren alone gives its embedded containerd 10 s, and a changed one may first stop its containers.
TIMEOUT = 30.0
DUMP_SECONDS = 3.0  # for Go to print its goroutines after SIGQUIT
KEPT_BYTES = 1 << 17  # of the log before SIGTERM
LAST_LINES = 3
_DUMP = "SIGQUIT: quit"
_MAIN_GOROUTINE = re.compile(r"^goroutine 1 ", re.MULTILINE)


def stop(pid_file: str, log_file: str, *, shares_socket_path: bool = True) -> WatchedStop | None:
    """End the node in a pid file. Return how, unless that was clean. supervision.stop() removes what it leaves.

    ``shares_socket_path`` is whether a Warren that is not ours may have its socket where this one's is.
    """
    record = read_record(pid_file)
    if record is None:
        return None
    log = _Log(log_file)
    if not record.is_running:
        return log.describe(_panic(record.name, log.before(), None))
    node = supervision.unwrapped(record)
    if shares_socket_path and isolation.would_delete_foreign_socket(node.pid):
        return None  # supervision.stop() kills it without asking
    began, usage_before = time.monotonic(), _usage(node.pid)
    supervision.signal_process(node.pid, signal.SIGTERM, group=False)
    has_exited = supervision.exits_within(node, TIMEOUT)
    seconds = round(time.monotonic() - began, 2)
    ending = _panic(node.name, log.after(), seconds)
    if not has_exited:
        cpu, cpu_wait = (round((now - then) / seconds, 3) for then, now in zip(usage_before, _usage(node.pid)))
        killed = _kill(node, log, seconds)
        killed.cpu, killed.cpu_wait = cpu, cpu_wait
        ending = ending or killed
    return log.describe(ending)


class _Log:
    """A log, divided at its present end."""

    def __init__(self, path: str) -> None:
        self._path = path
        self._offset = self._size()

    def _size(self) -> int:
        return os.path.getsize(self._path) if os.path.isfile(self._path) else 0

    def before(self) -> str:
        return masked_end(lambda size: supervision.last_bytes(self._path, size, self._offset), KEPT_BYTES)

    def after(self) -> str:
        """Return the first lines that were added since, which is where a crash has its message."""
        added = min(self._size() - self._offset, supervision.CRASH_BYTES)
        content = supervision.last_bytes(self._path, added, self._offset + added) if added > 0 else b""
        whole_lines = content[: content.rfind(b"\n") + 1]  # a part of a secret would not be recognised
        return masked_end(lambda _size: whole_lines, supervision.CRASH_BYTES)

    def describe(self, ending: Ending | None) -> WatchedStop | None:
        if ending is None:
            return None
        ending.full_disk = state_folder.is_disk_full(os.path.dirname(self._path)) or ABSENT
        return WatchedStop(ending=ending, log_before=self.before(), log_after=self.after())


def _usage(pid: int) -> tuple[float, float]:
    """Return the seconds for which a process has run, and has waited for a CPU."""
    usage = process_table.usage(pid)
    return (usage.cpu if usage else None) or 0.0, process_table.cpu_wait_seconds(pid) or 0.0


def _panic(name: str, log: str, seconds: float | None) -> Ending | None:
    stack = _quoted(start_crash.stack(log))
    return Ending(node=name, how=PANICKED, stack=stack, last_lines=[], seconds=seconds) if stack else None


def _kill(node: PidRecord, log: _Log, seconds: float) -> Ending:
    """Kill a node that does not stop, after it has shown where its main goroutine waits."""
    last_lines = _quoted([line for line in log.after().splitlines() if line.strip()][-LAST_LINES:])
    supervision.signal_process(node.pid, signal.SIGQUIT, group=False)
    supervision.exits_within(node, DUMP_SECONDS)
    supervision.kill(node)
    dump = log.after().partition(_DUMP)[2]
    main = _MAIN_GOROUTINE.search(dump)
    stack = start_crash.stack(f"{_DUMP}\n{dump[main.start() :]}") if main else []
    return Ending(node=node.name, how=KILLED, stack=_quoted(stack), last_lines=last_lines, seconds=seconds)


def _quoted(lines: list[str]) -> list[str]:
    return [line[: supervision.MAX_QUOTED] for line in lines]
