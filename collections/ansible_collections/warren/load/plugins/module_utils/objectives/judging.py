# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Judge measurements against objectives. All verdicts are decided here. Pure functions.

``judge`` gives each row (objective) a verdict, and ``conclude`` combines these into the run's verdict.

The *level* depends only on the measured value: ``target``, ``acceptable`` or ``critical`` as in the table of Warren's
load testing guide, or ``missed`` for the gap that the table leaves between acceptable and critical.

The *verdict* uses the 95 % confidence interval. ``fail_at``, the mildest level that fails, selects the limit:

==========  =================  =====================================
fail_at     deciding limit     passes, for an objective ``below``
==========  =================  =====================================
acceptable  limits.target      upper bound < target
missed      limits.acceptable  upper bound < acceptable
critical    limits.critical    upper bound <= critical
==========  =================  =====================================

If a row has no critical limit, its worst level is missed, so ``fail_at=critical`` acts like ``missed``.

The verdict is ``pass`` if the whole interval is on the good side of the limit, ``fail`` if it is all on the bad side,
and otherwise ``inconclusive``. An unknown bound counts as bad. That includes a value that is only a lower bound
(``at_least``) because calls failed or were never answered.

The generator's own delay can only make a value worse. A row's ``best`` is the value without any delay that the
generator may have added. If ``best`` also misses the limit, the row fails, however busy the generator was. The row is
``invalid`` only if the delay could have changed the verdict, or if it passed under less load than planned.

Other programs and steal time delay managers. A manager that waited for a CPU for a third of the time could have
answered in two thirds of the time. If the corrected value would not fail, the row is ``invalid``. The correction uses
the wait during the measurement (``starved``) if known, else the run's average. It never excuses a refused call or a
wrong reply. A row about work that a phase left unfinished is ``invalid`` if managers or hollow workers were starved of
CPU during that phase (``cpu_shortage``).

A measurement can describe its ``coverage`` and be marked ``complete: false``, in which case it can fail but not pass. A
row is also ``not judged`` if its value is missing or impossible, or if the measurement says why no limit applies
(``unjudged``). Except in that last case, a ``required`` or ``promised`` row then keeps the run from being green.

A row with ``each`` is judged separately for each measured RPC, so that a fast read cannot hide a slow write.

A row with ``size`` (nodes, services, containers) gives a lower bound on the cluster's capacity. It is not judged if any
other row was missed or undecided, or if the size is below the limit, because larger sizes were not tested.
"""

from __future__ import annotations

import dataclasses
import math
import re
import typing as t

from ansible_collections.warren.load.plugins.module_utils.stats.quantiles import samples_to_bound
from ansible_collections.warren.load.plugins.module_utils.units import (
    convert,
    dimension,
    many,
    number,
    quantity,
    singular,
    some,
)

from . import causes, per_step
from .rows import Row, search

LEVELS = ("target", "acceptable", "missed", "critical")
"""The levels of a value, from best to worst."""
FAIL_AT = ("acceptable", "missed", "critical")
VERDICTS = ("pass", "fail", "inconclusive", "invalid", "not judged")
"""The verdicts of a row. A run can also get ``error``: no objective failed, but a phase did."""
RUN_VERDICTS = (*VERDICTS, "error")

_DECIDING_LIMIT = {"acceptable": "target", "missed": "acceptable", "critical": "critical"}
_SIGNED = ("trend", "slope")  # statistics that can be negative
_LOG_SCALE = ("mean", "rate")  # statistics whose confidence interval is computed on a log scale
_TIMEOUT_EXCUSE_SHARE = 0.5  # a timeout is excused if a manager waited for a CPU for at least this fraction of it
# Maps a substring of a row's path to the phase whose ``cpu_shortage`` can explain a bad value.
_CPU_SHORTAGE_PHASES = {
    "await.": "await",
    "resources.manager_rss_max": "await",  # calls pile up in a manager that cannot keep up
    "scale.unconverged": "scale",
    "rolling_update.unconverged": "rolling_update",
    "cleanup.containers_left": "cleanup",
}
SWITCHED_OFF = "switched off in the objectives file"

Judgement = dict[str, t.Any]


@dataclasses.dataclass(frozen=True)
class Measured:
    """A measured value in its row's unit, with its confidence interval and caveats."""

    value: float
    low: float | None = None
    high: float | None = None
    n: int | None = None
    effective: int | None = None
    """The effective sample size: the number of independent samples that the ``n`` samples are equivalent to."""
    largest: float | None = None
    """The largest sample. Set only if ``n`` samples are enough to bound the value but ``effective`` are too few."""
    at_least: bool = False
    coverage: str = ""
    complete: bool = True
    capped: str = ""
    """The name of the setting that capped this rate, if any."""
    example: str = ""
    """An example of the items that the value counts."""
    timers: float = 0.0
    """The part of a duration that was spent waiting for a timer. A busy host does not lengthen this part."""
    starved: float | None = None
    """The fraction of the value that can be explained by a manager waiting for a CPU during the measurement."""


