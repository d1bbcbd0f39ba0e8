# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A hollow worker obeys and reports as Warren's worker does; only the cleanup and the repairs get a kinder one."""

from __future__ import annotations

import asyncio
import gc
import itertools
import json
import random
import resource

import grpc.aio
import hpack
import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.warren.load.plugins.module_utils.api import http2
from ansible_collections.warren.load.plugins.module_utils.api.call import Request
from ansible_collections.warren.load.plugins.module_utils.api.channel import PLAINTEXT
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.errors import DeadlineExceeded, Rejected
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.api.worker_limits import MAX_REPLY_BYTES
from ansible_collections.warren.load.plugins.module_utils.node.calls import kill_containers_call
from ansible_collections.warren.load.plugins.module_utils.records import hollow_log
from ansible_collections.warren.load.plugins.module_utils.records.run_names import (
    PURGE_MARK,
    failing_name,
    service_name,
)
from ansible_collections.warren.load.tests.support import http2_server
from warren_simulator import connection
from warren_simulator import fleet as fleet_module
from warren_simulator.fleet import Fleet, FleetOptions
from warren_simulator.hollow import Behaviour, HollowWorker, has_registry
from warren_simulator.hollow_cli import main

IMAGE = "docker.io/library/nginx:alpine"


def reply(*records):
    """An encoded poll reply of (id, desired, actual) triples, or (id, desired, actual, image)."""
    containers = [
        {"id": r[0], "desired_state": r[1], "actual_state": r[2], "image": r[3] if len(r) > 3 else IMAGE}
        for r in records
    ]
    return message("ListContainersResponse")(containers=containers).SerializeToString()


def statuses(beat):
    request = message("HeartbeatRequest").FromString(beat.request)
    return {s.container_id: (s.actual_state, s.runtime_container_id) for s in request.container_statuses}


def repaired(**behaviour):
    return worker(repairs=frozenset({"stop-reports"}), **behaviour)


def worker(**behaviour):
    return HollowWorker("worker-1", Behaviour(**behaviour))


def test_a_new_container_runs_and_every_heartbeat_carries_it():
    hollow = worker()
    hollow.observe(reply(("a", "running", "pending"), ("b", "running", "pending")), now=0)
    for _twice in range(2):
        (beat,) = hollow.heartbeats_to_send()
        assert statuses(beat) == {"a": ("running", "a"), "b": ("running", "b")}
        hollow.mark_acknowledged(beat)


@pytest.mark.parametrize(("repairs", "kept"), [((), 1), (("orphans",), 0)])
def test_a_container_whose_record_is_gone_is_counted_or_stopped(repairs, kept):
    hollow = worker(repairs=frozenset(repairs))
    for now, records in enumerate([[("a", "running", "pending")], [], [("b", "shutdown", "complete")]]):
        hollow.observe(reply(*records), now)
    assert len(hollow.held) == hollow.kept_without_record == kept


def test_a_quiet_worker_still_reports_its_stops():
    hollow = repaired()
    hollow.observe(reply(("a", "running", "pending"), ("b", "shutdown", "running")), now=0)
    assert statuses(hollow.heartbeats_to_send(quiet=True)[0]) == {"b": ("complete", "b")}


def test_a_start_delay_is_reported_as_pending_without_a_runtime_id():
    hollow = worker(start_delay=2.0)
    hollow.observe(reply(("a", "running", "pending")), now=10)
    assert statuses(hollow.heartbeats_to_send()[0]) == {"a": ("pending", "")}
    hollow.advance(11.9)
    assert statuses(hollow.heartbeats_to_send()[0]) == {"a": ("pending", "")}
    hollow.advance(12.0)
    assert statuses(hollow.heartbeats_to_send()[0]) == {"a": ("running", "a")}


def test_the_repair_reports_a_stopped_container_until_acknowledged():
    hollow = repaired()
    hollow.observe(reply(("a", "running", "pending")), now=0)
    stopping = reply(("a", "shutdown", "running"))
    hollow.observe(stopping, now=3)
    hollow.advance(5.9)
    (beat,) = hollow.heartbeats_to_send()
    assert statuses(beat) == {"a": ("complete", "a")}
    assert statuses(hollow.heartbeats_to_send()[0])  # nobody acknowledged it
    hollow.mark_acknowledged(beat)
    assert hollow.heartbeats_to_send()[0].states == {}
    # The manager may have dropped the status without a word: the same reply again makes us say it again.
    hollow.observe(stopping, now=6)
    assert statuses(hollow.heartbeats_to_send()[0]) == {"a": ("complete", "a")}
    hollow.observe(reply(("a", "shutdown", "complete")), now=9)
    hollow.mark_acknowledged(hollow.heartbeats_to_send()[0])
    hollow.observe(reply(("a", "shutdown", "complete")), now=12)
    assert hollow.heartbeats_to_send()[0].states == {}


