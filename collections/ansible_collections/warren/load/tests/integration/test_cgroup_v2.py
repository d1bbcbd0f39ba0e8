# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Namespace hosts and their containers on a real kernel with cgroups v2, without Warren."""

from __future__ import annotations

import json
import sys
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.measure import bed_failures
from ansible_collections.warren.load.tests.support import cgroup_v2, container_worlds, netns
from ansible_collections.warren.load.tests.support.plays import ROOT

pytestmark = [
    pytest.mark.skipif(not netns.usable(), reason="needs root on Linux, and network namespaces"),
    pytest.mark.skipif(bool(container_worlds.TOOLS), reason=container_worlds.WHY_NOT),
    pytest.mark.skipif(not cgroup_v2.is_available(), reason="needs cgroups v2, or user-mode-linux"),
]


@pytest.fixture(scope="module")
def seen():
    probe = str(Path(__file__).with_name("cgroup_v2_probe.py"))
    with netns.alone():
        output = cgroup_v2.output_of("env", f"PYTHONPATH={ROOT}/collections", sys.executable, probe, "everything")
    reports = [line for line in output.splitlines() if line.startswith("{")]
    assert reports, output
    return json.loads(reports[-1])


@pytest.mark.parametrize("machine", ["with controllers", "without controllers"])
def test_the_trial_container_starts(seen, machine):
    assert seen[machine]["trial"] == {"changed": False}


def test_a_container_gets_its_limits_and_we_read_them(seen):
    found = seen["with controllers"]
    assert (found.get("error"), found["missing"]) == (None, [])
    assert (found["limits"]["cores"], found["limits"]["memory"]) == (0.5, 64)


def test_without_controllers_a_failure_on_limits_is_the_machine_s(seen):
    found = seen["without controllers"]
    reason = {"text": found["error"], "count": 1, "processes": []}
    measurements = load(Measurements, {"failed_starts": {"is_cause": True, "reasons": [reason]}})
    assert found["missing"] == ["cpu", "memory"]
    assert bed_failures.unapplied_limits(measurements, [{"name": "worker-1", "_missing_controllers": found["missing"]}])


def test_a_login_s_limit_does_not_count_for_containers(seen):
    found = seen["limited login"]
    assert found["memory_available"] <= found["memory"] == 200 < found["_memory_for_containers"]


def test_only_our_cgroups_change_and_none_stays(seen):
    assert seen["root is unchanged"]
    assert seen["with controllers"]["left"] == seen["without controllers"]["left"] == []
