# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Findings from the samples, logs and profiles of processes."""

from __future__ import annotations

import typing as t
from collections import Counter
from collections.abc import Iterator

from ansible_collections.warren.load.plugins.module_utils.node.sampler.log_lines import ANY_MANAGER
from ansible_collections.warren.load.plugins.module_utils.objectives import causes
from ansible_collections.warren.load.plugins.module_utils.objectives.cause_evidence import Miss
from ansible_collections.warren.load.plugins.module_utils.objectives.cause_table import CONNECTION_ERRORS, FAULT
from ansible_collections.warren.load.plugins.module_utils.units import all_of, number, pluralize, truncate_list
from ansible_collections.warren.load.plugins.plugin_utils.results import start_crashes
from ansible_collections.warren.load.plugins.plugin_utils.results.fault_exits import own_exits
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import (
    count_at,
    lookup,
    rows_at,
    text_at,
    texts_at,
    value_at,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Measurements

from .evidence import (
    NOTICE,
    PREMISE,
    Evidence,
    Finding,
    about,
)

# Memory growth limits in MB/min, the same as in the objectives: BOUNDED for a normal run, PLATEAU for a soak test.
BOUNDED, PLATEAU = 4.0, 1.0
_NEED_PROCESSES = ("crash", "memory", "leaks", "cpu")  # families of objectives


@about("crash")
def crashes(evidence: Evidence) -> Iterator[Finding]:
    failed_restarts = {fault["target"] for fault in evidence.table("faults.faults") if lookup(fault, "evidence.crash")}
    for row in evidence.processes("managers", "workers"):
        if row.get("name") in failed_restarts:
            continue  # restart_rules.py reports it
        restarts, ended = own_exits(row, evidence.measurements)
        stack = texts_at(row, "log.crash")
        because = f"{stack[0]}{', in ' if stack[1:] else ''}{', called by '.join(stack[1:])}." if stack else ""
        details, advice = [*stack[:1], *start_crashes.frames(stack)], start_crashes.advice(stack)
        if not stack:
            details = [f"its log says: {line}" for line in texts_at(row, "log.last_lines")]
        if place := text_at(row, "log.place"):
            details.append(f"Its log is {place}.")
        verb = "crashed" if stack else "exited"
        if restarts:
            times = "once" if restarts == 1 else f"{restarts} times"
            yield Finding(
                "process-restarted",
                "problem",
                f"{row.get('name')} {verb} and was restarted {times}",
                because,
                objective="process-stability",
                details=details,
                advice=advice,
            )
        if ended:
            yield Finding(
                "process-ended",
                "problem",
                f"{row.get('name')} {verb} during the run",
                because,
                objective="process-stability",
                details=details,
                advice=advice,
            )


class _Lines(t.NamedTuple):
    process: str
    total: int
    first: str
    expected: bool = False


def _errors(row: Measurements, evidence: Evidence) -> Iterator[_Lines]:
    """Split a process's errors into those that a fault explains, because it hit one end of a connection, and others.

    Errors are matched with a fault by node and not by time, because Warren prints some errors without a timestamp.
    """
    name, groups = text_at(row, "name"), rows_at(row, "log.error_groups")
    if not groups:
        yield _Lines(name, count_at(row, "log.error") or 0, text_at(row, "log.first_error"))
    fault_facts = {
        "nodes": [fault.get("target") for fault in evidence.table("faults.faults") if fault.get("kind") != "clock_step"]
    }
    managers = rows_at(evidence.environment, "managers")
    for group in groups:
        peers = [
            text_at(manager, "name")
            for manager in managers
            if group["peer"] in (ANY_MANAGER, manager.get("raft_address"))
        ]
        connection_ends = [Miss(CONNECTION_ERRORS, nodes=frozenset({node})) for node in (name, *peers) if group["peer"]]
        expected = any(evidence.causes.explains(FAULT, end, fault_facts) for end in connection_ends)
        yield _Lines(name, count_at(group, "count") or 0, text_at(group, "first"), expected)


def _log_finding(kind: str, severity: str, noun: str, groups: list[_Lines], because: str = "") -> Iterator[Finding]:
    """Yield one finding for all these log lines, which quotes the process that logged the most."""
    totals = sum((Counter({lines.process: lines.total}) for lines in groups), Counter[str]())
    for name, top_count in totals.most_common(1):
        amount, first_line = (
            pluralize(totals.total(), noun),
            next((lines.first for lines in groups if lines.process == name), ""),
        )
        lead_in = f"{name} logged {amount}; the first was"
        if len(totals) > 1:
            lead_in = f"{len(totals)} processes logged {amount}; {name} logged the most ({top_count}), starting with"
        yield Finding(f"log-{kind}", severity, f"{lead_in}: {first_line}", because)


@about("crash")
def logs(evidence: Evidence) -> Iterator[Finding]:
    reason = "The manager tried to write while it was not the leader."
    explained = sum(count_at(row, "count") or 0 for row in evidence.table("failed_starts.reasons") if row["processes"])
    errors = [lines for row in evidence.processes() for lines in _errors(row, evidence)]
    unexpected = [lines for lines in errors if not lines.expected]
    severity = "warning" if sum(lines.total for lines in unexpected) > explained else "note"
    yield from _log_finding("error", severity, "error", unexpected)
    expected = [lines for lines in errors if lines.expected]
    yield from _log_finding("fault", "note", "connection error", expected, "That is expected of the fault.")
    for level, noun, because in (("warning", "warning", ""), ("refused", "refused write", reason)):
        groups = [
            _Lines(text_at(row, "name"), count_at(row, f"log.{level}") or 0, text_at(row, f"log.first_{level}"))
            for row in evidence.processes()
        ]
        yield from _log_finding(level, "note", noun, groups, because)
    if journaled := [row for row in evidence.processes() if str(lookup(row, "log.place")).startswith("journalctl ")]:
        pointer = f"For {journaled[0].get('name')}, see {lookup(journaled[0], 'log.place')}"
        yield Finding(
            "log-journal", "note", f"The sampler read {pluralize(len(journaled), 'log')} from the journal. {pointer}"
        )


@about("memory")
def memory(evidence: Evidence) -> Iterator[Finding]:
    reasons: dict[str, str] = {}
    for row in evidence.processes("managers", "workers"):
        growth = row.get("growth")
        if not isinstance(growth, dict):
            continue
        rate, low, high = (value_at(growth, path) for path in ("rate", "rate.low", "rate.high"))
        if rate is None:
            reasons.setdefault(str(growth.get("why")), str(row.get("name")))
        elif low is not None and high is not None and low > 0.1:
            yield Finding(
                "memory-grows",
                "warning" if low >= (PLATEAU if "memory-plateau" in evidence.objectives else BOUNDED) else "note",
                f"The memory of {row.get('name')} grew by {number(rate)} MB a minute ({number(low)} to {number(high)}) "
                "while the load was steady",
                "File-backed memory is not counted.",
            )
    # Suggest measuring memory growth for longer only if the run has a steady load (a latency or hold step).
    steady_steps = {"latency", "hold"} & evidence.measurements.keys()
    trend_required = steady_steps and {"memory-bounded", "memory-plateau"} & set(evidence.objectives)
    if trend_required and evidence.get("resources.memory_growth") is None:
        for reason, name in list(reasons.items())[:1]:
            sentence = f"The memory trend of {name} is unknown: {reason}"
            because = "To keep the load steady for longer, raise warren_load_latency_seconds or use soak.yml."
            if evidence.get("hold"):
                because = "To keep the load steady for longer, raise warren_load_hold."
            yield Finding("memory-unknown", "note", sentence, because)


@about("memory", role=PREMISE)
def mapped_files(evidence: Evidence) -> Iterator[Finding]:
    """Report a memory peak of a manager that consists mostly of mapped files, which no heap profile shows."""
    if row := evidence.manager_with_mapped_peak():
        peak, mapped = value_at(row, "rss_peak") or 0.0, value_at(row, "mapped_at_peak") or 0.0
        sentence = f"{number(mapped)} MB of the {number(peak)} MB peak of {row['name']} were mapped files, not heap"
        log, database = value_at(row, "disk.raft_log"), value_at(row, "disk.database")
        because = ""
        if log and database:
            because = f"Its Raft log grew to {number(log)} MB, and its database to {number(database)} MB."
        yield Finding("memory-mapped", "problem", sentence, because)


@about("memory")
def measurement_memory_peak(evidence: Evidence) -> Iterator[Finding]:
    """Warn if the calls sent to measure latency or throughput may have caused the managers' memory peak."""
    phase, peak = evidence.get("resources.peaks.manager.phase"), evidence.value("resources.manager_rss_max")
    sends_calls = evidence.get(f"{phase}.method") or evidence.get(f"{phase}.planned")
    if (
        not sends_calls
        or "manager-memory" not in evidence.missed
        or peak is None
        or evidence.manager_with_mapped_peak()
    ):
        return
    rate = evidence.value("latency.rate_planned")
    rate_text = f", at {number(rate)} calls a second of {evidence.get('latency.method')}" if rate else ""
    yield Finding(
        "measuring-was-the-load",
        "warning",
        f"The managers' peak of {number(peak)} MB occurred during phase {phase}{rate_text}",
        advice="The measurement calls may have caused the peak: lower warren_load_latency_rate to see how much memory "
        "the services alone need.",
    )


def sampler_overhead(evidence: Evidence) -> Iterator[Finding]:
    """Warn if a sampler used more than 1 % of a core. The limit is scaled up on slow hosts."""
    shares: dict[str, float] = {}
    slowdowns: list[float] = []
    for row in evidence.table("resources.sampler"):
        share = value_at(row, "cpu_share") or 0.0
        slowdown = max(1.0, value_at(row, "slowness") or 1.0)
        if share > slowdown:
            shares[str(row.get("host"))] = share
            slowdowns.append(slowdown)
    if not shares:
        return
    host = max(shares, key=lambda name: shares[name])
    lead_in = f"The sampler on {host} used" if len(shares) == 1 else f"The samplers on {len(shares)} hosts used up to"
    host_text = "" if len(shares) == 1 else f" (on {host})"
    because = ""
    if max(slowdowns) >= 2:
        because = (
            f"This overhead is high, even considering that the hosts are up to {number(max(slowdowns))} times slower "
            "than usual."
        )
    sentence = f"{lead_in} {number(shares[host])} % of a core{host_text}, which adds load"
    yield Finding("sampler-cost", "warning", sentence, because)


@about(role=NOTICE)
def processes_not_found(evidence: Evidence) -> Iterator[Finding]:
    """Report the listed hosts on which Warren's process was not found, and the objectives left unjudged as a result."""
    crashed = {crash["node"] for crash in start_crashes.recorded(evidence.measurements)}
    rows = [row for row in evidence.table("resources.not_found") if row["name"] not in crashed]
    if not rows:
        return
    names = [text_at(row, "name") for row in rows]
    found_kinds = {"manager", "worker"} - {row["kind"] for row in rows}
    unaffected = [f"{kind}-{resource}" for kind in found_kinds for resource in ("memory", "cpu")] + ["failed-records"]
    unjudged = [
        entry
        for entry in evidence.unjudged
        if causes.family(entry) in _NEED_PROCESSES and entry["id"] not in unaffected
    ]
    labels = [text_at(entry, "label") for entry in unjudged if not entry.keys() & {"advisory", "disabled"}]
    why = text_at(rows[0], "why") if len(rows) == 1 else f"{names[0]}: {text_at(rows[0], 'why')}"
    yield Finding(
        "not-found-processes",
        "warning",
        f"Warren's process was not found for {truncate_list(names, 2)} ({why}). "
        + (f"Not judged: {all_of(labels)}. " if labels else "")
        + "Check that Warren runs there, log in as root, and set warren_load_api_address to the address that the "
        "manager itself listens on.",
        "The playbook cluster-status shows which processes are found.",
    )


def resources(evidence: Evidence) -> Iterator[Finding]:
    for sentence in evidence.rows("resources.unavailable"):
        yield Finding("resources-unavailable", "warning", str(sentence))


def profiles(evidence: Evidence) -> Iterator[Finding]:
    """Report the findings from the profiles, and the profiles that are missing."""
    for row in evidence.table("profiles.findings"):
        yield Finding(text_at(row, "id"), "note", text_at(row, "sentence"), text_at(row, "because"))
    missing = texts_at(evidence.measurements, "profiles.unavailable")
    for sentence in missing[:3]:
        yield Finding("profile-missing", "warning", sentence)
    if len(missing) > 3:
        yield Finding("profile-missing", "warning", f"{len(missing) - 3} more profiles are missing, see results.json")


# Deprecated aliases
measuring = measurement_memory_peak
sampling = sampler_overhead
