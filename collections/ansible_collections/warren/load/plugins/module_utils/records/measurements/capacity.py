# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of the capacity search."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping, Sequence

from ..figures import (
    ContainerCount,
    Count,
    Figure,
    Flag,
    Megabytes,
    MegabytesFigure,
    Milliseconds,
    Percent,
    PercentFigure,
    PerSecond,
    Ratio,
    Seconds,
    Text,
)
from ..record import ABSENT, Record
from ..shapes import Doc, Unit
from .checks import Replies


class SizeFailure(Record):
    """A failure at one load size."""

    cause: str
    of: t.Annotated[str, Doc("What is to blame: warren, generator, hollow-workers or shared-cpu.")]
    evidence: str
    timed_out: t.Annotated[Flag, Doc("Of failed creates: whether all of them timed out.")] = ABSENT


class SignRow(Record):
    """A sign of strain: the share of its limit that was used, and the largest with which the size may double."""

    name: str
    used: Ratio
    allowed: Ratio


class NextStep(Record):
    """The factor by which the size may grow, if it still grows, and what kept that factor below 2."""

    factor: Ratio = ABSENT
    limited_by: Text = ABSENT


class Trial(Record):
    """What was measured at one load size."""

    started: t.Annotated[float, Doc("Unix seconds")]
    ended: t.Annotated[float, Doc("Unix seconds")]
    failures: Sequence[SizeFailure]
    latency_p50: Milliseconds = ABSENT
    latency_p99: Milliseconds = ABSENT
    scheduler_time: Seconds = ABSENT
    memory: Megabytes = ABSENT
    cpu: Percent = ABSENT
    cpu_wait: Percent = ABSENT


class SizeRow(Trial):
    """A load size that the search tried."""

    size: t.Annotated[int, Unit("1")]
    nodes: t.Annotated[int, Unit("nodes")]
    services: t.Annotated[int, Unit("services")]
    containers: t.Annotated[int, Unit("containers")]
    recovery: t.Annotated[bool, Doc("Whether it repeats a size that held, after a failure.")]
    new_cluster: t.Annotated[bool, Doc("Whether the search started a cluster for this size alone.")] = ABSENT
    after_overload: t.Annotated[bool, Doc("Whether its cluster had failed at a larger size.")] = ABSENT
    unpacking: t.Annotated[
        bool, Doc("Whether the memory of a node still held the containerd that it had unpacked.")
    ] = ABSENT
    manager_node_memory: t.Annotated[Megabytes, Doc("A manager with its embedded containerd.")] = ABSENT
    worker_node_memory: t.Annotated[Megabytes, Doc("A worker with its embedded containerd.")] = ABSENT
    per_node: ContainerCount = ABSENT
    rate: PerSecond = ABSENT
    commit_rate: PerSecond = ABSENT
    commit_time: Milliseconds = ABSENT
    duration: Seconds = ABSENT
    signs: Sequence[SignRow] = ABSENT
    next_step: NextStep = ABSENT


class Growth(Record):
    """How a measurement grows with the size."""

    exponent: t.Annotated[Figure, Unit("1")]
    superlinear: bool


class Prediction(Record):
    """What the growth curves expect at the size that the user asked for."""

    size: Count = ABSENT
    extrapolated: bool = ABSENT
    memory: MegabytesFigure = ABSENT
    manager_node_memory: MegabytesFigure = ABSENT
    worker_node_memory: MegabytesFigure = ABSENT
    cpu: PercentFigure = ABSENT


class CapacityResult(Record):
    """The sizes that the search tried, and what follows from them."""

    dimension: str = ABSENT
    summary: str = ABSENT
    gave_out: Text = ABSENT
    cause: Text = ABSENT
    ended: t.Annotated[str, Doc("Why the search ended early, if it did.")] = ABSENT
    capped_by: str = ABSENT
    replies: Replies = ABSENT
    holds: Count = ABSENT
    fails_at: Count = ABSENT
    bracket: t.Annotated[Figure, Unit("1"), Doc("The capacity is at least low, and at most high.")] = ABSENT
    min_size: Count = ABSENT
    max_size: Count = ABSENT
    required_sizes: t.Annotated[Sequence[int], Doc("The sizes at the limits of the objectives.")] = ABSENT
    predict: Count = ABSENT
    budget: Seconds = ABSENT
    seconds: Seconds = ABSENT
    duration: Seconds = ABSENT
    nodes: t.Annotated[Figure, Unit("nodes")] = ABSENT
    services: t.Annotated[Figure, Unit("services")] = ABSENT
    containers: t.Annotated[Figure, Unit("containers")] = ABSENT
    rate: PerSecond = ABSENT
    memory_limit: Megabytes = ABSENT
    evidence: Sequence[str] = ABSENT
    sizes: Sequence[SizeRow] = ABSENT
    growth: Mapping[str, Growth] = ABSENT
    prediction: Prediction = ABSENT
