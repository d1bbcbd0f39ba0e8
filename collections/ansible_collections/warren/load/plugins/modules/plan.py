#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation only. The action plugin of the same name implements this module."""

from __future__ import annotations

DOCUMENTATION = r"""
module: plan
short_description: Print the plan of a load test
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Prints what will be created and where, the expected duration, and the number of samples for each percentile. The
    duration is estimated from the timers of Warren v1.6.0.
  - Prints the full plan in check mode and with C(-v). Otherwise it prints at most 10 lines of the plan, followed by any
    warnings that did not fit in those lines.
  - Runs on the controller, touches no host and needs no running cluster.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.controller
  - warren.load._results.of_run
  - warren.load._load
  - warren.load._load.planned
  - warren.load._load.image
  - warren.load._load.clock_factor
attributes:
  check_mode:
    description: Can run in check mode.
    support: full
options:
  run_id:
    description: The id of the run.
    type: str
    required: true
  work_dir:
    description:
      - The run's folder on the generator. If this option is set, the plan is saved as C(begun.json) in the run's
        results folder. The file stays there until the results are written. M(warren.load.render) needs that file to
        report a killed run.
    type: str
  cluster:
    description: The name of the cluster.
    type: str
    default: ""
  scale:
    description: The scale of the run.
    type: str
    choices: [small, medium, large, massive, custom]
    default: custom
  containers:
    description: The total number of containers, if services have different numbers of replicas.
    type: int
  kinds:
    description: >-
      For a custom workload, one row for each kind of service, with C(services), C(image), and C(replicas). The key
      C(own) marks a kind that has its own environment or command.
    type: list
    elements: dict
    default: []
  managers:
    description: The names of the managers.
    type: list
    elements: str
    default: []
  workers:
    description: How many workers are ready, or will be ready when the run starts.
    type: int
    default: 0
  generator:
    description: The name of the host that sends the load.
    type: str
    default: localhost
  generators:
    description: The names of all hosts that share the planned calls, with O(generator) first.
    type: list
    elements: str
    default: []
  dialect:
    description: The dialect of the cluster, or V(auto) if it is not known yet.
    type: str
    choices: [auto, tasks, containers]
    default: auto
  scenario:
    description: >-
      The kind of run. V(load) is the standard load test. Each other value stands for the playbook of the same name.
    type: str
    choices: [load, api-throughput, scheduler-burst, leader-loss, worker-loss, soak, leak-detection, capacity]
    default: load
  name:
    description: The name of the scenario, if that name differs from the value of O(scenario).
    type: str
  steps:
    description: The steps of the run, in the format that role C(load) uses. Defaults to the steps of O(scenario).
    type: list
    elements: dict
  create_concurrency:
    description: Maximum number of concurrent creates.
    type: int
    default: 1
  create_rate:
    description: Creates per second. V(0) sends as many as O(create_concurrency) allows.
    type: float
    default: 0.0
  await_deadline:
    description: After how many seconds the run stops waiting for containers.
    type: float
    default: 300.0
  latency_methods:
    description: The RPCs whose latency is measured, each with its weight, such as V(ListServices:8).
    type: list
    elements: str
    default: [ListServices]
  latency_calls:
    description: How many calls are planned.
    type: int
    default: 1000
  latency_rate:
    description: Calls per second while latency is measured. If the rate rises over time, this is the final rate.
    type: float
    default: 16.7
  latency_arrivals:
    description: The arrival pattern, as in M(warren.load.latency).
    type: str
    choices: [poisson, constant, ramp, steps]
    default: poisson
  latency_calibration:
    description: >-
      For how many seconds calibration calls are sent to a dummy server on the generator before the measurement.
    type: float
    default: 0.0
  probe_services:
    description: Number of probe services in a latency measurement. By default it is derived from the duration.
    type: int
  latency_warm_up:
    description: Seconds of warm-up calls before the measurement.
    type: float
    default: 0.0
  latency_window:
    description: The shortest latency measurement that covers the server's periodic work, in seconds.
    type: float
    default: 60.0
  latency_concurrency:
    description: Number of callers in a closed loop. With V(0), calls are sent on a fixed schedule (open loop).
    type: int
    default: 0
  hold:
    description: How many seconds scenario V(soak) holds its load.
    type: float
    default: 3600.0
  churn:
    description: Percentage of services that are replaced in each churn cycle.
    type: float
    default: 0.0
  churn_purge:
    description: Whether the container records of replaced services are purged.
    type: bool
    default: true
  settle:
    description: >-
      How many seconds scenario V(leak-detection) waits for the cluster to settle. The value is the total for all
      rounds.
    type: float
    default: 1800.0
  rounds:
    description: How many times scenario V(leak-detection) creates and deletes its services.
    type: int
    default: 6
  real_workers:
    description:
      - Whether the workers run real containers. The time that those containers take to start is estimated from the
        latest runs on O(cluster) in O(results_dir). Without earlier runs, a default is assumed.
    type: bool
    default: false
  image_at_hand:
    description: Whether all worker hosts already have the image. Omit this option if you do not know.
    type: bool
  heartbeats:
    description: Whether each heartbeat of a worker reports all of its containers, or only the changes.
    type: str
    choices: [full, changes]
    default: full
  costs:
    description: The simulator's cost model. V(real) means that the managers are not simulated.
    type: str
    choices: [ideal, measured, real]
    default: real
  objectives:
    description: The objectives that will be judged.
    type: list
    elements: dict
    default: []
  objective_changes:
    description: Overrides for O(objectives), as in M(warren.load.judge).
    type: raw
  notes:
    description: Notes to print with the plan.
    type: list
    elements: str
    default: []
  profiles:
    description:
      - The profiling settings, with the number of C(managers) and C(workers), the C(seconds) of CPU profiling, and the
        C(interval) of memory profiles. Empty without profiling.
    type: dict
    default: {}
  memory:
    description: The memory estimate that M(warren.load.preflight) returns.
    type: dict
    default: {}
  fault:
    description: The kind and timing of the run's fault, from the settings.
    type: dict
    default: {}
  keep:
    description: Whether the services stay after the run.
    type: bool
    default: false
  settings:
    description: The settings that differ from their defaults. They are kept for the report of a killed run.
    type: dict
  digests:
    description: >-
      The SHA-256 of the services, scenario and objectives files. They are kept for the report of a killed run.
    type: dict
"""

