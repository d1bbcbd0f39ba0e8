# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Change the replica count of a run's services, and time how long they take to converge."""

from __future__ import annotations

import dataclasses
import typing as t

from ....api.rollout_rpcs import SCALE
from ....api.schema import message
from ....records import defaults
from ....records.digest import digest_of
from ....records.events import CreateSent
from ...polling.observing import check_positive, check_run_id
from ...workload import GLOBAL
from .convergence import RolloutTarget
from .rollout import Rollout

if t.TYPE_CHECKING:
    from ....api.cluster import Cluster
    from ....records.measurements.rollouts import RolloutResult
    from ...engine.reporter import Reporter

DOUBLE, INITIAL = "double", "initial"
MAX_REPLICAS = 100_000  # maximum replicas per service


def target_replicas(to: str, current: int, initial: int) -> int:
    """Return the new replica count for ``to``: a number, "double" or "initial". Raise ValueError for other values."""
    if to in (DOUBLE, INITIAL):
        return 2 * current if to == DOUBLE else initial
    if not (to.isascii() and to.isdigit() and len(to) < 10 and 1 <= int(to) <= MAX_REPLICAS):
        zero_hint = " (Warren takes 0 to mean no change)" if to == "0" else ""
        raise ValueError(f"give a number of replicas from 1 to {MAX_REPLICAS}{zero_hint}, {DOUBLE} or {INITIAL}")
    return int(to)


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``scale`` module."""

    run_id: str
    to: str = defaults.SCALE_TO
    interval: float = 0.1
    stop_timeout: float = 30.0
    _pulls_images: bool = True

    def __post_init__(self) -> None:
        check_run_id(self.run_id)
        check_positive(interval=self.interval)
        if not self.stop_timeout >= 0:
            raise ValueError(f"stop_timeout: {self.stop_timeout} must be 0 or more")
        try:
            target_replicas(self.to, 1, 1)
        except ValueError as error:
            raise ValueError(f"to: {self.to!r} is invalid; {error}") from None


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> RolloutResult:
    """Resize the replicated services, and return the ``scale`` module's measurements."""
    rollout = Rollout(cluster, options.run_id, options.interval, reporter, pulls=options._pulls_images)
    creates = (event for event in digest_of(reporter.journal).events if isinstance(event, CreateSent))
    initial_replicas = {event.service: event.replicas for event in creates}
    targets = [
        RolloutTarget(
            service.id,
            service.replicas,
            target_replicas(options.to, service.replicas, initial_replicas.get(service.name) or service.replicas),
        )
        for service in await rollout.wait_for_services()
        if service.mode != GLOBAL
    ]
    if all(target.replicas == target.before for target in targets):
        raise ValueError(
            f"to: resizing to {options.to} changes no service's number of replicas, so there is nothing to measure"
        )
    request = message("UpdateServiceRequest")
    return await rollout.run(
        targets, SCALE, lambda target: request(id=target.id, replicas=target.replicas), options.stop_timeout
    )
