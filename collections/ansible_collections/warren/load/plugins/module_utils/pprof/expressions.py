# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Regular expressions as Go has them (github.com/google/re2/wiki/Syntax).

Profiles bring their own, so a search must end whatever they say: Python's re tries all ways one after another, of which
`(a+)+$` has 2ⁿ. Here all are followed at once, as in Go. Python's re judges single characters alone. Standard library
only, Python 3.9 and newer.
"""

from __future__ import annotations

import functools
import itertools
import re
import sys
import typing as t
import unicodedata
import warnings

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterable

    Test = Callable[[str, str], object]  # of the characters before and after a place, "" at both ends of a text
    Part = Callable[["_Search", int], int]  # adds its steps before another one, and returns the first of them

LARGEST = 10_000  # steps of an expression
MOST_LOOKS = 1_000_000  # at steps, for all texts together: about a second
MOST_TIMES = 1000  # as in Go

_CLASS = (
    r"\\(?P<sign>[pP])(?:\{(?P<name>\^?\w+)\}|(?P<letter>\w))|\\(?P<perl>[dswDSW])|\\x\{(?P<code>[0-9A-Fa-f]{1,8})\}"
)
_TOKEN = re.compile(
    rf"\\Q(?P<quoted>.*?)(?:\\E|$)|(?P<one>{_CLASS}|\\[0-7]{{2,3}}|\\x..)|(?P<place>[\^$]|\\[AzbB])"
    r"|(?P<set>\[\^?\]?(?:\[:\^?\w+:\]|\\.|[^\]\\])*\])"
    r"|\(\?(?P<flags>[imsU]*(?:-[imsU]+)?)(?P<scope>[:)])|\(\?P?<(?P<group>\w+)>"
    r"|(?P<wrong>\(\?|\\(?:[1-9ZC]|\Z)|\[)|(?P<times>[*+?]|\{(?P<least>\d+)(?P<comma>,(?P<most>\d*))?\})\??|\\.|.",
    re.DOTALL,
)
_IN_SET = re.compile(rf"\[:(?P<posix>\^?\w+):\]|{_CLASS}|\\.", re.DOTALL)
_CLASSES = {
    "alnum": "0-9A-Za-z",
    "alpha": "A-Za-z",
    "ascii": r"\x00-\x7f",
    "blank": r"\t ",
    "cntrl": r"\x00-\x1f\x7f",
    "digit": "0-9",
    "graph": "!-~",
    "lower": "a-z",
    "print": " -~",
    "punct": r"!-/:-@\[-`{-~",
    "space": r"\t-\r ",
    "upper": "A-Z",
    "word": "0-9A-Z_a-z",
    "xdigit": "0-9A-Fa-f",
    "d": "0-9",
    "s": r"\t\n\f\r ",
    "w": "0-9A-Z_a-z",
}
_LAST_LETTER = 0x33480  # all characters beyond are taken for one of a kind
_WORD = re.compile(r"\w", re.ASCII).match
_PLACES: dict[str, Test] = {
    "^": lambda before, after: not before,
    r"\A": lambda before, after: not before,
    "m^": lambda before, after: before in ("", "\n"),
    "$": lambda before, after: not after,
    r"\z": lambda before, after: not after,
    "m$": lambda before, after: after in ("", "\n"),
    r"\b": lambda before, after: bool(_WORD(before)) != bool(_WORD(after)),
    r"\B": lambda before, after: bool(_WORD(before)) == bool(_WORD(after)),
}


def matching(text: str, names: Iterable[str]) -> set[str]:
    """The names in which the expression finds something; re.error if Go has none like it, or if it takes too long."""
    try:
        search = _Search(_parsed(text))
    except RecursionError:
        raise re.error("its groups are nested too deeply") from None
    return {name for name in names if search.finds(name)}


class _Step(t.NamedTuple):
    """``takes``: whether the character after the place is used up; ``then``: the steps of which one may come next."""

    test: Test
    takes: bool
    then: list[int]


class _State:
    """Where all ways through a text are after some of it: the ``steps`` that may come next. ``moves``: by character."""

    def __init__(self, steps: frozenset[int], before: str) -> None:
        self.steps = steps
        self.before = before
        self.moves: dict[str, _State | None] = {}  # None: found


class _Search:
    """An expression as steps; states are made when a text first leads to them."""

    def __init__(self, whole: Part) -> None:
        self._steps: list[_Step] = []
        self._end = self.add(_anywhere)
        self._begin = whole(self, self._end)
        self._states: dict[tuple[frozenset[int], str], _State] = {}
        self._start = _State(frozenset(), "")
        self._looks = 0

    def add(self, test: Test, *then: int, takes: bool = False) -> int:
        """A step; its number."""
        if len(self._steps) >= LARGEST:
            raise re.error("it is too large")
        self._steps.append(_Step(test, takes, list(then)))
        return len(self._steps) - 1

    def loop(self, part: Part, then: int) -> int:
        """The part, any number of times."""
        begin = self.add(_anywhere, then)
        self._steps[begin].then.append(part(self, begin))
        return begin

    def finds(self, text: str) -> bool:
        """Whether a part of the text matches."""
        state = self._start
        for character in (*text, ""):
            if character not in state.moves:
                state.moves[character] = self._after(state, character)
            after = state.moves[character]
            if after is None:
                return True
            state = after
        return False

    def _after(self, state: _State, character: str) -> _State | None:
        waiting, seen, taken = [self._begin, *state.steps], set(), set()
        while waiting:
            number = waiting.pop()
            if number == self._end:
                return None
            if number not in seen:
                seen.add(number)
                step = self._steps[number]
                if step.test(state.before, character):
                    if step.takes:
                        taken.update(step.then)
                    else:
                        waiting += step.then
        self._looks += len(seen)
        if self._looks > MOST_LOOKS:
            raise re.error("it takes too long")
        key = (frozenset(taken), character if character == "\n" else "a" if _WORD(character) else " ")
        return self._states.setdefault(key, _State(*key))


def _anywhere(_before: str, _after: str) -> bool:
    return True


# --- parts of an expression


def _one(written: str, ignore_case: bool) -> Part:
    """A character, or one of a set, as Python writes it."""
    match = _character(written, ignore_case)
    return lambda search, then: search.add(lambda _before, after: match(after), then, takes=True)


@functools.lru_cache(maxsize=256)
def _character(written: str, ignore_case: bool) -> Callable[[str], object]:
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", FutureWarning)  # of sets such as [a&&b], which may mean more one day
        return re.compile(written, re.DOTALL | (re.IGNORECASE if ignore_case else 0)).match


def _all(parts: list[Part]) -> Part:
    def add(search: _Search, then: int) -> int:
        then = search.add(_anywhere, then)  # so that what is empty counts, too, when it is repeated
        for part in reversed(parts):
            then = part(search, then)
        return then

    return add


def _any(alternatives: list[list[Part]]) -> Part:
    parts = [_all(each) for each in alternatives]
    return lambda search, then: search.add(_anywhere, *[part(search, then) for part in parts])


def _repeated(part: Part, least: int, most: int | None) -> Part:
    def add(search: _Search, then: int) -> int:
        begin = search.loop(part, then) if most is None else then
        for _time in range((most or least) - least):
            begin = search.add(_anywhere, part(search, begin), then)
        for _time in range(least):
            begin = part(search, begin)
        return begin

    return add


# --- what is written


class _Group(t.NamedTuple):
    alternatives: list[list[Part]]
    flags: frozenset[str]  # that hold once it has ended


def _parsed(text: str) -> Part:
    groups = [_Group([[]], frozenset())]
    flags: frozenset[str] = frozenset()
    names: set[str] = set()
    again = False  # whether something repeated came last
    for token in _TOKEN.finditer(text):
        one, parts = token.group(), groups[-1].alternatives[-1]
        if token["wrong"] or (token["times"] and (again or not parts)) or token["group"] in names:
            raise re.error(f"{one} is not valid in Go", text, token.start())
        again = bool(token["times"])
        if again:
            parts.append(_repeated(parts.pop(), *_times(token)))
        elif token["quoted"] is not None:
            parts += [_one(re.escape(each), "i" in flags) for each in token["quoted"]]
        elif token["place"]:
            parts.append(functools.partial(_place, _PLACES["m" * ("m" in flags and one in "^$") + one]))
        elif token["scope"] == ")":
            flags = _changed(flags, token["flags"])
        elif one[0] == "(":
            groups.append(_Group([[]], flags))
            flags = _changed(flags, token["flags"] or "")
            names.update([token["group"]] if token["group"] else [])
        elif one == "|":
            groups[-1].alternatives.append([])
        elif one == ")":
            if len(groups) == 1:
                raise re.error("unmatched closing parenthesis", text, token.start())
            ended = groups.pop()
            flags = ended.flags
            groups[-1].alternatives[-1].append(_any(ended.alternatives))
        else:
            parts.append(_one(_written(token, "s" in flags), "i" in flags))
    if len(groups) > 1:
        raise re.error("missing closing parenthesis", text, len(text))
    return _any(groups[0].alternatives)


def _place(test: Test, search: _Search, then: int) -> int:
    return search.add(test, then)


def _times(token: re.Match[str]) -> tuple[int, int | None]:
    """How often, at least and at most; None: without end."""
    if not token["least"]:
        return int(token["times"] == "+"), (1 if token["times"] == "?" else None)
    least = int(token["least"][:9])
    most = int(token["most"][:9]) if token["most"] else None if token["comma"] else least
    if not least <= (least if most is None else most) <= MOST_TIMES:
        raise re.error(f"{token.group()} is not a valid repeat count", token.string, token.start())
    return least, most


def _changed(flags: frozenset[str], change: str) -> frozenset[str]:
    """U changes how much matches, and not whether something does."""
    on, _minus, off = change.partition("-")
    return flags.union(on).difference(off)


def _written(token: re.Match[str], dot_is_all: bool) -> str:
    """A character or a set, as Python writes it."""
    one = token.group()
    if token["set"]:
        return "[" + _IN_SET.sub(_in_set, one[1:])
    if token["one"]:
        return f"[{_in_set(token)}]"
    if one == ".":
        return "." if dot_is_all else r"[^\n]"
    return one if len(one) > 1 else re.escape(one)


def _in_set(found: re.Match[str]) -> str:
    """A part of a set, as Python writes it."""
    parts = found.groupdict()
    if parts.get("posix"):
        return _ranges(parts["posix"])
    if parts["perl"]:
        return _ranges(parts["perl"] if parts["perl"].islower() else f"^{parts['perl'].lower()}")
    if parts["sign"]:
        name = parts["name"] or parts["letter"]
        return _ranges(name if parts["sign"] == "p" else name[1:] if name.startswith("^") else f"^{name}")
    if parts["code"]:
        code = int(parts["code"], 16)
        if code > sys.maxunicode:
            raise re.error(f"{found.group()} is not a valid character")
        return f"\\U{code:08x}"
    return found.group()


@functools.lru_cache(maxsize=64)
def _ranges(name: str) -> str:
    """The characters of a class or a category of Unicode, as in a set; with ^ in front all others."""
    wanted = name.lstrip("^")
    if name in _CLASSES:
        return _CLASSES[name]
    belongs: Callable[[str], object]
    if wanted in _CLASSES:
        belongs = re.compile(f"[{_CLASSES[wanted]}]").match
    else:

        def belongs(character: str) -> bool:
            return wanted == "Any" or unicodedata.category(character).startswith(wanted)

    parts = []
    for inside, run in itertools.groupby(range(_LAST_LETTER), lambda code: bool(belongs(chr(code)))):
        if inside == (wanted == name):
            codes = list(run)
            last = codes[-1] if codes[-1] < _LAST_LETTER - 1 else sys.maxunicode
            parts.append(f"\\U{codes[0]:08x}-\\U{last:08x}")
    if not parts:
        raise re.error(f"the class {wanted} is not supported")
    return "".join(parts)
