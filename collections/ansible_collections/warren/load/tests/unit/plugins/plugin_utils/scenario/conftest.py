# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Scenario files, read with the real settings of a sandbox."""

from __future__ import annotations

import sys

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.warren.load.plugins.plugin_utils._common.paths import COLLECTION
from ansible_collections.warren.load.plugins.plugin_utils._run import cluster_lookup
from ansible_collections.warren.load.plugins.plugin_utils._run.run_state import RunState


@pytest.fixture
def run(tmp_path):
    """Makes the RunState of a scenario's text or name. ``settings`` have no prefix; ``facts`` are other variables."""
    (tmp_path / "mine-tasks.yml").write_text("- ansible.builtin.debug:\n")

    def make(scenario, facts=None, **settings):
        path = tmp_path / "mine.yml"
        path.write_text(scenario)
        managers = [f"manager-{number}" for number in (1, 2, 3)]
        hosts = {name: {"ansible_connection": "local"} for name in ("localhost", *managers)}
        variables = {
            **{f"warren_load_{name}": value for name, value in settings.items()},
            "warren_load_sandbox": True,
            "warren_load_state_dir": str(tmp_path / "state"),
            "warren_load_scenario_file": str(path) if ":" in scenario else scenario,
            "load_scenario": "",
            "inventory_hostname": "localhost",
            "ansible_connection": "local",
            "ansible_forks": 20,
            "ansible_playbook_python": sys.executable,
            "groups": {"all": list(hosts), "managers": managers, "generators": ["localhost"]},
            "hostvars": hosts,
            "load_built_in_objectives": f"{COLLECTION}/roles/load/files/objectives.yml",
            "load_run_id": "20261123-120102-4f1a",
            "load_work_dir": "/work",
            "load_pull_patience": 600,
            "load_cleanup_deadline": 100,
            **(facts or {}),
        }
        loader = DataLoader()
        templar = Templar(loader=loader, variables=variables)
        variables["load_cluster"] = cluster_lookup.derive(variables, templar, loader) | variables.get("cluster", {})
        return RunState(variables, templar, loader)

    return make
