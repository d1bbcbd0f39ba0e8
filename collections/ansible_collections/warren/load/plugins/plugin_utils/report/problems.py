# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Explain why a run did not pass: for each cause, the failures, evidence and next steps. PRIVATE to the collection."""

from __future__ import annotations

import dataclasses
import shlex
import typing as t
from collections import Counter

from ansible_collections.warren.load.plugins.module_utils.objectives import causes
from ansible_collections.warren.load.plugins.module_utils.objectives.model import Judgement
from ansible_collections.warren.load.plugins.module_utils.objectives.validity import NOT_UNDONE
from ansible_collections.warren.load.plugins.plugin_utils._phases import PHASES
from ansible_collections.warren.load.plugins.plugin_utils.findings.rules import LAST_PHASES
from ansible_collections.warren.load.plugins.plugin_utils.findings.start_rules import HEADLINE, REASON
from ansible_collections.warren.load.plugins.plugin_utils.results import start_crashes
from ansible_collections.warren.load.plugins.plugin_utils.results.failed_starts import leading_objective
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import text_at, tree_at
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Results

from .model import Finding, Problem
from .wording import limit_text, value_text

# Maps each family of objectives to the findings that can explain a failure in it, given as id prefixes.
_EVIDENCE = {
    "crash": ("process-", "log-"),
    "replies": ("wrong-replies",),
    "refusals": ("rpc-refused",),
    "writes": ("writes-",),
    "failover": ("writes-never", "write-outage", "later-outage", "leader", "wrong-target"),
    "calls": ("latency-", "throughput-errors", "periodic-stall", "measuring-was"),
    "reads": ("reads-",),
    "creates": ("create-", "churn-slow", "churn-late"),
    "workers": (REASON, "workers-", "placed-on-lost", "containers-missing"),
    "containers": (
        "containerd-",
        REASON,
        "containers-",
        "nodes-skipped",
        "not-running",
        "load-short",
        "heartbeats-missed",
        "schedul",
        "workers-down",
        "burst-",
    ),
    "rollout": (REASON, "unconverged-", "downtime-", "not-stopped-"),
    "memory": ("memory-mapped", "memory-grows", "rising-memory", "fills-up"),
    "leaks": ("leak", "failed-records"),
    "cleanup": ("records-left", "records-stuck", "services-left", "left-on-hosts", "orphans"),
}
# Maps an objective to the id of the finding for the phase that usually fails along with it.
_PHASE_FAILURE_IDS = {"containers-running": "phase-failed-await", "failed-creations": "phase-failed-create"}
# The findings for errors at the very end of a run. They are listed last, and always, because something may be left.
_LEFTOVER_FAILURE_IDS = tuple(f"phase-failed-{name}" for name in LAST_PHASES)
DISTURBANCE_EVIDENCE = ("audit-void", "less-offered", "send-lag", "manager-disturbed", "host-floor")
MAX_NEXT_STEPS = 3  # the maximum number of recommended next steps, over all problems in the report
_BACKGROUND_FINDINGS = ("memory-mapped",)  # ids of findings that give context and are listed before the causes
SLOW_HARDWARE = ("slow-disk", "slow-network")
# The groups of objectives that depend on Raft commits, and therefore on disk and network speed.
_COMMIT_BOUND_FAMILIES = {
    "creates",
    "containers",
    "failover",
    "rollout",
    "cleanup",
    "capacity",
}
# _WAITS_FOR_HARDWARE: a finding whose id ends in one of these is about a wait that slow hardware can explain.
# _WAITS_IN_CODE: a finding whose id ends in one of these is about a sleep in Warren's code, not about a busy host.
_WAITS_FOR_HARDWARE, _WAITS_IN_CODE = ("-raft", "-disk"), ("-sleeping",)
_CLEANUP = "ansible-playbook warren.load.cleanup"
_NEXT_STEPS = {
    "invalid": "Run again on an idle host, or give the generator a host of its own.",
    "inconclusive": (
        "Run again with more samples: raise warren_load_latency_calls for latency, warren_load_services for creates "
        "and containers, warren_load_rounds for leaks, or warren_load_hold for growth."
    ),
}


