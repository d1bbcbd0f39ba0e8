# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find a miss that is already certain, and that would spoil the running step or a later one."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import math
import typing as t
from collections.abc import Callable, Iterator, Sequence

from ansible.errors import AnsibleError

from ....module_utils.generator.checks import invariants
from ....module_utils.judge.judging import Objectives
from ....module_utils.judge.rows import ObjectiveError
from ....module_utils.node.processes import identity
from ....module_utils.node.state.state_folder import StateFolderError
from ....module_utils.records import journal
from ....module_utils.records.figures import Figure
from ....module_utils.records.measurements.checks import LostWorkers, RunInvariants
from ....module_utils.records.measurements.faults import HostFault
from ....module_utils.records.measurements.resources import Resources
from ....module_utils.records.measurements.services import AwaitResult
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.shapes import load
from ....module_utils.records.step import StepRecord
from ....module_utils.text.units import truncate_list
from ...display.bugs import BUGS, bug_message
from ...phases import phase_of
from ...phases.await_containers import Await
from ...phases.step import Step
from ...results.stored_files import PastLimitError
from ..collected_measurements import CollectedMeasurements
from ..run import Run
from ..stage_host import StageHost
from . import faults
from .journal_so_far import JournalSoFar, catch_up


class CertainMiss(t.NamedTuple):
    step: str  # the id of the step by whose end it was certain
    objective: str = ""  # "" if that step gave up on its containers


class _Progress:
    """What the run has seen before its next step. Each count can only grow until the run is judged."""

    def __init__(self, run: Run, host: StageHost) -> None:
        self._run, self._host = run, host
        self._records = load(dict[str, StepRecord], CollectedMeasurements(run).step_results)
        self.steps = [step for step in run.schedule.steps if self._measured(step) is not None]

    def _measured(self, step: Step) -> dict[str, object] | None:
        return self._records[step["key"]].measurements if step["key"] in self._records else None

    def step_that_gave_up(self) -> Step | None:
        """Return the last step that waited for containers, if it gave up."""
        for step in reversed(self.steps):
            phase = phase_of(step)
            if (gave_up := phase.gave_up(phase.result_of(self._measured(step)))) is not None:
                return step if gave_up else None
        return None

    def crashes(self) -> Measurements:
        return _as_crashes(_ended_nodes(self._run))

    def lost_writes(self) -> Measurements:
        waits = (load(AwaitResult, self._measured(step)) for step in self.steps if step["phase"] == Await.name)
        lost = max((wait.lost or 0 for wait in waits), default=0)
        return Measurements(invariants=RunInvariants(writes_lost=Figure(value=lost)))

    def late_containers(self) -> Measurements:
        """Return what the last wait measured, if it gave up."""
        step = self.step_that_gave_up()
        is_wait = step is not None and step["phase"] == Await.name
        return load(Measurements, {Await.name: self._measured(step)} if step and is_wait else {})

    def lost_workers(self) -> Measurements:
        required = [] if self._run.fault else CollectedMeasurements(self._run).required_workers()
        down = sum(self._journal.nodes.get(name) == "down" for name in required)
        return Measurements(workers=LostWorkers(lost=max(0, down - self._run.settings["workers_to_spare"])))

    def extra_containers(self) -> Measurements:
        extra = invariants.check(self._journal.events, {}, math.inf).containers_extra
        return Measurements(invariants=RunInvariants(containers_changed=Figure(value=extra)))

    @functools.cached_property
    def _journal(self) -> JournalSoFar:
        """The journal so far. If it cannot be fetched, the next step reports what is wrong with the generator."""
        with contextlib.suppress(AnsibleError, OSError, PastLimitError):
            return catch_up(self._run, self._host)
        return JournalSoFar({}, [])


