# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The shape of stored data, derived from type annotations, and the loader that checks data against it."""

from __future__ import annotations

import collections.abc
import dataclasses
import functools
import sys
import types
import typing as t

from ..text.secret_values import REMOVED

_UNIONS = (t.Union, getattr(types, "UnionType", t.Union))
_NONE = type(None)
_NUMBERS = (int, float)
_REQUIRED, _NOT_REQUIRED = (getattr(t, name, object()) for name in ("Required", "NotRequired"))  # new in Python 3.11


@dataclasses.dataclass(frozen=True)
class Unit:
    """In ``Annotated``: the unit of a number, or of all numbers in a container that name none themselves."""

    name: str


@dataclasses.dataclass(frozen=True)
class Doc:
    """In ``Annotated``: the field's description in results.schema.json."""

    text: str


class Damaged(ValueError):
    """Stored data does not have the declared shape."""

    def __init__(self, defect: str, *path: str | int) -> None:
        super().__init__(defect)
        self.defect = defect
        self.path = list(path)

    def __str__(self) -> str:
        field = "".join(f"[{key}]" if isinstance(key, int) else f".{key}" for key in self.path)
        return f"{field.removeprefix('.') or 'its content'} {self.defect}"


@dataclasses.dataclass(frozen=True)
class Shape:
    """Any JSON value. The subclasses are more specific."""

    unit: str = ""
    doc: str = ""
    nullable: bool = False
    required: bool = True  # whether the object that has this field must have its key

    def load(self, value: object) -> object:
        """Return ``value`` as the declared type. Raises Damaged."""
        return value

    def empty(self) -> object:
        """Return what an absent field reads as, unless it is nullable."""
        return None

    def load_child(self, key: str | int, value: object) -> object:
        try:
            return None if value is None and (self.nullable or not self.required) else self.load(value)
        except Damaged as damage:
            damage.path.insert(0, key)
            raise


@dataclasses.dataclass(frozen=True)
class Leaf(Shape):
    """A string, a boolean or a number. A number may be stored with its interval, as a Figure."""

    kind: type = str
    choices: tuple[object, ...] = ()

    def load(self, value: object) -> object:
        if self.choices:
            if value not in self.choices and REMOVED not in str(value):  # a secret can equal a word of ours
                raise Damaged("has an unknown value")
            return value
        if self.kind not in _NUMBERS:
            if not isinstance(value, self.kind):
                raise Damaged("is not text" if self.kind is str else "is neither true nor false")
            return value
        number = value.get("value", value) if isinstance(value, dict) else value
        if isinstance(number, _NUMBERS) and not isinstance(number, bool):
            number = number if abs(number) <= sys.float_info.max else None
        elif number is not None:
            raise Damaged("is not a number")
        if number is None and not self.nullable:
            raise Damaged("is not a finite number")
        return number

    def empty(self) -> object:
        if self.kind in _NUMBERS:
            raise TypeError("A number that may be absent must be Optional, so that it never reads as 0.")
        return self.kind()


@dataclasses.dataclass(frozen=True)
class Items(Shape):
    """A list."""

    of: Shape = Shape()

    @functools.cached_property
    def _holds_text(self) -> bool:
        return self.of == Leaf()

    def load(self, value: object) -> object:
        if not isinstance(value, (list, tuple)):
            raise Damaged("is not a list")
        if self._holds_text and set(map(type, value)) <= {str}:  # the journal has long lists of ids
            return value
        return [self.of.load_child(index, item) for index, item in enumerate(value)]

    def empty(self) -> object:
        return []


@dataclasses.dataclass(frozen=True)
class Each(Shape):
    """An object with arbitrary keys, such as node names."""

    of: Shape = Shape()

    def load(self, value: object) -> object:
        if not isinstance(value, dict):
            raise Damaged("is not an object")
        if isinstance(self.of, Leaf) and self.of.kind in _NUMBERS:
            # An entry is masked if its name looks like that of a secret, and null if it was not measured.
            unknown = (REMOVED,) if self.of.nullable else (REMOVED, None)
            value = {key: entry for key, entry in value.items() if entry not in unknown}
        return {key: self.of.load_child(key, entry) for key, entry in value.items()}

    def empty(self) -> object:
        return {}


