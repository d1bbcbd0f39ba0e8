# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Judge a figure against its goal.

Times depend on the machine. Where the Intel Xeon of docs/figures.md misses a goal, the benchmark keeps printing the
miss, and fails only if the figure gets worse than on that machine.
"""

from __future__ import annotations

MARGIN = 1.5  # for the varying speed of a shared VM


def holds(what: str, value: float, unit: str, goal: float, today: float = 0.0) -> bool:
    """Print a figure, and return whether it passes. ``today`` is the Xeon's figure, if that misses the goal."""
    ceiling = max(goal, MARGIN * today)
    word = "holds" if value <= goal else f"misses the goal, fails above {ceiling:.3g}" if value <= ceiling else "MISSED"
    print(f"{what}: {value:.3g} {unit} (goal {goal:g}): {word}", flush=True)
    return value <= ceiling
