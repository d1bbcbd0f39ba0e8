# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: cluster
short_description: Derive the cluster configuration from the settings and the inventory
version_added: 0.1.0
author:
  - warren.load contributors (@warren-load)
description:
  - Derives addresses, dialect, TLS, paths and sizes for the current host. It reads the public C(warren_load_*)
    variables, the groups C(managers), C(workers) and C(generators), and the state of a running sandbox.
  - Changes nothing and does not contact the cluster.
options:
  _terms:
    description: This lookup takes no terms.
    required: false
"""

EXAMPLES = r"""
- name: Show where the managers listen
  ansible.builtin.debug:
    msg: "{{ lookup('warren.load.cluster').managers | map(attribute='api_address') }}"
"""

RETURN = r"""
_raw:
  description: >-
    A dictionary whose keys include C(managers), C(dialect), C(tls), C(connection) (options for the modules), C(dir),
    C(hollow_workers), C(python) and C(errors). C(errors) has a message for each invalid setting.
  type: list
  elements: dict
"""

import multiprocessing

from ansible.plugins.lookup import LookupBase
from ansible.template import Templar

from ..plugin_utils.ansible_glue.ansible_compat import raw_host_vars
from ..plugin_utils.ansible_glue.task_cache import TaskCache
from ..plugin_utils.ansible_glue.variables import Variables, magic_variables
from ..plugin_utils.results import sudo_owner
from ..plugin_utils.run import abandoned, cluster_lookup
from ..plugin_utils.settings import sudo_state
from ..plugin_utils.settings.model import Settings

_cache = TaskCache[Settings]()


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Variables | None = None, **kwargs: object) -> list[Settings]:
        """Return the settings of the current host."""
        variables = variables or {}
        return [_cache.get(variables, lambda: self._derive(variables))]

    def _derive(self, variables: Variables) -> Settings:
        if multiprocessing.parent_process() is None:
            self._hold_state_folder(variables)
            abandoned.record_playbook()
        return cluster_lookup.derive(variables, self._templar, self._loader)

    def _hold_state_folder(self, variables: Variables) -> None:
        """Register the cleanup in the main process, which alone sees the playbook end but lacks inventory variables."""
        if sudo_owner.caller() and (hostvars := magic_variables(variables).get("hostvars")):
            merged_vars = {**raw_host_vars(hostvars, "localhost")[0], **variables}
            cluster = cluster_lookup.derive(
                merged_vars, Templar(loader=self._loader, variables=merged_vars), self._loader
            )
            sudo_state.remove_at_exit(cluster["controller_dir"], cluster["_embedded"])
