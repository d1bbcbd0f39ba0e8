# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of whether the generators and the hosts were fit to measure."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping, Sequence

from .figures import Flag, Real, Whole
from .record import ABSENT, Record
from .shapes import Doc


class GeneratorAudit(Record):
    """Whether the load generator kept up. A counter that its host lacks is null."""

    send_lag_p99_ms: Real = ABSENT
    run_delay_ms_per_s: Real = ABSENT
    cpu_pressure_percent: Real = ABSENT
    cpu_pressure_avg10: Real = ABSENT
    steal: Real = ABSENT
    gc_pause_max_ms: Real = ABSENT
    loop_stall_max_ms: Real = ABSENT
    shares_host_with: Sequence[str] = ABSENT
    unavailable: Sequence[str] = ABSENT
    offered: t.Annotated[Flag, Doc("Whether it sent the planned load. If not, shortfall says what is missing.")] = (
        ABSENT
    )
    shortfall: str = ABSENT
    valid: t.Annotated[Flag, Doc("Whether it stayed within its limits. If not, reasons says why.")] = ABSENT
    reasons: Sequence[str] = ABSENT


class PollingCost(Record):
    """What it cost to poll the container records while calls were timed."""

    looks: Whole = ABSENT
    time: Real = ABSENT
    share: Real = ABSENT
    bytes: Whole = ABSENT


class Disturbance(Record):
    """The fractions of the time that the most starved manager waited for a CPU, and a sentence about it."""

    disturbed: Real = ABSENT
    stolen: Real = ABSENT
    disturbance: str = ABSENT


class BedFailure(Record):
    """How the test bed broke."""

    kind: str = ABSENT
    failure: str = ABSENT
    remedy: str = ABSENT
    nodes: t.Annotated[Sequence[str], Doc("The nodes on the hosts that failed.")] = ABSENT
    roles: t.Annotated[Sequence[str], Doc("The roles of those hosts.")] = ABSENT
    had_containers: Flag = ABSENT
    workers_left: Whole = ABSENT
    also: t.Annotated[t.Optional[BedFailure], Doc("The next failure.")] = ABSENT


class StepAudit(Record):
    """What a step found out about the generator and the test bed."""

    generator: GeneratorAudit = ABSENT
    records: PollingCost = ABSENT
    test_bed: BedFailure = ABSENT


class RunAudit(StepAudit):
    """The audits of a run's steps, and what the samplers add."""

    managers: Disturbance = ABSENT
    steps: t.Annotated[Mapping[str, StepAudit], Doc("Of the steps that are reported separately, by key.")] = ABSENT
