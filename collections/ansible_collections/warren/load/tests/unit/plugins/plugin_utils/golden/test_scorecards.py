# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Scorecards of real runs of qualify.yml. UPDATE_GOLDEN=1 rewrites them; read what changed before you commit it."""

from __future__ import annotations

import dataclasses
import json
import os
import xml.etree.ElementTree as ET

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue import command_line, shell
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.crash import logs
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.writes import untested_cut
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings.evidence import Evidence
from ansible_collections.warren.load.plugins.plugin_utils.measure import defects
from ansible_collections.warren.load.plugins.plugin_utils.qualify import overall_verdict, scorecard
from ansible_collections.warren.load.plugins.plugin_utils.qualify.parts import Part, Qualification
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import render
from ansible_collections.warren.load.plugins.plugin_utils.series.record import Attempt
from ansible_collections.warren.load.tests.support.documents import document_with
from ansible_collections.warren.load.tests.support.scorecards import CASES, OBSTACLES, Stored


@pytest.fixture
def stored(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "playbooks").mkdir()
    (tmp_path / "playbooks/qualify.yml").touch()
    typed = shell.PlaybookCommand(
        ["playbooks/qualify.yml"], variables={"warren_load_binary": "bin/warren", "resume": "latest"}
    )
    monkeypatch.setattr(command_line, "typed", lambda: typed)
    monkeypatch.setattr(shell, "ansible", lambda _program, *words, **_how: " ".join(["ansible-playbook", *words]))
    return lambda name: Stored(name, tmp_path / "results")


@pytest.fixture
def green(stored):
    return stored("green")


@pytest.mark.parametrize("name", ["green", "red", "with-worker", "with-hybrid", "defaults", "release"])
def test_summary(name, stored):
    found = stored(name)
    text = render(scorecard.lines(found.card(), f"results/{found.series.id}/report.html")) + "\n"
    if os.environ.get("UPDATE_GOLDEN"):
        (CASES / f"{name}.txt").write_text(text, encoding="utf-8")
    assert text == (CASES / f"{name}.txt").read_text(encoding="utf-8")


def test_only_the_logs_of_red_parts_are_linked(green):
    for run in green.runs.values():
        run["files"].append("logs/manager-1.log")
    green.miss("load", "api-latency-p99")
    card, folder = green.card(), green.series.folder
    (path,) = card.logs
    assert path == f"load/{green.runs['load']['run']['id']}/logs/manager-1.log"
    scorecard.write_all(card, folder)
    assert f"{path.removesuffix('/manager-1.log')}\nReport: " in (folder / "report.txt").read_text(encoding="utf-8")
    assert f"[load/manager-1.log]({path})" in (folder / "report.md").read_text(encoding="utf-8")
    assert f'<a href="{path}">load/manager-1.log</a>' in (folder / "report.html").read_text(encoding="utf-8")


def test_every_format_has_the_same_rows(stored):
    red = stored("red")
    card, folder = red.card(), red.series.folder
    for run in red.series.attempts:
        (folder / run.side / run.run / "report.html").touch()
    scorecard.write_all(card, folder)
    rows = json.loads((folder / "summary.json").read_bytes())["rows"]
    failed = [row for row in rows if row["state"] == "failed"]
    assert [(row["id"], row["part"]) for row in failed] == [
        ("dead-container", "services"),
        ("worker-loss", "worker-loss"),
        ("power-cut", "power-cut"),
    ]
    cases = list(ET.parse(folder / "junit.xml").iter("testcase"))
    names = [case.get("name") for case in cases]
    ids = [row["id"] for row in (*rows, *card.summary["defects"])]
    assert [name.partition(": ")[0] for name in names] == [*ids, "The build is sound"]
    assert "dead-container: A dead container is replaced" in names
    assert sum(case.find("failure") is not None for case in cases) == len(failed) + 1
    page, markdown = ((folder / name).read_text() for name in ("report.html", "report.md"))
    for row in failed:
        assert f'<a href="{row["page"]}">' in page
        assert f"-e part={row['part']}" in page
        assert f"**{row['label']}**" in markdown


