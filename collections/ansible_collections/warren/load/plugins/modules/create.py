#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Create the services of a run."""

from __future__ import annotations

DOCUMENTATION = r"""
module: create
short_description: Create the services of a load test
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Creates services named C(wl-RUN_ID-0001) and so on, sequentially or concurrently, and times each create.
  - Sends the creates to the current leader, and switches if the leader changes. If the outcome of a create is unknown,
    the service is looked up by name before the create is repeated.
  - Each create is written to the journal before it is sent, and again when it is acknowledged.
  - During the creates, the module also measures the latency of ListServices on the leader. It sends 25 calls per
    second, or fewer on a large cluster. If the creates finish in less than a second and a ListServices call took over
    50 ms, the ListServices calls continue for a full second. Otherwise a single stall could determine the median
    latency of those calls.
  - The module polls the containers about once a second. M(warren.load.await_containers) later uses those polls and
    continues polling.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.connection
  - warren.load.run
  - warren.load._load
  - warren.load._load.kinds
options:
  services:
    description: How many services to create.
    type: int
    required: true
  image:
    description: >-
      The container image of the services. The name must include the registry, because Warren passes it to containerd
      unchanged.
    type: str
    default: registry.k8s.io/pause:3.9
  concurrency:
    description: Maximum number of concurrent creates.
    type: int
    default: 1
  rate:
    description:
      - Creates per second, evenly spaced. If O(concurrency) creates are already in flight when the next one is due,
        that create is sent late. Its response time is still measured from when it was due.
      - With V(0), each create is sent as soon as O(concurrency) allows.
    type: float
    default: 0.0
  first:
    description: >-
      The sequence number in the name of the first service. Set it higher than V(1) if the run has already created
      services.
    type: int
    default: 1
  service_deadline:
    description: Timeout for one create in seconds, including retries and the lookup after an unknown outcome.
    type: float
    default: 30.0
  linger:
    description:
      - After the last create, the module keeps polling until all containers run, for at most this many seconds. It does
        so only if some containers are already running by then.
      - Set this option if M(warren.load.await_containers) comes next, to avoid a gap in the polls while Ansible starts
        that module.
    type: float
    default: 0.0
"""

EXAMPLES = r"""
- name: Create 50 services of 3 containers each
  warren.load.create:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080, raft_address: 10.0.0.1:7946}
    run_id: 20261123-120102-4f1a
    work_dir: /var/lib/warren-load/runs/20261123-120102-4f1a
    services: 50
    replicas: 3
"""

RETURN = r"""
extends_documentation_fragment:
  - warren.load.run
measurements:
  description:
    - C(rate) is the number of created services, divided by the time from the first send to the last acknowledgement. If
      O(rate) is set, one interval between creates is added to that time. If the cluster kept up with O(rate), the
      measurement has the key C(capped), because the cluster might have been able to go faster.
    - C(stalled) is the time in which the generator was stalled, and C(server_rate) is the rate with that time excluded.
    - C(service_time) is the latency of the successful creates. C(response_time) and C(send_lag) are measured only if
      O(rate) is set.
    - C(causes) counts, for each error message, the creates that failed or had an unknown outcome.
    - C(first_sent) and C(last_acknowledged) are the Unix times of the first send and the last acknowledgement, or null
      if there was none.
    - C(reads) has the latency of the ListServices calls, or null if none could be sent. C(reads.response_time) is
      measured from the planned time of each call.
    - C(workload) is a digest of O(kinds), and C(polls) counts the polls of the containers.
  returned: always
  type: dict
  sample:
    services: 50
    replicas: 3
    created: 50
    found: 0
    failed: 0
    ambiguous: 0
    left_out: 0
    causes: {}
    attempts: 50
    retries: 0
    concurrency: 1
    rate_planned: null
    duration: 0.21
    rate: {value: 238.1, unit: 1/s, low: null, high: null, n: 50}
    service_time: {p50: {value: 3.1, unit: ms, low: 2.9, high: 3.3, n: 50}}
    reads: {calls: 6, ok: 6, rate_planned: 25.0, response_time: {p50: {value: 1.9, unit: ms, n: 6}}}
    polls: 0
"""

from ..module_utils.generator.phases import create
from ..module_utils.generator.phases.arguments import NO_LOG
from ..module_utils.generator.phases.runner import run_phase


def main() -> None:
    run_phase("create", create.run, create.Options, changing=("created", "found", "ambiguous"), kinds=NO_LOG)


if __name__ == "__main__":
    main()