def test_a_stop_overtakes_a_start():
    hollow = worker(start_delay=5.0)
    hollow.observe(reply(("a", "running", "pending")), now=0)
    hollow.observe(reply(("a", "shutdown", "pending")), now=3)
    hollow.advance(5)
    assert statuses(hollow.heartbeats_to_send()[0]) == {"a": ("complete", "a")}


def test_the_repair_reports_stops_of_containers_that_it_never_knew():
    hollow = repaired()
    hollow.observe(reply(("old", "shutdown", "failed"), ("done", "shutdown", "complete")), now=0)
    assert statuses(hollow.heartbeats_to_send()[0]) == {"old": ("complete", "old")}


def test_a_container_without_a_record_is_reported_until_a_cleanup_sweeps():
    hollow = worker()
    hollow.observe(reply(("a", "running", "pending"), ("b", "running", "pending")), now=0)
    hollow.observe(reply(("b", "running", "running")), now=3)
    assert hollow.heartbeats_to_send()[0].states == {"a": "running", "b": "running"}
    hollow.observe(reply(("b", "running", "running")), now=6, sweep=True)
    assert list(hollow.heartbeats_to_send()[0].states) == ["b"]


def test_a_record_that_says_failed_is_overwritten():
    hollow = worker()
    hollow.observe(reply(("a", "running", "pending")), now=0)
    hollow.observe(reply(("a", "running", "failed")), now=3)
    assert hollow.heartbeats_to_send()[0].states == {"a": "running"}


@pytest.mark.parametrize("take", [HollowWorker.observe, HollowWorker.reject])
@pytest.mark.parametrize("make", [worker, repaired])
def test_what_the_cleanup_marks_is_neither_reported_nor_started_again(make, take):
    hollow = make()
    hollow.observe(reply(("a", "running", "pending"), ("b", "running", "pending")), now=0)
    for now, desired in ((3, "running"), (6, "running"), (9, "shutdown")):
        marked = {"id": "a", "desired_state": desired, "actual_state": "failed", "runtime_container_id": PURGE_MARK}
        records = [marked, {"id": "b", "desired_state": "running"}]
        take(hollow, message("ListContainersResponse")(containers=records).SerializeToString(), now)
        assert hollow.heartbeats_to_send()[0].states == {"b": "running"}
    assert hollow.forgotten_stops == 0


@pytest.mark.parametrize("phase", [0.0, 0.3, 1.7, 2.5, 4.4])
def test_three_of_five_stops_are_never_reported_whatever_the_phase_of_the_timers(phase):
    hollow, ids = worker(), [str(poll) for poll in range(5)]
    hollow.observe(reply(*((each, "running", "pending") for each in ids)), now=-1)
    reported = set()
    polls, beats = [(3 * poll, poll) for poll in range(5)], [(phase + 5 * beat, -1) for beat in range(4)]
    for now, poll in sorted([*polls, *beats]):
        if poll >= 0:
            hollow.observe(reply(*((each, "shutdown" if int(each) <= poll else "running", "") for each in ids)), now)
        else:
            hollow.advance(now)
            reported |= {each for each, state in hollow.heartbeats_to_send()[0].states.items() if state == "complete"}
    assert (len(reported), hollow.forgotten_stops, hollow.held) == (2, 3, {})


def test_an_unacknowledged_change_meanwhile_is_not_lost():
    """The acknowledgement of `running` must not count for `complete`."""
    hollow = worker(heartbeats="changes")
    hollow.observe(reply(("a", "running", "pending")), now=0)
    (beat,) = hollow.heartbeats_to_send()
    hollow.observe(reply(("a", "shutdown", "running")), now=3)
    hollow.advance(4)
    hollow.mark_acknowledged(beat)
    assert statuses(hollow.heartbeats_to_send()[0]) == {"a": ("complete", "a")}


