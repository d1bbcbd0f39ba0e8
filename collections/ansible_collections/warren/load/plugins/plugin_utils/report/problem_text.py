# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the title, the evidence and the next step of one problem."""

from __future__ import annotations

import dataclasses
import math
from collections.abc import Iterator, Sequence

from ...module_utils.api.known_defects import DEFECTS
from ...module_utils.judge import cause_evidence, cause_table, causes
from ...module_utils.judge.cause_table import SLOW_HARDWARE, STATED_ERROR, STORED_PROFILE
from ...module_utils.judge.conclusion import is_failing, miss_text
from ...module_utils.judge.model import Judgement, RunVerdict
from ...module_utils.text.units import all_of, number, pluralize, quantity, truncate_list
from ..display.wording import advice_and_command
from ..explain.families.containers import BYSTANDERS
from ..explain.findings.evidence import BUSY, CODE, COMMITS, PREMISE, PROFILES, Finding
from ..measure.containers.failed_starts import leading_objective
from ..measure.containers.kill_steps import kills
from ..measure.entries import present_value
from ..measure.processes import start_crashes
from ..measure.processes.cpu_shortage import shortages_by_phase
from ..phases import capacity
from ..results.model import Results
from . import history_text
from .model import Problem
from .wording import sentence

MAX_EVIDENCE = 3  # the pieces of evidence that every format shows
MAX_LABELS = 8
MAX_BRIEF = 100  # the maximum length of a title that the verdict repeats
# For each family, the setting that gives it more samples.
_SAMPLES = {"calls": "latency_calls", "memory": "latency_seconds", "leaks": "rounds"}
_SAMPLES |= dict.fromkeys(("reads", "creates", "containers", "cleanup"), "services")
# Each tuple has objectives that may count the same containers, the most telling first.
_OF_SAME_CONTAINERS = (
    ("replicas-missing", "containers-running", "containers-died", "containers-stable"),
    ("containers-noticed", "containers-replaced"),
)


@dataclasses.dataclass
class CauseGroup:
    """The objectives and findings that have one cause. The first objective, or else finding, is the main one."""

    verdict: RunVerdict
    rows: list[Judgement]
    findings: list[Finding]
    test_bed: Finding | None = None
    in_doubt: bool = False
    """Whether this is the group that says why objectives are invalid."""

    @property
    def is_crash(self) -> bool:
        is_of_family = any(causes.family(row) in ("crash", "stop") for row in self.rows[:1])
        return is_of_family or start_crashes.FINDING in (finding.id for finding in self.findings)


def named_causes(rows: Sequence[Judgement], findings: Sequence[Finding], document: Results) -> list[Finding]:
    """Return the findings that name a cause of a group's first miss, best first."""
    table = causes.Causes(document["measurements"], rows)

    def explanations(row: Judgement, *roles: str) -> Iterator[Finding]:
        for finding in (finding for finding in findings if finding.role in roles):
            if finding.explains is None:
                if table.explains(STORED_PROFILE if finding.role in PROFILES else finding.role, row, vars(finding)):
                    yield finding
            elif cause_evidence.objective_id(row) in finding.explains:
                yield finding

    main = table.case(rows[0])
    is_surplus = main.miss.name == "containers-stable" and cause_evidence.load_was_multiplied(main)
    if cause_table.SYMPTOM not in main.miss.traits or is_surplus:  # it is a cause itself
        return []
    if certain := [finding for row in rows for finding in explanations(row, STATED_ERROR)]:
        return [finding for finding in findings if finding in certain]
    # If a slow manager can explain the first miss, then so can whatever slowed it down in the others.
    slowed_rows = list(rows if table.explains(cause_table.SLOW_MANAGER, rows[0]) else rows[:1])
    if table.is_overloaded():  # overload starts with the containers, even if only its effects clearly fail
        slowed_rows.sort(key=lambda row: causes.family(row) != "containers")
    hardware = list(
        {finding.id: finding for row in slowed_rows for finding in explanations(row, SLOW_HARDWARE)}.values()
    )
    top_site = [finding for row in slowed_rows for finding in explanations(row, *PROFILES)][:1]
    return top_site + hardware if top_site and top_site[0].role != COMMITS else hardware + top_site


def busy_host(findings: Sequence[Finding]) -> Finding | None:
    """Return the finding that represents all those about a busy host or generator."""
    busy = (finding for finding in findings if finding.role == BUSY)
    return min(busy, key=lambda finding: finding.id != "manager-disturbed", default=None)


