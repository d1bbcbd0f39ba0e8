#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Resize the services of a run, and time how long they take to converge."""

from __future__ import annotations

DOCUMENTATION = r"""
module: scale
short_description: Resize the services of a run and time their convergence
version_added: 0.2.0
author: warren.load contributors (@warren-load)
description:
  - Waits until all replicas of the run's services are running, then sets a new replica count with C(UpdateService).
    Polls until each service has converged, which means that exactly that many replicas are available.
  - A replica counts as available while the leader lists both its desired state and its actual state as running.
  - Writes one row for each poll to C(STEP-samples.csv.gz).
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.connection
  - warren.load.run
  - warren.load._rollout
options:
  to:
    description: >-
      The new replica count of each service. Give a number, V(double) for twice the current count, or V(initial) for the
      count at creation.
    type: str
    default: double
"""

EXAMPLES = r"""
- name: Resize every service to 10 replicas
  warren.load.scale:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080, raft_address: 10.0.0.1:7946}
    run_id: 20261123-120102-4f1a
    work_dir: /var/lib/warren-load/runs/20261123-120102-4f1a
    to: "10"
"""

RETURN = r"""
extends_documentation_fragment:
  - warren.load.run
measurements:
  description:
    - C(time) runs from the first request until the last service has converged. C(unconverged) counts the services that
      did not converge. C(refused) counts the requests that Warren refused, and C(causes) has the error messages.
    - C(before) is the total number of replicas before the change, and C(desired) is the requested total. C(running) is
      the number of replicas that were available at the end.
    - C(retired) counts the old containers that Warren marked for shutdown because of the change. C(not_stopped) counts
      the retired containers that were still reported as running after O(stop_timeout). It is null if that is 0.
    - C(fewest_available) is the lowest number of available replicas that any service had, and C(most_unavailable) is
      the highest number of replicas that any service lacked at one time. C(downtime) is the longest time that a service
      had no available replica. C(services_down) counts the services that had no available replica at some time.
    - In each measurement, C(value) is what the polls saw. The bounds C(low) and C(high) allow for changes that happened
      between two polls. C(resolution) is the longest time between two polls.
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
"""

from ..module_utils.generator.phases.rollouts import scale
from ..module_utils.generator.phases.runner import run_phase


def main() -> None:
    run_phase("scale", scale.run, scale.Options, changing=("services",))


if __name__ == "__main__":
    main()
