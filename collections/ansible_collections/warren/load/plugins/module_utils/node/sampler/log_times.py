# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out when the first error of each group was logged, because Warren prints many errors without a time.

The systemd journal adds one. A log file's size is sampled, and a line gets the time of the first sample that had it.
"""

from __future__ import annotations

import bisect
import contextlib
import os
from collections.abc import Collection, Mapping

from ..system import journald
from .heartbeat_errors import JOURNAL_ENTRY
from .log_lines import COLOURS, ERROR, LevelCounts, LogPosition, format_line

METRIC = "log_bytes"


class Growth:
    """The size of a log file as if it were never rotated."""

    def __init__(self, path: str) -> None:
        self.total = 0
        self._path, self._size = path, 0

    def poll(self) -> bool:
        """Return whether ``total`` has grown since the last call."""
        before = self.total
        with contextlib.suppress(OSError):
            size = os.stat(self._path).st_size
            self.total += size - self._size if size >= self._size else size
            self._size = size
        return self.total > before


def of_first_errors(counts: LevelCounts, begin: LogPosition, sizes: Mapping[float, float | None]) -> dict[str, float]:
    """Return the Unix time of each group's first line, by that line, as far as it is known."""
    if not counts.first_ends:
        return {}
    if begin.path.startswith(journald.PREFIX):
        return in_journal(counts.first_ends, begin)
    return in_file(counts.first_ends, sizes)


def in_file(ends: Mapping[str, int], sizes: Mapping[float, float | None]) -> dict[str, float]:
    times, totals = list(sizes), [size or 0 for size in sizes.values()]
    indexes = {line: bisect.bisect_left(totals, end) for line, end in ends.items()}
    return {line: times[index] for line, index in indexes.items() if index < len(times)}


def in_journal(lines: Collection[str], begin: LogPosition) -> dict[str, float]:
    times: dict[str, float] = {}
    with contextlib.suppress(OSError), journald.open_log(begin.path, begin.cursor, with_times=True) as stream:
        for entry in filter(None, map(JOURNAL_ENTRY.match, stream)):
            text = COLOURS.sub(b"", entry[2])
            if ERROR.search(text) and (line := format_line(text.decode("utf-8", "replace"))) in lines:
                times.setdefault(line, float(entry[1]))
    return times