def problems(document: Results, findings: t.Sequence[Finding]) -> tuple[Problem, ...]:
    """Return the problems of a run, most important first. A run that passed has none."""
    late = [one for one in findings if one.id in _LEFTOVER_FAILURE_IDS]
    found = _problems(document, [one for one in findings if one not in late])
    found = _with_start_crashes(document, findings, found)
    # The number of recommendations is limited, so give each problem one before any problem gets a second.
    steps = sorted((place, index) for index, one in enumerate(found) for place in range(len(one.next_steps)))
    kept = Counter(index for _place, index in steps[:MAX_NEXT_STEPS])
    inventories = document["run"]["command"]["inventory"] if "command" in document["run"] else ()
    cleanup = " ".join([_CLEANUP, *(f"-i {shlex.quote(name)}" for name in inventories)])
    limited = [dataclasses.replace(one, next_steps=one.next_steps[: kept[index]]) for index, one in enumerate(found)]
    for one in late:
        remedy = (one.because,) if one.because and one is late[-1] else ()
        limited.append(Problem(one.sentence, "error", (), (), remedy, findings=(one,)))
    return tuple(
        dataclasses.replace(one, next_steps=tuple(step.replace(_CLEANUP, cleanup) for step in one.next_steps))
        for one in limited
    )


def _with_start_crashes(
    document: Results, findings: t.Sequence[Finding], found: tuple[Problem, ...]
) -> tuple[Problem, ...]:
    """Put the crashes at start-up first, in place of the phases that failed because of them."""
    own = [one for one in findings if one.id == start_crashes.FINDING]
    if not own or tree_at(document, "audit.test_bed"):
        return found
    effects = [one for one in findings if one.id in {f"phase-failed-{name}" for name in start_crashes.PHASES}]
    crashes = (
        Problem(one.sentence, "error", (), tuple(start_crashes.evidence(crash)), (), findings=(one, *effects))
        for one, crash in zip(own, start_crashes.distinct(document["measurements"]), strict=False)
    )
    return (*crashes, *(one for one in found if one.objectives or set(one.findings).isdisjoint(effects)))


def _problems(document: Results, findings: t.Sequence[Finding]) -> tuple[Problem, ...]:
    judgement = document["judgement"]
    if judgement["verdict"] == "pass":
        return ()
    rows = judgement["objectives"]
    bed = tree_at(document, "audit.test_bed")
    if bed and judgement["verdict"] == ("error" if bed["kind"] == NOT_UNDONE else "invalid"):
        return (_bed_problem(document, findings),)
    left = [finding for finding in findings if finding.severity != "note"]
    found: dict[str, list[Problem]] = {}
    leading = leading_objective(document["measurements"])
    groups = [
        group
        for verdict in ("fail", "invalid", "inconclusive")
        for group in causes.group_by_cause([entry for entry in rows if entry["verdict"] == verdict], leading)
    ]
    for group in _merge_by_cause(groups, left):
        problem = _start_problem(group, left) or _group_problem(group, left)
        left = [finding for finding in left if finding not in problem.findings]
        found.setdefault(problem.verdict, []).append(problem)
    if found.get("fail") and any(causes.blocks_later_steps(entry) for entry in rows if entry["verdict"] == "fail"):
        # After a crash or a lost write, invalid and inconclusive objectives are side effects and get no advice.
        first, *others = found["fail"]
        failed = [finding for finding in findings if finding.id.startswith("phase-failed")]
        undecided = [one for verdict in ("invalid", "inconclusive") for one in found.get(verdict, ())]
        covered = (*first.objectives, *(name for one in undecided for name in one.objectives))
        return (dataclasses.replace(first, objectives=covered, findings=(*first.findings, *failed)), *others)
    # If any objective failed, a rerun is pointless, so do not recommend one for invalid or inconclusive objectives.
    for verdict in ("invalid", "inconclusive") if found.get("fail") else ():
        found[verdict] = [dataclasses.replace(one, next_steps=()) for one in found.get(verdict, ())]
    found["fail"] = [_with_failed_phase(problem, findings) for problem in found.get("fail", ())]
    explained = {finding for problem in found["fail"] for finding in problem.findings}
    broken = [
        Problem(finding.sentence, "error", (), (), (finding.because,) if finding.because else (), findings=(finding,))
        for finding in findings
        if finding.id.startswith("phase-failed") and finding not in explained
    ]
    unproven = [entry for entry in rows if entry.get("required") and entry["verdict"] == "not judged"]
    failing = {causes.family(entry) for entry in rows if entry["verdict"] == "fail"}
    unproven = [entry for entry in unproven if causes.family(entry) not in failing]
    if unproven and not any(finding.id.startswith("phase-failed") for finding in findings):
        evidence = tuple(f"{entry['label']}: {entry['note']}" for entry in unproven)
        prefixes = tuple(prefix for entry in unproven for prefix in _EVIDENCE.get(causes.family(entry), ()))
        evidence = (
            *(one.sentence for one in left if one.severity == "problem" and one.id.startswith(prefixes)),
            *evidence,
        )
        problem = Problem("Required objectives could not be judged", "not judged", (), evidence, ())
        broken.append(dataclasses.replace(problem, objectives=tuple(entry["id"] for entry in unproven)))
    rest = [*broken, *found.get("invalid", ()), *found.get("inconclusive", ())]
    return (*found["fail"], *sorted(rest, key=lambda one: leading not in one.objectives))


