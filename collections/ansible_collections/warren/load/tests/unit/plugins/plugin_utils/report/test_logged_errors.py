# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run's report quotes a logged error once, in the problem if that has it."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.explain.families.findings import find
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings.evidence import Finding
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import problem_lines, render
from ansible_collections.warren.load.plugins.plugin_utils.report.content import content
from ansible_collections.warren.load.plugins.plugin_utils.results.history_entries import LoggedError
from ansible_collections.warren.load.tests.support.replayed_runs import replay

LINE = "Failed to audit"


@pytest.mark.parametrize(("nodes_ready", "other_evidence"), [(0, 0), (1, 0), (1, 3)])
def test_the_first_error_of_a_worker_whose_containers_do_not_run_is_quoted_once(tmp_path, nodes_ready, other_evidence):
    def edit(phase, _turn, result):
        if phase == "await":
            result["measurements"].update(running=0, nodes_ready=nodes_ready, states={"failed": 150})
        if phase == "resources":
            result["rows"][0]["hybrid"] = True
            result["rows"][0]["log"].update(error=1, first_error=LINE)

    run = replay(tmp_path, "steps: [{phase: create}, {phase: await}]", edit)
    others = [
        Finding("other", "problem", f"Symptom {index}.", families=["containers"]) for index in range(other_evidence)
    ]
    run["findings"] = [finding.row() for finding in (*others, *find(run))]
    said = [LoggedError(worker="manager-1", text=LINE, count=None)]
    run["histories"] = {
        "containers-running": {"subject": "a", "kind": "service", "entries": [], "omitted": 0, "said": said}
    }
    report = content(run)
    assert render([line for problem in report.problems for line in problem_lines(problem, 200)]).count(LINE) == 1
    assert [warning.id for warning in report.warnings if LINE in warning.sentence] == []
