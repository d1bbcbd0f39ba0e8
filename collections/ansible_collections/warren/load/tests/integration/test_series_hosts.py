# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The runs of a series get the cluster that the user's earlier plays have built."""

from __future__ import annotations

import json
import os
from pathlib import Path

import pytest

from ansible_collections.warren.load.tests.support.ssh_hosts import PASSWORD, made

pytestmark = pytest.mark.long

# The inventory has only the generator, and worker-1 without a group.
PLAYS = """
- hosts: localhost
  gather_facts: false
  tasks:
    - ansible.builtin.add_host:
        {name: "{{ item.key }}", groups: "{{ item.value.group }}", ansible_host: "{{ item.value.address }}"}
      loop: "{{ added | dict2items }}"
    - ansible.builtin.set_fact: {warren_load_services: "{{ 2 + 1 }}"}
- hosts: worker-1
  gather_facts: false
  tasks:
    - ansible.builtin.group_by: {key: workers}
    - ansible.builtin.set_fact: {warren_load_state_dir: /var/lib/of-worker-1}
- hosts: managers:workers
  gather_facts: false
  tasks:
    - ansible.builtin.include_vars: login.json
- import_playbook: warren.load.PLAYBOOK
  vars: {warren_load_replicas: 2, warren_load_seed: "{{ 1000000 | random }}", runs: 2, playbook: load-small}
"""
SETTINGS = {
    "warren_load_worker_kind": "hollow",
    "warren_load_latency_calls": 50,
    "warren_load_latency_seconds": 1,
    "warren_load_objectives_file": str(Path(__file__).with_name("counts.yml")),
}


def test_a_series_has_the_hosts_and_settings_of_a_single_run(tmp_path):
    with made(tmp_path, {"manager-1": "managers", "worker-1": "workers", "worker-2": "workers"}) as hosts:
        groups = json.loads((hosts.inventory / "hosts.json").read_text())
        logins = groups.pop("managers")["hosts"] | groups.pop("workers")["hosts"]
        addresses = {name: login.pop("ansible_host") for name, login in logins.items()}
        groups["spare"] = {"hosts": {"worker-1": {"ansible_host": addresses.pop("worker-1")}}}
        (hosts.inventory / "hosts.json").write_text(json.dumps(groups))
        (tmp_path / "login.json").write_text(json.dumps(logins["manager-1"]))
        added = {name: {"group": f"{name[:-2]}s", "address": address} for name, address in addresses.items()}

        runs, program = {}, os.environ.get("WARREN_BINARY") or str(hosts.program())
        for playbook in ("load_small", "repeat"):
            (tmp_path / "ours.yml").write_text(PLAYS.replace("PLAYBOOK", playbook))
            results = tmp_path / playbook
            variables = {
                **SETTINGS,
                "added": added,
                "warren_load_binary": program,
                "warren_load_results_dir": str(results),
            }
            done = hosts.ansible("ansible-playbook", str(tmp_path / "ours.yml"), **variables)
            assert (done.returncode, PASSWORD in done.stdout) == (0, False)
            runs[playbook] = [json.loads(path.read_text())["run"] for path in results.rglob("results.json")]

    def of_the_cluster(run):
        return run["groups"], {name: run["settings"][name] for name in run["settings"].keys() - {"results_dir", "seed"}}

    (single,) = map(of_the_cluster, runs["load_small"])
    assert single[0] == {"managers": ["manager-1"], "workers": ["worker-2", "worker-1"]}
    assert single[1].items() >= {"services": 3, "replicas": 2, "state_dir@worker-1": "/var/lib/of-worker-1"}.items()
    assert list(map(of_the_cluster, runs["repeat"])) == [single, single]
