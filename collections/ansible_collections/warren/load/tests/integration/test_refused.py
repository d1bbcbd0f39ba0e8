# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What cannot end well is refused: one sentence with the remedy, exit code 2, and nothing touched.

Each way that such sentences take to the user has one play here. What each setting, file and host is refused for is
tested on the function that says it: see the unit tests of cluster_facts, fault_plans, disk_checks, judge and fitness.
"""

from __future__ import annotations

import asyncio
import itertools
import json
import os
import shutil
import sys
import time
import xml.etree.ElementTree as ET
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.errors import WarrenError
from ansible_collections.warren.load.plugins.module_utils.generator.phases import preflight
from ansible_collections.warren.load.plugins.module_utils.generator.phases.runner import connect, error_message
from ansible_collections.warren.load.plugins.module_utils.node.state import lock, state_folder
from ansible_collections.warren.load.tests.support import netns
from ansible_collections.warren.load.tests.support.worlds import Program, World, real, simulator

from .conftest import Sandbox

# What the collection's modules take by default.
CONNECTION: dict[str, Any] = {
    "dialect": "auto",
    "tls": "auto",
    "ca_file": None,
    "tls_name": "localhost",
    "client_cert_file": None,
    "client_key_file": None,
    "pin_file": None,
    "follow_unlisted": False,
}


def files(folder: Path) -> set[str]:
    """What lies in a folder, besides what a look at a cluster leaves: guards of locks, markers, and pins."""
    found = {str(path.relative_to(folder)) for path in folder.rglob("*") if path.is_file()}
    return {name for name in found if not name.endswith((".guard", "pin", state_folder.MARKER))}


def refused(sandbox: Sandbox, playbook: str = "load-small", *arguments: str, late: bool = False, **how: Any):
    """Runs a playbook that must end with exit code 2, and leave every process and file as they were.

    The lines of the first failure. A report for CI (junit.xml) is written all the same, but no folder for the run.
    A ``late`` refusal comes after the generator has been set up, which keeps its tree of code.
    """
    processes, state = sandbox.processes(), files(sandbox.state)
    done = sandbox.play_unattended(playbook, *arguments, **how)
    assert done.returncode == 2
    assert "Traceback" not in done.stdout
    assert "is undefined" not in done.stdout
    assert sandbox.processes() == processes
    assert {name for name in files(sandbox.state) if not (late and name.startswith(".code/"))} == state
    if sandbox.results.is_dir():
        assert {path.name for path in sandbox.results.iterdir()} <= {"junit.xml"}
    lines = done.stdout[done.stdout.index("FAILED ") :].splitlines()[1:]
    return [line.strip() for line in itertools.takewhile(lambda line: line.startswith("  "), lines)]


# --- without a cluster ------------------------------------------------------------------------------------------------


def test_wrong_settings(sandbox: Sandbox) -> None:
    """All of them at once, by the check that every playbook begins with."""
    wrong = {
        "scale": "huge",
        "services": "x",
        "replicas": 0,
        "service": 5,
        "warren_load_servcies": 5,
        "services_file": "/nowhere.yml",
        "warren_load_tls": "yes please",
        "warren_load_fault": "explode",
    }
    told = refused(sandbox, "leader-loss", **wrong)
    fault = told.pop(5)
    assert told == [
        "There is no variable warren_load_servcies: did you mean warren_load_services?",
        "warren_load_scale is 'huge': choose one of small, medium, large, massive, custom.",
        "warren_load_tls is 'yes please': choose one of auto, plaintext, tls.",
        "warren_load_services is 'x': it must be a whole number, 1 to 100000.",
        "warren_load_replicas is '0': it must be a whole number, 1 to 10000.",
        "warren_load_services_file /nowhere.yml is not a file on the controller: give a file with a list of services, "
        "such as - {image: docker.io/library/nginx:alpine, replicas: 3}.",
        "There is no variable service: did you mean services?",
        "If it is your own variable, set it in the inventory instead.",
    ]
    assert fault.startswith("warren_load_fault is 'explode': choose one of kill, restart, power_loss, pause, ")


@pytest.mark.long
def test_what_the_controller_alone_can_tell(sandbox: Sandbox) -> None:
    """Results that could not be written, and objectives that cannot be read."""
    (sandbox.folder / "a-file").touch()
    where = f"{sandbox.folder}/a-file/results"
    nowhere = sandbox.folder / "nowhere.yml"
    first, second = refused(sandbox, warren_load_results_dir=where, warren_load_objectives_file=str(nowhere))
    assert first.startswith(f"warren_load_results_dir is {where}, but nothing can be written to")
    assert first.endswith("choose another folder, or make that one writable.")
    assert second == (
        f"warren_load_objectives_file is {nowhere}, which is not a file: correct the path, or leave it out."
    )


def test_a_run_that_would_send_no_load(sandbox: Sandbox) -> None:
    """It ended with exit code 0 and a green junit.xml. Where no task runs, Ansible's exit code is 0 all the same."""
    (sandbox.results).mkdir(parents=True, exist_ok=True)
    (sandbox.results / "latest").symlink_to("an-earlier-run")
    (told,) = refused(sandbox, "load-small", "--limit", "manager-1")
    assert told.startswith("--limit manager-1 leaves out the host that sends the load, localhost, so nothing")
    sandbox.play_unattended("load-small", "--start-at-task", "no such task")
    (case,) = ET.parse(sandbox.results / "junit.xml").getroot().iter("testcase")
    error = case.find("error")
    assert error is not None
    assert "No load was sent" in str(error.get("message"))


