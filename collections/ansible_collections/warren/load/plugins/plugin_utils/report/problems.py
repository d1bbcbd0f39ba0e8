# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sort what went wrong in a run into one problem for each cause."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Iterator, Sequence

from ...module_utils.api.known_defects import DEFECTS
from ...module_utils.judge import cause_evidence, causes, row_defaults
from ...module_utils.judge.blame import NOT_UNDONE
from ...module_utils.judge.cause_evidence import Miss
from ...module_utils.judge.cause_key import CauseKey, signs_of
from ...module_utils.judge.cause_table import START_CRASH
from ...module_utils.judge.model import Judgement, Verdict
from ...module_utils.records.run_names import index_of
from ...module_utils.text.units import all_of, pluralize
from ..explain.families.findings import LAST_PHASES
from ..explain.findings.evidence import BUSY, Finding
from ..measure.containers.failed_starts import leading_objective
from ..measure.processes import start_crashes
from ..results.model import Results
from .model import Problem
from .problem_text import CauseGroup, describe, named_causes

_ORDER = ("fail", "error", "invalid", "not judged", "inconclusive")
_NO_STACK = "an exit without a stack"


def problems(document: Results, findings: Sequence[Finding]) -> tuple[Problem, ...]:
    """Return the problems of a run, causes first. Only crashes at different sites share an objective."""
    # Always report a failure of the last phases, because it may leave nodes or a lock behind.
    late_failures = [finding for finding in findings if finding.phase in LAST_PHASES]
    unsorted = _Unsorted(
        document, [finding for finding in findings if finding.severity != "note" and finding not in late_failures]
    )
    groups = unsorted.groups() if document["judgement"]["verdict"] != "pass" else []
    described: list[Problem] = []
    for group in (*groups, *(CauseGroup("error", [], [finding]) for finding in late_failures)):
        problem = dataclasses.replace(describe(group, document), cause_key=_key(group, document))
        repeated = any((earlier.advice, earlier.command) == (problem.advice, problem.command) for earlier in described)
        described.append(dataclasses.replace(problem, advice="", command="") if repeated else problem)
    return tuple(described)


def verdict_reason(document: Results, described: Sequence[Problem]) -> str:
    """Name the problem that decided the verdict. Return "" if the judgement's own reason is enough."""
    judgement = document["judgement"]
    deciding = [problem for problem in described if problem.verdict in (judgement["verdict"], "error")]
    if not (deciding and deciding[0].brief):
        return ""
    relapses = {
        row["id"]: row["defect"] for row in judgement["objectives"] if "defect" in row and row["verdict"] == "fail"
    }
    reason, other_problems = deciding[0].brief, deciding[1:]
    if relapses.keys() & deciding[0].objectives:
        verb = "are" if len(relapses) > 1 else "is"
        names = all_of(list(relapses.values()))
        reason = f"The run saw {pluralize(len(relapses), 'defect')} that {verb} listed as fixed: {names}"
        other_problems = [problem for problem in other_problems if relapses.keys().isdisjoint(problem.objectives)]
    return f"{reason}. The run has {pluralize(len(other_problems), 'more failure')}" if other_problems else reason


def _key(group: CauseGroup, document: Results) -> CauseKey:
    if group.verdict == "error":
        error = group.test_bed or group.findings[0]
        return CauseKey(error.sign or error.sentence)
    if not (rows := [row for row in group.rows if row["verdict"] == "fail"]):
        return CauseKey()
    main, table = rows[0], causes.Causes(document["measurements"])
    # A topic of side effects depends on the steps, which differ between runs.
    misses = [table.miss(row)._replace(topic=row_defaults.kind(row).get("topic", "")) for row in rows]
    history = document.get("histories", {}).get(main["id"])
    defects = set(DEFECTS).difference(document["run"].get("fixed", ()))
    is_known = any(causes.defect_explains(name, main, document) for name in defects)
    measurements, restating = table.measurements, [finding for finding in group.findings if _restates(finding, main)]
    signs = frozenset(filter(None, (*signs_of(misses[0], measurements), *(finding.sign for finding in restating))))
    signs = signs or frozenset([_NO_STACK] if group.is_crash else ())
    covers = signs.union(*(signs_of(miss, measurements) for miss in misses))
    return CauseKey(
        main["id"] if signs or not restating else f"{main['id']} {restating[0].id}",
        signs,
        covers.union(measurements.replies.methods if misses[0].name == "wrong-replies" else ()),
        misses,
        measurements.invariants.changed_services,
        index_of(history["subject"]) if history and not is_known else None,
    )


