#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Scale the services of a run, and time how long they take to converge."""

from __future__ import annotations

DOCUMENTATION = r"""
module: scale
short_description: Scale the services of a run and time their convergence
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Waits until every service of a run has its replicas, sets a new count with C(UpdateService), and polls until each
    service has exactly that many available replicas.
  - A replica is available while the desired and the actual state of its record on the leader are both running.
  - Writes one row for each poll to C(STEP-samples.csv.gz).
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.progress
  - warren.load.connection
  - warren.load.run
options:
  to:
    description: A number of replicas, V(double) for twice the current count, or V(initial) for the count at creation.
    type: str
    default: double
  interval:
    description: Seconds between polls. It grows if polling would take more than a tenth of the time.
    type: float
    default: 0.1
  stop_timeout:
    description: Seconds to wait, once all services have converged, until the old containers are reported stopped.
    type: float
    default: 30.0
"""

EXAMPLES = r"""
- name: Scale every service to 10 replicas
  warren.load.scale:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080, raft_address: 10.0.0.1:7946}
    run_id: 20261123-120102-4f1a
    work_dir: /var/lib/warren-load/runs/20261123-120102-4f1a
    to: "10"
"""

RETURN = r"""
measurements:
  description:
    - C(time) runs from the first request until the last service has converged. C(unconverged) counts the services that
      never did, and C(refused) the requests that Warren refused, with their C(causes).
    - C(before), C(desired) and C(running) count the replicas of all services. C(retired) counts the containers that
      Warren stopped as requested, and C(not_stopped) those of them that it still reports as running.
    - C(fewest_available), C(most_unavailable) and C(downtime) are those of the worst service. C(services_down) counts
      the services that had no available replica at some time. Each C(value) is what a poll saw. C(low) and C(high)
      also cover the time between polls, which was at most C(resolution).
  returned: always
  type: dict
  sample:
    services: 50
    before: 150
    desired: 500
    running: 500
    unconverged: 0
    time: {value: 9.1, unit: s, low: 9.0, high: 9.1, n: null}
    resolution: {value: 0.12, unit: s, low: null, high: null, n: 1}
audit:
  description: Empty. This phase does not check the generator's delay; see M(warren.load.latency).
  returned: always
  type: dict
  sample: {}
stopped:
  description: Why the phase ended early, or what it could not write.
  returned: always
  type: str
  sample: the deadline of 300 s has passed
problems:
  description: Messages about non-fatal problems.
  returned: always
  type: list
  elements: str
  sample: []
retries:
  description: Number of retried calls, by error message.
  returned: always
  type: dict
  sample: {}
"""

from ansible_collections.warren.load.plugins.module_utils.phases import scale
from ansible_collections.warren.load.plugins.module_utils.phases.runner import Arguments, run_phase

ARGUMENTS: Arguments = {
    "to": {"type": "str", "default": "double"},
    "interval": {"type": "float", "default": 0.1},
    "stop_timeout": {"type": "float", "default": 30.0},
}


def main() -> None:
    run_phase("scale", scale.run, scale.Options, ARGUMENTS, changing=("services",))


if __name__ == "__main__":
    main()
