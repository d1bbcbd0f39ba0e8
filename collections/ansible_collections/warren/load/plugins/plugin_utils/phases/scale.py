# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `scale`: change the replica count of the services."""

from __future__ import annotations

from ...module_utils.api.rollout_rpcs import SCALE
from ...module_utils.generator.phases.rollouts.scale import DOUBLE, MAX_REPLICAS, target_replicas
from ...module_utils.records.measurements.rollouts import ScaleResult
from ...module_utils.text.units import pluralize
from ..measure.measures import Measure
from ..settings.model import Settings
from . import timing
from .base import Arguments, Lines, Span
from .planned_load import Demand, PlannedLoad, StepError
from .rollout import RolloutPhase, max_stop_seconds, rollout_options
from .step import StepOptions


class Resize(RolloutPhase):
    name = module = "scale"
    title = "Scale the services"
    result = ScaleResult
    settings = ("scale_to", "await_deadline")
    rpc = SCALE
    comparable = (Measure("scale-time", "Time to scale", "s", paths=("scale.time",), row=130),)

    def arguments(self, options: StepOptions) -> Arguments:
        return super().arguments(options) | {"to": options["scale_to"]}

    def change(self, load: PlannedLoad, settings: Settings) -> dict[str, object]:
        scale_to = str(settings.get("scale_to", DOUBLE))
        groups = [group for group in load.groups if group.resizable and not group.bystander]
        if not groups:
            raise StepError(
                "global services have no replicas to scale: add a kind without `mode: global` to the services file."
            )
        try:
            new_replicas = [target_replicas(scale_to, group.replicas, group.initial_replicas) for group in groups]
        except ValueError as error:
            raise StepError(f"scale_to is {scale_to!r}: {error}.", "scale_to") from None
        if new_replicas == [group.replicas for group in groups]:
            raise StepError(
                f"scale_to is {scale_to}, which is already the replica count at this step: give another number.",
                "scale_to",
            )
        if max(new_replicas) > MAX_REPLICAS:
            raise StepError(f"this step gives a service more than {MAX_REPLICAS} replicas: repeat it less often.")
        for group, count in zip(groups, new_replicas, strict=True):
            group.replicas = count
        if scale_to == "initial":
            load.changed_by = ""
        return {"scale_to": scale_to}

    def add_demand(self, demand: Demand, options: StepOptions) -> None:
        demand.containers = options["containers"]
        demand.added_by_resizing = max(
            demand.added_by_resizing, options["containers"] - rollout_options(options)["containers_created"]
        )

    def estimate(self, options: StepOptions) -> Span:
        added = options["containers"] - rollout_options(options)["containers_before"]
        longest = timing.estimate_startup(options, abs(added))[1] + (max_stop_seconds(options) if added < 0 else 0)
        return 0.0, min(longest, self.deadline(options))

    def describe(self, options: StepOptions) -> Lines:
        change = (
            f"from {rollout_options(options)['containers_before']} to {pluralize(options['containers'], 'container')}"
        )
        round_text = " in the first round" if options["step"]["rounds"] > 1 else ""
        services_text = "replicated services" if options["per_node"] else "services"
        services_text += " but the bystanders" if rollout_options(options)["bystanders"] else ""
        yield "Resizes", f"all {services_text} at once, {change}{round_text}"
