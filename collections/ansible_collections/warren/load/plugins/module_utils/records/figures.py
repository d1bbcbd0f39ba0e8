# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measured numbers, and their units. A number that was not measured is None."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping

from .record import ABSENT, Record
from .shapes import Doc, Unit

Real = t.Optional[float]
Whole = t.Optional[int]
Text = t.Optional[str]
Flag = t.Optional[bool]
Moment = t.Annotated[Real, Doc("Unix seconds")]

Seconds = t.Annotated[Real, Unit("s")]
Milliseconds = t.Annotated[Real, Unit("ms")]
PerSecond = t.Annotated[Real, Unit("1/s")]
PerMinute = t.Annotated[Real, Unit("1/min")]
Percent = t.Annotated[Real, Unit("%")]
Ratio = t.Annotated[Real, Unit("1")]
Bytes = t.Annotated[Real, Unit("B")]
Kilobytes = t.Annotated[Real, Unit("KB")]
Megabytes = t.Annotated[Real, Unit("MB")]

Count = t.Annotated[Whole, Unit("1")]
Counts = t.Annotated[Mapping[str, int], Unit("1")]
CallCount = t.Annotated[Whole, Unit("calls")]
ContainerCount = t.Annotated[Whole, Unit("containers")]
CreationCount = t.Annotated[Whole, Unit("creations")]
NodeCount = t.Annotated[Whole, Unit("nodes")]
RecordCount = t.Annotated[Whole, Unit("records")]
ServiceCount = t.Annotated[Whole, Unit("services")]
WriteCount = t.Annotated[Whole, Unit("writes")]


class Figure(Record):
    """A number with its 95 % confidence interval or its bounds, and with what limits a verdict on it."""

    value: Real = ABSENT
    unit: str = ABSENT
    low: Real = ABSENT
    high: Real = ABSENT
    n: t.Annotated[Whole, Doc("The number of samples.")] = ABSENT
    effective: t.Annotated[Whole, Doc("The effective sample size, if correlation makes it smaller than n.")] = ABSENT
    largest: t.Annotated[Real, Doc("The largest sample, if n would bound the value but effective does not.")] = ABSENT
    timers: t.Annotated[Real, Doc("The part of a duration that was spent waiting for Warren's timers.")] = ABSENT
    at_least: t.Annotated[bool, Doc("The value is only a lower bound.")] = ABSENT
    coverage: t.Annotated[str, Doc("How much of the data was observed.")] = ABSENT
    complete: t.Annotated[Flag, Doc("An incomplete value can fail an objective, but not pass one.")] = ABSENT
    unjudged: t.Annotated[str, Doc("Why the value is not judged against a limit.")] = ABSENT
    example: str = ABSENT
    starved: t.Annotated[Real, Doc("The fraction of the value that a manager spent waiting for a CPU.")] = ABSENT
    max: t.Annotated[Real, Doc("The largest sample, which is judged instead if samples are too few.")] = ABSENT
    missing: t.Annotated[Whole, Doc("The number of calls that got no reply.")] = ABSENT
    worst: t.Annotated[Real, Doc("The value if those calls were the slowest; null if it is one of them.")] = ABSENT
    capped: t.Annotated[str, Doc("The setting that capped the value, which can then pass but not fail.")] = ABSENT


class Spread(Record):
    """The distribution of samples."""

    min: Figure = ABSENT
    p50: Figure = ABSENT
    p90: Figure = ABSENT
    p95: Figure = ABSENT
    p99: Figure = ABSENT
    p999: Figure = ABSENT
    max: Figure = ABSENT
    mean: Figure = ABSENT

    @property
    def statistics(self) -> dict[str, Figure]:
        """The statistics that are present, by name."""
        return {name: getattr(self, name) for name in self if hasattr(Spread, name)}


SecondsFigure = t.Annotated[Figure, Unit("s")]
MillisecondsFigure = t.Annotated[Figure, Unit("ms")]
PerSecondFigure = t.Annotated[Figure, Unit("1/s")]
PercentFigure = t.Annotated[Figure, Unit("%")]
MegabytesFigure = t.Annotated[Figure, Unit("MB")]
SecondsSpread = t.Annotated[Spread, Unit("s")]
MillisecondsSpread = t.Annotated[Spread, Unit("ms")]
