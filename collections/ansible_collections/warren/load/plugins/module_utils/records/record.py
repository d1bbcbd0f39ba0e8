# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The base class of the dataclasses that producers and readers share."""

from __future__ import annotations

import dataclasses
import functools
import typing as t

from .shapes import Each, Fields, Items, Leaf, Shape, fields_of, key_of

if t.TYPE_CHECKING:
    from typing import dataclass_transform
else:

    def dataclass_transform(**_options: bool) -> t.Callable[[type], type]:  # new in Python 3.11
        return lambda kind: kind


ABSENT: t.Any = object()
"""As a default: the field may be absent. As a value: leave the field out."""
NULL: t.Any = None
"""As a value: store null in a field that reads as empty, such as a nested record."""


@dataclass_transform(kw_only_default=True)
class Record(dict[str, object]):
    """A dataclass that keeps its fields in the JSON object that is stored.

    Code that knows the record uses its attributes. Code that handles any data, such as masking, JMESPath and
    json.dumps, sees a dictionary, which has only the keys that were given and keeps those of other releases.

    An absent or null field reads as None if it is Optional, and otherwise as an empty record, list, dictionary or
    string, or as False. So ``measurements.create.rate.value`` is None for a run that created nothing. Such an empty
    value is not part of the record, so changing it has no effect.

    Annotations are evaluated on the host that reads a field, so those for nodes must be valid in Python 3.9.
    """

    __slots__ = ()

    def __init_subclass__(cls) -> None:
        dataclass = dataclasses.dataclass(init=False, repr=False, eq=False)(cls)
        for field in dataclasses.fields(t.cast(t.Any, dataclass)):
            setattr(cls, field.name, _Field(cls, key_of(field.name)))

    def __init__(self, **fields: object) -> None:
        super().__init__((key_of(name), value) for name, value in fields.items() if value is not ABSENT)

    def __or__(self, other: t.Self) -> t.Self:  # type: ignore[override]
        """Return a copy in which the fields that ``other`` has are replaced."""
        merged = type(self)()
        merged.update(self)
        merged.update(other)
        return merged


class _Field:
    def __init__(self, kind: type, key: str) -> None:
        self._kind, self._key = kind, key

    @functools.cached_property
    def _shape(self) -> Shape:
        return fields_of(self._kind)[self._key]

    @functools.cached_property
    def _text(self) -> type | None:
        """str if the field takes any text, which then needs no check."""
        shape = self._shape
        return str if isinstance(shape, Leaf) and shape.kind is str and not shape.choices else None

    def __get__(self, record: Record | None, _kind: type) -> object:
        if record is None:
            return self
        stored = record.get(self._key)
        if type(stored) is self._text:  # pylint: disable=unidiomatic-typecheck  # _text is None for other fields
            return stored
        shape = self._shape
        if stored is None:
            return None if shape.nullable else shape.empty()
        if isinstance(shape, (Items, Each)) or (isinstance(shape, Fields) and isinstance(stored, Record)):
            return stored  # load() or the type checker has seen what it holds
        value = shape.load_child(self._key, stored)
        if isinstance(value, dict) and isinstance(stored, dict):
            record[self._key] = value  # so that a change to it is kept
        return value

    def __set__(self, record: Record, value: object) -> None:
        if value is ABSENT:
            record.pop(self._key, None)
        else:
            record[self._key] = value
