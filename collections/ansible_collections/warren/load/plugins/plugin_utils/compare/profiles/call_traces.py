# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Name the function that made an RPC slower or faster, from profiles of that RPC alone."""

from __future__ import annotations

import dataclasses
import math
import typing as t
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from ....module_utils.generator.side_by_side.spec import RAFT_WAIT, STATE_MACHINE, Trace, trace_name
from ....module_utils.text import untrusted
from ....module_utils.text.units import quantity
from ...profiles.pprof.profile import Frame
from ...results.stored_files import read_json
from ..changes import FASTER, SLOWER, Change
from .explanations import causes
from .profile_gains import Gain, display_name
from .profile_owners import owner, stable_name, warren_frames
from .profile_usage import CPU, WAITING, Stack, read_stacks

MIN_DEVIATIONS = 3.5  # a gain must exceed the sampling error this many times
_STALL_FACTOR = 10  # the longest wait is mentioned if it is this many times the mean gain
_PHRASES = {CPU: "uses {} more CPU", WAITING: "takes {} longer"}
_SAVING_PHRASES = {CPU: "uses {} less CPU", WAITING: "takes {} less"}
_Route = tuple[tuple[str, int], ...]  # Warren's functions on a stack, with their lines


class _Samples(t.NamedTuple):
    kind: str
    stacks: dict[Stack, float]  # the number of samples
    weight: float  # the ms per call that one sample stands for
    longest: dict[Stack, float]  # the most ms that one call spent in a stack
    state_machine: StateMachine


@dataclasses.dataclass
class _Place:
    """The samples of a function or one of its callees by line, and the most ms that one call spent there."""

    samples: dict[str, float] = dataclasses.field(default_factory=lambda: defaultdict(float))
    longest: float = 0.0


def worth_tracing(changes: Sequence[Change]) -> list[Change]:
    """Return the changes of the RPCs that got slower or, if there are none, of those whose median got faster."""
    rpc_changes = [change for change in changes if change.measure.rpc]
    slower = [change for change in rpc_changes if change.verdict == SLOWER]
    return slower or [change for change in rpc_changes if change.verdict == FASTER and not change.measure.tail]


def trace_gains(folder: Path, changes: Sequence[Change]) -> list[Gain]:
    """Return the functions whose gain is certain, and can account for an RPC's slowdown.

    If the RPCs got faster, return the savings instead.
    """
    if not changes:
        return []
    saving = all(change.verdict == FASTER for change in changes)
    gains: list[Gain] = []
    for change in changes:
        try:
            sides = ("new", "base") if saving else ("base", "new")
            base, new = (_read(folder / side, change.measure.rpc) for side in sides)
        except OSError, ValueError, LookupError:
            continue
        for before, after in zip(base, new, strict=True):
            candidates = list(_gains(before, after, change.measure.rpc, saving=saving))
            if explaining := _most_exact(causes(change, candidates)):
                gains += explaining
                break
    return sorted(dict.fromkeys(gains), key=lambda gain: -gain.ms_per_call)


def _most_exact(gains: Sequence[Gain]) -> list[Gain]:
    """Return one gain for each function: that of a callee if it has most of the time, or else that of the whole."""
    chosen: dict[str, Gain] = {}
    for gain in gains:
        earlier = chosen.setdefault(gain.function, gain)
        if gain.ms_per_call > earlier.ms_per_call / 2:
            chosen[gain.function] = gain
    return list(chosen.values())


def _read(folder: Path, method: str) -> list[_Samples]:
    """Return one side's samples of an RPC, the most telling first.

    A call also waits for CPU work, and its wait for Raft includes the work of the state machine.
    """
    trace = t.cast(Trace, read_json(folder / f"{trace_name(method)}.json"))
    stacks, period = read_stacks(folder / "profiles" / trace["cpu"], "cpu") if trace["cpu"] else ({}, 1.0)
    cpu_counts = {stack: value / period for stack, value in stacks.items()}
    state_machine = StateMachine({writer: _parsed(counts) for writer, counts in trace.get("applied", {}).items()})
    ms_per_dump = 1e3 * trace["seconds_per_dump"]
    longest = {stack: (count - 1) * ms_per_dump for stack, count in _parsed(trace.get("longest", {})).items()}
    dumps = _Samples(WAITING, _parsed(trace["stacks"]), ms_per_dump / trace["calls"], longest, state_machine)
    outside_raft = _parsed({text: count for text, count in trace["stacks"].items() if RAFT_WAIT not in text})
    cpu = _Samples(CPU, cpu_counts, period / 1e6 / trace["calls"], {}, state_machine)
    return [cpu, dumps._replace(stacks=outside_raft), dumps]


def _parsed(counts: Mapping[str, int]) -> dict[Stack, float]:
    return {tuple(map(_frame, reversed(text.splitlines()))): count for text, count in counts.items()}


def _frame(text: str) -> Frame:
    function, _space, location = text.partition(" ")
    file, _colon, line = location.rpartition(":")
    return Frame(function, file, int(line), 0)


def _places(side: _Samples, common_functions: set[str], method: str) -> dict[tuple[str, str], _Place]:
    """Return the samples of the work for ``method`` by (function, callee). The callee "" is the whole function.

    That is the work of its handler, and of the state machine on its writes. A call waits for no other goroutine.
    """
    places: dict[tuple[str, str], _Place] = {}
    for stack, count in side.stacks.items():
        stack_owner, share = owner(stack, common_functions), 1.0
        if stack_owner.method != method:
            stack_owner = owner(without_dispatch(stack), common_functions)
            share = side.state_machine.share(method, stack)
        if not (stack_owner.function and share):
            continue
        for callee in dict.fromkeys((stack_owner.callee, "")):
            place = places.setdefault((stack_owner.function, callee), _Place())
            place.samples[stack_owner.location] += share * count
            place.longest = max(place.longest, side.longest.get(stack, 0.0))
    return places


def _gains(base: _Samples, new: _Samples, method: str, *, saving: bool) -> Iterator[Gain]:
    """Yield the certain gains in the calls of ``method``: of each function as a whole, and then of its callees."""
    names = [{stable_name(frame.function) for stack in side.stacks for frame in stack} for side in (base, new)]
    before, after = (_places(side, names[0] & names[1], method) for side in (base, new))
    phrase = (_SAVING_PHRASES if saving else _PHRASES)[new.kind]
    for (function, callee), place in sorted(after.items()):
        base_place = before.get((function, callee), _Place())
        base_samples, new_samples = sum(base_place.samples.values()), sum(place.samples.values())
        gain = new_samples * new.weight - base_samples * base.weight
        if gain <= MIN_DEVIATIONS * math.sqrt((base_samples + new_samples) * base.weight * new.weight):
            continue
        name, stall = display_name(function), place.longest - base_place.longest
        text = f"{name} {phrase.format(quantity(gain, 'ms'))} per call"
        if callee:
            text += f", in {display_name(callee)}"
        location = max(place.samples, key=place.samples.__getitem__)
        if callee and location and not saving:
            text += f" ({untrusted.sanitise_line(location)})"
        if stall > _STALL_FACTOR * gain and not saving:
            text += f". One call waited there for {quantity(place.longest, 'ms')}"
        yield Gain(new.kind, "managers", name, f"{text}.", 0.0, method, ms_per_call=gain, ms_in_one_call=stall)


class StateMachine:
    """What one side's state machine did. ``applied`` counts its stacks by the RPC that waited, as in a Trace.

    One goroutine applies all writes, so its stack names no RPC. But a write's author waits for it, and a trace has
    noted who waited while the state machine was on each path through Warren's code.
    """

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
