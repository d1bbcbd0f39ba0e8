# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Types for a scenario step and for the options that are passed to its phase."""

from __future__ import annotations

import typing as t

from ...module_utils.records.cluster_view import MemoryNeed
from ..settings.model import Settings


class StepOutline(t.TypedDict):
    """The fields of a step that are needed to build the run's results. They are saved in the file begun.json."""

    key: str  # the step's id, with the suffix -2, -3, ... from the second round on
    id: str
    phase: str
    beside: str  # the key of the step that this one runs in parallel with, if any
    merged: bool  # whether the step's measurements are merged with those of other steps of the same phase
    separate: bool  # whether the results list this step's measurements separately, under measurements.steps


class FaultSteps(t.TypedDict):
    """What the three steps of one fault share: `probe`, `faults` and `recovery`."""

    keys: dict[str, str]  # each step's key, by phase
    steady: bool  # whether the load is complete. Otherwise the fault runs beside the first create
    settings: dict[str, object]  # the settings that the fault's plan is derived with, once the cluster is up
    after: list[str]  # the keys of the previous fault's steps, which must end first


class Step(StepOutline):
    """One execution of a scenario step. A user's task file can read it as the variable load_step."""

    title: str
    round: int
    rounds: int
    tasks: str  # the task file to run, for a step that does not call a module
    vars: dict[str, object]  # the variables from the step's `with:` option, which are passed to its task file
    timeout: float
    settings: dict[str, object]  # the options that differ from the run's settings
    first: int  # the sequence number of the first service that the step creates or waits for
    host: str  # the inventory host that runs this step, if it runs in parallel with a main step
    companions: list[str]  # the keys of the steps that run in parallel with this step
    touches: list[str]  # the files that the step creates in the run's folder to signal that it has ended
    after_failure: bool
    probes: bool  # whether the step may create extra one-replica services to time the scheduler
    fault: t.NotRequired[FaultSteps]  # only in the steps of a fault
    beside_fault: t.NotRequired[bool]  # whether a fault runs at the same time as this other step
    defers_stops: t.NotRequired[bool]  # whether a rollout leaves the wait for its old containers to the cleanup


class ObjectiveRow(t.TypedDict, total=False):
    """The keys of an objective that the controller reads. See module_utils/judge/rows.py for validation."""

    id: str
    label: str
    path: str
    statistic: str
    direction: str
    scenarios: list[str]
    samples: str
    each: str
    exact: bool
    disabled: bool


class RunOptions(Settings):  # pylint: disable=duplicate-bases
    """A run's settings, plus the other facts about the run that its phases need."""

    run_dir: str
    marks: list[str]
    real_workers: bool
    registry_hosts: list[str]  # where an earlier playbook left the registry of the image archive
    ready_workers: int  # how many the preflight check found; 0 before it has run
    owns_cluster: bool  # whether the run starts the cluster, and removes it when it ends
    founded_cluster: bool  # whether, besides, its first manager was not left running by an earlier run
    discards_cluster: bool
    from_parent: list[str]  # the variables that a series, and not the user, has given the run
    long_list: bool  # whether the canaries must be enough to show a cap on lists, as in qualify.yml
    hollow_pid_file: str | None
    shares_host_with: list[str]
    memory: MemoryNeed
    objectives: list[ObjectiveRow]
    image_at_hand: bool | None  # whether every worker has pulled the image; None if that is unknown
    earlier: list[dict[str, float]]  # for each earlier run, its container count and the durations of its phases


class StepOptions(RunOptions):  # pylint: disable=duplicate-bases
    """The options of a run, with the settings of one step applied."""

    step: Step
    phases: list[str]  # all phases of the scenario, in order
    # The next step's phase. It is "" if either this step or the next one runs in parallel with another step.
    followed_by: str
    first_cut: str  # the key of the `probe` step of the run's first power cut, if it has one
    shared: bool  # whether the step's calls are split among the load generators, if there are several
