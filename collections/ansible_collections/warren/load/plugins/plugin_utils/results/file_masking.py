# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mask the secrets in files that hosts wrote. Only decoded values are masked, so a file keeps its format."""

from __future__ import annotations

import contextlib
import gzip
import itertools
import json
import os
import re
from collections.abc import Iterator
from pathlib import Path

from ...module_utils.files import replacing
from ...module_utils.text import untrusted
from ...module_utils.text.csv_cells import format_cell, parse_cell
from ...module_utils.text.masking import Secrets, is_secret
from ...module_utils.text.secret_values import REMOVED
from . import stored_files
from .plain_data import plain

MAX_WHOLE_BYTES = 256 * untrusted.MEGABYTE  # of unpacked content that is masked in one piece

# Files repeat few texts many times. These patterns pick out the texts, so that each is decoded and masked only once.
_JSON_STRING = re.compile(r'"[^"\\\n]*+(?:\\.[^"\\\n]*+)*+"')
_TEXT_CELL = re.compile(r'(?<![^,\n])(?:"[^"]*+(?:""[^"]*+)*+"(?![^,\n])|[-\d.]*+[^,\n]++)')
_HEADER = re.compile(r"\w+(?:,\w+)+\n|")


def mask_file_content(name: str, content: bytes, secrets: Secrets) -> bytes:
    """Return the content of a file with secrets masked. Content without secrets is not changed.

    Raises untrusted.TooLarge, zlib.error or EOFError if the content cannot be decompressed.
    """
    if not name.endswith(".gz"):
        return _mask_block(name, content, secrets)
    raw = untrusted.decompress(content, name, MAX_WHOLE_BYTES)
    masked = _mask_block(name, raw, secrets)
    return content if masked is raw else gzip.compress(masked, mtime=0)


def mask_file(path: Path, secrets: Secrets) -> list[str]:
    """Mask the secrets in a file, and return a sentence for each limit at which lines were left out.

    A file without secrets is not changed. Raises untrusted.TooLarge, or one of stored_files.READ_ERRORS.
    """
    left_out: list[str] = []
    for number, block in enumerate(itertools.chain(_blocks(path, left_out.append), [b""])):  # also after the last line
        if left_out or _mask_block(path.name, block, secrets, is_first=not number) is not block:
            _rewrite(path, secrets, number, left_out.append)
            break
    return list(dict.fromkeys(left_out))


def _rewrite(path: Path, secrets: Secrets, clean_blocks: int, left_out: stored_files.Tell) -> None:
    blocks = _blocks(path, left_out)
    with replacing(path, 0o600) as file:
        with gzip.GzipFile("", "wb", 6, file, 0) if path.suffix == ".gz" else contextlib.nullcontext(file) as stream:
            stream.writelines(itertools.islice(blocks, clean_blocks))
            for number, block in enumerate(blocks, clean_blocks):
                stream.write(_mask_block(path.name, block, secrets, is_first=not number))
        os.fchmod(file.fileno(), 0o644)


def _format_of(name: str) -> str:
    return name.removesuffix(".gz").rpartition(".")[2]


def _blocks(path: Path, left_out: stored_files.Tell) -> Iterator[bytes]:
    """Yield the parts of a file that can be masked by themselves. In a log or a document, a secret may span lines."""
    match _format_of(path.name):
        case "csv":
            yield from stored_files.row_blocks(path)
        case "jsonl":
            yield from stored_files.journal_blocks(path, left_out)
        case _:
            yield stored_files.read_whole(path)


def _mask_block(name: str, block: bytes, secrets: Secrets, *, is_first: bool = True) -> bytes:
    """Return unpacked content with secrets masked, or ``block`` itself if it has none."""
    text = block.decode("utf-8", "replace")
    match _format_of(name):
        case "csv":
            masked = _mask_table(text, secrets, has_header=is_first)
        case "jsonl":
            masked = _mask_journal(text, secrets)
        case "json":
            masked = _mask_document(text, secrets)
        case _:
            masked = secrets.out_of(text)
    return block if masked == text else masked.encode("utf-8", "replace")


def _mask_table(text: str, secrets: Secrets, *, has_header: bool) -> str:
    start = header.end() if has_header and (header := _HEADER.match(text)) else 0
    replacements = {}
    for cell in set(_TEXT_CELL.findall(text, start)):
        value = parse_cell(cell)
        if (masked_value := secrets.out_of(value)) != value:
            replacements[cell] = format_cell(masked_value)
    if not replacements:
        return text
    return text[:start] + _TEXT_CELL.sub(lambda cell: replacements.get(cell[0], cell[0]), text[start:])


def _mask_journal(text: str, secrets: Secrets) -> str:
    suspects = {literal for literal in set(_JSON_STRING.findall(text)) if _is_suspect(literal, secrets)}

    def is_clean(line: str) -> bool:
        is_whole = line.startswith("{") and line.endswith("}")
        return is_whole and (not suspects or suspects.isdisjoint(_JSON_STRING.findall(line)))

    return "\n".join(line if is_clean(line) else _mask_document(line, secrets) for line in text.split("\n"))


def _is_suspect(literal: str, secrets: Secrets) -> bool:
    """Return whether a JSON string has a secret, or may be the key of one."""
    try:
        value = json.loads(literal) if "\\" in literal else literal[1:-1]
    except ValueError:
        return True
    return value == "kinds" or secrets.out_of(value) != value or is_secret(value)


def _mask_document(text: str, secrets: Secrets) -> str:
    try:
        document = stored_files.parse_json(text.encode("utf-8", "replace"), "the document")
    except ValueError:
        return secrets.out_of(text)  # a line that was being written when its process was killed
    copy = plain(document, secrets=secrets)
    # Up to release 0.10, the journal has the words of a command.
    match copy:
        case {"options": {"kinds": list() as kinds}}:
            for kind in kinds:
                if isinstance(kind, dict) and isinstance(kind.get("command"), list):
                    kind["command"] = [REMOVED] * len(kind["command"])
    return text if copy == document else json.dumps(copy, indent=1 if "\n" in text else None)
