# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `faults`: inject faults while services are created. The timing of the faults is in _run/faults.py."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.warren.load.plugins.module_utils.faults.fault_kinds import FATAL
from ansible_collections.warren.load.plugins.module_utils.units import number
from ansible_collections.warren.load.plugins.plugin_utils.results import fault_figures
from ansible_collections.warren.load.plugins.plugin_utils.results.entries import (
    Entry,
    fact,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import (
    Measurement,
    read,
    require,
    rows_at,
    tree_at,
    value_at,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Measurements, Results
from ansible_collections.warren.load.plugins.plugin_utils.settings import fault_plans

from .base import NOTE, Lines, Options, Phase, Remark
from .folding import FoldInput

_SETTINGS = ("after", "seconds", "count", "loss", "offset", "memory", "disk_rate", "disk_iops", "interface")


def _section(document: Results) -> Iterator[Entry]:
    """Yield the report section on the injected faults and how the cluster reacted to them."""
    measured = document["measurements"]
    faults = rows_at(measured, "faults.faults")
    if not faults:
        return
    yield "Faults"
    first = value_at(measured, "create.first_sent")
    for one in faults:
        start, end = require(one, "start"), value_at(one, "end")
        when = f"{start - first:.1f}s after the first create" if first is not None else "under load"
        if end is not None:
            lasted = f"for {end - start:.1f}s ({one['outcome']})"
        else:
            lasted = "for good" if one["kind"] in FATAL else "duration unknown"
        yield fact(f"{one['target']}", f"{one['kind']}, {when}, {lasted}")
    yield from _failover_entries(measured)
    yield from _worker_loss_entries(measured)
    if check := tree_at(measured, "audit_writes"):
        counts = f"{check['acknowledged']} acknowledged, {check['refused']} refused, {check['ambiguous']} ambiguous"
        unexpected = require(check, "resurrected") + require(check, "unasked")
        found = f"{check['lost']} lost, {check['doubled']} duplicated, {number(unexpected)} unexpected"
        if check.get("resent_doubled"):
            found += f", {check['resent_doubled']} duplicated by a retry"
        yield fact("Creates", f"{counts}: {found}")


def _failover_entries(measured: Measurements) -> Iterator[Entry]:
    """Yield the report's lines on a failover: how long the election took, and how long writes and reads were down."""
    found = tree_at(measured, "failover")
    if not found:
        return
    if election := read(found, "election"):
        text, first = f"{found['leader']} after {election:.2f}s", read(found, "first_write")
        yield fact("New Leader", text + (f", its first write after {first:.2f}s" if first else ""))
    yield fact("Write Outage", _outage_text(read(found, "write_outage"), recovered=bool(found["recovered"])))
    reads = {name: read(outage) for name, outage in tree_at(found, "reads").items()}
    texts = (f"{name} {outage:.2f}s" if outage else f"{name} not measured" for name, outage in reads.items())
    yield fact("Longest Read Outage", ", ".join(texts))


def _outage_text(outage: Measurement, *, recovered: bool) -> str:
    if not outage:
        return "not measured"
    if outage.value == 0:
        return "none"
    resolution = "" if outage.low is None else f" (resolution {1e3 * (outage.value - outage.low) / 2:.0f}ms)"
    return f"{outage:.2f}s{resolution}" + ("" if recovered else ", which did not end")


def _worker_loss_entries(measured: Measurements) -> Iterator[Entry]:
    """Yield the report's lines on the workers that a fault took down, and on the replacement of their containers."""
    found = tree_at(measured, "loss")
    if not found:
        return
    detection, every = value_at(found, "detection"), value_at(found, "all_down")
    text = f"{found['down']} of {found['workers']} went down"
    if detection is not None:
        text += f", after {detection:.1f}s" + (
            f" to {every:.1f}s" if every is not None and require(found, "down") > 1 else ""
        )
    yield fact("Workers", f"{text}; {found['ready_end']} ready in the end")
    replacement, restored = value_at(found, "replacement"), value_at(found, "restored")
    text = f"{found['replaced']} replaced" + (f" within {replacement:.1f}s" if replacement is not None else "")
    text += f", all running again after {restored:.1f}s" if restored is not None else f", {found['missing']} missing"
    yield fact("Containers", text)


class FaultPhase(Phase):
    """The base class of the phases `faults`, `probe` and `recovery`, which signal each other through files."""

    beside = "must"
    resume = "never"
    part_of_fault = True

    def deadline(self, options: Options) -> float:
        return options["fault"].get("span", 0.0) + options["await_deadline"]


class Faults(FaultPhase):
    name = host = "faults"
    title = "Inject the faults"
    tasks = "run/faults.yml"
    run_settings = ("fault", "fault_anyway", "fault_together", *(f"fault_{name}" for name in _SETTINGS))
    injects_fault = True
    sections = {"faults": _section}
    main_facts = {"faults": ("New Leader", "Workers", "Containers", "Creates")}

    def describe(self, options: Options) -> Lines:
        rate = options["fault"]["probe_rate"]
        yield "Fault", fault_plans.describe_fault(options["fault"])
        yield (
            "Measures",
            f"writes, reads and the known leader on every manager, {number(rate)} times a second (resolution "
            f"{1000 / rate:.0f} ms); node and container states; then {options['generator']} checks every acknowledged "
            "create",
        )
        yield from ((NOTE, Remark(sentence)) for sentence in fault_plans.explain_effects(options["fault"]))

    def other_starts(self, measurements: Measurements) -> Iterator[tuple[Measurement, str]]:
        return ((read(fault, "start"), self.name) for fault in rows_at(measurements, "faults.faults"))

    def fold(self, run: FoldInput) -> Measurements:
        if not run.seen.fault_target:
            return {}
        rows = [row for one in run.of_phase(self.name) for row in rows_at(one, "rows")]
        polls, recovery, seen = tree_at(run.measurements, "probe"), tree_at(run.measurements, "recovery"), run.seen
        found = fault_figures.fault_metrics(rows, polls, seen.hosts, seen.generator, recovery, seen.fault_target)
        resources = tree_at(run.measurements, "resources")
        if ended := tree_at(resources, "ended"):
            killed = {one["target"] for one in rows_at(found, "faults.faults") if one["kind"] in FATAL}
            processes = (row for kind in ("managers", "workers", "others") for row in rows_at(resources, kind))
            crashed = sum(bool(row["ended"] or row["restarts"]) for row in processes if row["name"] not in killed)
            found["resources"] = resources | {"crashed": ended | {"value": crashed}}
        return found
