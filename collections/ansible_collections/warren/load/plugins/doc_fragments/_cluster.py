# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the modules that describe a cluster return."""

from __future__ import annotations


class ModuleDocFragment:
    """What the modules that describe a cluster return."""

    RETURN = r"""
leader:
  description: The name of the leader, or null.
  returned: success
  type: str
  sample: manager-1
managers:
  description: Every known manager, whether it answers, and how it was authenticated.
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
  description: The managers in the Raft configuration, including dead ones.
  returned: success
  type: list
  elements: str
  sample: [manager-1, manager-2, manager-3]
dialect:
  description: The API dialect, which determines the names of the RPCs.
  returned: success
  type: str
  sample: tasks
security:
  description: How the answering manager was authenticated. One of V(plaintext), V(ca file) or V(pinned).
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
services_foreign:
  description: Names of services that were not created by this collection.
  returned: success
  type: list
  elements: str
  sample: []
leftovers:
  description: The services and container records that load tests have left in the cluster, by run id.
  returned: success
  type: dict
  sample: {20261122-101010-00aa: {services: 50, containers: 150}}
container_records:
  description: The number of container records, including those of deleted services.
  returned: success
  type: int
  sample: 150
retries:
  description: The number of calls that were retried, for each error message.
  returned: success
  type: dict
  sample: {}
time:
  description: >-
    The Unix time by the leader's clock. The value can be a few seconds old, and is V(0) if no node is registered.
  returned: success
  type: float
  sample: 1795430462.1
"""
