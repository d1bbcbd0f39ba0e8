# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `rolling_update`: replace the replicas of the services."""

from __future__ import annotations

from ...module_utils.api.dialect import Dialect
from ...module_utils.api.images import image_name_error
from ...module_utils.api.rollout_rpcs import UPDATE, unsupported_message
from ...module_utils.generator.phases.rollouts.rolling_update import SUFFIX, has_second_tag
from ...module_utils.records.measurements.rollouts import RollingUpdateResult
from ...module_utils.text.units import pluralize, truncate_list
from ..measure.measures import Measure
from ..settings.model import Settings
from . import timing
from .base import NOTE, Arguments, Lines, Span
from .planned_load import PlannedLoad, StepError
from .rollout import STOP_TIMEOUT, RolloutPhase, max_stop_seconds, rollout_options
from .step import StepOptions


def _has_own_registry(options: StepOptions) -> bool:
    """Return whether the run starts the registry of the image archive, or has found it beside every real worker."""
    hosts = set(options["registry_hosts"])
    return rollout_options(options)["own_registry"] or bool(hosts and hosts.issuperset(options["container_hosts"]))


class RollingUpdate(RolloutPhase):
    name = module = "rolling_update"
    title = "Roll out an update"
    result = RollingUpdateResult
    settings = ("update_image", "await_deadline")
    rpc = UPDATE
    comparable = (Measure("update-time", "Time to update", "s", paths=("rolling_update.time",), row=140),)

    def arguments(self, options: StepOptions) -> Arguments:
        arguments = {"image": options["update_image"], "retag": rollout_options(options)["retag"]}
        return super().arguments(options) | arguments | {"_own_registry": _has_own_registry(options)}

    def deadline(self, options: StepOptions) -> float:
        """Return a deadline that is long enough even if Warren stops and replaces one replica at a time."""
        per_replica = (timing.MAX_START_SECONDS + STOP_TIMEOUT) / timing.speed_up(options)
        return super().deadline(options) + rollout_options(options)["most_replicas"] * per_replica

    def change(self, load: PlannedLoad, settings: Settings) -> dict[str, object]:
        if settings.get("simulated") and settings.get("dialect") == Dialect.TASKS:
            raise StepError(
                f"the simulator has no RPC {UPDATE} in the dialect `tasks`, and a rolling update needs it: set "
                "warren_load_dialect=containers and warren_load_managers=1."
            )
        if settings.get("dialect") == Dialect.TASKS:
            raise StepError(unsupported_message(UPDATE))
        image = settings.get("update_image") or ""
        # Hollow (simulated) workers pull no images, so any image name works in a sandbox that has no real workers.
        only_hollow = bool(settings.get("sandbox")) and not settings.get("container_hosts")
        if image and not only_hollow and (name_error := image_name_error(image, "update_image")):
            raise StepError(name_error, "update_image")
        own_registry = bool(settings.get("ours") and settings.get("image_archive"))
        return {"update_image": image, "retag": only_hollow, "own_registry": own_registry}

    def estimate(self, options: StepOptions) -> Span:
        """Estimate the update's duration. At best Warren replaces all replicas at once, and at worst one at a time."""
        serial_time = (
            (rollout_options(options)["most_replicas"] - 1) * timing.MAX_START_SECONDS / timing.speed_up(options)
        )
        longest = timing.estimate_startup(options, options["containers"])[1] + serial_time + max_stop_seconds(options)
        return 0.0, min(longest, self.deadline(options))

    def describe(self, options: StepOptions) -> Lines:
        rollout = rollout_options(options)
        images = [] if rollout["retag"] else options["images"]
        same_images = [image for image in images if not (_has_own_registry(options) and has_second_tag(image))]
        default = f"a new tag ({SUFFIX}) of their image{' where possible' if same_images else ''}"
        if same_images and same_images == images:
            default = "their current image"
        image = options["update_image"] or default
        scope = "all services but the bystanders" if rollout["bystanders"] else "all services"
        yield (
            "Updates",
            f"{scope} at once, {pluralize(options['containers'] - rollout['bystanders'], 'container')}, to {image}",
        )
        if same_images and not options["update_image"]:
            yield (
                NOTE,
                f"The rolling update redeploys {truncate_list(same_images, 2)} unchanged, since the workers may be "
                "unable to pull another image. The run assumes that Warren still replaces the replicas. To change the "
                "image, set warren_load_update_image.",
            )
