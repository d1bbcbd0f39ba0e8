# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derive a module's argument spec from the dataclass of its options, and check their limits."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Mapping

from ...api.channel import MODES
from ...records import defaults, limits
from ...text import untrusted

if t.TYPE_CHECKING:
    from _typeshed import DataclassInstance

Arguments = dict[str, dict[str, object]]
PATH: dict[str, object] = {"type": "path"}
NO_LOG: dict[str, object] = {"no_log": True}
FLAG: dict[str, object] = {"type": "bool", "default": False}
CONNECTION: Arguments = {
    "managers": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            "name": {"type": "str", "required": True},
            "api_address": {"type": "str", "required": True},
            "raft_address": {"type": "str"},
        },
    },
    "dialect": {"type": "str", "choices": ["auto", "tasks", "containers"], "default": defaults.DIALECT},
    "tls": {"type": "str", "choices": list(MODES), "default": defaults.TLS},
    "ca_file": {"type": "path"},
    "tls_name": {"type": "str", "default": defaults.TLS_NAME},
    "client_cert_file": {"type": "path"},
    "client_key_file": {"type": "path"},
    "pin_file": {"type": "path"},
    "follow_unlisted": {"type": "bool", "default": defaults.FOLLOW_UNLISTED},
}
RUN: Arguments = {
    "run_id": {"type": "str", "required": True},
    "work_dir": {"type": "path", "required": True},
    "deadline": {"type": "float", "default": 300.0},
    "step": {"type": "str"},
    "run_dir": {"type": "path"},
    "limits": {"type": "dict"},
    "_masked": {"type": "str", "no_log": True},
    "_job": {"type": "dict"},
}


def spec_of(kind: type[DataclassInstance], refinements: Mapping[str, Mapping[str, object]]) -> Arguments:
    """Return the spec of the connection and of the fields of ``kind``.

    ``refinements`` has what a field cannot say, such as its choices, and the options that are not fields.
    """
    hints = t.get_type_hints(kind)
    fields = [field for field in dataclasses.fields(kind) if field.name != "check_mode"]
    spec = {field.name: _option(field, hints[field.name]) for field in fields} | CONNECTION
    return spec | {name: {**spec.get(name, {}), **refined} for name, refined in refinements.items()}


def limit_error(options: Mapping[str, object]) -> str:
    """Return why a module's options are past a limit, or "" if they are not."""
    return limits.option_error(options) or next(iter(_kinds_errors(options)), "")


def _kinds_errors(options: Mapping[str, t.Any]) -> list[str]:
    try:
        kinds = untrusted.load_json(options.get("kinds") or "[]", "kinds")
        sizes = [(max(0, kind.get("weight", 1)), kind["replicas"]) for kind in kinds]
        total_weight = sum(weight for weight, _replicas in sizes)
        if not total_weight <= limits.MAX_SERVICES:
            return [f"kinds: the weights add up to more than {limits.MAX_SERVICES}: lower them all."]
        if error := limits.option_error({"replicas": max((replicas for _weight, replicas in sizes), default=0)}):
            return [f"kinds: {error}"]
        # Only whole turns through the kinds count, so that no load is refused that the controller has accepted.
        turns = options.get("services", 0) // max(1, total_weight)
        containers = turns * sum(weight * replicas for weight, replicas in sizes)
    except untrusted.TooLarge as too_deep:
        return [str(too_deep)]
    except (TypeError, ValueError, KeyError, AttributeError):
        return []  # workload() says what is wrong with their form
    return limits.excess("services and kinds", containers, "containers", limits.MAX_CONTAINERS)


def _option(field: dataclasses.Field[object], hint: object) -> dict[str, object]:
    if type(None) in t.get_args(hint):
        return _type(t.get_args(hint)[0])
    default = field.default if field.default_factory is dataclasses.MISSING else field.default_factory()
    return _type(hint) | ({"required": True} if default is dataclasses.MISSING else {"default": default})


def _type(hint: object) -> dict[str, object]:
    if t.get_origin(hint) is list:
        return {"type": "list", "elements": _type(t.get_args(hint)[0])["type"]}
    return {"type": next((kind.__name__ for kind in (str, int, float, bool) if hint is kind), "dict")}
