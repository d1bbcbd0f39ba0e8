# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.causes import Causes, failed_phase
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.crash import crashes
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.failover import failed_restarts
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings.evidence import Evidence
from ansible_collections.warren.load.plugins.plugin_utils.measure import defects
from ansible_collections.warren.load.plugins.plugin_utils.measure.faults import fault_restarts
from ansible_collections.warren.load.plugins.plugin_utils.measure.processes import start_crashes

SERVED = {"result": "served", "behind_at": 122.5, "served_at": 123.0, "records": 9, "lacking": 0}
EXAMPLE = {"kind": "container", "id": "c1", "name": "web", "outdated": False}
LACKING = SERVED | {"result": "failed", "served_at": None, "lacking": 6, "example": EXAMPLE}
CRASH = {"node": "manager-1", "code": 1, "stack": [], "last_lines": ["Error: no bootstrap"], "known": False}


def measured(polls=None, restarts=1, ended=False, **evidence):
    fault = {"kind": "restart", "target": "manager-1", "start": 100.0, "end": 120.0, "uncertainty": 0.25}
    fault |= {"outcome": "started", "evidence": {"started": True, "snapshot": True, **evidence}}
    found = load(
        Measurements,
        {
            "faults": {"faults": [fault]},
            "recovery": {"restarts": [(SERVED if polls is None else polls) | {"manager": "manager-1"}]},
            "resources": {"managers": [{"name": "manager-1", "restarts": restarts, "ended": ended}]},
        },
    )
    return found | start_crashes.counted(found, [])


def figures(measurements):
    return fault_restarts.figures(measurements["faults"]["faults"], measurements["recovery"]) or {}


def test_the_time_counts_from_the_start_of_the_new_process():
    time = figures(measured())["time"]
    assert (time["low"], time["value"], time["high"]) == (2.25, 3.0, 3.25)


@pytest.mark.parametrize(
    ("run", "failed", "state"),
    [
        (measured(), 0, "unseen"),
        (measured(ended=True), 0, "not tested"),
        (measured(LACKING), 1, "seen"),
        (measured({}, crash=CRASH), 1, "seen"),
        (measured({}, crash=CRASH | {"full_disk": True}), 1, "not tested"),
        (measured({}), None, "not tested"),
        (measured(LACKING | {"result": "undecided"}), None, "not tested"),
        (measured(LACKING, started=False), None, "not tested"),
        (measured(miss=["it outlived SIGKILL", ""]), None, "not tested"),
    ],
)
def test_only_a_checked_restart_is_judged(run, failed, state):
    assert figures(run).get("failed") == failed
    assert (figures(run).get("time", {}).get("value") is not None) == (failed == 0)
    row = defects.observe(run, {}, [])["manager-restart"]
    assert ("unseen" if row.count == 0 else row.state) == state


@pytest.mark.parametrize(
    ("run", "sentences"),
    [
        (measured(), []),
        (measured(restarts=0, ended=True, started=False), []),
        (measured(ended=True), ["manager-1 exited during the run"]),
        (measured(restarts=0, ended=True), ["manager-1 exited during the run"]),
        (measured(restarts=2), ["manager-1 exited and was restarted once"]),
    ],
)
def test_a_restart_excuses_only_its_own_kill(run, sentences):
    assert [finding.sentence for finding in crashes(Evidence({"measurements": run}))] == sentences
    assert len(run["resources"].get("crashed_nodes", [])) == len(sentences)


@pytest.mark.parametrize(
    ("run", "sentence", "detail"),
    [
        (measured(LACKING), "still lacked 6 of 9 records after its restart", "It lacks the container c1 of web."),
        (measured({}, crash=CRASH), "exited when it was started on its data", "Its log says: Error: no bootstrap."),
    ],
)
def test_a_failure_names_the_manager_and_the_reason(run, sentence, detail):
    (finding,) = failed_restarts(Evidence({"measurements": run}))
    assert finding.sentence == f"manager-1 {sentence}"
    assert finding.details == [
        detail,
        "Its folder snapshots/ held a snapshot at the kill, whose content was not checked.",
    ]


@pytest.mark.parametrize("alone", [True, False])
def test_an_exit_explains_failed_phases_only_if_no_manager_could_take_over(alone):
    table = Causes(measured({}, crash=CRASH) | {"failover": {"imposed": alone}})
    assert table.explains("defect manager-restart", failed_phase("cleanup")) == alone


@pytest.mark.parametrize(
    ("polls", "text"),
    [
        (SERVED, "manager-1 served all 9 records 3.0s after its start"),
        ({"result": "failed"}, "manager-1 did not answer after its restart"),
        ({"result": "refuses reads"}, "the state of manager-1 was not checked, because it leaves reads to the leader"),
        ({}, "the state of manager-1 was not checked"),
    ],
)
def test_the_outcome_of_a_restart_in_words(polls, text):
    (restart,) = fault_restarts.recorded(measured(polls))
    assert fault_restarts.outcome_text(restart) == text


def test_a_manager_that_never_answered_has_the_error_of_the_last_poll():
    run = measured(LACKING | {"lacking": 0, "example": None, "error": "connection refused"})
    (finding,) = failed_restarts(Evidence({"measurements": run}))
    assert finding.details[0] == "The last poll failed: connection refused."
