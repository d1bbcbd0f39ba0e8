# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The interface through which a phase reports progress, journal events and samples, and learns when to stop."""

from __future__ import annotations

import contextlib
import copy
import math
import time
import typing as t
from collections import Counter
from pathlib import Path

from ...records.audit import StepAudit
from ...records.journal import FAULT_STAYS, Journal
from ...records.step import Returned
from . import samples
from .loop import Stop
from .status import Lease, Status

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping, Sequence

    from ...records.events import Event

CAPTURE_SECONDS = 10.0
CAPTURE_LEAD = 4.0  # maximum seconds for a profiling request to reach the hosts


def parse_limits(limits: Mapping[str, object]) -> dict[str, float]:
    """Convert the values of the ``limits`` option to floats. Raise ValueError if one is not a number."""
    parsed = {}
    for name, limit in limits.items():
        try:
            parsed[name] = float(str(limit))
        except ValueError:
            raise ValueError(f"limits: {name} is {limit!r}; give a number") from None
    return parsed


class Reporter:
    """Writes one phase's progress, journal events and samples. Use it as ``with Reporter(…) as reporter``.

    Progress goes to ``work_dir``. Samples and the journal go to ``run_dir``, which concurrent steps share, so sample
    file names start with ``step``. After ``deadline`` seconds, if given, the phase stops with partial results.

    A phase adds to its result through these attributes: ``audit`` (the health of the test bed), ``problems``
    (messages), ``ended_early`` (why the phase or its data is incomplete), ``retries`` (counts by error message) and
    ``returned`` (extra module return values).
    """

    def __init__(
        self,
        work_dir: str | Path,
        phase: str,
        deadline: float | None,
        stop: Stop | None = None,
        *,
        step: str | None = None,
        run_dir: str | Path | None = None,
    ) -> None:
        self.work_dir = Path(work_dir)
        self.run_dir = Path(run_dir or work_dir)
        self.step = step or phase
        self.phase = phase
        self.problems: list[str] = []
        self.retries: Counter[str] = Counter()
        self.audit = StepAudit()
        self.returned = Returned()
        self.ended_early: str | None = None
        self.limits: dict[str, float] = {}  # each objective's limit; exceeding one triggers profiling of the managers
        self._requested_at: dict[str, float] = {}  # time of the latest profiling request, by objective group
        self._stop = stop or Stop()
        self._status = Status(self.work_dir, phase)
        self._lease = Lease(self.work_dir, deadline)
        if phase != "cleanup":
            self._lease.veto = self.run_dir / FAULT_STAYS, "a fault was not undone"
        self._label: str | None = None  # the progress prefix of a nested phase; None at the top level
        self._part_deadline = math.inf
        self._root = self
        self.journal = Journal(self.run_dir / "journal.jsonl")

    def __enter__(self) -> Reporter:
        return self

    def __exit__(self, *_exc: object) -> None:
        self.journal.close()
        if self.journal.error:
            self.record_write_error(f"{self.journal.error}; {self.journal.lost} events are missing from it")

    def part(self, step: str, label: str = "", seconds: float = math.inf) -> Reporter:
        """Return a reporter for a nested phase, with its own samples, audit, problems and time limit.

        Its progress text starts with ``label``. No percentage is shown, because it would not reflect the whole phase.
        """
        part = copy.copy(self)
        part.step, part.problems, part.audit, part.returned = step, [], StepAudit(), Returned()
        part._label = (self._label or "") + label
        part._part_deadline = min(self._part_deadline, time.monotonic() + seconds)
        return part

    def stopped(self) -> str | None:
        """Return the reason why the phase must stop now, or None if it may continue."""
        timeout_reason = "the time for this part has passed" if time.monotonic() >= self._part_deadline else None
        return self._stop.reason or self._lease.ended() or timeout_reason

    def stop(self, reason: str) -> None:
        """Make the phase stop."""
        self._stop.set(reason)

    def stop_if_disk_fills(self) -> None:
        """Make a full disk stop the phase: its samples are then lost, and so are the markers that it may wait for."""
        self._lease.needs_space = True

    @property
    def saw_full_disk(self) -> bool:
        return self._lease.saw_full_disk

    def end_early(self, reason: str = "it was stopped") -> None:
        """Record why the phase is ending early. ``reason`` is used only if stopped() does not give one."""
        self.ended_early = self.stopped() or reason

    def time_left(self) -> float:
        """Return the seconds until the deadline, or infinity if there is no deadline."""
        return min(self._lease.time_left(), self._part_deadline - time.monotonic())

    def extend(self) -> None:
        """Restart the countdown to the deadline. Used by phases that should time out only when progress stops."""
        self._lease.extend()

    def postpone(self, seconds: float) -> None:
        """Leave so many seconds out of the phase's time."""
        self._lease.postpone(seconds)

    def allow_extra(self, seconds: float) -> None:
        """Raise the limit on the total time of a phase that keeps extending its deadline."""
        self._lease.extra = seconds

    async def pause(self, seconds: float) -> None:
        """Sleep for ``seconds``, or until a stop is requested or the deadline passes."""
        await self._stop.pause(min(seconds, max(0.0, self.time_left())))

    def progress(self, done: int, total: int, unit: str, text: str, *, now: bool = False) -> None:
        """Report progress in status.json. Writes are rate-limited, so this is cheap enough to call for every event."""
        if self._label is not None:
            done, total, text = 0, 0, self._label + text
        self._status.update(done, total, unit, text, now=now)

    def report_down(self, nodes: list[str]) -> None:
        """Tell the controller which nodes Warren lists as down."""
        self._status.report_down(nodes)

    @contextlib.contextmanager
    def asking(self, request: dict[str, object]) -> Iterator[None]:
        """Attach ``request`` to every progress update for the controller, for the duration of the ``with`` block."""
        self._status.asks = request
        try:
            yield
        finally:
            self._status.asks = {}

    def request_capture(self, *families: str, seconds: float = CAPTURE_SECONDS) -> None:
        """Ask the controller to profile the managers, to help explain why objectives are failing.

        ``families`` are the names of the groups that the failing objectives belong to. Profiling starts after a short
        delay.
        """
        if not self.limits:
            return
        now = time.monotonic()
        self._requested_at.update(dict.fromkeys(families, now))
        # The controller reads only the latest request, so include recent requests that it may have missed.
        recent = [family for family, requested_at in self._requested_at.items() if now - requested_at < CAPTURE_LEAD]
        self._status.request_capture("+".join(recent), seconds)

    def event(self, event: Event) -> None:
        """Write one event to the journal synchronously."""
        self.journal.write(self.phase, event)

    @contextlib.contextmanager
    def table(self, columns: Sequence[str], part: str = "") -> Iterator[samples.SampleTable]:
        """Yield a table that streams samples to ``<step>[-<part>]-samples.csv``, which is gzipped after the block."""
        name = f"{self.step}-{part}" if part else self.step
        table = samples.SampleTable(self.run_dir / f"{name}-samples.csv", columns)
        try:
            yield table
        finally:
            table.close()
            if table.error:
                self.record_write_error(table.error)

    def samples(self, columns: Sequence[str], rows: Iterable[Sequence[object]], part: str = "") -> None:
        """Write a complete set of sample rows at once to ``<step>[-<part>]-samples.csv.gz``."""
        with self.table(columns, part) as table:
            table.append(samples.lines(rows))

    def record_write_error(self, problem: str) -> None:
        root = self._root
        root.ended_early = root.ended_early or f"{problem}: free up space there, or set warren_load_state_dir"