@dataclasses.dataclass(frozen=True)
class Fields(Shape):
    """An object with declared keys: a Record or a TypedDict. Other keys are kept as they are."""

    kind: type = dict

    @functools.cached_property
    def of(self) -> dict[str, Shape]:
        return fields_of(self.kind, self.unit)

    @functools.cached_property
    def _required(self) -> list[str]:
        return [key for key, shape in self.of.items() if shape.required]

    @functools.cached_property
    def _plain(self) -> dict[str, type]:
        """The type of each field that takes any text or any finite number."""
        leaves = {key: shape for key, shape in self.of.items() if isinstance(shape, Leaf) and not shape.choices}
        return {key: leaf.kind for key, leaf in leaves.items()}

    @functools.cached_property
    def _is_typed_dict(self) -> bool:
        return not dataclasses.is_dataclass(self.kind)

    def load(self, value: object) -> object:
        if "value" in self.of and isinstance(value, _NUMBERS) and not self._required:
            value = {"value": value}  # a Figure without an interval
        if not isinstance(value, dict):
            raise Damaged("is not an object")
        loaded = self.kind()
        loaded.update(value)
        for key in self._required:
            if key not in value:
                raise Damaged("is missing", key)
        plain = self._plain
        for key, stored in value.items():
            kind = type(stored)
            if kind is plain.get(key) and (kind is str or abs(stored) <= sys.float_info.max):
                continue  # most values are of this sort, and a journal has millions
            if (shape := self.of.get(key)) is not None:
                child = shape.load_child(key, stored)
                if isinstance(child, (dict, list)) and not isinstance(stored, _NUMBERS):  # numbers keep their form
                    loaded[key] = child
                elif stored is None and not shape.nullable and self._is_typed_dict:
                    del loaded[key]  # only a Record can read null as an empty value
        return loaded

    def empty(self) -> object:
        return self.kind()


@dataclasses.dataclass(frozen=True)
class Either(Shape):
    """The first of several shapes that fits."""

    options: tuple[Shape, ...] = ()

    def load(self, value: object) -> object:
        for option in self.options:
            try:
                return option.load(value)
            except Damaged:
                continue
        raise Damaged("has an unknown form")


def shape_of(annotation: object, unit: str = "") -> Shape:
    """Return the shape that a type annotation declares. ``unit`` is that of the enclosing container."""
    origin, arguments = t.get_origin(annotation), t.get_args(annotation)
    if origin is t.Annotated:
        unit = next((note.name for note in reversed(arguments) if isinstance(note, Unit)), unit)
        doc = next((note.text for note in reversed(arguments) if isinstance(note, Doc)), "")
        return dataclasses.replace(shape_of(arguments[0], unit), doc=doc)
    if origin in (_REQUIRED, _NOT_REQUIRED):
        return dataclasses.replace(shape_of(arguments[0], unit), required=origin is _REQUIRED)
    if origin in _UNIONS:
        options = tuple(shape_of(option, unit) for option in arguments if option is not _NONE)
        shape = options[0] if len(options) == 1 else Either(unit, options=options)
        return dataclasses.replace(shape, nullable=shape.nullable or len(options) < len(arguments))
    if origin is t.Literal:
        return Leaf(kind=type(arguments[0]), choices=arguments)
    if origin in (list, tuple, collections.abc.Sequence):
        item_types = tuple(item for item in arguments if item is not ...)
        return Items(unit, of=shape_of(t.Union[item_types], unit))
    if origin in (dict, collections.abc.Mapping):
        return Each(unit, of=shape_of(arguments[1], unit))
    if annotation in (str, bool, *_NUMBERS):
        return Leaf(unit if annotation in _NUMBERS else "", kind=t.cast(type, annotation))
    if isinstance(annotation, type) and issubclass(annotation, dict):
        return Fields(unit, kind=annotation)
    if annotation is object:
        return Shape(nullable=True)
    raise TypeError(f"{annotation} cannot be stored as JSON.")


@functools.cache
def fields_of(kind: type, unit: str = "") -> dict[str, Shape]:
    """Return the shapes of the fields of a Record or a TypedDict, by their stored keys."""
    if dataclasses.is_dataclass(kind):
        optional = {field.name for field in dataclasses.fields(kind) if field.default is not dataclasses.MISSING}
        names = {field.name for field in dataclasses.fields(kind)}
    else:
        optional = vars(kind)["__optional_keys__"]
        names = optional | vars(kind)["__required_keys__"]
    shapes = {}
    for name, annotation in _annotations(kind).items():
        if name not in names:
            continue
        shape = shape_of(annotation, unit)
        if name in optional and t.get_origin(annotation) is not _REQUIRED:
            shape = dataclasses.replace(shape, required=False)
        shapes[key_of(name)] = shape
    return shapes


@functools.cache
def _annotations(kind: type) -> dict[str, object]:
    return t.get_type_hints(kind, include_extras=True)


def key_of(name: str) -> str:
    """Return the stored key of a field. A field whose key is a keyword or a method of dict ends with an underscore."""
    return name.removesuffix("_")


_Loaded = t.TypeVar("_Loaded")


def load(kind: type[_Loaded], data: object) -> _Loaded:
    """Return a copy of JSON data as a Record or a TypedDict. Raises Damaged, which names the field."""
    return t.cast(_Loaded, _root(t.cast(type, kind)).load(data))


def load_sections(kind: type[_Loaded], data: t.Mapping[str, object]) -> _Loaded:
    """Like load(), but leave out each top-level section that has another shape. ``kind`` must require none."""
    sections = dict(data)
    while True:
        try:
            return load(kind, sections)
        except Damaged as damage:
            del sections[str(damage.path[0])]


@functools.cache
def _root(kind: type) -> Shape:
    return shape_of(kind)
