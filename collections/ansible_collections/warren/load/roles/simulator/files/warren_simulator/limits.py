# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Simulated capacity limits: defects that take effect only above a given cluster size or request rate."""

from __future__ import annotations

import asyncio
import time
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.timers import HEARTBEAT

if t.TYPE_CHECKING:
    from .clock import Clock
    from .defects import Defects
    from .store import Store

LIST_DELAY = 0.3  # seconds by which the simulated bug `list-limit` delays ListServices
SCHEDULER_SLOWDOWN = 6  # with the simulated bug `scheduler-limit`, the scheduler runs only once in this many ticks
BALLAST_BYTES = 100 << 20  # bytes that the simulated bug `memory-limit` allocates


class Limits:
    """Applies the simulated capacity limits. The API handlers and the scheduler call these hooks before doing work."""

    def __init__(self, defects: Defects, store: Store, clock: Clock) -> None:
        self._defects = defects
        self._store = store
        self._clock = clock
        self._list_free_at = 0.0
        self._ticks = 0
        self._ballast = b""

    def _exceeds(self, defect: str, size: int) -> bool:
        return defect in self._defects and size > self._defects.number(defect)

    def _services_exceed(self, defect: str) -> bool:
        return self._exceeds(defect, len(self._store.services))

    def refuses_create(self) -> bool:
        return self._exceeds("service-limit", len(self._store.services) + 1)

    async def before_list(self) -> None:
        if self._services_exceed("list-limit"):
            await asyncio.sleep(LIST_DELAY)
        if "rate-limit" in self._defects:
            now = time.monotonic()
            self._list_free_at = max(now, self._list_free_at) + 1 / self._defects.number("rate-limit")
            await asyncio.sleep(self._list_free_at - now)

    async def before_heartbeat(self, containers: int) -> None:
        if self._exceeds("heartbeat-limit", containers) or self._exceeds("node-limit", len(self._store.nodes)):
            await asyncio.sleep(1.0 + self._clock.real(HEARTBEAT))

    def skips_tick(self) -> bool:
        """Return whether the scheduler should skip this tick. Also applies the simulated bug `memory-limit`."""
        self._ballast = (self._ballast or b"\x01" * BALLAST_BYTES) if self._services_exceed("memory-limit") else b""
        self._ticks += 1
        return self._services_exceed("scheduler-limit") and self._ticks % SCHEDULER_SLOWDOWN != 0
