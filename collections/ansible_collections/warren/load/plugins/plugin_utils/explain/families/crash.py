# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The family `crash`: processes that end, and what they logged."""

from __future__ import annotations

import dataclasses
import typing as t
from collections import Counter, defaultdict
from collections.abc import Iterator

from ....module_utils.api.known_defects import DEFECTS, SEEN
from ....module_utils.judge.cause_evidence import Miss, Seen
from ....module_utils.judge.cause_key import crash_site
from ....module_utils.judge.cause_table import CONNECTION_ERRORS, FAULT
from ....module_utils.node.sampler.error_kinds import FAILED_PULL, FAILED_START
from ....module_utils.node.sampler.log_lines import ANY_MANAGER
from ....module_utils.records.measurements.processes import ErrorGroup
from ....module_utils.text.units import pluralize
from ...measure import log_errors
from ...measure.faults.fault_exits import own_exits
from ...measure.processes import start_crashes
from ...results.model import Terms
from ..findings import start_rules
from ..findings.evidence import Evidence, Finding, about
from .base import Check
from .planned import PlannedCase, process_terms, with_needs

_START = ("cluster-starts", "workers-join", "first-create")


@about("crash")
def failed_start(evidence: Evidence) -> Iterator[Finding]:
    """Say why the cluster did not come up, with a crash's stack or else the ends of the logs."""
    start = evidence.measurements.start
    objective = next((name for name in _START if name in evidence.missed), None)
    if objective is None:
        yield from start_rules.crashed_nodes(evidence)
    elif any(crash.stack for crash in evidence.measurements.start_crashes):
        yield from (dataclasses.replace(crash, objective=objective) for crash in start_rules.crashed_nodes(evidence))
    else:
        details = [f"{log.node} logged: {line}" for log in start.logs for line in log.lines]
        yield Finding("failed-start", "problem", start.text, objective=objective, details=details)


def _crash_terms(plan: PlannedCase) -> Terms | bool:
    return with_needs(process_terms(plan), "resources.crashed" if plan.has("faults") else "resources.ended")


@about("crash")
def crashes(evidence: Evidence) -> Iterator[Finding]:
    failed_restarts = {fault.target for fault in evidence.measurements.faults.faults if fault.proof.crash}
    for row in evidence.measurements.resources.nodes:
        if row.name in failed_restarts:
            continue  # failover.py reports it
        restarts, ended = own_exits(row, evidence.measurements)
        stack = row.log.crash
        because = f"{stack[0]}{', in ' if stack[1:] else ''}{', called by '.join(stack[1:])}." if stack else ""
        details, advice = [*stack[:1], *start_crashes.frames(stack)], start_crashes.advice(stack)
        if not stack:
            details = [f"its log says: {line}" for line in row.log.last_lines]
        if place := evidence.log_place(row):
            details.append(f"Its log is {place}.")
        verb = "crashed" if stack else "exited"
        sentences = {}
        if restarts:
            times = "once" if restarts == 1 else f"{restarts} times"
            sentences["process-restarted"] = f"{row.name} {verb} and was restarted {times}"
        if ended:
            sentences["process-ended"] = f"{row.name} {verb} during the run"
        for name, sentence in sentences.items():
            finding = Finding(name, "problem", sentence, because, objective="process-stability", details=details)
            yield dataclasses.replace(finding, advice=advice, sign=crash_site(stack))


@about("crash")
def containerd_exits(evidence: Evidence) -> Iterator[Finding]:
    """Report the embedded containerds that ended while their node ran. Their output is in the node's log."""
    resources = evidence.measurements.resources
    for row in (row for row in resources.containerds if row.ended or row.restarts):
        node = {node.name: node for node in resources.nodes}[row.node]
        errors = (group.first for group in log_errors.groups(node))
        details = [f"{node.name} logged: {line}" for line in errors if "embedded-containerd" in line][:1]
        if place := evidence.log_place(node):
            details.append(f"Its output is in {place}.")
        outcome = f"{node.name} did not start it again" if row.ended else "was started again"
        sentence = f"{row.name}, which is embedded in Warren, exited during the run, and {outcome}"
        yield Finding("process-containerd", "problem", sentence, objective="process-stability", details=details)


class _Lines(t.NamedTuple):
    process: str
    total: int
    first: str


