# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build ``measurements.invariants``: lost writes and unexpectedly changed containers."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ....module_utils.records.measurement import count_at, texts_at, tree_at, value_at
from ....module_utils.records.step import StepRecord
from ....module_utils.text.units import number
from ...results.model import Measurements


def invariant_metrics(records: Iterable[StepRecord], measurements: Measurements) -> Measurements:
    """Return the counts of lost writes and unexpectedly changed containers, or {} if the run did not check them.

    The checks are cumulative, so the lost writes are taken from the last one.
    """
    steps = [step for record in records if tree_at(step := tree_at(record, "measurements"), "invariants")]
    last_check = tree_at(steps[-1], "invariants") if steps else {}
    if not count_at(last_check, "services"):
        return {}
    unreadable = last_check.get("unreadable")
    gap = {"complete": False, "coverage": "unreadable records in the run's journal"} if unreadable else {}
    # The cleanup may count more lost services, because it includes those whose GetService call got no reply.
    lost_creates = max(count_at(last_check, "creates_lost") or 0, count_at(steps[-1], "services_vanished") or 0)
    lost_writes = lost_creates + (count_at(last_check, "deletes_lost") or 0)
    metrics = last_check | {
        "creates_lost": lost_creates,
        "writes_lost": {"value": lost_writes, "unit": "services", **gap},
    }
    # Take the maximum over all checks, because surplus containers disappear when their service is deleted.
    counts = [count for step in steps if (count := count_at(step, "invariants.containers_changed")) is not None]
    if counts:
        metrics["containers_changed"] = {"value": max(counts), "unit": "containers", **gap}
    if (running := count_at(measurements, "await.running")) is not None:
        expected = count_at(measurements, "await.expected") or 0
        missing = count_at(last_check, "containers_missing") or 0
        metrics["containers_running"] = max(0, min(running, expected - missing))
    return metrics


def lost_workers(records: Iterable[StepRecord], required: Sequence[str]) -> Measurements:
    """Return the ``required`` workers that were not ready at a final check, or {} if no check listed the nodes."""
    checks = (tree_at(record, "measurements.invariants") for record in records)
    listings = [texts_at(check, "workers_ready") for check in checks if check.get("workers_ready") is not None]
    lost_names = [name for name in required if any(name not in ready for ready in listings)]
    return {"lost": len(lost_names), "lost_names": lost_names} if required and listings else {}


def failing_metrics(records: Iterable[StepRecord]) -> Measurements:
    """Return the measurements of the services that are expected to fail, from the check that found the most leaks."""
    checks = [check for record in records if (check := tree_at(record, "measurements.failing"))]
    return max(checks, key=lambda check: (count_at(check, "leaked") or 0, check.get("leaked") is not None), default={})


def describe_reply_limit(failing: Measurements) -> str:
    """Say when the leaked records will be too many for a worker's poll, or return "" if none leak."""
    seconds = value_at(failing, "reply_limit_in")
    if seconds is None:
        return ""
    limit = f"the records of {failing['fullest_node']} exceed 4 MiB, gRPC's default limit for a reply"
    if not seconds:
        return f"Already {limit}; a worker with that limit gets no more work."
    unit_seconds, unit = (86400, "days") if seconds >= 172800 else (3600, "h") if seconds >= 7200 else (60, "min")
    rounded = number(float(f"{seconds / unit_seconds:.2g}"))
    return f"In about {rounded} {unit}, {limit}; a worker with that limit then gets no more work."
