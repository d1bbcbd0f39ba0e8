# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A task in a run sees what it would see if its playbook had been imported in the series' place.

Each inventory is generated from a seed, and Ansible's own classes judge. SEEDS=500 runs more than CI does.
"""

from __future__ import annotations

import base64
import json
import os
import random
from pathlib import Path

import pytest
import yaml
from ansible import constants
from ansible.errors import AnsibleError
from ansible.parsing.vault import VaultHelper, VaultLib, VaultSecret, VaultSecretsContext
from ansible.plugins.loader import callback_loader, filter_loader
from ansible.plugins.vars import host_group_vars
from ansible.template import is_trusted_as_template, trust_as_template

from ansible_collections.warren.load.plugins.plugin_utils.series import inheritance
from ansible_collections.warren.load.plugins.plugin_utils.series.children import Children
from ansible_collections.warren.load.plugins.plugin_utils.settings import evaluation
from ansible_collections.warren.load.tests.support.playbook_processes import SECRETS, Playbook

SECRET = "s3cret-in-the-vault"
OPEN = VaultLib(SECRETS).encrypt(SECRET).decode()
LOCKED = VaultLib([("prod", VaultSecret(b"a key that we lack"))]).encrypt("a: b").decode()
HOSTS = ["m1", "w-2", "db.example.org", "192.0.2.7", "2001:db8::1", "web[1]", "a b", "h:22", "7", "über", "all-in"]
GROUPS = ["managers", "workers", "generators", "dc1", "rack_2", "with-dash", "m1", "empty"]
NAMES = ["a", "b", "nested", "ansible_port", "ansible_become_password", "warren_load_image", "warren_load_log_file"]
VALUES = [
    *(
        "text",
        "'007'",
        "'yes'",
        "''",
        "null",
        "true",
        "-3",
        "0x1F",
        "1.5e+3",
        ".inf",
        "2026-01-02",
        "2026-01-02 03:04:05Z",
    ),
    *(
        "[]",
        "{}",
        "[1, [two, {3: four}]]",
        "{1: a, true: b, ~: c}",
        "{__ansible_vault: x}",
        "!!set {1, 2}",  # a template turns it into a list; the order of strings would depend on the hash seed
        "!!binary aGk=",
    ),
    *("!!omap [a: 1]", '"two\\nlines\\n"', "!unsafe '{{ 1 + 1 }}'", "!unsafe {key: ['{{ a }}']}"),
    *("'{{ b }}'", "'{{ inventory_hostname }}/{{ group_names }}'", "['{{ a | default(1) }}']", "'{{ unknown }}'"),
    *(
        "'{{ unknown | default(omit) }}'",
        "'{{ ansible_facts.cpus }}'",
        "'{{ inventory_dir }}'",
        "'{{ groups.all | sort }}'",
    ),
    *("'{{ hostvars.m1.a }}'", f"!vault {json.dumps(OPEN)}", f"[!vault {json.dumps(LOCKED)}]"),
]
# What differs by design, and what only repeats other variables.
IGNORED = {"hostvars", "vars", "_load_from_parent", evaluation.OF_SERIES}


class World:
    """An inventory with files beside it, and what a playbook has done before the series."""

    def __init__(self, seed, folder, monkeypatch):
        self.random, self.folder = random.Random(seed), folder
        self.hosts, self.groups = self.random.sample(HOSTS, 6), self.random.sample(GROUPS, 5)
        self.write(
            "inventory/hosts.yml", f"all: {{hosts: {{g: {self.variables()}, unused: }}, vars: {self.variables()}}}"
        )
        for name in self.random.sample(["all", *GROUPS], 4):
            self.write(f"inventory/group_vars/{name}.yml", self.variables())
        for name in self.random.sample([*HOSTS, "localhost", "added"], 4):
            self.write(f"inventory/host_vars/{name}.yml", self.variables())
        self.write("inventory/host_vars/unused.yml", LOCKED)
        self.write("extra.yml", self.variables(most=1))
        limit = {"subset": limit} if (limit := self.random.choice(["", "", "g", f"!{self.groups[0]}"])) else {}
        self.parent = Playbook(monkeypatch, ["@extra.yml"], self.variables(most=2), inventory=["inventory"], **limit)
        self.fill(self.parent.inventory)
        self.play_earlier(self.parent)

    def write(self, name, text):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_text(text)

    def variables(self, most=3):
        names = self.random.sample(NAMES, self.random.randint(0, most))
        return "{" + ", ".join(f"{name}: {self.random.choice(VALUES)}" for name in names) + "}"

    def loaded(self):
        """Return variables as a file gives them, or as a cloud's plugin does, whose texts are no templates."""
        text = self.variables()
        variables = self.parent.loader.load(self.random.choice([trust_as_template(text), text]))
        return variables | self.random.choice([{}, {"tuple": (1, "2")}])

    def fill(self, inventory):
        """Add hosts and groups as an inventory plugin or add_host does."""
        for index, name in enumerate(self.groups):
            group = inventory.groups[inventory.add_group(name)]
            group.vars |= self.loaded()
            group.set_priority(self.random.choice([1, 1, 0, 10]))
            for parent in self.random.sample(self.groups[:index], min(index, self.random.randint(0, 2))):
                inventory.groups[parent].add_child_group(group)
        for name in [*self.hosts, *self.random.choice([[], ["localhost"]])]:
            for group in self.random.sample(["all", *self.groups], self.random.randint(1, 3)):
                inventory.add_host(name, group)
            inventory.get_host(name).vars |= self.loaded()
        inventory.reconcile_inventory()

    def play_earlier(self, parent):
        """Do what group_by, setup, include_vars and set_fact do."""
        grouped = parent.inventory.get_host(self.random.choice([*self.hosts, "localhost"]))
        parent.inventory.groups[parent.inventory.add_group(self.random.choice(GROUPS))].add_host(grouped)
        parent.inventory.reconcile_inventory()
        for host in self.random.sample([*self.hosts, "g", "localhost"], 4):
            parent.manager.set_host_facts(host, {"ansible_cpus": 2, **self.random.choice([{}, {"a": "a fact"}])})
            for name, value in self.loaded().items():
                parent.manager.set_host_variable(host, name, value)
            parent.manager.set_nonpersistent_facts(host, self.loaded())


