# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Warren's gRPC API: one coroutine per RPC, which returns an encoded response and uses Warren's error messages."""

from __future__ import annotations

import asyncio
import contextlib
import hashlib
import re
import secrets as random_bytes
import time
import typing as t
import uuid

import grpc
import grpc.aio

from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.known_defects import LOST_UPDATES
from ansible_collections.warren.load.plugins.module_utils.api.schema import METHODS, SERVICE, message

from .raft.replica import CommitError
from .scheduler import schedulable_nodes
from .store import SECOND, set_time, timestamp_to_ns, wrap_as_field_one

if t.TYPE_CHECKING:
    from . import wire
    from .manager import Manager
    from .store import Command, Stored, Table

    _Handler = t.Callable[[bytes, grpc.aio.ServicerContext], t.Awaitable[bytes | None]]

    class _IdOrName(t.Protocol):
        id: str
        name: str


MAX_STATES_PER_ENTRY = 400  # maximum container states per Raft log entry
HEALTHY_GRACE = 30.0  # seconds before the first health check of a new version
HEALTHY_DEADLINE = 300.0  # seconds that Warren's deployer waits for a new version to become healthy
NO_SPACE = "no space left on device"  # the error text with which simulated bugs reject a write
RACE_WINDOW = 0.002  # seconds between the read and the commit of a change, in which Warren's other writes get lost
REAPPEAR_DELAY = 1.0  # seconds until the simulated bug `undead` brings a deleted service back


class Refused(Exception):
    """An error from an RPC handler. As in Go, the client receives status UNKNOWN with this message."""


def _snake_case(name: str) -> str:
    return re.sub(r"([a-z])([A-Z])|([A-Z])([A-Z][a-z])", r"\1\3_\2\4", name).lower()


def _status_response(name: str) -> bytes:
    """Encode a response whose only field is the status string ``name``."""
    return wrap_as_field_one(name.encode())


def _new_id() -> str:
    return str(uuid.uuid4())


