# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the YAML files that users write.

Values are built from the parser's events, because PyYAML's constructors drop line numbers, accept duplicate keys,
expand aliases without limit, and are too slow for a file that every task reads.
"""

from __future__ import annotations

import codecs
import re
import typing as t
from collections.abc import Callable, Iterable

import yaml
from ansible.errors import AnsibleError

from ....module_utils.text import untrusted
from ...ansible_glue.ansible_compat import UnsupportedAnsibleError, decrypted

VAULT = "$ANSIBLE_VAULT"
LIMIT = untrusted.MEGABYTE
MAX_DEPTH = 40
_TOO_DEEP = f"this is nested more than {MAX_DEPTH} levels deep: correct the YAML."
_CORE = "tag:yaml.org,2002:"
_TEXT_TAGS = ("!", "!unsafe", f"{_CORE}str")
_TYPE_TAGS = tuple(f"{_CORE}{name}" for name in ("int", "float", "bool", "null", "map", "seq", "merge"))
_WORDS = {"": None, "~": None, "null": None, "true": True, "yes": True, "on": True}
_WORDS |= {"false": False, "no": False, "off": False}
# Matches decimal numbers only, so that 1:30 and 010 stay text, although YAML 1.1 would read them as 90 and 8.
_NUMBER = re.compile(
    r"[-+]?(?!0\d)(?:(?P<whole>\d+(?:_\d+)*)|(?:\d+(?:_\d+)*\.?\d*|\.\d+)(?:e[-+]?\d+)?)", re.IGNORECASE | re.ASCII
)
_SYNTAX_HINTS = {  # maps a regex for the start of a line to a hint about that common syntax error
    r"[ -]*\t": "YAML does not allow tabs here: indent with spaces.",
    r"[ -]*([\w.-]+:)?\xa0": "this line has a non-breaking space: replace it with an ordinary one.",
    r"```": "this is a Markdown fence: remove the line.",
}


class YamlError(Exception):
    """A YAML file is invalid. The message gives the file, the line and how to fix the problem."""


class Vaulted(str):
    """The decrypted text of a `!vault` value."""


class _Located:
    def __init__(self, name: str, line: int) -> None:
        self.name, self.line = name, line
        self.lines: dict[object, int] = {}


class _Mapping(_Located, dict[str, object]):
    pass


class _List(_Located, list[object]):
    pass


def read(path: str, decrypt: Callable[[str], str]) -> str:
    """Return the text of a file, decrypting it if it is vault-encrypted. Raises YamlError."""
    try:
        content = untrusted.read_file(path, LIMIT, "make it smaller")
        if content.startswith(VAULT.encode()):
            content = decrypt(path).encode("utf-8", "surrogateescape")
        return content.decode("utf-16" if content[:2] in (codecs.BOM_LE, codecs.BOM_BE) else "utf-8-sig")
    except UnicodeDecodeError as error:
        raise _error(
            path, error.object.count(b"\n", 0, error.start) + 1, "the file is not UTF-8: save it as UTF-8."
        ) from None
    except OSError as error:
        raise YamlError(f"{path} cannot be read ({error.strerror}): check the path and its permissions.") from None
    except untrusted.TooLarge as error:
        raise YamlError(str(error)) from None
    except AnsibleError as error:
        raise YamlError(f"{path} {_undecryptable(error)}") from None


def parse(text: str, name: str, *, typed: bool = True) -> list[object]:
    """Return the non-empty YAML documents in ``text``. ``name`` is the file name for messages. Raises YamlError.

    Keys are always strings. If ``typed`` is false, values are not converted either, and stay exactly as written.
    """
    content = text.encode("utf-8", "surrogatepass")
    try:
        return _Builder(content, name, typed).documents()
    except yaml.reader.ReaderError as error:
        line = content.count(b"\n", 0, error.position) + 1
        raise _error(name, line, f"{error.reason}: remove the character, or save the file as UTF-8.") from None
    except yaml.MarkedYAMLError as error:
        lines = text.splitlines() or [""]
        line = min(error.problem_mark.line + 1 if error.problem_mark else 1, len(lines))
        for number in range(line, max(0, line - 2), -1):  # the parser may report an error one line too late
            if hint := next(
                (message for pattern, message in _SYNTAX_HINTS.items() if re.match(pattern, lines[number - 1])), None
            ):
                raise _error(name, number, hint) from None
        context_note = (
            f" ({error.context} that starts in line {error.context_mark.line + 1})" if error.context_mark else ""
        )
        raise _error(name, line, f"{error.problem}{context_note}: correct the YAML.") from None


def line_of(container: object, key: object = None) -> int:
    """Return the line on which a parsed mapping or list starts. If ``key`` is given, return that item's line."""
    return container.lines.get(key, container.line) if isinstance(container, _Located) else 1


def match_keyword[Value](value: Value, keywords: Iterable[str]) -> str | Value:
    """Return the word in ``keywords`` that matches ``value`` case-insensitively, or ``value`` if there is none."""
    return next((word for word in keywords if word.lower() == str(value).lower()), value)


def match_keys(mapping: t.Any, keywords: Iterable[str]) -> None:
    """Respell the keys of a parsed mapping to match the letter case in ``keywords``. Raises YamlError on duplicates."""
    words = {word.lower(): word for word in keywords}
    for key in list(mapping):
        if (word := words.get(key.lower(), key)) != key:
            if word in mapping:
                raise _duplicate(mapping.name, word, mapping.lines[word], mapping.lines[key])
            mapping[word], mapping.lines[word] = mapping.pop(key), mapping.lines.pop(key)


