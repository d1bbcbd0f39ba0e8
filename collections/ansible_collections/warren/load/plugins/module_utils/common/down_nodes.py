# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell the controller which nodes Warren lists as down, while a phase runs. PRIVATE to the collection."""

from __future__ import annotations

import asyncio
import contextlib
import time
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api import call_times
from ansible_collections.warren.load.plugins.module_utils.api.errors import WarrenError
from ansible_collections.warren.load.plugins.module_utils.api.timers import HEARTBEAT

from .observing import nanoseconds
from .record_watch import POLL_INTERVAL_FACTOR

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator

    from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster
    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

MAX_NODES = 100  # the controller reads only the start of a large status
MAX_ID_LENGTH = 253
MAX_INTERVAL = 30.0


@contextlib.asynccontextmanager
async def watching(cluster: Cluster, reporter: Reporter) -> AsyncIterator[None]:
    """List the nodes once per heartbeat interval during the block, or less often if that takes long."""

    async def watch() -> None:
        poll_seconds = 0.0
        while True:
            await asyncio.sleep(min(max(HEARTBEAT, POLL_INTERVAL_FACTOR * poll_seconds), MAX_INTERVAL))
            began = time.monotonic()
            with contextlib.suppress(WarrenError), call_times.unmeasured():
                down = [node for node in (await cluster.read("ListNodes")).nodes if node.status == "down"]
                down.sort(key=lambda node: nanoseconds(node.last_heartbeat), reverse=True)
                reporter.report_down([node.id[:MAX_ID_LENGTH] for node in down[:MAX_NODES]])
            poll_seconds = time.monotonic() - began

    task = asyncio.create_task(watch())
    try:
        yield
    finally:
        task.cancel()
        await asyncio.gather(task, return_exceptions=True)
