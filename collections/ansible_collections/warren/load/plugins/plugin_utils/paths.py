# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The collection's path and version, and the default folder for results."""

from __future__ import annotations

import contextlib
import json
import os
import re
from pathlib import Path

COLLECTION = str(Path(os.path.abspath(__file__)).parents[2])


def caller_folder() -> str:
    """Return the directory from which the user ran ansible-playbook.

    Local modules cannot find this out themselves, because Ansible runs them in the playbook's directory.
    """
    try:
        return os.getcwd()
    except OSError:  # the folder has been deleted
        return "/"


def results_home() -> str:
    """Return the default results folder: ``results`` in the project's checkout, if any, or in the current directory."""
    checkout = os.path.dirname(os.path.dirname(os.path.dirname(os.path.dirname(COLLECTION))))
    if os.path.isdir(os.path.join(checkout, "playbooks")) and os.path.isdir(os.path.join(checkout, "inventories")):
        return os.path.join(checkout, "results")
    return os.path.join(caller_folder(), "results")


def collection_version() -> str:
    """Return the collection's version from MANIFEST.json or galaxy.yml, or "" if neither can be read."""
    try:
        manifest = json.loads((Path(COLLECTION) / "MANIFEST.json").read_bytes())
        return str(manifest["collection_info"]["version"])
    except OSError, ValueError, KeyError, TypeError:
        pass
    try:
        match = re.search(r"^version: *(\S+)", (Path(COLLECTION) / "galaxy.yml").read_text("utf-8"), re.MULTILINE)
    except OSError:
        return ""
    return match[1] if match else ""


def make_private(file: Path) -> None:
    """Make a file private to its owner. Under sudo, also chown the file and its folder to the invoking user."""
    file.chmod(0o600)
    caller_uid = os.environ.get("SUDO_UID", "")
    if caller_uid.isdigit() and os.geteuid() == 0:
        for path in (file, file.parent):
            # Changing the owner can fail, for example on NFS or for a uid that the container does not map.
            with contextlib.suppress(OSError):
                os.chown(path, int(caller_uid), -1, follow_symlinks=False)
