# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the trials of features find in a sound build, and in builds with a flaw. test_qualify.py runs the real ones."""

from __future__ import annotations

import contextlib
import itertools
import signal
import subprocess
import time
import types

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import features
from ansible_collections.warren.load.plugins.module_utils.api.cluster import Answer, Manager
from ansible_collections.warren.load.plugins.module_utils.api.errors import Rejected, Unreachable
from ansible_collections.warren.load.plugins.module_utils.api.images import MISSING
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.engine import loop
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.phases.features import (
    bench,
    command_line,
    containers,
    own_node,
    records,
    trials,
)
from ansible_collections.warren.load.plugins.module_utils.generator.phases.worker_trials import host
from ansible_collections.warren.load.plugins.module_utils.generator.polling.observing import is_active
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.plugin_utils.measure.defects import observe

from .conftest import RUN_ID

pytestmark = pytest.mark.usefixtures("virtual_clock")
IMAGE = "registry:5000/image:1"
KINDS = (records.SERVICE, records.VOLUME, records.INGRESS, records.SECRET, records.CERTIFICATE)


class Warren:
    """A hybrid node whose scheduler, worker and heartbeat all act every 5 s. ``flaws`` are read where they act."""

    def __init__(self, flaws, folder):
        self.flaws, self.folder, self.next_tick = flaws, folder, time.monotonic()
        self.stored = {kind: {} for kind in KINDS}
        self.containers, self.pids, self.exits, self.servers = {}, {}, {}, {}
        self.numbers, self.ticks = itertools.count(100), 0
        self.managers = {"manager-1": Manager("manager-1", "node:8080")}

    async def write(self, method, request):
        return Answer(await self.read(method, request), "manager-1", 1, 0)

    async def read(self, method, request):
        return self.call(method, request)

    def call(self, method, request):
        while self.next_tick <= time.monotonic():
            self.next_tick += 5
            self._tick()
        if "crashes" in self.flaws and self.ticks > 3:
            raise Unreachable("connection refused", sent=False)
        if f"refuses {method}" in self.flaws:
            raise Rejected("it cannot", method=method)
        reply = message(f"{method}Response")
        if method == "ListContainers":
            return reply(containers=self.containers.values())
        if method == "UpdateServiceImage" and request.strategy == "blue-green":
            self._switch(self.stored[records.SERVICE][request.id], request.image, "swaps at once" in self.flaws)
        elif method == "UpdateServiceImage":
            self._update(self.stored[records.SERVICE][request.id])
        elif method == "RollbackService" and "ignores RollbackService" not in self.flaws:
            self._switch(self.stored[records.SERVICE][request.id], IMAGE, stops_others=True)
        kind = next((kind for kind in KINDS if method in (kind.get, kind.list) or method[6:] == kind.message), None)
        if kind is None:
            return reply(**({"certificate": b"cert", "private_key": b"key"} if "Certificate" in method else {}))
        return reply(**self._store(kind, method, request))

    def _store(self, kind, method, request):
        stored = self.stored[kind]
        if method.startswith("Create"):
            fields = {field.name: value for field, value in request.ListFields()}
            kept = {name: value for name, value in fields.items() if f"drops {kind.name}.{name}" not in self.flaws}
            record = message(kind.message)(id=f"{next(self.numbers):08d}", **kept)
            stored.update({} if f"ignores {method}" in self.flaws else {record.id: record})
            return {kind.name: record}
        if method.startswith("Delete"):
            stored.pop(None if f"ignores {method}" in self.flaws else request.id, None)
            return {}
        if method == kind.list:
            return {kind.plural: stored.values()}
        for record in stored.values():
            if record.name == request.name or record.id == getattr(request, "id", None):
                return {kind.name: record}
        raise Rejected("there is no such thing", method=method)

    # Containers

    def _own(self, service):
        return [record for record in self.containers.values() if record.service_id == service.id]

    def _tick(self):
        self.ticks += 1
        for key, record in self.containers.items():
            if key in self.pids and self._fails_its_check(key):
                self.send(self.pids[key], signal.SIGKILL)
            record.actual_state = self.exits.get(key, "running")
            if "marks for a moment" in self.flaws and self._is_sick(key) and self.ticks % 2:
                record.actual_state = "unhealthy"
        for service in self.stored[records.SERVICE].values():
            active = list(filter(is_active, self._own(service)))
            if "churns" in self.flaws and active and self.ticks % 3 == 0:
                active.pop().desired_state = "shutdown"
            for _replica in range(service.replicas - len(active) if self._may_start(service) else 0):
                self._start(service, service.image)

    def _start(self, service, image):
        key = f"c{next(self.numbers)}"
        self.containers[key] = message("Container")(
            id=key, service_id=service.id, image=image, desired_state="running", actual_state="pending"
        )
        if image == MISSING:
            self.exits[key] = "failed"
        elif "starts nothing" not in self.flaws:
            self.pids[key] = next(self.numbers)

    def _may_start(self, service):
        policy, exits = service.restart_policy, [self.exits[c.id] for c in self._own(service) if c.id in self.exits]
        if not exits or {"ignores policies", f"ignores policies of {service.mode}"} & self.flaws:
            return True
        if policy.max_attempts and len(exits) > policy.max_attempts and "ignores max_attempts" not in self.flaws:
            return False
        if "never restarts with a policy" in self.flaws:
            return not policy.condition
        return policy.condition != "none" and (policy.condition, exits[-1]) != ("on-failure", "complete")

    def _update(self, service):
        taken_down = next((int(flaw[-1]) for flaw in self.flaws if flaw.startswith("updates take down")), 0)
        for record in self._own(service)[:taken_down]:
            record.desired_state = "shutdown"
        if taken_down and "rolls back" not in self.flaws:
            service.image = MISSING

    def _switch(self, service, image, stops_others):
        others = self._own(service)
        for _replica in range(service.replicas):
            self._start(service, image)
        for record in others if stops_others else ():
            record.desired_state = "shutdown"

    def _is_sick(self, key):
        server = self.servers.get(key)
        is_unwell = server and (server.status != 200 or not server.listens)
        return key in self.pids and (is_unwell or self.inside(self.pids[key], containers.SICK_FILE).exists())

    def _fails_its_check(self, key):
        service = self.stored[records.SERVICE].get(self.containers[key].service_id)
        if not (service and service.HasField("health_check")) or "marks for a moment" in self.flaws:
            return False
        kind = ("HTTP", "TCP", "exec")[service.health_check.type]
        is_up = self.containers[key].actual_state == "running"
        is_misdirected = is_up and f"sends {kind} checks elsewhere" in self.flaws
        return is_misdirected or (self._is_sick(key) and f"ignores {kind} checks" not in self.flaws)

    # The host

    def send(self, pid, number):
        for key in [key for key in self.pids if self.pids[key] == pid]:
            del self.pids[key]
            self.exits[key] = "complete" if number == signal.SIGTERM else "failed"

    def inside(self, pid, path):
        return self.folder / f"{pid}-{path.strip('/')}"

    async def serve(self, pid, _port, name):
        server = self.servers[name] = types.SimpleNamespace(pid=pid, status=200, listens=True, close=lambda: None)
        server.tcp = types.SimpleNamespace(close=lambda: setattr(server, "listens", False))
        return server

    def execute(self, argv, _timeout, env):
        """The command line. It takes the fields that its flags stand for from the trial."""
        noun, verb, name = argv[3:6]
        kind = next((kind for kind in KINDS if kind.name == noun), None)
        is_local = not env["HOME"].endswith("remote")
        try:
            if f"`{noun} {verb}` fails" in self.flaws or (is_local and f"the socket refuses {verb}" in self.flaws):
                raise Rejected("no")
            output = self._command(kind, verb, name) if kind else ""
        except Rejected as error:
            return subprocess.CompletedProcess(argv, 1, "", f"Error: {error.details}\nUsage:")
        return subprocess.CompletedProcess(argv, 0, output, "")

    def _command(self, kind, verb, name):
        if verb == "list":
            return " ".join(self.stored[kind])
        if verb == "create":
            fields = {key: value for key, value in self.typed[kind].items() if f"flags lose {key}" not in self.flaws}
            self.call(f"Create{kind.message}", message(f"Create{kind.message}Request")(name=name, **fields))
            return ""
        record = getattr(self.call(kind.get, message(f"{kind.get}Request")(name=name)), kind.name)
        if verb == "delete":
            key = name if f"deletes a {kind.name} by name" in self.flaws else record.id
            self.call(f"Delete{kind.message}", message(f"Delete{kind.message}Request")(id=key))
        return record.name


