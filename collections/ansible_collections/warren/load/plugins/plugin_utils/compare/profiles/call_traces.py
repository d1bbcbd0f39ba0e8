# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Name the function that made an RPC slower or faster, from profiles of that RPC alone."""

from __future__ import annotations

import dataclasses
import math
import typing as t
from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path

from ....module_utils.generator.side_by_side.spec import TRACE_FILE, Trace
from ....module_utils.text import untrusted
from ....module_utils.text.units import quantity
from ...profiles.pprof.profile import Frame
from ..changes import FASTER, SLOWER, Change
from .explanations import causes
from .profile_gains import Gain, display_name
from .profile_owners import StackOwner, owner, stable_name
from .profile_usage import CPU, WAITING, Stack, read_stacks

MIN_DEVIATIONS = 3.5  # a gain must exceed the sampling error this many times
_STALL_FACTOR = 10  # the longest wait is mentioned if it is this many times the mean gain
_WRITES = ("CreateService", "DeleteService", "UpdateService", "Heartbeat")
_STATE_MACHINE = "github.com/hashicorp/raft.(*Raft).runFSM"  # the goroutine in which Raft applies the writes
_PHRASES = {CPU: "uses {} more CPU", WAITING: "takes {} longer"}
_SAVING_PHRASES = {CPU: "uses {} less CPU", WAITING: "takes {} less"}


class _Samples(t.NamedTuple):
    stacks: dict[Stack, float]  # the number of samples
    weight: float  # the ms per call that one sample stands for
    longest: dict[Stack, float]  # the most ms that one call spent in a stack


@dataclasses.dataclass
class _Place:
    """The samples of a function or one of its callees by line, and the most ms that one call spent there."""

    samples: Counter[str] = dataclasses.field(default_factory=Counter)
    longest: float = 0.0


def worth_tracing(changes: Sequence[Change]) -> list[Change]:
    """Return the changes of the RPCs that got slower or, if there are none, of those whose median got faster."""
    rpc_changes = [change for change in changes if change.measure.rpc]
    slower = [change for change in rpc_changes if change.verdict == SLOWER]
    return slower or [change for change in rpc_changes if change.verdict == FASTER and not change.measure.tail]


def trace_gains(folder: Path, changes: Sequence[Change]) -> list[Gain]:
    """Return the functions whose gain is certain, and can account for an RPC's slowdown.

    If the RPCs got faster, return the savings instead.
    The goroutine dumps are used only if the CPU profiles explain nothing, because a caller also waits for CPU work.
    """
    if not changes:
        return []
    saving = all(change.verdict == FASTER for change in changes)
    try:
        base, new = (_read(folder / side) for side in (("new", "base") if saving else ("base", "new")))
    except OSError, ValueError, LookupError:
        return []
    gains: list[Gain] = []
    for change in changes:
        for kind in (CPU, WAITING):
            candidates = list(_gains(kind, base[kind], new[kind], change.measure.rpc, saving=saving))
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


def _read(folder: Path) -> dict[str, _Samples]:
    """Return one side's samples by kind: those of its CPU profile, and those of its goroutine dumps."""
    trace = t.cast(Trace, untrusted.load_json(untrusted.read_file(folder / TRACE_FILE)))
    stacks, period = read_stacks(folder / "profiles" / trace["cpu"], "cpu") if trace["cpu"] else ({}, 1.0)
    dump_counts: dict[Stack, float] = {_stack(text): count for text, count in trace["stacks"].items()}
    ms_per_dump = 1e3 * trace["seconds_per_dump"]
    longest = {_stack(text): (count - 1) * ms_per_dump for text, count in trace.get("longest", {}).items()}
    return {
        CPU: _Samples({stack: value / period for stack, value in stacks.items()}, period / 1e6 / trace["calls"], {}),
        WAITING: _Samples(dump_counts, ms_per_dump / trace["calls"], longest),
    }


def _stack(text: str) -> Stack:
    return tuple(map(_frame, reversed(text.splitlines())))


def _frame(text: str) -> Frame:
    function, _space, location = text.partition(" ")
    file, _colon, line = location.rpartition(":")
    return Frame(function, file, int(line), 0)


def _works_for(method: str, stack: Stack, stack_owner: StackOwner) -> bool:
    """Return whether a call of ``method`` waits for this goroutine. Any other may sleep or work without delaying it."""
    if stack_owner.method:
        return stack_owner.method == method
    return method in _WRITES and any(stable_name(frame.function) == _STATE_MACHINE for frame in stack)


def _places(side: _Samples, common_functions: set[str], method: str) -> dict[tuple[str, str], _Place]:
    """Return the samples in the calls of ``method`` by (function, callee). The callee "" is the whole function."""
    places: dict[tuple[str, str], _Place] = {}
    for stack, count in side.stacks.items():
        stack_owner = owner(stack, common_functions)
        if not (stack_owner.function and _works_for(method, stack, stack_owner)):
            continue
        for callee in dict.fromkeys((stack_owner.callee, "")):
            place = places.setdefault((stack_owner.function, callee), _Place())
            place.samples[stack_owner.location] += round(count)
            place.longest = max(place.longest, side.longest.get(stack, 0.0))
    return places


def _gains(kind: str, base: _Samples, new: _Samples, method: str, *, saving: bool) -> Iterator[Gain]:
    """Yield the certain gains in the calls of ``method``: of each function as a whole, and then of its callees."""
    names = [{stable_name(frame.function) for stack in side.stacks for frame in stack} for side in (base, new)]
    before, after = (_places(side, names[0] & names[1], method) for side in (base, new))
    phrase = (_SAVING_PHRASES if saving else _PHRASES)[kind]
    for (function, callee), place in sorted(after.items()):
        base_place = before.get((function, callee), _Place())
        base_samples, new_samples = base_place.samples.total(), place.samples.total()
        gain = new_samples * new.weight - base_samples * base.weight
        if gain <= MIN_DEVIATIONS * math.sqrt((base_samples + new_samples) * base.weight * new.weight):
            continue
        name, stall = display_name(function), place.longest - base_place.longest
        text = f"{name} {phrase.format(quantity(gain, 'ms'))} per call"
        if callee:
            text += f", in {display_name(callee)}"
        location = place.samples.most_common(1)[0][0]
        if callee and location and not saving:
            text += f" ({untrusted.sanitise_line(location)})"
        if stall > _STALL_FACTOR * gain and not saving:
            text += f". One call waited there for {quantity(place.longest, 'ms')}"
        yield Gain(kind, "managers", name, f"{text}.", 0.0, method, ms_per_call=gain, ms_in_one_call=stall)
