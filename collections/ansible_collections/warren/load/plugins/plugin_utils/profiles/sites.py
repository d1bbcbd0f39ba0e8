# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the hot spots in Warren's code that a profile shows. Pure functions.

Each sample is attributed to the innermost Warren function on its stack, which is called the sample's site.
"""

from __future__ import annotations

import functools
import re
import typing as t
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence

from ...module_utils.records.measurements.profiles import Holder, Site
from .pprof import views
from .pprof.profile import Frame, Profile

OWN = re.compile(r"[\w./-]+/warren/(cmd|pkg|internal)/|main\.")
HANDLER = re.compile(r"\._\w+API_(\w+)_Handler")  # gRPC's generated entry point of an RPC
APPLIER = re.compile(r"raft\.\(\*Raft\)\.runFSM")  # the goroutine that applies commits to the database
FORWARDING = ("storage", "manager")  # Warren packages that mostly forward calls, so their callers are shown too
CLOSURE = re.compile(r"(\.(func|gowrap|deferwrap)?\d+|-range\d+)+$")
RUNNING, SLEEPING, LOCK, RAFT, DISK, IDLE = "running", "sleeping", "lock", "raft", "disk", "blocked"
# Patterns that classify a goroutine's state by the calls that its innermost Warren function made. First match wins.
STATES = (
    (SLEEPING, re.compile(r"time\.Sleep$")),
    (LOCK, re.compile(r"(internal/)?sync\.\(\*(RW)?Mutex\)\.R?Lock$")),
    (DISK, re.compile(r"(syscall|.*/unix)\.F(data)?sync$")),
    (RAFT, re.compile(r".*hashicorp/raft\.\(\*deferError\)\.Error$")),
    (IDLE, re.compile(r"runtime\.gopark")),
)
MIN_SITE_SHARE = 0.15
MIN_CPU_SAMPLES = 30
MIN_GOROUTINES = 3  # a function is reported only if at least this many goroutines were in it, summed over all dumps
MIN_UNCONTENDED_DUMPS = 3
LEAKED_GOROUTINES = 15
MAX_SITES = 2  # the maximum number of functions to report from one CPU or heap profile
MAX_RPCS = 6


class _Stack(t.NamedTuple):
    warren_frames: tuple[Frame, ...]  # from the innermost one to the RPC handler
    rpc: str
    state: str
    applies: bool

    @property
    def function(self) -> str:
        return _name(self.warren_frames[0]) if self.warren_frames else ""

    @property
    def key(self) -> tuple[str, str]:
        return self.function, self.state


def cpu_sites(profile: Profile) -> list[Site]:
    if sum(sample.values[profile.column("samples")] for sample in profile.samples) < MIN_CPU_SAMPLES:
        return []
    stacks = _stacks(profile, "cpu")
    return _largest("cpu", stacks, stacks.total() / profile.duration)[:MAX_SITES] if profile.duration else []


def heap_sites(profile: Profile) -> list[Site]:
    stacks = _stacks(profile, "inuse_space")
    return _largest("heap", stacks, stacks.total() / (1 << 20))[:MAX_SITES]


def goroutine_leak_sites(dump: Profile) -> list[Site]:
    """Return the function with the most goroutines, or [] if it has too few of them to suggest a leak."""
    stacks = _stacks(dump)
    largest = _largest("goroutines", stacks, stacks.total(), min_share=0)[:1]
    return [site for site in largest if (site.share or 0) * (site.total or 0) / 100 >= LEAKED_GOROUTINES]


def goroutine_dump_sites(profiles: Sequence[Profile]) -> Iterator[Site]:
    """Yield the function in which each kind of goroutine was most often found, over a series of goroutine dumps.

    The kinds are the handlers of each RPC, the scheduler, and the worker. The last item yielded gives the percentage of
    dumps in which some goroutine was syncing to disk.
    """
    dumps = [_stacks(profile) for profile in profiles]
    calls = Counter[str]()
    for dump in dumps:
        for stack, count in dump.items():
            calls[stack.rpc] += count
    del calls[""]
    for rpc, _count in calls.most_common(MAX_RPCS):
        for site in _most_common_site("calls", dumps, functools.partial(_serves, rpc)):
            site.rpc = rpc
            yield site
    yield from _most_common_site("scheduler", dumps, lambda stack: not stack.rpc and _in_package(stack, "scheduler"))
    yield from _most_common_site("worker", dumps, lambda stack: stack.state != IDLE and _in_package(stack, "worker"))
    syncing_dumps = sum(any(stack.state == DISK for stack in dump) for dump in dumps)
    if syncing_dumps >= MIN_GOROUTINES:
        yield Site(
            kind=DISK,
            function="",
            frames=[],
            share=_percent(syncing_dumps, len(dumps)),
            total=len(dumps),
        )


def _most_common_site(
    kind: str, dumps: Sequence[Counter[_Stack]], matches: t.Callable[[_Stack], bool]
) -> Iterator[Site]:
    """Yield the most common function and state of the goroutines that match the predicate ``matches``."""
    stacks = Counter[_Stack]()
    for dump in dumps:
        stacks.update({stack: count for stack, count in dump.items() if stack.warren_frames and matches(stack)})
    groups = _group_stacks(stacks, lambda stack: stack.key)
    if stacks.total() < MIN_GOROUTINES:
        return
    # The scheduler is idle most of the time even when it stalls, so report its stalled state if it has one.
    top_group = (kind == "scheduler" and _largest_stalled_group(groups, stacks.total())) or groups[0]
    counts = [sum(dump[stack] for stack in top_group) for dump in dumps]
    site = _site(kind, top_group, stacks.total(), stacks.total() / len(dumps))
    typical_stack = top_group.most_common(1)[0][0]
    site.state, site.dump = typical_stack.state, counts.index(max(counts))
    holder = None
    if site.state == RAFT:
        holder = _raft_applier([dump for dump, count in zip(dumps, counts, strict=True) if count])
    # Also look for a lock holder if RPC calls are blocked, because a Go channel can serve as a lock.
    elif site.state == LOCK or (site.state, kind) == (IDLE, "calls"):
        holder = _find_lock_holder(dumps, counts, typical_stack)
    if holder:
        site.holder = holder
    yield site


def _largest_stalled_group(groups: Sequence[Counter[_Stack]], total: int) -> Counter[_Stack] | None:
    """Return the largest group of goroutines that are neither idle nor running, or None if it is too small."""
    min_size = max(MIN_GOROUTINES, MIN_SITE_SHARE * total)
    stalls = (group for group in groups if next(iter(group)).state not in (IDLE, RUNNING))
    return next((group for group in stalls if group.total() >= min_size), None)


def _raft_applier(dumps: Sequence[Counter[_Stack]]) -> Holder | None:
    """Return the most common stack of the goroutine that applies Raft commits. Stacks in a disk sync are ignored."""
    stacks = Counter(
        stack for dump in dumps for stack in dump if stack.applies and stack.warren_frames and stack.state != DISK
    )
    group = next(iter(_group_stacks(stacks, lambda stack: stack.key)), None)
    if group is None or group.total() < len(dumps) / 2:
        return None
    return Holder(
        frames=_format_frames(group),
        state=next(iter(group)).state,
        share=_percent(group.total(), len(dumps)),
    )


def _find_lock_holder(dumps: Sequence[Counter[_Stack]], waiter_counts: Sequence[int], waiter: _Stack) -> Holder | None:
    """Find the goroutine that holds a lock: the one that appears mainly in dumps where others are waiting for it.

    Without an uncontended dump, unrelated goroutines cannot be ruled out, so the only candidates are calls of the
    waiters' own RPC that got past the lock. With few uncontended dumps, active goroutines are candidates too. In both
    cases the holder must appear in nearly all contended dumps.
    """
    contended = [dump for dump, count in zip(dumps, waiter_counts, strict=True) if count]
    uncontended = [dump for dump, count in zip(dumps, waiter_counts, strict=True) if not count]

    def presence(key: tuple[str, str], among: Sequence[Counter[_Stack]]) -> float:
        return sum(any(stack.key == key for stack in dump) for dump in among) / len(among) if among else 0.0

    few_uncontended = len(uncontended) < MIN_UNCONTENDED_DUMPS

    def may_hold(stack: _Stack) -> bool:
        if not stack.warren_frames or stack.state == LOCK:
            return False
        return not few_uncontended or "" != stack.rpc == waiter.rpc or bool(uncontended and stack.state != IDLE)

    candidates = Counter[_Stack]()
    for dump in contended:
        candidates.update({stack: count for stack, count in dump.items() if may_hold(stack)})
    groups = {next(iter(group)).key: group for group in _group_stacks(candidates, lambda stack: stack.key)}
    contrast = {key: presence(key, contended) - presence(key, uncontended) for key in groups if key != waiter.key}
    best = max(contrast, key=contrast.__getitem__, default=None)
    if best is None or contrast[best] < (0.8 if few_uncontended else 0.5):
        return None
    return Holder(frames=_format_frames(groups[best]), state=best[1], share=_percent(presence(best, contended), 1))


def _largest(kind: str, stacks: Counter[_Stack], total: float, min_share: float = MIN_SITE_SHARE) -> list[Site]:
    """Return a site for each Warren function with at least ``min_share`` of the samples' values, largest first."""
    groups = _group_stacks(
        Counter({stack: value for stack, value in stacks.items() if stack.warren_frames}), lambda stack: stack.function
    )
    return [
        _site(kind, group, stacks.total(), total) for group in groups if group.total() >= min_share * stacks.total()
    ]


