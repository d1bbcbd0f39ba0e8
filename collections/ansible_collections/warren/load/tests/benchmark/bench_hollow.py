# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What one process with 100 hollow workers costs on an idle cluster, at Warren's own timers.

The manager is the Warren that WARREN_BINARY names, or else the simulator with TLS.
"""

from __future__ import annotations

import os
import sys
import time

from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.node.system import process_table
from ansible_collections.warren.load.tests.benchmark.releases import Figures, compare
from ansible_collections.warren.load.tests.support.worlds import World, real, simulator

CPU, MEMORY = "CPU per call (µs)", "memory (MB)"
MANAGER = "calls per CPU second of the manager"  # it rises if the workers have become kinder to the manager
LIMITS = {CPU: 1.1, MEMORY: 1.05, MANAGER: 1.1}
WORKERS = 100
SETTLE, SECONDS = 6.0, 20.0  # after SETTLE, every timer has fired at least once


def measure() -> Figures:
    binary = os.environ.get("WARREN_BINARY")
    program = real(binary) if binary else simulator(Dialect.CONTAINERS, 1.0)
    with World(program, 1) as world, world.fleet(WORKERS) as fleet:
        fleet.wait_registered()
        time.sleep(SETTLE)
        manager = world.first.process.pid
        before, began = fleet.stats(), process_table.usage(manager).cpu
        time.sleep(SECONDS)
        after, used = fleet.stats(), process_table.usage(manager).cpu - began
    if after["errors"]:
        sys.exit(f"Calls failed: {after['errors']}")
    calls = sum(after[kind]["sent"] - before[kind]["sent"] for kind in ("heartbeats", "polls"))
    per_second = calls / (after["time"] - before["time"])  # the stats file can be a second old
    own = after["cpu_seconds"] - before["cpu_seconds"]
    return {CPU: 1e6 * own / calls, MEMORY: after["rss_bytes"] / 1e6, MANAGER: per_second * SECONDS / used}


if __name__ == "__main__":
    sys.exit(compare(measure, LIMITS))
