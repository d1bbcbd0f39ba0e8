# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out whether a run that was killed can be resumed, and stop what is left of its engine."""

from __future__ import annotations

import os
import typing as t

from ...node.state import lock as locks
from ...node.state import state_folder
from ...records import defaults, journal
from ..engine.resuming import KilledInCleanup, finished_steps
from .create import Options

ARGUMENTS: dict[str, dict[str, object]] = {
    "run_id": {"type": "str", "required": True},
    "runs_dir": {"type": "path", "required": True},
    "lock_file": {"type": "path", "required": True},
    "steps": {"type": "list", "elements": "dict", "required": True},
    "services": {"type": "int", "required": True},
    "replicas": {"type": "int", "required": True},
    "image": {"type": "str", "default": defaults.IMAGE},
    "kinds": {"type": "str", "default": "", "no_log": True},
}
ENGINE_STOP_TIMEOUT = 15.0  # seconds to wait for a load generator to stop after its lease file is removed


def _create_options(params: dict[str, t.Any]) -> dict[str, t.Any]:
    """Return the create phase's options in the form that the journal stores."""
    return Options(
        params["run_id"], params["services"], params["replicas"], params["image"], kinds=params["kinds"]
    ).journaled()


def run(params: t.Any, check_mode: bool) -> t.Mapping[str, object]:
    run_id, runs_dir = params["run_id"], params["runs_dir"]
    if name_error := state_folder.name_error("warren_load_resume", run_id):
        return {"failed": True, "msg": name_error}
    folder = os.path.join(runs_dir, run_id)
    try:
        lock = locks.read(params["lock_file"])
        if lock is not None and lock.stale_reason(locks.uptime(), runs_dir) is None:
            if lock.run_id != run_id:
                raise locks.Locked(lock)
            return {"failed": True, "msg": f"Run {run_id} of {lock.owner} is still running: wait for it to end."}
        events = journal.read(os.path.join(folder, "journal.jsonl"))
        steps = [{**step, "asked": _create_options(params | step)} for step in params["steps"]]
        phases = finished_steps(run_id, events, steps)
        if not check_mode:
            locks.stop_abandoned_runs(runs_dir, ENGINE_STOP_TIMEOUT)
            lease = os.path.join(folder, "lease")
            if os.path.lexists(lease):
                os.unlink(lease)
    except (KilledInCleanup, locks.Locked) as error:
        return {"failed": True, "msg": str(error), "_advice": error.advice}
    except (ValueError, state_folder.StateFolderError) as error:
        return {"failed": True, "msg": str(error)}
    except OSError as error:
        return {"failed": True, "msg": f"The files of run {run_id} cannot be read: {error.filename}: {error.strerror}."}
    return {"phases": phases}
