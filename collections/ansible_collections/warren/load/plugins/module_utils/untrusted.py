# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What servers, hosts and files send: text without control characters, and no more bytes than there is room for.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on cluster nodes too.
"""

from __future__ import annotations

import gzip
import io
import json
import re
import zlib
from typing import IO, Any
from urllib.parse import urlsplit

MEGABYTE = 1 << 20
REPLY = 64 * MEGABYTE  # bytes of one gRPC reply: Warren has no paging, and 100 000 container records have 25 to 60 MB
DOCUMENT = 16 * MEGABYTE  # bytes of a file of JSON, YAML or XML: results.json has 1 MB at most
PROFILE = 64 * MEGABYTE  # bytes of a profile, unpacked: one of a large program has 10 MB
PROFILE_FIELDS = 500_000  # samples, places, functions and texts of a profile
DEPTH = 60  # levels of a JSON document, or of what a module returned

# Sequences of terminals (colours, titles, moving the cursor), and whatever else could move what is shown: C0 and C1,
# the separators of lines, characters that turn the direction of text, invisible tags, and lone surrogates.
_SEQUENCES = (
    r"(?:\x1b\[|\x9b)[0-?]*[ -/]*[@-~]|(?:\x1b\]|\x9d)[^\x07\x1b\x9c\x9d\n]*(?:\x07|\x1b\\|\x9c)|\x1b[ -/]*[0-~]"
)
_BREAKS = r"[\t\n\v\f\r\x85\u2028\u2029]+"
_FORMATS = (
    r"\x7f-\x9f\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb\ud800-\udfff\U000e0000-\U000e007f"
)


class TooLarge(ValueError):
    """More than there is room for; str() is one sentence with the limit and the remedy."""


def line(text: str) -> str:
    """A text of others as it may be shown, in one line."""
    if text.isprintable():
        return text
    return re.sub(rf"[\x00-\x1f{_FORMATS}]", "", re.sub(_BREAKS, " ", re.sub(_SEQUENCES, "", text)))


def lines(text: str) -> str:
    """The same with its line breaks and tabs: for logs, and for sentences of our own that quote others."""
    if text.isprintable():
        return text
    return re.sub(rf"[\x00-\x08\x0b-\x1f{_FORMATS}]", "", re.sub(_SEQUENCES, "", text))


def clean(value: Any, text: Any = line, depth: int = DEPTH) -> Any:
    """A copy of plain data in which line(), or lines(), went over every text, those of keys included."""
    if isinstance(value, str):
        return text(value)
    if not isinstance(value, (dict, list, tuple)):
        return value
    if not depth:
        raise TooLarge(f"The reply is nested deeper than {DEPTH} levels: check which program listens on that address.")
    if isinstance(value, dict):
        return {clean(key, text, depth - 1): clean(entry, text, depth - 1) for key, entry in value.items()}
    return [clean(entry, text, depth - 1) for entry in value]


def megabytes(size: int) -> str:
    """A limit as it is said: `16 MB`."""
    return f"{size // MEGABYTE} MB"


def read(stream: IO[bytes], what: str, limit: int = DOCUMENT, remedy: str = "check its content") -> bytes:
    """All that a stream holds. TooLarge, which names ``what`` and the ``remedy``, after ``limit`` bytes; OSError."""
    parts = []
    left = limit + 1
    while left and (part := stream.read(min(left, MEGABYTE))):
        parts.append(part)
        left -= len(part)
    if not left:
        raise TooLarge(f"{what} has more than {megabytes(limit)}: {remedy}.")
    return b"".join(parts)


def read_file(path: Any, limit: int = DOCUMENT, remedy: str = "name another file") -> bytes:
    """read() of a file."""
    with open(path, "rb") as stream:
        return read(stream, str(path), limit, remedy)


def load_json(content: bytes | str, what: str = "the document") -> Any:
    """What JSON says. ValueError also where it is nested so deeply that no parser takes it."""
    try:
        return json.loads(content)
    except RecursionError:
        raise TooLarge(f"{what} is nested too deeply: check where it came from.") from None


def unpack(content: bytes, what: str, limit: int, remedy: str = "check where it came from") -> bytes:
    """What gzip packed, member after member. TooLarge; zlib.error or EOFError for what is damaged."""
    with gzip.GzipFile(fileobj=io.BytesIO(content)) as stream:
        try:
            unpacked = stream.read(limit + 1)
        except gzip.BadGzipFile as error:
            raise zlib.error(str(error)) from error
    if len(unpacked) > limit:
        raise TooLarge(f"{what} unpacks to more than {megabytes(limit)}: {remedy}.")
    return unpacked


def varint(data: bytes, at: int) -> tuple[int, int]:
    """The protobuf number at ``at``, and the offset after it. Raises IndexError, OverflowError."""
    value = shift = 0
    while data[at] > 127:
        value |= (data[at] & 127) << shift
        shift += 7
        at += 1
        if shift > 63:
            raise OverflowError("number of more than 64 bits")
    return value | data[at] << shift, at + 1


def profile_limit(packed: int) -> int:
    """Bytes that a gzipped profile of ``packed`` bytes may unpack to: real ones pack to a tenth."""
    return min(PROFILE, MEGABYTE + 100 * packed)


def address(url: str) -> str:
    """A URL as it may be named: without user, password, query and fragment, which is where secrets stand."""
    try:
        parts = urlsplit(url)
        host = parts.netloc.rpartition("@")[2]
    except ValueError:
        return line(url.partition("?")[0].rpartition("@")[2])
    return line(f"{parts.scheme}://{host}{parts.path}") if parts.scheme and host else line(url)
