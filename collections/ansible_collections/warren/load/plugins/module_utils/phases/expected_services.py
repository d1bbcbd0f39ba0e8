# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read from a run's journal when each service was acknowledged, changed and deleted, and with which fields.

PRIVATE to the collection. Times are Unix times, and infinite for events that have not happened.
"""

from __future__ import annotations

import dataclasses
import math
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.run_names import index_of
from ansible_collections.warren.load.plugins.module_utils.engine.journal import BEGINS

from .workload import Kind, Workload, workload

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

OWN_TASKS = "tasks"  # the phase of a step that runs a user's tasks
UPDATING_PHASES = ("scale", "rolling_update", OWN_TASKS)
FAULT_PHASES = ("fault_target", "recovery")
# These journal events list, by id, the services whose acknowledged create or delete had no effect.
LOST, UNDELETED = "lost", "undeleted"
# This journal event marks a period (``since`` to ``until``) in which container changes are not violations.
# An excused period whose ``until`` is null lasts until the next such period ends, or else until the run ends.
# If an "excused" event lists service ids in ``services``, only the containers of those services may change.
EXCUSED = "excused"


@dataclasses.dataclass
class Service:
    """A service whose create Warren acknowledged.

    ``fields`` holds the values that the service should have, as far as the journal tells. It omits the values of
    environment variables, and ``command``, which Warren accepts but does not store. ``resent`` means that the create
    was sent more than once, so a duplicate of this service may not be Warren's fault.
    """

    name: str
    id: str
    fields: dict[str, object]
    acknowledged: float
    resent: bool = False
    delete_sent: float = math.inf
    deleted: float = math.inf


class Expected:
    """The services that should exist according to the journal. ``services`` holds them by id.

    ``updates_began`` is the time at which the run began to change services, so later replies may show other field
    values. ``faults`` is true if the run injects faults. A service whose create or delete was lost is left out, so that
    the replies which reflect the loss do not count as wrong too.
    """

    def __init__(self, events: Iterable[Mapping[str, t.Any]]) -> None:
        self.services: dict[str, Service] = {}
        self.updates_began = math.inf
        self.faults = False
        self.recovered = math.inf  # when the cluster recovered from the latest fault
        self._requested_fields: dict[str, dict[str, object]] = {}
        self._workloads: dict[str, list[tuple[range | None, Workload]]] = {}
        for event in events:
            try:
                self._apply_event(event)
            except (KeyError, TypeError, ValueError):
                continue  # skip a damaged event
        self.by_name = {service.name: service for service in self.services.values()}

    def _apply_event(self, event: Mapping[str, t.Any]) -> None:
        kind, phase, when = event["event"], event["phase"], float(event["t"])
        self.faults = self.faults or phase in FAULT_PHASES
        if phase in UPDATING_PHASES:
            self.updates_began = min(self.updates_began, when)
        if kind == BEGINS and phase in ("create", "hold"):
            self._workloads.setdefault(phase, []).append(_workload(event["options"]))
        elif kind in ("create", "probe"):
            self._requested_fields[event["service"]] = self._fields(event)
        elif kind in ("created", "found", "probed") and event["id"]:
            name, resent = event["service"], event.get("attempts") != 1
            self.services[event["id"]] = Service(name, event["id"], self._requested_fields.pop(name, {}), when, resent)
        elif kind == EXCUSED and phase in FAULT_PHASES:
            self.recovered = float(event["until"] or math.inf)
        elif kind in (LOST, UNDELETED):
            for service_id in event["services"]:
                self.services.pop(service_id, None)
        elif kind in ("delete", "deleted"):
            for service in filter(None, map(self.services.get, event["ids"])):
                service.delete_sent = min(service.delete_sent, when)
                if kind == "deleted":
                    service.deleted = min(service.deleted, when)

    def _fields(self, event: Mapping[str, t.Any]) -> dict[str, object]:
        fields = {key: event[key] for key in ("replicas", "image") if key in event}
        number = index_of(event["service"])
        for numbers, work in reversed(self._workloads.get(event["phase"], [])):
            if number and (numbers is None or number in numbers):
                kind = work.of(number)
                return {"image": kind.image, "mode": "replicated", "env": sorted(kind.env), **fields}
        return fields


def _workload(options: Mapping[str, t.Any]) -> tuple[range | None, Workload]:
    """Return the service numbers that a phase creates (None for any), and their Workload."""
    numbers = range(options["first"], options["first"] + options["services"]) if "first" in options else None
    kinds = options.get("kinds") or ""
    if isinstance(kinds, str):
        return numbers, workload(kinds, options["image"], options["replicas"])
    return numbers, Workload([Kind(**kind) for kind in kinds])