def described(value):
    """Return all that Ansible knows about a value, without decrypting it."""
    if ciphertext := VaultHelper.get_ciphertext(value, with_tags=False):
        return "vaulted", ciphertext
    if isinstance(value, dict):
        return "dict", [(described(key), described(item)) for key, item in value.items()]
    if isinstance(value, list | tuple):
        return type(value).__name__, list(map(described, value))
    return type(value).__name__, sorted(value) if isinstance(value, set) else repr(value), is_trusted_as_template(value)


def attempt(function, *arguments):
    try:
        return function(*arguments)
    except AnsibleError as error:
        return type(error).__name__


def view(playbook):
    """Return the groups, the limit, and each host's variables, raw and evaluated, after the run has added a host."""
    inventory = playbook.inventory
    groups = dict(inventory.get_groups_dict())
    inventory.add_host("added", inventory.add_group("workers"))
    inventory.reconcile_inventory()

    def of_host(host):
        variables, templar, _loader = playbook.seen(host)
        # Ansible orders the hosts of nested groups at random whenever one is added.
        variables["groups"] = {name: sorted(hosts) for name, hosts in variables["groups"].items()}
        for name in ("ansible_play_hosts", "ansible_play_hosts_all", "ansible_play_batch", "play_hosts"):
            variables[name] = sorted(variables[name])
        raw = {name: described(value) for name, value in variables.items() if name not in IGNORED}
        return raw | {f"value of {name}": repr(attempt(templar.template, variables.get(name))) for name in NAMES}

    return {"groups": groups} | {f"host {host}": attempt(of_host, host) for host in [*inventory.hosts, "localhost"]}


