# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the unpacking of an embedded containerd out of memory trends.

Warren reads the whole program into its heap, and Go gives that memory back only after two collections, which an idle
node has within minutes. The fall would hide a leak, and bend a prediction.
"""

from __future__ import annotations

import contextlib
import time

from ..processes.targets import Target, serves_metrics_page
from ..system import process_table
from . import metrics_page

IDLE_SECONDS = 360.0  # after its start, by which Go has given the memory back unasked
COLLECTIONS = 2
TIMEOUT = 15.0
PAUSE = 1.0
MIN_FALL = 1 << 20  # bytes in a PAUSE, while Go is still giving memory back


def end(node: Target, pid: int, *, hasten: bool) -> float:
    """Return the Unix time from which a node's memory is free of the unpacking.

    With ``hasten``, make the node collect its garbage now if it serves profiles, and wait for the fall.
    """
    remaining = IDLE_SECONDS - (process_table.age(pid) or 0.0)
    if hasten and remaining > 0 and node.profiles_url and serves_metrics_page(node, pid):
        with contextlib.suppress(OSError, ValueError):
            for _collection in range(COLLECTIONS):
                metrics_page.get_bytes(f"{node.profiles_url}/heap?gc=1", TIMEOUT)
            _await_fall(pid)
            remaining = 0.0
    return time.time() + remaining


def _await_fall(pid: int) -> None:
    deadline, before = time.monotonic() + TIMEOUT, process_table.usage(pid)
    while before and time.monotonic() < deadline:
        time.sleep(PAUSE)
        after = process_table.usage(pid)
        before = after if after and before.rss - after.rss >= MIN_FALL else None