def test_a_defect_excuses_only_the_part_that_saw_it(green):
    green.runs["outage"]["measurements"]["defects"]["manager-outage"] = {"state": "not tested", "note": ""}
    assert green.outcome() == ("fail", ["outage"])


@pytest.mark.parametrize(
    ("part", "objective", "row"),
    [
        ("outage", "replicas-missing", "outage"),
        ("outage", "lost-writes", "writes"),
        ("worker-loss", "containers-stable", "worker-loss"),
        ("worker-loss", "wrong-replies", "replies"),
        ("services", "scale-converged-down", "scale"),
        ("services", "no-leftover", "delete"),
        ("services", "process-stability", "others"),
        ("load", "scheduler-latency", "scheduler-latency"),
    ],
)
def test_a_miss_that_no_defect_explains_fails_its_row(green, part, objective, row):
    green.miss(part, objective)
    assert green.outcome() == ("fail", [row])


@pytest.mark.parametrize(
    ("steps", "rows"),
    [
        (["down"], ["scale"]),
        (["rolling_update"], ["update"]),
        (["kill_containers"], ["dead-container"]),
        (["up", "delete"], ["scale", "delete"]),
    ],
)
def test_a_side_effect_fails_the_row_of_its_step_and_explains_the_replica_counts(green, steps, rows):
    green.miss("services", "containers-stable")
    stable = green.objective("services", "containers-stable")
    harm = [stable | {"id": f"side-effects-{step}", "objective": "side-effects", "step": step} for step in steps]
    green.runs["services"]["judgement"]["objectives"] += harm
    assert green.outcome() == ("fail", rows)
    assert green.row("replicas").state == "not tested"


def test_no_defect_excuses_a_target_of_the_guide(green):
    measurements = green.runs["load"]["measurements"]
    measurements["defects"]["manager-restart"] = {"state": "seen", "note": ""}  # it can explain any symptom
    green.miss("load", "api-latency-p50")
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(
            "ansible_collections.warren.load.plugins.module_utils.judge.causes.defect_fully_explains",
            lambda *_: True,
        )
        assert green.outcome() == ("fail", ["api-latency-p50"])


def test_a_listed_defect_has_no_excuse(green):
    green.runs["services"]["run"]["fixed"] = ["rolling-update"]
    assert green.outcome() == ("fail", ["update"])


@pytest.mark.parametrize(
    ("unfinished", "old_image", "failed"), [(1, 1, []), (3, 3, []), (4, 4, ["update"]), (2, 1, ["update"])]
)
def test_an_unfinished_update_is_excused_only_for_a_few_old_images(green, unfinished, old_image, failed):
    run = green.runs["services"]
    run["measurements"]["rolling_update"] |= {"unconverged": unfinished, "old_image": old_image}
    next(phase for phase in run["run"]["phases"] if phase["name"] == "rolling_update").update(
        status="failed", error="stalled"
    )
    run["findings"].append(
        {
            "id": "phase-failed",
            "severity": "problem",
            "sentence": "It stalled.",
            "because": "",
            "phase": "rolling_update",
            "families": ["rollout"],
        }
    )
    green.miss("services", "update-finished", value=unfinished)
    assert green.outcome() == ("fail" if failed else "pass", failed)


def test_a_disturbed_part_makes_the_whole_invalid_unless_a_row_failed(green):
    green.miss("load", "api-latency-p50", "invalid", note="the host was busy")
    assert green.outcome() == ("invalid", [])
    green.miss("worker-loss", "replicas-missing")
    assert green.outcome() == ("fail", ["worker-loss"])


def test_a_part_without_results_is_an_error(green):
    green.series.attempts[2] = Attempt("worker-loss", "", "The port is in use.", 1.0)
    card = green.card()
    assert (card.verdict, card.problems[0].title) == ("error", "worker-loss: The port is in use.")
    assert [case.name for case in card.suite.cases if case.state == "error"] == [
        "start: A cluster comes up",
        "worker-loss: A dead worker's containers move",
        "others: All other checks pass",
        "The build is sound",
    ]


def test_a_row_without_evidence_is_not_green(green):
    green.objective("power-cut", "lost-writes").update(verdict="not judged", required=False, note="no id was found")
    assert green.outcome() == ("not judged", [])