def judge(
    measurements: dict[str, t.Any],
    audit: dict[str, t.Any],
    rows: t.Sequence[Row],
    *,
    scale: str,
    scenario: str = "load",
    fail_at: str = "missed",
    marks: t.Sequence[str] = (),
    steps: t.Sequence[t.Mapping[str, t.Any]] = (),
) -> dict[str, t.Any]:
    """Judge every row that applies to the scenario. For ``steps``, see per_step.views().

    Return ``{judgements, verdict, green, counts, summary}``, as documented in the ``judge`` module.
    """
    cases = [
        (*one, own_audit)
        for row in per_step.applying(rows, scenario, ())
        for own_row, own, own_audit in per_step.views(row, measurements, audit, steps)
        for one in _split_by_method(own_row, own)
    ]
    rows = [row for row, _parse_measurement, _audit in cases]
    judged = {
        row.id: _judge_row(row, measured, own_audit, scale=scale, fail_at=fail_at, marks=marks)
        for row, measured, own_audit in cases
    }
    for row in rows:
        if row.advisory:
            _make_advisory(judged[row.id])
    others = [judged[row.id] for row in rows if not row.size]
    for row in rows:
        if row.size:
            _judge_size(judged[row.id], others)
    judgements = [judged[row.id] for row in rows]
    return {"judgements": judgements, **conclude(judgements, audit)}


def conclude(
    judgements: t.Sequence[Judgement],
    audit: t.Any = None,
    *,
    broken: t.Mapping[str, str] | None = None,
    unjudged: str = "",
) -> dict[str, t.Any]:
    """Combine the judgements into the run's verdict, and return ``{verdict, green, counts, summary}``.

    ``broken`` maps each failed phase to its error message. ``unjudged`` explains why there are no judgements.

    The order of precedence is ``fail``, ``error``, ``invalid``, ``inconclusive``, ``pass``. ``green`` decides the exit
    code. It is true if no phase or row failed, no row is invalid, at least one row passed, and the measured value of
    every inconclusive row is within its limit.
    """
    counts = {verdict: sum(entry["verdict"] == verdict for entry in judgements) for verdict in VERDICTS}
    verdict = next((entry for entry in ("fail", "invalid", "inconclusive", "pass") if counts[entry]), "not judged")
    summary = _summary(verdict, judgements, counts) if judgements else f"not judged: {unjudged or 'no objectives'}"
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
    if broken:
        # The earlier measurements remain valid, but the rest of the run might have been worse.
        failed = f"the phase{'s' if len(broken) > 1 else ''} {' and '.join(broken)} failed"
        so_far = summary.partition(": ")[2]  # drop the verdict prefix
        summary = f"{summary}; and {failed}" if verdict == "fail" else f"error: {failed}; {so_far}"
        verdict = "fail" if verdict == "fail" else "error"
    return {"verdict": verdict, "green": green, "counts": counts, "summary": summary}


def level_of(value: float, limits: t.Mapping[str, float], direction: str, *, inclusive: bool = False) -> str:
    """Return the level of a value. ``limits`` has ``target``, ``acceptable`` and optionally ``critical``.

    A worse value never gets a better level.
    """
    if direction == "equal":
        return "target" if value == limits["target"] else "missed"
    sign = 1.0 if direction == "below" else -1.0

    def good(limit: float) -> bool:
        return sign * value < sign * limit or (inclusive and value == limit)

    if good(limits["target"]):
        return "target"
    if good(limits["acceptable"]):
        return "acceptable"
    if "critical" in limits and sign * value > sign * limits["critical"]:
        return "critical"
    return "missed"


def audit_reasons(audit: t.Any) -> list[str]:
    """Return why the generator was unfit to measure: the ``reasons`` of each audit section with ``valid: false``."""
    return _collect_reasons(audit, "valid", "reasons", "the audit gives no reason")


