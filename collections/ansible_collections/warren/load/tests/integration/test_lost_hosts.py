# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real worker goes silent in the middle of a run: is it Warren's failure, or the test bed's?"""

from __future__ import annotations

import json
import os
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from ansible_collections.warren.load.tests.support import container_worlds
from ansible_collections.warren.load.tests.support.plays import TIME_LIMIT, eventually
from ansible_collections.warren.load.tests.support.ssh_hosts import made

WARREN = os.environ.get("WARREN_BINARY", "")
WORKERS = ("worker-1", "worker-2")
CUT_OFF = "for link in $(ip -o link | awk -F'[:@ ]+' '$2 != \"lo\" {print $2}'); do ip link set $link down; done"
KILL = "kill -9 $(pgrep --ns $$ --nslist net -f '[w]orker start')"
pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(not WARREN, reason="WARREN_BINARY does not name a real Warren"),
    pytest.mark.skipif(not container_worlds.usable(), reason="needs root, network namespaces and containerd"),
]


@pytest.mark.parametrize(("strike", "verdict"), [(CUT_OFF, "invalid"), (KILL, "fail")], ids=["cut_off", "killed"])
def test_a_lost_worker_fails_the_run_only_if_its_host_can_be_reached(tmp_path, strike, verdict):
    groups = {"manager-1": "managers"} | dict.fromkeys(WORKERS, "workers")
    with made(tmp_path, groups) as hosts, ThreadPoolExecutor() as pool:
        for name in WORKERS:
            container_worlds.start_containerd(hosts, name)
        settings = {
            "warren_load_binary": WARREN,
            "warren_load_image_archive": str(container_worlds.write_image(tmp_path / "image.tar")),
            "warren_load_objectives_file": str(Path(__file__).with_name("counts.yml")),
            "warren_load_probe_services": 0,
            "warren_load_latency_seconds": 60,  # Warren needs up to 40 s to list a node as down
        }
        play = pool.submit(hosts.play, "load-small", 2, **settings, services=2, replicas=2)

        def is_under_load():
            return any('"latency"' in path.read_text() for path in tmp_path.glob("state/**/runs/*/status.json"))

        eventually(lambda: play.done() or is_under_load(), TIME_LIMIT, lambda: "latency")
        victim = max(WORKERS, key=lambda name: int(hosts.run(name, "pgrep --ns $$ --nslist net -cf '[s]him-runc'")))
        assert hosts.run(victim, strike) == ""
        said = play.result()

    results = json.loads((tmp_path / "results/latest/results.json").read_text())
    assert results["judgement"]["verdict"] == verdict
    assert results["measurements"]["workers"]["lost_names"] == [victim]
    assert victim in results["judgement"]["summary"]
    assert f"latency    Warren lists {victim} as down" in said
