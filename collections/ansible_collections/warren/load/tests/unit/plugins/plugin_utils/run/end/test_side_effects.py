# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that change services, from their modules' results to the verdict and the summary."""

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.explain.families.findings import find
from ansible_collections.warren.load.plugins.plugin_utils.plan.scenario_files import ScenarioError
from ansible_collections.warren.load.plugins.plugin_utils.qualify.parts import KINDS
from ansible_collections.warren.load.plugins.plugin_utils.report.content import run_problems
from ansible_collections.warren.load.plugins.plugin_utils.run.end.fold import fold
from ansible_collections.warren.load.tests.support.observations import observations_of
from ansible_collections.warren.load.tests.support.runs import Tasks, make_run

HARM = {"service": "wl-0002", "written": False, "gone": False, "fields": [], "stopped": 0, "added": 0}
KILLS = {"killed": 3, "unreplaced": 0, "still_running": 0, "terminated": "c", "missing": [], "time": {"value": 99.0}}


def scenario(*phases):
    return f"steps: [{', '.join(f'{{phase: {phase}}}' for phase in ('create', 'await', *phases))}]"


def run_with(tmp_path, phases, side_effects):
    tasks = Tasks(make_run(tmp_path, scenario(*phases), services_file=KINDS, services=10))
    tasks.host.answers["_delete"] = {"measurements": {"deleted": 1, "started": 1.0, "duration": 12.0}}
    tasks.host.answers["cleanup"]["measurements"] |= {"invariants": {"services": 10}, "side_effects": side_effects}
    tasks.load_test()
    results = tasks.host.results
    rows = [row for row in results["judgement"]["objectives"] if row["id"].startswith("side-effects")]
    return results, {row["id"]: (row["verdict"], row.get("required")) for row in rows}


def test_each_step_is_judged_and_one_without_evidence_is_owed(tmp_path):
    _results, verdicts = run_with(tmp_path, ["scale", "delete"], {"delete": {"harmed": 0, "examples": []}})
    assert verdicts == {"side-effects-scale": ("not judged", True), "side-effects-delete": ("pass", True)}


def test_a_run_that_changes_no_service_has_no_such_objective(tmp_path):
    assert run_with(tmp_path, [], {})[1] == {}


@pytest.mark.parametrize(
    ("harm", "example"),
    [
        ({"gone": True}, "wl-0002, to which the step sent no write, is gone"),
        ({"written": True, "fields": ["env"]}, "wl-0002 has another value in env"),
        (
            {"stopped": 3, "added": 1},
            "wl-0002, to which the step sent no write, lost 3 containers that should have stayed "
            "and got 1 container too many",
        ),
    ],
)
def test_the_summary_names_the_service_and_what_happened_to_it(tmp_path, harm, example):
    results, verdicts = run_with(tmp_path, ["delete"], {"delete": {"harmed": 1, "examples": [HARM | harm]}})
    assert verdicts["side-effects"][0] == results["judgement"]["verdict"] == "fail"
    assert run_problems(results)[0].evidence == [f"For example, {example}."]


@pytest.mark.parametrize(
    ("kinds", "phase", "message"),
    [
        ("[{}]", "delete", "give some kinds in the services file `temporary: true`"),
        ("[{temporary: true}]", "delete", "needs services to delete and others to watch"),
        ("[{bystander: true}]", "rolling_update", "every service is a bystander"),
    ],
)
def test_a_step_with_nothing_to_do_is_refused(tmp_path, kinds, phase, message):
    (tmp_path / "kinds.yml").write_text(kinds)
    with pytest.raises(ScenarioError, match=message):
        make_run(tmp_path, scenario(phase), services_file=str(tmp_path / "kinds.yml")).scenario["steps"].copy()


def findings_of_kills(tmp_path, step, exit_code):
    steps = make_run(tmp_path, scenario("kill_containers")).scenario["steps"]
    watch = {"lives": [("c", 1.0, 2.0, exit_code, False)], "until": None, "silent": []}
    folded = fold(
        steps,
        {"kill_containers": {"measurements": KILLS | step}},
        {},
        observations_of(samplers=[{"containerd": watch}]),
    )
    return {finding.id: finding for finding in find(folded)}


@pytest.mark.parametrize(
    ("step", "exit_code", "reason"),
    [
        ({}, 0, None),
        ({}, 143, "the container's exit code after SIGTERM was 143"),
        ({"terminated": None}, 137, "the container ignored SIGTERM, and was killed"),
        ({"terminated": None, "killed": 1}, 137, "only one container could be ended"),
    ],
)
def test_the_run_says_if_no_container_exited_with_code_0(tmp_path, step, exit_code, reason):
    finding = findings_of_kills(tmp_path, step, exit_code).get("untested-exit-kill_containers")
    assert (finding and finding.sentence.removesuffix(".").partition("because ")[2]) == reason


@pytest.mark.parametrize(
    ("victim", "cause"),
    [({"is_global": True}, "belonged to a global service"), ({"signal": "SIGTERM"}, "had exited with code 0")],
)
def test_the_summary_says_what_sets_an_unreplaced_container_apart(tmp_path, victim, cause):
    step = {"unreplaced": 1, "missing": [{"id": "c", "is_global": False, "signal": "SIGKILL"} | victim]}
    assert findings_of_kills(tmp_path, step, 0)["unreplaced-kill_containers"].because.endswith(
        f"The container c {cause}."
    )
