# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Say how Ansible connects to a host."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _connection
short_description: (internal) Say how Ansible connects to a host
description: Internal.
options:
  _terms:
    description: The host. By default that of the task.
    type: list
    elements: str
"""

from ansible.plugins.lookup import LookupBase

from ..plugin_utils.ansible_glue import connections
from ..plugin_utils.ansible_glue.ansible_compat import raw_host_vars
from ..plugin_utils.ansible_glue.variables import Variables, magic_variables


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Variables | None = None, **kwargs: object) -> list[dict[str, object]]:
        scope, template = variables or {}, self._templar.template
        if terms:
            scope, template = raw_host_vars(magic_variables(scope)["hostvars"], terms[0])
        connection = connections.of(scope, template)
        becomes = bool(connections.become_user(scope, template))
        return [connection._asdict() | {"shares_kernel": connection.shares_kernel, "becomes": becomes}]
