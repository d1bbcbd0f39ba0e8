# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What each trial of the worker answers for a sound build, and for builds with all or half of its defect."""

from __future__ import annotations

import asyncio
import contextlib
import itertools
import signal
import time
import types

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.cluster import Answer
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.engine import loop
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.phases.worker_trials import (
    bench,
    host,
    starts,
    stops,
    trial,
)
from ansible_collections.warren.load.plugins.module_utils.records.measurements.provoked import ProvokeResult
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.measure.defects import observe

from .conftest import RUN_ID

pytestmark = pytest.mark.usefixtures("virtual_clock")
STEP = 0.1  # seconds
ORDERED_TO_STOP = {"mode": "global", "state": "running", "nodes": 2, "containers": 2, "left": []}


class Warren:
    """A manager, its worker and the worker's host, with the timers of v1.6.0. ``flaws`` are read where they act."""

    def __init__(self, flaws):
        self.flaws, self.began, self.steps = flaws, time.monotonic(), 0
        self.services, self.records, self.deleted = {}, {}, set()
        self.known, self.local, self.pids = {}, {}, itertools.count(100)  # the worker's containers, and the host's
        self.is_up, self.is_relative, self.kills, self.has_rejected = True, False, 0, False
        self.relay = types.SimpleNamespace(image="relayed", lookups=0, is_open=asyncio.Event())
        self.has_image = self.is_pulling = False
        self.pulled_for = set()
        self.containerd_socket = "/socket"
        self.has_own_containerd = "own containerd" in flaws

    def advance(self):
        while self.began + self.steps * STEP < time.monotonic():
            self.steps += 1
            if self.steps % 50 == 17:
                self._schedule()
            if self.is_up and self.steps % (250 if "slow" in self.flaws else 30) == 0:
                self._poll()
            for key, task in list(self.known.items()) if self.is_up else ():
                self._work(key, task)
            for key, task in self.known.items() if self.is_up and self.steps % 50 == 0 else ():
                if key in self.records:
                    self.records[key].actual_state = task.state

    # The manager

    async def write(self, method, request=None, _deadline=None):
        self.advance()
        service = self.services.get(getattr(request, "id", None))
        if method == "CreateService":
            fields = {field.name: value for field, value in request.ListFields()}
            service = self.services[request.name] = message("Service")(id=request.name, **fields)
        elif method == "DeleteService":
            self.deleted.add(service.id)
            for record in self._active(service):
                if "deletes only records" in self.flaws:
                    del self.records[record.id]
                elif not {"ignores deletes", f"ignores deletes of {service.mode}"} & self.flaws:
                    record.desired_state = "shutdown"
        elif method == "UpdateService":
            service.replicas = request.replicas
            service.env.update(request.env)
            if "updates drop the command" in self.flaws:
                service.ClearField("command")
        elif service:
            self._active(service)[0].desired_state = "shutdown"
        return Answer(types.SimpleNamespace(service=service), "manager-1", 1, 0)

    async def containers(self):
        self.advance()
        return list(self.records.values())

    def _active(self, service):
        return [
            record for record in self.records.values() if record.service_id == service.id and bench.is_active(record)
        ]

    def _schedule(self):
        for service in (service for service in self.services.values() if service.id not in self.deleted):
            active = self._active(service)
            for record in active[service.replicas :]:
                record.desired_state = "shutdown"
            for key in (f"c{next(self.pids)}" for _replica in range(service.replicas - len(active))):
                fields = {"image": service.image, "env": service.env, "command": service.command}
                self.records[key] = message("Container")(
                    id=key, service_id=service.id, desired_state="running", actual_state="pending", **fields
                )

    # The worker

    def _poll(self):
        limit = next((int(flaw.split()[0]) << 20 for flaw in self.flaws if flaw.endswith("MiB")), 1 << 30)
        if sum(record.ByteSize() for record in self.records.values()) > limit:
            self.has_rejected = True
            return
        for key, record in self.records.items() if "dead" not in self.flaws else ():
            if key not in self.known and bench.is_active(record):
                self.known[key] = types.SimpleNamespace(state="pending", stage="new", stop=None, record=record)
                self.known[key].state = "failed" if key in self.local or self.is_relative else "pending"
            elif key in self.known and record.desired_state == "shutdown":
                task = self.known[key]
                if f"misses stops in {task.stage}" in self.flaws:
                    task.is_deaf = True
                elif not (task.stop or hasattr(task, "is_deaf") or task.state == "failed"):
                    task.stop = self.steps

    def _work(self, key, task):
        container = self.local.get(key)
        if task.state == "complete" and task.stop:
            retention = next((int(flaw[-1]) for flaw in self.flaws if flaw.startswith("remembers stops for")), 999)
            if self.steps - task.ended > retention / STEP:
                del self.known[key]
        elif task.state == "pending":
            self._start(key, task)
        elif task.state == "running":
            if task.stop and (not container.frozen or self.steps - task.stop > 10 / STEP):
                container.end = "complete"
            if container.end:
                task.state, task.ended = container.end, self.steps
                if task.stop or f"keeps {container.end}" not in self.flaws:
                    del self.local[key]

    def _start(self, key, task):
        is_relayed = task.record.image == self.relay.image
        if task.stage == "new":
            skips = (self.has_image and "forgets pulls" not in self.flaws) or (
                self.is_pulling and "pulls in parallel" not in self.flaws
            )
            if "pulls for each service" in self.flaws:
                skips = task.record.service_id in self.pulled_for
                self.pulled_for.add(task.record.service_id)
            self.relay.lookups += is_relayed and not skips
            task.stage, self.is_pulling = "pull", self.is_pulling or is_relayed
        elif task.stage == "pull" and (self.relay.is_open.is_set() or not is_relayed):
            self.has_image, self.is_pulling = self.has_image or is_relayed, self.is_pulling and not is_relayed
            command = [] if "no command" in self.flaws else list(task.record.command)
            env = {} if "no environment" in self.flaws else task.record.env
            self.local[key] = types.SimpleNamespace(
                pid=next(self.pids), frozen=False, runs=False, end="", argv=["entrypoint", *command], env=env
            )
            task.stage = "launch"
        elif task.stage == "launch" and "unstartable" in task.record.image:
            task.state = "failed"
            if "keeps unstarted" not in self.flaws:
                del self.local[key]
        elif task.stage == "launch" and not self.local[key].frozen:
            self.local[key].runs, task.state, task.stage = True, "running", "run"

    def has_logged(self, _text):
        return self.has_rejected

    def kill(self):
        self.is_up, self.kills = False, self.kills + 1
        if "adopts nothing" in self.flaws:
            self.known.clear()
        if "adopts only wanted containers" in self.flaws:
            self.start = self._start_with_wanted

    def start(self):
        self.is_up = True

    def _start_with_wanted(self):
        self.known = {key: task for key, task in self.known.items() if bench.is_active(self.records[key])}
        self.is_up = True

    def start_embedded(self, folder, _config):
        self.is_up = True
        self.is_relative = "no embedded containerd works" in self.flaws or (
            folder.startswith(".") and "relative folder" in self.flaws
        )

    def containerd_arguments_of_manager(self, folder):
        return ["--root", folder if "relative in managers" in self.flaws else "/data"]

    # The host

    def by_pid(self, pid):
        return next((container for container in self.local.values() if container.pid == pid), None)

    def main_processes(self):
        return {key: container.pid for key, container in self.local.items() if container.runs and not container.end}

    def shims(self):
        self.advance()
        return [container.pid for container in self.local.values()]

    def send(self, pid, number):
        self.advance()
        if container := self.by_pid(pid):
            container.frozen = number == signal.SIGSTOP
            container.end = {signal.SIGTERM: "complete", signal.SIGKILL: "failed"}.get(number, container.end)

    def environment(self, pid):
        return [b"PATH=/bin", *(f"{name}={value}".encode() for name, value in self.by_pid(pid).env.items())]


