# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The errors that a known defect or a step explains are no warning, and hide no other error."""

from __future__ import annotations

import uuid

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.sampler.log_lines import MAX_CONTAINERS, LevelCounts
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.crash import logs
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings.evidence import Evidence
from ansible_collections.warren.load.plugins.plugin_utils.measure import log_errors
from ansible_collections.warren.load.tests.support import process_measures
from ansible_collections.warren.load.tests.support.replayed_runs import replay

OURS, OTHER, *MANY = (str(uuid.UUID(int=number)) for number in range(MAX_CONTAINERS + 50))
STOPPING = "Stopping task {0} (container: {0})"
STOP = "Failed to stop container {0}: "
STATUS = (
    'Failed to get container status: failed to load container {0}: container "{0}" in namespace "warren": not found'
)
NAMELESS = [
    "Failed to get container status: failed to get task status: container not created: not found",
    "Failed to get container status: failed to get task status: not found",
]
RACES = [
    STATUS,
    "Failed to get container status: failed to get task status: task {0} not found: not found",
    STOP + 'failed to load container {0}: container "{0}" in namespace "warren": not found',
    STOP + "failed to force kill task: no running task found: task {0} not found: not found",
    STOP + "failed to delete task: failed to delete task: cannot delete a deleted process: not found",
    STOP + "failed to delete task: failed to delete task: ttrpc: closed: unknown",
    STOP + "failed to delete task: task must be stopped before deletion: running: failed precondition",
    "Failed to delete container {0}: failed to delete container: container {0}: not found",
    *NAMELESS,
    STOP + "failed to kill task: container not created: not found",
    STOP + "failed to kill task: cannot kill a deleted process: not found",
    STOP + "failed to force kill task: no such container: not found",
    STOP + "failed to delete task: not found",
    STOP + "failed to delete task: failed to delete task: container not created: not found",
]
EXITED = STOP + "failed to kill task: process already finished: not found"
KEPT = "Failed to delete container {0}: failed to delete container: cannot delete running task {0}: failed precondition"
NOT_CREATED = "Task {0} failed to create container: failed to create container: no users found"
NOT_STARTED = "Task {0} failed to start container: failed to create task: OCI runtime create failed: no such file"
NOT_PULLED = "Task {0} failed to pull image: not found"
NOISE = "Failed to write audit record for {0}: disk quota exceeded"
KILLED = {
    "kill_containers": {"killed": 1, "unreplaced": 0, "ends": [{"id": OURS, "signal": "SIGKILL", "state": "failed"}]}
}
UNSTARTABLE = {"unstartable": {"container_ids": [OURS]}}


def log_of(lines):
    counts = LevelCounts()
    for line in lines:
        counts.add(line.encode())
    return counts.row()


def about(container, *lines):
    return [line.format(container) for line in lines]


def attributed(lines, measurements=None, fixed=(), table="workers"):
    sampled = {"resources": {table: [{"name": "node-1", "log": log_of(lines)}]}, **(measurements or {})}
    return sampled | {"resources": process_measures.attributed(sampled, fixed)}


def found(*arguments, **options):
    return {finding.id: finding for finding in logs(Evidence({"measurements": attributed(*arguments, **options)}))}


@pytest.mark.parametrize("table", ["workers", "managers"])
@pytest.mark.parametrize(
    ("line", "defect"),
    [*((line, "stop-reports") for line in RACES), (EXITED, "forgotten-containers"), (KEPT, "forgotten-containers")],
)
def test_an_error_goes_with_its_defect_unless_that_is_fixed_or_absent(line, defect, table):
    lines = about(OURS, STOPPING, line, line)
    (note,) = found(lines, table=table).values()
    assert (note.severity, note.sentence) == ("note", f"node-1 logged 2 errors; the first was: {lines[1]}")
    assert note.because.startswith(f"That is expected of the known defect {defect}. This assumes")
    assert found(lines, fixed=[defect], table=table)["log-error"].severity == "warning"
    assert list(found(lines, {"defects": {defect: {"state": "absent", "note": ""}}}, table=table)) == ["log-error"]


