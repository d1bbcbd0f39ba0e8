# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import asyncio
import itertools
import re
import time
from collections import Counter, defaultdict

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import call_times
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.schema import METHODS, message
from ansible_collections.warren.load.plugins.module_utils.generator.checks import node_canaries, pairings
from ansible_collections.warren.load.plugins.module_utils.generator.checks.writer import RPCS
from ansible_collections.warren.load.plugins.module_utils.generator.engine import loop
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.phases import cleanup
from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.run_names import (
    new_canary_name,
    new_run_id,
    run_id_of_node,
)
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.module_utils.records.step import StepRecord
from ansible_collections.warren.load.plugins.plugin_utils.measure.calls.replies import reply_totals
from ansible_collections.warren.load.plugins.plugin_utils.measure.calls.rpcs import rpc_totals
from ansible_collections.warren.load.plugins.plugin_utils.measure.defects import observe, signs
from ansible_collections.warren.load.plugins.plugin_utils.plan.expansion import built_in_steps
from ansible_collections.warren.load.plugins.plugin_utils.run.end.fold import fold
from ansible_collections.warren.load.tests.confusion.worlds import rows
from ansible_collections.warren.load.tests.support import replicated_warren
from ansible_collections.warren.load.tests.support.observations import observations_of
from ansible_collections.warren.load.tests.support.process_measures import mark_cpu_shortages
from ansible_collections.warren.load.tests.support.replicated_warren import Managers, fields_of, status
from ansible_collections.warren.load.tests.support.virtual_clock import VirtualClock

# The other RPCs that write a service, and why no race has them.
NOT_RACED = {
    "CreateService": "no other call can name the service before the create has returned its id",
    "RollbackService": "it needs a blue-green deployment, whose promotion and rollback both crash v1.6.0",
}

RUN_ID = new_run_id()


class AnswersFirst(Managers):
    """One create in ten is committed after the next read."""

    async def write(self, manager, service_id, service):
        if service and service_id.endswith("0") and service_id not in self.services:
            asyncio.get_running_loop().call_later(0.005, self.apply, service_id, service)
        else:
            await super().write(manager, service_id, service)


@pytest.fixture
def clean_up(tmp_path, monkeypatch):
    VirtualClock().install(monkeypatch)

    def run(managers, endpoint=None, dialect=Dialect.CONTAINERS, **options):
        async def main(stop):
            cluster = await managers.connect(monkeypatch, endpoint)
            for client in cluster.clients.values():
                client.dialect = dialect
            with Reporter(tmp_path, "cleanup", 120, stop) as reporter, call_times.recording() as calls:
                found = await cleanup.run(cluster, cleanup.Options(RUN_ID, **{"_read_back": 200} | options), reporter)
            assert not calls.counts().get("CreateService", {}).get("answered")
            found["rpcs"] = calls.counts()
            record = load(StepRecord, {"measurements": found, "rpcs": found["rpcs"]})
            found["refused"] = rpc_totals([record.rpcs], {})["refused"]["value"]
            found["defect"] = observe(Measurements(defect_signs=signs([record])), {}, [])["lost-updates"]
            return found, reporter.problems

        return loop.run(main)

    return run


@pytest.mark.parametrize("options", [{}, {"claim_only": True}, {"discard": True}])
def test_only_the_runs_canaries_are_removed_and_none_is_counted(clean_up, options):
    managers = Managers()
    for service_id, run_id in (("left", RUN_ID), ("other", "20260101-000000-0000")):
        managers.apply(service_id, {"id": service_id, "name": new_canary_name(run_id)})
    found, problems = clean_up(managers, _read_back=20, **options)
    assert (found["read_back"]["creates"], found["read_back"]["replies"]["wrong"], problems) == (20, 0, [])
    assert list(managers.services) == ["other"]
    assert not any(found.get(count) for count in ("services_found", "services_deleted", "services_vanished"))


@pytest.mark.parametrize(("options", "left"), [({"all_runs": True}, 0), ({"check_mode": True}, 1)])
def test_other_cleanups_create_nothing(clean_up, options, left):
    managers = Managers()
    managers.apply("left", {"id": "left", "name": new_canary_name(RUN_ID)})
    clean_up(managers, **options)
    assert (managers.most, len(managers.services)) == (1, left)