def _by_site(group: CauseGroup) -> list[CauseGroup]:
    """Split off the panics at other sites than the first. An exit without a stack may be an effect of any."""
    by_site: dict[str, list[Finding]] = {}
    for finding in group.findings if group.is_crash else ():
        if finding.sign and _restates(finding, group.rows[0]):
            by_site.setdefault(finding.sign, []).append(finding)
    others = [CauseGroup(group.verdict, group.rows[:1], findings) for findings in list(by_site.values())[1:]]
    remaining = [finding for finding in group.findings if not any(finding in other.findings for other in others)]
    return [dataclasses.replace(group, findings=remaining), *others]


def _restates(finding: Finding, row: Judgement) -> bool:
    return finding.objective == cause_evidence.objective_id(row) and finding.step in ("", row.get("step", finding.step))


class _Unsorted:
    """The missed objectives and the findings that are not yet assigned to a cause."""

    def __init__(self, document: Results, findings: list[Finding]) -> None:
        self._document, self._findings = document, findings
        self._table = causes.Causes(document["measurements"])
        self._leading_objective = leading_objective(document["measurements"])
        self._rows = [
            row for row in document["judgement"]["objectives"] if row["verdict"] not in ("pass", "not judged")
        ]

    def groups(self) -> list[CauseGroup]:
        verdict, test_bed = self._document["judgement"]["verdict"], self._document["audit"].test_bed
        if test_bed and verdict == ("error" if test_bed.kind == NOT_UNDONE else "invalid"):
            # Whatever else went wrong may follow from the broken test bed.
            failure = Finding("test-bed", "problem", test_bed.failure, advice=test_bed.remedy)
            return [CauseGroup(verdict, self._rows, self._take(lambda finding: finding.severity == "problem"), failure)]
        groups = [*self._listed_defects(), *self._failures(), *self._start_crashes()]
        groups += self._undecided("invalid")
        if doubtful := [group for group in groups if any(row["verdict"] == "invalid" for row in group.rows)]:
            doubtful[-1].in_doubt = True
            doubtful[-1].findings += self._take(lambda finding: finding.role == BUSY)
        groups += [CauseGroup("error", [], [finding]) for finding in self._take(lambda finding: finding.phase)]
        if not any(finding.phase for group in groups for finding in group.findings):
            groups += self._unproven(groups)
        if verdict == "inconclusive":  # more samples would change no other verdict
            groups += self._undecided(verdict)
        return sorted(groups, key=lambda group: (not group.is_crash, _ORDER.index(group.verdict)))

    def _take(self, matches: Callable[[Finding], object]) -> list[Finding]:
        """Remove the matching findings from the unassigned ones, and return them."""
        taken = list(filter(matches, self._findings))
        self._findings = [finding for finding in self._findings if not matches(finding)]
        return taken

    def _take_rows(self, matches: Callable[[Judgement], object]) -> list[Judgement]:
        """Remove the matching objectives from the unassigned ones, and return them."""
        taken = list(filter(matches, self._rows))
        self._rows = [row for row in self._rows if not matches(row)]
        return taken

    def _causes_of(self, rows: Sequence[Judgement]) -> list[Finding]:
        return named_causes(rows, self._findings, self._document)

    def _by_cause(self, rows: Sequence[Judgement]) -> list[list[Judgement]]:
        return causes.group_by_cause(rows, self._leading_objective, self._document["measurements"])

    def _follows(self, rows: Sequence[Judgement], miss: Miss | Judgement) -> bool:
        table = causes.Causes(self._document["measurements"], rows)
        return any(table.follows_from(row, miss) for row in rows)

    def _group(self, verdict: Verdict, rows: list[Judgement]) -> CauseGroup:
        """Give a group the findings that relate to its objectives, and the failed phases that it explains."""
        families, cause_findings = set(map(causes.family, rows)), self._causes_of(rows)
        objectives = set(map(cause_evidence.objective_id, rows))

        failed = [row for row in self._document["judgement"]["objectives"] if row["verdict"] == "fail"]

        def belongs(finding: Finding) -> bool:
            restated = [row for row in failed if _restates(finding, row)]
            if restated and finding not in cause_findings and not finding.phase:
                return any(row in rows for row in restated)
            if finding.phase:  # a phase that made the verdict an error is a problem of its own
                explained = finding.objective in objectives or self._follows(
                    rows, causes.failed_phase(finding.phase, finding.families)
                )
                return explained and self._document["judgement"]["verdict"] != "error"
            return (
                finding in cause_findings
                or finding.objective in objectives
                or (finding.role != BUSY and not finding.defects and not families.isdisjoint(finding.families))
            )

        return CauseGroup(verdict, rows, self._take(belongs))

    def _listed_defects(self) -> Iterator[CauseGroup]:
        """Yield a group for each defect that is listed as fixed. Defects in the same manual section share a group."""
        sections: dict[str, list[Judgement]] = {}
        for row in self._take_rows(lambda row: row.get("defect") in DEFECTS):
            sections.setdefault(DEFECTS[row["defect"]].section, []).append(row)
        return map(self._with_effects, sections.values())

    def _with_effects(self, defect_rows: list[Judgement]) -> CauseGroup:
        names = {row["defect"] for row in defect_rows}
        rows = self._take_rows(lambda row: any(causes.defect_explains(name, row, self._document) for name in names))
        findings = self._take(
            lambda finding: (
                names.intersection(finding.defects) or finding.objective in map(cause_evidence.objective_id, rows)
            )
        )
        findings = self._take(lambda finding: finding.id.startswith(causes.shown_by(names))) + findings
        findings += self._take(
            lambda finding: (
                finding.phase
                and any(self._table.explains(f"defect {name}", causes.failed_phase(finding.phase)) for name in names)
            )
        )
        return CauseGroup("fail", [*defect_rows, *rows], self._with_start_phases(findings))

    def _start_crashes(self) -> Iterator[CauseGroup]:
        for crash in self._take(lambda finding: finding.id == start_crashes.FINDING):
            yield CauseGroup("error", [], self._with_start_phases([crash]))

    def _with_start_phases(self, findings: list[Finding]) -> list[Finding]:
        crashed = any(finding.id == start_crashes.FINDING for finding in findings)
        return findings + self._take(
            lambda finding: crashed and self._table.explains(START_CRASH, causes.failed_phase(finding.phase))
        )

    def _failures(self) -> list[CauseGroup]:
        """Group the failed objectives. Groups with the same best cause merge, and undecided objectives join them."""
        merged: dict[int, list[Judgement]] = {}
        for rows in self._by_cause(self._take_rows(lambda row: row["verdict"] == "fail")):
            merged.setdefault(id(next(iter(self._causes_of(rows)), rows)), []).extend(rows)
        return [group for rows in merged.values() for group in _by_site(self._with_undecided(rows))]

    def _with_undecided(self, rows: list[Judgement]) -> CauseGroup:
        best_cause = self._causes_of(rows)[:1]
        families = {
            causes.family(row)
            for row in self._rows
            if row.get("failing") and best_cause and self._causes_of([row])[:1] == best_cause
        }
        undecided_rows = self._take_rows(lambda row: causes.family(row) in families or self._follows(rows, row))
        return self._group("fail", rows + undecided_rows)

    def _undecided(self, verdict: Verdict) -> list[CauseGroup]:
        """Group the objectives with this verdict. The invalid ones have one cause, which is not Warren."""
        rows = sorted(self._take_rows(lambda row: row["verdict"] == verdict), key=lambda row: not row.get("failing"))
        groups = self._by_cause(rows)
        if groups and verdict == "invalid":
            groups = [sorted((row for group in groups for row in group), key=lambda row: not row.get("failing"))]
        return [self._group(verdict, group) for group in groups]

    def _unproven(self, groups: Sequence[CauseGroup]) -> list[CauseGroup]:
        """Return a group for the required objectives that were not judged, or [] if ``groups`` explain them."""
        grouped = [row for group in groups for row in group.rows]
        rows = [
            row
            for row in self._document["judgement"]["objectives"]
            if row.get("required") and row["verdict"] == "not judged" and not self._follows(grouped, row)
        ]
        steps_were_skipped = any(phase.get("skipped_for") for phase in self._document["run"]["phases"])
        is_explained = any(map(causes.blocks_later_steps, grouped)) or (grouped and steps_were_skipped)
        return [self._group("not judged", rows)] if rows and not is_explained else []
