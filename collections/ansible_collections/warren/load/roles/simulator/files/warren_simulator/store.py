# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The replicated state: Warren's tables, and the commands that modify them.

Records are the API's protobuf messages. Each table also caches the encoded records. Every list response has its records
in field 1, so a response is built by concatenating the cached bytes.
"""

from __future__ import annotations

import bisect
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.schema import message

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from . import wire

MESSAGES = {
    "nodes": "Node",
    "services": "Service",
    "containers": "Container",
    "secrets": "Secret",
    "volumes": "Volume",
    "ingresses": "Ingress",
    "certificates": "TLSCertificate",
}
LISTS = {
    "nodes": "ListNodesResponse",
    "services": "ListServicesResponse",
    "containers": "ListContainersResponse",
    "secrets": "ListSecretsResponse",
    "volumes": "ListVolumesResponse",
    "ingresses": "ListIngressesResponse",
    "certificates": "ListTLSCertificatesResponse",
}
SECOND = 1_000_000_000  # in nanoseconds

Command = tuple[t.Any, ...]
Stored = t.TypeVar("Stored", bound="wire.Stored")


def varint(number: int) -> bytes:
    """Encode ``number`` as a protobuf varint."""
    number &= (1 << 64) - 1
    out = bytearray()
    while number > 0x7F:
        out.append(number & 0x7F | 0x80)
        number >>= 7
    out.append(number)
    return bytes(out)


def wrap_as_field_one(encoded: bytes) -> bytes:
    """Wrap ``encoded`` as protobuf field 1, which is where every response holds its records."""
    return b"\x0a" + varint(len(encoded)) + encoded


def set_time(stamp: wire.Timestamp, nanoseconds: int) -> None:
    """Set the protobuf Timestamp ``stamp`` to a Unix time in nanoseconds."""
    stamp.seconds, stamp.nanos = divmod(nanoseconds, SECOND)


def timestamp_to_ns(stamp: wire.Timestamp) -> int:
    """Return the protobuf Timestamp ``stamp`` as a Unix time in nanoseconds."""
    return int(stamp.seconds) * SECOND + int(stamp.nanos)


class Table(t.Generic[Stored]):
    """The records of one kind, keyed by id. Like BoltDB, the table lists them in byte order of their ids."""

    def __init__(self, kind: str) -> None:
        self.message: type[Stored] = message(MESSAGES[kind])
        self.records: dict[str, Stored] = {}
        self._ids: list[str] = []
        self._encoded: dict[str, bytes] = {}
        self._encoded_list: bytes | None = None
        self._by_name: dict[str, set[str]] = {}

    def __len__(self) -> int:
        return len(self.records)

    def __iter__(self) -> Iterator[Stored]:
        return map(self.records.__getitem__, self._ids)

    def get(self, record_id: str) -> Stored | None:
        """Return the record with this id, or None."""
        return self.records.get(record_id)

    def named(self, name: str) -> Stored | None:
        """Return the record with this name, or None. Like Warren, pick the highest id if several match."""
        ids = self._by_name.get(name)
        return self.records[max(ids)] if ids else None

    def put(self, record: Stored) -> None:
        """Insert the record, replacing any record with the same id."""
        self.delete(record.id)
        bisect.insort(self._ids, record.id)
        self.records[record.id] = record
        if name := getattr(record, "name", ""):
            self._by_name.setdefault(name, set()).add(record.id)
        self.invalidate(record)

    def delete(self, record_id: str) -> None:
        """Delete the record with this id, if it exists."""
        record = self.records.pop(record_id, None)
        if record is None:
            return
        del self._ids[bisect.bisect_left(self._ids, record_id)]
        if name := getattr(record, "name", ""):
            self._by_name[name].discard(record_id)
            if not self._by_name[name]:
                del self._by_name[name]
        self.invalidate(record)

    def invalidate(self, record: Stored) -> None:
        """Invalidate the cached encodings that contain ``record``."""
        self._encoded.pop(record.id, None)
        self._encoded_list = None

    def encoded(self, record: Stored) -> bytes:
        """Return the record encoded as protobuf field 1, ready to be included in a response. The result is cached."""
        cached = self._encoded.get(record.id)
        if cached is None:
            cached = self._encoded[record.id] = wrap_as_field_one(record.SerializeToString())
        return cached

    def list(self) -> bytes:
        """Return all records as an encoded list response."""
        if self._encoded_list is None:
            self._encoded_list = self._join_ids(self._ids)
        return self._encoded_list

    def join(self, records: Iterable[Stored]) -> bytes:
        """Return ``records`` as an encoded list response."""
        return b"".join(map(self.encoded, records))

    def _join_ids(self, ids: Iterable[str]) -> bytes:
        """Like ``join``, but faster, because it reads no record whose encoding is cached."""
        cached = self._encoded.get
        return b"".join([cached(record_id) or self.encoded(self.records[record_id]) for record_id in ids])


class Containers(Table["wire.Container"]):
    """The container table, indexed by node and by service so that a worker's poll needs no full scan."""

    def __init__(self) -> None:
        super().__init__("containers")
        self._ids_by_node: dict[str, set[str]] = {}
        self._ids_by_service: dict[str, set[str]] = {}
        self._node_lists: dict[str, bytes] = {}

    def put(self, record: wire.Container) -> None:
        super().put(record)
        self._ids_by_node.setdefault(record.node_id, set()).add(record.id)
        self._ids_by_service.setdefault(record.service_id, set()).add(record.id)

    def delete(self, record_id: str) -> None:
        record = self.records.get(record_id)
        if record is not None:
            for index, key in ((self._ids_by_node, record.node_id), (self._ids_by_service, record.service_id)):
                index[key].discard(record_id)
                if not index[key]:
                    del index[key]
        super().delete(record_id)

    def invalidate(self, record: wire.Container) -> None:
        super().invalidate(record)
        self._node_lists.pop(record.node_id, None)

    def of_service(self, service_id: str) -> list[wire.Container]:
        """Return a service's container records, sorted by id."""
        return [self.records[record_id] for record_id in sorted(self._ids_by_service.get(service_id, ()))]

    def of_node(self, node_id: str) -> list[wire.Container]:
        """Return a node's container records, sorted by id."""
        return [self.records[record_id] for record_id in sorted(self._ids_by_node.get(node_id, ()))]

    def encoded_list_for_node(self, node_id: str) -> bytes:
        """Return a node's container records as an encoded list response."""
        cached = self._node_lists.get(node_id)
        if cached is None:
            cached = self.join(self.of_node(node_id))
            if cached:
                self._node_lists[node_id] = cached
        return cached


