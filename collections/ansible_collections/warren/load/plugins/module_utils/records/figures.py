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
Percent = t.Annotated[Real, Unit("%")]
Ratio = t.Annotated[Real, Unit("1")]
Bytes = t.Annotated[Real, Unit("B")]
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
    """A measured number. low and high are the bounds of its 95 % interval, and n is the number of samples.

    Each is null if unknown. The other fields say what limits a verdict on it.
    """

    value: Real = ABSENT
    unit: str = ABSENT
    low: Real = ABSENT
    high: Real = ABSENT
    n: Whole = ABSENT
    effective: t.Annotated[
        Whole,
        Doc("The effective sample size, if it is lower than n. It can be lower because slow calls come in bursts."),
    ] = ABSENT
    largest: t.Annotated[
        Real, Doc("The largest sample. Present only if the effective sample size is too small for an upper bound.")
    ] = ABSENT
    timers: t.Annotated[Real, Doc("How much of this time was spent waiting for one of Warren's timers.")] = ABSENT
    at_least: t.Annotated[
        bool, Doc("True if the number is only a lower bound, because the measured activity had not finished.")
    ] = ABSENT
    coverage: t.Annotated[str, Doc("Which part of the processes, hosts or time the number covers.")] = ABSENT
    complete: t.Annotated[
        Flag, Doc("False if the data is incomplete. The number can then make an objective fail, but not pass.")
    ] = ABSENT
    unjudged: t.Annotated[str, Doc("Why no objective judges this number.")] = ABSENT
    example: t.Annotated[str, Doc("An example of the counted items.")] = ABSENT
    starved: t.Annotated[
        Real, Doc("The share of this number, from 0 to 1, that a manager's wait for a CPU at that time can explain.")
    ] = ABSENT
    max: t.Annotated[
        Real,
        Doc(
            "The largest sample. Present only if there are too few samples for this percentile. "
            "Reports then show it instead."
        ),
    ] = ABSENT
    missing: t.Annotated[Whole, Doc("The number of calls that got no reply. They are not among the samples.")] = ABSENT
    worst: t.Annotated[
        Real,
        Doc(
            "The value if the missing calls were all slower than every answered call. "
            "Null if they would then determine it."
        ),
    ] = ABSENT
    capped: t.Annotated[str, Doc("The setting that kept this rate from being higher.")] = ABSENT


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
