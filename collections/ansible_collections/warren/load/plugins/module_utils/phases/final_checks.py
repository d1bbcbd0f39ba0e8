# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks that end every run, just before and after its services are deleted. PRIVATE to the collection."""

from __future__ import annotations

import time
import typing as t
from collections import Counter

from ansible_collections.warren.load.plugins.module_utils.api import call_times
from ansible_collections.warren.load.plugins.module_utils.api.errors import WarrenError
from ansible_collections.warren.load.plugins.module_utils.api.run_names import run_id_of
from ansible_collections.warren.load.plugins.module_utils.engine import journal
from ansible_collections.warren.load.plugins.module_utils.unreadable import Tally

from . import invariants, lost_writes, read_checks
from .observing import ELECTION_SECONDS, nanoseconds
from .record_watch import Changes

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster
    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

    from .messages import ContainerRecord, ServiceRecord
    from .reply_checks import ReplySummary

# A service counts as edited if its creation and update times differ by more than this many nanoseconds.
# Even a new service's two timestamps differ slightly, because Warren reads the clock once for each.
EDITED_AFTER = 100_000_000


class FinalChecks:
    """Runs the correctness checks at the end of a run.

    Call before_deletes() just before the services are deleted, and measurements() afterwards.
    """

    def __init__(self, cluster: Cluster, reporter: Reporter) -> None:
        self._cluster = cluster
        self._reporter = reporter
        self._wanted: Counter[str] = Counter()
        self._replies: ReplySummary | None = None
        self.polled_at = 0.0

    async def before_deletes(self, services: Iterable[ServiceRecord], containers: Iterable[ContainerRecord]) -> None:
        """Record the containers' state in the journal, detect lost writes, and check each read RPC."""
        self.polled_at, services = time.time(), list(services)
        records = [one for one in containers if run_id_of(one.service_name)]
        Changes(self._reporter).take(records, self.polled_at)
        self._wanted = Counter(one.service_id for one in records if one.desired_state == "running")
        listed, unedited = {one.id for one in services}, {one.id: one for one in services if not _is_edited(one)}
        if edited := listed - unedited.keys():
            self._reporter.event(invariants.EDITED, ids=sorted(edited))
        _check_container_specs(records, unedited)
        await lost_writes.record_lost_writes(self._cluster, self._reporter, listed, self.polled_at)
        try:
            _name, leader = await self._cluster.leader(max(1.0, min(ELECTION_SECONDS, self._reporter.time_left() / 2)))
        except WarrenError as error:
            self._reporter.problems.append(f"the read RPCs were not checked ({error})")
        else:
            kept = [one for one in records if one.service_id in listed]
            self._replies = await read_checks.check(leader, self._reporter, services, kept)

    def measurements(self) -> dict[str, object]:
        path, damaged = self._reporter.journal.path, Tally()
        found = invariants.check(journal.read(path, damaged.callback_for(path.name)), self._wanted, self.polled_at)
        return {"invariants": {**found, "unreadable": damaged.rows()}, "replies": self._replies}


def _is_edited(service: ServiceRecord) -> bool:
    # Use the absolute difference: the update timestamp may come from a new leader whose clock is behind.
    updated = nanoseconds(service.updated_at)
    return bool(updated) and abs(updated - nanoseconds(service.created_at)) > EDITED_AFTER


def _check_container_specs(containers: Iterable[ContainerRecord], services: Mapping[str, ServiceRecord]) -> None:
    """Record a wrong reply if an active container's image or environment differs from that of its service."""
    for one in containers:
        service = services.get(one.service_id)
        for field in ("image", "env") if service and one.desired_state == "running" else ():
            if getattr(one, field) != getattr(service, field):
                defect = f"ListContainers returned container {one.id}, whose {field} is not that of {one.service_name}"
                call_times.current().add_wrong("ListContainers", defect)
                return
