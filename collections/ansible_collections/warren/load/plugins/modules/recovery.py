#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measure how a fault affects workers and containers, and how they recover."""

from __future__ import annotations

DOCUMENTATION = r"""
module: recovery
short_description: Measure how workers and containers recover from a fault
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Starts to poll the nodes and container records before a fault is injected. Polling continues until every replica
    runs again, or until recovery is impossible because no worker is ready.
  - Containers on a lost worker do not count as running, whatever their records say.
  - The module ends only after the files C(load-over) and C(fault-over) exist in O(beside). It also waits until every
    worker either sends heartbeats or is marked down, which takes 50 s to 240 s after the fault.
  - C(fault-over) is a JSON file. Its key C(lost) lists the workers that will not return, and C(silent) says whether the
    targets stopped reporting.
  - If O(beside) has a file C(hit-NAME), the timestamp of that file is the time at which the fault was injected on the
    node NAME.
  - To run this module concurrently with another, give it its own O(work_dir).
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.connection
  - warren.load.run
  - warren.load._load.clock_factor
attributes:
  check_mode:
    description: Changes nothing, with or without check mode.
    support: full
options:
  beside:
    description: The work folder of the phase that creates the services. That folder contains the phase's journal.
    type: path
    required: true
  interval:
    description: Minimum seconds between checks.
    type: float
    default: 1.0
  steady:
    description: >-
      Whether the load is already complete. The module then does not wait for a create phase to end, and looks for the
      fault's marker files in O(work_dir).
    type: bool
    default: false
    version_added: 0.4.0
  _restarts:
    description: Private to the collection. Whether the fault restarts managers, which must then serve the whole state.
    type: bool
    default: false
    version_added: 0.7.0
"""

EXAMPLES = r"""
- name: Signal that the creates and the fault are over
  ansible.builtin.copy:
    dest: /var/lib/warren-load/runs/20261123-120102-4f1a/{{ item }}
    content: '{"lost": [], "silent": false}'
    mode: "0600"
  loop: [load-over, fault-over]

- name: Wait until every replica runs again
  warren.load.recovery:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080, raft_address: 10.0.0.1:7946}
      - {name: manager-2, api_address: 10.0.0.2:8080, raft_address: 10.0.0.2:7946}
      - {name: manager-3, api_address: 10.0.0.3:8080, raft_address: 10.0.0.3:7946}
    run_id: 20261123-120102-4f1a
    work_dir: /var/lib/warren-load/runs/20261123-120102-4f1a/recovery
    beside: /var/lib/warren-load/runs/20261123-120102-4f1a
    deadline: 300
"""

RETURN = r"""
extends_documentation_fragment:
  - warren.load.run
measurements:
  description:
    - Times are Unix times by the generator's clock, accurate to C(resolution) seconds.
    - C(running) is the number of running containers, and C(expected) the number that should run. C(settled) is true if
      all of them run. Otherwise C(why) says why the phase ended.
    - C(touched) counts the services that had a container on a worker that went down. C(restored_at) is when all
      containers of those services ran again.
    - C(replaced) counts the replacement containers that appeared after the first fault, and C(last_replaced) is when
      the last one was seen.
    - C(placed_on_lost) counts the containers that the scheduler placed on a worker after that worker was lost. That
      count excludes containers that were already present at the first poll after the fault.
    - C(bystanders) counts the running containers that stopped on workers that the fault did not hit, and
      C(bystanders_starting) those that had not been seen running yet.
    - C(back) has the time at which each worker's heartbeats resumed, or null. C(heartbeat) is their usual interval.
    - C(restarts) says when each manager that a fault restarted served the whole state again, or what it lacked.
    - C(changes) lists the status changes of nodes.
  returned: always
  type: dict
  sample:
    started: 1763900000.02
    ended: 1763900120.01
    duration: 119.99
    looks: 118
    resolution: 1.1
    settled: true
    why: ""
    expected: 150
    running: 150
    records: 270
    states: {running/running: 150, shutdown/failed: 120}
    lost: [worker-1]
    touched: 40
    replaced: 120
    last_replaced: 1763900098.2
    placed_on_lost: 6
    restored_at: 1763900107.4
    workers: 2
    ready_most: 2
    ready_end: 1
    changes: [{time: 1763900095.1, node: worker-1, status: down}]
problems:
  description: Messages about non-fatal problems, such as unanswered polls.
"""

from ..module_utils.generator.phases.arguments import PATH
from ..module_utils.generator.phases.faults import recovery
from ..module_utils.generator.phases.runner import run_phase


def main() -> None:
    run_phase("recovery", recovery.run, recovery.Options, beside=PATH)


if __name__ == "__main__":
    main()
