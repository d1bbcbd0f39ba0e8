#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that a cluster is ready for a load test."""

from __future__ import annotations

DOCUMENTATION = r"""
module: preflight
short_description: Check that a cluster is ready for a load test
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Fails if no manager is reachable, the TLS handshake fails, there is no leader, or too few workers are ready.
  - Also fails if a listed manager belongs to another cluster, or the cluster has services that no load test created.
  - Also fails if real workers could never pull the image, or a host lacks disk space or file descriptors. Each error
    message includes a remedy.
  - Non-fatal problems are reported as findings.
  - With O(run_id), the module claims the cluster for that run, and fails if another run has claimed it. The claim is a
    Warren service that has no replicas and records who started the run. Every client of the cluster can see the claim,
    and M(warren.load.cleanup) removes it.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.connection
attributes:
  check_mode:
    description: Claims nothing.
    support: full
  action:
    description:
      - Has an action plugin that fails the task if the host is unreachable.
      - The action plugin sets O(owner). It also sets O(ended) if a claim's owner ran on this controller and has exited,
        or if the claim has expired by the clocks of both the leader and the controller.
    support: full
options:
  image:
    description: The image of the services.
    type: str
    default: ""
  hold:
    description: How many seconds the run will hold the load. V(0) if it has no hold step.
    type: float
    default: 0.0
  run_id:
    description: The run to claim the cluster for.
    type: str
  owner:
    description: >-
      The owner of the claim. C(owner) is a readable name; C(machine), C(pid) and C(start) identify the process.
    type: dict
    default: {}
  lasts:
    description: Maximum duration of the run in seconds. After that, other controllers treat its claim as expired.
    type: float
    default: 3600.0
  ended:
    description: Runs that have ended. Their claims are ignored and removed.
    type: list
    elements: str
    default: []
  methods:
    description: >-
      RPCs that the leader must support. Each is tested with a request that names no service, and so changes nothing.
    type: list
    elements: str
    choices: [UpdateService, UpdateServiceImage]
    default: []
  workers:
    description: How many workers should be ready.
    type: int
    default: 1
  worker_names:
    description: The workers that the inventory names.
    type: list
    elements: str
    default: []
  to_spare:
    description: How many of O(workers) may be missing. Missing workers are named in RV(findings).
    type: int
    default: 0
  hollow_prefix:
    description: >-
      The prefix of the hollow workers' names. Each name consists of this prefix and a number. These workers are
      excluded from the image check.
    type: str
    default: ""
  listed:
    description: >-
      Whether O(managers) lists all managers of an inventory, rather than a single address. If so, the list is compared
      with the cluster's members.
    type: bool
    default: false
  containers:
    description: The number of containers that the run will request.
    type: int
    default: 0
  per_node:
    description: How many of O(containers) are on each of the O(workers), because their services are global.
    type: int
    default: 0
    version_added: 0.4.0
  _spread:
    description: Private to the collection. Set if the build is said to spread its replicas.
    type: dict
    version_added: 0.6.0
  container_memory:
    description: >-
      Memory that one real container needs, including its containerd shim process, in MB. V(0) skips the memory check.
    type: float
    default: 0.0
  outstanding:
    description: Has no effect, because concurrent calls share one connection.
    type: int
    default: 1
  hosts:
    description: >-
      The result of M(warren.load.host_info) for each host. For an unreachable host, give a dictionary with its C(name)
      and C(unreachable=true).
    type: list
    elements: dict
    default: []
  allow_foreign:
    description: Whether to allow services that were not created by this collection.
    type: bool
    default: false
  leader_timeout:
    description: How many seconds to wait for a leader.
    type: float
    default: 15.0
"""

EXAMPLES = r"""
- name: Check that the cluster is ready
  warren.load.preflight:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080, raft_address: 10.0.0.1:7946}
    workers: 2
"""

RETURN = r"""
extends_documentation_fragment:
  - warren.load._cluster
leader:
  description: The name of the leader.
security:
  description: How the leader was authenticated. One of V(plaintext), V(ca file) or V(pinned).
leftovers:
  description: The services and container records that earlier runs left, by run id.
rpcs:
  description: >-
    The calls of each RPC. C(answered) is a histogram, in which key N counts the calls that took about exp(N/25) ms.
    C(failed), its subset C(refused), and C(wrong) count calls by message.
  returned: with O(run_id)
  type: dict
  sample: {ListServices: {answered: {"17": 3}, failed: {}, refused: {}, wrong: {}}}
  version_added: 0.3.0
claims:
  description: The run that has claimed the cluster, with the fields that M(warren.load.cluster_info) returns.
  returned: when another run has claimed the cluster
  type: list
  elements: dict
  sample: []
time:
  description: >-
    The Unix time by the leader's clock. The value can be a few seconds old, and is V(0) if no node is registered. The
    time is returned even if the task fails because another run has claimed the cluster.
memory:
  description: >-
    The real worker whose memory the containers fill first, with the memory that the containers need and the memory
    that the worker has available, both in MB. Empty if workers are hollow or their hosts are unknown.
    C(workers) is set if several workers share that memory, and C(share) is their share of replicas that are spread.
  returned: success
  type: dict
  sample: {name: worker-1, needed: 2250, available: 7310}
findings:
  description: Messages for the plan and the report.
  returned: success
  type: list
  elements: str
  sample: ["Earlier runs left 0 services and 150 container records (20261122-101010-00aa): cleanup.yml removes them."]
"""

from ..module_utils.generator.phases import preflight
from ..module_utils.generator.phases.runner import run_query


def main() -> None:
    run_query(
        preflight.run, preflight.Options, may_pin=True, methods={"choices": ["UpdateService", "UpdateServiceImage"]}
    )


if __name__ == "__main__":
    main()
