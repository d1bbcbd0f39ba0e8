# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the end of a node changes a run whose results are already written."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.records.measurements.endings import Ending
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.measure.processes import endings
from ansible_collections.warren.load.tests.support.runs import RUN_ID, Tasks

STACK = ["panic: close of nil channel", "reconciler.(*Reconciler).Stop (reconciler.go:39)"]
PANICKED = {"node": "manager-1", "how": "panicked", "stack": STACK, "last_lines": [], "seconds": 0.1}
KILLED = PANICKED | {"how": "killed", "stack": [], "seconds": 30.0, "cpu": 0.0, "cpu_wait": 0.0}
LATE = {"hollow": {"missed_deadlines": 4}}


@pytest.fixture
def finished(run, tmp_path):
    def finish(ending, run_id=RUN_ID):
        stop = {"ending": ending, "log_before": "started\nserving\n", "log_after": "panic\n"}
        hosts = {name: {"ansible_connection": "local"} for name in ("localhost", "manager-1", "manager-2", "manager-3")}
        hosts["manager-1"]["manager_stop"] = {"_unclean": {run_id: stop}}
        tasks = Tasks(run("steps: [{phase: create}]", {"hostvars": hosts}))
        report = tasks.host.answers["report"]
        tasks.host.answers["report"] = lambda arguments: report(arguments) | {"results_path": str(tmp_path)}
        tasks.load_test()
        return tasks.host

    return finish


def verdicts(host):
    return [row["verdict"] for row in host.results["judgement"]["objectives"] if row["id"] == "clean-stop"]


@pytest.mark.parametrize("kept", ["", "started\n"])
def test_a_panic_fails_the_run_with_its_place_and_its_log(finished, tmp_path, kept):
    log = tmp_path / "logs/manager-1.log"
    if kept:
        log.parent.mkdir()
        log.write_text(kept)
    host = finished(PANICKED)
    assert (host.results["judgement"]["verdict"], verdicts(host)) == ("fail", ["fail"])
    (finding,) = (row for row in host.results["findings"] if row.get("objective") == "clean-stop")
    assert finding["sentence"] == "manager-1 crashed after SIGTERM: panic: close of nil channel."
    assert finding["details"][0] == f"in {STACK[1]}"
    assert log.read_text() == "started\nserving\npanic\n"


def test_a_starved_node_is_only_a_warning(finished):
    host = finished(KILLED | {"cpu_wait": 0.8})
    assert verdicts(host) == ["pass"]
    assert [row["severity"] for row in host.results["findings"] if row["id"] == "stop-excused"] == ["warning"]


def test_the_stop_of_an_earlier_run_is_not_this_ones(finished):
    host = finished(PANICKED, "20260101-000000-0000")
    assert (len(host.called("report")), verdicts(host)) == (1, [])


def fault(kind, end):
    return {"faults": {"faults": [{"kind": kind, "target": "manager-1", "start": 1.0, "end": end}]}}


@pytest.mark.parametrize(
    ("ending", "measured", "unclean"),
    [
        (KILLED, {}, 1),
        (KILLED, LATE, 1),
        (KILLED | {"cpu": 1.0}, {}, 1),
        (KILLED | {"cpu": 1.0}, LATE, 0),
        (KILLED | {"cpu_wait": 0.5}, {}, 0),
        (KILLED, fault("cut", 2.0), 1),
        (KILLED, fault("cut", None), 0),
        (PANICKED | {"cpu": 1.0, "cpu_wait": 0.9}, LATE | fault("cut", None), 1),
        (PANICKED | {"full_disk": True}, {}, 0),
        (PANICKED | {"seconds": None}, {}, 1),
        (PANICKED | {"seconds": None}, fault("kill", None), 0),
    ],
)
def test_whose_fault_an_ending_is(ending, measured, unclean):
    run = load(Measurements, measured)
    assert endings.measure([load(Ending, ending)], run, lost_a_host=False).unclean == unclean
