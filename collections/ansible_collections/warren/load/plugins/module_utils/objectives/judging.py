# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Judge measurements against objectives. Nothing else decides a verdict. Pure.

``judge`` gives every row a verdict, ``conclude`` makes the run's verdict of them.

*Where does the value fall?* The level is that of the measured value alone: ``target``, ``acceptable``, ``critical`` as
in the guide's table, and ``missed`` for what the table leaves open, worse than acceptable and short of critical.

*May one say that it held?* The verdict uses the interval (95 %). The limit that decides is the one between the levels
that pass and ``fail_at``, the mildest level that fails:

==========  =================  =====================================
fail_at     deciding limit     passes, for an objective ``below``
==========  =================  =====================================
acceptable  limits.target      upper bound < target
missed      limits.acceptable  upper bound < acceptable
critical    limits.critical    upper bound <= critical
==========  =================  =====================================

A row that has no critical limit has no level worse than missed, so with ``critical`` it fails from missed on.

``pass`` if the whole interval is on the good side, ``fail`` if the whole interval is on the bad side, else
``inconclusive``. What is not known counts as bad: an interval without an upper bound, a value that is only known to be
*at least* so much, because calls failed or were never answered.

The generator delays calls, and that only makes a value worse. ``best`` of a row is the same value without all that the
generator can have added. If that misses the limit too, the row fails, however busy the generator was. Only where it
could have made the difference is the row ``invalid``. And a pass is invalid where less was offered than planned.

Other programs and steal time delay managers. A manager that waited for a CPU in a third of the time would have
answered in two thirds of it: where a value would not fail then, it is ``invalid``. The share is that at the time of the
measurement (``starved``) if known, else the run's average. It never excuses a refused call or a wrong reply.
What a phase left unfinished is ``invalid`` if managers or hollow workers starved meanwhile (``cpu_shortage``).

A measured number can say what it covers (``coverage``) and that this is not everything (``complete: false``). Then it
can fail but not pass. ``not judged`` is also what has no value, or one that cannot be, or that says why no limit is for
it (``unjudged``). Except in that last case, a row that is ``required`` or ``promised`` then keeps the run from green.

A row with ``each`` is judged apart for each RPC that was measured: a fast read cannot hide a slow write.

A row with ``size`` (nodes, services, containers) says what a cluster carries at least. It is judged only where every
other row was neither missed nor left open, and not where its value passes no limit: more was not tried then.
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
"""From best to worst."""
FAIL_AT = ("acceptable", "missed", "critical")
VERDICTS = ("pass", "fail", "inconclusive", "invalid", "not judged")
"""Of a row. A run can also be ``error``: nothing was missed, but a part of it failed."""
RUN_VERDICTS = (*VERDICTS, "error")

