# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mask the secrets in files that hosts wrote. Only decoded values are masked, so a file keeps its format."""

from __future__ import annotations

import gzip
import json
import re

from ...module_utils.text import untrusted
from ...module_utils.text.csv_cells import format_cell, parse_cell
from ...module_utils.text.masking import Secrets, is_secret
from ...module_utils.text.secret_values import REMOVED
from .plain_data import plain

MAX_SAMPLES_BYTES = 256 * untrusted.MEGABYTE  # maximum bytes of a decompressed samples file (1M calls take 40 MB)

# Files repeat few texts many times. These patterns pick out the texts, so that each is decoded and masked only once.
_JSON_STRING = re.compile(r'"[^"\\\n]*+(?:\\.[^"\\\n]*+)*+"')
_TEXT_CELL = re.compile(r'(?<![^,\n])(?:"[^"]*+(?:""[^"]*+)*+"(?![^,\n])|[-\d.]*+[^,\n]++)')
_HEADER = re.compile(r"\w+(?:,\w+)+\n|")


def mask_file_content(name: str, content: bytes, secrets: Secrets) -> bytes:
    """Return the content of a file with secrets masked. Content without secrets is not changed.

    Raises untrusted.TooLarge, zlib.error or EOFError if the content cannot be decompressed.
    """
    is_gzipped = name.endswith(".gz")
    raw = untrusted.decompress(content, name, MAX_SAMPLES_BYTES) if is_gzipped else content
    text = raw.decode("utf-8", "replace")
    mask = {"csv": _mask_table, "jsonl": _mask_journal, "json": _mask_document}
    masked_text = mask.get(name.removesuffix(".gz").rpartition(".")[2], _mask_log)(text, secrets)
    if masked_text == text:
        return content
    encoded = masked_text.encode("utf-8", "replace")
    return gzip.compress(encoded, mtime=0) if is_gzipped else encoded


def _mask_log(text: str, secrets: Secrets) -> str:
    return secrets.out_of(text)


def _mask_table(text: str, secrets: Secrets) -> str:
    start = header.end() if (header := _HEADER.match(text)) else 0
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
    return value == "command" or secrets.out_of(value) != value or is_secret(value)


def _mask_document(text: str, secrets: Secrets) -> str:
    try:
        document = untrusted.load_json(text)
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
