# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The base class of the phases that change the replicas of the services."""

from __future__ import annotations

import abc
import typing as t
from collections.abc import Iterator

from ...module_utils.records.measurement import Measurement, read
from ...module_utils.records.measurements.rollouts import RolloutResult
from ...module_utils.records.measurements.tree import Measurements
from ..measure.calls import side_effects
from ..measure.containers import rollouts
from ..measure.entries import Entry, fact, main_fact
from ..results.model import Results
from ..settings.model import Settings
from . import timing
from .base import Arguments, Phase
from .planned_load import PlannedLoad, StepError
from .step import Step, StepOptions

# Seconds allowed for a container to stop: one worker poll, Warren's 10 s grace period, one heartbeat and a margin.
STOP_TIMEOUT = 30.0
POLL = 0.1  # seconds between polls
# Lower bounds in seconds for the stop timeout and poll interval, which shrink when the simulator's clock is sped up.
MIN_STOP_TIMEOUT, MIN_POLL = 5.0, 0.02


class RolloutOptions(StepOptions):  # pylint: disable=duplicate-bases
    """The options of a resize or rolling update step. RolloutPhase.apply() adds these keys to its settings."""

    containers_before: int
    containers_created: int
    most_replicas: int
    bystanders: int  # how many containers belong to services that the step leaves alone
    retag: bool  # whether the rolling update switches to a dummy tag of the current image
    own_registry: bool  # whether the workers can pull from the registry of the image archive


def rollout_options(options: StepOptions) -> RolloutOptions:
    return t.cast("RolloutOptions", options)


def _section(document: Results) -> Iterator[Entry]:
    facts = list(rollouts.rollout_facts(document["measurements"]))
    steps = rollouts.rollouts(document["measurements"])
    if facts:
        yield "Resizing and Updates"
    for name, text in facts:
        yield (main_fact if name in steps else fact)(name, text)


class RolloutPhase(Phase[RolloutResult], abc.ABC):
    beside = "never"
    resume = "never"
    needs_services = changes_load = exclusive = True
    yields = (side_effects.KEY,)
    sections = {"rollouts": _section}

    def gave_up(self, measurements: RolloutResult) -> bool:
        return measurements.running != measurements.desired

    @abc.abstractmethod
    def change(self, load: PlannedLoad, settings: Settings) -> dict[str, object]:
        """Apply the step's change of replicas to ``load``, and return the settings that are specific to the step.

        Raises StepError if the change is not possible.
        """

    def apply(self, load: PlannedLoad, step: Step, settings: Settings) -> None:
        load.require_running(self.name)
        if all(group.bystander for group in load.groups):
            raise StepError("every service is a bystander: add a kind without `bystander` to the services file.")
        containers_before, load.changed_by = load.containers, self.name
        step["settings"] |= self.change(load, settings) | {
            "containers": load.containers,
            "containers_before": containers_before,
            "containers_created": sum(group.services * group.initial_replicas for group in load.groups),
            "most_replicas": max(group.replicas for group in load.groups if not group.bystander),
            "bystanders": sum(group.services * group.replicas for group in load.groups if group.bystander),
        }

    def arguments(self, options: StepOptions) -> Arguments:
        stop_seconds = 0.0 if options["step"].get("defers_stops") else max_stop_seconds(options)
        interval = max(MIN_POLL, POLL / timing.speed_up(options))
        return {"interval": interval, "stop_timeout": stop_seconds, "_pulls_images": options["real_workers"]}

    def deadline(self, options: StepOptions) -> float:
        """Return the step's deadline in seconds: ``await_deadline``, scaled up if resizing has added containers."""
        rollout = rollout_options(options)
        peak_containers = max(rollout["containers"], rollout["containers_before"])
        return rollout["await_deadline"] * max(1.0, peak_containers / rollout["containers_created"])

    def other_starts(self, measurements: Measurements) -> Iterator[tuple[Measurement, str]]:
        return ((read(rollout.started), key) for key, rollout in rollouts.rollouts(measurements).items())

    def steady_since(self, measurements: RolloutResult) -> float | None:
        started, duration = measurements.started, measurements.duration
        return None if measurements.unconverged != 0 or started is None or duration is None else started + duration


def max_stop_seconds(options: StepOptions) -> float:
    """Return how long a step waits for the old containers to stop. A worker may never report that they did."""
    return stop_timeout(timing.speed_up(options))


def stop_timeout(speed_up: float) -> float:
    """Return the seconds allowed for a container to stop, if Warren's timers run ``speed_up`` times as fast."""
    return max(MIN_STOP_TIMEOUT, STOP_TIMEOUT / speed_up)
