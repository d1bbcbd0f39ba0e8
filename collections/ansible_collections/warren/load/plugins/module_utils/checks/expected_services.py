# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reconstruct the expected state of a run's services from its journal.

PRIVATE to the collection. Times are Unix times, and infinite for events that have not happened.
"""

from __future__ import annotations

import dataclasses
import math
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.run_names import index_of
from ansible_collections.warren.load.plugins.module_utils.common.workload import GLOBAL, Kind, Workload, workload
from ansible_collections.warren.load.plugins.module_utils.engine.journal import BEGINS, ENDED

from .events import CREATING_PHASES, EDITED, LOST, UNDELETED, intact

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping

USER_TASKS_PHASE = "tasks"  # the phase name that the journal records for a step that runs the user's own Ansible tasks
UPDATING_PHASES = ("scale", "rolling_update")
EDITABLE = ("replicas", "image", "env")
FAULT_PHASES = ("fault_target", "recovery")


@dataclasses.dataclass
class Service:
    """A service whose creation Warren acknowledged.

    ``fields`` holds the service's expected field values according to the journal. It has only the names of
    environment variables. It omits the command, whose loss is the known defect `commands` (see defect_signs.py).
    ``resent`` is true if the create request was sent more than once, in which case a duplicate service may not be a bug
    in Warren.
    """

    name: str
    id: str
    fields: dict[str, object]
    acknowledged: float
    resent: bool = False
    delete_sent: float = math.inf
    deleted: float = math.inf
    has_command: bool = False
    kind: Kind | None = None


class ExpectedServices:
    """The services that should exist according to the journal.

    ``services`` holds them by id. ``updates_began`` is when the run began to update services; after that time, their
    fields may differ from the expected values. ``faults`` is true if the run injects faults.

    A service is omitted if Warren lost its create or delete. Otherwise, one lost write would also be counted as a
    series of wrong replies.
    """

    def __init__(self, events: Iterable[Mapping[str, t.Any]]) -> None:
        self.services: dict[str, Service] = {}
        self.updates_began = math.inf
        self.faults = False
        self._running_tasks: dict[str, float] = {}  # when each unfinished step of the user's began, by step
        self._requested_fields: dict[str, dict[str, object]] = {}
        self._workloads: dict[str, list[tuple[range | None, Workload]]] = {}
        for event in intact(events):
            self._apply_event(event)
        # Until a user's step has ended, it is unknown which services it changes.
        self.updates_began = min([self.updates_began, *self._running_tasks.values()])
        self.by_name = {service.name: service for service in self.services.values()}

    def _apply_event(self, event: Mapping[str, t.Any]) -> None:
        kind, phase, event_time = event["event"], event.get("phase", ""), float(event["t"])
        self.faults = self.faults or phase in FAULT_PHASES
        if phase in UPDATING_PHASES:
            self.updates_began = min(self.updates_began, event_time)
        if kind == BEGINS and phase in CREATING_PHASES:
            self._workloads.setdefault(phase, []).append(_workload(event["options"]))
        elif kind in ("create", "probe"):
            self._requested_fields[event["service"]] = self._fields(event)
        elif kind in ("created", "found", "probed") and event["id"]:
            name, resent = event["service"], event.get("attempts") != 1
            fields = self._requested_fields.pop(name, {})
            has_command = bool(fields.pop("command", None))
            self.services[event["id"]] = Service(
                name, event["id"], fields, event_time, resent, has_command=has_command, kind=self._kind(event)
            )
        elif kind == BEGINS and phase == USER_TASKS_PHASE:
            self._running_tasks[event.get("step", "")] = event_time
        elif kind == ENDED and phase == USER_TASKS_PHASE:
            self._running_tasks.pop(event.get("step", ""), None)
        elif kind == EDITED:
            for service in filter(None, map(self.services.get, event["ids"])):
                service.fields = {key: value for key, value in service.fields.items() if key not in EDITABLE}
        elif kind in (LOST, UNDELETED):
            for service_id in event["services"]:
                self.services.pop(service_id, None)
        elif kind in ("delete", "deleted"):
            for service in filter(None, map(self.services.get, event["ids"])):
                service.delete_sent = min(service.delete_sent, event_time)
                if kind == "deleted":
                    service.deleted = min(service.deleted, event_time)

    def _fields(self, event: Mapping[str, t.Any]) -> dict[str, object]:
        fields = {key: event[key] for key in ("replicas", "image") if key in event}
        if event.get("mode") == GLOBAL:
            del fields["replicas"]  # the journal has the number of nodes there
        if (kind := self._kind(event)) is None:
            return fields
        return {"image": kind.image, "mode": kind.mode, "env": sorted(kind.env), "command": kind.command, **fields}

    def _kind(self, event: Mapping[str, t.Any]) -> Kind | None:
        number = index_of(event["service"])
        for numbers, phase_workload in reversed(self._workloads.get(event.get("phase", ""), [])):
            if number and (numbers is None or number in numbers):
                return phase_workload.of(number)
        return None

    def ids_of(self, is_wanted: Callable[[Kind], bool]) -> set[str]:
        """Return the ids of the services of certain kinds."""
        return {service.id for service in self.services.values() if service.kind and is_wanted(service.kind)}


def deleted_services(events: Iterable[Mapping[str, t.Any]]) -> dict[str, str]:
    """Return the names of the services that the run has deleted, by id. Their containers may still run."""
    services = ExpectedServices(events).services.values()
    return {service.id: service.name for service in services if service.delete_sent < math.inf}


def _workload(options: Mapping[str, t.Any]) -> tuple[range | None, Workload]:
    """Return the range of service numbers and the Workload that a phase's options describe.

    The range is None if the options apply to all services.
    """
    numbers = range(options["first"], options["first"] + options["services"]) if "first" in options else None
    kinds = options.get("kinds") or ""
    if isinstance(kinds, str):
        return numbers, workload(kinds, options["image"], options["replicas"])
    return numbers, Workload([Kind(**kind) for kind in kinds])