def describe(group: CauseGroup, document: Results) -> Problem:
    if group.test_bed or not group.rows:
        main = group.test_bed or group.findings[0]
        brief = "" if group.test_bed or main.phase else main.sentence.rstrip(".")
        effects, (advice, command) = [*_effects(group.rows), *_failed_phases(group, [main])], _remedy([main])
        effects += [
            f"This is the known defect {name}: see {DEFECTS[name].reference}."
            for name in main.defects
            if name in DEFECTS
        ]
        problem = Problem(group.verdict, main.sentence, _details(main), (), effects, advice, command, brief)
    elif group.verdict == "not judged":
        evidence = [finding.sentence for finding in group.findings if finding.severity == "problem"]
        evidence += [f"{row['label']}: {row['note']}." for row in group.rows]
        advice, command = _remedy(group.findings)
        problem = Problem(group.verdict, "Required objectives could not be judged", (), evidence, (), advice, command)
    else:
        problem = (_describe_relapse if group.rows[0].get("defect") in DEFECTS else _describe_miss)(group, document)
    return dataclasses.replace(
        _with_history(problem, group, document),
        title=sentence(problem.title, capital=bool(group.test_bed)),
        effects=[
            *problem.effects,
            *_skipped_steps(group, document),
            *_timer_limits(group.rows),
            *_doubt(group, document),
        ],
        objectives=[row["id"] for row in group.rows],
        findings=group.findings,
    )


def _with_history(problem: Problem, group: CauseGroup, document: Results) -> Problem:
    """Add the history of the first miss that has one. That of a service also shows its node.

    A logged error is quoted once: in the evidence that every format shows, or else in the history.
    """
    stored = document.get("histories", {})
    histories = sorted(
        (stored[row["id"]] for row in group.rows if row["id"] in stored), key=lambda row: row["kind"] == "node"
    )
    if not histories or group.is_crash or group.test_bed:
        return problem
    main_evidence, logged = problem.evidence[:MAX_EVIDENCE], [row.text for row in histories[0]["said"]]
    further = [text for text in problem.evidence[MAX_EVIDENCE:] if not any(line in text for line in logged)]
    story = history_text.story(histories[0], main_evidence)
    return dataclasses.replace(problem, evidence=[*main_evidence, *further], history=story)


def _skipped_steps(group: CauseGroup, document: Results) -> Iterator[str]:
    gave_up = {finding.phase for finding in group.findings} | {row.get("step") for row in group.rows}
    if "replicas-missing" in map(cause_evidence.objective_id, group.rows):
        gave_up |= {phase.get("skipped_for") for phase in document["run"]["phases"]}
    skipped = [phase for phase in document["run"]["phases"] if phase.get("skipped_for")]
    if names := [phase["name"] for phase in skipped if phase["skipped_for"] in gave_up and "spoiled_by" not in phase]:
        yield f"Skipped, because they need those containers: {', '.join(names)}."
    missed = {row["id"] for row in group.rows}
    if names := [phase["name"] for phase in skipped if phase.get("spoiled_by") in missed]:
        yield f"Steps skipped after this failure: {', '.join(names)}."


def _describe_relapse(group: CauseGroup, document: Results) -> Problem:
    defects = [DEFECTS[row["defect"]] for row in group.rows if "defect" in row]
    names, several, quoted = all_of([defect.id for defect in defects]), len(defects) > 1, group.findings[:1]
    subject = f"The defects {names} are" if several else f"The defect {names} is"
    title = f"{subject} listed as fixed, but {', and '.join(defect.symptom for defect in defects)}"
    evidence = [text for finding in quoted for text in (finding.sentence, *finding.details)]
    seen = document["measurements"].defects
    evidence = evidence or [sentence(seen[defect.id].note) for defect in defects if defect.id in seen]
    link = f"See {defects[0].reference}."
    return Problem(
        "fail",
        title,
        stack=evidence if group.is_crash else (),
        evidence=() if group.is_crash else evidence,
        effects=[*_effects(group.rows[len(defects) :]), *_failed_phases(group, quoted), link],
        brief=title,
    )


