# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking a cluster before a load test."""

from __future__ import annotations

import asyncio

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.errors import (
    NoLeader,
    Unreachable,
)
from ansible_collections.warren.load.plugins.module_utils.generator.phases import cluster_info, preflight
from ansible_collections.warren.load.plugins.module_utils.generator.polling import retries

from .conftest import RUN_ID


def look(cluster, query, options):
    async def opened():
        return cluster

    return asyncio.run(query.run(opened, options))


@pytest.fixture(autouse=True)
def _fast(monkeypatch):
    monkeypatch.setattr(cluster_info, "PAUSE", 0.01)
    monkeypatch.setattr(retries, "PAUSE", 0.01)


def test_a_fit_cluster(cluster):
    found = look(cluster, preflight, preflight.Options())
    assert found["leader"] == "manager-1"
    assert found["managers"][0]["reachable"] is True
    assert found["voters"] == ["manager-1"]
    assert found["workers_ready"] == ["worker-1"]
    assert (found["dialect"], found["security"]) == ("tasks", "plaintext")
    assert found["findings"] == []


def test_leftovers_and_records_are_findings(cluster):
    cluster.add_container(cluster.add_service(f"wl-{RUN_ID}-0001"))
    orphan = cluster.add_service("gone")
    cluster.add_container(orphan)
    del cluster.services[orphan.id]
    found = look(cluster, preflight, preflight.Options())
    assert found["leftovers"] == {RUN_ID: {"services": 1, "containers": 1}}
    assert found["container_records"] == 2
    assert any("cleanup.yml" in finding and RUN_ID in finding for finding in found["findings"])
    assert any(
        finding.startswith("The cluster has 1 container record that no load test created")
        for finding in found["findings"]
    )


def test_foreign_services_are_refused_unless_allowed(cluster):
    for index in range(7):
        cluster.add_service(f"theirs-{index}")
    with pytest.raises(ValueError, match=r"7 services .*theirs-4 and 2 more.*warren_load_allow_foreign"):
        look(cluster, preflight, preflight.Options())
    assert len(look(cluster, preflight, preflight.Options(allow_foreign=True))["services_foreign"]) == 7


def test_no_leader_and_too_few_workers_are_refused(cluster):
    with pytest.raises(ValueError, match="Only 1 of the 2 requested workers"):
        look(cluster, preflight, preflight.Options(workers=2))
    cluster.nodes[0].status = "down"
    with pytest.raises(ValueError, match=r"No worker is ready \(nodes now: 1 down\)"):
        look(cluster, preflight, preflight.Options())
    cluster.leader_name = None
    with pytest.raises(NoLeader, match="within 15 s, and of the cluster's 1 manager, manager-1 answered"):
        look(cluster, preflight, preflight.Options())


def test_every_reason_against_a_run_is_named_at_once(cluster):
    cluster.add_service("theirs")
    with pytest.raises(
        ValueError,
        match=r"Only 1 of the 3 .*\nThe cluster has 1 service that .*theirs.*\nwarren_load_image is",
    ):
        look(cluster, preflight, preflight.Options(workers=3, image="nginx"))


def test_hollow_workers_pull_no_image(cluster):
    look(cluster, preflight, preflight.Options(image="nginx", hollow_prefix="worker-"))


def test_why_nobody_answers(cluster):
    async def opened():
        raise Unreachable("nothing answers at 10.0.0.1:8080", sent=False, refused=True)

    options = preflight.Options(listed=True, hosts=[{"name": "manager-1", "unreachable": True}])
    with pytest.raises(ValueError, match="limactl start manager-1"):
        asyncio.run(preflight.run(opened, options))


def test_a_ready_node_that_is_no_worker_is_refused_with_its_role(cluster):
    cluster.nodes[0].role = "manager"
    role = "worker-1 has the role manager, which gets no containers"
    with pytest.raises(ValueError, match=rf"No worker is ready \(nodes now: {role}\)") as refusal:
        look(cluster, preflight, preflight.Options())
    assert refusal.value.returned["_symptom"]["text"] == f"ListNodes lists 0 of 1 worker as ready ({role})"
