# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check after a fault that every acknowledged create exists exactly once, and that no refused create exists."""

from __future__ import annotations

import dataclasses
import itertools
import time
import typing as t

from ....api.cluster import ENQUEUE_SLACK, ENQUEUE_TIMEOUT
from ....api.schema import message
from ....records.digest import follower_of
from ....records.figures import Figure
from ....records.measurements.faults import AuditWritesResult
from ....records.run_names import run_id_of, run_id_of_failing
from ....records.unreadable import UnreadableTally
from ...checks import write_audit
from ...checks.ledger import Ledger
from ...checks.writes import AMBIGUOUS
from ...polling.confirmed_lists import ConfirmedList
from ...polling.observing import check_run_id
from ...polling.retries import Retries

if t.TYPE_CHECKING:
    from collections.abc import Iterable

    from ....api.cluster import Cluster
    from ....records.events import Event
    from ....records.messages import ServiceRecord
    from ...checks.writes import WrittenService
    from ...engine.reporter import Reporter

LEADER_PATIENCE = 30.0  # maximum seconds to wait for a leader to acknowledge a write
# A pending write can take effect for up to this many seconds. After that, it is safe to send again.
SETTLE_SECONDS = ENQUEUE_TIMEOUT + ENQUEUE_SLACK


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``audit_writes`` module. ``run_id`` is the run whose service creations are checked."""

    run_id: str

    def __post_init__(self) -> None:
        check_run_id(self.run_id)


class Omissions:
    """Counts what the journal's digest lacks: damaged lines, and services that were created and deleted long ago."""

    def __init__(self) -> None:
        self.unreadable = UnreadableTally()
        self.forgotten = 0

    def apply(self, event: Event) -> None:
        """The digest keeps the events."""

    def damaged(self, line: str) -> None:
        self.unreadable.add("journal.jsonl", line)

    def forget(self, service_id: str) -> None:
        self.forgotten += 1


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> AuditWritesResult:
    """Compare the journal with the leader's service list. Return the ``audit_writes`` module's measurements."""
    damaged = follower_of(reporter.journal, Omissions).unreadable

    def is_of_load(name: str) -> bool:  # the steps that create probes and canaries check those
        return options.run_id in (run_id_of(name), run_id_of_failing(name))

    def services_of_load(shown: Iterable[str] = ()) -> list[WrittenService]:
        return [service for name, service in Ledger.of(reporter.journal, shown).by_name.items() if is_of_load(name)]

    journaled = services_of_load()
    if not journaled:
        raise ValueError(
            f"the journal in {reporter.run_dir} has no creates of run {options.run_id}: run the create phase first"
        )
    reporter.progress(0, len(journaled), "writes", f"{len(journaled)} creates to check", now=True)
    # Wait until the last unanswered create can no longer take effect.
    ambiguous = [service.create for service in journaled if service.create.outcome == AMBIGUOUS]
    last_ambiguous_at = max((write.last_heard for write in ambiguous), default=0.0)
    await reporter.pause(last_ambiguous_at + SETTLE_SECONDS - time.time())
    # Send a no-op write as a barrier: once it is acknowledged, the leader has applied all earlier writes.
    barrier = message("DeleteServiceRequest")(id=f"barrier-audit-{options.run_id}")
    deadline = max(1.0, min(LEADER_PATIENCE, reporter.time_left()))
    retries = Retries(reporter)
    answer = await retries(lambda: cluster.write("DeleteService", barrier, deadline))

    async def fetch() -> list[ServiceRecord]:
        return list((await retries(lambda: cluster.read("ListServices", manager=answer.manager))).services)

    services = await ConfirmedList().read(fetch)
    listed = [(service.name, service.id) for service in services if is_of_load(service.name)]
    journaled = services_of_load(itertools.chain.from_iterable(listed))
    forgotten = follower_of(reporter.journal, Omissions).forgotten  # none of them is listed, as it should be
    outcome = write_audit.compare(journaled, listed, SETTLE_SECONDS)
    outcome = dataclasses.replace(outcome, acknowledged=outcome.acknowledged + forgotten)
    reporter.problems.extend(write_audit.sentences(outcome))
    measured = AuditWritesResult(manager=answer.manager, listed=len(services))
    measured |= write_audit.measurements(outcome)
    verdict = "all as acknowledged" if outcome.kept else f"{outcome.broken} are not as acknowledged"
    total = len(journaled) + forgotten
    reporter.progress(total, total, "writes", f"{total} creates checked, {verdict}", now=True)
    if damaged.rows():
        # An unreadable journal line may have recorded a create that was later lost, so mark the count as incomplete.
        broken = Figure(value=outcome.broken, unit="creations", low=None, high=None, n=1)
        measured.broken = broken | Figure(coverage="unreadable records in the run's journal", complete=False)
        measured.unreadable = damaged.rows()
    return measured
