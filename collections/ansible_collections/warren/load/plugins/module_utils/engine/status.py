# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The two small files between an engine and whoever started it: status.json tells, the lease is renewed."""

from __future__ import annotations

import json
import os
import time
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils import untrusted
from ansible_collections.warren.load.plugins.module_utils.files import replacing
from ansible_collections.warren.load.plugins.module_utils.masking import masked
from ansible_collections.warren.load.plugins.module_utils.node import process_table

if t.TYPE_CHECKING:
    from collections.abc import Callable

LEASE_AGE = 90.0  # seconds without a renewal after which nobody waits any more; a laptop may sleep for a minute
STATUS_PERIOD = 0.5  # seconds between two writes of status.json
LEASE_PERIOD = 1.0  # seconds between two looks at the lease


class Status:
    """Keeps ``status.json``: {phase, pid, pid_start, done, total, unit, text, started, updated}; always whole.

    Times are Unix times in s.
    """

    def __init__(self, work_dir: Path, phase: str, clock: Callable[[], float] = time.time) -> None:
        self._path = work_dir / "status.json"
        self._phase = phase
        self._clock = clock
        self._started = clock()
        self._written = 0.0
        self.asks: dict[str, t.Any] = {}  # what the engine waits for from the controller
        self._pid_start = process_table.start_time(os.getpid())

    def update(self, done: int, total: int, unit: str, text: str, *, now: bool = False) -> None:
        """Say how far the phase is, at most twice a second unless ``now``; a failure to write is not one of the run."""
        time_now = self._clock()
        if not now and 0.0 <= time_now - self._written < STATUS_PERIOD:
            return
        self._written = time_now
        document = {
            "phase": self._phase,
            "pid": os.getpid(),
            "pid_start": self._pid_start,
            "done": done,
            "total": total,
            "unit": unit,
            "text": masked(untrusted.line(text)),
            "started": self._started,
            "updated": time_now,
            **({"asks": self.asks} if self.asks else {}),
        }
        try:
            with replacing(self._path) as file:
                file.write(f"{json.dumps(document)}\n".encode())
        except OSError:
            pass


class Lease:
    """Tells when to stop: nobody waits for the result any more, or the deadline has passed.

    The lease is a file that whoever waits touches again and again. It may name that process, in the three lines of
    lease_text(). On the same machine the process itself then counts, so one that is suspended keeps its engine.
    Only changes of the file's time are looked at, on the monotonic clock, so the machine's clock may be set.

    Where there is no lease file at the start nobody renews one (a module called by hand), and only the deadline counts.
    One that was taken away is a link that leads nowhere.
    """

    def __init__(
        self,
        work_dir: Path,
        deadline: float | None,
        clock: Callable[[], float] = time.monotonic,
        wall: Callable[[], float] | None = None,  # deprecated and ignored
    ) -> None:
        self._path = work_dir / "lease"
        self._clock = clock
        self._deadline = deadline
        self._since = clock()  # when the deadline's time began
        self._extended = False
        self._held = os.path.lexists(self._path)
        self._looked = self._since - LEASE_PERIOD
        self._stamp = 0
        self._renewed = self._since
        self._lost: str | None = None

    def time_left(self) -> float:
        """Seconds until the deadline, infinite where there is none."""
        return float("inf") if self._deadline is None else self._since + self._deadline - self._clock()

    def extend(self) -> None:
        """Let the deadline's time begin again."""
        self._since, self._extended = self._clock(), True

    def ended(self) -> str | None:
        """Why to stop, as a clause for a sentence; None as long as there is no reason."""
        now = self._clock()
        if self._deadline is not None and now - self._since >= self._deadline:
            if self._extended:
                return f"nothing has changed for {self._deadline:g} s, so the deadline was reached"
            return f"the deadline of {self._deadline:g} s has passed"
        if self._held and self._lost is None and now - self._looked >= LEASE_PERIOD:
            self._looked = now
            self._lost = self._look(now)
        return self._lost

    def _look(self, now: float) -> str | None:
        try:
            stamp = self._path.stat().st_mtime_ns
            owner = self._path.read_text(encoding="utf-8").splitlines()
        except (OSError, ValueError):
            return "the lease is gone, so the controller is no longer waiting for the result"
        named = len(owner) == 3 and owner[1].isdecimal()
        if named and (alive := process_table.owner_alive(owner[0], int(owner[1]), owner[2])) is not None:
            return None if alive else "ansible-playbook has ended"
        if stamp != self._stamp:
            self._stamp, self._renewed = stamp, now
        silent = now - self._renewed
        return f"the lease has not been renewed for {silent:.0f} s" if silent > LEASE_AGE else None


def lease_text(pid: int) -> str:
    """What a lease holds that the process ``pid`` of this machine renews."""
    return f"{process_table.machine()}\n{pid}\n{process_table.start_time(pid) or ''}\n"