def test_a_listed_defect_that_a_part_should_have_tested_is_not_green(green):
    green.plan = dataclasses.replace(green.plan, fixed=["commands"])
    assert green.outcome() == ("pass", [])
    assert "Listed as fixed, but not tested: commands." in green.card().sentence
    green.plan.parts[0] = Part("load", "", tests=("commands",))
    assert green.outcome() == ("not judged", [])


def test_one_part_shows_only_its_rows(green):
    green.series.attempts = [run for run in green.series.attempts if run.side == "outage"]
    green.plan = Qualification([Part("outage", "")], OBSTACLES, [], ("outage",))
    card = green.card()
    assert [row.check.id for row in card.rows] == ["start", "outage", "writes", "others"]
    assert (card.green, "Only the part outage ran." in card.sentence) == (True, True)


@pytest.mark.parametrize(("stopped", "state"), [(30, "seen"), (29, "seen"), (15, "seen"), (1, "not tested")])
def test_an_outage_shows_its_defect_even_if_no_poll_saw_a_worker_down(green, stopped, state):
    run = green.runs["outage"]
    run["measurements"]["loss"] |= {"down": 0, "bystanders": stopped}
    assert (
        defects.observe(document_with(run)["measurements"], run["environment"], ["hollow"])["manager-outage"]["state"]
        == state
    )


def test_a_resumed_series_repeats_a_part_that_crashed_but_none_that_reached_its_end(green):
    attempts = green.series.attempts
    attempts[:] = [dataclasses.replace(attempt, error="It failed.") for attempt in attempts[:4]]
    attempts[1] = Attempt(attempts[1].side, "", "The run ended with exit code 137 and no results.", 1.0)
    green.runs[attempts[2].side]["run"]["incomplete"] = "in phase await"
    green.card()
    assert green.series.without_crashed_parts() == [attempts[0], attempts[3]]


@pytest.mark.parametrize(("replaced", "verdict"), [(60, "pass"), (61, "invalid")])
def test_a_busy_host_does_not_spoil_a_miss_that_a_defect_excuses(green, replaced, verdict):
    green.miss("outage", "containers-stable", "invalid", value=replaced)
    assert green.outcome() == (verdict, [])


@pytest.mark.parametrize(("replaced", "failed"), [(60, []), (61, ["outage"]), (3000, ["outage"])])
def test_an_outage_excuses_two_replacements_of_each_container(green, replaced, failed):
    green.miss("outage", "containers-stable", value=replaced)
    assert green.outcome() == ("fail" if failed else "pass", failed)


def test_the_bound_of_an_outage_does_not_grow_with_the_damage(green):
    green.runs["outage"]["measurements"]["loss"]["bystanders"] = 3000
    green.miss("outage", "containers-stable", value=3000)
    assert green.outcome() == ("fail", ["outage"])


def test_a_miss_that_its_defect_cannot_explain_has_both_amounts(green):
    green.miss("outage", "containers-stable", value=140)
    text = " ".join(render(scorecard.lines(green.card(), "")).split())
    assert "explains at most 60" in text
    assert "140" in text


def test_an_update_that_left_an_old_image_does_not_make_its_downtime_a_failure(green):
    for name in ("update-available", "update-one-by-one"):
        green.objective("services", name)["partial"] = True
    assert green.outcome() == ("pass", [])


@pytest.mark.parametrize("columns", [40, 60])
def test_the_rows_fit_a_narrow_terminal(green, columns):
    lines = render(scorecard.lines(green.card(), "report.html", columns)).splitlines()
    assert [line for line in lines if len(line) > columns and " -e " not in line] == []


def test_the_page_explains_each_defect_that_it_names(green):
    card = green.card()
    scorecard.write_all(card, green.series.folder)
    page = (green.series.folder / "report.html").read_text()
    for name in card.summary["known_defects"]:
        assert f"{name}: " in page


def test_unrelated_failures_of_a_part_are_separate_problems_with_one_command(green):
    green.miss("services", "no-leftover")
    green.miss("services", "containers-replaced")
    card = green.card()
    assert len(card.problems) == 2
    assert render(scorecard.lines(card, "")).count("-e part=services") == 1


