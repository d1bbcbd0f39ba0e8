# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of the part `services` on the small load of qualify.yml, against a Warren in memory that has a mistake."""

import functools
import json
import time
from collections import Counter
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import call_times
from ansible_collections.warren.load.plugins.module_utils.api.cluster import Answer
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.engine import loop
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.phases import (
    await_containers,
    cleanup,
    create,
    delete,
)
from ansible_collections.warren.load.plugins.module_utils.generator.phases.rollouts import rolling_update, scale
from ansible_collections.warren.load.plugins.module_utils.generator.polling.observing import is_active
from ansible_collections.warren.load.plugins.module_utils.records import events as ev
from ansible_collections.warren.load.plugins.plugin_utils.qualify.parts import KINDS
from ansible_collections.warren.load.plugins.plugin_utils.settings.user_files import services_file
from ansible_collections.warren.load.tests.support.lookups import look_up
from ansible_collections.warren.load.tests.unit.plugins.module_utils.generator.phases.conftest import (
    RUN_ID,
    DoubleCluster,
)

IMAGE = "registry.k8s.io/pause:3.9"
STEPS = {
    "up": (scale, scale.Options(RUN_ID, interval=1)),
    "down": (scale, scale.Options(RUN_ID, "initial", interval=1)),
    "delete": (delete, delete.Options(RUN_ID, 1)),
    "update": (rolling_update, rolling_update.Options(RUN_ID, retag=True, interval=1)),
}


class Warren(DoubleCluster):
    """It schedules at each poll. A mistake is a function that runs after each write."""

    def __init__(self, mistake=lambda *_write: None):
        super().__init__()
        self.reads_beside_writes, self.on_look, self.mistake = True, self.schedule, mistake

    def active(self, service):
        return [record for record in self.containers.values() if record.service_id == service.id and is_active(record)]

    def stop(self, records):
        for record in records:
            record.desired_state, record.actual_state = "shutdown", "complete"

    def schedule(self, _looks):
        for service in self.services.values():
            self.stop(self.active(service)[service.replicas :])
            for _missing in range(service.replicas - len(self.active(service))):
                record = self.add_container(service)
                record.image = service.image
                record.env.update(service.env)
                record.MergeFrom(type(record)(resources=service.resources, restart_policy=service.restart_policy))

    async def create_service(self, request, deadline_s=30.0):
        created = await super().create_service(request)
        created.service.image = request.image
        limits = {"resources": request.resources, "restart_policy": request.restart_policy}
        created.service.MergeFrom(type(created.service)(**limits))
        return created

    async def write(self, method, request=None, deadline_s=30.0):
        if (service := self.services.get(getattr(request, "id", ""))) is None:
            return await super().write(method, request)
        before = type(service).FromString(service.SerializeToString())
        if method == "DeleteService":
            self.stop(self.active(self.services.pop(request.id)))
        elif method == "UpdateService":
            service.replicas = request.replicas
        else:
            service.image = request.image
            self.stop(self.active(service))
        service.updated_at.GetCurrentTime()
        self.mistake(self, method, before, service)
        return Answer(None, "manager-1", 1, 0)


@pytest.fixture
def run_steps(tmp_path, virtual_clock):
    def run_step(warren, key, phase, options):
        async def main(stop):
            with Reporter(tmp_path, phase.__name__.rpartition(".")[2], 300, stop, step=key) as reporter:
                if phase is create:
                    reporter.event(ev.Begins(step=key, options=options.journaled()))
                return await phase.run(warren, options, reporter)

        virtual_clock.sleep(1)
        return loop.run(main)

    def run(warren, steps=None, before_cleanup=lambda: None):
        kinds = json.dumps(list(map(vars, services_file.parse(Path(KINDS).read_text(), KINDS, IMAGE, 3))))
        step = functools.partial(run_step, warren)
        step("create", create, create.Options(RUN_ID, 10, 3, IMAGE, kinds=kinds))
        measured = {"await": step("await", await_containers, await_containers.Options(RUN_ID))}
        measured |= {key: step(key, *definition) for key, definition in (steps or STEPS).items()}
        before_cleanup()
        return measured | {"cleanup": step("cleanup", cleanup, cleanup.Options(RUN_ID, claim_only=True))}

    return run


