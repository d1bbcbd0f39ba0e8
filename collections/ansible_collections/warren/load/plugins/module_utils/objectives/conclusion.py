# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Combine the objectives' verdicts into the verdict on the run. PRIVATE to the collection."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.units import (
    all_of,
    quantity,
    some,
)

from . import causes
from .limits import deciding_limit_text
from .model import Conclusion, Judgement
from .type_narrowing import as_dict
from .validity import NOT_UNDONE, UNPROVEN, audit_reasons

VERDICTS = ("pass", "fail", "inconclusive", "invalid", "not judged")
"""The verdicts of a row. A run can also get ``error``: no objective failed, but a phase did."""

RUN_VERDICTS = (*VERDICTS, "error")


def conclude(
    judgements: t.Sequence[Judgement],
    audit: object = None,
    *,
    broken: t.Mapping[str, str] | None = None,
    unjudged: str = "",
    leading: str = "",
) -> Conclusion:
    """Combine the judgements into the run's verdict, and return ``{verdict, green, counts, summary}``.

    ``broken`` maps each failed phase to its error message. ``unjudged`` is the reason to report if there are no
    judgements. ``leading`` is the id of an objective that is known to be the cause of related failures.

    The verdict is the first of these that applies: ``fail``, ``error``, ``invalid``, ``not judged``,
    ``inconclusive``, ``pass``. A run is ``not judged`` if a required objective, or every objective, could not be
    judged. If the test bed broke, a run that does not fail is ``invalid``, or ``error`` if a fault was not undone.

    ``green`` is true if the playbook should exit with 0. For that, the verdict must be ``pass`` or ``inconclusive``,
    at least one objective must have passed, and no inconclusive objective's measured value may violate its limit.
    """
    counts = {verdict: sum(entry["verdict"] == verdict for entry in judgements) for verdict in VERDICTS}
    verdict = next((entry for entry in ("fail", "invalid", "inconclusive", "pass") if counts[entry]), "not judged")
    summary = (
        _summary(verdict, judgements, counts, leading) if judgements else f"not judged: {unjudged or 'no objectives'}"
    )
    open_rows = [entry for entry in judgements if entry.get("required") and entry["verdict"] == "not judged"]
    if open_rows and verdict in ("pass", "inconclusive"):
        verdict = "not judged"
        reasons = "; ".join(f"{entry['label']} ({entry['note']})" for entry in open_rows[:3])
        summary = f"not judged: no evidence for {reasons}"
    green = (
        not broken
        and verdict in ("pass", "inconclusive")
        and counts["pass"] > 0
        and not any(entry.get("failing") for entry in judgements if entry["verdict"] == "inconclusive")
    )
    if verdict == "pass" and audit_reasons(audit):
        summary = summary.replace("pass:", "pass, but the generator was not fit to measure:", 1)
    bed = as_dict(as_dict(audit).get("test_bed"))
    # An unproven fault cannot make a phase fail, so that error stands.
    if bed and verdict != "fail" and not (broken and bed["kind"] == UNPROVEN):
        verdict = "error" if bed["kind"] == NOT_UNDONE else "invalid"
        return {"verdict": verdict, "green": False, "counts": counts, "summary": f"{verdict}: {bed['failure']}"}
    if broken:
        # A run with a failed phase cannot pass, because the part that was not measured might have been worse.
        failed = f"the phase{'s' if len(broken) > 1 else ''} {all_of(list(broken))} failed"
        so_far = summary.partition(": ")[2]  # drop the verdict prefix
        if verdict != "fail":
            summary = f"error: {failed}; {so_far}"
        elif not any(entry["verdict"] == "fail" and causes.blocks_later_steps(entry) for entry in judgements):
            summary += f"; and {failed}"
        verdict = "fail" if verdict == "fail" else "error"
    return {"verdict": verdict, "green": green, "counts": counts, "summary": summary}


def _summary(verdict: str, judgements: t.Sequence[Judgement], counts: dict[str, int], leading: str) -> str:
    total = len(judgements)
    worst = [entry for entry in judgements if entry["verdict"] == verdict]
    if verdict == "pass":
        left = [entry["label"] for entry in judgements if entry.get("incomplete")]
        rest = f"; too little data for {some(left, 2)}" if left else ""
        return f"pass: {counts['pass']} of {counts['pass'] + len(left)} objectives passed{rest}"
    if verdict == "not judged":
        return f"not judged: none of {total} objectives could be judged, so the run proves nothing"
    if verdict == "fail":  # list only the root causes, not the failures that follow from them
        worst = [group[0] for group in causes.group_by_cause(worst, leading)]
    shown = some([_format_failure(entry) for entry in worst], 3, "; ")
    if verdict == "invalid":
        return f"invalid: something other than Warren may have affected the result: {shown}"
    if verdict == "inconclusive" and all(causes.family(entry) == "capacity" for entry in worst):
        return f"inconclusive: the search did not find Warren's limit closely enough: {shown}"
    if verdict == "inconclusive":
        return f"inconclusive: more samples are needed: {shown}"
    return f"{verdict}: {shown}"


def _format_failure(entry: Judgement) -> str:
    value = "unknown" if entry["value"] is None else quantity(entry["value"], entry["unit"])
    return f"{entry['label']} is {'at least ' if entry['at_least'] else ''}{value} (limit {deciding_limit_text(entry)})"
