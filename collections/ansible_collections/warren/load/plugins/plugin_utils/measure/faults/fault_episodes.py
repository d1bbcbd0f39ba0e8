# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measure each fault step of a run together with its own `probe` and `recovery` steps, and read them back."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ....module_utils.records.measurement import lookup, require, rows_at, text_at, tree_at
from ....module_utils.records.step import StepRecord
from ...results.model import Measurements
from . import fault_figures

Row = Mapping[str, object]
PHASES = ("faults", "probe", "recovery")
POLLED = "ListNodes"  # the read that the probe step polls


def measure(
    steps: Sequence[Row], records: Mapping[str, StepRecord], hosts: Sequence[Row], generator: str, role: str
) -> Measurements:
    """Return the run's measurements of its faults.

    `faults` lists all of them, and `failover` and `loss` are those of the last fault that has them. A fault step that
    is reported separately also has its own under `steps`.
    """

    def measurements_of(step: Row) -> Measurements:
        return tree_at(records.get(str(step["key"]), {}), "measurements")

    rows: list[Measurements] = []
    combined: Measurements = {}
    separate_steps: Measurements = {}
    latency_steps = [measurements_of(step) for step in steps if step["phase"] == "latency"]
    for fault, probe, recovery in zip(
        *([step for step in steps if step["phase"] == name] for name in PHASES), strict=False
    ):
        injection, polls = measurements_of(fault), measurements_of(probe)
        target_role = text_at(injection, "role") or role
        metrics = fault_figures.fault_metrics(
            rows_at(injection, "rows"), polls, hosts, generator, measurements_of(recovery), target_role
        )
        faults = rows_at(metrics, "faults.faults")
        if "loss" in metrics and (latency := _latency_around(require(faults[0], "start"), [*latency_steps, polls])):
            metrics["loss"] = tree_at(metrics, "loss") | {"latency": latency}
        rows += faults
        combined |= metrics
        if fault["separate"] and injection:
            separate_steps[str(fault["key"])] = (
                injection | metrics | {"probe_step": probe["key"], "recovery_step": recovery["key"]}
            )
    combined["faults"] = {"count": len(rows), "faults": rows}
    return combined | ({"steps": separate_steps} if separate_steps else {})


def without_aftermath(steps: Sequence[Row], records: Mapping[str, StepRecord]) -> Mapping[str, StepRecord]:
    """Return the records without what `probe` and `recovery` saw after a final power loss, which has no recovery."""
    last_key_by_phase = {step["phase"]: str(step["key"]) for step in steps}
    faults = rows_at(records.get(last_key_by_phase.get("faults", "")), "measurements.rows")
    if not any(lookup(fault, "evidence.final") for fault in faults):
        return records
    trimmed = dict(records)
    for key in (last_key_by_phase["probe"], last_key_by_phase["recovery"]):
        if measurements := tree_at(records.get(key), "measurements"):
            kept_keys = ("started", "ended", "duration", "canaries")
            basics = {name: measurements[name] for name in kept_keys if name in measurements}
            trimmed[key] = records[key] | {"measurements": basics | {"final": True}}
    return trimmed


def _latency_around(start: float, steps: Sequence[Measurements]) -> Measurements:
    """Return the calls around the fault that began at ``start``, from the first of the steps that has calls in it."""
    began = max(
        (
            window_start
            for step in steps
            for window in rows_at(step, "around_faults")
            if (window_start := require(window, "began")) <= start + 1
        ),
        default=None,
    )
    for step in steps:
        for window in rows_at(step, "around_faults"):
            if window["began"] == began and require(window, "during.calls"):
                return window | {"method": text_at(step, "method") or POLLED}
    return {}


def each(measurements: Measurements) -> Iterator[Measurements]:
    """Yield the run's measurements once for each fault step, with that step's in place of the last one's."""
    steps = tree_at(measurements, "steps")
    fault_steps = [tree_at(step) for step in steps.values() if "recovery_step" in tree_at(step)]
    shared = {name: value for name, value in measurements.items() if name not in ("failover", "loss")}
    for step in fault_steps:
        watchers = {name: steps.get(text_at(step, f"{name}_step"), measurements.get(name)) for name in PHASES[1:]}
        yield shared | {name: step[name] for name in ("faults", "failover", "loss") if name in step} | watchers
    if not fault_steps:
        yield measurements
