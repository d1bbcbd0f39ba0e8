# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the sampler costs beside three simulated managers and hollow workers, at the intervals of a load test."""

from __future__ import annotations

import os
import sys
import tempfile
import time

from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.node.sampler import sampler
from ansible_collections.warren.load.plugins.module_utils.node.sampler.resource_sampling import Target
from ansible_collections.warren.load.tests.benchmark.releases import Figures, compare
from ansible_collections.warren.load.tests.support.worlds import World, simulator

CPU, MEMORY = "CPU (% of a core)", "memory (MB)"
LIMITS = {CPU: 1.1, MEMORY: 1.1}
SECONDS = 60.0  # its CPU time is counted in ticks of 10 ms, and is about 5 ms a second


def measure() -> Figures:
    with World(simulator(Dialect.TASKS, 1.0)) as world, world.fleet(10) as fleet, tempfile.TemporaryDirectory() as home:
        fleet.wait_registered()
        targets = [
            Target(
                name,
                pid=node.process.pid,
                metrics_url=f"http://{node.http_address}/metrics",
                log_file=str(node.folder / "stdout"),
            )
            for name, node in world.nodes.items()
        ]
        targets.append(Target("hollow-workers", "other", pid=fleet.process.pid))
        folder = os.path.join(home, "sampler")
        sampler.start(folder, "benchmark", targets, interval=1.0, scrape=5.0, seconds=SECONDS + 60)
        time.sleep(SECONDS)
        found = sampler.collect(folder, "benchmark", (time.time() - SECONDS, None))
    if len(found["rows"]) != len(targets):
        sys.exit(f"The sampler saw {len(found['rows'])} of {len(targets)} processes.")
    return {CPU: found["sampler"]["cpu_share"]["value"], MEMORY: found["sampler"]["rss"]["value"]}


if __name__ == "__main__":
    sys.exit(compare(measure, LIMITS))
