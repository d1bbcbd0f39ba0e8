# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Update a run's services to a new image, and measure availability during the update."""

from __future__ import annotations

import dataclasses
import typing as t

from ....api.rollout_rpcs import UPDATE
from ....api.schema import message
from ....records.measurements.rollouts import RollingUpdateResult
from ....records.shapes import load
from ...polling.observing import check_positive, check_run_id
from .convergence import RolloutTarget
from .rollout import Rollout

if t.TYPE_CHECKING:
    from ....api.cluster import Cluster
    from ...engine.reporter import Reporter

SUFFIX = "-next"
OWN_REGISTRY = ("127.0.0.1:5000/", "localhost:5000/")


def has_second_tag(image: str) -> bool:
    """Return whether the registry of the image archive, if it runs, also serves this image under another tag."""
    return image.startswith(OWN_REGISTRY) and "@" not in image


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``rolling_update`` module."""

    run_id: str
    image: str = ""
    retag: bool = False
    interval: float = 0.1
    stop_timeout: float = 30.0
    _own_registry: bool = False
    _pulls_images: bool = True

    def __post_init__(self) -> None:
        check_run_id(self.run_id)
        check_positive(interval=self.interval, stop_timeout=self.stop_timeout)

    def image_after(self, current: str) -> str:
        """Return the image to update a service to, given its ``current`` image."""
        if self.image or not (self.retag or (self._own_registry and has_second_tag(current))):
            return self.image or current
        name = current.partition("@")[0]
        name += "" if ":" in name.rpartition("/")[2] else ":latest"
        return name.removesuffix(SUFFIX) if name.endswith(SUFFIX) else name + SUFFIX


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> RollingUpdateResult:
    """Update the services, and return the ``rolling_update`` module's measurements."""
    rollout = Rollout(cluster, options.run_id, options.interval, reporter, pulls=options._pulls_images)
    services = await rollout.wait_for_services()
    targets = [
        RolloutTarget(service.id, rollout.size(service), rollout.size(service), options.image_after(service.image))
        for service in services
    ]
    request = message("UpdateServiceImageRequest")
    measured = await rollout.run(
        targets,
        UPDATE,
        lambda target: request(id=target.id, image=target.image, strategy="rolling"),
        options.stop_timeout,
    )
    return load(RollingUpdateResult, measured) | RollingUpdateResult(
        images=sorted({target.image for target in targets}),
        old_image=sum(target.outdated for target in targets),
        same_image=any(options.image_after(service.image) == service.image for service in services),
    )