def shortfalls(audit: t.Any) -> list[str]:
    """Return why less load was sent than planned: the ``shortfall`` of each audit section with ``offered: false``."""
    return _collect_reasons(audit, "offered", "shortfall", "the generator sent less load than planned")


def samples_needed(statistic: str, direction: str = "below") -> int:
    """Return how many samples a percentile needs for its 95 % confidence interval to have the deciding bound.

    For ``below``, the upper bound decides, and p50, p95 and p99 need 6, 72 and 368 samples. For ``above``, the lower
    bound decides.
    """
    quantile = _quantile(statistic)
    if quantile is None:
        return 1
    return samples_to_bound(1 - quantile if direction == "above" else quantile)


def limit_text(limit: float, unit: str, direction: str, *, inclusive: bool = False) -> str:
    """Format a limit for display: ``< 512 MB``, ``> 0.5/s``, ``>= 50 nodes``, ``= 0``."""
    sign = {"below": "<", "above": ">", "equal": "="}[direction]
    if inclusive and direction != "equal":
        sign += "="
    return f"{sign} {quantity(limit, unit)}"


def _collect_reasons(audit: t.Any, flag: str, reasons: str, default: str) -> list[str]:
    """Recursively collect the unique reasons of every audit section whose ``flag`` is false."""
    found: list[str] = []
    if isinstance(audit, dict):
        if audit.get(flag) is False:
            given = audit.get(reasons) or default
            found += [str(reason) for reason in (given if isinstance(given, list) else [given])]
        for part in audit.values():
            found += _collect_reasons(part, flag, reasons, default)
    elif isinstance(audit, list):
        for part in audit:
            found += _collect_reasons(part, flag, reasons, default)
    return list(dict.fromkeys(found))


def _split_by_method(row: Row, measurements: t.Any) -> t.Iterator[tuple[Row, t.Any]]:
    """Yield (row, measurements) pairs to judge.

    A row with ``each`` is yielded once per matching RPC, with measurements that look as if only that RPC was called.
    """
    latency = measurements.get("latency") if isinstance(measurements, dict) else None
    methods = latency.get("methods") if isinstance(latency, dict) else None
    rpcs = [one for one in methods if isinstance(one, dict)] if isinstance(methods, list) else []
    wanted = [one for one in rpcs if bool(one.get("write")) == (row.each == "write")]
    if not row.each or (len(rpcs) < 2 and (wanted or (not rpcs and row.each == "read"))):
        yield row, measurements
    elif len(rpcs) > 1:
        for one in wanted:
            named = row.of_method(str(one.get("method"))) if len(wanted) > 1 else row
            yield named, {**measurements, "latency": {**t.cast("dict[str, t.Any]", latency), **one}}


