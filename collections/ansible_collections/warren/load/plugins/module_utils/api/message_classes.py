# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Build protobuf classes from a compact schema.

Generated code is avoided because it would pin the user's protobuf version and fail ansible-test sanity.
"""

from __future__ import annotations

import re
import typing as t

if t.TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from google.protobuf.descriptor_pb2 import DescriptorProto, FieldDescriptorProto, FileDescriptorProto

    Enums = Mapping[tuple[str, str], Sequence[str]]  # the values of each enum, by its message's name and its own

try:
    from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, timestamp_pb2

    PROTOBUF_IMPORT_ERROR: ImportError | None = None
except ImportError as error:
    PROTOBUF_IMPORT_ERROR = error

_FIELD = re.compile(r"(\d+) (\w+):([\w<>,]+)(\[\])?")
_SCALARS = ("string", "bytes", "bool", "int32", "int64", "uint64")


def parse(schema: str) -> dict[str, list[tuple[str, ...]]]:
    """Return the fields of each message, as (number, name, type, "[]" or "").

    A message is written as `Message = number name:type; …`, where `[]` after a type marks a repeated field.
    """
    lines = schema.replace("\n    ", " ").splitlines()
    messages = (line.partition(" =") for line in lines if line and not line.startswith("#"))
    return {name: _FIELD.findall(fields) for name, _equals, fields in messages}


def _set_type(field: FieldDescriptorProto, kind: str, owner: DescriptorProto, package: str, enums: Enums) -> None:
    """Set the type of a field: a scalar, a nested enum, a map, Timestamp or another message."""
    if kind in _SCALARS:
        field.type = getattr(field, f"TYPE_{kind.upper()}")
    elif (owner.name, kind) in enums:
        field.type = field.TYPE_ENUM
        field.type_name = f".{package}.{owner.name}.{kind}"
        enum = owner.enum_type.add(name=kind)
        for number, value in enumerate(enums[owner.name, kind]):
            enum.value.add(name=value, number=number)
    elif kind == "map<string,string>":
        entry = owner.nested_type.add(name="".join(part.title() for part in field.name.split("_")) + "Entry")
        entry.options.map_entry = True
        for number, name in enumerate(("key", "value"), start=1):
            entry.field.add(name=name, number=number, label=field.LABEL_OPTIONAL, type=field.TYPE_STRING)
        field.label = field.LABEL_REPEATED
        field.type = field.TYPE_MESSAGE
        field.type_name = f".{package}.{owner.name}.{entry.name}"
    else:
        field.type = field.TYPE_MESSAGE
        field.type_name = ".google.protobuf.Timestamp" if kind == "Timestamp" else f".{package}.{kind}"


def file_descriptor(package: str, schema: str, enums: Enums) -> FileDescriptorProto:
    """Describe a package's messages. It has no services."""
    labels = descriptor_pb2.FieldDescriptorProto
    file = descriptor_pb2.FileDescriptorProto(
        name=f"{package}.proto", package=package, syntax="proto3", dependency=["google/protobuf/timestamp.proto"]
    )
    for name, fields in parse(schema).items():
        owner = file.message_type.add(name=name)
        for number, field_name, kind, repeated in fields:
            label = labels.LABEL_REPEATED if repeated else labels.LABEL_OPTIONAL
            _set_type(owner.field.add(name=field_name, number=int(number), label=label), kind, owner, package, enums)
    return file


def build(package: str, schema: str, enums: Enums) -> dict[str, t.Any]:
    """Return the message classes by name. They are built at run time, so a type checker cannot know their fields."""
    if PROTOBUF_IMPORT_ERROR is not None:
        raise PROTOBUF_IMPORT_ERROR
    file = file_descriptor(package, schema, enums)
    pool = descriptor_pool.DescriptorPool()  # a separate pool avoids clashes with other copies of the schema
    pool.AddSerializedFile(timestamp_pb2.DESCRIPTOR.serialized_pb)
    pool.AddSerializedFile(file.SerializeToString())
    return {
        message.name: message_factory.GetMessageClass(pool.FindMessageTypeByName(f"{package}.{message.name}"))
        for message in file.message_type
    }
