# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check JMESPath expressions against the records of the measurements.

An expression with a wrong key yields null, which looks like "not measured". Expressions are therefore checked before a
run starts.
"""

from __future__ import annotations

import dataclasses
import functools
import typing as t
from collections.abc import Mapping

from ..records.figures import Figure
from ..records.measurements.tree import Measurements
from ..records.shapes import Each, Either, Fields, Items, Leaf, Shape, fields_of
from ..text.spelling import correction

UNKNOWN = Shape()
_OF_ROUNDS = ("timeouts", "unsent", "withheld", "rate_achieved", "send_lag", "duration")
# The fields that a record does not have at the end of these paths, or only in a side-by-side round, which has no
# objectives of the user's.
_NOT_MEASURED = {
    ".reads": (*_OF_ROUNDS, "service_time"),
    ".reads.replies": ("read_back",),
    ".methods": _OF_ROUNDS,
    ".ab": ("clients", "calls_each"),
    ".wider": ("clients", "calls_each"),
    ".parallel": ("concurrency",),
}


@dataclasses.dataclass(frozen=True)
class Group(Shape):
    """An object with these keys."""

    of: Mapping[str, Shape] = dataclasses.field(default_factory=dict)


class UnknownPath(Exception):
    """An expression refers to a path that no record declares. Callers add context to the message."""


@functools.cache
def nameable() -> Group:
    """Return what an objective can name in any scenario."""
    sections = fields_of(Measurements).items()
    return Group(
        of={key: _for_paths(shape, key) for key, shape in sections if key not in ("profiles", "defects", "steps")}
    )


def with_steps(phase_by_step: Mapping[str, str]) -> Group:
    """Return what an objective can name in a scenario that reports these steps separately."""
    sections = nameable().of
    steps = {step: sections.get(phase, UNKNOWN) for step, phase in phase_by_step.items()}
    return Group(of={**sections, "steps": Group(of=steps)}) if steps else nameable()


def _for_paths(shape: Shape, path: str, enclosing: tuple[type, ...] = ()) -> Shape:
    """Return a shape in which a Figure is a single value, and any other record is a Group."""
    if isinstance(shape, Either):
        return _for_paths(shape.options[0], path, enclosing)
    if isinstance(shape, (Items, Each)):
        return dataclasses.replace(shape, of=_for_paths(shape.of, path, enclosing))
    if not isinstance(shape, Fields):
        return shape
    if issubclass(shape.kind, Figure):
        return Leaf(shape.unit, kind=float)
    if shape.kind in enclosing:  # a record that can hold itself
        return UNKNOWN
    absent = [key for end, keys in _NOT_MEASURED.items() if path.endswith(end) for key in keys]
    public = {key: field for key, field in shape.of.items() if not key.startswith("_") and key not in absent}
    return Group(
        of={key: _for_paths(field, f"{path}.{key}", (*enclosing, shape.kind)) for key, field in public.items()}
    )


def shape_at(node: dict[str, t.Any], within: Shape) -> Shape:
    """Return the result shape of a parsed expression (``jmespath.compile(...).parsed``), or raise UnknownPath."""
    kind: str = node["type"]
    children: list[dict[str, t.Any]] = node.get("children", [])
    if kind == "field":
        return _field(within, node["value"])
    if kind in ("subexpression", "index_expression", "pipe"):
        for child in children:
            within = shape_at(child, within)
        return within
    if kind == "index":
        return _element(within)
    if kind == "slice":
        return within
    if kind in ("projection", "filter_projection"):
        element = _element(shape_at(children[0], within))
        if kind == "filter_projection":
            shape_at(children[2], element)
        return Items(of=shape_at(children[1], element))
    if kind == "value_projection":
        mapping = shape_at(children[0], within)
        return Items(of=shape_at(children[1], mapping.of if isinstance(mapping, Each) else UNKNOWN))
    if kind == "flatten":
        listing = shape_at(children[0], within)
        inner = _element(listing)
        return inner if isinstance(inner, Items) else listing
    if kind in ("identity", "current"):
        return within
    if kind == "multi_select_list" and len(children) == 1:
        return Items(of=shape_at(children[0], within))
    # The result shape of a comparison, function or other expression is unknown, so only check its operands.
    for child in children:
        shape_at(child, UNKNOWN if kind == "expref" else within)
    return UNKNOWN


def _is_unknown(shape: Shape) -> bool:
    return type(shape) is Shape  # pylint: disable=unidiomatic-typecheck  # each subclass is a known shape


def _field(parent: Shape, name: str) -> Shape:
    if _is_unknown(parent):
        return UNKNOWN
    if isinstance(parent, Group):
        if name in parent.of:
            return parent.of[name]
        suggestion = correction(name, parent.of)
        hint = f"did you mean '{suggestion}'?" if suggestion else f"available: {', '.join(parent.of)}"
        raise UnknownPath(f"there is no '{name}' in the measurements ({hint})")
    if isinstance(parent, Each):
        return parent.of
    if isinstance(parent, Leaf) and parent.unit and name in fields_of(Figure):
        return Leaf(parent.unit) if name in ("value", "low", "high") else Leaf("" if name == "unit" else "1")
    raise UnknownPath(f"'{name}' cannot be read from {'a list' if isinstance(parent, Items) else 'a single value'}")


def _element(parent: Shape) -> Shape:
    if _is_unknown(parent):
        return UNKNOWN
    if isinstance(parent, Items):
        return parent.of
    raise UnknownPath("it uses a list operation on a value that is not a list")
