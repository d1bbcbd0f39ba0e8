# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a scorecard says about each known defect, and when that is red."""

from __future__ import annotations

import json
import xml.etree.ElementTree as ET

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge import cause_table
from ansible_collections.warren.load.plugins.plugin_utils.qualify import scorecard
from ansible_collections.warren.load.plugins.plugin_utils.qualify.parts import Part
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import render
from ansible_collections.warren.load.plugins.plugin_utils.series.record import Attempt
from ansible_collections.warren.load.tests.support.scorecards import Stored

DEFECT = "register-crash"


@pytest.fixture
def green(tmp_path):
    return Stored("green", tmp_path / "results")


@pytest.fixture
def alone(green):
    """Returns the scorecard of one reproducer."""

    def alone(state, **answer):
        green.add_reproducer(DEFECT, state, **answer)
        green.choose(DEFECT)
        return green

    return alone


def explains(monkeypatch, *misses):
    others = [row for row in cause_table.CAUSES if row.name != f"defect {DEFECT}"]
    monkeypatch.setattr(cause_table, "CAUSES", (*others, cause_table.Cause(f"defect {DEFECT}", misses)))


def text(card):
    return " ".join(render(scorecard.lines(card, "report.html")).split())


def states(card):
    return {answer["id"]: answer["state"] for answer in card.summary["defects"]}


def junit_state(card):
    return next(case.state for case in card.suite.cases if case.name.startswith(f"{DEFECT}: "))


def test_seen_is_green_and_says_how_to_list_the_defect(alone):
    card = alone("seen", example="manager-1 exited").card()
    assert (card.green, card.headline, junit_state(card)) == (True, "✓ PASS, with 1 known defect", "skipped")
    assert f"manager ({DEFECT}) seen: the evidence; for example, manager-1 exited Also seen: Deleted" in text(card)
    assert f"make a relapse fail with: -e warren_load_fixed={DEFECT} " in text(card)
    assert card.sentence == f"The defect {DEFECT} was seen."


def test_absent_offers_the_setting_with_what_is_listed_already(alone):
    stored = alone("absent")
    stored.list_as_fixed("commands")
    card = stored.card()
    assert (card.green, card.headline, junit_state(card)) == (True, "✓ PASS", "passed")
    assert f"returns, add: -e warren_load_fixed=commands,{DEFECT} " in text(card)
    assert card.sentence == f"The defect {DEFECT} was absent. Listed as fixed, but not tested: commands."


def test_seen_is_red_if_the_defect_is_listed(alone):
    stored = alone("seen", count=1, of=1)
    stored.list_as_fixed(DEFECT)
    card = stored.card()
    assert (stored.outcome(), junit_state(card)) == (("fail", []), "failure")
    assert card.sentence == f"Listed as fixed, but seen: {DEFECT}."
    assert f"✗ One bad registration crashes the manager ({DEFECT}) seen: the evidence" in text(card)


@pytest.mark.parametrize("listed", [False, True])
def test_no_answer_is_not_judged_and_says_why(alone, listed):
    stored = alone("not tested")
    if listed:
        stored.list_as_fixed(DEFECT)
    card = stored.card()
    assert (stored.outcome(), junit_state(card)) == (("not judged", []), "error")
    assert card.problems[0].title.endswith("was not tested: the evidence.")


def test_a_reproducer_owes_nothing_but_its_answer(alone):
    stored = alone("absent")
    stored.miss(DEFECT, "containers-running", "not judged", value=None, required=True)
    assert stored.outcome() == ("pass", [])


@pytest.mark.parametrize(
    ("state", "explained", "misses", "verdict"),
    [
        ("seen", "crash", ["process-stability"], "pass"),
        ("seen", "crash", ["process-stability", "containers-running"], "pass"),
        ("seen", "crash", ["process-stability", "wrong-replies"], "fail"),
        ("seen", "containers-running", ["containers-running", "process-stability"], "fail"),
        ("seen", "containers-running", ["containers-running", "containers-stable"], "fail"),
        ("absent", "crash", ["process-stability"], "fail"),
    ],
)
def test_only_the_effects_of_the_defect_are_excused(alone, monkeypatch, state, explained, misses, verdict):
    explains(monkeypatch, explained)
    stored = alone(state)
    for name in misses:
        stored.miss(DEFECT, name)
    assert stored.outcome()[0] == verdict


@pytest.mark.parametrize(("objective", "verdict"), [("api-latency-p99", "pass"), ("process-stability", "invalid")])
def test_a_busy_host_may_spoil_a_time_of_a_reproducer_but_no_count(alone, objective, verdict):
    stored = alone("absent")
    stored.miss(DEFECT, objective, "invalid")
    assert stored.outcome()[0] == verdict


def test_only_its_reproducer_excuses_a_defect_without_a_bound(green, monkeypatch):
    explains(monkeypatch, "crash")
    green.runs["load"]["measurements"]["defects"][DEFECT] = {"state": "seen", "note": ""}
    green.miss("load", "process-stability")
    assert green.outcome() == ("fail", ["others"])


