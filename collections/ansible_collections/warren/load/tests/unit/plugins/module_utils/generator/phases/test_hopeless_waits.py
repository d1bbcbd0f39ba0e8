# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A step does not wait for containers that can never run, and says why."""

from __future__ import annotations

import asyncio
import time
from unittest import mock

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import call_times
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.checks import defect_signs
from ansible_collections.warren.load.plugins.module_utils.generator.checks.whole_history import WholeHistory
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.phases import await_containers, create, runner
from ansible_collections.warren.load.plugins.module_utils.generator.phases.faults import replacements
from ansible_collections.warren.load.plugins.module_utils.generator.phases.rollouts import scale
from ansible_collections.warren.load.plugins.module_utils.records import journal
from ansible_collections.warren.load.plugins.module_utils.records.events import WrongReply

from .conftest import RUN_ID

pytestmark = pytest.mark.usefixtures("virtual_clock")
DEADLINE = 300
NEVER_LISTED = "Warren placed 1 container on 'localhost', which ListNodes has never listed"


@pytest.fixture
def service(run_phase, cluster):
    run_phase(create, create.Options(RUN_ID, 1, 1, "image"))
    return next(iter(cluster.services.values()))


@pytest.fixture(params=["await", "scale", "kill"])
def wait_for(request, run_phase, cluster, service):
    """Runs a step that waits for a new container, which Warren places on the given node and leaves pending."""

    def run(node, **options):
        old = None if request.param == "await" else cluster.add_container(service)

        def on_look(_looks):
            if len(cluster.containers) == bool(old) and (request.param != "scale" or cluster.writes):
                cluster.add_container(service, state="pending", node=node)

        cluster.on_look = on_look
        if request.param == "await":
            return run_phase(await_containers, await_containers.Options(RUN_ID, **options), DEADLINE)
        if request.param == "scale":
            return run_phase(scale, scale.Options(RUN_ID, interval=1, **options), DEADLINE)
        return run_phase(replacements, replacements.Options(RUN_ID, [killed(old)], time.time(), 1), DEADLINE)

    return run


def killed(record, signal="SIGKILL"):
    victim = {"id": record.id, "node": record.node_id, "service": record.service_id, "replicas": 1}
    return victim | {"is_global": False, "signal": signal, "at": time.time()}


def test_a_container_on_a_node_that_never_existed_is_a_wrong_reply_at_once(wait_for):
    with call_times.recording() as calls:
        ran = wait_for("localhost")
    assert ran.reporter.ended_early == NEVER_LISTED
    assert ran.measurements["duration"] < 5
    (text,) = calls.counts()["ListContainers"].wrong
    assert "on the node 'localhost', which ListNodes has never listed" in text
    events = (event for event in journal.read(ran.reporter.journal.path) if isinstance(event, WrongReply))
    assert [event.differences[0][0] for event in events if event.method == "ListContainers"] == ["node_id"]


def test_a_node_that_has_left_since_the_creates_is_no_wrong_reply(wait_for, cluster):
    cluster.nodes[:] = [message("Node")(id="worker-2", role="worker", status="ready")]
    with call_times.recording() as calls:
        assert "never listed" not in wait_for("worker-1").reporter.ended_early
    assert not calls.counts()["ListContainers"].wrong


def test_a_node_that_has_joined_since_the_creates_is_no_wrong_reply(wait_for, cluster):
    cluster.nodes.append(message("Node")(id="worker-2", role="worker", status="ready"))
    assert "never listed" not in wait_for("worker-2").reporter.ended_early


def test_a_node_that_never_existed_is_the_stated_cause_and_no_placement(run_phase, cluster, service):
    cluster.add_container(service, state="pending", node="localhost")
    ran = run_phase(await_containers, await_containers.Options(RUN_ID), DEADLINE)
    assert (ran.measurements["missing"], ran.measurements["placement"]) == ([f"{NEVER_LISTED}."], {})
    assert ran.measurements["stray"] == 1
    events = list(journal.read(ran.reporter.journal.path))
    assert defect_signs.first_placement(WholeHistory(events), cluster.nodes, {}).placement.containers == 0


def test_hollow_workers_get_no_time_to_pull_an_image(wait_for):
    assert wait_for("worker-1", _pulls_images=False).measurements["duration"] < DEADLINE / 2


def test_an_end_on_a_node_that_is_down_is_not_the_workers_report(run_phase, cluster, service):
    victim = cluster.add_container(service)

    def on_look(looks):
        if looks == 4:
            cluster.nodes[0].status, victim.actual_state, victim.desired_state = "down", "failed", "shutdown"
            cluster.add_container(service, node="worker-2")

    cluster.on_look = on_look
    options = replacements.Options(RUN_ID, [killed(victim, "SIGTERM")], time.time())
    assert run_phase(replacements, options).measurements["ends"] == []


def test_a_step_stops_with_the_reason_that_the_controller_gives(tmp_path):
    async def step(reporter):
        async with runner.stopping_when_told(reporter):
            await asyncio.sleep(0)
            assert reporter.stopped() is None
            marker.write_text("worker-1 had ended")
            await reporter.pause(10)

    marker = tmp_path / f"await{journal.GIVE_UP}"
    marker.write_text("that of a killed run")
    with Reporter(tmp_path, "await", DEADLINE) as reporter:
        asyncio.run(step(reporter))
        assert reporter.stopped() == "worker-1 had ended"


@pytest.mark.parametrize(("containers", "probed"), [(4, True), (5, True), (6, False)])
def test_no_probe_waits_behind_a_load_that_warren_multiplies(run_phase, cluster, monkeypatch, containers, probed):
    finish = mock.AsyncMock(return_value=None)
    monkeypatch.setattr(await_containers.ProbeServices, "finish", finish)
    run_phase(create, create.Options(RUN_ID, 1, 4, "image"))
    (service,) = cluster.services.values()
    for _container in range(containers):
        cluster.add_container(service)
    options = await_containers.Options(RUN_ID, probes=1, probe_image="image")
    measured = run_phase(await_containers, options, DEADLINE).measurements
    assert (measured.settled, finish.called) == (True, probed)