def _bed_problem(document: Results, findings: t.Sequence[Finding]) -> Problem:
    """Describe a failure of the test bed. Whatever else went wrong may follow from it, and gets no advice."""
    judgement, bed = document["judgement"], tree_at(document, "audit.test_bed")
    missed = [entry for entry in judgement["objectives"] if entry["verdict"] in ("invalid", "inconclusive")]
    return Problem(
        text_at(bed, "failure"),
        judgement["verdict"],
        tuple(map(_miss_text, missed)),
        (),
        (text_at(bed, "remedy"),),
        objectives=tuple(entry["id"] for entry in missed),
        findings=tuple(one for one in findings if one.severity == "problem"),
    )


def _with_failed_phase(problem: Problem, findings: t.Sequence[Finding]) -> Problem:
    """Return a copy of the problem, with the errors of the phases that failed because of it added as evidence."""
    names = {_PHASE_FAILURE_IDS.get(name) for name in problem.objectives}
    failed = [finding for finding in findings if finding.id in names]
    evidence = (*problem.evidence, *(finding.sentence for finding in failed))
    return dataclasses.replace(problem, evidence=evidence, findings=(*problem.findings, *failed))


def deciding_limit(entry: Judgement) -> str:
    """Format the limit that an objective must meet in order to pass, such as ``< 100``."""
    limit = entry.get("limit")
    return "" if limit is None else limit_text(entry | {"limits": {"deciding": limit}}, "deciding")


def _causes_of(group: t.Sequence[Judgement], findings: t.Sequence[Finding]) -> list[Finding]:
    """Return the findings that name a cause for a group of missed objectives, strongest evidence first."""
    if causes.is_root_cause(group[0]):
        return []
    families = {causes.family(entry) for entry in group}
    commits = families & _COMMIT_BOUND_FAMILIES or any(entry["id"].startswith("write-latency") for entry in group)
    hardware = [one for one in findings if one.id in SLOW_HARDWARE and commits]
    sites = [one for one in findings if families & _explained_families(one)]
    # List the causes of the group's first objective before the causes of its other objectives.
    sites.sort(key=lambda one: causes.family(group[0]) not in _explained_families(one))
    return hardware + sites if all(one.id.endswith(_WAITS_FOR_HARDWARE) for one in sites[:1]) else sites + hardware


