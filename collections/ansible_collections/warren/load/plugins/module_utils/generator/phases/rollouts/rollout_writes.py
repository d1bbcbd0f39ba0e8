# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send the writes of a resize or a rolling update, and read them back."""

from __future__ import annotations

import contextlib
import time
import typing as t

from ....api import call_times
from ....api.errors import WarrenError
from ....api.rollout_rpcs import SCALE
from ...checks import readings
from ...checks.ledger import Ledger
from ...checks.writer import Writer, outcome_of
from ...checks.writes import ACKNOWLEDGED, UPDATE
from ...polling.retries import Retries

if t.TYPE_CHECKING:
    from collections.abc import Sequence

    from ....api.client import Client
    from ....api.cluster import Cluster
    from ...engine.reporter import Reporter
    from ...polling.observing import Observer
    from .convergence import RolloutTarget

REQUEST_TIMEOUT = 30.0
WRITE_TIMEOUT = 5.0  # seconds that a service's record may trail its updated containers
POLL_INTERVAL = 0.5


class RolloutWrites:
    """UpdateServiceImage answers before it writes. Its write counts as acknowledged once a list shows it, or its
    service has converged.
    """

    def __init__(self, cluster: Cluster, leader: Client, reporter: Reporter, method: str) -> None:
        self._cluster = cluster
        self._reporter = reporter
        self._method = method
        self._writer = Writer(reporter, Ledger.of(reporter.journal))
        self._readings = readings.Readings(cluster, leader, self._writer)
        self._deferred: dict[str, str] = {}  # the keys of the accepted image updates, by service id
        self._led_before = False

    @classmethod
    async def begin(cls, cluster: Cluster, reporter: Reporter, method: str) -> RolloutWrites:
        _name, leader = await Retries(reporter)(cluster.leader)
        writes = cls(cluster, leader, reporter, method)
        writes._led_before = await writes._reach_the_leader()
        return writes

    async def send(self, target: RolloutTarget, request: object) -> None:
        """Raises WarrenError."""
        fields: dict[str, object] = {"replicas": target.replicas} if self._method == SCALE else {"image": target.image}
        key = self._writer.begin(UPDATE, "", fields, target.id)
        try:
            await self._cluster.write(self._method, request, REQUEST_TIMEOUT)
        except WarrenError as error:
            self._writer.end(key, outcome_of(UPDATE, error), error=str(error))
            raise
        if self._method == SCALE:
            self._writer.end(key, ACKNOWLEDGED)
        else:
            self._deferred[target.id] = key

    async def read_back(self, target: RolloutTarget) -> None:
        service = self._writer.ledger.services.get(target.id)
        if service and target.id not in self._deferred:
            with contextlib.suppress(WarrenError):  # api/call_times.py counts it
                await self._readings.get(service)

    async def finish(self, targets: Sequence[RolloutTarget], leader: Observer) -> None:
        """Settle the image updates, and report the wrong replies."""
        with contextlib.suppress(WarrenError):
            for target in await self._settle(targets, leader):
                self._writer.end(self._deferred.pop(target.id), ACKNOWLEDGED)
                await self.read_back(target)
        # A step beside this one may have changed the services, so the latest journal decides.
        latest = Ledger.of(self._reporter.journal).services
        led_throughout = self._led_before and await self._reach_the_leader()
        wrong = [
            reply
            for reply in self._readings.judged(led_throughout=led_throughout)
            if reply.service.id in latest and len(latest[reply.service.id].writes) == len(reply.service.writes)
        ]
        for reply in readings.typical(wrong):
            self._reporter.event(reply.event())
        for _reply in wrong:  # the replies differ only in their service, so one describes all
            call_times.current().add_wrong("GetService", wrong[0].text())

    async def _settle(self, targets: Sequence[RolloutTarget], leader: Observer) -> list[RolloutTarget]:
        """Acknowledge the updates that the list shows. Return the converged services for which it does not."""
        end = time.monotonic() + WRITE_TIMEOUT
        while self._deferred:
            images = {service.id: service.image for service in await leader.services()}
            for target in targets:
                if target.id in self._deferred and images.get(target.id) == target.image:
                    self._writer.end(self._deferred.pop(target.id), ACKNOWLEDGED)
            overdue = [target for target in targets if target.id in self._deferred and target.converged]
            if self._reporter.stopped():
                break
            if not overdue or time.monotonic() >= end:
                return overdue
            await self._reporter.pause(POLL_INTERVAL)
        return []

    async def _reach_the_leader(self) -> bool:
        try:
            return await self._readings.reach_the_leader()
        except WarrenError:
            return False