EXAMPLES = r"""
- name: Print the plan
  warren.load.plan:
    run_id: 20261123-120102-4f1a
    results_dir: results
    scale: small
    services: 50
    replicas: 3
    managers: [manager-1]
    workers: 2
"""

RETURN = r"""
lines:
  description: The whole plan, as check mode prints it.
  returned: always
  type: list
  elements: str
  sample: ["Plan of run 20261123-120102-4f1a, scale small"]
plan:
  description: >-
    The plan as data. Each duration is given in seconds, as the minimum and maximum that the timers of Warren v1.6.0
    allow.
  returned: always
  type: dict
  sample:
    services: 50
    containers: 150
    seconds: {create: [0.1, 5.0], await: [0.0, 13.0], latency: [5.0, 5.0], cleanup: [10.0, 22.0], total: [15.1, 45.0]}
    samples:
      - {id: latency-p99, statistic: p99, n: 1000, needed: 368, enough: true}
    notes: []
    facts:
      - {label: Image, text: "registry.k8s.io/pause:3.9"}
results_path:
  description: The folder of this run's results. The path need not exist yet.
  returned: always
  type: str
  sample: /home/me/warren/results/20261123-120102-4f1a
run_id:
  description: The value of O(run_id).
  returned: always
  type: str
  sample: 20261123-120102-4f1a
scale:
  description: The value of O(scale).
  returned: always
  type: str
  sample: small
scenario:
  description: The value of O(name) if it is set, and otherwise of O(scenario).
  returned: always
  type: str
  sample: load
"""
