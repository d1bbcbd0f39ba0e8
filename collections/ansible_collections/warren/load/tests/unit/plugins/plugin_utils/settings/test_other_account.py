# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A playbook meets what the user ran with sudo, or without. The machine is made up."""

from __future__ import annotations

import os
from types import SimpleNamespace

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.state import state_folder
from ansible_collections.warren.load.plugins.module_utils.node.system import process_table
from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue import command_line, shell
from ansible_collections.warren.load.plugins.plugin_utils.settings import other_account
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster import folders
from ansible_collections.warren.load.plugins.plugin_utils.settings.values import Public

from .derived import facts

PAT, ROOTS, PATS = 4242, "/var/lib/warren-load", "/home/pat/.local/state/warren-load"
SAME, DOWN = "ansible-playbook same.yml", "ansible-playbook cluster-down"


class Machine:
    def __init__(self, patch):
        self.uid, self.processes, self.owners, self.networks = PAT, {}, {"/": 0, "/home/pat": PAT}, set()
        self.logins, self.contained = {}, set()
        users = {0: ("root", "/root"), PAT: ("pat", "/home/pat")}
        patch.setenv("HOME", "/home/pat")
        patch.setenv("SUDO_UID", str(PAT))
        patch.setenv("SUDO_USER", "pat")
        patch.delenv("XDG_STATE_HOME", raising=False)
        patch.setattr(os, "geteuid", lambda: self.uid)
        patch.setattr("pwd.getpwuid", lambda uid: SimpleNamespace(pw_name=users[uid][0], pw_dir=users[uid][1]))
        patch.setattr(
            process_table, "command_lines", lambda: {pid: process[1] for pid, process in self.processes.items()}
        )
        patch.setattr(process_table, "user_ids", lambda pid: {self.processes[pid][0]})
        patch.setattr(process_table, "has_own_network", lambda pid: pid in self.contained)
        patch.setattr(state_folder, "is_root", lambda: self.uid == 0)
        patch.setattr(state_folder, "created_by_us", lambda path: True)
        patch.setattr(folders, "nearest_owner", self.nearest_owner)
        patch.setattr(other_account, "_login", lambda pid: self.logins.get(pid, PAT))
        patch.setattr(other_account, "has_network", lambda folder: folder in self.networks)
        patch.setattr(other_account, "_is_private_to_root", lambda path: self.uid and self.owners.get(path) == 0)
        patch.setattr(command_line, "typed", lambda: shell.PlaybookCommand(["same.yml"]))
        patch.setattr(shell, "playbook", str)
        patch.setattr(shell, "shell", lambda: shell.Shell(sudo=self.uid == 0))

    def nearest_owner(self, path):
        return (path, self.owners[path]) if path in self.owners else self.nearest_owner(os.path.dirname(path))

    def start(self, uid, state, line="warren cluster init --data-dir {}/sandbox/manager-1/data --enable-pprof"):
        self.processes[pid := -len(self.processes)] = uid, line.format(state)
        return pid

    def meets(self, playbook="cluster-down", **settings):
        values = {f"warren_load_{name}": value for name, value in settings.items()}
        hosts = {f"manager-{number}": {"ansible_connection": "local"} for number in range(1, 6)}
        cluster = facts(values, environment=os.environ, root=self.uid == 0, host_vars=hosts)
        found = other_account.cluster_problems(playbook, Public(values), cluster, other_account.other_uid())
        return "\n".join(problem.text if problem.fatal else f"warning: {problem.text}" for problem in found)


@pytest.fixture
def machine(monkeypatch):
    return Machine(monkeypatch)


@pytest.mark.parametrize("playbook", ["run", "repeat", "cluster-up", "cluster-down", "cleanup", "diagnose", ""])
def test_roots_sandbox_needs_sudo(machine, playbook):
    machine.start(0, ROOTS)
    assert machine.meets(playbook) == f"The sandbox runs as root, so use sudo: sudo {SAME}"
    assert machine.meets("ab") == f"The sandbox runs as root, so stop it first, which loses its services: sudo {DOWN}"


def test_the_users_sandbox_under_sudo(machine, monkeypatch):
    machine.start(PAT, PATS)
    machine.uid = 0
    assert machine.meets() == f"The sandbox runs as pat, so leave out sudo: {SAME}"
    assert machine.meets("run") == f"The sandbox runs as pat, so stop it first, which loses its services: {DOWN}"
    monkeypatch.setattr(shell, "shell", lambda: shell.Shell(root=True))
    assert machine.meets().endswith(f"as that user: sudo -H -u pat {SAME}")


def test_workers_count_without_a_manager(machine):
    machine.start(0, "/my state", "python x.pyz --stats-file {}/sandbox/hollow-workers/stats.json --manager a:1")
    machine.networks.add(f"{ROOTS}/sandbox")
    assert machine.meets() == machine.meets(state_dir="/my state") != ""


@pytest.mark.parametrize(("uid", "state"), [(0, "/root/.local/state/warren-load"), (0, PATS), (PAT, "/x/warren-load")])
def test_the_command_names_a_folder_that_it_might_not_find(machine, uid, state):
    machine.start(uid, state)
    machine.uid = PAT - uid
    assert machine.meets().endswith(f"{SAME} -e warren_load_state_dir={state}")


