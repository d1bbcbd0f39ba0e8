#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Choose containers of a run to kill."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _victims
short_description: Choose a few healthy containers of a run to kill
version_added: 0.7.0
author: warren.load contributors (@warren-load)
description:
  - Private to the collection. It can change in any release.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.read_only
  - warren.load.connection
  - warren.load._host.journal
options:
  run_id:
    description: The run that owns the containers.
    type: str
    required: true
  nodes:
    description: The workers on which the run can kill a container.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Choose the containers
  warren.load._victims:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080}
    run_id: 20261123-120102-4f1a
    run_dir: /var/lib/warren-load/runs/20261123-120102-4f1a
    nodes: [worker-1]
"""

RETURN = r"""
victims:
  description: Each container, with its node, its service, how many containers that service runs, and its signal.
  returned: success
  type: list
  elements: dict
  sample: [{id: 0b9fd2f2, node: worker-1, service: 5d1c7a90, replicas: 3, is_global: false, signal: SIGKILL}]
since:
  description: The Unix time from which they may end.
  returned: success
  type: float
  sample: 1795435262.5
"""

from ansible_collections.warren.load.plugins.module_utils.phases import victims
from ansible_collections.warren.load.plugins.module_utils.phases.runner import Arguments, run_query

ARGUMENTS: Arguments = {
    "run_id": {"type": "str", "required": True},
    "run_dir": {"type": "path", "required": True},
    "nodes": {"type": "list", "elements": "str", "required": True},
}


def main() -> None:
    run_query(victims.run, victims.Options, ARGUMENTS)


if __name__ == "__main__":
    main()
