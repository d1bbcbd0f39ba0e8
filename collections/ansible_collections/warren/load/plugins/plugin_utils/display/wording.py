# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phrases that plans, findings and reports share."""

from __future__ import annotations

import re
import typing as t
from pathlib import Path

from ...module_utils.generator.engine.arrivals import STEPS
from ...module_utils.text.units import number


def display_path(folder: Path) -> str:
    """Format a path for display. A path below the current directory is made relative to it."""
    try:
        return str(folder.relative_to(Path.cwd()))
    except ValueError, OSError:
        return str(folder)


def advice_and_command(text: str) -> tuple[str, str]:
    """Split advice into ``(advice, command)``. ``command`` is "" if the sentence does not end in one."""
    match = re.fullmatch(r"(.*?): ((?:ansible-playbook|sudo) .*)", text)
    return (match[1], match[2]) if match else (text, "")


def rate_text(arrivals: object, rate: float) -> str:
    """Describe a call schedule with the peak ``rate``, such as ``at 16.7/s (Poisson)`` or ``at 0 to 33.3/s (ramp)``."""
    peak = number(rate)
    return {
        "constant": f"at {peak}/s (constant)",
        "alternating": f"at {peak}/s (in turns with another cluster)",
        "paired": f"at up to {peak}/s (in turns with another cluster)",
        "ramp": f"at 0 to {peak}/s (ramp)",
        "steps": f"at {number(rate / STEPS)} to {peak}/s ({STEPS} steps)",
    }.get(str(arrivals), f"at {peak}/s (Poisson)")


_LIMITS = {
    "generator": "possibly the generator's limit, not the server's",
    "server": "the limit of the server",
    "streams": "the limit of one connection",
    "callers": "possibly below the server's limit",
}


def highest_rate_text(throughput: t.Mapping[str, t.Any]) -> str:
    """Format the highest call rate, its range, and the bottleneck that limited it."""
    rate, limit = throughput["highest_rate"], throughput["limit"]
    range_text = "" if rate["low"] is None else f" ({rate['low']:.0f} to {rate['high']:.0f})"
    return f"{rate['value']:.0f} calls/s{range_text}, {_LIMITS[limit['of']]}: {limit['because']}"
