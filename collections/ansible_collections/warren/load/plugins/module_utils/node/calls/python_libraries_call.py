# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find a Python for the load generator, and unpack the libraries that it lacks."""

from __future__ import annotations

import subprocess
import typing as t
import zipfile

from ..inspection import pythons
from ..state import state_folder

ARGUMENTS: dict[str, dict[str, object]] = {
    "dest": {"type": "path", "required": True},
    "python": {"type": "str"},
    "asked": {"type": "str"},
    "arrived": {"type": "path"},
    "sha256": {"type": "str"},
}


class _Result(t.TypedDict, total=False):
    changed: bool
    python: str
    missing: str


def ensure_installed(params: dict[str, t.Any], check_mode: bool) -> _Result:
    """Install the uploaded libraries, unless the host already has them.

    If they are missing and have not been uploaded yet, report the host's platform so that the caller can download them.
    """
    python = pythons.find(params["python"] or "")
    folder = pythons.library_folder(params["dest"], params["asked"], python)
    launcher = pythons.launcher_path(folder)
    if state_folder.has_file(launcher):
        return {"changed": False, "python": launcher}
    if check_mode or not params["arrived"]:
        return {"changed": True, "missing": python.target}
    pythons.install_libraries(params["arrived"], params["sha256"], folder, python)
    return {"changed": True, "python": launcher}


def run(params: t.Any, check_mode: bool) -> t.Mapping[str, object]:
    try:
        return ensure_installed(params, check_mode)
    except (pythons.PythonError, state_folder.StateFolderError) as error:
        return {"failed": True, "msg": str(error)}
    except (OSError, subprocess.TimeoutExpired, zipfile.BadZipFile) as error:
        message = state_folder.write_error_message("The load engine's libraries", params["dest"], error)
        return {"failed": True, "msg": message}
