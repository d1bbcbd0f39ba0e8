# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Allows only one load test at a time on a cluster, no matter who starts it.

A run claims the cluster by creating a service that has no replicas and names the run's owner. The claim is visible to
anyone who can reach the cluster, even with another user, controller or inventory, or with only an address. Warren
allows duplicate service names and has no compare-and-set, so a run lists the claims again after creating its own, and
the oldest claim wins.

Each phase renews the claim, which proves that the run is alive even if clocks were changed.
"""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import time
import typing as t

from ...api.cluster import require_name
from ...api.errors import AlreadyExists, WarrenError
from ...api.schema import message
from ...records.run_names import claim_name, run_id_of_claim
from ..engine.loop import Stop
from ..polling.observing import Observer, nanoseconds
from .claim import RENEWAL_INTERVAL, Claim

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Collection, Iterable, Iterator

    from ...api.cluster import Cluster
    from ...records.messages import NodeRecord, ServiceRecord
    from ..engine.reporter import Reporter
    from ..polling.retries import Retries

IMAGE = "claim.invalid/warren-load:1"  # never pulled, because a claim's service has no replicas
DEADLINE = 10.0  # timeout in seconds for creating or deleting a claim, including any leader changes
RENEWAL_DEADLINE = 3.0  # timeout in seconds for a renewal call; short, because a phase waits for it before ending
UNNOTICED = 2.0  # seconds of work that need no renewal and no progress
MAX_TIMESTAMP = 1e11  # the largest Unix time accepted in a claim; some platforms cannot format larger ones
_ENV_PREFIX = "WARREN_LOAD_"


class Claimed(ValueError):
    """Raised when another run has already claimed (reserved) the cluster.

    The ``returned`` attribute holds extra values for the Ansible module's result: the other run's claim, and the Unix
    time on the leader.
    """

    def __init__(self, claim: Claim, now: float) -> None:
        super().__init__(claim.refusal(now))
        self.returned: dict[str, object] = {"claims": [dataclasses.asdict(claim)], "time": now}


def claim_of(service: ServiceRecord) -> Claim | None:
    """Parse a placeholder service into the cluster claim (reservation) it stores. Return None for other services."""
    run_id = run_id_of_claim(service.name)
    if run_id is None:
        return None
    env = service.env
    return Claim(
        service_id=service.id,
        run_id=run_id,
        owner=env.get(f"{_ENV_PREFIX}OWNER") or "an unknown user",
        machine=env.get(f"{_ENV_PREFIX}MACHINE", ""),
        pid=int(_bounded_number(env.get(f"{_ENV_PREFIX}PID", ""))),
        start=env.get(f"{_ENV_PREFIX}START", ""),
        since=_bounded_number(nanoseconds(service.created_at) / 1e9, MAX_TIMESTAMP),
        seconds=_bounded_number(env.get(f"{_ENV_PREFIX}SECONDS", "")),
        renewed=nanoseconds(service.updated_at) / 1e9,
    )


def claims_among(services: Iterable[ServiceRecord]) -> list[Claim]:
    """Return the cluster claims (reservations) stored in the given services, oldest first."""
    claims = (claim_of(service) for service in services)
    return sorted((claim for claim in claims if claim is not None), key=lambda claim: (claim.since, claim.service_id))


def leaders_time(nodes: Iterable[NodeRecord]) -> float:
    """Estimate the Unix time on the leader from the newest node heartbeat. Return 0 if there are no nodes.

    The estimate lags by a few seconds.
    """
    return max((nanoseconds(node.last_heartbeat) / 1e9 for node in nodes), default=0.0)


@dataclasses.dataclass(frozen=True)
class Claimant:
    """A run that wants to claim (reserve) the cluster for at most ``seconds``.

    ``owner`` holds the Claim fields that identify the owner. ``ended`` lists the ids of finished runs, whose claims
    can be ignored. The Ansible controller decides which runs have finished. The load generator cannot, because it may
    share a host, and therefore a wrong clock, with the leader.
    """

    run_id: str
    owner: t.Mapping[str, object]
    seconds: float
    ended: Collection[str] = ()

    def check(self, claims: Iterable[Claim], now: float) -> None:
        """Raise Claimed if any of the claims belongs to a run that has not ended. ``now`` is from leaders_time()."""
        for claim in claims:
            if claim.run_id not in self.ended:
                raise Claimed(claim, now)

    async def take(self, cluster: Cluster, now: float, retries: Retries) -> None:
        """Claim the cluster, and delete any claims left by finished runs. Raises Claimed or WarrenError."""
        created = await cluster.create_service(self._request(), DEADLINE)
        if isinstance(created.error, AlreadyExists) and created.service and created.service.env != self._request().env:
            # Where names are unique, a resumed run must first remove the claim that names its former owner.
            self.check(claims_among([created.service]), now)
            await release(cluster, [created.service.id], retries)
            created = await cluster.create_service(self._request(), DEADLINE)
        if created.service is None:
            raise created.error or WarrenError("the cluster could not be claimed")
        claims = claims_among(await retries(Observer(cluster, leader_only=True).services))
        own_key = created.service.id, self.run_id
        own_index = next(
            (index for index, claim in enumerate(claims) if (claim.service_id, claim.run_id) == own_key), 0
        )
        try:
            self.check(claims[:own_index], now)
        except Claimed:
            await release(cluster, [created.service.id], retries)
            raise
        await release(cluster, [claim.service_id for claim in claims[:own_index]], retries)

    def _request(self) -> t.Any:
        fields = {**self.owner, "seconds": round(self.seconds)}
        return message("CreateServiceRequest")(
            name=claim_name(self.run_id),
            image=IMAGE,
            replicas=0,
            mode="replicated",
            env={f"{_ENV_PREFIX}{name.upper()}": str(value) for name, value in fields.items()},
        )


@contextlib.asynccontextmanager
async def renewing(cluster: Cluster, run_id: str | None) -> AsyncIterator[None]:
    """Keep renewing the run's claim on the cluster while the block runs. Do nothing if ``run_id`` is None.

    A renewal is an empty update, which makes Warren refresh the service's ``updated_at``. On exit, wait for any renewal
    in flight, because it could recreate a claim that has just been deleted.
    """
    if run_id is None:
        yield
        return
    stop = Stop()

    async def renew() -> None:
        while not stop.reason:
            # A failed renewal is safe to ignore: without a leader, no other run can claim the cluster.
            with contextlib.suppress(WarrenError):
                request = message("GetServiceRequest")(name=claim_name(run_id))
                claim = (await cluster.read("GetService", request, timeout=RENEWAL_DEADLINE)).service
                require_name(claim, request.name, "GetService")
                await cluster.write("UpdateService", message("UpdateServiceRequest")(id=claim.id), RENEWAL_DEADLINE)
            await stop.pause(RENEWAL_INTERVAL)

    task = asyncio.create_task(renew())
    try:
        yield
    finally:
        stop.set("the phase is over")
        await task


async def in_slices(
    cluster: Cluster, run_id: str | None, reporter: Reporter, text: str, work: Iterator[object]
) -> None:
    """Exhaust ``work``, which may take minutes after a long soak, while renewing the claim and showing progress.

    The phase's deadline is postponed by that time, which is not Warren's.
    """
    began = time.monotonic()
    if any(time.monotonic() - began > UNNOTICED for _slice in work):
        async with renewing(cluster, run_id):
            for _slice in work:
                reporter.progress(0, 0, "", f"{text} for {time.monotonic() - began:.0f} s")
                await asyncio.sleep(0)
    reporter.postpone(time.monotonic() - began)


async def release(cluster: Cluster, service_ids: Iterable[str], retries: Retries) -> None:
    """Delete the services that represent these claims. Raises WarrenError on failure."""
    for service_id in service_ids:
        request = message("DeleteServiceRequest")(id=service_id)
        # Deleting is idempotent, so it is safe to retry.
        await retries(lambda request=request: cluster.write("DeleteService", request, DEADLINE))  # type: ignore[misc]


def _bounded_number(value: str | float, maximum: float = 2**31 - 1) -> float:
    """Parse ``value`` as a number. Return 0 if it is invalid, negative or greater than ``maximum``.

    The values in a claim are untrusted, because any API client can write one.
    """
    try:
        number = float(value)
    except ValueError:
        return 0.0
    return number if 0 <= number <= maximum else 0.0
