# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Combine the objectives' verdicts into the verdict on the run."""

from __future__ import annotations

import typing as t

from ..text.units import all_of, number, quantity, truncate_list
from . import causes
from .blame import NOT_UNDONE, UNPROVEN
from .model import Conclusion, Judgement, RunVerdict, Verdict, as_dict
from .validity import audit_reasons

VERDICTS: tuple[Verdict, ...] = t.get_args(Verdict)


def worst_first(*, disturbed: bool = False) -> tuple[RunVerdict, ...]:
    """Return the verdicts in order of precedence. If the test was ``disturbed``, an error may be a mere effect."""
    if disturbed:
        return ("fail", "invalid", "error", "not judged", "inconclusive", "pass")
    return ("fail", "error", "invalid", "not judged", "inconclusive", "pass")


def decide(verdicts: t.Iterable[RunVerdict], *, disturbed: bool, convincing: bool) -> tuple[RunVerdict, bool]:
    """Return the verdict on a run or a scorecard from those on its members, and whether it is green.

    The members are ``convincing`` if something passed, and nothing that is undecided seems to miss its limit.
    """
    verdict = min(verdicts, key=worst_first(disturbed=disturbed).index)
    return verdict, convincing and verdict in ("pass", "inconclusive")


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
    return conclude_with_reason(judgements, audit, list(broken or ()), unjudged, leading)[0]


def conclude_with_reason(
    judgements: t.Sequence[Judgement], audit: object, broken: t.Sequence[str], unjudged: str, leading: str
) -> tuple[Conclusion, str]:
    """Return ``(conclusion, reason)``: the result of conclude(), and the part of its summary after the verdict."""
    counts = {verdict: sum(entry["verdict"] == verdict for entry in judgements) for verdict in VERDICTS}
    bed_failure = as_dict(as_dict(audit).get("test_bed"))
    # An unproven fault cannot make a phase fail, so the phase's error is kept.
    if broken and bed_failure.get("kind") == UNPROVEN:
        bed_failure = {}
    reasons = _objective_reasons(judgements, unjudged, leading)
    if broken:  # the part that was not measured might have been worse
        reasons["error"] = f"the phase{'s' if len(broken) > 1 else ''} {all_of(broken)} failed"
        reasons["error"] += f". Nothing was judged: {unjudged}" if unjudged and not judgements else ""
    disturbed = bool(bed_failure) and bed_failure["kind"] != NOT_UNDONE
    if bed_failure:
        reasons["invalid" if disturbed else "error"] = str(bed_failure["failure"])
    seems_to_miss = any(entry.get("failing") for entry in judgements if entry["verdict"] == "inconclusive")
    verdict, green = decide(reasons, disturbed=disturbed, convincing=counts["pass"] > 0 and not seems_to_miss)
    summary = f"{verdict}{reservation(verdict, audit)}: {reasons[verdict]}"
    return {"verdict": verdict, "green": green, "counts": counts, "summary": summary}, reasons[verdict]


def _objective_reasons(judgements: t.Sequence[Judgement], unjudged: str, leading: str) -> dict[RunVerdict, str]:
    """Return the verdicts that the objectives alone suggest for the run, each with its reason."""
    if not judgements:
        return {"not judged": unjudged or "no objectives"}
    decided = [entry["verdict"] for entry in judgements if entry["verdict"] != "not judged"]
    worst: RunVerdict = min(decided, key=worst_first().index, default="not judged")
    reasons: dict[RunVerdict, str] = {worst: _reason(worst, judgements, leading)}
    if lacking := [entry for entry in judgements if entry.get("required") and entry["verdict"] == "not judged"]:
        gaps = "; ".join(f"{entry['label']} ({entry['note']})" for entry in lacking[:3])
        reasons.setdefault("not judged", f"no evidence for {gaps}")
    return reasons


def reservation(verdict: RunVerdict, audit: object) -> str:
    """Return the caveat to append to a verdict, or ""."""
    return " (latencies may be overstated)" if verdict == "pass" and audit_reasons(audit) else ""


def _reason(verdict: RunVerdict, judgements: t.Sequence[Judgement], leading: str) -> str:
    worst = [entry for entry in judgements if entry["verdict"] == verdict]
    if verdict == "pass":
        incomplete_labels = [entry["label"] for entry in judgements if entry.get("incomplete")]
        caveat = f"; too little data for {truncate_list(incomplete_labels, 2)}" if incomplete_labels else ""
        return f"{len(worst)} of {len(worst) + len(incomplete_labels)} objectives passed{caveat}"
    if verdict == "not judged":
        return f"none of {len(worst)} objectives could be judged, so the run proves nothing"
    groups = causes.group_by_cause(worst, leading)
    if verdict == "fail":
        return truncate_list([miss_text(group[0]) for group in groups], 2, "; ")
    labels = [entry["label"] for group in groups for entry in group]
    labels_text = truncate_list(labels, 2) if labels[3:] else all_of(labels)
    if verdict == "invalid":
        return f"something other than Warren may have affected {labels_text}"
    if all(causes.family(entry) == "capacity" for entry in worst):
        return "the search did not find Warren's limit closely enough"
    return f"more samples are needed to judge {labels_text}"


def is_failing(entry: Judgement) -> bool:
    """Return whether the value itself misses its limit. The first release stored only the level."""
    return entry.get("failing", entry.get("level") in ("missed", "critical"))


def miss_text(entry: Judgement) -> str:
    """Say how an objective's value relates to its limit, as a sentence without its full stop."""
    value, limit, unit = entry["value"], entry.get("limit"), entry["unit"]
    if value is None or limit is None:
        return f"{entry['label']} is unknown"
    value_text, limit_text = quantity(value, unit), quantity(limit, unit)
    if entry.get("at_least"):
        value_text = f"at least {value_text}"
    elif entry["direction"] == "above" and not value and (high := entry.get("high")):  # only that bound was measured
        value_text = f"at most {quantity(high, unit)}"
    if wording := entry.get("if_missed"):
        return wording.replace("{value}", value_text).replace("{limit}", limit_text)
    if entry["verdict"] != "fail" and not is_failing(entry):
        return f"{entry['label']} is {value_text}, but may really miss its limit of {limit_text}"
    if entry["direction"] == "equal":
        return f"{entry['label']}: {value_text} instead of {number(limit)}"
    side = {"below": "at most", "above": "at least"}[entry["direction"]] if entry["inclusive"] else entry["direction"]
    return f"{entry['label']} is {value_text}, but should be {side} {limit_text}"
