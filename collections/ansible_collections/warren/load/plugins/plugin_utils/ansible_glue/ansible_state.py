# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copy the hosts, groups, variables and plugin folders of one ansible-playbook process into another.

Nothing is evaluated, compared or decrypted. The files in group_vars and host_vars are not copied: the other process
gets the same inventory sources, so Ansible reads those files itself when it needs them. Like ansible_compat.py, this
file uses Ansible's private API.
"""

from __future__ import annotations

import dataclasses
import io
import pickle
import typing as t
from collections.abc import Callable, Collection, Mapping

from ansible.plugins.loader import PluginLoader, callback_loader, get_all_plugin_loaders

from .ansible_compat import ciphertext_of, needed_to

if t.TYPE_CHECKING:
    from ansible.vars.hostvars import HostVars

    from .ansible_compat import InventoryData, Play
    from .variables import Variables

ByHost = dict[str, dict[str, object]]


@dataclasses.dataclass
class InventoryGroup:
    variables: dict[str, object]
    priority: int
    children: list[str]
    hosts: list[str]  # with those of its descendants, because Ansible orders those differently in each process


@dataclasses.dataclass
class InheritedState:
    """What a playbook inherits from the plays before it and from its import, by precedence."""

    groups: dict[str, InventoryGroup]
    hosts: ByHost
    implicit_hosts: ByHost  # localhost, if the inventory does not list it
    limit: list[str] | None
    facts: ByHost
    play_vars: dict[str, object]
    included_vars: ByHost
    set_facts: ByHost
    extra_vars: dict[str, object] = dataclasses.field(default_factory=dict)  # beyond those of the command line
    # Those beside playbooks and in roles, by the name of their loader. Ansible's configuration gives the others.
    plugin_folders: dict[str, list[str]] = dataclasses.field(default_factory=dict)

    def remove_hosts(self, names: Collection[str]) -> None:
        for by_host in (self.hosts, self.facts, self.included_vars, self.set_facts):
            for name in names:
                by_host.pop(name, None)
        for group in self.groups.values():
            group.hosts = [name for name in group.hosts if name not in names]

    def remove_groups(self, names: Collection[str]) -> None:
        self.groups = {name: group for name, group in self.groups.items() if name not in names}
        for group in self.groups.values():
            group.children = [name for name in group.children if name not in names]


def capture(hostvars: Mapping[str, Variables], play_vars: Variables) -> InheritedState:
    """Return the state of this process. Its dictionaries may be changed, but not the variables' values."""
    with needed_to("copy the inventory"):
        manager = t.cast("HostVars", hostvars)._variable_manager
        inventory = manager._inventory
        implicit = [inventory.localhost] if inventory.localhost.implicit else []
        names = [*inventory.hosts, *(host.name for host in implicit)]
        groups = {
            name: InventoryGroup(
                dict(group.vars),
                group.priority,
                [child.name for child in group.child_groups],
                [host.name for host in (group.hosts if name == "ungrouped" else group.get_hosts())],
            )
            for name, group in inventory.groups.items()
        }
        return InheritedState(
            groups=groups,
            hosts={name: dict(host.vars) for name, host in inventory.hosts.items()},
            implicit_hosts={host.name: dict(host.vars) for host in implicit},
            limit=inventory._subset,
            facts={name: dict(manager._fact_cache.get(name)) for name in names if manager._fact_cache.contains(name)},
            play_vars=dict(play_vars),
            included_vars={name: dict(values) for name, values in manager._vars_cache.items()},
            set_facts={name: dict(values) for name, values in manager._nonpersistent_fact_cache.items()},
            plugin_folders={name: list(loader._extra_dirs) for name, loader in _inherited_loaders().items()},
        )


def _inherited_loaders() -> dict[str, PluginLoader]:
    """Return the plugin loaders. Callbacks are left out, because merely loading one can change Ansible's output."""
    return {name: loader for name, loader in get_all_plugin_loaders() if loader is not callback_loader}


def restore_plugin_folders(state: InheritedState) -> None:
    for name, loader in _inherited_loaders().items():
        for folder in state.plugin_folders.get(name, ()):
            loader.add_directory(folder)


def restore_inventory(state: InheritedState, inventory: InventoryData) -> None:
    """Fill an empty inventory. Its set_variable() is no use, because it would mark every text as a template or none."""
    with needed_to("copy the inventory"):
        for name, variables in state.implicit_hosts.items():
            inventory.get_host(name).vars = dict(variables)
        for name, variables in state.hosts.items():
            inventory.add_host(name)
            inventory.get_host(name).vars = dict(variables)
        for name in state.groups:
            inventory.add_group(name)
        for name, copied in state.groups.items():
            group = inventory.groups[name]
            group.vars, group.priority = dict(copied.variables), copied.priority
            for child in copied.children:
                group.add_child_group(inventory.groups[child])
        for name, copied in state.groups.items():
            for host in copied.hosts:
                inventory.groups[name].add_host(inventory.get_host(host))


def restore_variables(state: InheritedState, plays: list[Play]) -> None:
    """Give the plays of a playbook all that is not part of the inventory, before the first one runs."""
    with needed_to("copy the variables of a playbook"):
        manager = plays[0].get_variable_manager()
        manager._inventory.subset(state.limit)
        for host, facts in state.facts.items():
            if not manager._fact_cache.contains(host):  # a persistent cache has them already
                manager.set_host_facts(host, facts)
        for play in plays:
            play.vars = {**play.vars, **state.play_vars}  # as import_playbook does
        manager._vars_cache.update({host: dict(values) for host, values in state.included_vars.items()})
        manager._nonpersistent_fact_cache.update({host: dict(values) for host, values in state.set_facts.items()})
        manager.extra_vars.update(state.extra_vars)


class _Pickler(pickle.Pickler):
    def reducer_override(self, value: object) -> tuple[Callable[[str], object], tuple[str]]:
        """Write a vaulted value as its ciphertext, even if it has been decrypted."""
        ciphertext = ciphertext_of(value)
        return NotImplemented if ciphertext is None else (_vaulted, ("".join(ciphertext),))


def _vaulted(ciphertext: str) -> object:
    with needed_to("copy vaulted values"):
        from ansible.parsing.vault import EncryptedString

        return EncryptedString(ciphertext=ciphertext)


def dumps(value: object) -> bytes:
    """Serialise a value as Ansible does between its own processes, which keeps every type and data tag."""
    stream = io.BytesIO()
    _Pickler(stream).dump(value)
    return stream.getvalue()
