# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check after a fault that every acknowledged create exists exactly once, and that no refused create exists."""

from __future__ import annotations

import dataclasses
import time
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.cluster import ENQUEUE_SLACK, ENQUEUE_TIMEOUT
from ansible_collections.warren.load.plugins.module_utils.api.run_names import owning_run, run_id_of_canary
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.checks.events import intact
from ansible_collections.warren.load.plugins.module_utils.common.confirmed_lists import ConfirmedList
from ansible_collections.warren.load.plugins.module_utils.common.observing import check_run_id
from ansible_collections.warren.load.plugins.module_utils.common.retries import Retries
from ansible_collections.warren.load.plugins.module_utils.engine import journal
from ansible_collections.warren.load.plugins.module_utils.engine.write_audit import (
    AMBIGUOUS,
    audit,
    measurements,
    sentences,
    writes,
)
from ansible_collections.warren.load.plugins.module_utils.unreadable import Tally

if t.TYPE_CHECKING:
    from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster
    from ansible_collections.warren.load.plugins.module_utils.common.messages import ServiceRecord
    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

LEADER_PATIENCE = 30.0  # maximum seconds to wait for a leader to acknowledge a write
# A pending write can take effect for up to this many seconds. After that, it is safe to send again.
SETTLE_SECONDS = ENQUEUE_TIMEOUT + ENQUEUE_SLACK


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``audit_writes`` module. ``run_id`` is the run whose service creations are checked."""

    run_id: str

    def __post_init__(self) -> None:
        check_run_id(self.run_id)


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> dict[str, t.Any]:
    """Compare the journal with the leader's service list. Return the ``audit_writes`` module's measurements."""
    damaged = Tally()
    events = list(journal.read(reporter.run_dir / "journal.jsonl", damaged.callback_for("journal.jsonl")))
    journaled = {name: write for name, write in writes(events).items() if owning_run(name) == options.run_id}
    if not journaled:
        raise ValueError(
            f"the journal in {reporter.run_dir} has no creates of run {options.run_id}: run the create phase first"
        )
    reporter.progress(0, len(journaled), "writes", f"{len(journaled)} creates to check", now=True)
    # Wait until the last unanswered create can no longer take effect.
    last_ambiguous_at = max((write.time for write in journaled.values() if write.said == AMBIGUOUS), default=0.0)
    await reporter.pause(last_ambiguous_at + SETTLE_SECONDS - time.time())
    # Send a no-op write as a barrier: once it is acknowledged, the leader has applied all earlier writes.
    barrier = message("DeleteServiceRequest")(id=f"barrier-audit-{options.run_id}")
    deadline = max(1.0, min(LEADER_PATIENCE, reporter.time_left()))
    retries = Retries(reporter)
    answer = await retries(lambda: cluster.write("DeleteService", barrier, deadline))

    async def fetch() -> list[ServiceRecord]:
        return list((await retries(lambda: cluster.read("ListServices", manager=answer.manager))).services)

    services = await ConfirmedList().read(fetch)
    run_services = [(service.name, service.id) for service in services if owning_run(service.name) == options.run_id]
    # The probe step has checked its canaries, and the final checks cover the deletes of the other steps.
    deleted_ids = {service_id for event in intact(events) if event["event"] == "delete" for service_id in event["ids"]}
    write_audit = audit(
        journaled, [service for service in run_services if not run_id_of_canary(service[0])], SETTLE_SECONDS
    )
    write_audit = dataclasses.replace(
        write_audit, lost=[name for name in write_audit.lost if journaled[name].id not in deleted_ids]
    )
    reporter.problems.extend(sentences(write_audit))
    verdict = (
        "all as acknowledged" if write_audit.kept else f"{measurements(write_audit)['broken']} are not as acknowledged"
    )
    reporter.progress(
        len(journaled), len(journaled), "writes", f"{len(journaled)} creates checked, {verdict}", now=True
    )
    measured = {"manager": answer.manager, "listed": len(services), **measurements(write_audit)}
    if damaged.rows():
        # An unreadable journal line may have recorded a create that was later lost, so mark the count as incomplete.
        broken = {"value": measured["broken"], "unit": "creations", "low": None, "high": None, "n": 1}
        measured["broken"] = broken | {"coverage": "unreadable records in the run's journal", "complete": False}
        measured["unreadable"] = damaged.rows()
    return measured


# Deprecated aliases
SETTLES = SETTLE_SECONDS
