# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Synchronize the hosts that run steps at the same time. PRIVATE to the collection.

A lane is the sequence of steps that one host runs. The hosts have only the controller in common, so the lanes signal
each other through files in a folder on the controller.
"""

from __future__ import annotations

import json
import os
import time
import typing as t
from collections.abc import Callable
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.files import write_whole

MAIN = "main"  # the name of the generator's lane; every other lane is named after its host
GRACE = 180.0  # seconds beyond a step's deadline after which the other lanes stop waiting for its lane
POLL = 0.1


class Lanes:
    """One lane's means to signal events to the other lanes, and to wait for theirs.

    Each lane has a file whose mtime is the time until which the other lanes wait for it.
    """

    def __init__(self, folder: Path, own: str, pause: Callable[[float], None] = time.sleep) -> None:
        folder.mkdir(exist_ok=True)
        self._folder, self._own, self._pause = folder, own, pause

    def busy_for(self, seconds: float) -> None:
        self._set_limit(time.monotonic() + seconds + GRACE)

    def close(self) -> None:
        """Tell the other lanes that this one runs no more steps."""
        self._set_limit(0.0)

    def signal(self, event: str) -> None:
        (self._folder / event).touch()

    def file(self, name: str) -> Path:
        """Return the path of a file that all lanes can read."""
        return self._folder / name

    def post(self, event: str, content: dict[str, t.Any]) -> None:
        """Signal an event that has content."""
        write_whole(self.file(event), json.dumps(content).encode())

    def read(self, event: str) -> dict[str, t.Any] | None:
        """The content of an event, or None before it is posted."""
        file = self.file(event)
        return dict(json.loads(file.read_bytes())) if file.exists() else None

    def wait(self, event: str, lane: str) -> bool:
        """Wait for an event from another lane. Return False if that lane closes or times out first."""
        unstarted = time.monotonic() + GRACE
        while True:
            file = self._folder / f"{lane}.lane"
            limit = file.stat().st_mtime if file.exists() else unstarted
            if (self._folder / event).exists():
                return True
            if time.monotonic() > limit:
                return False
            self.busy_for(0.0)
            self._pause(POLL)

    def _set_limit(self, moment: float) -> None:
        file = self._folder / f"{self._own}.lane"
        file.touch()
        os.utime(file, (moment, moment))
