# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn results into plain data without secrets."""

from __future__ import annotations

import functools
import json
import math
import re
import typing as t
from collections.abc import Mapping

from ...module_utils.text.masking import NOTHING_KNOWN, Secrets, is_secret
from ...module_utils.text.secret_values import REMOVED

_MAX_TEXT_LENGTH = 2000  # longer texts are truncated to this many characters

_CHECKSUMS = ("binary_sha256", "warren_load_binary_sha256")  # one digest, or one for each architecture
# The keys whose values are digests. They look like secrets, but must stay unmasked so that runs can be compared.
_DIGESTS = ("sha256", "pin", *_CHECKSUMS, "services_file", "scenario_file", "objectives_file")

_DIGEST = re.compile(r"[0-9a-fA-F]{64}")

_NAMES = ("id", "name", "host", "node", "process", "phase", "run_id", "scale", "scenario", "kind")

_NAME = re.compile(r"[a-z0-9][a-z0-9_.-]{0,39}")

_TIMESTAMP = re.compile(r"\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[-+]\d\d:\d\d)?")

_COUNTS_BY_TEXT = ("errors", "causes", "retries", "timeouts")  # the keys of these mappings are a server's words


@t.overload
def plain(value: str, key: str = "", secrets: Secrets = NOTHING_KNOWN) -> str: ...
@t.overload
def plain(value: Mapping[str, object], key: str = "", secrets: Secrets = NOTHING_KNOWN) -> dict[str, object]: ...
@t.overload
def plain(value: object, key: str = "", secrets: Secrets = NOTHING_KNOWN) -> object: ...


def plain(value: object, key: str = "", secrets: Secrets = NOTHING_KNOWN) -> object:
    """Return a JSON-safe copy of a value, with secrets masked.

    Ansible's data tags are dropped, NaN becomes None, and long strings are truncated. Secrets are masked in free text,
    even if that text is a dictionary key. Identifiers, digests and times are left as they are.
    """
    if is_secret(key) and not isinstance(value, (dict, list, bool)):
        return None if value is None else REMOVED
    if isinstance(value, dict):
        return _plain_mapping(value, key, secrets)
    if isinstance(value, (list, tuple, set)):
        return [plain(entry, key, secrets) for entry in value]
    if value is None or isinstance(value, bool):
        return value
    if isinstance(value, int):
        return int(value)
    if isinstance(value, float):
        return float(value) if math.isfinite(value) else None
    text = str(value)
    if (key.partition("@")[0] in _DIGESTS and _DIGEST.fullmatch(text)) or (key in _NAMES and _NAME.fullmatch(text)):
        return text
    if _TIMESTAMP.fullmatch(text):
        return text
    text = secrets.out_of(text)
    return text if len(text) <= _MAX_TEXT_LENGTH else text[: _MAX_TEXT_LENGTH - 1] + "…"


def _plain_mapping(mapping: Mapping[object, object], key: str, secrets: Secrets) -> dict[str, object]:
    """Keys that differ only in a secret become one key if their values are counts, and are numbered otherwise."""
    copy: dict[str, object] = {}
    for raw_name, entry in mapping.items():
        name, is_count = str(raw_name), key in _COUNTS_BY_TEXT and isinstance(entry, int)
        entry_copy = plain(entry, "" if is_count else key if key in _CHECKSUMS else name, secrets)
        if is_count or not _is_name(name):
            name = secrets.out_of(name)
        earlier = copy.get(name)
        if isinstance(earlier, int) and isinstance(entry_copy, int):
            copy[name] = earlier + entry_copy
        else:
            copy[f"{name} ({len(copy) + 1})" if name in copy else name] = entry_copy
    return copy


@functools.lru_cache(maxsize=4096)  # results repeat a few hundred keys many times
def _is_name(text: str) -> bool:
    return _NAME.fullmatch(text) is not None


def encode(document: Mapping[str, object]) -> bytes:
    """Encode a document as indented, strict JSON in UTF-8."""
    return (json.dumps(document, indent=1, ensure_ascii=False, allow_nan=False) + "\n").encode("utf-8", "replace")


def map_strings(value: object, change: t.Callable[[str], str]) -> object:
    """Return a copy of JSON data with ``change`` applied to each string value."""
    if isinstance(value, dict):
        return {key: map_strings(entry, change) for key, entry in value.items()}
    if isinstance(value, (list, tuple)):
        return [map_strings(entry, change) for entry in value]
    return change(value) if isinstance(value, str) else value