@pytest.mark.parametrize(
    ("count", "endpoint", "wrong"),
    [(3, None, True), (1, "127.0.0.9:80", True), (3, "127.0.0.1:8080", True), (3, "127.0.0.9:80", False)],
)
def test_a_miss_is_wrong_unless_a_balancer_may_have_asked_a_follower(clean_up, count, endpoint, wrong):
    managers = AnswersFirst(count)
    found, problems = clean_up(managers, endpoint, _read_back=30)
    assert (found["read_back"]["missed"], found["read_back"]["replies"]["wrong"] >= 3) == (3, wrong)
    assert (len(problems), managers.services) == (0 if wrong else 1, {})


class Deposed(Managers):
    """Another manager becomes the leader at the first delete, and the old one stops applying updates."""

    def __init__(self):
        super().__init__()
        self.frozen = None

    async def answer(self, manager, method, request):
        if method == "DeleteService" and self.frozen is None:
            self.leader, self.frozen = "m2", dict(self.services)
        if method == "GetService" and manager == "m1" and request.id in (self.frozen or ()):
            return {"service": self.frozen[request.id]}
        return await super().answer(manager, method, request)


def test_an_election_excuses_stale_replies_and_the_check_is_repeated(clean_up):
    found, problems = clean_up(Deposed(), _read_back=12)
    replies = found["read_back"]["replies"]
    assert (replies["wrong"], replies["lag_allowed"], found["read_back"]["lives"], problems) == (0, 0.0, 12, [])
    assert replies["checked"] < replies["answered"]


@pytest.mark.parametrize("endpoint", [None, "127.0.0.9:80"])
def test_neither_an_election_nor_a_balancer_excuses_a_record_that_no_write_produced(clean_up, endpoint):
    class Dropping(Deposed):
        def apply(self, service_id, service):
            is_first_leader = service and self.leader == "m1"
            super().apply(service_id, without(service, "resources") if is_first_leader else service)

    assert clean_up(Dropping(), endpoint, _read_back=12)[0]["read_back"]["replies"]["wrong"] >= 12


SHOP = {"id": "shop", "name": "shop", "image": "shop:1", "env": {"PASSWORD": "secret"}}


@pytest.mark.parametrize("mixed_up", [SHOP, {"id": "shop"}])
def test_a_service_of_the_user_that_a_create_returns_is_left_alone(clean_up, mixed_up):
    class Confused(Managers):
        async def answer(self, manager, method, request):
            reply = await super().answer(manager, method, request)
            is_mixed_up = method == "CreateService" and reply["service"]["id"] == "s3"
            return {"service": reply["service"] | mixed_up} if is_mixed_up else reply

    managers = Confused()
    managers.apply("shop", SHOP)
    replies = clean_up(managers, _read_back=12)[0]["read_back"]["replies"]
    assert managers.services == {"shop": SHOP}
    assert replies["wrong"] > 0
    assert "secret" not in str(replies)


@pytest.mark.parametrize("code", ["UNKNOWN", "NOT_FOUND"])
def test_an_id_that_only_a_create_gave_is_never_written_to(clean_up, code):
    class Confused(Managers):
        async def answer(self, manager, method, request):
            if method == "GetService" and request.id == "shop":
                raise status(code, "no")
            if method in ("UpdateService", "DeleteService"):
                written.add(request.id)
            reply = await super().answer(manager, method, request)
            is_mixed_up = method == "CreateService" and reply["service"]["id"] == "s3"
            return {"service": reply["service"] | {"id": "shop"}} if is_mixed_up else reply

    managers, written = Confused(), set()
    managers.apply("shop", SHOP)
    clean_up(managers, _read_back=12)
    assert (managers.services, "shop" in written) == ({"shop": SHOP}, False)


