# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and describe the crashes at start-up that a run recorded."""

from __future__ import annotations

import typing as t
from collections.abc import Sequence

from ansible_collections.warren.load.plugins.module_utils.node.start_crash import Crash

from .measurement import rows_at

FINDING = "start-crash"
# The phases that fail for want of the node.
PHASES = ("bring-up", "preflight", "round")


def recorded(measurements: object) -> list[Crash]:
    return t.cast("list[Crash]", rows_at(measurements, "start_crashes"))


def distinct(measurements: object) -> list[Crash]:
    """Return one crash for each stack, because a hundred workers may share one."""
    found: dict[tuple[str, ...], Crash] = {}
    for crash in recorded(measurements):
        found.setdefault(tuple(crash["stack"]), crash)
    return list(found.values())


def title(crash: Crash) -> str:
    code, start = crash["code"], f"{crash['node']} crashed at start-up"
    if crash["stack"]:
        return f"{start}{' in every attempt (start-panic)' * crash['known']}: {crash['stack'][0]}"
    return start if code is None else f"{start}, with {'signal' if code < 0 else 'exit code'} {abs(code)}"


def frames(stack: Sequence[str]) -> list[str]:
    return [f"{'called by' if depth else 'in'} {frame}" for depth, frame in enumerate(stack[1:])]


def advice(stack: Sequence[str]) -> str:
    return "Look at the first function of this stack in Warren's source." if stack[1:] else ""


def evidence(crash: Crash) -> list[str]:
    return frames(crash["stack"]) or [f"its log says: {line.strip()}" for line in crash["last_lines"]]


def text(crash: Crash) -> str:
    return "\n  ".join([title(crash), *evidence(crash)])
