# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The trials of updates, and of a stop. Those that can end a node get one of their own."""

from __future__ import annotations

import time
import typing as t

from ....api import known_defects as known
from ....api.errors import Unimplemented, WarrenError, is_transient
from ....api.images import MISSING
from ....api.timers import SCHEDULER_TICK
from . import own_node
from .bench import TIME_TO_ACT

if t.TYPE_CHECKING:
    from ....records.messages import ServiceRecord
    from .bench import Bench
    from .cases import Cases

REPLICAS = 3
FAILED_UPDATE_WATCH = 70.0  # seconds; a build may wait a minute for a replacement, and then go on regardless
SWITCH_AFTER = 30.0 + 2 * SCHEDULER_TICK  # the default grace period of a blue-green update, and two of its polls


async def failed_update(bench: Bench, cases: Cases) -> None:
    """An update may take down one replica, but the rollback must restore it."""
    service = await bench.create(REPLICAS, update_config={"parallelism": 1, "failure_action": "rollback"})
    await bench.started(service)

    def old() -> int:
        return len(bench.running(service, bench.options.image))

    try:
        await bench.call("UpdateServiceImage", id=service.id, image=MISSING, strategy="rolling")
    except WarrenError as error:  # a build may look for the image first
        if is_transient(error) or isinstance(error, Unimplemented):
            raise
    is_down = await bench.within(FAILED_UPDATE_WATCH, lambda: old() < REPLICAS - 1)
    survived = not is_down and await bench.eventually(TIME_TO_ACT, lambda: old() >= REPLICAS)
    failure = f"an update to a missing image left {old()} of {REPLICAS} replicas running"
    cases.known("The old replicas survive an update to a missing image", "" if survived else failure)
    await bench.delete(service)


async def blue_green(main: Bench, cases: Cases) -> None:
    """The new version runs beside the old one. A rollback then leaves only the old one."""
    blue, green = main.options.image, f"{main.options.image}-next"
    async with own_node.started(main, cases.feature.id) as node, node.bench() as bench:
        service = await bench.create(2)
        await bench.started(service)

        def runs(image: str) -> bool:
            return len(bench.running(image=image)) >= service.replicas

        await bench.call("UpdateServiceImage", id=service.id, image=green, strategy="blue-green")
        switch_at = time.monotonic() + SWITCH_AFTER
        await bench.within(TIME_TO_ACT, lambda: runs(green) or not runs(blue) or node.has_ended)
        failure = f"a blue-green update started {len(bench.running(image=green))} of {service.replicas} new replicas"
        failure += f", and kept {len(bench.running(image=blue))} old ones"
        failure = "" if runs(green) and runs(blue) else failure
        if not (node.has_ended or cases.require("The new version starts first", failure)):
            return
        await bench.within(max(switch_at - time.monotonic(), 2 * SCHEDULER_TICK), lambda: node.has_ended)
        failure = "the manager exited during a blue-green update" if node.has_ended else ""
        if not cases.known("The manager survives a blue-green update", failure, stack=node.last_words()):
            return
        failure = "" if runs(green) else "the new version did not keep running after a blue-green update"
        if not cases.known("The new version stays", failure):
            return

        def is_back() -> bool:
            return runs(blue) and not bench.running(image=green)

        failure = await _roll_back(bench, service.name)
        if not (failure or await bench.within(TIME_TO_ACT, lambda: is_back() or node.has_ended)):
            counts = f"{len(bench.running(image=blue))} old and {len(bench.running(image=green))} new replicas"
            failure = f"a rollback after a blue-green update left {counts} running"
        failure = "the manager exited during a rollback" if node.has_ended else failure
        cases.known("A rollback restores the old version", failure, stack=node.last_words())


async def _roll_back(bench: Bench, name: str) -> str:
    """Roll back as the command line does, and return the error or "". The update may not have ended yet."""
    end = time.monotonic() + TIME_TO_ACT / 2
    while True:
        try:
            await bench.call("RollbackService", id=(await bench.call("GetService", name=name)).service.id)
        except WarrenError as error:
            if is_transient(error) or time.monotonic() > end:
                return f"a rollback after a blue-green update failed with {error}"
            await bench.pause(SCHEDULER_TICK)
        else:
            return ""


async def stop_and_start(main: Bench, cases: Cases) -> None:
    """The node gets SIGTERM, and then the command that started it. Other parts judge how it stops."""
    async with own_node.started(main, cases.feature.id) as node:
        async with node.bench() as bench:
            service = await bench.create(2)
            await bench.started(service)
        if await node.restart():
            async with node.bench() as bench:
                failure = await _what_is_lost(bench, service)
        else:
            failure = "the node exited" if node.has_ended else "the node did not answer"
        failure = failure and f"after a clean stop and start, {failure}"
        cases.known("The node comes back with its services", failure, known.MANAGER_RESTART, node.last_words())


async def _what_is_lost(bench: Bench, service: ServiceRecord) -> str:
    if service.id not in [record.id for record in (await bench.call("ListServices")).services]:
        return "a service was missing"
    is_back = await bench.within(TIME_TO_ACT, lambda: len(bench.reported(service)) >= service.replicas)
    return "" if is_back else f"a service's containers did not run within {TIME_TO_ACT:g} s"
