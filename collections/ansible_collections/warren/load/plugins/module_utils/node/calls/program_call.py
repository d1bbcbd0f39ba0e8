# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Install the Warren binary for the host's architecture, and detect its features."""

from __future__ import annotations

import os
import typing as t

from ...files import replacing
from ..inspection import programs
from ..processes import identity
from ..state import state_folder
from ..system import process_program
from . import state_folder_call

ARGUMENTS: dict[str, dict[str, object]] = {
    # The path and sha256 of each program on the controller, by architecture.
    "files": {"type": "dict", "required": True},
    "dest": {"type": "path", "required": True},
    "in_place": {"type": "bool", "default": False},  # whether the host shares the controller's files
    "folder": {"type": "path"},  # a state folder to create as well
    "pid_file": {"type": "path"},  # of the node that `running` reports on
    "arrived": {"type": "path"},
}


def ensure_installed(params: dict[str, t.Any], check_mode: bool) -> dict[str, t.Any]:
    """Install the uploaded Warren program unless the host already has it, and return the module's result."""
    files, architecture = params["files"], programs.local_architecture()
    binary = files.get(architecture) or files.get(programs.ANY)
    if binary is None:
        raise programs.ProgramError(
            f"warren_load_binary has no program for this host's architecture ({architecture}), only for "
            f"{', '.join(sorted(files))}: {programs.build_instructions(programs.local_system(), architecture)} "
            "(if the hosts have "
            f"different architectures, write {{arch}} in place of {architecture})."
        )
    path, digest = binary["path"], binary["sha256"]
    result: dict[str, t.Any] = {"changed": False, "architecture": architecture, "sha256": digest, "path": path}
    if not params["in_place"]:
        path = result["path"] = os.path.join(params["dest"], f"warren-{digest[:12]}")
        if not (state_folder.has_file(path) and process_program.sha256(path) == digest):
            if check_mode:
                return {**result, "changed": True}
            if not params["arrived"] or process_program.sha256(params["arrived"]) != digest:
                raise programs.ProgramError(
                    "The program was corrupted in transfer to this host: check the host's disk."
                )
            install_upload(params["arrived"], path)
            result["changed"] = True
        if not check_mode:
            programs.remove_old_builds(path)
    return {**result, **programs.detect_features(path)}


def install_upload(upload_path: str, path: str) -> None:
    """Copy the uploaded program to ``path`` atomically, and make it executable."""
    state_folder.make(os.path.dirname(path))
    with open(upload_path, "rb") as source, replacing(path, 0o700) as target:
        target.writelines(iter(lambda: source.read(1 << 20), b""))
        os.fchmod(target.fileno(), 0o755)


def run(params: t.Any, check_mode: bool) -> t.Mapping[str, object]:
    try:
        result = ensure_installed(params, check_mode)
        if params["folder"]:
            result["changed"] |= state_folder_call.ensure_state(params["folder"], True, check_mode)
        if params["pid_file"]:
            result["running"] = identity.running_record(params["pid_file"]) is not None
    except (programs.ProgramError, state_folder.StateFolderError) as error:
        return {"failed": True, "msg": str(error)}
    except OSError as error:
        message = state_folder.write_error_message("The program", error.filename or params["dest"], error)
        return {"failed": True, "msg": message}
    return result