def test_a_cluster_without_its_managers(sandbox: Sandbox) -> None:
    """In the environment of somebody with other callbacks and another strategy, neither of which our plays need."""
    others = {
        "ANSIBLE_CALLBACK_PLUGINS": str(sandbox.folder),
        "ANSIBLE_STRATEGY": "free",
    }
    (told,) = refused(sandbox, "cluster-up", "--limit", "localhost", environment=others)
    assert told.startswith("--limit localhost leaves out manager-1. The playbooks need all managers and the generator")


@pytest.mark.long
def test_a_generator_that_lacks_its_libraries_and_has_no_way_to_them(sandbox: Sandbox) -> None:
    nowhere = {"PIP_NO_INDEX": "1", "PIP_FIND_LINKS": "", "PIP_CONFIG_FILE": "/dev/null", "PIP_EXTRA_INDEX_URL": ""}
    told, command = refused(
        sandbox, generator_requirements=["a-library-that-nobody-has"], environment=nowhere, late=True
    )
    assert told.startswith("There is no wheel of a-library-that-nobody-has for Python ")
    assert told.endswith("and name the folder in warren_load_wheels, or install them for Ansible's Python:")
    assert command.endswith("python -m pip install a-library-that-nobody-has")


def test_a_cluster_that_somebody_tests(sandbox: Sandbox) -> None:
    """Before anything of it is started or used. The lock is that of a run which this very process holds."""
    held = lock.new_lock("sandbox", "20261123-120102-4f1a", 600, time.time(), os.getpid())
    lock.acquire(f"{sandbox.state}/sandbox/locks/sandbox.json", held, time.time())
    (told,) = refused(sandbox)
    assert told.startswith(f"Cluster sandbox is in use by {held.owner} (run {held.run_id}, since ")
    assert told.endswith(f"wait for that run to end, or stop its process {os.getpid()}.")


# --- a cluster that is there ------------------------------------------------------------------------------------------


def program_of(kind: str, dialect: Dialect) -> Program:
    """The simulator, or the real Warren that WARREN_BINARY names if it is of that dialect."""
    if kind == "simulator":
        return simulator(dialect)
    path = os.environ.get("WARREN_BINARY")
    if not path:
        pytest.skip("WARREN_BINARY does not name a real Warren")
    program = real(path)
    if program.dialect is not dialect:
        pytest.skip("WARREN_BINARY is of the other dialect")
    return program


