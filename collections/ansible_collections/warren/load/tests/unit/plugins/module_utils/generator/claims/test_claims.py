# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One run at a time on a cluster, by what everybody can see in the cluster itself."""

from __future__ import annotations

import asyncio
import contextlib
import time
import typing as t
from types import SimpleNamespace

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.claims import claim, claims
from ansible_collections.warren.load.plugins.module_utils.generator.phases import cleanup
from ansible_collections.warren.load.plugins.module_utils.generator.polling.observing import Observer
from ansible_collections.warren.load.plugins.module_utils.generator.polling.retries import Query, Retries
from ansible_collections.warren.load.plugins.module_utils.generator.removal import purge
from ansible_collections.warren.load.tests.support.virtual_clock import VirtualClock
from ansible_collections.warren.load.tests.unit.plugins.module_utils.generator.phases.conftest import (
    OTHER_RUN_ID,
    RUN_ID,
)
from ansible_collections.warren.load.tests.unit.plugins.module_utils.generator.phases.test_cleanup import fill, ticking

ANN = {"owner": "ann@laptop:4711", "machine": "a", "pid": 4711, "start": "123"}
BOB: dict[str, t.Any] = {"owner": "bob@desk:99", "machine": "b", "pid": 99, "start": "456"}


def claimant(run_id=RUN_ID, owner=None, **how):
    return claims.Claimant(run_id, owner or ANN, 900.0, **how)


def there(cluster):
    return claims.claims_among(asyncio.run(Observer(cluster).services()))


def take(cluster, by, later=0.0):
    """As preflight does, ``later`` seconds from now by the leader's clock."""

    async def main():
        by.check(claims.claims_among(await Observer(cluster).services()), time.time() + later)
        await by.take(cluster, time.time() + later, Retries(Query(10.0)))

    asyncio.run(main())


def test_a_second_run_is_refused_and_the_sentence_names_owner_run_and_time(cluster):
    take(cluster, claimant())
    with pytest.raises(
        claims.Claimed,
        match=rf"The cluster is in use by ann@laptop:4711 \(run {RUN_ID}, since ..:..:.., until ..:..:.. at the",
    ) as refused:
        take(cluster, claimant(OTHER_RUN_ID, BOB))
    assert [claim["run_id"] for claim in refused.value.returned["claims"]] == [RUN_ID]
    assert [claim.run_id for claim in there(cluster)] == [RUN_ID]


def test_of_a_run_that_lives_longer_than_planned_no_end_is_promised(cluster):
    take(cluster, claimant())
    with pytest.raises(claims.Claimed, match=rf"\(run {RUN_ID}, since ..:..:..\): wait for that run to end"):
        take(cluster, claimant(OTHER_RUN_ID, BOB), later=901.0)


def test_a_claim_asks_for_no_container(cluster):
    take(cluster, claimant())
    (service,) = cluster.services.values()
    assert (service.name, service.replicas) == (f"wl-{RUN_ID}-claim", 0)


def test_the_claim_of_a_dead_owner_is_replaced(cluster):
    take(cluster, claimant())
    take(cluster, claimant(OTHER_RUN_ID, BOB, ended=[RUN_ID]))
    assert [claim.run_id for claim in there(cluster)] == [OTHER_RUN_ID]


@pytest.mark.parametrize("wrong", [-3600.0, 3600.0])
def test_a_step_of_the_leaders_clock_ends_no_claim(cluster, monkeypatch, wrong):
    """Nor where the generator is on the leader's host, and has the same clock."""
    take(cluster, claimant())
    monkeypatch.setattr(
        claim,
        "time",
        SimpleNamespace(strftime=time.strftime, localtime=time.localtime, time=lambda: time.time() + wrong),
    )
    with pytest.raises(claims.Claimed) as refused:
        take(cluster, claimant(OTHER_RUN_ID, BOB), later=wrong)
    monkeypatch.undo()  # the controller's clock is right
    (held,) = refused.value.returned["claims"]
    assert refused.value.returned["time"] == pytest.approx(time.time() + wrong, abs=60)
    assert not claim.Claim(**held).expired(refused.value.returned["time"], BOB["machine"])


def test_a_claim_whose_time_is_over_binds_only_where_its_owner_can_be_seen(cluster, monkeypatch):
    """On the owner's machine the process counts, and nothing else: it may have been suspended."""
    take(cluster, claimant())
    (held,) = there(cluster)
    monkeypatch.setattr(
        claim, "time", SimpleNamespace(strftime=time.strftime, localtime=time.localtime, time=lambda: held.since + 901)
    )
    assert not held.expired(held.since + 901, ANN["machine"])
    assert not held.expired(held.since + 890, BOB["machine"])
    assert held.expired(held.since + 901, BOB["machine"])


def test_of_two_that_claim_at_once_the_older_claim_wins(cluster):
    """Both looked before either had claimed."""
    now = time.time()

    async def both():
        first, second = claimant(), claimant(OTHER_RUN_ID, BOB)
        both = (claimant.take(cluster, now, Retries(Query(10.0))) for claimant in (first, second))
        return await asyncio.gather(*both, return_exceptions=True)

    won, lost = asyncio.run(both())
    assert won is None
    assert isinstance(lost, claims.Claimed)
    assert [claim.run_id for claim in there(cluster)] == [RUN_ID]


def test_a_run_renews_its_claim_until_its_phase_is_over(cluster, monkeypatch):
    monkeypatch.setattr(claims, "RENEWAL_INTERVAL", 0.01)
    seen: list[float] = []

    async def phase():
        async with claims.renewing(cluster, RUN_ID), asyncio.timeout(60):
            while len(set(seen)) < 3:
                await asyncio.sleep(0.001)
                seen.append(claims.claims_among(cluster.services.values())[0].renewed)

    take(cluster, claimant())
    asyncio.run(phase())
    assert {method for method, _request in cluster.writes} == {"UpdateService"}


