# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Name the function that made an RPC slower or faster, from profiles of that RPC alone. PRIVATE to the collection."""

from __future__ import annotations

import math
import statistics
import typing as t
from collections import Counter

from ansible_collections.warren.load.plugins.module_utils import untrusted
from ansible_collections.warren.load.plugins.module_utils.paired.spec import TRACE_FILE, Trace
from ansible_collections.warren.load.plugins.module_utils.pprof.profile import Frame
from ansible_collections.warren.load.plugins.module_utils.units import quantity

from .changes import FASTER, SLOWER
from .profile_gains import Gain, display_name
from .profile_owners import Owner, owner, stable_name
from .profile_usage import CPU, Stack, read_stacks

if t.TYPE_CHECKING:
    from collections.abc import Iterator, Sequence
    from pathlib import Path

    from .changes import Change

WAITING = "waiting"
MIN_DEVIATIONS = 3.5  # a gain must exceed the sampling error this many times
_PHRASES = {CPU: "uses {} more CPU", WAITING: "takes {} longer"}
_SAVING_PHRASES = {CPU: "uses {} less CPU", WAITING: "takes {} less"}


class _Samples(t.NamedTuple):
    stacks: dict[Stack, float]  # the number of samples
    weight: float  # the ms per call that one sample stands for


def worth_tracing(changes: Sequence[Change]) -> list[Change]:
    """Return the changes of the RPCs that got slower or, if there are none, of those whose median got faster."""
    rpc_changes = [change for change in changes if change.measure.rpc]
    slower = [change for change in rpc_changes if change.verdict == SLOWER]
    return slower or [change for change in rpc_changes if change.verdict == FASTER and not change.measure.tail]


def trace_gains(folder: Path, changes: Sequence[Change]) -> list[Gain]:
    """Return the functions whose gain is certain, and explains at least a third of an RPC's slowdown.

    If the RPCs got faster, return the savings instead.
    The goroutine dumps are used only if the CPU profiles explain nothing, because a caller also waits for CPU work.
    """
    if not changes:
        return []
    saving = all(change.verdict == FASTER for change in changes)
    try:
        base, new = (_read(folder / side) for side in (("new", "base") if saving else ("base", "new")))
    except (OSError, ValueError, LookupError):
        return []
    # Calls without pauses are faster than timed ones, because caches stay warm. So a true cause can explain only half.
    # A slower tail says nothing about the mean, so any certain gain counts for it.
    medians = [change for change in changes if change.measure.rpc and not change.measure.tail]
    min_gain_ms = (
        min((abs(statistics.median(change.new) - statistics.median(change.base)) for change in medians), default=0) / 3
    )
    for kind in (CPU, WAITING):
        if gains := list(_gains(kind, base[kind], new[kind], min_gain_ms, saving=saving)):
            return sorted(gains, key=lambda gain: -gain.share)
    return []


def _read(folder: Path) -> dict[str, _Samples]:
    """Return one side's samples by kind: those of its CPU profile, and those of its goroutine dumps."""
    trace = t.cast(Trace, untrusted.load_json(untrusted.read_file(folder / TRACE_FILE)))
    stacks, period = read_stacks(folder / "profiles" / trace["cpu"], "cpu") if trace["cpu"] else ({}, 1.0)
    dump_counts: dict[Stack, float] = {
        tuple(map(_frame, reversed(text.splitlines()))): count for text, count in trace["stacks"].items()
    }
    return {
        CPU: _Samples({stack: value / period for stack, value in stacks.items()}, period / 1e6 / trace["calls"]),
        WAITING: _Samples(dump_counts, 1e3 * trace["seconds_per_dump"] / trace["calls"]),
    }


def _frame(text: str) -> Frame:
    function, _space, location = text.partition(" ")
    file, _colon, line = location.rpartition(":")
    return Frame(function, file, int(line), 0)


def _gains(kind: str, base: _Samples, new: _Samples, min_gain_ms: float, *, saving: bool) -> Iterator[Gain]:
    """Yield the functions that gained at least ``min_gain_ms`` ms per call: in one callee, or else as a whole."""
    names = [{stable_name(frame.function) for stack in side.stacks for frame in stack} for side in (base, new)]
    owners = {stack: owner(stack, names[0] & names[1]) for side in (base, new) for stack in side.stacks}
    before: dict[tuple[str, str], Counter[Owner]] = {}
    after = dict(before)
    for counts, side in ((before, base), (after, new)):
        for stack, count in side.stacks.items():
            stack_owner = owners[stack]
            for callee in {stack_owner.callee, ""} if stack_owner.function else ():
                counts.setdefault((stack_owner.function, callee), Counter[Owner]())[stack_owner] += round(count)
    phrase = (_SAVING_PHRASES if saving else _PHRASES)[kind]
    largest: dict[str, Gain] = {}
    for (function, callee), by_owner in sorted(after.items()):
        base_samples, new_samples = before.get((function, callee), Counter()).total(), by_owner.total()
        gain = new_samples * new.weight - base_samples * base.weight
        error = math.sqrt((base_samples + new_samples) * base.weight * new.weight)
        if gain >= max(min_gain_ms, MIN_DEVIATIONS * error) and (
            function not in largest or gain > largest[function].share / 2
        ):
            location = by_owner.most_common(1)[0][0].location if callee and not saving else ""
            text = f"{display_name(function)} {phrase.format(quantity(gain, 'ms'))} per call"
            if callee:
                text += f", in {display_name(callee)}"
            if location:
                text += f" ({untrusted.sanitise_line(location)})"
            largest[function] = Gain(kind, "managers", display_name(function), f"{text}.", gain)
    yield from largest.values()