def _explained_families(finding: Finding) -> set[str]:
    return set(finding.id.split("-")[1].split("+")) if finding.id.startswith("cause-") else set()


def _merge_by_cause(groups: t.Sequence[list[Judgement]], findings: t.Sequence[Finding]) -> list[list[Judgement]]:
    """Merge groups of objectives that have the same most likely cause.

    A group is merged into an earlier one only if the earlier group's verdict is "fail".
    """
    merged: dict[object, list[Judgement]] = {}
    for place, group in enumerate(groups):
        cause = next(iter(_causes_of(group, findings)), place)
        merged.setdefault(cause if cause in merged or group[0]["verdict"] == "fail" else place, []).extend(group)
    return list(merged.values())


def _start_problem(group: t.Sequence[Judgement], findings: t.Sequence[Finding]) -> Problem | None:
    """Describe the group as the effects of containers that failed to start, or return None if it is not."""
    headline = next((one for one in findings if one.id == HEADLINE), None)
    if headline is None or causes.family(group[0]) != "containers":
        return None
    reasons = [one for one in findings if one.id.startswith((REASON, "containerd-"))]
    effects = [one for one in findings if one.id.startswith(_EVIDENCE["containers"]) and one not in reasons]
    return Problem(
        title=headline.sentence,
        verdict=group[0]["verdict"],
        symptoms=tuple(map(_miss_text, group)),
        evidence=tuple(one.sentence for one in (*reasons, *effects)),
        next_steps=tuple(one.because for one in reasons if one.because),
        objectives=tuple(entry["id"] for entry in group),
        findings=(headline, *reasons, *effects),
    )


def _group_problem(group: t.Sequence[Judgement], findings: t.Sequence[Finding]) -> Problem:
    cause, verdict = group[0], group[0]["verdict"]
    families = dict.fromkeys(causes.family(entry) for entry in group)
    prefixes = (
        [prefix for name in families for prefix in _EVIDENCE.get(name, ())]
        if verdict == "fail"
        else DISTURBANCE_EVIDENCE
    )
    matching = dict.fromkeys(one for prefix in prefixes for one in findings if one.id.startswith(prefix))
    related = tuple(sorted(matching, key=lambda one: one.severity != "problem"))
    evidence = [f"{one.sentence} {one.because}".strip() for one in related]
    premises = [text for one, text in zip(related, evidence, strict=True) if one.id in _BACKGROUND_FINDINGS]
    note = str(cause["note"])
    if note and not any(note.removeprefix("for example, ") in text for text in evidence):
        evidence.insert(0, note)
    named = _causes_of(group, findings)
    sentences = [one.sentence for one in named]
    # Causes in Warren's code are listed first, unless a busy host is what invalidated the objective.
    in_code = bool(named) and named[0].id.endswith(_WAITS_IN_CODE)
    evidence = [*evidence, *sentences] if verdict == "invalid" and not in_code else [*sentences, *evidence]
    evidence.sort(key=lambda text: text not in premises)
    if not evidence and cause.get("shown"):
        evidence.append(f"Measured {cause['shown']}.")
    if verdict != "fail":
        advice = (PHASES[name].undecided_advice for name in families if name in PHASES)
        steps = [*(one.because for one in named[:1] if in_code), next(filter(None, advice), _NEXT_STEPS[verdict])]
    else:
        steps = [one.because for one in named[:1] if one.id in SLOW_HARDWARE] or [one.because for one in named[:2]]
        steps = list(dict.fromkeys(steps or cause["advice"]))
    return Problem(
        title=_miss_text(cause),
        verdict=verdict,
        symptoms=tuple(_miss_text(entry) for entry in group[1:]),
        evidence=tuple(evidence),
        next_steps=tuple(steps),
        objectives=tuple(entry["id"] for entry in group),
        findings=(*named, *related),
    )


def _miss_text(entry: Judgement) -> str:
    return f"{entry['label']}: {value_text(entry)} (limit {deciding_limit(entry)})"
