# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Types for the results of the ``evidence`` and ``cluster_info`` modules."""

from __future__ import annotations

import typing as t

from ....module_utils.node.inspection.diagnostics import HostState
from ....module_utils.node.symptoms import Symptom


class HostEvidence(HostState, total=False):
    """The state of a host. If it could not be reached or read, it has only ``error`` and ``reached``."""

    error: str
    reached: bool


class NodeStatus(t.TypedDict):
    name: str
    status: str
    heartbeat_age: float | None
    containers: dict[str, int]  # counts by state
    held: object


class ManagerStatus(t.TypedDict):
    name: str
    reachable: bool


class ClusterStatus(t.TypedDict, total=False):
    """The state of the cluster. If the cluster did not respond, it has only the keys of a failure."""

    msg: str
    _symptom: Symptom
    _causes: str  # what may keep the generator from a manager that runs
    leader: str | None
    managers: list[ManagerStatus]
    voters: list[object]
    node_list: list[NodeStatus]
    _leader_ahead: float  # the seconds that were added to the ages, because the leader's clock is ahead
    workers_ready: list[str]
    services: int
    orphans: int
    ended: dict[str, float]  # maps the id of each container that has ended to the seconds since its creation