@pytest.fixture(scope="module", params=["simulator", "real"])
def secure(request: pytest.FixtureRequest) -> Iterator[World]:
    """A cluster of one manager that speaks TLS, with two workers."""
    with World(program_of(request.param, Dialect.CONTAINERS)) as world, world.fleet(2, "--prefix", "node-") as fleet:
        fleet.wait_registered()
        yield world


@pytest.fixture(scope="module", params=["simulator", "real"])
def plain(request: pytest.FixtureRequest) -> Iterator[World]:
    """A cluster of three managers that speaks plaintext, without workers."""
    with World(program_of(request.param, Dialect.TASKS)) as world:
        yield world


@pytest.fixture(scope="module")
def stranger() -> Iterator[World]:
    """Another cluster. Its manager is called manager-1, too."""
    with World(simulator(Dialect.CONTAINERS)) as world:
        yield world


def services(world: World) -> list[str]:
    return [service.name for service in world.api.call(world.first.name, "ListServices").services]


@dataclass
class Asked:
    """Module preflight's own work, without Ansible: its options are those of a run on the cluster's first manager."""

    world: World

    def refusal(self, security: dict[str, Any] | None = None, **options: Any) -> list[str]:
        """The sentences with which the cluster is refused; its services stay as they are."""
        first = {"name": self.world.first.name, "api_address": self.world.first.api_address}
        params = {**CONNECTION, "managers": [first], **(security or {})}
        before = services(self.world)
        with pytest.raises((WarrenError, ValueError)) as caught:
            asyncio.run(preflight.run(lambda: connect(params), preflight.Options(**options)))
        assert services(self.world) == before
        return error_message(caught.value).splitlines()


def test_a_wrong_ca(secure: World, stranger: World) -> None:
    (told,) = Asked(secure).refusal({"ca_file": str(stranger.first.ca_file)})
    assert told.startswith(f"The certificate of {secure.first.api_address} does not match the CA file ")
    assert "set warren_load_ca_file to that file" in told


def test_plaintext_to_a_server_with_tls(secure: World) -> None:
    address = secure.first.api_address
    assert Asked(secure).refusal({"tls": "plaintext"}) == [
        f"{address} speaks TLS, but plaintext was asked for: set warren_load_tls to tls or auto."
    ]


def test_an_image_that_real_workers_could_never_pull(secure: World) -> None:
    (told,) = Asked(secure).refusal(image="nginx")
    assert told.startswith("warren_load_image is 'nginx', which names no registry")


@pytest.mark.long
def test_everything_that_is_wrong_with_a_cluster_at_once(secure: World, stranger: World, sandbox: Sandbox) -> None:
    """By a whole playbook: a worker less than the inventory has, a manager of another cluster, and foreign services."""
    here = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    nodes = {**secure.nodes, "stranger": stranger.first}
    managers = {
        name: {"warren_load_api_address": node.api_address, "warren_load_raft_address": node.raft_address, **here}
        for name, node in nodes.items()
    }
    workers = {f"node-{number}": here for number in (1, 2, 3)}
    groups = {"managers": managers, "workers": workers, "generators": {"localhost": here}}
    inventory = sandbox.folder / "listed.json"
    listed = {"all": {"children": {name: {"hosts": hosts} for name, hosts in groups.items()}}}
    inventory.write_text(json.dumps(listed), encoding="utf-8")
    with secure.service(1) as service:
        before = services(secure)
        missing, other, foreign = refused(sandbox, inventory=inventory, late=True)
        assert services(secure) == before
    assert missing == (
        "Only 2 of the 3 requested workers are ready (node-3 is missing): start the others, take them out of the "
        "inventory's group workers, lower warren_load_workers, or raise warren_load_missing_workers if their hosts "
        "are unreachable."
    )
    # Only what they know of each other tells the two managers apart.
    assert other.startswith(f"Manager stranger ({stranger.first.api_address}) belongs to another cluster")
    assert foreign == (
        f"The cluster has 1 service that no load test created ({service.name}), which a load test would disturb: set "
        "warren_load_allow_foreign to run anyway."
    )


def test_no_worker(plain: World) -> None:
    """What the guide calls 'No workers registered'."""
    assert Asked(plain).refusal() == [
        "No worker is registered, so containers would never run: start workers (warren worker start), or set "
        "warren_load_workers to start hollow workers, which need no container runtime."
    ]


