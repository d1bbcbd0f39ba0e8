# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check a scenario against the settings of a run."""

from __future__ import annotations

import dataclasses
import json
import typing as t
from collections.abc import Iterator

from ...module_utils.judge.merging import merge
from ...module_utils.judge.rows import ObjectiveError
from ...module_utils.stats.summaries import PERCENTILES
from ..phases import PHASES, TASKS
from ..phases.step import Step
from ..settings.declarations import LATENCY_PLAN
from ..settings.model import Settings
from . import fault_steps, scenario_files
from .expansion import Derive, expand
from .scenario_files import Scenario

# The settings that size the latency test. Any two of them determine the third.


class PreparedScenario(t.TypedDict):
    """A scenario that was checked against the settings of a run."""

    name: str
    judge_as: str
    file: str
    steps: list[Step]
    objectives: list[dict[str, object]]  # the scenario's changes to the built-in objectives


def prepare(
    scenario: Scenario, settings: Settings, derive: Derive, built_in_objectives: list[t.Any]
) -> PreparedScenario:
    """Expand the scenario and check its objectives. Raises ScenarioError."""
    steps = expand(scenario, settings, derive)
    judge_as, roles = scenario.judge_as, set()
    for fault in fault_steps.faults_of(scenario):
        if not (role := fault.given.get("fault_target") or settings["fault_target"]):
            raise scenario.error(
                fault.source, None, "a fault needs a target: add `with: {fault_target: worker}`, or `leader`."
            )
        roles.add(role)
        # The objectives for creates and scheduling cannot apply to paced creates that run during a fault.
        if not fault_steps.is_steady(scenario, fault) and judge_as not in fault_steps.JUDGE_AS.values():
            judge_as = fault_steps.JUDGE_AS[role]
    scenario = dataclasses.replace(scenario, judge_as=judge_as)
    phases = {step["phase"] for step in steps}
    changes = _objectives(scenario, built_in_objectives)
    enabling_changes = fault_steps.objectives(built_in_objectives, judge_as, roles, phases) if roles else ()
    prepared = {
        "name": scenario.name,
        "judge_as": scenario.judge_as,
        "file": scenario.path,
        "steps": steps,
        "objectives": [
            *(row for row in enabling_changes if row["id"] not in {change.get("id") for change in changes}),
            *changes,
        ],
    }
    return json.loads(json.dumps(prepared, default=str))  # the round trip strips Ansible's data tags


def unused_setting_warnings(scenario: Scenario, typed: t.Collection[str], *, from_file: bool = True) -> Iterator[str]:
    """Yield a message for each command-line setting that has no effect in the scenario.

    ``typed`` holds the unprefixed names of the settings that were given with -e.
    """
    steps = [step for step in scenario.each_step() if step.phase != TASKS]
    for name in sorted(typed):
        phases = [
            phase for phase, definition in PHASES.items() if name in (*definition.settings, *definition.run_settings)
        ]
        readers = [step for step in steps if step.phase in phases]
        related_names = set(LATENCY_PLAN) if name in LATENCY_PLAN else {name}
        if name == "scenario_file" and not from_file:
            yield f"warren_load_{name} has no effect: this playbook runs scenario {scenario.name}. Use scenario.yml."
        elif name == scenario_files.ROUNDS and not _repeats_by_rounds(scenario.steps):
            yield f"warren_load_{name} has no effect: no step of scenario {scenario.name} has `repeat: {name}`."
        elif phases and not readers:
            yield f"warren_load_{name} has no effect: scenario {scenario.name} has no {' or '.join(phases)} step."
        elif readers and all(related_names & set(step.given) for step in readers):
            yield f"warren_load_{name} has no effect: {scenario.place(readers[0].source)} sets it in `with`."


def ignored_repeats(scenario: Scenario, entries: list[scenario_files.ScenarioEntry]) -> Iterator[str]:
    """Yield an error for each step that ignores the `repeat` key of its group.

    A step with a `beside` key runs in parallel with another step, and repeats only when that other step does.
    """
    for group in (entry for entry in entries if entry.steps):
        steps = {step.id: step for step in scenario.each_step(group.steps)}
        for step in steps.values() if group.source.get("repeat", 1) != 1 else ():
            if step.beside and step.beside not in steps:
                yield (
                    f"{scenario.place(group.source, 'repeat')}: `repeat` has no effect on step {step.id}, which runs "
                    f"whenever {step.beside} runs: move {step.beside} into this group."
                )
        yield from ignored_repeats(scenario, group.steps)


def _repeats_by_rounds(entries: list[scenario_files.ScenarioEntry]) -> bool:
    return any(
        entry.source.get("repeat") == scenario_files.ROUNDS or _repeats_by_rounds(entry.steps) for entry in entries
    )


def _objectives(scenario: Scenario, built_in: list[t.Any]) -> list[dict[str, t.Any]]:
    """Return the scenario's changes to the built-in objectives.

    A new objective needs only an id, a path, a unit and limits. Its other keys get defaults.
    """
    built_in_ids, changes = {row["id"] for row in built_in}, []
    for written_row in scenario.objectives:
        row = dict(written_row)
        if str(written_row.get("id")) not in built_in_ids and "path" in written_row:
            path = str(written_row["path"])
            step = next((step for step in scenario.each_step() if path.startswith(f"steps.{step.id}.")), None)
            last_part = path.rpartition(".")[2]
            defaults = {
                "label": str(written_row.get("id")).replace("-", " ").capitalize()[:22],
                "sentence": f"{path} is within its limits.",
                "source": f"scenario {scenario.name}",
                "statistic": last_part if last_part in (*PERCENTILES, "max", "mean", "rate") else "value",
                "direction": "below",
                "timed": not (step and step.tasks),
                "required": True,
            }
            row = defaults | row
        elif str(written_row.get("id")) in built_in_ids:
            # If a scenario mentions a built-in objective, enable that objective for the scenario.
            row.setdefault("scenarios", [scenario.judge_as])
        changes.append(row)
    try:
        merge(built_in, changes)
    except ObjectiveError as error:
        raise scenario_files.ScenarioError(str(error)) from error
    return changes