class _Cause(t.NamedTuple):
    """What explains some errors. ``id`` is that of their finding, without its prefix."""

    id: str
    because: str
    noun: str = "error"


_FAULT = _Cause("fault", "That is expected of the fault.", "connection error")
_FAILED_STARTS = _Cause("failed-starts", "They are about the containers that did not start.")


def _fault_explains(process: str, peer: str, evidence: Evidence) -> bool:
    """Return whether a fault hit one end of the connection from a process to its peer.

    Errors are matched with a fault by node and not by time, because Warren prints some errors without a timestamp.
    """
    targets = [fault.process_name for fault in evidence.measurements.faults.faults if fault.kind != "clock_step"]
    managers = evidence.environment.get("managers", [])
    peers = [manager.get("name", "") for manager in managers if peer in (ANY_MANAGER, manager.get("raft_address"))]
    connection_ends = [Miss(CONNECTION_ERRORS, nodes=frozenset({node})) for node in (process, *peers)]
    return any(evidence.causes.explains(FAULT, end, Seen(nodes=targets)) for end in connection_ends)


def _cause(process: str, group: ErrorGroup, evidence: Evidence) -> _Cause | None:
    """Return what explains a group of a process's errors, if anything does."""
    if step := group.step:
        return _Cause(f"step-{step}", f"That is expected of the step `{step}`.")
    if defect := DEFECTS.get(group.defect):
        sighting = evidence.measurements.defects.get(defect.id)
        source = defect.link if sighting and sighting.state == SEEN else defect.assumption
        return _Cause(f"defect-{defect.id}", f"That is expected of the known defect {defect.id}. {source}")
    if peer := group.peer:
        return _FAULT if _fault_explains(process, peer, evidence) else None
    is_quoted = any(process in reason.processes for reason in evidence.measurements.failed_starts.reasons)
    return _FAILED_STARTS if is_quoted and group.kind in (FAILED_PULL, FAILED_START) else None


def _log_finding(kind: str, severity: str, noun: str, groups: list[_Lines], because: str = "") -> Iterator[Finding]:
    """Yield one finding for all these log lines, which quotes the process that logged the most."""
    totals = sum((Counter({lines.process: lines.total}) for lines in groups), Counter[str]())
    for name, top_count in totals.most_common(1):
        amount = pluralize(totals.total(), noun)
        first_line = next((lines.first for lines in groups if lines.process == name), "")
        lead_in = f"{name} logged {amount}; the first was"
        if len(totals) > 1:
            lead_in = f"{len(totals)} processes logged {amount}; {name} logged the most ({top_count}), starting with"
        yield Finding(f"log-{kind}", severity, f"{lead_in}: {first_line}", because, details=[first_line])


@about("crash")
def logs(evidence: Evidence) -> Iterator[Finding]:
    rows = evidence.processes()
    errors: dict[_Cause | None, list[_Lines]] = defaultdict(list)
    for row in rows:
        for group in log_errors.groups(row):
            errors[_cause(row.name, group, evidence)].append(_Lines(row.name, group.count or 0, group.first))
    # A manager accepts an update before it deploys it, so only its log says why a rollout did not happen.
    stalled = not {"update-finished", "scale-converged"}.isdisjoint(evidence.missed)
    for finding in _log_finding("error", "warning", "error", errors[None]):
        yield dataclasses.replace(finding, families=("crash", "rollout")) if stalled else finding
    for cause in filter(None, errors):
        yield from _log_finding(cause.id, "note", cause.noun, errors[cause], cause.because)
    warnings = [_Lines(row.name, row.log.warning or 0, row.log.first_warning or "") for row in rows]
    yield from _log_finding("warning", "note", "warning", warnings)
    refusals = [_Lines(row.name, row.log.refused or 0, row.log.first_refused or "") for row in rows]
    because = "The manager tried to write while it was not the leader."
    yield from _log_finding("refused", "note", "refused write", refusals, because)
    if journaled := [row for row in rows if row.log.place.startswith("journalctl ")]:
        pointer = f"For {journaled[0].name}, see {journaled[0].log.place}"
        yield Finding(
            "log-journal", "note", f"The sampler read {pluralize(len(journaled), 'log')} from the journal. {pointer}"
        )


CHECKS = {"process-stability": Check(_crash_terms)}
