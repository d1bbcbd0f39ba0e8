# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Containers that run for real, on hosts in network namespaces, and what becomes of them under a load test.

The workers are a test double of Warren's, which runs its containers through ctr (tests/support/container_worlds.py).
"""

from __future__ import annotations

import asyncio
import json
import os
import re
import signal
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.channel import Security, resolve
from ansible_collections.warren.load.plugins.module_utils.api.client import Client, detect_dialect
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.tests.support import container_worlds
from ansible_collections.warren.load.tests.support.container_worlds import Plays, plays
from ansible_collections.warren.load.tests.support.netns import Hosts, hosts, usable
from ansible_collections.warren.load.tests.support.plays import eventually

__all__ = ["hosts", "plays"]  # the fixtures
pytestmark = [
    pytest.mark.skipif(not usable(), reason="needs root on Linux, and network namespaces"),
    pytest.mark.skipif(not container_worlds.usable(), reason=container_worlds.WHY_NOT or "needs control groups"),
]
CTR = f"{container_worlds.CTR} --namespace warren"
PULL = f"images pull --plain-http {container_worlds.IMAGE} >/dev/null 2>&1; echo $?"
RUN = f"{CTR} run --detach --null-io {container_worlds.IMAGE}"
# For tests that act while latency is measured, and need to know which containers a host has at that moment.
SLOWLY = {"warren_load_latency_calls": 60, "warren_load_latency_rate": 5, "warren_load_probe_services": 0}


def verdicts(plays: Plays, *ids: str) -> list[str]:
    """Those of some objectives in the latest run."""
    rows = json.loads((plays.folder / "results/latest/results.json").read_text())["judgement"]["objectives"]
    return [row["verdict"] for objective in ids for row in rows if row["id"] == objective]


def test_what_runs_on_the_hosts_decides(plays: Plays, hosts: Hosts) -> None:
    # The image is pulled by somebody's container, which no run knows.
    assert hosts.run("worker-1", f"{CTR} {PULL}") == "0\n"
    assert hosts.run("worker-1", f"{RUN} nobodys") == ""
    others = f"{container_worlds.CTR} --namespace others"
    assert hosts.run("worker-1", f"{others} {PULL}") == "0\n"
    assert hosts.run("worker-1", f"{others} run --detach --null-io {container_worlds.IMAGE} strangers") == ""

    # An image that cannot be had before the load ends the run before anything is created.
    nobody_listens = {"warren_load_image_pull": "before", "warren_load_image": "127.0.0.1:1/none:latest"}
    said = plays.run("load-small", code=2, **nobody_listens)
    assert "worker-1: The image 127.0.0.1:1/none:latest cannot be pulled: " in said
    assert "create" not in json.loads((plays.folder / "results/latest/results.json").read_text())["measurements"]

    # Three of four containers die while latency is measured, and Warren replaces them before the cleanup looks.
    play = plays.start("load-small", **SLOWLY)
    plays.until_latency(play)
    ours = f"{CTR} tasks list --quiet | grep -v nobodys"
    assert hosts.run("worker-1", f"for id in $({ours} | head -3); do {CTR} tasks kill --signal KILL $id; done") == ""
    assert "3 containers on worker-1 ended with exit code 137" in plays.end(play, code=2)
    said = plays.report()
    assert "Warren replaced 3 of them" in said
    assert "Warren left 3 containers of the run on the hosts: 0 were running, 3 had exited; 3 were removed." in said
    results = json.loads((plays.folder / "results/latest/results.json").read_text())
    told = results["measurements"]["containers"]
    assert (told["running"], told["died"], told["left"], told["silent_hosts"]) == (1, 3, 0, 0)
    assert (told["warm"], told["cold"]) == (["worker-1"], [])
    assert verdicts(plays, "containers-running", "containers-died", "left-on-hosts") == ["fail", "fail", "pass"]
    assert hosts.run("worker-1", f"{CTR} containers list --quiet").split() == ["nobodys"]

    # A run is killed. What it had is removed by its journal, and what is nobody's because that is asked for.
    play = plays.start("load-small", **SLOWLY)
    plays.until_latency(play)
    os.killpg(play.pid, signal.SIGKILL)
    play.wait()
    # What Warren forgets when its worker is killed.
    assert hosts.run("worker-1", "pkill -KILL -f 'warren_simulator worker'") == ""
    assert len(hosts.run("worker-1", f"{CTR} tasks list --quiet").split()) == 5
    said = plays.run("cleanup", orphans="remove")
    assert "Earlier runs left 4 running and 0 stopped containers; 0 remain." in said
    assert "These containers belong to no service and no known run: nobodys running. They are being removed." in said
    assert hosts.run("worker-1", f"{CTR} containers list --quiet") == ""
    assert re.findall(r"-id (\S+)", hosts.run("worker-1", "ps -ww -C containerd-shim -o args")) == ["strangers"]


@pytest.mark.long
def test_the_containers_of_probes_are_not_counted_and_do_not_stay(plays: Plays, hosts: Hosts) -> None:
    probing = SLOWLY | {"warren_load_probe_services": 4}
    plays.end(plays.start("load-small", **probing), code=0)
    measured = json.loads((plays.folder / "results/latest/results.json").read_text())["measurements"]
    assert measured["latency"]["probes"]["created"] >= 4
    assert [measured["containers"][name] for name in ("running", "died", "left")] == [4, 0, 0]
    assert hosts.run("worker-1", f"{CTR} containers list --quiet") == ""

    play = plays.start("load-small", **probing)
    plays.until_latency(play)
    tasks = f"{CTR} tasks list --quiet"
    eventually(
        lambda: len(hosts.run("worker-1", tasks).split()) > 4, container_worlds.PATIENCE, lambda: "no probe runs"
    )
    os.killpg(play.pid, signal.SIGKILL)
    play.wait()
    plays.run("cleanup")
    assert hosts.run("worker-1", f"{CTR} containers list --quiet") == ""


@pytest.mark.long
def test_a_worker_starts_after_the_printed_token_has_expired(hosts: Hosts, tmp_path: Path) -> None:
    plays = Plays(hosts, tmp_path, os.environ.get("WARREN_BINARY", ""))
    with plays.up():
        (log,) = (tmp_path / "state").rglob("manager-1/log")
        log.write_text(re.sub(r"[0-9a-f]{64}", "0" * 64, log.read_text()))  # a token that the manager refuses
        hosts.run("worker-1", "pkill -KILL -f 'worker star[t]'")
        assert "changed worker-1: Start the worker" in plays.run("cluster-up")
        assert "changed worker-1: Start the worker" not in plays.run("cluster-up")


@pytest.mark.long
def test_what_runs_on_without_its_worker_or_its_containerd(hosts: Hosts, tmp_path: Path) -> None:
    plays = Plays(hosts, tmp_path)
    plays.settings["workers"] = 2
    with plays.up():
        # Warren replaces the containers of a lost worker, and forgets those that run there.
        plays.run("worker-loss", services=12, replicas=1, warren_load_create_rate=1, warren_load_fault_after=9)
        said = plays.report()
        assert re.search(
            r"Warren left (\d+) containers of the run on the hosts: \1 were running, 0 had exited; \1 were removed",
            said,
        )
        assert verdicts(plays, "containers-running", "containers-died") == ["pass", "pass"]
        told = json.loads((plays.folder / "results/latest/results.json").read_text())["measurements"]["containers"]
        assert told["never_ended"] == told["left_running"]
        here = dict.fromkeys(("worker-1", "worker-2"), f"{CTR} tasks list --quiet")
        assert [hosts.run(host, tasks) for host, tasks in here.items()] == ["", ""]

        # Warren reports what a worker's containerd ran when it ended.
        play = plays.start("load-small", **SLOWLY)
        plays.until_latency(play)
        (busy,) = [host for host, tasks in here.items() if hosts.run(host, tasks)]
        assert hosts.run(busy, "pkill -KILL -x containerd") == ""
        plays.end(play, code=2)
        assert f"containerd on {busy} did not answer until the end of the run" in plays.report()
        told = json.loads((plays.folder / "results/latest/results.json").read_text())["measurements"]["containers"]
        assert (told["silent_hosts"], told["left"], told["left_running"]) == (1, 4, 4)
        assert f"containerd on {busy} does not answer" in plays.run("diagnose", code=2)

        plays.run("cluster-up")  # which starts it again
        assert "Earlier runs left 4 running and 0 stopped containers; 0 remain." in plays.run("cleanup")
        assert hosts.run(busy, f"{CTR} containers list --quiet; ps -C containerd-shim -o args=") == ""


@pytest.mark.long
def test_images_that_do_not_run_beside_the_containers_of_others(plays: Plays, hosts: Hosts) -> None:
    def running() -> list[str]:
        return sorted(re.findall(r"(\S+) +\d+ +RUNNING", hosts.run("worker-1", f"{CTR} tasks list")))

    async def create_theirs(address: str) -> None:
        resolved = resolve(address, Security())
        request = message("CreateServiceRequest")(
            name="theirs", image=container_worlds.IMAGE, replicas=1, mode="replicated"
        )
        async with Client(address, resolved, await detect_dialect(address, resolved)) as client:
            await client.call("CreateService", request)

    asyncio.run(create_theirs(f"{hosts.there().hosts['manager-1'].address}:8080"))
    eventually(running, container_worlds.PATIENCE, lambda: "their container does not run")
    theirs = running()
    plays.settings |= {"services": 1, "replicas": 1, "warren_load_latency_calls": 10, "warren_load_allow_foreign": True}

    # Warren cannot pull the image: the run says why, and the line in the log is no trouble afterwards.
    said = plays.run("load-small", code=2, warren_load_image="127.0.0.1:1/none:latest")
    assert "containers exited or never started (3 attempts per requested container)" in f"{said} {plays.report()}"
    assert verdicts(plays, "containers-running") == ["fail"]
    assert re.search(r"worker-1 logged \d+ times: failed to pull image", plays.report())
    assert "✓ Containers are placed and run" in plays.run("diagnose", code=2)  # this worker serves no profiles

    # The process of the image ends at once.
    assert hosts.run("worker-1", f"{RUN} nobodys") == ""
    broken = container_worlds.write_image(plays.folder / "broken.tar", "exit 1")
    broken.replace(plays.settings["warren_load_image_archive"])
    plays.run("load-small", code=2, warren_load_await_deadline=30)
    assert "on worker-1 ended with exit code 1" in plays.report()
    assert verdicts(plays, "containers-running", "containers-died", "left-on-hosts") == ["fail", "fail", "pass"]

    # Containers of the crash loop that came and went between two phases are listed, too.
    said = plays.run("cleanup")
    assert [name for name, state in container_worlds.orphans(said).items() if state == "running"] == ["nobodys"]
    assert "Run this playbook with -e orphans=remove" in said
    assert running() == sorted([*theirs, "nobodys"])
    plays.run("cleanup", orphans="remove")
    assert running() == theirs
