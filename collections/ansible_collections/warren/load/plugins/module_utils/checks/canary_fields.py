# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fields with which a canary is created and updated, and their comparison with a reply.

A canary has every field that Warren v1.6.0 returns unchanged. That leaves out the command, the volumes, the stop
timeout, the start period and the newer update options, which it drops. The health check runs a command, because v1.6.0
invents the path and the port of the other kinds.
"""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.common import canaries
from ansible_collections.warren.load.plugins.module_utils.common.workload import REPLICATED

if t.TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

Fields = dict[str, t.Any]  # the arguments of a protobuf message

_EXEC = 2  # a value of HealthCheck.Type
_MIB = 2**20


class Difference(t.NamedTuple):
    """A field of a reply that does not have the value that was written. None stands for a key that is not set."""

    field: str
    returned: object
    written: object


def initial(name: str, number: int, dialect: Dialect, *, own_cluster: bool) -> Fields:
    """Return the fields of a run's nth canary. On a user's cluster, it claims no port and names no network."""
    fields: Fields = {
        "name": name,
        "image": f"{canaries.IMAGE}:{number}",
        "replicas": 0,
        "mode": REPLICATED,
        "env": {"KEPT": f"n={number}", "CHANGED": f"old {number}", "REMOVED": str(number)},
        # The other strategies deploy through a second service, which the cleanup would not know.
        "deploy_strategy": ("rolling", "blue-green", "canary")[number % 3 if own_cluster else 0],
        "update_config": {
            "parallelism": 1 + number % 5,
            "delay_seconds": 11 + number,
            "failure_action": ("pause", "rollback", "continue")[number % 3],
        },
        "restart_policy": {
            "condition": ("on-failure", "always", "never")[number % 3],
            "max_attempts": 2 + number % 7,
            "delay_seconds": 3 + number,
        },
        "resources": {
            "cpu_shares": 100 + number,
            "memory_bytes": (64 + number) * _MIB,
            "memory_reservation_bytes": (16 + number) * _MIB,
        },
    }
    if own_cluster:
        fields["networks"] = [f"back-{number}", f"front-{number}"]
    if dialect is Dialect.TASKS:
        return fields
    fields["health_check"] = {
        "type": _EXEC,
        "exec": {"command": ["check", str(number)]},
        "interval_seconds": 20 + number,
        "timeout_seconds": 2 + number % 9,
        "retries": 1 + number % 4,
    }
    if own_cluster:
        fields["ports"] = [
            {
                "name": f"{protocol}-{number}",
                "container_port": 2000 + 2 * number + position,
                "host_port": 30000 + 2 * number + position,
                "protocol": protocol,
                "publish_mode": (number + position) % 2,
            }
            for position, protocol in enumerate(("tcp", "udp"))
        ]
    return fields


def updates(number: int) -> list[Fields]:
    """Return what each update of the nth canary writes. A new environment replaces the old one."""
    env = {"KEPT": f"n={number}", "CHANGED": f"new {number}", "ADDED": str(number)}
    return [{"image": f"{canaries.IMAGE}:{number}-next"}, {"env": env}]


def differences(record: object, written: Mapping[str, t.Any], prefix: str = "") -> Iterator[Difference]:
    """Compare a message with the fields that were written. Its other fields may have any value."""
    for name, value in written.items():
        field, returned = prefix + name, getattr(record, name)
        if name == "env":
            yield from _env_differences(returned, value)
        elif isinstance(value, dict):
            yield from differences(returned, value, f"{field}.")
        elif isinstance(value, list) and isinstance(value[0], dict):
            if len(returned) != len(value):
                yield Difference(f"{field}.length", len(returned), len(value))
            for position, (item, fields) in enumerate(zip(returned, value, strict=False)):
                yield from differences(item, fields, f"{field}.{position}.")
        elif (comparable := list(returned) if isinstance(value, list) else returned) != value:
            yield Difference(field, comparable, value)


def _env_differences(returned: Mapping[str, str], written: Mapping[str, str]) -> Iterator[Difference]:
    for key, value in written.items():
        if returned.get(key) != value:
            yield Difference(f"env.{key}", returned.get(key), value)
    for key in sorted(returned.keys() - written.keys()):
        # A variable that no canary has comes from another service, and may be a secret.
        yield Difference(f"env.{key}", returned[key] if key in ("REMOVED", "ADDED") else "…", None)
