# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create or remove a private state folder."""

from __future__ import annotations

import typing as t

from ..state import state_folder

ARGUMENTS: dict[str, dict[str, object]] = {
    "path": {"type": "path", "required": True},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
}


def ensure_state(path: str, present: bool, check_mode: bool) -> bool:
    """Create or remove the folder, and return whether anything changed. Raises StateFolderError or OSError."""
    existed = state_folder.check(path)
    if present:
        error = state_folder.foreign_files_error(path)
        if error:
            raise state_folder.StateFolderError(error)
    else:
        state_folder.check_removal(path)
    # Call make() even for an existing folder, because the file that marks it as a state folder may be missing.
    if (existed or present) and not check_mode:
        (state_folder.make if present else state_folder.remove)(path)
    return existed != present


def run(params: t.Any, check_mode: bool) -> t.Mapping[str, object]:
    path = params["path"]
    try:
        return {"changed": ensure_state(path, params["state"] == "present", check_mode), "path": path}
    except state_folder.StateFolderError as error:
        return {"failed": True, "msg": str(error)}
    except OSError as error:
        problem = f"The folder {error.filename or path} cannot be used: {error.strerror}"
        return {"failed": True, "msg": f"{problem}; set warren_load_state_dir to another one."}
