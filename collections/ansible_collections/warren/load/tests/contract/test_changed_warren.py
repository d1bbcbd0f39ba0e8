# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A whole load test, without Ansible, on a simulator that somebody has changed."""

from __future__ import annotations

import dataclasses
import json
import sys

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.generator.claims import claims
from ansible_collections.warren.load.plugins.module_utils.generator.phases import (
    await_containers,
    cleanup,
    create,
    latency,
    settle,
)
from ansible_collections.warren.load.plugins.module_utils.generator.polling.record_watch import watch_records
from ansible_collections.warren.load.plugins.module_utils.generator.polling.retries import Query, Retries
from ansible_collections.warren.load.plugins.module_utils.generator.removal import purge
from ansible_collections.warren.load.plugins.module_utils.generator.removal.purge import DELETE_ATTEMPTS
from ansible_collections.warren.load.plugins.module_utils.judge import judging
from ansible_collections.warren.load.plugins.module_utils.records.run_names import new_run_id
from ansible_collections.warren.load.plugins.plugin_utils.plan.expansion import built_in_steps
from ansible_collections.warren.load.plugins.plugin_utils.report.content import content
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble
from ansible_collections.warren.load.plugins.plugin_utils.run.end.fold import fold
from ansible_collections.warren.load.tests.confusion.worlds import rows
from ansible_collections.warren.load.tests.support.observations import observations_of
from ansible_collections.warren.load.tests.support.phases import run_phase
from ansible_collections.warren.load.tests.support.worlds import World, simulator

SERVICES, REPLICAS, FACTOR = 10, 2, 20.0


class WatchedLatency:
    __name__ = "latency"

    async def run(self, cluster, options, reporter):
        async with watch_records(cluster, options.run_id, reporter):
            return await latency.run(cluster, options, reporter)


def load_test(world, folder, *, discard=True):
    run_id, factor = new_run_id(), world.program.clock_factor
    calls = latency.Options(run_id, window=1, calls=100, rate=100, probes=2, probe_image="one", clock_factor=factor)
    with world.fleet(2) as fleet:
        fleet.wait_registered()
        records = {
            name: run_phase(world, phase, options, folder, 60)._asdict()
            for name, phase, options in (
                ("create", create, create.Options(run_id, SERVICES, REPLICAS, "one")),
                ("await", await_containers, await_containers.Options(run_id, interval=0.1)),
                ("latency", WatchedLatency(), calls),
                ("cleanup", cleanup, cleanup.Options(run_id, losses_judged=True, interval=0.1, discard=discard)),
            )
        }
        seen = observations_of(hollow=fleet.stats())
    found = fold(built_in_steps("load"), json.loads(json.dumps(records)), {}, seen)
    return assemble(
        {
            "run": {"id": run_id, "scenario": "load", "scale": "small"},
            "judgement": judging.judge(found["measurements"], found["audit"], rows(), scale="small", marks=["hollow"]),
            "marks": ["hollow"],
            "environment": {"program": None, "hosts": []},
            "plan": {},
            "findings": found["problems"],
            **{name: found[name] for name in ("phases", "measurements", "audit")},
        }
    )


def changed(defect, folder, **how):
    with World(simulator(Dialect.TASKS, FACTOR, "--defect", defect), managers=1) as world:
        return load_test(world, folder, **how)


def failed(results):
    """Return the failed objectives that do not depend on how busy this machine is."""
    objectives = results["judgement"]["objectives"]
    return {row["id"] for row in objectives if row["verdict"] == "fail" and row["statistic"] == "count"}


def leading(results):
    """The failed objectives that have a block of their own."""
    return failed(results) & {name for problem in content(results).problems for name in problem.objectives[:1]}


def findings(results):
    return {finding["id"]: finding["sentence"] for finding in results["findings"]}


def test_a_healthy_warren_keeps_the_invariants_and_answers_every_read(fresh_world, tmp_path):
    results = load_test(fresh_world, tmp_path)
    verdicts = {row["id"]: row["verdict"] for row in results["judgement"]["objectives"]}
    invariants = ("containers-stable", "containers-running", "writes-applied", "calls-refused", "wrong-replies")
    assert [verdicts[name] for name in (*invariants, "no-leftover")] == ["pass"] * 6
    table = {(row["caller"], row["method"]): row for row in results["measurements"]["rpcs"]["rows"]}
    reads = ("GetService", "GetContainer", "GetNode", "ListNodes", "ListSecrets", "ListVolumes", "GetSecretByName")
    assert all(table["generator", name]["calls"] >= 3 for name in reads)
    assert table["generator", "ListServices"]["calls"] > 100
    assert table["hollow workers", "Heartbeat"]["p50"] > 0
    assert not any(row["failed"] for row in table.values())
    cleaned = results["measurements"]["cleanup"]
    assert (cleaned["services_deleted"], cleaned["containers_left_behind"]) == (SERVICES, SERVICES * REPLICAS)
    assert cleaned["containers_purged"] <= 1 < cleaned["containers_discarded"]