def test_changes_only_in_chunks():
    hollow = worker(heartbeats="changes")
    ids = [f"c{number:04d}" for number in range(1700)]
    hollow.observe(reply(*((each, "running", "pending") for each in ids)), now=0)
    beats = hollow.heartbeats_to_send()
    assert [len(beat.states) for beat in beats] == [800, 800, 100]
    for beat in beats[:2]:
        hollow.mark_acknowledged(beat)
    assert [len(beat.states) for beat in hollow.heartbeats_to_send()] == [100]
    hollow.mark_acknowledged(hollow.heartbeats_to_send()[0])
    assert [len(beat.states) for beat in hollow.heartbeats_to_send()] == [0]  # still a heartbeat


def test_quiet_heartbeats_carry_no_healthy_service():
    hollow = worker()
    hollow.observe(reply(("a", "running", "pending")), now=0)
    (beat,) = hollow.heartbeats_to_send(quiet=True)
    assert statuses(beat) == {}
    assert message("HeartbeatRequest").FromString(beat.request).node_id == "worker-1"


def test_a_fraction_fails_by_seed():
    def outcomes(seed):
        hollow = HollowWorker("worker-1", Behaviour(fail_fraction=0.25), seed)
        hollow.observe(reply(*((f"{number}", "running", "pending") for number in range(400))), now=0)
        return [state for state, _runtime in statuses(hollow.heartbeats_to_send()[0]).values()]

    assert outcomes(1) == outcomes(1) != outcomes(2)
    assert 60 < outcomes(1).count("failed") < 140
    assert set(outcomes(1)) == {"failed", "running"}


@pytest.mark.parametrize(
    ("image", "found"),
    [
        (IMAGE, True),
        ("localhost/nginx", True),
        ("127.0.0.1:5000/pause:lab", True),
        ("nginx:latest", False),
        ("library/nginx", False),
        ("", False),
    ],
)
def test_images_without_a_registry(image, found):
    assert has_registry(image) is found
    for defects, state in ((frozenset(), "running"), (frozenset({"pull-failure"}), "running" if found else "failed")):
        hollow = worker(defects=defects)
        hollow.observe(reply(("a", "running", "pending", image)), now=0)
        assert statuses(hollow.heartbeats_to_send()[0])["a"][0] == state


def test_images_that_exit_at_once_stay_complete_until_they_are_stopped():
    hollow = worker(defects=frozenset({"complete-respawn"}))
    hollow.observe(
        reply(("a", "running", "pending", "docker.io/library/alpine:3.20"), ("b", "running", "pending")), now=0
    )
    for _twice in range(2):
        (beat,) = hollow.heartbeats_to_send()
        assert statuses(beat) == {"a": ("complete", "a"), "b": ("running", "b")}
        hollow.mark_acknowledged(beat)
    hollow.observe(reply(("a", "shutdown", "complete"), ("b", "running", "running")), now=3)
    hollow.advance(6)
    assert list(hollow.heartbeats_to_send()[0].states) == ["b"]


def test_a_container_of_a_failing_service_runs_until_the_monitor_sees_its_exit():
    run = "20261123-120102-4f1a"
    names = {"bad": failing_name(run, 1), "good": service_name(run, 1)}
    records = [{"id": key, "service_name": name, "desired_state": "running"} for key, name in names.items()]
    hollow = worker(start_delay=1.0)
    hollow.observe(message("ListContainersResponse")(containers=records).SerializeToString(), now=0)
    for now, state in ((5.9, "running"), (6, "failed"), (600, "failed")):
        hollow.advance(now)
        assert hollow.heartbeats_to_send()[0].states == {"bad": state, "good": "running"}
        assert hollow.heartbeats_to_send(quiet=True)[0].states == {"bad": state}


@pytest.mark.parametrize("hollow", [worker(), repaired(defects=frozenset({"leaked-shutdown"}))])
def test_the_leak_of_real_workers(hollow):
    """Forgotten 2 s after the stop, reported or not; what it never knew it leaves alone."""
    hollow.observe(reply(("a", "running", "pending")), now=0)
    stopping = reply(("a", "shutdown", "running"), ("old", "shutdown", "running"))
    hollow.observe(stopping, now=3)
    assert statuses(hollow.heartbeats_to_send()[0]) == {"a": ("running", "a")}  # the stop takes time
    hollow.advance(5)
    hollow.mark_acknowledged(hollow.heartbeats_to_send()[0])
    assert statuses(hollow.heartbeats_to_send()[0]) == {"a": ("complete", "a")}
    hollow.advance(5.2)
    assert hollow.heartbeats_to_send()[0].states == {}
    hollow.observe(stopping, now=6)
    assert hollow.heartbeats_to_send()[0].states == {}