def test_no_defect_excuses_missing_evidence(green):
    green.miss("outage", "containers-stable", "not judged", value=None, required=True)
    assert green.outcome() == ("not judged", [])


def test_no_defect_excuses_a_count_with_gaps(green):
    green.miss("outage", "containers-stable", value=35, partial=True)
    assert green.outcome() == ("fail", ["outage"])


def test_one_early_stop_does_not_excuse_the_containers_that_keep_running(green):
    green.runs["services"]["measurements"]["defects"]["early-stops"] = {
        "state": "seen",
        "count": 1,
        "of": 60,
        "note": "",
    }
    green.miss("services", "containers-stopped", value=59)
    assert green.outcome() == ("fail", ["scale"])


def test_an_advisory_objective_leaves_its_row_untested(green):
    green.objective("services", "containers-replaced").update(verdict="not judged", advisory="pass", required=False)
    assert green.outcome() == ("pass", [])
    assert green.row("dead-container").reason == "containers-replaced is advisory"


def test_missing_replicas_have_a_row_of_their_own(green):
    green.miss("services", "containers-running", value=29)
    assert green.outcome() == ("fail", ["replicas"])
    green.miss("services", "containers-replaced")
    assert green.outcome() == ("fail", ["replicas", "dead-container"])


def warning(name, sentence, **fields):
    return {"id": name, "severity": "warning", "sentence": sentence, "because": "", **fields}


def test_a_warning_about_warren_is_shown_once_in_every_format(green):
    leak = warning("leak-goroutines", "manager-1 went from 44 to 2376 goroutines")
    for run in green.runs.values():
        run["findings"] += [leak, warning("sampler-cost", "The sampler used 9 % of a core")]
    card = green.card()
    scorecard.write_all(card, green.series.folder)
    assert card.green
    for name in ("report.txt", "report.md", "report.html", "junit.xml", "summary.json"):
        text = (green.series.folder / name).read_text()
        assert (text.count("load: manager-1 went from 44 to 2376 goroutines"), "sampler" in text) == (1, False), name


def test_each_kind_of_logged_error_is_a_warning_once(green):
    errors = {"load": "Failed to audit c1", "services": "Failed to audit c2", "outage": "Failed to schedule c1"}
    for part, line in errors.items():
        run = green.runs[part]
        run["measurements"]["resources"]["managers"][0]["log"].update(error=1, first_error=line)
        run["findings"] += [finding.row() for finding in logs(Evidence(run))]
    assert [found.sentence for found in green.card().warnings if found.id == "log-error"] == [
        f"{part}: manager-1 logged 1 error; the first was: {errors[part]}" for part in ("load", "outage")
    ]


@pytest.mark.parametrize(("red_parts", "warnings"), [(["services"], 0), (["load", "services"], 1)])
def test_a_logged_error_is_no_warning_if_a_problem_on_the_scorecard_quotes_it(green, red_parts, warnings):
    run, line = green.runs["services"], "Failed to audit c1"
    run["measurements"]["resources"]["managers"][0]["log"].update(error=1, first_error=line)
    run["findings"] += [finding.row() for finding in logs(Evidence(run))]
    said = [{"worker": "manager-1", "text": line, "count": None}]
    history = {"subject": "a", "kind": "service", "entries": [], "omitted": 0, "said": said}
    run["histories"] = {"containers-running": history}
    for part in red_parts:
        green.miss(part, "containers-running", value=0)
        green.runs[part]["findings"].append(warning("not-running", "None ran.", objective="containers-running"))
    card = green.card()
    assert render(scorecard.lines(card, "report.html")).count(line) == 1
    assert sum(found.id == "log-error" for found in card.warnings) == warnings


@pytest.mark.parametrize(("state", "fixed", "shown"), [("seen", [], 0), ("absent", [], 1), ("seen", ["heartbeats"], 1)])
def test_a_warning_is_left_out_only_if_a_known_defect_explains_it(green, state, fixed, shown):
    green.runs["load"]["measurements"]["defects"]["heartbeats"]["state"] = state
    green.runs["load"]["run"]["fixed"] = fixed
    assert sum(found.id == "heartbeats-missed" for found in green.card().warnings) == shown


