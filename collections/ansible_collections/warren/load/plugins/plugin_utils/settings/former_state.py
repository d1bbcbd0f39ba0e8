# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep using the folders that were the default state folders in an earlier release (2c78807).

A cluster that has its folder there keeps it until the cluster is removed. The folder cannot be moved, because running
programs use its path. PRIVATE to the collection.
"""

from __future__ import annotations

import functools
import glob
import os

from ansible_collections.warren.load.plugins.module_utils.node import identity, state_folder

OF_ROOT = "~/.local/state/warren-load"  # root's former state folder on the controller
OF_HOSTS = "/var/tmp/warren-load"
MARK = "--warren.load.former--"


@functools.cache  # the answer must not change while a playbook stops the cluster
def stays(former: str, current: str) -> bool:
    """Return whether a cluster stays in ``former``, its folder from an earlier release, instead of using ``current``.

    It stays only if we own ``former``, and either ``current`` does not exist or only ``former`` has running nodes.
    """
    try:
        if not (state_folder.check(former) and state_folder.made_here(former)):
            return False
        return not os.path.lexists(current) or (_has_running_nodes(former) and not _has_running_nodes(current))
    except (state_folder.StateFolderError, OSError):
        return False


def kept_file(former: str, current: str) -> str:
    """Return ``former`` if only that file exists and its folder is safe, or else ``current``."""
    try:
        return former if not os.path.lexists(current) and state_folder.has(former) else current
    except (state_folder.StateFolderError, OSError):
        return current


def _has_running_nodes(folder: str) -> bool:
    return any(map(identity.running_record, glob.glob(f"{glob.escape(folder)}/*/pid.json")))


def listing(former: str = OF_HOSTS) -> str:
    """Return shell code that lists the clusters that keep using ``former`` instead of the state folder in $state.

    The code prints one line per cluster: a fixed prefix, then the name. It applies the rule of stays(), but counts a
    node as running if its pid file exists. Modules check the folder again before they use it.
    """
    return (
        'has() { for one in "$1"/*/pid.json; do [ -f "$one" ] && return; done; false; }; '
        'mine() { [ -d "$1" ] && [ ! -L "$1" ] && [ -O "$1" ]; }; '
        f'for old in "{former}"/*; do new="$state/${{old##*/}}"; '
        f'if mine "{former}" && mine "$old" && {{ [ ! -e "$new" ] || {{ has "$old" && ! has "$new"; }}; }}; '
        f'then echo "{MARK}${{old##*/}}"; fi; done'
    )
