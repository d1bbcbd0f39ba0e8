# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Derive findings from a run's results. Each rule is a pure function of the measurements."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Callable, Iterator

from ansible_collections.warren.load.plugins.module_utils.api.known_defects import MANAGER_JOIN
from ansible_collections.warren.load.plugins.module_utils.objectives import causes
from ansible_collections.warren.load.plugins.module_utils.units import pluralize, truncate_list
from ansible_collections.warren.load.plugins.plugin_utils._common import shell
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import (
    require,
    rows_at,
    text_at,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Measurements

from . import (
    call_rules,
    cause_rules,
    container_rules,
    fault_rules,
    invariant_rules,
    leftover_rules,
    power_rules,
    resource_rules,
    restart_rules,
    rollout_rules,
    start_rules,
    waste_rules,
    worker_limit_rules,
)
from .evidence import (
    CLEANUP,
    FROM_ERROR,
    Evidence,
    Finding,
)

SEVERITIES = ("problem", "warning", "note")
"""The severities, most serious first: a failure, a caveat about the numbers, and plain information."""

LAST_PHASES = ("take-down", "lock")  # if one of these fails, nodes or a lock are left behind
CLEANUP_ADVICE = "Once every host is reachable, remove what the run left"
_LEFTOVER_ADVICE = dict.fromkeys(LAST_PHASES, CLEANUP_ADVICE) | {
    "cleanup": "If the cluster still runs, remove what the run left"
}


def find(document: t.Mapping[str, object]) -> list[Finding]:
    """Apply all rules to a run's results, and return the findings, most serious first."""
    evidence = Evidence(document)
    findings = [
        dataclasses.replace(finding, sentence=finding.sentence.rstrip(".") + ".")
        for rule in RULES
        for finding in rule(evidence)
    ]
    return sorted(findings, key=lambda finding: SEVERITIES.index(finding.severity))


def phases_failed(evidence: Evidence) -> Iterator[Finding]:
    for phase in evidence.phases:
        if phase.get("status") == "failed":
            error, command = shell.split_error(str(phase.get("error") or "no reason was given"))
            reason = " ".join(error.split())
            name, family = str(phase.get("name")), causes.phase_family(phase)
            gave_up = family == "containers" and evidence.get("await.settled") is False
            join_failed = name == "bring-up" and evidence.count("manager_starts.failed_joins")
            yield Finding(
                f"phase-failed-{name}",
                "problem",
                f"The phase {name} failed: {reason}",
                families=[family] if family else [],
                objective="containers-running" if gave_up else "",
                phase=name,
                defects=[MANAGER_JOIN.id] if join_failed else [],
                advice="Run" if command else _LEFTOVER_ADVICE.get(name, ""),
                command=command,
                offer=FROM_ERROR if command else CLEANUP if name in _LEFTOVER_ADVICE else "",
            )


def unreadable_records(evidence: Evidence) -> Iterator[Finding]:
    """Report the records that could not be parsed, with one finding per source, such as a log or the journal."""
    sources: dict[str, list[Measurements]] = {}
    for part in evidence.measurements.values():
        for row in rows_at(part, "unreadable"):
            sources.setdefault(text_at(row, "source"), []).append(row)
    for source, source_rows in sources.items():
        # Count a damaged journal only once, although every measurement that reads the journal reports the damage.
        rows = source_rows[:1] if source == "journal.jsonl" else source_rows
        places = list(dict.fromkeys(filter(None, (text_at(row, "process") or text_at(row, "host") for row in rows))))
        place_text = f" ({truncate_list(places, 1)})" if places else ""
        yield Finding(
            "unreadable-records",
            "warning",
            f"{pluralize(sum(int(require(row, 'count')) for row in rows), 'record')} of {source} could not be "
            f"parsed{place_text}; the first: {rows[0]['example'] or 'an empty line'}",
            "An objective that depends on these records can fail but not pass. Unless a disk was full, report this as "
            "a bug, with the version of the program that wrote them.",
        )


RULES: tuple[Callable[[Evidence], Iterator[Finding]], ...] = (
    start_rules.crashed_nodes,
    start_rules.failed_starts,
    phases_failed,
    fault_rules.not_as_planned,
    restart_rules.failed_restarts,
    worker_limit_rules.limits,
    cause_rules.disk,
    cause_rules.network,
    cause_rules.suspect_functions,
    cause_rules.scheduler_stalls,
    resource_rules.mapped_files,
    waste_rules.waste,
    call_rules.audit_void,
    unreadable_records,
    resource_rules.processes_not_found,
    invariant_rules.writes,
    invariant_rules.lost_updates,
    invariant_rules.disagreements,
    invariant_rules.lost_workers,
    invariant_rules.harmed_services,
    invariant_rules.containers,
    invariant_rules.not_stopped,
    invariant_rules.failed_or_slow_rpcs,
    invariant_rules.leaks,
    container_rules.creations,
    container_rules.running,
    rollout_rules.unconverged,
    rollout_rules.downtime,
    rollout_rules.not_stopped,
    container_rules.clocks,
    container_rules.containers_died,
    container_rules.unreplaced,
    container_rules.misreported_exits,
    container_rules.untested_exit,
    leftover_rules.containers_left,
    container_rules.heartbeats,
    call_rules.wrong_replies,
    call_rules.reads_during_writes,
    call_rules.latency,
    call_rules.generator_overhead,
    call_rules.regular_stalls,
    call_rules.throughput,
    fault_rules.writes_kept,
    power_rules.unsynced_writes,
    power_rules.untested_cut,
    fault_rules.outages,
    leftover_rules.hold_phase_problems,
    leftover_rules.service_leaks,
    fault_rules.unexpected_leader_changes,
    fault_rules.lost_workers,
    leftover_rules.leftovers,
    call_rules.retried,
    container_rules.placement,
    container_rules.scheduling,
    container_rules.burst,
    call_rules.generator,
    resource_rules.crashes,
    resource_rules.logs,
    resource_rules.memory,
    resource_rules.measurement_memory_peak,
    resource_rules.sampler_overhead,
    resource_rules.resources,
    container_rules.polling,
    resource_rules.profiles,
)
