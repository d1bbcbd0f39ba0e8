# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults of a process: kill and pause.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on nodes.
"""

from __future__ import annotations

import os
import signal
import sys
from typing import Any

from ansible_collections.warren.load.plugins.module_utils.node import identity, process_table

from .kind import Ask, FaultError, Kind


def process_of(ask: Ask) -> identity.Record:
    """The running process that is meant. Raises FaultError where it is gone, or is another one."""
    record = identity.read_record(ask.pid_file) if ask.pid_file else None
    if record is None:
        raise FaultError(
            f"No such process: there is no record of {ask.name} in {ask.pid_file or 'a pid file'}; start the cluster "
            "with playbook cluster-up, or choose another target with warren_load_fault_target."
        )
    if ask.pid and record.pid != ask.pid:
        raise FaultError(
            f"The pid changed: {ask.name} was process {ask.pid} when it was chosen and is {record.pid} now; it was "
            "restarted in the meantime, so run the playbook again."
        )
    if record.running:
        return record
    if process_table.start_time(record.pid) is not None:
        raise FaultError(
            f"The pid changed: process {record.pid} is no longer {ask.name}, because the pid was reused; start the "
            "cluster again with playbooks cluster-down and cluster-up."
        )
    raise FaultError(
        f"No such process: {ask.name} (process {record.pid}) has ended; start the cluster again with playbooks "
        "cluster-down and cluster-up, or choose another target with warren_load_fault_target."
    )


def send(pid: int, start: str, number: signal.Signals) -> bool:
    """Signal the very process, and no other that got its number; False where it is gone. OSError where we may not."""
    opened = None
    try:
        if sys.platform == "linux" and hasattr(os, "pidfd_open"):
            opened = os.pidfd_open(pid)  # from here on the number cannot go to another one
        if process_table.start_time(pid) != start:
            return False
        if opened is not None:
            signal.pidfd_send_signal(opened, number)  # type: ignore[attr-defined, unused-ignore]
        else:
            os.kill(pid, number)
    except ProcessLookupError:
        return False
    finally:
        if opened is not None:
            os.close(opened)
    return True


class _OfProcess(Kind):
    """A signal to a supervised process."""

    number = signal.SIGKILL

    def refusal(self, ask: Ask) -> str | None:
        try:
            record = process_of(ask)
        except FaultError as error:
            return str(error)
        try:
            os.kill(record.pid, 0)
        except PermissionError:
            return (
                f"Fault `{ask.kind}` needs permission to signal {ask.name} (process {record.pid}): log in as the "
                "process's owner, or set ansible_become to true."
            )
        except ProcessLookupError:
            return f"No such process: {ask.name} (process {record.pid}) has ended; run the playbook again."
        return None

    def prepare(self, ask: Ask) -> dict[str, Any]:
        record = process_of(ask)
        return {"name": ask.name, "pid": record.pid, "start_time": record.start_time}

    def apply(self, plan: dict[str, Any]) -> None:
        if not send(plan["pid"], plan["start_time"], self.number):
            raise FaultError(
                f"No such process: {plan['name']} (process {plan['pid']}) ended before the fault; run the playbook "
                "again."
            )


class Kill(_OfProcess):
    """SIGKILL: the process gets no chance to say goodbye. Nothing brings it back but a new start."""

    def undo(self, plan: dict[str, Any]) -> str:
        return f"{plan['name']} stays down until it is restarted"


class Pause(_OfProcess):
    """SIGSTOP: the process keeps its connections, and says nothing."""

    number = signal.SIGSTOP

    def undo(self, plan: dict[str, Any]) -> str:
        # A process that was never stopped takes no notice.
        if send(plan["pid"], plan["start_time"], signal.SIGCONT):
            return f"{plan['name']} is running again"
        return f"{plan['name']} has ended meanwhile"
