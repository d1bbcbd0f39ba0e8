# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kill the processes that a user-defined task left running when it timed out."""

from __future__ import annotations

import typing as t

from ..system import step_processes

ARGUMENTS: dict[str, dict[str, object]] = {
    "step": {"type": "str", "required": True},  # the value of WARREN_LOAD_STEP in their environment
    "seconds": {"type": "float", "required": True},  # older processes are spared
}
SUPPORTS_CHECK_MODE = False


def run(params: t.Any, check_mode: bool) -> t.Mapping[str, object]:
    killed = step_processes.kill(params["step"], params["seconds"])
    return {"changed": bool(killed), "killed": killed}
