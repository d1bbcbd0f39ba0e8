# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fault `power_loss` in the sandbox, on the Warren of WARREN_BINARY."""

import os
import signal

import pytest

from ansible_collections.warren.load.tests.support.loop_devices import require_loop_devices, traces
from ansible_collections.warren.load.tests.support.plays import ROOT, Place, eventually

pytestmark = [pytest.mark.long, pytest.mark.real]


@pytest.fixture
def place(tmp_path):
    binary = os.environ.get("WARREN_BINARY") or pytest.skip("WARREN_BINARY does not name a real Warren")
    require_loop_devices()
    settings = {"binary": binary, "fault": "power_loss", "fault_after": 3, "clock_factor": 1, "await_deadline": 120}
    place = Place(tmp_path, ROOT / "inventories/sandbox", {f"warren_load_{key}": settings[key] for key in settings})
    yield place
    place.kill_all()
    if traces(place.state):
        place.run("cluster-down")


def assert_nothing_is_left(place):
    place.wait_until_gone()
    eventually(lambda: not traces(place.state), 30, lambda: str(traces(place.state)))


def test_every_acknowledged_id_survives(place):
    place.run("leader-loss")
    check = place.outcome()["measurements"]["audit_writes"]
    assert (check["lost"], check["files"]["shown"]) == (0, check["files"]["ids"])
    assert_nothing_is_left(place)


@pytest.mark.parametrize(
    ("number", "file", "fixed"),
    [
        (signal.SIGINT, "data/lost+found", {}),
        (signal.SIGKILL, "disk/survived", {"warren_load_fixed": "manager-restart"}),
    ],
)
def test_cleanup_removes_the_disk_of_an_interrupted_run(place, number, file, fixed):
    play = place.start("leader-loss", **fixed)
    play.until((place.state / "sandbox/manager-1" / file).exists, f"{file} exists")
    play.strike(number)
    place.run("cleanup", warren_load_binary="", warren_load_fault="")
    assert_nothing_is_left(place)