@pytest.fixture
def answer(monkeypatch, tmp_path):
    """Runs a defect's trial on a Warren with some flaws, and returns the defect's row."""

    def run(defect, *flaws):
        warren = Warren(set(flaws))
        for name in ("main_processes", "shims", "send"):
            monkeypatch.setattr(host, name, getattr(warren, name))
        monkeypatch.setattr(host, "require_sandbox", lambda: None)
        monkeypatch.setattr(host, "is_containerd_relative", lambda: "tolerant containerd" in flaws)
        monkeypatch.setattr(host, "Worker", lambda *_files: warren)
        monkeypatch.setattr(bench, "Observer", lambda *_cluster, **_options: warren)
        monkeypatch.setattr(stops, "SHIM_POLL", STEP / 2)
        monkeypatch.setattr(stops.containerd, "container_states", lambda _address: warren.local)
        monkeypatch.setattr(starts.process_table, "command_line", lambda pid: warren.by_pid(pid).argv)
        monkeypatch.setattr(starts.process_table, "environment", warren.environment)
        monkeypatch.setattr(starts.RegistryRelay, "serving", lambda _relay: contextlib.nullcontext(warren.relay))

        async def main(stop):
            with Reporter(tmp_path, trial.PHASE, trial.DEADLINE, stop) as reporter:
                return await trial.run(warren, bench.Options(RUN_ID, defect, "registry/image:1", "", "", ""), reporter)

        result = loop.run(main)
        assert warren.deleted == warren.services.keys()
        assert warren.is_up
        assert not any(container.frozen for container in warren.local.values())
        ordered = load(ProvokeResult, {"deleted": [ORDERED_TO_STOP]})
        return observe(Measurements(worker_trial=result, provoke=ordered), {"reproduces": defect}, ())[defect]

    return run


