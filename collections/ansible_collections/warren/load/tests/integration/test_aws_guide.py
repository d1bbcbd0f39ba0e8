# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the manual's commands for AWS through to a verdict, with the real Warren and the shipped inventory.

The API is moto, and the instances are SSH hosts in network namespaces. Every command differs from the guide in this:

- /builds/warren is WARREN_BINARY, and pause.tar is a busybox image.
- The prompt is confirmed with -e, and the results go to the test's folder.
- The controller's public address is its address on the hosts' network.
- All instances share this machine's CPUs, so the loads are smaller and shorter, and timings are not judged.
- The hosts have no systemd or package mirror, so the test starts containerd in place of cluster-up.

Each test states what else it changes.
"""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest

from ansible_collections.warren.load.tests.support import container_worlds, documented, ssh_hosts
from ansible_collections.warren.load.tests.support.aws_api import Aws, aws
from ansible_collections.warren.load.tests.support.aws_instances import Instances, backed_by
from ansible_collections.warren.load.tests.support.clouds import Cloud, aws_environment, moto, needs
from ansible_collections.warren.load.tests.support.results_rules import results_problems

if TYPE_CHECKING:
    from collections.abc import Iterator

WARREN = os.environ.get("WARREN_BINARY", "")
WORKERS = 2
SERVICES = 5
UNTIMED = {"warren_load_objectives_file": str(Path(__file__).with_name("counts.yml")), "warren_load_latency_seconds": 2}
LOAD: dict[str, Any] = {**UNTIMED, "services": SERVICES, "warren_load_latency_calls": 100}
pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(not WARREN, reason="WARREN_BINARY does not name a real Warren"),
    pytest.mark.skipif(not shutil.which("nft"), reason="nft not installed"),
    pytest.mark.skipif(not container_worlds.usable(), reason=container_worlds.WHY_NOT or "needs control groups"),
    needs("amazon.aws", "boto3", "moto", "flask"),
]


def recipe(section: str) -> dict[str, list[str]]:
    """The commands of one of the guide's sections, in order, by playbook."""
    commands = documented.commands(documented.cloud_recipe(section), "ansible-playbook -i")
    return {Path(command[3]).stem: command for command in commands}


@dataclass
class Guide:
    """Runs the guide's commands on a fake account."""

    cloud: Cloud
    account: Aws
    instances: Instances

    def run(self, command: list[str], *, exit_code: int = 0, **changes: Any) -> str:
        paths = {"/builds/warren": WARREN, "pause.tar": self.cloud.folder / "pause.tar"}
        controller = self.instances.hosts.there().gateway
        ran = self.cloud.run(
            documented.adapted(command, paths), confirm="yes", warren_load_ssh_from=controller, **changes
        )
        assert ran.returncode == exit_code
        assert "Traceback" not in ran.output
        return ran.output

    def measurements(self) -> dict[str, Any]:
        folder = (self.cloud.folder / "results/latest").resolve()
        assert not results_problems(folder)
        return dict(json.loads((folder / "results.json").read_text(encoding="utf-8"))["measurements"])

    def hosts(self, role: str) -> list[str]:
        tag = {"Key": "warren-load-role", "Value": role}
        return [
            self.instances.running[instance["InstanceId"]]
            for instance in self.account.instances()
            if tag in instance["Tags"]
        ]

    def start_containerd(self) -> None:
        for host in self.hosts("worker"):
            container_worlds.start_containerd(self.instances.hosts, host)


@contextlib.contextmanager
def control_path_dir() -> Iterator[str]:
    """A folder for ssh's control sockets, whose paths must be short. Closes the connections on exit."""
    with tempfile.TemporaryDirectory(prefix="wl-ssh-") as folder:
        try:
            yield folder
        finally:
            for path in Path(folder).iterdir():
                subprocess.run(["ssh", "-O", "exit", "-S", path, "any"], capture_output=True, check=False)


@pytest.fixture
def guide(tmp_path: Path) -> Iterator[Guide]:
    names = [f"instance-{number}" for number in range(WORKERS + 2)]
    with contextlib.ExitStack() as stack:
        hosts = stack.enter_context(ssh_hosts.made(tmp_path, dict.fromkeys(names, "workers")))
        backend = stack.enter_context(moto(tmp_path))
        proxy, instances = stack.enter_context(backed_by(backend, hosts))
        address, account = stack.enter_context(aws(proxy))
        sockets = stack.enter_context(control_path_dir())
        cloud = Cloud(tmp_path, "aws", aws_environment(address) | {"ANSIBLE_SSH_CONTROL_PATH_DIR": sockets})
        ssh_hosts.make_key(tmp_path / "home/.ssh/id_ed25519")
        container_worlds.write_image(tmp_path / "pause.tar")
        yield Guide(cloud, account, instances)


def test_the_first_recipe_passes_with_real_workers(guide: Guide) -> None:
    commands = recipe("aws")
    assert list(commands) == ["hosts-up", "cluster-up", "load-small", "hosts-down"]
    before = guide.account.everything()

    guide.run(commands["hosts-up"])
    guide.start_containerd()
    guide.run(commands["cluster-up"])
    assert "Verdict: ✓ PASS" in guide.run(commands["load-small"], **LOAD)
    containers = guide.measurements()["containers"]
    assert (containers["running"], containers["died"], containers["left"]) == (SERVICES * 3, 0, 0)

    assert "Nothing of cluster-1 costs money any more." in guide.run(commands["hosts-down"])
    assert guide.account.everything() == before
    assert guide.instances.running == {}


def test_a_series_asks_the_cloud_as_often_as_a_single_playbook(guide: Guide) -> None:
    commands = recipe("aws")
    guide.run(commands["hosts-up"])
    requests = guide.account.requests
    requests.clear()
    hollow = {"warren_load_image_archive=pause.tar": "warren_load_worker_kind=hollow"}
    guide.run([hollow.get(word, word) for word in commands["cluster-up"]])
    once = requests["DescribeInstances"]
    repeat = [hollow.get(word, word).replace("load-small", "repeat") for word in commands["load-small"]]
    guide.run(repeat, runs=2, **LOAD)
    assert (len(list(guide.cloud.folder.rglob("results.json"))), requests["DescribeInstances"]) == (2, 2 * once)
    guide.run(commands["hosts-down"])


def test_the_100_worker_recipe_reaches_its_verdicts(guide: Guide) -> None:
    """With 2 workers instead of 100, and a search that stops at 8 services."""
    commands = recipe("100-nodes")
    assert list(commands) == ["hosts-up", "cluster-up", "load-custom", "capacity", "hosts-down"]
    before = guide.account.everything()

    guide.run(commands["hosts-up"], workers=WORKERS)
    guide.start_containerd()
    guide.run(commands["cluster-up"])
    assert "Verdict: ✓ PASS" in guide.run(commands["load-custom"], **UNTIMED, warren_load_latency_calls=100)
    measured = guide.measurements()
    assert list(measured["await"]["placement"].values()) == [6] * WORKERS
    assert (measured["containers"]["running"], measured["containers"]["left"]) == (6 * WORKERS, 0)

    # A search that stops at 8 services cannot tell whether the cluster carries the required size.
    output = guide.run(commands["capacity"], exit_code=2, **UNTIMED, warren_load_capacity_max=8)
    assert "Verdict: ? INCONCLUSIVE" in output
    capacity = guide.measurements()["capacity"]
    assert (capacity["holds"], capacity["fails_at"]) == (8, None)

    assert "Nothing of cluster-1 costs money any more." in guide.run(commands["hosts-down"])
    assert guide.account.everything() == before
    assert guide.instances.running == {}
