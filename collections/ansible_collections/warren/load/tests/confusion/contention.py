# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A manager that stalls on a host that may be busy, on a virtual clock: whose fault are the slow calls?"""

from __future__ import annotations

import dataclasses
import itertools
import random
import typing as t

from ansible_collections.warren.load.plugins.module_utils.generator.engine.arrivals import schedule
from ansible_collections.warren.load.plugins.module_utils.generator.engine.calls import Recording
from ansible_collections.warren.load.plugins.module_utils.generator.phases.latency import Options
from ansible_collections.warren.load.plugins.module_utils.generator.timing.calling import summarize_open_loop
from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.node.sampler.cpu_contention import cpu_wait_series
from ansible_collections.warren.load.plugins.plugin_utils.settings.load_plan import latency_plan
from ansible_collections.warren.load.plugins.plugin_utils.settings.values import Public
from ansible_collections.warren.load.tests.support.process_measures import (
    disturbance,
    manager_waits,
    with_starved_fractions,
)

from .worlds import RUN_ID, rows

STALL, EVERY = 1.0, 15.0  # seconds
NOISE = 0.25  # of the wait from one second to the next, as a share of its mean


@dataclasses.dataclass(frozen=True)
class Host:
    """A manager waits for a CPU ``usual`` s of each second, and ``stalled`` s of each second in which it stalls.

    ``stolen``: the latter is steal time. ``refused``: the share of calls that fail at once.
    """

    usual: float
    stalled: float
    stolen: bool = False
    refused: float = 0.0

    def __call__(self, scale: str, seed: int) -> tuple[dict[str, str], list[str]]:
        source = random.Random(seed)
        settings = latency_plan(Public({}), scale, 1.0)
        seconds, phase = settings["latency_seconds"], source.uniform(0.0, EVERY)
        stalls = [(phase + EVERY * (number - 1)) for number in range(int(seconds / EVERY) + 3)]
        resources = self._resources(seconds, stalls, source)
        audit = {"managers": disturbance(resources)}
        measurements = with_starved_fractions(
            {"latency": self._latency(settings, stalls, source)},
            manager_waits(resources, {}),
            busy=bool(audit["managers"]),
        )
        judged = judge(measurements, audit, rows(), scale=scale)
        return {row["id"]: row["verdict"] for row in judged["judgements"]}, []

    def _latency(self, settings: t.Mapping[str, t.Any], stalls: list[float], source: random.Random) -> dict[str, t.Any]:
        calls, rate, seconds = settings["latency_calls"], settings["latency_rate"], settings["latency_seconds"]
        options = Options(RUN_ID, calls=calls, rate=rate, window=settings["latency_window"])
        recording = Recording()
        for index, due in enumerate(schedule("poisson", rate, calls, source.getrandbits(31))):
            begun = next((start + STALL for start in stalls if start <= due < start + STALL), due)
            failure = "ListServices: disk full (UNKNOWN)" if source.random() < self.refused else None
            recording.add(index, due, due, begun + 0.005 * source.lognormvariate(0.0, 0.7), failure)
        return {"started": 0.0, "ended": max(recording.done), **summarize_open_loop(recording, calls, seconds, options)}

    def _resources(self, seconds: float, stalls: list[float], source: random.Random) -> dict[str, t.Any]:
        """The manager's row, from counters that are read once a second."""
        first = source.uniform(-2.0, -1.0)
        times = [first + second for second in range(int(seconds) + 6)]
        usual, stalled, used = [], [], []
        for before, now in itertools.pairwise(times):
            within = sum(max(0.0, min(now, start + STALL) - max(before, start)) for start in stalls)
            noise = max(0.0, source.gauss(1.0, NOISE))
            usual.append(self.usual * (1 - within) * noise)
            stalled.append(self.stalled * within * (noise if self.stalled == self.usual else 1.0))
            used.append(0.1 * (1 - within) if self.stolen else 2.0)

        def counter(*parts: list[float]) -> dict[float, float | None]:
            steps = (sum(step) for step in zip(*parts, strict=True))
            return dict(zip(times, itertools.accumulate(steps, initial=0.0), strict=True))

        waited, stolen = (counter(usual), counter(stalled)) if self.stolen else (counter(usual, stalled), {})
        points = cpu_wait_series(waited, stolen, counter(used), [])
        row = {
            "name": "manager-1",
            "disturbed": {"value": 1e3 * points[-1][1] / (times[-1] - times[0])},
            "cpu_wait": " ".join(f"{now}:{1e3 * total}" for now, total in points),
        }
        return {"managers": [row]}