def _ended_nodes(run: Run) -> list[str]:
    """Return the nodes on the controller that have ended. Those on other hosts show only through Warren.

    After a fault, only a failed restart is certain not to be the fault's own doing.
    """
    settings = run.settings
    if run.state.faults:
        rows = load(list[HostFault], faults.injected_faults(run))
        return [row.target for row in rows if row.proof.crash]
    is_visible = settings["ours"] and settings["local"]
    samplers = [sampler for sampler in settings["samplers"] if is_visible and sampler["host"] == settings["generator"]]
    nodes = [process for sampler in samplers for process in sampler["processes"] if process["kind"] != "other"]
    return [node["name"] for node in nodes if "pid_file" in node and _has_ended(node["pid_file"])]


def _as_crashes(ended: list[str]) -> Measurements:
    return Measurements(resources=Resources(ended=Figure(value=len(ended))))


def _has_ended(pid_file: str) -> bool:
    with contextlib.suppress(StateFolderError):
        record = identity.read_record(pid_file)
        return record is not None and not record.is_running
    return False


def _needs_running(step: Step) -> bool:
    return phase_of(step).needs_running(step)


_CRASHES, _OVERLOAD = "process-stability", "scheduler-latency"
# By objective: what is known of its value, and which steps its miss spoils.
_SPOILERS: dict[str, tuple[Callable[[_Progress], Measurements], Callable[[Step], bool]]] = {
    _CRASHES: (_Progress.crashes, lambda _step: True),
    "writes-applied": (_Progress.lost_writes, lambda _step: True),
    "workers-kept": (_Progress.lost_workers, _needs_running),
    "containers-stable": (_Progress.extra_containers, lambda step: phase_of(step).exclusive),
    _OVERLOAD: (_Progress.late_containers, lambda _step: True),
}


def is_overloaded(run: Run) -> bool:
    """Return whether steps were skipped because the scheduler could not place the load."""
    return any(record.get("spoiled_by") == _OVERLOAD for record in run.state.records.values())


def spoiling(run: Run, host: StageHost, group: Sequence[Step]) -> CertainMiss | None:
    """Return a certain miss that would spoil one of the steps in ``group``, which run at the same time."""
    with _sparing_the_load(host):
        return _spoiling(run, host, group)
    return None


@contextlib.contextmanager
def _sparing_the_load(host: StageHost) -> Iterator[None]:
    """Let the load go on if it cannot be judged early. That only costs time, because the run is judged at its end."""
    try:
        yield
    except ObjectiveError as error:  # the user's file has changed since the run began
        host.warn(str(error))
    except BUGS as error:
        host.warn(bug_message(error))


def _spoiling(run: Run, host: StageHost, group: Sequence[Step]) -> CertainMiss | None:
    progress = _Progress(run, host)
    if not (run.settings["give_up"] and progress.steps) or any(step["after_failure"] for step in group):
        return None
    if any(map(_needs_running, group)) and (culprit := progress.step_that_gave_up()):
        return CertainMiss(culprit["id"])
    objectives = run.select_objectives()
    for name, (measure, spoils) in _SPOILERS.items():
        if any(map(spoils, group)) and _fails(objectives, name, measure(progress)):
            return CertainMiss(progress.steps[-1]["id"], name)
    return None


def stop_if_hopeless(run: Run, host: StageHost, step: Step, work_dir: str) -> None:
    """Tell a running step that waits for containers to stop, if a node has crashed."""
    waits = phase_of(step).awaits_containers or _needs_running(step)
    beside_fault = any(phase_of(run.schedule.step(key)).part_of_fault for key in (step["key"], *step["companions"]))
    with _sparing_the_load(host), contextlib.suppress(AnsibleError):  # the next poll tries again
        ended = _ended_nodes(run) if waits and run.settings["give_up"] and not beside_fault else []
        if ended and _fails(run.select_objectives(), _CRASHES, _as_crashes(ended)):
            host.files().write(f"{work_dir}/{step['key']}{journal.GIVE_UP}", f"{truncate_list(ended)} had ended")


def _fails(objectives: Objectives, name: str, measurements: Measurements) -> bool:
    rows = [row for row in objectives.rows if row.id == name]
    judgements = dataclasses.replace(objectives, rows=rows).judge(measurements, {}) if rows else []
    return any(judgement["verdict"] == "fail" for judgement in judgements)
