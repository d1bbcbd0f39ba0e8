# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
import shlex
from unittest.mock import Mock

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.causes import group_by_cause
from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.judge.merging import merge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import load_rows
from ansible_collections.warren.load.plugins.plugin_utils.display.columns import width
from ansible_collections.warren.load.plugins.plugin_utils.report import problem_text, screen, sections
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import banner, render
from ansible_collections.warren.load.plugins.plugin_utils.report.command import command, settings
from ansible_collections.warren.load.plugins.plugin_utils.report.content import Finding, content
from ansible_collections.warren.load.plugins.plugin_utils.report.markdown import escaped, report_markdown
from ansible_collections.warren.load.plugins.plugin_utils.report.terminal_summary import MAX_FACTS, summary
from ansible_collections.warren.load.plugins.plugin_utils.results.migration import migrate
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble
from ansible_collections.warren.load.tests.support.documents import document_with
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives

pytestmark = pytest.mark.usefixtures("plain_shell")


def lines_of(report, columns=78):
    return render(summary(report, "results/1/report.html", columns)).splitlines()


def miss(options, name, value, **more):
    row = next(row for row in options["judgement"]["judgements"] if row["id"] == name)
    row.update(verdict="fail", level="missed", value=value, limit=0, advice=[f"Look at {name}."], note="", **more)
    return row


@pytest.mark.parametrize(
    ("entry", "basis"),
    [
        ({"low": 2.06, "high": None, "largest": 7.1, "shown": "2.38 ms (2.06 to –)"}, "2.06 or more, largest 7.1"),
        ({"n": 2, "shown": "2.38 ms (of 2 reads)"}, "of 2 reads"),
        ({"n": 20, "shown": "2.38 ms (of 20 reads)"}, "< 500"),
        ({"n": 1, "shown": "2.38 ms (1 of 1 manager)"}, "< 500"),
    ],
)
def test_a_line_says_if_it_rests_on_few_samples_or_on_the_largest(small, entry, basis):
    row = next(row for row in small["judgement"]["judgements"] if row["id"] == "api-latency-p99")
    row.pop("basis", None)  # as in stored results
    row.update({"value": 2.38, "low": None, "high": None} | entry)
    line = next(line for line in lines_of(content(migrate(assemble(small)))) if row["label"] in line)
    assert line.partition(row["label"])[2].partition("✓")[0].strip().endswith(basis)


def test_findings_that_do_not_fit_are_counted(small):
    findings = tuple(Finding("x", "warning", f"Warning {number}.") for number in range(30))
    lines = lines_of(dataclasses.replace(content(assemble(small)), warnings=findings))
    assert f"  The report has {30 - sum(line.startswith('! Warning') for line in lines)} more findings." in lines


@pytest.mark.parametrize("verdict", ["pass", "fail", "invalid"])
def test_a_busy_host_is_said_once(small, verdict):
    small["audit"]["generator"] |= {"valid": False, "reasons": ["it waited 258 ms of each second for a CPU"]}
    small["audit"]["managers"] = {"disturbed": 0.5, "disturbance": "manager-1 waited 534 ms of each second for a CPU"}
    if verdict != "pass":
        miss(small, "api-latency-p99", 900.0).update(verdict=verdict, failing=True)
    report = content(assemble(small))
    assert {"audit-void", "manager-disturbed"} <= {finding.id for finding in report.findings}
    text = " ".join(" ".join(lines_of(report)).split())
    assert [text.count(words) for words in ("for a CPU", "host was busy")] == [1, 1]


@pytest.mark.parametrize("columns", [40, 59, 78])
def test_the_summary_keeps_to_the_width(small, columns):
    miss(small, "api-latency-p99", 12345.0)
    assert max(map(width, lines_of(content(assemble(small)), columns))) <= columns


def test_a_failing_run_starts_with_the_cause_and_not_its_symptom(small):
    miss(small, "api-latency-p50", 10000.0, at_least=True)
    miss(small, "wrong-replies", 1000)
    document = assemble(small)
    (problem,) = content(document).problems
    assert (problem.objectives, problem.advice) == (["wrong-replies", "api-latency-p50"], "Look at wrong-replies.")
    assert document["judgement"]["summary"] == f"fail: {problem.brief}"


@pytest.mark.parametrize(
    ("name", "declared", "blocks"), [("mine", {"family": "calls"}, 1), ("api-latency-mine", {}, 1), ("mine", {}, 2)]
)
def test_a_user_s_objective_joins_the_family_that_it_declares_or_starts_with(small, name, declared, blocks):
    own = {
        "id": name,
        "sentence": "s",
        "source": "s",
        "statistic": "max",
        "path": "latency.response_time.max",
        "unit": "ms",
    }
    own |= {"direction": "below", "limits": {"target": 0.001}, **declared}
    changes = [own, {"id": "list-average", "limits": {"target": 0.001}}, {"id": "calls-answered", "label": "Answered"}]
    changes.append({"id": "api-latency-p50", "limits": {"target": 0.001, "acceptable": 0.001}})
    rows = load_rows(merge(built_in_objectives(), changes))
    report = content(assemble(small | {"judgement": judge(small["measurements"], {}, rows, scale="small")}))
    assert sum(problem.verdict == "fail" for problem in report.problems) == blocks
    assert "Answered" in [row.label for row in report.objectives if row.listed]


