# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Store a few very large container records, so that whatever decodes all records stands out.

The controller reads from the samples what the manager allocated during many small lookups, and a pass of each of its
loops. The lookups' times say which of them is at fault. No container is ever reported, so heartbeats touch no record.
"""

from __future__ import annotations

import math
import time
import typing as t

from ....api.schema import message
from ....api.timers import METRICS_TICK
from ....records.measurements.provoked import ProvokeResult, Scans
from .bench import MARGIN

if t.TYPE_CHECKING:
    from .bench import Bench

SERVICES = 100
LARGE_RECORDS, LARGE_ENV = 100, {"BALLAST": "x" * 30_000}
SECONDS = METRICS_TICK + 2 * MARGIN, 90.0


async def run(bench: Bench) -> ProvokeResult:
    await bench.add_node()
    services = [await bench.create(1) for _index in range(SERVICES)]
    await bench.set_up(SERVICES, starts=lambda _record: False)
    await bench.create(LARGE_RECORDS, env=LARGE_ENV)
    records = await bench.set_up(SERVICES + LARGE_RECORDS, starts=lambda _record: False)
    small = next(record for record in records if record.service_id == services[0].id)
    lookups = (
        ("GetContainer", message("GetContainerRequest")(id=small.id)),
        ("ListContainers", message("ListContainersRequest")(service_id=small.service_id)),
        ("ListContainers", message("ListContainersRequest")(node_id=await bench.add_node())),
    )
    result = Scans(services=SERVICES, stored=sum(record.ByteSize() for record in records))
    # A busy machine only ever adds time, so the fastest call is the one that tells the cost.
    fastest = [math.inf] * len(lookups)
    async with bench.measured(result):
        end = time.monotonic() + METRICS_TICK
        for _round in range(SERVICES):
            await bench.pause(0.0)
            for index, (method, request) in enumerate(lookups):
                sent = time.monotonic()
                await bench.cluster.read(method, request)
                fastest[index] = min(fastest[index], round(1000 * (time.monotonic() - sent), 3))
        await bench.idle(end - time.monotonic())
    result.by_id, result.by_service, result.by_node = fastest
    return ProvokeResult(scans=result)
