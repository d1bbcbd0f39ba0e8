# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: _released
short_description: Derive the released variables of role load
version_added: 0.3.0
author: warren.load contributors (@warren-load)
description:
  - Private to the collection. It can change in any release.
options:
  _terms:
    description: Names of variables, without the prefix C(load_).
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Show the marks of the run
  ansible.builtin.debug:
    msg: "{{ lookup('warren.load._released', 'marks') }}"
"""

RETURN = r"""
_raw:
  description: The value of each variable.
  type: list
  elements: raw
"""

import typing as t

from ansible.plugins.lookup import LookupBase

from ansible_collections.warren.load.plugins.plugin_utils._released import run_variables
from ansible_collections.warren.load.plugins.plugin_utils._run.run import for_lookup
from ansible_collections.warren.load.plugins.plugin_utils._run.task_variables import Variables


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: t.Any = None, **kwargs: object) -> list[object]:
        run = for_lookup(Variables(variables, self._templar, self._loader))
        return [run_variables.variable_value(run, term) for term in terms]
