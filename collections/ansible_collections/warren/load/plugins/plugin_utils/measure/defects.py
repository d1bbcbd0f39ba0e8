# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build ``measurements.defects``, and judge the defects that are listed as fixed."""

from __future__ import annotations

import typing as t

from ...module_utils.api.known_defects import ABSENT, DEFECTS, NOT_TESTED, SEEN, Defect
from ...module_utils.judge.model import Verdict
from ...module_utils.records.measurements.checks import Commands, DefectSigns, Races
from ...module_utils.records.measurements.defects import DefectRow, DefectState
from ...module_utils.records.step import StepRecord
from .calls.final_checks import checks_in
from .sightings import features, managers, records, scheduling, workers, writes
from .sightings.evidence import MeasuredRun, Sighting

if t.TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Mapping

    from ...module_utils.judge.model import Judgement
    from ...module_utils.records.measurements.tree import Measurements
    from ..results.model import Environment

RULES = features.RULES | managers.RULES | records.RULES | scheduling.RULES | workers.RULES | writes.RULES
_VERDICTS: dict[DefectState, tuple[Verdict, str | None]] = {
    SEEN: ("fail", "missed"),
    ABSENT: ("pass", "target"),
    NOT_TESTED: ("not judged", None),
}


def signs(records: Collection[StepRecord]) -> DefectSigns:
    """Combine the steps' counts for ``measurements.defect_signs``. The last final check covers the whole journal."""
    results = checks_in(records)
    checks = [result.defect_signs for result in results if result.defect_signs]
    # Only a check that comes before a service's deletion can see its command.
    commands = max(
        (check.commands for check in checks),
        key=lambda found: -1 if found.dropped is None else found.dropped,
        default=Commands(),
    )
    combined = checks[-1] | DefectSigns(commands=commands) if checks else DefectSigns()
    lists = [record.rpcs["ListContainers"] for record in records if "ListContainers" in record.rpcs]
    if revived := sum(calls.revived for calls in lists if calls.revived):
        combined.revived = revived
    for read_back in (result.read_back for result in results):
        if read_back.races:
            combined.races = read_back.races | Races(wrong_replies=read_back.replies.wrong)
    return combined


def observe(measurements: Measurements, environment: Environment, marks: Collection[str]) -> dict[str, DefectRow]:
    """Return for each known defect whether the run saw it, found it absent, or did not test it."""
    return {name: _row(defect, MeasuredRun(measurements, environment, marks)) for name, defect in DEFECTS.items()}


def _row(defect: Defect, run: MeasuredRun) -> DefectRow:
    sighting = RULES[defect](run)
    if sighting and sighting.doubt:
        return DefectRow(state=NOT_TESTED, doubtful=True, note=f"{sighting.note}, but {sighting.doubt}")
    if sighting and sighting.times:
        return _answer(SEEN, sighting)
    if defect.of_worker and not run.real_workers:
        return DefectRow(state=NOT_TESTED, note="hollow workers cannot rule it out")
    if "simulator" in run.marks and defect.switch != "simulator":
        return DefectRow(state=NOT_TESTED, note="a simulated manager cannot rule it out")
    if sighting is None:
        return DefectRow(state=NOT_TESTED, note="this run could not show it")
    if not defect.is_decided_by(run.reproduces):
        note = f"{sighting.note}, but only its reproducer can rule it out"
        return DefectRow(state=NOT_TESTED, count=0, of=sighting.chances, note=note)
    return _answer(ABSENT, sighting)


def _answer(state: DefectState, sighting: Sighting) -> DefectRow:
    row = DefectRow(state=state, count=sighting.times, of=sighting.chances, note=sighting.note)
    if sighting.example:
        row.example = sighting.example
    return row


def judge(rows: Mapping[str, DefectRow], fixed: Iterable[str]) -> list[Judgement]:
    """Return a judgement for each defect that is listed as fixed. It fails if the defect was seen.

    A doubtful sighting is `not judged` but required. Otherwise a crash or overload could turn a failed run green.
    """
    return [_judgement(DEFECTS[name], rows[name]) for name in dict.fromkeys(fixed) if name in DEFECTS]


def _judgement(defect: Defect, row: DefectRow) -> Judgement:
    verdict, level = _VERDICTS[row.state]
    was_seen = row.state == SEEN
    advice = f"Repair it ({defect.reference}), or remove {defect.id} from warren_load_fixed."
    return {
        "id": f"fixed-{defect.id}",
        "defect": defect.id,
        "family": "defects",
        "folded": True,
        "if_missed": f"The defect {defect.id} is listed as fixed, but {defect.symptom}" if was_seen else "",
        "label": f"Defect {defect.id}",
        "sentence": f"It no longer happens that {defect.symptom}.",
        "junit_name": "The defect that is listed as fixed is absent.",
        "source": "warren_load_fixed",
        "statistic": "count",
        "direction": "equal",
        "inclusive": False,
        "value": row.count if level else None,
        "unit": "1",
        "low": None,
        "high": None,
        "n": row.of if level else None,
        "at_least": False,
        "level": level,
        "failing": was_seen,
        "required": row.doubtful,
        "verdict": verdict,
        "limit": 0,
        "limits": {"target": 0},
        "marks": [],
        "note": f"{defect.id} is listed as fixed, but {defect.symptom}: {row.note}" if was_seen else row.note,
        "advice": [advice] if was_seen else [],
    }
