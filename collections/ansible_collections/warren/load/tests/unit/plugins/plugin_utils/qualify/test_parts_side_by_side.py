# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The order in which the driver runs the parts of qualify.yml, their plan, and their namespaces."""

from __future__ import annotations

import os
from types import SimpleNamespace

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.rounds import namespaces
from ansible_collections.warren.load.plugins.plugin_utils.qualify import part_namespaces, parts
from ansible_collections.warren.load.plugins.plugin_utils.series import driver, launch
from ansible_collections.warren.load.plugins.plugin_utils.series.children import Children
from ansible_collections.warren.load.plugins.plugin_utils.series.record import PARTS, Series
from ansible_collections.warren.load.tests.support import stored_runs
from ansible_collections.warren.load.tests.support.playbook_processes import Playbook
from ansible_collections.warren.load.tests.support.scorecards import Stored

NAMES = [name for name in parts.NAMES if name not in parts.WITH_CONTAINERS]
SECONDS = dict(zip(NAMES, (100, 110, 120, 130, 140, 300, 50), strict=True))
WAITING = ("services", "worker-loss", "outage", "power-cut")


class TimedParts:
    """A runner whose parts take SECONDS on its own clock."""

    def __init__(self, home, monkeypatch):
        self.series = Series.new(home, "qualify", None, 7, {PARTS: NAMES})
        self.now, self.running, self.started, self.said, self.interrupt_at = 0.0, {}, [], [], float("inf")
        self.beginning, self.start_up = {}, 0
        monkeypatch.setattr(driver, "time", SimpleNamespace(monotonic=lambda: self.now))

    def start(self, starts, progress):
        (spec,) = starts
        self.running[progress] = self.now + SECONDS[spec.side]
        self.beginning[spec.side] = self.now + self.start_up
        self.started.append((spec.side, self.now, spec.variables["warren_load_seed"], spec.log.name))

    def wait(self, until):
        side = min(self.beginning, key=self.beginning.get, default="")
        if side and self.beginning[side] <= min(self.running.values()):
            self.now = self.beginning.pop(side)
            begun = self.series.folder / side / f"run-{id(self)}" / "begun.json"
            begun.parent.mkdir(parents=True)
            begun.touch()
        if until():
            return None
        progress = min(self.running, key=self.running.get)
        if self.running[progress] > self.interrupt_at:
            raise KeyboardInterrupt
        self.now = self.running.pop(progress)
        stored_runs.store(self.series.folder / progress.side, stored_runs.run(progress.number))
        return progress, 0

    def run(self, limit, overlapping=WAITING, starts=1):
        assert (
            driver.Driver(
                self.series, {}, self, self.said.append, limit=limit, overlapping=overlapping, starts=starts
            ).run()
            == ""
        )
        return {side: start for side, start, *_rest in self.started}


def test_the_waiting_parts_overlap_and_the_sensitive_ones_run_alone(tmp_path, monkeypatch):
    runner = TimedParts(tmp_path, monkeypatch)
    assert runner.run(4) == {"load": 0, **dict.fromkeys(WAITING, 100), "leader-loss": 240, "restart": 370}
    assert runner.said[:2] == ["part 1 of 7 (load): pass", "part 7 of 7 (power-cut): pass; 3 still running"]
    stored = Series.find(tmp_path, "qualify", "latest")
    assert ({run.side: run.seconds for run in stored.attempts}, stored.seconds) == (SECONDS, runner.now)


def test_a_limit_of_one_runs_the_plan_in_turn_with_the_same_seeds_and_logs(tmp_path, monkeypatch):
    started = []
    for limit in (4, 1):
        runner = TimedParts(tmp_path, monkeypatch)
        starts = runner.run(limit)
        started.append({side: rest for side, _start, *rest in runner.started})
    assert (list(starts), runner.series.seconds) == (NAMES, sum(SECONDS.values()))
    assert (started[0] == started[1], started[0]["outage"]) == (True, [11, "05-outage.log"])


