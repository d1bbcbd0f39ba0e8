# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run started is killed under it: its engine, its hollow workers, its sandbox; the run says so and ends."""

from __future__ import annotations

import os
import signal
from collections.abc import Iterator
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.tests.support.engines import Once, Run
from ansible_collections.warren.load.tests.support.plays import ENGINES, PHASES, Place, inventory_of, records_of
from ansible_collections.warren.load.tests.support.worlds import World, simulator


@pytest.fixture(scope="module")
def world() -> Iterator[World]:
    """A cluster without workers: the runs bring theirs."""
    with World(simulator(Dialect.CONTAINERS, 10.0)) as world:
        yield world


@pytest.fixture
def place(world: World, tmp_path: Path) -> Iterator[Place]:
    variables = {"warren_load_ca_file": str(world.first.ca_file), "warren_load_workers": 2}
    place = Place(tmp_path, inventory_of(world, tmp_path), variables)
    yield place
    place.kill_all()


@pytest.mark.long
def test_workers_and_engines_die_in_one_run(place: Place, world: World) -> None:
    """The workers, so that await cannot end, then its engine, then that of cleanup: each phase fails by its name."""
    manager = world.first.process
    play = place.come_to("await")
    os.kill(place.fleet(), signal.SIGKILL)
    os.kill(place.status()["pid"], signal.SIGKILL)
    play.until_task(PHASES["cleanup"])
    manager.signal(signal.SIGSTOP)  # or cleanup could be over before it is struck
    play.until(lambda: place.status().get("phase") == "cleanup", "cleanup")
    os.kill(place.status()["pid"], signal.SIGKILL)
    manager.signal(signal.SIGCONT)
    assert play.wait() == 2
    assert "Traceback" not in play.output

    outcome = place.outcome()
    assert not outcome["judgement"]["green"]
    assert [row["name"] for row in outcome["run"]["phases"] if row["status"] == "failed"] == ["await", "cleanup"]
    for phase in ("await", "cleanup"):
        sentence = f"The phase {phase} ended without a result: its process"
        assert sentence in place.red_cases()[phase]
    assert records_of(world) > 0
    place.run("cleanup")
    assert records_of(world) == 0
    assert place.locks() == []
    place.wait_until_gone()


@pytest.mark.parametrize("phase", ENGINES)
def test_the_hollow_workers_die_in(world: World, tmp_path: Path, phase: str) -> None:
    """Without heartbeats nothing runs any more, but what has been created is still driven out."""
    with world.fleet(2) as fleet:
        fleet.wait_registered()
        run = Run(world, tmp_path / "run")
        kill = Once(lambda: fleet.process.signal(signal.SIGKILL))
        ended = run.through(phase, kill, fleet, deadline=6.0 if phase == "await" else 60.0)
        if phase == "await":
            assert not ended.measurements["settled"]
        else:
            assert ended.ended_early is None
        left = run.phase("cleanup").measurements
        assert (left["services_left"], left["containers_left"]) == (0, 0)
        assert records_of(world) == 0