@pytest.mark.parametrize("confused", ["CreateService", "UpdateService", "GetService", "ListServices"])
def test_only_the_name_of_another_service_is_kept(clean_up, tmp_path, confused):
    shop = SHOP | {"image": "hunter2", "env": {"HUNTER2": ""}, "health_check": {"exec": {"command": ["-pHunter2"]}}}

    class Confused(Managers):
        async def answer(self, manager, method, request):
            reply = await super().answer(manager, method, request)
            if method != confused:
                return reply
            if "service" in reply:
                return {"service": shop | {"id": reply["service"]["id"]}}
            return {"services": [shop | {"id": service["id"]} for service in reply["services"]]}

    kept = str(clean_up(Confused(), _read_back=12)) + (tmp_path / "journal.jsonl").read_text()
    assert "name 'shop' instead of" in kept
    assert "hunter2" not in kept.lower()


ENQUEUE = ("UNKNOWN", "failed to apply command: timed out enqueuing operation")
DEADLINE = ("DEADLINE_EXCEEDED", "Deadline Exceeded")


class TimingOut(Managers):
    """The second call of ``method`` fails after ``seconds``."""

    def __init__(self, method, error, seconds=10.0, successor="m1"):
        super().__init__()
        self.method, self.error, self.seconds, self.successor = method, error, seconds, successor
        self.calls = 0

    async def answer(self, manager, method, request):
        self.calls += method == self.method
        if method == self.method and self.calls == 2:
            await asyncio.sleep(self.seconds)
            self.leader = self.successor
            raise status(*self.error)
        return await super().answer(manager, method, request)


@pytest.mark.parametrize("endpoint", [None, "127.0.0.9:80"])
@pytest.mark.parametrize("error", [ENQUEUE, DEADLINE])
@pytest.mark.parametrize("method", ["CreateService", "UpdateService", "GetService", "DeleteService"])
def test_a_call_that_times_out_has_failed(clean_up, method, error, endpoint):
    found, _problems = clean_up(TimingOut(method, error), endpoint, _read_back=12)
    assert found["refused"] == 1
    assert found["rpcs"][method]["checks"]["failed"] == {f"{method}: {error[1]} ({error[0]})": 1}


def test_a_write_that_hangs_beside_an_acknowledged_one_has_failed(clean_up):
    class Deadlocking(Locked):
        async def answer(self, manager, method, request):
            if method in ("UpdateService", "DeleteService") and self.locks[request.id].locked():
                await asyncio.sleep(10)
                raise status(*DEADLINE)
            return await super().answer(manager, method, request)

    assert clean_up(Deadlocking(), _read_back=4)[0]["refused"] == 3


@pytest.mark.parametrize(
    ("error", "successor"),
    [(DEADLINE, "m2"), (("UNKNOWN", "leadership lost while committing log"), "m1")],
)
def test_a_change_of_leader_excuses_a_call_without_an_answer(clean_up, error, successor):
    assert clean_up(TimingOut("UpdateService", error, successor=successor), _read_back=12)[0]["refused"] == 0


@pytest.mark.parametrize(
    ("seconds", "answer_time", "wait", "seen", "verdict"),
    [
        (10, 2, 0.0, {}, "fail"),
        (10, 2, 0.9, {}, "invalid"),
        (10, 0, 0.9, {}, "fail"),
        (0, 2, 0.9, {}, "fail"),
        (10, 0, 0.0, {"fault_target": "manager"}, "pass"),
    ],
    ids=["idle host", "starved manager", "a hang among fast calls", "an error at once", "after a fault"],
)
def test_the_verdict_on_a_timeout(clean_up, seconds, answer_time, wait, seen, verdict):
    class Slow(TimingOut):
        async def answer(self, manager, method, request):
            if method == self.method and self.calls == 2:
                self.calls += 1
                await asyncio.sleep(answer_time)
            return await super().answer(manager, method, request)

    began = time.time() - 5
    found, _problems = clean_up(Slow("UpdateService", ENQUEUE, seconds), _read_back=12)
    waits = " ".join(f"{began + second}:{1000 * wait * second}" for second in range(60))
    resources = {"managers": [{"name": "m1", "host": "m1", "cpu_wait": waits}]}
    measurements = fold([], {"cleanup": {"rpcs": found["rpcs"]}}, {}, observations_of(**seen))["measurements"]
    judged = judge(mark_cpu_shortages(measurements, resources, {}), {}, rows(), scale="small")["judgements"]
    assert next(row["verdict"] for row in judged if row["id"] == "calls-refused") == verdict


