# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Share out the work of Raft's state machine among the RPCs whose writes it applies.

One goroutine applies all writes, so its stack names no RPC. But a write's author waits for it, and a trace has noted
who waited while the state machine was on each path through Warren's code.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping

from ....module_utils.generator.side_by_side.spec import STATE_MACHINE
from ...profiles.pprof.profile import Frame
from .profile_owners import stable_name, warren_frames
from .profile_usage import Stack

_Route = tuple[tuple[str, int], ...]  # Warren's functions on a stack, with their lines


class StateMachine:
    """What one side's state machine did. ``applied`` counts its stacks by the RPC that waited, as in a Trace."""

    def __init__(self, applied: Mapping[str, Mapping[Stack, float]]) -> None:
        self._writers: dict[_Route, Counter[str]] = {}
        for writer, stacks in applied.items():
            for stack, count in stacks.items():
                for route in _routes(stack):
                    self._writers.setdefault(route, Counter())[writer] += round(count)

    def share(self, method: str, stack: Stack) -> float:
        """Return the fraction of a stack's samples that applied the writes of ``method``."""
        if not any(stable_name(frame.function) == STATE_MACHINE for frame in stack):
            return 0.0
        known = [self._writers[route] for route in _routes(stack) if route in self._writers]
        return known[-1][method] / known[-1].total() if known else 0.0


def without_dispatch(stack: Stack) -> Stack:
    """Return a stack of the state machine from the function to which it hands a write, if there is one."""
    frames = warren_frames(stack)
    callees = [frame for frame in frames if stable_name(frame.function) != stable_name(frames[0].function)]
    return stack[stack.index(callees[0]) :] if callees else stack


def _routes(stack: Stack) -> list[_Route]:
    """Return the route to each of Warren's frames on a stack, the shortest first."""
    route = tuple(map(_step, warren_frames(stack)))
    return [route[:length] for length in range(1, len(route) + 1)]


def _step(frame: Frame) -> tuple[str, int]:
    return stable_name(frame.function), frame.line
