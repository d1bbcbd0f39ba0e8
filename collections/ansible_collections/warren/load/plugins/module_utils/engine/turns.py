# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lets two runs on one machine take turns sending the calls of a shared schedule.

The runs share no network and cannot see each other's processes. They synchronise through files, and agree on a start
time using the machine's monotonic clock. PRIVATE to the collection.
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

SCHEDULE_NAME = "alternating"  # the name under which the results report this kind of call schedule
SETTINGS_FILE = "turns.json"  # if this file is in a run's folder, the run takes turns with another run
POLL_INTERVAL = 0.01  # seconds between checks of whether the other run is ready
START_DELAY = 0.15  # seconds from the moment both runs are ready until the first call
SYNC_TIMEOUT = 30.0  # maximum seconds to wait for the other run to be ready to send its calls
# The random variation of the gaps between calls, as a fraction of the mean gap.
# Without jitter, each run's calls would stay in phase with the kernel's timer tick.
JITTER = 0.2
WRITE_RATE = 40.0  # create or delete calls per second that each run sends
_LEFT = "left"


class SendTimes(t.NamedTuple):
    """When the calls of this run and of the other run are due, in seconds after the monotonic time ``start``."""

    start: float
    own: list[float]
    other: list[float]


def alternating_offsets(rate: float, calls: int, seed: int) -> list[float]:
    """Return the send times, in seconds from the start, of the alternating calls of two runs.

    Each run sends ``calls`` calls, at ``rate`` calls per second.
    """
    chance = random.Random(seed)
    gaps = [chance.uniform(1 - JITTER, 1 + JITTER) for _call in range(2 * calls)]
    scale = calls / rate / sum(gaps)
    return [offset * scale for offset in itertools.accumulate(gaps[:-1], initial=0.0)]


@dataclasses.dataclass(frozen=True)
class Turns:
    """Coordinates this run with a second run, so that the two take turns sending calls.

    ``own`` and ``other`` are the folders of the two runs. Both exist before either run starts, and a missing
    folder means that its run has ended. ``first`` is true if this run sends the first call. ``pid_file`` is the
    pid file of this run's manager.
    """

    round: str
    seed: int
    first: bool
    own: str
    other: str
    pid_file: str = ""

    @classmethod
    def load_for_run(cls, reporter: Reporter) -> Turns | None:
        """Load the turn-taking settings from the run's folder. Return None if the run does not take turns."""
        path = reporter.run_dir / SETTINGS_FILE
        return cls(**json.loads(path.read_bytes())) if path.is_file() else None

    def save(self, run_dir: Path) -> None:
        """Write these settings to ``run_dir``, so that the run's phases take turns with the other run."""
        write_whole(run_dir / SETTINGS_FILE, json.dumps(dataclasses.asdict(self)).encode())

    def arrive(self, point: str) -> float:
        """Signal to the other run that this run has reached the synchronisation point ``point``.

        Returns the monotonic time at which this run first reached it.
        """
        path = Path(self.own, f"{point}.reached")
        if not path.exists():
            write_whole(path, repr(time.monotonic()).encode())
        return float(path.read_bytes())

    def leave(self) -> None:
        """Signal to the other run that it should stop waiting for this run."""
        self.arrive(_LEFT)

    def other_is_pending(self, point: str) -> bool:
        """Return whether the other run is still active and has not yet reached the synchronisation point ``point``."""
        return Path(self.other).is_dir() and not (self._other_arrival(point) or self._other_arrival(_LEFT))

    async def wait_for_slots(self, reporter: Reporter, rate: float, calls: int) -> SendTimes:
        """Wait until the other run is ready to send this step's calls, then return the send times of both runs.

        If the other run has failed, this run still sends only its own half of the calls.
        """
        point = f"{reporter.step}.calls"
        arrived = self.arrive(point)
        while self.other_is_pending(point) and time.monotonic() < arrived + SYNC_TIMEOUT and not reporter.stopped():
            await reporter.pause(POLL_INTERVAL)
        start = max(arrived, self._other_arrival(point)) + START_DELAY
        offsets = alternating_offsets(rate, calls, self.seed)
        return SendTimes(max(start, time.monotonic()), offsets[not self.first :: 2], offsets[self.first :: 2])

    def _other_arrival(self, point: str) -> float:
        with contextlib.suppress(OSError):
            return float(Path(self.other, f"{point}.reached").read_bytes())
        return 0.0
