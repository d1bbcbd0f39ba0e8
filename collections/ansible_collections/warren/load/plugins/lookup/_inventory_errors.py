# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Find the inventories that the user named but Ansible cannot use."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _inventory_errors
short_description: (internal) List the inventories that could not be parsed
description: Internal.
options:
  needs_hosts:
    description: Whether the playbook runs on the inventory's hosts.
    type: bool
    default: true
"""

import os
import sys

from ansible import constants as C  # noqa: N812, Ansible's own name for it
from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils.ansible_glue import ansible_compat, shell
from ..plugin_utils.ansible_glue.variables import Variables, inventory_sources, magic_variables
from ..plugin_utils.paths import COLLECTION, caller_folder

DEFAULT = "/etc/ansible/hosts"
# If any of these variables is set, the hosts come from elsewhere, so an empty inventory is not an error.
HOST_SOURCE_VARIABLES = ("warren_load_endpoint", "warren_load_provider", "warren_load_sandbox")


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Variables | None = None, **kwargs: object) -> list[str]:
        """Return an error for each named inventory source that cannot be used."""
        variables = variables or {}
        self.set_options(direct=kwargs)
        needs_hosts = self.get_option("needs_hosts")
        sources = [source for source in inventory_sources(variables) if _is_user_specified(source)]
        parsed = ansible_compat.parsed_inventories(magic_variables(variables)["hostvars"])
        errors = [error for source in sources for error in self._errors(source, parsed, needs_hosts)]
        if errors or not (needs_hosts and sources) or magic_variables(variables)["groups"]["all"]:
            return errors
        if any(self._templar.template(variables.get(name)) for name in HOST_SOURCE_VARIABLES):
            return []
        return [
            f"Inventory {', '.join(sources)} has no hosts: add hosts, set warren_load_endpoint, or leave the "
            "inventory out to use the sandbox."
        ]

    def _errors(self, source: str, parsed: set[str], needs_hosts: bool) -> list[str]:
        if source in parsed:
            return []
        if not os.path.exists(source):
            error = f"Inventory {source} does not exist: correct -i, ANSIBLE_INVENTORY or ansible.cfg"
            if not _is_written_by_init(source):
                return [f"{error}."]
            return [
                f"{error}, or write the standard inventories:\n{shell.PlaybookCommand([shell.playbook('init')]).text()}"
            ]
        files = _inventory_files(source)
        if not files:
            return [f"Inventory {source} contains no inventory file: add one, or correct the path."]
        unparsed = [file for file in files if file not in parsed]
        if not needs_hosts and unparsed != files:
            # Ignore a failing inventory plugin, so that the user can still remove cloud hosts.
            # Removing cloud hosts needs no inventory plugin, because the provider's role queries the cloud directly.
            unparsed = [file for file in unparsed if not self._configures_plugin(file)]
        if not unparsed:
            return []
        more_text = f" (and {len(unparsed) - 1} more in {source})" if unparsed[1:] else ""
        return [f"Inventory {unparsed[0]}{more_text} could not be parsed: fix what Ansible's warning above reports."]

    def _configures_plugin(self, file: str) -> bool:
        try:
            content = self._loader.load_from_file(file, cache="none")
        except AnsibleError, OSError:
            return False
        return isinstance(content, dict) and "plugin" in content


def _is_written_by_init(source: str) -> bool:
    name = os.path.relpath(source, caller_folder())
    return not name.startswith(os.pardir) and os.path.exists(os.path.join(COLLECTION, "starter", name))


def _is_user_specified(source: str) -> bool:
    """Return whether the user explicitly specified this inventory source. Always False for /dev/null."""
    if source == DEFAULT:
        origin = C.config.get_config_value_and_origin("DEFAULT_HOST_LIST")[1]
        return origin != "default" or any(DEFAULT in argument for argument in sys.argv)
    return source != os.devnull


def _inventory_files(source: str) -> list[str]:
    """Return the files that Ansible tries to parse for an inventory source."""
    if not os.path.isdir(source):
        return [source]
    return [
        file
        for name in ansible_compat.inventory_entries(source)
        for file in _inventory_files(os.path.join(source, name))
    ]