def test_a_capacity_search_excuses_a_timeout(clean_up):
    found, _problems = clean_up(TimingOut("UpdateService", DEADLINE), _read_back=12)
    records = {"capacity": {}, "cleanup": {"rpcs": found["rpcs"]}}
    assert fold(built_in_steps("capacity"), records, {})["measurements"]["rpcs"]["refused"]["value"] == 0


def test_a_stale_read_by_name_is_not_judged_behind_a_balancer(clean_up):
    class KeepingNames(Managers):
        """A name leads to the first service that had it."""

        def __init__(self):
            super().__init__()
            self.first_ids = {}
            self.last_versions = {}

        def apply(self, service_id, service):
            super().apply(service_id, service)
            if service:
                self.first_ids.setdefault(service["name"], service_id)
                self.last_versions[service_id] = service

        def find(self, request):
            name = getattr(request, "name", "")
            return self.last_versions[self.first_ids[name]] if name in self.first_ids else super().find(request)

    on_the_leader = clean_up(KeepingNames(), _read_back=1)[0]["read_back"]["replies"]
    assert any("GetService by name" in example for example in on_the_leader["examples"])
    found, problems = clean_up(KeepingNames(), "127.0.0.9:80", _read_back=1)
    assert found["read_back"]["replies"]["wrong"] == 0
    assert problems[0].endswith("a follower may have answered")


def test_a_slow_manager_gets_fewer_creates(clean_up):
    class Slow(Managers):
        async def write(self, *write):
            await asyncio.sleep(0.5)
            await super().write(*write)

    assert clean_up(Slow())[0]["read_back"]["creates"] == 16


def test_refused_creates_are_no_evidence(clean_up):
    class Full(Managers):
        async def write(self, manager, service_id, service):
            if service:
                raise status("UNKNOWN", "disk full")

    found, problems = clean_up(Full())
    assert found["read_back"]["replies"]["wrong"] is None
    assert problems == ["no create was read back (CreateService: disk full (UNKNOWN))"]


def test_canaries_that_stay_are_leftovers(clean_up):
    class Keeping(Managers):
        def apply(self, service_id, service):
            if service or service_id != "s7":
                super().apply(service_id, service)

    assert clean_up(Keeping(), _read_back=12)[0]["services_left"] == 1


class StaleCache(Managers):
    """Only a delete clears the cache of GetService."""

    key = "id"

    def __init__(self):
        super().__init__()
        self.cache = {}

    async def answer(self, manager, method, request):
        if method == "DeleteService":
            self.cache = {key: reply for key, reply in self.cache.items() if reply["service"]["id"] != request.id}
        if method != "GetService" or not (key := getattr(request, self.key)):
            return await super().answer(manager, method, request)
        if key not in self.cache:
            self.cache[key] = await super().answer(manager, method, request)
        return self.cache[key]


class StaleNames(StaleCache):
    key = "name"


class DeletesLater(Managers):
    async def write(self, manager, service_id, service):
        if service:
            await super().write(manager, service_id, service)
        else:
            asyncio.get_running_loop().call_later(0.005, self.apply, service_id, None)


def storing(edit):
    """Return managers that change each record with ``edit(old, new)`` before they store it."""

    class Editing(Managers):
        def apply(self, service_id, service):
            super().apply(service_id, service and edit(self.services.get(service_id), service))

    return Editing


def listing(edit):
    class Editing(Managers):
        async def answer(self, manager, method, request):
            reply = await super().answer(manager, method, request)
            return {"services": edit(list(reply["services"]))} if method == "ListServices" else reply

    return Editing


def without(service, *names):
    return {name: value for name, value in service.items() if name not in names}


def resetting_the_image(old, new):
    is_env_update = old and old["env"] != new["env"]
    return new | {"image": re.sub("v.$", "v0", new["image"])} if is_env_update else new


