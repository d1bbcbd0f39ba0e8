# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a run's stored files within limits. Samples and journals grow with the run, so they are read in blocks."""

from __future__ import annotations

import copy
import csv
import errno
import gzip
import io
import operator
import re
import stat
import typing as t
import zlib
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

from ...module_utils.records import journal
from ...module_utils.records.events import Event
from ...module_utils.text import untrusted
from ...module_utils.text.untrusted import MAX_DEPTH, MEGABYTE, TooLarge

# In 72 hours at the scale `large`, 50 calls a second take 790 MB and 13 million lines, and the journal takes 380 MB.
MAX_BYTES = 4096 * MEGABYTE
MAX_LINES = 60_000_000
MAX_ROW_BYTES = MEGABYTE
MAX_TEXT_LENGTH = 16384  # a longer error is counted, but not kept
MAX_NAME_LENGTH = 512  # a row with a longer name or id is damaged
MAX_EVENT_BYTES = untrusted.MAX_REPLY_BYTES  # an event may list all containers of a reply
BLOCK_BYTES = MEGABYTE  # at most as much as a line may have
TAIL_BYTES = 1 << 14
READ_ERRORS = (OSError, EOFError, zlib.error)
REMEDY = "check where it came from"

_IN_QUOTES = rb'[^"]*+(?:""[^"]*+)*+'
# A quotation mark is plain text unless it begins a cell, and its partner ends that cell or has not come yet.
_WHOLE_ROWS = re.compile(rb'(?:(?:[^"\n]++|(?<=[^,\n])"|"%b"(?![^,\n])|"(?!%b\Z))*+\n)*+' % (_IN_QUOTES, _IN_QUOTES))
_NOT_STRUCTURE = bytes(range(256)).translate(None, b'"[]{}\n')
_AS_LISTS = bytes.maketrans(b"{}", b"[]")

Tell = Callable[[str], None]


class PastLimitError(TooLarge):
    """A stored file exceeds a limit. ``problem`` names the file and the limit."""

    def __init__(self, file: Path | str, excess: str) -> None:
        self.problem = f"{file} {excess}"
        super().__init__(f"{self.problem}: {REMEDY}.")


def read_json(path: Path) -> object:
    """Parse a document. Raises OSError or ValueError, which is TooLarge past a limit."""
    _require_file(path)
    return parse_json(untrusted.read_file(path), str(path))


def parse_json(content: bytes, name: str) -> object:
    """Raises ValueError, which is TooLarge if the document is nested too deeply."""
    if _is_too_deep(content):
        raise PastLimitError(name, f"is nested deeper than {MAX_DEPTH} levels")
    return untrusted.load_json(content, name)


def read_whole(path: Path) -> bytes:
    """Return a small file, unpacked. Raises TooLarge, or one of READ_ERRORS."""
    content = bytearray()
    for chunk in _chunks(path):
        content += chunk
        if len(content) > untrusted.MAX_DOCUMENT_BYTES:
            raise PastLimitError(path, f"has more than {untrusted.megabytes(untrusted.MAX_DOCUMENT_BYTES)}")
    return bytes(content)


def _require_file(path: Path) -> None:
    if not stat.S_ISREG(path.stat().st_mode):  # reading a named pipe would block forever
        raise OSError(errno.EINVAL, "Not a file", str(path))


def _is_too_deep(content: bytes) -> bool:
    """Return whether JSON text is nested too deeply, without parsing it."""
    marks = content.replace(b"\\\\", b"").replace(b'\\"', b"").translate(_AS_LISTS, _NOT_STRUCTURE)
    brackets = re.sub(rb'"[^"\n]*"?', b"", marks.replace(b'""', b"")).replace(b"\n", b"")
    for levels_left in range(MAX_DEPTH, -1, -1):
        outer = brackets.replace(b"[]", b"")
        if outer == brackets:
            return b"[" * (levels_left + 1) in outer  # of a text that was cut off
        brackets = outer
    return True


def _chunks(path: Path) -> Iterator[bytes]:
    """Yield the unpacked content of a file. Raises TooLarge, or one of READ_ERRORS."""
    _require_file(path)
    size, lines, packed_size = 0, 0, path.stat().st_size
    with gzip.open(path) if path.suffix == ".gz" else path.open("rb") as file:
        while chunk := file.read1(BLOCK_BYTES):  # read() would lose what comes just before damage
            size, lines = size + len(chunk), lines + chunk.count(b"\n")
            if max(size, packed_size) > MAX_BYTES:
                raise PastLimitError(path, f"has more than {untrusted.megabytes(MAX_BYTES)}")
            if lines > MAX_LINES:
                raise PastLimitError(path, f"has more than {MAX_LINES} lines")
            yield chunk


