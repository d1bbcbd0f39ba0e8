# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Refuse a JMESPath expression whose evaluation would exhaust the stack or the memory."""

from __future__ import annotations

import math
import typing as t

from ..records.limits import MAX_EXPRESSION

MAX_DEPTH = 60
MAX_COPIES = 10_000  # `[@, @]` doubles its input, so a short chain of them grows without bound
LIMITS = f"{MAX_EXPRESSION} characters, {MAX_DEPTH} levels and {MAX_COPIES} copies of a value"
_SIDE_BY_SIDE = ("multi_select_list", "multi_select_dict", "function_expression")
_CHAINED = ("pipe", "subexpression", "index_expression", "projection", "filter_projection", "value_projection")


class TooComplex(Exception):
    """An expression is past one of the LIMITS."""


def parse(path: str, compiler: t.Callable[[str], t.Any]) -> dict[str, t.Any]:
    """Return the syntax tree of an expression. Raises TooComplex, or what ``compiler`` raises."""
    if len(path) > MAX_EXPRESSION:
        raise TooComplex
    try:
        tree: dict[str, t.Any] = compiler(path).parsed
    except RecursionError:
        raise TooComplex from None
    if _copies(tree, MAX_DEPTH) > MAX_COPIES:
        raise TooComplex
    return tree


def _copies(node: dict[str, t.Any], levels_left: int) -> int:
    """Return how often an expression's result can contain its input."""
    if not levels_left:
        raise TooComplex
    # The children of a slice are numbers.
    counts = [_copies(child, levels_left - 1) for child in node["children"] if isinstance(child, dict)]
    if node["type"] in _CHAINED:
        return math.prod(counts)
    return max(1, sum(counts)) if node["type"] in _SIDE_BY_SIDE else max(counts, default=1)
