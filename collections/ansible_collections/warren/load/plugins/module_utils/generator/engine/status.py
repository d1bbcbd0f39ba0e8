# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Two files shared by a load engine and the controller.

The engine reports its progress in status.json. The controller touches the lease file to show that it is still alive.
"""

from __future__ import annotations

import contextlib
import json
import os
import time
import typing as t
from pathlib import Path

from ...files import replacing
from ...node.state import state_folder
from ...node.system import process_table
from ...text import untrusted
from ...text.masking import masked

if t.TYPE_CHECKING:
    from collections.abc import Callable

LEASE_AGE = 90.0  # seconds until an unrenewed lease expires; long enough to survive a one-minute laptop sleep
STATUS_PERIOD = 0.5  # minimum seconds between writes of status.json
MAX_DEADLINE_FACTOR = 10  # even with extensions, a phase may last at most this many times its original time limit
URGENT = "urgent"  # a file that ends the controller's poll at once, because the status has a new request
LEASE_PERIOD = 1.0  # seconds between checks of the lease file


class _WithBrief(str):
    __slots__ = ("brief",)
    brief: str


def with_brief(text: str, brief: str) -> str:
    """Return a progress text that ``brief`` replaces on a terminal that is too narrow for it."""
    progress_text = _WithBrief(text)
    progress_text.brief = brief
    return progress_text


class Status:
    """Reports the progress of a phase by atomically rewriting ``status.json``.

    The file always has the keys phase, pid, pid_start, done, total, unit, text, started and updated. The last two are
    Unix times in seconds.
    """

    def __init__(self, work_dir: Path, phase: str, clock: Callable[[], float] = time.time) -> None:
        self._path = work_dir / "status.json"
        self._phase = phase
        self._clock = clock
        self._started = clock()
        self._written_at = 0.0
        self.asks: dict[str, object] = {}  # the engine's pending request to the controller
        self._capture: dict[str, object] = {}  # the engine's latest request for profiles
        self._capture_count = 0
        self._requests: tuple[dict[str, object], dict[str, object]] = ({}, {})  # as last written
        self._down: list[str] = []
        self._progress = (0, 0, "", "")
        self._pid_start = process_table.start_time(os.getpid())

    def request_capture(self, reason: str, seconds: float) -> None:
        """Ask the controller to capture profiles of the managers."""
        self._capture_count += 1
        self._capture = {"number": self._capture_count, "reason": reason, "seconds": seconds}
        self.update(*self._progress, now=True)

    def report_down(self, nodes: list[str]) -> None:
        if nodes != self._down:
            self._down = nodes
            self.update(*self._progress, now=True)

    def update(self, done: int, total: int, unit: str, text: str, *, now: bool = False) -> None:
        """Write the phase's progress, at most twice a second unless ``now`` is set. Write errors are ignored."""
        time_now, self._progress = self._clock(), (done, total, unit, text)
        if not now and 0.0 <= time_now - self._written_at < STATUS_PERIOD:
            return
        self._written_at = time_now
        document = {
            "phase": self._phase,
            "pid": os.getpid(),
            "pid_start": self._pid_start,
            "done": done,
            "total": total,
            "unit": unit,
            "text": masked(untrusted.sanitise_line(text)),
            "started": self._started,
            "updated": time_now,
            **({"brief": text.brief} if isinstance(text, _WithBrief) else {}),
            **({"asks": self.asks} if self.asks else {}),
            **({"capture": self._capture} if self._capture else {}),
            **({"down": self._down} if self._down else {}),
        }
        with contextlib.suppress(OSError):
            with replacing(self._path) as file:
                file.write(f"{json.dumps(document)}\n".encode())
            if self._requests != (self.asks, self._capture):
                self._path.with_name(URGENT).touch(0o600)
                self._requests = (self.asks, self._capture)