@given(
    st.lists(
        st.one_of(
            st.lists(
                st.tuples(
                    st.sampled_from("abcde"),
                    st.sampled_from(("running", "shutdown", "")),
                    st.sampled_from(("pending", "running", "failed", "complete", "")),
                ),
                unique_by=lambda record: record[0],
            ),
            st.booleans(),
        ),
        max_size=20,
    ),
    st.sampled_from(("full", "changes")),
)
def test_whatever_happens_it_reports_exactly_what_it_holds(steps, mode):
    """Polls in any order, acknowledged or lost heartbeats: stopped is never called running, gone is never reported."""
    hollow = repaired(heartbeats=mode, start_delay=1.0)
    stopped: set[str] = set()
    assigned: set[str] = set()
    for now, step in enumerate(steps):
        if isinstance(step, bool):
            for beat in hollow.heartbeats_to_send():
                if step:
                    hollow.mark_acknowledged(beat)
        else:
            # Warren never takes a shutdown back; a worker that has forgotten the container takes it for a new one.
            again = {record[0] for record in step if record[1] == "running"} - hollow.held.keys()
            hollow.observe(reply(*step), now, sweep=True)
            hollow.advance(now + 0.5)
            assigned = {record[0] for record in step}
            stopped = (stopped - again | {record[0] for record in step if record[1] == "shutdown"}) & assigned
        reported = {}
        for beat in hollow.heartbeats_to_send():
            reported.update(beat.states)
        assert set(reported) <= assigned
        assert all(reported[each] == "complete" for each in stopped & set(reported))


# --- the fleet on a wire ----------------------------------------------------------------------------------------------


class Manager:
    """A manager of dialect `tasks` that notes what it is asked; ``refusals``: texts for the next registrations."""

    def __init__(self, refusals=()):
        self.calls = []
        self.refusals = list(refusals)
        self.hangs = False
        self.leader = ""
        self.peers = set()
        self.address = "127.0.0.1:0"
        self.records = reply(("a", "running", "pending"))

    async def __aenter__(self):
        self.server = grpc.aio.server()
        handlers = {
            name: grpc.unary_unary_rpc_method_handler(self._handler(name))
            for name in ("RegisterNode", "Heartbeat", "ListTasks", "GetClusterInfo")
        }
        self.server.add_generic_rpc_handlers((grpc.method_handlers_generic_handler("warren.v1.WarrenAPI", handlers),))
        self.address = f"127.0.0.1:{self.server.add_insecure_port(self.address)}"
        await self.server.start()
        return self

    async def __aexit__(self, *_exc):
        await self.server.stop(0)

    def _handler(self, name):
        async def handle(request, context):
            self.calls.append((name, request))
            if name == "RegisterNode" and self.refusals and (text := self.refusals.pop(0)):
                await context.abort(grpc.StatusCode.UNKNOWN, text)
            if name == "GetClusterInfo":
                return message("GetClusterInfoResponse")(leader_addr=self.leader).SerializeToString()
            if name == "Heartbeat":
                self.peers.add(context.peer())
            if name == "Heartbeat" and self.hangs:
                await asyncio.sleep(30)
            return self.records if name == "ListTasks" else b""

        return handle

    def of(self, name):
        return [request for called, request in self.calls if called == name]


def drive(manager, until, **options):
    """Run a fleet against ``manager`` until ``until(fleet)``; its last stats and what it said."""
    said: list[str] = []

    async def run():
        fleet = Fleet(FleetOptions(manager=manager.address, clock_factor=100.0, **options), said.append)
        running = asyncio.create_task(fleet.run())
        try:
            async with asyncio.timeout(20):
                while not until(fleet) and not running.done():  # noqa: ASYNC110 - `until` looks at plain counters
                    await asyncio.sleep(0.005)
        finally:
            fleet.stop()
            await running
        return fleet.stats()

    return run, said


