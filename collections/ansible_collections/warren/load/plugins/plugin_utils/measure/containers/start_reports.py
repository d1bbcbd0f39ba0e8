# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Complete ``measurements.unstartable``: whether Warren reported the containers that could not start.

A container proves something only if its worker pulled the image, because it would otherwise have failed before its
creation.
"""

from __future__ import annotations

from collections.abc import Sequence

from ....module_utils.api.images import UNSTARTABLE
from ....module_utils.generator.phases.unstartable import OVERDUE, REPORTED
from ....module_utils.node.containers.containerd import RUNNING
from ....module_utils.node.sampler.start_errors import ID_CHARS
from ....module_utils.records.measurements.containers import UnstartableContainer, UnstartableResult
from ....module_utils.records.sampling import SamplerResult, WorkerLog
from ....module_utils.records.shapes import load
from ....module_utils.records.step import StepRecord

# What containerd had of a container, if it did not have the container itself.
NO_IMAGE, IMAGE_ONLY = "no image", "image only"


def start_report_metrics(record: StepRecord, samplers: Sequence[SamplerResult]) -> UnstartableResult:
    """Return the step's measurements, with what containerd and the workers' logs say about each container.

    ``overdue`` is None if no container was overdue, but a way to fail was not tested. ``untested`` lists those ways.
    """
    step = load(UnstartableResult, record.measurements)
    logs = {log.node_id: log for sampler in samplers for log in sampler._worker_logs}
    rows = step.containers
    for row in rows:
        row.containerd, row.errors = _in_containerd(row, record), _errors(row, logs.get(row.node))
    overdue = [row for row in rows if row.outcome == OVERDUE and row.containerd != RUNNING]
    reported = [row for row in rows if row.outcome == REPORTED and row.containerd not in (None, NO_IMAGE, RUNNING)]
    tested = {row.fails_at for row in (*overdue, *reported)}
    untested = [fails_at for fails_at in UNSTARTABLE if fails_at not in tested]
    is_judged = overdue or (step.finished and not untested)
    return step | UnstartableResult(
        reported=len(reported),
        overdue=len(overdue) if is_judged else None,
        untested=untested,
        longest=max((row.listed_for for row in (*overdue, *reported)), default=None),
    )


def _in_containerd(row: UnstartableContainer, record: StepRecord) -> str | None:
    """Return the container's state in containerd, or IMAGE_ONLY or NO_IMAGE. Return None if that is unknown."""
    found = record._containerd.get(row.node)
    if not found:
        return None
    if state := found.containers.get(row.id):
        return state
    return IMAGE_ONLY if UNSTARTABLE[row.fails_at] in found.images else NO_IMAGE


def _errors(row: UnstartableContainer, log: WorkerLog | None) -> list[str] | None:
    """Return the errors that the worker logged about the container's start, or None if its log was not read."""
    if not (log and log.read):
        return None
    short_id = row.id[:ID_CHARS]
    return [reason.text for reason in log.reasons if short_id in reason.ids]
