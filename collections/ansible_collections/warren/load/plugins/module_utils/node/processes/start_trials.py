# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Provoke the defect `start-panic`: start `cluster init`, and hold its election back for longer than a fixed wait.

Raft logs to standard error before it calls an election, and Warren prints its progress to standard output. So a full
pipe on standard error stops only Raft. Each trial keeps the CA of the first start, whose key takes long to generate.
"""

from __future__ import annotations

import contextlib
import glob
import os
import time
from dataclasses import replace

from ..system import process_program, process_table
from . import start_crash, supervision, warren_command

RACES = 2  # the trials that must have a late election
MAX_TRIALS = 8
HOLD = 8.0  # seconds. A build that awaits its election hardly gives up so soon
RAFT_FILES = "raft*"
PIPE_BYTES = 1 << 16


class _Hold:
    """Follows one start, and keeps the pipe of its standard error full for HOLD once Raft awaits the election."""

    def __init__(self, pipe: int, log_file: str) -> None:
        self._pipe, self._log_file = pipe, log_file
        self._errors = ""
        self.began: float | None = None

    def __call__(self, _pid: int) -> None:
        if self.began is not None and time.monotonic() - self.began < HOLD:
            return
        with contextlib.suppress(BlockingIOError):
            self._errors += os.read(self._pipe, PIPE_BYTES).decode(errors="replace")
        # A build that prints nothing to standard output would be held up as a whole.
        if self.began is None and start_crash.awaits_election(self._errors) and process_table.read_text(self._log_file):
            self.began = time.monotonic()
            for size in (PIPE_BYTES, 1):
                with contextlib.suppress(BlockingIOError):
                    while True:
                        os.write(self._pipe, b" " * size)


def _trial(program: supervision.SupervisedProgram, starts: start_crash.StartAttempts) -> None:
    """Count one start. Whatever its last words, it has the defect if it ends because its election is late."""
    path = f"{program.log_file}.{starts['attempts']}.pipe"
    os.mkfifo(path, 0o600)
    pipe = os.open(path, os.O_RDWR | os.O_NONBLOCK)
    hold = _Hold(pipe, program.log_file)
    starts["attempts"] += 1
    try:
        supervision.start(replace(program, argv=["sh", "-c", 'exec "$@" 2>"$0"', path, *program.argv]), hold)
        starts["races"] += hold.began is not None
    except supervision.SupervisionError as error:  # before Raft starts, a sound build may refuse such data
        starts["known_panics"] += bool(error.crash and hold.began is not None)
        raise
    finally:
        supervision.stop(program.pid_file, 0.0)
        os.close(pipe)


def run(program: supervision.SupervisedProgram, retries: int, starts: start_crash.StartAttempts) -> None:
    """Run the trials until one panics, and count them in ``starts``.

    Leaves neither a process nor data. Raises SupervisionError if the first start, which is an ordinary one, fails.
    """
    # The run counts the errors in a manager's log, so the trials have their own, which is removed with the data.
    first = replace(program, log_file=os.path.join(program.directories[0], "trial.log"))
    trial = replace(first, wipe=[], unused=[])
    data_dir = warren_command.parse(process_program.arguments(program.argv)).data_dir
    starts["races"] = 0
    supervision.start_retrying(first, retries, starts)
    try:
        supervision.stop(program.pid_file, 0.0)
        with contextlib.suppress(supervision.SupervisionError):
            while starts["races"] < RACES and starts["attempts"] < MAX_TRIALS and not starts["known_panics"]:
                supervision.remove(glob.glob(os.path.join(glob.escape(data_dir), RAFT_FILES)))
                _trial(trial, starts)
    finally:
        supervision.stop(program.pid_file, 0.0, program.unused)
