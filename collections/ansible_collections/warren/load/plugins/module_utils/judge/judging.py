# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Judge measurements against objectives. Pure functions.

``Objectives.judge`` gives each objective a verdict, and ``conclude`` combines these into the run's verdict.

The documentation of the ``judge`` module defines the levels and the verdicts, and limits.py applies them.
validity.py and blame.py decide whether the generator, a busy host or a broken test bed makes a miss ``invalid``.

A measurement marked ``complete: false`` can fail but not pass; its ``coverage`` says what was measured. An objective
is ``not judged`` if its value is missing or impossible. The run is then not green if the objective is mandatory,
either always (``required``) or for this run (``promised``). An objective is also ``not judged`` if its measurement
says why no limit applies (``unjudged``). That keeps the run from being green only if the objective is ``required``.
plugin_utils/run/end/verdict.py adds what only a whole run has, such as the verdicts that its plan lists.
"""

from __future__ import annotations

import dataclasses
import json
import typing as t
from collections.abc import Mapping

from ..records import defaults
from ..text.units import quantity, truncate_list
from . import per_step
from .conclusion import conclude
from .limits import DECIDING_LIMIT, LEVELS, LimitCheck, deciding_limit_text, failing_level
from .measured import (
    Measured,
    basis_of,
    format_value,
    is_sampled,
    parse_measurement,
    percentile_to_maximum,
    quantile_of,
)
from .model import JudgedRun, Judgement, ObjectiveKind, Tree, as_dict
from .notes import explain, too_few_samples_note
from .rows import ValidObjective, search
from .validity import why_invalid

SWITCHED_OFF = "switched off in the objectives file"


@dataclasses.dataclass(frozen=True)
class Objectives:
    """A run's objectives, and what decides their limits. The ``judge`` module documents the fields."""

    rows: t.Sequence[ValidObjective]
    scale: str
    scenario: str = "load"
    fail_at: str = defaults.FAIL_AT
    marks: t.Sequence[str] = ()
    steps: t.Sequence[Mapping[str, object]] = ()

    def judge(self, measurements: Mapping[str, object], audit: Mapping[str, object]) -> list[Judgement]:
        """Judge every objective that applies to the scenario, once for each step whose measurements it uses."""
        rows = per_step.applicable_objectives(self.rows, self.scenario, ())
        # JMESPath's functions reject subclasses of dict, such as records.
        cases = per_step.cases(rows, as_dict(json.loads(json.dumps(measurements))), as_dict(audit), self.steps)
        judged = [(case.row, self._judge_case(case)) for case in cases]
        other_judgements = [judgement for row, judgement in judged if not row.size]
        for row, judgement in judged:
            if row.size:
                _judge_size(judgement, other_judgements)
            if judgement["verdict"] not in ("pass", "not judged"):
                t.cast(ObjectiveKind, judgement).update(row.kind)
        return [judgement for _row, judgement in judged]

    def _judge_case(self, case: per_step.ObjectiveCase) -> Judgement:
        judgement = _judge_row(
            case.row, case.measurements, case.audit, scale=self.scale, fail_at=self.fail_at, marks=self.marks
        )
        if case.step:
            judgement["step"] = case.step
        if case.row.advisory:
            _make_advisory(judgement)
        return judgement


def judge(
    measurements: Mapping[str, object],
    audit: Mapping[str, object],
    rows: t.Sequence[ValidObjective],
    *,
    scale: str,
    scenario: str = "load",
    fail_at: str = defaults.FAIL_AT,
    marks: t.Sequence[str] = (),
    steps: t.Sequence[Mapping[str, object]] = (),
) -> JudgedRun:
    """Judge measurements by the objectives alone, and return the result of the ``judge`` module."""
    judgements = Objectives(rows, scale, scenario, fail_at, marks, steps).judge(measurements, audit)
    return {"judgements": judgements, **conclude(judgements, audit)}