def test_a_fleet_registers_with_resources_then_beats_and_polls(tmp_path):
    stats_file = tmp_path / "stats.json"

    async def scenario():
        async with Manager() as manager:
            run, said = drive(
                manager,
                lambda fleet: fleet.heartbeats.sent > 8 and len(manager.of("Heartbeat")) > 8,
                node_ids=("w-1", "w-2"),
                stats_file=str(stats_file),
            )
            return manager, await run(), said

    manager, stats, said = asyncio.run(scenario())
    registered = [message("RegisterNodeRequest").FromString(request) for request in manager.of("RegisterNode")]
    assert sorted(request.id for request in registered) == ["w-1", "w-2"]
    assert all(request.HasField("resources") and request.role == "worker" for request in registered)
    beats = [message("HeartbeatRequest").FromString(request) for request in manager.of("Heartbeat")]
    assert {beat.node_id for beat in beats} == {"w-1", "w-2"}
    assert any(beat.container_statuses for beat in beats)
    assert len(manager.peers) == 2  # a connection each
    assert (stats["nodes"], stats["registered"], stats["containers"]) == (2, 2, 2)
    assert stats["states"] == {"running": 2}
    assert stats["errors"] == {}
    assert any(text.startswith("Hollow workers are running: 2 registered") for text in said)
    written = json.loads(stats_file.read_text())
    assert written.keys() == stats.keys()
    assert written["heartbeats"] == stats["heartbeats"]


def test_a_refused_registration_is_tried_again_where_the_leader_is():
    async def scenario():
        async with Manager() as leader, Manager(["not the leader, current leader is at: 10.0.0.9:7946"]) as follower:
            run, _said = drive(
                follower,
                lambda fleet: len(leader.of("Heartbeat")) > 2,
                node_ids=("w-1",),
                managers={"10.0.0.9:7946": leader.address},
                dialect="tasks",
            )
            return leader, follower, await run()

    leader, follower, stats = asyncio.run(scenario())
    assert (len(follower.of("RegisterNode")), len(leader.of("RegisterNode"))) == (1, 1)
    assert not follower.of("Heartbeat")
    assert stats["manager"] == leader.address


def test_a_registration_waits_for_a_leader(monkeypatch):
    monkeypatch.setattr(fleet_module, "REGISTER_PAUSE", 0.01)

    async def scenario():
        async with Manager(["no leader elected yet"] * 3) as manager:
            run, _said = drive(manager, lambda fleet: fleet.registered, node_ids=("w-1",))
            return await run()

    stats = asyncio.run(scenario())
    assert stats["errors"] == {"RegisterNode: no leader elected yet (UNKNOWN)": 3}
    assert stats["registered"] == 1


@pytest.mark.parametrize("accepted", [0, 1])
def test_a_fleet_that_cannot_register_gives_warrens_answer(accepted, monkeypatch):
    monkeypatch.setattr(fleet_module, "REGISTER_PATIENCE", 1.0)

    async def scenario():
        async with Manager([""] * accepted + ["the cluster is full"] * 1000) as manager:
            await drive(manager, lambda _fleet: False, node_ids=("w-1", "w-2"))[0]()

    with pytest.raises(Rejected, match="RegisterNode: the cluster is full"):
        asyncio.run(scenario())


@pytest.mark.slow
def test_slow_but_steady_registrations_outlast_the_patience(monkeypatch):
    monkeypatch.setattr(fleet_module, "REGISTER_PATIENCE", 2.0)
    monkeypatch.setattr(fleet_module, "REGISTER_PAUSE", 0.1)
    monkeypatch.setattr(fleet_module, "MAX_CONCURRENT_REGISTRATIONS", 1)

    async def scenario():
        async with Manager(["busy", ""] * 25) as manager:
            return await drive(manager, lambda fleet: fleet.polls.sent, node_ids=tuple(map(str, range(25))))[0]()

    assert asyncio.run(scenario())["registered"] == 25


@pytest.mark.parametrize(
    ("refusals", "repairs", "moves"), [([], ["failover"], True), ([], [], False), (["go away"] * 100, [], True)]
)
def test_a_fleet_leaves_a_follower_that_names_no_leader(refusals, repairs, moves):
    """A follower without refusals stands for one that forwards."""

    async def scenario():
        async with Manager() as leader, Manager(refusals) as follower:
            leader.leader = follower.leader = "127.0.0.1:2"
            run, _said = drive(
                follower,
                lambda _fleet: len((leader if moves else follower).of("Heartbeat")) > 10,
                node_ids=("w-1",),
                managers={"127.0.0.1:1": follower.address, "127.0.0.1:2": leader.address},
                behaviour=Behaviour(repairs=frozenset(repairs)),
            )
            return (await run())["manager"] == leader.address

    assert asyncio.run(scenario()) is moves


