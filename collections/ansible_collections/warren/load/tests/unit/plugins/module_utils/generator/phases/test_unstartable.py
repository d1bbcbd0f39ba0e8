# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""For how long Warren lists containers that cannot start, and what the run makes of that."""

from __future__ import annotations

import time

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.cluster import Answer
from ansible_collections.warren.load.plugins.module_utils.api.errors import WarrenError
from ansible_collections.warren.load.plugins.module_utils.api.images import CREATION, START, UNSTARTABLE
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.phases import cleanup, create, unstartable
from ansible_collections.warren.load.plugins.module_utils.generator.polling.confirmed_lists import is_revivable
from ansible_collections.warren.load.plugins.module_utils.judge import judging, rows
from ansible_collections.warren.load.plugins.plugin_utils.explain.families import unstartable as findings
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings.evidence import Evidence
from ansible_collections.warren.load.plugins.plugin_utils.measure.containers.start_reports import start_report_metrics
from ansible_collections.warren.load.tests.support.json_arguments import taking_json
from ansible_collections.warren.load.tests.support.searches import objectives

from .conftest import RUN_ID

pytestmark = pytest.mark.usefixtures("virtual_clock")
PULLED = {"worker-1": {"images": list(UNSTARTABLE.values()), "containers": {}}}


def fails(age, _index):
    return "pending" if age < 8 else "failed"


@pytest.fixture
def watch(cluster, run_phase):
    """Runs the step. A worker is a function of a container's age and index that returns its state, or None if gone."""

    def run(
        at_creation=fails, at_start=fails, back_off=0.0, scheduled=(CREATION, START), deadline=unstartable.DEADLINE
    ):
        workers = {UNSTARTABLE[CREATION]: at_creation, UNSTARTABLE[START]: at_start}
        born, other_write, due = {}, cluster.write, {}

        async def write(method, request=None, deadline_s=30.0):
            if method != "CreateService":
                return await other_write(method, request)
            service = cluster.add_service(request.name, request.replicas)
            service.image = request.image
            return Answer(message("CreateServiceResponse")(service=service), "manager-1", 1, 0)

        def look(_count):
            now = time.monotonic()
            for record, image, index, since in born.values():
                if state := workers[image](now - since, index):
                    record.actual_state = state
                else:
                    cluster.containers.pop(record.id, None)
            for service in (
                item for item in cluster.services.values() if item.image in map(UNSTARTABLE.get, scheduled)
            ):
                records = (record for record in cluster.containers.values() if record.service_id == service.id)
                if sum(record.actual_state != "failed" for record in records) >= service.replicas:
                    due[service.id] = now + back_off
                elif now >= due.get(service.id, now):
                    record = cluster.add_container(service, state="pending")
                    index = sum(image == service.image for _record, image, _index, _since in born.values())
                    born[record.id] = record, service.image, index, now

        cluster.write, cluster.on_look = write, look
        ran = run_phase(unstartable, unstartable.Options(RUN_ID), deadline)
        cluster.on_look = lambda _count: None
        assert ran.measurements["container_ids"] == list(born)
        return ran.measurements

    return run


def judged(step, containerd=None, logs=()):
    """Return the objective's verdict, and the findings."""
    record = {"measurements": step, "_containerd": PULLED if containerd is None else containerd}
    measurements = {"unstartable": taking_json(start_report_metrics)(record, [{"_worker_logs": list(logs)}])}
    objective = rows.load_rows([row for row in objectives() if row["id"] == findings.OBJECTIVE])
    verdict = judging.judge(measurements, {}, objective, scale="small")["judgements"][0]["verdict"]
    evidence = Evidence({"measurements": measurements})
    return verdict, [*findings.unreported_failures(evidence), *findings.untested_failures(evidence)]


@pytest.mark.parametrize(
    ("worker", "back_off", "verdict"),
    [
        pytest.param(fails, 0, "pass", id="replaced at once"),
        pytest.param(fails, 600, "pass", id="back-off"),
        pytest.param(lambda age, _index: "running" if age < 29 else "failed", 0, "pass", id="running for a while"),
        pytest.param(lambda age, _index: "pending" if age < 8 else None, 0, "pass", id="record deleted"),
        pytest.param(lambda age, _index: "pending" if age < 32 else "failed", 0, "fail", id="late"),
        pytest.param(lambda _age, _index: "running", 0, "fail", id="running for ever"),
        pytest.param(lambda age, index: "pending" if index == 1 else fails(age, 0), 0, "fail", id="one replica"),
        pytest.param(lambda age, index: "pending" if index == 3 else fails(age, 0), 0, "fail", id="a replacement"),
        pytest.param(lambda age, _index: "pending" if age % 12 < 3 else "failed", 600, "fail", id="record retried"),
    ],
)
@pytest.mark.parametrize("kind", ["at_creation", "at_start"])
def test_the_verdict(watch, cluster, kind, worker, back_off, verdict):
    step = watch(**{kind: worker}, back_off=back_off)
    assert judged(step)[0] == verdict
    assert len(step["service_ids"]) == 2
    assert not cluster.services


