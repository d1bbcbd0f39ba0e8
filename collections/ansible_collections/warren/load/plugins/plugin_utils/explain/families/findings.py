# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derive findings from a run's results. Each rule is a pure function of the measurements."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator

from ....module_utils.api.known_defects import MANAGER_JOIN
from ....module_utils.judge import causes
from ....module_utils.records.measurements.tree import Measurements
from ...ansible_glue import shell
from ...results.model import Results
from ..findings import cause_rules, measuring_rules, start_rules, waste_rules, worker_limit_rules
from ..findings.evidence import CLEANUP, FROM_ERROR, Evidence, Finding, Rule
from . import (
    calls,
    cleanup,
    containers,
    crash,
    creates,
    failover,
    features,
    leaks,
    replies,
    resources,
    rollout,
    stop,
    unstartable,
    workers,
    writes,
)

SEVERITIES = ("problem", "warning", "note")  # a failure, a caveat about the numbers, and plain information

LAST_PHASES = ("take-down", "lock")  # if one of these fails, nodes or a lock are left behind
CLEANUP_ADVICE = "Once every host is reachable, remove what the run left"
_LEFTOVER_ADVICE = dict.fromkeys(LAST_PHASES, CLEANUP_ADVICE) | {
    "cleanup": "If the cluster still runs, remove what the run left"
}


def find(document: Results) -> list[Finding]:
    """Apply all rules to a run's results, and return the findings, most serious first."""
    evidence = Evidence(document)
    findings = [
        dataclasses.replace(finding, sentence=finding.sentence.rstrip(".") + ".")
        for rule in RULES
        for finding in rule(evidence)
    ]
    return sorted(findings, key=lambda finding: SEVERITIES.index(finding.severity))


def _given_up(phase: str, family: str, run: Measurements) -> str:
    """Return the objective on which a failed phase gave up, or "". That objective's finding says the same."""
    if family == "containers" and run.await_.settled is False:
        return "containers-running"
    unfinished = {
        "kill_containers": run.kill_containers.unreplaced and "containers-replaced",
        "scale": run.scale.unconverged and "scale-converged",
        "rolling_update": run.rolling_update.unconverged and "update-finished",
    }
    return unfinished.get(phase) or ""


def phases_failed(evidence: Evidence) -> Iterator[Finding]:
    for phase in evidence.phases:
        if phase["status"] == "failed":
            error, command = shell.split_error(phase.get("error") or "no reason was given")
            reason = " ".join(error.split())
            name, family = phase["name"], causes.phase_family(phase)
            join_failed = name == "bring-up" and evidence.measurements.manager_starts.failed_joins
            yield Finding(
                f"phase-failed-{name}",
                "problem",
                f"The phase {name} failed: {reason}",
                families=[family] if family else [],
                objective=_given_up(name, family, evidence.measurements),
                phase=name,
                defects=[MANAGER_JOIN.id] if join_failed else [],
                advice="Run" if command else _LEFTOVER_ADVICE.get(name, ""),
                command=command,
                offer=FROM_ERROR if command else CLEANUP if name in _LEFTOVER_ADVICE else "",
            )


RULES: tuple[Rule, ...] = (
    crash.failed_start,
    start_rules.failed_starts,
    phases_failed,
    measuring_rules.not_as_planned,
    failover.failed_restarts,
    worker_limit_rules.limits,
    cause_rules.disk,
    cause_rules.network,
    cause_rules.suspect_functions,
    cause_rules.scheduler_stalls,
    resources.mapped_files,
    waste_rules.waste,
    measuring_rules.audit_void,
    measuring_rules.unreadable_records,
    measuring_rules.processes_not_found,
    writes.writes,
    writes.lost_updates,
    writes.disagreements,
    workers.workers_gone,
    containers.harmed_services,
    containers.containers,
    containers.not_stopped,
    replies.failed_or_slow_rpcs,
    leaks.kept_resources,
    leaks.leaks,
    creates.creations,
    containers.running,
    rollout.unconverged,
    rollout.downtime,
    rollout.not_stopped,
    measuring_rules.clocks,
    containers.containers_died,
    containers.unreplaced,
    containers.misreported_exits,
    containers.untested_exit,
    unstartable.unreported_failures,
    unstartable.untested_failures,
    features.broken_features,
    cleanup.containers_left,
    workers.heartbeats,
    replies.wrong_replies,
    calls.reads_during_writes,
    calls.latency,
    measuring_rules.generator_overhead,
    calls.regular_stalls,
    calls.throughput,
    writes.writes_kept,
    writes.unsynced_writes,
    writes.untested_cut,
    failover.outages,
    leaks.hold_phase_problems,
    leaks.service_leaks,
    failover.unexpected_leader_changes,
    workers.lost_workers,
    workers.not_back,
    cleanup.leftovers,
    calls.retried,
    containers.placement,
    containers.scheduling,
    containers.burst,
    measuring_rules.generator,
    crash.crashes,
    crash.containerd_exits,
    stop.unclean_stops,
    crash.logs,
    resources.memory,
    resources.measurement_memory_peak,
    measuring_rules.sampler_overhead,
    measuring_rules.resources,
    measuring_rules.polling,
    measuring_rules.profiles,
)
