"""Writes the types of Warren's messages, whose classes are built at run time, for the simulator.

`make format` runs this. test_message_stubs.py fails while the file is out of date.
"""

from __future__ import annotations

import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
sys.path.insert(0, str(ROOT / "collections"))

from ansible_collections.warren.load.plugins.module_utils.api import message_classes, schema

FILE = ROOT / "collections/ansible_collections/warren/load/roles/simulator/files/warren_simulator/wire.pyi"
TYPES = {"string": "str", "int32": "int", "int64": "int", "map<string,string>": "MutableMapping[str, str]"}
TYPES |= {name: "int" for _message, name in schema.ENUMS}
HEAD = """\
# The types of Warren's messages. `make format` writes this file.
# ruff: noqa: N802

from collections.abc import MutableMapping, MutableSequence

from typing_extensions import Self

class Message:
    @classmethod
    def FromString(cls, encoded: bytes) -> Self: ...
    def ParseFromString(self, encoded: bytes) -> int: ...
    def SerializeToString(self) -> bytes: ...
    def CopyFrom(self, other: Self) -> None: ...
    def HasField(self, name: str) -> bool: ...
    def ClearField(self, name: str) -> None: ...
    def SetInParent(self) -> None: ...

class Timestamp(Message):
    seconds: int
    nanos: int

class Stored(Message):
    id: str
"""
STORED = ("Node", "Service", "Container", "Secret", "Volume", "Ingress", "TLSCertificate")


def content() -> str:
    classes = []
    for name, fields in message_classes.parse(schema.MESSAGES).items():
        lines = ""
        for _number, field, kind, repeated in fields:
            single = TYPES.get(kind, kind)
            lines += f"    {field}: MutableSequence[{single}]\n" if repeated else f"    {field}: {single}\n"
        classes.append(f"class {name}({'Stored' if name in STORED else 'Message'}):\n{lines}" if lines else "")
    return "\n".join([HEAD, *filter(None, classes)])


if __name__ == "__main__":
    FILE.write_text(content(), encoding="utf-8")
