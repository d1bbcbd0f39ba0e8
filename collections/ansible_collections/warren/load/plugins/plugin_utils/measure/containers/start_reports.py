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
from ....module_utils.records.measurement import require, rows_at, text_at, texts_at, tree_at
from ....module_utils.records.step import StepRecord
from ...results.model import Measurements

# What containerd had of a container, if it did not have the container itself.
NO_IMAGE, IMAGE_ONLY = "no image", "image only"


def start_report_metrics(record: StepRecord, samplers: Sequence[Measurements]) -> Measurements:
    """Return the step's measurements, with what containerd and the workers' logs say about each container.

    ``overdue`` is None if no container was overdue, but a way to fail was not tested. ``untested`` lists those ways.
    """
    step = record["measurements"]
    logs = {text_at(log, "node_id"): log for sampler in samplers for log in rows_at(sampler, "_worker_logs")}
    rows = [
        row | {"containerd": _in_containerd(row, record), "errors": _errors(row, logs.get(text_at(row, "node")))}
        for row in rows_at(step, "containers")
    ]
    overdue = [row for row in rows if row["outcome"] == OVERDUE and row["containerd"] != RUNNING]
    reported = [
        row for row in rows if row["outcome"] == REPORTED and row["containerd"] not in (None, NO_IMAGE, RUNNING)
    ]
    tested = {row["fails_at"] for row in (*overdue, *reported)}
    untested = [fails_at for fails_at in UNSTARTABLE if fails_at not in tested]
    is_judged = overdue or (step["finished"] and not untested)
    return step | {
        "containers": rows,
        "reported": len(reported),
        "overdue": len(overdue) if is_judged else None,
        "untested": untested,
        "longest": max((require(row, "listed_for") for row in (*overdue, *reported)), default=None),
    }


def _in_containerd(row: Measurements, record: StepRecord) -> str | None:
    """Return the container's state in containerd, or IMAGE_ONLY or NO_IMAGE. Return None if that is unknown."""
    found = tree_at(tree_at(record, "_containerd").get(text_at(row, "node")))
    if not found:
        return None
    if state := tree_at(found, "containers").get(text_at(row, "id")):
        return str(state)
    return IMAGE_ONLY if UNSTARTABLE[text_at(row, "fails_at")] in texts_at(found, "images") else NO_IMAGE


def _errors(row: Measurements, log: Measurements | None) -> list[str] | None:
    """Return the errors that the worker logged about the container's start, or None if its log was not read."""
    if not (log and log["read"]):
        return None
    short_id = text_at(row, "id")[:ID_CHARS]
    return [text_at(reason, "text") for reason in rows_at(log, "reasons") if short_id in texts_at(reason, "ids")]
