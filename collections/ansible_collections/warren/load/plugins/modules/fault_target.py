#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Choose the target of a fault."""

from __future__ import annotations

DOCUMENTATION = r"""
module: fault_target
short_description: Choose the target of a fault by its role
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Asks the cluster for its leader, or for the worker with the most containers, at the moment when the fault is due.
  - Fails if the cluster could not recover from the fault. That is the case if the fault would kill the only manager,
    hit the last worker, or leave no majority of the managers. A killed manager still counts as a voter. With TLS,
    it is assumed not to come back, as in v1.6.0.
  - Also fails if the cluster has services that no load test created, because the fault could stop their containers.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.read_only
  - warren.load.connection
options:
  role:
    description: The role of the target. V(worker) chooses the worker with the most containers.
    type: str
    choices: [leader, follower, worker]
    required: true
  kind:
    description: The kind of fault, as in M(warren.load.fault).
    type: str
    required: true
  count:
    description: Number of targets. The workers with the most containers are chosen first.
    type: int
    default: 1
  hit:
    description:
      - Nodes that earlier faults targeted. These nodes are not chosen again. Killed nodes count as down even if the
        cluster still lists them as ready.
    type: list
    elements: str
    default: []
  anyway:
    description: >-
      Whether to choose a target even if the cluster has services that no load test created, or could not recover.
      RV(notes) then says why it could not.
    type: bool
    default: false
  beside:
    description: >-
      The work folder of a running M(warren.load.create) task. The target is chosen O(after) seconds after that task's
      first create.
    type: path
  after:
    description: With O(beside), how many seconds after the first create to choose the target.
    type: float
    default: 0.0
  _fixed:
    description: Private to the collection. The ids in C(warren_load_fixed).
    type: list
    elements: str
    default: []
    version_added: 0.6.0
"""

EXAMPLES = r"""
- name: Select the leader as the target
  warren.load.fault_target:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080, raft_address: 10.0.0.1:7946}
      - {name: manager-2, api_address: 10.0.0.2:8080, raft_address: 10.0.0.2:7946}
      - {name: manager-3, api_address: 10.0.0.3:8080, raft_address: 10.0.0.3:7946}
    role: leader
    kind: kill
"""

RETURN = r"""
targets:
  description: The names of the target nodes, in the order in which to inject the faults.
  returned: success
  type: list
  elements: str
  sample: [manager-2]
notes:
  description: Messages about the expected effects of the fault.
  returned: success
  type: list
  elements: str
  sample: ["worker-1 holds all 600 containers, because Warren's scheduler placed them all there."]
leader:
  description: The name of the leader.
  returned: success
  type: str
  sample: manager-2
voters:
  description: The managers in the Raft configuration, including dead ones.
  returned: success
  type: list
  elements: str
  sample: [manager-1, manager-2, manager-3]
workers_ready:
  description: The workers that are ready.
  returned: success
  type: list
  elements: str
  sample: [worker-1, worker-2]
held:
  description: How many containers run, or should run, on the chosen workers.
  returned: success
  type: dict
  sample: {worker-1: 600}
"""

from ..module_utils.generator.phases.arguments import PATH
from ..module_utils.generator.phases.faults import fault_target
from ..module_utils.generator.phases.runner import run_query


def main() -> None:
    run_query(fault_target.run, fault_target.Options, role={"choices": list(fault_target.ROLES)}, beside=PATH)


if __name__ == "__main__":
    main()
