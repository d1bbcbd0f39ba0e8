# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Simulated leaks of memory, threads and open files."""

from __future__ import annotations

import os
import threading
import typing as t

if t.TYPE_CHECKING:
    from .defects import Defects


class Leaks:
    """Leaks the resources that the enabled ``defects`` specify, either once per second or once per API call."""

    def __init__(self, defects: Defects) -> None:
        self._amounts = defects.switches
        self._memory: list[bytes] = []
        self._never_set = threading.Event()

    @property
    def leaks_over_time(self) -> bool:
        """Whether a time-based leak is enabled, in which case leak_one_second() must be called every second."""
        return not self._amounts.keys().isdisjoint(("leak", "leak-threads", "leak-files"))

    async def leak_one_second(self) -> None:
        """Leak one second's worth of memory, threads and files."""
        self._leak(self._amount("leak") * 2**20, self._amount("leak-threads"), self._amount("leak-files"))

    def on_service_deleted(self) -> None:
        """Leak the configured amount of memory, threads and files after a service is deleted."""
        self._leak(self._amount("kept-memory") * 2**10, self._amount("kept-threads"), self._amount("kept-files"))

    def on_services_listed(self) -> None:
        self._leak(0, self._amount("list-threads"), self._amount("list-files"))

    def on_service_created(self) -> None:
        self._leak(self._amount("create-memory") * 2**20, 0, 0)

    def heartbeat(self) -> None:
        bytearray(b"\x01" * int(self._amount("heartbeat-garbage") * 2**20))

    def _amount(self, name: str) -> float:
        return self._amounts.get(name, 0)

    def _leak(self, size: float, threads: float, files: float) -> None:
        if size:
            self._memory.append(b"\x01" * int(size))
        for _thread in range(int(threads)):
            threading.Thread(target=self._never_set.wait, daemon=True).start()
        for _file in range(int(files)):
            os.open(os.devnull, os.O_RDONLY)
