# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The trials of the manager's defects, against a model that has each repair in full, in part or not at all."""

from __future__ import annotations

import asyncio
import itertools
import time

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.cluster import Answer
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.errors import NotFound
from ansible_collections.warren.load.plugins.module_utils.api.known_defects import ABSENT, NOT_TESTED, SEEN
from ansible_collections.warren.load.plugins.module_utils.api.schema import METHODS, message
from ansible_collections.warren.load.plugins.module_utils.generator.engine import loop
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.phases.provoke import trials
from ansible_collections.warren.load.plugins.module_utils.generator.polling.observing import is_active, is_running
from ansible_collections.warren.load.plugins.module_utils.node.sampler import counters
from ansible_collections.warren.load.plugins.module_utils.records.measurements.resources import Resources
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.measure.defects import observe
from ansible_collections.warren.load.plugins.plugin_utils.phases import PHASES
from ansible_collections.warren.load.plugins.plugin_utils.phases.folding import FoldInput, Observations

from .conftest import RUN_ID

pytestmark = pytest.mark.usefixtures("virtual_clock")
COMMIT = 0.02
REPORTS = ("Heartbeat", "UpdateContainerStatus", "ReportContainerHealth")


class Manager:
    """A sound manager with the timers of v1.6.0. A test overrides attributes to put a defect in."""

    dialect = Dialect.CONTAINERS
    tick = 5.0
    reviving = ()
    scanning = ()
    hasty = ()
    backs_off_beside_others = True
    deletes_records = True
    replaces_on_removed_node = ("pending", "running")
    purges_on_removed_node = True
    spreads = True

    def __init__(self, **changes):
        vars(self).update(changes)
        self.nodes = {"worker-1": message("Node")(id="worker-1", role="worker", status="ready")}
        self.services, self.records, self.exits, self.retired_at = {}, {}, {}, {}
        self._ids, self._raft = itertools.count(), asyncio.Lock()
        self.commits = []

    @staticmethod
    def commits_unchanged(_service, _record):
        return False

    @staticmethod
    def forgets(_service, _record):
        """Return whether the delete of a service leaves this container as it is."""
        return False

    @staticmethod
    def back_off(_service, states, exits):
        """Return the seconds to wait after a container that had these states was the service's nth to exit."""
        return 2.0**exits

    @staticmethod
    def may_go_on(records, _seconds):
        """Return whether an update may retire another replica."""
        return sum(map(is_running, records)) == 3

    async def run_loops(self):
        for count in itertools.count(1):
            await asyncio.sleep(self.tick)
            for service in self.services.values():
                self._schedule(service)
            if count % 2 == 0:
                await self._reconcile()

    def _schedule(self, service):
        own = [record for record in self.records.values() if record.service_id == service.id and is_active(record)]
        waited = time.monotonic() - self.retired_at.get(service.id, -1e9)
        nodes = [node.id for node in self.nodes.values() if node.role == "worker"]
        replicas = len(nodes) if service.mode == "global" else service.replicas
        may_go_on = service.mode in self.hasty or self.may_go_on(own, waited)
        if (old := [record for record in own if record.image != service.image]) and may_go_on:
            old[0].desired_state, self.retired_at[service.id] = "shutdown", time.monotonic()
        for record in own[replicas:]:
            record.desired_state = "shutdown"
        if time.monotonic() < self.exits.get(service.id, (0, 0.0))[1] and (self.backs_off_beside_others or not own):
            return
        taken = [record.node_id for record in own if is_active(record)]
        for _index in range(replicas - len(taken)):
            node = min(nodes, key=taken.count) if self.spreads or service.mode == "global" else nodes[0]
            taken.append(node)
            record = message("Container")(
                id=f"c{next(self._ids)}", service_id=service.id, node_id=node, env=service.env
            )
            record.image, record.desired_state, record.actual_state = service.image, "running", "pending"
            self.records[record.id] = record

    async def _reconcile(self):
        ended = []
        for record in self.records.values():
            is_lost = record.node_id not in self.nodes
            if record.actual_state == "failed" or (is_lost and record.actual_state in self.replaces_on_removed_node):
                record.desired_state = "shutdown"
            is_done = (record.desired_state, record.actual_state) == ("shutdown", "complete")
            if is_done and self.deletes_records and (self.purges_on_removed_node or not is_lost):
                ended.append(record.id)
        for record_id in ended:
            await self._commit()
            del self.records[record_id]

    async def _commit(self):
        async with self._raft:
            await asyncio.sleep(COMMIT)
            self.commits.append(time.time())

    async def _report(self, method, record_id, state):
        """As after a repair of `heartbeats`, a heartbeat that changes no state commits nothing."""
        record = self.records.get(record_id)
        if record is None:
            return
        service = self.services.get(record.service_id)
        if method == "Heartbeat" and state == record.actual_state and not self.commits_unchanged(service, record):
            return
        await self._commit()
        if state in ("failed", "complete") and is_active(record) and service:
            exits = self.exits.get(record.service_id, (0, 0.0))[0] + 1
            wait = self.back_off(service, (record.actual_state, state), exits)
            self.exits[record.service_id] = exits, time.monotonic() + wait
        record.actual_state = state or record.actual_state
        if method in self.reviving:
            self.records[record_id] = record

    async def write(self, method, request):
        reply = message(METHODS[method].response)()
        if method == "Heartbeat":
            await self._commit()
            for status in request.container_statuses:
                await self._report(method, status.container_id, status.actual_state)
        elif method in REPORTS:
            await asyncio.sleep(0.01)
            if request.container_id not in self.records:
                raise NotFound("container not found")
            await self._report(method, request.container_id, getattr(request, "actual_state", ""))
        elif method == "RegisterNode":
            self.nodes[request.id] = message("Node")(id=request.id, role=request.role, status="ready")
        elif method == "RemoveNode":
            del self.nodes[request.id]
        elif method == "CreateService":
            fields = {name: getattr(request, name) for name in ("name", "image", "replicas", "mode", "env")}
            reply.service.CopyFrom(message("Service")(id=f"s{next(self._ids)}", **fields))
            self.services[reply.service.id] = reply.service
        elif method == "UpdateService":
            self.services[request.id].replicas = request.replicas
        elif method == "UpdateServiceImage":
            self.services[request.id].image = request.image
        else:
            service = self.services.pop(request.id)
            for record in self.records.values():
                if record.service_id == service.id and not self.forgets(service, record):
                    record.desired_state = "shutdown"
        return Answer(reply, "manager-1", 1, 0)

    async def read(self, method, request=None):
        if method == "ListNodes":
            return message("ListNodesResponse")(nodes=self.nodes.values())
        keys = [field.name for field, _value in request.ListFields()]
        await asyncio.sleep(0.05 if set(keys) & set(self.scanning) else 0.01)
        found = [item for item in self.records.values() if all(getattr(item, k) == getattr(request, k) for k in keys)]
        return message("ListContainersResponse")(containers=found)


