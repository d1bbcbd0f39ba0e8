# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.explain.families import rollout as rollout_checks
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings.evidence import Evidence
from ansible_collections.warren.load.plugins.plugin_utils.measure.containers.rollouts import rollout_facts
from ansible_collections.warren.load.tests.support.json_arguments import taking_json

SCALED = {
    **dict.fromkeys(("unconverged", "refused", "not_stopped"), 0),
    "started": 1.0,
    "services": 2,
    "before": 2,
    "desired": 6,
    "running": 4,
    "retired": 3,
    "causes": {},
    "time": 10,
    "duration": 25,
    "resolution": 0.5,
    "fewest_available": {"value": 1, "low": 1},
    "services_down": {"value": 0, "high": 0},
}
UPDATED = SCALED | {"images": ["a", "b"], "updated": 3}
DOWN = {"services_down": {"value": 1, "high": 2}, "downtime": 4}


def findings(rule, rollout):
    return list(rule(Evidence({"measurements": {"steps": {"grow": rollout}}})))


@pytest.mark.parametrize("rule", [rollout_checks.unconverged, rollout_checks.downtime, rollout_checks.not_stopped])
def test_a_clean_rollout_has_no_findings(rule):
    assert findings(rule, SCALED) == []


@pytest.mark.parametrize(
    ("rollout", "available", "because"),
    [
        (SCALED, "available", ""),
        (SCALED | {"refused": 2, "causes": {"busy": 2}}, "available", "Warren refused 2 requests (2 x busy)"),
        (UPDATED | {"same_image": True, "retired": 0}, "available, 3 of them new", "The image was the same as before"),
    ],
)
def test_an_unfinished_rollout_says_how_far_it_got_and_why(rollout, available, because):
    (finding,) = findings(rollout_checks.unconverged, rollout | {"unconverged": 1})
    assert finding.sentence == (
        f"In the step `grow`, 1 of 2 services had not converged after 10 s; "
        f"4 replicas were {available}, and 6 were requested"
    )
    assert finding.because.startswith(because) if because else not finding.because


@pytest.mark.parametrize(
    ("rollout", "severity", "objective", "words"),
    [
        (SCALED | DOWN, "problem", "", "at once in 1 of 2 services; the longest outage lasted at least 4 s"),
        (UPDATED | DOWN, "problem", "update-available", "at once in 1 of 2 services"),
        (UPDATED | {"services_down": {"value": 0, "high": 2}}, "warning", "", "2 of 2 services may have had none"),
    ],
)
def test_downtime_is_a_problem_only_if_a_poll_saw_it(rollout, severity, objective, words):
    (finding,) = findings(rollout_checks.downtime, rollout)
    assert (finding.severity, finding.objective) == (severity, objective)
    assert words in finding.sentence


def test_retired_containers_that_still_run_count_only_after_convergence():
    (finding,) = findings(rollout_checks.not_stopped, SCALED | {"not_stopped": 2})
    assert finding.sentence.startswith("In the step `grow`, 2 of the 3 containers")
    assert finding.sentence.endswith("15 s after the services had converged")
    assert findings(rollout_checks.not_stopped, SCALED | {"not_stopped": 2, "unconverged": 1}) == []


@pytest.mark.parametrize(
    ("rollout", "texts"),
    [
        (SCALED, ["2 to 6 replicas in 10s, to within 0.5s", "1 of a service"]),
        (
            UPDATED | DOWN | {"unconverged": 1, "fewest_available": {"value": 2, "low": 0}},
            [
                "3 of 6 replicas replaced, 1 service unfinished after 10s, to within 0.5s",
                "2 of a service (between polls, at least 0)",
                "1 of 2 services, the longest 4s",
            ],
        ),
    ],
)
def test_the_report_s_lines_on_a_rollout(rollout, texts):
    assert [text for _name, text in taking_json(rollout_facts)({"steps": {"grow": rollout}})] == texts
