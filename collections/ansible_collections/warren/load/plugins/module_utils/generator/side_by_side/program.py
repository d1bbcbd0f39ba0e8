# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The program that runs inside a round's namespaces: it starts both clusters, and measures them.

It reads a Spec from stdin, and exits when stdin is closed. It prints lines of JSON, each with one of the keys
``progress``, ``sides`` and ``error``.
"""

from __future__ import annotations

import asyncio
import base64
import contextlib
import json
import os
import sys
import threading
import time
import typing as t
from pathlib import Path

from ...api.errors import WarrenError
from ...node.processes import supervision
from ...node.rounds import namespaces, work_folder
from ...node.state import state_folder
from ...records.sampling import SamplerResult
from ..engine import loop
from . import side_records, trace
from .round_load import EqualLoad, each
from .round_profiler import RoundProfiler
from .side import BrokeOffError, Side
from .spec import CHECKS, SideResult, Spec
from .turns import Turns

if t.TYPE_CHECKING:
    from collections.abc import Callable, Sequence


class Round:
    """A round on ``sides``. ``say`` is called with the name of each phase as it begins."""

    def __init__(self, spec: Spec, sides: Sequence[Side], say: Callable[[str], None]) -> None:
        self._spec, self._sides, self._say = spec, sides, say
        self._profilers = {side.name: RoundProfiler(side) for side in sides}
        self._load: EqualLoad | None = None
        self._usage: dict[str, side_records.ManagerUsage] = {}

    async def run(self) -> dict[str, SideResult]:
        """Return the results of both sides, or only of those that aborted the round."""
        async with contextlib.AsyncExitStack() as stack:
            with contextlib.suppress(BrokeOffError):
                await self._start_and_load(stack)
            reported_sides = [side for side in self._sides if side.error] or self._sides
            sampler_results = await each(reported_sides, lambda side: asyncio.to_thread(side.stop_sampler))
            if self._load and self._usage:
                await each(reported_sides, self._load.read_back)
            results = {
                side.name: await self._result(side, sampled)
                for side, sampled in zip(reported_sides, sampler_results, strict=True)
            }
        # Any other manager ends with the round's pid namespace.
        judged_sides = [side for side in reported_sides if side.name in self._usage and side.spec["binary"]]
        stops = await each(judged_sides, lambda side: asyncio.to_thread(side.stop))
        for side, stop in zip(judged_sides, stops, strict=True):
            if stop:
                results[side.name]["unclean_stop"] = stop
        return results

    async def _start_and_load(self, stack: contextlib.AsyncExitStack) -> None:
        spec, sides = self._spec, self._sides
        await each(sides, lambda side: asyncio.to_thread(side.start_manager))
        end = time.monotonic() + spec["seconds"]
        await each(sides, lambda side: side.admit())
        await each(sides, lambda side: asyncio.to_thread(side.start_workers))
        await each(sides, lambda side: side.connect(stack))
        turns = Turns(sides, spec["rate"], spec["seed"])
        self._load = load = EqualLoad(spec, turns)
        self._say("create")
        await load.fill()
        if spec["trace"]:
            await trace.trace(load, turns, spec["trace"])
        else:
            await self._measure(load, turns, end)

    async def _measure(self, load: EqualLoad, turns: Turns, end: float) -> None:
        sides, profilers = self._sides, self._profilers
        profiled_sides = sides if self._spec["profile"] else []
        allocated_before = await each(sides, lambda side: profilers[side.name].allocated())
        async with contextlib.AsyncExitStack() as stack:
            await each(profiled_sides, lambda side: stack.enter_async_context(profilers[side.name].cpu()))
            stack.enter_context(loop.frozen_gc())
            began, calls_before = time.monotonic(), len(sides[0].methods)
            cpu_before = [side.cpu_seconds() for side in sides]
            await load.create()
            self._say("latency")
            await load.call_until(end)
            peaks = [side.peak_memory() for side in sides]
            await each(profiled_sides, lambda side: profilers[side.name].heap("load", "heap"))
            await each(sides, lambda side: self._check(load, side))
            self._say("settle")
            await load.delete()
            seconds, cpu_after = time.monotonic() - began, [side.cpu_seconds() for side in sides]
        allocated_after = await each(sides, lambda side: profilers[side.name].allocated())
        await each(profiled_sides, lambda side: profilers[side.name].heap("after", "allocs"))
        for index, side in enumerate(sides):
            before, after = allocated_before[index], allocated_after[index]
            self._usage[side.name] = side_records.ManagerUsage(
                seconds=seconds,
                calls=len(side.methods) - calls_before,
                cpu_seconds=cpu_after[index] - cpu_before[index],
                idle_share=turns.idle_cpu[side.name] / turns.idle_seconds[side.name],
                allocated=after - before if before and after else None,
                peak_memory=peaks[index],
            )

    async def _check(self, load: EqualLoad, side: Side) -> None:
        async with load.counting_commits(side, self._profilers[side.name].commits):
            await load.check_containers(side)

    async def _result(self, side: Side, sampled: SamplerResult) -> SideResult:
        usage, profiler, phase_records = self._usage.get(side.name), self._profilers[side.name], {}
        if self._load and not self._spec["trace"]:
            with contextlib.suppress(WarrenError):
                phase_records[CHECKS] = await self._load.check(side)
            phase_records |= side_records.phase_records(self._spec, side, self._load, usage)
            side_records.add_samples(side)
        if usage and usage.peak_memory:
            # The kernel's peak covers the time between samples, and was read before profiling used any memory.
            for row in (row for row in sampled.rows if row.kind == "manager"):
                row.rss_peak.value = round(usage.peak_memory / 2**20, 2)
        profiles = {"captures": profiler.captures, "unavailable": profiler.unavailable}
        return {
            "error": side.error,
            "log": side.log_tail() if side.error else [],
            "records": phase_records,
            "cost": usage.cost() if usage else {},
            "sampler": sampled,
            "start_up": side.start_up(sampled),
            "profiles": profiles if usage and self._spec["profile"] else {},
            "files": {name: base64.b64encode(content).decode() for name, content in side.files.items()},
        }


def _send(**message: object) -> None:
    sys.stdout.write(f"{json.dumps(message)}\n")
    sys.stdout.flush()


def _exit_at_eof() -> None:
    os.read(sys.stdin.fileno(), 1)
    os._exit(1)


def main() -> None:
    spec: Spec = json.loads(sys.stdin.readline())
    threading.Thread(target=_exit_at_eof, daemon=True).start()
    namespaces.raise_priority(os.getpid())
    try:
        sides = [Side(side, namespaces.SideNetwork(side["name"]), Path("/run", side["name"])) for side in spec["sides"]]
        _send(sides=loop.run(lambda _stop: Round(spec, sides, lambda phase: _send(progress=phase)).run()))
    except (OSError, state_folder.StateFolderError, supervision.SupervisionError) as error:
        _send(error=work_folder.error_text(error))
