# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One load test at a time on a cluster, whoever starts it.

A run claims the cluster with a service that has no replicas and names the run's owner. Everybody who can reach the
cluster sees it: another user, another controller, an inventory that lists other hosts, or one that has only an address.
Warren accepts two services of one name and has no compare-and-set, so a run looks again after it has made its claim,
and the older claim wins.

Each phase renews the claim, so that a run is known to live even where clocks were set.
"""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.errors import WarrenError
from ansible_collections.warren.load.plugins.module_utils.api.run_names import claim_name, claiming_run
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.engine.loop import Stop
from ansible_collections.warren.load.plugins.module_utils.phases.observing import Observer, nanoseconds

from .claim import RENEWAL, Claim

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Collection, Iterable

    from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster
    from ansible_collections.warren.load.plugins.module_utils.phases.retries import Retries

IMAGE = "warren-load/claim"  # never pulled: a claim has no replicas
DEADLINE = 10.0  # seconds for a write, changes of the leader included
RENEWAL_DEADLINE = 3.0  # seconds for a renewal, for which the end of a phase waits
LATEST = 1e11  # Unix time in s that every system can still print
_ENV = "WARREN_LOAD_"


class Claimed(ValueError):
    """Another run has the cluster. str() is the sentence for the user, ``returned`` what the module returns with it.

    ``now``: the leader's clock, as leaders_time() has it.
    """

    def __init__(self, claim: Claim, now: float) -> None:
        super().__init__(claim.refusal(now))
        self.returned: dict[str, t.Any] = {"claims": [dataclasses.asdict(claim)], "time": now}


def claim_of(service: t.Any) -> Claim | None:
    """The claim that a service stands for; None for any other service."""
    run_id = claiming_run(service.name)
    if run_id is None:
        return None
    told = service.env
    return Claim(
        service_id=service.id,
        run_id=run_id,
        owner=told.get(f"{_ENV}OWNER") or "an unknown user",
        machine=told.get(f"{_ENV}MACHINE", ""),
        pid=int(_number(told.get(f"{_ENV}PID", ""))),
        start=told.get(f"{_ENV}START", ""),
        since=_number(nanoseconds(service.created_at) / 1e9, LATEST),
        seconds=_number(told.get(f"{_ENV}SECONDS", "")),
        renewed=nanoseconds(service.updated_at) / 1e9,
    )


def claims_among(services: Iterable[t.Any]) -> list[Claim]:
    """All claims, the oldest first."""
    found = (claim_of(service) for service in services)
    return sorted((claim for claim in found if claim is not None), key=lambda claim: (claim.since, claim.service_id))


def leaders_time(nodes: Iterable[t.Any]) -> float:
    """The leader's clock as Unix time in s, some seconds late: the newest heartbeat that it noted. 0: there is none."""
    return max((nanoseconds(node.last_heartbeat) / 1e9 for node in nodes), default=0.0)


@dataclasses.dataclass(frozen=True)
class Claimant:
    """Who wants the cluster: a run, its ``owner`` (the fields of Claim that name one), for ``seconds`` at most.

    ``ended``: runs that have ended, as the controller knows. Nothing here judges that: a generator on the leader's host
    has the leader's clock, and would believe it when it is wrong.
    """

    run_id: str
    owner: t.Mapping[str, t.Any]
    seconds: float
    ended: Collection[str] = ()

    def check(self, claims: Iterable[Claim], now: float) -> None:
        """Raise Claimed where one of the claims binds us. ``now``: the leader's clock, as leaders_time() has it."""
        for claim in claims:
            if claim.run_id not in self.ended:
                raise Claimed(claim, now)

    async def take(self, cluster: Cluster, now: float, retries: Retries) -> None:
        """Claim the cluster, and remove claims that bind nobody any more. Raises Claimed, and WarrenError."""
        created = await cluster.create_service(self._request(), DEADLINE)
        if created.service is None:
            raise created.error or WarrenError("the cluster could not be claimed")
        claims = claims_among(await retries(Observer(cluster, leader_only=True).services))
        own = next((index for index, claim in enumerate(claims) if claim.service_id == created.service.id), 0)
        try:
            self.check(claims[:own], now)
        except Claimed:
            await release(cluster, [created.service.id], retries)
            raise
        await release(cluster, [claim.service_id for claim in claims[:own]], retries)

    def _request(self) -> t.Any:
        told = {**self.owner, "seconds": round(self.seconds)}
        return message("CreateServiceRequest")(
            name=claim_name(self.run_id),
            image=IMAGE,
            replicas=0,
            mode="replicated",
            env={f"{_ENV}{name.upper()}": str(value) for name, value in told.items()},
        )


@contextlib.asynccontextmanager
async def renewing(cluster: Cluster, run_id: str | None) -> AsyncIterator[None]:
    """Renew the run's claim now and every RENEWAL s, or none for None: Warren notes when a service was last updated.

    A renewal on its way is waited for, since it would bring back a claim that is deleted meanwhile.
    """
    if run_id is None:
        yield
        return
    over = Stop()

    async def renew() -> None:
        while not over.reason:
            with contextlib.suppress(WarrenError):  # without a leader nobody can take the cluster either
                asked = message("GetServiceRequest")(name=claim_name(run_id))
                claim = (await cluster.read("GetService", asked, timeout=RENEWAL_DEADLINE)).service
                await cluster.write("UpdateService", message("UpdateServiceRequest")(id=claim.id), RENEWAL_DEADLINE)
            await over.pause(RENEWAL)

    task = asyncio.create_task(renew())
    try:
        yield
    finally:
        over.set("the phase is over")
        await task


async def release(cluster: Cluster, service_ids: Iterable[str], retries: Retries) -> None:
    """Delete claims. WarrenError where that fails."""
    for service_id in service_ids:
        request = message("DeleteServiceRequest")(id=service_id)
        # To delete it twice does no harm.
        await retries(lambda request=request: cluster.write("DeleteService", request, DEADLINE))  # type: ignore[misc]


def _number(value: str | float, most: float = 2**31 - 1) -> float:
    """A number from 0 to ``most``, and 0 for anything else: whoever reaches the API can write a claim."""
    try:
        number = float(value)
    except ValueError:
        return 0.0
    return number if 0 <= number <= most else 0.0
