# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A clock that does not depend on the machine, for code that runs in this process and waits for nothing outside it."""

from __future__ import annotations

import selectors
import time

TICK = 1e-6  # each reading takes this long, so that no duration is zero and a loop that polls the clock ends


class VirtualClock:
    """Time passes only by sleeping: in time.sleep(), or when an event loop has nothing to do before its next timer."""

    def __init__(self):
        self.now = time.monotonic()
        self._epoch = time.time() - self.now

    def monotonic(self):
        self.now += TICK
        return self.now

    def time(self):
        return self._epoch + self.monotonic()

    def sleep(self, seconds):
        self.now += seconds

    def install(self, monkeypatch):
        for selector in (selectors.SelectSelector, selectors.DefaultSelector):
            monkeypatch.setattr(selector, "select", self._without_waiting(selector.select))
        for name in ("monotonic", "time", "sleep"):
            monkeypatch.setattr(time, name, getattr(self, name))
        monkeypatch.setattr(time, "perf_counter", self.monotonic)
        return self

    def _without_waiting(self, select):
        def select_at_once(selector, timeout=None):
            ready = select(selector, timeout and 0)
            self.sleep(0 if ready else max(timeout or 0, 0))
            return ready

        return select_at_once
