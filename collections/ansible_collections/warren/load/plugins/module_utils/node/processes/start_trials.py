# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Provoke the defect `start-panic`: start `cluster init`, and hold its election back for longer than a fixed wait.

Raft logs each step of an election to standard error, and Warren prints its progress to standard output. So a full
pipe on standard error stops only Raft. Each trial keeps the CA of the first start, whose key takes long to generate.
"""

from __future__ import annotations

import contextlib
import glob
import os
import select
import time
from dataclasses import replace

from ..system import ports, process_program, process_table
from . import start_crash, supervision, warren_command

RACES = 2  # the trials that must have a late election
MAX_TRIALS = 12
HOLD = 8.0  # seconds. A build that awaits its election hardly gives up so soon
RAFT_FILES = "raft*"
PIPE_BYTES = 1 << 16
FILLER = "\0"
_CALLED, _WON = "starting election", "election won"  # the Raft library's words, not Warren's


class _Hold:
    """Follows one start. It lets standard error through bit by bit, and not for HOLD once Raft calls the election.

    An earlier hold would also stop the bootstrap, for which Warren waits.
    """

    def __init__(self, pipe: int) -> None:
        self._pipe = pipe
        self._errors = ""
        self._began: float | None = None

    def __call__(self, _pid: int) -> None:
        if self._began is not None and time.monotonic() - self._began < HOLD:
            return
        self._drain()
        if self._began is not None or _WON in self._errors:
            return
        if _CALLED not in self._errors:
            select.select([self._pipe], [], [], supervision.POLL)
            self._drain()
        for size in (PIPE_BYTES, 1):
            with contextlib.suppress(BlockingIOError):
                while True:
                    os.write(self._pipe, FILLER.encode() * size)
        if _CALLED in self._errors:
            self._began = time.monotonic()

    def _drain(self) -> None:
        with contextlib.suppress(BlockingIOError):
            while True:
                self._errors += os.read(self._pipe, PIPE_BYTES).decode(errors="replace")

    def was_in_time(self) -> bool:
        """Return whether Raft had started, and had not won when the pipe was last filled."""
        self._drain()
        passed = self._errors.rpartition(FILLER)[0]
        return start_crash.awaits_election(passed) and _WON not in passed

    def has_held(self) -> bool:
        return self._began is not None and self.was_in_time()


def _kill(program: supervision.SupervisedProgram) -> None:
    """Kill the manager, and wait for its ports. Its other threads may hold them after the first has ended."""
    supervision.stop(program.pid_file, 0.0)
    end = time.monotonic() + supervision.KILL_SECONDS
    while any(map(ports.is_in_use, [*program.ready_ports, *program.free_ports])) and time.monotonic() < end:
        time.sleep(supervision.POLL)


def _trial(program: supervision.SupervisedProgram, starts: start_crash.StartAttempts) -> None:
    """Count one start. Whatever its last words, it has the defect if it ends because its election is late."""
    path = f"{program.log_file}.{starts['attempts']}.pipe"
    os.mkfifo(path, 0o600)
    pipe = os.open(path, os.O_RDWR | os.O_NONBLOCK)
    hold = _Hold(pipe)
    starts["attempts"] += 1
    try:
        supervision.start(replace(program, argv=["sh", "-c", 'exec "$@" 2>"$0"', path, *program.argv]), hold)
        # A build that prints nothing to standard output was held up as a whole.
        starts["races"] += hold.has_held() and bool(process_table.read_text(program.log_file))
    except supervision.SupervisionError as error:
        if not error.crash:
            raise
        # Any other end decides nothing: a sound build may refuse such data, and the election may overtake a panic.
        starts["known_panics"] += hold.was_in_time()
    finally:
        _kill(program)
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
        _kill(program)
        with contextlib.suppress(supervision.SupervisionError):
            while starts["races"] < RACES and starts["attempts"] < MAX_TRIALS and not starts["known_panics"]:
                supervision.remove(glob.glob(os.path.join(glob.escape(data_dir), RAFT_FILES)))
                _trial(trial, starts)
    finally:
        supervision.stop(program.pid_file, 0.0, program.unused)
