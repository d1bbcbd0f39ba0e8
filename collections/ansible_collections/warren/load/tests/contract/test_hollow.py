# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Our hollow workers against the world's managers: they must be workers in every respect that a manager sees."""

from __future__ import annotations

import collections
import contextlib
import signal
import time

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.tests.support.worlds import (
    READY,
    TOKEN,
    Fleet,
    Process,
    World,
    follower_of,
    refusal,
    simulator,
)


def nodes(world: World) -> dict[str, str]:
    """Status by id."""
    return {node.id: node.status for node in world.api.read("ListNodes").nodes}


def forget(world: World, count: int, prefix: str) -> None:
    for number in range(1, count + 1):
        world.api.write("RemoveNode", id=f"{prefix}{number}")


def states(world: World, service_id: str) -> dict[tuple[str, str], int]:
    return dict(collections.Counter((r.desired_state, r.actual_state) for r in world.containers(service_id)))


def test_a_fleet_runs_stops_and_lets_go(world: World) -> None:
    """Running, scaled down (records deleted), quiet for the purge, gone on SIGTERM."""
    prefix = "fleet-"
    with world.fleet(4, "--prefix", prefix, "--repair", "stop-reports") as fleet, world.service(6) as service:
        fleet.wait_registered()
        assert [nodes(world)[f"{prefix}{number}"] for number in (1, 2, 3, 4)] == ["ready"] * 4
        world.eventually(
            lambda: states(world, service.id) == {("running", "running"): 6},
            5 + 3 + 5,
            "all run: scheduler, poll, heartbeat",
        )
        record = world.containers(service.id)[0]
        assert record.runtime_container_id == record.id  # as a real worker's

        world.api.write("UpdateService", id=service.id, replicas=2)
        world.eventually(
            lambda: states(world, service.id) == {("running", "running"): 2},
            5 + 3 + 5 + 10,
            "stopped records are deleted",
        )

        world.api.write("DeleteService", id=service.id)
        fleet.process.signal(signal.SIGUSR1)
        world.eventually(lambda: fleet.stats()["quiet"], 0, "quiet")
        # One with states may still be on its way; no worker sends its next before the last was answered.
        sent = fleet.stats()["heartbeats"]["sent"]
        world.eventually(lambda: fleet.stats()["heartbeats"]["sent"] >= sent + 2 * fleet.count, 3 * 5, "heartbeats")
        for container in world.containers(service.id):
            world.api.write("UpdateContainerStatus", container_id=container.id, actual_state="failed")
        world.stays(
            lambda: not any(actual == "running" for _desired, actual in states(world, service.id)),
            6,
            "nobody says running",
        )
        fleet.process.signal(signal.SIGUSR2)
        world.eventually(lambda: not fleet.stats()["quiet"], 0, "loud")
        check_bookkeeping(fleet)
        assert fleet.stop() == 0
        forget(world, 4, prefix)


def check_bookkeeping(fleet: Fleet) -> None:
    stats = fleet.stats()
    assert (stats["nodes"], stats["registered"]) == (4, 4)
    assert stats["heartbeats"]["sent"] >= 4
    assert stats["polls"]["sent"] > stats["heartbeats"]["sent"]
    assert stats["missed_deadlines"] == 0, stats["errors"]
    assert stats["errors"] == {}
    assert stats["rss_bytes"] > 1 << 20
    assert abs(stats["time"] - time.time()) < 10


def test_heartbeats_with_changes_only(world: World) -> None:
    """The seed lets the first container fail and all others run: it is replaced, stopped, reported and deleted."""
    prefix = "changes-"
    flags = ("--prefix", prefix, "--heartbeats", "changes", "--fail-fraction", "0.3", "--seed", "91")
    with world.fleet(2, *flags, "--repair", "stop-reports") as fleet, contextlib.ExitStack() as stack:
        fleet.wait_registered()  # first: the seed is for the node with the smaller id
        service = stack.enter_context(world.service(3))
        # The reconciler can turn the failed record before a poll sees it.
        failed = {("running", "failed"), ("shutdown", "failed"), ("shutdown", "complete")}
        world.eventually(lambda: failed & states(world, service.id).keys(), 5 + 3 + 5, "one fails")
        world.eventually(
            lambda: states(world, service.id).get(("running", "running")) == 3, 5 + 3 + 5 + 5, "another takes its place"
        )
        world.eventually(lambda: len(world.containers(service.id)) == 3, 10 + 3 + 5 + 10, "the failed one is gone")
        assert fleet.stats()["mode"] == "changes"
        assert fleet.stats()["errors"] == {}
        assert fleet.stop() == 0
        forget(world, 2, prefix)


def test_a_killed_fleet_leaves_its_nodes_ready_until_they_are_missed(world: World) -> None:
    prefix = "killed-"
    with world.fleet(1, "--prefix", prefix) as fleet:
        fleet.wait_registered()
        assert fleet.process.stop(signal.SIGKILL) == -signal.SIGKILL
        assert nodes(world)[f"{prefix}1"] == "ready"
        forget(world, 1, prefix)


