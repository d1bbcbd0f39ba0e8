# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Safe handling of input from servers, hosts and files: strips control characters and enforces size limits."""

from __future__ import annotations

import gzip
import io
import json
import re
import zlib
from collections.abc import Iterator
from typing import IO, Any
from urllib.parse import urlsplit

MEGABYTE = 1 << 20
# The maximum size of a gRPC reply. Warren has no paging, and 100 000 container records take 25 to 60 MB.
MAX_REPLY_BYTES = 64 * MEGABYTE
MAX_DOCUMENT_BYTES = 16 * MEGABYTE  # maximum size of a JSON, YAML or XML file; results.json is at most 1 MB
MAX_PROFILE_BYTES = 64 * MEGABYTE  # maximum size of an uncompressed profile; a large program's profile is about 10 MB
MAX_PROFILE_FIELDS = 500_000  # maximum number of samples, locations, functions and strings in a profile
MAX_DEPTH = 60  # maximum nesting depth of a JSON document or a module result
UUID = re.compile(r"\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b")  # as in Warren's ids

# The patterns below match terminal escape sequences (colours, titles, cursor movement) and unsafe characters.
# Unsafe characters are C0 and C1 controls, line separators, text direction marks, invisible tags and lone surrogates.
_SEQUENCES = (
    r"(?:\x1b\[|\x9b)[0-?]*[ -/]*[@-~]|(?:\x1b\]|\x9d)[^\x07\x1b\x9c\x9d\n]*(?:\x07|\x1b\\|\x9c)|\x1b[ -/]*[0-~]"
)
_BREAKS = r"[\t\n\v\f\r\x85\u2028\u2029]+"
_FORMATS = (
    r"\x7f-\x9f\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb\ud800-\udfff\U000e0000-\U000e007f"
)


class TooLarge(ValueError):
    """The input exceeds a size or nesting limit. The message states the limit and the remedy."""


def sanitise_line(text: str) -> str:
    """Return untrusted text as a single line without control characters, safe to display."""
    if text.isprintable():
        return text
    return re.sub(rf"[\x00-\x1f{_FORMATS}]", "", re.sub(_BREAKS, " ", re.sub(_SEQUENCES, "", text)))


def sanitise_text(text: str) -> str:
    """Strip control characters but keep line breaks and tabs. Use for logs and messages that quote untrusted text."""
    if text.isprintable():
        return text
    return re.sub(rf"[\x00-\x08\x0b-\x1f{_FORMATS}]", "", re.sub(_SEQUENCES, "", text))


def clean(value: Any, sanitiser: Any = sanitise_line, depth: int = MAX_DEPTH) -> Any:
    """Return a copy of JSON-like data with ``sanitiser`` applied to every string, including the keys."""
    if isinstance(value, str):
        return sanitiser(value)
    if not isinstance(value, (dict, list, tuple)):
        return value
    if not depth:
        raise TooLarge(
            f"The reply is nested deeper than {MAX_DEPTH} levels: check which program listens on that address."
        )
    if isinstance(value, dict):
        return {clean(key, sanitiser, depth - 1): clean(entry, sanitiser, depth - 1) for key, entry in value.items()}
    return [clean(entry, sanitiser, depth - 1) for entry in value]


def megabytes(size: int) -> str:
    """Format a size in bytes as whole megabytes: `16 MB`."""
    return f"{size // MEGABYTE} MB"


def read(stream: IO[bytes], what: str, limit: int = MAX_DOCUMENT_BYTES, remedy: str = "check its content") -> bytes:
    """Read a stream to its end. Raises OSError, or TooLarge if the stream has more than ``limit`` bytes.

    ``what`` is the name of the input, and ``remedy`` is advice for the user. Both appear in the error message.
    """
    parts = []
    bytes_left = limit + 1
    while bytes_left and (part := stream.read(min(bytes_left, MEGABYTE))):
        parts.append(part)
        bytes_left -= len(part)
    if not bytes_left:
        raise TooLarge(f"{what} has more than {megabytes(limit)}: {remedy}.")
    return b"".join(parts)


def read_file(path: Any, limit: int = MAX_DOCUMENT_BYTES, remedy: str = "name another file") -> bytes:
    """Read a whole file. Raises OSError, or TooLarge if the file exceeds ``limit`` bytes."""
    with open(path, "rb") as stream:
        return read(stream, str(path), limit, remedy)


def load_json(content: bytes | str, what: str = "the document") -> Any:
    """Parse JSON. Raises ValueError if the document is invalid or nested too deeply for the parser."""
    try:
        return json.loads(content)
    except RecursionError:
        raise TooLarge(f"{what} is nested too deeply: check where it came from.") from None


def decompress(content: bytes, what: str, limit: int, remedy: str = "check where it came from") -> bytes:
    """Decompress gzip data.

    Raises TooLarge if the output exceeds ``limit`` bytes, and zlib.error or EOFError if the data is corrupt.
    """
    with gzip.GzipFile(fileobj=io.BytesIO(content)) as stream:
        try:
            unpacked = stream.read(limit + 1)
        except gzip.BadGzipFile as error:
            raise zlib.error(str(error)) from error
    if len(unpacked) > limit:
        raise TooLarge(f"{what} unpacks to more than {megabytes(limit)}: {remedy}.")
    return unpacked


def _read_varint(data: bytes, offset: int) -> tuple[int, int]:
    """Return the protobuf varint at offset ``offset``, and the offset after it. Raises IndexError or ValueError."""
    value = shift = 0
    while data[offset] > 127:
        value |= (data[offset] & 127) << shift
        shift += 7
        offset += 1
        if shift > 63:
            raise ValueError("number of more than 64 bits")
    return value | data[offset] << shift, offset + 1


def profile_tags(data: bytes) -> Iterator[int]:
    """Yield the tags of a profile's top-level fields, without decoding them, since that takes memory for each.

    Raises IndexError if the data is cut short, and ValueError if it is not protobuf or has too many fields.
    """
    offset = 0
    for _count in range(MAX_PROFILE_FIELDS + 1):
        if offset == len(data):
            return
        tag, offset = _read_varint(data, offset)
        wire_type = tag & 7
        if wire_type in (1, 5):
            offset += 8 if wire_type == 1 else 4
        elif wire_type in (0, 2):
            size, offset = _read_varint(data, offset)
            offset += size if wire_type else 0
        else:
            raise ValueError(f"field of kind {wire_type}")
        yield tag
    raise TooLarge(f"more than {MAX_PROFILE_FIELDS} parts")


def profile_limit(compressed_size: int) -> int:
    """Return the uncompressed size limit for a gzipped profile of ``compressed_size`` bytes.

    The limit allows a compression ratio of 100:1, whereas real profiles reach about 10:1.
    """
    return min(MAX_PROFILE_BYTES, MEGABYTE + 100 * compressed_size)


def displayable_url(url: str) -> str:
    """Return a URL that is safe to display: without user, password, query and fragment, which may hold secrets."""
    try:
        parts = urlsplit(url)
        host = parts.netloc.rpartition("@")[2]
    except ValueError:
        return sanitise_line(url.partition("?")[0].rpartition("@")[2])
    return sanitise_line(f"{parts.scheme}://{host}{parts.path}") if parts.scheme and host else sanitise_line(url)
