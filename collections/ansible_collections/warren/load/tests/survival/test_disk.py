# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The disk fills up during a run: the cluster is cleaned, and the run says in a sentence what could not be written."""

from __future__ import annotations

import contextlib
import ctypes
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.tests.support.plays import PHASES, ROOT, Place, inventory_of, records_of
from ansible_collections.warren.load.tests.support.worlds import World, free_ports, simulator

SIZE = 64 << 20  # bytes: a run is refused where less is free than it may need
INODES = 3000
CLONE_NEWNS = 0x20000


@pytest.fixture(scope="module")
def world() -> Iterator[World]:
    with World(simulator(Dialect.TASKS, 10.0), managers=1) as world, world.fleet(2) as fleet:
        fleet.wait_registered()
        yield world


@pytest.fixture(scope="module")
def _own_mounts() -> None:
    """What this process and its children mount from here on, nobody else sees, and it goes with them."""
    libc = ctypes.CDLL(None, use_errno=True)
    if sys.platform != "linux" or os.geteuid() or libc.unshare(CLONE_NEWNS):
        pytest.skip("mounting a small disk needs root on Linux")
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)


@pytest.fixture
def disk(tmp_path: Path, _own_mounts: None) -> Iterator[Path]:
    """A small file system."""
    path = tmp_path / "disk"
    path.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={SIZE}", "tmpfs", str(path)], check=True)
    yield path
    subprocess.run(["umount", "--lazy", str(path)], check=True)


def fill(disk: Path) -> None:
    """Leave no byte free."""
    with (disk / "filler").open("wb", buffering=0) as file:
        for size in (1 << 16, 1 << 12, 1):
            try:
                while True:
                    file.write(b"x" * size)
            except OSError:
                continue


@pytest.mark.parametrize("phase", ["create", pytest.param("cleanup", marks=pytest.mark.long)])
def test_the_disk_fills_up_in(disk: Path, world: World, tmp_path: Path, phase: str) -> None:
    """State and results are on it."""
    folders = {f"warren_load_{what}_dir": str(disk / what) for what in ("state", "results")}
    place = Place(tmp_path, inventory_of(world, tmp_path), folders)
    try:
        play = place.start(services=40)
        play.until_task(PHASES[phase])
        fill(disk)
        assert play.wait() == 2
        assert "No space left on device" in play.output
        if phase == "create":  # what cleanup writes of itself is little, and may be written by then
            assert "set warren_load_state_dir" in play.output
        assert "Traceback" not in play.output
        assert records_of(world) == 0

        (disk / "filler").unlink()
        place.run("cleanup")
        assert list(disk.rglob("locks/*.json")) == []
        place.wait_until_gone()
        if phase == "cleanup":
            place.run()
    finally:
        place.kill_all()


@pytest.mark.long
def test_no_inode_is_left_while_a_fault_is_awaited(disk: Path, tmp_path: Path) -> None:
    """Ansible's temporary folder, which holds the run's state, is on that disk too."""
    subprocess.run(["mount", "-o", f"remount,size={4 * SIZE},nr_inodes={INODES}", str(disk)], check=True)
    folders = {f"warren_load_{what}_dir": str(disk / what) for what in ("state", "results")}
    place = Place(tmp_path, ROOT / "inventories/sandbox", folders)
    place.environment["ANSIBLE_LOCAL_TEMP"] = str(disk / "ansible")
    try:
        play = place.start(
            "worker-loss", services=3, warren_load_fault_after=3000, warren_load_port_base=free_ports(30)
        )
        play.until(lambda: "of 3 services created" in play.output, "the first create")
        with contextlib.suppress(OSError):
            for number in range(INODES):
                (disk / f"filler-{number}").touch()
        assert play.wait() == 2
        assert "warren.load verdict: invalid" in play.output
        place.wait_until_gone()
    finally:
        place.kill_all()


@pytest.mark.long
@pytest.mark.parametrize("playbook", ["load-small", "cluster-up"])
def test_the_disk_fills_up_while_the_nodes_start(disk: Path, tmp_path: Path, playbook: str) -> None:
    subprocess.run(["mount", "-o", f"remount,size={4 * SIZE}", str(disk)], check=True)
    variables = {"warren_load_state_dir": str(disk / "state"), "warren_load_port_base": free_ports(30)}
    place = Place(tmp_path, ROOT / "inventories/sandbox", variables)
    try:
        play = place.start(playbook)
        play.until(lambda: list(disk.glob("state/sandbox/manager-1/pid.json")), "the manager's start")
        fill(disk)
        assert play.wait() == 2
        if playbook == "cluster-up":
            runs_manager = any("cluster init" in command for command in place.left().values())
            assert ("Still running: manager-1" in play.output) is runs_manager
        else:
            assert "warren.load verdict: invalid" in play.output
            place.wait_until_gone()

        (disk / "filler").unlink()
        place.run(playbook)
        place.run("cluster-down", runs=12)
        place.wait_until_gone()
    finally:
        place.kill_all()


@pytest.mark.long
def test_a_refused_run_keeps_no_node_that_it_started(disk: Path, tmp_path: Path) -> None:
    """The disk is too small for the manager's data, which shows only once the nodes run."""
    variables = {"warren_load_state_dir": str(disk / "state"), "warren_load_port_base": free_ports(30)}
    place = Place(tmp_path, ROOT / "inventories/sandbox", variables)
    try:
        play = place.start(keep=True)
        assert play.wait() == 2
        assert "The disk of manager-1 has" in play.output
        place.wait_until_gone()
    finally:
        place.kill_all()
