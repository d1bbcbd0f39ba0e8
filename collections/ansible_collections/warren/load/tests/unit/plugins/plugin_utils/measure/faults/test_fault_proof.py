# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule that a fault must have happened as planned, from the module's rows to the summary."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge import judging, rows
from ansible_collections.warren.load.plugins.module_utils.node.faults.fault_kinds import FATAL, KINDS
from ansible_collections.warren.load.plugins.module_utils.records.measurements.faults import HostFault, RecoveryResult
from ansible_collections.warren.load.plugins.module_utils.records.measurements.processes import ProcessRow
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.measure.faults.fault_exits import own_exits
from ansible_collections.warren.load.plugins.plugin_utils.measure.faults.fault_figures import fault_metrics, loss
from ansible_collections.warren.load.plugins.plugin_utils.measure.faults.fault_proof import failures, with_revival
from ansible_collections.warren.load.plugins.plugin_utils.report import junit
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import render
from ansible_collections.warren.load.plugins.plugin_utils.report.content import content
from ansible_collections.warren.load.plugins.plugin_utils.report.terminal_summary import summary
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble
from ansible_collections.warren.load.tests.support.searches import objectives

WHOLE = {"kind": "cut", "target": "manager-1", "host": "edge", "began": 100.0, "ended": 145.0, "seconds": 45.0}
WHOLE |= {"undone_by": "deadline", "outcome": "all is well", "evidence": {"held": 45.0, "miss": None}}
SHORT = WHOLE | {"ended": 125.0, "undone_by": "lease", "evidence": {"held": 25.0, "miss": None}}
STUCK = WHOLE | {"ended": None, "undone_by": "", "error": "manager-1 is still cut off: run playbook cleanup."}
MISS = ["it went elsewhere", "Aim better."]


def told(*faults):
    return [row["failure"] for row in failures(fault_metrics([load(HostFault, fault) for fault in faults]))]


@pytest.mark.parametrize("kind", KINDS)
def test_one_rule_holds_for_every_kind(kind):
    name, whole = f"the {kind} of manager-1", WHOLE | {"kind": kind}
    assert told(whole) == []
    assert told(whole | {"evidence": {"held": 45.0, "miss": MISS}}) == [f"{name} proves nothing, because {MISS[0]}"]
    dead = whole | {"evidence": {}, "undone_by": "cleanup"}
    assert told(dead) == [f"{name} proves nothing, because its watchdog died"]
    short = [f"{name} lasted 25 of 45 s, because its watchdog lost contact with the controller"]
    assert told(SHORT | {"kind": kind}) == ([] if kind in FATAL else short)


def test_a_fault_that_lapsed_counts_only_until_then():
    lapsed = WHOLE | {"evidence": {"held": 3.0, "miss": MISS}}
    assert told(WHOLE, lapsed) == [f"the cut of manager-1 lasted 3 of 45 s, because {MISS[0]}"]


def test_the_fault_of_an_earlier_release_needs_no_evidence():
    assert told({name: value for name, value in SHORT.items() if name != "evidence"}) == []


def test_a_fault_that_stays_comes_first_but_a_kill_cannot_stay():
    assert told(SHORT, STUCK)[0] == "the cut of manager-1 was not undone"
    assert told(STUCK | {"kind": "kill"}) == []


def judged(options, fault, failed=(), **measured):
    """Return the results of a run with this fault, and its summary."""
    measured = options["measurements"] | fault_metrics([load(HostFault, fault)]) | measured
    audit = options["audit"] | {"test_bed": next(failures(load(Measurements, measured)), {})}
    wanted = ("manager-memory", "containers-stable", "wrong-replies")
    own = rows.load_rows([row for row in objectives() if row["id"] in wanted])
    judgement = judging.judge(measured, audit, own, scale="small", marks=["hollow"])
    phases = [{"name": name, "status": "failed", "duration": None, "error": "It broke."} for name in failed]
    document = assemble(options | {"measurements": measured, "audit": audit, "judgement": judgement, "phases": phases})
    return document, " ".join(render(summary(content(document))).split())


REPLACED = {"invariants": {"containers_changed": 3}}
WRONG = {"replies": {"wrong": 7, "checked": 100, "answered": 100}}


@pytest.mark.parametrize(
    ("fault", "failed", "measured", "verdict"),
    [
        (WHOLE, [], {}, "pass"),
        (SHORT, [], {}, "invalid"),
        (SHORT, [], REPLACED, "fail"),
        (SHORT, ["create"], {}, "error"),
        (STUCK, ["faults", "recovery"], REPLACED, "error"),
        (STUCK, ["faults"], WRONG, "fail"),
    ],
)
def test_the_verdict(small, fault, failed, measured, verdict):
    document, text = judged(small, fault, failed, **measured)
    assert (document["judgement"]["verdict"], document["judgement"]["green"]) == (verdict, verdict == "pass")
    assert text.partition("Verdict:")[0].count("he cut of manager-1 ") == (fault is not WHOLE)
    xml = junit.render(junit.run_suite(document, ""))
    assert (b"<failure" in xml or b"<error" in xml) == (verdict != "pass")


def test_a_failed_undo_is_one_problem_with_its_remedy(small):
    document, _text = judged(small, STUCK, ["faults", "recovery", "probe"], **REPLACED)
    (problem,) = content(document).problems
    assert (problem.verdict, problem.advice) == ("error", STUCK["error"])


@pytest.mark.parametrize(("restarts", "ended", "is_proven"), [(0, True, True), (1, True, True), (1, False, False)])
def test_a_kill_must_last_and_is_no_crash_of_the_process_with_the_hosts_name(restarts, ended, is_proven):
    row = ProcessRow(name="10.0.1.1", kind="worker", restarts=restarts, ended=ended)
    kill = with_revival(load(HostFault, WHOLE | {"kind": "kill", "target": "beta", "process": row.name}), [row])
    measured = fault_metrics([kill])
    revived = "the kill of beta proves nothing, because something started the node again"
    assert [failure["failure"] for failure in failures(measured)] == ([] if is_proven else [revived])
    assert loss(measured.faults.faults, RecoveryResult()).undetected == (1 if is_proven else None)
    assert own_exits(row, measured) == (0, False)
