#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send one load generator's part of the planned API calls, when several generators share the load."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _share
short_description: Send one generator's share of the calls of a step
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Private to role C(load). It can change in any release.
  - Runs on every generator but the first, while the first runs M(warren.load.latency) or M(warren.load.throughput).
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.progress
  - warren.load.connection
  - warren.load.run
  - warren.load.calls
options:
  calls:
    description: The number of calls of all generators together.
    type: int
    required: true
  rate:
    description: The calls per second of all generators together.
    type: float
    required: true
  generators:
    description: The names of all generators.
    type: list
    elements: str
    required: true
  place:
    description: The index of this host in O(generators).
    type: int
    required: true
"""

EXAMPLES = r"""
- name: Send every second call
  warren.load._share:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080}
    run_id: 20261123-120102-4f1a
    work_dir: /var/lib/warren-load/shares/2/latency
    calls: 3000
    rate: 50
    generators: [generator-1, generator-2]
    place: 1
"""

RETURN = r"""
measurements:
  description: How many calls this generator had to send, and how many it sent. The samples are in O(work_dir).
  returned: always
  type: dict
  sample: {calls: 1500, sent: 1500}
"""

from ansible_collections.warren.load.plugins.module_utils.phases.runner import CALLS, Arguments, run_phase
from ansible_collections.warren.load.plugins.module_utils.timing import sharing

ARGUMENTS: Arguments = {
    **CALLS,
    "calls": {"type": "int", "required": True},
    "rate": {"type": "float", "required": True},
    "generators": {"type": "list", "elements": "str", "required": True},
    "place": {"type": "int", "required": True},
}


def main() -> None:
    run_phase("share", sharing.run, sharing.Options, ARGUMENTS, renews_claim=False)


if __name__ == "__main__":
    main()
