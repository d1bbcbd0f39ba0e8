# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A series resumes only with the settings, hosts and files that it started with."""

from __future__ import annotations

import sys
from unittest.mock import Mock

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.warren.load.plugins.action import _series
from ansible_collections.warren.load.plugins.plugin_utils.run import cluster_lookup
from ansible_collections.warren.load.plugins.plugin_utils.settings import public_variables
from ansible_collections.warren.load.tests.support.playbook_processes import with_real_hostvars

FILES = {
    "mine.yml": "settings: {services_file: services.yml}\nsteps: [{phase: create}, {tasks: tasks.yml}]\n",
    "tasks.yml": "- ansible.builtin.debug:\n",
    "services.yml": "- replicas: 2\n",
    "objectives.yml": "objectives: []\n",
    "play.yml": "- import_playbook: warren.load.scenario\n",
    "warren": "a build\n",
}


@pytest.fixture
def series(tmp_path, monkeypatch):
    """Starts repeat.yml with inventory variables. Returns the refusal, or "started" when it gets to a run."""
    for module in (cluster_lookup, public_variables):
        monkeypatch.setattr(module, "load_extra_vars", lambda _loader: {})
    monkeypatch.setattr(_series.ActionModule, "_refuse_if_in_use", lambda *_arguments: None)
    monkeypatch.setattr(_series.Supervisors, "start", Mock(side_effect=KeyboardInterrupt))
    for name, text in FILES.items():
        (tmp_path / name).write_text(text)
    paths = {"scenario_file": "mine.yml", "objectives_file": "objectives.yml", "binary": "warren"}
    paths |= {"results_dir": "results", "state_dir": "state"}

    def start(managers=("manager-1",), **settings):
        settings = {name: str(tmp_path / path) for name, path in paths.items()} | {"sandbox": True} | settings
        own = {"ansible_connection": "local", **{f"warren_load_{name}": value for name, value in settings.items()}}
        groups = {"all": ["localhost", *managers], "generators": ["localhost"], "managers": list(managers)}
        variables = own | {"groups": groups, "hostvars": dict.fromkeys(groups["all"], own), "load_series": "repeat"}
        variables |= {"ansible_playbook_python": sys.executable, "ansible_inventory_sources": ["inventory"]}
        variables = with_real_hostvars(variables)
        arguments = {"kind": "repeat", "playbook": str(tmp_path / "play.yml")}
        task, loader = Mock(args=arguments, check_mode=False, async_val=0, no_log=False, tags=[]), DataLoader()
        task.get_play().get_vars.return_value = {}
        action = _series.ActionModule(task, Mock(), Mock(), loader, Templar(loader, variables), Mock())
        try:
            return action.run(task_vars=variables)["msg"]
        except KeyboardInterrupt:
            return "started"

    return start


def test_equal_settings_resume(series):
    assert series(latency_seconds="1m") == "started"
    assert series(latency_seconds=60, resume="latest") == "started"


def test_other_inventory_variables_or_hosts_are_refused(series):
    assert series(latency_rate=100) == "started"
    assert "warren_load_latency_rate" in series(latency_rate=100.2, resume="latest")
    assert "the hosts" in series(["manager-2"], latency_rate=100, resume="latest")


@pytest.mark.parametrize(
    ("name", "said"),
    [
        ("mine.yml", "warren_load_scenario_file"),
        ("tasks.yml", "warren_load_scenario_file"),
        ("services.yml", "warren_load_services_file"),
        ("objectives.yml", "warren_load_objectives_file"),
        ("play.yml", "playbook"),
        ("warren", "warren_load_binary"),
    ],
)
def test_an_edited_file_is_refused(series, tmp_path, name, said):
    assert series() == "started"
    (tmp_path / name).write_text(FILES[name] + "# edited\n")
    assert f"the content of {said}" in series(resume="latest")
    (tmp_path / name).write_text(FILES[name])
    assert series(resume="latest") == "started"


def test_a_wrong_scenario_is_refused_before_the_first_run(series, tmp_path):
    (tmp_path / "mine.yml").write_text("steps: [{phase: crate}]\n")
    assert "mine.yml, line 1" in series()
    assert not (tmp_path / "results").exists()
