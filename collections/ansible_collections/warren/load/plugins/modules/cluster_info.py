#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Report a cluster's state, or wait until it has the required leader, managers and workers."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_info
short_description: Get the state of a Warren cluster, or wait until it is ready
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Returns the leader, the voters, the nodes, and the number of services and containers.
  - With O(wait_for), the module polls until the conditions hold, and fails on timeout.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.read_only
  - warren.load.connection
attributes:
  action:
    description: >-
      Has an action plugin that checks which RV(claims) are still active, and fails the task if the host is unreachable.
    support: full
options:
  wait_for:
    description: The conditions to wait for. All must hold at the same time.
    type: dict
    suboptions:
      managers:
        description: How many managers the leader must list as voters.
        type: int
      leader:
        description: Whether there must be a leader.
        type: bool
        default: true
      ready_workers:
        description: How many workers must be ready.
        type: int
  timeout:
    description: >-
      Timeout for O(wait_for), in seconds. Without O(wait_for), this is how long the module retries after dropped
      connections.
    type: float
    default: 10.0
  tell_containers:
    description: Whether to return RV(container_ids).
    type: bool
    default: false
  watch_claims:
    description:
      - Whether to wait 90 s if another controller's claim has expired. The claim is then ignored only if that
        controller does not renew it. A claim can look expired just because a clock was changed.
      - If V(false), a claim is ignored as soon as its expiry time has passed.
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
extends_documentation_fragment:
  - warren.load._cluster
unlisted_leader:
  description: >-
    A message that is set if the leader is not in O(managers) and is therefore not contacted. Otherwise the value is
    empty.
  returned: success
  type: str
  sample: ""
node_list:
  description:
    - One row for each node, with the age of its last heartbeat in seconds and its containers by state. C(held) is the
      number of containers that should be running on the node.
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
in_use:
  description: A message that says who is testing the cluster, and since when.
  returned: when one of RV(claims) is still active
  type: str
  sample: "The cluster is in use by ann@laptop:4711 (run 20261123-120102-4f1a, since 12:01:02): wait for that run."
claims:
  description:
    - The runs that have claimed the cluster, the oldest first.
    - C(since) and C(renewed) are the Unix times of the claim and of its last renewal, by the leader's clock.
    - C(seconds) is the maximum duration of the run.
    - C(goes_on) says whether the run may still be in progress. It is false if the claim has expired, or if its owner
      ran on this controller and has exited. See O(watch_claims).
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
container_ids:
  description: >-
    The ids of the container records, by run id. Records that belong to no run are listed under the empty string.
  returned: with O(tell_containers)
  type: dict
  sample: {20261122-101010-00aa: [0b9fd2f2-6a3b-4b54-a4b7-0c9e1d9f6f1e], "": []}
ended:
  description:
    - A dictionary of the containers that ended or never started. It maps each container id to the seconds since that
      container's record was created. Only the latest 50 such containers are listed, and only if their service still
      exists.
  returned: success
  type: dict
  sample: {0b9fd2f2-6a3b-4b54-a4b7-0c9e1d9f6f1e: 4.2}
containers:
  description: How many container records there are in each actual state.
  returned: success
  type: dict
  sample: {running: 150}
"""

from ..module_utils.generator.phases import cluster_info
from ..module_utils.generator.phases.arguments import FLAG
from ..module_utils.generator.phases.runner import run_query

WAIT_FOR = {"managers": {"type": "int"}, "leader": {"type": "bool", "default": True}, "ready_workers": {"type": "int"}}


def main() -> None:
    run_query(
        cluster_info.run,
        cluster_info.Options,
        may_pin=True,
        wait_for={"options": WAIT_FOR},
        watch_claims=FLAG,
    )


if __name__ == "__main__":
    main()
