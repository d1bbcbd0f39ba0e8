# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An offered command acts on the cluster that the user's own play selected."""

from __future__ import annotations

import pytest
import yaml


@pytest.mark.long
def test_a_command_repeats_the_plays_cluster_but_not_the_inventorys(sandbox, tmp_path):
    del sandbox.variables["warren_load_state_dir"]
    closed_port = {"ansible_host": "127.0.0.1", "ansible_port": sandbox.port_base, "ansible_ssh_retries": 0}
    inventory = {"all": {"hosts": {"gone": closed_port | {"warren_load_cluster": "listed"}}}}
    lock = {"warren.load._call": {"call": "_run_lock"}, "ignore_errors": True}
    tasks = [
        lock,
        lock | {"vars": {"warren_load_cluster": "mine", "warren_load_state_dir": "{{ playbook_dir }}/state"}},
        {"ansible.builtin.set_fact": {"warren_load_endpoint": "127.0.0.1:1"}},
        lock,
    ]
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(inventory))
    (tmp_path / "own.yml").write_text(yaml.safe_dump([{"hosts": "gone", "gather_facts": False, "tasks": tasks}]))

    run = sandbox.play(str(tmp_path / "own"), inventory=str(tmp_path / "hosts.yml"))

    failures = [event["event_data"]["res"]["msg"] for event in run.events if event["event"] == "runner_on_failed"]
    listed, from_vars, from_fact = failures
    assert "warren_load_cluster" not in listed
    assert f"-e warren_load_cluster=mine -e warren_load_state_dir={tmp_path}/state" in from_vars
    assert "-e warren_load_endpoint=127.0.0.1:1" in from_fact