@pytest.mark.parametrize("defect", trial.TRIALS)
def test_a_sound_build_is_free_of_the_defect(answer, defect):
    assert answer(defect).state == "absent"


@pytest.mark.parametrize("defect", trial.TRIALS)
def test_a_slow_worker_does_not_show_the_defect(answer, defect):
    assert answer(defect, "slow").state != "seen"


@pytest.mark.parametrize("defect", trial.TRIALS)
def test_a_worker_that_starts_nothing_gives_no_answer(answer, defect):
    row = answer(defect, "dead")
    assert (row.state, row.doubtful) == ("not tested", True)
    assert "in vain" in row.note


@pytest.mark.parametrize(
    ("defect", "flaw", "evidence"),
    [
        ("commands", "no command", "3 of 3 containers lacked their service's command"),
        ("commands", "no environment", "3 of 3 containers lacked their service's environment"),
        ("commands", "updates drop the command", "lacked their service's command after an update"),
        ("orphans", "ignores deletes", "2 of 2 containers of a deleted replicated service ran on"),
        ("orphans", "ignores deletes of global", "1 of 1 container of a deleted global service ran on"),
        ("orphans", "deletes only records", "2 of 2 containers of a deleted replicated service ran on"),
        ("forgotten-containers", "keeps complete", "after an exit with code 0"),
        ("forgotten-containers", "keeps failed", "after a kill"),
        ("forgotten-containers", "adopts nothing", "after the worker's restart"),
        ("forgotten-containers", "adopts only wanted containers", "retired while the worker was down"),
        ("stop-reports", "remembers stops for 2", "after SIGTERM went unreported"),
        ("stop-reports", "remembers stops for 4", "after SIGTERM went unreported"),
        ("reply-size", "4 MiB", "rejected a list"),
        ("reply-size", "10 MiB", "rejected a list"),
        ("forgotten-containers", "keeps unstarted", "after a failed start"),
        ("image-pulls", "pulls for each service", "2 pulls for 2 containers of other services"),
        ("data-folder", "relative in managers", "from `cluster init`"),
        ("image-pulls", "pulls in parallel", "6 pulls for 6 containers that started together"),
        ("image-pulls", "forgets pulls", "2 pulls for 2 containers of other services"),
        ("early-stops", "misses stops in pull", "2 of 2 containers ran on after a scale-down during their pull"),
        ("early-stops", "misses stops in launch", "between their creation and their launch"),
        ("data-folder", "relative folder", "while an absolute one worked"),
    ],
)
def test_all_or_half_of_the_defect_is_seen(answer, defect, flaw, evidence):
    row = answer(defect, flaw)
    assert row.state == "seen"
    assert evidence in row.note


def test_orphans_are_not_taken_for_early_stops(answer):
    assert answer("early-stops", "ignores deletes").state == "absent"


def test_the_folder_is_not_blamed_if_an_absolute_one_fails_too(answer):
    assert answer("data-folder", "no embedded containerd works").state == "not tested"


def test_only_the_builds_own_containerd_can_make_up_for_relative_paths(answer):
    assert answer("data-folder", "tolerant containerd").state == "not tested"
    assert answer("data-folder", "tolerant containerd", "own containerd").state == "absent"


def test_a_trial_refuses_a_host_that_is_not_of_the_sandbox(monkeypatch):
    monkeypatch.setattr(host.process_table, "environment", lambda _pid: [b"TERM=linux"])
    with pytest.raises(ValueError, match="only on a host of the sandbox"):
        host.require_sandbox()