@pytest.fixture
def tried(monkeypatch, tmp_path):
    """Runs a feature's trial on a Warren with some flaws. Returns its defect's state, and the other outcomes."""

    def run(feature, *flaws):
        warren, examples = Warren(set(flaws), tmp_path), command_line._examples

        async def noted_examples(*arguments):
            found = await examples(*arguments)
            warren.typed = {example.kind: example.fields for example in found}
            return found

        async def at_once(function, *arguments, **options):
            return function(*arguments, **options)

        def same_node(main, _name):
            node = types.SimpleNamespace(bench=lambda: contextlib.nullcontext(main), has_ended=False, last_words=list)
            return contextlib.nullcontext(node)

        monkeypatch.setattr(own_node, "started", same_node)
        monkeypatch.setattr(host, "require_sandbox", lambda: None)
        monkeypatch.setattr(host, "main_processes", lambda: warren.pids)
        monkeypatch.setattr(host, "send", warren.send)
        monkeypatch.setattr(trials.identity, "running_record", lambda _file: types.SimpleNamespace(pid=1))
        monkeypatch.setattr(bench.Server, "start", warren.serve)
        monkeypatch.setattr(containers, "_inside", warren.inside)
        monkeypatch.setattr(command_line, "_examples", noted_examples)
        monkeypatch.setattr(command_line.commands, "execute", warren.execute)
        monkeypatch.setattr(command_line.asyncio, "to_thread", at_once)

        async def main(stop):
            options = bench.Options(RUN_ID, [feature.id], IMAGE, str(tmp_path / "pid.json"), "", "", "")
            with Reporter(tmp_path, trials.PHASE, trials.DEADLINE, stop) as reporter:
                return await trials.run(warren, options, reporter)

        result = loop.run(main)
        regressions = [case.observed for case in result.cases if case.is_regression]
        untested = [case.observed for case in result.cases if case.state == "not tested"]
        assert (result.broken.value, result.broken.complete) == (len(regressions), not untested)
        assert not warren.stored[records.SERVICE] or {"crashes", "ignores DeleteService"} & warren.flaws
        answer = observe(Measurements(features=result), {}, ())[feature.defect.id]
        return types.SimpleNamespace(state=answer.state, note=answer.note, regressions=regressions, untested=untested)

    return run