class Store:
    """All tables, plus ``servers``, which maps each manager's node id to its Raft address in join order.

    All changes go through ``apply``, which is deterministic because commands carry their own ids and timestamps.
    """

    def __init__(self) -> None:
        self.clear()

    def clear(self) -> None:
        """Reset the store to empty."""
        self.nodes: Table[wire.Node] = Table("nodes")
        self.services: Table[wire.Service] = Table("services")
        self.containers = Containers()
        self.secrets: Table[wire.Secret] = Table("secrets")
        self.volumes: Table[wire.Volume] = Table("volumes")
        self.ingresses: Table[wire.Ingress] = Table("ingresses")
        self.certificates: Table[wire.TLSCertificate] = Table("certificates")
        self.servers: dict[str, str] = {}
        self.unhealthy: dict[str, str] = {}  # the failed health check's message, by container id

    def table(self, kind: str) -> Table[wire.Stored]:
        """Return the table that holds the records of the given kind."""
        return getattr(self, kind)

    def apply(self, command: Command) -> None:
        """Execute a command ``(name, *arguments)`` by calling the method ``_<name>``."""
        getattr(self, f"_{command[0]}")(*command[1:])

    def _batch(self, commands: list[Command]) -> None:
        for command in commands:
            self.apply(command)

    def _noop(self) -> None:
        pass

    def _put(self, kind: str, encoded: bytes) -> None:
        table = self.table(kind)
        table.put(table.message.FromString(encoded))

    def _delete(self, kind: str, record_id: str) -> None:
        self.table(kind).delete(record_id)
        if kind == "containers":
            self.unhealthy.pop(record_id, None)

    def _server(self, node_id: str, address: str) -> None:
        self.servers[node_id] = address

    def _beat(self, node_id: str, now: int, resources: bytes | None) -> None:
        node = self.nodes.get(node_id)
        if node is None:
            return
        set_time(node.last_heartbeat, now)
        node.status = "ready"
        if resources is not None:
            node.resources.ParseFromString(resources)
        self.nodes.invalidate(node)

    def _node_status(self, node_id: str, status: str) -> None:
        node = self.nodes.get(node_id)
        if node is not None:
            node.status = status
            self.nodes.invalidate(node)

    def _states(self, states: list[tuple[str, str, str]]) -> None:
        """Apply the container states that a worker reported, each as (container id, actual state, runtime id)."""
        for container_id, actual, runtime_id in states:
            container = self.containers.get(container_id)
            if container is not None:
                container.actual_state = actual
                container.runtime_container_id = runtime_id
                self.containers.invalidate(container)

    def _steer(self, container_id: str, desired: str, actual: str, error: str) -> None:
        """Set a container's desired state, actual state and error. An empty string leaves that field unchanged."""
        container = self.containers.get(container_id)
        if container is None:
            return
        container.desired_state = desired or container.desired_state
        container.actual_state = actual or container.actual_state
        container.error = error or container.error
        self.containers.invalidate(container)

    def _health(self, container_id: str, healthy: bool, text: str) -> None:
        if healthy:
            self.unhealthy.pop(container_id, None)
        elif self.containers.get(container_id) is not None:
            self.unhealthy[container_id] = text

    def dump(self) -> dict[str, t.Any]:
        """Return the whole state, for a Raft snapshot."""
        tables = {kind: self.table(kind).list() for kind in MESSAGES}
        return {"tables": tables, "servers": self.servers, "unhealthy": self.unhealthy}

    def load(self, dump: dict[str, t.Any]) -> None:
        """Replace the whole state with a snapshot from ``dump()``."""
        self.clear()
        for kind, encoded in dump["tables"].items():
            table = self.table(kind)
            for record in getattr(message(LISTS[kind]).FromString(encoded), kind):
                # Copy the record, because a reference to it would keep the whole list message in memory.
                table.put(table.message.FromString(record.SerializeToString()))
        self.servers.update(dump["servers"])
        self.unhealthy.update(dump["unhealthy"])
