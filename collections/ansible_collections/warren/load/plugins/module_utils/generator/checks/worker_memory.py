# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Predict how many containers each worker gets, and whether its memory holds them."""

from __future__ import annotations

import collections
import dataclasses
import math
import typing as t

from ...api.known_defects import PLACEMENT
from ...records.cluster_view import MemoryNeed
from ...records.host_report import memory_for_containers

if t.TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from ...records.host_report import HostFacts


class SpreadClaim(t.TypedDict):
    """The claim that a build spreads replicas over the workers."""

    trusted: bool  # false if the user's own workloads would suffer if the claim were wrong
    lost: int  # how many workers a fault takes away


@dataclasses.dataclass(frozen=True)
class Forecast:
    """Where the ``replicas`` will run. Each worker also gets ``per_node`` containers of global services."""

    workers: Sequence[str]
    replicas: int
    per_node: int
    spread: SpreadClaim | None

    @property
    def first_worker(self) -> str:
        """The ready node whose id sorts first, on which v1.6.0 puts all replicas."""
        return min(self.workers)

    def share_of(self, nodes: Sequence[str]) -> float:
        """Return the largest share of the replicas that these nodes may get together."""
        if self.first_worker in nodes and not (self.spread and self.spread["trusted"]):
            return 1.0
        return min(1.0, len(nodes) / max(1, len(self.workers) - self.spread["lost"])) if self.spread else 0.0

    def containers_on(self, nodes: Sequence[str]) -> int:
        return math.ceil(round(self.share_of(nodes) * self.replicas, 6)) + self.per_node * len(nodes)

    def by_machine(self, hosts: Mapping[str, HostFacts]) -> list[list[str]]:
        """Group the workers that get containers by kernel, since hosts such as namespaces share its memory."""
        machines = collections.defaultdict(list)
        for node in sorted(hosts.keys() & self.workers):
            if self.per_node or self.share_of([node]):
                machines[hosts[node].get("machine", node)].append(node)
        return list(machines.values())

    def tightest_fit(self, hosts: Mapping[str, HostFacts], container_mb: float) -> MemoryNeed:
        """Return the memory need of the machine that fills up first. ``hosts`` is keyed by node id."""
        needs = []
        for nodes in self.by_machine(_by_memory(hosts)) if container_mb else ():
            if (free_mb := memory_for_containers(hosts[nodes[0]])) is not None:
                need = MemoryNeed(
                    name=nodes[0], needed=round(self.containers_on(nodes) * container_mb), available=free_mb
                )
                if len(nodes) > 1:
                    need["workers"] = len(nodes)
                if self.spread:
                    need["share"] = self.share_of(nodes)
                needs.append(need)
        return min(needs, key=lambda need: need["available"] / max(1, need["needed"]), default=MemoryNeed())

    def assumption(self, hosts: Mapping[str, HostFacts]) -> str:
        """Return the sentences on placement that follow a refusal, with a space before them, if placement matters."""
        regrouped_hosts = _by_memory(hosts)
        memories = {regrouped_hosts.get(node, {}).get("machine", node) for node in self.workers}
        if not self.replicas or len(memories) == 1 or (self.spread and self.spread["trusted"]):
            return ""
        if not self.spread:
            return f" {PLACEMENT.assumption}"
        return (
            " Despite warren_load_fixed, this assumes that all new replicas land on one worker, because these "
            "playbooks did not start the cluster, it has services of your own, or the base of a comparison must carry "
            "the load too."
        )


def _by_memory(hosts: Mapping[str, HostFacts]) -> dict[str, HostFacts]:
    """Treat each host that has its own memory, and each cgroup with a limit, as a separate machine."""
    regrouped = dict(hosts)
    for node, host in hosts.items():
        if "_memory_group" in host:
            regrouped[node] = {**host, "machine": f"{host['machine']}/{host['_memory_group']}"}
        elif host.get("own_memory"):
            regrouped[node] = {**host, "machine": host["process_space"]}
    return regrouped


def holder(need: MemoryNeed) -> str:
    """Return the name of the worker, or a description of the shared machine, that ``need`` refers to."""
    return f"the machine that {need['workers']} workers share" if "workers" in need else need["name"]


def shortage(need: MemoryNeed, container_mb: float) -> str:
    """Return a sentence if the containers do not fit, or else ""."""
    if not need or need["needed"] <= need["available"]:
        return ""
    subject = holder(need).capitalize() if "workers" in need else need["name"]
    return (
        f"{subject} has {need['available']} MB of memory left, and {round(need['needed'] / container_mb)} containers "
        f"of {container_mb:g} MB each need {need['needed']} MB."
    )
