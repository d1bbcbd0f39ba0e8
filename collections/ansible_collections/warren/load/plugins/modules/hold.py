#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keep a run's load on the cluster for a set time."""

from __future__ import annotations

DOCUMENTATION = r"""
module: hold
short_description: Hold a load, with optional churn
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Checks every few seconds, for O(seconds), that all services and containers of the run are present.
  - With O(churn), the module replaces that percentage of the services every O(churn_interval). The oldest services are
    replaced first.
  - Each check lists all services and containers. The checks are spaced so that they take at most 2 % of the time.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.connection
  - warren.load.run
  - warren.load._load.kinds
options:
  seconds:
    description: How many seconds to hold the load. Set O(deadline) to a few minutes more than this value.
    type: float
    required: true
  replicas:
    description: Number of containers for each new service.
    type: int
    required: true
  image:
    description: The container image of the replacement services that each churn cycle creates.
    type: str
    default: registry.k8s.io/pause:3.9
  churn:
    description: Percentage of services to replace in each cycle. At least one service is replaced. V(0) disables churn.
    type: float
    default: 0.0
  churn_interval:
    description: Seconds from the start of one churn cycle to the start of the next.
    type: float
    default: 60.0
  purge:
    description:
      - Whether to purge the container records of deleted services, which keeps the load constant. Each purge takes
        two passes of the reconciler (20 s in v1.6.0), during which hollow workers report no states.
      - Without the purge, the records accumulate in Warren, and their containers accumulate on the workers.
    type: bool
    default: true
  interval:
    description: The minimum time between checks, in seconds.
    type: float
    default: 5.0
  hollow_workers:
    description: Pid file of the hollow workers on this host, as in M(warren.load.cleanup).
    type: path
"""

EXAMPLES = r"""
- name: Hold the load for 15 minutes, and replace 10 % of it each minute
  warren.load.hold:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080, raft_address: 10.0.0.1:7946}
    run_id: 20261123-120102-4f1a
    work_dir: /var/lib/warren-load/runs/20261123-120102-4f1a
    seconds: 900
    deadline: 1100
    replicas: 3
    churn: 10
"""

RETURN = r"""
extends_documentation_fragment:
  - warren.load.run
measurements:
  description:
    - C(running_least) is the lowest percentage of the expected containers that were running at any check, and
      C(short_looks) counts the checks at which a service lacked a container.
    - A replacement service is not checked until its containers run. If those containers take more than 60 s to start,
      the service is counted in C(slow).
    - A service that was deleted in a churn cycle is ignored during its purge (120 s at most) and for 60 s more. After
      that, all containers of the service count as missing until its replacement is created.
    - C(churn) is null if churn is disabled. C(churn.records_left) counts the container records that Warren did not
      remove after their service was deleted. C(churn.late) counts the cycles that took longer than the interval.
    - C(ticks) is a time series of at most 120 rows. Each row covers a period, and has the minimum number of services,
      the minimum number of running containers and the maximum number of records in that period. C(started) and C(ended)
      are Unix times.
  returned: always
  type: dict
  sample:
    seconds: 900
    duration: 900.3
    services: 50
    containers: 150
    looks: 179
    failed_looks: 0
    short_looks: 0
    running_least: {value: 100, unit: "%", low: null, high: null, n: 179}
    records_most: 165
    records_last: 150
    churn: {percent: 10, interval: 60, purge: true, cycles: 14, late: 0, deleted: 70, created: 70, failed: 0, slow: 0}
"""

from ..module_utils.generator.phases import hold
from ..module_utils.generator.phases.arguments import NO_LOG, PATH
from ..module_utils.generator.phases.runner import run_phase


def main() -> None:
    run_phase("hold", hold.run, hold.Options, changing=("churn",), kinds=NO_LOG, hollow_workers=PATH)


if __name__ == "__main__":
    main()
