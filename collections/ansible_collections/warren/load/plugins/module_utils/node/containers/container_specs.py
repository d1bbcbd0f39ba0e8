# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares what containers were started with to the kinds of services. No value leaves the host: any may be a secret.

The process table cannot tell, because a user's program may replace or rewrite its command line and environment.
"""

from __future__ import annotations

import json
import typing as t
from collections.abc import Sequence

from ..system import process_table
from . import containers


class Expected(t.TypedDict):
    command: list[str]
    env: dict[str, str]


def matching_kinds(kinds: Sequence[Expected]) -> dict[str, list[int]]:
    """Return the indexes of the kinds whose command and environment a container has, by its id."""
    matches = {}
    for shim, container in containers.container_by_shim(process_table.read_process_table()).items():
        try:  # a shim runs in the container's bundle, which has what runc executed
            process = json.loads(process_table.read_text(f"{process_table.PROC}/{shim}/cwd/config.json"))["process"]
            arguments, variables = process["args"], process.get("env", [])
        except (ValueError, KeyError, TypeError):
            continue
        matches[container] = [index for index, kind in enumerate(kinds) if _has(kind, arguments, variables)]
    return matches


def _has(kind: Expected, arguments: Sequence[str], variables: Sequence[str]) -> bool:
    wanted = {f"{name}={value}" for name, value in kind["env"].items()}
    return runs_command(arguments, kind["command"]) and wanted.issubset(variables)


def runs_command(arguments: Sequence[str], command: Sequence[str]) -> bool:
    """A command may replace the image's entrypoint, as in Kubernetes, or follow it, as in Docker."""
    return not command or list(arguments[-len(command) :]) == list(command)
