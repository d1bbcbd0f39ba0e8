# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the round that the JSON file in the first argument describes. PRIVATE to the collection.

Each side that finished, or that caused the round to break off, gets results.
"""

from __future__ import annotations

import asyncio
import contextlib
import datetime
import json
import os
import re
import sys
import time
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.api.errors import WarrenError
from ansible_collections.warren.load.plugins.module_utils.engine import loop
from ansible_collections.warren.load.plugins.module_utils.node import process_table, state_folder
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Measurements
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import ResultsError

from . import results, trace
from .load import Load, blaming
from .profiler import Profiler
from .side import BrokeOffError, Side, raise_priority
from .turns import Turns

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Sequence

    from .spec import Spec

T = t.TypeVar("T")


async def run_round(spec: Spec) -> None:
    """Start both clusters, load them, and write the results."""
    started, sides = datetime.datetime.now(datetime.UTC).isoformat(), [Side(one) for one in spec["sides"]]
    profilers = {side.name: Profiler(side) for side in sides}
    load, usage = None, {}
    async with contextlib.AsyncExitStack() as stack:
        with contextlib.suppress(BrokeOffError):
            await _each(sides, lambda side: asyncio.to_thread(side.start_manager))
            end = time.monotonic() + spec["seconds"]
            await _each(sides, lambda side: asyncio.to_thread(side.start_workers))
            await _each(sides, lambda side: side.connect(stack))
            turns = Turns(sides, spec["rate"], spec["seed"])
            load = Load(spec, turns)
            if spec["trace"]:
                await trace.trace(load, turns, spec["trace"])
            else:
                usage = await _measure(spec, load, turns, profilers, end)
        for side in (one for one in sides if one.error):
            _say(*side.log_tail(), f"{side.name}: {side.error}")
        for side in (one for one in sides if not spec["trace"] and (usage or one.error)):
            measured: Measurements = {}
            if load:
                with contextlib.suppress(WarrenError):
                    await load.check(side)
                measured = results.measurements(spec, side, load, usage.get(side.name))
            if usage and spec["profile"]:
                profiler = profilers[side.name]
                measured["profiles"] = {"captures": profiler.captures, "unavailable": profiler.unavailable}
            results.write_results(spec, side, started, measured)


async def _measure(
    spec: Spec, load: Load, turns: Turns, profilers: dict[str, Profiler], end: float
) -> dict[str, results.Usage]:
    sides = turns.sides
    profiled = sides if spec["profile"] else []
    allocated_before = await _each(sides, lambda side: profilers[side.name].allocated())
    disk_before = [side.disk_bytes() for side in sides]
    async with contextlib.AsyncExitStack() as stack:
        await _each(profiled, lambda side: stack.enter_async_context(profilers[side.name].cpu()))
        stack.enter_context(loop.frozen_gc())
        began, cpu_before = time.monotonic(), [side.cpu_seconds() for side in sides]
        _say("create     running")
        await load.create()
        _say("latency    running")
        await load.call_until(end)
        peaks = [_peak_memory(side) for side in sides]
        await _each(profiled, lambda side: profilers[side.name].heap("load", "heap"))
        await _each(sides, load.check_containers)
        _say("settle     running")
        await load.delete()
        seconds, cpu_after = time.monotonic() - began, [side.cpu_seconds() for side in sides]
    allocated_after = await _each(sides, lambda side: profilers[side.name].allocated())
    await _each(profiled, lambda side: profilers[side.name].heap("after", "allocs"))
    found = {}
    for at, side in enumerate(sides):
        before, after = allocated_before[at], allocated_after[at]
        found[side.name] = results.Usage(
            seconds=seconds,
            cpu_seconds=cpu_after[at] - cpu_before[at],
            idle_share=turns.idle_cpu[side.name] / turns.idle_seconds[side.name],
            allocated=after - before if before and after else None,
            peak_memory=peaks[at],
            disk={name: max(0, one - disk_before[at].get(name, 0)) for name, one in side.disk_bytes().items()},
        )
    return found


async def _each(sides: Sequence[Side], act: Callable[[Side], Awaitable[T]]) -> list[T]:
    """Do something on all sides at once. If it fails on one, let the others finish, and then raise the error."""

    async def blamed(side: Side) -> T:
        with blaming(side):
            return await act(side)

    tasks = [asyncio.ensure_future(blamed(side)) for side in sides]
    await asyncio.gather(*tasks, return_exceptions=True)
    return [task.result() for task in tasks]


def _peak_memory(side: Side) -> float | None:
    found = re.search(r"^VmHWM:\s+(\d+) kB", process_table.read_text(f"/proc/{side.pid}/status"), re.MULTILINE)
    return 1024 * int(found[1]) if found else None


def _say(*lines: str) -> None:
    print(*lines, sep="\n", flush=True)


def main() -> int:
    """Run the round. Return 1 after an error of this machine, such as a full disk."""
    spec: Spec = json.loads(Path(sys.argv[1]).read_bytes())
    raise_priority(os.getpid())
    try:
        loop.run(lambda _stop: run_round(spec))
    except (OSError, ResultsError, state_folder.StateFolderError) as error:
        _say(str(error))
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
