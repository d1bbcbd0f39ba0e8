# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The state folder that the lookup asks to have removed after a playbook under sudo."""

from __future__ import annotations

import sys

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from ansible_collections.warren.load.plugins.lookup import cluster


@pytest.mark.parametrize("sudo_caller", [(1000, 1000), None])
def test_under_sudo_the_state_folder_that_the_inventory_names_is_removed_at_exit(monkeypatch, tmp_path, sudo_caller):
    removals = []
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "default"))
    monkeypatch.setattr(cluster.cluster_lookup, "_settled_cache", {})
    monkeypatch.setattr(cluster.sudo_owner, "caller", lambda: sudo_caller)
    monkeypatch.setattr(cluster.sudo_state, "remove_at_exit", lambda *removal: removals.append(removal))
    inventory = {
        "warren_load_sandbox": True,
        "scratch": str(tmp_path),
        "warren_load_state_dir": trust_as_template("{{ scratch }}/state"),
        "warren_load_cluster": "from-inventory",
    }
    variables = {
        "groups": {"all": []},
        "hostvars": {"localhost": inventory},
        "ansible_playbook_python": sys.executable,
        "warren_load_cluster": "from-play",
    }
    loader = DataLoader()
    cluster.LookupModule(loader, Templar(loader, variables)).run([], variables)
    assert removals == ([(f"{tmp_path}/state/from-play", True)] if sudo_caller else [])