def test_a_spoiled_part_does_not_start(tmp_path, monkeypatch):
    runner = TimedParts(tmp_path, monkeypatch)

    def spoiled():
        return parts.WITH_FAULT if runner.series.attempts else ()

    assert driver.Driver(runner.series, {}, runner, print, limit=4, overlapping=WAITING, spoiled=spoiled).run() == ""
    assert [side for side, *_rest in runner.started] == ["load", "services"]


@pytest.mark.parametrize(("starts", "expected"), [(1, [100, 120, 140, 160]), (3, [100, 100, 100, 120])])
def test_a_part_starts_once_an_earlier_one_has_its_cluster(tmp_path, monkeypatch, starts, expected):
    runner, order = TimedParts(tmp_path, monkeypatch), list(WAITING[::-1])
    runner.start_up = 20
    began = runner.run(6, order, starts)
    assert [began[name] for name in order] == expected


def test_the_longest_part_comes_first():
    planned = [parts.Part(name, "", seconds=(seconds, seconds)) for name, seconds in SECONDS.items()]
    order = parts.can_overlap(parts.Qualification(planned, {}, []), NAMES)
    assert order == sorted(WAITING, key=SECONDS.get, reverse=True)


def test_a_part_starts_when_a_place_is_free(tmp_path, monkeypatch):
    starts = TimedParts(tmp_path, monkeypatch).run(2)
    assert [starts[name] for name in WAITING] == [100, 100, 210, 220]


def test_resuming_runs_only_the_parts_that_were_in_flight_or_waiting(tmp_path, monkeypatch):
    runner = TimedParts(tmp_path, monkeypatch)
    runner.interrupt_at = 215
    with pytest.raises(KeyboardInterrupt):
        runner.run(4)
    runner = TimedParts(tmp_path, monkeypatch)
    runner.series = Series.find(tmp_path, "qualify", "latest")
    assert runner.run(4) == {"worker-loss": 0, "outage": 0, "leader-loss": 140, "restart": 270}
    assert sorted(run.side for run in runner.series.attempts) == sorted(NAMES)


def test_the_scorecard_does_not_depend_on_which_part_ended_first(tmp_path):
    stored = Stored("red", tmp_path)
    in_turn = stored.card()
    stored.series.attempts.reverse()
    assert stored.card().summary == in_turn.summary
    stored.series.overlap = stored.series.seconds - 61
    assert stored.card().subject.endswith("5 parts in 1:01")


@pytest.mark.parametrize(
    ("pending", "why_in_turn", "heading", "last"),
    [
        (["load", *WAITING], "", "4 to 8 min", "services, worker-loss, outage and power-cut run side by side"),
        (["load", *WAITING], "it is a test", "9 to 17 min", "the parts run in turn, because it is a test"),
        (WAITING[:2], "", "3 done, 2 to 4 min left", "services and worker-loss run side by side"),
        (["outage"], "", "4 done, 2 to 5 min left", "  power-cut     50 to 100 s  waits"),
        ([], "", "all done", "  power-cut     50 to 100 s  waits"),
    ],
)
def test_the_plan_estimates_what_is_left_as_it_will_run(monkeypatch, pending, why_in_turn, heading, last):
    monkeypatch.setattr(parts, "SET_UP_SECONDS", (10, 20))
    planned = [parts.Part(name, "waits", seconds=(SECONDS[name], 2 * SECONDS[name])) for name in ("load", *WAITING)]
    lines = list(parts.plan_lines(parts.Qualification(planned, {}, []), pending, why_in_turn))
    assert (lines[0], lines[-1]) == (f"5 parts, each on a new cluster: {heading}", last)


@pytest.fixture
def cluster(tmp_path):
    folders = {"state_dir": str(tmp_path), "results_dir": str(tmp_path), "controller_dir": str(tmp_path / "sandbox")}
    return {"sandbox": True, "local": True, "binary": "", "_network": {"workers": []}, **folders}


