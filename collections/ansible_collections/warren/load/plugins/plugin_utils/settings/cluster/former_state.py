# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Support clusters that an earlier release (2c78807) created in the old default state folders.

Such a cluster keeps its folder until the cluster is removed. The folder cannot be moved, because running programs use
its path.
"""

from __future__ import annotations

import functools
import glob
import os

from ....module_utils.node.processes import identity
from ....module_utils.node.state import state_folder

ROOT_STATE_DIR = "~/.local/state/warren-load"  # root's former state folder on the controller
HOST_STATE_DIR = "/var/tmp/warren-load"
MARK = "--warren.load.former--"


@functools.cache  # cached, so that the result does not change while a playbook stops the cluster
def keeps_former_folder(former: str, current: str) -> bool:
    """Return whether a cluster should keep using its old folder, ``former``, instead of ``current``.

    This requires that we own the old folder, and that one of the following is true:
    - The current folder does not exist.
    - The old folder has running nodes and the current folder has none.
    """
    try:
        if not (state_folder.check(former) and state_folder.created_by_us(former)):
            return False
        return not os.path.lexists(current) or (_has_running_nodes(former) and not _has_running_nodes(current))
    except state_folder.StateFolderError, OSError:
        return False


def choose_file(former: str, current: str) -> str:
    """Choose between a file's old and new path.

    Return ``former`` if the file exists only there and its folder is safe. Otherwise return ``current``.
    """
    try:
        return former if not os.path.lexists(current) and state_folder.has_file(former) else current
    except state_folder.StateFolderError, OSError:
        return current


def _has_running_nodes(folder: str) -> bool:
    return any(map(identity.running_record, glob.glob(f"{glob.escape(folder)}/*/pid.json")))


def listing_script(former: str = HOST_STATE_DIR) -> str:
    """Return a shell script that lists the clusters that still use the old state folder, ``former``.

    The script expects the current state folder in $state, and prints each cluster's name after a fixed prefix.
    It uses the same rule as keeps_former_folder(), except that a node counts as running if its pid file exists.
    Modules check the folder again before they use it.
    """
    return (
        'has() { for file in "$1"/*/pid.json; do [ -f "$file" ] && return; done; false; }; '
        'mine() { [ -d "$1" ] && [ ! -L "$1" ] && [ -O "$1" ]; }; '
        f'for old in "{former}"/*; do new="$state/${{old##*/}}"; '
        f'if mine "{former}" && mine "$old" && {{ [ ! -e "$new" ] || {{ has "$old" && ! has "$new"; }}; }}; '
        f'then echo "{MARK}${{old##*/}}"; fi; done'
    )
