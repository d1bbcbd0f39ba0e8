# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Containers that start while services are still being created."""

from __future__ import annotations

import asyncio
import csv
import gzip
import time

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.phases import (
    await_containers,
    create,
    early_sightings,
)
from ansible_collections.warren.load.plugins.module_utils.records import journal
from ansible_collections.warren.load.plugins.module_utils.records.events import Created, CreateSent, Polled

from .conftest import RUN_ID

AWAIT = await_containers.Options(RUN_ID, interval=0.01)


def options(services=3, **more):
    return create.Options(RUN_ID, services, 1, "image", **more)


def samples(path):
    with gzip.open(path, "rt") as file:
        return list(csv.DictReader(file))


def slow_creates(cluster, monkeypatch, seconds, then=lambda _service: None):
    create_service = cluster.create_service

    async def slow(request, deadline_s=30.0):
        await asyncio.sleep(seconds)
        created = await create_service(request, deadline_s)
        then(created.service)
        return created

    monkeypatch.setattr(cluster, "create_service", slow)


def test_containers_are_seen_while_services_are_created(run_phase, cluster, monkeypatch, tmp_path):
    monkeypatch.setattr(early_sightings, "INTERVAL", 0.02)
    slow_creates(cluster, monkeypatch, 0.1, lambda service: cluster.add_container(service, delay=0.0))
    created = run_phase(create, options(5)).measurements
    run_phase(await_containers, AWAIT)
    containers = samples(tmp_path / "await_containers-samples.csv.gz")
    assert float(containers[0]["running_unix_s"]) < created["last_acknowledged"]
    for row in containers:
        assert float(row["created_unix_s"]) < float(row["placed_unix_s"]) <= float(row["running_unix_s"])
        assert float(row["not_running_unix_s"] or 0) <= float(row["placed_unix_s"])


def test_create_lingers_until_its_last_containers_run(run_phase, cluster, monkeypatch, tmp_path):
    monkeypatch.setattr(early_sightings, "INTERVAL", 0.02)
    cluster.add_container(cluster.add_service(f"wl-{RUN_ID}-0001", 1))
    create_service, late = cluster.create_service, []

    async def after_two_polls(request, deadline_s=30.0):
        while len(late) < 2:  # noqa: ASYNC110 - the double has no events
            await asyncio.sleep(0.01)
        return await create_service(request, deadline_s)

    def start_late(_polls):
        late.append(len(cluster.services))
        if late.count(3) == 3:
            cluster.add_container(list(cluster.services.values())[-1])

    cluster.on_look = start_late
    monkeypatch.setattr(cluster, "create_service", after_two_polls)
    ran = run_phase(create, options(2, linger=15.0))
    seen = early_sightings.from_journal(journal.read(tmp_path / "journal.jsonl"), lambda _name: True)
    assert (len(seen.running_at), ran.reporter.ended_early) == (2, None)


def test_the_gap_between_the_modules_describes_only_its_own_containers(run_phase, cluster, tmp_path):
    began = time.time() - 60
    events = []
    for number in range(1, 11):
        name = f"wl-{RUN_ID}-{number:04d}"
        container = cluster.add_container(cluster.add_service(name, 1, began), delay=1.0)
        events += [
            CreateSent(t=began, service=name, replicas=1),
            Created(t=began, service=name, id=container.service_id),
        ]
        running = {name: [container.id]} if number < 10 else {}
        events.append(Polled(at=began + number, running=running))
    kept = journal.Journal(tmp_path / "journal.jsonl")
    kept.write("create", *events)
    kept.close()
    measured = run_phase(await_containers, AWAIT).measurements
    assert measured["create_to_running_resolution"]["value"] == pytest.approx(1)
    assert measured["create_to_running_resolution_max"]["value"] >= 50
    median, slowest = (measured["create_to_running"][name] for name in ("p50", "max"))
    assert (median["value"], slowest["low"]) == pytest.approx((5, 10))
    assert slowest["value"] >= 60


def test_a_container_without_a_record_has_a_sample(run_phase, tmp_path):
    run_phase(create, options(2))
    run_phase(await_containers, AWAIT, deadline=0.05)
    found = samples(tmp_path / "await_containers-samples.csv.gz")
    assert [(row["state"], float(row["created_unix_s"]) > 1e9) for row in found] == [("unscheduled", True)] * 2


@pytest.mark.parametrize(("took", "records", "interval"), [(0.8, 150, 1), (0.01, 10_000, 1), (0.2, 10_000, 4)])
def test_polls_back_off_for_work_and_not_for_waiting(took, records, interval):
    assert early_sightings.poll_interval(took, records) == pytest.approx(interval)