def test_missed_deadlines_are_counted(monkeypatch):
    monkeypatch.setattr(fleet_module, "MIN_CALL_TIMEOUT", 0.05)

    async def scenario():
        async with Manager() as manager:
            manager.hangs = True
            run, _said = drive(manager, lambda fleet: fleet.heartbeats.missed > 1, node_ids=("w-1",))
            return await run()

    stats = asyncio.run(scenario())
    assert stats["heartbeats"]["missed"] == stats["heartbeats"]["failed"] >= 2
    assert stats["missed_deadlines"] == stats["heartbeats"]["missed"] + stats["polls"]["missed"]
    assert any("DEADLINE_EXCEEDED" in text for text in stats["errors"])


@pytest.mark.parametrize(("extra", "repairs", "started"), [(0, (), 1), (1, (), 0), (1, ("reply-size",), 1)])
def test_a_reply_over_4_mib_starts_nothing(extra, repairs, started):
    def of_size(image):
        return reply(("a", "running", "pending", "x" * image))

    async def scenario():
        async with Manager() as manager:
            manager.records = of_size(2 * MAX_REPLY_BYTES - len(of_size(MAX_REPLY_BYTES)) + extra)
            assert len(manager.records) == 4 * 1024 * 1024 + extra
            behaviour = Behaviour(repairs=frozenset(repairs))
            run, _said = drive(manager, lambda fleet: fleet.polls.sent > 2, node_ids=("w-1",), behaviour=behaviour)
            return await run()

    stats = asyncio.run(scenario())
    assert stats["containers"] == started
    assert bool(stats["limits"]["rejected_replies"]) is any("4 MiB" in text for text in stats["errors"])
    assert bool(stats["limits"]["rejected_replies"]) is not bool(started)
    assert stats["rpcs"]["ListContainers"]["refused"] == {}  # the manager did answer


def test_records_that_go_in_quiet_mode_are_swept_once_it_has_ended():
    async def scenario():
        async with Manager() as manager:

            def swept(fleet):
                if fleet.workers[0].held and manager.records:
                    fleet.set_quiet(True)
                    manager.records = b""
                    fleet.set_quiet(False)
                return not (manager.records or fleet.workers[0].held)

            run, _said = drive(manager, swept, node_ids=("w-1",))
            return await run()

    assert asyncio.run(scenario())["containers"] == 0


def test_the_back_off_of_grpc_go():
    waits = list(itertools.islice(connection.delays(random.Random(1)), 14))
    assert waits[0] == 1
    assert all(0.8 <= wait / min(120, 1.6**retries) <= 1.2 for retries, wait in enumerate(waits))
    assert len(set(waits[-3:])) == 3  # jitter, also at the maximum


@pytest.mark.slow
@pytest.mark.parametrize(("repairs", "slow"), [((), 1), (("reconnect",), 0)])
def test_a_worker_backs_off_while_its_manager_is_away(repairs, slow):
    """30 failed calls take 56 s on the worker's clock. The waits of up to 5 s add up to 11 s."""

    async def scenario():
        async with Manager() as manager:
            behaviour = Behaviour(repairs=frozenset(repairs))
            options = FleetOptions(("w-1",), manager.address, behaviour=behaviour, clock_factor=25.0)
            fleet = Fleet(options, lambda _text: None)
            running = asyncio.create_task(fleet.run())

            async def until(check):
                async with asyncio.timeout(30):
                    while not check():  # noqa: ASYNC110 - plain counters
                        await asyncio.sleep(0.005)

            await until(lambda: manager.of("Heartbeat"))
            await manager.server.stop(0)
            await until(lambda: fleet.heartbeats.failed + fleet.polls.failed >= 30)
            manager.calls.clear()
            async with manager:
                await until(lambda: manager.of("Heartbeat"))
                fleet.stop()
                await running
            return fleet.stats()["limits"]

    limits = asyncio.run(scenario())
    assert limits["slow_reconnects"] == slow
    assert (limits["seconds_waited"] >= 5) is bool(slow)


