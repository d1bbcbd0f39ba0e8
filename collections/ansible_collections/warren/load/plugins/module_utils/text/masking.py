# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Masks passwords, tokens and keys in all output. See docs/security.md for the rules."""

from __future__ import annotations

import contextlib
import functools
import re
from collections.abc import Callable, Iterable, Iterator

from . import secret_values, untrusted
from .secret_values import REMOVED

CONTEXT_BYTES = 16384  # more than any secret takes together with its heading

# Words that mark a variable or key name as holding a secret.
_WORDS = (
    r"passw(?:or)?d|pswd|passphrase|passcode|secret|token|credential|api[_-]?key|sharedaccesskey"
    r"|(?:access|private|account|encryption|signing|master|auth|client|shared|storage|license|secret)[_-]?key"
)
_SECRET_NAME = rf"{_WORDS}|_(?:pass|pwd|pw|psk)$"
# Matches name suffixes such as `_file` or `_length`, which indicate metadata about a secret and not its value.
_METADATA_SUFFIX = r"_(file|path|dir|prompt|method|length|count|expiry|name)$"
# Matches the parenthesised status that ends an API error message (see api/errors.py).
# API error messages are used as dictionary keys, and must not be mistaken for the names of secrets.
_API_ERROR_SUFFIX = r" \([A-Za-z_]+\)$"
# Warren RPCs whose names contain "Secret" or "Token". The text after `DeleteSecret:` is an error, not a secret.
SECRET_RPCS = ("CreateSecret", "DeleteSecret", "ListSecrets", "GetSecretByName", "GenerateJoinToken")
_NO_CALL = "(?-i:" + "".join(rf"(?<!\b{start})" for start in ("Create", "Delete", "List", "GenerateJoin")) + ")"
# Matches the name of a secret, with an optional suffix such as `_value`.
# A name such as `token_file` does not match, because its value is a path and not a secret.
_NAME = rf"(?:{_WORDS})s?(?:[_-]?(?:data|value|text|string|hash|base64|b64|id|key|\d{{1,3}}))?"
# Matches ordinary prose after a word such as "credentials", so that `no credentials: set AWS_PROFILE` is not masked.
_PROSE = (
    r"(?:and|cannot|could|does|has|is|must|no|not|secret|set|unable|was)[ \t]+[a-z-]"
    r"| ?(?:failed to |unexpected status\b|server message: |authorization failed\b)"  # in the errors of an image pull
)
# In `cannot get secret: permission denied`, a sentence ends in the noun, and Go's way to wrap an error adds the cause.
# A single word may be the secret itself, also before a preposition.
_NO_ERROR = (
    r"(?!(?-i:(?<=[A-Za-z] )(?:secret|token|credential)s?(?: for [\w-]{1,40})?: (?:(?:x509|tls|raft|bolt): "
    r"|(?:EOF|denied|empty|expired|invalid|missing|timeout|unknown)(?!\S)"
    r"|[A-Za-z][a-z']{0,14} (?!(?:and|at|by|for|from|in|is|of|on|to|was|with)\b)(?:[A-Za-z]{2,15}\b(?!=)|/))))"
)
_NOT_HARMLESS = rf"""(?![ \t"'\\]{{0,200}}\(removed\)|(?:null|none|true|false)\b|{_PROSE})"""
_QUOTED = r"""\\+["'](?:(?!\\{1,16}["']).)*|"(?:[^"\\\n]|\\.)*"?|'(?:[^'\\\n]|\\.)*'?"""
# An unquoted value ends at whitespace, a quotation mark or the next `name=`. A trailing `,`, `;` or `&` is excluded.
_CHARACTER = r"""(?:[^\s"'<>,;&\\]|\\(?!\\{0,16}["']))"""
_BARE = rf"{_CHARACTER}+(?:[,;&](?![\w.-]{{1,60}}=){_CHARACTER}+)*"
_VALUE = rf"{_NOT_HARMLESS}(?P<value>{_QUOTED}|{_BARE})"
# Whitespace, including line breaks that were turned into spaces or escaped as `\n` in JSON.
_BLANKS = r"(?:[ \t]|\\+[nrt])*"
_ASSIGNMENT = (
    r"""(?:[ \t]*\([^()\n]{0,80}\)|[ \t]+for[ \t]+[\w-]{1,40})?["'\\]{0,9}[ \t]*(?:=>|:=|[:=]|%3[AD])"""
    rf"{_BLANKS}"
)
# Matches a value that has an upper-case letter, a lower-case letter and a digit.
# After `password` with no `=` or `:`, only a random-looking value is masked, so that ordinary prose is left alone.
_RANDOM_LOOKING = (
    r"""(?-i:(?=[^\s"',;]{0,400}?[a-z])(?=[^\s"',;]{0,400}?[A-Z])(?=[^\s"',;]{0,400}?\d)"""
    r"""(?:[^\s"',;\\]|\\(?!\\{0,16}["'])){8,400})"""
)