def test_every_built_in_objective_declares_its_family():
    assert [row["id"] for row in built_in_objectives() if "family" not in row] == []


def test_a_listed_defect_takes_what_it_explains(small):
    small["run"]["fixed"] = ["records"]
    small["measurements"]["cleanup"]["fates"] = {"untouched": 30}
    miss(small, "no-leftover", 3).update(id="leaked-records", family="leaks")
    miss(small, "failed-creations", 3).update(id="leaked-heap", family="leaks")
    found = [problem.objectives for problem in content(assemble(small)).problems]
    assert found == [["fixed-records", "leaked-records"], ["leaked-heap"]]


def test_a_failed_phase_is_a_problem(small):
    small["phases"] = [{"name": "create", "status": "failed", "duration": None, "error": "no leader"}]
    (problem,) = content(assemble(small)).problems
    assert "no leader" in problem.title


UNANSWERED = {"id": "calls-answered", "value": 400, "limit": 1000, "direction": "equal"}
SLOW = {"id": "api-latency-p99", "value": 900}
WRONG = {"id": "wrong-replies", "value": 1}
MEMORY = {"id": "manager-memory", "value": 900}
MISSING = {"id": "containers-running", "value": 1}
CRASH = {"id": "process-stability", "value": 1}


@pytest.mark.parametrize(
    "groups",
    [
        [[WRONG], [SLOW]],
        [[WRONG], [UNANSWERED, SLOW]],
        [[SLOW], [MISSING]],
        [[UNANSWERED, SLOW, MISSING], [MEMORY]],
        [[CRASH, UNANSWERED, MISSING], [{"id": "my-own", "value": 1}]],
    ],
)
def test_only_what_a_cause_explains_stands_with_it(groups):
    assert group_by_cause([row for group in groups for row in group][::-1]) == groups


def test_the_command_has_the_settings_and_the_seed_but_no_secret(small):
    given = {"services": "5", "warren_load_image": "a b'c", "warren_load_join_token": "x", "ansible_password": "y"}
    given |= {"resume": "latest", "warren_load_confirm": True}
    recorded = {"playbooks": ["playbooks/soak.yml"], "inventory": ["my hosts"], "settings": settings(given)}
    small["run"] |= {"command": recorded, "seed": 7}
    document = assemble(small)
    words = [
        *("ansible-playbook", "-i", "my hosts", "playbooks/soak.yml", "-e", "services=5"),
        *("-e", '{"warren_load_image": "a b\'c"}', "-e", "warren_load_seed=7"),
    ]
    assert shlex.split(content(document).command) == words
    printed = render(banner(document)).partition("Repeat the Run:\n")[2].partition("\n\n")[0]
    assert shlex.split(printed.replace("\\\n", "")) == words


def test_the_command_of_an_older_run_is_derived():
    assert command({"scenario": "growth"}).endswith("warren.load.scenario -e warren_load_scenario_file=FILE")
    assert command({"scenario": "leader-loss", "scale": "small", "services": 5}) == (
        "ansible-playbook -i INVENTORY warren.load.leader_loss -e services=5 -e warren_load_scale=small"
    )


@pytest.mark.parametrize("markup", ["https://", "www.", "me@example", "![", "[x]", "<img", ":tada:", "$x$", "```"])
def test_markup_stays_text_in_markdown(markup):
    assert markup not in escaped("https://a.example www.a.example me@example.org ![x](y) <img> :tada: $x$ ```")


def test_a_setting_cannot_close_its_code_block(small):
    small["run"]["command"] = {"playbooks": ["\n````\n<img>"], "inventory": ["\n```\n"], "settings": {}}
    assert (
        report_markdown(content(assemble(small))).count("```") == 6
    )  # the offered command, the figures, and the run's command


def test_a_run_killed_in_the_planned_calls_of_a_throughput_step_has_a_report(small):
    small["measurements"]["throughput"] = {"planned": small["measurements"]["latency"]}
    assert "API Latency" in render(banner(assemble(small)))


def test_the_figures_of_probe_services_are_shown_apart(small):
    small["measurements"]["latency"]["probes"] = {"sent": 20, "failed": 1, "unplaced": 2, "scheduler_period": None}
    assert "Probe Services: 20, 1 failed, 2 never placed" in render(banner(assemble(small)))


