# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a worker does in containerd: Warren's own, and the test double of tests/support/container_worlds.py."""

from __future__ import annotations

import json
import os
import typing as t
from collections.abc import Iterator
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.channel import Security
from ansible_collections.warren.load.plugins.module_utils.api.cluster import Manager
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.tests.support import container_worlds
from ansible_collections.warren.load.tests.support.container_worlds import IMAGE, Plays
from ansible_collections.warren.load.tests.support.netns import Hosts, hosts, usable
from ansible_collections.warren.load.tests.support.plays import eventually
from ansible_collections.warren.load.tests.support.worlds import Api, real

__all__ = ["hosts"]  # the fixture
pytestmark = [
    pytest.mark.skipif(not usable(), reason="needs root on Linux, and network namespaces"),
    pytest.mark.skipif(not container_worlds.usable(), reason=container_worlds.WHY_NOT or "needs control groups"),
]
PATIENCE = 240.0  # seconds: only a worker that does something else takes them
CTR = f"{container_worlds.CTR} --namespace warren"
ENDED = (
    "complete",
    "failed",
)  # v1.6.0 and the test double say the first of a container that was killed, b16caca the second


class Cluster(t.NamedTuple):
    """A manager, whose API this is, and worker-1 on a host with a containerd of its own."""

    api: Api
    hosts: Hosts

    def tasks(self) -> dict[str, str]:
        """What containerd on the worker's host runs: RUNNING or STOPPED, by container."""
        lines = self.hosts.run("worker-1", f"{CTR} tasks list").splitlines()[1:]
        return {line.split()[0]: line.split()[2] for line in lines}

    def records(self, service: str) -> dict[str, t.Any]:
        """Warren's containers of a service, by id."""
        return {record.id: record for record in self.api.read("ListContainers", service_id=service).containers}

    def eventually(self, check: t.Callable[[], t.Any]) -> t.Any:
        """The first true result; the worker's log where there is none."""
        logs = f"cat {self.hosts.folder}/state/*/*/worker-1/log | tail -n 30"
        return eventually(check, PATIENCE, lambda: f"{self.tasks()}\n{self.hosts.run('worker-1', logs)}")


def warren() -> str:
    """The path of a real Warren; skips the test if there is none."""
    return os.environ.get("WARREN_BINARY") or pytest.skip("WARREN_BINARY does not name a real Warren")


@pytest.fixture(params=["simulator", "real"])
def cluster(request: pytest.FixtureRequest, hosts: Hosts, tmp_path: Path) -> Iterator[Cluster]:
    """A cluster of its own."""
    path = warren() if request.param == "real" else ""
    dialect = real(path).dialect if path else Dialect.CONTAINERS
    plays = Plays(hosts, tmp_path, path)
    with plays.up():
        address = hosts.there().hosts["manager-1"].address
        security = Security(mode="plaintext")
        if dialect is Dialect.CONTAINERS:
            (ca_file,) = tmp_path.glob("state/*/ca.crt")
            security = Security(mode="tls", ca_file=str(ca_file))
        api = Api([Manager("manager-1", f"{address}:8080", f"{address}:7946")], security, dialect)
        try:
            yield Cluster(api, hosts)
        finally:
            api.close()


def test_what_a_worker_does_in_containerd(cluster: Cluster) -> None:
    made = cluster.api.write("CreateService", name="real", image=IMAGE, mode="replicated", replicas=2).service

    def running() -> set[str]:
        return {container for container, state in cluster.tasks().items() if state == "RUNNING"}

    def reported() -> set[str]:
        return {record.id for record in cluster.records(made.id).values() if record.actual_state == "running"}

    # A container has the name of its record.
    first = cluster.eventually(lambda: len(running()) == 2 and running() == reported() and running())

    # One that dies is noticed and replaced; its task stays.
    killed = min(first)
    assert cluster.hosts.run("worker-1", f"{CTR} tasks kill --signal KILL {killed}") == ""
    cluster.eventually(lambda: cluster.records(made.id)[killed].actual_state in ENDED)
    second = cluster.eventually(lambda: len(running()) == 2 and running() == reported() and running())
    assert killed not in second
    assert cluster.tasks()[killed] == "STOPPED"

    # One that is to stop goes with its task, though its process does not listen to SIGTERM.
    cluster.api.write("UpdateService", id=made.id, replicas=1)
    (last,) = cluster.eventually(lambda: len(running()) == 1 and running())
    (ended,) = second - {last}
    cluster.eventually(lambda: ended not in cluster.tasks())
    cluster.eventually(lambda: ended not in cluster.hosts.run("worker-1", f"{CTR} containers list --quiet"))

    # What runs does so without the worker, and without a record.
    assert cluster.hosts.run("worker-1", "pkill -KILL -f '[w]orker start'") == ""
    cluster.api.write("DeleteService", id=made.id)
    assert running() == {last}


def test_a_killed_container_is_counted(hosts: Hosts, tmp_path: Path) -> None:
    """On the containerd that is first on PATH. test_containers.py in integration/ does this with the test double."""
    plays = Plays(hosts, tmp_path, warren())
    with plays.up():
        print(hosts.run("worker-1", "ctr version"))
        play = plays.start("load-small", warren_load_latency_calls=100, warren_load_latency_rate=5)
        plays.until_latency(play)
        killed = hosts.run("worker-1", f"{CTR} tasks list --quiet 2>/dev/null").split()[0]
        hosts.run("worker-1", f"{CTR} tasks kill --signal KILL {killed}")
        said = plays.end(play, code=2)
    results = json.loads((tmp_path / "results/latest/results.json").read_text())
    measured = results["measurements"]
    assert "1 container on worker-1 ended with exit code 137" in said
    assert (measured["containers"]["died"], measured["containers"]["left"]) == (1, 0)
    assert measured["containers"]["unreadable"] == measured["resources"]["unreadable"] == []
    assert {row["id"]: row["verdict"] for row in results["judgement"]["objectives"]}["containers-died"] == "fail"
