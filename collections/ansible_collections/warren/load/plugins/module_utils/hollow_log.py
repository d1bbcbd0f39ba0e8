# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The log in which hollow workers record when their containers start and stop. It lies beside their statistics.

PRIVATE to the collection. Standard library only, Python 3.9 and newer.
"""

from __future__ import annotations

import contextlib
import os
import re
import time
from collections.abc import Collection

NAME = "containers.log"
_LINE = re.compile(r"(\d{1,12}\.\d+) (start|stop) (\S+)\n")


def path_beside(stats_file: str) -> str:
    return os.path.join(os.path.dirname(stats_file), NAME)


class Writer:
    """Collects events, and appends them to the log in batches. The first batch replaces an earlier process's log."""

    def __init__(self, stats_file: str) -> None:
        self._path = path_beside(stats_file)
        self._lines: list[str] = []
        self._is_new = True

    def add(self, container_id: str, runs: bool) -> None:
        self._lines.append(f"{time.time():.3f} {'start' if runs else 'stop'} {container_id}\n")

    def flush(self) -> None:
        """Write the collected events. Raises OSError, in which case the next call writes them."""
        if self._lines or self._is_new:
            with open(self._path, "w" if self._is_new else "a", encoding="utf-8") as stream:
                stream.writelines(self._lines)
            self._lines, self._is_new = [], False


def read_stops(stats_file: str, ids: Collection[str]) -> dict[str, float | None]:
    """Return when each of these containers stopped, or None if it still runs. Those that never ran are left out."""
    found: dict[str, float | None] = {}
    with contextlib.suppress(OSError), open(path_beside(stats_file), encoding="utf-8", errors="replace") as stream:
        for event in filter(None, map(_LINE.fullmatch, stream if ids else ())):
            if event[3] in ids:
                found[event[3]] = float(event[1]) if event[2] == "stop" else None
    return found
