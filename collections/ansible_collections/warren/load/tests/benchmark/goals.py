# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Judge a figure against its goal.

Times depend on the machine. A time that misses its goal is printed as a miss, and fails only if it is also worse than
the slowest figure of the Intel Xeon of docs/figures.md. That is a shared VM, whose speed varies by a factor of two.
"""

from __future__ import annotations

MARGIN = 1.5  # for the noise of a single measurement


def holds(what: str, value: float, unit: str, goal: float, today: float = 0.0, *, correct: bool = True) -> bool:
    """Print a figure, and return whether it passes. ``today`` is the Xeon's slowest figure."""
    ceiling = max(goal, MARGIN * today)
    word = "holds" if value <= goal else f"misses the goal, fails above {ceiling:.3g}" if value <= ceiling else "MISSED"
    print(f"{what}: {value:.3g} {unit} (goal {goal:g}): {word if correct else 'MISSED'}", flush=True)
    return correct and value <= ceiling
