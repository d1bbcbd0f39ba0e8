# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that a step changes only what it writes.

A step that resizes, updates or deletes services, or kills containers, compares the services' records before and after,
and journals what else has changed. The final checks add the containers that stopped or appeared unexpectedly during the
step. That must wait until then, because a concurrent fault journals the changes that it excuses only when it ends.
"""

from __future__ import annotations

import dataclasses
import math
import time
import typing as t
from collections import defaultdict

from ...api.errors import WarrenError
from ...records.events import Compared, Event
from ...records.measurements.checks import Harm, SideEffects
from ..polling.retries import Retries
from .container_history import RunHistory
from .fields import FieldDifference, differences, fields_of
from .invariants import MOST_EXAMPLES, extra_containers, indexes
from .ledger import Ledger

if t.TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Mapping, Sequence

    from google.protobuf.message import Message

    from ...records.messages import ServiceRecord
    from ..engine.reporter import Reporter
    from ..polling.observing import Observer
    from .writes import WrittenService

_TIMESTAMPS = ("created_at", "updated_at")
MAX_PROMPTING_PHASES = 2  # containers that change during more kinds of step than this would change without any


class Baseline:
    """The run's services just before a step writes to those with the ids ``written``."""

    def __init__(self, services: Sequence[ServiceRecord], written: Collection[str]) -> None:
        self._services = services
        self._written = sorted(written)
        self.since = time.time()

    async def compare(self, leader: Observer, reporter: Reporter) -> None:
        """List the services again, and journal the changes that no write explains. Without a list, none is judged."""
        try:
            current_by_id = {service.id: service for service in await Retries(reporter)(leader.services)}
        except WarrenError:
            return
        known = Ledger.of(reporter.journal).services
        altered, gone = {}, []
        values: dict[str, list[FieldDifference]] = {}
        for old in self._services:
            if old.id not in known or known[old.id].delete_sent < math.inf:
                continue
            if old.id not in current_by_id:
                gone.append(old.id)
            elif fields := self._unwritten_changes(known[old.id], old, current_by_id[old.id]):
                altered[old.id] = fields
                values[old.id] = list(differences(current_by_id[old.id], fields_of(old, fields)))
        reporter.event(
            Compared(
                step=reporter.step, since=self.since, ids=self._written, altered=altered, values_=values, gone=gone
            )
        )

    def _unwritten_changes(self, service: WrittenService, old: ServiceRecord, new: ServiceRecord) -> list[str]:
        """Fields that were unset are ignored, except env, as Warren may fill them in."""
        names = {"env", *(field.name for field, _value in t.cast("Message", old).ListFields())} - {*_TIMESTAMPS}
        changed = sorted(name for name in names if getattr(old, name) != getattr(new, name))
        return [name for name in changed if all(write.answered < self.since for write in service.writes_of(name))]


def by_step(events: Sequence[Event], history: RunHistory) -> dict[str, SideEffects]:
    """Return the side effects of each step that compared the services."""
    steps = [event for event in events if isinstance(event, Compared)]
    if not steps:
        return {}
    harms = {step.step: sorted(_harms(history, step), key=lambda harm: harm.written) for step in steps}
    restless = _restless_services(history, steps, harms)
    effects: dict[str, SideEffects] = {}
    for step in steps:
        rows = harms[step.step]
        prompted = (harm.service for harm in rows if harm.gone or harm.fields or harm.service not in restless)
        effects[step.step] = SideEffects(
            harmed=len(rows),
            examples=rows[:MOST_EXAMPLES],
            phase=step.phase,
            prompted=indexes(prompted),
        )
    return effects


def _restless_services(history: RunHistory, steps: Sequence[Compared], harms: Mapping[str, list[Harm]]) -> set[str]:
    """Return the names of the services whose containers changed before the first step, or whatever the step."""
    phases: dict[str, set[str]] = defaultdict(set)
    for step in steps:
        for harm in harms[step.step]:
            phases[harm.service].add(step.phase)
    restless = {name for name, harming in phases.items() if len(harming) > MAX_PROMPTING_PHASES}
    first_step = min(step.since for step in steps)
    for service in history.services.values():
        earlier = dataclasses.replace(
            service, containers=[container for container in service.containers if container.came < first_step]
        )
        stopped = any(
            container.ended and container.ended < first_step for container in history.unexcused_stops(service)
        )
        if stopped or extra_containers(history, earlier):
            restless.add(service.name)
    return restless


def _harms(history: RunHistory, step: Compared) -> Iterator[Harm]:
    def is_during_step(moment: float | None) -> bool:
        return moment is not None and step.since <= moment <= step.t

    written_ids, gone_ids = set(step.ids), set(step.gone)
    for service in history.services.values():
        if service.failing:
            continue
        stops = history.unexcused_stops(service)
        # Do not count a stopped container's replacement as another side effect, of this step or of the next.
        extra = 0 if stops else extra_containers(history, service).total()
        arrivals = (container.came for container in service.containers)
        unexcused_arrivals = sum(is_during_step(came) and not history.may_change(service, came) for came in arrivals)
        harm = Harm(
            service=service.name,
            written=service.id in written_ids,
            gone=service.id in gone_ids,
            fields=step.altered.get(service.id, []),
            stopped=sum(is_during_step(container.ended) for container in stops),
            added=min(extra, unexcused_arrivals),
        )
        if harm.gone or harm.fields or harm.stopped or harm.added:
            yield harm
