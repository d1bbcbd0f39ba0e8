# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The phases write a journal against a Warren with a mistake, and the history of a miss must show that mistake."""

from __future__ import annotations

import time
import uuid

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import call_times
from ansible_collections.warren.load.plugins.module_utils.api.cluster import Answer
from ansible_collections.warren.load.plugins.module_utils.generator.checks.writer import Writer
from ansible_collections.warren.load.plugins.module_utils.generator.checks.writes import ACKNOWLEDGED, CREATE
from ansible_collections.warren.load.plugins.module_utils.generator.engine import loop
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.phases import await_containers
from ansible_collections.warren.load.plugins.module_utils.generator.phases.await_pace import Unplaced
from ansible_collections.warren.load.plugins.module_utils.generator.polling.record_watch import Changes
from ansible_collections.warren.load.plugins.module_utils.records import events as ev
from ansible_collections.warren.load.plugins.module_utils.records import journal
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.sampling import SamplerResult
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.explain.families import histories
from ansible_collections.warren.load.plugins.plugin_utils.measure.calls.replay import Replay
from ansible_collections.warren.load.plugins.plugin_utils.report.history_text import MAX_BRIEF, story
from ansible_collections.warren.load.plugins.plugin_utils.results.history_entries import ExampleHistory
from ansible_collections.warren.load.tests.support.journals import events_of
from ansible_collections.warren.load.tests.unit.plugins.module_utils.generator.checks import test_side_effects as steps
from ansible_collections.warren.load.tests.unit.plugins.module_utils.generator.checks.test_side_effects import (
    IMAGE,
    STEPS,
    Warren,
)
from ansible_collections.warren.load.tests.unit.plugins.module_utils.generator.phases.conftest import RUN_ID

run_steps = steps.run_steps


def history_of(objective, folder, measurements, step="", samplers=()):
    miss = {"id": objective, "objective": objective, "step": step}
    events = list(journal.read(folder / "journal.jsonl"))
    for kind, moment in ((ev.Begins, events[0]["t"]), (ev.Ended, events[-1]["t"])):
        events += events_of([{"event": kind.TAG, "t": moment, "phase": "await"}])
    replay = Replay(events)
    return story(histories.build([miss], load(Measurements, measurements), replay, samplers)[objective])


def story_of(entries):
    return story(
        load(ExampleHistory, {"subject": "a", "kind": "service", "entries": entries, "omitted": 0, "said": []})
    )


def texts(lines):
    return [text for _time, text in lines]


def test_a_missing_replica_shows_the_write_the_records_and_the_count(run_steps, tmp_path):
    class OneShort(Warren):
        def schedule(self, _looks):
            for service in self.services.values():
                if len(self.active(service)) < service.replicas - 1:
                    self.add_container(service).image = service.image

    run_steps(OneShort(), {"await_2": (await_containers, await_containers.Options(RUN_ID))})
    lines = texts(history_of("containers-running", tmp_path, {}).whole)
    assert lines[0].startswith("we sent CreateService (")
    assert lines[0].endswith("replicas 2): acknowledged")
    assert lines[1].startswith("Warren created container")
    assert lines[-1].startswith("the service needs 2 containers; Warren lists 1 running on worker-")


def test_a_side_effect_shows_a_service_that_was_not_written(run_steps, tmp_path):
    effects = run_steps(Warren(steps.delete_stops_by_prefix))["cleanup"]["side_effects"]["delete"]
    lines = texts(
        history_of("side-effects", tmp_path, {"steps": {"delete": {"side_effects": effects}}}, "delete").brief
    )
    assert not any("DeleteService" in line for line in lines)
    assert any(line.endswith("as complete, with the desired state shutdown") for line in lines)
    assert len(lines) <= MAX_BRIEF + 2


def test_a_wrong_reply_shows_the_writes_before_it_and_both_values(run_steps, tmp_path):
    def scale_resets_image(_warren, method, _before, service):
        if method == "UpdateService":
            service.image = IMAGE

    with call_times.recording():
        run_steps(Warren(scale_resets_image), STEPS | {"up_again": STEPS["up"]})
    lines = texts(history_of("wrong-replies", tmp_path, {}).whole)
    assert f"we sent UpdateServiceImage (image {IMAGE}-next): acknowledged" in lines
    assert lines[-1] == f"GetService returned image '{IMAGE}' instead of '{IMAGE}-next'"


