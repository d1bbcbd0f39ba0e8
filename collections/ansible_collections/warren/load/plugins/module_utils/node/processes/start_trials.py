# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Provoke the defect `start-panic`: start `cluster init` again and again, so that its election comes late.

In v1.6.0 the election usually ends while the new CA's key is generated. So each trial keeps the CA of the first start,
and loses only Raft's files. If the API opens before the election, the process is then paused until all its timers have
expired. After that the request for a token needs no time, but the election must still sync its vote.
"""

from __future__ import annotations

import contextlib
import glob
import os
import signal
import time
from dataclasses import replace

from ..system import process_program, process_table
from . import start_crash, supervision, warren_command, warren_nodes

RACES = 8  # the trials that must have a late election
MAX_TRIALS = 30
PAUSE = 2.0
IDLE_POLLS = 4  # a process that is idle in this many polls before its election had no work that could hide the race
RAFT_FILES = "raft*"


class _Watch:
    """Follows one start. ``has_raced`` is whether the start was ahead of its election."""

    def __init__(self, program: supervision.SupervisedProgram) -> None:
        self._program = program
        self._idle_polls = 0
        self._was_paused = False

    @property
    def has_raced(self) -> bool:
        return self._was_paused or self._idle_polls >= IDLE_POLLS

    def __call__(self, pid: int) -> None:
        if self._was_paused or not start_crash.awaits_election(process_table.read_text(self._program.log_file)):
            return
        node = warren_nodes.behind(pid)
        if any(map(supervision.accepts_connections, self._program.ready_ports)):
            self._was_paused = True
            _pause(node)
        elif process_table.is_runnable(node) is False:
            self._idle_polls += 1


def _pause(pid: int) -> None:
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, signal.SIGSTOP)
        try:
            time.sleep(PAUSE)
        finally:
            os.kill(pid, signal.SIGCONT)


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
        while starts["races"] < RACES and starts["attempts"] < MAX_TRIALS and not starts["known_panics"]:
            supervision.stop(program.pid_file, 0.0)
            supervision.remove(glob.glob(os.path.join(glob.escape(data_dir), RAFT_FILES)))
            watch = _Watch(trial)
            starts["attempts"] += 1
            supervision.start(trial, watch)
            starts["races"] += watch.has_raced
    except supervision.SupervisionError as error:  # a sound build may refuse such data
        starts["known_panics"] += bool(error.crash and error.crash.known)
    finally:
        supervision.stop(program.pid_file, 0.0, program.unused)