def fold(measurements, recorded):
    resources = load(Resources, {"managers": [{"counters": recorded}]})
    measurements.update(PHASES[trials.PHASE].fold(FoldInput([], {}, Observations(resources), measurements)))


@pytest.fixture
def provoke(tmp_path):
    def run(defect, **changes):
        async def main(stop):
            manager = Manager(**changes)
            loops = asyncio.create_task(manager.run_loops())
            with Reporter(tmp_path, trials.PHASE, None, stop) as reporter:
                result = await trials.run(manager, trials.Options(RUN_ID, defect), reporter)
            assert not loops.done()
            loops.cancel()
            assert (manager.services, manager.nodes["worker-1"].role) == ({}, "worker")
            measurements = load(Measurements, {"provoke": result})
            if began := result.heartbeats.quiet_from:
                scrapes = {began + at: sum(made <= began + at for made in manager.commits) for at in range(1, 60, 5)}
                series = counters.encode(scrapes, [])
                fold(measurements, {"allocated": series, "commits": series})
            return measurements

        return loop.run(main)

    return run


def answer(defect, measurements):
    return observe(measurements, {"reproduces": defect}, ["hollow"])[defect]


@pytest.mark.parametrize(
    ("back_off", "tick", "expected", "count"),
    [
        pytest.param(Manager.back_off, 5, ABSENT, 0, id="sound"),
        pytest.param(lambda _service, _states, exits: 0.1 * 2**exits, 5, ABSENT, 0, id="from 100 ms"),
        pytest.param(lambda *_exit: 0, 5, SEEN, 7, id="none"),
        pytest.param(lambda *_exit: 0, 30, NOT_TESTED, None, id="a slow scheduler"),
        pytest.param(lambda *_exit: 11, 5, NOT_TESTED, None, id="as long as a pass"),
        pytest.param(lambda _service, _states, exits: 25 * (exits == 1), 5, SEEN, 7, id="only once"),
        pytest.param(lambda _service, states, _exits: 60 * (states[1] == "failed"), 5, SEEN, 2, id="not after code 0"),
        pytest.param(lambda _service, states, _exits: 60 * (states[0] == "pending"), 5, SEEN, 5, id="only at start"),
        pytest.param(lambda service, _states, _exits: 60 * (service.mode != "global"), 5, SEEN, 3, id="not global"),
    ],
)
def test_back_off(provoke, back_off, tick, expected, count):
    row = answer("back-off", provoke("back-off", back_off=back_off, tick=tick))
    assert (row.state, row.count) == (expected, count)


