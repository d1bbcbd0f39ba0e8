# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that a cluster is ready for a load test, before anything is created."""

from __future__ import annotations

import dataclasses
import typing as t

from ...api.errors import NoLeader, UnlistedLeader, Unreachable
from ...api.hollow_nodes import WITHDRAWN, displaced_services
from ...api.rollout_rpcs import is_implemented, unsupported_message
from ...node.symptoms import NO_CONNECTION, Symptom, symptom
from ...records.cluster_view import ClusterView, PreflightResult
from ...records.measurement import require
from ...records.record import ABSENT
from ..checks.preflight_checks import (
    Requirements,
    cluster_symptoms,
    findings,
    memory_needed,
    missing_manager_cause,
    no_leader_message,
    refusals,
)
from ..claims.claim import Claim
from ..claims.claims import Claimant
from ..polling.observing import Observer, check_positive, check_run_id
from ..polling.retries import Query, Retries
from ..polling.withdrawal import failure_text
from .cluster_info import read_state

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from ...api.cluster import Cluster


@dataclasses.dataclass(frozen=True)
class Options(Requirements):
    """The options of the ``preflight`` module: the run's requirements, and how to reserve the cluster.

    ``leader_timeout`` is in seconds. If ``run_id`` is given, the cluster is reserved (claimed) for that run, so
    that other runs are refused.
    """

    leader_timeout: float = 15.0
    run_id: str | None = None
    owner: dict[str, object] = dataclasses.field(default_factory=dict)
    lasts: float = 3600.0
    ended: list[str] = dataclasses.field(default_factory=list)
    check_mode: bool = False
    methods: list[str] = dataclasses.field(default_factory=list)

    def __post_init__(self) -> None:
        check_positive(workers=self.workers, leader_timeout=self.leader_timeout, lasts=self.lasts)
        if self.run_id is not None:
            check_run_id(self.run_id)

    def claimant(self) -> Claimant | None:
        """Return the Claimant that reserves the cluster for this run, or None if there is no run id."""
        return Claimant(self.run_id, self.owner, self.lasts, self.ended) if self.run_id is not None else None


class _Refusal(ValueError):
    def __init__(self, message: str, observed: Symptom | None) -> None:
        super().__init__(message)
        self.returned = {"_symptom": observed}


async def run(open_cluster: Callable[[], Awaitable[Cluster]], options: Options) -> PreflightResult:
    """Check the cluster, and return its state with ``memory``, ``findings`` and ``retries`` added.

    Raise WarrenError or ValueError if the load test cannot start.
    """
    query = Query(options.leader_timeout)
    retries = Retries(query, patient=False)
    try:
        async with await retries(open_cluster) as cluster:
            view = await retries(lambda: read_state(cluster, options.leader_timeout))
            result = await _check_and_claim(cluster, view, options, retries)
            result.retries = dict(query.retries)
            return result
    except Unreachable as error:
        # The inventory's hosts explain the failure only if the managers were taken from the inventory.
        if error.method or not (cause := missing_manager_cause(options.hosts if options.listed else [])):
            raise
        observed = symptom(NO_CONNECTION, f"No manager can be reached: {error.details}")
        raise _Refusal(f"{observed['text']}. {cause}", observed) from error


async def _check_and_claim(cluster: Cluster, view: ClusterView, options: Options, retries: Retries) -> PreflightResult:
    """Run all checks, reserve the cluster if they pass, and return the cluster's state with any warnings."""
    if view.unlisted_leader:
        raise UnlistedLeader(view.unlisted_leader)
    if view.leader is None:
        raise NoLeader(no_leader_message(view, options.leader_timeout))
    claimant, now = options.claimant(), require(view.time)
    if claimant:
        claimant.check((Claim(**claim) for claim in view.claims), now)
    for method in options.methods:
        if not await is_implemented(cluster, method):
            raise ValueError(unsupported_message(method))
    if any(node.role == WITHDRAWN for node in view.node_list) and (
        services := displaced_services(await retries(Observer(cluster).nodes))
    ):
        raise ValueError(
            f"{failure_text(services)}. The hollow workers now take no containers: run again when that service has "
            "all its replicas. If cluster-up.yml started them, cluster-down.yml stops them, with any other node that "
            "it started"
        )
    if reasons := refusals(view, options):
        raise _Refusal("\n".join(reasons), next(cluster_symptoms(view, options), None))
    if claimant and not options.check_mode:
        await claimant.take(cluster, now, retries)
    result = PreflightResult(memory=memory_needed(view, options), findings=findings(view, options, options.run_id))
    view.claims = ABSENT  # any remaining reservations belong to finished runs
    result.update(view)
    return result