def test_too_few_open_files_for_the_connections():
    count = max(resource.getrlimit(resource.RLIMIT_NOFILE)[1], 0) or pytest.skip("there is no hard limit")
    with pytest.raises(OSError, match=r"open files, which this process may not have: raise the hard limit"):
        fleet_module._allow_open_files(count << 20)


def test_a_stats_file_that_cannot_be_written_ends_the_fleet(tmp_path):
    folder = tmp_path / "stats"
    folder.mkdir()

    async def scenario():
        async with Manager() as manager:
            run, _said = drive(
                manager, lambda _fleet: False, node_ids=("w-1",), stats_file=str(folder / "absent" / "stats.json")
            )
            await run()

    with pytest.raises(OSError, match="absent"):
        asyncio.run(scenario())


def test_texts_of_errors_do_not_grow_without_end():
    async def count():
        fleet = Fleet(FleetOptions(node_ids=(), manager="127.0.0.1:1"))
        for number in range(fleet_module.MAX_ERROR_MESSAGES + 30):
            fleet._count_error(Rejected(f"text {number}"))
        return fleet.errors

    errors = asyncio.run(count())
    assert errors["other errors"] == 30
    assert len(errors) == fleet_module.MAX_ERROR_MESSAGES + 1


@pytest.mark.parametrize(
    ("flags", "sentence"),
    [
        (["--count", "0"], "'0' is not a whole number of 1 or more"),
        (["--count", "1", "--fail-fraction", "1.5"], "'1.5' is not a fraction between 0 and 1"),
        (["--count", "1", "--fail-fraction", "nan"], "'nan' is not a fraction"),
        (["--count", "1", "--manager", "10.0.0.1"], "it must have the form HOST:PORT"),
        (["--count", "1", "--managers", "10.0.0.1:7946"], "is not a list of RAFT=API addresses"),
        (["--count", "1", "--heartbeats", "some"], "invalid choice: 'some'"),
    ],
)
def test_bad_flags(flags, sentence, capsys):
    with pytest.raises(SystemExit):
        main(["hollow-workers", "start", *flags])
    assert sentence in capsys.readouterr().err


def test_nobody_at_the_address(capsys):
    assert main(["hollow-workers", "start", "--count", "1", "--manager", "127.0.0.1:1"]) == 1
    error = capsys.readouterr().err
    assert error.startswith("Error: failed to start the hollow workers: ")
    assert "127.0.0.1:1" in error


def test_a_foreign_container_is_never_started_or_reported():
    names = {"ours": service_name("20261123-120102-4f1a", 1), "theirs": "shop"}
    records = [
        {"id": key, "service_id": key, "service_name": name, "desired_state": "running", "actual_state": "pending"}
        for key, name in names.items()
    ]
    encoded = message("ListContainersResponse")(containers=records).SerializeToString()
    hollow, overloaded = worker(load_only=True), worker(load_only=True)
    hollow.observe(encoded, now=0)
    overloaded.reject(encoded, now=0)
    assert statuses(hollow.heartbeats_to_send()[0]).keys() == {"ours"}
    assert hollow.foreign == overloaded.foreign == [("theirs", "theirs")]


def test_the_log_says_which_containers_stopped_and_which_run_on(tmp_path):
    stats = str(tmp_path / "stats.json")
    (tmp_path / hollow_log.NAME).write_text("1.0 start earlier\n")
    fleet = Fleet(FleetOptions(("worker-1",), "127.0.0.1:1", stats_file=stats))
    (hollow,) = fleet.workers
    hollow.observe(reply(*((name, "running", "pending") for name in ("told", "omitted", "unasked"))), now=0)
    fleet.write_stats()
    hollow.observe(reply(("told", "shutdown", "running"), ("never", "shutdown", "failed")), now=3)
    hollow.advance(10)
    fleet.write_stats()
    stops = hollow_log.read_stops(stats, {"told", "omitted", "never", "earlier"})
    assert {name: at is not None for name, at in stops.items()} == {"told": True, "omitted": False}
    assert hollow_log.read_stops(str(tmp_path / "elsewhere/stats.json"), {"told"}) == {}


