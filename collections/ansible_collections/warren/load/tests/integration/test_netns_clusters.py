# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters on hosts in network namespaces, with the simulator, and with the Warren that WARREN_BINARY names."""

from __future__ import annotations

import json
import os
import re
import shutil
import signal
import socket
import subprocess
import tarfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.netns import netns_hosts
from ansible_collections.warren.load.tests.support.netns import Hosts, hosts, usable
from ansible_collections.warren.load.tests.support.plays import ROOT, eventually

__all__ = ["hosts"]  # the fixture
pytestmark = pytest.mark.skipif(not usable(), reason="needs root on Linux, and network namespaces")

REAL = os.environ.get("WARREN_BINARY", "")
PROGRAMS = [
    "simulator",
    pytest.param(REAL, marks=pytest.mark.skipif(not REAL, reason="WARREN_BINARY does not name a real Warren")),
]
TOKEN = re.compile(r"(?<!sha256 )\b[0-9a-f]{64}\b")


@dataclass
class Plays:
    """Runs the repository's playbooks on a test's own hosts; no output may ever show a token."""

    hosts: Hosts
    folder: Path
    binary: str

    def start(self, name: str, **settings: object) -> subprocess.Popen[str]:
        fixed: dict[str, object] = {
            "warren_load_netns_range": self.hosts.range,
            "warren_load_binary": self.binary,
            "warren_load_results_dir": str(self.folder / "results"),
            "warren_load_objectives_file": str(Path(__file__).parent / "counts.yml"),
            "confirm": True,
        }
        if self.binary == "simulator":
            fixed["warren_load_clock_factor"] = 10  # a worker is down after 3 s without a heartbeat
        words = ["ansible-playbook", "-i", "inventories/netns", f"playbooks/{name}.yml"]
        environment = os.environ | {
            "WARREN_LOAD_NETNS_DIRECTORY": self.hosts.directory,
            "WARREN_LOAD_NETNS_NAME": self.hosts.name,
            "XDG_STATE_HOME": str(self.folder / "state"),
        }
        return subprocess.Popen(
            [*words, "-e", json.dumps(fixed | settings)],
            cwd=ROOT,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )

    def __call__(self, name: str, code: int = 0, **settings: object) -> str:
        play = self.start(name, **settings)
        said, warned = play.communicate()
        print(said, warned)
        assert play.returncode == code, name
        assert "Traceback" not in said + warned
        assert not TOKEN.search(said + warned)
        return said


@pytest.fixture
def there(hosts: Hosts) -> Iterator[Hosts]:
    """What ends with the hosts is not left by a test that fails."""
    yield hosts
    netns_hosts.down(hosts.directory, hosts.name, str(ROOT / "inventories/netns"))


@pytest.mark.long
@pytest.mark.parametrize("binary", PROGRAMS)
def test_a_cluster_from_nothing_to_nothing(there: Hosts, tmp_path: Path, binary: str) -> None:
    plays = Plays(there, tmp_path, binary)
    plays("hosts-up", managers=1, workers=2)
    plays("cluster-up")
    assert "✗" not in plays("diagnose")
    load: dict[str, Any] = {
        "services": 2,
        "replicas": 2,
        "warren_load_latency_calls": 50,
        "warren_load_latency_seconds": 1,
    }
    if binary == "simulator":
        lose_a_worker(plays)
        load["warren_load_missing_workers"] = 50

    said = plays("load-small", **load)
    assert "4 of 4 containers running" in said
    assert "UNREACHABLE" not in said
    if binary == "simulator":
        assert f"{GONE} Run cleanup.yml later" in said
        report = (tmp_path / "results/latest/report.txt").read_text(encoding="utf-8")
        assert "1 of the 2 requested workers are ready (worker-2 is missing)" in " ".join(report.split())
    results = json.loads((tmp_path / "results/latest/results.json").read_text())
    assert results["measurements"]["cleanup"]["containers_left"] == 0
    assert not [
        path for path in (tmp_path / "results").rglob("*") if path.is_file() and b"PRIVATE" in path.read_bytes()
    ]
    for certificate in (tmp_path / "state").rglob("ca.crt"):
        assert certificate.stat().st_mode & 0o077 == 0
    if binary == "simulator":
        assert "worker-2 could not be reached, so Warren may still run there" in plays("cluster-down", code=2)
    else:
        plays("cluster-down")


GONE = "worker-2: the host cannot be reached (Host worker-2 does not exist: create it with the playbook hosts-up)."


