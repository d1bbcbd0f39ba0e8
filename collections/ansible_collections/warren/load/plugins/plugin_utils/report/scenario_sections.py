# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The sections of a report that only some scenarios have. PRIVATE to the collection."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.faults.fault_kinds import FATAL
from ansible_collections.warren.load.plugins.module_utils.units import many, number, some
from ansible_collections.warren.load.plugins.plugin_utils.findings.evidence import lookup, only_scheduler
from ansible_collections.warren.load.plugins.plugin_utils.results import rollouts

from .columns import clean, pad
from .entries import Entry, count_at, fact, percentiles, value_at
from .model import Fact, Note, Table
from .wording import highest_rate_text, rate_text

if t.TYPE_CHECKING:
    from collections.abc import Iterator

MOST_TICKS = 20  # of the scheduler that a table shows


def scheduler_entries(document: dict[str, t.Any]) -> Iterator[Entry]:
    """The guide's Test Scheduler Performance: what the scheduler made of the burst, tick by tick."""
    measured = document["measurements"]
    found = lookup(measured, "await.scheduler")
    if not only_scheduler(document["run"].get("phases") or []) or not found:
        return
    yield "Scheduler Burst"
    services, concurrency = count_at(measured, "create.services"), count_at(measured, "create.concurrency")
    spent = value_at(measured, "create.duration")
    if services and concurrency:
        took = f", took {number(spent)}s" if spent else ""
        yield fact("Burst", f"{many(services, 'create')}, {concurrency} at a time{took}")
    expected, missing = count_at(measured, "await.expected") or 0, count_at(measured, "await.unscheduled") or 0
    after = value_at(found, "duration")
    if after is not None:
        text = f"{expected - missing} of {expected} containers after {number(after)}s"
        yield fact("Scheduled", f"{text}, in {many(int(found['ticks']), 'scheduler tick')}")
    rate = value_at(found, "rate")
    if rate is not None:
        yield fact("Scheduling Rate", f"{number(rate)} containers/min")
    placed = lookup(measured, "await.placement") or {}
    if placed:
        ready = count_at(measured, "await.nodes_ready")
        of = f" (of {many(ready, 'ready node')})" if ready else ""
        yield fact("Placement", ("all on " if len(placed) == 1 else "") + _nodes(placed) + of)
    rows = found["rows"]
    if not rows:
        return
    cells = tuple(
        (
            str(place),
            f"{row['t']:.1f}s",
            f"{number(row['duration'])}s",
            *(str(row[name]) for name in ("services", "containers", "running")),
            _nodes(row["nodes"], most=1),
        )
        for place, row in enumerate(rows[:MOST_TICKS], 1)
    )
    yield Table(("Tick", "Began", "Took", "Services", "Containers", "Running", "On"), cells, (4, 8, 8, 9, 11, 8, 0))
    if found["ticks"] > MOST_TICKS:
        yield Note(f"  and {int(found['ticks']) - MOST_TICKS} more ticks, see results.json", "dim")


def _nodes(placed: dict[str, int], most: int = 3) -> str:
    """``worker-1 480, worker-2 20 and 3 more``, the fullest first; the number only where there are several."""
    names = sorted(placed, key=lambda name: (-placed[name], name))
    if len(names) == 1:
        return clean(names[0])
    return some([f"{clean(name)} {placed[name]}" for name in names], most)


def throughput_entries(document: dict[str, t.Any]) -> Iterator[Entry]:
    """The guide's API Throughput Test: what its closed loops reached, and planned arrivals at half of it."""
    measured = document["measurements"].get("throughput")
    if not measured or "ab" not in measured:  # of a killed step, only the planned calls are known
        return
    yield "API Throughput"
    for one in (measured["ab"], measured["parallel"], *measured["wider"]):
        connections = many(one["connections"], "connection")
        together = "clients" in one
        how = f"{one['clients']} clients x {one['calls_each']}" if together else f"{one['concurrency']} at a time"
        rate = value_at(one, "rate")
        reached = f"{rate:.0f} calls/s" if rate is not None else "no answer"
        yield fact(f"{one['calls']} calls, {how}, {connections}", f"{reached}, {one['error_count']} errors")
        yield from percentiles("  Service Time", one["service_time"], "p50 p95 p99 max")
    highest = value_at(measured, "highest_rate")
    yield fact("Highest Rate", highest_rate_text(measured) if highest else "none")
    if planned := measured["planned"]:
        yield fact(
            f"{planned['calls']} calls planned {rate_text(planned.get('arrivals'), planned['rate_planned'])}",
            f"{value_at(planned, 'rate_achieved') or 0:.0f} calls/s, {planned['error_count']} errors",
        )
        yield from percentiles("  Response Time", planned["response_time"], "p50 p95 p99 max")