# Each pattern below is paired with keywords, and is tried only on lines that contain one of them, which saves time.
# The patterns have bounded repetitions, so that untrusted text cannot make a search slow.
_NAME_HINTS = ("passw", "pswd", "passp", "passc", "secret", "token", "credential", "key")
_KEY = r"PRIVATE KEY(?: BLOCK)?-----"
# Match private keys, including ones whose beginning or end is cut off. These are tried on the whole text.
_KEY_HINTS = ("private key-----", "private key block-----")
_KEY_PATTERNS = (
    rf"(?s:-----BEGIN [A-Z ]{{0,40}}{_KEY}(?:(?!-----BEGIN ).)*?-----END [A-Z ]{{0,40}}{_KEY})",
    rf"-----BEGIN [A-Z ]{{0,40}}{_KEY}[^\n]*(?:\n[ \t]*[^\s]*(?=[ \t\r]*(?:\n|\Z)))*",
    rf"(?m:(?:^[ \t]*[\w+/=]{{16,}}[ \t\r]*\n){{0,80}}^[^\n]*-----END [A-Z ]{{0,40}}{_KEY})",
)
# A match begins on a line with a keyword, and may go on below it.
_MULTILINE_PATTERNS = (
    # Match a secret on the line below its label, such as `Worker Token (valid 24h):`, or in a YAML block scalar.
    (
        _NAME_HINTS,
        rf"(?P<kept>{_NO_CALL}{_NAME}[\"']?[ \t]*(?:\([^()\n]{{0,80}}\)|for [\w-]+)?:(?:[ \t]*\r?\n){{1,2}}[ \t]+)"
        r"(?!-[ \t])[^\s:]+(?=[ \t]*\r?(?:\n|\Z))",
    ),
    (_NAME_HINTS, rf"(?P<kept>{_NAME}[\"']?:[ \t]*[|>][+-]?\d?[ \t]*\n[ \t]+)[^\n]*(?:\n[ \t]+[^\n]*)*"),
    (_NAME_HINTS, rf"(?P<kept>{_NAME}:[ \t]*\r?\n){_RANDOM_LOOKING}(?=[ \t]*\r?(?:\n|\Z))"),
    # Match Kubernetes- or protobuf-style pairs on one or two lines, such as `name: DB_PASSWORD, value: abc`.
    (
        (*_NAME_HINTS, "_pass"),
        rf"(?P<kept>\b(?:name|key)[\"'\\]{{0,9}}[ \t]*[:=][ \t]*[\"'\\]{{0,9}}[\w.-]{{0,60}}(?:{_NAME}|_pass)"
        rf"[\"'\\]{{0,9}},?(?:\s|\\+n){{0,40}}[\"'\\]{{0,9}}value[\"'\\]{{0,9}}[ \t]*[:=][ \t]*){_VALUE}",
    ),
)
_LINE_PATTERNS = (
    # Match HTTP headers such as `Authorization: Basic abc`, and mask the whole header value.
    (
        ("authorization", "cookie", "x-"),
        r"(?P<kept>\b(?:authorization|cookie|x-[\w-]{0,40}(?:key|token|auth|secret|signature|credential)[\w-]{0,40})"
        rf"""["'\\]{{0,9}}[ \t]*[:=][ \t]*["'\\]{{0,9}}){_NOT_HARMLESS}(?:=["'][^"'\n]*["']|[^"'\\\n])+""",
    ),
    # Match secrets in command-line options: --token abc, --token=abc, ["--token", "abc"], mysql -p, curl -u and so on.
    (
        (*_NAME_HINTS, "-pass", "-pwd", "-psk"),
        rf"(?P<kept>(?<!\S)[\\\"'\[(]{{0,6}}--?[\w-]{{0,60}}(?:{_WORDS}|pass|pwd|psk)s?"
        rf"(?:=|[ \t]+|\\*[\"'],[ \t]*))(?!-){_VALUE}",
    ),
    (
        (" -a", " -p", "\t-a", "\t-p"),
        r"(?P<kept>\b(?:mysql\w*|mariadb[\w-]*|sshpass|7z|docker login|redis-cli)\b[^\n|;&]{0,400}?[ \t]-[ap][ \t]*)"
        rf"{_VALUE}",
    ),
    (("curl", "wget"), rf"(?P<kept>\b(?:curl|wget)\b[^\n|;]{{0,400}}?[ \t](?:-u|--user)[ \t=]*){_VALUE}"),
    (_NAME_HINTS, rf"(?P<kept>{_NAME}[\"']?:[ \t]*[|>][+-]?\d?(?=[ \t\\]){_BLANKS}){_NOT_HARMLESS}[^\"'\n]+"),
    (
        _NAME_HINTS,
        rf"(?P<kept>{_NO_CALL}{_NAME}{_ASSIGNMENT}\[)(?!\(removed\))(?:[^\]\n]{{1,400}}(?=\])|[^\]\n]{{400,}})",
    ),
    # Match assignments such as token=abc, "password": "abc" and {\"api_key\":\"abc\"}.
    # Short secret names such as `pass` are not matched here, but by stricter patterns below.
    (_NAME_HINTS, rf"(?P<kept>{_NO_CALL}{_NO_ERROR}{_NAME}{_ASSIGNMENT}){_VALUE}"),
    (
        ("_pass", "-pass", "_pw", "-pw", "psk", "pwd"),
        rf"(?P<kept>(?:[_-](?:pass|pwd|pw)|(?<![a-z0-9])psk|(?<![a-z])pwd){_ASSIGNMENT})(?!/){_VALUE}",
    ),
    (
        ("pass", "pw", "sig", "auth", "otp", "jwt", "pin"),
        rf"(?P<kept>(?<![a-z0-9])(?:pass|pw|sig|auth|otp|jwt|pin)[ \t]*=[ \t]*|(?-i:\bpass:)(?=\S)){_VALUE}",
    ),
    (("auth", "key"), rf"(?P<kept>(?<![a-z0-9])(?:auth|key){_ASSIGNMENT}){_RANDOM_LOOKING}"),
    (("auth",), rf"""(?P<kept>(?<![a-z0-9])auth["'\\]{{1,9}}[ \t]*:[ \t]*["'\\]{{1,9}}){_RANDOM_LOOKING}"""),
    (("</",), rf"(?P<kept><[\w:.-]{{0,60}}(?:{_WORDS})[\w:.-]{{0,60}}>)[^<]+"),
    (
        (*_NAME_HINTS, "pass"),
        rf"(?P<kept>\b(?:{_WORDS}|(?:require)?pass)(?:[ \t]+(?:is|was))?[ \t]+[\"'`]?)(?!sha256){_RANDOM_LOOKING}",
    ),
    (("bearer",), r"(?P<kept>\bbearer:?[ \t]+)(?!\(removed\))[\w.~+/=-]{6,}"),
    (("basic",), r"(?P<kept>\bbasic[ \t]+)(?-i:(?=[a-z+/]*[A-Z0-9=]))[\w.~+/=-]{8,}"),
    # Credentials in URLs: https://user:abc@host, https://abc@host, user:abc@host, and query parameters
    (("@",), r"""(?P<kept>://)[^\s/@:"'<>]{0,200}:(?!\d{1,5}/)[^\s"'<>]{0,400}(?=@)"""),
    (("@",), r"""(?P<kept>(?<!ssh)://)(?!\(removed\))[^\s/@"'<>]{1,400}(?=@)"""),
    (("@",), r"""(?<![\w/.:@+-])[\w.+-]{1,100}:[^\s@/:"'<>]{1,400}(?=@(?!sha256:)[\w\[])"""),
    (
        ("?", "&"),
        r"""(?P<kept>[?&](?:[\w.-]{0,60}(?:sig|signature|credential|token|key|auth|code|passw\w*))=)[^\s&"'<>#\\]+""",
    ),
    # Tokens and password hashes with a recognisable prefix
    (
        ("eyj", "ghp_", "gho_", "ghu_", "ghs_", "ghr_", "github_pat_", "glpat-", "xox", "hvs.", "swmtkn"),
        r"(?-i:\beyJ(?:(?!-eyJ)[\w-]){8,}\.[\w-]+(?:\.[\w-]*)?"
        r"|\b(?:gh[pousr]_|github_pat_|glpat-|xox[a-z]-|hvs\.|SWMTKN-)[\w.-]{10,})",
    ),
    (("akia", "asia", "aiza", "sk-"), r"(?-i:\b(?:AKIA|ASIA)[0-9A-Z]{16}\b|\bAIza[\w-]{30,}|\bsk-[\w-]{20,})"),
    (("$",), r"\$(?:1|5|6|y|apr1|2[aby]|argon2\w{0,2})\$[\w./$=,+-]{8,}"),
)
# Warren's join tokens are 64 hexadecimal digits. Digests look the same, so skip values labelled `sha256`.
_HEXADECIMAL = r"(?<![0-9A-Fa-f])(?<!sha256[:=-])(?<!sha256 )[0-9A-Fa-f]{64,}"
_HINTS = (*_KEY_HINTS, *{hint for hints, _form in (*_MULTILINE_PATTERNS, *_LINE_PATTERNS) for hint in hints})
_MAX_CACHED_LENGTH = 400


