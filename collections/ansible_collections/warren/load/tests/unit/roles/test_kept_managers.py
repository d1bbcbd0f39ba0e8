# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The conditions of the tasks that protect a kept cluster of several managers."""

from __future__ import annotations

import os

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.warren.load.plugins.plugin_utils.paths import COLLECTION
from ansible_collections.warren.load.tests.unit.plugins.plugin_utils.settings.derived import facts, manager

HOSTS = ["m1", "m2", "m3"]


def load(path, name, **variables):
    tasks = DataLoader().load_from_file(f"{COLLECTION}/{path}", trusted_as_template=True)
    (task,) = (task for task in tasks[-1].get("tasks", tasks) if task["name"].startswith(name))
    return task, Templar(DataLoader(), task.get("vars", {}) | variables)


def runs(path, name, **variables):
    task, templar = load(path, name, **variables)
    return all(map(templar.evaluate_conditional, task["when"]))


@pytest.mark.parametrize("playbook", ["cluster-down", "cluster-status", "diagnose", "cleanup", "cluster-up", "run"])
def test_only_a_start_needs_managers_that_can_join(playbook):
    running = [manager({"managers": "3", "dialect": "containers", "binary": "/w"})]
    settings = facts({"warren_load_wipe": True}, running=running, files=("/w",))
    task, templar = load("roles/cluster/tasks/main.yml", "Check", cluster_settings=settings, settings_playbook=playbook)
    errors = templar.template(task["warren.load._call"]["errors"])
    assert bool(errors) is (playbook in ("cluster-up", "run"))


@pytest.mark.parametrize("sandbox", [True, False])
@pytest.mark.parametrize(
    ("size", "dialect", "refused"), [("1", "containers", True), ("3", "containers", False), ("1", "tasks", False)]
)
def test_the_role_adds_no_manager_to_a_running_cluster_with_tls(sandbox, size, dialect, refused):
    node = manager({"managers": size, "dialect": dialect})
    assert refused is runs(
        "roles/manager/tasks/join.yml",
        "Refuse to add",
        manager_cluster={"running": [node] if sandbox else [], "manager_hosts": HOSTS},
        manager_running=HOSTS[:1],
        manager_missing=HOSTS[1:],
        hostvars={"m1": {} if sandbox else {"manager_member": node}},
    )


@pytest.mark.parametrize(("other", "removed"), [({"running": False}, True), ({"running": True}, False), ({}, False)])
def test_the_key_stays_while_a_manager_may_run(other, removed):
    stopped = {"manager_stop": {"running": False}}
    assert removed is runs(
        "roles/manager/tasks/stopped.yml",
        "Remove the client",
        manager_cluster={
            "manager_hosts": HOSTS[:1],
            "client_cert_file": __file__,
            "_issued_name": os.path.basename(__file__),
            "generator": "m1",
        },
        inventory_hostname="m1",
        ansible_play_hosts_all=HOSTS,
        hostvars={"m1": stopped, "m2": {"manager_stop": other}, "m3": {}},
        **stopped,
    )


def test_the_key_goes_with_the_hosts(tmp_path):
    (tmp_path / "k").touch()
    settings = {"controller_dir": str(tmp_path), "_issued_name": "k", "_embedded": False}
    assert runs("playbooks/hosts_down.yml", "Remove the client", hosts_down_cluster=settings)