class Service:
    """A manager's RPC handlers. Each takes a decoded request and returns an encoded response, or raises Refused."""

    def __init__(self, manager: Manager) -> None:
        self.manager = manager
        self.store = manager.store
        self.noun = "task" if manager.dialect is Dialect.TASKS else "container"
        self.creates = self.updates = self.deletes = self.delete_calls = self.lists = self.heartbeats = 0
        self._lock = asyncio.Lock()  # blocks ListServices in the simulated bugs `list-lock` and `delete-lock`
        self._service_lock = asyncio.Lock()
        self._undead: set[str] = set()
        self._background: set[asyncio.Task[None]] = set()

    # -- helpers

    def _require_leader(self) -> None:
        replica = self.manager.replica
        if not replica.is_leader:
            leader = replica.leader_address
            raise Refused(f"not the leader, current leader is at: {leader}" if leader else "no leader elected yet")

    def _require_leader_for_ingress(self) -> None:
        if not self.manager.replica.is_leader:
            raise Refused("not leader, forward to leader")

    async def _commit(self, command: Command, failed_to: str) -> None:
        try:
            await self.manager.commit(command)
        except CommitError as error:
            raise Refused(f"failed to {failed_to}: failed to apply command: {error}") from error

    def _get_or_refuse(self, table: Table[Stored], record_id: str, noun: str) -> Stored:
        record = table.get(record_id)
        if record is None:
            raise Refused(f"{noun} not found: {noun} not found: {record_id}")
        return record

    async def _hold_lock(self, defect: str) -> None:
        if defect in self.manager.defects:
            async with self._lock:
                await asyncio.sleep(self.manager.defects.number(defect) / 1000)

    def _crash(self, address: int = 0) -> None:
        self.manager.crash(
            "panic: runtime error: invalid memory address or nil pointer dereference\n"
            f"[signal SIGSEGV: segmentation violation code=0x1 addr={address:#x}] (simulated)"
        )

    # -- nodes

    async def register_node(self, request: wire.RegisterNodeRequest) -> bytes:
        self._require_leader()
        if not request.HasField("resources"):
            if "register-crash" in self.manager.defects.repairs:
                raise Refused("resources are required")
            self._crash(8)
        node = message("Node")(
            id=request.id,
            role=request.role,
            address=request.address,
            overlay_ip="10.0.0.1",
            resources=request.resources,
            status="ready",
            labels=request.labels,
        )
        now = time.time_ns()
        set_time(node.last_heartbeat, now)
        set_time(node.created_at, now)
        await self._commit(("put", "nodes", node.SerializeToString()), "create node")
        return message("RegisterNodeResponse")(node=node, overlay_ip=node.overlay_ip).SerializeToString()

    async def heartbeat(self, request: wire.HeartbeatRequest) -> bytes:
        """Record a worker's heartbeat and container states.

        With the `measured` cost model, this takes one commit for the node and one per container, even if nothing has
        changed, as in Warren. With the `ideal` cost model, only the changes are committed, in batches.
        """
        manager = self.manager
        self._get_or_refuse(self.store.nodes, request.node_id, "node")
        self.heartbeats += 1
        if manager.defects.triggers("refused-heartbeat", self.heartbeats):
            raise Refused("heartbeat queue is full")
        manager.leaks.heartbeat()
        await manager.limits.before_heartbeat(len(request.container_statuses))
        resources = request.available_resources.SerializeToString() if request.HasField("available_resources") else None
        beat: Command = ("beat", request.node_id, time.time_ns(), resources)
        containers = self.store.containers.records
        if manager.costs.batches:
            changes = []
            for status in request.container_statuses:
                stored = containers.get(status.container_id)
                if stored is not None and (
                    stored.actual_state != status.actual_state
                    or stored.runtime_container_id != status.runtime_container_id
                ):
                    changes.append((status.container_id, status.actual_state, status.runtime_container_id))
            first_changes, later_changes = changes[:MAX_STATES_PER_ENTRY], changes[MAX_STATES_PER_ENTRY:]
            await self._commit(("batch", [beat, ("states", first_changes)]) if first_changes else beat, "update node")
            for start in range(0, len(later_changes), MAX_STATES_PER_ENTRY):
                await self._commit(("states", later_changes[start : start + MAX_STATES_PER_ENTRY]), "update node")
            return _status_response("ok")
        await self._commit(beat, "update node")
        for status in request.container_statuses:
            stored = containers.get(status.container_id)
            if stored is None:
                continue
            state = (status.container_id, status.actual_state, status.runtime_container_id)
            try:
                if (stored.actual_state, stored.runtime_container_id) == state[1:]:
                    await manager.costs.wait_for_disk()  # Warren commits the state even if it is unchanged
                else:
                    await manager.commit(("states", [state]))
            except CommitError:
                continue  # like Warren, ignore a failed commit of a container's state
        return _status_response("ok")

    async def list_nodes(self, request: wire.ListNodesRequest) -> bytes:
        nodes = self.store.nodes
        if not request.role_filter:
            return nodes.list()
        return nodes.join(node for node in nodes if node.role == request.role_filter)

    async def get_node(self, request: wire.GetNodeRequest) -> bytes:
        return self.store.nodes.encoded(self._get_or_refuse(self.store.nodes, request.id, "node"))

    async def remove_node(self, request: wire.RemoveNodeRequest) -> bytes:
        self._require_leader()
        await self._commit(("delete", "nodes", request.id), "remove node")
        return _status_response("ok")

    # -- services

    def _build_service_record(self, request: wire.CreateServiceRequest) -> wire.Service:
        """Build the service record that Warren stores for a CreateServiceRequest.

        Warren drops the command, the volumes, the stop timeout, and all but three of the update settings.
        """
        service = message("Service")(
            id=_new_id(),
            name=request.name,
            image=request.image,
            replicas=request.replicas,
            mode=request.mode,
            deploy_strategy=request.deploy_strategy,
            networks=request.networks,
        )
        for key, value in request.env.items():
            key, _equals, value = f"{key}={value}".partition("=")  # Warren stores "key=value" and splits it again
            service.env[key] = value
        if request.HasField("update_config"):
            for field in ("parallelism", "delay_seconds", "failure_action"):
                setattr(service.update_config, field, getattr(request.update_config, field))
            service.update_config.SetInParent()
        for field in ("restart_policy", "resources"):
            if request.HasField(field):
                getattr(service, field).CopyFrom(getattr(request, field))
        if self.manager.dialect is not Dialect.TASKS:
            service.ports.extend(request.ports)
            if request.HasField("health_check"):
                service.health_check.CopyFrom(_echoed_health_check(request.health_check))
        now = time.time_ns()
        set_time(service.created_at, now)
        set_time(service.updated_at, now)
        return service

    async def create_service(self, request: wire.CreateServiceRequest) -> bytes:
        start = time.perf_counter()
        defects = self.manager.defects
        try:
            self._require_leader()
            await self._hold_lock("list-lock")
            service = self._build_service_record(request)
            encoded = service.SerializeToString()
            self.creates += 1
            if defects.triggers("refused-create", self.creates) or self.manager.limits.refuses_create():
                raise Refused(f"failed to create service: {NO_SPACE}")
            if not defects.triggers("lost-write", self.creates):
                await self._commit(("put", "services", encoded), "create service")
            if defects.triggers("duplicate-write", self.creates):
                clone = message("Service").FromString(encoded)
                clone.id = _new_id()
                await self._commit(("put", "services", clone.SerializeToString()), "create service")
            self.manager.leaks.on_service_created()
            self.manager.service_created.set()
            if "crash" in defects and self.creates >= defects.number("crash"):
                asyncio.get_running_loop().call_later(0.05, self.manager.crash, "panic: defect crash (simulated)")
        finally:
            self.manager.metrics.observe("warren_service_create_duration_seconds", time.perf_counter() - start)
        return wrap_as_field_one(encoded)

    def _service_turn(self) -> contextlib.AbstractAsyncContextManager[None]:
        """Warren reads, changes and commits a service without a lock, unless `lost-updates` is repaired."""
        return self._service_lock if LOST_UPDATES.id in self.manager.defects.repairs else contextlib.nullcontext()

    async def update_service(self, request: wire.UpdateServiceRequest) -> bytes:
        async with self._service_turn():
            return await self._update_service(request)

    async def _update_service(self, request: wire.UpdateServiceRequest) -> bytes:
        start = time.perf_counter()
        try:
            self._require_leader()
            self.updates += 1
            if self.manager.defects.triggers("refused-update", self.updates):
                raise Refused(f"failed to update service: {NO_SPACE}")
            service = message("Service")()
            service.CopyFrom(self._get_or_refuse(self.store.services, request.id, "service"))
            if request.replicas > 0:
                service.replicas = request.replicas
            service.image = request.image or service.image
            if request.env:
                service.env.clear()
                service.env.update(request.env)
            if service != self.store.services.get(request.id):
                await asyncio.sleep(RACE_WINDOW)
            set_time(service.updated_at, time.time_ns())
            encoded = service.SerializeToString()
            await self._commit(("put", "services", encoded), "update service")
        finally:
            self.manager.metrics.observe("warren_service_update_duration_seconds", time.perf_counter() - start)
        return wrap_as_field_one(encoded)

    async def delete_service(self, request: wire.DeleteServiceRequest) -> bytes:
        start = time.perf_counter()
        try:
            self._require_leader()
            await self._hold_lock("delete-lock")
            self.delete_calls += 1
            if "hung-delete" in self.manager.defects and self.delete_calls > self.manager.defects.number("hung-delete"):
                await asyncio.Event().wait()
            if self.manager.defects.triggers("lost-delete", self.delete_calls):
                return _status_response("ok")
            service = self.store.services.get(request.id)
            async with self._service_turn():
                await self._commit(("delete", "services", request.id), "delete service")
            if service is not None:
                self.manager.leaks.on_service_deleted()
                self._maybe_resurrect(service)
            if "records" in self.manager.defects.repairs:
                records = self.store.containers.of_service(request.id)
                await self.manager.try_commit_all([("delete", "containers", record.id) for record in records])
            elif "orphans" in self.manager.defects.repairs:
                orphans = self.store.containers.of_service(request.id)
                await self.manager.try_commit_all([("steer", orphan.id, "shutdown", "", "") for orphan in orphans])
        finally:
            self.manager.metrics.observe("warren_service_delete_duration_seconds", time.perf_counter() - start)
        return _status_response("ok")

    def _maybe_resurrect(self, service: wire.Service) -> None:
        """Make every Nth deleted service reappear, at most once per service, if the simulated bug `undead` is on."""
        if service.id in self._undead:
            return
        self.deletes += 1
        if self.manager.defects.triggers("undead", self.deletes):
            self._undead.add(service.id)
            self._spawn(self._resurrect(service))

    async def _resurrect(self, service: wire.Service) -> None:
        await asyncio.sleep(REAPPEAR_DELAY)
        await self.manager.try_commit_all([("put", "services", service.SerializeToString())])

    def _spawn(self, coroutine: t.Coroutine[object, None, None]) -> None:
        task = asyncio.create_task(coroutine)
        self._background.add(task)
        task.add_done_callback(self._background.discard)

    async def get_service(self, request: wire.GetServiceRequest) -> bytes:
        services = self.store.services
        if "broken-get" in self.manager.defects:
            raise Refused("failed to read service: invalid argument")
        if request.id:
            return services.encoded(self._get_or_refuse(services, request.id, "service"))
        if not request.name:
            raise Refused("either id or name must be specified")
        await self.manager.costs.scan(len(services))
        service = services.named(request.name)
        if service is None:
            raise Refused(f"service not found: service not found: {request.name}")
        return services.encoded(service)

    async def list_services(self, _request: wire.Message) -> bytes:
        await self.manager.limits.before_list()
        if "slow-list" in self.manager.defects:
            await asyncio.sleep(self.manager.defects.number("slow-list") / 1000)
        defects, services = self.manager.defects, self.store.services
        if "list-lock" in defects or "delete-lock" in defects:
            async with self._lock:
                pass
        await self.manager.costs.scan(len(services) * (2 if "double-read" in defects else 1))
        self.lists += 1
        self.manager.leaks.on_services_listed()
        if defects.triggers("list-crash", self.lists):
            self.manager.crash("panic: assignment to entry in nil map (simulated)", "api.(*Server).ListServices")
        if "newest-missing" in defects:
            return services.join(sorted(services, key=lambda service: timestamp_to_ns(service.created_at))[:-1])
        if defects.triggers("empty-list", self.lists):
            return b""
        if defects.triggers("short-list", self.lists):
            return services.join(list(services)[:-1])
        if defects.triggers("twice-listed", self.lists):
            records = list(services)
            return services.join(records[:-1] + records[:1])
        if defects.triggers("wrong-field", self.lists):
            reply = message("ListServicesResponse")(services=list(services))
            for service in reply.services:
                service.replicas += 1
            return t.cast(bytes, reply.SerializeToString())
        return services.list()

    async def update_service_image(self, request: wire.UpdateServiceImageRequest) -> bytes:
        self._require_leader()
        if not request.id:
            raise Refused("service id is required")
        if not request.image:
            raise Refused("image is required")
        strategy = request.strategy or "rolling"
        if strategy not in {"rolling", "blue-green", "canary"}:
            raise Refused(f"invalid deployment strategy: {strategy}")
        self._spawn(self._deploy(request.id, request.image, strategy))
        return _status_response("deployment initiated")

    async def _deploy(self, service_id: str, image: str, strategy: str) -> None:
        """Deploy a new image. Rolling updates work; as in Warren, other strategies crash the manager on promotion."""
        start = time.perf_counter()
        service = self.store.services.get(service_id)
        if service is None:
            return
        if strategy != "rolling":
            await self._deploy_side_by_side(service, image)
            return
        old_containers = [
            container
            for container in self.store.containers.of_service(service_id)
            if container.desired_state == "running"
        ]
        if old_containers:
            await self._set_image(service_id, image)
            batch_size = max(1, service.update_config.parallelism)
            for offset in range(0, len(old_containers), batch_size):
                batch = old_containers[offset : offset + batch_size]
                await self.manager.try_commit_all([("steer", container.id, "shutdown", "", "") for container in batch])
                if "rolling-update" in self.manager.defects.repairs:
                    await self._await_replicas(service_id)
                if offset + batch_size < len(old_containers):
                    await asyncio.sleep(self.manager.clock.real(service.update_config.delay_seconds))
        self.manager.metrics.observe_deployment(
            strategy, "success" if old_containers else "failed", time.perf_counter() - start
        )

    async def _set_image(self, service_id: str, image: str) -> None:
        async with self._service_turn():
            if (service := self.store.services.get(service_id)) is None:
                return
            updated = message("Service")()
            updated.CopyFrom(service)
            updated.image = image
            set_time(updated.updated_at, time.time_ns())
            await self.manager.try_commit_all([("put", "services", updated.SerializeToString())])

    async def _await_replicas(self, service_id: str) -> None:
        """Wait until all of the service's containers are running, or the service is deleted."""
        while (service := self.store.services.get(service_id)) is not None:
            records = self.store.containers.of_service(service_id)
            replica_count = len(schedulable_nodes(self.manager)) if service.mode == "global" else service.replicas
            if sum(record.desired_state == record.actual_state == "running" for record in records) >= replica_count:
                return
            await asyncio.sleep(self.manager.clock.real(1.0))

    async def _deploy_side_by_side(self, service: wire.Service, image: str) -> None:
        clone = message("Service")()
        clone.CopyFrom(service)
        clone.id, clone.image = _new_id(), image
        clone.name = f"{service.name}-{_new_id()[:8]}"
        await self.manager.try_commit_all([("put", "services", clone.SerializeToString())])
        deadline = time.monotonic() + self.manager.clock.real(HEALTHY_DEADLINE)
        await asyncio.sleep(self.manager.clock.real(HEALTHY_GRACE))
        while time.monotonic() < deadline:
            await asyncio.sleep(self.manager.clock.real(5.0))
            running = [
                container
                for container in self.store.containers.of_service(clone.id)
                if container.actual_state == "running"
            ]
            if len(running) >= service.replicas:
                self.manager.crash("panic: assignment to entry in nil map (simulated)")
        await self.manager.try_commit_all([("delete", "services", clone.id)])

    async def rollback_service(self, request: wire.RollbackServiceRequest) -> bytes:
        self._require_leader()
        if not request.id:
            raise Refused("service id is required")
        if self.store.services.get(request.id) is None:
            raise Refused(f"rollback failed: failed to get service: service not found: {request.id}")
        raise Refused("rollback failed: no standby version found to rollback to")

    # -- containers

    async def update_container_status(self, request: wire.UpdateContainerStatusRequest) -> bytes:
        self._get_or_refuse(self.store.containers, request.container_id, self.noun)
        state = (request.container_id, request.actual_state, request.runtime_container_id)
        await self._commit(("states", [state]), f"update {self.noun}")
        return _status_response("ok")

    async def report_container_health(self, request: wire.ReportContainerHealthRequest) -> bytes:
        self._get_or_refuse(self.store.containers, request.container_id, self.noun)
        health = ("health", request.container_id, request.healthy, request.message)
        await self._commit(health, f"update {self.noun} health")
        return _status_response("ok")

    async def list_containers(self, request: wire.ListContainersRequest) -> bytes:
        containers = self.store.containers
        if "slow-containers" in self.manager.defects:
            await asyncio.sleep(self.manager.defects.number("slow-containers") / 1000)
        await self.manager.costs.scan(len(containers))
        if request.service_id:
            return containers.join(containers.of_service(request.service_id))
        return containers.encoded_list_for_node(request.node_id) if request.node_id else containers.list()

    async def get_container(self, request: wire.GetContainerRequest) -> bytes:
        container = self._get_or_refuse(self.store.containers, request.id, self.noun)
        if "wrong-container" in self.manager.defects:
            replicas = self.store.containers.of_service(container.service_id)
            container = next((replica for replica in replicas if replica.id != container.id), container)
        if "stale-container" in self.manager.defects:
            stale = message("Container").FromString(container.SerializeToString())
            stale.actual_state, stale.runtime_container_id = "pending", ""
            return wrap_as_field_one(stale.SerializeToString())
        return self.store.containers.encoded(container)

    # -- secrets and volumes

    async def create_secret(self, request: wire.CreateSecretRequest) -> bytes:
        self._require_leader()
        if not request.data:
            raise Refused("failed to encrypt secret: cannot encrypt empty data")
        secret = message("Secret")(id=_new_id(), name=request.name, data=self._encrypt(request.data))
        set_time(secret.created_at, time.time_ns())
        await self._commit(("put", "secrets", secret.SerializeToString()), "create secret")
        secret.ClearField("data")
        return wrap_as_field_one(secret.SerializeToString())

    def _encrypt(self, plaintext: bytes) -> bytes:
        from cryptography.hazmat.primitives.ciphers.aead import AESGCM

        nonce = random_bytes.token_bytes(12)
        key = hashlib.sha256(self.manager.options.node_id.encode()).digest()
        return nonce + AESGCM(key).encrypt(nonce, plaintext, None)

    async def get_secret_by_name(self, request: wire.GetSecretByNameRequest) -> bytes:
        secret = self.store.secrets.named(request.name)
        if secret is None:
            raise Refused(f"failed to get secret: secret not found: {request.name}")
        return self.store.secrets.encoded(secret)

    async def delete_secret(self, request: wire.DeleteSecretRequest) -> bytes:
        self._require_leader()
        await self._commit(("delete", "secrets", request.id), "delete secret")
        return _status_response("ok")

    async def list_secrets(self, _request: wire.Message) -> bytes:
        reply = message("ListSecretsResponse")(secrets=list(self.store.secrets))
        for secret in reply.secrets:
            secret.ClearField("data")
        return t.cast(bytes, reply.SerializeToString())

    async def create_volume(self, request: wire.CreateVolumeRequest) -> bytes:
        self._require_leader()
        volume = message("Volume")(
            id=_new_id(), name=request.name, driver=request.driver, driver_opts=request.driver_opts
        )
        set_time(volume.created_at, time.time_ns())
        encoded = volume.SerializeToString()
        await self._commit(("put", "volumes", encoded), "create volume")
        return wrap_as_field_one(encoded)

    async def get_volume_by_name(self, request: wire.GetVolumeByNameRequest) -> bytes:
        volume = self.store.volumes.named(request.name)
        if volume is None:
            raise Refused(f"failed to get volume: volume not found: {request.name}")
        return self.store.volumes.encoded(volume)

    async def delete_volume(self, request: wire.DeleteVolumeRequest) -> bytes:
        self._require_leader()
        await self._commit(("delete", "volumes", request.id), "delete volume")
        return _status_response("ok")

    async def list_volumes(self, _request: wire.Message) -> bytes:
        return self.store.volumes.list()

    # -- cluster

    async def generate_join_token(self, request: wire.GenerateJoinTokenRequest) -> bytes:
        self._require_leader()
        token = self.manager.tokens.generate(request.role)
        reply = message("GenerateJoinTokenResponse")(token=token.text, role=token.role)
        set_time(reply.expires_at, int(token.expires * SECOND))
        return t.cast(bytes, reply.SerializeToString())

    async def join_cluster(self, request: wire.JoinClusterRequest) -> bytes:
        self._require_leader()
        try:
            role = self.manager.tokens.role(request.token)
        except ValueError as error:
            raise Refused(f"invalid join token: {error}") from error
        if role != "manager":
            raise Refused(f"invalid token role: expected manager, got {role}")
        try:
            await self.manager.add_voter(request.node_id, request.bind_addr)
        except CommitError as error:
            raise Refused(f"failed to add voter: failed to add voter: {error}") from error
        reply = message("JoinClusterResponse")(status="success", leader_addr=self.manager.replica.leader_address)
        return t.cast(bytes, reply.SerializeToString())

    async def get_cluster_info(self, _request: wire.Message) -> bytes:
        leader = self.manager.replica.leader_address
        servers = self.store.servers
        reply = message("GetClusterInfoResponse")(
            leader_addr=leader, leader_id=next((node_id for node_id in servers if servers[node_id] == leader), "")
        )
        for node_id, address in servers.items():
            reply.servers.add(id=node_id, address=address, suffrage="Voter")
        return t.cast(bytes, reply.SerializeToString())

    async def request_certificate(self, request: wire.RequestCertificateRequest) -> bytes:
        try:
            role = self.manager.tokens.role(request.token)
        except ValueError as error:
            raise Refused(f"invalid token: {error}") from error
        if self.manager.authority is None:
            raise Refused("failed to issue certificate: CA not initialized")
        issued = await asyncio.to_thread(self.manager.authority.issue_to_client, request.node_id, role)
        reply = message("RequestCertificateResponse")(
            certificate=issued.certificate, private_key=issued.key, ca_cert=issued.root
        )
        return t.cast(bytes, reply.SerializeToString())

    # -- ingresses and TLS certificates

    def _by_id_or_name(self, table: Table[Stored], request: _IdOrName, noun: str, no_key_error: str) -> Stored:
        if not (request.id or request.name):
            raise Refused(no_key_error)
        record = table.get(request.id) if request.id else table.named(request.name)
        if record is None:
            key_text = "" if noun == "certificate" else f": {request.id or request.name}"
            raise Refused(f"{noun} not found: {noun} not found{key_text}")
        return record

    def _check_backends(self, rules: t.Iterable[wire.IngressRule]) -> None:
        if any(not path.HasField("backend") for rule in rules for path in rule.paths):
            self._crash()

    async def create_ingress(self, request: wire.CreateIngressRequest) -> bytes:
        self._require_leader_for_ingress()
        if not request.name:
            raise Refused("ingress name is required")
        if self.store.ingresses.named(request.name) is not None:
            raise Refused(f"ingress {request.name} already exists")
        self._check_backends(request.rules)
        ingress = message("Ingress")(id=_new_id(), name=request.name, rules=request.rules, labels=request.labels)
        if request.HasField("tls"):
            ingress.tls.CopyFrom(request.tls)
        now = time.time_ns()
        set_time(ingress.created_at, now)
        set_time(ingress.updated_at, now)
        encoded = ingress.SerializeToString()
        await self._commit(("put", "ingresses", encoded), "create ingress")
        return wrap_as_field_one(encoded)

    async def update_ingress(self, request: wire.UpdateIngressRequest) -> bytes:
        self._require_leader_for_ingress()
        table = self.store.ingresses
        ingress = message("Ingress")()
        ingress.CopyFrom(self._by_id_or_name(table, request, "ingress", "ingress ID or name is required"))
        ingress.name = request.name or ingress.name
        if request.rules:
            self._check_backends(request.rules)
            ingress.ClearField("rules")
            ingress.rules.extend(request.rules)
        if request.HasField("tls"):
            ingress.tls.CopyFrom(request.tls)
        if request.labels:
            ingress.labels.clear()
            ingress.labels.update(request.labels)
        set_time(ingress.updated_at, time.time_ns())
        encoded = ingress.SerializeToString()
        await self._commit(("put", "ingresses", encoded), "update ingress")
        return wrap_as_field_one(encoded)

    async def delete_ingress(self, request: wire.DeleteIngressRequest) -> bytes:
        self._require_leader_for_ingress()
        table = self.store.ingresses
        ingress = self._by_id_or_name(table, request, "ingress", "ingress ID or name is required")
        await self._commit(("delete", "ingresses", ingress.id), "delete ingress")
        return _status_response("deleted")

    async def get_ingress(self, request: wire.GetIngressRequest) -> bytes:
        table = self.store.ingresses
        return table.encoded(self._by_id_or_name(table, request, "ingress", "ingress ID or name is required"))

    async def list_ingresses(self, _request: wire.Message) -> bytes:
        return self.store.ingresses.list()

    async def create_tls_certificate(self, request: wire.CreateTLSCertificateRequest) -> bytes:
        from cryptography import x509

        self._require_leader_for_ingress()
        if not request.name:
            raise Refused("certificate name is required")
        if not request.hosts:
            raise Refused("at least one host is required")
        if not (request.cert_pem and request.key_pem):
            raise Refused("certificate and key are required")
        if self.store.certificates.named(request.name) is not None:
            raise Refused(f"certificate {request.name} already exists")
        try:
            parsed = x509.load_pem_x509_certificate(request.cert_pem)
        except ValueError as error:
            raise Refused("failed to parse certificate: failed to decode PEM block") from error
        common_names = parsed.issuer.get_attributes_for_oid(x509.NameOID.COMMON_NAME)
        certificate = message("TLSCertificate")(
            id=_new_id(),
            name=request.name,
            hosts=request.hosts,
            cert_pem=request.cert_pem,
            key_pem=request.key_pem,
            issuer=str(common_names[0].value) if common_names else "",
            labels=request.labels,
        )
        now = time.time_ns()
        for stamp, moment in (
            (certificate.not_before, int(parsed.not_valid_before_utc.timestamp()) * SECOND),
            (certificate.not_after, int(parsed.not_valid_after_utc.timestamp()) * SECOND),
            (certificate.created_at, now),
            (certificate.updated_at, now),
        ):
            set_time(stamp, moment)
        encoded = certificate.SerializeToString()
        await self._commit(("put", "certificates", encoded), "create certificate")
        return wrap_as_field_one(encoded)

    async def get_tls_certificate(self, request: wire.GetTLSCertificateRequest) -> bytes:
        table = self.store.certificates
        return table.encoded(self._by_id_or_name(table, request, "certificate", "id or name is required"))

    async def list_tls_certificates(self, _request: wire.Message) -> bytes:
        reply = message("ListTLSCertificatesResponse")(certificates=list(self.store.certificates))
        for certificate in reply.certificates:
            certificate.ClearField("key_pem")
        return t.cast(bytes, reply.SerializeToString())

    async def delete_tls_certificate(self, request: wire.DeleteTLSCertificateRequest) -> bytes:
        self._require_leader_for_ingress()
        table = self.store.certificates
        certificate = self._by_id_or_name(table, request, "certificate", "id or name is required")
        await self._commit(("delete", "certificates", certificate.id), "delete certificate")
        return _status_response("deleted")


