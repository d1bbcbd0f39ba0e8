# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn results and samples into plain data without secrets. PRIVATE to the collection."""

from __future__ import annotations

import functools
import gzip
import json
import math
import re
import typing as t
from collections.abc import Mapping

from ansible_collections.warren.load.plugins.module_utils import untrusted
from ansible_collections.warren.load.plugins.module_utils.masking import NOTHING_KNOWN, REMOVED, Secrets, is_secret

_MAX_TEXT_LENGTH = 2000  # longer texts are truncated to this many characters

MAX_SAMPLES_BYTES = 256 * untrusted.MEGABYTE  # maximum bytes of a decompressed samples file (1M calls take 40 MB)

_CHECKSUMS = ("binary_sha256", "warren_load_binary_sha256")  # one digest, or one for each architecture
# The keys whose values are digests. They look like secrets, but must stay unmasked so that runs can be compared.
_DIGESTS = ("sha256", "pin", *_CHECKSUMS, "services_file", "scenario_file", "objectives_file")

_DIGEST = re.compile(r"[0-9a-fA-F]{64}")

_NAMES = ("id", "name", "host", "node", "process", "phase", "run_id", "scale", "scenario", "kind")

_NAME = re.compile(r"[a-z0-9][a-z0-9_.-]{0,39}")


@t.overload
def plain(value: str, key: str = "", secrets: Secrets = NOTHING_KNOWN) -> str: ...
@t.overload
def plain(value: Mapping[str, object], key: str = "", secrets: Secrets = NOTHING_KNOWN) -> dict[str, object]: ...
@t.overload
def plain(value: object, key: str = "", secrets: Secrets = NOTHING_KNOWN) -> object: ...


def plain(value: object, key: str = "", secrets: Secrets = NOTHING_KNOWN) -> object:
    """Return a JSON-safe copy of a value, with secrets masked.

    Ansible's data tags are dropped, NaN becomes None, and long strings are truncated. Secrets are masked in free text,
    even if that text is a dictionary key. Identifiers and digests are left as they are.
    """
    if is_secret(key) and not isinstance(value, (dict, list, bool)):
        return None if value is None else REMOVED
    if isinstance(value, dict):
        return {
            _masked_key(str(name), secrets): plain(entry, key if key in _CHECKSUMS else str(name), secrets)
            for name, entry in value.items()
        }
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
    text = secrets.out_of(text)
    return text if len(text) <= _MAX_TEXT_LENGTH else text[: _MAX_TEXT_LENGTH - 1] + "…"


def _masked_key(name: str, secrets: Secrets) -> str:
    return name if _is_name(name) else secrets.out_of(name)


@functools.lru_cache(maxsize=4096)  # results repeat a few hundred keys many times
def _is_name(text: str) -> bool:
    return _NAME.fullmatch(text) is not None


def mask_file_content(name: str, content: bytes, secrets: Secrets) -> bytes:
    """Return the content of a samples file or journal with secrets masked. Content without secrets is not changed.

    Raises untrusted.TooLarge, zlib.error or EOFError if the content cannot be decompressed.
    """
    is_gzipped = name.endswith(".gz")
    raw = untrusted.decompress(content, name, MAX_SAMPLES_BYTES) if is_gzipped else content
    text = raw.decode("utf-8", "replace")
    secrets = secrets.restricted_to(text)
    masked_text = secrets.out_of(text)
    if masked_text == text:
        return content
    if ".jsonl" in name:
        masked_text = "\n".join(_mask_journal_line(line, secrets) for line in text.split("\n"))
    encoded = masked_text.encode("utf-8", "replace")
    return gzip.compress(encoded, mtime=0) if is_gzipped else encoded


def _mask_journal_line(line: str, secrets: Secrets) -> str:
    """Mask the secrets in a journal line, keeping it valid JSON."""
    masked_line = secrets.out_of(line)
    if masked_line == line:
        return line
    try:
        return json.dumps(plain(untrusted.load_json(line), secrets=secrets))
    except ValueError:
        return masked_line


def encode(document: Mapping[str, object]) -> bytes:
    """Encode a document as indented, strict JSON in UTF-8."""
    return (json.dumps(document, indent=1, ensure_ascii=False, allow_nan=False) + "\n").encode("utf-8", "replace")


# Deprecated aliases
cleared = mask_file_content
