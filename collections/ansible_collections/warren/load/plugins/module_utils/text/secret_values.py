# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds known secrets in a text, also where they are encoded or cut off. See docs/security.md for the rules."""

from __future__ import annotations

import base64
import bisect
import html
import json
import re
from collections.abc import Iterable, Iterator
from urllib.parse import quote, quote_plus

from . import untrusted

REMOVED = "(removed)"
MIN_SECRET_LENGTH = 6  # a known secret must be at least this long to be masked wherever it appears
_MIN_BEGINNING = 8  # the shortest beginning of a secret that is masked although nothing marks a cut
_MAX_END = 2000  # the longest end of a secret that is searched for after a cut
_LONGEST_WORD = 19
_FEW_ANCHORS = 100  # up to this many, one search for each is faster than one look-up at each position of a text

# Matches short values that are too common to mask everywhere: words, options and paths made of words.
_WORDS = re.compile(r"-{0,2}[A-Za-z]?[a-z]*(?:[-_.][a-z]+)*|(?:/[a-z_.-]*)+")
# Matches numbers, versions, IPv4 addresses, dates and the names of our nodes.
_NUMBERS = re.compile(r"[-v]?\d{1,9}(?:\.\d{1,9}){0,3}(?::\d{1,5})?|\d{4}-\d\d-\d\d|(?:manager|worker)-\d{1,5}")
_PROSE = re.compile(r"[A-Za-z]+(?: [A-Za-z]*)+")
# Matches what stands where a part of a text was left out: by a server, by a pattern, or by failure_reasons.py.
_CUT = re.compile(rf"…|\.\.\.|\\u2026|{re.escape(REMOVED)}|<[a-z]{{1,7}}>")
_WORD_END = re.compile(r"[^\W_](?![^\W_])|[^\w\s]|_")
_ARGUMENTS = (re.compile(r"[^=]*=(.+)"), re.compile(r"-[A-Za-z](.+)"))  # a word such as -pA=B can be read both ways
_URL_PASSWORD = re.compile(r":(?!//)([^\s]+)@")
_RANDOM_WORD = re.compile(r"(?<![A-Za-z0-9])(?=[0-9]*[A-Za-z])(?=[A-Za-z]*[0-9])[A-Za-z0-9]{8,}")
_UNESCAPED = re.compile(r"[A-Za-z0-9_.-]*")
_GO_JSON = {ord(character): f"\\u{ord(character):04x}" for character in "<>&"}

Span = tuple[int, int]


def is_distinctive(value: str) -> bool:
    """Return whether a known secret is distinctive enough to be masked wherever it appears.

    Masking a password such as `worker` or `manager-one` would garble every sentence that contains that word.
    """
    value = value.strip()
    is_word = len(value) <= _LONGEST_WORD and _WORDS.fullmatch(value)
    return len(value) >= MIN_SECRET_LENGTH and not (is_word or _NUMBERS.fullmatch(value))


class Finder:
    """Finds the distinctive ones of ``values``. Its speed hardly depends on their number.

    Whatever is part of one of the ``names`` is public, and is never found. Nor is anything within one of the ``paths``.
    """

    def __init__(self, values: Iterable[str], names: Iterable[str] = (), paths: Iterable[str] = ()) -> None:
        self._names, self._paths = "\n".join(names), list(paths)
        parts = {part for value in set(values) for part in _parts(value)}
        forms = {form for part in parts if is_distinctive(part) for form in _encodings(part)}
        self._joined = "\n".join(parts)
        self._forms = sorted(form for form in forms if len(form) >= MIN_SECRET_LENGTH)
        self._anchors = {form[:MIN_SECRET_LENGTH] for form in self._forms}
        self._longest = max(map(len, self._forms), default=0)
        self._reversed: list[str] = []  # sorted on first use, since few texts are cut

    def spans(self, text: str) -> list[Span]:
        """Return where the text has a secret, or what a cut has left of one. The spans are sorted, and may overlap."""
        if not self._forms:
            return []
        spans = [*((start, self._end_from(text, start)) for start in self._starts(text)), *self._after_cuts(text)]
        return sorted(span for span in spans if not self._is_public(text, *span))

    def _is_public(self, text: str, start: int, end: int) -> bool:
        end_of_name = end - text.endswith("/", start, end)
        around = ((path, max(0, end_of_name - len(path)), start + len(path)) for path in self._paths)
        return text[start:end] in self._names or any(text.find(*place) >= 0 for place in around)

    def _starts(self, text: str) -> Iterator[int]:
        anchors, size = self._anchors, MIN_SECRET_LENGTH
        if len(anchors) > min(_FEW_ANCHORS, len(text)):
            yield from [start for start in range(len(text)) if text[start : start + size] in anchors]
            return
        for anchor in anchors:
            start = text.find(anchor)
            while start >= 0:
                yield start
                start = text.find(anchor, start + 1)

    def _end_from(self, text: str, start: int) -> int:
        """Return the end of the longest secret, or beginning of one, at ``start``. Without one, return ``start``."""
        rest = text[start : start + self._longest]
        place = bisect.bisect_right(self._forms, rest)
        shared = max((_shared(rest, form) for form in self._forms[max(0, place - 1) : place + 1]), key=len)
        # An ellipsis of dots may begin with the secret's own dot.
        for beginning in (shared, shared.rstrip(".")):
            end = start + len(beginning)
            if _CUT.match(text, end) or (not text[end : end + 1].isalnum() and _is_telling(beginning)):
                return end
        while place and len(rest) >= MIN_SECRET_LENGTH:
            form = self._forms[place - 1]
            if rest.startswith(form):
                return start + len(form)
            rest = _shared(rest, form)
            place = bisect.bisect_right(self._forms, rest)
        return start

    def _after_cuts(self, text: str) -> Iterator[Span]:
        cuts = list(_CUT.finditer(text))
        if cuts and not self._reversed:
            self._reversed = sorted(form[::-1] for form in self._forms)
        for number, cut in enumerate(cuts, 1):
            limit = cuts[number].start() if number < len(cuts) else len(text)
            rest = text[cut.end() : min(limit, cut.end() + min(self._longest, _MAX_END) + 1)].partition("\n")[0]
            is_between_cuts = number < len(cuts) and cut.end() + len(rest) == limit
            if is_between_cuts and len(rest) >= MIN_SECRET_LENGTH and rest in self._joined:
                yield cut.end(), limit
            for word in _WORD_END.finditer(rest, 1):
                backwards = rest[word.end() - 1 :: -1]
                place = bisect.bisect_left(self._reversed, backwards)
                if place < len(self._reversed) and self._reversed[place].startswith(backwards):
                    yield cut.end(), cut.end() + word.end()


