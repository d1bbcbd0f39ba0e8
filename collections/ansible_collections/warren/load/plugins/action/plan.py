# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Print what a run will do. Documented in plugins/modules/plan.py."""

from __future__ import annotations

import datetime as dt
import time
import typing as t

from ansible_collections.warren.load.plugins.module_utils.objectives.merging import merge
from ansible_collections.warren.load.plugins.module_utils.objectives.rows import (
    ObjectiveError,
)
from ansible_collections.warren.load.plugins.plugin_utils._released.planning import (
    make_plan,
    plan_facts,
    plan_warnings,
    schedule_of,
)
from ansible_collections.warren.load.plugins.plugin_utils._run import unfinished
from ansible_collections.warren.load.plugins.plugin_utils.actions.argument_specs import documented_spec
from ansible_collections.warren.load.plugins.plugin_utils.actions.controlling import ControllerAction
from ansible_collections.warren.load.plugins.plugin_utils.hosts import expiry
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import plan_lines, render
from ansible_collections.warren.load.plugins.plugin_utils.report.screen import show, verbose
from ansible_collections.warren.load.plugins.plugin_utils.results.earlier_runs import with_containers
from ansible_collections.warren.load.plugins.plugin_utils.results.redaction import known_to
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import plain, run_folder
from ansible_collections.warren.load.plugins.plugin_utils.scenario.short_plan import overflow, short_plan

_OF_THE_RUN = ("cluster", "scale", "replicas", "image", "dialect", "keep")
_POSITIVE = (
    "services",
    "replicas",
    "latency_calls",
    "latency_rate",
    "latency_window",
    "create_concurrency",
    "await_deadline",
    "clock_factor",
)


class ActionModule(ControllerAction):
    spec = documented_spec(__name__)

    def act(self, options: dict[str, t.Any], task_vars: dict[str, t.Any]) -> dict[str, t.Any]:
        """Make the plan, print it, and keep it until there are results."""
        # Masking must change neither the keys of steps nor a path.
        options = plain(options) | {name: options[name] for name in ("steps", "results_dir", "work_dir")}
        options["containers"] = options["containers"] or options["services"] * options["replicas"]
        for name in _POSITIVE:
            if options[name] <= 0:
                return {"failed": True, "msg": f"{name} is {options[name]}: it must be greater than 0."}
        try:
            rows = merge(options["objectives"], options["objective_changes"])
        except ObjectiveError as error:
            return {"failed": True, "msg": str(error)}
        options["objectives"] = rows
        options["steps"] = schedule_of(options).steps
        folder = run_folder(options["results_dir"], options["run_id"])
        options["results_path"] = str(folder)
        options["earlier"] = []
        if options["real_workers"] and all(step["rounds"] == 1 for step in options["steps"]):
            options["earlier"] = with_containers(
                options["results_dir"], options["cluster"], at_hand=options["image_at_hand"]
            )
        plan = make_plan(options)
        too_long = expiry.refusal(task_vars, plan["seconds"]["total"][1], dt.datetime.now(dt.UTC))
        if too_long and not self._task.check_mode:
            return {"failed": True, "msg": too_long}
        if too_long:
            plan["notes"].append(f"A run would be refused now: {too_long}")
        name = options["name"] or options["scenario"]
        title = f"Plan of run {options['run_id']}, scale {options['scale']}"
        facts = plan_facts(options, plan)
        plan["facts"] = [{"label": label, "text": text} for label, text in facts]
        lines = plan_lines(facts, plan["notes"], options["marks"], title)
        if self._task.check_mode or verbose():
            show(lines)
        else:
            warnings = plan_warnings(options)
            show(short_plan(facts, warnings, title) + overflow(warnings))
        if options["work_dir"] and not self._task.check_mode:
            run = {"id": options["run_id"], "started": time.time(), **{key: options[key] for key in _OF_THE_RUN}}
            run |= {"scenario": name, "services": plan["services"], "containers": plan["containers"]}
            run |= {key: options[key] for key in ("settings", "digests") if options[key] is not None}
            begun = {"run": run, "marks": options["marks"], "plan": plan}
            begun = plain(begun, secrets=known_to(task_vars, self._templar.template))
            unfinished.begin(
                folder, begun | {"work_dir": options["work_dir"], "steps": unfinished.outline(options["steps"])}
            )
        return {
            "changed": False,
            "plan": plan,
            "lines": render(lines).splitlines(),
            "results_path": str(folder),
            "run_id": options["run_id"],
            "scale": options["scale"],
            "scenario": name,
        }
