# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detect in a worker that its ansible-playbook has ended. PRIVATE to the collection."""

from __future__ import annotations

import contextlib
import multiprocessing
import os
import signal
import typing as t

if t.TYPE_CHECKING:
    from collections.abc import Iterator


class Ended(BaseException):
    """ansible-playbook ends or has ended, and this worker of it with it."""


def playbook_pid() -> int:
    """The process of the ansible-playbook that this one works for. Raises Ended where that runs no more.

    A killed ansible-playbook leaves the process of the task that it is at, which goes on.
    """
    pid = os.getppid()
    playbook = multiprocessing.parent_process()
    if playbook is not None and playbook.pid != pid:
        raise Ended
    return pid


@contextlib.contextmanager
def signals_raise() -> Iterator[None]:
    """Have Ended raised by Ctrl-C and SIGTERM, which Ansible hands on to its workers."""

    def end(_number: int, _frame: object) -> t.NoReturn:
        raise Ended

    before = {number: signal.signal(number, end) for number in (signal.SIGINT, signal.SIGTERM)}
    try:
        yield
    finally:
        for number, handler in before.items():
            signal.signal(number, handler)
