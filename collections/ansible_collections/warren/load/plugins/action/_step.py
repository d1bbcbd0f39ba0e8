# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What comes before and after a step. Documented in plugins/modules/_step.py."""

from __future__ import annotations

import json
import math
import re
import reprlib
import shlex
import time
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.engine.journal import BEGINS, ENDED
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import number
from ansible_collections.warren.load.plugins.module_utils.units import UNITS
from ansible_collections.warren.load.plugins.plugin_utils._phases import TASKS
from ansible_collections.warren.load.plugins.plugin_utils._phases.step import Step
from ansible_collections.warren.load.plugins.plugin_utils._run.lanes import MAIN
from ansible_collections.warren.load.plugins.plugin_utils._run.run_lanes import lanes_of
from ansible_collections.warren.load.plugins.plugin_utils._run.run_state import RunState
from ansible_collections.warren.load.plugins.plugin_utils.actions.argument_specs import documented_spec
from ansible_collections.warren.load.plugins.plugin_utils.actions.progress import ReachingAction

SPEC = documented_spec(__name__)
NAME = re.compile(r"[a-z][a-z0-9_]{0,39}")
MOST_MEASUREMENTS = 100


class ActionModule(ReachingAction):
    def act(self, task_vars: dict[str, t.Any]) -> dict[str, t.Any]:
        options = self.validate_argument_spec(SPEC)[1]
        self._run, step = RunState(task_vars, self._templar, self._loader), options["step"]
        self._lanes = lanes_of(self._run, task_vars["inventory_hostname"])
        result: dict[str, t.Any] = {}
        if options["state"] == "begun":
            result = self._begin(step, task_vars)
        elif options["state"] == "recorded":
            result = self._record(step, options["measurements"], task_vars["load_step_begun"]["clock"])
        elif options["state"] == "ended":
            self._end(step, ran=bool(task_vars["load_step_begun"].get("runs")))
        elif options["state"] == "awaited":
            for lane in (MAIN, *self._run.schedule.companions):
                self._lanes.wait("never", lane)
        else:
            self._lanes.close()
        return {"changed": False, **result}

    def _begin(self, step: Step, task_vars: dict[str, t.Any]) -> dict[str, t.Any]:
        if task_vars["load_trouble"] and not (step["after_failure"] and task_vars["load_records"]):
            return {"runs": False}
        if step["companions"] and not task_vars.get("load_companions"):
            remedy = "use playbook warren.load.scenario, which provides a companion host for each parallel step"
            return {"failed": True, "msg": f"Other steps must run beside step {step['id']}: {remedy}."}
        if step["beside"] and not self._lanes.wait(f"{step['beside']}.begun", MAIN):
            return {"runs": False}
        self._lanes.busy_for(self._run.schedule.deadline(step) + self._run.sharing_time(step))
        self._lanes.signal(f"{step['key']}.begun")
        if step["tasks"]:
            self._journal(step, event=BEGINS)
        return {"runs": True, "clock": time.monotonic()}

    def _record(self, step: Step, measurements: t.Any, began: float) -> dict[str, t.Any]:
        """The result of a step with a task file. A module journals its own."""
        if step["phase"] != TASKS:
            self._journal(step, event=ENDED, result={})
            return {"measurements": measurements}
        try:
            result = {"measurements": {"duration": round(time.monotonic() - began, 3), **_checked(measurements)}}
        except ValueError as error:
            return {"failed": True, "msg": f"{step['tasks']}: load_step_measurements {error}"}
        self._journal(step, event=ENDED, result=result)
        return result

    def _end(self, step: Step, *, ran: bool) -> None:
        for name in step["touches"] if ran else ():
            self._write(name, "")
        self._lanes.signal(f"{step['key']}.ended")
        hosts = {one["key"]: one["host"] for one in self._run.schedule.steps}
        for key in step["companions"] if ran else ():
            self._lanes.wait(f"{key}.ended", hosts[key])

    def _journal(self, step: Step, **event: t.Any) -> None:
        line = json.dumps({"t": round(time.time(), 6), "phase": step["phase"], "step": step["key"], **event})
        self._write("journal.jsonl", f"{line}\n")

    def _write(self, name: str, text: str) -> None:
        """Append to a file of the run on the generator. The next module reports a disk that cannot be written."""
        path = Path(self._run.var("load_work_dir"), name)
        folder, file, content = (shlex.quote(str(word)) for word in (path.parent, path, text))
        self._low_level_execute_command(f"umask 077; mkdir -p {folder} && printf %s {content} >>{file}")


def _checked(given: t.Any) -> dict[str, t.Any]:
    """The user's measurements as numbers. ValueError completes a sentence about load_step_measurements."""
    if not isinstance(given, dict) or len(given) > MOST_MEASUREMENTS:
        raise ValueError(f"must be a mapping of at most {MOST_MEASUREMENTS} numbers, such as {{size: 12.5}}.")
    found: dict[str, t.Any] = {}
    for name, entry in given.items():
        if not NAME.fullmatch(str(name)):
            raise ValueError(f"has the name {reprlib.repr(name)}: use lower-case letters, digits and underscores.")
        value, unit = (entry.get("value"), entry.get("unit")) if isinstance(entry, dict) else (entry, None)
        if isinstance(entry, dict) and str(unit) not in UNITS:
            raise ValueError(f"gives {name} the unit {reprlib.repr(unit)}: use one of {', '.join(UNITS)}.")
        try:
            amount = math.nan if isinstance(value, bool) else float(t.cast("float", value))
        except (TypeError, ValueError, OverflowError):
            amount = math.nan
        if not math.isfinite(amount):
            raise ValueError(f"has no number for {name}: give a number, or {{value: NUMBER, unit: UNIT}}.")
        found[str(name)] = number(amount, str(unit), 1) if unit else amount
    return found
