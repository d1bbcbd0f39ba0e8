# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a short load test costs beside the release, over SSH with sudo and 50 ms of round trip.

One host is the manager and the generator, and the others are real workers. The release starts each cluster, and is
the first to use it: it cannot read the firewall once the checkout has rewritten that.

Needs root, Linux, sshd, containerd and WARREN_BINARY (v1.6.0).
"""

from __future__ import annotations

import json
import os
import statistics
import subprocess
import sys
import tempfile
import typing as t
from pathlib import Path

import pytest

from ansible_collections.warren.load.tests.benchmark import slow_link
from ansible_collections.warren.load.tests.benchmark.cpu_meter import CpuMeter
from ansible_collections.warren.load.tests.benchmark.goals import NOT_AT_HAND, Limit
from ansible_collections.warren.load.tests.benchmark.playbooks import SHORT_RUN, machine
from ansible_collections.warren.load.tests.benchmark.releases import (
    RELEASE,
    Figures,
    both_sides,
    judge,
    plain_environment,
)
from ansible_collections.warren.load.tests.support import container_worlds, ssh_hosts

MANAGER = "manager-1"
FEW, MANY = 10, 25
LOAD = SHORT_RUN | {"services": 2, "replicas": 1, "warren_load_latency_calls": 40}
FIRST_BYTES, LATER_BYTES = "kB sent to a worker in the first run", "kB sent to a worker in a later run"
SESSIONS, CPU = "SSH sessions to the generator", "CPU on {} hosts (s)"
LIMITS = {
    FIRST_BYTES: Limit(1.0, goal=1.0),
    LATER_BYTES: Limit(0.05, goal=0.05),
    SESSIONS: Limit(0.5, goal=0.5),
    CPU.format(FEW): Limit(0.6, goal=0.5),
    CPU.format(MANY): Limit(0.6, goal=0.5),
}


class Cost(t.NamedTuple):
    cpu: float
    kilobytes: float
    sessions: int


class Cluster:
    def __init__(self, hosts: ssh_hosts.SshHosts, link: slow_link.SlowLink, meter: CpuMeter) -> None:
        self._hosts, self._link, self._meter = hosts, link, meter
        self._workers: list[str] = []
        self._settings = {
            "warren_load_binary": os.environ["WARREN_BINARY"],
            "warren_load_image_archive": str(container_worlds.write_image(hosts.folder / "pause.tar")),
        }

    def grow(self, count: int, tree: Path) -> None:
        """Start Warren on ``count`` hosts."""
        hosts, names = self._hosts, [f"worker-{number}" for number in range(1, count)]
        hosts.start({MANAGER: "managers"} | dict.fromkeys(names, "workers"))
        for name in names[len(self._workers) :]:
            container_worlds.start_containerd(hosts, name)
        self._workers = [hosts.there().hosts[name].address for name in names]
        for host in hosts.there().hosts.values():
            self._link.serve(host.address, host.pid)
        inventory = hosts.inventory / "hosts.json"
        groups = json.loads(inventory.read_bytes())
        inventory.write_text(json.dumps(groups | {"generators": {"hosts": {MANAGER: {}}}}))
        self.play(tree, "cluster-up", {"wipe": True})

    def play(self, tree: Path, name: str = "load-small", settings: dict[str, object] = LOAD) -> Cost:
        words = [f"-i{self._hosts.inventory}", f"playbooks/{name}.yml", f"-e{json.dumps(self._settings | settings)}"]
        self._link.sent.clear()
        cpu, sessions = self._meter.seconds(), self._sessions()
        done = subprocess.run(
            [sys.executable, "-m", "ansible", "playbook", *words],
            cwd=tree,
            env=plain_environment() | {"XDG_STATE_HOME": str(self._hosts.folder / "state")},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
        if done.returncode:
            sys.exit(f"{name} ended with {done.returncode} in the {tree.name}:\n{done.stdout[-3000:]}")
        sent = statistics.median(self._link.sent[address] for address in self._workers)
        return Cost(self._meter.seconds() - cpu, sent / 1000, self._sessions() - sessions)

    def _sessions(self) -> int:
        return self._hosts.run(MANAGER, "cat /run/host/log").count("Starting session")


def measure(cluster: Cluster, trees: tuple[Path, Path]) -> list[Figures]:
    """Return the figures of each side."""
    release, checkout = trees
    cluster.grow(FEW, release)
    few = [[cluster.play(tree) for _run in range(2)] for tree in trees]
    cluster.play(checkout, "cluster-down", {})
    cluster.grow(MANY, release)
    many = [cluster.play(tree) for tree in (release, checkout, checkout)][::2]  # one run gives the new hosts a tree
    return [
        {
            FIRST_BYTES: first.kilobytes,
            LATER_BYTES: later.kilobytes,
            SESSIONS: later.sessions,
            CPU.format(FEW): later.cpu,
            CPU.format(MANY): on_many.cpu,
        }
        for (first, later), on_many in zip(few, many, strict=True)
    ]


def main() -> int:
    if not (os.environ.get("WARREN_BINARY") and container_worlds.usable()):
        print("skipped: this needs root, Linux, containerd and WARREN_BINARY")
        return NOT_AT_HAND
    print(machine(), flush=True)
    link = slow_link.SlowLink()
    meter = CpuMeter()
    try:
        with (
            both_sides(RELEASE) as trees,
            tempfile.TemporaryDirectory(prefix="wl-") as folder,
            ssh_hosts.made(Path(folder), {MANAGER: "managers"}, ansible_port=slow_link.PORT) as hosts,
        ):
            before, after = measure(Cluster(hosts, link, meter), trees)
    except pytest.skip.Exception as reason:
        print(f"skipped: {reason}")
        return NOT_AT_HAND
    return int(not judge(before, after, LIMITS, RELEASE))


if __name__ == "__main__":
    sys.exit(main())
