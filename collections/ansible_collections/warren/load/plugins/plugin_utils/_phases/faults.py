# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `faults`: inject faults while services are created. _run/faults.py times them."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.warren.load.plugins.module_utils.faults.fault_kinds import FATAL
from ansible_collections.warren.load.plugins.module_utils.units import number
from ansible_collections.warren.load.plugins.plugin_utils.results import timeline
from ansible_collections.warren.load.plugins.plugin_utils.results.entries import (
    Entry,
    fact,
    value_at,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import lookup
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Measurements, Results
from ansible_collections.warren.load.plugins.plugin_utils.settings import fault_plans

from .base import NOTE, Lines, Options, Phase, Remark
from .folding import Folding

_SETTINGS = ("after", "seconds", "count", "loss", "offset", "memory", "disk_rate", "disk_iops", "interface")


def _section(document: Results) -> Iterator[Entry]:
    """What was done to the cluster, and what it did."""
    measured = document["measurements"]
    faults = lookup(measured, "faults.faults") or []
    if not faults:
        return
    yield "Faults"
    first = value_at(measured, "create.first_sent")
    for one in faults:
        when = f"{one['start'] - first:.1f}s after the first create" if first is not None else "under load"
        if one["end"] is not None:
            lasted = f"for {one['end'] - one['start']:.1f}s"
        else:
            lasted = "for good" if one["kind"] in FATAL else "duration unknown"
        text = f"{one['kind']}, {when}, {lasted}" + (f" ({one['outcome']})" if one["end"] is not None else "")
        yield fact(f"{one['target']}", text)
    yield from _failover(measured)
    yield from _loss(measured)
    audit = measured.get("audit_writes")
    if audit:
        counts = f"{audit['acknowledged']} acknowledged, {audit['refused']} refused, {audit['ambiguous']} ambiguous"
        found = (
            f"{audit['lost']} lost, {audit['doubled']} duplicated, {audit['resurrected'] + audit['unasked']} unexpected"
        )
        if audit.get("resent_doubled"):
            found += f", {audit['resent_doubled']} duplicated by a retry"
        yield fact("Creates", f"{counts}: {found}")


def _failover(measured: Measurements) -> Iterator[Entry]:
    """Election, and what could be written and read."""
    found = measured.get("failover")
    if not found:
        return
    election, first = value_at(found, "election"), value_at(found, "first_write")
    if election is not None:
        text = f"{found['leader']} after {election:.2f}s"
        yield fact("New Leader", text + (f", its first write after {first:.2f}s" if first is not None else ""))
    outage = value_at(found, "write_outage")
    low = lookup(found, "write_outage.low")
    finest = f" (resolution {1e3 * (outage - low) / 2:.0f}ms)" if outage and low is not None else ""
    ended = "" if found["recovered"] else ", which did not end"
    yield fact("Write Outage", (f"{outage:.2f}s{finest}{ended}" if outage else "none"))
    reads = [f"{name} {value_at(found['reads'], name) or 0:.2f}s" for name in found["reads"]]
    yield fact("Longest Read Outage", ", ".join(reads))


def _loss(measured: Measurements) -> Iterator[Entry]:
    """What became of workers and containers."""
    found = measured.get("loss")
    if not found:
        return
    detection, every = value_at(found, "detection"), value_at(found, "all_down")
    text = f"{found['down']} of {found['workers']} went down"
    if detection is not None:
        text += f", after {detection:.1f}s" + (f" to {every:.1f}s" if every is not None and found["down"] > 1 else "")
    yield fact("Workers", f"{text}; {found['ready_end']} ready in the end")
    replacement, restored = value_at(found, "replacement"), value_at(found, "restored")
    text = f"{found['replaced']} replaced" + (f" within {replacement:.1f}s" if replacement is not None else "")
    text += f", all running again after {restored:.1f}s" if restored is not None else f", {found['missing']} missing"
    yield fact("Containers", text)


class PartOfFault(Phase):
    """The base class of the three phases that a fault needs. They signal each other through files."""

    beside = "must"
    resume = "never"
    part_of_fault = True

    def deadline(self, options: Options) -> float:
        return options["fault"].get("span", 0.0) + options["await_deadline"]


class Faults(PartOfFault):
    name = host = "faults"
    title = "Inject the faults"
    tasks = "faults.yml"
    run_settings = ("fault", "fault_anyway", "fault_together", *(f"fault_{name}" for name in _SETTINGS))
    injects_fault = True
    sections = {"faults": _section}

    def describe(self, options: Options) -> Lines:
        rate = options["fault"]["probe_rate"]
        yield "Fault", fault_plans.what(options["fault"])
        yield (
            "Measures",
            f"writes, reads and the known leader on every manager, {number(rate)} times a second (resolution "
            f"{1000 / rate:.0f} ms); node and container states; then {options['generator']} checks every acknowledged "
            "create",
        )
        yield from ((NOTE, Remark(sentence)) for sentence in fault_plans.meaning(options["fault"]))

    def fold(self, run: Folding) -> Measurements:
        if not run.seen.fault_target:
            return {}
        rows = [row for one in run.of_phase(self.name) for row in one.get("rows") or []]
        probe, recovery, seen = run.measurements.get("probe"), run.measurements.get("recovery"), run.seen
        return timeline.measured(rows, probe, seen.hosts, seen.generator, recovery, seen.fault_target)
