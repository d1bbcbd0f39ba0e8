# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create, list and remove canaries: services without replicas, which show whether Warren keeps a write.

Canaries are not part of the load, so these calls are excluded from the run's RPC statistics.

Only the checks of writes look at canaries. The `probe` step sends some around a fault on a manager
(phases/writes_at_risk.py), and the cleanup and the small rounds read others back (checks/read_back.py).
"""

from __future__ import annotations

import asyncio
import contextlib
import time
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api import call_times
from ansible_collections.warren.load.plugins.module_utils.api.errors import WarrenError
from ansible_collections.warren.load.plugins.module_utils.api.run_names import run_id_of_canary
from ansible_collections.warren.load.plugins.module_utils.api.schema import message

from .observing import Observer
from .retries import Query, Retries

if t.TYPE_CHECKING:
    from collections.abc import Iterator

    from google.protobuf.message import Message

    from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster
    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

IMAGE = "warren-load/canary"  # never pulled
CONCURRENT_DELETES = 8
DELETE_PASSES = 3
REMOVAL_TIMEOUT = 20.0


def create_request(name: str) -> Message:
    return t.cast("Message", message("CreateServiceRequest")(name=name, image=IMAGE, replicas=0, mode="replicated"))


async def on_leader(cluster: Cluster, run_id: str, timeout: float) -> dict[str, str]:
    """Return the names of a run's canaries by id, once the leader has applied all earlier writes.

    Raises WarrenError if that has not succeeded after ``timeout`` seconds.
    """
    end = time.monotonic() + timeout

    def time_left() -> float:
        return max(0.1, end - time.monotonic())

    async def fetch() -> dict[str, str]:
        await cluster.write("DeleteService", message("DeleteServiceRequest")(id=f"barrier-{run_id}"), time_left())
        services = await Observer(cluster, leader_only=True, time_left=time_left).services()
        return {service.id: service.name for service in services if run_id_of_canary(service.name) == run_id}

    with call_times.recording():
        return await Retries(Query(timeout))(fetch)


async def remove(cluster: Cluster, run_id: str, reporter: Reporter, canary_ids: t.Collection[str]) -> bool:
    """Delete these canaries, and any others of the run. Return whether the leader lists none."""
    end = time.monotonic() + REMOVAL_TIMEOUT

    async def delete(service_ids: Iterator[str]) -> None:
        with contextlib.suppress(WarrenError):  # the next list shows what is left
            for service_id in service_ids:
                if (seconds_left := end - time.monotonic()) <= 0 or reporter.stopped():
                    return
                await cluster.write("DeleteService", message("DeleteServiceRequest")(id=service_id), seconds_left)

    with call_times.recording(), contextlib.suppress(WarrenError):
        for _pass in range(DELETE_PASSES):
            pending_ids = iter(canary_ids)
            await asyncio.gather(*(delete(pending_ids) for _sender in range(CONCURRENT_DELETES)))
            if not (canary_ids := await on_leader(cluster, run_id, end - time.monotonic())):
                return True
    return False