def _group_stacks(stacks: Counter[_Stack], key: t.Callable[[_Stack], object]) -> list[Counter[_Stack]]:
    """Group the stacks by ``key``, the largest group first."""
    groups: dict[object, Counter[_Stack]] = defaultdict(Counter)
    for stack, value in stacks.items():
        groups[key(stack)][stack] = value
    return sorted(groups.values(), key=Counter.total, reverse=True)


def _site(kind: str, group: Counter[_Stack], stacks_total: int, total: float) -> Site:
    """Return the site of a group of stacks. Its share is relative to ``stacks_total``; ``total`` is only reported."""
    share = _percent(group.total(), stacks_total)
    function = next(iter(group)).function
    return Site(
        kind=kind,
        function=function,
        frames=_format_frames(group),
        share=share,
        total=round(total, 2),
    )


def _format_frames(group: Counter[_Stack]) -> list[str]:
    """Format the most common stack in a group as its innermost Warren function and up to two callers.

    The first caller shown is the direct one. The second is the nearest caller outside the FORWARDING packages.
    """
    site, *outer = group.most_common(1)[0][0].warren_frames
    callers = [frame for frame in outer if _name(frame) != _name(site)]
    further = [frame for frame in callers[1:] if _name(frame) != _name(callers[0])]
    frames = [site, *callers[:1], *[frame for frame in further if _package(frame) not in FORWARDING][:1]]
    if callers and _package(callers[0]) not in FORWARDING and _package(site) in FORWARDING:
        del frames[2:]
    return [f"{_name(frame)} ({frame.file.rpartition('/')[2]}:{frame.line})" for frame in frames]


