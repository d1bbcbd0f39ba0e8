# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Judges a figure against its limit. A figure is a count, or a ratio of two values from one run, and never a time."""

from __future__ import annotations

import math

NOT_AT_HAND = 77  # the exit code of a benchmark that cannot run here


def holds(what: str, value: float, limit: float) -> bool:
    """Print a figure, and return whether it is within its limit."""
    outcome = f" (at most {limit:g}): {'holds' if value <= limit else 'MISSED'}" if math.isfinite(limit) else ""
    print(f"{what}: {value:.3g}{outcome}", flush=True)
    return value <= limit
