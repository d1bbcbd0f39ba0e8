#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove the nodes of stopped workers from a cluster that keeps running."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _remove_nodes
short_description: Remove the nodes of stopped workers from a cluster that keeps running
version_added: 0.5.0
author: warren.load contributors (@warren-load)
description:
  - Private to the collection. It can change in any release.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.connection
attributes:
  check_mode:
    description: Removes nothing.
    support: partial
    details: It does not report which nodes it would remove.
options:
  stopped:
    description: The ids of the nodes whose workers are known to have stopped.
    type: list
    elements: str
    default: []
  hollow_prefix:
    description: If given, all hollow nodes that send no heartbeat are removed too. Those of a fleet have this prefix.
    type: str
    default: ""
  silence:
    description: The seconds to wait for a heartbeat of a hollow node.
    type: float
    default: 0.0
  fail_if_displaced:
    description: Whether to fail, after the removal, if the nodes had a replica of a service that no load test created.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Remove two nodes
  warren.load._remove_nodes:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080}
    stopped: [wl-hollow-1, wl-hollow-2]
"""

RETURN = r"""
removed:
  description: The number of nodes that were removed.
  returned: success
  type: int
  sample: 2
"""

from ansible_collections.warren.load.plugins.module_utils.phases.runner import Arguments, run_query
from ansible_collections.warren.load.plugins.module_utils.removal import added_nodes

ARGUMENTS: Arguments = {
    "stopped": {"type": "list", "elements": "str", "default": []},
    "hollow_prefix": {"type": "str", "default": ""},
    "silence": {"type": "float", "default": 0.0},
    "fail_if_displaced": {"type": "bool", "default": False},
}


def main() -> None:
    run_query(added_nodes.run, added_nodes.Options, ARGUMENTS)


if __name__ == "__main__":
    main()