SIMULATED = (features.HEALTH, features.RESTARTS, features.FAILED_UPDATE, features.RECORDS, features.COMMAND_LINE)


def test_each_feature_has_a_trial():
    assert list(trials.TRIALS) == list(features.FEATURES)


@pytest.mark.parametrize(
    ("feature", "flaws"),
    [
        *((feature, ()) for feature in SIMULATED),
        (features.BLUE_GREEN, ()),
        (features.FAILED_UPDATE, ("refuses UpdateServiceImage",)),
        (features.FAILED_UPDATE, ("updates take down 1", "rolls back")),
        (features.COMMAND_LINE, ("drops service.stop_timeout", "drops volume.driver_opts")),
    ],
)
def test_a_feature_that_works_rules_its_defect_out(tried, feature, flaws):
    found = tried(feature, *flaws)
    assert (found.state, found.regressions, found.untested) == ("absent", [], [])


@pytest.mark.parametrize(
    ("feature", "flaw", "evidence"),
    [
        (features.HEALTH, "ignores exec checks", "after its exec check began to fail"),
        (features.HEALTH, "ignores HTTP checks", "after its HTTP check began to fail"),
        (features.HEALTH, "ignores TCP checks", "after its TCP check began to fail"),
        (features.HEALTH, "marks for a moment", "was still listed as running"),
        (features.RESTARTS, "ignores policies", "restarted a replicated container with the policy `none` after a kill"),
        (features.RESTARTS, "ignores policies of global", "restarted a global container"),
        (features.RESTARTS, "ignores max_attempts", "with `max_attempts: 1` twice"),
        (features.FAILED_UPDATE, "updates take down 3", "left 0 of 3 replicas running"),
        (features.FAILED_UPDATE, "updates take down 1", "left 2 of 3 replicas running"),
        (features.BLUE_GREEN, "ignores RollbackService", "old and 2 new replicas running"),
        (features.RECORDS, "drops volume.labels", "CreateVolume has labels.team unset instead of 'trial'"),
        (features.RECORDS, "drops service.stop_timeout", "GetService has stop_timeout unset instead of 7"),
        (features.COMMAND_LINE, "deletes a secret by name", "`warren secret delete` succeeded, but the secret stayed"),
    ],
)
def test_all_or_half_of_a_defect_is_seen_and_breaks_nothing_else(tried, feature, flaw, evidence):
    found = tried(feature, flaw)
    assert (found.state, found.regressions, found.untested) == ("seen", [], [])
    assert evidence in found.note


