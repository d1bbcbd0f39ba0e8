# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A full disk, or the end of one of our own processes, is never Warren's failure."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge import judging, rows
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.module_utils.records.step import StepRecord
from ansible_collections.warren.load.plugins.plugin_utils.measure.bed_failures import find_failure, unapplied_limits
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import render
from ansible_collections.warren.load.plugins.plugin_utils.report.content import content
from ansible_collections.warren.load.plugins.plugin_utils.report.terminal_summary import summary
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble
from ansible_collections.warren.load.tests.support.searches import objectives

FULL = {"managers": [{"host": "edge-1", "disk": {"free": {"value": 0.0}}}]}
EXITED = {"others": [{"name": "hollow-workers", "ended": True, "restarts": 0, "log": {"place": "fleet.log"}}]}
KILL = {"kind": "kill", "target": "hollow-workers", "start": 1.0, "end": None}
CRASH = {"node": "a", "host": "a", "code": 1, "stack": [], "last_lines": [], "known": False}
WASTE = {"process": "manager-1", "what": "folder_growth", "used": 900, "allowed": 10, "calls": 1, "listed": 0}
WASTE |= {"commits": 1, "records": 1}


def judged(options, resources):
    """Return the verdict and the summary of a run with wrong replies, in which the test bed had ``resources``."""
    measured = options["measurements"]
    measured["replies"] = {"wrong": 7, "checked": 100, "answered": 100}
    audit = options["audit"] | {"test_bed": find_failure(load(Measurements, {"resources": resources}), [])}
    judgement = judging.judge(measured, audit, rows.load_rows(objectives()), scale="small", marks=["hollow"])
    document = assemble(options | {"audit": audit, "judgement": judgement})
    return document["judgement"]["verdict"], " ".join(render(summary(content(document))).split())


def test_a_full_disk_comes_first_and_excuses_what_followed(small):
    verdict, text = judged(small, FULL | EXITED)
    assert verdict == "invalid"
    assert "disk of edge-1 was full" in text[:200]
    assert "Free disk space" in text
    assert "✗" not in text


def test_the_exit_of_hollow_workers_does_not_excuse_wrong_replies(small):
    assert judged(small, EXITED)[0] == "fail"


@pytest.mark.parametrize(
    ("measured", "records", "kind"),
    [
        ({"resources": EXITED}, [], "process"),
        ({"resources": EXITED, "faults": {"faults": [KILL]}}, [], None),
        ({}, [{"_full_disk": True}], "disk"),
        ({}, [{"problems": ["No space left on device"]}], None),
        ({"start_crashes": [CRASH | {"full_disk": True}]}, [], "disk"),
        ({"resources": FULL | EXITED, "start_crashes": [CRASH]}, [], None),
        ({"resources": FULL, "cost": {"waste": [WASTE]}}, [], None),
    ],
)
def test_what_a_fault_or_warren_itself_did_is_no_failure_of_the_test_bed(measured, records, kind):
    assert find_failure(load(Measurements, measured), load(list[StepRecord], records)).get("kind") == kind


@pytest.mark.parametrize(
    ("reason", "missing", "is_excused"),
    [
        ("openat2 /sys/fs/cgroup/warren/<id>/cpu.weight: no such file or directory", ["cpu"], True),
        ("cannot set memory limit: container could not join or create cgroup", ["memory"], True),
        ("openat2 /sys/fs/cgroup/warren/<id>/cpu.weight: no such file or directory", ["memory"], False),
        ('failed to write "5": /sys/fs/cgroup/warren/<id>/cpu.max: invalid argument', [], False),
        ("failed to create task: out of memory", ["cpu", "memory"], False),
    ],
)
def test_a_missing_controller_excuses_only_failures_on_its_limits(reason, missing, is_excused):
    measurements = {"failed_starts": {"is_cause": True, "reasons": [{"text": reason, "count": 1, "processes": []}]}}
    failure = unapplied_limits(
        load(Measurements, measurements), [{"name": "worker-1", "_missing_controllers": missing}]
    )
    assert bool(failure) == is_excused
