# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let a fault hit the nodes that the user started. They have no pid file, and the inventory lacks their node ids."""

from __future__ import annotations

from ...module_utils.node.faults.kind import NodeSelector
from ...module_utils.records.host_report import node_id
from ..settings import fault_plans
from ..settings.model import FaultPlan, ManagerConfig
from .node_map import NodeMap


def with_unmanaged_nodes(plan: FaultPlan, nodes: NodeMap, managers: list[ManagerConfig]) -> FaultPlan:
    """Return the plan with the targets that were found on the hosts."""
    if not nodes.unmanaged:
        return plan
    names = {target["process"]: target["name"] for target in plan["candidates"]}
    if plan["role"] == "worker":
        names |= {name: node_id(found) for name, found in nodes.unmanaged.items() if found["kind"] == "worker"}
    targets = fault_plans.candidates(plan, nodes.samplers, names, managers)
    sampled = {process["name"]: process for sampler in nodes.samplers for process in sampler["processes"]}
    for target in targets:
        if found := nodes.unmanaged.get(target["process"]):
            addresses = sampled[target["process"]]["api_addresses"]
            target["ask"]["_node"] = NodeSelector(kind=found["kind"], api_addresses=addresses, name=node_id(found))
    return plan | {"candidates": targets}