@pytest.mark.parametrize(
    ("mistaken", "example"),
    [
        (StaleCache, r"After an update of the \w+ of wl-.*, GetService returned (image|env)\S* .* instead of"),
        (StaleNames, "After an update of the .*, GetService by name returned"),
        (DeletesLater, "After DeleteService of wl-.*, GetService still found it"),
        (
            storing(lambda _old, new: without(new, "resources", "health_check", "ports")),
            r"(After )?CreateService of .* returned resources missing instead of set, "
            "health_check missing instead of set, and ports.length 0 instead of 2",
        ),
        (
            storing(lambda old, new: without(new, "env") if old and old["image"] != new["image"] else new),
            r"After an update of the image of .*, GetService returned env.\w+ unset instead of",
        ),
        (
            storing(lambda old, new: new | {"env": {**old["env"], **new["env"]}} if old else new),
            r"After an update of the env of .*, GetService returned env.REMOVED '\d+' instead of unset",
        ),
        (storing(resetting_the_image), "After an update of the env of .*, GetService returned image .*v0' instead of"),
        (
            storing(lambda _old, new: new | {"env": {**new["env"], "PASSWORD": "of another service"}}),
            "After CreateService of .*, GetService returned env.PASSWORD set instead of unset",
        ),
        (listing(lambda services: services[:10]), r".*, ListServices \(10 services\) did not find it"),
        (
            listing(lambda services: [without(service, "networks") for service in services]),
            r"After CreateService of .*, ListServices \(12 services\) returned networks \[\] instead of",
        ),
    ],
)
def test_a_reply_that_contradicts_a_write_is_wrong(clean_up, mistaken, example):
    found = clean_up(mistaken(), _read_back=12, _own_cluster=True, discard=True)[0]
    assert any(re.match(example, text) for text in found["read_back"]["replies"]["examples"])
    assert found["defect"]["state"] != "seen"


def test_ports_and_networks_may_be_in_any_order(clean_up):
    managers = storing(lambda _old, new: new | {name: list(new[name])[::-1] for name in ("ports", "networks")})()
    assert clean_up(managers, _read_back=12, _own_cluster=True)[0]["read_back"]["replies"]["wrong"] == 0


class Recording(Managers):
    def __init__(self):
        super().__init__()
        self.calls = Counter()
        self.creates = []
        self.changes = defaultdict(list)

    async def answer(self, manager, method, request):
        self.calls[method] += 1
        if method == "CreateService":
            self.creates.append(request)
            self.changes[request.name].append("create")
        elif method == "UpdateService" and request.id in self.services:
            self.changes[self.services[request.id]["name"]].append("image" if request.image else "env")
        return await super().answer(manager, method, request)


@pytest.mark.parametrize("seed", range(4))
def test_every_kind_of_write_follows_every_other_even_with_few_canaries(clean_up, seed):
    managers = Recording()
    clean_up(managers, _read_back=3, _seed=seed)
    pairs = {pair for changes in managers.changes.values() for pair in itertools.pairwise(changes[1:4])}
    assert pairs == set(itertools.permutations(["create", "image", "env"], 2))


def test_the_seed_decides_the_histories(clean_up):
    def histories(seed):
        managers = Recording()
        clean_up(managers, _read_back=12, _seed=seed)
        return list(managers.changes.values())

    assert histories(1) == histories(1) != histories(2)


@pytest.mark.slow
def test_canaries_are_valid_partly_equal_and_take_at_most_18_calls(clean_up, monkeypatch):
    monkeypatch.setattr(replicated_warren, "COMMIT", 0.001)
    managers = Recording()
    assert clean_up(managers, _own_cluster=True)[0]["read_back"]["lives"] == 200
    assert managers.calls.total() <= 18 * 200
    assert {request.restart_policy.condition for request in managers.creates} == {"on-failure"}
    assert all(request.image.partition("/")[0].endswith(".invalid") for request in managers.creates)
    images = Counter(request.image for request in managers.creates[:200])
    assert 20 < max(images.values()) < len(images)


class Locked(Managers):
    """Writes to one service take turns. With ``code``, the second is refused instead."""

    def __init__(self, code=""):
        super().__init__()
        self.code = code
        self.locks = defaultdict(asyncio.Lock)

    async def answer(self, manager, method, request):
        if method not in ("UpdateService", "DeleteService"):
            return await super().answer(manager, method, request)
        if self.code and self.locks[request.id].locked():
            raise status(self.code, "conflict")
        async with self.locks[request.id]:
            return await super().answer(manager, method, request)


class LockedUpdates(Locked):
    async def answer(self, manager, method, request):
        return await (Managers if method == "DeleteService" else Locked).answer(self, manager, method, request)


