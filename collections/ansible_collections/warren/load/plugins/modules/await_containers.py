#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Wait until the containers of a run are running."""

from __future__ import annotations

DOCUMENTATION = r"""
module: await_containers
short_description: Wait for the containers of a load test to run
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Polls the leader for the container records of the run until all are running or the deadline has passed.
  - Scheduling latency is the time from the creation of a service to the creation of its container records. Both
    timestamps come from the leader, so the latency does not depend on the generator's clock.
  - The create-to-running time of a container starts when the create call is sent, and ends with the first poll that
    sees the container running. M(warren.load.create) already polls while it creates the services, and this module reads
    those earlier polls from the journal.
  - C(create_to_running_resolution) is the median resolution of those times in seconds, and
    C(create_to_running_resolution_max) is the coarsest resolution. No polls are made while Ansible starts this module,
    so the resolution is coarser for containers that start during that gap.
  - Each poll reads every container record of the cluster, so polls are spaced to take at most 5 % of the time. The cost
    of polling is reported.
  - The module gives up early if the scheduler has placed nothing for 90 s, or if, at the pace of the last 120 s, the
    remaining containers would need more than 1.5 times the time left. Workers that may still be pulling an image get
    until the deadline.
  - In a playbook's run, it also gives up on containers that Warren lists as pending for 60 s after acknowledging their
    start to hollow workers on the generator, unless Warren shows signs of being slow.
  - With O(limits), it asks for profiles when the wait stalls or will miss the deadline, at most three times.
  - If a container never appears, the time that the module waited for it is used as both its scheduling latency and its
    create-to-running time. The percentiles are then lower bounds.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.connection
  - warren.load.run
  - warren.load._probes
options:
  expected:
    description:
      - How many containers must run.
      - By default the module counts the replicas of the run's services, which it finds in the cluster and in the
        journal in O(work_dir).
    type: int
  interval:
    description: Minimum seconds between polls.
    type: float
    default: 1.0
  ask_after:
    description:
      - If no container runs after this many seconds, the task returns RV(job) and the module continues in the
        background. Other tasks can then look for the cause.
      - By default the task waits for the module to finish.
    type: float
  job:
    description: The RV(job) of an earlier task, to continue waiting for it.
    type: str
  first:
    description: >-
      The sequence number of the first service to wait for. Use the value that M(warren.load.create) got as its option
      C(first).
    type: int
    default: 1
  probes:
    description:
      - Unless this option is V(0), two probe services are created as soon as all containers are running. The second
        probe service is created right after the first is placed, so that it measures the longest wait for the
        scheduler. See O(warren.load.latency#module:probes).
  clock_factor:
    description: >-
      How many times faster than normal the server's timers run. Probe services are polled faster by the same factor.
    type: float
    default: 1.0
  _hollow_workers:
    description: Private to the collection. The pid file of the hollow workers on this host, beside which is their log.
    type: path
    version_added: 0.10.0
  _pulls_images:
    description: Private to the collection. Whether any worker is real, so that a container may wait for its image.
    type: bool
    default: true
    version_added: 0.11.0
  _give_up:
    description: Private to the collection. Whether to give up sooner once the scheduler has missed its limit.
    type: bool
    default: true
    version_added: 0.12.0
"""

EXAMPLES = r"""
- name: Wait for the containers
  warren.load.await_containers:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080, raft_address: 10.0.0.1:7946}
    run_id: 20261123-120102-4f1a
    work_dir: /var/lib/warren-load/runs/20261123-120102-4f1a
    deadline: 300
"""

RETURN = r"""
extends_documentation_fragment:
  - warren.load.run
measurements:
  description:
    - C(records) counts the run's container records, including replaced ones. C(unscheduled) and C(not_running) count
      expected containers that were not placed or did not run, and C(missing) gives the reasons, if known.
    - C(unplaced_for) is for how many seconds replicas had lacked a record when the phase ended, while a manager
      answered and a worker was ready.
    - C(stray) counts the containers on a node that ListNodes never listed. It is present only if there are any.
    - C(ignored_reports) counts the C(containers) that hollow workers had reported as running, and that Warren still
      listed as pending C(seconds) later. It is null unless the module gave up for that reason.
    - C(ever_running) counts the expected containers that were seen running. C(failed_starts) counts by node those that
      ended before that, and C(start_errors) counts the errors in their records.
    - C(ticks) is a time series of how many containers were requested, placed on a node, and seen running. In that
      series, C(t) is the time in seconds since the first create.
    - C(scheduler) lists the passes (ticks) of Warren's scheduler, inferred from the creation times of the container
      records.
    - C(poll_time) is the total time of all polls in seconds, and C(poll_share) is that time as a percentage of the
      phase. C(poll_cpu_estimate) estimates how many CPU seconds the polls cost the managers.
    - C(ended) is the Unix time at which the wait ended.
    - C(probes) has the results of the probe services, as in M(warren.load.latency).
  returned: always
  type: dict
  sample:
    expected: 150
    records: 150
    running: 150
    settled: true
    unscheduled: 0
    unplaced_for: 0.0
    not_running: 0
    ignored_reports: null
    ever_running: 150
    failed_starts: {}
    start_errors: {}
    impossible: 0
    duration: 8.1
    ended: 1795430470.2
    states: {running: 150}
    scheduling_latency: {p50: {value: 2.4, unit: s, low: 2.3, high: 2.5, n: 150}}
    create_to_running: {p50: {value: 6.2, unit: s, low: 6.1, high: 6.3, n: 150}}
    create_to_running_resolution: {value: 1.0, unit: s, low: null, high: null, n: 150}
    create_to_running_resolution_max: {value: 2.6, unit: s, low: null, high: null, n: 150}
    ticks: [{t: 5.0, created: 150, assigned: 150, running: 0}, {t: 10.0, created: 150, assigned: 150, running: 150}]
    scheduler:
      ticks: 1
      largest: 150
      placing: {value: 0.35, unit: s, low: null, high: null, n: 150}
      duration: {value: 3.1, unit: s, low: null, high: null, n: 150}
      rate: {value: 2903.2, unit: 1/min, low: null, high: null, n: 150}
      rows: [{t: 2.4, duration: 0.7, containers: 150, services: 50, nodes: {worker-1: 150}, running: 0}]
    missing: []
    placement: {worker-1: 150}
    start_by_node: {worker-1: 9.8}
    nodes_ready: 2
    polls: 9
    poll_interval: 1.0
    poll_interval_max: 1.0
    poll_time: 0.02
    poll_share: 0.25
    poll_bytes: 291000
    poll_cpu_estimate: 0.01
job:
  description: >-
    The value to pass as O(job) to the next task. If the module returns this value, it returns no other results.
  returned: with O(ask_after), if no container runs yet
  type: str
  sample: /root/.ansible_async/job-k3v9x2ab
"""

from ..module_utils.generator.phases import await_containers
from ..module_utils.generator.phases.arguments import PATH
from ..module_utils.generator.phases.runner import run_phase


def main() -> None:
    run_phase(
        "await",
        await_containers.run,
        await_containers.Options,
        changing=("probes",),
        ask_after={"type": "float"},
        job={"type": "str"},
        _hollow_workers=PATH,
    )


if __name__ == "__main__":
    main()
