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
    deletes_records = True
    replaces_on_removed_node = ("pending", "running")
    purges_on_removed_node = True

    def __init__(self, **changes):
        vars(self).update(changes)
        self.nodes = {"worker-1": message("Node")(id="worker-1", role="worker", status="ready")}
        self.services, self.records, self.exits, self.retired_at = {}, {}, {}, {}
        self._ids, self._raft = itertools.count(), asyncio.Lock()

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
        if (old := [record for record in own if record.image != service.image]) and self.may_go_on(own, waited):
            old[0].desired_state, self.retired_at[service.id] = "shutdown", time.monotonic()
        for record in own[service.replicas :]:
            record.desired_state = "shutdown"
        if time.monotonic() < self.exits.get(service.id, (0, 0.0))[1]:
            return
        node = next(node.id for node in self.nodes.values() if node.role == "worker")
        for _index in range(service.replicas - sum(map(is_active, own))):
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

    async def _report(self, method, record_id, state):
        """As after a repair of `heartbeats`, a heartbeat that changes no state commits nothing."""
        record = self.records.get(record_id)
        if record is None or (method == "Heartbeat" and state == record.actual_state):
            return
        await self._commit()
        if state in ("failed", "complete") and is_active(record):
            exits = self.exits.get(record.service_id, (0, 0.0))[0] + 1
            wait = self.back_off(self.services[record.service_id], (record.actual_state, state), exits)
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
            del self.services[request.id]
        return Answer(reply, "manager-1", 1, 0)

    async def read(self, method, request=None):
        if method == "ListNodes":
            return message("ListNodesResponse")(nodes=self.nodes.values())
        keys = [field.name for field, _value in request.ListFields()]
        await asyncio.sleep(0.05 if set(keys) & set(self.scanning) else 0.01)
        found = [item for item in self.records.values() if all(getattr(item, k) == getattr(request, k) for k in keys)]
        return message("ListContainersResponse")(containers=found)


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
            return load(Measurements, {"provoke": result})

        return loop.run(main)

    return run


def answer(defect, measurements):
    return observe(measurements, {"reproduces": defect}, ["hollow"])[defect]


@pytest.mark.parametrize(
    ("back_off", "tick", "expected", "count"),
    [
        pytest.param(Manager.back_off, 5, ABSENT, 0, id="sound"),
        pytest.param(lambda _service, _states, exits: 0.1 * 2**exits, 5, ABSENT, 0, id="from 100 ms"),
        pytest.param(lambda *_exit: 0, 5, SEEN, 4, id="none"),
        pytest.param(lambda *_exit: 0, 30, NOT_TESTED, None, id="a slow scheduler"),
        pytest.param(lambda *_exit: 11, 5, NOT_TESTED, None, id="as long as a pass"),
        pytest.param(lambda _service, _states, exits: 25 * (exits == 1), 5, SEEN, 4, id="only once"),
        pytest.param(lambda _service, states, _exits: 60 * (states[1] == "failed"), 5, SEEN, 1, id="not after code 0"),
        pytest.param(lambda _service, states, _exits: 60 * (states[0] == "pending"), 5, SEEN, 3, id="only at start"),
        pytest.param(lambda service, _states, _exits: 60 * (service.mode != "global"), 5, SEEN, 1, id="not global"),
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
        ({}, ABSENT, "4 replicas were replaced and all records gone"),
        ({"replaces_on_removed_node": ()}, SEEN, "4 of 4 replicas had no replacement"),
        ({"replaces_on_removed_node": ("running",)}, SEEN, "2 of 4 replicas had no replacement"),
        ({"purges_on_removed_node": False}, SEEN, "5 of 5 records stayed"),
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
    resources = load(Resources, {"managers": [{"counters": {"allocated": counters.encode(readings, [])}}]})
    measurements.update(PHASES[trials.PHASE].fold(FoldInput([], {}, Observations(resources), measurements)))
    assert answer("container-scans", measurements).state == expected