@pytest.mark.parametrize("code", ["", "ABORTED", "FAILED_PRECONDITION", "UNKNOWN"])
def test_a_build_may_serialize_overlapping_writes_or_refuse_one(clean_up, code):
    found, problems = clean_up(Locked(code), _read_back=20)
    races = found["read_back"]["races"]
    assert (races["updates"], races["deletes"], races["lost"], found["defect"]["state"]) == (5, 10, 0, "not tested")
    assert (found["read_back"]["replies"]["wrong"], found["refused"], problems) == (0, 0, [])


@pytest.mark.parametrize(("build", "lost_kinds"), [(Managers, 2), (LockedUpdates, 1)])
def test_a_lost_update_is_the_known_defect_and_its_service_is_deleted_again(clean_up, build, lost_kinds):
    managers = build()
    found, problems = clean_up(managers, _read_back=20)
    assert (found["defect"]["state"], found["read_back"]["replies"]["wrong"], problems) == ("seen", 0, [])
    assert (found["read_back"]["lives"], managers.services) == (20, {})
    examples = found["read_back"]["races"]["examples"]
    assert len(examples) == lost_kinds
    assert all(len(example["writes"]) == 2 and example["record"]["image"] for example in examples)


def test_the_defect_does_not_excuse_the_loss_of_both_writes(clean_up):
    class LosingBoth(Managers):
        def __init__(self):
            super().__init__()
            self.writers = Counter()
            self.collided = set()

        async def write(self, manager, service_id, service):
            self.writers[service_id] += 1
            await asyncio.sleep(0.01)
            if self.writers[service_id] > 1:
                self.collided.add(service_id)
            self.writers[service_id] -= 1
            if service_id not in self.collided:
                self.apply(service_id, service)
            elif not self.writers[service_id]:
                self.collided.remove(service_id)

    found = clean_up(LosingBoth(), _read_back=20)[0]["read_back"]
    assert (found["races"]["lost"], found["replies"]["wrong"] >= 15) == (0, True)


def test_a_build_may_not_refuse_both_of_two_overlapping_writes(clean_up):
    class RefusingBoth(Managers):
        def __init__(self):
            super().__init__()
            self.writers = Counter()

        async def write(self, manager, service_id, service):
            self.writers[service_id] += 1
            await asyncio.sleep(0.01)
            is_contended = self.writers[service_id] > 1
            await asyncio.sleep(0.01)
            self.writers[service_id] -= 1
            if is_contended:
                raise status("UNKNOWN", "conflict")
            self.apply(service_id, service)

    assert clean_up(RefusingBoth(), _read_back=20)[0]["refused"] == 15


def test_fields_that_were_not_sent_may_have_any_value(clean_up):
    managers = storing(lambda _old, new: new | {"stop_timeout": 10, "updated_at": {"seconds": 5}})()
    found, problems = clean_up(managers, _read_back=12, _own_cluster=True)
    assert (found["read_back"]["replies"]["wrong"], found["read_back"]["lives"], problems) == (0, 12, [])


@pytest.mark.parametrize(
    ("dialect", "own_cluster", "sent"),
    [
        (Dialect.CONTAINERS, True, {"health_check", "ports", "networks"}),
        (Dialect.CONTAINERS, False, {"health_check"}),
        (Dialect.TASKS, True, {"networks"}),
    ],
)
def test_a_canary_has_only_the_fields_that_the_cluster_can_take(clean_up, dialect, own_cluster, sent):
    stored = []
    managers = storing(lambda _old, new: stored.append(new) or new)()
    clean_up(managers, dialect=dialect, _read_back=12, _own_cluster=own_cluster)
    assert {"health_check", "ports", "networks"}.intersection(*stored) == sent
    assert {"health_check", "ports", "networks"} & set().union(*stored) == sent
    assert {(service["replicas"], service["mode"]) for service in stored} == {(0, "replicated")}