class Lease:
    """Tracks whether a phase must stop, because its deadline has passed or the controller has stopped waiting for it.

    The controller shows that it is alive by touching a lease file regularly, and revokes the lease by replacing the
    file with a dangling symlink. Renewals are detected as changes of the file's mtime, so setting the system clock is
    harmless. If the file names a controller process on this machine, the lease is valid for as long as that process
    exists, even if it is suspended.

    If there is no lease file at the start, as when a module is called by hand, only the deadline applies.
    """

    def __init__(self, work_dir: Path, deadline: float | None, clock: Callable[[], float] | None = None) -> None:
        self._path = work_dir / "lease"
        self._clock = clock or time.monotonic
        self._deadline = deadline
        self._countdown_start = self._clock()  # when the countdown to the deadline started
        self._began = self._countdown_start
        self._extended = False
        self.extra = 0.0  # seconds that a phase with much to do may take beyond MAX_DEADLINE_FACTOR deadlines
        self._has_file = os.path.lexists(self._path)
        self._checked_at = self._countdown_start - LEASE_PERIOD
        self._mtime = 0
        self._renewed_at = self._countdown_start
        self._stop_reason: str | None = None
        self.veto: tuple[Path, str] | None = None  # a file that stops the phase if it exists, and the reason
        self.needs_space = False  # whether a full disk stops the phase
        self.saw_full_disk = False

    def time_left(self) -> float:
        """Return the seconds until the deadline, or infinity if there is no deadline."""
        return float("inf") if self._deadline is None else self._countdown_start + self._deadline - self._clock()

    def extend(self) -> None:
        """Postpone the phase's deadline by restarting its countdown from now."""
        self._countdown_start, self._extended = self._clock(), True

    def postpone(self, seconds: float) -> None:
        """Leave so many seconds out of the phase's time."""
        self._countdown_start += seconds
        self._began += seconds

    def ended(self) -> str | None:
        """Return the reason why the phase must stop, or None if it may continue."""
        now = self._clock()
        if self._deadline is not None and now - self._countdown_start >= self._deadline:
            if self._extended:
                return f"nothing has changed for {self._deadline:g} s, so the deadline was reached"
            return f"the deadline of {self._deadline:g} s has passed"
        if self._deadline is not None and now - self._began >= MAX_DEADLINE_FACTOR * self._deadline + self.extra:
            qualifier = "over " if self.extra else ""
            return f"it has taken {qualifier}{MAX_DEADLINE_FACTOR} times its deadline of {self._deadline:g} s"
        if self._stop_reason is None and now - self._checked_at >= LEASE_PERIOD:
            self._checked_at = now
            if self.veto and self.veto[0].exists():
                self._stop_reason = self.veto[1]
            elif self.needs_space and state_folder.is_disk_full(str(self._path.parent)):
                self._stop_reason, self.saw_full_disk = "the disk is full", True
            elif self._has_file:
                self._stop_reason = self._check_file(now)
        return self._stop_reason

    def _check_file(self, now: float) -> str | None:
        """Return the reason why the lease file is no longer valid, or None if it is."""
        try:
            mtime = self._path.stat().st_mtime_ns
            owner = self._path.read_text(encoding="utf-8").splitlines()
        except (OSError, ValueError):
            return "the lease is gone, so the controller is no longer waiting for the result"
        names_owner = len(owner) == 3 and owner[1].isdecimal()
        if names_owner and (is_alive := process_table.owner_alive(owner[0], int(owner[1]), owner[2])) is not None:
            return None if is_alive else "ansible-playbook has ended"
        if mtime != self._mtime:
            self._mtime, self._renewed_at = mtime, now
        lease_age = now - self._renewed_at
        return f"the lease has not been renewed for {lease_age:.0f} s" if lease_age > LEASE_AGE else None


def lease_text(pid: int) -> str:
    """Return the content of a lease file that is owned by the local process ``pid``."""
    return f"{process_table.machine_id()}\n{pid}\n{process_table.start_time(pid) or ''}\n"