def test_a_prompt_worker_costs_less_than_the_wait_for_stops(watch):
    assert watch()["duration"] < unstartable.TIMEOUT


def test_the_problem_leads_to_the_bug(watch):
    step = watch(at_start=lambda _age, _index: "running")
    name = next(row["id"] for row in step["containers"] if row["fails_at"] == START)
    containerd = {"worker-1": PULLED["worker-1"] | {"containers": {name: "stopped"}}}
    log = {
        "name": "worker-1",
        "node_id": "worker-1",
        "read": True,
        "reasons": [{"text": "another error", "count": 1, "certain": True, "ids": ["other"]}],
    }
    (finding,) = judged(step, containerd, [log])[1]
    assert (
        finding.sentence
        == "Warren still listed 2 containers as `running` after 30 s, although their start cannot succeed"
    )
    assert f"{UNSTARTABLE[START]} lacks its command" in finding.details[0]
    assert finding.details[0].endswith("but no process. worker-1 logged no reason why it did not start.")
    assert finding.details[1] == "Containers that failed at their creation were reported in time."
    log["reasons"][0]["ids"] = [name]
    assert judged(step, containerd, [log])[1][0].details[0].endswith("worker-1 logged: another error.")
    assert "logged" not in judged(step, containerd, [log | {"read": False}])[1][0].details[0]


@pytest.mark.parametrize(
    ("options", "containerd", "reason"),
    [
        ({"scheduled": [CREATION]}, PULLED, "start was not tested, because Warren listed no container"),
        ({}, {"worker-1": {"images": [UNSTARTABLE[START]], "containers": {}}}, "did not have the image"),
        ({}, {}, "could not be read"),
        ({"deadline": 5}, PULLED, "the step ended early"),
    ],
)
def test_no_evidence_is_no_pass(watch, options, containerd, reason):
    verdict, found = judged(watch(**options), containerd)
    assert verdict == "not judged"
    assert reason in found[0].sentence


def test_a_watch_that_was_cut_short_is_no_pass(watch):
    assert judged(watch(deadline=15))[0] == "not judged"


def test_a_container_that_does_run_may_be_listed_as_running(watch):
    step = watch(at_start=lambda _age, _index: "running")
    running = {row["id"]: "running" for row in step["containers"] if row["fails_at"] == START}
    assert judged(step, {"worker-1": PULLED["worker-1"] | {"containers": running}})[0] == "not judged"


def test_a_refused_create_fails_the_step(cluster, run_phase):
    cluster.failing = [WarrenError("no room")]
    with pytest.raises(WarrenError, match="no room"):
        run_phase(unstartable, unstartable.Options(RUN_ID))


def test_the_cleanup_purges_their_records_but_does_not_count_them(watch, cluster, run_phase):
    run_phase(create, create.Options(RUN_ID, 1, 1, "one"))
    (service,) = cluster.services.values()
    record = cluster.add_container(service)
    watch()
    cluster.reconcile()
    assert not any(map(is_revivable, cluster.containers.values()))
    cluster.on_look = lambda _count: cluster.reconcile()
    ran = run_phase(cleanup, cleanup.Options(RUN_ID, tell_containers=True))
    counts = [ran.measurements[name] for name in ("containers_found", "orphans_found", "containers_left_behind")]
    assert (counts, cluster.containers) == ([1, 0, 1], {})
    assert [row["ids"] for row in ran.reporter.returned["containers"]["services"]] == [[record.id]]


def test_what_warren_gives_up_on_a_dead_worker_is_no_report(watch, cluster, tmp_path):
    def dead(age, _index):
        if age >= 8:
            cluster.nodes[0].status = "down"
        return fails(age, 0)

    step = watch(dead, dead)
    assert {row["outcome"] for row in step["containers"]} == {unstartable.UNDECIDED}
    assert (step["finished"], step["duration"] < 10) == (False, True)
    assert '"text": "0 of ' in (tmp_path / "status.json").read_text()
