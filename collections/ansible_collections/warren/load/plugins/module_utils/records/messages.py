# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fields of Warren's protobuf messages that the phases use, for type checking.

api/schema.py builds the message classes at run time, so they have no static types.
"""

from __future__ import annotations

import typing as t

if t.TYPE_CHECKING:
    from collections.abc import Mapping, Sequence


class Timestamp(t.Protocol):
    """A Unix time on a manager's clock."""

    seconds: int
    nanos: int


class HasId(t.Protocol):
    """A message that has an id."""

    id: str


class NodeResources(t.Protocol):
    """The capacity that a node registered with."""

    cpu_cores: int
    memory_bytes: int


class NodeRecord(t.Protocol):
    """A Node message: a registered worker or manager."""

    id: str
    role: str
    address: str
    resources: NodeResources
    status: str
    labels: Mapping[str, str]
    last_heartbeat: Timestamp
    created_at: Timestamp


class RestartPolicy(t.Protocol):
    condition: str


class ServiceRecord(t.Protocol):
    """A Service message."""

    id: str
    name: str
    image: str
    replicas: int
    mode: str
    env: Mapping[str, str]
    command: t.Sequence[str]
    restart_policy: RestartPolicy
    stop_timeout: int
    created_at: Timestamp
    updated_at: Timestamp

    def SerializeToString(self) -> bytes: ...  # noqa: N802  # pylint: disable=invalid-name


class ContainerRecord(t.Protocol):
    """A Container message: the manager's record of one replica."""

    id: str
    service_id: str
    service_name: str
    node_id: str
    runtime_container_id: str
    desired_state: str
    actual_state: str
    image: str
    command: t.Sequence[str]
    error: str
    created_at: Timestamp

    def ByteSize(self) -> int: ...  # noqa: N802  # pylint: disable=invalid-name


class RaftServer(t.Protocol):
    """A ClusterServer message: one member of the Raft cluster."""

    id: str
    address: str
    suffrage: str


class ClusterInfo(t.Protocol):
    """The reply to GetClusterInfo."""

    leader_id: str
    leader_addr: str
    servers: Sequence[RaftServer]
