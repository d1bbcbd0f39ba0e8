# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check whether a host can run the rounds of a side-by-side comparison, or remove what they needed."""

from __future__ import annotations

import typing as t
from pathlib import Path

from ..processes import warren_nodes
from ..rounds import namespaces, work_folder
from ..state import state_folder
from ..system import process_table

ARGUMENTS: dict[str, dict[str, object]] = {
    "state": {"type": "str", "choices": ["checked", "absent"], "required": True},
    "work_dir": {"type": "path", "required": True},
    "lock_file": {"type": "path", "required": True},
}


def run(params: t.Any, check_mode: bool) -> t.Mapping[str, object]:
    if params["state"] == "checked":
        obstacles = list(namespaces.obstacles())
        nodes = [] if obstacles else list(filter(warren_nodes.is_node, process_table.pids()))
        return {"obstacles": obstacles, "nodes": nodes}
    try:
        if not check_mode:
            work_folder.leave(Path(params["work_dir"]), params["lock_file"])
    except (state_folder.StateFolderError, OSError) as error:
        return {"failed": True, "msg": str(error)}
    return {"changed": True}
