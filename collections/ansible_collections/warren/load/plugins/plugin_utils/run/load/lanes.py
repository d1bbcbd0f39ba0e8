# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Synchronize the hosts that run steps at the same time.

A lane is the sequence of steps that one host runs. The hosts have only the controller in common, so the lanes signal
each other through files in a folder on the controller.

A step with `beside` runs on a companion, which is a second inventory name for the generator, in a play that uses
Ansible's `free` strategy. Additional generators run in the same play. Every wait must also end if the run is aborted
(see run/abort.py).
"""

from __future__ import annotations

import json
import os
import time
import typing as t
from collections.abc import Callable, Mapping
from pathlib import Path

from ....module_utils.files import write_whole

# The name under which the main generator signals other hosts. Every other host uses its own host name.
MAIN = "main"
GRACE = 180.0  # seconds that the other hosts keep waiting for a step after its deadline
POLL = 0.1


class Lanes:
    """Lets hosts that run steps in parallel signal events to each other, and wait for those events.

    Each host publishes a deadline as the mtime of a file. After that deadline, the other hosts stop waiting for it.
    Nobody waits once ``is_aborted`` returns true, since a signal may then have been lost.
    """

    def __init__(
        self,
        folder: Path,
        lane: str,
        pause: Callable[[float], None] = time.sleep,
        is_aborted: Callable[[], bool] = lambda: False,
    ) -> None:
        folder.mkdir(exist_ok=True)
        self._folder, self._lane, self._pause, self._is_aborted = folder, lane, pause, is_aborted

    def busy_for(self, seconds: float) -> None:
        """Tell the other hosts to wait for this one for ``seconds`` more, plus GRACE."""
        self._publish_deadline(time.monotonic() + seconds + GRACE)

    def close(self) -> None:
        """Tell the other hosts that this host will run no more steps."""
        self._publish_deadline(0.0)

    def signal(self, event: str) -> None:
        (self._folder / event).touch()

    def file(self, name: str) -> Path:
        """Return the path of a file that the tasks of all hosts can read."""
        return self._folder / name

    def post(self, event: str, content: Mapping[str, object]) -> None:
        """Signal an event to the other hosts, with data that they can read()."""
        write_whole(self.file(event), json.dumps(content).encode())

    def read(self, event: str) -> dict[str, t.Any] | None:
        """Return the data that was posted with an event, or None if the event has not been posted yet."""
        file = self.file(event)
        return dict(json.loads(file.read_bytes())) if file.exists() else None

    def wait(self, event: str, lane: str) -> bool:
        """Wait for another host to signal an event. Return False if that host finishes its steps or times out first."""
        start_deadline = time.monotonic() + GRACE
        while True:
            file = self._folder / f"{lane}.lane"
            deadline = file.stat().st_mtime if file.exists() else start_deadline
            if (self._folder / event).exists():
                return True
            if time.monotonic() > deadline or self._is_aborted():
                return False
            self.busy_for(0.0)
            self._pause(POLL)

    def _publish_deadline(self, moment: float) -> None:
        file = self._folder / f"{self._lane}.lane"
        file.touch()
        os.utime(file, (moment, moment))