def test_the_brief_history_keeps_every_write_and_leaves_out_routine_events():
    def write(at, image):
        sent = {"rpc": "UpdateServiceImage", "fields": {"image": image}, "outcome": ACKNOWLEDGED, "error": ""}
        return {"at": at, "kind": "write", "earlier": True, **sent}

    def start(at):
        facts = {"source": "containerd", "event": "start", "code": None, "ids": ["c1"], "count": 1}
        return {"at": at, "kind": "runtime", "earlier": at < 25, **facts}

    entries = [write(at, f"v{at}") if at % 10 == 0 else start(at) for at in range(40)]
    lines = texts(story_of(entries).brief)
    assert [line for line in lines if line.startswith("we sent")] == [
        f"we sent UpdateServiceImage (image v{at}): acknowledged" for at in (0, 10, 20, 30)
    ]
    assert sum(not line.startswith("(") for line in lines) <= MAX_BRIEF


def test_a_wrong_field_shows_what_the_create_sent(tmp_path):
    with Reporter(tmp_path, "read_back", 10, loop.Stop()) as reporter:
        writer = Writer(reporter)
        fields = {"name": "canary", "image": "a", "replicas": 0, "env": {"CHANGED": "v0", "TOKEN": "secret"}}
        writer.end(writer.begin(CREATE, "canary", fields, ""), ACKNOWLEDGED, "s1")
        wrong = {"name": "canary", "method": "GetService", "differences": [["env.CHANGED", "'v1'", "'v0'"]]}
        reporter.event(ev.WrongReply(at=time.time() + 1, container="", found=True, **wrong))
    assert texts(history_of("wrong-replies", tmp_path, {}).brief) == [
        "we sent CreateService (env CHANGED='v0' TOKEN): acknowledged",
        "GetService returned env.CHANGED 'v1' instead of 'v0'",
    ]


def test_an_unfinished_update_shows_a_service_that_kept_its_image(run_steps, tmp_path):
    class Ignoring(Warren):
        async def write(self, method, request=None, deadline_s=30.0):
            is_ignored = method == "UpdateServiceImage"
            return Answer(None, "manager-1", 1, 0) if is_ignored else await super().write(method, request)

    warren = Ignoring()
    run_steps(warren, {"update": STEPS["update"]})
    with Reporter(tmp_path, "kill_containers", 10, loop.Stop()) as reporter:
        reporter.event(ev.Killed(since=time.time() + 60, until=None, ids=list(warren.containers)))
    lines = texts(history_of("update-finished", tmp_path, {}, "await").brief)
    assert f"we sent UpdateServiceImage (image {IMAGE}-next): accepted, but the service kept its image" in lines


def test_a_heartbeat_that_stands_still_is_shown_once(tmp_path, virtual_clock):
    nodes = Warren().nodes
    with Reporter(tmp_path, "await", 300, loop.Stop()) as reporter:
        changes = Changes(reporter)
        for _poll in range(10):
            changes.take_nodes(nodes)
            virtual_clock.sleep(10)
    lines = texts(history_of("workers-kept", tmp_path, {"workers": {"lost_names": ["worker-1"]}}).whole)
    assert lines == ["Warren lists worker-1 as ready, with the same last_heartbeat for 80 s"]


def test_a_failed_write_is_shown_with_its_error(tmp_path):
    error = "CreateService: disk full (UNKNOWN)"
    with Reporter(tmp_path, "create", 10, loop.Stop()) as reporter:
        reporter.event(ev.CreateSent(service=f"wl-{RUN_ID}-0001", replicas=2))
        reporter.event(ev.CreateFailed(service=f"wl-{RUN_ID}-0001", error=error, attempts=1))
    lines = texts(history_of("failed-creations", tmp_path, {"create": {"causes": {error: 1}}}).whole)
    assert lines[0].startswith("we sent CreateService")
    assert "disk full" in lines[0]


def test_an_objective_without_an_example_has_no_history(run_steps, tmp_path):
    run_steps(Warren())
    replay = Replay(list(journal.read(tmp_path / "journal.jsonl")))
    misses = [{"id": name, "objective": name} for name in ("manager-memory", "wrong-replies", "containers-stable")]
    assert histories.build(misses, Measurements(), replay, []) == {}


@pytest.mark.parametrize(
    ("poll", "seconds"),
    [
        (lambda unplaced: unplaced.take(["a"], 1, has_ready_worker=True), 70),
        (lambda unplaced: unplaced.take(["a", "b"], 1, has_ready_worker=True), 30),
        (lambda unplaced: unplaced.take(["a"], 1, has_ready_worker=False), 0),
        (lambda unplaced: unplaced.poll_failed(), 0),
    ],
    ids=["no new record", "a new record", "no ready worker", "no answer"],
)
def test_time_without_a_record_counts_only_while_warren_could_have_made_one(virtual_clock, poll, seconds):
    unplaced = Unplaced()
    unplaced.take(["a"], 1, has_ready_worker=True)
    virtual_clock.sleep(40)
    poll(unplaced)
    virtual_clock.sleep(30)
    assert unplaced.seconds == seconds