@pytest.mark.parametrize("line", NAMELESS)
def test_a_race_that_names_no_container_needs_a_stop_in_progress(line):
    assert list(found([line])) == ["log-error"]
    assert list(found(about(OURS, STOPPING, "Task {0} stopped", line))) == ["log-error"]


def test_a_race_that_names_its_container_may_follow_the_end_of_the_stop():
    assert list(found(about(OURS, STOPPING, "Task {0} stopped", STATUS))) == ["log-defect-stop-reports"]


@pytest.mark.parametrize("line", [line for line in RACES if line not in NAMELESS])
def test_a_race_needs_a_stop_of_the_same_container(line):
    assert list(found([*about(OTHER, STOPPING), *about(OURS, line)])) == ["log-error"]


@pytest.mark.parametrize(
    "line",
    [
        NOISE,
        NOT_PULLED,
        STOP + "permission denied",
        STOP + "failed to kill task: permission denied",
        STOP + "failed to kill task: runc: executable not found",
        EXITED + ", and the disk is full",
        STATUS.replace("warren", "default"),
    ],
)
def test_another_cause_is_a_warning_even_for_a_container_of_a_step(line):
    assert list(found(about(OURS, STOPPING, line), KILLED | UNSTARTABLE)) == ["log-error"]


def test_routine_errors_do_not_displace_another_error():
    routine = [line for container in MANY for line in about(container, STOPPING, STATUS, EXITED, KEPT)]
    lines = [*routine, NOISE.format(OURS)]
    assert found(lines)["log-error"].sentence == f"node-1 logged 1 error; the first was: {lines[-1]}"
    assert len(log_of(lines)["error_groups"]) == 3 * (MAX_CONTAINERS + 1) + 1
    (row,) = attributed(lines)["resources"]["workers"]
    assert [group["count"] for group in row["log"]["error_groups"]] == [len(MANY)] * 3 + [1]
    assert log_errors.first_unexplained(row) == lines[-1]


@pytest.mark.parametrize(
    ("step", "line"),
    [(KILLED, EXITED), *((UNSTARTABLE, line) for line in (NOT_CREATED, NOT_STARTED, STATUS, EXITED, KEPT))],
)
def test_a_step_explains_errors_only_about_its_own_containers(step, line):
    lines, fixed = [line.format(OURS), line.format(OTHER), line.format(OURS)], ["forgotten-containers"]
    assert {name: (finding.severity, finding.sentence) for name, finding in found(lines, step, fixed).items()} == {
        "log-error": ("warning", f"node-1 logged 1 error; the first was: {lines[1]}"),
        f"log-step-{next(iter(step))}": ("note", f"node-1 logged 2 errors; the first was: {lines[0]}"),
    }
    assert list(found(lines, fixed=fixed)) == ["log-error"]


def test_a_kill_does_not_explain_that_its_container_stays():
    assert list(found(about(OURS, KEPT), KILLED, ["forgotten-containers"])) == ["log-error"]


def test_failed_starts_that_a_finding_quotes_hide_no_other_error():
    reported = {"failed_starts": {"reasons": [{"text": "not found", "count": 9, "processes": ["node-1"]}]}}
    findings = found(about(OURS, NOT_PULLED, NOT_STARTED, NOISE), reported)
    assert findings["log-error"].sentence == f"node-1 logged 1 error; the first was: {NOISE.format(OURS)}"
    assert findings["log-failed-starts"].severity == "note"


@pytest.mark.parametrize(("fixed", "name"), [([], "log-defect-stop-reports"), (["stop-reports"], "log-error")])
def test_a_load_test_attributes_its_errors(tmp_path, fixed, name):
    def add_errors(phase, _turn, result):
        if phase == "resources":
            result["rows"][0]["log"] = log_of(about(OURS, STOPPING, STATUS))

    results = replay(tmp_path, "steps: [{phase: create}]", add_errors, fixed=fixed)
    assert [finding["id"] for finding in results["findings"] if finding["id"].startswith("log-")] == [name]
