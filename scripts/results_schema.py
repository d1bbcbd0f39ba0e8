"""Writes docs/results.schema.json from the types in plugin_utils/results/model.py and the records that they hold.

    .venv/bin/python scripts/results_schema.py

A key's description is its `Doc(...)`, and an object's is its docstring. test_results_schema.py fails while the file is
out of date.
"""

from __future__ import annotations

import dataclasses
import json
import re
import sys
import typing as t
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
sys.path.insert(0, str(ROOT / "collections"))

from ansible_collections.warren.load.plugins.module_utils.judge.model import Judgement
from ansible_collections.warren.load.plugins.module_utils.node.profiler.profiling import MOMENTS
from ansible_collections.warren.load.plugins.module_utils.records import shapes
from ansible_collections.warren.load.plugins.module_utils.records.figures import Figure, Spread
from ansible_collections.warren.load.plugins.module_utils.records.measurements.profiles import Capture, Site
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.plugin_utils.measure.containers.anatomy import MEANING
from ansible_collections.warren.load.plugins.plugin_utils.results import model
from ansible_collections.warren.load.plugins.plugin_utils.results.loader import SCHEMA

FILE = ROOT / "collections/ansible_collections/warren/load/docs/results.schema.json"
Schema = dict[str, t.Any]

TYPES = {str: "string", bool: "boolean", int: "integer", float: "number"}
NUMBER, MEASURED = {"$ref": "#/$defs/number"}, {"$ref": "#/$defs/measured"}
# Records are in $defs under the name of their class, except for these. Other types are written where they are used.
NAMES: dict[type, str] = {Figure: "number", Judgement: "judgement"}
GENERAL: Schema = {
    "quantity": {
        "description": "A bare number or a measured number. Null if it was not measured.",
        "if": {"type": "object"},
        "then": NUMBER,
        "else": {"type": ["number", "null"]},
    },
    "measured": {
        "description": "A result of a phase: a number, a distribution, a text, or a list or mapping of those.",
        "if": {"type": "object", "required": ["value"]},
        "then": NUMBER,
        "else": {
            "if": {"type": "object", "required": ["p50"]},
            "then": {"$ref": "#/$defs/spread"},
            "else": {"items": MEASURED, "additionalProperties": MEASURED},
        },
    },
}

# What holds of the results of every run, although the loader does not insist on it.
CLOSED, NATURAL = {"additionalProperties": False}, {"minimum": 0}
MARKS = {"items": {"enum": ["simulator", "hollow", "shared-host"]}}
OBJECT_RULES: dict[type, Schema] = {
    **dict.fromkeys((model.Results, model.Timeline, model.TimelineInterval, model.AnatomyRow), CLOSED),
    **dict.fromkeys((model.FindingRow, model.RunJudgement, model.Truncation), CLOSED),
    model.Environment: {"required": ["controller", "program", "hosts"]},
    model.TestedProgram: {"required": ["name", "sha256", "version", "simulator"]},
    Figure: {"required": ["value", "unit"], **CLOSED},
    Spread: {"required": ["p50", "p99"], "additionalProperties": NUMBER},
    Measurements: {"additionalProperties": {"type": ["object", "null"], "additionalProperties": MEASURED}},
    Judgement: {
        **CLOSED,
        "if": {"properties": {"verdict": {"const": "not judged"}}},
        "then": {"properties": {"level": {"type": "null"}, "note": {"minLength": 1}}},
        "else": {"properties": {"level": {"type": "string"}, "value": {"type": "number"}}},
    },
}
KEY_RULES: dict[type, dict[str, Schema]] = {
    model.Results: {"schema": {"const": SCHEMA}},
    model.RunInfo: {
        "id": {"pattern": "^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$"},
        "scale": {"enum": ["small", "medium", "large", "massive", "custom"]},
        **dict.fromkeys(("services", "replicas", "containers"), NATURAL),
        "per_node": {"minimum": 1},
        "fail_at": {"enum": ["acceptable", "missed", "critical"]},
        "digests": {"additionalProperties": {"type": "string", "pattern": "^[0-9a-f]{64}$"}},
        "marks": MARKS,
    },
    model.TimelineInterval: {"kind": {"enum": ["fault", "outage", "leader", "node", "phase", "replicas"]}},
    model.AnatomyRow: {"step": {"enum": list(MEANING)}},
    model.FindingRow: {"severity": {"enum": ["problem", "warning", "note"]}, "sentence": {"minLength": 1}},
    model.RunJudgement: {"counts": {"additionalProperties": {"type": "integer", **NATURAL}}},
    model.Truncation: {"kept": NATURAL, "of": {"minimum": 1}},
    Measurements: {"steps": {"additionalProperties": MEASURED}},
    Capture: {
        "kind": {"enum": ["manager", "worker"]},
        "moment": {"enum": list(MOMENTS)},
        "profile": {"enum": ["heap", "allocs", "goroutine", "cpu", "mutex", "block"]},
    },
    Site: {"kind": {"enum": ["cpu", "heap", "goroutines", "calls", "scheduler", "worker", "disk"]}},
    Judgement: {
        "id": {"pattern": "^[a-z0-9]+(-[a-z0-9]+)*$"},
        "label": {"maxLength": 60},
        "direction": {"enum": ["below", "above", "equal"]},
        "by": {"enum": ["", "point", "interval"]},
        "level": {"enum": ["target", "acceptable", "missed", "critical", None]},
        "limits": {"propertyNames": {"enum": ["target", "acceptable", "critical"]}},
        "marks": MARKS,
    },
}


