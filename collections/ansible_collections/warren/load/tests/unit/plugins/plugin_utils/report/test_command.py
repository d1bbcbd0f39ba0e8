# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import datetime

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue import command_line, shell
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings.evidence import REAL_WORKERS, Finding
from ansible_collections.warren.load.plugins.plugin_utils.plan.scenario_files import REPRODUCERS
from ansible_collections.warren.load.plugins.plugin_utils.report.command import (
    command,
    offered,
    qualify_command,
    record,
    settings,
)

pytestmark = pytest.mark.usefixtures("plain_shell")
RUN = {"scenario": "load", "scale": "small", "marks": []}


def test_a_setting_that_json_cannot_hold_is_not_recorded():
    assert settings({"warren_load_label": datetime.date(2026, 11, 1), "warren_load_hold": 5}) == {"warren_load_hold": 5}


@pytest.mark.parametrize(("marks", "asks"), [([], True), (["simulator"], False)])
def test_the_command_that_qualifies_an_unknown_build_asks_for_it(marks, asks):
    assert ("binary=WARREN" in qualify_command(RUN | {"marks": marks}, {})) == asks


def test_without_a_recorded_command_only_the_advice_is_left():
    finding = offered(Finding("mine", "note", "Hollow", advice="Use real workers", offer=REAL_WORKERS), RUN)
    assert (finding.advice, finding.command, finding.offer) == ("Use real workers.", "", "")


def test_the_run_of_a_reproducer_is_repeated_by_qualify(monkeypatch):
    typed = shell.PlaybookCommand(["playbooks/qualify.yml"], variables={"warren_load_binary": "bin/warren"})
    monkeypatch.setattr(command_line, "parent", lambda: typed)
    monkeypatch.setattr(command_line, "typed", lambda: shell.PlaybookCommand(["warren.load.scenario"]))
    given = {"warren_load_scenario_file": str(REPRODUCERS / "records.yml"), "warren_load_workers": 2}
    text = command(RUN | {"command": record([], typed.variables | given)})
    assert text.endswith("playbooks/qualify.yml -e warren_load_binary=bin/warren -e part=records")


def test_a_derived_command_keeps_the_level_at_which_the_run_fails():
    assert "fail_at=critical" in command(RUN | {"fail_at": "critical"})
