# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What every phase reports to: progress, journal, samples, and whether to go on."""

from __future__ import annotations

import contextlib
import copy
import math
import time
import typing as t
from collections import Counter
from pathlib import Path

from . import samples
from .journal import Journal
from .loop import Stop
from .status import Lease, Status

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Sequence


class Reporter:
    """One phase's files in ``work_dir``; use it as ``with Reporter(…) as reporter``.

    Beside its measurements a phase may leave an ``audit`` of the generator and sentences in ``problems``;
    ``ended_early`` says why it ended before it was done, or that not all of what it did is on disk. ``retries`` counts
    failed calls that were repeated, by what they said. ``returned`` is what its module returns besides, for other
    tasks.

    ``deadline``: seconds from now after which the phase ends with what it has, None for no deadline. ``step`` names
    the samples. They and the journal go to ``run_dir``, which steps that run side by side share.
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
        self.audit: dict[str, t.Any] = {}
        self.returned: dict[str, t.Any] = {}
        self.ended_early: str | None = None
        self._stop = stop or Stop()
        self._status = Status(self.work_dir, phase)
        self._lease = Lease(self.work_dir, deadline)
        self._label: str | None = None  # of a part
        self._part_ends = math.inf
        self._whole = self
        self.journal = Journal(self.run_dir / "journal.jsonl")

    def __enter__(self) -> Reporter:
        return self

    def __exit__(self, *_exc: object) -> None:
        self.journal.close()
        if self.journal.error:
            self._unwritten(f"{self.journal.error}; {self.journal.lost} events are missing from it")

    def part(self, step: str, label: str = "", seconds: float = math.inf) -> Reporter:
        """A reporter for a phase that runs within this one, with its own samples, audit, problems and time limit.

        Its progress starts with ``label``, and has no percentage: that would be the part's.
        """
        part = copy.copy(self)
        part.step, part.problems, part.audit, part.returned = step, [], {}, {}
        part._label = (self._label or "") + label
        part._part_ends = min(self._part_ends, time.monotonic() + seconds)
        return part

    def stopped(self) -> str | None:
        """Why the phase must end now, as a clause for a sentence; None to go on."""
        over = "the time for this part has passed" if time.monotonic() >= self._part_ends else None
        return self._stop.reason or self._lease.ended() or over

    def end_early(self, reason: str = "it was stopped") -> None:
        """Keep the reason for which the phase ends now with work left: that of the stop, else the one given."""
        self.ended_early = self.stopped() or reason

    def time_left(self) -> float:
        """Seconds until the deadline, infinite where there is none."""
        return min(self._lease.time_left(), self._part_ends - time.monotonic())

    def extend(self) -> None:
        """Let the deadline begin again, for a phase that ends by it only where nothing moves any more."""
        self._lease.extend()

    async def pause(self, seconds: float) -> None:
        """Sleep, but neither beyond a stop nor beyond the deadline."""
        await self._stop.pause(min(seconds, max(0.0, self.time_left())))

    def progress(self, done: int, total: int, unit: str, text: str, *, now: bool = False) -> None:
        """Tell whoever watches; cheap enough for every event."""
        if self._label is not None:
            done, total, text = 0, 0, self._label + text
        self._status.update(done, total, unit, text, now=now)

    @contextlib.contextmanager
    def asking(self, request: dict[str, t.Any]) -> Iterator[None]:
        """Within the block, the progress carries a request to the controller."""
        self._status.asks = request
        try:
            yield
        finally:
            self._status.asks = {}

    def event(self, event: str, **details: t.Any) -> None:
        """Write one event into the journal, before going on."""
        self.journal.write(self.phase, {"event": event, **details})

    @contextlib.contextmanager
    def table(self, columns: Sequence[str], part: str = "") -> Iterator[samples.Table]:
        """``<step>[-<part>]-samples.csv`` for samples that are kept while they come; a .csv.gz once all are there."""
        name = f"{self.step}-{part}" if part else self.step
        table = samples.Table(self.run_dir / f"{name}-samples.csv", columns)
        try:
            yield table
        finally:
            table.close()
            if table.error:
                self._unwritten(table.error)

    def samples(self, columns: Sequence[str], rows: Iterable[Sequence[t.Any]], part: str = "") -> None:
        """The same for samples that are all there."""
        with self.table(columns, part) as table:
            table.append(samples.lines(rows))

    def _unwritten(self, problem: str) -> None:
        whole = self._whole
        whole.ended_early = whole.ended_early or f"{problem}: free up space there, or set warren_load_state_dir"