def _describe_miss(group: CauseGroup, document: Results) -> Problem:
    main_row, culprits = group.rows[0], named_causes(group.rows, group.findings, document)
    repeated = _repeated_objectives(group.rows, document)
    restatements = [
        finding
        for finding in group.findings
        if finding.objective == cause_evidence.objective_id(main_row) and not finding.phase and finding.role != BUSY
    ]
    headline = restatements[:1] if group.verdict != "inconclusive" else []
    title, details = (headline[0].sentence, _details(headline[0])) if headline else (miss_text(main_row), ())
    stack, details = (details, ()) if group.is_crash else ((), details)
    # Next to a stack or a certain cause, the symptoms add nothing.
    symptoms = (
        restatements if stack else [] if any(finding.role == STATED_ERROR for finding in culprits) else _symptoms(group)
    )
    symptoms = [finding for finding in symptoms if finding.objective not in repeated or finding.id == BYSTANDERS]
    evidence = [
        *(
            [sentence(main_row["note"], capital=True)]
            if main_row["note"] and not headline and group.verdict != "invalid"
            else []
        ),
        *(f"{finding.sentence} {finding.because}".strip() for finding in group.findings if finding.role == PREMISE),
        *(finding.sentence for finding in culprits if finding not in headline),
        *details,
        *(finding.sentence for finding in symptoms if finding not in headline),
        *([] if culprits or group.is_crash else _causes_of_effects(group, document)),
    ]
    brief = ""
    if group.verdict == "fail":
        brief = title.rstrip(".") if len(title) <= MAX_BRIEF else miss_text(main_row)
    elif group.verdict == "inconclusive":
        title = f"{main_row['label']} may or may not meet its limit"
    elif main_row.get("failing") and document["measurements"].resources.small_host.host:
        brief = f"The host is too small to judge {pluralize(len(group.rows), 'objective')}"
    elif main_row.get("failing") and (
        document["audit"].managers.disturbance or shortages_by_phase(document["measurements"])
    ):
        brief = f"The host was too busy to judge {pluralize(len(group.rows), 'objective')}"
    with_advice = [finding for finding in symptoms if causes.family(main_row) in finding.families and finding.advice]
    step = _next_step(group, [*culprits, *headline, *with_advice], document)
    quoted = [finding for finding in symptoms if finding.sentence in list(dict.fromkeys(evidence))[:MAX_EVIDENCE]]
    unstated = [
        row
        for row in group.rows[1:]
        if cause_evidence.objective_id(row) not in repeated
        if row["verdict"] != "fail" or not any(_states(finding, row) for finding in quoted if finding not in headline)
    ]
    effects = [*_effects(unstated), *_failed_phases(group, quoted)]
    effects += _known_defects([*culprits, *headline], main_row, document)
    return Problem(group.verdict, title, stack, list(dict.fromkeys(evidence)), effects, *step, brief)


def _repeated_objectives(rows: Sequence[Judgement], document: Results) -> set[str]:
    """Return the objectives that only count the containers of another miss again."""
    counts = {
        cause_evidence.objective_id(row): abs(row["value"] - row["limit"])
        for row in rows
        if row["verdict"] == "fail" and row["value"] is not None and row["limit"] is not None
    }
    if "containers-replaced" in counts:  # its value is a time
        counts["containers-replaced"] = sum(step.unreplaced or 0 for step in kills(document["measurements"]).values())
    main = cause_evidence.objective_id(rows[0])
    repeated: set[str] = set()
    for alike in _OF_SAME_CONTAINERS:
        names = sorted((name for name in alike if name in counts), key=lambda name: name != main)
        repeated.update(name for index, name in enumerate(names) if counts[name] in map(counts.get, names[:index]))
    if main == leading_objective(document["measurements"]):  # each failed start also counts as a change
        repeated.add("containers-stable")
    table = causes.Causes(document["measurements"])
    if main != "side-effects" and all(
        table.rank(row) < 0 for row in rows if cause_evidence.objective_id(row) == "side-effects"
    ):
        repeated.add("side-effects")
    return repeated


def _states(finding: Finding, row: Judgement) -> bool:
    return (
        finding.objective == cause_evidence.objective_id(row)
        and finding.step in ("", row.get("step"))
        and not finding.phase
    )


def _known_defects(findings: Sequence[Finding], miss: Judgement, document: Results) -> Iterator[str]:
    """Name the known defects that the findings show, and say so if the miss is larger than one explains."""
    shown = {name for finding in findings for name in finding.defects}
    for name, defect in DEFECTS.items():
        amounts = causes.defect_amounts(name, miss, document)
        if amounts and amounts.explained < amounts.missed < math.inf:
            explained, missed = quantity(amounts.explained, miss["unit"]), number(amounts.missed)
            yield f"The known defect {name} explains at most {explained}, but this concerns {missed}."
        elif name in shown:
            yield f"This is the known defect {name}: see {defect.reference}."


def _causes_of_effects(group: CauseGroup, document: Results) -> list[str]:
    return [cause.sentence for row in group.rows[1:] for cause in named_causes([row], group.findings, document)]


def _symptoms(group: CauseGroup) -> list[Finding]:
    """Return the symptoms to quote, best first. A failed phase is only named if its error says nothing new."""
    main_row = group.rows[0]
    symptoms = [
        finding
        for finding in group.findings
        if not finding.role and not (finding.phase and (finding.objective or causes.blocks_later_steps(main_row)))
        if group.verdict != "invalid" or finding.severity == "problem" or finding.advice
    ]
    return sorted(
        symptoms,
        key=lambda finding: (
            causes.blocks_later_steps(main_row) and causes.family(main_row) not in finding.families,
            not finding.objective,
            not finding.phase,
            finding.severity != "problem",
            causes.family(main_row) not in finding.families,
        ),
    )