def harmed(measured):
    return {key: effects["harmed"] for key, effects in measured["cleanup"]["side_effects"].items() if effects["harmed"]}


def test_each_step_leaves_services_out_and_a_correct_warren_harms_none(run_steps):
    warren = Warren()
    measured = run_steps(warren, STEPS | {"await_2": (await_containers, await_containers.Options(RUN_ID))})
    assert (list(measured["cleanup"]["side_effects"]), harmed(measured)) == (list(STEPS), {})
    assert [measured[key]["services"] for key in ("up", "down", "update")] == [6, 6, 6]
    assert [service.image for service in warren.services.values()].count(IMAGE) == 3
    assert measured["cleanup"]["invariants"]["containers_changed"] == 0
    assert (measured["await"]["expected"], measured["await_2"]["expected"], measured["await_2"]["running"]) == (
        29,
        27,
        27,
    )


def scale_wipes_env(_warren, method, _before, service):
    if method == "UpdateService":
        service.env.clear()


def scale_sets_all(warren, method, before, service):
    if method == "UpdateService" and service.replicas > before.replicas:
        next(iter(warren.services.values())).replicas = 7


def scale_down_stops_all(warren, _method, before, service):
    if service.replicas < before.replicas:
        warren.stop(warren.active(service))


def delete_stops_by_prefix(warren, method, before, _service):
    for other in warren.services.values() if method == "DeleteService" else ():
        if other.name.startswith(f"{before.name}-"):
            warren.stop(warren.active(other))


def delete_removes_by_prefix(warren, method, before, _service):
    if method == "DeleteService":
        warren.services = {key: other for key, other in warren.services.items() if before.name not in other.name}


def update_stops_by_image(warren, method, before, _service):
    for other in list(warren.services.values())[:3] if method == "UpdateServiceImage" else ():
        if other.image == before.image:
            warren.stop(warren.active(other))


@pytest.mark.parametrize(
    ("mistake", "expected", "example"),
    [
        (scale_wipes_env, {"up": 5}, {"written": True, "fields": ["env"]}),
        (scale_sets_all, {"up": 1}, {"written": False, "fields": ["replicas"], "added": 5}),
        (scale_down_stops_all, {"down": 6}, {"written": True, "stopped": 2}),
        (delete_stops_by_prefix, {"delete": 1}, {"written": False, "stopped": 3}),
        (delete_removes_by_prefix, {"delete": 1}, {"written": False, "gone": True}),
        (update_stops_by_image, {"update": 3}, {"written": False, "stopped": 3}),
    ],
)
def test_a_side_effect_counts_against_the_step_that_caused_it(run_steps, mistake, expected, example):
    warren = Warren(mistake)
    steps = {key: STEPS[key] for key in (("up",) if mistake is scale_sets_all else STEPS)}
    measured = run_steps(warren, steps)
    assert harmed(measured) == expected
    (key,) = expected
    assert measured["cleanup"]["side_effects"][key]["examples"][0].items() >= example.items()
    assert len(measured["cleanup"]["side_effects"][key]["prompted"]) == expected[key]


@pytest.mark.parametrize("keys", [("up",), ("up", "delete", "update")], ids=["before the steps", "in every step"])
def test_no_step_is_blamed_for_a_service_whose_containers_change_by_themselves(run_steps, keys):
    def replace_a_container(warren, *_write):
        service = next(service for service in warren.services.values() if service.name.endswith("-0002"))
        warren.stop(warren.active(service)[:1])

    class Restless(Warren):
        def schedule(self, looks):
            if keys == ("up",) and self.containers and not self.replaced:
                self.replaced = True
                replace_a_container(self)
            super().schedule(looks)

    warren = Restless(replace_a_container)
    warren.replaced = False
    wait = {"await_2": (await_containers, await_containers.Options(RUN_ID))}
    final = run_steps(warren, wait | {key: STEPS[key] for key in keys})["cleanup"]
    assert {key: (step["harmed"], step["prompted"]) for key, step in final["side_effects"].items()} == dict.fromkeys(
        keys, (1, [])
    )
    assert len(final["invariants"]["changed_services"]) == 1