def _judge_row(
    row: Row,
    measurements: dict[str, t.Any],
    audit: t.Any,
    *,
    scale: str,
    fail_at: str,
    marks: t.Sequence[str],
) -> Judgement:
    judgement: Judgement = {
        "id": row.id,
        "label": row.label,
        "sentence": row.sentence,
        **({} if row.junit_name in ("", row.sentence) else {"junit_name": row.junit_name}),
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
    if row.disabled:
        judgement["note"] = SWITCHED_OFF
        return judgement
    if _is_required(row, measurements, marks):
        judgement["required"] = True
    limits: dict[str, float] = {}
    for level, limit in row.limits_at(scale).items():
        found = _parse_measurement(search(limit, measurements), row) if isinstance(limit, str) else Measured(limit)
        if isinstance(found, str):
            judgement["note"] = f"its limit, {limit}, {found}"
            return judgement
        limits[level] = found.value
    judgement["limits"] = {"target": limits["target"]} if row.direction == "equal" else limits
    judgement["limit"] = limits[
        "target" if row.direction == "equal" else _DECIDING_LIMIT[_failing_level(limits, fail_at)]
    ]
    for mark in marks:
        if mark in row.not_judged_with:
            judgement["note"] = row.not_judged_with[mark]
            return judgement
    measured = _parse_measurement(search(row.path, measurements), row)
    if isinstance(measured, str):
        judgement["note"] = measured if measured != "was not measured" else row.if_missing or f"{row.path} {measured}"
        return judgement
    judgement |= {name: getattr(measured, name) for name in ("value", "low", "high", "n", "effective", "at_least")}
    judgement["shown"] = _format_value(row, measured)
    judgement["level"] = level_of(measured.value, limits, row.direction, inclusive=row.inclusive)
    check = _LimitCheck(row, limits, fail_at)
    judgement["failing"] = check.fails(measured.value)
    verdict, judgement["by"] = check.verdict(measured)
    if measured.capped and row.direction == "above" and (verdict, judgement["level"]) != ("pass", "target"):
        judgement.pop("required", None)  # the user asked for this rate
        judgement |= {"level": None, "failing": False}
        judgement["note"] = f"Warren kept up with {quantity(measured.value, row.unit)}, as capped by {measured.capped}"
        return judgement
    if verdict == "pass" and not measured.complete:
        judgement |= {"verdict": "not judged", "level": None, "failing": False}
        judgement["note"] = f"{judgement['shown']}: the data is incomplete, so the true value may be worse"
        return judgement
    judgement["note"] = _note(row, judgement, measured, verdict)
    invalid_reason = _invalid_reason(row, measurements, audit, check, measured, verdict)
    judgement["verdict"] = "invalid" if invalid_reason else verdict
    judgement["note"] = invalid_reason or judgement["note"]
    if not invalid_reason and (LEVELS.index(judgement["level"]) >= LEVELS.index("missed") or verdict == "fail"):
        judgement["advice"] = list(row.advice)
    return judgement


def _is_required(row: Row, measurements: dict[str, t.Any], marks: t.Sequence[str]) -> bool:
    """Return whether the run cannot be green if this row has no evidence."""
    if any(mark in row.not_judged_with for mark in marks):
        return False
    if row.required:
        return True
    found = search(row.path, measurements)
    exempt = isinstance(found, dict) and found.get("unjudged")
    return bool(row.promised and not exempt and search(row.promised, measurements))


class _LimitCheck:
    """Compares values with a row's deciding limit."""

    def __init__(self, row: Row, limits: dict[str, float], fail_at: str) -> None:
        self._row = row
        self._limits = limits
        self._worst = LEVELS.index("missed" if row.direction == "equal" else _failing_level(limits, fail_at))

    def fails(self, value: float | None) -> bool:
        """Return whether a value fails the limit. An unknown value (None) always fails."""
        if value is None:
            return True
        level = level_of(value, self._limits, self._row.direction, inclusive=self._row.inclusive)
        return LEVELS.index(level) >= self._worst

    def verdict(self, measured: Measured) -> tuple[str, str]:
        """Return the verdict (pass, fail or inconclusive) and its basis (``point`` or ``interval``)."""
        row = self._row
        best: float | None = measured.value
        worst: float | None = measured.value
        by = "point"
        if _is_sampled(row, measured):
            best, worst = (measured.low, measured.high) if row.direction == "below" else (measured.high, measured.low)
            by = "point" if best is None and self.fails(measured.value) else "interval"
            best = measured.value if best is None else best
        if measured.at_least and row.direction == "below":
            worst = None
        if measured.at_least and row.direction == "above":
            best = math.inf
        if not self.fails(worst):
            return "pass", by
        if worst is None and row.direction == "below" and not measured.at_least and not self.fails(measured.largest):
            return "pass", "point"
        return ("fail" if self.fails(best) else "inconclusive"), by


def _is_sampled(row: Row, measured: Measured) -> bool:
    """Return whether the value is a sample estimate, and must therefore be judged by its confidence interval."""
    if row.exact or row.direction == "equal":
        return False
    bounded = (measured.low, measured.high) != (None, None)
    return bounded or (_quantile(row.statistic) is not None and measured.n is not None)


def _invalid_reason(
    row: Row, measurements: dict[str, t.Any], audit: t.Any, check: _LimitCheck, measured: Measured, verdict: str
) -> str:
    """Return why the verdict is invalid, or "" if neither the generator nor other programs could have changed it."""
    if check.fails(measured.value) and (excuse := _busy_host_reason(row, measurements, audit, check, measured)):
        return excuse
    if not (row.timed or row.best):
        return ""
    best = _parse_measurement(search(row.best, measurements), row) if row.best else ""
    if row.best.startswith("create.") or ".reads." in row.best:
        audit = {}  # the audit covers only the calls of the latency phase
    if verdict == "pass":
        missing_load = shortfalls(audit) if row.best else []
        return f"less load was sent than planned: {'; '.join(missing_load)}" if missing_load else ""
    if isinstance(best, str):  # the generator's contribution to the value is unknown
        reasons = audit_reasons(audit) if check.fails(measured.value) else []
        return "the generator was not fit to measure: " + "; ".join(reasons) if reasons else ""
    best_verdict = check.verdict(best)[0]
    if verdict == "fail" and best_verdict == "fail":
        return ""
    if verdict == "inconclusive" and (best_verdict != "pass" or not check.fails(measured.value)):
        return ""
    reason = f"without the generator's possible delay, the value is {_format_value(row, best)}"
    return "; ".join([reason, *audit_reasons(audit), *shortfalls(audit)])


def _busy_host_reason(
    row: Row, measurements: dict[str, t.Any], audit: t.Any, check: _LimitCheck, measured: Measured
) -> str:
    """Return a message if waiting for a CPU explains why the value misses its limit, or "" otherwise."""
    for phase in (phase for part, phase in _CPU_SHORTAGE_PHASES.items() if part in row.path):
        if shortage := search(f"{phase}.cpu_shortage", measurements):
            return str(shortage)
    managers = (audit.get("managers") if isinstance(audit, dict) else None) or {}
    counts_answers = row.path == "latency.ok"
    starved = search("latency.response_time.max.starved", measurements) if counts_answers else measured.starved
    waited = managers.get("disturbed") if starved is None else starved
    if not waited:
        return ""
    if counts_answers:
        explained = _only_timeouts(search("latency.errors", measurements)) and (
            starved is None or starved >= _TIMEOUT_EXCUSE_SHARE
        )
    else:
        # Failed calls count as the timeout, which makes the value a lower bound.
        errors = search(re.sub(r"response_time\.\w+", "errors", row.path), measurements)
        refused = measured.at_least and "response_time" in row.path and (errors is None or not _only_timeouts(errors))
        explained = (
            _is_cpu_sensitive(row)
            and not refused
            and check.verdict(_without_cpu_wait(row, measured, waited))[0] != "fail"
        )
    if not explained:
        return ""
    if starved is None:
        return str(managers["disturbance"])
    return f"for {starved:.0%} of that time, a manager waited for a CPU that other programs or the hypervisor took"


def _only_timeouts(errors: t.Any) -> bool:
    """Return whether all failed calls timed out or were cut off, as opposed to being refused or answered wrongly."""
    texts = errors if isinstance(errors, dict) else ()
    return all("DEADLINE_EXCEEDED" in text or text.startswith("cut off") for text in texts)


def _is_cpu_sensitive(row: Row) -> bool:
    """Return whether CPU starvation of a manager worsens this row's value: true for durations and throughputs."""
    kind = dimension(row.unit)
    return kind == "time" or (kind == "rate" and row.direction == "above")


def _without_cpu_wait(row: Row, measured: Measured, waited: float) -> Measured:
    """Estimate a duration or rate as if the managers had not spent the fraction ``waited`` waiting for a CPU."""
    left = max(1e-6, 1 - waited)
    factor = left if row.direction == "below" else 1 / left
    names = ("value", "low", "high", "largest")
    known = {name: value for name in names if (value := getattr(measured, name)) is not None}
    timers = max(row.timers, measured.timers)
    scaled = {name: min(value, timers) + max(0.0, value - timers) * factor for name, value in known.items()}
    return dataclasses.replace(measured, **scaled)


def _failing_level(limits: t.Mapping[str, float], fail_at: str) -> str:
    """Return the mildest level that fails. Without a critical limit, ``critical`` falls back to ``missed``."""
    return "missed" if fail_at == "critical" and "critical" not in limits else fail_at


def _note(row: Row, judgement: Judgement, measured: Measured, verdict: str) -> str:
    """Return a note that explains the verdict, or "" if none is needed."""
    if verdict == "inconclusive":
        return _inconclusive_note(row, judgement, measured)
    if verdict == "fail" and measured.example:
        return f"for example, {measured.example}"
    if verdict == "pass" and measured.largest is not None and measured.high is None and _is_sampled(row, measured):
        worth = f"{measured.n} {row.samples}, equivalent to {measured.effective} independent samples"
        return (
            f"{worth}, are too few to bound {row.statistic}, but the largest is {quantity(measured.largest, row.unit)}"
        )
    return ""


def _inconclusive_note(row: Row, judgement: Judgement, measured: Measured) -> str:
    """Explain an inconclusive verdict, and estimate how many more samples would decide it.

    The interval's width shrinks with the square root of the sample count (on a log scale for means and rates).
    """
    limit: float = judgement["limit"]
    count = measured.n or 0
    shown = quantity(limit, row.unit)
    if measured.at_least and row.direction == "above" and judgement["failing"]:
        return f"the value is only known to be at least {quantity(measured.value, row.unit)}"
    if measured.at_least and row.direction == "below":
        return (
            f"the value is only known to be at least {quantity(measured.value, row.unit)}, because the run stopped "
            "waiting"
        )
    if (measured.high if row.direction == "below" else measured.low) is None:
        needed = samples_needed(row.statistic, row.direction)
        worth = ""
        if measured.effective is not None and 0 < measured.effective < count:
            needed = _round_up(math.ceil(needed * count / measured.effective))
            worth = f", equivalent to {measured.effective} independent samples,"
        missing = needed - count
        reason = f"{count} {row.samples}{worth} are too few to bound {row.statistic} against the limit of {shown}"
        return f"{reason}; needs about {missing} more {row.samples}" if missing > 0 else reason
    ends = [quantity(end, row.unit) if end is not None else "?" for end in (measured.low, measured.high)]
    reason = f"the interval {ends[0]} to {ends[1]} spans the limit of {shown}"
    towards = measured.high if limit > measured.value else measured.low
    known = (measured.value, limit, measured.value if towards is None else towards)
    if row.statistic in _LOG_SCALE and min(known) > 0:
        known = (math.log(known[0]), math.log(known[1]), math.log(known[2]))
    value, threshold, end = known
    distance, width = abs(threshold - value), abs(end - value)
    if not count or not width or distance * 30 < width:
        return (
            f"{reason}; the value is too close to the limit, so more {row.samples} will not help" if count else reason
        )
    wanted = math.ceil(count * (width / distance) ** 2 * 1.1)
    more = _round_up(max(wanted - count, 1))
    return f"{reason}; needs about {more} more {row.samples}"


def _make_advisory(judgement: Judgement) -> None:
    """Mark a judgement as not judged, but keep its value and store its original verdict under ``advisory``."""
    judgement.pop("required", None)
    judgement["advisory"] = verdict = judgement["verdict"]
    if verdict != "not judged":
        limit = limit_text(
            judgement["limit"], judgement["unit"], judgement["direction"], inclusive=judgement["inclusive"]
        )
        outcome = {"pass": "meets", "fail": "misses"}.get(verdict, "may or may not meet")
        note = f"{judgement['shown']} {outcome} {limit}; set warren_load_all_targets=true to judge it"
        judgement.update(verdict="not judged", level=None, failing=False, note=note, advice=[])


def _judge_size(judgement: Judgement, others: list[Judgement]) -> None:
    """Change a size objective to ``not judged`` unless it passed and the ``others`` held at that size.

    A size that held is only a lower bound on capacity, so a size below the limit is not a failure.
    """
    if judgement["verdict"] not in ("pass", "fail"):
        return
    size = quantity(judgement["value"], judgement["unit"])
    missed = [entry["label"] for entry in others if entry["verdict"] == "fail" or entry["level"] in LEVELS[2:]]
    undecided = [entry["label"] for entry in others if entry["verdict"] in ("inconclusive", "invalid")]
    if missed:
        note = f"the run missed objectives at {size}: {some(missed, 1)}"
    elif undecided:
        note = f"the run is undecided at {size}: {some(undecided, 1)}"
    elif not any(entry["verdict"] == "pass" for entry in others):
        note = f"nothing else was judged at {size}"
    elif judgement["verdict"] == "fail":
        note = f"passed at {size}; larger sizes were not tested"
    else:
        return
    judgement.update(verdict="not judged", level=None, failing=False, note=note, advice=[])


def _parse_measurement(found: t.Any, row: Row) -> Measured | str:
    """Convert a measurement to the row's unit, or return a message that says why it cannot be judged."""
    given = found if isinstance(found, dict) else {"value": found}
    value = given.get("value")
    if value is None:
        return "was not measured"
    if given.get("unjudged"):
        return str(given["unjudged"])
    # An expression such as "a == b && c" yields false if its condition does not hold. Reject booleans, so that false
    # cannot pass as 0.
    if isinstance(value, bool) or not isinstance(value, (int, float)) or not math.isfinite(value):
        return "is not a number"
    factor = convert(1.0, str(given.get("unit") or row.measured_in or row.unit), row.unit)
    if factor is None:
        return f"was measured in {given.get('unit')}, not in {row.unit}"
    if value < 0 and row.statistic not in _SIGNED and dimension(row.unit) != "growth":
        what = (
            "a clock was adjusted, or two clocks differ"
            if dimension(row.unit) == "time"
            else "the measurement is faulty"
        )
        return f"{quantity(float(value) * factor, row.unit)} is impossible: {what}"

    def scaled(name: str) -> float | None:
        end = given.get(name)
        if isinstance(end, bool) or not isinstance(end, (int, float)) or not math.isfinite(end):
            return None
        return float(end) * factor

    def count(name: str) -> int | None:
        entry = given.get(name)
        return entry if isinstance(entry, int) and not isinstance(entry, bool) else None

    return Measured(
        value=float(value) * factor,
        low=scaled("low"),
        high=scaled("high"),
        n=count("n"),
        effective=count("effective"),
        largest=scaled("largest"),
        at_least=given.get("at_least") is True,
        coverage=str(given.get("coverage") or ""),
        complete=given.get("complete") is not False,
        capped=str(given.get("capped") or ""),
        timers=scaled("timers") or 0.0,
        starved=float(given["starved"]) if isinstance(given.get("starved"), (int, float)) else None,
        example=str(given.get("example") or ""),
    )


def _format_value(row: Row, measured: Measured) -> str:
    """Format a value with its interval and sample size for all reports: ``164 ms (96 to –, worth 102 calls)``."""
    text = number(measured.value) if dimension(row.unit) == "count" else quantity(measured.value, row.unit)
    text = f"≥ {text}" if measured.at_least else text
    parts = []
    if _is_sampled(row, measured):
        ends = [number(end) if end is not None else "–" for end in (measured.low, measured.high)]
        parts.append(f"{ends[0]} to {ends[1]}")
        sample_size = measured.n if measured.effective is None else measured.effective
        parts += [f"worth {_format_sample_count(sample_size, row)}"] if sample_size is not None else []
    elif row.exact and measured.n:
        parts.append(f"of {_format_sample_count(measured.n, row)}")
    parts += [measured.coverage] if measured.coverage else []
    return f"{text} ({', '.join(parts)})" if parts else text


def _format_sample_count(count: int, row: Row) -> str:
    """Format a sample count: ``1 call``, ``102 calls``, ``300 seconds of steady load``."""
    thing, space, more = row.samples.partition(" ")
    return many(count, singular(thing), thing) + space + more


def _quantile(statistic: str) -> float | None:
    """Return 0.99 for p99, 0.999 for p999, and None if the statistic is not a percentile."""
    digits = statistic[1:]
    if not statistic.startswith("p") or not digits.isdigit() or not digits.strip("0"):
        return None
    return float("0." + digits) if len(digits) > 1 else None


def _round_up(count: int) -> int:
    """Round an estimated count up to two significant digits."""
    step = 10 ** max(0, len(str(count)) - 2)
    return -(-count // step) * step


def _summary(verdict: str, judgements: t.Sequence[Judgement], counts: dict[str, int]) -> str:
    total = len(judgements)
    worst = [entry for entry in judgements if entry["verdict"] == verdict]
    if verdict == "pass":
        left = counts["not judged"]
        rest = f", {left} {'was' if left == 1 else 'were'} not judged" if left else ""
        return f"pass: {counts['pass']} of {total} objectives passed{rest}"
    if verdict == "not judged":
        return f"not judged: none of {total} objectives could be judged, so the run proves nothing"
    worst.sort(key=lambda entry: not causes.is_root(entry))
    shown = some([_format_failure(entry) for entry in worst], 3, "; ")
    if verdict == "invalid":
        return f"invalid: something other than Warren may have affected the result: {shown}"
    if verdict == "inconclusive" and all(causes.family(entry) == "capacity" for entry in worst):
        return f"inconclusive: the search did not find Warren's limit closely enough: {shown}"
    if verdict == "inconclusive":
        return f"inconclusive: more samples are needed: {shown}"
    return f"{verdict}: {shown}"


def _format_failure(entry: Judgement) -> str:
    value = ("at least " if entry["at_least"] else "") + quantity(entry["value"], entry["unit"])
    limit = limit_text(entry["limit"], entry["unit"], entry["direction"], inclusive=entry["inclusive"])
    return f"{entry['label']} is {value} (limit {limit})"