@pytest.mark.parametrize(
    ("settings", "machine", "free_mb", "reason"),
    [
        ({"_network": {"workers": ["worker-1"]}}, [], 8000, "the workers are real"),
        ({"sandbox": False}, [], 8000, "the cluster is not a sandbox on this machine"),
        ({"local": False}, [], 8000, "the cluster is not a sandbox on this machine"),
        ({}, [("does not run Linux", "use a VM")], 8000, "this machine does not run Linux"),
        ({}, [], 900, "this machine has only 900 MB of free memory"),
        ({}, [], 0, "this machine has only 0 MB of free memory"),
    ],
)
def test_why_parts_run_in_turn(cluster, monkeypatch, settings, machine, free_mb, reason):
    monkeypatch.setattr(namespaces, "obstacles", lambda: iter(machine))
    monkeypatch.setattr(part_namespaces.host, "memory", lambda: (16000, free_mb))
    assert part_namespaces.obstacle(cluster | settings, None) == reason


def test_each_series_has_its_own_folder_for_a_part(cluster, tmp_path):
    ours, theirs = (part_namespaces.isolation(cluster, tmp_path / name, "outage").folder for name in ("a", "b"))
    assert ours != theirs


@pytest.fixture
def with_namespaces():
    for reason, _remedy in namespaces.obstacles():
        pytest.skip(f"this machine {reason}")


@pytest.mark.slow
@pytest.mark.usefixtures("with_namespaces")
def test_a_job_in_namespaces_leaves_no_process_and_no_folder(cluster, tmp_path):
    isolation = part_namespaces.isolation(cluster, tmp_path, "outage")
    os.mkfifo(held := tmp_path / "held")
    reader = os.open(held, os.O_RDONLY | os.O_NONBLOCK)
    script = f"mkdir {isolation.folder}; exec 3>{held}; readlink /proc/self/ns/net >&3; setsid sleep 600 >&3 2>&3 &"
    play = tmp_path / "play.yml"
    play.write_text(f"- {{hosts: localhost, gather_facts: false, tasks: [raw: {script!r}]}}")
    job = {"playbook": str(play), "arguments": ["--inventory=localhost,", "--connection=local"]}
    job |= {"log": str(tmp_path / "log"), "own_cluster": False, "collections": []}
    with launch.Supervisors() as supervisors:
        supervisors.start("outage", job, isolation=isolation)
        assert supervisors.wait(lambda _key, _line: None) == ("outage", 0)
    with open(reader, "rb", buffering=0) as pipe:
        assert pipe.read(100).decode().strip() not in ("", os.readlink("/proc/self/ns/net"))
        assert (pipe.read(1), isolation.folder.exists()) == (b"", False)  # the end of file shows that sleep has ended


@pytest.mark.slow
@pytest.mark.usefixtures("with_namespaces")
@pytest.mark.parametrize("needs_network", [False, True])
def test_parts_run_in_turn_if_a_password_comes_from_the_network(cluster, tmp_path, monkeypatch, needs_network):
    monkeypatch.setattr(part_namespaces, "MIN_FREE_MB", 1)
    script, network = tmp_path / "password", os.readlink("/proc/self/ns/net")
    check = f'[ "$(readlink /proc/self/ns/net)" = "{network}" ]' if needs_network else ":"
    script.write_text(f"#!/bin/sh\n{check} && echo password\n")
    script.chmod(0o700)
    (tmp_path / "hosts").write_text("[generators]\ng\n[managers]\nmanager-1\n[all:vars]\nansible_connection=local\n")
    variables = [f"warren_load_state_dir={tmp_path / 'state'} warren_load_sandbox=true"]
    parent = Playbook(monkeypatch, variables, inventory=[tmp_path / "hosts"], vault_password_files=[str(script)])
    children = Children(
        {"resume": "", "packed_dir": f"{tmp_path}/state/packed", "netns_directory": ""}, parent.play.vars, parent.seen()
    )
    reason = "a playbook without a network cannot read these settings" if needs_network else ""
    assert part_namespaces.obstacle(cluster, children) == reason
