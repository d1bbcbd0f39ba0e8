# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Track a run's services as its steps create, change and delete them."""

from __future__ import annotations

import dataclasses
import typing as t

from ...module_utils.generator.workload import GLOBAL
from ..settings.model import Settings


class StepError(Exception):
    """Raised if a step cannot run. The message says how to fix it, and ``setting`` names the faulty setting, if any."""

    def __init__(self, message: str, setting: str = "") -> None:
        super().__init__(message)
        self.setting = setting


class SettingsError(Exception):
    """Raised if the run's settings contradict each other. Unlike StepError, it does not point to a scenario line."""


class ServiceBatch(t.NamedTuple):
    """The services that one create step creates."""

    first: int
    settings: Settings


@dataclasses.dataclass
class ServiceGroup:
    """Services that have the same number of replicas."""

    services: int
    initial_replicas: int
    replicas: int
    resizable: bool = True  # false for global services, whose "replicas" are the nodes
    bystander: bool = False
    temporary: bool = False


@dataclasses.dataclass
class PlannedLoad:
    """The services that exist at one point of a scenario."""

    next_number: int = 1
    batches: list[ServiceBatch] = dataclasses.field(default_factory=list)
    groups: list[ServiceGroup] = dataclasses.field(default_factory=list)
    awaited: int = 0  # how many of the batches an await step has already waited for
    changed_by: str = ""  # the name of the phase that modified the services after their creation, if any

    @property
    def containers(self) -> int:
        return sum(group.services * group.replicas for group in self.groups)

    def require_running(self, phase: str) -> None:
        if self.awaited < len(self.batches):
            raise StepError(f"`{phase}` needs running containers: add an `await` step before it.")

    def add(self, settings: Settings) -> None:
        """Add a batch of services."""
        self.batches.append(ServiceBatch(self.next_number, settings))
        self.next_number += settings["services"]
        for kind in (kind for kind in settings.get("kinds_shown", ()) if not kind.get("failing")):
            size = settings["nodes"] if kind.get("mode") == GLOBAL else kind["replicas"]
            roles = kind.get("bystander", False), kind.get("temporary", False)
            self.groups.append(ServiceGroup(kind["services"], size, size, kind.get("mode") != GLOBAL, *roles))
        if not settings.get("kinds_shown"):
            self.groups.append(ServiceGroup(settings["services"], settings["replicas"], settings["replicas"]))

    def clear(self) -> None:
        """Forget all services. Services that are added later continue the numbering."""
        self.batches, self.groups, self.awaited, self.changed_by = [], [], 0, ""


@dataclasses.dataclass
class Demand:
    """The totals that a run's steps need from the cluster and the disk, such as services, containers and samples."""

    services: int = 0
    containers: int = 0
    # The number of containers ever created. Warren keeps their records even after their service is deleted.
    created: int = 0
    added_by_resizing: int = 0  # the maximum number of containers that resizing adds
    calls: int = 0  # the number of calls that are stored as samples
    polls: int = 0  # the most outage polls that one step schedules
    replaced: int = 0  # the number of services that churn replaces
    hold: float = 0.0  # the total seconds for which the load is held
    profile_interval: float = 0.0  # seconds between heap profiles, if a step has its own interval
    per_node: int = 0  # the number of containers that global services ever create on each node

    @property
    def records(self) -> int:
        """The number of container records that Warren holds when the cleanup starts."""
        return self.created + self.added_by_resizing

    def add(self, services: int, containers: int) -> None:
        self.services += services
        self.containers += containers
        self.created += containers