@pytest.mark.parametrize(
    ("may_go_on", "expected"),
    [
        pytest.param(Manager.may_go_on, ABSENT, id="sound"),
        pytest.param(lambda _records, _seconds: True, SEEN, id="does not wait"),
        pytest.param(lambda _records, seconds: seconds > 20, SEEN, id="sleeps"),
        pytest.param(lambda records, _seconds: len(records) == 3, SEEN, id="awaits only the record"),
        pytest.param(lambda records, seconds: Manager.may_go_on(records, 0) or seconds > 60, SEEN, id="gives up"),
        pytest.param(
            lambda records, _seconds: (
                Manager.may_go_on(records, 0)
                or any(is_running(record) and record.image.endswith("-next") for record in records)
            ),
            SEEN,
            id="awaits only the first",
        ),
        pytest.param(lambda _records, _seconds: False, NOT_TESTED, id="updates nothing"),
    ],
)
def test_rolling_update(provoke, may_go_on, expected):
    assert answer("rolling-update", provoke("rolling-update", may_go_on=may_go_on)).state == expected


@pytest.mark.parametrize(
    ("changes", "expected", "note"),
    [
        ({}, ABSENT, "5 replicas were replaced and all records gone"),
        ({"replaces_on_removed_node": ()}, SEEN, "5 of 5 replicas had no replacement"),
        ({"replaces_on_removed_node": ("running",)}, SEEN, "2 of 5 replicas had no replacement"),
        ({"purges_on_removed_node": False}, SEEN, "7 of 7 records stayed"),
    ],
)
def test_removed_nodes(provoke, changes, expected, note):
    row = answer("removed-nodes", provoke("removed-nodes", **changes))
    assert (row.state, row.note[: len(note)]) == (expected, note)


@pytest.mark.slow
@pytest.mark.parametrize("reviving", [(), *((method,) for method in REPORTS)])
def test_each_rpc_that_revives_records_is_named(provoke, reviving):
    measurements = provoke("revived-records", reviving=reviving)
    assert answer("revived-records", measurements).state == (SEEN if reviving else ABSENT)
    assert tuple(race.method for race in measurements.provoke.races if race.revived) == reviving


def test_records_that_are_never_deleted_prove_nothing():
    races = [{"method": "Heartbeat", "records": 20, "deleted": 19, "revived": []}]
    assert answer("revived-records", load(Measurements, {"provoke": {"races": races}})).state == NOT_TESTED


def test_a_trial_that_cannot_begin_has_no_answer(provoke):
    assert answer("revived-records", provoke("revived-records", tick=1000)).state == NOT_TESTED


