# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge a part of qualify.yml without the misses that Warren's known defects explain."""

from __future__ import annotations

import typing as t

from ...module_utils.api.known_defects import DEFECTS, SEEN
from ...module_utils.judge import cause_evidence, causes
from ...module_utils.judge.model import Judgement
from ..results.model import Results
from ..run.end.verdict import judge_again


class Excused(t.NamedTuple):
    document: Results
    """The run's results without the excused misses, and with the verdict of the rest."""
    misses: list[tuple[Judgement, str]]
    """Each excused miss, with the id of its defect."""
    defects: list[str]
    """The known defects that the run saw, except those that are listed as fixed."""


class Provoked(t.NamedTuple):
    """What a reproducer's own defect did to its run."""

    misses: list[Judgement]
    phases: set[str]


def excuse(document: Results) -> Excused:
    """Return a run's results, judged again without the misses that the known defects it saw explain."""
    cause_table, fixed = causes.Causes(document["measurements"]), document["run"].get("fixed", ())
    seen = {name for name, sighting in cause_table.measurements.defects.items() if sighting.state == SEEN}
    defects = [name for name in DEFECTS if name in seen and name not in fixed]
    reproduced = document["environment"].get("reproduces", "")
    provoked = _provoked(document, reproduced) if reproduced in defects else Provoked([], set())
    unexcused: list[Judgement] = []
    misses = []
    for row in document["judgement"]["objectives"]:
        explaining = (
            name for name in defects if _may_be_excused(row) and causes.defect_fully_explains(name, row, document)
        )
        if defect := reproduced if row in provoked.misses else next(explaining, ""):
            misses.append((row, defect))
        else:
            unexcused.append(row)
    if not (misses or provoked.phases) or document["run"].get("incomplete"):
        return Excused(document, [], defects)
    explained_phases = provoked.phases | {
        phase
        for phase in _failed_phases(document)
        if any(cause_table.explains(f"defect {defect}", causes.failed_phase(phase)) for _row, defect in misses)
    }
    judgement = judge_again(document, [row["id"] for row, _defect in misses], explained_phases)
    unexcused_objectives = set(map(cause_evidence.objective_id, unexcused))
    excused_objectives = {cause_evidence.objective_id(row) for row, _defect in misses} - unexcused_objectives
    findings = [
        finding
        for finding in document["findings"]
        if finding.get("objective") not in excused_objectives and finding.get("phase") not in explained_phases
    ]
    return Excused(t.cast("Results", {**document, "judgement": judgement, "findings": findings}), misses, defects)


def _failed_phases(document: Results) -> list[str]:
    return [phase["name"] for phase in document["run"]["phases"] if phase["status"] == "failed"]


def _provoked(document: Results, defect: str) -> Provoked:
    """Return all that the table of causes traces to a defect, directly or through one miss.

    No bound applies, because a reproducer makes its defect as bad as it can.
    """
    missed = [row for row in document["judgement"]["objectives"] if row["verdict"] != "pass" and "defect" not in row]
    table = causes.Causes(document["measurements"], [row for row in missed if row["verdict"] == "fail"])
    direct = [row for row in missed if causes.defect_explains(defect, row, document)]

    def follows(effect: cause_evidence.Miss) -> bool:
        return any(table.is_effect_of(cause, effect) for cause in direct if cause["verdict"] == "fail")

    misses = [row for row in missed if row in direct or follows(table.miss(row))]
    ids = {row["id"] for row in misses}
    skipped = {phase["name"] for phase in document["run"]["phases"] if phase.get("spoiled_by") in ids}
    phases = {name: causes.failed_phase(name) for name in _failed_phases(document)}
    failed = {name for name, phase in phases.items() if table.explains(f"defect {defect}", phase) or follows(phase)}
    return Provoked(misses, skipped | failed)


def _may_be_excused(row: Judgement) -> bool:
    """Return whether a known defect may excuse this miss. It never excuses one of the guide's targets.

    It also excuses an `invalid` miss, which it would have caused on a quiet host too. A `not judged` one has no value.
    """
    return row["verdict"] in ("fail", "inconclusive", "invalid") and not causes.has_trait(row, "guide")