def _echoed_health_check(check: wire.HealthCheck) -> wire.HealthCheck:
    """Return a health check as Warren echoes it back: with the requested timings, but a hard-coded path and port."""
    echo = message("HealthCheck")(
        type=check.type,
        interval_seconds=check.interval_seconds,
        timeout_seconds=check.timeout_seconds,
        retries=check.retries,
    )
    if check.type == 0:
        fields = {"path": "/health", "port": 8080, "scheme": "http", "status_code_min": 200, "status_code_max": 399}
        echo.http.CopyFrom(message("HTTPHealthCheck")(**fields))
    elif check.type == 1:
        echo.tcp.port = 8080
    else:
        echo.exec.command.extend(check.exec.command)
        echo.exec.SetInParent()
    return echo


class Api(grpc.GenericRpcHandler):
    """Routes one dialect's gRPC methods to their handlers. Other methods get UNIMPLEMENTED with grpc-go's message."""

    def __init__(self, service: Service, dialect: Dialect) -> None:
        self._routes: dict[str, grpc.RpcMethodHandler] = {}
        for name in dialect.methods():
            method = METHODS[name]
            if method.stream:
                text = "event streaming not yet implemented"
                if name != "StreamEvents":
                    text = f"{dialect.wire_name(name)} not yet implemented"
                handler = grpc.unary_stream_rpc_method_handler(_refuse_stream(text, message(method.request)))
            else:
                run = getattr(service, _snake_case(name))
                handler = grpc.unary_unary_rpc_method_handler(_unary(run, message(method.request), method.write))
            self._routes[dialect.path(name)] = handler

    def service(self, handler_call_details: grpc.HandlerCallDetails) -> grpc.RpcMethodHandler:
        path = handler_call_details.method
        handler = self._routes.get(path)
        if handler is not None:
            return handler
        service, _slash, method = path.lstrip("/").rpartition("/")
        text = f"unknown method {method} for service {service}" if service == SERVICE else f"unknown service {service}"
        return grpc.unary_unary_rpc_method_handler(_unimplemented(text))


