# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The generator is a host of its own that cannot be reached any more: the run ends with results all the same."""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.tests.support.plays import (
    ENDLESS,
    PHASES,
    Place,
    inventory_of,
    records_of,
)
from ansible_collections.warren.load.tests.support.worlds import World, simulator


@pytest.fixture(scope="module")
def world() -> Iterator[World]:
    with World(simulator(Dialect.TASKS, 10.0), managers=1) as world, world.fleet(2) as fleet:
        fleet.wait_registered()
        yield world


@pytest.fixture
def place(world: World, tmp_path: Path) -> Iterator[Place]:
    path = inventory_of(world, tmp_path)
    inventory = json.loads(path.read_text(encoding="utf-8"))
    # What role generator sets once it has made a Python there.
    host = {
        "ansible_connection": "cut",
        "ansible_python_interpreter": sys.executable,
        "generator_python": sys.executable,
    }
    inventory["generators"]["hosts"] = {"generator-1": host}
    path.write_text(json.dumps(inventory), encoding="utf-8")
    place = Place(tmp_path, path, {})
    place.environment["CONNECTION_CUT"] = str(tmp_path / "cut")
    yield place
    place.kill_all()


def cut_off(place: Place) -> Path:
    """Have nobody reach the generator any more, until the file is removed."""
    cut = Path(place.environment["CONNECTION_CUT"])
    cut.touch()
    return cut


def check_the_end(place: Place, phases: set[str], output: str) -> None:
    """Results, verdict and JUnit are there, and name the reason."""
    assert "the host cannot be reached" in output or "the host has not answered" in output
    assert "Traceback" not in output
    outcome = place.outcome()
    assert not outcome["judgement"]["green"]
    assert phases <= {row["name"] for row in outcome["run"]["phases"] if row["status"] == "failed"}
    assert outcome["judgement"]["objectives"]
    assert phases <= place.red_cases().keys()
    assert output.count("\nVerdict: ") == 1


def check_cleanup(place: Place, world: World, cut: Path) -> None:
    """Once it can be reached again, cleanup.yml removes what is left."""
    cut.unlink()
    place.run("cleanup")
    assert records_of(world) == 0
    assert place.locks() == []
    place.wait_until_gone()


def test_it_cannot_be_reached_from_a_phase_on(place: Place, world: World) -> None:
    """From latency on: neither that nor cleanup can be had, and each says so."""
    play = place.start()
    play.until_task(PHASES["latency"])
    cut = cut_off(place)
    assert play.wait() == 2
    check_the_end(place, {"latency", "cleanup"}, play.output)
    place.wait_for_engines()
    assert records_of(world) > 0
    check_cleanup(place, world, cut)


@pytest.mark.long
def test_it_is_lost_in_the_middle(place: Place, world: World) -> None:
    """A poll without an answer is nothing yet; after a minute without one the run goes on without the phase."""
    play = place.come_to("create", **ENDLESS, warren_load_create_deadline=300)
    cut = cut_off(place)
    place.wait_for_engines()  # by their lease, which nobody renews any more
    assert play.wait() == 2
    check_the_end(place, {"create"}, play.output)
    check_cleanup(place, world, cut)