_DECIDING = {"acceptable": "target", "missed": "acceptable", "critical": "critical"}
_SIGNED = ("trend", "slope")  # the statistics that can be less than 0
_BY_FACTOR = ("mean", "rate")  # the statistics whose interval is that of their logarithm
_TIMED_OUT = 0.5  # share of a timeout for which a manager must have waited for a CPU to excuse it
# Part of a row's path: the phase whose ``cpu_shortage`` can explain a bad value.
_UNFINISHED = {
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
    """A measured value in the unit of its row, and what it is worth."""

    value: float
    low: float | None = None
    high: float | None = None
    n: int | None = None
    effective: int | None = None
    """How many independent samples the ``n`` are worth."""
    largest: float | None = None
    """The largest sample, where ``n`` would bound the value and ``effective`` do not."""
    at_least: bool = False
    coverage: str = ""
    complete: bool = True
    capped: str = ""
    """The setting that kept a rate from being higher."""
    example: str = ""
    """One of the things that were counted."""
    timers: float = 0.0
    """How much of a time was measured to be spent waiting for a timer, which a busy host does not lengthen."""
    starved: float | None = None
    """The share of the value that a manager's wait for a CPU at that time can explain."""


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
    """Judge every row that is of the scenario. ``steps``: see per_step.views().

    Returns ``{judgements, verdict, green, counts, summary}`` as the module ``judge`` documents them.
    """
    apart = [
        (*one, own_audit)
        for row in per_step.applying(rows, scenario, ())
        for own_row, own, own_audit in per_step.views(row, measurements, audit, steps)
        for one in _apart(own_row, own)
    ]
    rows = [row for row, _measured, _audit in apart]
    judged = {
        row.id: _judge_row(row, measured, own_audit, scale=scale, fail_at=fail_at, marks=marks)
        for row, measured, own_audit in apart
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
    """The verdict of a run: ``{verdict, green, counts, summary}``.

    ``broken``: what failed of the run itself, as sentences by phase; ``unjudged``: why there are no judgements.

    ``fail`` comes before ``error``, ``invalid``, ``inconclusive`` and ``pass``. ``green`` is what the exit code
    follows: nothing failed, broke or is invalid, one row passed at least, and no inconclusive value lies where it
    fails.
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
        # What was measured before holds, but nothing says that the rest would have been as good.
        failed = f"the phase{'s' if len(broken) > 1 else ''} {' and '.join(broken)} failed"
        so_far = summary.partition(": ")[2]  # without its own verdict
        summary = f"{summary}; and {failed}" if verdict == "fail" else f"error: {failed}; {so_far}"
        verdict = "fail" if verdict == "fail" else "error"
    return {"verdict": verdict, "green": green, "counts": counts, "summary": summary}


def level_of(value: float, limits: t.Mapping[str, float], direction: str, *, inclusive: bool = False) -> str:
    """The level of a value. ``limits`` has ``target`` and ``acceptable``, and may have ``critical``.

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
    """Why the generator was not fit to measure: the reasons of every part of the audit that says ``valid: false``."""
    return _told(audit, "valid", "reasons", "the audit gives no reason")


def shortfalls(audit: t.Any) -> list[str]:
    """Why less was offered than planned: ``shortfall`` of every part of the audit that says ``offered: false``."""
    return _told(audit, "offered", "shortfall", "the generator sent less load than planned")


def samples_needed(statistic: str, direction: str = "below") -> int:
    """How many samples a percentile needs for a two-sided 95 % bound on the side that decides.

    6, 72 and 368 for p50, p95 and p99 that are to lie ``below`` a limit; of one that is to lie ``above``, the lower
    bound decides.
    """
    quantile = _quantile(statistic)
    if quantile is None:
        return 1
    return samples_to_bound(1 - quantile if direction == "above" else quantile)


def limit_text(limit: float, unit: str, direction: str, *, inclusive: bool = False) -> str:
    """A limit as a person reads it: ``< 512 MB``, ``> 0.5/s``, ``>= 50 nodes``, ``= 0``."""
    sign = {"below": "<", "above": ">", "equal": "="}[direction]
    if inclusive and direction != "equal":
        sign += "="
    return f"{sign} {quantity(limit, unit)}"


def _told(audit: t.Any, flag: str, reasons: str, without: str) -> list[str]:
    """The reasons of every part of the audit whose flag is false."""
    found: list[str] = []
    if isinstance(audit, dict):
        if audit.get(flag) is False:
            told = audit.get(reasons) or without
            found += [str(reason) for reason in (told if isinstance(told, list) else [told])]
        for part in audit.values():
            found += _told(part, flag, reasons, without)
    elif isinstance(audit, list):
        for part in audit:
            found += _told(part, flag, reasons, without)
    return list(dict.fromkeys(found))


def _apart(row: Row, measurements: t.Any) -> t.Iterator[tuple[Row, t.Any]]:
    """A row with what it is judged by; one with ``each`` once for each RPC of its kind, as if it were the only one."""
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
        found = _measured(search(limit, measurements), row) if isinstance(limit, str) else Measured(limit)
        if isinstance(found, str):
            judgement["note"] = f"its limit, {limit}, {found}"
            return judgement
        limits[level] = found.value
    judgement["limits"] = {"target": limits["target"]} if row.direction == "equal" else limits
    judgement["limit"] = limits["target" if row.direction == "equal" else _DECIDING[_failing(limits, fail_at)]]
    for mark in marks:
        if mark in row.not_judged_with:
            judgement["note"] = row.not_judged_with[mark]
            return judgement
    measured = _measured(search(row.path, measurements), row)
    if isinstance(measured, str):
        judgement["note"] = measured if measured != "was not measured" else row.if_missing or f"{row.path} {measured}"
        return judgement
    judgement |= {name: getattr(measured, name) for name in ("value", "low", "high", "n", "effective", "at_least")}
    judgement["shown"] = _shown(row, measured)
    judgement["level"] = level_of(measured.value, limits, row.direction, inclusive=row.inclusive)
    side = _Side(row, limits, fail_at)
    judgement["failing"] = side.fails(measured.value)
    verdict, judgement["by"] = side.verdict(measured)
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
    void = _void(row, measurements, audit, side, measured, verdict)
    judgement["verdict"] = "invalid" if void else verdict
    judgement["note"] = void or judgement["note"]
    if not void and (LEVELS.index(judgement["level"]) >= LEVELS.index("missed") or verdict == "fail"):
        judgement["advice"] = list(row.advice)
    return judgement


def _is_required(row: Row, measurements: dict[str, t.Any], marks: t.Sequence[str]) -> bool:
    """Whether a lack of evidence keeps the run from being green."""
    if any(mark in row.not_judged_with for mark in marks):
        return False
    if row.required:
        return True
    found = search(row.path, measurements)
    exempt = isinstance(found, dict) and found.get("unjudged")
    return bool(row.promised and not exempt and search(row.promised, measurements))


class _Side:
    """On which side of the limit that decides something lies."""

    def __init__(self, row: Row, limits: dict[str, float], fail_at: str) -> None:
        self._row = row
        self._limits = limits
        self._worst = LEVELS.index("missed" if row.direction == "equal" else _failing(limits, fail_at))

    def fails(self, value: float | None) -> bool:
        """What is not known could be anywhere, so it is as bad as can be."""
        if value is None:
            return True
        level = level_of(value, self._limits, self._row.direction, inclusive=self._row.inclusive)
        return LEVELS.index(level) >= self._worst

    def verdict(self, measured: Measured) -> tuple[str, str]:
        """``pass``, ``fail`` or ``inconclusive``, and what decided: the ``point`` or the ``interval``."""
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
    """Whether the value is an estimate from samples, whose interval decides."""
    if row.exact or row.direction == "equal":
        return False
    bounded = (measured.low, measured.high) != (None, None)
    return bounded or (_quantile(row.statistic) is not None and measured.n is not None)


def _void(row: Row, measurements: dict[str, t.Any], audit: t.Any, side: _Side, measured: Measured, verdict: str) -> str:
    """Why the verdict is invalid; empty where neither the generator nor other programs make a difference."""
    if side.fails(measured.value) and (excuse := _busy_host(row, measurements, audit, side, measured)):
        return excuse
    if not (row.timed or row.best):
        return ""
    best = _measured(search(row.best, measurements), row) if row.best else ""
    if row.best.startswith("create.") or ".reads." in row.best:
        audit = {}  # it is about the calls of the latency phase
    if verdict == "pass":
        less = shortfalls(audit) if row.best else []
        return f"less load was sent than planned: {'; '.join(less)}" if less else ""
    if isinstance(best, str):  # not known how much of it is the generator's
        reasons = audit_reasons(audit) if side.fails(measured.value) else []
        return "the generator was not fit to measure: " + "; ".join(reasons) if reasons else ""
    without = side.verdict(best)[0]
    if verdict == "fail" and without == "fail":
        return ""
    if verdict == "inconclusive" and (without != "pass" or not side.fails(measured.value)):
        return ""
    told = f"without the generator's possible delay, the value is {_shown(row, best)}"
    return "; ".join([told, *audit_reasons(audit), *shortfalls(audit)])


def _busy_host(row: Row, measurements: dict[str, t.Any], audit: t.Any, side: _Side, measured: Measured) -> str:
    """How a wait for a CPU explains a value that misses its limit; empty if it does not."""
    for phase in (phase for part, phase in _UNFINISHED.items() if part in row.path):
        if shortage := search(f"{phase}.cpu_shortage", measurements):
            return str(shortage)
    managers = (audit.get("managers") if isinstance(audit, dict) else None) or {}
    counts_answers = row.path == "latency.ok"
    starved = search("latency.response_time.max.starved", measurements) if counts_answers else measured.starved
    waited = managers.get("disturbed") if starved is None else starved
    if not waited:
        return ""
    if counts_answers:
        explained = _only_late(search("latency.errors", measurements)) and (starved is None or starved >= _TIMED_OUT)
    else:
        # Failed calls count as the timeout, which makes the value a lower bound.
        errors = search(re.sub(r"response_time\.\w+", "errors", row.path), measurements)
        refused = measured.at_least and "response_time" in row.path and (errors is None or not _only_late(errors))
        explained = _takes_cpu(row) and not refused and side.verdict(_undisturbed(row, measured, waited))[0] != "fail"
    if not explained:
        return ""
    if starved is None:
        return str(managers["disturbance"])
    return f"for {starved:.0%} of that time, a manager waited for a CPU that other programs or the hypervisor took"


def _only_late(errors: t.Any) -> bool:
    """Whether all failed calls timed out or were cut off: none was refused, and no reply was wrong."""
    texts = errors if isinstance(errors, dict) else ()
    return all("DEADLINE_EXCEEDED" in text or text.startswith("cut off") for text in texts)


def _takes_cpu(row: Row) -> bool:
    """Whether a manager that waits for a CPU makes the value worse: times grow, and rates of its work fall."""
    kind = dimension(row.unit)
    return kind == "time" or (kind == "rate" and row.direction == "above")


def _undisturbed(row: Row, measured: Measured, waited: float) -> Measured:
    """What a time or rate would be if the managers had not ``waited`` so much of the time (1 is all) for a CPU."""
    left = max(1e-6, 1 - waited)
    factor = left if row.direction == "below" else 1 / left
    names = ("value", "low", "high", "largest")
    known = {name: value for name in names if (value := getattr(measured, name)) is not None}
    timers = max(row.timers, measured.timers)
    scaled = {name: min(value, timers) + max(0.0, value - timers) * factor for name, value in known.items()}
    return dataclasses.replace(measured, **scaled)


def _failing(limits: t.Mapping[str, float], fail_at: str) -> str:
    """The mildest level at which a row with these limits fails: without a critical limit missed is the worst."""
    return "missed" if fail_at == "critical" and "critical" not in limits else fail_at


def _note(row: Row, judgement: Judgement, measured: Measured, verdict: str) -> str:
    """What else there is to say about a verdict."""
    if verdict == "inconclusive":
        return _more_samples(row, judgement, measured)
    if verdict == "fail" and measured.example:
        return f"for example, {measured.example}"
    if verdict == "pass" and measured.largest is not None and measured.high is None and _is_sampled(row, measured):
        worth = f"{measured.n} {row.samples}, equivalent to {measured.effective} independent samples"
        return (
            f"{worth}, are too few to bound {row.statistic}, but the largest is {quantity(measured.largest, row.unit)}"
        )
    return ""


def _more_samples(row: Row, judgement: Judgement, measured: Measured) -> str:
    """How many more samples would part the interval from the deciding limit; its width shrinks with their root.

    The bounds of means and rates lie by a factor away from the value, whose logarithm shrinks so.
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
    if row.statistic in _BY_FACTOR and min(known) > 0:
        known = (math.log(known[0]), math.log(known[1]), math.log(known[2]))
    value, wall, end = known
    distance, width = abs(wall - value), abs(end - value)
    if not count or not width or distance * 30 < width:
        return (
            f"{reason}; the value is too close to the limit, so more {row.samples} will not help" if count else reason
        )
    wanted = math.ceil(count * (width / distance) ** 2 * 1.1)
    more = _round_up(max(wanted - count, 1))
    return f"{reason}; needs about {more} more {row.samples}"


def _make_advisory(judgement: Judgement) -> None:
    """Keep the value, and under ``advisory`` the verdict that it would get, but do not let it count."""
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
    """Judge a size by whether all ``others`` held at it.

    A size that held says what the cluster can carry at least. That no more was tried says nothing.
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


def _measured(found: t.Any, row: Row) -> Measured | str:
    """A measured value in the row's unit, or what is wrong with it."""
    given = found if isinstance(found, dict) else {"value": found}
    value = given.get("value")
    if value is None:
        return "was not measured"
    if given.get("unjudged"):
        return str(given["unjudged"])
    # True and false are what an expression such as "a == b && c" yields where it does not hold: never a zero that
    # passes.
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


def _shown(row: Row, measured: Measured) -> str:
    """A value with what it is worth: ``164 ms (96 to –, worth 102 calls)``. Every report shows it so."""
    text = number(measured.value) if dimension(row.unit) == "count" else quantity(measured.value, row.unit)
    text = f"≥ {text}" if measured.at_least else text
    parts = []
    if _is_sampled(row, measured):
        ends = [number(end) if end is not None else "–" for end in (measured.low, measured.high)]
        parts.append(f"{ends[0]} to {ends[1]}")
        worth = measured.n if measured.effective is None else measured.effective
        parts += [f"worth {_samples(worth, row)}"] if worth is not None else []
    elif row.exact and measured.n:
        parts.append(f"of {_samples(measured.n, row)}")
    parts += [measured.coverage] if measured.coverage else []
    return f"{text} ({', '.join(parts)})" if parts else text


def _samples(count: int, row: Row) -> str:
    """``1 call``, ``102 calls``, ``300 seconds of steady load``."""
    thing, space, more = row.samples.partition(" ")
    return many(count, singular(thing), thing) + space + more


def _quantile(statistic: str) -> float | None:
    """0.99 for p99, 0.999 for p999, None for what is no percentile."""
    digits = statistic[1:]
    if not statistic.startswith("p") or not digits.isdigit() or not digits.strip("0"):
        return None
    return float("0." + digits) if len(digits) > 1 else None


def _round_up(count: int) -> int:
    """Two significant digits are all that such an estimate is worth."""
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
    shown = some([_failure(entry) for entry in worst], 3, "; ")
    if verdict == "invalid":
        return f"invalid: something other than Warren may have affected the result: {shown}"
    if verdict == "inconclusive" and all(causes.family(entry) == "capacity" for entry in worst):
        return f"inconclusive: the search did not find Warren's limit closely enough: {shown}"
    if verdict == "inconclusive":
        return f"inconclusive: more samples are needed: {shown}"
    return f"{verdict}: {shown}"


def _failure(entry: Judgement) -> str:
    value = ("at least " if entry["at_least"] else "") + quantity(entry["value"], entry["unit"])
    limit = limit_text(entry["limit"], entry["unit"], entry["direction"], inclusive=entry["inclusive"])
    return f"{entry['label']} is {value} (limit {limit})"
