# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a call costs the generator, and how late it sends.

The CPU per call is that of a closed loop with 32 calls in flight on one connection, and includes checking the replies.
The send lag is that of an open loop at 200 calls a second. Needs WARREN_BINARY: the simulator answers so slowly that
each reply wakes the engine by itself.
"""

from __future__ import annotations

import os
import statistics
import sys
import tempfile
import time
from collections.abc import Awaitable

from ansible_collections.warren.load.plugins.module_utils.api.channel import Resolved
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.lean_client import LeanClient
from ansible_collections.warren.load.plugins.module_utils.generator.checks.ledger import Ledger
from ansible_collections.warren.load.plugins.module_utils.generator.checks.reply_checks import ReplyTally
from ansible_collections.warren.load.plugins.module_utils.generator.engine import loop
from ansible_collections.warren.load.plugins.module_utils.generator.engine.arrivals import schedule
from ansible_collections.warren.load.plugins.module_utils.generator.engine.calls import COLUMNS, closed_loop, open_loop
from ansible_collections.warren.load.plugins.module_utils.generator.engine.samples import SampleTable, calls_into
from ansible_collections.warren.load.tests.benchmark.goals import NOT_AT_HAND
from ansible_collections.warren.load.tests.benchmark.releases import Figures, compare
from ansible_collections.warren.load.tests.support.worlds import World, real

CPU, LAG = "CPU per call (µs)", "send lag p50 (µs)"
LIMITS = {CPU: 1.1, LAG: 1.1}
METHOD, CALLS, OUTSTANDING = "ListNodes", 30_000, 32
LAG_RATE, LAG_CALLS = 200.0, 600
ROUNDS = 5


async def engine(address: str, resolved: Resolved, dialect: Dialect) -> Figures:
    async with LeanClient(address, resolved, dialect) as client:
        raw = client.raw(METHOD, 10.0)

        def call(_index: int) -> Awaitable[bytes]:  # as generator/timing/calling.py does
            return raw(b"")

        ReplyTally().check(await closed_loop(call, 500, OUTSTANDING), Ledger([]), 0.0)  # warm
        with tempfile.TemporaryDirectory() as folder:
            table = SampleTable(f"{folder}/samples.csv", COLUMNS)
            before = time.process_time()
            recording = await closed_loop(call, CALLS, OUTSTANDING, keep=calls_into(table, lambda _index: METHOD))
            ReplyTally().check(recording, Ledger([]), 0.0)
            cpu = time.process_time() - before
            table.close()
        planned = await open_loop(call, schedule("poisson", LAG_RATE, LAG_CALLS, 1))
    if recording.errors() or planned.errors():
        sys.exit(f"Calls failed: {recording.errors()} {planned.errors()}")
    return {CPU: cpu / CALLS * 1e6, LAG: statistics.median(planned.send_lag()) * 1e3}


def measure() -> Figures:
    with World(real(os.environ["WARREN_BINARY"]), managers=1) as world:
        target = world.first.api_address, world.resolved(), world.dialect
        world.api.close()  # its thread's CPU would count
        rounds = [loop.run(lambda _stop: engine(*target)) for _round in range(ROUNDS)]
    return {name: statistics.median(figures[name] for figures in rounds) for name in LIMITS}


if __name__ == "__main__":
    if not os.environ.get("WARREN_BINARY"):
        print("skipped: WARREN_BINARY does not name a real Warren")
        sys.exit(NOT_AT_HAND)
    sys.exit(compare(measure, LIMITS))