@pytest.mark.parametrize(("explained", "verdict"), [("phase latency", "pass"), ("phase create", "error")])
def test_a_phase_may_fail_because_of_the_defect(alone, monkeypatch, explained, verdict):
    explains(monkeypatch, explained)
    stored = alone("seen")
    run = stored.runs[DEFECT]
    next(phase for phase in run["run"]["phases"] if phase["name"] == "latency").update(status="failed", error="no")
    run["judgement"].update(verdict="error", green=False)
    assert stored.outcome()[0] == verdict


def test_a_step_may_be_skipped_because_of_the_defect(alone, monkeypatch):
    explains(monkeypatch, "crash")
    stored = alone("seen")
    latency = next(phase for phase in stored.runs[DEFECT]["run"]["phases"] if phase["name"] == "latency")
    latency.update(status="skipped", skipped_for="await", spoiled_by="process-stability")
    stored.miss(DEFECT, "process-stability")
    assert stored.outcome() == ("pass", [])


@pytest.mark.parametrize(("state", "shown"), [("seen", []), ("absent", ["log-error"])])
def test_what_a_reproducer_provokes_is_no_warning(alone, state, shown):
    stored = alone(state)
    warning = {"severity": "warning", "sentence": "It happened.", "because": ""}
    stored.runs[DEFECT]["findings"] = [warning | {"id": name} for name in ("rpc-slow-GetNode", "log-error")]
    assert [found.id for found in stored.card().warnings] == shown


def test_weaker_evidence_does_not_stand_in_for_the_reproducer(green):
    green.runs["load"]["measurements"]["defects"][DEFECT] = {"state": "absent", "note": ""}
    green.add_reproducer(DEFECT, "not tested")
    green.list_as_fixed(DEFECT)
    assert green.outcome() == ("not judged", [])
    green.choose("load")
    card = green.card()
    assert (card.green, card.summary["untested_fixed"]) == (True, [DEFECT])


def test_the_reproducer_makes_up_for_too_few_races_in_the_other_parts(green):
    for run in green.runs.values():
        run["measurements"]["defects"]["lost-updates"] = {"state": "not tested", "note": ""}
    assert green.row("races").state == "not tested"
    green.add_reproducer("lost-updates", "absent")
    green.list_as_fixed("lost-updates")
    assert (green.outcome(), green.row("races").state) == (("pass", []), "passed")


def test_any_part_that_sees_a_listed_defect_overrules_the_reproducer(green):
    green.add_reproducer(DEFECT, "absent")
    green.runs["services"]["measurements"]["defects"][DEFECT] = {"state": "seen", "note": "", "count": 1, "of": 1}
    green.list_as_fixed(DEFECT)
    assert (green.outcome(), states(green.card())[DEFECT]) == (("fail", []), "seen")


@pytest.mark.parametrize(
    ("attempts", "verdict"), [([], "not judged"), ([Attempt(DEFECT, "", "Killed.", 1.0)], "error")]
)
def test_a_reproducer_that_left_no_results_is_not_green(green, attempts, verdict):
    green.add_reproducer(DEFECT, "absent")
    green.list_as_fixed(DEFECT)
    green.series.attempts[-1:] = attempts
    assert (green.outcome()[0], green.card().summary["untested_fixed"]) == (verdict, [DEFECT])


def test_a_part_that_was_dropped_gives_the_reason_for_its_defects(green):
    green.plan.parts.append(Part(DEFECT, "", tests=(DEFECT,)))
    green.list_as_fixed(DEFECT)
    green.runs["load"]["measurements"]["await"]["ever_running"] = 0
    green.miss("load", "containers-running", value=0)
    assert f"{DEFECT} not tested: no container ran in the part load" in text(green.card())


def test_every_format_names_each_defect_that_was_seen_and_offers_the_absent_ones(green):
    green.runs["load"]["measurements"]["defects"]["heartbeats"] = {"state": "absent", "note": "no commits"}
    card, folder = green.card(), green.series.folder
    scorecard.write_all(card, folder)
    assert green.row("others").state == "passed"
    for name in ("report.txt", "report.md", "report.html"):
        page = (folder / name).read_text(encoding="utf-8")
        assert "All services land on one worker" in page, name
        assert ("150 of 150 containers on one of 2 nodes" in page) == (name != "report.txt"), name
        assert "-e warren_load_fixed=heartbeats" in page.replace("\\", ""), name
    cases = {case.get("name").partition(":")[0]: case for case in ET.parse(folder / "junit.xml").iter("testcase")}
    assert "150 of 150 containers" in cases["placement"].find("skipped").get("message")
    placement = json.loads((folder / "summary.json").read_bytes())["defects"][0]
    assert placement.items() >= {"id": "placement", "state": "seen", "count": 150, "part": "load"}.items()


def test_a_build_that_marks_no_worker_down_is_not_offered_the_outage(tmp_path):
    assert "manager-outage" not in states(Stored("red", tmp_path).card())