@functools.cache
def _compiled(pattern: str) -> re.Pattern[str]:
    """Compile a pattern on first use. Compiling all patterns takes 20 ms, and most modules never need them."""
    return re.compile(pattern, re.IGNORECASE | re.ASCII)


def _hinted_lines(text: str, hints: Iterable[str]) -> dict[int, tuple[str, ...]]:
    """Return the keywords in each line that has any, by the line's offset and in the order of the lines."""
    lowered = text.encode("ascii", "replace").lower().decode()  # str.lower() can shift the offsets
    lines: dict[int, tuple[str, ...]] = {}
    for hint in hints:
        position = lowered.find(hint)
        while position >= 0:
            start = lowered.rfind("\n", 0, position) + 1
            lines[start] = (*lines.get(start, ()), hint)
            position = lowered.find(hint, _line_end(lowered, position))
    return dict(sorted(lines.items()))


def _line_end(text: str, position: int) -> int:
    end = text.find("\n", position)
    return len(text) if end < 0 else end


def _apply_from_lines(text: str, pattern: str, line_starts: Iterable[int]) -> str:
    """Replace the matches that begin on one of these lines."""
    first_on_line = _compiled(rf"[^\n]*?(?P<whole>{pattern})")
    pieces, done = [], 0
    for start in line_starts:
        end = _line_end(text, start)
        while done < end and (match := first_on_line.match(text, max(start, done))):
            pieces += [text[done : match.start("whole")], _replacement(match)]
            done = match.end()
    return "".join([*pieces, text[done:]])


