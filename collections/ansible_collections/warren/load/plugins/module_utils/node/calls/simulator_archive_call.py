# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Install the simulator's archive in a state folder."""

from __future__ import annotations

import base64
import hashlib
import os
import typing as t
import zlib

from ..state import state_folder

ARGUMENTS: dict[str, dict[str, object]] = {
    "dest": {"type": "path", "required": True},
    "content": {"type": "str"},
}


def write_files(folder: str, files: dict[str, bytes], check_mode: bool) -> bool:
    """Write the files that are missing or outdated (except in check mode). Return True if any needed writing.

    Raises StateFolderError or OSError.
    """
    error = state_folder.foreign_files_error(folder)
    if error:
        raise state_folder.StateFolderError(error)
    outdated = [name for name, content in files.items() if not _has_content(os.path.join(folder, name), content)]
    if outdated and not check_mode:
        state_folder.make(folder)
        for name in outdated:
            state_folder.write(os.path.join(folder, name), files[name])
    return bool(outdated)


def _has_content(path: str, content: bytes) -> bool:
    if not state_folder.has_file(path):
        return False
    with open(path, "rb") as stream:
        return stream.read() == content


def run(params: t.Any, check_mode: bool) -> t.Mapping[str, object]:
    dest, content = os.path.abspath(params["dest"]), zlib.decompress(base64.b64decode(params["content"]))
    folder, name = os.path.split(dest)
    try:
        changed = write_files(folder, {name: content}, check_mode)
        if changed and not check_mode:
            os.chmod(dest, 0o644)
    except state_folder.StateFolderError as error:
        return {"failed": True, "msg": str(error)}
    except OSError as error:
        return {"failed": True, "msg": state_folder.write_error_message("The simulator", error.filename or dest, error)}
    return {"changed": changed, "dest": dest, "sha256": hashlib.sha256(content).hexdigest(), "size": len(content)}
