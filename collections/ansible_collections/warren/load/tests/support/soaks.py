# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Warren in memory for steps that last, on the virtual clock."""

import asyncio
import time
import uuid

from ansible_collections.warren.load.plugins.module_utils.api.cluster import Answer
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.tests.support.memory_warren import LeanClient, Warren


class OpenedClient(LeanClient):
    """For a phase that opens its own connections."""

    async def open(self):
        return None

    def raw(self, method, timeout=None):
        async def send(_request):
            await asyncio.sleep(0.001)
            return self.warren.answer(method).SerializeToString()

        return send


class _Uuids:
    def __next__(self):
        return uuid.uuid4()


class LastingWarren(Warren):
    """Its ids are as long as Warren's. No two lists of containers are the same bytes, as with several variables.

    With ``crash_every``, it replaces one container each time that so many seconds have passed.
    """

    crash_every = 0.0
    starts_containers = True
    healthy_until_written = False

    def __init__(self):
        super().__init__()
        self._ids = _Uuids()
        self._crashed_at = 0.0
        self._lists = 0

    def answer(self, method):
        if method == "ListNodes":
            for node in self.nodes:
                node.last_heartbeat.FromSeconds(int(time.time()))
        if method == "ListContainers" and self.containers:
            if (
                self.crash_every
                and not self.healthy_until_written
                and time.monotonic() - self._crashed_at >= self.crash_every
            ):
                self._crashed_at = time.monotonic()
                crashed = self.containers.pop(next(iter(self.containers)))
                self.start_container(self.services[crashed.service_id])
            self._lists += 1
            next(iter(self.containers.values())).env["ORDER"] = f"{self._lists:012}"
        return super().answer(method)

    def start_container(self, service):
        super().start_container(service)
        if not self.starts_containers:
            next(reversed(self.containers.values())).actual_state = "pending"

    async def reconnect(self, seconds):
        return True

    async def write(self, method, request=None, deadline_s=30.0):
        if method != "UpdateService" or not request.replicas:
            return await super().write(method, request, deadline_s)
        await asyncio.sleep(0.002)
        service, self.healthy_until_written = self.services[request.id], False
        for _replica in range(request.replicas - service.replicas):
            self.start_container(service)
        service.replicas = request.replicas
        return Answer(message("UpdateServiceResponse")(service=service), self.name, 1, 0)