@functools.lru_cache(maxsize=1024)
def _line_patterns(found: tuple[str, ...]) -> list[re.Pattern[str]]:
    return [_compiled(pattern) for hints, pattern in _LINE_PATTERNS if any(hint in found for hint in hints)]


def _apply_all_patterns(text: str) -> str:
    lowered = text.lower()
    present = [hint for hint in _HINTS if hint in lowered]
    if not present:
        return text
    if any(hint in present for hint in _KEY_HINTS):
        for pattern in _KEY_PATTERNS:
            text = _compiled(pattern).sub(REMOVED, text)
    lines = _hinted_lines(text, present)
    for hints, pattern in _MULTILINE_PATTERNS:
        wanted = set(hints).intersection(present)
        starts = [start for start, found in lines.items() if not wanted.isdisjoint(found)] if wanted else []
        if starts and (changed := _apply_from_lines(text, pattern, starts)) != text:
            text, lines = changed, _hinted_lines(changed, present)
    pieces, done = [], 0
    for start, found in lines.items():
        end = _line_end(text, start)
        line = text[start:end]
        for compiled in _line_patterns(found):
            line = compiled.sub(_replacement, line)
        pieces += [text[done:start], line]
        done = end
    return "".join([*pieces, text[done:]])


# Results repeat the same labels, units and sentences many times.
_apply_all_patterns_cached = functools.lru_cache(maxsize=4096)(_apply_all_patterns)


