# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read from a node's log why it exited at start-up, and tell the known defect `start-panic` from other crashes."""

from __future__ import annotations

import re
from typing import TypedDict

from .crash_output import CrashParser

MAX_FRAMES = 12
# Other goroutines log at any time, even in the middle of a line of the panic.
_LOGGED = re.compile(r'(?:\{"level"|\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d).*\n')
# The command's own function reads the first field of a nil pointer: a string, which has two words.
_NIL_TOKEN = re.compile(
    r"^panic: runtime error: invalid memory address or nil pointer dereference\n"
    r"\[signal SIGSEGV.* addr=0x[08] .*\n\n"
    r"goroutine 1 .*\n(?:(?:panic\(|runtime\.).*\n.*\n)*"
    r"main\.\S+\(.*\n.*\n"
    r"\S*cobra\.\(\*Command\)\.execute\(",
    re.MULTILINE,
)
_FOLLOWS, _LEADS = "entering follower state", "entering leader state"  # the Raft library's words, not Warren's
_ABOUT_TOKENS = re.compile(r"token|credential|join", re.IGNORECASE)
_EXIT_ERROR = re.compile(r"^Error: .*", re.MULTILINE)
_NOT_THE_LEADER = re.compile(r"not (the )?leader", re.IGNORECASE)
_OTHER_STEP = ("\u2713 ", "  - ", "Warning: ")  # how v1.6.0 begins its reports of the earlier steps


class _Trials(TypedDict, total=False):
    races: int


class StartAttempts(_Trials):
    attempts: int
    known_panics: int


def stack(log: str) -> list[str]:
    """Return the message of the first Go crash in a log, followed by its top frames; empty if there is none."""
    parser = CrashParser(MAX_FRAMES)
    for line in _LOGGED.sub("", log).splitlines():
        if parser.needs_more_frames or not parser.lines:
            parser.add(line)
    return parser.lines


def awaits_election(log: str) -> bool:
    """Return whether Raft has started, and its node has not been the leader yet."""
    return _FOLLOWS in log and _LEADS not in log


def lost_election_race(log: str, *, may_exit: bool) -> bool:
    """Return whether `cluster init` ended as with `start-panic`, by the words of Go, Cobra and Raft alone.

    It panicked over a nil in the command's own function, before it was the leader. A hybrid node ``may_exit`` with an
    error instead. Another bug can look the same, but does not go away if the start is repeated.
    """
    plain_output = _LOGGED.sub("", log)
    end = _NIL_TOKEN.search(plain_output) or (_EXIT_ERROR.search(plain_output) if may_exit else None)
    return end is not None and _FOLLOWS in log and not _led_before(log, plain_output[: end.start()])


def _led_before(log: str, printed: str) -> bool:
    # The election may end between the request and the panic, but at most the token's heading is printed meanwhile.
    return _LEADS in log and printed.count("\n") - _LOGGED.sub("", log.partition(_LEADS)[0]).count("\n") > 1


def is_known_panic(log: str) -> bool:
    """Return whether `cluster init` panicked over the nil that it got for a join token before it was the leader.

    Line numbers, paths and Warren's wording differ between builds, so none of them is required.
    In a build that rewords its start-up lines, another nil pointer in the same function can therefore look the same.
    """
    plain_output = _LOGGED.sub("", log)
    if not (panic := _NIL_TOKEN.search(plain_output)) or _led_before(log, plain_output[: panic.start()]):
        return False
    last_line = plain_output[: panic.start()].rstrip().rpartition("\n")[2]
    return bool(_ABOUT_TOKENS.search(last_line)) or (_FOLLOWS in log and not last_line.startswith(_OTHER_STEP))


def is_known_exit(log: str) -> bool:
    """Return whether `cluster init` exited because it asked for a join token before it was the leader.

    This is the form that `start-panic` takes on a hybrid node, which checks that error for its own worker's token.
    """
    errors = _EXIT_ERROR.findall(_LOGGED.sub("", log))
    return bool(errors and _ABOUT_TOKENS.search(errors[-1]) and _NOT_THE_LEADER.search(errors[-1]))
