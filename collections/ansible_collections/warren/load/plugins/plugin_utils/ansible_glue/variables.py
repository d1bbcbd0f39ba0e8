# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Types for the variables that Ansible passes to a plugin."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping

from . import ansible_compat

Variables = ansible_compat.Variables
CLUSTER_GROUPS = ("generators", "managers", "workers", "hollow_workers")
COMPANIONS, SHARERS, STANDBY = "warren_load_companions", "warren_load_sharers", "warren_load_standby"  # groups
EVALUATED = "_load_evaluated"  # the variable in which every playbook registers the result of the call `_evaluate`
SERVICE_VALUES = "service_values"  # its key for the values in the services file: JSON, which Ansible copies quickly


class MagicVariables(t.TypedDict, total=False):
    """The variables that Ansible sets itself. A syntax check and a play's `hosts` line have only some of them."""

    inventory_hostname: str
    groups: dict[str, list[str]]
    group_names: list[str]
    hostvars: Mapping[str, Variables]
    ansible_inventory_sources: list[str]
    ansible_limit: str
    ansible_play_batch: list[str]
    ansible_play_hosts_all: list[str]
    ansible_playbook_python: str


def magic_variables(variables: Variables | None) -> MagicVariables:
    """Cast ``variables`` to the type that declares Ansible's magic variables."""
    return t.cast("MagicVariables", variables or {})


def inventory_sources(variables: Variables | None) -> list[str]:
    """Return the absolute paths of the inventories that Ansible was given."""
    return [str(source) for source in magic_variables(variables).get("ansible_inventory_sources") or []]


def controller_of(variables: Variables) -> str:
    """Return the host on which the plays for `localhost` run."""
    return ansible_compat.controller_name(magic_variables(variables).get("hostvars") or {})


def generator_of(variables: Variables) -> str:
    """Return the host whose variables have the settings of the whole cluster."""
    return next(iter(magic_variables(variables).get("groups", {}).get("generators", ())), "") or controller_of(
        variables
    )


def represented_host(variables: Variables) -> str:
    """Return the host that has these variables or, for a helper that a run added, the host whose alias it is."""
    magic = magic_variables(variables)
    if COMPANIONS in magic.get("group_names", ()):
        return generator_of(variables)
    if STANDBY in magic.get("group_names", ()):
        return controller_of(variables)
    return magic.get("inventory_hostname") or controller_of(variables)


def hosts_in_use(variables: Variables) -> list[str]:
    """Return the generator, the controller and the cluster's hosts. We leave all other hosts alone."""
    groups = magic_variables(variables).get("groups", {})
    members = (host for group in CLUSTER_GROUPS for host in groups.get(group, ()))
    return list(dict.fromkeys([generator_of(variables), controller_of(variables), *members]))