def test_a_fault_beside_the_step_excuses_the_containers_that_it_hit(run_steps, tmp_path, virtual_clock):
    def journal_the_fault():
        with Reporter(tmp_path, "recovery", 1, loop.Stop()) as reporter:
            reporter.event(ev.WorkerHit(node="worker-1", since=1.0, back=None, until=None))

    assert harmed(run_steps(Warren(delete_stops_by_prefix), before_cleanup=journal_the_fault)) == {}


def wrong_replies(run_steps, warren, **options):
    with call_times.recording() as calls:
        for method in ("GetService", "ListContainers"):  # the double counts no calls
            calls.add(method, 0.001)
        run_steps(warren, STEPS | {"up_again": STEPS["up"]}, **options)
    return [text for counts in calls.counts().values() for text in Counter(counts["wrong"]).elements()]


def test_a_correct_warren_gives_no_wrong_reply_although_a_container_has_an_earlier_image(run_steps):
    warren = Warren()

    def keep_the_first_image():
        warren.active(list(warren.services.values())[-1])[0].image = IMAGE

    assert wrong_replies(run_steps, warren, before_cleanup=keep_the_first_image) == []


def test_a_scale_that_resets_the_image_is_read_back(run_steps):
    def scale_resets_image(_warren, method, _before, service):
        if method == "UpdateService":
            service.image = IMAGE

    texts = wrong_replies(run_steps, Warren(scale_resets_image))
    assert len(texts) == 6
    assert texts[0].endswith(f"GetService returned image '{IMAGE}' instead of '{IMAGE}-next'")


@pytest.mark.parametrize(("delay", "wrong"), [(2, 0), (60, 6)])
def test_an_image_update_may_write_a_little_after_its_containers_run(run_steps, delay, wrong):
    class WritingLate(Warren):
        def answer(self, method):
            reply = super().answer(method)
            for service in reply.services if method == "ListServices" else ():
                if time.time() < service.updated_at.seconds + delay:
                    service.image = IMAGE
            return reply

    warren = WritingLate()
    warren.clients["manager-1"].call = functools.partial(stale_get, warren)
    with call_times.recording() as calls:
        calls.add("GetService", 0.001)
        run_steps(warren, {"update": STEPS["update"]})
    assert sum(calls.counts()["GetService"]["wrong"].values()) == wrong


async def stale_get(warren, method, request=None, timeout=10.0):
    if method == "GetService":
        listed = warren.answer("ListServices").services
        return message("GetServiceResponse")(
            service=next(s for s in listed if s.id == request.id or s.name == request.name)
        )
    return look_up(warren, method, request) or warren.answer(method)


@pytest.mark.parametrize(
    ("spoil", "text"),
    [
        (
            lambda record: record.resources.ClearField("memory_reservation_bytes"),
            "resources.memory_reservation_bytes 0",
        ),
        (lambda record: record.ClearField("restart_policy"), "restart_policy missing"),
        (lambda record: setattr(record, "image", "other"), "image 'other'"),
    ],
)
def test_a_container_inherits_from_its_updated_service(run_steps, spoil, text):
    warren = Warren()

    def spoil_one():
        spoil(warren.active(list(warren.services.values())[-2])[0])

    (wrong,) = wrong_replies(run_steps, warren, before_cleanup=spoil_one)
    assert f" with {text} instead of " in wrong


def test_a_container_with_our_service_s_name_and_another_id_is_a_wrong_reply(run_steps):
    warren = Warren()

    def file_under_the_name():
        service = next(iter(warren.services.values()))
        warren.add_container(service).service_id = service.name

    assert "service_id" in wrong_replies(run_steps, warren, before_cleanup=file_under_the_name)[0]
