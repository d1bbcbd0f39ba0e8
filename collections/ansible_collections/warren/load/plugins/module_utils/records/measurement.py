# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read data whose keys no record declares, such as a user's measurements, and format numbers that may be missing.

A path is a dotted list of keys, such as ``create.service_time.p99``. The empty path refers to the whole tree.
"""

from __future__ import annotations

import dataclasses
import math
import typing as t
from collections.abc import Mapping

from ..text.units import number

_MAPPING = (dict, Mapping)  # dict comes first, because the test for an abstract class is slow


@dataclasses.dataclass(frozen=True)
class Value:
    """A finite measured number. In an f-string without a format spec, it is formatted with units.number()."""

    value: float
    unit: str = ""
    low: float | None = None
    high: float | None = None
    at_least: bool = False  # the value is only a lower bound

    def __format__(self, spec: str) -> str:
        return format(self.value, spec) if spec else number(self.value)


@dataclasses.dataclass(frozen=True)
class Missing:
    """A measurement that has no value, with the reason. It is falsy, and an f-string shows it as ``?``."""

    reason: str

    def __bool__(self) -> t.Literal[False]:
        return False

    def __format__(self, spec: str) -> str:
        return "?"


Measurement = t.Union[Value, Missing]


def read(tree: object, path: str = "") -> Measurement:
    """Return the measurement at a path. It may be stored as a bare number or as a Figure."""
    node = lookup(tree, path) if path else tree
    stored = node if isinstance(node, _MAPPING) else {"value": node}
    raw = stored.get("value", node)
    if raw is None:
        return Missing(f"{path or 'the value'} was not measured")
    value = _finite(raw)
    if value is None:
        return Missing(f"{path or 'the value'} is not a finite number")
    low, high = _finite(stored.get("low")), _finite(stored.get("high"))
    return Value(value, str(stored.get("unit") or ""), low, high, bool(stored.get("at_least")))


def value_at(tree: object, path: str = "") -> float | None:
    """Return the number at a path, or None if it is missing or invalid."""
    node = lookup(tree, path) if path else tree
    return _finite(node.get("value") if isinstance(node, _MAPPING) else node)


def value_of(entry: object) -> float | None:
    """Return the number in a bare number or a Figure, or None if it is missing or invalid."""
    return value_at(entry)


def tail_of(spread: object) -> str:
    """Return the name of a distribution's tail statistic: p99, or max if there are too few samples for that."""
    return "p99" if value_at(spread, "p99.max") is None else "max"


def require(tree: object, path: str = "") -> float:
    """Return the number at a path that must exist. Raise ValueError if it is missing or invalid."""
    measurement = read(tree, path)
    if isinstance(measurement, Missing):
        raise ValueError(measurement.reason)
    return measurement.value


def lookup(tree: object, path: str) -> object:
    """Return whatever is stored at a path, or None."""
    for name in path.split("."):
        if tree is None or not isinstance(tree, _MAPPING):
            return None
        tree = tree.get(name)
    return tree


def tree_at(tree: object, path: str = "") -> dict[str, object]:
    """Return the dictionary at a path (not a copy), or an empty one."""
    node = lookup(tree, path) if path else tree
    return node if isinstance(node, dict) else {}


def _list_at(tree: object, path: str = "") -> list[object]:
    """Return the list at a path, or an empty one."""
    node = lookup(tree, path) if path else tree
    return list(node) if isinstance(node, (list, tuple)) else []


def rows_at(tree: object, path: str = "") -> list[dict[str, object]]:
    """Return the dictionaries in the list at a path."""
    return [row for row in _list_at(tree, path) if isinstance(row, dict)]


def texts_at(tree: object, path: str = "") -> list[str]:
    """Return the entries of the list at a path, as strings."""
    return [str(entry) for entry in _list_at(tree, path)]


def text_at(tree: object, path: str) -> str:
    """Return the string at a path, or an empty one."""
    node = lookup(tree, path)
    return "" if node is None else str(node)


def _finite(raw: object) -> float | None:
    if isinstance(raw, bool) or not isinstance(raw, (int, float)):
        return None
    try:
        return float(raw) if math.isfinite(raw) else None
    except OverflowError:
        return None