def rollouts_entries(document: dict[str, t.Any]) -> Iterator[Entry]:
    facts = list(rollouts.facts(document["measurements"]))
    if facts:
        yield "Scaling and Updates"
    for name, text in facts:
        yield fact(name, text)


def hold_entries(document: dict[str, t.Any]) -> Iterator[Entry]:
    """How the load was held, what was replaced of it, and what grew."""
    held = document["measurements"].get("hold")
    if not held:
        return
    yield "Soak"
    yield fact("Held", f"{number(held['duration'])}s, checked {held['looks']} times")
    least = value_at(held, "running_least")
    if least is not None:
        yield fact("Fewest Containers Running", f"{number(least)}% of {held['containers']}")
    churn = held["churn"]
    if churn:
        text = f"{churn['deleted']} deleted, {churn['created']} created in {churn['cycles']} cycles"
        yield fact("Services Replaced", text + (f", {churn['failed']} failed" if churn["failed"] else ""))
        yield fact("Records Left Behind", f"{churn['records_left']}, {churn['records_purged']} of them purged")
        yield from percentiles("Create Time", churn["create_time"], "p50 p95 max")
        yield from percentiles("Create to Running", churn["to_running"], "p50 p95 max")
    resources = document["measurements"].get("resources") or {}
    for name, path, unit in (
        ("Memory", "memory_growth", "MB/min"),
        ("Goroutines", "goroutines_growth", "/min"),
        ("Open Files", "open_files_growth", "/min"),
    ):
        rate = resources.get(path)
        text = "not known"
        if rate:
            low, high = (number(rate[end]) if rate[end] is not None else "?" for end in ("low", "high"))
            text = f"{number(rate['value'])} {unit} ({low} to {high})"
        yield fact(f"{name} Grew By", text)


_HELD_NAMES = {
    "heap": "heap",
    "private": "private memory",
    "rss": "resident memory",
    "goroutines": "goroutines",
    "open_files": "open files",
    "database": "database",
    "raft_log": "Raft log",
    "log": "log file",
    "containers": "running containers",
    "containers_known": "containers in containerd",
}


def leaks_entries(document: dict[str, t.Any]) -> Iterator[Entry]:
    """What each deleted service left: a line for each thing, with before, after, and its interval."""
    found = document["measurements"].get("leaks")
    if not found:
        return
    rounds = f"{found['rounds']} rounds" if found["rounds"] > 1 else "1 round"
    yield f"Left by Each of {found['churned']} Deleted Services, in {rounds}"
    records, still = value_at(found, "container_records") or 0.0, found["still_running"]
    yield fact("Services", number(value_at(found, "service_records") or 0.0))
    yield fact("Container Records", number(records) + (f"; {still} of them are still running" if still else ""))
    name = max((len(clean(row["process"])) for row in found["held"]), default=0)
    for row in found["held"]:
        figure = row["per_service"]
        text = f"{number(figure['value'])} {row['unit']}"
        if figure["low"] is not None and figure["low"] != figure["high"]:
            text += f" ({number(figure['low'])} to {number(figure['high'])})"
        lead = f"{pad(clean(row['process']), name)}  {_HELD_NAMES[row['what']]:<24}"
        change = f"{number(row['before'])} → {number(row['after'])}"
        yield Fact(lead, f"{text}; {change}", "warning" if row["grew"] else "", aligned=True)
    profiles = document["measurements"].get("profiles") or {}
    for row in profiles.get("growth") or []:
        figure = row["per_service"]
        text = f"{number(figure['value'])} KB ({number(figure['low'])} to {number(figure['high'])})"
        lead = pad(clean(row["process"]), name)
        yield Fact(lead, f"heap of {clean(row['function'])}  {text}", "warning", aligned=True)
    for row in found.get("goroutine_stacks") or []:
        if row["grew"]:
            figure = row["per_service"]
            text = number(figure["value"])
            if figure["low"] is not None and figure["low"] != figure["high"]:
                text += f" ({number(figure['low'])} to {number(figure['high'])})"
            lead = pad(clean(row["process"]), name)
            yield Fact(lead, f"goroutines in {clean(row['function'])} {text}", "warning", aligned=True)


def faults_entries(document: dict[str, t.Any]) -> Iterator[Entry]:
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


def _failover(measured: dict[str, t.Any]) -> Iterator[Entry]:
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


def _loss(measured: dict[str, t.Any]) -> Iterator[Entry]:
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