def test_a_renewal_writes_to_no_other_service(cluster, monkeypatch):
    async def read(*_request, **_options):
        return SimpleNamespace(service=shop)

    async def phase():
        async with claims.renewing(cluster, RUN_ID):
            await asyncio.sleep(1)

    VirtualClock().install(monkeypatch)
    shop = cluster.add_service("shop")
    monkeypatch.setattr(cluster, "read", read)
    asyncio.run(phase())
    assert cluster.writes == []


def test_a_claim_is_not_released_by_an_id_that_the_list_has_under_another_name(cluster, monkeypatch):
    async def create_service(request, deadline):
        created = await create(request, deadline)
        return created._replace(service=SimpleNamespace(name=request.name, id=others[1].id))

    create = cluster.create_service
    others = [cluster.add_service(f"wl-{run_id}-claim") for run_id in (OTHER_RUN_ID, "20261122-101010-00bb")]
    monkeypatch.setattr(cluster, "create_service", create_service)
    with contextlib.suppress(claims.Claimed):
        asyncio.run(claimant().take(cluster, time.time(), Retries(Query(10.0))))
    assert others[1].id in cluster.services


def test_a_phase_goes_on_where_the_claim_cannot_be_renewed(cluster, monkeypatch):
    """It may have been removed by hand, or there is no leader."""
    monkeypatch.setattr(claims, "RENEWAL_INTERVAL", 0.001)

    async def phase():
        async with claims.renewing(cluster, RUN_ID):
            await asyncio.sleep(0.01)
        return "done"

    assert asyncio.run(phase()) == "done"
    assert cluster.writes == []


def test_a_claim_without_details_still_binds(cluster):
    cluster.add_service(f"wl-{RUN_ID}-claim", 0)
    (claim,) = there(cluster)
    assert (claim.owner, claim.seconds) == ("an unknown user", 0.0)


def test_cleanup_gives_the_cluster_up_and_counts_no_claim(run_phase, cluster, monkeypatch):
    monkeypatch.setattr(purge, "SETTLE_TIME", 0.02)
    take(cluster, claimant())
    fill(cluster, services=2)
    ticking(cluster)
    measured = run_phase(cleanup, cleanup.Options(RUN_ID, interval=0.01)).measurements
    assert cluster.services == {}
    assert (measured["services_found"], measured["services_deleted"]) == (2, 2)


def test_cleanup_of_dead_runs_spares_one_that_begins_meanwhile(run_phase, cluster, monkeypatch):
    monkeypatch.setattr(purge, "SETTLE_TIME", 0.02)
    fill(cluster, OTHER_RUN_ID, services=3)
    ticking(cluster)
    delete = cleanup.Cleanup.delete_services

    async def begin(self):
        if not any(RUN_ID in service.name for service in cluster.services.values()):
            await claimant(ended=[OTHER_RUN_ID]).take(cluster, time.time(), Retries(Query(10.0)))
            fill(cluster, services=2)
        await delete(self)

    monkeypatch.setattr(cleanup.Cleanup, "delete_services", begin)
    options = cleanup.Options(None, runs=[OTHER_RUN_ID], interval=0.01)
    measured = run_phase(cleanup, options).measurements
    assert measured["services_deleted"] == 3
    assert {service.name for service in cluster.services.values()} == {
        f"wl-{RUN_ID}-claim",
        f"wl-{RUN_ID}-0001",
        f"wl-{RUN_ID}-0002",
    }


def test_a_run_that_keeps_its_load_gives_up_the_cluster_alone(run_phase, cluster):
    take(cluster, claimant())
    fill(cluster, services=2)
    run_phase(cleanup, cleanup.Options(RUN_ID, claim_only=True))
    assert len(cluster.services) == 2
    assert there(cluster) == []


@pytest.mark.parametrize("kept", [False, True])
def test_a_run_whose_services_vanished_fails(run_phase, cluster, tmp_path, kept):
    """Another run's cleanup, or a person, deleted them while they were measured; also where the load is to stay."""
    fill(cluster, services=3)
    gone, deleted, *_rest = cluster.services
    lines = [
        f'{{"t": 1.0, "event": "created", "service": "{service.name}", "id": "{service.id}"}}'
        for service in cluster.services.values()
    ]
    lines.append(f'{{"t": 2.0, "event": "delete", "ids": ["{deleted}"]}}')
    (tmp_path / "journal.jsonl").write_text("\n".join(lines) + "\n")
    for service_id in (gone, deleted):
        del cluster.services[service_id]
    cluster.containers.clear()
    ran = run_phase(cleanup, cleanup.Options(RUN_ID, claim_only=kept, interval=0.01))
    assert ran.measurements.get("services_vanished") == 1
    assert str(ran.reporter.ended_early).startswith("1 service of this run had vanished before it ended")


@pytest.mark.parametrize("number", ["inf", "-inf", "nan", "1e30", "-1e30"])
@pytest.mark.parametrize("created", [1_795_430_000, 2**62])
def test_a_claim_with_wild_numbers_can_be_read(number, created):
    moment = SimpleNamespace(seconds=created, nanos=0)
    env = {"WARREN_LOAD_PID": number, "WARREN_LOAD_SECONDS": number}
    service = SimpleNamespace(id="a", name=f"wl-{RUN_ID}-claim", env=env, created_at=moment, updated_at=moment)
    (found,) = claims.claims_among([service])
    assert (found.pid, found.seconds) == (0, 0)
    assert RUN_ID in str(claims.Claimed(found, 0.0))