@pytest.mark.parametrize("seed", range(int(os.environ.get("SEEDS", "5"))))
def test_a_run_sees_what_an_imported_playbook_would(seed, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(VaultSecretsContext, "_current", VaultSecretsContext(SECRETS))
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    monkeypatch.setattr(host_group_vars, "CANONICAL_PATHS", {})
    parent = World(seed, tmp_path, monkeypatch).parent
    with monkeypatch.context() as patch:
        patch.setattr(VaultLib, "decrypt_and_get_vault_id", lambda *_, **__: pytest.fail("decrypted"))
        job = Children(
            {"resume": "", "packed_dir": "/state/packed", "netns_directory": ""}, parent.play.vars, parent.seen()
        ).jobs.job("playbook", {}, Path("log"))
    expected = view(parent)
    seen = view(Playbook.of_job(monkeypatch, job))
    assert seen.keys() == expected.keys()
    for key, value in expected.items():
        assert seen[key] == value, key
    assert SECRET.encode() not in base64.b64decode(job["inheritance"])


def test_a_run_gives_the_user_s_tasks_the_parent_s_environment(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    own = {"ANSIBLE_CALLBACKS_ENABLED": "timer"}
    monkeypatch.setattr(os, "environ", dict(own))
    Path("hosts.ini").write_text("[generators]\ng\n")
    parent = Playbook(monkeypatch, inventory=["hosts.ini"])
    job = Children(
        {"resume": "", "packed_dir": "/state/packed", "netns_directory": ""}, parent.play.vars, parent.seen()
    ).jobs.job("playbook", {}, Path("log"))
    Path("pipe").write_text(job["inheritance"])

    os.environ.update({**inheritance.environment(), inheritance.PIPE_VARIABLE: "pipe"})
    inheritance.received.__wrapped__()
    assert os.environ == own


def test_a_run_looks_for_plugins_roles_and_collections_where_its_parent_does(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("hosts.ini").write_text("[generators]\ng\n")
    Path("team").mkdir()
    Path("team/site.yml").touch()
    parent = Playbook(monkeypatch, inventory=["hosts.ini"], args=["team/site.yml"])
    for loader in (filter_loader, callback_loader):
        monkeypatch.setattr(loader, "_extra_dirs", [str(tmp_path / "team" / loader.subdir)])
    job = Children(
        {"resume": "", "packed_dir": "/state/packed", "netns_directory": ""}, parent.play.vars, parent.seen()
    ).jobs.job("playbook", {}, Path("log"))
    assert str(tmp_path / "team/collections") in job["collections"]
    assert str(tmp_path / "team/roles") in inheritance.environment()["ANSIBLE_ROLES_PATH"].split(os.pathsep)

    for loader in (filter_loader, callback_loader):
        loader._extra_dirs = []
    Playbook.of_job(monkeypatch, job)
    assert (filter_loader._extra_dirs, callback_loader._extra_dirs) == ([str(tmp_path / "team/filter_plugins")], [])


def test_a_run_loads_none_of_its_parent_s_callbacks(monkeypatch):
    monkeypatch.setattr(constants, "CALLBACKS_ENABLED", ["timer", "warren.load.junit"])
    assert {name: value for name, value in inheritance.environment().items() if "CALLBACK" in name} == {
        "ANSIBLE_STDOUT_CALLBACK": "warren.load.quiet",
        "ANSIBLE_CALLBACKS_ENABLED": "warren.load._parent,warren.load.junit",
        "ANSIBLE_CALLBACK_PLUGINS": os.devnull,
    }


@pytest.mark.parametrize("controller", ["localhost", "127.0.0.1", "::1"])
def test_a_run_gets_the_values_of_its_series_whatever_the_controller_is_called(tmp_path, monkeypatch, controller):
    monkeypatch.chdir(tmp_path)
    image = "image-{{ 1000000000 | random }}"
    inventory = {"all": {"hosts": {controller: None}, "vars": {"warren_load_image": image}}}
    Path("hosts.yml").write_text(yaml.safe_dump(inventory | {"generators": {"hosts": {"g": None}}}))
    parent = Playbook(monkeypatch, inventory=["hosts.yml"])
    parent.evaluate(on=controller)  # as the first play of a series does
    values = evaluation.Values.of(parent.seen()[0]).by_key
    job = Children(
        {"resume": "", "packed_dir": "/state/packed", "netns_directory": ""}, parent.play.vars, parent.seen()
    ).jobs.job("playbook", {}, Path("log"))
    assert values
    assert evaluation.Values.of(Playbook.of_job(monkeypatch, job).seen()[0]).by_key == values
