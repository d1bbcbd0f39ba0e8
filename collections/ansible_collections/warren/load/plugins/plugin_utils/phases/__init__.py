# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The phases that a scenario can use. Each has one file, with everything that the controller knows about it.

base.py describes what a phase can declare. The code that runs on the generator is in module_utils/generator/phases.
"""

from __future__ import annotations

from ..results.model import Results
from .audit_writes import WriteCheck
from .await_containers import Await
from .bare_nodes import BareNodes
from .base import Lines, NoResult, Phase, Span
from .capacity import Capacity
from .create import Create
from .delete import Delete
from .faults import Faults
from .features import Features
from .footprint import FootprintPhase
from .hold import Hold
from .kill_containers import KillContainers
from .latency import Latency
from .probe import OutagePollsPhase
from .provoke import Provoke
from .reconnects import Reconnects
from .recovery import RecoveryPhase
from .rolling_update import RollingUpdate
from .scale import Resize
from .settle import Settle
from .step import StepOptions, StepOutline
from .throughput import Throughput
from .unstartable import Unstartable
from .worker_trial import WorkerTrial


class UserTasks(Phase[NoResult]):
    """A step that runs the user's task file. A scenario selects it with `tasks`, not with `phase`."""

    name = "tasks"
    title = "Run the tasks"
    result = NoResult

    def deadline(self, options: StepOptions) -> float:
        return options["step"]["timeout"]

    def estimate(self, options: StepOptions) -> Span:
        return 0.0, options["step"]["timeout"]

    def describe(self, options: StepOptions) -> Lines:
        yield "Runs", options["step"]["tasks"]


# The phases are listed in the order of their sections in a report.
PHASES: dict[str, Phase] = {
    phase.name: phase
    for phase in (
        Create(),
        Await(),
        Latency(),
        Throughput(),
        Capacity(),
        Resize(),
        RollingUpdate(),
        Delete(),
        KillContainers(),
        Unstartable(),
        WorkerTrial(),
        Features(),
        Provoke(),
        Hold(),
        Settle(),
        FootprintPhase(),
        OutagePollsPhase(),
        Faults(),
        RecoveryPhase(),
        WriteCheck(),
        BareNodes(),
        Reconnects(),
    )
}
PUBLIC_PHASES = {name: phase for name, phase in PHASES.items() if not phase.private}
PHASE_OF_MODULE = {phase.module: name for name, phase in PHASES.items() if phase.module}
USER_TASKS = UserTasks()
TASKS = USER_TASKS.name


def phase_of(step: StepOutline) -> Phase:
    """Return the phase of a step."""
    return PHASES.get(step["phase"], USER_TASKS)


def standalone_phase(document: Results) -> Phase | None:
    """Return the run's standalone phase (one that creates its own load, such as `capacity`), or None if it had none."""
    measured = document["measurements"]
    return next((phase for name, phase in PHASES.items() if phase.standalone and measured.get(name)), None)
