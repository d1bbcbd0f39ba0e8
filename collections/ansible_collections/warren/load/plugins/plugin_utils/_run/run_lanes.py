# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lanes of a run, as an action plugin opens them. PRIVATE to the collection."""

from __future__ import annotations

import time
from pathlib import Path

from ansible import constants

from ansible_collections.warren.load.plugins.plugin_utils.actions.progress import playbook_pid

from .lanes import MAIN, Lanes
from .run_state import RunState


def lanes_of(run: RunState, host: str) -> Lanes:
    """Their folder ends with ansible-playbook."""
    folder = Path(constants.DEFAULT_LOCAL_TMP, f"lanes-{run.run_id}")
    return Lanes(folder, MAIN if host == run.cluster["generator"] else host, _pause)


def _pause(seconds: float) -> None:
    playbook_pid()  # raises if the playbook has been killed
    time.sleep(seconds)
