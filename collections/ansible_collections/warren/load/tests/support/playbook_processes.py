# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What one ansible-playbook process sees, built in process from Ansible's own classes."""

from __future__ import annotations

import base64
import os
import pickle
from unittest.mock import Mock

from ansible import constants, context
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultSecret
from ansible.playbook.play import Play
from ansible.plugins.loader import inventory_loader
from ansible.template import Templar, trust_as_template
from ansible.utils.context_objects import CLIArgs
from ansible.utils.vars import load_extra_vars
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

from ansible_collections.warren.load.plugins.callback import _parent as parent_callback
from ansible_collections.warren.load.plugins.inventory import _parent as parent_inventory
from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue.variables import EVALUATED
from ansible_collections.warren.load.plugins.plugin_utils.calls.evaluate import evaluate
from ansible_collections.warren.load.plugins.plugin_utils.run import cluster_lookup
from ansible_collections.warren.load.plugins.plugin_utils.series import inheritance

SECRETS = [("default", VaultSecret(b"password"))]


class Playbook:
    """``facts`` are those of the host g. ``options`` are those of the command line."""

    def __init__(
        self, monkeypatch, extra_vars=(), play_vars="{}", facts=None, inventory=("inventory/hosts.ini",), **options
    ):
        given = {
            "inventory": list(map(os.path.abspath, inventory)),
            "extra_vars": list(map(trust_as_template, extra_vars)),
        }
        monkeypatch.setattr(context, "CLIARGS", CLIArgs(given | options))
        monkeypatch.setattr(load_extra_vars, "extra_vars", None, raising=False)
        cluster_lookup._settled_cache.clear()
        self.loader = DataLoader()
        self.loader.set_vault_secrets(SECRETS)
        self.inventory = InventoryManager(self.loader, given["inventory"])
        self.inventory.subset(options.get("subset"))
        self.manager = VariableManager(self.loader, self.inventory)
        HostVars(self.inventory, self.manager, self.loader)
        self.play = Play.load(
            {"hosts": "all", "vars": self.loader.load(trust_as_template(play_vars))}, self.manager, self.loader
        )
        if facts:
            self.manager.set_nonpersistent_facts("g", facts)

    @classmethod
    def of_job(cls, monkeypatch, job, change=lambda _state: None):
        """Return the run that a series' job starts. ``change`` may alter the state that it inherits."""
        received = inherited_by(job)
        change(received.state)
        options = [word.partition("=") for word in job["arguments"]]
        values = {name: [option[2] for option in options if option[0] == name] for name, _equals, _value in options}
        with monkeypatch.context() as patch:
            patch.setattr(inheritance, "received", lambda: received)
            patch.setattr(constants, "INVENTORY_ENABLED", [inheritance.PLUGIN])
            plugin = parent_inventory.InventoryModule()
            plugin._load_name, plugin._original_path = inheritance.PLUGIN, parent_inventory.__file__
            patch.setattr(inventory_loader, "get", lambda _name: plugin)
            limit = {"subset": values["--limit"][0]} if "--limit" in values else {}
            run = cls(monkeypatch, values["--extra-vars"], inventory=values["--inventory"], **limit)
            parent_callback.CallbackModule().v2_playbook_on_start(Mock(get_plays=lambda: [run.play]))
        return run

    def seen(self, host="g", **own):
        variables = self.manager.get_vars(play=self.play, host=self.inventory.get_host(host)) | own
        return variables, Templar(self.loader, variables), self.loader

    def value(self, name, host="g"):
        variables, templar, _loader = self.seen(host)
        return templar.template(variables.get(name))

    def evaluate(self, *, anew=True, on="g"):
        """Run the task that evaluates the settings."""
        variables, templar, loader = self.seen(on)
        task = Mock(get_play=lambda: self.play)
        task.__bool__ = lambda _task: False  # it has no variables of its own
        result = evaluate(Mock(_task=task, _loader=loader, _templar=templar), variables, anew)
        assert not result.get("failed"), result["msg"]
        self.manager.set_nonpersistent_facts(on, {EVALUATED: result})


def with_real_hostvars(variables):
    """Return a task's variables with Ansible's own `hostvars` in place of a dictionary."""
    loader = DataLoader()
    inventory = InventoryManager(loader, parse=False)
    for group, hosts in variables["groups"].items():
        for host in hosts:
            inventory.add_host(host, inventory.add_group(group))
            inventory.get_host(host).vars |= variables["hostvars"][host]
    return variables | {"hostvars": HostVars(inventory, VariableManager(loader, inventory), loader)}


def inherited_by(job):
    return pickle.loads(base64.b64decode(job["inheritance"]))
