# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults that signal a process: kill and pause."""

from __future__ import annotations

import os
import signal
import sys
import time

from ..processes import identity
from ..system import commands, process_table
from . import traffic
from .kind import FaultError, FaultKind, FaultRequest, InjectionPlan, MissedFault, Remnant

SIGNAL_TIMEOUT = 3.0  # seconds for a signal to take effect


def target_process(ask: FaultRequest) -> identity.PidRecord:
    """Return the record of the fault's target. Raises FaultError if that process ended or was replaced."""
    record = identity.read_record(ask.pid_file) if ask.pid_file and not ask.node else ask.running_process()
    if record is None and ask.node:
        raise FaultError(f"No such process: {ask.name} has ended; start it again.")
    if record is None:
        raise FaultError(
            f"No such process: there is no record of {ask.name} in {ask.pid_file or 'a pid file'}; start it "
            "with playbook cluster-up, or choose another target with warren_load_fault_target."
        )
    if ask.pid and record.pid != ask.pid:
        raise FaultError(
            f"The pid changed: {ask.name} was process {ask.pid} when it was chosen and is {record.pid} now; it was "
            "restarted in the meantime, so run the playbook again."
        )
    if record.is_running:
        return record
    if process_table.start_time(record.pid) is not None:
        raise FaultError(
            f"The pid changed: process {record.pid} is no longer {ask.name}, because the pid was reused; "
            "diagnose.yml shows why it ended, and how to start it."
        )
    raise FaultError(
        f"No such process: {ask.name} (process {record.pid}) has ended; diagnose.yml shows why, and how to start it. "
        "Or choose another target with warren_load_fault_target."
    )


def target_plan(ask: FaultRequest) -> InjectionPlan:
    """Return the part of a plan that names the target, and its process if that is running."""
    record = ask.running_process()
    return {"name": ask.name, "pid": record.pid, "start_time": record.start_time} if record else {"name": ask.name}


def no_process(plan: InjectionPlan) -> MissedFault | None:
    """Return why a fault of the whole host could not reach Warren, or None if the target ran there when it began."""
    return None if "pid" in plan else MissedFault(f"{plan['name']} was not running", "diagnose.yml shows why.")


def signal_process(pid: int, start: str, signum: signal.Signals) -> bool:
    """Signal the process with this pid and start time, never a later process that reused the pid.

    Returns False if the process has ended. Raises OSError if permission is denied.
    """
    pidfd = None
    try:
        if sys.platform == "linux" and hasattr(os, "pidfd_open"):
            pidfd = os.pidfd_open(pid)  # a pidfd keeps referring to this process even if the pid is reused
        if process_table.start_time(pid) != start:
            return False
        if pidfd is not None:
            signal.pidfd_send_signal(pidfd, signum)  # type: ignore[attr-defined, unused-ignore]
        else:
            os.kill(pid, signum)
    except ProcessLookupError:
        return False
    finally:
        if pidfd is not None:
            os.close(pidfd)
    return True


class _SignalFault(FaultKind):
    """The base class of faults that send a signal to a supervised process."""

    number = signal.SIGKILL

    def refusal(self, ask: FaultRequest) -> str | None:
        try:
            record = target_process(ask)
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

    def prepare(self, ask: FaultRequest) -> InjectionPlan:
        record = target_process(ask)
        family = process_table.with_descendants([record.pid])
        serving_pid = next((pid for pid in family if traffic.sockets(pid, ask)), record.pid)
        wrapped_pid = 0 if serving_pid == record.pid else serving_pid
        return {"name": ask.name, "pid": record.pid, "start_time": record.start_time, "wrapped": wrapped_pid}

    def apply(self, plan: InjectionPlan) -> None:
        if not signal_process(plan["pid"], plan["start_time"], self.number):
            raise FaultError(
                f"No such process: {plan['name']} (process {plan['pid']}) ended before the fault; run the playbook "
                "again."
            )
        deadline = time.monotonic() + SIGNAL_TIMEOUT
        while self.lapse(plan) and time.monotonic() < deadline:
            time.sleep(0.01)

    def miss(self, plan: InjectionPlan) -> MissedFault | None:
        if not plan["wrapped"]:
            return None
        return MissedFault(
            f"the signal hit process {plan['pid']}, but Warren's connections belong to its child {plan['wrapped']}",
            "If warren_load_binary is a script, make it start Warren with exec.",
        )


class Kill(_SignalFault):
    """Kills the process with SIGKILL, so it cannot shut down cleanly. It stays down until it is restarted."""

    def lapse(self, plan: InjectionPlan) -> MissedFault | None:
        if not process_table.is_running(plan["pid"], plan["start_time"]):
            return None
        return MissedFault(f"process {plan['pid']} outlived SIGKILL", "Check the host for a disk that hangs.")

    def revert(self, plan: InjectionPlan) -> str:
        return f"{plan['name']} stays down until it is restarted"

    def remnants(self, plan: InjectionPlan) -> list[Remnant]:
        return []  # a kill changes nothing else on the host, and restarting the process is not part of its undo


class Pause(_SignalFault):
    """Freezes the process with SIGSTOP: its connections stay open, but it does not respond."""

    number = signal.SIGSTOP

    def lapse(self, plan: InjectionPlan) -> MissedFault | None:
        if _is_stopped(plan["pid"]):
            return None
        event = "was resumed" if process_table.is_running(plan["pid"], plan["start_time"]) else "ended"
        return MissedFault(f"process {plan['pid']} {event}", "Check what else signals that process, and run again.")

    def revert(self, plan: InjectionPlan) -> str:
        # SIGCONT is harmless if the process was never stopped.
        if signal_process(plan["pid"], plan["start_time"], signal.SIGCONT):
            return f"{plan['name']} is running again"
        return f"{plan['name']} has ended meanwhile"

    def remnants(self, plan: InjectionPlan) -> list[Remnant]:
        pid = plan["pid"]
        if _is_stopped(pid) and process_table.is_running(pid, plan["start_time"]):
            return [Remnant(f"{plan['name']} is still paused", f"kill -CONT {pid}")]
        return []


def _is_stopped(pid: int) -> bool:
    if process_table.has_proc():
        state = process_table.read_text(f"/proc/{pid}/stat").rpartition(")")[2]
    else:
        state = commands.output(["ps", "-o", "stat=", "-p", str(pid)])
    return state.strip().startswith("T")