def test_a_problem_keeps_the_advice_of_its_part(green):
    run = green.runs["power-cut"]
    run["measurements"]["audit_writes"]["files"] |= {"shown": 0, "tested": False}
    run["findings"] += [dataclasses.asdict(finding) for finding in untested_cut(Evidence(run))]
    green.miss("power-cut", "lost-writes", "not judged", value=None, required=True)
    (problem,) = green.card().problems
    assert "list manager-restart in warren_load_fixed" in problem.advice


def test_a_miss_of_a_limit_from_the_timers_names_its_objective(green):
    green.miss("worker-loss", "worker-detection", value=61)
    (problem,) = green.card().problems
    assert "The limit of worker-detection comes from Warren's usual timers" in " ".join(problem.effects)


@pytest.mark.parametrize(("detection", "state"), [(31, "passed"), (61, "not tested")])
def test_an_outage_that_is_shorter_than_the_detection_time_proves_nothing(green, detection, state):
    green.runs["outage"]["measurements"]["defects"]["manager-outage"] = {"state": "absent", "note": ""}
    for name in ("containers-running", "containers-stable"):
        green.objective("outage", name).update(verdict="pass", failing=False)
    green.runs["outage"]["judgement"].update(verdict="pass", green=True)
    green.runs["worker-loss"]["measurements"]["loss"]["detection"]["low"] = detection
    assert (green.row("outage").state, green.card().green) == (state, True)
    green.plan = dataclasses.replace(green.plan, fixed=["manager-outage"])
    green.plan.parts[green.series.position("outage")] = Part("outage", "", tests=("manager-outage",))
    assert green.card().green == (state == "passed")


def test_one_part_does_not_call_the_build_sound(green):
    green.series.attempts = [run for run in green.series.attempts if run.side == "outage"]
    green.plan = Qualification([Part("outage", "")], OBSTACLES, [], ("outage",))
    card = green.card()
    assert [case.state for case in card.suite.cases if case.name == "The build is sound"] == ["skipped"]
    assert card.summary["known_defects"] == ["placement", "orphans", "records", "manager-outage"]


def test_the_times_of_the_junit_cases_add_up_to_that_of_the_scorecard(green):
    green.series.overlap = 100.0
    total = sum(attempt.seconds for attempt in green.series.attempts) - 100.0
    assert sum(case.seconds for case in green.card().suite.cases) == pytest.approx(total)


@pytest.mark.parametrize(
    ("has_defects", "obstacles", "state"), [(True, {}, "skipped"), (False, OBSTACLES, "skipped"), (False, {}, "passed")]
)
def test_only_a_whole_scorecard_without_defects_calls_the_build_sound(
    green, monkeypatch, has_defects, obstacles, state
):
    green.plan = dataclasses.replace(green.plan, obstacles=obstacles)
    if not has_defects:
        monkeypatch.setattr(overall_verdict, "answers", lambda _plan, _parts: [])
    card = green.card()
    assert (card.green, card.suite.cases[-1].name, card.suite.cases[-1].state) == (True, "The build is sound", state)


def test_a_power_cut_that_met_no_delete_says_so(green):
    assert (green.row("power-cut").state, green.row("power-cut").measured) == (
        "passed",
        "163 creates, 0 lost; deletes not tested",
    )
    assert "The power cut tested creates, but no deletes." in green.card().sentence
    green.runs["power-cut"]["measurements"]["audit_writes"]["canaries"] |= {"deletes": 9, "undeleted": 0}
    assert green.row("power-cut").measured == "163 creates and 9 deletes, 0 lost"


@pytest.mark.parametrize(
    ("state", "row"), [("seen", "known defect"), ("absent", "passed"), ("not tested", "not tested")]
)
def test_the_row_of_overlapping_writes_follows_the_defect(green, state, row):
    green.runs["load"]["measurements"]["defects"]["lost-updates"] = {"state": state, "count": 1, "of": 9, "note": ""}
    assert (green.row("races").state, green.outcome()) == (row, ("pass", []))
