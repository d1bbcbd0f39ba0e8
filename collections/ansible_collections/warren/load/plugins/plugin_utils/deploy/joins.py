# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pace the joins of real workers by how fast the manager answers.

The manager generates a key for each worker, and a worker gives up after 10 s. The number of joins at a time therefore
grows while joins are quick, and is halved when they are slow.
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import statistics
import time
import typing as t
from collections.abc import Callable, Iterator
from pathlib import Path

from ansible import constants

from ...module_utils.node.system.process_table import can_signal
from ...module_utils.text.units import pluralize, quantity

QUICK, SLOW = 3.0, 6.0  # seconds for a join
FIRST_WINDOW = 2
ATTEMPTS = 4
PROMISED_SECONDS = 15.0  # seconds within which a node joins, according to Warren's documentation
POLL_INTERVAL = 0.1
TIMED_OUT = "DeadlineExceeded"
Result = dict[str, t.Any]


class JoinProgress(t.TypedDict):
    window: int  # how many joins may run at a time
    halved: float  # when the window was last halved, by the monotonic clock
    running: list[int]  # the pids of the tasks that are joining
    seconds: list[float]  # of each join that succeeded
    timeouts: int


class Joins:
    """The joins of one playbook. Ansible runs each in its own process, so they share a locked file."""

    def __init__(self, path: Path | None = None) -> None:
        self._path = path or Path(constants.DEFAULT_LOCAL_TMP, "warren-load-joins.json")

    def join(self, start: Callable[[], Result]) -> Result:
        """Call ``start`` when the manager has room, and again if the worker timed out. Return its last result."""
        for _attempt in range(ATTEMPTS):
            self._wait_for_room()
            began = time.monotonic()
            try:
                result = start()
                timed_out = bool(result.get("failed")) and TIMED_OUT in "".join(result.get("log_tail", [])[-1:])
                self._adapt_window(began, result.get("ready_seconds"), timed_out)
            finally:
                with self._progress() as progress:
                    progress["running"].remove(os.getpid())
            if not timed_out:
                break
        return result

    def take_summary(self) -> str:
        """Return how long the joins since the last call took, or "" if there were none."""
        with self._progress() as progress:
            seconds, timeouts = progress["seconds"], progress["timeouts"]
            progress["seconds"], progress["timeouts"] = [], 0
        if not seconds:
            return ""
        duration_text = quantity(statistics.median(seconds), "s")
        if len(seconds) > 1:
            duration_text += f" (median), and {quantity(max(seconds), 's')} at most"
        timeouts_note = f" {pluralize(timeouts, 'attempt')} timed out." if timeouts else ""
        return f"A join took {duration_text}; Warren promises {PROMISED_SECONDS:g} s.{timeouts_note}"

    def _wait_for_room(self) -> None:
        while True:
            with self._progress() as progress:
                progress["running"] = [pid for pid in progress["running"] if can_signal(pid)]
                if len(progress["running"]) < progress["window"]:
                    progress["running"].append(os.getpid())
                    return
            time.sleep(POLL_INTERVAL)

    def _adapt_window(self, began: float, seconds: float | None, timed_out: bool) -> None:
        """Record a join. Halve the window if it was slow, or widen it if it was quick and the window nearly full."""
        with self._progress() as progress:
            progress["timeouts"] += timed_out
            if seconds is not None:
                progress["seconds"].append(seconds)
            if began < progress["halved"]:
                return  # this join overlapped the one that caused the last halving
            if timed_out or (seconds or 0) > SLOW:
                progress["window"], progress["halved"] = max(1, progress["window"] // 2), time.monotonic()
            elif seconds is not None and seconds < QUICK and len(progress["running"]) >= progress["window"] - 1:
                progress["window"] += 1

    @contextlib.contextmanager
    def _progress(self) -> Iterator[JoinProgress]:
        with self._path.open("a+", encoding="utf-8") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            file.seek(0)
            stored_text = file.read()
            progress = JoinProgress(window=FIRST_WINDOW, halved=0.0, running=[], seconds=[], timeouts=0)
            progress = json.loads(stored_text) if stored_text else progress
            yield progress
            if (text := json.dumps(progress)) != stored_text:
                file.truncate(0)
                file.write(text)
