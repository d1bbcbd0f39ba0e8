# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ways to choose the service or node that is the example of a missed objective."""

from __future__ import annotations

import math
import typing as t
from collections.abc import Callable, Iterable, Sequence

from ....module_utils.api.errors import without_ids
from ....module_utils.generator.checks.invariants import Changes
from ....module_utils.generator.checks.writes import ACKNOWLEDGED, WrittenService
from ....module_utils.judge.cause_evidence import objective_id
from ....module_utils.judge.model import Judgement
from ....module_utils.records.measurements.tree import Measurements
from ...measure.calls.replay import Replay

AFTERMATH = 12.0  # seconds after a container's unexpected start or end in which Warren reacts to it


class Example(t.NamedTuple):
    """Its history matters from ``since`` until ``until``. With ``counted``, it ends with a count of its records."""

    service: WrittenService | None = None
    node: str = ""
    since: float = -math.inf
    until: float = math.inf
    counted: bool = False
    found: bool | None = None  # whether the check of the writes found the service, if that is what was wrong
    containers: bool = True  # False if only the service's own record was wrong


class Missed(t.NamedTuple):
    judgement: Judgement
    measurements: Measurements
    replay: Replay

    @property
    def step(self) -> str:
        return self.judgement.get("step") or ""

    def named(self, names: Iterable[str]) -> WrittenService | None:
        return next(filter(None, map(self.replay.ledger.by_name.get, names)), None)


def unsettled_service(*phases: str) -> Callable[[Missed], Example | None]:
    """Return a chooser of a service that did not have its containers when the step of one of these phases ended."""

    def chooser(miss: Missed) -> Example | None:
        replay = miss.replay
        for since, until in filter(None, map(replay.span_of, filter(None, (miss.step, *phases)))):
            services = [service for service in replay.ledger.services.values() if service.delete_sent > until]
            services = [service for service in services if service.kind and not service.kind.failing]
            unsettled = [service for service in services if not _is_settled(service, until, miss)]
            if unsettled:
                # A global service has no fixed size, so another is the simpler example.
                simplest = min(unsettled, key=lambda service: "replicas" not in service.create.fields)
                return Example(simplest, since=since, until=until, counted=True)
        return None

    return chooser


def _is_settled(service: WrittenService, moment: float, miss: Missed) -> bool:
    replay = miss.replay
    images = [write.fields["image"] for write in service.writes_of("image") if write.sent <= moment]
    image = images[-1] if images and objective_id(miss.judgement) == "update-finished" else None
    killed = {name for name, (since, _until) in replay.history.killed.items() if since <= moment}
    dead_nodes = {fault.target for fault in miss.measurements.faults.faults if fault.end is None}
    dead_nodes |= {node for node, status in replay.nodes_at(moment).items() if status != "ready"}
    running = [
        record
        for record in replay.records_at(service, moment)
        if record.is_running and record.id not in killed and record.node not in dead_nodes
    ]
    is_updated = all(image in (None, record.state.image) for record in running)
    return is_updated and len(running) == replay.wanted_at(service, moment)


def first_changed(miss: Missed) -> Example | None:
    """Choose the service in which a container first ended or appeared without a reason."""
    history = miss.replay.history
    candidates = (Changes.of(history, service) for service in history.services.values() if not service.failing)
    first = min(candidates, key=lambda changes: changes.order, default=None)
    if not (first and first.moments):
        return None
    chosen = miss.replay.ledger.by_id[first.service.id]
    until = min(first.moments[-1] + AFTERMATH, chosen.delete_sent - 0.001)
    return Example(chosen, since=first.moments[0] - AFTERMATH, until=until, counted=True)


def refused_write(miss: Missed) -> Example | None:
    errors = {text for row in miss.measurements.rpcs.rows if row.refused for text in row.errors}
    errors.update(miss.measurements.create.causes)
    # The load's own creates have an objective of their own.
    wants_canary = objective_id(miss.judgement) == "calls-refused"
    for service in sorted(miss.replay.ledger.by_name.values(), key=lambda service: service.is_canary != wants_canary):
        for write in service.writes:
            if write.outcome != ACKNOWLEDGED and not errors.isdisjoint((write.error, without_ids(write.error))):
                return Example(service, until=write.last_heard)
    return None


def of_container(id_in: Callable[[Measurements], str]) -> Callable[[Missed], Example | None]:
    def chooser(miss: Missed) -> Example | None:
        container = miss.replay.history.containers.get(id_in(miss.measurements))
        if container is None:
            return None
        service = miss.replay.ledger.by_id[container.service.id]
        return Example(service, since=container.ended or -math.inf, until=service.delete_sent - 0.001)

    return chooser


def of_node(names_in: Callable[[Measurements], Sequence[str]]) -> Callable[[Missed], Example | None]:
    def chooser(miss: Missed) -> Example | None:
        names = names_in(miss.measurements)
        return Example(node=names[0]) if names else None

    return chooser