@pytest.mark.parametrize("code", ["UNKNOWN", "INTERNAL", "UNIMPLEMENTED"])
@pytest.mark.parametrize("refused", ["CreateService", "UpdateService", "GetService", "DeleteService"])
def test_a_refused_call_counts_even_if_other_canaries_finish(clean_up, refused, code):
    class Refusing(Locked):
        calls = 0

        async def answer(self, manager, method, request):
            # A refusal makes the client look up ids that cannot exist, to learn the build's words for that.
            is_counted = method == refused and (method != "GetService" or request.id in self.services)
            self.calls += is_counted
            if is_counted and self.calls in (2, 8):
                raise status(code, "no")
            return await super().answer(manager, method, request)

    found, _problems = clean_up(Refusing(), _read_back=12)
    assert (found["refused"], found["read_back"]["lives"], found["read_back"]["replies"]["wrong"]) == (2, 10, 0)


def test_refused_updates_are_no_evidence(clean_up):
    class Refusing(Managers):
        async def answer(self, manager, method, request):
            if method == "UpdateService":
                raise status("UNKNOWN", "no")
            return await super().answer(manager, method, request)

    found, problems = clean_up(Refusing(), _read_back=12)
    assert found["read_back"]["lives"] == 0
    assert problems == ["no canary was read back after each of its writes (UpdateService: no (UNKNOWN))"]


@pytest.mark.parametrize(("commit", "listed"), [(0.1, 300), (2.0, 180)])
def test_a_long_list_waits_for_a_slow_manager_or_is_no_evidence(clean_up, monkeypatch, commit, listed):
    monkeypatch.setattr(replicated_warren, "COMMIT", commit)
    found = clean_up(Managers(), _read_back=300, _long_list=True, discard=True)[0]["read_back"]
    assert (found["listed"], found["lives"] > 0) == (listed, listed == 300)


def test_a_single_canary_is_counted_in_numbers(clean_up):
    found, _problems = clean_up(Managers(), _read_back=1)
    assert [repr(found["read_back"][name]) for name in ("creates", "missed")] == ["1", "0"]


class Deploying(Locked):
    """Each service with replicas has a container. A deploy is answered at once, and carried out after ``delay``.

    ``unlocked`` has the RPCs, and the fields of UpdateService, whose writes take no turn.
    """

    def __init__(self, *unlocked, delay=0.0):
        super().__init__()
        self.unlocked, self.delay, self.deploys = set(unlocked), delay, []

    async def answer(self, manager, method, request):
        if method == "ListContainers":
            placed = (service_id for service_id, service in self.services.items() if service["replicas"])
            return {"containers": [{"id": key, "service_id": key, "desired_state": "running"} for key in placed]}
        if method == "UpdateServiceImage":
            self.deploys.append(asyncio.ensure_future(self.deploy(request)))
            return {}
        is_unlocked = method in self.unlocked or (method == "UpdateService" and self.unlocked & set(fields_of(request)))
        return await (Managers if is_unlocked else Locked).answer(self, manager, method, request)

    async def deploy(self, request):
        await asyncio.sleep(self.delay + 0.001)
        early = self.services.get(request.id)
        async with asyncio.Lock() if "UpdateServiceImage" in self.unlocked else self.locks[request.id]:
            service = early if "the deploy's read" in self.unlocked else self.services.get(request.id)
            if service and service["replicas"]:
                await self.write("m1", request.id, service | {"image": request.image})


FULL = {"_read_back": 4, "_full_races": True, "discard": True}


def test_every_rpc_that_writes_a_service_is_raced_in_every_pairing_or_left_out_with_a_reason():
    writing = {name for name, method in METHODS.items() if method.write and "Service" in name}
    raced = {RPCS[change.kind] for rivals in pairings.ALL_RIVALS for change in rivals}
    assert writing - raced == {name for name, reason in NOT_RACED.items() if reason}
    sent = Counter()
    for rivals, count in pairings.ALL_RIVALS.items():
        sent[pairings.name(change.kind for change in rivals)] += count
    needed = pairings.needed(deploys=True)
    assert len(needed) == len(raced) * (len(raced) + 1) // 2
    assert all(sent[name] > count for name, count in needed.items())


@pytest.mark.parametrize("delay", [0.0, 20.0])
def test_a_build_that_locks_every_write_is_free_of_the_defect_however_late_it_deploys(clean_up, delay):
    managers = Deploying(delay=delay)
    found, problems = clean_up(managers, **FULL)
    assert (found["defect"]["state"], len(found["read_back"]["races"]["pairings"])) == ("absent", 6)
    assert (found["read_back"]["replies"]["wrong"], found["refused"], problems, managers.services) == (0, 0, [], {})


