# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give a run of a series the inventory of its parent."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _parent
short_description: Restore the inventory of the playbook that started this one
version_added: 0.10.0
author: warren.load contributors (@warren-load)
description:
  - Private to the collection. It can change in any release.
  - Accepts every source and reads none, so no cloud is asked again. Ansible still reads their C(group_vars) and
    C(host_vars).
"""

EXAMPLES = r"""
# The playbooks qualify, ab and repeat enable it for their runs.
"""

from ansible.plugins.inventory import BaseInventoryPlugin

from ..plugin_utils.ansible_glue import ansible_state
from ..plugin_utils.ansible_glue.ansible_compat import DataLoader, InventoryData
from ..plugin_utils.series import inheritance


class InventoryModule(BaseInventoryPlugin):
    NAME = inheritance.PLUGIN

    def verify_file(self, path: str) -> bool:
        return True

    def parse(self, inventory: InventoryData, loader: DataLoader, path: str, cache: bool = True) -> None:
        if not inventory.processed_sources:
            ansible_state.restore_plugin_folders(inheritance.received().state)
            ansible_state.restore_inventory(inheritance.received().state, inventory)
