# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Explain why a run did not pass: for each cause, the failures, evidence and next steps. PRIVATE to the collection."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.warren.load.plugins.module_utils.objectives import causes
from ansible_collections.warren.load.plugins.module_utils.objectives.model import Judgement
from ansible_collections.warren.load.plugins.plugin_utils._phases import PHASES
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Results

from .model import Finding, Problem
from .wording import limit_text, value_text

# For each family of objectives, the id prefixes of the findings that count as evidence.
_EVIDENCE = {
    "crash": ("process-", "log-"),
    "replies": ("wrong-replies",),
    "refusals": ("rpc-refused",),
    "writes": ("writes-",),
    "failover": ("writes-never", "write-outage", "later-outage", "leader", "wrong-target"),
    "calls": ("latency-", "throughput-errors", "periodic-stall", "measuring-was"),
    "reads": ("reads-",),
    "creates": ("create-", "churn-slow", "churn-late"),
    "workers": ("workers-", "placed-on-lost", "containers-missing"),
    "containers": ("containerd-", "containers-", "not-running", "load-short", "schedul", "workers-down", "burst-"),
    "rollout": ("unconverged-", "downtime-", "not-stopped-"),
    "memory": ("memory-grows", "rising-memory", "fills-up"),
    "leaks": ("leak",),
    "cleanup": ("records-left", "records-stuck", "services-left", "left-on-hosts", "orphans"),
}
_DISTURBANCE_EVIDENCE = ("audit-void", "less-offered", "send-lag", "manager-disturbed", "host-floor")
_NEXT_STEPS = {
    "invalid": "Run again on an idle host, or give the generator a host of its own.",
    "inconclusive": (
        "Run again with more samples: raise warren_load_latency_calls for latency, warren_load_services for creates "
        "and containers, or warren_load_hold for growth."
    ),
}


def problems(document: Results, findings: t.Sequence[Finding]) -> tuple[Problem, ...]:
    """Return the problems of a run, most important first. A run that passed has none."""
    judgement = document["judgement"]
    if judgement["verdict"] == "pass":
        return ()
    rows = judgement["objectives"]
    left = [finding for finding in findings if finding.severity != "note"]
    found: dict[str, list[Problem]] = {}
    for verdict in ("fail", "invalid", "inconclusive"):
        for group in causes.grouped([entry for entry in rows if entry["verdict"] == verdict]):
            problem = _group_problem(group, left)
            left = [finding for finding in left if finding not in problem.findings]
            found.setdefault(verdict, []).append(problem)
    if found.get("fail") and any(causes.breaks_off(entry) for entry in rows if entry["verdict"] == "fail"):
        # What could not be measured after a crash or a lost write is a consequence, and needs no advice.
        first, *others = found["fail"]
        failed = [finding for finding in findings if finding.id.startswith("phase-failed")]
        undecided = [one for verdict in ("invalid", "inconclusive") for one in found.get(verdict, ())]
        covered = (*first.objectives, *(name for one in undecided for name in one.objectives))
        return (dataclasses.replace(first, objectives=covered, findings=(*first.findings, *failed)), *others)
    broken = [
        Problem(finding.sentence, "error", (), (), (finding.because,) if finding.because else (), findings=(finding,))
        for finding in findings
        if finding.id.startswith("phase-failed")
    ]
    unproven = [entry for entry in rows if entry.get("required") and entry["verdict"] == "not judged"]
    if unproven and not broken:
        evidence = tuple(f"{entry['label']}: {entry['note']}" for entry in unproven)
        prefixes = tuple(prefix for entry in unproven for prefix in _EVIDENCE.get(causes.family(entry), ()))
        evidence = (
            *(one.sentence for one in left if one.severity == "problem" and one.id.startswith(prefixes)),
            *evidence,
        )
        problem = Problem("Required objectives could not be judged", "not judged", (), evidence, ())
        broken.append(dataclasses.replace(problem, objectives=tuple(entry["id"] for entry in unproven)))
    return (*found.get("fail", ()), *broken, *found.get("invalid", ()), *found.get("inconclusive", ()))


def deciding_limit(entry: Judgement) -> str:
    """Return the limit that decides an objective's verdict, such as ``< 100``."""
    limit = entry.get("limit")
    return "" if limit is None else limit_text(entry | {"limits": {"deciding": limit}}, "deciding")


def _group_problem(group: t.Sequence[Judgement], findings: t.Sequence[Finding]) -> Problem:
    cause, verdict = group[0], group[0]["verdict"]
    families = dict.fromkeys(causes.family(entry) for entry in group)
    prefixes = (
        [prefix for name in families for prefix in _EVIDENCE.get(name, ())]
        if verdict == "fail"
        else _DISTURBANCE_EVIDENCE
    )
    matching = dict.fromkeys(one for prefix in prefixes for one in findings if one.id.startswith(prefix))
    related = tuple(sorted(matching, key=lambda one: one.severity != "problem"))
    evidence = [f"{one.sentence} {one.because}".strip() for one in related]
    note = str(cause["note"])
    if note and not any(note.removeprefix("for example, ") in text for text in evidence):
        evidence.insert(0, note)
    if not evidence and cause.get("shown"):
        evidence.append(f"Measured {cause['shown']}.")
    if verdict != "fail":
        advice = (PHASES[name].undecided_advice for name in families if name in PHASES)
        steps = [next(filter(None, advice), _NEXT_STEPS[verdict])]
    else:
        advising = [cause] if causes.is_root(cause) else group
        steps = list(dict.fromkeys(line for entry in advising for line in entry["advice"]))
    return Problem(
        title=_miss_text(cause),
        verdict=verdict,
        symptoms=tuple(_miss_text(entry) for entry in group[1:]),
        evidence=tuple(evidence),
        next_steps=tuple(steps),
        objectives=tuple(entry["id"] for entry in group),
        findings=related,
    )


def _miss_text(entry: Judgement) -> str:
    return f"{entry['label']}: {value_text(entry)} (limit {deciding_limit(entry)})"
