# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the acknowledged creates and deletes that had no effect.

A list that contradicts the journal may be a wrong reply or the result of a lost write. The leader's GetService decides.
"""

from __future__ import annotations

import contextlib
import time
import typing as t

from ...api.errors import NotFound, WarrenError
from ...api.schema import message
from ...records.events import Event, LostCreates, LostDeletes, LostWrites
from .ledger import Ledger

if t.TYPE_CHECKING:
    from collections.abc import Collection, Iterable

    from ...api.cluster import Cluster
    from ..engine.reporter import Reporter
    from .writes import WrittenService

LEADER_TIMEOUT = 1.0
TIMEOUT = 5.0  # seconds for each GetService


def lost_creates(events: Iterable[Event]) -> dict[str, str]:
    """Return ``{service id: name}`` for the lost creates in the journal: those acknowledged but never stored."""
    return {key: name for event in events if isinstance(event, LostCreates) for key, name in event.services.items()}


async def check_leader(cluster: Cluster, reporter: Reporter) -> None:
    """Fetch the leader's service list, and record any lost writes in the journal. Do nothing if the call fails."""
    listed_at = time.time()
    with contextlib.suppress(WarrenError):
        _name, leader = await cluster.leader(LEADER_TIMEOUT)
        await record_lost_writes(
            cluster, reporter, {service.id for service in (await leader.call("ListServices")).services}, listed_at
        )


async def record_lost_writes(
    cluster: Cluster, reporter: Reporter, listed_ids: Collection[str], listed_at: float
) -> None:
    """Find acknowledged creates and deletes that had no effect, and record them in the journal.

    ``listed_ids`` holds the service ids from a list requested at Unix time ``listed_at``. Writes that had not completed
    by then are ignored.
    """
    services = Ledger.of(reporter.journal, listed_ids).services.values()
    absent = [service for service in services if service.id not in listed_ids and service.create.applied < listed_at]
    suspects: dict[type[LostWrites], list[WrittenService]] = {
        LostCreates: [service for service in absent if service.must_exist],
        LostDeletes: [service for service in services if service.id in listed_ids and service.deleted < listed_at],
    }
    confirmed: dict[type[LostWrites], dict[str, str]] = {LostCreates: {}, LostDeletes: {}}
    try:
        for kind, candidates in suspects.items():
            for service in candidates:
                if await _exists(cluster, service.id) == (kind is LostDeletes):
                    confirmed[kind][service.id] = service.name
                if reporter.stopped():
                    break
    except WarrenError as error:  # stop checking for lost writes, and count the failed call
        reporter.retries[str(error)] += 1
    if confirmed[LostCreates]:
        # Reread the journal, because a concurrent step may have deleted a missing service in the meantime.
        current = Ledger.of(reporter.journal).services
        confirmed[LostCreates] = {
            service_id: name
            for service_id, name in confirmed[LostCreates].items()
            if service_id in current and current[service_id].must_exist
        }
    for kind, names in confirmed.items():
        if names:
            reporter.event(kind(services=names))


async def find_gone(cluster: Cluster, reporter: Reporter, service_ids: Collection[str]) -> set[str]:
    """Return the services that the leader's GetService does not find. Stop at the first call that fails."""
    gone_ids = set()
    with contextlib.suppress(WarrenError):
        for service_id in service_ids:
            if not (reporter.stopped() or await _exists(cluster, service_id)):
                gone_ids.add(service_id)
    return gone_ids


async def _exists(cluster: Cluster, service_id: str) -> bool:
    _name, leader = await cluster.leader(LEADER_TIMEOUT)
    try:
        await leader.call("GetService", message("GetServiceRequest")(id=service_id), TIMEOUT)
    except NotFound:
        return False
    return True