@pytest.mark.parametrize(
    ("feature", "flaw", "evidence"),
    [
        (features.HEALTH, "sends TCP checks elsewhere", "a healthy container with a TCP check was replaced"),
        (features.RESTARTS, "never restarts with a policy", "did not restart a replicated container"),
        (features.BLUE_GREEN, "swaps at once", "a blue-green update started 2 of 2 new replicas, and kept"),
        (features.RECORDS, "refuses CreateIngress", "a valid call failed with CreateIngress: it cannot"),
        (features.RECORDS, "ignores CreateVolume", "CreateVolume succeeded, but ListVolumes lacks the volume"),
        (features.RECORDS, "ignores DeleteSecret", "DeleteSecret succeeded, but ListSecrets still has the secret"),
        (features.RECORDS, "drops volume.driver_opts", "has driver_opts.size unset instead of '1GB'"),
        (features.RECORDS, "drops ingress.rules", "has rules.0.host unset"),
        (features.RECORDS, "drops certificate.labels", "CreateTLSCertificate has labels.team unset"),
        (features.COMMAND_LINE, "flags lose ports", "`warren service create` stored ports.0.container_port unset"),
        (features.COMMAND_LINE, "`certificate inspect` fails", "inspect` ended with exit code 1: Error: no"),
        (features.COMMAND_LINE, "the socket refuses inspect", "`warren service inspect` over the Unix socket ended"),
        (features.COMMAND_LINE, "deletes a ingress by name", "succeeded, but the ingress stayed"),
    ],
)
def test_what_works_in_the_release_must_stay_right(tried, feature, flaw, evidence):
    assert evidence in tried(feature, flaw).regressions[0]


@pytest.mark.parametrize(
    ("feature", "flaw", "reason"),
    [
        (features.HEALTH, "churns", "also replaced or added a container of a plain service"),
        (features.RESTARTS, "starts nothing", "in vain for a plain container to start"),
        (features.RESTARTS, "crashes", "listed no containers: connection refused"),
        (features.COMMAND_LINE, "ignores CreateVolume", "the API stores no volume"),
        (features.COMMAND_LINE, "ignores DeleteIngress", "the API deletes no ingress"),
        (features.COMMAND_LINE, "refuses RequestCertificate", "issued no certificate"),
    ],
)
def test_a_feature_is_not_blamed_for_another_cause(tried, feature, flaw, reason):
    found = tried(feature, flaw)
    assert (found.state, found.regressions) == ("not tested", [])
    assert reason in found.untested[0]
