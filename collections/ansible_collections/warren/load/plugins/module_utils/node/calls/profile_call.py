# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options and the work of module profile."""

from __future__ import annotations

import typing as t

from ...records import defaults
from ..processes import supervision
from ..processes.targets import Target
from ..profiler import profiler
from ..state import state_folder

ARGUMENTS: dict[str, dict[str, object]] = {
    "state": {"type": "str", "choices": ["taken", "started", "load", "settled", "stopped"], "default": "taken"},
    "dir": {"type": "path", "required": True},
    "run_id": {"type": "str"},
    "processes": {"type": "list", "elements": "dict", "default": []},
    "cpu_seconds": {"type": "float", "default": defaults.PROFILE_SECONDS},
    "interval": {"type": "float", "default": 0},
    "seconds": {"type": "float", "default": 3600},
    "fetch_to": {"type": "path"},
}
REQUIRED_IF = [("state", "started", ["run_id"])]


def run_action(params: dict[str, t.Any]) -> dict[str, object]:
    """Run the profiler action that the option ``state`` selects, and return the module's result."""
    targets = [Target(**raw) for raw in params["processes"]]
    folder, state = params["dir"], params["state"]
    for option in ("cpu_seconds", "interval", "seconds"):
        if params[option] < 0:
            raise supervision.SupervisionError(f"{option} is {params[option]:g}: give 0 or more.")
    if state == "taken":
        return {"changed": False, **profiler.capture_now(folder, targets, "now", params["cpu_seconds"])}
    if state == "started":
        timing = {name: params[name] for name in ("cpu_seconds", "interval", "seconds")}
        pid, replaced_run_id = profiler.start(folder, params["run_id"], targets, **timing)
        return {"changed": True, "pid": pid, "ended": replaced_run_id}
    if state == "settled":
        return {"changed": False, "taken": profiler.capture_after_removal(folder)}
    if state == "load":
        return {"changed": profiler.notify_load_start(folder)}
    if params["run_id"]:
        return {"changed": True, "ended": params["run_id"], **profiler.collect(folder, params["run_id"])}
    stopped_run_id = profiler.stop(folder)
    supervision.remove([folder])
    return {"changed": bool(stopped_run_id), "ended": stopped_run_id}


def run(params: dict[str, t.Any], check_mode: bool) -> dict[str, object]:
    """Return the module's result."""
    if check_mode:
        return {"changed": params["state"] == "started"}
    try:
        return run_action(params)
    except supervision.SupervisionError as error:
        return {"failed": True, "msg": str(error), "log_tail": error.log_tail}
    except state_folder.StateFolderError as error:
        return {"failed": True, "msg": str(error)}
    except OSError as error:
        folder = error.filename or params["dir"]
        return {"failed": True, "msg": f"Profiles cannot be kept in {folder}: {error.strerror}."}
    except TypeError as error:
        return {"failed": True, "msg": f"processes: {error}."}