def test_the_log_has_the_starts_that_the_manager_has_acknowledged(tmp_path):
    stats = str(tmp_path / "stats.json")
    fleet = Fleet(FleetOptions(("worker-1",), "127.0.0.1:1", stats_file=stats))
    (hollow,) = fleet.workers
    hollow.observe(reply(("told", "running", "pending"), ("killed", "running", "pending")), now=0)
    hollow.mark_acknowledged(*hollow.heartbeats_to_send())
    hollow.observe(reply(("late", "running", "pending")), now=1)
    hollow.kill("killed", now=2)
    hollow.heartbeats_to_send()
    fleet.write_stats()
    assert hollow_log.read_acks(stats)[0].keys() == {"told"}


def test_a_connection_keeps_no_old_heartbeats():
    async def scenario():
        async with Manager() as manager, connection.Connection(manager.address, PLAINTEXT, Dialect.TASKS) as own:
            for number in range(20):
                request = message("HeartbeatRequest")(node_id=f"kept-{number}")
                await own.call("Heartbeat", request.SerializeToString(), 30)
            gc.collect()
            return sum(isinstance(tracked, Request) and b"kept-" in tracked.message for tracked in gc.get_objects())

    assert asyncio.run(scenario()) <= 1


def test_a_moved_connection_names_its_new_server():
    old, new = (http2_server.Http2Server(lambda peer, stream: peer.say(http2_server.reply(stream))) for _n in range(2))

    async def scenario():
        async with old.running(), new.running(), connection.Connection(old.address, PLAINTEXT, Dialect.TASKS) as own:
            await own.call("Heartbeat", b"", 30)
            own.move(new.address, PLAINTEXT)
            await own.call("Heartbeat", b"", 30)

    asyncio.run(scenario())
    (block,) = (payload for kind, _flags, _stream, payload in new.peers[0].heard if kind == http2.HEADERS)
    assert dict(hpack.Decoder().decode(block))[":authority"] == new.address


def test_a_call_times_out_before_the_deadline_of_an_earlier_call():
    server = http2_server.Http2Server(lambda peer, stream: stream == 1 and peer.say(http2_server.reply(stream)))

    async def scenario():
        async with server.running(), connection.Connection(server.address, PLAINTEXT, Dialect.TASKS) as own:
            await own.call("Heartbeat", b"", 1000)
            await asyncio.wait_for(own.call("Heartbeat", b"", 0.01), 30)

    with pytest.raises(DeadlineExceeded):
        asyncio.run(scenario())


def test_a_connection_pings_after_each_reply_as_grpc_go_does():
    async def scenario():
        server = http2_server.Http2Server(lambda peer, stream: peer.say(http2_server.reply(stream, b"abc")))
        async with server.running(), connection.Connection(server.address, PLAINTEXT, Dialect.TASKS) as own:
            for _call in range(4):
                await own.call("Heartbeat", b"", 30)
            return server.peers[0].heard

    heard = [(kind, payload) for kind, _flags, _stream, payload in asyncio.run(scenario())]
    between_calls = [(http2.WINDOW_UPDATE, (8).to_bytes(4)), (http2.PING, connection.BDP_PING)]
    requests = [index for index, (kind, _payload) in enumerate(heard) if kind == http2.HEADERS]
    assert [heard[index - 2 : index] for index in requests[1:]] == [between_calls] * 3


@pytest.mark.parametrize(
    ("gracefully", "state"), [(False, "failed"), pytest.param(True, "complete", marks=pytest.mark.slow)]
)
def test_an_ended_container_is_logged_and_then_reported(tmp_path, monkeypatch, gracefully, state):
    monkeypatch.setattr(kill_containers_call, "TIMEOUT", 3.0)
    stats_file = str(tmp_path / "stats.json")

    def reported(manager):
        beats = map(message("HeartbeatRequest").FromString, manager.of("Heartbeat"))
        return {status.actual_state for beat in beats for status in beat.container_statuses}

    async def scenario():
        async with Manager() as manager:
            kill = []

            def until(_fleet):
                if "running" in reported(manager) and not kill:
                    ending = asyncio.to_thread(
                        kill_containers_call.end_hollow, stats_file, ["a", "b"], gracefully=gracefully
                    )
                    kill.append(asyncio.create_task(ending))
                return kill and kill[0].done() and state in reported(manager)

            await drive(manager, until, node_ids=("w-1",), stats_file=stats_file)[0]()
            return kill[0].result()

    assert list(asyncio.run(scenario())) == ["a"]  # no worker has the other
    assert sorted(path.name for path in tmp_path.iterdir()) == ["containers.log", "stats.json"]
