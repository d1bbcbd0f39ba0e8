# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fault `restart`: kill a manager, and later run the same command on the same data.

Module `process` saves each manager's command beside its pid file. The command runs again under that pid file, so
samplers and cleanup find the new process.
"""

from __future__ import annotations

import os
import time
from dataclasses import replace

from ...records.measurements.faults import Proof
from ..processes import embedded_runtime, identity, supervision, warren_command
from ..state import state_folder, trusted_paths
from ..system import process_program, process_table
from .kind import FaultError, FaultRequest, InjectionPlan, MissedFault
from .process import Kill


class Restart(Kill):
    """Kills a manager with SIGKILL. Reverting starts it again under its pid file, where samplers and cleanup find it.

    If the new process exits, that is evidence about Warren, and the fault is undone all the same.
    """

    revert_timeout = 60.0  # as for a manager's first start

    def __init__(self) -> None:
        self._observed = Proof()
        self._environment: dict[str, str] = {}  # kept in memory, because a node inherits its caller's secrets

    def refusal(self, ask: FaultRequest) -> str | None:
        if ask.node:
            return (
                f"Fault `{ask.kind}` cannot start {ask.name} again as you did, because these playbooks did not start "
                "it: set warren_load_fault to `pause`, or start a cluster with playbook cluster-up."
            )
        if refusal := super().refusal(ask):
            return refusal
        if supervision.saved_command(ask.pid_file) is None:
            return (
                f"Fault `{ask.kind}` needs the command that started {ask.name}, which is saved only for managers, and "
                "since release 0.7.0: replace the cluster with playbooks cluster-down and cluster-up, which loses its "
                "services."
            )
        owner = os.stat(supervision.command_file(ask.pid_file)).st_uid
        if owner != os.geteuid():
            return (
                f"Fault `{ask.kind}` would start {ask.name} as another user: run the playbook as "
                f"{trusted_paths.user_name(owner)}, who started the cluster."
            )
        return None

    def prepare(self, ask: FaultRequest) -> InjectionPlan:
        program = supervision.saved_command(ask.pid_file)
        if program is None:
            raise FaultError(str(self.refusal(ask)))
        data_dir = warren_command.parse(process_program.arguments(program.argv)).data_dir
        return {
            **super().prepare(ask),
            "pid_file": ask.pid_file,
            "data_dir": os.path.join(program.chdir or "", data_dir),
        }

    def apply(self, plan: InjectionPlan) -> None:
        variables = (os.fsdecode(entry).partition("=") for entry in process_table.environment(plan["pid"]))
        self._environment = {name: value for name, _equals, value in variables if name.isidentifier()}
        super().apply(plan)
        embedded_runtime.kill_daemon(plan["pid_file"])  # it has files open in the data folder
        self._observed.snapshot = has_snapshot(plan["data_dir"])
        self.after_kill(plan)

    def after_kill(self, plan: InjectionPlan) -> None:
        """Act on the data of the dead process, before it starts again. Raises FaultError or OSError."""

    def revert(self, plan: InjectionPlan) -> str:
        name, old_record = plan["name"], identity.read_record(plan["pid_file"])
        program = supervision.saved_command(plan["pid_file"])
        if not (old_record and program) or (old_record.pid, old_record.start_time) != (plan["pid"], plan["start_time"]):
            return self._not_started(MissedFault(f"something else stopped or started {name}", "Run again."))
        if old_record.is_running:
            return f"{name} is still running"
        environment, began = {**self._environment, **program.environment}, time.monotonic()
        program = replace(program, environment=environment, ready_timeout=self.revert_timeout)
        try:
            start_up_seconds = supervision.restart(program, old_record)
        except (supervision.SupervisionError, state_folder.StateFolderError, OSError) as error:
            if not (isinstance(error, supervision.SupervisionError) and error.crash):
                return self._not_started(MissedFault(f"its host could not start {name} again", str(error)))
            self._observed.crash, start_up_seconds = error.crash, time.monotonic() - began
        self._observed |= Proof(started=True, start_up=round(start_up_seconds, 3))
        return f"{name} was started again" + (", and exited" if self._observed.crash else "")

    def observed(self) -> Proof:
        return self._observed

    def _not_started(self, miss: MissedFault) -> str:
        """Note in the evidence that the manager was not started again, and return the reason."""
        if self._observed.started is None:  # revert() may be called repeatedly
            self._observed |= Proof(started=False, miss=miss)
        return miss.reason


def has_snapshot(data_dir: str) -> bool | None:
    """Return whether a manager's data has a complete snapshot, or None if its folder for them cannot be read."""
    try:  # hashicorp/raft writes each snapshot to a folder NAME.tmp, and then renames that
        with os.scandir(os.path.join(data_dir, "snapshots")) as entries:
            return any(entry.is_dir() and not entry.name.endswith(".tmp") for entry in entries)
    except OSError:
        return None