def _stacks(profile: Profile, sample_type: str = "") -> Counter[_Stack]:
    column, stacks = profile.column(sample_type), Counter[_Stack]()
    for sample in profile.samples:
        if sample.values[column] > 0:
            stacks[_stack(views.frames(sample))] += sample.values[column]
    return stacks


def _stack(frames: Iterable[Frame]) -> _Stack:
    warren_frames: list[Frame] = []
    library_calls: list[str] = []
    rpc, applies = "", False
    for frame in frames:
        applies = applies or bool(APPLIER.search(frame.function))
        if handler := HANDLER.search(frame.function):
            rpc = handler[1]
            break
        if OWN.match(frame.function):
            warren_frames.append(frame)
        elif not warren_frames:
            library_calls.append(frame.function)
    state = next((state for state, pattern in STATES if any(map(pattern.match, library_calls))), RUNNING)
    return _Stack(tuple(warren_frames), rpc, state, applies)


def _name(frame: Frame) -> str:
    return CLOSURE.sub("", views.strip_import_path(frame.function))


def _package(frame: Frame) -> str:
    return _name(frame).partition(".")[0]


def _serves(rpc: str, stack: _Stack) -> bool:
    return stack.rpc == rpc


def _in_package(stack: _Stack, package: str) -> bool:
    return any(_package(frame) == package for frame in stack.warren_frames)


def _percent(part: float, whole: float) -> float:
    return round(100 * part / whole, 1)
