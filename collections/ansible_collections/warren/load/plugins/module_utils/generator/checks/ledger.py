# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ledger of a run's writes to services, built from its journal. All checks of writes and replies ask it.

It omits the timed calls of UpdateService, which write a value that the service already has, and the run's claim.
"""

from __future__ import annotations

import math
import typing as t

from ...records import events as ev
from ...records.digest import MAX_DISORDER, digest_of
from ...records.run_names import index_of
from ..workload import GLOBAL, REPLICATED, Kind, Workload
from .writes import ACKNOWLEDGED, AMBIGUOUS, CREATE, DELETE, REFUSED, UPDATE, Write, WrittenService

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterable

    from ...records.journal import Journal
    from .fields import Fields

USER_TASKS_PHASE = "tasks"  # the phase name that the journal records for a step that runs the user's own Ansible tasks
FAULT_PHASES = ("fault_target", "recovery")
_ANY_EDIT: Fields = dict.fromkeys(("replicas", "image", "env"))


class Ledger:
    """``by_name`` has the last service of each name that the run tried to create, and ``by_id`` all that got an id.

    ``services`` is ``by_id`` without the canaries and without the services whose create or delete Warren has lost.
    Otherwise one lost write would also count as a series of wrong replies.
    """

    def __init__(self, events: Iterable[ev.Event] = ()) -> None:
        self.by_name: dict[str, WrittenService] = {}
        self.by_id: dict[str, WrittenService] = {}
        self.services: dict[str, WrittenService] = {}
        self.faults = False  # whether the run injects faults
        self._unanswered: dict[str, tuple[WrittenService, Write]] = {}
        self._running_tasks: dict[str, float] = {}  # when each unfinished step of the user's began
        self._workloads: dict[str, list[tuple[range | None, Workload]]] = {}
        self._last_time = -math.inf
        for event in events:
            self.apply(event)
        # Until a user's step has ended, it is unknown which services it changes.
        for began in self._running_tasks.values():
            self._add(self.services, Write(UPDATE, _ANY_EDIT, began))

    @classmethod
    def of(cls, journal: Journal, shown: Iterable[str] = ()) -> Ledger:
        """Return the ledger of a running step. It lacks the services that are long gone, unless they are ``shown``."""
        return cls(digest_of(journal, shown).events)

    def ids_of(self, is_wanted: Callable[[Kind], bool]) -> set[str]:
        """Return the ids of the services of certain kinds."""
        return {service.id for service in self.services.values() if service.kind and is_wanted(service.kind)}

    def deleted(self) -> dict[str, str]:
        """Return the names of the services whose delete was sent, by id. Their containers may still run."""
        return {service.id: service.name for service in self.services.values() if service.delete_sent < math.inf}

    def canaries(self, step: str) -> list[WrittenService]:
        """Return the canaries that a step created."""
        return [service for service in self.by_name.values() if service.create.step == step]

    def apply(self, event: ev.Event) -> None:
        now = event.t
        self._follow_clock(now)
        self.faults = self.faults or event.phase in FAULT_PHASES
        match event:
            case ev.WriteSent():
                self._apply_write(event, now)
            case ev.WriteAnswered() if event.key in self._unanswered:
                service, write = self._unanswered.pop(event.key)
                write.error = event.error
                self._answer(service, write, event.outcome, event.id, now)
            case ev.CreateSent() | ev.ProbeSent():
                self._apply_create(event, now)
            case ev.CreateOutcome():
                self._apply_outcome(event, now)
            case ev.LoadBegins():
                self._workloads.setdefault(event.phase, []).append(_workload(event.options))
            case ev.Begins() if event.phase == USER_TASKS_PHASE:
                self._running_tasks[event.step] = now
            case ev.Ended() if event.phase == USER_TASKS_PHASE:
                self._running_tasks.pop(event.step, None)
            case _:
                self._apply_change(event, now)

    def _follow_clock(self, now: float) -> None:
        """If the clock was set back, let the earlier writes be in effect from now on."""
        if self._last_time - now > MAX_DISORDER:
            for service in self.by_id.values():
                for write in service.writes:
                    write.sent = min(write.sent, now)
        self._last_time = now

    def _apply_write(self, event: ev.WriteSent, now: float) -> None:
        write = Write(event.kind, event.fields, now, step=event.step, manager=event.manager)
        if write.kind == CREATE:
            self.by_name[event.name] = WrittenService(event.name, [])
        service = self.by_name[event.name] if write.kind == CREATE else self.by_id.get(event.id)
        if service:
            service.writes.append(write)
            self._unanswered[event.key] = service, write

    def _answer(self, service: WrittenService, write: Write, outcome: str, service_id: str, now: float) -> None:
        write.outcome = outcome
        write.answered = now
        if write.kind == CREATE and service_id:
            service.id = service_id
            self.by_id[service_id] = service
            if not service.is_canary:
                self.services[service_id] = service

    def _apply_create(self, event: ev.CreateSent | ev.ProbeSent, now: float) -> None:
        service = self.by_name.get(event.service)
        if service is None or service.id:
            service = self._add_service(event.service, event.phase, now)
        service.create.fields |= _requested_fields(event, service.kind)
        service.create.outcome = AMBIGUOUS

    def _apply_outcome(self, event: ev.CreateOutcome, now: float) -> None:
        service = self.by_name.get(event.service) or self._add_service(event.service, event.phase, -math.inf)
        is_acknowledged = isinstance(event, ev.Created) or (isinstance(event, ev.Probed) and event.id)
        outcome = ACKNOWLEDGED if is_acknowledged else REFUSED if isinstance(event, ev.CreateFailed) else AMBIGUOUS
        service.create.retried = event.attempts != 1 or outcome == AMBIGUOUS
        service.create.error = event.error
        self._answer(service, service.create, outcome, event.id, now)

    def _add_service(self, name: str, phase: str, sent: float) -> WrittenService:
        create = Write(CREATE, {"name": name}, sent, retried=True)
        self.by_name[name] = WrittenService(name, [create], kind=self._kind(name, phase))
        return self.by_name[name]

    def _apply_change(self, event: ev.Event, now: float) -> None:
        match event:
            case ev.DeleteSent():
                self._add(event.ids, Write(DELETE, {}, now))
            case ev.Deleted():
                for service in filter(None, map(self.by_id.get, event.ids)):
                    service.writes.append(Write(DELETE, {}, min(now, service.delete_sent), now, ACKNOWLEDGED))
            case ev.Edited():
                self._add(event.ids, Write(UPDATE, _ANY_EDIT, event.since, now))
            case ev.LostWrites():
                for service_id in event.services:
                    self.services.pop(service_id, None)

    def _add(self, service_ids: Iterable[str], write: Write) -> None:
        for service in filter(None, map(self.by_id.get, service_ids)):
            service.writes.append(write)

    def _kind(self, name: str, phase: str) -> Kind | None:
        number = index_of(name)
        for numbers, phase_workload in reversed(self._workloads.get(phase, [])):
            if number and (numbers is None or number in numbers):
                return phase_workload.of(number)
        return None


def _requested_fields(event: ev.CreateSent | ev.ProbeSent, kind: Kind | None) -> Fields:
    """Return the fields of a create, without the command, whose loss is the known defect `commands`."""
    fields: Fields = {"replicas": event.replicas} if isinstance(event, ev.CreateSent) and event.mode != GLOBAL else {}
    if kind is None:
        return fields
    return {"image": kind.image, "mode": kind.mode, "env": dict.fromkeys(kind.env), **kind.limit_fields(), **fields}


def _workload(options: ev.LoadOptions) -> tuple[range | None, Workload]:
    """Return the service numbers that a phase's options apply to (None for all), and their Workload."""
    numbers = None if options.first is None else range(options.first, options.first + (options.services or 0))
    return numbers, Workload([_kind_of(kind) for kind in options.kinds] or [Kind(options.image, options.replicas)])


def _kind_of(kind: ev.JournaledKind) -> Kind:
    return Kind(
        kind.image,
        kind.replicas,
        env=dict.fromkeys(kind.env, ""),
        command=list(kind.command),
        weight=1 if kind.weight is None else kind.weight,
        mode=kind.mode or REPLICATED,
        failing=kind.failing,
        bystander=kind.bystander,
        temporary=kind.temporary,
        _limits=kind._limits or 0,
    )