class Definitions:
    """Turns shapes into schemas, and collects the objects that they refer to."""

    def __init__(self) -> None:
        self.by_name: Schema = {}
        self._names: dict[type, str] = {}

    def of_object(self, kind: type) -> Schema:
        fields, rules = shapes.fields_of(kind), KEY_RULES.get(kind, {})
        is_record = dataclasses.is_dataclass(kind)
        schema: Schema = {"description": " ".join(doc.replace("``", "").split())} if (doc := _docstring(kind)) else {}
        schema["type"] = "object"
        if required := [key for key, shape in fields.items() if shape.required]:
            schema["required"] = required
        schema["properties"] = {
            key: self._described(shape, may_be_null=is_record and not shape.required) | rules.get(key, {})
            for key, shape in fields.items()
        }
        return schema | OBJECT_RULES.get(kind, {})

    def _described(self, shape: shapes.Shape, *, may_be_null: bool = False) -> Schema:
        schema = self._of(dataclasses.replace(shape, nullable=shape.nullable or may_be_null))
        unit = f"In {shape.unit}." if isinstance(shape, shapes.Leaf) and shape.unit not in ("", "1") else ""
        description = " ".join(filter(None, (shape.doc, unit, schema.pop("description", ""))))
        return ({"description": description} if description else {}) | schema

    def _of(self, shape: shapes.Shape) -> Schema:
        if _is_quantity(shape):
            return {"$ref": "#/$defs/quantity"}
        schema = self._without_null(shape)
        if not (shape.nullable and schema):
            return schema
        if "type" in schema:
            return schema | {"type": [schema["type"], "null"]}
        if "enum" in schema:
            return {"enum": [*schema["enum"], None]}
        return {"if": {"type": "null"}, "else": schema}  # unlike anyOf, this lets a validator name the wrong key

    def _without_null(self, shape: shapes.Shape) -> Schema:
        match shape:
            case shapes.Leaf():
                return {"enum": list(shape.choices)} if shape.choices else {"type": TYPES[shape.kind]}
            case shapes.Items():
                return {"type": "array", "items": self._described(shape.of)}
            case shapes.Each():
                values = self._described(shape.of)
                return {"type": "object"} | ({"additionalProperties": values} if values else {})
            case shapes.Either():
                return {"anyOf": list(map(self._described, shape.options))}
            case shapes.Fields() if dataclasses.is_dataclass(shape.kind) or shape.kind in NAMES:
                return {"$ref": f"#/$defs/{self.define(shape.kind)}"}
            case shapes.Fields():
                return self.of_object(shape.kind)
        return {}

    def define(self, kind: type) -> str:
        """Add an object to the definitions, and return its name."""
        if kind not in self._names:
            name = NAMES.get(kind) or re.sub(r"(?<=[a-z])(?=[A-Z])", "_", kind.__name__).lower()
            if name in (*self._names.values(), *GENERAL):
                name = f"{kind.__module__.rpartition('.')[2]}_{name}"
            self._names[kind] = name  # before its fields, which may refer to it
            self.by_name[name] = self.of_object(kind)
        return self._names[kind]


def _docstring(kind: type) -> str:
    """Return the docstring of a class, unless dataclasses made it up."""
    doc = kind.__doc__ or ""
    return "" if doc.partition("(")[0] == kind.__name__ else doc


def _is_quantity(shape: shapes.Shape) -> bool:
    """Return whether a release may have stored the field either as a bare number or as a Figure."""
    if isinstance(shape, shapes.Fields):
        return shape.kind is Figure
    return isinstance(shape, shapes.Leaf) and bool(shape.unit) and not shape.required


def _dumped(value: object, indent: str = "", name: str = "") -> str:
    """Return JSON in which each schema without properties has one line."""
    line = json.dumps(value, ensure_ascii=False)
    if not isinstance(value, dict) or (name != "properties" and '"properties": {' not in line):
        return line
    inner = f"{indent}  "
    members = ",\n".join(f"{inner}{json.dumps(key)}: {_dumped(child, inner, key)}" for key, child in value.items())
    return f"{{\n{members}\n{indent}}}"


def text() -> str:
    definitions = Definitions()
    definitions.define(Figure)
    schema = {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "$id": f"warren.load/results/{SCHEMA}",
        "$comment": "Generated by scripts/results_schema.py.",
        "title": "Results of one load test run (results.json)",
        **definitions.of_object(model.Results),
    }
    return _dumped(schema | {"$defs": dict(sorted((GENERAL | definitions.by_name).items()))}) + "\n"


if __name__ == "__main__":
    FILE.write_text(text(), encoding="utf-8")
