# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `kill_containers`: kill a few of the run's containers, and time their replacement. See run/load/kills.py."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.api.timers import HEARTBEAT
from ...module_utils.generator.phases.faults import victims
from ...module_utils.records.measurement import read
from ...module_utils.records.measurements.containers import KillContainersResult
from ...module_utils.text.units import pluralize
from ..measure.calls import side_effects
from ..measure.containers.container_lives import STATUS_CHECK
from ..measure.containers.kill_steps import kills
from ..measure.entries import Entry, main_fact
from ..measure.measures import Measure
from ..results.model import Results
from ..settings.model import Settings
from . import timing
from .base import Arguments, Lines, Phase, Span
from .planned_load import PlannedLoad, StepError
from .step import Step, StepOptions

POLL, MIN_POLL = 0.25, 0.05  # seconds between polls; the first shrinks when the simulator's clock is sped up


def _section(document: Results) -> Iterator[Entry]:
    if steps := kills(document["measurements"]):
        yield "Killed Containers"
    for key, step in steps.items():
        killed, unreplaced = step.killed, step.unreplaced
        if killed is None or unreplaced is None:
            continue
        time_text = f"{'after' if unreplaced else 'within'} {read(step.time)}s"
        yield main_fact(key if len(steps) > 1 else "Replaced", f"{killed - unreplaced} of {killed} {time_text}")


class KillContainers(Phase[KillContainersResult]):
    name = victims.PHASE
    title = "Kill containers and wait for their replacements"
    result = KillContainersResult
    module = "_replacements"
    tasks = "phases/kill_containers.yml"
    settings = ("await_deadline",)
    beside = "never"
    resume = "never"
    needs_services = exclusive = True
    yields = (side_effects.KEY,)
    sections = {"kills": _section}
    comparable = (Measure("replace-time", "Time to replace", "s", paths=("kill_containers.time",), row=150),)

    def gave_up(self, measurements: KillContainersResult) -> bool:
        return bool(measurements.unreplaced)

    def arguments(self, options: StepOptions) -> Arguments:
        return {"interval": max(MIN_POLL, POLL / timing.speed_up(options))}

    def deadline(self, options: StepOptions) -> float:
        return options["await_deadline"]

    def apply(self, load: PlannedLoad, step: Step, settings: Settings) -> None:
        load.require_running(self.name)
        if settings.get("endpoint") and not settings["hollow_workers"]:
            raise StepError(
                f"`{self.name}` acts on the workers' hosts, which are only read with warren_load_endpoint: list the "
                "managers and workers in an inventory, and leave out the endpoint."
            )

    def estimate(self, options: StepOptions) -> Span:
        seconds_to_notice, speed_up = STATUS_CHECK + HEARTBEAT, timing.speed_up(options)
        return STATUS_CHECK / speed_up, (seconds_to_notice + timing.MAX_START_SECONDS) / speed_up

    def describe(self, options: StepOptions) -> Lines:
        count = min(victims.COUNT, options["services"])
        yield "Kills", f"{pluralize(count, 'container')} of the load, each of another service"
