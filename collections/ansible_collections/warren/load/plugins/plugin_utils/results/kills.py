# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the measurements of the steps that killed containers. PRIVATE to the collection."""

from __future__ import annotations

from ansible_collections.warren.load.plugins.module_utils.phases.victims import PHASE

from .measurement import tree_at
from .model import Measurements


def kills(measurements: Measurements) -> dict[str, Measurements]:
    """Return the measurements of each `kill_containers` step, by its key."""
    return _of_kills(tree_at(measurements, "steps")) or _of_kills({PHASE: measurements.get(PHASE)})


def _of_kills(steps: Measurements) -> dict[str, Measurements]:
    return {key: tree_at(step) for key, step in steps.items() if {"killed", "unreplaced"} <= tree_at(step).keys()}