def _shared(first: str, second: str) -> str:
    """Return the longest beginning that two texts have in common."""
    size = min(len(first), len(second))
    return first[: next((place for place in range(size) if first[place] != second[place]), size)]


def _is_telling(beginning: str) -> bool:
    """Return whether the beginning of a secret is unlikely to stand in a text by chance."""
    beginning = beginning.rstrip(":/=")
    return len(beginning) >= _MIN_BEGINNING and is_distinctive(beginning) and not _PROSE.fullmatch(beginning)


def _parts(value: str) -> set[str]:
    """Return a value, and what a program may quote of it: a line, a word, an option's argument or a URL's password."""
    parts = {value.strip(), *_RANDOM_WORD.findall(value)}
    parts.update(line.strip() for line in value.splitlines() if len(line.strip()) >= 16)
    for word in {value.strip(), *value.split()}:
        arguments = (match[1] for pattern in _ARGUMENTS if (match := pattern.fullmatch(word)))
        inner = (word, *arguments, *_URL_PASSWORD.findall(word[:_MAX_END]))
        parts.update(part.strip("\"'`,;:.()[]{}") for part in inner)
    return parts


def _encodings(value: str) -> set[str]:
    """Return a secret with its escaped forms, and in hex and base64, also within longer base64 data."""
    raw = value.encode("utf-8", "replace")
    forms = {value, raw.hex(), raw.hex().upper()}
    for offset in range(3):  # try each offset that the secret can have within a 3-byte base64 group
        encoded = base64.b64encode(b"\0" * offset + raw).decode("ascii")
        stable_part = encoded[(0, 2, 3)[offset] : (offset + len(raw)) * 8 // 6]
        if len(stable_part) >= MIN_SECRET_LENGTH + 2:
            forms |= {stable_part, stable_part.replace("+", "-").replace("/", "_")}
    return forms if _UNESCAPED.fullmatch(value) else forms | _escaped(value, raw)


def _escaped(value: str, raw: bytes) -> set[str]:
    """Return a secret as Go, Python, protobuf, JSON, XML, a shell or a URL escape it, and as we make it one line."""
    forms = {quote(raw, safe=""), quote(raw), quote_plus(raw)}
    forms |= {re.sub("%..", lambda code: code[0].lower(), form) for form in forms}
    forms.add(" ".join(value.split()))
    if value.isascii() and value.isprintable() and not re.search(r"""["'<>&\\]""", value):
        return forms
    line, in_xml = untrusted.sanitise_line(value), html.escape(value)
    quoted = {json.dumps(value)[1:-1], json.dumps(value, ensure_ascii=False)[1:-1], repr(value)[1:-1]}
    quoted |= {form.translate(_GO_JSON) for form in quoted}
    quoted |= {re.sub(r"\\u00([01].)", r"\\x\1", form) for form in quoted}
    bytewise = json.dumps(raw.decode("latin-1"), ensure_ascii=False)[1:-1]
    return {
        *forms,
        *quoted,
        *(json.dumps(form, ensure_ascii=False)[1:-1] for form in quoted),
        re.sub(r"[\x7f-\xff]", lambda byte: f"\\{ord(byte[0]):03o}", bytewise),
        *(line, untrusted.sanitise_text(value), line.encode("ascii", "backslashreplace").decode()),
        *(in_xml, html.escape(value, quote=False), in_xml.replace("&quot;", "&#34;").replace("&#x27;", "&#39;")),
        *(value.replace("'", quotes) for quotes in ("'\"'\"'", "'\\''", "''")),
    }
