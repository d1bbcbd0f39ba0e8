# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The defects of container records."""

from __future__ import annotations

import typing as t

from ....module_utils.api import known_defects as known
from ....module_utils.api.timers import RECONCILER_TICK
from ..containers.record_fates import Fates, record_fates
from .evidence import MeasuredRun, Rule, Sighting, only_seen, share

if t.TYPE_CHECKING:
    pass


def deletion_outcomes(run: MeasuredRun) -> Fates:
    settle = record_fates(run.measurements, "settle")
    # Unlike a purge, a settle step does not wait for the reconciler, which may not have seen the last round's deletes.
    if (run.measurements.settle.seconds or 0.0) * run.clock_factor < 2 * RECONCILER_TICK:
        rounds = len(run.measurements.settle.round_times)
        expected = run.measurements.await_.expected or 0
        recent = min(settle.untouched, expected // rounds) if rounds > 1 else settle.untouched
        settle = settle._replace(untouched=settle.untouched - recent, undecided=settle.undecided + recent)
    purges = record_fates(run.measurements, "cleanup"), record_fates(run.measurements, "hold.churn")
    fates = Fates(*map(sum, zip(settle, *purges, strict=True)))
    # A forgotten stop explains one record of the run, not one of each phase.
    forgotten = min(fates.forgotten, run.measurements.hollow.limits.get("forgotten_stops", 0))
    return fates._replace(marked=fates.marked + fates.forgotten - forgotten, forgotten=forgotten)


def _records(run: MeasuredRun) -> Sighting | None:
    """Seen if a deleted service's record outlasted a pass of the reconciler. Absent if Warren removed all of them.

    A record does not count if it stayed because a hollow worker forgot to report the stop.
    """
    fates = deletion_outcomes(run)
    # A marked record waits for its worker's report, which a fault or an overload can hold up.
    if fates.untouched:
        return share(fates.untouched + (fates.marked if run.undisturbed else 0), sum(fates), "record", "stayed")
    if fates.marked:
        return run.at_usual_pace(share(fates.marked, sum(fates), "record", "stayed, although marked for shutdown"))
    return share(0, sum(fates), "record", "stayed") if fates.removed == sum(fates) else None


def _revived_records(run: MeasuredRun) -> Sighting | None:
    measured = run.measurements
    revived = measured.defect_signs.revived or 0
    retired = (measured.retired.observed or 0) + (measured.failing.ended or 0) + deletion_outcomes(run).removed
    return share(revived, max(revived, retired), "retired record", "came back")


def _removed_nodes(run: MeasuredRun) -> Sighting | None:
    return only_seen(run.measurements.cleanup.stuck, "record", "stayed on a removed node")


RULES: dict[known.Defect, Rule] = {
    known.RECORDS: _records,
    known.REVIVED_RECORDS: _revived_records,
    known.REMOVED_NODES: _removed_nodes,
}
