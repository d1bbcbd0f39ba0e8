# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
import shlex

import pytest

from ansible_collections.warren.load.plugins.module_utils.objectives.causes import group_by_cause
from ansible_collections.warren.load.plugins.plugin_utils._common.columns import width
from ansible_collections.warren.load.plugins.plugin_utils._run.assembly import assemble
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import banner, render
from ansible_collections.warren.load.plugins.plugin_utils.report.command import command, settings
from ansible_collections.warren.load.plugins.plugin_utils.report.content import Fact, Finding, Section, content
from ansible_collections.warren.load.plugins.plugin_utils.report.markdown import escaped, markdown
from ansible_collections.warren.load.plugins.plugin_utils.report.summary import summary


def lines_of(report, columns=78):
    return render(summary(report, "results/1/report.html", columns)).splitlines()


def miss(options, name, value, **more):
    row = next(row for row in options["judgement"]["judgements"] if row["id"] == name)
    row.update(verdict="fail", level="missed", value=value, limit=0, advice=[f"Look at {name}."], note="", **more)
    return row


def test_a_passing_run_fits_one_screen_with_every_judged_objective(small):
    report = content(assemble(small))
    lines = lines_of(report)
    assert len(lines) <= 40
    assert lines[-3:] == ["Verdict: ✓ PASS", f"  {report.sentence}", "Report: results/1/report.html"]
    assert {"  Scale: small", "  Total Duration: 28s", "  Failed Creations: 0", "Memory Usage:"} <= set(lines)
    text = " ".join(" ".join(lines).replace("*", "").split())
    for row in report.objectives:
        shown = f"{row.label} {row.value} {row.limit}" + (f" ({row.interval})" if row.interval else "")
        assert (shown in text) == (row.kind == "judged"), shown


@pytest.mark.parametrize(
    ("entry", "basis"),
    [
        ({"low": 2.06, "high": None, "largest": 7.1, "shown": "2.38 ms (2.06 to –)"}, "(2.06 to –, largest 7.1)"),
        ({"n": 2, "shown": "2.38 ms (of 2 reads)"}, "(of 2 reads)"),
        ({"n": 20, "shown": "2.38 ms (of 20 reads)"}, "< 500"),
        ({"n": 1, "shown": "2.38 ms (1 of 1 manager)"}, "< 500"),
    ],
)
def test_a_line_says_if_it_rests_on_few_samples_or_on_the_largest(small, entry, basis):
    row = next(row for row in small["judgement"]["judgements"] if row["id"] == "api-latency-p99")
    row.update({"value": 2.38, "low": None, "high": None} | entry)
    line = next(line for line in lines_of(content(assemble(small))) if row["label"] in line)
    assert line.partition(row["label"])[2].partition("✓")[0].strip().endswith(basis)


def test_findings_that_do_not_fit_are_counted(small):
    findings = tuple(Finding("x", "warning", f"Warning {number}.", "", True) for number in range(30))
    lines = lines_of(dataclasses.replace(content(assemble(small)), findings=findings))
    assert len(lines) == 40
    assert f"  and {30 - sum(line.startswith('! Warning') for line in lines)} more in the report" in lines


def test_a_scenario_s_figures_give_way_on_a_full_screen(small):
    report = content(assemble(small))
    for count in (1, 30):
        rates = Section("throughput", "Throughput", (Fact("Highest Rate", "900/s"),) * count)
        lines = lines_of(dataclasses.replace(report, figures=(*report.figures, rates)))
        assert len(lines) <= 40
        assert ("Throughput:" in lines) == (count == 1)


@pytest.mark.parametrize("count", [1, 2, 30])
def test_what_the_faults_did_never_gives_way(small, count):
    report = content(assemble(small))
    facts = (Fact("Fault", "pause of w1; w1 goes on"), Fact("Workers", "1 down"), Fact("Containers", "3 replaced"))
    rates = Section("throughput", "Throughput", (Fact("Highest Rate", "900/s"),) * 30)
    figures = (*report.figures, rates, Section("faults", "Faults", facts * count))
    lines = lines_of(dataclasses.replace(report, figures=figures))
    assert lines.count("  Fault: pause of w1") == lines.count("  Containers: 3 replaced") == min(count, 4)
    assert ("  and more in the report" in lines) == (count > 4)
    assert len(lines) <= 40


@pytest.mark.parametrize("verdict", ["pass", "fail", "invalid"])
def test_a_busy_host_is_said_once(small, verdict):
    small["audit"]["generator"] |= {"valid": False, "reasons": ["it waited 258 ms of each second for a CPU"]}
    small["audit"]["managers"] = {"disturbed": 0.5, "disturbance": "manager-1 waited 534 ms of each second for a CPU"}
    if verdict != "pass":
        miss(small, "api-latency-p99", 900.0).update(verdict=verdict)
    report = content(assemble(small))
    assert {"audit-void", "manager-disturbed"} <= {one.id for one in report.findings}
    text = " ".join(" ".join(lines_of(report)).split())
    assert [text.count(words) for words in ("for a CPU", "host was busy", "not fit to measure")] == [1, 1, 1]


@pytest.mark.parametrize("columns", [40, 59, 78])
def test_the_summary_keeps_to_the_width(small, columns):
    miss(small, "api-latency-p99", 12345.0)
    assert max(map(width, lines_of(content(assemble(small)), columns))) <= columns


def test_a_failing_run_starts_with_the_cause_and_not_its_symptom(small):
    miss(small, "api-latency-p50", 10000.0, at_least=True)
    miss(small, "wrong-replies", 1000)
    document = assemble(small)
    assert document["judgement"]["summary"].startswith("fail: Wrong replies")
    lines = lines_of(content(document))
    assert lines[1:3] == ["✗ Wrong replies: 1000 (limit = 0)", "  With it: API latency p50"]
    assert "  - Look at wrong-replies." in lines
    assert "  - Look at api-latency-p50." not in lines


def test_a_failed_phase_is_a_problem(small):
    small["phases"] = [{"name": "create", "status": "failed", "duration": None, "error": "no leader"}]
    (problem,) = content(assemble(small)).problems
    assert "no leader" in problem.title


UNANSWERED = {"id": "calls-answered", "value": 400, "limit": 1000}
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
    assert markdown(assemble(small)).count("```") == 6  # the offered command, the figures, and the run's command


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
    others = tuple(Finding("x", "warning", f"Warning {number}.", "", True) for number in range(30))
    text = " ".join(" ".join(lines_of(dataclasses.replace(report, findings=(*others, *report.findings)))).split())
    assert text.count("was not found") == 1
    assert f"for w0, w1 and {hosts - 2} more (w0: it is gone). Not judged: Worker memory" in text
    assert "Crashed or restarted" in text.partition("Not judged: ")[2].partition(". Check that Warren runs")[0]