def test_status_codes_and_unknown_fields_break_nothing(tmp_path):
    argv = (sys.executable, "-m", "ansible_collections.warren.load.tests.support.coded_simulator")
    with World(dataclasses.replace(simulator(Dialect.CONTAINERS, FACTOR), argv=argv)) as world:
        results = load_test(world, tmp_path, discard=False)
        assert failed(results) == set()
        assert not any(row["failed"] for row in results["measurements"]["rpcs"]["rows"])
        run_id = new_run_id()
        for owner in ("first", "resumed"):
            claimant = claims.Claimant(run_id, {"owner": owner}, 60, ended=[run_id])
            world.api.run(claimant.take(world.api.cluster, 0, Retries(Query(10))))
        assert [claim.owner for claim in claims.claims_among(world.api.read("ListServices").services)] == ["resumed"]


def test_a_second_batch_does_not_end_the_first(tmp_path):
    run_id = new_run_id()
    with World(simulator(Dialect.TASKS, FACTOR), managers=1) as world, world.fleet(1):
        for first in (1, 3):
            run_phase(world, create, create.Options(run_id, 2, 1, "one", first=first), tmp_path)
            run_phase(world, await_containers, await_containers.Options(run_id, interval=0.1, first=first), tmp_path)
        found = run_phase(world, cleanup, cleanup.Options(run_id, discard=True), tmp_path).measurements["invariants"]
    assert (found["services"], found["containers_changed"]) == (4, 0)


def test_replaced_containers_fail(tmp_path):
    results = changed("replace=3", tmp_path)
    assert failed(results) - {"containers-running"} == {"containers-stable"}
    assert "ended although" in findings(results)["containers-changed"]


def test_an_extra_replica_fails(tmp_path):
    results = changed("extra-replica", tmp_path)
    assert "containers-stable" in failed(results)
    assert findings(results)["containers-changed"] == "Warren created 10 containers beyond the services' replicas."


def test_the_cleanup_ends_although_a_claim_keeps_getting_containers(tmp_path):
    run_id = new_run_id()
    with World(simulator(Dialect.TASKS, FACTOR, "--defect", "extra-replica"), managers=1) as world, world.fleet(1):
        claim = world.api.write("CreateService", name=f"wl-{run_id}-claim", image="none", mode="replicated").service
        world.eventually(lambda: world.containers(claim.id), 200, "the claim's container")
        run_phase(world, create, create.Options(run_id, 2, 1, "one"), tmp_path)
        cleaned = run_phase(world, cleanup, cleanup.Options(run_id, interval=0.05), tmp_path, 30)
        assert (cleaned.stopped, cleaned.measurements["containers_left"]) == (None, 0)
        assert not world.api.read("ListContainers").containers


def test_a_broken_read_fails(tmp_path):
    results = changed("broken-get", tmp_path)
    assert failed(results) == {"calls-refused"}
    assert findings(results)["rpc-refused-GetService"].startswith("GetService failed in ")


def test_a_read_of_the_wrong_container_fails(tmp_path):
    assert failed(changed("wrong-container", tmp_path)) == {"wrong-replies"}


def test_refused_heartbeats_fail(tmp_path):
    results = changed("refused-heartbeat", tmp_path)
    assert failed(results) == {"calls-refused"}
    assert findings(results)["rpc-refused-Heartbeat"].startswith("Heartbeat failed in ")


def test_a_slow_read_is_a_finding(tmp_path):
    results = changed("slow-containers=150", tmp_path)
    assert not failed(results)
    assert findings(results)["rpc-slow-ListContainers"].startswith("ListContainers took ")


@pytest.mark.parametrize("defect", ["newest-missing", "wrong-field=20", "twice-listed=20"])
def test_wrong_replies_are_one_failure_with_their_true_latency(tmp_path, defect):
    results = changed(defect, tmp_path)
    assert failed(results) == {"wrong-replies"}
    calls = results["measurements"]["latency"]
    assert (calls["ok"], calls["error_count"], calls["unsent"]) == (100, 0, 0)
    assert calls["response_time"]["max"]["value"] <= 1000 * (calls["ended"] - calls["started"])  # no penalty is added
    assert "latency-rate" not in findings(results)


