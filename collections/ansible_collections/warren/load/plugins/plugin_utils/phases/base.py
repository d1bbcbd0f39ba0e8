# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The base class of all phases, and the types that its methods take."""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Iterator, Mapping, Sequence

from ...module_utils.records.measurement import Measurement
from ...module_utils.records.measurements.calls import LatencyResult
from ...module_utils.records.measurements.tree import Measurements
from ...module_utils.records.record import Record
from ...module_utils.records.shapes import load as load_record
from ..measure.entries import Entry
from ..measure.measures import Measure
from ..results.model import Results
from ..settings.model import Settings
from .folding import FoldInput, InterruptedStep
from .planned_load import Demand, PlannedLoad, ServiceBatch
from .step import Step, StepOptions

Arguments = dict[str, object]
Span = tuple[float, float]
"""The shortest and the longest time, in seconds."""
Lines = Iterator[tuple[str, str]]
"""Lines of the plan, as (label, text)."""
NOTE = ""
"""The label of a line that is printed below the plan."""


class PlanRemark(str):
    """A note in the plan that needs no action from the user. The short form of the plan omits it."""

    __slots__ = ()


class NoResult(Record):
    """The result of a phase that measures nothing itself."""


# The default is Any, because code that handles any phase passes it only what its own result_of() returned.
class Phase[Result: Record = t.Any]:
    """The base class of all phases. A phase is a type of step that a scenario can use, such as `create` or `hold`.

    A subclass must set ``name``, ``title``, ``module`` and ``result``, and may override any of the other defaults.
    """

    name: str
    """The phase's name. It is the default id of a step, which names the step's JUnit case and its measurements."""
    title: str
    module = ""
    result: type[Result]
    """The record of a step's measurements, which the phase's module returns."""
    tasks = ""
    """A task file of role load, for a phase that needs other hosts than the generator."""
    private = False
    """Whether only the parts of qualify.yml may use it."""

    # Options

    settings: tuple[str, ...] = ()
    """The settings that a step may change in `with`."""
    run_settings: tuple[str, ...] = ()
    """Other settings that only this phase reads."""
    rpc = ""
    """An RPC that the phase needs and that some versions of Warren lack."""
    judge_as = ""
    """The built-in scenario whose objectives apply to a scenario with this phase."""

    def arguments(self, options: StepOptions) -> Arguments:
        """Return the module arguments that are specific to this phase. Arguments whose value is None are not passed."""
        return {}

    def deadline(self, options: StepOptions) -> float:
        """Return the time limit for the step's module, in seconds."""
        return 120.0

    def is_shared(self, options: StepOptions) -> bool:
        """Return whether the step's API calls can be split among several load generators."""
        return False

    # Place in a scenario

    beside: t.Literal["may", "must", "never"] = "may"
    """Whether a step can run at the same time as another one."""
    standalone = False
    """Whether the phase creates its own load, so that a scenario can have no other phase."""
    part_of_fault = False
    injects_fault = False
    host = ""
    """The inventory alias on which the step runs in parallel with another step. Defaults to a name from its id."""
    until: tuple[str, str] | None = None
    """(phase, file name): the step runs until that phase ends, which it signals by a file in the step's folder."""
    watches = ""
    """For a step that runs in parallel with a main step: the file whose creation signals the main step's end."""
    after_failure = False
    """Whether the step runs even after another step has failed."""
    resume: t.Literal["again", "if finished", "never"] = "if finished"
    """When a killed run with this phase can be resumed."""
    probes: t.Literal["always", "last resort", "never"] = "never"
    """Whether the step creates extra one-replica services to time the scheduler.

    "last resort" means only if no other step can create them.
    """

    # Effect on the load

    needs_services = False
    creates_services = False
    awaits_containers = False
    changes_load = False
    """Whether the load changes while the step runs."""
    exclusive = False
    """Whether other steps must leave the services unchanged while this step runs."""

    def is_possible(self, settings: Settings) -> bool:
        """Return whether the run has what the phase needs. Otherwise a step beside another one is left out."""
        return True

    def covers(self, load: PlannedLoad) -> list[ServiceBatch]:
        """Return the batches of services that the step works on."""
        return load.batches if self.needs_services else []

    def apply(self, load: PlannedLoad, step: Step, settings: Settings) -> None:
        """Update ``load`` and ``step`` with this step's effects, while the scenario's steps are being planned.

        Raises StepError if the step cannot run at this point in the scenario.
        """

    def interference(self, measured: Phase, settings: Settings) -> str:
        """Return why this step cannot run in parallel with the phase ``measured``, or "" if it can."""
        return ""

    def needs_running(self, step: Step) -> bool:
        """Return whether the step first waits until all containers run."""
        return self.exclusive

    def gave_up(self, measurements: Result) -> bool | None:
        """Return whether the step ended with other containers running than it wanted, or None if it wants none."""
        return None

    def rewrites_services(self, options: StepOptions) -> bool:
        """Return whether the step updates services without changing them."""
        return False

    def fault_conflict(self, settings: Settings) -> str:
        """Return why this step cannot run at the same time as a fault, or "" if it can."""
        return ""

    def add_demand(self, demand: Demand, options: StepOptions) -> None:
        """Add the step's services, containers and other needs to ``demand``."""

    def steady_since(self, measurements: Result) -> float | None:
        """Return the Unix time at which the load became steady after this step, or None if it never did.

        This is called only for the last step that changes the load.
        """
        return None

    # Plan

    def estimate(self, options: StepOptions) -> Span | None:
        """Return how long the step should take, or None if it adds no time to the run."""
        return None

    def describe(self, options: StepOptions) -> Lines:
        """Yield the lines that describe this step in the run's plan."""
        yield from ()

    def samples(self, options: StepOptions) -> int:
        """Return how many samples the step's percentiles will be based on, or 0 if that is unknown."""
        return 0

    # Results

    reported = True
    """Whether the step has a row in the results and a JUnit case."""
    merged = False
    """Whether all steps of the phase are judged together. Otherwise each is judged separately."""
    yields: tuple[str, ...] = ()
    """The keys of the measurements that the phase produces in addition to its own name."""
    sections: Mapping[str, Callable[[Results], Iterator[Entry]]] = {}
    """The phase's sections of a report, by id. A section without entries is omitted."""
    comparable: Sequence[Measure] = ()
    begins: tuple[str, str] | None = None
    """The measurement and key that hold the phase's start time. Later resource peaks are attributed to the phase."""
    on_timeline: tuple[str, str] | None = None
    """The measurement keys of the phase's start and end times, if the phase appears on a fault's timeline."""

    def result_of(self, measurements: Mapping[str, object] | None) -> Result:
        """Return the measurements of one of the phase's steps as its record. Raises Damaged."""
        return load_record(self.result, measurements or {})

    def results_in(self, run: FoldInput) -> list[Result]:
        """Return the results of the phase's steps. A step that has no measurements is left out."""
        records = run.of_phase(self.name)
        return [self.result_of(record.measurements) for record in records if record.measurements is not None]

    def other_starts(self, measurements: Measurements) -> Iterator[tuple[Measurement, str]]:
        """Yield (start time, name) for each sub-phase, such as each resize or injected fault.

        Each peak in resource usage is attributed to the last sub-phase that started before it.
        A phase without sub-phases sets the class attribute ``begins`` instead.
        """
        yield from ()

    def conditions(self, measurements: Result) -> dict[str, str | None]:
        """Return the test conditions, by name, that two runs must share to be comparable.

        A condition whose value is None may differ between the runs.
        """
        return {}

    def services_created(self, measurements: Result) -> int:
        """Return how many services the phase created."""
        return 0

    def profile_arguments(self, measurements: Result) -> Arguments:
        """Return the arguments for the `_profile_report` module that are derived from this phase's measurements."""
        return {}

    def timed_calls(self, measurements: Result) -> LatencyResult | None:
        """Return the measurements of the API calls that the step timed, or None if it does not time any."""
        return None

    def fold(self, run: FoldInput) -> Measurements:
        """Return this phase's additions to the run's final measurements. They replace any entries with the same keys.

        This is called after the last step for every phase, even one that the run did not use.
        """
        return Measurements()

    def salvage(self, step: InterruptedStep) -> Result:
        """Recover as many measurements as possible from the journal and samples of a killed step."""
        return self.result()
