"""Writes the files that follow from the phases: the scenario schema and the routes.

`make format` runs this. test_phase_files.py fails while a file is out of date.
"""

from __future__ import annotations

import json
import re
import sys
import typing as t
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
sys.path.insert(0, str(ROOT / "collections"))

from ansible_collections.warren.load.plugins.module_utils.judge.rows import SCENARIOS
from ansible_collections.warren.load.plugins.plugin_utils.phases import PHASE_OF_MODULE, PUBLIC_PHASES
from ansible_collections.warren.load.plugins.plugin_utils.plan import scenario_files

COLLECTION = ROOT / "collections/ansible_collections/warren/load"
Schema = dict[str, t.Any]


def mapping(properties: Schema, *required: str) -> Schema:
    return {"type": "object", "properties": properties, "required": list(required), "additionalProperties": False}


def text(description: str, **more: t.Any) -> Schema:
    return {"description": description, "type": "string", **more}


def settings(names: t.Iterable[str]) -> Schema:
    return mapping({name: {"description": f"The setting warren_load_{name}."} for name in names})


def schema() -> Schema:
    repeat = {
        "description": "How many times to run. `rounds` takes the number from warren_load_rounds.",
        "anyOf": [{"type": "integer", "minimum": 1}, {"const": scenario_files.ROUNDS}],
    }
    shared = {
        "id": text(
            "The step's name in the results. By default its phase.", pattern=f"^{scenario_files.STEP_ID.pattern}$"
        ),
        "repeat": repeat,
        "beside": text("The id of another step that starts together with this one."),
    }
    phases = [
        mapping(
            {"phase": {"const": name, "description": phase.title}, "with": settings(phase.settings), **shared}, "phase"
        )
        for name, phase in PUBLIC_PHASES.items()
    ]
    tasks = {
        "tasks": text("An Ansible task file, relative to this file."),
        "with": {"description": "Values that the tasks read as load_step.vars.", "type": "object"},
        "timeout": {"description": "Timeout of each task, such as 90 or 15m.", "type": ["number", "string"]},
    }
    steps = {"$ref": "#/$defs/steps"}
    kinds = [*phases, mapping(tasks | shared, "tasks"), mapping({"repeat": repeat, "steps": steps}, "steps")]
    top = {
        "name": text("The scenario's name. By default the file's name.", pattern=f"^{scenario_files.NAME.pattern}$"),
        "description": text("What the scenario is for."),
        "judge_as": text("The built-in scenario whose objectives apply.", enum=list(SCENARIOS)),
        "settings": {"description": "Default settings for the whole run.", **settings(scenario_files.SETTINGS)},
        "steps": steps,
        "objectives": {
            "description": "Changes to the built-in objectives, and new ones.",
            "type": "array",
            "items": {"type": "object", "required": ["id"]},
        },
    }
    return {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": "A warren.load scenario",
        **mapping(top, "steps"),
        "$defs": {"steps": {"type": "array", "minItems": 1, "items": {"anyOf": kinds}}},
    }


def runtime() -> str:
    content = (COLLECTION / "meta/runtime.yml").read_text(encoding="utf-8")
    for what, line in (("modules", "- {}"), ("action", "{}: {{action_plugin: warren.load._phase}}")):
        lines = "".join(f"    {line.format(module)}\n" for module in sorted(PHASE_OF_MODULE) if module[0] != "_")
        content = re.sub(
            rf"(?s)(# The {what} of the phases.*?\n).*?(    # end)", rf"\g<1>{lines}\g<2>", content, count=1
        )
    return content


def contents() -> dict[Path, str]:
    return {
        COLLECTION / "docs/scenario.schema.json": json.dumps(schema(), indent=1) + "\n",
        COLLECTION / "meta/runtime.yml": runtime(),
    }


if __name__ == "__main__":
    for path, wanted in contents().items():
        path.write_text(wanted, encoding="utf-8")
