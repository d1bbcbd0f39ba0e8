# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Let two runs on one machine take turns, so that they send alternate calls of one schedule.

PRIVATE to the collection. The runs share no network and see no process of each other. They meet through files, and
agree on a start time by the machine's monotonic clock.
"""

from __future__ import annotations

import contextlib
import dataclasses
import itertools
import json
import random
import time
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.files import write_whole

if t.TYPE_CHECKING:
    from .reporter import Reporter

ARRIVALS = "alternating"  # the name of the schedule in the results
FILE = "turns.json"  # the phases take turns if the run's folder has this file
POLL = 0.01  # seconds between polls for the other run
LEAD = 0.15  # seconds from the arrival of the later run to the first call
MEET_TIMEOUT = 30.0  # seconds that a phase waits for the other run, which has begun the same step
# Gaps between calls vary by this fraction. Equal gaps would tie each run to one phase of the kernel's timer tick.
JITTER = 0.2
WRITE_RATE = 40.0  # creates or deletes per second of each run
_LEFT = "left"


class Slots(t.NamedTuple):
    """When the calls of this run and of the other run are due, in seconds after the monotonic time ``start``."""

    start: float
    own: list[float]
    other: list[float]


def alternating(rate: float, calls: int, seed: int) -> list[float]:
    """Return the offsets of a schedule that gives each of two runs ``calls`` calls, at ``rate`` per second."""
    chance = random.Random(seed)
    gaps = [chance.uniform(1 - JITTER, 1 + JITTER) for _call in range(2 * calls)]
    scale = calls / rate / sum(gaps)
    return [offset * scale for offset in itertools.accumulate(gaps[:-1], initial=0.0)]


@dataclasses.dataclass(frozen=True)
class Turns:
    """One run's part in a round.

    ``own`` and ``other`` are the folders of the two runs. Both exist before either run starts, and a missing folder
    means that its run has ended. ``first`` says whether this run sends the first call. ``pid_file`` is its manager's.
    """

    round: str
    seed: int
    first: bool
    own: str
    other: str
    pid_file: str = ""

    @classmethod
    def of(cls, reporter: Reporter) -> Turns | None:
        """Return the turns of a phase's run, or None if the run is not part of a round."""
        path = reporter.run_dir / FILE
        return cls(**json.loads(path.read_bytes())) if path.is_file() else None

    def save(self, run_dir: Path) -> None:
        """Make the phases that use ``run_dir`` take turns."""
        write_whole(run_dir / FILE, json.dumps(dataclasses.asdict(self)).encode())

    def arrive(self, point: str) -> float:
        """Tell the other run that this run has reached ``point``, and return when it first did."""
        path = Path(self.own, f"{point}.reached")
        if not path.exists():
            write_whole(path, repr(time.monotonic()).encode())
        return float(path.read_bytes())

    def leave(self) -> None:
        """Tell the other run not to wait for this run any more."""
        self.arrive(_LEFT)

    def awaits(self, point: str) -> bool:
        """Return whether the other run is still on its way to ``point``."""
        return Path(self.other).is_dir() and not (self._other_arrival(point) or self._other_arrival(_LEFT))

    async def take(self, reporter: Reporter, rate: float, calls: int) -> Slots:
        """Wait until the other run is ready for the step's calls, and return the schedule of both.

        If the other run has failed, this run keeps to its own part of the schedule.
        """
        point = f"{reporter.step}.calls"
        arrived = self.arrive(point)
        while self.awaits(point) and time.monotonic() < arrived + MEET_TIMEOUT and not reporter.stopped():
            await reporter.pause(POLL)
        start = max(arrived, self._other_arrival(point)) + LEAD
        offsets = alternating(rate, calls, self.seed)
        return Slots(max(start, time.monotonic()), offsets[not self.first :: 2], offsets[self.first :: 2])

    def _other_arrival(self, point: str) -> float:
        with contextlib.suppress(OSError):
            return float(Path(self.other, f"{point}.reached").read_bytes())
        return 0.0
