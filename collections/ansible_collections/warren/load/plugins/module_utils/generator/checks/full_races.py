# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Race every pairing of the writes to a service, including those that need containers.

UpdateServiceImage answers at once, and then writes the service only if that has a container. So these canaries wait for
the scheduler. A deploy must be in effect soon after a later one that had no rival.
"""

from __future__ import annotations

import random
import time
import typing as t

from ...api.rollout_rpcs import is_implemented
from . import canaries
from .canaries import Script
from .pairings import ALL_RIVALS, REMOVE, ROLL_OUT, Rivals
from .writer import RPCS

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Sequence

    from ...api.client import Client
    from ...api.cluster import Cluster
    from ..engine.reporter import Reporter
    from .lifecycles import Lifecycles

STAGE_SECONDS = 45.0  # for all creates, for their containers, for all races, or for the deploy without a rival
POLL = 0.25
GRACE = 1.0  # seconds after that deploy, in which an earlier one may still bring a deleted service back
PATIENCE = 10.0  # seconds after it, plus twice its own time, until an earlier one without effect is lost


class FullRaces:
    def __init__(self, cluster: Cluster, leader: Client, lifecycles: Lifecycles, reporter: Reporter, seed: int) -> None:
        self._cluster = cluster
        self._leader = leader
        self._lifecycles = lifecycles
        self._reporter = reporter
        self._random = random.Random(seed)
        self.deploys = True  # until the build turns out to lack the RPC

    async def run(self, first_number: int) -> None:
        """Raises WarrenError if a list fails."""
        self._reporter.extend()
        self.deploys = await is_implemented(self._cluster, RPCS[ROLL_OUT.kind])
        races = [rivals for rivals, count in ALL_RIVALS.items() for _race in range(count)]
        scripts = [self._script(number, rivals) for number, rivals in enumerate([None, *races], first_number)]
        deploying = [script for script in scripts if script.replicas and self.deploys]
        immediate = [script for script in scripts if not script.replicas]
        await self._for_each([*deploying, *immediate], self._lifecycles.create)
        await self._for_each(self._alive(immediate), self._race_and_read)  # while the scheduler places the others
        if deploying and not self._lifecycles.readings.raced:
            await self._race_deploys(*await self._placed(deploying))

    def _script(self, number: int, rivals: Rivals | None) -> Script:
        replicas = int(rivals is None or ROLL_OUT in rivals)
        return Script(number, 0, [], rivals, random.Random(self._random.random()), replicas)

    async def _for_each(self, scripts: Sequence[Script], act: Callable[[Script], Awaitable[object]]) -> None:
        self._reporter.extend()
        await self._lifecycles.for_each(scripts, act, STAGE_SECONDS)

    def _alive(self, scripts: Sequence[Script]) -> list[Script]:
        """Return the scripts whose calls have all succeeded so far."""
        return [script for script in scripts if script.number in self._lifecycles.names]

    async def _race_and_read(self, script: Script) -> None:
        await self._lifecycles.race(script)
        await self._lifecycles.read_race(script)

    async def _placed(self, scripts: Sequence[Script]) -> tuple[list[Script], list[Script]]:
        """Wait for the canaries' containers. Return those that have one: with a race, and without."""
        waiting = {self._lifecycles.service(script).id: script for script in self._alive(scripts)}
        placed: list[Script] = []

        async def are_placed() -> bool:
            containers = (await self._leader.call("ListContainers")).containers
            service_ids = {container.service_id for container in containers if container.desired_state == "running"}
            placed.extend(waiting.pop(service_id) for service_id in list(waiting) if service_id in service_ids)
            return not waiting

        await self._until(are_placed, STAGE_SECONDS)
        return [script for script in placed if script.race], [script for script in placed if not script.race]

    async def _race_deploys(self, scripts: Sequence[Script], controls: Sequence[Script]) -> None:
        lifecycles, raced = self._lifecycles, list[Script]()

        async def race(script: Script) -> None:
            await lifecycles.race(script)
            raced.append(script)

        await self._for_each(scripts, race)
        began = time.monotonic()
        await self._for_each(controls, lambda script: lifecycles.write(script, *ROLL_OUT))
        if not (self._alive(controls) and await self._until(lambda: self._are_deployed(controls), STAGE_SECONDS)):
            self._reporter.problems.append(f"{RPCS[ROLL_OUT.kind]} was not raced, because alone it had no effect")
            return
        patience = PATIENCE + 2 * (time.monotonic() - began)
        await self._reporter.pause(GRACE)
        staying = [script for script in raced if REMOVE not in (script.race or ())]
        await self._until(lambda: self._are_deployed(staying), patience)
        if not self._reporter.stopped():
            lifecycles.writer.end_deploys()
            await self._for_each(raced, lifecycles.read_race)

    async def _are_deployed(self, scripts: Sequence[Script]) -> bool:
        """Return whether no canary with an accepted deploy still has its first image."""
        first_image = canaries.value(ROLL_OUT.field, 0, 0)
        listed = (await self._leader.call("ListServices")).services
        unchanged = {record.id for record in listed if record.image == first_image}
        services = map(self._lifecycles.service, scripts)
        return not any(service.id in unchanged and service.writes_of(ROLL_OUT.field)[1:] for service in services)

    async def _until(self, is_done: Callable[[], Awaitable[bool]], seconds: float) -> bool:
        end = time.monotonic() + seconds
        while not await is_done():
            if time.monotonic() >= end or self._reporter.stopped():
                return False
            self._reporter.extend()
            await self._reporter.pause(POLL)
        return True