async def _decode(request: bytes, request_type: type[wire.Message], context: grpc.aio.ServicerContext) -> wire.Message:
    try:
        return request_type.FromString(request)
    except Exception as error:
        await context.abort(grpc.StatusCode.INTERNAL, f"grpc: error unmarshalling request: {error}")
        raise


def _unary(
    run: t.Callable[[wire.Message], t.Awaitable[bytes]], request_type: type[wire.Message], write: bool
) -> _Handler:
    async def call(request: bytes, context: grpc.aio.ServicerContext) -> bytes:
        decoded = await _decode(request, request_type, context)
        try:
            if write:
                # Warren's handlers finish a write even if the client cancels, so shield it from cancellation.
                return await asyncio.shield(asyncio.ensure_future(run(decoded)))
            return await run(decoded)
        except Refused as error:
            await context.abort(grpc.StatusCode.UNKNOWN, str(error))
        raise AssertionError("abort raises")

    return call


def _refuse_stream(text: str, request_type: type[wire.Message]) -> _Handler:
    async def call(request: bytes, context: grpc.aio.ServicerContext) -> None:
        await _decode(request, request_type, context)
        await context.abort(grpc.StatusCode.UNKNOWN, text)

    return call


def _unimplemented(text: str) -> _Handler:
    async def call(_request: bytes, context: grpc.aio.ServicerContext) -> None:
        await context.abort(grpc.StatusCode.UNIMPLEMENTED, text)

    return call