@pytest.mark.parametrize(
    ("defect", "finding", "sentence"),
    [
        ("lost-delete=5", "writes-undeleted", "Warren acknowledged 2 deletes without effect."),
        ("lost-write=4", "writes-lost", "Warren acknowledged 3 creates without effect."),
    ],
)
def test_lost_writes_are_one_failure(tmp_path, defect, finding, sentence, monkeypatch):
    monkeypatch.setattr(
        "ansible_collections.warren.load.plugins.module_utils.generator.timing.probe_services.SUFFICIENT_PROBES", 0
    )
    results = changed(defect, tmp_path)
    assert failed(results) == {"writes-applied"}
    assert findings(results)[finding] == sentence
    assert content(results).problems[0].objectives[0] == "writes-applied"
    assert results["measurements"]["await"]["settled"]


@pytest.mark.long
def test_records_that_survive_the_purge_are_leftovers(tmp_path):
    results = changed("orphan=10", tmp_path, discard=False)
    assert failed(results) == {"no-leftover"}
    assert results["measurements"]["cleanup"]["containers_left"] == SERVICES * REPLICAS // 10


@pytest.mark.parametrize("discard", [True, False])
def test_the_cleanup_gives_up_on_deletes_that_do_nothing(tmp_path, discard):
    results = changed("lost-delete=1", tmp_path, discard=discard)
    assert failed(results) == {"writes-applied", "no-leftover"}
    assert leading(results) == {"writes-applied"}
    calls = {row["method"]: row["calls"] for row in results["measurements"]["rpcs"]["rows"]}
    assert results["measurements"]["cleanup"]["writes"] == calls["CreateService"] * DELETE_ATTEMPTS  # probes too


def test_a_scheduler_without_a_timer_has_no_ticks(tmp_path):
    results = changed("eager-scheduler", tmp_path)
    assert not failed(results)
    assert "tick" not in results["measurements"]["await"]["scheduling_latency"]["p99"]["coverage"]


def test_a_slow_reconciler_is_no_failure(tmp_path):
    results = changed("reconciler-tick=40", tmp_path)
    assert not failed(results)
    assert results["measurements"]["cleanup"]["containers_left_behind"] == SERVICES * REPLICAS


def test_a_napping_scheduler_delays_the_probes(tmp_path):
    run_id = new_run_id()
    with World(simulator(Dialect.TASKS, FACTOR, "--defect", "scheduler-nap=40"), managers=1) as world, world.fleet(1):
        options = latency.Options(run_id, calls=50, rate=10, probes=20, probe_image="one", clock_factor=FACTOR)
        probes = run_phase(world, latency, options, tmp_path).measurements["probes"]
    assert probes["scheduling_latency"]["max"]["value"] * FACTOR > 20


def test_collected_containers_fail(tmp_path):
    results = changed("collect=10", tmp_path)
    assert failed(results) - {"containers-running"} == {"containers-stable"}


def test_a_stale_get_is_a_wrong_reply(tmp_path):
    results = changed("stale-container", tmp_path)
    assert failed(results) == {"wrong-replies"}
    for example in results["measurements"]["replies"]["examples"]:
        assert example.startswith("GetContainer ")
        assert "unlike the list, with actual_state 'pending' instead of 'running'" in example


def test_services_that_come_back_are_lost_deletes(tmp_path):
    run_id = new_run_id()
    with World(simulator(Dialect.TASKS, FACTOR, "--defect", "undead=2"), managers=1) as world:
        run_phase(world, create, create.Options(run_id, 4, 1, "one"), tmp_path)
        settled = run_phase(world, settle, settle.Options(run_id, 2, interval=0.1), tmp_path)
    assert settled.measurements["invariants"]["deletes_lost"] == 2


def leftover_verdict(results):
    return next(row["verdict"] for row in results["judgement"]["objectives"] if row["id"] == "no-leftover")


@pytest.mark.parametrize(("discard", "leftovers"), [(True, "not judged"), (False, "fail")])
def test_deletes_that_hang_are_one_failure(tmp_path, monkeypatch, discard, leftovers):
    for name in ("WRITE_DEADLINE", "HUNG_TIMEOUT", "HUNG_TIMEOUT_DISCARDING"):
        monkeypatch.setattr(purge, name, 0.5)
    monkeypatch.setattr(cleanup, "WRITE_DEADLINE", 0.5)
    results = changed("hung-delete=6", tmp_path, discard=discard)
    assert (failed(results) - {"no-leftover"}, leftover_verdict(results)) == ({"calls-refused"}, leftovers)
    assert leading(results) == {"calls-refused"}
    assert "error" not in [problem.verdict for problem in content(results).problems]
    assert "DEADLINE_EXCEEDED" in findings(results)["rpc-refused-DeleteService"]
    cleaned = results["measurements"]["cleanup"]
    assert cleaned["containers_left_behind"] == cleaned["services_deleted"] * REPLICAS < SERVICES * REPLICAS
