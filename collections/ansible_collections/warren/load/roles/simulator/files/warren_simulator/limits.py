# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Seeded capacity limits: defects that strike only beyond a size."""

from __future__ import annotations

import asyncio
import time
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.timers import HEARTBEAT

if t.TYPE_CHECKING:
    from .clock import Clock
    from .defects import Defects
    from .store import Store

SLOW_LIST = 0.3  # seconds
SLOW_TICKS = 6  # the scheduler skips all but one of so many ticks
BALLAST = 100 << 20  # bytes


class Limits:
    """The parts of a manager call these methods before their own work."""

    def __init__(self, defects: Defects, store: Store, clock: Clock) -> None:
        self._defects = defects
        self._store = store
        self._clock = clock
        self._list_free_at = 0.0
        self._ticks = 0
        self._ballast = b""

    def _beyond(self, defect: str, size: int) -> bool:
        return defect in self._defects and size > self._defects.number(defect)

    def _beyond_services(self, defect: str) -> bool:
        return self._beyond(defect, len(self._store.services))

    def refuses_create(self) -> bool:
        return self._beyond("service-limit", len(self._store.services) + 1)

    async def before_list(self) -> None:
        if self._beyond_services("list-limit"):
            await asyncio.sleep(SLOW_LIST)
        if "rate-limit" in self._defects:
            now = time.monotonic()
            self._list_free_at = max(now, self._list_free_at) + 1 / self._defects.number("rate-limit")
            await asyncio.sleep(self._list_free_at - now)

    async def before_heartbeat(self, containers: int) -> None:
        if self._beyond("heartbeat-limit", containers) or self._beyond("node-limit", len(self._store.nodes)):
            await asyncio.sleep(1.0 + self._clock.real(HEARTBEAT))

    def skips_tick(self) -> bool:
        """Whether the scheduler skips this tick. Takes or frees the memory of defect memory-limit, too."""
        self._ballast = (self._ballast or b"\x01" * BALLAST) if self._beyond_services("memory-limit") else b""
        self._ticks += 1
        return self._beyond_services("scheduler-limit") and self._ticks % SLOW_TICKS != 0