def _judge_row(
    row: ValidObjective,
    measurements: Tree,
    audit: object,
    *,
    scale: str,
    fail_at: str,
    marks: t.Sequence[str],
) -> Judgement:
    judgement = _blank_judgement(row, marks)
    if row.disabled:
        judgement |= {"note": SWITCHED_OFF, "disabled": True}
        return judgement
    if _is_required(row, measurements, marks):
        judgement["required"] = True
    limits = _resolve_limits(row, measurements, scale)
    if isinstance(limits, str):
        judgement["note"] = limits
        return judgement
    _record_limits(judgement, row, limits, fail_at)
    for mark in marks:
        if mark in row.not_judged_with:
            judgement["note"] = row.not_judged_with[mark]
            return judgement
    figure = search(row.path, measurements)
    measured = parse_measurement(figure, row)
    if isinstance(measured, str):
        _record_unusable(judgement, row, figure, measured)
        return judgement
    check = LimitCheck(row, limits, fail_at)
    inconclusive_reason = None
    # With too few samples for the percentile, the largest sample may decide instead.
    if measured.max is not None and row.direction == "below" and quantile_of(row.statistic):
        if measured.max <= measured.value or not check.fails(measured.max):
            row, measured = percentile_to_maximum(row, measured)
            judgement |= {"label": row.label, "statistic": row.statistic}
            check = LimitCheck(row, limits, fail_at)
        elif not check.fails(measured.value):
            inconclusive_reason = too_few_samples_note(row, measured)
    return _judge_value(judgement, row, measured, check, measurements, audit, inconclusive_reason)


def _blank_judgement(row: ValidObjective, marks: t.Sequence[str]) -> Judgement:
    """Return a judgement that describes the objective, and has no value or verdict yet."""
    judgement: Judgement = {
        "id": row.id,
        "family": row.family,
        "label": row.label,
        "sentence": row.sentence,
        "junit_name": row.junit_name,
        "source": row.source,
        "statistic": row.statistic,
        "direction": row.direction,
        "inclusive": row.inclusive,
        "value": None,
        "unit": row.unit,
        "low": None,
        "high": None,
        "n": None,
        "effective": None,
        "at_least": False,
        "shown": "",
        "by": "",
        "level": None,
        "failing": False,
        "verdict": "not judged",
        "limit": None,
        "limits": {},
        "marks": [mark for mark in marks if mark in row.marks or (mark == "shared-host" and row.timed)],
        "note": "",
        "advice": [],
    }
    if row.junit_name in ("", row.sentence):
        del judgement["junit_name"]
    if row.objective:
        judgement["objective"] = row.objective
    if row.folded:
        judgement["folded"] = True
    return judgement


def _resolve_limits(row: ValidObjective, measurements: Tree, scale: str) -> dict[str, float] | str:
    """Return the objective's limits as numbers, or a note if a limit names a measurement that cannot be used."""
    limits: dict[str, float] = {}
    for level, limit in row.limits_at(scale).items():
        if not isinstance(limit, str):
            limits[level] = limit
            continue
        measured = parse_measurement(search(limit, measurements), row)
        if isinstance(measured, str):
            return f"its limit, {limit}, {measured}"
        limits[level] = measured.value
    return limits


def _record_limits(judgement: Judgement, row: ValidObjective, limits: dict[str, float], fail_at: str) -> None:
    """Fill in the judgement's limits, and the one that separates pass from fail."""
    if row.direction == "equal":
        judgement["limits"] = {"target": limits["target"]}
        judgement["limit"] = limits["target"]
    else:
        judgement["limits"] = limits
        judgement["limit"] = limits[DECIDING_LIMIT[failing_level(limits, fail_at)]]


def _record_unusable(judgement: Judgement, row: ValidObjective, figure: object, reason: str) -> None:
    """Note in the judgement why its measurement cannot be judged."""
    if as_dict(figure).get("unjudged"):
        judgement["exempt"] = True
    if reason == "was not measured":
        judgement["note"] = row.if_missing or f"{row.path} {reason}"
    else:
        judgement["note"] = reason


