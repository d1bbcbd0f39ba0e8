#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Time how long Warren takes to replace killed containers."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _replacements
short_description: Time how long Warren takes to replace killed containers
version_added: 0.7.0
author: warren.load contributors (@warren-load)
description:
  - Private to the collection. It can change in any release.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.progress
  - warren.load.connection
  - warren.load.run
options:
  killed:
    description: The victims that M(warren.load._victims) chose, each with the Unix time of its kill in C(at).
    type: list
    elements: dict
    required: true
  since:
    description: The Unix time at which they were chosen.
    type: float
    required: true
  interval:
    description: Seconds between polls. The interval is lengthened if polling would take more than a tenth of the time.
    type: float
    default: 0.25
"""

EXAMPLES = r"""
- name: Wait for the replacement
  warren.load._replacements:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080}
    run_id: 20261123-120102-4f1a
    work_dir: /var/lib/warren-load/runs/20261123-120102-4f1a
    killed:
      - {id: 0b9fd2f2, node: worker-1, service: 5d1c, replicas: 3, is_global: false, signal: SIGKILL, at: 1795435263.1}
    since: 1795435262.5
"""

RETURN = r"""
measurements:
  description:
    - C(time) is the longest time from a kill until the container's service had all its replicas again.
    - Of the C(killed) containers, C(unreplaced) had no running replacement in the end, and Warren listed
      C(still_running) as alive. C(missing) describes the unreplaced ones.
    - C(terminated) is the id of the container that exited after SIGTERM, or null.
    - C(ends) has the first ended C(state) that Warren listed for each container, if a poll saw it.
  returned: always
  type: dict
  sample: {killed: 3, unreplaced: 0, still_running: 0, time: {value: 16.2, unit: s, low: 15.9, high: 16.2, n: null}}
"""

from ansible_collections.warren.load.plugins.module_utils.phases import replacements
from ansible_collections.warren.load.plugins.module_utils.phases.runner import Arguments, run_phase
from ansible_collections.warren.load.plugins.module_utils.phases.victims import PHASE

ARGUMENTS: Arguments = {
    "killed": {"type": "list", "elements": "dict", "required": True},
    "since": {"type": "float", "required": True},
    "interval": {"type": "float", "default": 0.25},
}


def main() -> None:
    run_phase(PHASE, replacements.run, replacements.Options, ARGUMENTS)


if __name__ == "__main__":
    main()