def _line_blocks(path: Path, limit: int, too_long: Callable[[], None]) -> Iterator[bytes]:
    """Yield blocks of whole lines, and last any line that lacks its end. A line above ``limit`` is left out."""
    begun = bytearray()
    is_skipping = False
    for chunk in _chunks(path):
        ending, line_break, rest = chunk.partition(b"\n")
        if not is_skipping and len(begun) + len(ending) > limit:
            too_long()
            is_skipping = True
            begun.clear()
        if not is_skipping:
            begun += ending + line_break
        if line_break:
            cut = rest.rfind(b"\n") + 1
            block, begun, is_skipping = b"".join((begun, rest[:cut])), bytearray(rest[cut:]), False
            yield block
    if begun:
        yield bytes(begun)


def journal_blocks(path: Path, left_out: Tell) -> Iterator[bytes]:
    """Yield blocks of a journal's lines. Raises TooLarge, or one of READ_ERRORS.

    A line that is too long or too deep is left out, and ``left_out`` gets a sentence that says so.
    """

    def tell(excess: str) -> None:
        left_out(f"A line of {path} was left out, because it {excess}: {REMEDY}.")

    too_long = f"has more than {untrusted.megabytes(MAX_EVENT_BYTES)}"
    for block in _line_blocks(path, MAX_EVENT_BYTES, lambda: tell(too_long)):
        if not _is_too_deep(block):
            yield block
            continue
        lines = io.BytesIO(block).readlines()
        kept = [line for line in lines if not _is_too_deep(line)]
        if len(kept) < len(lines):
            tell(f"is nested deeper than {MAX_DEPTH} levels")
        yield b"".join(kept)


def events(path: Path, left_out: Tell, unreadable: Tell | None = None) -> Iterator[Event]:
    """Yield the intact events of journal_blocks(). A missing file has none. ``unreadable`` gets each damaged line."""
    blocks = journal_blocks(path, left_out) if path.exists() else ()
    return journal.of_texts((line for block in blocks for line in block.split(b"\n") if line), unreadable)


def row_blocks(path: Path) -> Iterator[bytes]:
    """Yield blocks of a CSV file's rows, whose cells may have line breaks. Raises TooLarge, or one of READ_ERRORS."""

    def refuse() -> None:
        raise PastLimitError(path, f"has a line of more than {untrusted.megabytes(MAX_ROW_BYTES)}")

    begun = b""
    for lines in _line_blocks(path, MAX_ROW_BYTES, refuse):
        block = begun + lines
        cut = rows.end() if b'"' in block and (rows := _WHOLE_ROWS.match(block)) else len(block)
        begun = block[cut:]
        if len(begun) > MAX_ROW_BYTES:
            refuse()
        if cut:
            yield block[:cut]
    if begun:
        yield begun


class Table:
    """A CSV file, plain or gzipped, that is within the limits. Raises TooLarge otherwise.

    Of a damaged file, the rows before the damage are read.
    """

    def __init__(self, path: Path) -> None:
        self.path = path
        self.size = 0  # unpacked
        self.is_damaged = False
        self.header: list[str] = []
        self._tail = b""
        for block in self._blocks():
            if not self.size:
                self.header = next(csv.reader(_lines(block[: block.find(b"\n") + 1])), [])
            self.size += len(block)
            self._tail = (self._tail + block[-TAIL_BYTES:])[-TAIL_BYTES:]
        self.is_damaged |= not self._tail.endswith(b"\n")

    def _blocks(self) -> Iterator[bytes]:
        try:
            yield from row_blocks(self.path)
        except READ_ERRORS:
            self.is_damaged = True

    def rows(self, *columns: str, having: re.Pattern[str] | None = None) -> Iterator[tuple[str, ...]]:
        """Yield two or more columns of each complete row. A missing column is an empty string.

        Where each row is one line, ``having`` saves the time to parse those in which it finds nothing.
        """
        return self._cells(self._blocks(), columns, having)

    def last_rows(self, *columns: str) -> Iterator[tuple[str, ...]]:
        """Like rows(), but only for the end of the file."""
        return copy.copy(self)._cells([self._tail], columns)  # its first rows may be cut, which is no damage

    def _cells(
        self, blocks: Iterable[bytes], columns: t.Sequence[str], having: re.Pattern[str] | None = None
    ) -> Iterator[tuple[str, ...]]:
        width = len(self.header)
        pick = operator.itemgetter(*(self.header.index(name) if name in self.header else -1 for name in columns))
        for number, block in enumerate(blocks):
            lines = _lines(block)
            if not number:
                next(lines, None)  # the header, or a row that lacks its beginning
            for row in csv.reader(filter(having.search, lines) if having else lines):
                if len(row) == width:
                    row.append("")
                    yield pick(row)
                elif row and not having:  # a search may cut a row that has several lines
                    self.is_damaged = True


def _lines(block: bytes) -> Iterator[str]:
    text = block[: block.rfind(b"\n") + 1].decode("utf-8", "replace")  # a killed step may leave half a line
    csv.field_size_limit(max(csv.field_size_limit(), len(text)))
    return io.StringIO(text, newline=None)
