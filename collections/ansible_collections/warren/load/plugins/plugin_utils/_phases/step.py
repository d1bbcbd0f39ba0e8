# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A step of a scenario, and the options that its phase gets."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.plugin_utils.settings.model import Settings


class StepOutline(t.TypedDict):
    """The fields of a step that are needed to turn its record into results. They are stored in begun.json."""

    key: str  # the step's id, with the suffix -2, -3, ... from the second round on
    id: str
    phase: str
    beside: str  # the key of the main step, if this step runs in parallel with one
    merged: bool  # whether the step's measurements are merged with those of its phase's other steps
    separate: bool  # whether the step has its own entry in measurements.steps


class Step(StepOutline):
    """One execution of a step. Users' task files see it as load_step."""

    title: str
    round: int
    rounds: int
    tasks: str  # the task file, if no module is called
    vars: dict[str, object]  # the step's `with` values, if it runs the user's task file
    timeout: float
    settings: dict[str, object]  # the options that differ from the run's settings
    first: int  # the number of the first service that the step creates or waits for
    host: str  # the inventory alias that runs the step, if the step runs in parallel with a main step
    companions: list[str]  # the keys of the steps that run in parallel with this step
    touches: list[str]  # the files that the step creates in the run's folder to signal that it has ended
    after_failure: bool
    probes: bool  # whether the step may create extra one-replica services to time the scheduler


class WorkerMemory(t.TypedDict, total=False):
    """The memory of the first real worker in MB, as preflight found it."""

    name: str
    needed: float
    available: float


class ObjectiveRow(t.TypedDict, total=False):
    """The keys of an objective that the controller reads. module_utils/objectives/rows.py validates all of them."""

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
    """The settings of a run, and what else its phases need to know about it."""

    run_dir: str
    marks: list[str]
    ask_after: float  # if no container runs after this many seconds, containerd is inspected on the workers' hosts
    real_workers: bool
    discards_cluster: t.NotRequired[bool]
    hollow_pid_file: str | None
    shares_host_with: list[str]
    memory: WorkerMemory
    objectives: list[ObjectiveRow]
    image_at_hand: bool | None  # whether every worker has pulled the image; None if that is unknown
    earlier: list[dict[str, float]]  # for each earlier run, its container count and the durations of its phases


class Options(RunOptions):  # pylint: disable=duplicate-bases
    """The options of a run, with the settings of one step applied."""

    step: Step
    phases: list[str]  # all phases of the scenario, in order
    # The next step's phase. It is "" if either this step or the next one runs in parallel with another step.
    followed_by: str
    shared: bool  # whether the step's calls are shared if there are several generators
