# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a capacity search finds a hidden limit and its cause, on the simulator with timers ten times as fast.

Each seed draws one of eight limits, and its size. Figures to hold: the limit within 10 % and the cause right in 90 % of
the seeds, and a slow generator is never blamed on the server.
The default is a sample. After a change to the search, give `--seeds 20 --slow 5`.
"""

from __future__ import annotations

import argparse
import random
import sys
import tempfile
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.generator.capacity.answer import (
    add_conclusions,
    following_size,
    why_hopeless,
)
from ansible_collections.warren.load.plugins.module_utils.records.measurements.capacity import CapacityResult
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.tests.support.searches import CLOCK_FACTOR, FAST_SCHEDULER, search
from ansible_collections.warren.load.tests.support.worlds import World, simulator

CHANGES = (FAST_SCHEDULER, {"id": "manager-memory", "limits": {"target": 130, "acceptable": 130}})
SERVICES = 10  # where they are not the dimension
# The defect, the dimension that reaches it, its cause, the range of its size, and the defect's number for each unit.
LIMITS = (
    ("service-limit", "services", "creates", (100, 300), 1),
    ("list-limit", "services", "calls", (100, 300), 1),
    ("scheduler-limit", "services", "scheduler", (100, 300), 1),
    ("memory-limit", "services", "memory", (100, 300), 1),
    ("heartbeat-limit", "services", "heartbeats", (100, 300), 3),
    ("heartbeat-limit", "replicas", "heartbeats", (30, 90), SERVICES),
    ("node-limit", "nodes", "heartbeats", (20, 60), 1),
    ("rate-limit", "rate", "calls", (100, 300), 1),
)


def on_new_cluster(*flags: str, **options: t.Any) -> CapacityResult:
    program = simulator(Dialect.TASKS, CLOCK_FACTOR, *flags)
    options |= {"services": SERVICES, "budget": 300, "changes": CHANGES, "_stop_at_failure": True}
    with World(program, 1) as world, world.fleet(2) as fleet, tempfile.TemporaryDirectory() as folder:
        fleet.wait_registered()
        return load(CapacityResult, search(world, fleet, Path(folder), **options))


def found(*flags: str, **options: t.Any) -> CapacityResult:
    """Search as capacity.yml does in the sandbox: after the first failure, each size gets a new cluster."""
    whole = on_new_cluster(*flags, **options)
    while not whole.ended and (size := following_size(whole)):
        (row,) = on_new_cluster(*flags, **options | {"start": size, "max_size": size}).sizes
        row.new_cluster = True
        whole.sizes = [*whole.sizes, row]
        whole.ended = why_hopeless(whole.sizes)
    return add_conclusions(whole)


def hidden_limit(seed: int) -> bool:
    source = random.Random(seed)
    defect, dimension, cause, (low, high), each = source.choice(LIMITS)
    limit = source.randint(low, high)
    # A clock factor does not make a queue grow faster, so a rate needs real seconds to show that it is too high.
    window = {"seconds": 10.0} if dimension == "rate" else {}
    answer = found("--defect", f"{defect}={limit * each}", dimension=dimension, start=round(0.7 * low), **window)
    ends = (answer["holds"], answer["fails_at"])
    near = all(ends) and ends[1] <= 1.1 * ends[0] + 1 and abs(sum(ends) / 2 - limit) <= 0.1 * limit
    right = bool(near and answer["cause"] == cause and answer["gave_out"] == "warren")
    outcome = f"{answer['summary']} {answer['ended']}".strip()
    print(f"seed {seed}: {defect} at {limit} {dimension}: {'right' if right else 'WRONG'}: {outcome}", flush=True)
    return right


def slow_generator(seed: int) -> bool:
    """Whether the healthy simulator was not blamed."""
    source = random.Random(f"slow {seed}")
    busy, idle = source.uniform(0.05, 0.8), source.uniform(0.005, 0.2)
    dimension, start = source.choice((("rate", 400), ("services", 8)))
    answer = found(dimension=dimension, start=start, max_size=2 * start, hog=(busy, idle))
    fair = answer["gave_out"] != "warren"
    slowed = f"generator stalls for {busy:.2f} s every {busy + idle:.2f} s"
    print(f"seed {seed}: {slowed}: {'right' if fair else 'WRONG'}: {answer['summary']}", flush=True)
    return fair


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--seeds", type=int, default=3)
    parser.add_argument("--slow", type=int, default=1)
    parser.add_argument("--first", type=int, default=1)
    arguments = parser.parse_args()
    right = sum(hidden_limit(arguments.first + seed) for seed in range(arguments.seeds))
    fair = sum(slow_generator(arguments.first + seed) for seed in range(arguments.slow))
    print(f"limit within 10 % and cause right: {right} of {arguments.seeds} (at least 90 %)")
    print(f"a slow generator was blamed on the server: {arguments.slow - fair} of {arguments.slow} (never)")
    return 0 if right >= 0.9 * arguments.seeds and fair == arguments.slow else 1


if __name__ == "__main__":
    sys.exit(main())
