# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the hosts of a play."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _play_hosts
short_description: (internal) List the hosts of a play, and exempt those that we add from the limit
description: Internal. Use it in C(hosts), which Ansible evaluates in its main process.
options:
  among:
    description: The hosts. By default the generator, the controller and the managers.
    type: list
    elements: str
"""

from ansible.plugins.lookup import LookupBase

from ..module_utils.node.system import reservations
from ..plugin_utils.ansible_glue import ansible_compat
from ..plugin_utils.ansible_glue.variables import Variables, controller_of, generator_of, magic_variables

MARKER = "_load_added"


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Variables | None = None, **kwargs: object) -> list[str]:
        reservations.prepare()  # ansible-playbook itself evaluates this for its first play, before it forks a worker
        magic = magic_variables(variables)
        if "ansible_limit" in magic and "hostvars" in magic:  # the first play has no hostvars, and needs none
            ansible_compat.exempt_from_limit(magic["hostvars"], MARKER)
        self.set_options(direct=kwargs)
        if self.get_option("among") is not None:
            return list(self.get_option("among"))
        hosts = list(dict.fromkeys([generator_of(magic), controller_of(magic), *magic["groups"].get("managers", ())]))
        # While `hosts` is a template, this is all of the inventory that the limit includes.
        included = magic.get("ansible_play_hosts_all", [])
        if "localhost" in magic.get("ansible_limit", "localhost") or not set(hosts).isdisjoint(included):
            return hosts
        return included[:1]
