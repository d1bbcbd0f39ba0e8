#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Find the largest load that a cluster can sustain."""

from __future__ import annotations

DOCUMENTATION = r"""
module: capacity
short_description: Find the largest load that a cluster holds
version_added: 0.2.0
author: warren.load contributors (@warren-load)
description:
  - Increases one dimension of the load, such as the number of services, until an objective fails. Each value that the
    module tries is called a size. The module then bisects until it has found the cluster's limit to within 10 %.
  - At each size the module waits until all containers run, measures the latency of API calls and probe services, and
    judges the results. After a size has failed, the module goes back to the largest size that held, and checks that the
    cluster has recovered. A smaller size that misses after that overload is inconclusive.
  - The services of the last size that was tried stay on the cluster, and so do the added nodes that have
    containers of them. M(warren.load.cleanup) removes both.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.connection
  - warren.load.run
  - warren.load._load.clock_factor
options:
  dimension:
    description: >-
      The quantity to increase. V(replicas) is the replica count of each service, and V(rate) is API calls per second.
    type: str
    choices: [services, replicas, nodes, rate]
    default: services
  budget:
    description: Time limit of the search, in seconds. Set O(deadline) to a higher value than this option.
    type: float
    default: 1800.0
  start:
    description: >-
      The first size to try. Depending on O(dimension), the default is O(services), O(replicas), 25 nodes or 200 calls
      per second.
    type: int
  max_size:
    description: >-
      The largest size to try. Depending on O(dimension), the default is 20000 services, 2000 replicas, 5000 nodes or
      50000 calls per second.
    type: int
  max_containers:
    description: The search tries no size that needs more containers than this.
    type: int
  predict:
    description: >-
      A size in the chosen O(dimension), such as a number of services. The module estimates how much memory and CPU a
      manager would use at that size.
    type: int
  services:
    description: Number of services. With O(dimension=services), the search varies this number.
    type: int
    default: 50
  replicas:
    description: Number of replicas of each service. With O(dimension=replicas), the search varies this number.
    type: int
    default: 3
  image:
    description: Image of the services.
    type: str
    required: true
  kinds:
    description: >-
      A mix of services in JSON, as in M(warren.load.create), but without failing kinds. A size holds only if each ready
      node runs exactly one container of each global service.
    type: str
    default: ""
  rate:
    description: Calls per second while latency is measured. With O(dimension=rate), the search sets the rate instead.
    type: float
    default: 50.0
  seconds:
    description: How many seconds to measure latency at each size.
    type: float
    default: 20.0
  methods:
    description: The RPCs whose latency is measured, as in M(warren.load.latency).
    type: list
    elements: str
    default: [ListServices]
  objectives:
    description:
      - Objectives in the format of M(warren.load.judge).
      - Each size is judged only against the objectives that use the measurements C(latency),
        C(await.scheduling_latency) or C(resources.manager_rss_max).
    type: list
    elements: dict
    required: true
  scale:
    description: The scale whose limits apply.
    type: str
    choices: [small, medium, large, massive, custom]
    default: small
  fail_at:
    description: An objective fails at this level and at any worse level.
    type: str
    choices: [acceptable, missed, critical]
    default: missed
  hollow_workers:
    description: >-
      Pid file of the hollow workers on this host. The module reads the number of their failed heartbeats from the file
      C(stats.json) in the same folder.
    type: path
  hollow_command:
    description: >-
      The command line that starts hollow workers, which is the simulator's command C(hollow-workers start) with the
      flags for connecting to the cluster. Required for O(dimension=nodes).
    type: list
    elements: str
    default: []
  processes:
    description: The managers on this host, as in M(warren.load.sampler). The module reads their memory and CPU.
    type: list
    elements: dict
    default: []
  _stop_at_failure:
    description: Internal. Ends the search at the first size that fails, so that it can go down on new clusters.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Find how many services keep the median latency below 100 ms
  warren.load.capacity:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080, raft_address: 10.0.0.1:7946}
    run_id: 20261123-130405-9b2e
    work_dir: /var/lib/warren-load/runs/20261123-130405-9b2e
    image: registry.k8s.io/pause:3.9
    services: 50
    max_size: 1000
    seconds: 20
    deadline: 2000
    objectives:
      - id: median
        sentence: Half of all calls are answered within 100 ms.
        source: our service level
        statistic: p50
        path: latency.response_time.p50
        unit: ms
        direction: below
        limits: {target: 100}

- name: Remove the services of the search
  warren.load.cleanup:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080, raft_address: 10.0.0.1:7946}
    run_id: 20261123-130405-9b2e
    work_dir: /var/lib/warren-load/runs/20261123-130405-9b2e
"""

RETURN = r"""
extends_documentation_fragment:
  - warren.load.run
measurements:
  description:
    - C(holds) is the largest size that held, and C(fails_at) is the smallest size at which Warren failed
      without an earlier overload.
    - C(rate) is the number of calls per second at which the size C(holds) held.
    - C(gave_out) names the bottleneck, and is V(warren), V(generator), V(hollow-workers) or V(shared-cpu). If the
      bottleneck is not V(warren), C(holds) is only a lower bound on Warren's capacity, and C(fails_at) is null.
    - C(cause) and C(evidence) describe the failure, and C(sizes) has the figures of every size.
    - A size's C(signs) say how much room it left, and its C(next_step) says what kept the search from doubling it.
    - C(ended) says why the search stopped early, and is empty if the search finished.
  returned: always
  type: dict
  sample:
    dimension: services
    holds: 420
    rate: 50.0
    fails_at: 460
    gave_out: warren
    cause: heartbeats
    summary: "holds 420 services at 50 calls/s, fails at 460: 2 of 8 heartbeats, from 2 nodes, missed their deadline"
audit:
  description: Always empty, because the module checks the generator's own delay when it judges each size.
"""

from ..module_utils.generator.capacity import phase as capacity
from ..module_utils.generator.capacity.options import Options
from ..module_utils.generator.capacity.search import DIMENSIONS
from ..module_utils.generator.phases.arguments import NO_LOG, PATH
from ..module_utils.generator.phases.runner import run_phase
from ..module_utils.judge.limits import FAIL_AT
from ..module_utils.judge.rows import SCALES


def main() -> None:
    run_phase(
        "capacity",
        capacity.run,
        Options,
        changing=("sizes",),
        dimension={"choices": list(DIMENSIONS)},
        kinds=NO_LOG,
        scale={"choices": list(SCALES)},
        fail_at={"choices": list(FAIL_AT)},
        hollow_workers=PATH,
    )


if __name__ == "__main__":
    main()
