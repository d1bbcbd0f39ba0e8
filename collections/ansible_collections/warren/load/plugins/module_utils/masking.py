# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes passwords, tokens and keys out of text, for every output. docs/security.md says what it does.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on cluster nodes too.
"""

from __future__ import annotations

import base64
import functools
import html
import json
import re
from collections.abc import Iterable
from urllib.parse import quote, quote_plus

REMOVED = "(removed)"
SHORTEST = 6  # characters of a known value that is looked for everywhere

# What a name contains that stands for a secret.
_WORDS = (
    r"passw(?:or)?d|pswd|passphrase|passcode|secret|token|credential|api[_-]?key|sharedaccesskey"
    r"|(?:access|private|account|encryption|signing|master|auth|client|shared|storage|license|secret)[_-]?key"
)
_NAMED = rf"{_WORDS}|_(?:pass|pwd|pw|psk)$"
# A variable of that name says where a secret is, or how many there are.
_ABOUT = r"_(file|path|dir|prompt|method|length|count|expiry|name)$"
# The text of a call's error, as api/errors.py has it. As a key it is counted, and names nothing.
_ERROR = r" \([A-Za-z_]+\)$"
# Warren's calls that have such a word in their names: what follows in `DeleteSecret: not the leader` is no secret.
CALLS = ("CreateSecret", "DeleteSecret", "ListSecrets", "GetSecretByName", "GenerateJoinToken")
_NO_CALL = "(?-i:" + "".join(rf"(?<!\b{start})" for start in ("Create", "Delete", "List", "GenerateJoin")) + ")"
# A name goes on with one of these at most: `token_file` says where a secret is.
_NAME = rf"(?:{_WORDS})s?(?:[_-]?(?:data|value|text|string|hash|base64|b64|id|key|\d{{1,3}}))?"
# A sentence may go on behind the name: `there are no credentials: set AWS_PROFILE`.
_PROSE = r"(?:and|cannot|has|is|must|not|secret|set|was)[ \t]+[a-z-]"
_NOT = rf"""(?![ \t"'\\]{{0,200}}\(removed\)|(?:null|none|true|false)\b|{_PROSE})"""
_QUOTED = r"""\\+["'](?:(?!\\{1,16}["']).)*|"(?:[^"\\\n]|\\.)*"?|'(?:[^'\\\n]|\\.)*'?"""
# Up to a blank or a quotation mark, without the punctuation of the sentence around it, and up to the next `name=`.
_CHARACTER = r"""(?:[^\s"'<>,;&\\]|\\(?!\\{0,16}["']))"""
_BARE = rf"{_CHARACTER}+(?:[,;&](?![\w.-]{{1,60}}=){_CHARACTER}+)*"
_VALUE = rf"{_NOT}(?P<value>{_QUOTED}|{_BARE})"
# Line breaks may have become blanks, or `\n` in a text of JSON.
_BLANKS = r"(?:[ \t]|\\+[nrt])*"
_SETS = (
    r"""(?:[ \t]*\([^()\n]{0,80}\)|[ \t]+for[ \t]+[\w-]{1,40})?["'\\]{0,9}[ \t]*(?:=>|:=|[:=]|%3[AD])"""
    rf"{_BLANKS}"
)
# Letters of both cases and a digit: what stands behind `password` without a sign between them is mostly a word.
_MIXED = (
    r"""(?-i:(?=[^\s"',;]{0,400}?[a-z])(?=[^\s"',;]{0,400}?[A-Z])(?=[^\s"',;]{0,400}?\d)"""
    r"""(?:[^\s"',;\\]|\\(?!\\{0,16}["'])){8,400})"""
)

# Each form has a few words without which it is nowhere: most lines have none of them, and looking for these is fast.
# What may be long has a limit, as no text of others may make a search slow.
_NAMED_SO = ("passw", "pswd", "passp", "passc", "secret", "token", "credential", "key")
_KEY = r"PRIVATE KEY(?: BLOCK)?-----"
_BLOCKS = (
    # Keys, one that was cut off at its end, and one at its beginning
    (("private key",), rf"(?s:-----BEGIN [A-Z ]{{0,40}}{_KEY}(?:(?!-----BEGIN ).)*?-----END [A-Z ]{{0,40}}{_KEY})"),
    (("private key",), rf"-----BEGIN [A-Z ]{{0,40}}{_KEY}[^\n]*(?:\n[ \t]*[^\s]*(?=[ \t\r]*(?:\n|\Z)))*"),
    (("private key",), rf"(?m:(?:^[ \t]*[\w+/=]{{16,}}[ \t\r]*\n){{0,80}}^[^\n]*-----END [A-Z ]{{0,40}}{_KEY})"),
    # Worker Token (valid 24h):, and the token below it; a block of YAML
    (
        _NAMED_SO,
        rf"(?P<kept>{_NO_CALL}{_NAME}[\"']?[ \t]*(?:\([^()\n]{{0,80}}\)|for [\w-]+)?:(?:[ \t]*\r?\n){{1,2}}[ \t]+)"
        r"(?!-[ \t])[^\s:]+(?=[ \t]*\r?(?:\n|\Z))",
    ),
    (_NAMED_SO, rf"(?P<kept>{_NAME}[\"']?:[ \t]*[|>][+-]?\d?[ \t]*\n[ \t]+)[^\n]*(?:\n[ \t]+[^\n]*)*"),
    (_NAMED_SO, rf"(?P<kept>{_NAME}:[ \t]*\r?\n){_MIXED}(?=[ \t]*\r?(?:\n|\Z))"),
    # name: DB_PASSWORD, value: abc, as Kubernetes and protobuf have it, on a line or on two
    (
        _NAMED_SO,
        rf"(?P<kept>\b(?:name|key)[\"'\\]{{0,9}}[ \t]*[:=][ \t]*[\"'\\]{{0,9}}[\w.-]{{0,60}}(?:{_NAME}|_pass)"
        rf"[\"'\\]{{0,9}},?(?:\s|\\+n){{0,40}}[\"'\\]{{0,9}}value[\"'\\]{{0,9}}[ \t]*[:=][ \t]*){_VALUE}",
    ),
)
_FORMS = (
    # Authorization: Basic abc, and the like, up to the end of the header
    (
        ("authorization", "cookie", "x-"),
        r"(?P<kept>\b(?:authorization|cookie|x-[\w-]{0,40}(?:key|token|auth|secret|signature|credential)[\w-]{0,40})"
        rf"""["'\\]{{0,9}}[ \t]*[:=][ \t]*["'\\]{{0,9}}){_NOT}(?:=["'][^"'\n]*["']|[^"'\\\n])+""",
    ),
    # --token abc, --token=abc, ["--token", "abc"], and what some programs call -p, -a and -u
    (
        (*_NAMED_SO, "-pass", "-pwd", "-psk"),
        rf"(?P<kept>(?<!\S)[\\\"'\[(]{{0,6}}--?[\w-]{{0,60}}(?:{_WORDS}|pass|pwd|psk)s?"
        rf"(?:=|[ \t]+|\\*[\"'],[ \t]*))(?!-){_VALUE}",
    ),
    (
        ("mysql", "mariadb", "sshpass", "7z", "docker", "redis-cli"),
        r"(?P<kept>\b(?:mysql\w*|mariadb[\w-]*|sshpass|7z|docker login|redis-cli)\b[^\n|;&]{0,400}?[ \t]-[ap][ \t]*)"
        rf"{_VALUE}",
    ),
    (("curl", "wget"), rf"(?P<kept>\b(?:curl|wget)\b[^\n|;]{{0,400}}?[ \t](?:-u|--user)[ \t=]*){_VALUE}"),
    (_NAMED_SO, rf"(?P<kept>{_NAME}[\"']?:[ \t]*[|>][+-]?\d?(?=[ \t\\]){_BLANKS}){_NOT}[^\"'\n]+"),
    (_NAMED_SO, rf"(?P<kept>{_NO_CALL}{_NAME}{_SETS}\[)(?!\(removed\))(?:[^\]\n]{{1,400}}(?=\])|[^\]\n]{{400,}})"),
    # token=abc, "password": "abc", {\"api_key\":\"abc\"}; then the short names, which are words too
    (_NAMED_SO, rf"(?P<kept>{_NO_CALL}{_NAME}{_SETS}){_VALUE}"),
    (
        ("_pass", "-pass", "_pw", "-pw", "psk", "pwd"),
        rf"(?P<kept>(?:[_-](?:pass|pwd|pw)|(?<![a-z0-9])psk|(?<![a-z])pwd){_SETS})(?!/){_VALUE}",
    ),
    (
        ("pass", "pw", "sig", "auth", "otp", "jwt", "pin"),
        rf"(?P<kept>(?<![a-z0-9])(?:pass|pw|sig|auth|otp|jwt|pin)[ \t]*=[ \t]*|(?-i:\bpass:)(?=\S)){_VALUE}",
    ),
    (("auth", "key"), rf"(?P<kept>(?<![a-z0-9])(?:auth|key){_SETS}){_MIXED}"),
    (("auth",), rf"""(?P<kept>(?<![a-z0-9])auth["'\\]{{1,9}}[ \t]*:[ \t]*["'\\]{{1,9}}){_MIXED}"""),
    (("</",), rf"(?P<kept><[\w:.-]{{0,60}}(?:{_WORDS})[\w:.-]{{0,60}}>)[^<]+"),
    (
        (*_NAMED_SO, "pass"),
        rf"(?P<kept>\b(?:{_WORDS}|(?:require)?pass)(?:[ \t]+(?:is|was))?[ \t]+[\"'`]?)(?!sha256){_MIXED}",
    ),
    (("bearer",), r"(?P<kept>\bbearer:?[ \t]+)(?!\(removed\))[\w.~+/=-]{6,}"),
    (("basic",), r"(?P<kept>\bbasic[ \t]+)(?-i:(?=[a-z+/]*[A-Z0-9=]))[\w.~+/=-]{8,}"),
    # https://user:abc@host, https://abc@host, user:abc@host, and what a query says
    (("@",), r"""(?P<kept>://)[^\s/@:"'<>]{0,200}:(?!\d{1,5}/)[^\s"'<>]{0,400}(?=@)"""),
    (("@",), r"""(?P<kept>(?<!ssh)://)(?!\(removed\))[^\s/@"'<>]{1,400}(?=@)"""),
    (("@",), r"""(?<![\w/.:@+-])[\w.+-]{1,100}:[^\s@/:"'<>]{1,400}(?=@(?!sha256:)[\w\[])"""),
    (
        ("?", "&"),
        r"""(?P<kept>[?&](?:[\w.-]{0,60}(?:sig|signature|credential|token|key|auth|code|passw\w*))=)[^\s&"'<>#\\]+""",
    ),
    # Tokens and hashes that say what they are
    (
        ("eyj", "ghp_", "gho_", "ghu_", "ghs_", "ghr_", "github_pat_", "glpat-", "xox", "hvs.", "swmtkn"),
        r"(?-i:\beyJ(?:(?!-eyJ)[\w-]){8,}\.[\w-]+(?:\.[\w-]*)?"
        r"|\b(?:gh[pousr]_|github_pat_|glpat-|xox[a-z]-|hvs\.|SWMTKN-)[\w.-]{10,})",
    ),
    (("akia", "asia", "aiza", "sk-"), r"(?-i:\b(?:AKIA|ASIA)[0-9A-Z]{16}\b|\bAIza[\w-]{30,}|\bsk-[\w-]{20,})"),
    (("$",), r"\$(?:1|5|6|y|apr1|2[aby]|argon2\w{0,2})\$[\w./$=,+-]{8,}"),
)
# Warren's join tokens are 64 hexadecimal digits. So are digests, but these say what they are.
_HEXADECIMAL = r"(?<![0-9A-Fa-f])(?<!sha256[:=-])(?<!sha256 )[0-9A-Fa-f]{64,}"
_HINTS = tuple({hint for hints, _form in (*_BLOCKS, *_FORMS) for hint in hints})
# A word, or some that are joined, as names are; and a number that could be a figure.
_WORD = r"[A-Za-z]?[a-z]*(?:[-_.][a-z]+)*|\d{1,9}"
_LONGEST_WORD = 19
_LONGEST_TORN = 400  # characters of a known value whose remains are looked for


@functools.cache
def _compiled(form: str) -> re.Pattern[str]:
    """Not before there is something to mask: all of them take 20 ms, which most modules need not spend."""
    return re.compile(form, re.IGNORECASE | re.ASCII)


def _without(text: str, forms: tuple[tuple[tuple[str, ...], str], ...]) -> str:
    lowered = text.lower()
    for hints, form in forms:
        if any(hint in lowered for hint in hints):
            text = _compiled(form).sub(_hidden, text)
    return text


def _hidden(found: re.Match[str]) -> str:
    """What stands for a secret. Its name and its quotation marks stay, so that JSON remains JSON."""
    named = found.groupdict()
    kept, value = named.get("kept") or "", named.get("value") or ""
    bare = value.lstrip("\\")
    mark = value[: len(value) - len(bare)] + bare[:1]
    if mark[-1:] not in ("'", '"'):
        return f"{kept}{REMOVED}"
    return f"{kept}{mark}{REMOVED}{mark if len(value) > len(mark) and value.endswith(mark) else ''}"


class Secrets:
    """What is known to be secret, and how secrets look. ``names``: what hosts and the like are called."""

    def __init__(self, values: Iterable[str] = (), names: Iterable[str] = ()) -> None:
        known = set(names)
        found = {part for value in values for part in (str(value), *_long_lines(str(value)))}
        self._forms = {
            value: _encoded(value) | _remains(value) for value in found if value not in known and is_distinct(value)
        }
        self._order()

    def _order(self) -> None:
        """The longest first: a value may be a part of another one."""
        self._values = sorted({form for forms in self._forms.values() for form in forms}, key=len, reverse=True)

    def out_of(self, text: str, key: str = "") -> str:
        """A text without them; its other lines stay as they are. Deprecated: a ``key`` that names a digest keeps it."""
        for value in self._values:
            if value in text:
                text = text.replace(value, REMOVED)
        lowered = text.lower()
        if any(hint in lowered for hint in _HINTS):
            text = _without(text, _BLOCKS)
            text = "\n".join(_without(line, _FORMS) for line in text.split("\n"))
        return text if key in ("sha256", "pin", "digest", "fingerprint") else _compiled(_HEXADECIMAL).sub(REMOVED, text)

    def found_in(self, text: str) -> Secrets:
        """Those of them that the text holds in any form: what is made of it is searched much faster for these."""
        fewer = Secrets()
        fewer._forms = {value: forms for value, forms in self._forms.items() if any(form in text for form in forms)}
        fewer._order()
        return fewer


def is_secret(name: str) -> bool:
    """Whether a variable or key of that name holds a secret."""
    return bool(re.search(_NAMED, name, re.IGNORECASE)) and not (
        re.search(_ABOUT, name, re.IGNORECASE) or name in CALLS or re.search(_ERROR, name)
    )


def is_distinct(value: str) -> bool:
    """Whether a known value is looked for everywhere, and not only where a text says that a secret follows.

    A password such as `worker` or `manager-one` would tear every sentence that has the word.
    """
    return len(value) >= SHORTEST and not (len(value) <= _LONGEST_WORD and re.fullmatch(_WORD, value))


def _long_lines(value: str) -> list[str]:
    """Of a key, its lines: a program may quote one of them."""
    lines = value.splitlines()
    return [line.strip() for line in lines if len(line.strip()) >= 16] if len(lines) > 1 else []


def _remains(value: str) -> set[str]:
    """What may be left of the value in text from a host.

    Hosts know no values and mask by form, which may stop at any blank or punctuation mark. They also join blanks.
    """
    found = set()
    for form in (value, " ".join(value.split()), json.dumps(value)[1:-1]) if len(value) <= _LONGEST_TORN else ():
        for text in (form, masked(form)):
            found |= {text, *(REMOVED + text[mark.start() :] for mark in re.finditer(r"\W(?=\W*\w)", text, re.ASCII))}
    return {form for form in found if form != REMOVED and is_distinct(form)}


def _encoded(value: str) -> set[str]:
    """The value, and what becomes of it in URLs, JSON, XML, shell commands and base64, on its own or within more."""
    quoted = json.dumps(value)[1:-1]
    forms = {
        *(value, quoted, json.dumps(quoted)[1:-1], json.dumps(value, ensure_ascii=False)[1:-1], repr(value)[1:-1]),
        *(html.escape(value), html.escape(value, quote=False), value.replace("'", "'\"'\"'"), value.replace("'", "''")),
    }
    raw = value.encode("utf-8", "replace")
    for address in (
        quote(value, safe="", errors="replace"),
        quote(value, errors="replace"),
        quote_plus(value, errors="replace"),
    ):
        forms |= {address, re.sub("%..", lambda code: code[0].lower(), address)}
    for before in range(3):  # bytes that stand before it within the same three
        packed = base64.b64encode(b"\0" * before + raw).decode("ascii")
        certain = packed[(0, 2, 3)[before] : (before + len(raw)) * 8 // 6]
        if len(certain) >= SHORTEST + 2:
            forms |= {certain, certain.translate({43: "-", 47: "_"})}
    if len(raw) >= SHORTEST:
        forms |= {raw.hex(), raw.hex().upper()}
    return forms


NOTHING_KNOWN = Secrets()


def masked(text: str) -> str:
    """A text without what looks like a secret, where no value is known."""
    return NOTHING_KNOWN.out_of(text)