def test_tls_to_a_server_with_plaintext(plain: World) -> None:
    address = plain.first.api_address
    assert Asked(plain).refusal({"tls": "tls"}) == [
        f"{address} speaks plaintext, but TLS was asked for: set warren_load_tls to plaintext or auto."
    ]


def test_no_leader(plain: World) -> None:
    """Last of these, since it costs the cluster two of its three managers."""
    for node in list(plain.nodes.values())[1:]:
        node.process.stop(9)
    plain.eventually(
        lambda: not plain.api.call(plain.first.name, "GetClusterInfo").leader_id, 10, "the last manager has no leader"
    )
    (told,) = Asked(plain).refusal(leader_timeout=1)
    assert told.startswith(
        "The cluster has no leader: no manager reported a leader within 1 s, and of the cluster's 3 managers, "
    )
    assert told.endswith("check that a majority of its managers is running.")


# --- no cluster that answers ------------------------------------------------------------------------------------------


@pytest.mark.long
def test_nobody_answers(sandbox: Sandbox) -> None:
    """Only an address is known."""
    (said,) = refused(sandbox, inventory="static", warren_load_endpoint="127.0.0.1:1", late=True)
    assert said.startswith("No manager can be reached: nothing answers at 127.0.0.1:1 (Connection refused)")
    assert "firewall" in said
    assert "start the cluster" not in said


@pytest.mark.long
@pytest.mark.parametrize(
    ("own", "remedy"),
    [
        (
            {"ansible_connection": "local", "ansible_python_interpreter": "{{ inventory_dir }}/python"},
            "No manager process runs for manager-9: start it with warren cluster init, or with the playbook "
            "cluster-up and warren_load_binary (",
        ),
        ({"ansible_connection": "local", "ansible_python_interpreter": "/missing"}, "No manager can be reached"),
        (
            {"ansible_connection": "ssh", "ansible_host": "127.0.0.1", "ansible_port": 1},
            "Ansible cannot log in to manager-9 either: start the machine (for a Lima VM, run limactl start "
            "manager-9), or correct its ansible_host.",
        ),
    ],
)
def test_nobody_answers_of_an_inventory(sandbox: Sandbox, own: dict[str, Any], remedy: str) -> None:
    """What the guide calls 'Warren manager process not running' and 'Manager VM not running'."""
    if own["ansible_connection"] == "ssh" and not shutil.which("ssh"):
        pytest.skip("there is no ssh here")
    if own["ansible_connection"] == "local" and not netns.usable():
        pytest.skip("needs root on Linux, and namespaces")
    python = sandbox.folder / "python"  # it does not see the managers of other tests
    python.write_text(f'#!/bin/sh\nexec unshare -pf --mount-proc {sys.executable} "$@"\n', encoding="utf-8")
    python.chmod(0o755)
    inventory = sandbox.folder / "hosts.json"
    hosts = {"manager-9": {"warren_load_api_address": "127.0.0.1:1", **own}}
    inventory.write_text(json.dumps({"all": {"children": {"managers": {"hosts": hosts}}}}), encoding="utf-8")
    (told,) = refused(sandbox, inventory=inventory, late=True)
    assert remedy in told


def test_this_machine_does_not_become_root_where_a_group_says_so_of_all(sandbox: Sandbox) -> None:
    """What all hosts of an inventory have in common is about those that somebody logs in to."""
    here = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    everywhere = {"ansible_become": True, "ansible_become_exe": "/usr/bin/missing", "warren_load_sandbox": False}
    groups = {"generators": {"hosts": {"localhost": here}}}
    inventory = sandbox.folder / "hosts.json"
    inventory.write_text(json.dumps({"all": {"vars": everywhere, "children": groups}}), encoding="utf-8")
    endpoint = f"127.0.0.1:{sandbox.port_base}"
    (line, *_more) = refused(sandbox, "cluster-status", inventory=inventory, warren_load_endpoint=endpoint)
    assert endpoint in line
