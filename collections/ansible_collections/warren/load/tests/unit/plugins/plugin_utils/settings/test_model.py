# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The type `Settings` describes what cluster_facts.derive() really returns."""

from __future__ import annotations

import types
import typing as t

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.settings.model import Settings

from .derived import facts, manager

EMPTY_IF_ABSENT = (".me", ".fault")
INVENTORY = {
    "groups": {"managers": ["10.0.0.1", "10.0.0.2", "10.0.0.3"], "workers": ["w1", "w2"], "generators": ["localhost"]},
    "files": ("/opt/warren",),
}
REAL = {"sandbox": False, "binary": "/opt/warren"}
CASES = {
    "sandbox": ({}, {}),
    "running sandbox": ({}, {"running": [manager({"managers": "1", "port_base": "17100", "clock_factor": "2"})]}),
    "endpoint": ({"endpoint": "10.0.0.1:8080"}, {}),
    "manager of an inventory": (REAL, {**INVENTORY, "host": "10.0.0.1", "local": False}),
    "leader fault": ({**REAL, "fault_target": "leader"}, INVENTORY),
    "worker fault": ({"fault_target": "worker"}, {}),
    "services file": ({"services_file": "/mine.yml"}, {"services_file": lambda path: "- {image: a, replicas: 2}"}),
    "values as text": ({"services": "7", "hold": "1m", "seed": "3", "profile": "yes", "defects": "a,b"}, {}),
    "invalid values": ({"services": "many", "hold": [], "scale": "huge"}, {}),
}


def mismatches(value, kind, path):
    """Return the path of each part of ``value`` that does not have its type in ``kind``."""
    origin, arguments = t.get_origin(kind), t.get_args(kind)
    if origin in (t.Union, types.UnionType):
        return min((mismatches(value, member, path) for member in arguments), key=len)
    if t.is_typeddict(kind) and isinstance(value, dict):
        if not value and path in EMPTY_IF_ABSENT:
            return []
        fields, marked = t.get_type_hints(kind), t.get_type_hints(kind, include_extras=True)
        required = {key for key in kind.__required_keys__ if t.get_origin(marked[key]) is not t.NotRequired}
        wrong = [f"{path}.{key}" for key in (required - value.keys()) | (value.keys() - fields.keys())]
        parts = [(value[key], fields[key], f"{path}.{key}") for key in value.keys() & fields.keys()]
        return wrong + [mismatch for part in parts for mismatch in mismatches(*part)]
    if origin in (list, dict) and isinstance(value, origin):
        items = value.items() if origin is dict else enumerate(value)
        return [mismatch for key, item in items for mismatch in mismatches(item, arguments[-1], f"{path}[{key}]")]
    return [] if kind is object or (kind, type(value)) in ((kind, kind), (float, int)) else [path]


@pytest.mark.parametrize("case", CASES)
def test_derive_returns_the_keys_and_types_of_settings(case):
    values, surroundings = CASES[case]
    found = facts({f"warren_load_{name}": value for name, value in values.items()}, **surroundings)
    assert bool(found["errors"]) == (case == "invalid values")
    assert mismatches(found, Settings, "") == []


def test_a_missing_key_an_unknown_key_and_a_wrong_type_are_found():
    found = facts() | {"unknown": 1, "services": True, "images": [None]}
    del found["fleet"]["count"]
    assert sorted(mismatches(found, Settings, "")) == [".fleet.count", ".images[0]", ".services", ".unknown"]
