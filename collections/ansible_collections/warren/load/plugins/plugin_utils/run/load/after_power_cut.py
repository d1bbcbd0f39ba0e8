# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""End a run whose only manager stays down after the fault `power_loss`.

That fault exists only in the sandbox, so the controller can read the journal and the manager's files itself.
It does the write check on those files, and the run skips the cleanup.
"""

from __future__ import annotations

import math
import time
from pathlib import Path

from ....module_utils.node.faults.fault_kinds import POWER_LOSS
from ....module_utils.node.processes.loop_disk import DISK
from ....module_utils.records import journal
from ....module_utils.records.measurements.faults import HostFault
from ....module_utils.records.shapes import load
from ....module_utils.records.unreadable import UnreadableTally
from ...measure.faults import file_check, write_check
from ...measure.faults.fault_exits import stays_down
from ...phases.step import Step
from ...settings.cluster import sandbox_network
from ..run import Run
from ..stage_host import StageError
from ..state import Result, TargetedFault


def fatal_cut(run: Run) -> TargetedFault | None:
    """Return the power cut that left the cluster without a manager: a final one, or one whose restart failed."""
    for fault in run.state.faults.values():
        if any(row["kind"] == POWER_LOSS and stays_down(load(HostFault, row)) for row in fault["rows"]):
            return fault
    return None


def check_files(run: Run, step: Step, cut: TargetedFault) -> Result:
    """Return the record of the step `audit_writes`, and add the canaries' part to that of the cut's `probe` step."""
    probe_key, damage = run.schedule.step(cut["step"])["fault"]["keys"]["probe"], UnreadableTally()
    row = cut["rows"][0]
    since = math.inf if row["evidence"].get("miss") else row["began"] - write_check.WINDOW
    try:
        events = journal.read(Path(run.work_dir, "journal.jsonl"), damage.callback_for("journal.jsonl"))
        outcome = file_check.check(_node_dir(run, cut["target"]) / DISK, events, probe_key, since)
    except OSError as error:
        raise StageError(f"The writes cannot be checked: {error.filename}: {error.strerror}.") from error
    if damage.rows() and not (outcome.load.lost or outcome.canaries.lost):
        raise StageError("The writes cannot be checked, because the run's journal has unreadable records: run again.")
    if "measurements" in (polls := run.state.records.get(probe_key, {})):
        run.state.records[probe_key] = polls | {"measurements": polls["measurements"] | {"canaries": outcome.canaries}}
    duration = round(time.monotonic() - run.state.began[step["key"]], 3)
    return {"measurements": {"manager": cut["target"], "duration": duration, **outcome.load}}


def _node_dir(run: Run, manager: str) -> Path:
    settings, network = run.settings, run.settings["_network"]
    if settings["sandbox"]:
        return Path(settings["dir"], manager)
    return Path(sandbox_network.node_dir(network["directory"], network["name"], settings["name"], manager))