@pytest.mark.parametrize(
    ("wanted_less", "hybrid", "quotes"),
    [(1, False, 1), (0, False, 0), (1, True, 1)],
    ids=["not created", "not started", "hybrid"],
)
def test_the_manager_s_error_goes_with_containers_that_it_did_not_create(
    run_steps, tmp_path, wanted_less, hybrid, quotes
):
    class Stuck(Warren):
        def schedule(self, _looks):
            for service in self.services.values():
                if len(self.active(service)) < service.replicas - wanted_less:
                    container = self.add_container(service)
                    container.image, container.actual_state = service.image, "pending"

    run_steps(Stuck(), {"await_2": (await_containers, await_containers.Options(RUN_ID))})
    at = next(event.t for event in journal.read(tmp_path / "journal.jsonl") if isinstance(event, ev.ContainersSeen))
    groups = [
        {"first": "Failed to stop container", "kind": "stop-race", "defect": "stop-reports", "at": at},
        {"first": "Failed to schedule service", "at": at},
    ]
    rows = [{"name": "worker-1" if hybrid else "manager-1", "hybrid": hybrid, "log": {"error_groups": groups}}]
    samplers = [load(SamplerResult, {"rows": rows})]
    found = history_of("containers-running", tmp_path, {"resources": {"managers": rows}}, samplers=samplers)
    assert sum("Failed to schedule service" in text for text in texts(found.whole)) == quotes
    assert not any("Failed to stop container" in text for text in texts(found.whole))


OURS, OTHER = (str(uuid.UUID(int=number)) for number in (1, 2))


def logged_in_history(groups=(), reasons=(), **more):
    """Return the errors in the history of a service that lived from 100 to 200, with the container OURS."""
    lines = [
        {"t": 100, "event": "create", "service": "web", "replicas": 1},
        {"t": 100, "event": "created", "service": "web", "id": "s"},
        {"t": 105, "event": "containers", "at": 105, "of": {"s": [OURS]}, "on": {"worker-1": [OURS]}},
        {"t": 200, "event": "delete", "ids": ["s"]},
    ]
    rows = [{"name": "worker-1", "log": {"error_groups": groups}}]
    failed_starts = {"reasons": [{**reason, "processes": ["worker-1"]} for reason in reasons]}
    measurements = {"retired": {"container": OURS}, "resources": {"workers": rows}, "failed_starts": failed_starts}
    sampler = load(SamplerResult, {"rows": rows, "_worker_logs": [{"name": "worker-1", "reasons": reasons}]})
    misses = [{"id": "containers-stopped"}]
    built = histories.build(misses, load(Measurements, measurements | more), Replay(events_of(lines)), [sampler])
    return [error.text for error in built["containers-stopped"]["said"]]


@pytest.mark.parametrize(
    ("container", "at", "is_shown"),
    [(OURS, 150, True), ("", 150, True), (OTHER, 150, False), (OURS, 210, False), ("", 90, False), (OURS, None, False)],
    ids=["its own", "of its node", "another container", "during the cleanup", "before the create", "unknown time"],
)
def test_a_history_quotes_only_errors_of_its_own_time_and_subject(container, at, is_shown):
    group = {"first": f"Failed to get container status {container}", "container": container, "at": at}
    assert logged_in_history([group]) == [group["first"]] * is_shown


def test_an_error_about_another_container_does_not_hide_the_history_s_own():
    groups = [{"first": f"Failed to load {name}", "container": name, "at": 150} for name in (OTHER, OURS)]
    assert logged_in_history(groups) == [f"Failed to load {OURS}"]


def test_a_history_quotes_only_the_failed_starts_of_its_own_containers():
    reasons = [{"text": f"no image for {name}", "count": 1, "ids": [name], "certain": True} for name in ("f", OURS[:8])]
    assert logged_in_history(reasons=reasons) == [reasons[1]["text"]]


def test_the_errors_of_the_whole_fleet_are_in_no_history():
    assert logged_in_history(hollow={"errors": {"Heartbeat: no reply within 5 s": 1}}) == []


def test_a_count_sums_up_many_ready_nodes_and_names_the_others():
    records = [{"node": f"worker-{number}", "status": "ready", "actual": "running", "count": 1} for number in range(24)]
    records.append({"node": "worker-x", "status": "down", "actual": "running", "count": 1})
    count = {"at": 1.0, "earlier": False, "kind": "count", "wanted": 99, "records": records, "ready": 99, "nodes": 100}
    assert "lists 24 running on 24 nodes, and 1 running on worker-x, which is down (" in story_of([count]).whole[0][1]