def test_a_tilde_means_another_folder_under_sudo(machine):
    machine.start(0, "/root/state")
    assert machine.meets(state_dir="~/state").endswith(f"sudo {SAME}")


def test_each_of_two_sandboxes_can_be_stopped(machine):
    machine.start(0, ROOTS)
    machine.start(PAT, PATS)
    for machine.uid, command in ((PAT, f"sudo {DOWN}"), (0, DOWN)):
        assert machine.meets().startswith("warning: ")
        assert machine.meets().endswith(f"to delete it with its data: {command}")


def test_what_is_not_in_the_way(machine):
    machine.owners[ROOTS] = 0
    machine.start(0, "/elsewhere")
    machine.start(7, ROOTS)
    machine.start(0, ROOTS, "du {}/sandbox/manager-1/data")
    machine.contained.add(machine.start(0, ROOTS))
    machine.logins[machine.start(0, ROOTS)] = 7
    assert not machine.meets()
    machine.start(0, ROOTS)
    assert not any(
        machine.meets(**settings) for settings in ({"state_dir": "/mine"}, {"cluster": "b"}, {"endpoint": "a:1"})
    )


def test_another_local_cluster_can_be_tested_but_not_stopped(machine):
    machine.start(0, ROOTS)
    assert not machine.meets("run", sandbox=False, cluster="sandbox")
    assert machine.meets(sandbox=False, cluster="sandbox").startswith("The cluster runs as root")


def test_nodes_that_become_has_started_are_ours(machine):
    machine.start(0, PATS)
    machine.owners[f"{PATS}/sandbox"] = PAT
    assert not machine.meets(sandbox=False, cluster="sandbox")


def test_a_folder_that_the_other_account_has_left(machine):
    machine.owners |= {"/s": 0, "/p/sandbox": PAT, PATS: 0}
    assert machine.meets() == f"{PATS} belongs to root, so take it back: sudo chown -R {PAT} {PATS}"
    assert machine.meets(state_dir="/s") == f"/s belongs to root, so use sudo: sudo {SAME}"
    assert machine.meets("run", state_dir="/s").endswith(f": {SAME} -e warren_load_state_dir={PATS}")
    machine.uid = 0
    assert machine.meets("run", state_dir="/p").endswith(f": sudo {SAME} -e warren_load_state_dir={ROOTS}")


@pytest.mark.usefixtures("machine")
def test_root_stays_out_of_the_callers_state_home():
    def folder(home, **more):
        return facts(environment={"SUDO_UID": str(PAT), "XDG_STATE_HOME": home}, root=True, **more)["dir"]

    assert folder("/home/pat/state") == f"{ROOTS}/sandbox"
    assert folder("/srv") == "/srv/warren-load/sandbox"
    assert folder("/home/pat/state", stays=lambda former, current: True) == "/home/pat/state/warren-load/sandbox"


def test_namespace_hosts_need_sudo(machine):
    public = Public({"warren_load_provider": "netns"})
    assert not list(other_account.host_problems(public))
    machine.owners[public.get("netns_directory")] = 0
    assert [problem.fatal for problem in other_account.host_problems(public)] == [True]


def test_a_dry_run_stays_one_under_the_other_account(machine, monkeypatch):
    monkeypatch.setattr("ansible.context.CLIARGS", {"check": True})
    machine.start(0, ROOTS)
    assert machine.meets().endswith(f"sudo {SAME} --check")


def test_root_with_a_state_home_finds_the_sandbox_in_another_home(machine, monkeypatch):
    monkeypatch.setenv("XDG_STATE_HOME", "/srv")
    machine.start(PAT, "/x/warren-load")
    machine.uid = 0
    assert machine.meets().endswith("warren_load_state_dir=/x/warren-load")


def test_qualify_cannot_use_roots_sandbox_with_sudo_either(machine):
    machine.start(0, ROOTS)
    assert (
        machine.meets("qualify") == f"The sandbox runs as root, so stop it first, which loses its services: sudo {DOWN}"
    )


@pytest.mark.parametrize(("owner", "may_enter", "warns"), [(0, False, True), (0, True, False), (PAT, False, False)])
def test_a_journal_that_only_root_can_read_asks_for_sudo(tmp_path, monkeypatch, owner, may_enter, warns):
    monkeypatch.setattr(folders, "nearest_owner", lambda _path: (str(tmp_path), owner))
    monkeypatch.setattr(os, "access", lambda *_arguments, **_options: may_enter)
    warnings = other_account.journal_warnings(str(tmp_path / "run"))
    assert ["use sudo for a full report" in text for text in warnings] == ([True] if warns else [])


def test_the_login_of_a_process_is_read_from_proc(tmp_path, monkeypatch):
    (tmp_path / "7").mkdir()
    (tmp_path / "7/loginuid").write_text(str(PAT))
    monkeypatch.setattr(process_table, "PROC", str(tmp_path))
    assert (other_account._login(7), other_account._login(8)) == (PAT, other_account.NO_LOGIN)


def test_nodes_do_not_count_if_the_generator_is_reached_by_a_login(machine):
    machine.start(0, ROOTS)
    assert other_account._running_folders({"generator": "desk", "logins": []}, 0) == {f"{ROOTS}/sandbox"}
    assert other_account._running_folders({"generator": "desk", "logins": ["desk"]}, 0) == set()
