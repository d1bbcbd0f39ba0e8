# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare a record with the fields that were written."""

from __future__ import annotations

import typing as t
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence

from ...records.run_names import run_id_of_canary
from ...text.masking import without_known
from ...text.units import pluralize

if t.TYPE_CHECKING:
    from google.protobuf.message import Message

Fields = dict[str, object]  # the arguments of a protobuf message; None stands for a value that is not known

CANARY_VARIABLES = ("KEPT", "CHANGED", "REMOVED", "ADDED")
SERVICE_NAMES = ("name", "service_name")  # the fields that say which service a record belongs to
MAX_SHOWN = 4
UNSET = "unset"


class FieldDifference(t.NamedTuple):
    field: str
    returned: str
    written: str


def differences(record: object, written: Mapping[str, object], prefix: str = "") -> Iterator[FieldDifference]:
    """Yield the written fields that the record has with another value. Ports and networks may be in any order.

    A record with another service's name yields only that name, because its other fields may be somebody's secrets.
    """
    for name in () if prefix else SERVICE_NAMES:
        if written.get(name) not in (None, returned_name := getattr(record, name, None)):
            yield FieldDifference(name, repr(returned_name), repr(written[name]))
            return
    for name, value in written.items():
        returned = getattr(record, name)
        if value is None:
            continue
        if name == "env" and isinstance(value, Mapping):
            yield from _env_differences(returned, value, visible_variables(str(getattr(record, "name", ""))))
        elif name == "command" and not prefix and isinstance(value, Iterable):
            yield from _command_differences(list(returned), list(value))
        elif name == "ports" and isinstance(value, list):
            yield from _port_differences(returned, value)
        elif isinstance(value, dict):
            inside = list(differences(returned, value, f"{prefix}{name}."))
            # A missing message reads as its defaults, which Warren never sent.
            is_missing = inside and hasattr(record, "HasField") and not record.HasField(name)
            yield from [FieldDifference(prefix + name, "missing", "set")] if is_missing else inside
        elif _comparable(name, returned) != _comparable(name, value):
            yield FieldDifference(prefix + name, _shown(record, name, returned), _shown(record, name, value))


def _shown(record: object, name: str, value: object) -> str:
    """Return a field's value as text, and that of an enum by its name."""
    field = record.DESCRIPTOR.fields_by_name.get(name) if hasattr(record, "DESCRIPTOR") else None
    member = field.enum_type.values_by_number.get(value) if field and field.enum_type else None
    return member.name if member else without_known(repr(value))


def visible_variables(service: str) -> Sequence[str]:
    """Return the variables of a service whose values may be shown. Any other value may be a secret."""
    return CANARY_VARIABLES if run_id_of_canary(service) else ()


def fields_of(record: object, names: Iterable[str]) -> Fields:
    """Return these fields of a record as differences() takes them."""
    fields = {name: _plain(getattr(record, name)) for name in names}
    if isinstance(ports := fields.get("ports"), Iterable):
        fields["ports"] = [{"name": port.name, **_set_fields(port)} for port in ports]
    return fields


def _plain(value: object) -> object:
    return _set_fields(t.cast("Message", value)) if hasattr(value, "ListFields") else value


def _set_fields(record: Message) -> Fields:
    return {field.name: _plain(value) for field, value in record.ListFields()}


def describe(wrong_fields: Sequence[FieldDifference]) -> str:
    """Return a phrase such as "image 'a' instead of 'b'" for the first few differences, and count the others.

    Fields take turns, as do the kinds of difference within one, so that many alike hide no other.
    """
    seen: Counter[object] = Counter()
    turns = []
    for field, returned, written in wrong_fields:
        top = field.partition(".")[0]
        kind = top, returned == UNSET, written == UNSET
        turns.append((seen[kind], seen[top] > 0))
        seen.update([kind, top])
    first = sorted(sorted(range(len(turns)), key=turns.__getitem__)[:MAX_SHOWN])
    phrases = ["{} {} instead of {}".format(*wrong_fields[index]) for index in first]
    if others := len(wrong_fields) - len(first):
        phrases.append(pluralize(others, "more difference"))
    return ", and ".join(filter(None, (", ".join(phrases[:-1]), *phrases[-1:])))


def _comparable(name: str, value: object) -> object:
    return sorted(value) if name == "networks" and isinstance(value, Iterable) else value


def _command_differences(returned: Sequence[str], written: Sequence[str]) -> Iterator[FieldDifference]:
    if len(returned) != len(written):
        yield FieldDifference("command.length", str(len(returned)), str(len(written)))
    elif returned != written:
        yield FieldDifference("command", "changed", "as written")


def _env_differences(
    returned: Mapping[str, str], written: Mapping[str, str | None], visible: Sequence[str]
) -> Iterator[FieldDifference]:
    def text(env: Mapping[str, str | None], key: str) -> str:
        if key not in env:
            return UNSET
        return repr(env[key]) if key in visible else "set"

    for key in sorted({*written, *returned}):
        if key not in returned or key not in written or written[key] not in (None, returned[key]):
            returned_text, written_text = text(returned, key), text(written, key)
            if returned_text == written_text:
                returned_text, written_text = "changed", "as written"
            yield FieldDifference(f"env.{key}", returned_text, written_text)


def _port_differences(returned: Sequence[object], written: Sequence[Fields]) -> Iterator[FieldDifference]:
    if len(returned) != len(written):
        yield FieldDifference("ports.length", str(len(returned)), str(len(written)))
    for fields in written:
        candidates = [list(differences(port, fields, f"ports.{fields['name']}.")) for port in returned]
        yield from min(candidates, key=len, default=[])