@pytest.mark.parametrize(
    ("scanning", "copies_per_second", "interval", "expected"),
    [
        ((), 1, 5, ABSENT),
        (("service_id",), 1, 5, SEEN),
        (("node_id",), 1, 5, SEEN),
        pytest.param((), 100 / 15, 5, SEEN, id="only the metrics collector"),
        pytest.param((), 3.4, 5, NOT_TESTED, id="in between"),
        pytest.param((), 1, 40, NOT_TESTED, id="no scrapes"),
    ],
)
def test_container_scans(provoke, scanning, copies_per_second, interval, expected):
    measurements = provoke("container-scans", scanning=scanning)
    scans = measurements.provoke.scans
    readings = {scans.quiet_from + 1 + at: at * copies_per_second * scans.stored for at in range(0, 60, interval)}
    fold(measurements, {"allocated": counters.encode(readings, [])})
    assert answer("container-scans", measurements).state == expected


def test_a_replica_that_runs_must_not_end_the_back_off(provoke):
    row = answer("back-off", provoke("back-off", backs_off_beside_others=False))
    assert (row.state, row.count) == (SEEN, 4)


def test_global_services_must_be_updated_in_turn_too(provoke):
    row = answer("rolling-update", provoke("rolling-update", hasty=("global",)))
    assert (row.state, row.example[:18]) == (SEEN, "the global service")


def only(mode=None, state=None, desired="running", node=""):
    return lambda service, record: (
        mode in (None, service and service.mode)
        and state in (None, record.actual_state)
        and record.desired_state == desired
        and record.node_id.endswith(node)
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("commits_unchanged", "expected"),
    [
        pytest.param(Manager.commits_unchanged, ABSENT, id="sound"),
        pytest.param(lambda *_container: True, SEEN, id="all"),
        pytest.param(only("global", "pending"), SEEN, id="pending"),
        pytest.param(only("replicated", "complete"), SEEN, id="complete"),
        pytest.param(only(state="running", desired="shutdown"), SEEN, id="stopping"),
        pytest.param(lambda _service, record: record.actual_state == "failed", SEEN, id="failed"),
        pytest.param(only(node="2"), SEEN, id="one node"),
    ],
)
def test_heartbeats(provoke, commits_unchanged, expected):
    assert answer("heartbeats", provoke("heartbeats", commits_unchanged=commits_unchanged)).state == expected


@pytest.mark.parametrize("missing", [{"commits": None}, {"fewest": 600}])
def test_heartbeats_that_could_not_have_shown_one_group_prove_nothing(missing):
    beats = {"heartbeats": 200, "reports": 7000, "fewest": 800, "allowed": 600, "commits": 200}
    assert answer("heartbeats", load(Measurements, {"provoke": {"heartbeats": beats}})).state == ABSENT
    assert answer("heartbeats", load(Measurements, {"provoke": {"heartbeats": beats | missing}})).state == NOT_TESTED


@pytest.mark.parametrize(
    ("changes", "orphans", "records"),
    [
        pytest.param({}, ABSENT, ABSENT, id="sound"),
        pytest.param({"forgets": only("replicated", node="2")}, SEEN, SEEN, id="replicas on one node"),
        pytest.param({"forgets": only("global", node="1")}, SEEN, SEEN, id="global on one node"),
        pytest.param({"forgets": only(state="pending")}, SEEN, SEEN, id="pending"),
        pytest.param({"forgets": only(state="complete")}, ABSENT, SEEN, id="complete"),
        pytest.param({"deletes_records": False}, ABSENT, SEEN, id="only stops"),
        pytest.param({"spreads": False}, NOT_TESTED, NOT_TESTED, id="all replicas on one node"),
    ],
)
def test_deleted_services(provoke, changes, orphans, records):
    assert answer("records", provoke("records", **changes)).state == records
    measurements = provoke("orphans", **changes)
    stopped = {"defect": "orphans", "tried": 5, "cases": [{"name": "global", "count": 0, "of": 5}]}
    measurements.update(load(Measurements, {"worker_trial": stopped}))
    assert observe(measurements, {"reproduces": "orphans"}, ())["orphans"].state == orphans