def lose_a_worker(plays: Plays) -> None:
    """The host of one of two workers dies; returns when the cluster knows."""
    plays.hosts.kill("worker-2")

    def status() -> str:
        said = plays("cluster-status")
        return said if re.search(r"^worker-2 .*\bdown\b", said, re.MULTILINE) else ""

    said = eventually(status, 60.0, lambda: "worker-2 is down, 30 s after its last heartbeat")
    assert re.search(r"^manager-1 +\S+:8080 +yes +yes +\d+ MB ", said, re.MULTILINE)
    assert re.search(r"^worker-1 +worker +ready +-?\d+\.\d s ", said, re.MULTILINE)


@pytest.mark.long
@pytest.mark.skipif(not shutil.which("pgrep"), reason="pgrep not installed")
def test_three_managers_and_what_is_wrong_with_them(there: Hosts, tmp_path: Path) -> None:
    plays = Plays(there, tmp_path, "simulator")
    plays("hosts-up", managers=3, workers=2)
    assert set(re.findall(r"changed=(\d+)", plays("hosts-up", managers=3, workers=2))) == {"0"}
    plays("cluster-up")
    assert set(re.findall(r"changed=(\d+)", plays("cluster-up"))) == {"0"}
    there.run("worker-1", "kill $(pgrep -f hollow-workers)")
    there.run("manager-2", "kill -KILL $(pgrep -f 'manager join')")
    said = plays("diagnose", code=2)
    assert "The worker on worker-1 is not running." in said
    assert "The manager on manager-2 is not running." in said
    assert "manager-2 is not reachable on the API port." in said
    archive = re.findall(r"disk state: (\S+\.tar\.gz)", said)[0]
    with tarfile.open(archive) as packed:
        names = [Path(name).name for name in packed.getnames()]
    assert {"diagnosis.txt", "manager-1.tar.gz", "manager-2.tar.gz", "worker-1.tar.gz"} <= set(names)
    # The one that is gone joins again, and the worker comes back, and a host that has died meanwhile.
    there.kill("worker-2")
    lacks = "more workers are missing than the 0 that warren_load_missing_workers allows: repair them or raise it."
    assert lacks in plays("cluster-up", code=2, wipe=True)
    said = plays("load-small", code=2, services=2, replicas=2)
    assert GONE in said
    assert "Services Created: none" in said
    plays("hosts-up", managers=3, workers=2)
    plays("cluster-up", wipe=True)
    assert "✗" not in plays("diagnose")

    plays("cluster-down")
    said = plays("cluster-up", code=2)
    assert "cannot start on the data that an earlier start left in" in said
    assert "-e wipe=true" in said
    plays("cluster-down", wipe=True)
    assert there.run("manager-1", "find /var/lib/warren-load/host -name data") == ""


@pytest.mark.long
def test_a_port_that_is_taken_and_a_name_for_an_address(there: Hosts, tmp_path: Path) -> None:
    plays = Plays(there, tmp_path, "simulator")
    plays("hosts-up", managers=1, workers=0)
    there.serve("manager-1")  # on 7777
    said = plays("cluster-up", code=2, warren_load_http_address="127.0.0.1:7777")
    taken = r"manager-1 cannot start: \S+ \(process \d+\) listens on 127\.0\.0\.1:7777 already; give it another"
    assert re.search(taken, " ".join(said.split()))
    said = plays("cluster-up", code=2, warren_load_node_address="manager-1.internal")
    assert "Warren needs an IP address, not a host name: set this host's warren_load_node_address" in said
    assert there.run("manager-1", "ls /var/lib/warren-load/host 2>/dev/null | grep -c data").strip() == "0"


@pytest.mark.long
def test_a_second_controller_is_refused_before_warren_runs(hosts: Hosts, tmp_path: Path) -> None:
    """The first run has no claim yet, and the two share no state folder."""
    program = tmp_path / "warren"
    program.write_text(f"#!/bin/sh\ntouch {tmp_path}/asked\nexec sleep 600\n")
    program.chmod(0o755)
    first, second = Plays(hosts, tmp_path / "first", str(program)), Plays(hosts, tmp_path / "second", "simulator")
    second("hosts-up", managers=1, workers=1)
    try:
        with first.start("load-small") as run:
            try:
                eventually((tmp_path / "asked").exists, 240, lambda: "the first run does not start Warren")
                run.send_signal(signal.SIGSTOP)
                for name, confirm in (("load-small", False), ("cluster-down", False), ("cleanup", True)):
                    said = " ".join(second(name, code=2, confirm=confirm).split())
                    assert f"is in use by root@{socket.gethostname()}:{run.pid} (run " in said
            finally:
                run.kill()
        second("load-small", services=1, warren_load_latency_calls=10, warren_load_latency_seconds=1)
        assert hosts.run("manager-1", "find /var/lib/warren-load/host -name run.json") == ""
    finally:
        second("hosts-down")
