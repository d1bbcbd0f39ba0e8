# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: _run
short_description: Read the derived state of a load test
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Private to the collection. It can change in any release. Role C(load) uses this lookup to define its variables.
options:
  _terms:
    description: The name of a property of C(RunState). Use dots to read nested properties.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Show the marks of the run
  ansible.builtin.debug:
    msg: "{{ lookup('warren.load._run', 'marks') }}"
"""

RETURN = r"""
_raw:
  description: The value of each property.
  type: list
  elements: raw
"""

import multiprocessing
import operator
import typing as t

from ansible.plugins.lookup import LookupBase

from ansible_collections.warren.load.plugins.plugin_utils._run.run_state import RunState

# Ansible forks a worker for each task and host, so a worker's state cannot go out of date.
_of_worker: dict[str, RunState] = {}


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: t.Any = None, **kwargs: t.Any) -> list[t.Any]:
        state = RunState(variables, self._templar, self._loader)
        if multiprocessing.parent_process() is not None:
            state = _of_worker.setdefault(variables.get("inventory_hostname", ""), state)
        return [operator.attrgetter(term)(state) for term in terms]
