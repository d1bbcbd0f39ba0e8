# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
import sys

import pytest

from ansible_collections.warren.load.plugins.module_utils.node import state_folder
from ansible_collections.warren.load.plugins.plugin_utils.series import method
from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import SETTINGS
from ansible_collections.warren.load.plugins.plugin_utils.settings.public_variables import public_variables
from ansible_collections.warren.load.tests.support.runs import make_run


@pytest.fixture
def obstacle(tmp_path):
    def first(playbook="", scenario_file="", **settings):
        run = make_run(tmp_path, "quick", **settings)
        raw, templar, loader = run.variables.context
        cluster = run.settings | {"scenario_file": scenario_file}
        return next(method.load_obstacles(playbook, cluster, public_variables(templar, loader, raw)), "")

    return first


@pytest.fixture
def machine(tmp_path, monkeypatch):
    monkeypatch.setattr(sys, "platform", "linux")
    monkeypatch.setattr(state_folder, "is_root", lambda: True)
    monkeypatch.setattr(os, "sched_getaffinity", lambda _pid: {0, 1}, raising=False)
    monkeypatch.setattr(method, "ENTER", ["true"])
    cluster = make_run(tmp_path, "quick").settings
    return lambda *sources: next(method.machine_obstacles(cluster, sources), "")


def test_the_default_load_runs_side_by_side(obstacle):
    assert obstacle() == obstacle(latency_rate=500, latency_seconds=40, profile=False, seed=1, services=5) == ""


def test_the_sections_and_settings_exist():
    assert set(method._SECTIONS) <= {one.section for one in SETTINGS.values()}
    assert set(method._HONOURED) <= SETTINGS.keys()


@pytest.mark.parametrize(
    ("given", "words"),
    [
        ({"playbook": "load-small"}, "only the default load"),
        ({"scenario_file": "mine.yml"}, "only the default load"),
        ({"sandbox": False}, "only one cluster"),
        ({"managers": 3}, "several managers"),
        ({"services": 200}, "would slow each other"),
        ({"workers": 50}, "1 to 10 workers"),
        ({"latency_concurrency": 4}, "warren_load_latency_concurrency needs a full load test"),
        ({"latency_arrivals": "poisson"}, "warren_load_latency_arrivals needs"),
        ({"create_rate": 0}, "warren_load_create_rate needs"),
    ],
)
def test_what_runs_one_after_the_other(obstacle, given, words):
    assert words in obstacle(**given)


def test_rounds_need_root(machine, monkeypatch):
    monkeypatch.setattr(state_folder, "is_root", lambda: False)
    assert "need root" in machine()


def test_rounds_need_two_cpus_that_the_job_may_use(machine, monkeypatch):
    monkeypatch.setattr(os, "sched_getaffinity", lambda _pid: {3})
    assert machine() == "only one CPU is available"


def test_rounds_need_namespaces(machine, monkeypatch):
    monkeypatch.setattr(method, "ENTER", ["sh", "-c", "echo Operation not permitted >&2; exit 1"])
    assert machine() == "this machine cannot create namespaces (Operation not permitted)"


def test_rounds_cannot_see_files_in_run(machine):
    assert machine("/opt/run/warren") == ""
    assert "a file in /run" in machine("/run/media/warren")
