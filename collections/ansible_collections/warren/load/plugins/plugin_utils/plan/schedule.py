# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Values derived from all steps of a run, such as its peak load and total deadline."""

from __future__ import annotations

import dataclasses
import functools
import itertools
import typing as t
from collections import defaultdict
from collections.abc import Sequence

from ...module_utils.generator.checks import read_back
from ...module_utils.node.faults.fault_kinds import POWER_LOSS
from ..phases import PHASES, phase_of
from ..phases.planned_load import Demand
from ..phases.probe import puts_writes_at_risk
from ..phases.step import RunOptions, Step, StepOptions
from ..settings.model import FaultPlan

CONTAINER_COUNTS = ("containers", "containers_before", "containers_created")


@dataclasses.dataclass(frozen=True)
class Schedule:
    """The steps of a run, with the run's options."""

    steps: Sequence[Step]
    run: RunOptions

    def options(self, step: Step) -> StepOptions:
        """Return the options to pass to the step's phase: the run's options, overridden by the step's settings."""
        return self._options(step, shared=step["key"] in self.distributed_steps)

    def _options(self, step: Step, *, shared: bool = False) -> StepOptions:
        context = {"step": step, "phases": self.phases, "followed_by": self._next_phases.get(step["key"], "")}
        options = t.cast("StepOptions", {**self.run, **step["settings"], **context, "shared": shared})
        options["first_cut"] = self._first_cut
        options["containers"] = options["containers"] or options["services"] * options["replicas"]
        # The settings know only the inventory's workers, but global services follow those that are ready.
        extra_nodes = options["ready_workers"] - options["nodes"] if options["ready_workers"] else 0
        extra_containers = options["per_node"] * extra_nodes
        sizes = {
            name: count + extra_containers for name in CONTAINER_COUNTS if isinstance(count := options.get(name), int)
        }
        return t.cast("StepOptions", {**options, **sizes})

    @functools.cached_property
    def _next_phases(self) -> dict[str, str]:
        pairs = itertools.pairwise(self.steps)
        return {
            step["key"]: following["phase"]
            for step, following in pairs
            if not (step["companions"] or following["companions"])
        }

    @functools.cached_property
    def _first_cut(self) -> str:
        for step in self.steps:
            fault = t.cast(FaultPlan, step["settings"].get("fault") or self.run["fault"]) if "fault" in step else None
            if fault and fault["kind"] == POWER_LOSS:
                return step["fault"]["keys"]["probe"]
        return ""

    def step(self, key: str) -> Step:
        return next(step for step in self.steps if step["key"] == key)

    @functools.cached_property
    def phases(self) -> list[str]:
        """The names of the steps' phases, in order and without duplicates."""
        return list(dict.fromkeys(step["phase"] for step in self.steps))

    @property
    def absent_measurements(self) -> list[str]:
        """The names of the measurements that will be absent from the results, because no step produces them."""
        keys = {name: {name, *phase.yields} for name, phase in PHASES.items()}
        produced_keys = {key for name in self.phases for key in keys.get(name, ())}
        if self.has_writes_at_risk:
            produced_keys.add("audit_writes")
        return sorted({key for phase_keys in keys.values() for key in phase_keys} - produced_keys)

    @property
    def steady_seconds(self) -> float:
        """For how long, at least, the load is steady at its end."""
        seconds = 0.0
        for step in reversed(self.steps):
            if phase_of(step).changes_load or "fault" in step:
                return 0.0 if step["phase"] in ("create", "settle") else seconds
            if step["phase"] in ("hold", "latency") and not step["beside"]:
                seconds += (phase_of(step).estimate(self.options(step)) or (0.0,))[0]
        return 0.0

    @property
    def has_writes_at_risk(self) -> bool:
        return any(puts_writes_at_risk(self.options(step)) for step in self.steps if "fault" in step)

    @property
    def creates_read_back(self) -> int:
        """The most canaries that the run reads back at its end. A scenario that creates no services stays read-only."""
        if not any(phase_of(step).creates_services or phase_of(step).standalone for step in self.steps):
            return 0
        if self.ends_without_manager:
            return 0
        if self.run["long_list"]:
            return read_back.LONG_LIST
        # A search may find that the cluster holds fewer services than there would be canaries.
        has_room = self.run["ours"] and not any(phase_of(step).name == "capacity" for step in self.steps)
        return read_back.CREATES if has_room else read_back.CREATES_ON_RUNNING_CLUSTER

    @property
    def ends_without_manager(self) -> bool:
        """Whether the run ends with a final power loss, so that it has no final checks and no cleanup."""
        return any(self._options(step)["fault"].get("final") for step in self.steps if "fault" in step)

    @property
    def companions(self) -> dict[str, str]:
        """The phase that each companion host runs. A companion is a host alias that runs a parallel step."""
        return {step["host"]: step["phase"] for step in self.steps if step["beside"]}

    @functools.cached_property
    def distributed_steps(self) -> list[str]:
        """The keys of the steps whose calls are distributed over several load generators.

        In a group of parallel steps, only the first step that supports this is distributed.
        """
        first_by_group: dict[str, str] = {}
        for step in self.steps:
            if phase_of(step).is_shared(self._options(step)):
                first_by_group.setdefault(step["beside"] or step["key"], step["key"])
        return list(first_by_group.values())

    @functools.cached_property
    def demand(self) -> Demand:
        """The load that the run puts on the cluster. The service and container counts are the peaks over all steps."""
        demand, services, containers = Demand(), 0, 0
        for step in self.steps:
            phase_of(step).add_demand(demand, self.options(step))
            services, containers = max(services, demand.services), max(containers, demand.containers)
        return dataclasses.replace(demand, services=services, containers=containers)

    @property
    def methods(self) -> list[str]:
        """The RPC methods that the steps require but that not every Warren version provides."""
        return list(dict.fromkeys(phase_of(step).rpc for step in self.steps if phase_of(step).rpc))

    def deadline(self, step: Step) -> float:
        return float(phase_of(step).deadline(self.options(step)))

    @property
    def max_seconds(self) -> float:
        """The longest possible duration of the steps in seconds, reached if each one runs until its deadline."""
        # The seconds of each host's steps, by the main step that they run with.
        lanes: dict[str, dict[str, float]] = defaultdict(lambda: defaultdict(float))
        for step in self.steps:
            lanes[step["beside"] or step["key"]][step["host"]] += self.deadline(step)
        return sum(max(by_host.values()) for by_host in lanes.values())

    @property
    def separately_judged_steps(self) -> list[dict[str, object]]:
        """The steps that are judged separately, formatted for the `steps` option of the `judge` module."""
        return [
            {
                "key": step["key"],
                "id": step["id"],
                "phase": step["phase"],
                "stands_for": [] if phase_of(step).merged else [step["phase"], *phase_of(step).yields],
            }
            for step in self.steps
            if step["separate"]
        ]

    @property
    def resume_steps(self) -> list[dict[str, object]]:
        """The data needed to resume each step, formatted for the `steps` option of the `_resume` module."""
        return [
            {
                "key": step["key"],
                "phase": step["phase"],
                "beside": step["beside"],
                "resume": phase_of(step).resume,
                "creates": phase_of(step).creates_services,
                "awaits": phase_of(step).awaits_containers,
                "services": self.options(step)["services"],
                "replicas": self.options(step)["replicas"],
            }
            for step in self.steps
        ]