def _error(name: str, line: int, problem: str) -> YamlError:
    return YamlError(untrusted.sanitise_line(f"{name}, line {line}: {problem}"))


def _start_line(event: yaml.Event) -> int:
    return event.start_mark.line + 1 if event.start_mark else 1


def _duplicate(name: str, key: str, *lines: int) -> YamlError:
    return _error(name, max(lines), f"{key} appears twice, first in line {min(lines)}: remove one.")


def _depth_of(value: object) -> int:
    children = value.values() if isinstance(value, dict) else value if isinstance(value, list) else ()
    return max((1 + _depth_of(child) for child in children), default=0)


def _undecryptable(error: Exception) -> str:
    return f"cannot be decrypted ({untrusted.sanitise_line(str(error)).rstrip('.')}): give the password of its vault."


class _Builder:
    def __init__(self, content: bytes, name: str, typed: bool) -> None:
        self._next_event = getattr(yaml, "CSafeLoader", yaml.SafeLoader)(content).get_event
        self._name, self._typed = name, typed
        self._size = 0  # the number of characters parsed so far, with aliases expanded
        self._anchors: dict[str, tuple[object, int]] = {}  # (value, expanded size) by YAML anchor name

    def documents(self) -> list[object]:
        documents = []
        while event := self._next_event():
            if isinstance(event, yaml.DocumentStartEvent):
                documents.append(self._value(self._next_event(), 0))
        return [document for document in documents if document not in (None, "")]

    def _error(self, event: yaml.Event, problem: str) -> YamlError:
        return _error(self._name, _start_line(event), problem)

    def _value(
        self, event: yaml.AliasEvent | yaml.ScalarEvent | yaml.CollectionStartEvent, depth: int, *, is_key: bool = False
    ) -> object:
        if isinstance(event, yaml.AliasEvent):
            return self._alias(event, depth)
        if event.tag and event.tag not in (*_TEXT_TAGS, *_TYPE_TAGS, "!vault"):
            raise self._error(event, f"the tag {event.tag} is not supported: remove it, or quote the value.")
        if depth > MAX_DEPTH:
            raise self._error(event, _TOO_DEEP)
        size_before = self._size
        self._anchors.pop(event.anchor or "", None)
        if isinstance(event, yaml.ScalarEvent):
            self._size += len(event.value)
            value = event.value if is_key else self._scalar(event)
        else:
            value = (self._mapping if isinstance(event, yaml.MappingStartEvent) else self._list)(event, depth + 1)
        self._size += 1
        if event.anchor:
            self._anchors[event.anchor] = (value, self._size - size_before)
        return value

    def _alias(self, event: yaml.AliasEvent, depth: int) -> object:
        if event.anchor not in self._anchors:
            remedy = (
                f"define &{event.anchor} earlier in the file, outside the list or mapping that uses it, or quote the "
                "value."
            )
            raise self._error(event, f"the alias *{event.anchor} is undefined or recursive: {remedy}")
        value, size = self._anchors[event.anchor]
        self._size += size
        if self._size > LIMIT:
            limit = untrusted.megabytes(LIMIT)
            raise self._error(event, f"with its aliases expanded, the file has more than {limit}: make it smaller.")
        if depth + _depth_of(value) > MAX_DEPTH:
            raise self._error(event, f"with its aliases expanded, {_TOO_DEEP}")
        return value

    def _scalar(self, event: yaml.ScalarEvent) -> object:
        text = event.value
        if event.tag == "!vault":
            try:
                return Vaulted(decrypted(text))
            except UnsupportedAnsibleError:
                raise
            except (AnsibleError, ValueError) as error:
                raise self._error(event, f"this value {_undecryptable(error)}") from None
        if not self._typed or event.tag in _TEXT_TAGS or (event.style and not event.tag):
            return text
        if len(text) < 100 and (number := _NUMBER.fullmatch(text)):
            return int(text) if number["whole"] else float(text)
        return _WORDS.get(text.lower(), text)

    def _list(self, start: yaml.CollectionStartEvent, depth: int) -> _List:
        items = _List(self._name, _start_line(start))
        while not isinstance(event := self._next_event(), yaml.SequenceEndEvent):
            items.lines[len(items)] = _start_line(event)
            items.append(self._value(event, depth))
        return items

    def _mapping(self, start: yaml.CollectionStartEvent, depth: int) -> _Mapping:
        mapping = _Mapping(self._name, _start_line(start))
        inherited: list[_Mapping] = []
        while not isinstance(event := self._next_event(), yaml.MappingEndEvent):
            key, line = self._value(event, depth, is_key=True), _start_line(event)
            if not isinstance(key, str):
                raise self._error(
                    event, "a key must be text, and {{ ... }} is not templated here: write the literal value."
                )
            if key in mapping:
                raise _duplicate(self._name, key, mapping.lines[key], line)
            value = self._value(self._next_event(), depth)
            if key == "<<":
                sources = value if isinstance(value, list) else [value]
                mappings = [source for source in sources if isinstance(source, _Mapping)]
                if len(mappings) < len(sources):
                    raise self._error(
                        event, "`<<` can merge only mappings: write `<<: *name` or `<<: [*first, *second]`."
                    )
                inherited += mappings
            else:
                mapping[key], mapping.lines[key] = value, line
        # In a `<<` merge, explicit keys override merged ones, and the first merge wins.
        for merged_mapping in inherited:
            for key in merged_mapping:
                if key not in mapping:
                    mapping[key], mapping.lines[key] = merged_mapping[key], merged_mapping.lines[key]
        return mapping