@pytest.mark.parametrize("hosts", [3, 100])
def test_processes_that_were_not_found_are_reported_once_with_the_objectives(small, hosts):
    missing = [{"name": f"w{number}", "kind": "worker", "why": "it is gone"} for number in range(hosts)]
    small["measurements"]["resources"]["not_found"] = missing
    miss(small, "process-stability", None).update(verdict="not judged", level=None)
    report = content(assemble(small))
    others = tuple(Finding("x", "warning", f"Warning {number}.") for number in range(30))
    text = " ".join(" ".join(lines_of(dataclasses.replace(report, warnings=(*others, *report.warnings)))).split())
    assert text.count("was not found") == 1
    assert f"for w0, w1 and {hosts - 2} more (w0: it is gone). Not judged: Worker memory" in text
    assert "Crashed or restarted" in text.partition("Not judged: ")[2].partition(". Check that Warren runs")[0]


def test_figures_that_do_not_fit_are_left_to_the_report(small):
    report = content(assemble(small))
    section = next(section for section in report.figures if section.facts)
    facts = [dataclasses.replace(section.facts[0], name=f"Fact {number}", brief="1") for number in range(MAX_FACTS + 1)]
    lines = lines_of(dataclasses.replace(report, figures=(dataclasses.replace(section, facts=facts),)))
    assert lines[lines.index(f"  Fact {MAX_FACTS - 1}: 1") + 1] == "  and more in the report"


def test_a_given_warning_has_its_command(small):
    warning = Finding("given", "warning", "The disk is full.", advice="Free it", command="df -h")
    text = " ".join(" ".join(lines_of(dataclasses.replace(content(assemble(small)), warnings=[warning]))).split())
    assert "The disk is full. Free it: df -h" in text


FAILED_AGAIN = dict.fromkeys(("started", "ended", "size", "nodes", "services", "containers"), 1) | {
    "recovery": True,
    "failures": [{"cause": "latency", "of": "warren", "evidence": "slow"}],
}


@pytest.mark.parametrize(
    ("search", "start", "recovered"),
    [
        ({}, "The cluster held at least 800 services, and ", True),
        (
            {"fails_at": 900, "sizes": [FAILED_AGAIN]},
            "The cluster held 800 services, and ",
            False,
        ),
    ],
)
def test_a_passed_search_says_what_held(small, search, start, recovered, monkeypatch):
    document = assemble(small)
    document["measurements"]["capacity"] = {"holds": 800, "dimension": "services"} | search
    monkeypatch.setitem(content.__globals__, "sections", lambda _document: ())
    monkeypatch.setitem(content.__globals__, "standalone_phase", lambda _document: None)
    sentence = content(document_with(document)).sentence
    assert sentence.startswith(start)
    assert ("did not recover" not in sentence) == recovered


@pytest.mark.parametrize(
    ("row", "measurements", "setting"),
    [
        ({"family": "capacity"}, {"capacity": {"holds": 9, "max_size": 9}}, "capacity_max"),
        ({"family": "memory"}, {"hold": {"seconds": 60}}, "hold"),
        ({"family": "containers", "at_least": True}, {}, "await_deadline"),
    ],
)
def test_an_undecided_objective_names_the_setting_to_raise(row, measurements, setting):
    document = {"judgement": {"verdict": "inconclusive"}, "measurements": measurements}
    advice, _command = problem_text._next_step(
        problem_text.CauseGroup("inconclusive", [row], []), [], document_with(document)
    )
    assert advice.startswith(f"Run again with a higher warren_load_{setting}")


def test_a_pass_under_too_little_load_does_not_excuse_warren():
    row = {"verdict": "invalid", "failing": False, "note": "the generator fell behind"}
    group = problem_text.CauseGroup("invalid", [row], [], in_doubt=True)
    assert list(problem_text._doubt(group, {"audit": {}})) == ["The generator fell behind."]


def test_each_step_of_a_scenario_has_its_main_figures():
    steps = {
        "fill": {"created": 5, "attempts": 6, "causes": {}, "duration": 2},
        "mine": {"lag": {"value": 3, "unit": "ms"}, "remark": "text"},
        "reads": {"method": "ListServices", "response_time": {"p50": {"value": 7, "unit": "ms"}}},
    }
    title, fill, mine, *reads = sections._steps(document_with({"measurements": {"steps": steps}}))
    assert (title, fill.text, mine.text) == ("Steps", "created 5, duration 2 s", "lag 3 ms")
    assert "reads" in reads[0].name
    assert any("7" in fact.text for fact in reads)


def test_a_warning_goes_to_ansible_s_display(monkeypatch):
    monkeypatch.setattr(screen, "Display", display := Mock())
    screen.warn("The page was not drawn.")
    display().warning.assert_called_once_with("The page was not drawn.")
