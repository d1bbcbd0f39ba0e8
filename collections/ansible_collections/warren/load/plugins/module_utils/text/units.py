# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Units of measurement: conversion, formatting and parsing."""

from __future__ import annotations

import math
import re
from collections.abc import Sequence

# Maps a unit to (dimension, factor to its base unit). 1 MB is 1024 KB, as in `ps` and Warren's own load test.
_UNITS: dict[str, tuple[str, float]] = {
    "us": ("time", 1e-6),
    "ms": ("time", 1e-3),
    "s": ("time", 1.0),
    "min": ("time", 60.0),
    "B": ("memory", 1.0),
    "KB": ("memory", 1024.0),
    "MB": ("memory", 1024.0**2),
    "GB": ("memory", 1024.0**3),
    "1/s": ("rate", 1.0),
    "1/min": ("rate", 1 / 60),
    "MB/min": ("growth", 1.0),
    "MB/h": ("growth", 1 / 60),
    "%": ("share", 0.01),
    "ms/s": ("share", 0.001),
    "1": ("count", 1.0),
    "calls": ("count", 1.0),
    "containers": ("count", 1.0),
    "creations": ("count", 1.0),
    "writes": ("count", 1.0),
    "files": ("count", 1.0),
    "goroutines": ("count", 1.0),
    "nodes": ("count", 1.0),
    "outages": ("count", 1.0),
    "processes": ("count", 1.0),
    "records": ("count", 1.0),
    "restarts": ("count", 1.0),
    "services": ("count", 1.0),
    "threads": ("count", 1.0),
    "ticks": ("count", 1.0),
}

UNITS: tuple[str, ...] = tuple(_UNITS)
_COUNT_UNITS = {unit for unit, (unit_dimension, _factor) in _UNITS.items() if unit_dimension == "count"}


def dimension(unit: str) -> str:
    """Return a unit's dimension: time, memory, rate, growth, share or count. Raises KeyError for an unknown unit."""
    return _UNITS[unit][0]


def convert(value: float, unit: str, wanted: str) -> float | None:
    """Convert ``value`` from ``unit`` to ``wanted``. Return None if the dimensions differ or a unit is unknown."""
    if unit == wanted:
        return value
    if unit not in _UNITS or wanted not in _UNITS or dimension(unit) != dimension(wanted):
        return None
    return value * _UNITS[unit][1] / _UNITS[wanted][1]


def number(value: float) -> str:
    """Format a number for display: three significant digits, no trailing zeros, and an exponent if very large."""
    if not math.isfinite(value):
        return "?"
    if abs(value) >= 1e10:
        return f"{value:.2e}"
    if abs(value) >= 100 or value == int(value):
        return f"{value:.0f}"
    if abs(value) < 0.001:
        return "0" if value == 0 else "<0.001" if value > 0 else f"{value:.3g}"
    text = f"{value:.{max(0, 2 - _magnitude(value))}f}"
    return text.rstrip("0").rstrip(".") if "." in text else text


def quantity(value: float, unit: str) -> str:
    """Format a number with its unit: ``184 MB``, ``12.4/s``, ``3.1 ms``, ``1 node``, ``0``."""
    if _is_brief(value, unit):
        return quantity(1e3 * value, "ms")
    text = number(value)
    if unit in ("1", ""):
        return text
    if unit.startswith("1/"):
        return text + unit[1:]
    if unit == "%":
        return text + " %"
    return f"{text} {singular(unit) if value == 1 and unit in _COUNT_UNITS else unit}"


def beside(other: float, value: object, unit: str) -> str:
    """Format a limit or a bound that stands beside the quantity() of ``value``. It has a unit only if that changed."""
    return quantity(other, unit) if isinstance(value, (int, float)) and _is_brief(value, unit) else number(other)


def _is_brief(value: float, unit: str) -> bool:
    return unit == "s" and 0 < abs(value) < 0.1


def _magnitude(value: float) -> int:
    """Return the decimal exponent of a non-zero number: 2 for 184, 0 for 3.1, -2 for 0.05."""
    return int(f"{abs(value):e}".split("e")[1])


def singular(things: str) -> str:
    """Return the singular of a plural noun: ``call`` for ``calls``, ``process`` for ``processes``."""
    return things.removesuffix("es" if things.endswith("sses") else "s")


def truncate_list(names: Sequence[str], most: int = 5, separator: str = ", ") -> str:
    """Join names into a list such as ``a, b and 3 more``. ``most`` is the maximum number of names to show."""
    return separator.join(names[:most]) + (f" and {len(names) - most} more" if len(names) > most else "")


def all_of(names: Sequence[str]) -> str:
    """Join names into an English list: ``a, b and c``."""
    return names[0] if len(names) == 1 else f"{', '.join(names[:-1])} and {names[-1]}"


def pluralize(count: int, thing: str, things: str = "") -> str:
    """Format a count with its noun: ``1 service``, ``2 services``. Pass ``things`` for an irregular plural."""
    return f"{count} {thing if count == 1 else things or f'{thing}s'}"


def clock(seconds: float) -> str:
    """Format a duration as ``4:05`` (minutes and seconds) or ``1:04:05`` (with hours)."""
    whole_seconds = int(seconds)
    hours, minutes = divmod(whole_seconds // 60, 60)
    return f"{hours}:{minutes:02d}:{whole_seconds % 60:02d}" if hours else f"{minutes}:{whole_seconds % 60:02d}"


_TIME_UNITS = (
    ("d(?:ays?)?", 86400),
    ("h(?:ours?|rs?)?", 3600),
    ("m(?:in(?:ute)?s?)?", 60),
    ("s(?:ec(?:ond)?s?)?", 1),
    ("ms", 0.001),
)
_DURATION = re.compile("".join(rf"(?:(\d+(?:\.\d+)?|\.\d+) *{unit} *)?" for unit, _seconds in _TIME_UNITS))
_CLOCK = re.compile(r"(?:(\d+):)?(\d+):([0-5]\d)")  # 1:30 is 90 seconds, which matches how YAML parses 1:30


def duration_seconds(text: str, bare: float = 1) -> float:
    """Parse a duration such as 90, 15m, 1h30m, 1.5h, 500ms or 1:30 into seconds. Return NaN if it is invalid.

    A number without a unit is multiplied by ``bare``: pass 60 to read it as minutes.
    """
    text = text.strip().lower()
    unsigned = text[1:] if text[:1] in ("+", "-") else text
    clock, units = _CLOCK.fullmatch(unsigned), _DURATION.fullmatch(unsigned)
    parts = ("0", *clock.groups()) if clock else units.groups() if units and unsigned else ()
    try:
        if not parts:
            return float(text) * bare
        total = math.fsum(float(part or 0) * seconds for part, (_unit, seconds) in zip(parts, _TIME_UNITS))
    except (ValueError, OverflowError):
        return math.nan
    return -total if text[0] == "-" else total
