#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Look at a cluster, or wait until it is as it should be."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_info
short_description: Look at a Warren cluster, or wait until it is ready
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Returns who leads, who votes, the nodes, and how many services and containers there are.
  - With O(wait_for) it looks again until the cluster is as asked for, and fails with one sentence if it is not in time.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.read_only
  - warren.load.connection
attributes:
  action:
    description: >-
      Has an action plugin that finds out which of RV(claims) still bind, and makes a host which cannot be reached a
      failed task.
    support: full
options:
  wait_for:
    description: What to wait for. All of it must be so at the same moment.
    type: dict
    suboptions:
      managers:
        description: How many voters the leader must count, all of them known to it as voters.
        type: int
      leader:
        description: Whether there must be a leader.
        type: bool
        default: true
      ready_workers:
        description: How many workers must be ready.
        type: int
  timeout:
    description: How many seconds to wait. Without O(wait_for), how long to ask again where connections are dropped.
    type: float
    default: 10.0
  tell_containers:
    description: Whether to return RV(container_ids).
    type: bool
    default: false
  watch_claims:
    description:
      - Whether to watch for 90 s a run from another machine that should have ended, since clocks may have been set.
      - Otherwise its time alone says whether it goes on.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Wait for three managers and five workers
  warren.load.cluster_info:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080, raft_address: 10.0.0.1:7946}
    wait_for: {managers: 3, ready_workers: 5}
    timeout: 60
"""

RETURN = r"""
leader:
  description: The name of the leader, or null.
  returned: success
  type: str
  sample: manager-1
unlisted_leader:
  description: Why a leader that is not among O(managers) is not followed, as a clause, or nothing.
  returned: success
  type: str
  sample: ""
managers:
  description: Every known manager, whether it answers, and how it proved who it is.
  returned: success
  type: list
  elements: dict
  sample:
    - name: manager-1
      api_address: 10.0.0.1:8080
      raft_address: 10.0.0.1:7946
      listed: true
      reachable: true
      voters: {manager-1: "10.0.0.1:7946"}
      leader: true
      tls: false
      how: plaintext
      pin: null
      pinned_now: false
voter_addresses:
  description: The Raft address of each of RV(voters).
  returned: success
  type: dict
  sample: {manager-1: "10.0.0.1:7946", manager-2: "10.0.0.2:7946", manager-3: "10.0.0.3:7946"}
voters:
  description: The managers that the cluster itself counts, dead ones included.
  returned: success
  type: list
  elements: str
  sample: [manager-1, manager-2, manager-3]
dialect:
  description: The names that the servers give to their RPCs.
  returned: success
  type: str
  sample: tasks
security:
  description: How the manager that answered proved who it is. V(plaintext), V(ca file) or V(pinned).
  returned: success
  type: str
  sample: plaintext
workers_ready:
  description: The nodes that containers can be placed on.
  returned: success
  type: list
  elements: str
  sample: [worker-1, worker-2]
nodes:
  description: How many nodes there are in each status.
  returned: success
  type: dict
  sample: {ready: 2}
node_list:
  description:
    - A row for each node, with the age of its last heartbeat in s, its containers by state, and how many of them are to
      run (C(held)).
  returned: success
  type: list
  elements: dict
  sample:
    - name: worker-1
      role: worker
      status: ready
      address: 10.0.0.4
      heartbeat_age: 2.1
      containers: {running: 75}
      held: 75
orphans:
  description: How many container records belong to services that are deleted.
  returned: success
  type: int
  sample: 0
services:
  description: How many services there are.
  returned: success
  type: int
  sample: 50
services_foreign:
  description: Names of services that no run of this collection made.
  returned: success
  type: list
  elements: str
  sample: []
leftovers:
  description: What is there of runs of this collection, by run id.
  returned: success
  type: dict
  sample: {20261122-101010-00aa: {services: 50, containers: 150}}
retries:
  description: How many calls failed and were repeated, by what they said.
  returned: success
  type: dict
  sample: {}
in_use:
  description: A sentence that says who tests the cluster, and since when.
  returned: when one of RV(claims) still binds
  type: str
  sample: "The cluster is in use by ann@laptop:4711 (run 20261123-120102-4f1a, since 12:01:02): wait for that run."
claims:
  description:
    - The runs that have claimed the cluster, the oldest first.
    - C(since) is Unix time by the leader's clock, as is C(renewed), when the run last showed that it lives.
    - C(seconds) is how long the run can take at most.
    - C(goes_on) says whether the run may still go on. It does unless its owner was on this controller and has ended, or
      its time is over; see O(watch_claims).
  returned: success
  type: list
  elements: dict
  sample:
    - service_id: 5a0f7c1e-93b5-4b0b-8e3c-0f3b0d8f4c11
      run_id: 20261123-120102-4f1a
      owner: ann@laptop
      machine: 0b5c
      pid: 4711
      start: "123456"
      since: 1795430462.1
      seconds: 900
      renewed: 1795430482.3
      goes_on: true
time:
  description: The time of the leader's clock as Unix time in seconds, some seconds late. V(0) if no node is registered.
  returned: success
  type: float
  sample: 1795430462.1
container_records:
  description: How many container records there are, those of deleted services included.
  returned: success
  type: int
  sample: 150
container_ids:
  description: The containers of each run that have a record, by its id, and under an empty name those of all others.
  returned: with O(tell_containers)
  type: dict
  sample: {20261122-101010-00aa: [0b9fd2f2-6a3b-4b54-a4b7-0c9e1d9f6f1e], "": []}
ended:
  description:
    - How old the containers are, in s, that have ended or never began, by id. Only the latest 50, of services that are
      there.
  returned: success
  type: dict
  sample: {0b9fd2f2-6a3b-4b54-a4b7-0c9e1d9f6f1e: 4.2}
containers:
  description: How many container records there are in each actual state.
  returned: success
  type: dict
  sample: {running: 150}
"""

from ansible_collections.warren.load.plugins.module_utils.phases import cluster_info
from ansible_collections.warren.load.plugins.module_utils.phases.runner import Arguments, run_query

ARGUMENTS: Arguments = {
    "wait_for": {
        "type": "dict",
        "options": {
            "managers": {"type": "int"},
            "leader": {"type": "bool", "default": True},
            "ready_workers": {"type": "int"},
        },
    },
    "timeout": {"type": "float", "default": 10.0},
    "tell_containers": {"type": "bool", "default": False},
    "watch_claims": {"type": "bool", "default": False},
}


def main() -> None:
    run_query(cluster_info.run, cluster_info.Options, ARGUMENTS, may_pin=True)


if __name__ == "__main__":
    main()