@pytest.mark.parametrize(
    ("unlocked", "kind"),
    [
        ("UpdateServiceImage", "deploy"),
        ("the deploy's read", "deploy"),
        ("replicas", "update"),
        ("DeleteService", "delete"),
    ],
)
def test_a_half_done_lock_is_seen(clean_up, unlocked, kind):
    managers = Deploying(unlocked)
    found, _problems = clean_up(managers, **FULL)
    assert (found["defect"]["state"], found["read_back"]["replies"]["wrong"], managers.services) == ("seen", 0, {})
    examples = found["read_back"]["races"]["examples"]
    assert all(kind in (write["kind"] for write in example["writes"]) for example in examples)


def test_a_build_without_deploys_needs_only_its_own_pairings(clean_up):
    class Older(Deploying):
        async def answer(self, manager, method, request):
            if method == "UpdateServiceImage":
                raise status("UNIMPLEMENTED", "unknown method")
            return await super().answer(manager, method, request)

    found, _problems = clean_up(Older(), **FULL)
    assert (found["defect"]["state"], found["refused"]) == ("absent", 0)
    assert len(found["read_back"]["races"]["pairings"]) == 3


def test_deploys_that_never_take_effect_prove_nothing(clean_up):
    class Idle(Deploying):
        async def deploy(self, request):
            return None

    found, problems = clean_up(Idle(), **FULL)
    assert found["defect"]["state"] == "not tested"
    assert problems == ["UpdateServiceImage was not raced, because alone it had no effect"]


@pytest.mark.parametrize(("unlocked", "options"), [(["UpdateService"], {}), ([], {"discard": False})])
def test_no_canary_gets_a_container_once_a_write_is_lost_or_if_the_cluster_stays(clean_up, unlocked, options):
    managers = Deploying(*unlocked)
    found, _problems = clean_up(managers, **FULL | options)
    assert (managers.deploys, found["defect"]["state"]) == ([], "seen" if unlocked else "not tested")


def editing_nodes(rpc, edit):
    class Editing(Managers):
        def answer_about_nodes(self, method, request):
            reply = super().answer_about_nodes(method, request)
            if method == rpc:
                self.nodes = {key: edit(node) for key, node in self.nodes.items()}
            return reply

    return Editing()


def test_a_node_canary_has_every_field_of_a_registration():
    request = message("RegisterNodeRequest")(**node_canaries.fields(RUN_ID, 0))
    for record in (request, request.resources):
        assert fields_of(record).keys() == set(record.DESCRIPTOR.fields_by_name)
    assert run_id_of_node(request.id) == RUN_ID


@pytest.mark.parametrize("rpc", ["RegisterNode", "Heartbeat"])
@pytest.mark.parametrize("field", ["role", "address", "resources", "labels"])
def test_a_node_that_loses_a_field_is_a_wrong_reply(clean_up, rpc, field):
    managers = editing_nodes(rpc, lambda node: without(node, field))
    found, _problems = clean_up(managers, _read_back=1, _own_cluster=True)
    replies = reply_totals([load(StepRecord, {"measurements": found})])
    assert re.match(rf"After {rpc} of xwl-\S+, GetNode returned {field}\S* \S+ instead of", replies["examples"][0])
    assert managers.nodes == {}


def test_a_node_may_get_further_labels(clean_up):
    managers = editing_nodes("RegisterNode", lambda node: node | {"labels": {**node["labels"], "os": "linux"}})
    nodes = clean_up(managers, _read_back=1, _own_cluster=True)[0]["read_back"]["nodes"]
    assert (nodes["lives"], nodes["replies"]["wrong"]) == (3, 0)


@pytest.mark.parametrize(("own_cluster", "services"), [(False, {}), (True, {"shop": SHOP})])
def test_no_node_is_registered_beside_the_services_of_a_user(clean_up, own_cluster, services):
    registered = []
    managers = editing_nodes("RegisterNode", lambda node: registered.append(node) or node)
    managers.services |= services
    clean_up(managers, _read_back=1, _own_cluster=own_cluster)
    assert registered == []
