# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse a measurement for an objective, and format it."""

from __future__ import annotations

import dataclasses
import math
import re
import typing as t

from ..text.units import beside, convert, dimension, number, pluralize, quantity, singular
from .rows import ValidObjective

_SIGNED = ("trend", "slope")  # statistics that can be negative


@dataclasses.dataclass(frozen=True)
class Measured:
    """A measured value in its objective's unit, with its confidence interval and caveats."""

    value: float
    low: float | None = None
    high: float | None = None
    n: int | None = None
    effective: int | None = None
    """The effective sample size: the number of independent samples that the ``n`` samples are equivalent to."""
    largest: float | None = None
    """The largest sample. Set only if the raw sample size allows an upper bound, but the effective size does not."""
    at_least: bool = False
    coverage: str = ""
    complete: bool = True
    capped: str = ""
    """The name of the setting that capped this rate or count, if any."""
    example: str = ""
    """An example of the items that the value counts."""
    timers: float = 0.0
    """The part of a duration that was spent waiting for a timer. A busy host does not lengthen this part."""
    starved: float | None = None
    """The fraction of the value that can be explained by a manager waiting for a CPU during the measurement."""
    max: float | None = None
    """The largest sample. Set only if there are too few samples for the percentile."""
    missing: int = 0
    """The number of calls that got no reply, and are therefore not part of the value."""
    worst: float | None = None
    """The value if every unanswered call had been slower than all answered ones; None if that value is unknown."""


def parse_measurement(figure: object, row: ValidObjective) -> Measured | str:
    """Convert a measurement to the objective's unit, or return a message that says why it cannot be judged."""
    fields = figure if isinstance(figure, dict) else {"value": figure}
    if fields.get("unjudged"):
        return str(fields["unjudged"])
    value = fields.get("value")
    if value is None:
        return "no call was answered" if fields.get("missing") else "was not measured"
    if not _is_number(value):
        return "is not a number"
    factor = convert(1.0, str(fields.get("unit") or row.measured_in or row.unit), row.unit)
    if factor is None:
        return f"was measured in {fields.get('unit')}, not in {row.unit}"
    if value < 0 and not _may_be_negative(row):
        return _impossible_value_note(float(value) * factor, row.unit)
    return _from_fields(float(value) * factor, fields, factor)


def _is_number(value: object) -> t.TypeGuard[float]:
    # Reject booleans: a JMESPath expression such as "a == b && c" can yield false, which must not be judged as 0.
    return isinstance(value, (int, float)) and not isinstance(value, bool) and math.isfinite(value)


def _may_be_negative(row: ValidObjective) -> bool:
    return row.signed or row.statistic in _SIGNED or dimension(row.unit) == "growth"


def _impossible_value_note(value: float, unit: str) -> str:
    cause = "a clock was adjusted, or two clocks differ" if dimension(unit) == "time" else "the measurement is faulty"
    return f"{quantity(value, unit)} is impossible: {cause}"


def _from_fields(value: float, fields: dict[str, object], factor: float) -> Measured:
    """Return ``value`` with the interval and caveats in ``fields``. ``factor`` converts those to the value's unit."""

    def scaled(name: str) -> float | None:
        entry = fields.get(name)
        return float(entry) * factor if _is_number(entry) else None

    def count(name: str) -> int | None:
        entry = fields.get(name)
        return entry if isinstance(entry, int) and not isinstance(entry, bool) else None

    starved = fields.get("starved")
    return Measured(
        value=value,
        low=scaled("low"),
        high=scaled("high"),
        n=count("n"),
        effective=count("effective"),
        largest=scaled("largest"),
        max=scaled("max"),
        missing=count("missing") or 0,
        worst=scaled("worst"),
        at_least=fields.get("at_least") is True,
        coverage=str(fields.get("coverage") or ""),
        complete=fields.get("complete") is not False,
        capped=str(fields.get("capped") or ""),
        timers=scaled("timers") or 0.0,
        starved=float(starved) if isinstance(starved, (int, float)) else None,
        example=str(fields.get("example") or ""),
    )


def percentile_to_maximum(row: ValidObjective, measured: Measured) -> tuple[ValidObjective, Measured]:
    """Return copies of a percentile objective and its measurement, with the percentile replaced by the maximum.

    This is used when there are too few samples to judge the percentile.
    """
    label = re.sub(rf"\b{re.escape(row.statistic)}\b", "max", row.label)
    largest = measured.value if measured.max is None else measured.max
    return (
        dataclasses.replace(row, statistic="max", label=label, exact=True),
        dataclasses.replace(measured, value=largest, low=None, high=None, worst=None),
    )


def is_sampled(row: ValidObjective, measured: Measured) -> bool:
    """Return whether the value is a sample estimate, and must therefore be judged by its confidence interval."""
    if row.exact or row.direction == "equal":
        return False
    bounded = (measured.low, measured.high) != (None, None)
    return bounded or (quantile_of(row.statistic) is not None and measured.n is not None)


def format_value(row: ValidObjective, measured: Measured) -> str:
    """Format a measured value for reports, followed by its confidence interval and effective sample size.

    For example, ``164 ms (96 to 210, worth 102 calls)`` has an effective sample size of 102. An unknown bound is shown
    as a dash.
    """
    text = number(measured.value) if dimension(row.unit) == "count" else quantity(measured.value, row.unit)
    text = f"≥ {text}" if measured.at_least else text
    parts = basis_of(row, measured).values()
    return f"{text} ({', '.join(parts)})" if parts else text


def basis_of(row: ValidObjective, measured: Measured) -> dict[str, str]:
    """Return the phrases that describe a value's interval, sample size and coverage, by name."""
    parts = {}
    if is_sampled(row, measured):
        ends = (measured.low, measured.high)
        parts["interval"] = " to ".join("–" if end is None else beside(end, measured.value, row.unit) for end in ends)
        if (sample_size := measured.n if measured.effective is None else measured.effective) is not None:
            parts["worth"] = f"worth {_format_sample_count(sample_size, row)}"
    elif row.exact and measured.n:
        parts["samples"] = f"of {_format_sample_count(measured.n, row)}"
    parts["coverage"] = measured.coverage
    parts["missing"] = f"{measured.missing} more not answered" if measured.missing else ""
    return {name: text for name, text in parts.items() if text and text != "– to –"}


def _format_sample_count(count: int, row: ValidObjective) -> str:
    """Format a sample count: ``1 call``, ``102 calls``, ``300 seconds of steady load``."""
    noun, space, qualifier = row.samples.partition(" ")
    return pluralize(count, singular(noun), noun) + space + qualifier


def quantile_of(statistic: str) -> float | None:
    """Return 0.99 for p99, 0.999 for p999, and None if the statistic is not a percentile."""
    digits = statistic[1:]
    if not statistic.startswith("p") or not digits.isdigit() or not digits.strip("0"):
        return None
    return float("0." + digits) if len(digits) > 1 else None
