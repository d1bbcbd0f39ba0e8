# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The input types of Phase.fold() and Phase.salvage(), which build a run's results from the results of its steps."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from ...module_utils.records.events import Begins, Event
from ...module_utils.records.measurements import tree
from ...module_utils.records.measurements.checks import Commands
from ...module_utils.records.measurements.endings import Ending
from ...module_utils.records.measurements.profiles import ProfileReport
from ...module_utils.records.measurements.resources import Cost, HollowStats, Resources
from ...module_utils.records.measurements.start import StartCrashRow
from ...module_utils.records.run_containers import Reported, Retirement, RunContainers
from ...module_utils.records.sampling import Removal, SamplerResult
from ...module_utils.records.step import StepRecord
from ..measure.bed_failures import LostHost
from ..measure.clocks import Clocks
from .step import StepOutline


@dataclasses.dataclass(frozen=True)
class Observations:
    """The data that was collected outside the steps, such as samples and profiles. A killed run has none of it."""

    resources: Resources = dataclasses.field(default_factory=Resources)  # the combined results of the samplers
    hollow: HollowStats = dataclasses.field(default_factory=HollowStats)
    profiles: ProfileReport = dataclasses.field(default_factory=ProfileReport)
    samplers: Sequence[SamplerResult] = ()
    removed: Sequence[Removal] = ()
    containers: RunContainers = dataclasses.field(default_factory=RunContainers)
    retired: Mapping[str, Retirement] = dataclasses.field(default_factory=dict, kw_only=True)  # by container id
    reported: Reported = dataclasses.field(default_factory=Reported, kw_only=True)
    commands: Commands = dataclasses.field(default_factory=Commands, kw_only=True)
    hosts: Sequence[Mapping[str, object]] = ()  # each with its name and clock_offset
    generator: str = ""
    workers: Sequence[str] = ()  # the hosts that run containers
    has_hollow_workers: bool = False
    has_both_kinds: bool = dataclasses.field(default=False, kw_only=True)  # real workers too
    # The workers that must stay ready. Those of a hollow fleet and of excused unreachable hosts are not among them.
    required_workers: Sequence[str] = dataclasses.field(default=(), kw_only=True)
    fixed: Sequence[str] = dataclasses.field(default=(), kw_only=True)  # known defects that are listed as fixed
    start_crashes: Sequence[StartCrashRow] = dataclasses.field(default=(), kw_only=True)
    endings: Sequence[Ending] = dataclasses.field(default=(), kw_only=True)
    lost_hosts: Sequence[LostHost] = dataclasses.field(default=(), kw_only=True)
    fault_target: str = ""
    foreign: bool = False  # True if the cluster was not started by these playbooks
    managers: int = 0  # the number of managers in the inventory or the sandbox
    capture_errors: Sequence[str] = ()  # errors from sending profiling requests to the samplers
    simulated: bool = False
    profiles_dir: str = ""  # where the profiles that the user asked for are stored
    # The costs that a side-by-side round read from the manager itself. They replace those from the samples.
    cost: Cost = dataclasses.field(default_factory=Cost, kw_only=True)

    @property
    def uncertainties(self) -> dict[str, float]:
        """By host, the seconds by which the observed times may be off. All of them are on the generator's clock."""
        return Clocks(self.hosts, self.generator).uncertainties


@dataclasses.dataclass(frozen=True)
class FoldInput:
    """The input of Phase.fold(): a finished run's steps, their results, and the measurements combined so far."""

    steps: Sequence[StepOutline]
    records: Mapping[str, StepRecord]
    seen: Observations
    measurements: tree.Measurements

    def record_of(self, step: StepOutline) -> StepRecord:
        """Return a step's record, which is empty if the run never reached the step."""
        return self.records.get(step["key"], StepRecord())

    def of_all_steps(self) -> list[dict[str, object]]:
        """Return the measurements of each step."""
        return [self.record_of(step).measurements or {} for step in self.steps]

    def of_phase(self, phase: str) -> list[StepRecord]:
        """Return the record of each step of a phase. Phase.results_in() gives their measurements."""
        return [self.record_of(step) for step in self.steps if step["phase"] == phase]


@dataclasses.dataclass(frozen=True)
class InterruptedStep:
    """A step that was running when its run was killed."""

    key: str
    begins: Begins
    events: Iterator[Event]  # the journal's later events
    samples: Path  # the folder with the run's samples
