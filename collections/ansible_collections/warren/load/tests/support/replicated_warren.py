# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Managers in memory behind the real Cluster and Client classes. Subclasses of ``Managers`` add defects."""

from __future__ import annotations

import asyncio
import itertools

import grpc

from ansible_collections.warren.load.plugins.module_utils.api import client
from ansible_collections.warren.load.plugins.module_utils.api.channel import PLAINTEXT, Security
from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster, Manager
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.schema import METHODS, message

COMMIT, ELECTION = 0.01, 1.5


def status(code, text):
    return grpc.aio.AioRpcError(grpc.StatusCode[code], None, None, text)


def fields_of(request):
    return {field.name: value for field, value in request.ListFields()}


async def _inline(function, *arguments):
    return function(*arguments)


class Managers:
    """A correct cluster whose followers forward writes. Manager ``mN`` has the host 127.0.0.N."""

    def __init__(self, count=3):
        self.hosts = {f"m{number}": f"127.0.0.{number}" for number in range(1, count + 1)}
        self.leader, self.dead, self.services, self.most = "m1", set(), {}, 0
        self.nodes = {}
        self._ids = itertools.count()

    async def connect(self, monkeypatch, endpoint=None):
        """Return a Cluster of all managers, or of one address. A host that is no manager's leads to m1."""
        monkeypatch.setattr(asyncio, "to_thread", _inline)  # a virtual clock does not wait for threads
        names = {f"{host}:8080": name for name, host in self.hosts.items()}
        monkeypatch.setattr(client, "open_channel", lambda address, *_, **__: _Channel(self, names.get(address, "m1")))
        listed = [Manager(name, address) for address, name in ({endpoint: "endpoint"} if endpoint else names).items()]
        cluster = Cluster(listed, Security(), Dialect.CONTAINERS)
        for manager in listed:
            cluster.resolved[manager.name] = PLAINTEXT
            cluster.clients[manager.name] = client.Client(
                manager.api_address, PLAINTEXT, cluster.dialect, name=manager.name
            )
        await cluster.leader()
        return cluster

    def kill(self, name):
        self.dead.add(name)
        if name == self.leader:
            self.leader = None
            successor = min(self.hosts.keys() - self.dead, default=None)
            asyncio.get_running_loop().call_later(ELECTION, setattr, self, "leader", successor)

    def apply(self, service_id, service):
        if service:
            self.services[service_id] = service
        else:
            self.services.pop(service_id, None)
        self.most = max(self.most, len(self.services))

    async def write(self, manager, service_id, service):
        """Commit a record, or a delete if ``service`` is None. A write that meets the kill gets no answer."""
        if not self.leader:
            raise status("UNKNOWN", "no leader elected yet")
        await asyncio.sleep(COMMIT)
        self.apply(service_id, service)
        if not self.leader:
            raise status("UNAVAILABLE", "socket closed")

    async def answer(self, manager, method, request):
        await asyncio.sleep(0.001)
        if manager in self.dead:
            raise status("UNAVAILABLE", "connection refused")
        if method == "GetClusterInfo":
            raft = {name: f"{host}:7946" for name, host in self.hosts.items()}
            servers = [{"id": name, "address": address} for name, address in raft.items()]
            return {"leader_id": self.leader, "leader_addr": raft.get(self.leader), "servers": servers}
        if "Node" in method or method == "Heartbeat":
            return self.answer_about_nodes(method, request)
        if method == "CreateService":
            service = {"id": f"s{next(self._ids)}", "replicas": 0, **fields_of(request)}
            await self.write(manager, service["id"], service)
            return {"service": service}
        if method == "DeleteService":
            await self.write(manager, request.id, None)
        elif method == "UpdateService":
            service = self.find(request) | fields_of(request)
            await self.write(manager, request.id, service)
            return {"service": service}
        elif method.startswith(("Get", "Update")):
            return {"service": self.find(request)}
        return {"services": self.services.values()} if method == "ListServices" else {}

    def answer_about_nodes(self, method, request):
        if method == "RegisterNode":
            self.nodes[request.id] = fields_of(request)
        if method == "RemoveNode":
            self.nodes.pop(request.id, None)
        if method in ("RegisterNode", "GetNode"):
            if request.id not in self.nodes:
                raise status("NOT_FOUND", "not found")
            return {"node": self.nodes[request.id]}
        return {"nodes": self.nodes.values()} if method == "ListNodes" else {}

    def find(self, request):
        if getattr(request, "id", "") in self.services:
            return self.services[request.id]
        name = getattr(request, "name", "")
        for service in self.services.values() if name else ():
            if service["name"] == name:
                return service
        raise status("NOT_FOUND", "not found")


class _Channel:
    def __init__(self, managers, name):
        self._managers, self._name = managers, name

    def unary_unary(self, path, request_serializer=bytes):
        method = path.rpartition("/")[2].replace("Task", "Container")

        async def call(request, timeout):
            decoded = message(METHODS[method].request).FromString(request_serializer(request))
            fields = await self._managers.answer(self._name, method, decoded)
            return message(METHODS[method].response)(**fields).SerializeToString()

        return call

    async def close(self):
        return None
