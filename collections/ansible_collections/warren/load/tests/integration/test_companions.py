# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts that stand for the generator in a fault run log in as it does, and use its folders."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.warren.load.tests.support.ssh_hosts import USER, made

PLAY = """
- hosts: manager-1
  gather_facts: false
  tasks:
    - warren.load._call: {call: _login}
      register: cluster_login
    - ansible.builtin.import_role: {name: warren.load.load, tasks_from: add_hosts}
      vars: {load_scenario: leader-loss, warren_load_fault_anyway: true}
- hosts: warren_load_companions
  gather_facts: false
  tasks:
    - ansible.builtin.raw: "true"
    - ansible.builtin.debug:
        msg: "{{ inventory_hostname }} {{ ansible_ssh_timeout }} {{ lookup('warren.load.cluster').state_dir }}"
"""


@pytest.mark.long
def test_a_generator_that_does_not_become_root(tmp_path: Path) -> None:
    with made(
        tmp_path,
        {"manager-1": "managers"},
        ansible_become=False,
        ansible_ssh_private_key_file=None,
        ansible_private_key_file=str(tmp_path / "login"),
        ansible_ssh_timeout=77,
        warren_load_state_dir="~/{{ inventory_hostname }}",
    ) as hosts:
        (tmp_path / "play.yml").write_text(PLAY)
        said = hosts.ansible("ansible-playbook", str(tmp_path / "play.yml")).stdout
    for part in ("probes", "recovery", "faults"):
        assert f"{part} 77 /home/{USER}/manager-1/" in said
    assert "WARNING" not in said