def _details(finding: Finding) -> Sequence[str]:
    """Return a finding's own evidence. Its ``because`` is evidence, unless it gives advice or names a defect."""
    if finding.details:
        return finding.details
    return [finding.because] if finding.because and not (finding.advice or finding.defects) else []


def _failed_phases(group: CauseGroup, quoted: Sequence[Finding]) -> Iterator[str]:
    """Name the failed phases, except those that gave up on a missed objective or on a crashed node."""
    families = set(map(causes.family, group.rows))
    for finding in group.findings:
        is_restated = (
            finding.objective or finding.phase in ("bring-up", "preflight") or families.intersection(finding.families)
        )
        if finding.phase and finding not in quoted and not is_restated:
            yield f"The phase {finding.phase} could not finish."


def _effects(rows: Sequence[Judgement]) -> list[str]:
    """Return the sentences that list what else failed or is in doubt."""
    failed_rows = [row for row in rows if row["verdict"] == "fail"]
    stated_rows = failed_rows if len(failed_rows) <= MAX_EVIDENCE else []
    stated = [f"Also: {miss_text(row)}." for row in stated_rows]
    failed = [row["label"] for row in failed_rows if row not in stated_rows]
    parts = {"Also failed": failed, "Also in doubt": [row["label"] for row in rows if row["verdict"] != "fail"]}
    return stated + [f"{name}: {truncate_list(labels, MAX_LABELS)}." for name, labels in parts.items() if labels]


def _timer_limits(rows: Sequence[Judgement]) -> Iterator[str]:
    """Say how to change a limit that a correct build with longer timers can miss, if the awaited event occurred."""
    misses = (row for row in rows if row["verdict"] == "fail" and not row.get("at_least"))
    if names := list(
        dict.fromkeys(cause_evidence.objective_id(row) for row in misses if causes.has_trait(row, "from-timers"))
    ):
        subject = f"The limits of {all_of(names)} come" if names[1:] else f"The limit of {names[0]} comes"
        yield (
            f"{subject} from Warren's usual timers. If your build's are longer on purpose, set `limits` in "
            "warren_load_objectives_file: see docs/objectives.md#your-own-objectives."
        )


def _doubt(group: CauseGroup, document: Results) -> Iterator[str]:
    """Yield why the group's invalid objectives are in doubt, if this is the group that says so."""
    invalid = [row for row in group.rows if row["verdict"] == "invalid"]
    if group.in_doubt:
        row, busy = invalid[0], busy_host(group.findings)
        note = sentence(row["note"], capital=True)
        why = busy.sentence if busy and busy.id == "manager-disturbed" and not document["audit"].test_bed else ""
        if is_failing(row):
            stands = group.verdict == "fail"
            outcome = "The failures stand even allowing for that." if stands else "That may explain the miss."
            yield f"{why or note} {outcome}"
        else:  # it passed, but under less load than planned
            yield f"{note} {why}".strip()


def _remedy(findings: Sequence[Finding]) -> tuple[str, str]:
    """Return the advice and the command of the first finding that has any."""
    for finding in findings:
        if finding.advice:
            return finding.advice, finding.command
    return "", ""


def _next_step(group: CauseGroup, findings: Sequence[Finding], document: Results) -> tuple[str, str]:
    """Return (advice, command) for a group. Either may be empty."""
    main_row, family = group.rows[0], causes.family(group.rows[0])
    # Running again cannot change a failed verdict, or a sleep in Warren's code.
    if document["judgement"]["verdict"] == "fail" or (findings and findings[0].role in (CODE, STATED_ERROR)):
        remedy = _remedy(findings)
        if remedy[0] or group.verdict != "fail":
            return remedy
        # A profile shows where time and memory go. It explains no count, and no wait for one of Warren's timers.
        is_count = main_row["direction"] == "equal" or causes.has_trait(main_row, "bounded-count")
        may_help = not (is_count or causes.has_trait(main_row, "from-timers"))
        profile_advice = "To find the code, run again with -e profile=true." if may_help else ""
        return advice_and_command(next(iter(main_row["advice"]), profile_advice))
    if family == "capacity":
        return capacity.undecided_advice(document["measurements"]), ""
    if group.verdict == "invalid":
        busy = busy_host(group.findings)
        return (busy and busy.advice) or "Run again when the host is less busy.", ""
    setting = _SAMPLES.get(family)
    if family in ("calls", "memory") and document["measurements"].hold:
        setting = "hold"
    elif family == "containers" and main_row.get("at_least"):
        setting = "await_deadline"
    current = present_value(document, f"run.settings.{setting}", f"run.{setting}", f"measurements.leaks.{setting}")
    advice = f"Run again with a higher warren_load_{setting}{current}." if setting else "Run again with more samples."
    return advice, ""
