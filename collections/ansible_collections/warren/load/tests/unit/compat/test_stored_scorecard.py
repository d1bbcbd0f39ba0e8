# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A scorecard of Warren v1.6.0, as a release wrote it, gives the same rows when it is resumed."""

import hashlib
import json
import shutil
from unittest.mock import Mock

import pytest

from ansible_collections.warren.load.plugins.action import _series
from ansible_collections.warren.load.plugins.plugin_utils.qualify import machine_needs
from ansible_collections.warren.load.plugins.plugin_utils.series import launch
from ansible_collections.warren.load.plugins.plugin_utils.settings import power_loss
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster import sandbox_network
from ansible_collections.warren.load.tests.support.playbook_processes import with_real_hostvars
from ansible_collections.warren.load.tests.support.runs import make_run
from ansible_collections.warren.load.tests.support.stored_runs import UNPACKED

from .reading import REPORTS, act, outcomes, read_json

PROGRAM = b"/warren.v1.WarrenAPI/ListContainers /warren.v1.WarrenAPI/UpdateServiceImage"


@pytest.fixture(params=["0922d231", "88da1aad", "3c4ad4de"])
def stored(request):
    (folder,) = (UNPACKED / request.param / "series").iterdir()
    return folder


@pytest.fixture
def series(stored, tmp_path, monkeypatch):
    """A copy of the series without its reports, for a stand-in of its program."""
    monkeypatch.setattr(power_loss, "machine_obstacle", lambda: None)
    monkeypatch.setattr(sandbox_network, "machine_obstacle", lambda: None)
    monkeypatch.setattr(machine_needs, "of_outage", lambda: None)
    monkeypatch.setattr(_series.ActionModule, "_refuse_if_in_use", lambda *_arguments: None)
    monkeypatch.setattr(launch.Supervisors, "start", Mock(side_effect=AssertionError("a part was started")))
    folder = shutil.copytree(stored, tmp_path / "results" / stored.name, ignore=shutil.ignore_patterns(*REPORTS))
    (tmp_path / "warren").write_bytes(PROGRAM)
    record = folder / "series.json"
    saved = read_json(record)
    saved["identity"]["the content of warren_load_binary"] = hashlib.sha256(PROGRAM).hexdigest()
    saved["identity"]["warren_load_state_dir"] = str(tmp_path / "state")
    record.write_text(json.dumps(saved))
    return folder


def test_resuming_it_starts_no_part_and_gives_the_same_rows(series, stored, tmp_path):
    context = make_run(tmp_path, "load", binary=str(tmp_path / "warren"), resume=series.name).variables.context[0]
    variables = {name: value for name, value in context.items() if not name.startswith("load_")}
    del variables["warren_load_scenario_file"]
    managers = [f"manager-{number}" for number in range(1, 6)]
    variables["groups"] |= {"managers": managers, "all": ["localhost", *managers]}
    variables["hostvars"] |= {name: {"ansible_connection": "local"} for name in managers}
    variables["ansible_inventory_sources"] = ["inventories/sandbox"]

    assert act(_series, with_real_hostvars(variables), kind="qualify")["green"]
    summary, stored_summary = (read_json(folder / "summary.json") for folder in (series, stored))
    for key in ("verdict", "green", "known_defects", "warnings", "parts"):
        assert key not in stored_summary or summary[key] == stored_summary[key]
    states = {row["id"]: row["state"] for row in summary["rows"]}
    stored_states = {row["id"]: row["state"] for row in stored_summary["rows"]}
    # The known defects that the row `others` had now have rows of their own.
    assert ({"races": "not tested"} | stored_states | {"others": "passed"}).items() <= states.items()
    assert set(outcomes(stored)) <= set(outcomes(series))
