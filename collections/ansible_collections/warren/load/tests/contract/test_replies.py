# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A correct Warren gives no wrong reply, on any manager; a simulator with a defect is caught, and is cleaned up."""

from __future__ import annotations

import csv
import gzip
import json
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.errors import NotFound
from ansible_collections.warren.load.plugins.module_utils.generator.phases import cleanup, create, latency, throughput
from ansible_collections.warren.load.plugins.module_utils.generator.timing import methods
from ansible_collections.warren.load.plugins.module_utils.records.run_names import new_run_id, service_name
from ansible_collections.warren.load.tests.support.phases import run_phase
from ansible_collections.warren.load.tests.support.worlds import World, simulator

KINDS = json.dumps(
    [{"image": "one", "replicas": 2, "env": {"A": "1", "B": "2"}, "command": ["x"]}, {"image": "two", "replicas": 1}]
)


def test_no_manager_gives_a_wrong_reply(world: World, tmp_path: Path) -> None:
    run_id = new_run_id()
    created = run_phase(world, create, create.Options(run_id, 6, 1, "one", kinds=KINDS), tmp_path).measurements
    try:
        assert created["reads"]["replies"]["wrong"] == 0
        for name in world.nodes:
            options = latency.Options(run_id, methods=list(methods.READS), calls=140, concurrency=4, manager=name)
            replies = run_phase(world, latency, options, tmp_path).measurements["replies"]
            assert (replies["checked"], replies["wrong"], replies["examples"]) == (140, 0, []), name
    finally:
        run_phase(world, cleanup, cleanup.Options(None, runs=[run_id]), tmp_path)


def wrong_samples(path: Path) -> list[bool]:
    with gzip.open(path, "rt") as file:
        return [row["error"].startswith("wrong reply: ") for row in csv.DictReader(file)]


def defective(defect: str) -> World:
    return World(simulator(Dialect.TASKS, 10.0, "--defect", defect), managers=1)


@pytest.mark.parametrize(
    ("defect", "example"),
    [
        ("empty-list=5", "ListServices returned 0 services without wl-"),
        pytest.param("short-list=5", "ListServices returned 3 services without wl-", marks=pytest.mark.long),
        pytest.param("wrong-field=5", "with replicas 3 instead of 2", marks=pytest.mark.long),
    ],
)
def test_wrong_lists_are_counted_and_keep_their_latency(defect: str, example: str, tmp_path: Path) -> None:
    run_id = new_run_id()
    with defective(defect) as world:
        run_phase(world, create, create.Options(run_id, 4, 2, "one"), tmp_path)
        measured = run_phase(world, latency, latency.Options(run_id, calls=100, rate=200), tmp_path).measurements
    assert (measured["replies"]["wrong"], measured["ok"], measured["error_count"]) == (20, 100, 0)
    assert example in measured["replies"]["examples"][0]
    assert measured["response_time"]["max"]["value"] < 5000
    wrong = wrong_samples(tmp_path / "latency-samples.csv.gz")
    assert (sum(wrong), len(wrong)) == (20, 100)


@pytest.mark.long
def test_wrong_lists_of_closed_loops_are_counted(tmp_path: Path) -> None:
    run_id = new_run_id()
    with defective("empty-list=2") as world:
        run_phase(world, create, create.Options(run_id, 4, 2, "one"), tmp_path)
        options = throughput.Options(run_id, calls=100, clients=4, calls_each=25, seconds=0.2, clock_factor=50)
        measured = run_phase(world, throughput, options, tmp_path).measurements
    for part in (measured["ab"], measured["parallel"]):
        assert part["ok"] == 100
        assert part["rate"]["value"] == pytest.approx(100 / part["duration"], rel=1e-4)  # its rounding
    wrong = wrong_samples(tmp_path / "throughput-samples.csv.gz")
    assert (sum(wrong), len(wrong)) == (measured["replies"]["wrong"], measured["replies"]["answered"])


@pytest.mark.parametrize(
    "defect",
    ["empty-list=1", *(pytest.param(defect, marks=pytest.mark.long) for defect in ("empty-list=2", "short-list=1"))],
)
def test_cleanup_deletes_what_lists_hide(defect: str, tmp_path: Path) -> None:
    run_id = new_run_id()
    with defective(defect) as world:
        run_phase(world, create, create.Options(run_id, 4, 2, "one"), tmp_path)
        cleaned = run_phase(world, cleanup, cleanup.Options(run_id), tmp_path).measurements
        assert (cleaned["services_deleted"], cleaned["services_vanished"]) == (4, 0)
        for number in range(1, 5):
            with pytest.raises(NotFound):
                world.api.read("GetService", name=service_name(run_id, number))