def _replacement(match: re.Match[str]) -> str:
    """Return the replacement for a matched secret. The name and quotation marks are kept, so JSON stays valid."""
    groups = match.groupdict()
    prefix, value = groups.get("kept") or "", groups.get("value") or ""
    unescaped = value.lstrip("\\")
    opening_quote = value[: len(value) - len(unescaped)] + unescaped[:1]
    if opening_quote[-1:] not in ("'", '"'):
        return f"{prefix}{REMOVED}"
    closing_quote = opening_quote if len(value) > len(opening_quote) and value.endswith(opening_quote) else ""
    return f"{prefix}{opening_quote}{REMOVED}{closing_quote}"


class Secrets:
    """Masks secrets in text: both the known secret ``values`` and anything that looks like a secret.

    ``names`` lists public strings, such as host names. No part of one is treated as a known secret.
    ``paths`` are the run's own files and folders, which stay whole even if a secret shares a part of one.
    """

    def __init__(self, values: Iterable[str] = (), names: Iterable[str] = (), paths: Iterable[str] = ()) -> None:
        self._values, self._names, self._paths = [str(value) for value in values], list(names), list(paths)
        self._without_values_cached = functools.lru_cache(maxsize=4096)(self._without_values)

    @functools.cached_property
    def _finder(self) -> secret_values.Finder:
        return secret_values.Finder(self._values, self._names, self._paths)

    def without_values(self, text: str) -> str:
        """Return ``text`` with only the known values masked."""
        if not self._values:
            return text
        return self._without_values_cached(text) if len(text) <= _MAX_CACHED_LENGTH else self._without_values(text)

    def _without_values(self, text: str) -> str:
        pieces, done = [], 0
        for start, end in self._finder.spans(text):
            if start >= done:
                pieces += [text[done:start], REMOVED]
            done = max(done, end)
        return re.sub(f"(?:{re.escape(REMOVED)})+", REMOVED, "".join([*pieces, text[done:]])) if pieces else text

    def out_of(self, text: str) -> str:
        """Return ``text`` with secrets masked. Lines without secrets are unchanged."""
        text = self.without_values(text)
        text = _apply_all_patterns_cached(text) if len(text) <= _MAX_CACHED_LENGTH else _apply_all_patterns(text)
        return _compiled(_HEXADECIMAL).sub(REMOVED, text)


@functools.lru_cache(maxsize=4096)  # results repeat a few hundred keys many times
def is_secret(name: str) -> bool:
    """Return whether a variable or key called ``name`` holds a secret."""
    return bool(re.search(_SECRET_NAME, name, re.IGNORECASE)) and not (
        re.search(_METADATA_SUFFIX, name, re.IGNORECASE) or name in SECRET_RPCS or re.search(_API_ERROR_SUFFIX, name)
    )


NOTHING_KNOWN = Secrets()
_known = [NOTHING_KNOWN]  # the last entry has the values that this process knows


@contextlib.contextmanager
def knowing(values: Iterable[str]) -> Iterator[None]:
    """Make masked() and without_known() mask these values, so that a module stores none of them on its host."""
    _known.append(Secrets(values))
    without_known("…")  # prepare the search now, and not while calls are timed
    try:
        yield
    finally:
        _known.pop()


def without_known(text: str) -> str:
    """Return ``text`` with the values of knowing() masked."""
    return _known[-1].without_values(text)


def masked(text: str) -> str:
    """Return ``text`` with the values of knowing() masked, and anything that looks like a secret."""
    return _known[-1].out_of(text)


def masked_end(read_end: Callable[[int], bytes], size: int) -> str:
    """Return at most ``size`` characters from the end of a log, masked. ``read_end`` returns the log's last bytes.

    A secret is recognised only as a whole, or by its heading, so more is read and masked than is returned. The result
    begins with a whole line or word, because the controller has further secrets to find in it.
    """
    content = read_end(size + CONTEXT_BYTES)
    text = masked(untrusted.sanitise_text(content.decode("utf-8", "replace")))
    cut = max(len(text) - size, CONTEXT_BYTES if len(content) >= size + CONTEXT_BYTES else 0)
    if not cut:
        return text
    boundary = re.compile(r"\n(?!\Z)").search(text, cut - 1) or re.compile(r"\s").search(text, cut - 1)
    return text[boundary.end() :] if boundary else ""