@pytest.mark.tasks
def test_a_fleet_sent_to_a_follower_registers_with_the_leader(world: World) -> None:
    addresses = ",".join(f"{node.raft_address}={node.api_address}" for node in world.nodes.values())
    follower = world.nodes[follower_of(world)]
    flags = ("--prefix", "moved-", "--manager", follower.api_address, "--managers", addresses)
    with world.fleet(3, *flags) as fleet:
        fleet.wait_registered()
        world.eventually(lambda: fleet.stats().get("registered") == 3, 0, "all are registered")
        assert fleet.stats()["manager"] == world.nodes[world.api.leader()].api_address
        assert [nodes(world)[f"moved-{number}"] for number in (1, 2, 3)] == ["ready"] * 3
        forget(world, 3, "moved-")


def test_one_worker_by_warrens_own_command(world: World) -> None:
    """`worker start` of our program against any manager: Warren's words, a certificate by token, exit code 0."""
    program = simulator(world.dialect, world.program.clock_factor)
    leader = world.nodes[world.api.leader()].api_address
    folder = world.folder / "one-worker"
    argv = [*program.argv, "worker", "start", "--node-id", "one", "--manager", leader, "--cpu", "2"]
    argv += ["--data-dir", str(folder / "data"), "--clock-factor", str(program.clock_factor)]
    certificates = folder / "home" / ".warren" / "certs" / "worker-one"
    if world.tokens:
        refused = Process("worker", [*argv, "--token", "0" * 64], program.environ(folder / "home"), folder / "refused")
        assert refused.wait() == 1
        assert "invalid token: invalid token" in refused.stderr
        argv += ["--token", world.tokens["worker"]]
    worker = Process("worker", argv, program.environ(folder / "home"), folder)
    try:
        worker.wait_for("Worker is running.")
        lines = worker.stdout.splitlines()
        assert "Worker registered with manager" in lines
        assert "  Node ID: one" in lines
        assert "  Overlay IP: 10.0.0.1" in lines
        assert "simulator" in lines[0]
        assert certificates.exists() is (world.dialect is Dialect.CONTAINERS)
        node = world.api.read("GetNode", id="one").node
        assert (node.role, node.status, node.resources.cpu_cores) == ("worker", "ready", 2)
        assert worker.stop() == 0
        assert "✓ Shutdown complete" in worker.stdout
    finally:
        worker.stop(signal.SIGKILL)
        world.api.write("RemoveNode", id="one")


def test_a_manager_that_demands_client_certificates(tmp_path) -> None:
    world = World(simulator(Dialect.CONTAINERS, 10.0, "--defect", "client-certificates"))
    with contextlib.ExitStack() as stack:
        stack.callback(world.stop)
        manager = world.first.start("cluster", "init", *world.program.init_flags)
        manager.wait_for(READY)
        assert refusal(lambda: world.api.call("manager-1", "ListNodes")).code == "UNAUTHENTICATED"
        issued = world.api.call("manager-1", "RequestCertificate", token=TOKEN.findall(manager.stdout)[0][1])
        flags = ["--manager", world.first.api_address]
        for name, content in (("cert", issued.certificate), ("key", issued.private_key)):
            (tmp_path / name).write_bytes(content)
            flags += [f"--client-{name}-file", str(tmp_path / name)]
        for name, ready in (("hollow-workers", "Hollow workers are running"), ("worker", "Worker is running.")):
            argv = [*world.program.argv, name, "start", "--node-id", name, *flags]
            worker = Process(name, argv, world.program.environ(tmp_path), tmp_path / name)
            stack.callback(worker.stop)
            worker.wait_for(ready)
        assert (manager.stop(), manager.stderr) == (0, "")


def test_with_failover_a_fleet_follows_the_leader_after_a_pause_and_a_kill() -> None:
    with World(simulator(Dialect.TASKS)) as world:
        addresses = ",".join(f"{node.raft_address}={node.api_address}" for node in world.nodes.values())
        with world.fleet(2, "--managers", addresses, "--repair", "failover") as fleet:
            fleet.wait_registered()

            def answered() -> int:
                return sum(fleet.stats().get("rpcs", {}).get("Heartbeat", {}).get("answered", {}).values())

            def lose_leader(how: int) -> None:
                old = next(node for node in world.nodes.values() if node.api_address == fleet.stats()["manager"])
                old.process.signal(how)
                world.eventually(lambda: fleet.stats()["manager"] != old.api_address, 200, "the fleet moves")
                before = answered()
                world.eventually(lambda: answered() > before + 2, 200, "heartbeats are answered")
                old.process.signal(signal.SIGCONT)

            world.eventually(answered, 100, "the first heartbeat")
            lose_leader(signal.SIGSTOP)
            lose_leader(signal.SIGKILL)
            assert (fleet.stop(), fleet.process.stderr) == (0, "")
            assert fleet.stats()["limits"]["stranded_calls"] == 0