def _judge_value(
    judgement: Judgement,
    row: ValidObjective,
    measured: Measured,
    check: LimitCheck,
    measurements: Tree,
    audit: object,
    inconclusive_reason: str | None,
) -> Judgement:
    """Fill in the judgement's value and verdict, and return it. ``inconclusive_reason`` makes it inconclusive."""
    judgement |= {"value": measured.value, "low": measured.low, "high": measured.high, "at_least": measured.at_least}
    judgement |= {"n": measured.n, "effective": measured.effective}
    judgement |= {"shown": format_value(row, measured), "basis": basis_of(row, measured)}
    judgement["level"] = level = check.level(measured.value)
    judgement["failing"] = check.fails(measured.value)
    if judgement["failing"] and row.if_missed:
        judgement["if_missed"] = row.if_missed
    if judgement["failing"] and not measured.complete:
        judgement["partial"] = True
    verdict, judgement["by"] = check.verdict(measured)
    verdict = "inconclusive" if inconclusive_reason else verdict
    if verdict == "pass" and measured.largest is not None and measured.high is None and is_sampled(row, measured):
        judgement["largest"] = measured.largest
    if measured.capped and row.direction == "above" and (verdict, judgement["level"]) != ("pass", "target"):
        # A rate that the user capped says nothing about Warren's maximum, so it is not judged and cannot fail the run.
        judgement.pop("required", None)
        judgement |= {"level": None, "failing": False, "exempt": True}
        judgement["note"] = f"Warren kept up with {quantity(measured.value, row.unit)}, as capped by {measured.capped}"
        return judgement
    unanswered = measured.missing and not judgement["failing"] and check.fails(measured.worst)
    if unanswered or (verdict == "pass" and not measured.complete):
        judgement |= {"verdict": "not judged", "level": None, "failing": False, "incomplete": True}
        gap = "the calls without a reply could change it" if unanswered else "the data is incomplete"
        judgement["note"] = f"{judgement['shown']}: {gap}, so the true value may be worse"
        if unanswered:
            judgement["required"] = True
        return judgement
    judgement["note"] = inconclusive_reason or explain(row, judgement, measured, verdict)
    invalid_reason = why_invalid(row, measurements, audit, check, measured, verdict)
    judgement["verdict"] = "invalid" if invalid_reason else verdict
    judgement["note"] = invalid_reason or judgement["note"]
    if not invalid_reason and (LEVELS.index(level) >= LEVELS.index("missed") or verdict == "fail"):
        judgement["advice"] = list(row.advice)
    return judgement


def _is_required(row: ValidObjective, measurements: Tree, marks: t.Sequence[str]) -> bool:
    """Return whether the objective must have a measurement for the run to succeed."""
    if any(mark in row.not_judged_with for mark in marks):
        return False
    if row.required:
        return True
    figure = search(row.path, measurements)
    exempt = isinstance(figure, dict) and figure.get("unjudged")
    return bool(row.promised and not exempt and search(row.promised, measurements))


def _make_advisory(judgement: Judgement) -> None:
    """Mark a judgement as not judged, but keep its value and store its original verdict under ``advisory``."""
    judgement.pop("required", None)
    judgement.pop("incomplete", None)
    judgement["advisory"] = verdict = judgement["verdict"]
    if verdict != "not judged":
        limit = deciding_limit_text(judgement)
        outcome = {"pass": "meets", "fail": "misses"}.get(verdict, "may or may not meet")
        note = f"{judgement['shown']} {outcome} {limit}; set warren_load_all_targets=true to judge it"
        judgement.update({"verdict": "not judged", "level": None, "failing": False, "note": note, "advice": []})


def _judge_size(judgement: Judgement, other_judgements: list[Judgement]) -> None:
    """Mark a cluster-size objective as ``not judged`` if the run cannot confirm it.

    The run confirms the objective only if the tested cluster was at least the required size, and no other objective
    failed or was undecided. Testing a smaller cluster is not a failure, because a larger one might have passed too.
    """
    if judgement["verdict"] not in ("pass", "fail") or judgement["value"] is None:
        return
    size = quantity(judgement["value"], judgement["unit"])
    missed = [
        entry["label"] for entry in other_judgements if entry["verdict"] == "fail" or entry["level"] in LEVELS[2:]
    ]
    undecided = [entry["label"] for entry in other_judgements if entry["verdict"] in ("inconclusive", "invalid")]
    if missed:
        note = f"the run missed objectives at {size}: {truncate_list(missed, 1)}"
    elif undecided:
        note = f"the run is undecided at {size}: {truncate_list(undecided, 1)}"
    elif not any(entry["verdict"] == "pass" for entry in other_judgements):
        note = f"nothing else was judged at {size}"
    elif judgement["verdict"] == "fail":
        note = f"passed at {size}; larger sizes were not tested"
    else:
        return
    judgement.update({"verdict": "not judged", "level": None, "failing": False, "note": note, "advice": []})
